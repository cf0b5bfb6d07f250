//! The home screen: the menu, and a preview of the selected item.
//!
//! ```text
//!   Paxoscope 0.4.2
//!   Paxos Made Moderately Complex, one message at a time.     the tagline
//!
//! ▸ [1] Start here  Why computers need to agree (10 min)      an item, and its summary
//!
//!           ┏ Leader L1 ━━━━━━━━━━━━━ ACTIVE ┓                the preview
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;
use strum::VariantArray;

use crate::tui::app::{App, ClickTarget, HomeItem, Key};
use crate::tui::widgets::status_lines::notice_rows;
use crate::tui::widgets::text::draw_lines;
use crate::tui::widgets::theme::{BOLD, DIM, SELECTED};
use crate::tui::widgets::{ClickAreas, cluster};

const TAGLINE: &str = "Paxos Made Moderately Complex, one message at a time.";
pub(super) const SELECTION_MARKER: &str = "▸ ";
const MAX_WIDTH: u16 = 84;
const MAX_HEIGHT: u16 = 30;
/// Minimum height for blank rows between the items.
const MIN_HEIGHT_FOR_SPACING: u16 = 27;
/// The column at which the summaries begin.
const SUMMARY_COLUMN: u16 = 18;

pub(crate) fn draw(app: &App, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let area = area.centered(Constraint::Max(MAX_WIDTH), Constraint::Max(MAX_HEIGHT));
    let spacing = u16::from(area.height >= MIN_HEIGHT_FOR_SPACING);
    let menu_height = HomeItem::VARIANTS.len() as u16 * (1 + spacing) + 1 - spacing;
    let heights = [Constraint::Length(3), Constraint::Length(menu_height), Constraint::Fill(1)];
    let [title, menu, below_menu] = Layout::vertical(heights).areas(area.inner(Margin::new(1, 0)));
    let name = Line::from_iter([
        Span::styled("  Paxoscope ", BOLD),
        Span::styled(env!("CARGO_PKG_VERSION"), DIM),
    ]);
    draw_lines([name, Line::from(format!("  {TAGLINE}"))], title, buf);

    for (item, row) in HomeItem::VARIANTS.iter().zip(menu.rows().step_by(1 + usize::from(spacing)))
    {
        let [_, summary] =
            Layout::horizontal([Constraint::Length(SUMMARY_COLUMN), Constraint::Fill(1)])
                .areas(row);
        item_line(app, *item).render(row, buf);
        Line::from(item_summary(app, *item)).render(summary, buf);
        clicks.push((row, item_click_target(*item)));
    }
    let [room_for_notice, preview] =
        Layout::vertical([Constraint::Length(1 + spacing), Constraint::Fill(1)]).areas(below_menu);
    let notice = notice_rows(app, below_menu.width);
    // A long notice, such as the error in a lesson's file, takes the place of the preview.
    if notice.len() <= room_for_notice.height.into() {
        cluster::draw(&app.home().preview(), None, preview, buf, &mut Vec::new());
    }
    draw_lines(notice, below_menu, buf);
}

/// Draws one item per line, for a phone.
pub(super) fn draw_menu_as_list(app: &App, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    draw_lines(menu_lines(app), area, buf);
    let targets = HomeItem::VARIANTS.iter().copied().map(item_click_target);
    clicks.extend(area.rows().skip(1).zip(targets));
}

/// Returns the tagline, and then each item with its summary.
pub(super) fn menu_lines(app: &App) -> Vec<Line<'static>> {
    let mut lines = vec![Line::from(TAGLINE)];
    for item in HomeItem::VARIANTS {
        let mut line = item_line(app, *item);
        line.push_span(format!(": {}", item_summary(app, *item)));
        lines.push(line);
    }
    lines
}

fn item_line(app: &App, item: HomeItem) -> Line<'static> {
    let (marker, style) = if item == app.home().selected_item() {
        (SELECTION_MARKER, SELECTED.patch(BOLD))
    } else {
        ("  ", BOLD)
    };
    let digit = Span::styled(format!("[{}] ", item as usize + 1), DIM);
    Line::from_iter([
        Span::raw(marker),
        digit,
        Span::styled(item.label(app.workspace().library()), style),
    ])
}

fn item_summary(app: &App, item: HomeItem) -> String {
    item.summary(app.workspace().library(), app.save_error())
}

fn item_click_target(item: HomeItem) -> ClickTarget {
    ClickTarget::Key(Key::Char(char::from(b'1' + item as u8)))
}
