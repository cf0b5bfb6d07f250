//! The cluster collapsed into one table per role, for large clusters and short areas.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Widget};

use crate::app::{ClickTarget, MessageView, NodeBadge, RunViewModel};
use crate::narration::ProcessField;
use crate::protocol::ProcessId;
use crate::sim::Envelope;
use crate::ui::ClickAreas;
use crate::ui::text::{heading, nth_row};
use crate::ui::theme::{BOLD, DIM, FAULT};

use super::Role;
use super::fields::value_line;
use super::labels::{Arrows, label};
use super::node::{badge_span, name_span};

const ENTERING: Arrows = Arrows {
    deliverable: '◂',
    selected: '◀',
    held: '◃',
};
const LEAVING: Arrows = Arrows {
    deliverable: '▸',
    selected: '▶',
    held: '▹',
};

/// Minimum cell width that fits a name, a ballot and a short message.
const MIN_CELL_WIDTH: u16 = 26;
/// Minimum cell width for full badges and column titles.
const MIN_WIDE_CELL_WIDTH: u16 = 70;
const MAX_LIST_ENTRIES: usize = 12;

/// A line of a table.
#[derive(Clone, Copy)]
enum Entry {
    Node(ProcessId),
    /// The divider between two sides of a partition.
    Wall,
}

struct RoleTable {
    role: Role,
    entries: Vec<Entry>,
}

/// Returns the height of the tables with one node per line, with and without borders.
pub(super) fn heights(model: &RunViewModel<'_>) -> [u16; 2] {
    let tables = role_tables(model);
    [true, false].map(|has_border| total_height(&tables, 1, has_border))
}

pub(super) fn draw(
    model: &RunViewModel<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let tables = role_tables(model);
    let has_border = total_height(&tables, 1, true) <= area.height;
    let max_columns = (area.width / MIN_CELL_WIDTH).max(1);
    let columns = (1..max_columns)
        .find(|columns| total_height(&tables, *columns, false) <= area.height)
        .unwrap_or(max_columns);
    let heights = tables
        .iter()
        .map(|table| Constraint::Max(table.height(columns, has_border)));
    let areas = Layout::vertical(heights).split(area);
    for (table, table_area) in tables.iter().zip(areas.iter()) {
        table.draw(model, columns, has_border, *table_area, buf, clicks);
    }
}

fn role_tables(model: &RunViewModel<'_>) -> Vec<RoleTable> {
    let (visible, sides) = (model.visible_processes(), model.sides());
    let mut tables = Vec::new();
    for role in Role::ALL {
        let is_listed =
            |process: &&ProcessId| Role::of(**process) == Some(role) && visible.contains(process);
        let groups: Vec<Vec<Entry>> = sides
            .iter()
            .map(|side| {
                side.iter()
                    .filter(is_listed)
                    .copied()
                    .map(Entry::Node)
                    .collect()
            })
            .collect();
        if groups.iter().any(|group| !group.is_empty()) {
            let entries = groups.join(&Entry::Wall);
            tables.push(RoleTable { role, entries });
        }
    }
    tables
}

fn total_height(tables: &[RoleTable], columns: u16, has_border: bool) -> u16 {
    tables
        .iter()
        .map(|table| table.height(columns, has_border))
        .sum()
}

impl RoleTable {
    fn height(&self, columns: u16, has_border: bool) -> u16 {
        (self.entries.len() as u16).div_ceil(columns) + 1 + u16::from(has_border)
    }

    /// Returns the title of the table and the two fields that it shows.
    const fn columns(&self) -> (&'static str, [ProcessField; 2]) {
        match self.role {
            Role::Replica => ("Replicas", [ProcessField::Log, ProcessField::Proposals]),
            Role::Leader => (
                "Leaders",
                [ProcessField::BallotNum, ProcessField::Proposals],
            ),
            Role::Acceptor => (
                "Acceptors",
                [ProcessField::BallotNum, ProcessField::Accepted],
            ),
        }
    }

    fn draw(
        &self,
        model: &RunViewModel<'_>,
        columns: u16,
        has_border: bool,
        area: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        if has_border {
            let block = Block::bordered().border_type(BorderType::Rounded);
            block.border_style(DIM).render(area, buf);
        }
        let area = area.inner(Margin::new(1 + u16::from(has_border), 0));
        let rows = area.height.saturating_sub(1 + u16::from(has_border));
        let cells = Layout::horizontal(vec![Constraint::Fill(1); columns.into()])
            .spacing(1)
            .split(area);
        let capacity = usize::from(rows * columns);
        self.draw_header(
            self.entries.len().saturating_sub(capacity),
            cells[0],
            area,
            buf,
        );
        for (index, entry) in (0..).zip(self.entries.iter().take(capacity)) {
            let cell = nth_row(cells[usize::from(index / rows)], 1 + index % rows);
            match entry {
                Entry::Node(process) => self.draw_node(model, *process, cell, buf, clicks),
                Entry::Wall => Line::styled("═".repeat(cell.width.into()), FAULT).render(cell, buf),
            }
        }
    }

