//! Draws the menus: the options, the fault menu, and the pickers (lists that typing filters).
//!
//! ```text
//! Options ──────────────── 1 of 36      the title
//! Cluster                               the heading of a group
//!  Acceptors                 ◂ 3 ▸      the selected row: its label and its value
//!  Phase 1 quorum       majority
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Padding, Widget};

use super::key_bar::{draw_hint, draw_hint_row, hint_width, split_off_hint_area};
use super::text::{display_width, draw_lines, heading_line, markdown_rows, nth_row};
use super::theme::{BOLD, DIM, PLAIN, SELECTED};
use super::{ClickAreas, help};
use crate::engine::wording::truncate;
use crate::tui::app::{
    AppCommand, ClickTarget, FaultMenu, InputDevice, KeyHint, Menu, OptionsMenu, Overlay, Picker,
    PickerEntry,
};

/// Minimum width for showing the selected entry's details beside the list instead of below it.
const MIN_WIDTH_FOR_DETAILS_BESIDE: u16 = 76;
const MIN_DETAIL_ROWS: u16 = 4;
const MAX_OPTIONS_WIDTH: u16 = 48;

pub(super) fn draw_overlay(
    overlay: &Overlay,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    match overlay {
        Overlay::Help(help_overlay) => help::draw(help_overlay.page(), area, buf),
        Overlay::FaultMenu(menu) => {
            fault_menu_list(menu, InputDevice::Keyboard).draw(area, buf, clicks);
        }
        Overlay::Picker(picker) => draw_picker(picker, area, buf, clicks),
        Overlay::Options(menu) => {
            let area = Rect { width: area.width.min(MAX_OPTIONS_WIDTH), ..area };
            options_list(menu, InputDevice::Keyboard).draw(area, buf, clicks);
        }
        Overlay::TargetPrompt(_) | Overlay::CommandLine(_) | Overlay::Search(_) => {}
    }
}

/// Returns `true` if `overlay` covers the whole screen. A list with folders is too long to share
/// the screen with a cluster.
pub(super) fn is_full_screen_overlay(overlay: &Overlay) -> bool {
    match overlay {
        Overlay::Help(_) => true,
        Overlay::Picker(picker) if picker.is_paged() => true,
        Overlay::Picker(picker) => picker.entries().iter().any(PickerEntry::is_folder),
        _ => false,
    }
}

fn draw_picker(picker: &Picker, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let list = picker_list(picker);
    if picker.entries().iter().all(|entry| entry.detail.is_empty()) {
        list.draw(area, buf, clicks);
        return;
    }
    let (layout, block) = if area.width >= MIN_WIDTH_FOR_DETAILS_BESIDE {
        let widths = [Constraint::Fill(3), Constraint::Fill(2)];
        (
            Layout::horizontal(widths).spacing(1),
            Block::new().borders(Borders::LEFT).padding(Padding::left(1)),
        )
    } else {
        let detail_rows = MIN_DETAIL_ROWS.max(area.height / 4);
        let heights = [Constraint::Fill(1), Constraint::Length(detail_rows)];
        (Layout::vertical(heights), Block::new().borders(Borders::TOP))
    };
    let [list_area, detail_area] = layout.areas(area);
    list.draw(list_area, buf, clicks);
    let text_area = block.inner(detail_area);
    block.border_style(DIM).render(detail_area, buf);
    let rows = markdown_rows(&picker.selected_detail(), text_area.width, 0);
    draw_lines(rows, text_area, buf);
}

/// Returns the width at which no row of `picker` is cut off, even rows that are now filtered out.
pub(super) fn picker_width(picker: &Picker) -> u16 {
    let widths = picker
        .entries()
        .iter()
        .map(|entry| display_width(&format!(" {} {}", entry.label, entry.status)));
    widths.max().unwrap_or(0)
}

/// Draws only the list, for touch screens, where a tap picks an entry immediately.
pub(super) fn draw_for_touch_screen(
    overlay: &Overlay,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    match list_of(overlay, InputDevice::Touch) {
        Some(list) => list.draw(area, buf, clicks),
        None => draw_overlay(overlay, area, buf, clicks),
    }
}

/// Returns the list in `overlay` as text for screen readers, or `None` if it isn't a menu.
pub(super) fn menu_as_plain_text(overlay: &Overlay) -> Option<String> {
    list_of(overlay, InputDevice::Keyboard).map(|list| list.to_plain_text())
}

fn list_of(overlay: &Overlay, device: InputDevice) -> Option<GroupedList> {
    match overlay {
        Overlay::FaultMenu(menu) => Some(fault_menu_list(menu, device)),
        Overlay::Picker(picker) => Some(picker_list(picker)),
        Overlay::Options(menu) => Some(options_list(menu, device)),
        Overlay::Help(_)
        | Overlay::TargetPrompt(_)
        | Overlay::CommandLine(_)
        | Overlay::Search(_) => None,
    }
}

