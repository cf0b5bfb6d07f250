//! Draws the cluster as one table per role. This is the fallback when the boxes don't fit.
//!
//! ```text
//! ╭ Acceptors ─── ballot_num  accepted ───────── in flight ────────────╮
//! │ A0            0.0         []                                       │
//! │ A1            0           []                 2◀ L0 p1a(0.0) next   │
//! ╰────────────────────────────────────────────────────────────────────╯
//! ```
//!
//! In this file, *cell* and *column* refer to the parts of a table. Each process has one cell, with
//! its name, two of its fields, and its messages. One message can have a
//! [label](crate::tui::scene::picture), and the others are dots.
//!
//! If the tables need too many rows, their borders are removed. If that isn't enough, several cells
//! are put on each line.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Offset, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::dots::{DotFormat, Dots};
use super::fields::StyledField;
use super::labels::{Direction, MessageLabel, WireState};
use super::node::{fill_as_crashed, process_name_span, tally_line};
use crate::engine::narration::ProcessGroup;
use crate::engine::protocol::ProcessId;
use crate::engine::sim::ProcessField;
use crate::tui::app::ClickTarget;
use crate::tui::scene::box_contents::VisibleField;
use crate::tui::scene::picture::{
    ClusterPicture, MessageView, NodeBadge, ProcessBox, Prominence, SideView,
};
use crate::tui::widgets::ClickAreas;
use crate::tui::widgets::text::{display_width, heading_line, nth_row};
use crate::tui::widgets::theme::{BOLD, FAULT, leader_fill, rounded_block};

/// Minimum cell width that fits a name, a ballot and a short message.
const MIN_CELL_WIDTH: u16 = 26;
/// Minimum cell width for badges in words, such as `ACTIVE`, and for column titles.
const MIN_WIDTH_FOR_WIDE_FORMAT: u16 = 70;
/// The width of a message with its ballot, slot and command, and a few dots.
const MESSAGE_WIDTH: u16 = 18;
/// The width of the last pvalue of a list: `[⟨0.0,1,A⟩]`, or `+1⟨0.0,2,B⟩` if there are more.
const MIN_LIST_WIDTH: u16 = 12;
/// In a narrow cell, the messages leave this much room for the name and the ballot.
const NAME_AND_BALLOT_WIDTH: u16 = 13;
const HEADER_ROWS: u16 = 1;

/// What one cell of a table holds.
#[derive(Clone, Copy)]
enum TableEntry<'a> {
    Node(&'a ProcessBox),
    /// The divider between two sides of a partition.
    PartitionDivider,
}

impl<'a> TableEntry<'a> {
    const fn node(self) -> Option<&'a ProcessBox> {
        match self {
            Self::Node(node) => Some(node),
            Self::PartitionDivider => None,
        }
    }
}

/// The border around each table.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::tui::widgets) enum TableBorder {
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
enum CellFormat {
    /// Column titles, and badges in words.
    Wide,
    /// A single heading, and badges as symbols. If a node has no messages, its second field uses
    /// their room.
    Narrow,
}

/// The arrangement that all tables share.
#[derive(Clone, Copy)]
struct TableArrangement {
    nodes_per_line: u16,
    border: TableBorder,
}

struct RoleTable<'a> {
    picture: &'a ClusterPicture<'a>,
    role: ProcessGroup,
    entries: Vec<TableEntry<'a>>,
}

/// Returns the height of the tables with one node per line.
pub(in crate::tui::widgets) fn tables_height(
    picture: &ClusterPicture<'_>,
    border: TableBorder,
) -> u16 {
    TableArrangement { nodes_per_line: 1, border }.total_height(&role_tables(picture))
}

pub(in crate::tui::widgets) fn draw_tables(
    picture: &ClusterPicture<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let tables = role_tables(picture);
    let arrangement = TableArrangement::best_fit(&tables, area);
    let heights = tables.iter().map(|table| Constraint::Max(arrangement.table_height(table)));
    let areas = Layout::vertical(heights).split(area);
    for (table, table_area) in tables.iter().zip(areas.iter()) {
        table.draw(arrangement, *table_area, buf, clicks);
    }
}

