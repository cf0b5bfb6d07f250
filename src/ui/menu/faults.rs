//! The fault menu, as a list for the side column or as a grid for the bottom lines.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Margin, Rect};
use ratatui::widgets::Widget;

use crate::app::{ClickTarget, Command, FaultMenu, KeyAvailability, KeyHint};
use crate::ui::ClickAreas;
use crate::ui::key_bar::single_hint_line;
use crate::ui::text::{heading_line, nth_row};
use crate::ui::theme::{DIM, PLAIN, SELECTED};

use super::list::{GroupedList, ListRow};

const GRID_COLUMNS: usize = 6;

pub(super) fn fault_menu_list(menu: &FaultMenu) -> GroupedList {
    let rows = menu.rows.iter().map(|(binding, obstacle)| ListRow {
        group: binding.group.to_string(),
        label: format!("[{}] {}", binding.key, binding.help),
        value: String::new(),
        style: if obstacle.is_some() { DIM } else { PLAIN },
        click: ClickTarget::Key(binding.key),
    });
    GroupedList {
        title: "Faults".to_owned(),
        rows: rows.collect(),
        selected: menu.selected,
    }
}

/// Draws the menu in four lines, in place of the narration and the key bar.
pub(in crate::ui) fn draw_compact_fault_menu(
    menu: &FaultMenu,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let area = area.inner(Margin::new(1, 0));
    heading_line("Faults: type the key, then the target", area.width).render(nth_row(area, 0), buf);
    let hints = menu.rows.iter().map(|(binding, obstacle)| KeyHint {
        availability: if obstacle.is_some() {
            KeyAvailability::Unavailable
        } else {
            KeyAvailability::Available
        },
        ..KeyHint::new(binding.command.clone())
    });
    let hints: Vec<_> = hints.chain([KeyHint::new(Command::Cancel)]).collect();
    let widths = (0..GRID_COLUMNS).map(|column| {
        let cells = hints.iter().skip(column).step_by(GRID_COLUMNS);
        let widest = cells.map(|hint| single_hint_line(hint).width()).max();
        Constraint::Length(widest.unwrap_or(0) as u16)
    });
    let columns = Layout::horizontal(widths)
        .flex(Flex::SpaceBetween)
        .split(area);
    for (index, hint) in hints.into_iter().enumerate() {
        let cell = nth_row(
            columns[index % GRID_COLUMNS],
            1 + (index / GRID_COLUMNS) as u16,
        );
        let line = single_hint_line(&hint);
        let cell = Rect {
            width: cell.width.min(line.width() as u16),
            ..cell
        };
        line.render(cell, buf);
        if index == menu.selected {
            buf.set_style(cell, SELECTED);
        }
        clicks.extend(
            hint.key_sent_on_click()
                .map(|key| (cell, ClickTarget::Key(key))),
        );
    }
}
