//! A scrolling list with group headings and a value at the right of each row.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{StatefulWidget, Widget};

use crate::app::ClickTarget;
use crate::ui::ClickAreas;
use crate::ui::text::{display_width, heading_line, nth_row, truncate};
use crate::ui::theme::{BOLD, DIM, PLAIN, SELECTED};

/// A list that is scrolled so that the selected row is near the middle.
pub(super) struct GroupedList {
    pub(super) title: String,
    pub(super) rows: Vec<ListRow>,
    pub(super) selected: usize,
}

pub(super) struct ListRow {
    /// The heading above the row, unless the previous row has the same one.
    pub(super) group: String,
    pub(super) label: String,
    pub(super) value: String,
    pub(super) style: Style,
    pub(super) click: ClickTarget,
}

/// A line on screen.
enum HeadingOrRow<'a> {
    Heading(&'a str),
    Row(usize, &'a ListRow),
}

impl ListRow {
    pub(super) const fn new(index: usize, label: String, value: String) -> Self {
        Self {
            group: String::new(),
            label,
            value,
            style: PLAIN,
            click: ClickTarget::Row(index),
        }
    }
}

impl StatefulWidget for GroupedList {
    type State = ClickAreas;

    fn render(self, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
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
            let position = Span::styled(
                format!(" {} of {}", self.selected + 1, self.rows.len()),
                DIM,
            );
            Line::from(position).right_aligned().render(title_row, buf);
        }
        for (item, row_area) in items.iter().skip(offset).zip(area.rows().skip(1)) {
            match item {
                HeadingOrRow::Heading(group) => {
                    Line::styled(truncate(group, area.width), BOLD).render(row_area, buf);
                }
                HeadingOrRow::Row(index, row) => {
                    let style = if *index == self.selected {
                        SELECTED
                    } else {
                        row.style
                    };
                    draw_row(row, style, row_area, buf);
                    clicks.push((row_area, row.click.clone()));
                }
            }
        }
    }
}

impl GroupedList {
    /// Returns the whole list, neither scrolled nor truncated. `>` marks the selected row.
    pub(super) fn to_plain_text(&self) -> String {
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
    let value_width = if row.value.is_empty() {
        0
    } else {
        display_width(&row.value) + 1
    };
    let label = truncate(&row.label, area.width.saturating_sub(value_width + 1));
    Line::styled(format!(" {label}"), style).render(area, buf);
    Line::from(row.value.as_str())
        .right_aligned()
        .render(area, buf);
}