fn role_tables<'a>(picture: &'a ClusterPicture<'a>) -> Vec<RoleTable<'a>> {
    let mut tables = Vec::new();
    for role in ProcessGroup::ALL {
        let has_role = |process: &&ProcessId| ProcessGroup::of_process(**process) == Some(role);
        let nodes_on_side = |side: &SideView| -> Vec<_> {
            let processes = side.processes.iter().filter(has_role);
            let nodes = processes.filter_map(|process| picture.node(*process));
            nodes.map(TableEntry::Node).collect()
        };
        let groups: Vec<_> = picture.sides.iter().map(nodes_on_side).collect();
        if groups.iter().any(|group| !group.is_empty()) {
            let entries = groups.join(&TableEntry::PartitionDivider);
            tables.push(RoleTable { picture, role, entries });
        }
    }
    tables
}

impl TableArrangement {
    /// Returns the most spacious arrangement that fits in `area`, or else the densest.
    fn best_fit(tables: &[RoleTable<'_>], area: Rect) -> Self {
        let bordered = Self { nodes_per_line: 1, border: TableBorder::Rounded };
        let borderless = |nodes_per_line| Self { nodes_per_line, border: TableBorder::None };
        let max_nodes_per_line = (area.width / MIN_CELL_WIDTH).max(1);
        chain([bordered], (1..max_nodes_per_line).map(borderless))
            .find(|candidate| candidate.total_height(tables) <= area.height)
            .unwrap_or(borderless(max_nodes_per_line))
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
        use ProcessField::{Accepted, BallotNum, Decisions, Log, Proposals};
        match self.role {
            ProcessGroup::Replicas if self.picture.shows_field(Log) => {
                ("Replicas", [Log, Proposals])
            }
            ProcessGroup::Replicas => ("Replicas", [Decisions, Proposals]),
            ProcessGroup::Leaders => ("Leaders", [BallotNum, Proposals]),
            ProcessGroup::Acceptors => ("Acceptors", [BallotNum, Accepted]),
        }
    }

    fn draw(
        &self,
        arrangement: TableArrangement,
        area: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        let TableArrangement { nodes_per_line, border } = arrangement;
        if border == TableBorder::Rounded {
            rounded_block().render(area, buf);
        }
        let area = area.inner(Margin::new(1 + border.thickness(), 0));
        let rows = area.height.saturating_sub(HEADER_ROWS + border.thickness());
        let cells = Layout::horizontal(vec![Constraint::Fill(1); nodes_per_line.into()])
            .spacing(1)
            .split(area);
        let capacity = usize::from(rows * nodes_per_line);
        let format = if cells.iter().all(|cell| cell.width >= MIN_WIDTH_FOR_WIDE_FORMAT) {
            heading_line("", area.width).render(nth_row(area, 0), buf);
            for cell in cells.iter() {
                self.draw_column_titles(nth_row(*cell, 0), buf);
            }
            CellFormat::Wide
        } else {
            let heading = heading_line(&self.heading_for_narrow_cells(capacity), area.width);
            heading.render(nth_row(area, 0), buf);
            CellFormat::Narrow
        };
        // The entries run down the first column of cells, and then down the next.
        for (index, entry) in (0..).zip(self.entries.iter().take(capacity)) {
            let cell = nth_row(cells[usize::from(index / rows)], HEADER_ROWS + index % rows);
            match entry {
                TableEntry::Node(node) => {
                    self.draw_node(node, format, cell, buf, clicks);
                }
                TableEntry::PartitionDivider => {
                    Line::styled("═".repeat(cell.width.into()), FAULT).render(cell, buf);
                }
            }
        }
    }

    /// Returns the heading of a narrow table that has room for `capacity` entries.
    fn heading_for_narrow_cells(&self, capacity: usize) -> String {
        let (title, fields) = self.title_and_fields();
        let overflow = self.entries.iter().skip(capacity).copied();
        let title = match overflow.filter_map(TableEntry::node).count() {
            0 => title.to_owned(),
            omitted => format!("{title} (+{omitted} not shown)"),
        };
        let columns = fields.iter().filter_map(|&field| self.column_title(field)).join(", ");
        if columns.is_empty() { title } else { format!("{title}: {columns}") }
    }

    /// Returns the name of `field`, or `None` if the picture hides it for every node of the table.
    fn column_title(&self, field: ProcessField) -> Option<&'static str> {
        let nodes = self.entries.iter().copied().filter_map(TableEntry::node);
        let is_shown = nodes.flat_map(|node| &node.fields).any(|shown| shown.field == field);
        is_shown.then(|| field.name())
    }

