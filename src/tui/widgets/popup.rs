//! Draws the border and the backdrop of a *popup*, a window on top of the screen. The screen behind
//! a popup is dimmed, but keeps its layout.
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

/// The margin around a popup's contents: the border, and one blank column on each side.
const FRAME: Margin = Margin::new(2, 1);

/// Returns the size of a popup whose contents have `size`.
pub(super) const fn size_around(size: Size) -> Size {
    Size::new(
        size.width.saturating_add(2 * FRAME.horizontal),
        size.height.saturating_add(2 * FRAME.vertical),
    )
}

/// Dims `backdrop`, removes the clickable areas that overlap it from `clicks`, and draws an empty
/// popup in `area`. Returns the area for the popup's contents.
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