    fn draw_header(&self, omitted: usize, first_cell: Rect, area: Rect, buf: &mut Buffer) {
        let (title, fields) = self.columns();
        let [first, second] = fields.map(ProcessField::name);
        let row = nth_row(area, 0);
        if first_cell.width < MIN_WIDE_CELL_WIDTH {
            let more = if omitted > 0 {
                format!(" (+{omitted} not shown)")
            } else {
                String::new()
            };
            heading(&format!("{title}{more}: {first}, {second}"), row.width).render(row, buf);
            return;
        }
        heading("", row.width).render(row, buf);
        let titles = [
            title.to_owned(),
            first.to_string(),
            second.to_string(),
            "in flight".to_owned(),
        ];
        for (title, cell) in titles.into_iter().zip(self.split_cell(row)) {
            let title = Span::styled(
                format!(" {title} "),
                ratatui::style::Style::reset().patch(BOLD),
            );
            title.render(
                Rect {
                    x: cell.x - 1,
                    width: cell.width + 1,
                    ..cell
                },
                buf,
            );
        }
    }

    /// Splits a line into the name, the two fields and the messages.
    fn split_cell(&self, cell: Rect) -> [Rect; 4] {
        let widths = match self.role {
            _ if cell.width >= MIN_WIDE_CELL_WIDTH => [
                Constraint::Length(13),
                Constraint::Length(11),
                Constraint::Fill(4),
                Constraint::Fill(5),
            ],
            Role::Replica => [
                Constraint::Length(5),
                Constraint::Length(7),
                Constraint::Fill(2),
                Constraint::Length(14),
            ],
            _ => [
                Constraint::Length(5),
                Constraint::Length(5),
                Constraint::Fill(2),
                Constraint::Length(14),
            ],
        };
        Layout::horizontal(widths).spacing(1).areas(cell)
    }

    fn draw_node(
        &self,
        model: &RunViewModel<'_>,
        process: ProcessId,
        cell: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        let [name_area, first_area, mut second_area, message_area] = self.split_cell(cell);
        let mut messages: Vec<&MessageView> = model.messages().iter().collect();
        messages.retain(|message| anchor(model, &message.envelope) == process);
        if messages.is_empty() && cell.width < MIN_WIDE_CELL_WIDTH {
            second_area = second_area.union(message_area);
        }
        let badge = model.badge(process);
        let mut name = Line::from(name_span(model, process));
        if let Some(badge) = badge {
            let mut span = badge_span(badge, process);
            if cell.width < MIN_WIDE_CELL_WIDTH {
                span.content = badge_symbol(badge).into();
            } else {
                name.push_span(" ");
            }
            name.push_span(span);
        }
        name.render(name_area, buf);
        clicks.push((name_area, ClickTarget::Node(process)));

        let fields = model.fields(process, MAX_LIST_ENTRIES);
        for (wanted, area) in self.columns().1.into_iter().zip([first_area, second_area]) {
            let Some(field) = fields.iter().find(|field| field.field == wanted) else {
                continue;
            };
            if badge == Some(NodeBadge::Crashed) && !model.is_on_disk(process, wanted) {
                Line::styled("lost", FAULT).render(area, buf);
            } else {
                value_line(model, field, area.width).render(area, buf);
            }
        }
        draw_message(model, process, messages, message_area, buf, clicks);
    }
}

/// Draws the most relevant of the `messages` of `process`, and a count of the others.
fn draw_message(
    model: &RunViewModel<'_>,
    process: ProcessId,
    mut messages: Vec<&MessageView>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let more = match model.keep_most_relevant(&mut messages, 1).len() {
        0 => String::new(),
        count => format!(" +{count}"),
    };
    let Some(message) = messages.first() else {
        return;
    };
    let arrows = if message.envelope.to == process {
        &ENTERING
    } else {
        &LEAVING
    };
    let width = area.width.saturating_sub(more.len() as u16);
    label(model, message, process, arrows, width).render(area, buf);
    Line::from(Span::styled(more, DIM))
        .right_aligned()
        .render(area, buf);
    clicks.push((area, ClickTarget::Message(message.envelope.clone())));
}

/// Returns the process on whose line a message is listed: its receiver, if that has a line.
fn anchor(model: &RunViewModel<'_>, envelope: &Envelope) -> ProcessId {
    if Role::of(envelope.to).is_some() && model.view.shows_process(envelope.to) {
        envelope.to
    } else {
        envelope.from
    }
}

/// Returns the symbol that replaces the label of `badge` in a narrow table.
const fn badge_symbol(badge: NodeBadge) -> &'static str {
    match badge {
        NodeBadge::Crashed => "✗",
        NodeBadge::Active => "●",
        NodeBadge::Scouting => "?",
        NodeBadge::Standby | NodeBadge::Retired => "-",
        NodeBadge::Student => "",
    }
}