fn picker_list(picker: &Picker) -> GroupedList {
    let rows = picker.visible_entries().into_iter().enumerate().map(|(index, entry)| ListRow {
        group: if picker.has_filter_matches() { String::new() } else { entry.group.clone() },
        label: picker_row_label(picker, entry),
        value: entry.status.clone(),
        style: PLAIN,
        click_target: ClickTarget::Row(index),
    });
    GroupedList {
        title: picker.heading().to_owned(),
        rows: rows.collect(),
        selected: picker.selected(),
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

fn options_list(menu: &OptionsMenu, device: InputDevice) -> GroupedList {
    let rows = menu.rows().into_iter().enumerate().map(|(index, (group, row))| {
        // A phone shows no `◂ ▸` here, because its toolbar has buttons for them.
        let value = if index == menu.selected() && device == InputDevice::Keyboard {
            format!("◂ {} ▸", row.value)
        } else {
            format!("{}  ", row.value)
        };
        ListRow {
            group: group.to_owned(),
            label: row.label.to_owned(),
            value,
            style: PLAIN,
            click_target: ClickTarget::Row(index),
        }
    });
    GroupedList { title: "Options".to_owned(), rows: rows.collect(), selected: menu.selected() }
}

/// A list that is scrolled so that the selected row is near the middle.
struct GroupedList {
    title: String,
    rows: Vec<ListRow>,
    selected: usize,
}

struct ListRow {
    /// The heading above the row, unless the previous row has the same one.
    group: String,
    label: String,
    value: String,
    style: Style,
    click_target: ClickTarget,
}

/// A line on screen.
enum HeadingOrRow<'a> {
    Heading(&'a str),
    Row(usize, &'a ListRow),
}

impl GroupedList {
    fn draw(&self, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let items = self.headings_and_rows();
        let height = usize::from(area.height.saturating_sub(1));
        let selected = items.iter().position(
            |item| matches!(item, HeadingOrRow::Row(index, _) if *index == self.selected),
        );
        let offset = selected
            .unwrap_or(0)
            .saturating_sub(height / 2)
            .min(items.len().saturating_sub(height));

        let title_row = nth_row(area, 0);
        heading_line(&self.title, area.width).render(title_row, buf);
        if items.len() > height {
            let position =
                Span::styled(format!(" {} of {}", self.selected + 1, self.rows.len()), DIM);
            Line::from(position).right_aligned().render(title_row, buf);
        }
        for (item, row_area) in items.iter().skip(offset).zip(area.rows().skip(1)) {
            match item {
                HeadingOrRow::Heading(group) => {
                    Line::styled(truncate(group, area.width), BOLD).render(row_area, buf);
                }
                HeadingOrRow::Row(index, row) => {
                    let style = if *index == self.selected { SELECTED } else { row.style };
                    draw_row(row, style, row_area, buf);
                    clicks.push((row_area, row.click_target.clone()));
                }
            }
        }
    }

    /// Returns the whole list, neither scrolled nor truncated. `>` marks the selected row.
    fn to_plain_text(&self) -> String {
        let mut lines = vec![self.title.clone()];
        lines.extend(self.headings_and_rows().into_iter().map(|item| match item {
            HeadingOrRow::Heading(group) => group.to_owned(),
            HeadingOrRow::Row(index, row) => {
                let marker = if index == self.selected { '>' } else { ' ' };
                let line = format!("{marker} {}  {}", row.label, row.value);
                line.trim_end().to_owned()
            }
        }));
        lines.join("\n")
    }

    fn headings_and_rows(&self) -> Vec<HeadingOrRow<'_>> {
        let mut items = Vec::new();
        let mut group = "";
        for (index, row) in self.rows.iter().enumerate() {
            if row.group != group {
                group = &row.group;
                items.push(HeadingOrRow::Heading(group));
            }
            items.push(HeadingOrRow::Row(index, row));
        }
        items
    }
}

fn draw_row(row: &ListRow, style: Style, area: Rect, buf: &mut Buffer) {
    let value_width = if row.value.is_empty() { 0 } else { display_width(&row.value) + 1 };
    let label = truncate(&row.label, area.width.saturating_sub(value_width + 1));
    Line::styled(format!(" {label}"), style).render(area, buf);
    Line::from(row.value.as_str()).right_aligned().render(area, buf);
}

const FAULT_MENU_COLUMNS: usize = 6;

fn fault_menu_list(menu: &FaultMenu, device: InputDevice) -> GroupedList {
    let rows = menu.rows().iter().map(|(binding, why_disabled)| ListRow {
        group: binding.group.to_string(),
        label: match device {
            InputDevice::Keyboard => format!("[{}] {}", binding.key, binding.help),
            InputDevice::Touch => binding.help.to_owned(),
        },
        value: String::new(),
        style: if why_disabled.is_some() { DIM } else { PLAIN },
        click_target: ClickTarget::Key(binding.key),
    });
    GroupedList { title: "Faults".to_owned(), rows: rows.collect(), selected: menu.selected() }
}

/// Draws the menu in four lines, in place of the narration and the key bar.
pub(super) fn draw_compact_fault_menu(
    menu: &FaultMenu,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let area = area.inner(Margin::new(1, 0));
    let help_and_cancel = vec![KeyHint::new(Menu::Help), KeyHint::new(AppCommand::Cancel)];
    let [heading, _] = split_off_hint_area(nth_row(area, 0), &help_and_cancel);
    heading_line("Faults: type the key, then the target", heading.width).render(heading, buf);
    draw_hint_row(help_and_cancel, nth_row(area, 0), buf, clicks);
    let hints: Vec<_> = menu
        .rows()
        .iter()
        .map(|(binding, why_disabled)| {
            KeyHint::new(binding.command.clone()).available_if(why_disabled.is_none())
        })
        .collect();
    let widths = (0..FAULT_MENU_COLUMNS).map(|column| {
        let cells = hints.iter().skip(column).step_by(FAULT_MENU_COLUMNS);
        Constraint::Length(cells.map(hint_width).max().unwrap_or(0))
    });
    let columns = Layout::horizontal(widths).flex(Flex::SpaceBetween).split(area);
    for (index, hint) in hints.into_iter().enumerate() {
        let cell =
            nth_row(columns[index % FAULT_MENU_COLUMNS], 1 + (index / FAULT_MENU_COLUMNS) as u16);
        let cell = draw_hint(&hint, cell, buf, clicks);
        if index == menu.selected() {
            buf.set_style(cell, SELECTED);
        }
    }
}