    fn draw_column_titles(&self, row: Rect, buf: &mut Buffer) {
        let (title, [first, second]) = self.title_and_fields();
        let titles =
            [Some(title), self.column_title(first), self.column_title(second), Some("in flight")];
        for (title, cell) in titles.into_iter().zip(self.column_areas(CellFormat::Wide, row)) {
            let Some(title) = title else { continue };
            // The space before a title goes in the gap between the columns.
            let area = cell.union(cell - Offset::new(1, 0));
            Span::styled(format!(" {title} "), Style::reset().patch(BOLD)).render(area, buf);
        }
    }

    /// Splits a line into the name, the two fields and the messages.
    fn column_areas(&self, format: CellFormat, cell: Rect) -> [Rect; 4] {
        use Constraint::{Fill, Length};
        let message_width = cell.width.saturating_sub(NAME_AND_BALLOT_WIDTH).min(MESSAGE_WIDTH);
        let widths = match (format, self.role) {
            (CellFormat::Wide, _) => [Length(13), Length(11), Fill(4), Fill(5)],
            (CellFormat::Narrow, ProcessGroup::Replicas) => {
                [Length(5), Length(7), Fill(1), Length(message_width)]
            }
            (CellFormat::Narrow, ProcessGroup::Leaders | ProcessGroup::Acceptors) => {
                let (name, ballot) = self.name_and_ballot_widths();
                [Length(name), Length(ballot), Fill(1), Length(message_width)]
            }
        };
        Layout::horizontal(widths).spacing(1).areas(cell)
    }

    /// Returns the widths of the longest name with its badge, and of the longest ballot.
    fn name_and_ballot_widths(&self) -> (u16, u16) {
        const BADGE_WIDTH: u16 = 1;
        let nodes = self.entries.iter().copied().filter_map(TableEntry::node);
        let name_width = nodes
            .clone()
            .map(|node| process_name_span(node.name).width() as u16 + BADGE_WIDTH)
            .fold(0, u16::max);
        let ballot_width = nodes
            .flat_map(|node| &node.fields)
            .filter(|field| field.field == ProcessField::BallotNum)
            .flat_map(|field| &field.values)
            .map(|(text, _)| display_width(text))
            .fold(display_width("0.0"), u16::max);
        (name_width, ballot_width)
    }

    fn draw_node(
        &self,
        node: &ProcessBox,
        format: CellFormat,
        cell: Rect,
        buf: &mut Buffer,
        clicks: &mut ClickAreas,
    ) {
        let process = node.name.process;
        let [name_area, first_area, mut second_area, mut message_area] =
            self.column_areas(format, cell);

        // In a narrow cell, the second field and the messages share their room.
        let shared_area = second_area.union(message_area);
        let max_width_leaving_list = shared_area.width.saturating_sub(MIN_LIST_WIDTH + 1);
        let spare_width = match format {
            CellFormat::Wide => message_area.width,
            CellFormat::Narrow => max_width_leaving_list.min(message_area.width),
        };
        let messages = CellMessages::new(self.picture, process, spare_width);
        if format == CellFormat::Narrow {
            let width = match &messages {
                Some(messages) => messages
                    .essential_width()
                    .clamp(spare_width, message_area.width)
                    .max(messages.min_uncut_width().min(max_width_leaving_list)),
                None => 0,
            };
            [second_area, message_area] = split_off_right(shared_area, width);
        }

        if let Some(messages) = messages {
            messages.draw(message_area, buf, clicks);
        }
        name_line(self.picture, node, format).render(name_area, buf);
        clicks.push((name_area, ClickTarget::Node(process)));
        self.draw_fields(node, [first_area, second_area], buf);
        if node.badge == Some(NodeBadge::Crashed) {
            fill_as_crashed(name_area.union(second_area), buf);
        }
    }

    fn draw_fields(
        &self,
        node: &ProcessBox,
        [first_area, second_area]: [Rect; 2],
        buf: &mut Buffer,
    ) {
        let (_, [first, second]) = self.title_and_fields();
        let mut fields: Vec<&VisibleField> =
            node.fields.iter().filter(|field| [first, second].contains(&field.field)).collect();

        // While a leader counts replies, its tally replaces `proposals`, unless the proposals have
        // just changed.
        let has_second_changed = fields
            .iter()
            .any(|field| field.field == second && field.last_changed_index().is_some());
        if let Some(tally) = &node.tally
            && !has_second_changed
        {
            fields.retain(|field| field.field != second);
            tally_line(node, tally, &fields, second_area.width).render(second_area, buf);
        }
        for field in &fields {
            let area = if field.field == first { first_area } else { second_area };
            StyledField::new(node, field, &fields).value_line(area.width).render(area, buf);
        }
    }
}

