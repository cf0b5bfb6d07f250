//! The cluster collapsed into one table per role, for large clusters and short areas.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Offset, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::{ClickTarget, NodeBadge, RunViewModel};
use crate::protocol::ProcessId;
use crate::sim::{Envelope, ProcessField};
use crate::ui::ClickAreas;
use crate::ui::text::{heading_line, nth_row};
use crate::ui::theme::{BOLD, DIM, FAULT, rounded_block};

use super::Role;
use super::fields::field_value_line;
use super::message_labels::{ArrowSymbols, message_label};
use super::node::{badge_span, process_name_span};

const ENTERING: ArrowSymbols = ArrowSymbols {
    deliverable: '◂',
    selected: '◀',
    held: '◃',
};
const LEAVING: ArrowSymbols = ArrowSymbols {
    deliverable: '▸',
    selected: '▶',
    held: '▹',
};

/// Minimum cell width that fits a name, a ballot and a short message.
const MIN_CELL_WIDTH: u16 = 26;
/// Minimum cell width for full badges and column titles.
const MIN_WIDE_CELL_WIDTH: u16 = 70;
/// Fits a message with its ballot and slot.
const MIN_MESSAGE_WIDTH: u16 = 13;
const HEADER_ROWS: u16 = 1;
const MAX_LIST_ENTRIES: usize = 12;

/// A line of a table.
#[derive(Clone, Copy)]
enum NodeOrPartitionWall {
    Node(ProcessId),
    /// The divider between two sides of a partition.
    Wall,
}

/// The border around each table.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::ui) enum TableBorder {
    Rounded,
    None,
}

impl TableBorder {
    /// Returns the thickness of the left, right and bottom edges. The top edge is the header.
    const fn thickness(self) -> u16 {
        match self {
            Self::Rounded => 1,
            Self::None => 0,
        }
    }
}

/// How much a table says about each node.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TableDensity {
    /// Column titles, and badges in words.
    Wide,
    /// A single heading, and badges as symbols. A field may take the room of a missing message.
    Narrow,
}

/// The arrangement that all tables share.
#[derive(Clone, Copy)]
struct TableArrangement {
    nodes_per_line: u16,
    border: TableBorder,
}

struct RoleTable<'a> {
    model: &'a RunViewModel<'a>,
    role: Role,
    entries: Vec<NodeOrPartitionWall>,
}

/// Returns the height of the tables with one node per line.
pub(in crate::ui) fn tables_height(model: &RunViewModel<'_>, border: TableBorder) -> u16 {
    TableArrangement {
        nodes_per_line: 1,
        border,
    }
    .total_height(&role_tables(model))
}

pub(super) fn draw(
    model: &RunViewModel<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let tables = role_tables(model);
    let arrangement = TableArrangement::best_fit(&tables, area);
    let heights = tables
        .iter()
        .map(|table| Constraint::Max(arrangement.table_height(table)));
    let areas = Layout::vertical(heights).split(area);
    for (table, table_area) in tables.iter().zip(areas.iter()) {
        table.draw(arrangement, *table_area, buf, clicks);
    }
}

fn role_tables<'a>(model: &'a RunViewModel<'a>) -> Vec<RoleTable<'a>> {
    let (visible, sides) = (
        model.visible_non_client_processes(),
        model.partition_sides(),
    );
    let mut tables = Vec::new();
    for role in Role::ALL {
        let is_listed = |process: &&ProcessId| {
            Role::from_process(**process) == Some(role) && visible.contains(process)
        };
        let nodes_on_side = |side: &Vec<ProcessId>| -> Vec<_> {
            let listed = side.iter().filter(is_listed).copied();
            listed.map(NodeOrPartitionWall::Node).collect()
        };
        let groups: Vec<_> = sides.iter().map(nodes_on_side).collect();
        if groups.iter().any(|group| !group.is_empty()) {
            let entries = groups.join(&NodeOrPartitionWall::Wall);
            tables.push(RoleTable {
                model,
                role,
                entries,
            });
        }
    }
    tables
}

