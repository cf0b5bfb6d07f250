//! Draws the frame of a *popup*: a box over the screen, which is dimmed but doesn't move.
//!
//! ```text
//! ╭ Replica R0 ─────────╮╭ Replica R1 ─────────╮
//! │ log ┏ Options ━━━━━━━━━━━━━━━━━━━━━━━┓     │
//! ╰──── ┃ (the contents)                 ┃ ────╯
//!       ┗━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━━┛
//! ╭ Acceptor A0 ────────╮╭ Acceptor A1 ────────╮
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect, Size};
use ratatui::style::Style;
use ratatui::text::Span;
use ratatui::widgets::{Block, BorderType, Clear, Widget};

use super::ClickAreas;
use super::theme::{DIM, TITLE_BAR};
use crate::engine::wording::truncate;

/// The border, and a blank column inside it.
const FRAME: Margin = Margin::new(2, 1);

/// Returns the size of a popup whose contents have `size`.
pub(super) const fn size_around(size: Size) -> Size {
    Size::new(
        size.width.saturating_add(2 * FRAME.horizontal),
        size.height.saturating_add(2 * FRAME.vertical),
    )
}

/// Dims `backdrop`, removes its `clicks`, and draws an empty popup in `area` of it. Returns the
/// room for the contents.
pub(super) fn draw_frame(
    title: &str,
    area: Rect,
    backdrop: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> Rect {
    clicks.retain(|(target, _)| !target.intersects(backdrop));
    buf.set_style(backdrop, Style::reset().patch(DIM));
    Clear.render(area.outer(Margin::new(1, 0)).intersection(backdrop), buf);

    let contents = area.inner(FRAME);
    let title = Span::styled(format!(" {} ", truncate(title, contents.width)), TITLE_BAR.bold());
    Block::bordered().border_type(BorderType::Thick).title(title).render(area, buf);
    contents
}

/// Returns the parts of `backdrop` above, below, left and right of the popup in `area`.
pub(super) fn areas_around(area: Rect, backdrop: Rect) -> [Rect; 4] {
    [
        Rect { height: area.y - backdrop.y, ..backdrop },
        Rect { y: area.bottom(), height: backdrop.bottom() - area.bottom(), ..backdrop },
        Rect { x: backdrop.x, width: area.x - backdrop.x, ..area },
        Rect { x: area.right(), width: backdrop.right() - area.right(), ..area },
    ]
}