/// Returns the name and the badge of `node`, colored like the title of its box.
fn name_line(picture: &ClusterPicture<'_>, node: &ProcessBox, format: CellFormat) -> Line<'static> {
    let mut name = process_name_span(node.name);
    if let Some(ballot) = node.ballot_that_colors_title.filter(|_| !picture.has_selection) {
        name = name.style(leader_fill(ballot.leader));
    }
    let mut line = Line::from(name);
    if let Some((label, symbol)) = node.badge_spans() {
        match format {
            CellFormat::Wide => line.extend([Span::raw(" "), label]),
            CellFormat::Narrow => line.push_span(symbol),
        }
    }
    line
}

/// The messages in the cell of one process: at most one label, and the others as dots.
struct CellMessages<'a> {
    label: Option<MessageLabel<'a>>,
    dots: Dots<'a>,
}

impl<'a> CellMessages<'a> {
    /// Collects the messages of `process`. The most important message gets the label, unless it is
    /// folded. Returns `None` if `process` has no message to list.
    fn new(picture: &'a ClusterPicture<'a>, process: ProcessId, spare_width: u16) -> Option<Self> {
        let label_of = |message: &'a MessageView<'a>| MessageLabel {
            message,
            anchor: process,
            direction: if message.envelope.to == process {
                Direction::Left
            } else {
                Direction::Right
            },
            picture,
            wire: WireState::NotConsidered,
        };
        // List a delivered message only if it is highlighted or takes no room from a field.
        let is_listed = |label: &MessageLabel<'_>| {
            !label.message.is_just_delivered()
                || label.message.prominence == Prominence::Highlighted
                || label.fits(spare_width)
        };
        let mut labels: Vec<_> = picture
            .messages
            .iter()
            .filter(|message| {
                message.has_own_label() && process_listing_message(picture, message) == process
            })
            .map(label_of)
            .filter(is_listed)
            .collect();

        let most_important = labels.iter().position_min_by_key(|label| label.message.prominence)?;
        let is_dot = labels[most_important].message.prominence == Prominence::Folded;
        let label = if is_dot { None } else { Some(labels.remove(most_important)) };
        let dots = Dots::new(labels);
        Some(Self { label, dots })
    }

    fn essential_width(&self) -> u16 {
        self.label_width() + self.dots.format_to_fit(DotFormat::CountOnly, 0).width()
    }

    /// Returns the width below which the label is cut off.
    fn min_uncut_width(&self) -> u16 {
        let droppable_width = |label: MessageLabel<'_>| {
            label.essential_width().saturating_sub(label.min_uncut_width())
        };
        self.essential_width() - self.label.map_or(0, droppable_width)
    }

    /// Returns the width that the label needs, including the gap before any dots.
    fn label_width(&self) -> u16 {
        let gap = u16::from(!self.dots.is_empty());
        self.label.map_or(0, |label| label.essential_width() + gap)
    }

    fn draw(self, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let Some(label) = self.label else {
            let dots = self.dots.format_to_fit(DotFormat::WithWords, area.width);
            dots.draw(area, buf, clicks);
            return;
        };
        let spare = area.width.saturating_sub(self.label_width());
        let dots = self.dots.format_to_fit(DotFormat::WithoutWords, spare);
        let [label_area, dot_area] = split_off_right(area, dots.width());
        label.place(label_area).draw(buf, clicks);
        dots.draw(dot_area, buf, clicks);
    }
}

/// Returns the process whose cell lists `message`. That is usually the message's
/// [anchor](crate::engine::timeline::anchor_in_flight). A message on a cut link is listed at its
/// sender, and a delivered message at its receiver. If the chosen process is hidden, returns the
/// process at the other end.
fn process_listing_message(picture: &ClusterPicture<'_>, message: &MessageView<'_>) -> ProcessId {
    let [anchor, other_end] = message.state.anchor_and_other_end(message.envelope);
    if picture.node(anchor).is_some() { anchor } else { other_end }
}

/// Splits `area` in two, making the right part `width` cells wide. If `width > 0`, a space
/// separates the parts.
fn split_off_right(area: Rect, width: u16) -> [Rect; 2] {
    Layout::horizontal([Constraint::Fill(1), Constraint::Length(width)])
        .spacing(u16::from(width > 0))
        .areas(area)
}
