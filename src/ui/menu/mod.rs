//! Menus: the pickers, the options and the fault menu.

mod faults;
mod list;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::widgets::{Block, Borders, Padding, StatefulWidget, Widget};

use crate::app::{OptionsMenu, Overlay, Picker, PickerEntry};

use super::text::{markdown_lines, wrapped_paragraph};
use super::theme::DIM;
use super::{ClickAreas, help};
use list::{GroupedList, ListRow};

pub(super) use faults::draw_compact_fault_menu;

/// Minimum width for showing the selected entry's details beside the list instead of below it.
const MIN_WIDTH_FOR_DETAILS_BESIDE: u16 = 76;
const DETAIL_ROWS: u16 = 4;
const MAX_OPTIONS_WIDTH: u16 = 48;

pub(super) fn draw_overlay(
    overlay: &Overlay,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    match overlay {
        Overlay::Help(page) => help::draw(*page, area, buf),
        Overlay::FaultMenu(menu) => faults::fault_menu_list(menu).render(area, buf, clicks),
        Overlay::Picker(picker) => draw_picker(picker, area, buf, clicks),
        Overlay::Options(menu) => {
            let area = Rect {
                width: area.width.min(MAX_OPTIONS_WIDTH),
                ..area
            };
            options_list(menu).render(area, buf, clicks);
        }
        Overlay::Prompt(_) | Overlay::CommandLine(_) | Overlay::Search(_) => {}
    }
}

/// Returns `true` if `overlay` replaces the screen below it. A list with folders is too long to
/// share the screen with a cluster.
pub(super) fn is_full_screen_overlay(overlay: &Overlay) -> bool {
    match overlay {
        Overlay::Help(_) => true,
        Overlay::Picker(picker) if picker.is_paged => true,
        Overlay::Picker(picker) => picker.all_entries().iter().any(PickerEntry::is_folder),
        _ => false,
    }
}

fn draw_picker(picker: &Picker, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let list = picker_list(picker);
    let detail = picker.selected_entry().map_or("", |entry| &entry.detail);
    if picker
        .all_entries()
        .iter()
        .all(|entry| entry.detail.is_empty())
    {
        list.render(area, buf, clicks);
        return;
    }
    let (layout, block) = if area.width >= MIN_WIDTH_FOR_DETAILS_BESIDE {
        let widths = [Constraint::Fill(3), Constraint::Fill(2)];
        (
            Layout::horizontal(widths).spacing(1),
            Block::new()
                .borders(Borders::LEFT)
                .padding(Padding::left(1)),
        )
    } else {
        let heights = [Constraint::Fill(1), Constraint::Length(DETAIL_ROWS)];
        (
            Layout::vertical(heights),
            Block::new().borders(Borders::TOP),
        )
    };
    let [list_area, detail_area] = layout.areas(area);
    list.render(list_area, buf, clicks);
    wrapped_paragraph(markdown_lines(detail))
        .block(block.border_style(DIM))
        .render(detail_area, buf);
}

/// Draws only the list, for touch screens, where a tap picks an entry immediately.
pub(super) fn draw_without_details(
    overlay: &Overlay,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    match overlay {
        Overlay::Picker(picker) => picker_list(picker).render(area, buf, clicks),
        other => draw_overlay(other, area, buf, clicks),
    }
}

/// Returns the list in `overlay` as text for line mode, or `None` if it isn't a menu.
pub(super) fn menu_as_plain_text(overlay: &Overlay) -> Option<String> {
    let list = match overlay {
        Overlay::FaultMenu(menu) => faults::fault_menu_list(menu),
        Overlay::Picker(picker) => picker_list(picker),
        Overlay::Options(menu) => options_list(menu),
        _ => return None,
    };
    Some(list.to_plain_text())
}

fn picker_list(picker: &Picker) -> GroupedList {
    let rows = picker
        .visible_entries()
        .into_iter()
        .enumerate()
        .map(|(index, entry)| ListRow {
            group: if picker.has_filter_matches() {
                String::new()
            } else {
                entry.group.clone()
            },
            ..ListRow::new(index, picker_row_label(picker, entry), entry.status.clone())
        });
    let title = if picker.has_unmatched_filter() {
        "No match. Try other words, or browse"
    } else {
        &picker.title
    };
    GroupedList {
        title: title.to_owned(),
        rows: rows.collect(),
        selected: picker.selected,
    }
}

fn picker_row_label(picker: &Picker, entry: &PickerEntry) -> String {
    let prefix = if picker.is_folder_expanded(entry) {
        "▾ "
    } else if entry.is_folder() {
        "▸ "
    } else if entry.folder.is_some() && !picker.has_filter_matches() {
        "  "
    } else {
        ""
    };
    format!("{prefix}{}", entry.label)
}

fn options_list(menu: &OptionsMenu) -> GroupedList {
    let rows = menu.rows().into_iter().enumerate();
    let rows = rows.map(|(index, (group, row))| {
        let value = if index == menu.selected {
            format!("◂ {} ▸", row.value)
        } else {
            format!("{}  ", row.value)
        };
        ListRow {
            group: group.to_owned(),
            ..ListRow::new(index, row.label.to_owned(), value)
        }
    });
    GroupedList {
        title: "Options".to_owned(),
        rows: rows.collect(),
        selected: menu.selected,
    }
}