impl TableArrangement {
    /// Returns the most spacious arrangement that fits in `area`, or else the densest.
    fn best_fit(tables: &[RoleTable<'_>], area: Rect) -> Self {
        let bordered = Self {
            nodes_per_line: 1,
            border: TableBorder::Rounded,
        };
        let borderless = |nodes_per_line| Self {
            nodes_per_line,
            border: TableBorder::None,
        };
        let max_nodes_per_line = (area.width / MIN_CELL_WIDTH).max(1);
        let mut candidates = [bordered]
            .into_iter()
            .chain((1..max_nodes_per_line).map(borderless));
        let fitting = candidates.find(|candidate| candidate.total_height(tables) <= area.height);
        fitting.unwrap_or(borderless(max_nodes_per_line))
    }

    fn table_height(self, table: &RoleTable<'_>) -> u16 {
        let lines = (table.entries.len() as u16).div_ceil(self.nodes_per_line);
        HEADER_ROWS + lines + self.border.thickness()
    }

    fn total_height(self, tables: &[RoleTable<'_>]) -> u16 {
        tables.iter().map(|table| self.table_height(table)).sum()
    }
}

impl RoleTable<'_> {
    /// Returns the title of the table and the two fields that it shows.
    fn title_and_fields(&self) -> (&'static str, [ProcessField; 2]) {
        let shows_log = self.entries.iter().any(|entry| {
            matches!(entry, NodeOrPartitionWall::Node(node) if self.model.view.shows_field(*node, ProcessField::Log))
        });
        match self.role {
            Role::Replica if shows_log => {
                ("Replicas", [ProcessField::Log, ProcessField::Proposals])
            }
            Role::Replica => (
                "Replicas",
                [ProcessField::Decisions, ProcessField::Proposals],
            ),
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
        arrangement: TableArrangement,
        area: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        let TableArrangement {
            nodes_per_line,
            border,
        } = arrangement;
        if border == TableBorder::Rounded {
            rounded_block().render(area, buf);
        }
        let area = area.inner(Margin::new(1 + border.thickness(), 0));
        let rows = area.height.saturating_sub(HEADER_ROWS + border.thickness());
        let cells = Layout::horizontal(vec![Constraint::Fill(1); nodes_per_line.into()])
            .spacing(1)
            .split(area);
        let capacity = usize::from(rows * nodes_per_line);
        let format = if cells.iter().all(|cell| cell.width >= MIN_WIDE_CELL_WIDTH) {
            heading_line("", area.width).render(nth_row(area, 0), buf);
            for cell in cells.iter() {
                self.draw_column_titles(nth_row(*cell, 0), buf);
            }
            TableDensity::Wide
        } else {
            let heading = heading_line(&self.narrow_heading_text(capacity), area.width);
            heading.render(nth_row(area, 0), buf);
            TableDensity::Narrow
        };
        for (index, entry) in (0..).zip(self.entries.iter().take(capacity)) {
            let cell = nth_row(cells[usize::from(index / rows)], HEADER_ROWS + index % rows);
            match entry {
                NodeOrPartitionWall::Node(process) => {
                    self.draw_node(*process, format, cell, buf, clicks);
                }
                NodeOrPartitionWall::Wall => {
                    Line::styled("═".repeat(cell.width.into()), FAULT).render(cell, buf);
                }
            }
        }
    }

    /// Returns the heading of a narrow table that has room for `capacity` entries.
    fn narrow_heading_text(&self, capacity: usize) -> String {
        let (title, fields) = self.title_and_fields();
        let [first, second] = fields.map(ProcessField::name);
        let omitted = self.entries.iter().skip(capacity);
        match omitted
            .filter(|entry| matches!(entry, NodeOrPartitionWall::Node(_)))
            .count()
        {
            0 => format!("{title}: {first}, {second}"),
            omitted => format!("{title} (+{omitted} not shown): {first}, {second}"),
        }
    }

    fn draw_column_titles(&self, row: Rect, buf: &mut Buffer) {
        let (title, [first, second]) = self.title_and_fields();
        let titles = [title, first.name(), second.name(), "in flight"];
        for (title, cell) in titles
            .into_iter()
            .zip(self.column_areas(TableDensity::Wide, row))
        {
            // The space before a title goes in the gap between the columns.
            let area = cell.union(cell - Offset::new(1, 0));
            Span::styled(format!(" {title} "), Style::reset().patch(BOLD)).render(area, buf);
        }
    }

    /// Splits a line into the name, the two fields and the messages.
    fn column_areas(&self, format: TableDensity, cell: Rect) -> [Rect; 4] {
        use Constraint::{Fill, Length};
        // In a narrow cell, a message with its count may take all but the name and the ballot.
        let message_width = cell.width.saturating_sub(13).min(MIN_MESSAGE_WIDTH + 3);
        let widths = match (format, self.role) {
            (TableDensity::Wide, _) => [Length(13), Length(11), Fill(4), Fill(5)],
            (TableDensity::Narrow, Role::Replica) => {
                [Length(5), Length(7), Fill(1), Length(message_width)]
            }
            (TableDensity::Narrow, _) => [Length(5), Length(5), Fill(1), Length(message_width)],
        };
        Layout::horizontal(widths).spacing(1).areas(cell)
    }

    fn draw_node(
        &self,
        process: ProcessId,
        format: TableDensity,
        cell: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        let model = self.model;
        let [name_area, first_area, mut second_area, message_area] =
            self.column_areas(format, cell);
        if let Some(message) = draw_most_relevant_message(model, process, message_area, buf) {
            clicks.push((message_area, ClickTarget::Message(message)));
        } else if format == TableDensity::Narrow {
            second_area = second_area.union(message_area);
        }
        let badge = model.status_badge(process);
        let mut name = Line::from(process_name_span(model, process));
        if let Some(badge) = badge {
            let span = badge_span(badge, process);
            match format {
                TableDensity::Wide => name.extend([Span::raw(" "), span]),
                TableDensity::Narrow => name.push_span(span.content(badge_symbol(badge))),
            }
        }
        name.render(name_area, buf);
        clicks.push((name_area, ClickTarget::Node(process)));

        let fields = model.visible_fields(process, MAX_LIST_ENTRIES);
        let (_, columns) = self.title_and_fields();
        for (wanted, area) in columns.into_iter().zip([first_area, second_area]) {
            let Some(field) = fields.iter().find(|field| field.field == wanted) else {
                continue;
            };
            if badge == Some(NodeBadge::Crashed) && !model.is_field_on_disk(process, wanted) {
                Line::styled("lost", FAULT).render(area, buf);
            } else {
                field_value_line(model, field, area.width).render(area, buf);
            }
        }
    }
}

/// Draws the most relevant message of `process`, and a count of the others. Returns
/// the one that was drawn.
fn draw_most_relevant_message(
    model: &RunViewModel<'_>,
    process: ProcessId,
    area: Rect,
    buf: &mut Buffer,
) -> Option<Envelope> {
    let (messages, others) = model.shown_and_overflow_messages(1, |envelope| {
        row_process_for_message(model, envelope) == process
    });
    let more = match others.len() {
        count @ 1.. if area.width >= MIN_MESSAGE_WIDTH + 3 => format!(" +{count}"),
        _ => String::new(),
    };
    let message = messages.first()?;
    let arrows = if message.envelope.to == process {
        &ENTERING
    } else {
        &LEAVING
    };
    let width = area.width.saturating_sub(more.len() as u16);
    message_label(model, message, process, arrows, width).render(area, buf);
    Line::from(Span::styled(more, DIM))
        .right_aligned()
        .render(area, buf);
    Some(message.envelope.clone())
}

/// Returns the process on whose line a message is listed: its receiver, if that has a line.
fn row_process_for_message(model: &RunViewModel<'_>, envelope: &Envelope) -> ProcessId {
    if Role::from_process(envelope.to).is_some() && model.view.shows_process(envelope.to) {
        envelope.to
    } else {
        envelope.from
    }
}

/// Returns the symbol that replaces the label of `badge` in a narrow table.
const fn badge_symbol(badge: NodeBadge) -> &'static str {
    match badge {
        NodeBadge::Crashed => "✗",
        NodeBadge::Slow => "~",
        NodeBadge::Active => "●",
        NodeBadge::Scouting => "?",
        NodeBadge::Standby | NodeBadge::Retired => "-",
    }
}
