//! The box of one process: its name, its fields as on the slides, and what it is waiting for.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::symbols::border;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Padding, Widget};

use crate::app::{NodeBadge, PromptTargets, RunViewModel};
use crate::narration::VisibleField;
use crate::protocol::ProcessId;
use crate::sim::format::format_count;
use crate::sim::{Machine, ProcessField};
use crate::ui::highlight::highlight_notation;
use crate::ui::text::{display_width, draw_lines, first_fitting_text, pad_to_width, truncate};
use crate::ui::theme::{self, BOLD, DIM, FAULT, PLAIN, SELECTED};

use super::box_footer_lines::{process_status_lines, replica_detail_lines};
use super::fields::field_lines;

/// Minimum box width for padding inside the border.
const MIN_PADDED_WIDTH: u16 = 22;
/// Minimum box width for tagging the fields in stable storage.
pub(super) const MIN_TAGGED_WIDTH: u16 = 33;
const DISK_TAG: &str = " disk";

const DASHED: border::Set<'_> = border::Set {
    horizontal_top: "╌",
    horizontal_bottom: "╌",
    vertical_left: "╎",
    vertical_right: "╎",
    ..border::ROUNDED
};

pub(super) struct NodeBox<'a> {
    pub(super) model: &'a RunViewModel<'a>,
    pub(super) process: ProcessId,
    /// The number of messages that don't fit in the lane above the box.
    pub(super) overflow: usize,
    /// Whether the fields in stable storage are tagged.
    pub(super) shows_disk_tags: bool,
}

/// The text of a box.
#[derive(Default)]
struct NodeBoxText {
    lines: Vec<Line<'static>>,
    /// Overflow text, which is drawn on the bottom border.
    footer: Option<String>,
}

impl Widget for NodeBox<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let badge = self.model.status_badge(self.process);
        let (border_set, border_style) = self.border_set_and_style(badge);
        let padding = Padding::horizontal(u16::from(area.width >= MIN_PADDED_WIDTH));
        let [name, state] = self.border_titles(badge, area.width - 2);
        // Where the titles overlap, the last one is on top.
        let mut block = Block::bordered()
            .border_set(border_set)
            .border_style(border_style)
            .padding(padding)
            .title(state.right_aligned())
            .title(name);
        let inner = block.inner(area);
        let contents = match badge {
            Some(NodeBadge::Crashed) => self.crashed_contents(inner),
            _ => self.running_contents(inner),
        };
        if let Some(footer) = contents.footer {
            let footer = format!(" {} ", drop_leading_words_to_fit(&footer, area.width - 4));
            block = block.title_bottom(
                highlight_notation(self.model, &footer, Style::reset()).right_aligned(),
            );
        }
        block.render(area, buf);
        draw_lines(contents.lines, inner, buf);
        if matches!(badge, Some(NodeBadge::Standby | NodeBadge::Retired)) {
            buf.set_style(inner, DIM);
        }
    }
}

impl NodeBox<'_> {
    fn border_set_and_style(&self, badge: Option<NodeBadge>) -> (border::Set<'static>, Style) {
        match badge {
            Some(NodeBadge::Crashed) => (DASHED, FAULT),
            Some(NodeBadge::Active) => (border::THICK, process_name_style(self.process)),
            Some(NodeBadge::Scouting) => (border::ROUNDED, process_name_style(self.process)),
            _ if self.model.just_acted(self.process) => (border::ROUNDED, PLAIN),
            _ => (border::ROUNDED, DIM),
        }
    }

    /// Returns the left and right titles for a top border of `width` columns.
    fn border_titles(&self, badge: Option<NodeBadge>, width: u16) -> [Line<'static>; 2] {
        let name = process_name_span(self.model, self.process);
        let mut right = Line::default().style(Style::reset());
        if let Some(badge) = badge {
            right.push_span(" ");
            right.push_span(badge_span(badge, self.process));
        }
        let room = usize::from(width).saturating_sub(name.width() + right.width() + 2);
        if let Some(overflow) = self.hidden_messages_label(room) {
            right.spans.insert(0, Span::raw(overflow));
        }
        let role = format!(" {} ", role_name(self.process));
        let has_room = role.len() + name.width() + right.width() + 2 <= width.into();
        let role = if has_room { role } else { " ".to_owned() };
        if right.width() > 0 {
            right.push_span(" ");
        }
        let left = Line::from_iter([Span::styled(role, BOLD), name, Span::raw(" ")]);
        [left.style(Style::reset()), right]
    }

    /// Counts the messages that don't fit above the box, in at most `room` columns.
    fn hidden_messages_label(&self, room: usize) -> Option<String> {
        let count = self.overflow;
        let labels = [
            format!(" +{}", format_count(count, "message", "messages")),
            format!(" +{count}▾"),
        ];
        let fits = |label: &String| usize::from(display_width(label)) <= room;
        labels.into_iter().find(fits).filter(|_| count > 0)
    }

    fn running_contents(&self, area: Rect) -> NodeBoxText {
        let mut fields = self.visible_fields(area);
        let mut spare_rows = area.height.saturating_sub(fields.len() as u16);
        if fields.len() > area.height.into() {
            fields.retain(|field| field.field != ProcessField::Decisions);
        }
        let mut details = replica_detail_lines(self.model, self.process);
        let mut status = process_status_lines(self.model, self.process, area.width);
        details.truncate(spare_rows.into());
        spare_rows -= details.len() as u16;
        let hidden_status = status.split_off(status.len().min(spare_rows.into()));
        spare_rows -= status.len() as u16;

        let mut lines = self.field_lines(&fields, area.width, spare_rows);
        lines.extend(
            details
                .iter()
                .map(|text| highlight_notation(self.model, &truncate(text, area.width), PLAIN)),
        );
        lines.extend(status.iter().map(|text| {
            highlight_notation(
                self.model,
                &drop_leading_words_to_fit(text, area.width),
                PLAIN,
            )
        }));
        let footer = match hidden_status.as_slice() {
            [] => None,
            [only] => Some(only.clone()),
            [first, ..] if status.is_empty() => Some(first.clone()),
            rest => Some(format!("+{} more", rest.len())),
        };
        NodeBoxText { lines, footer }
    }

    /// Shows what is in stable storage, and only the names of the fields that were lost.
    fn crashed_contents(&self, area: Rect) -> NodeBoxText {
        let fields = self.visible_fields(area).into_iter();
        let (on_disk, lost): (Vec<_>, Vec<_>) =
            fields.partition(|field| self.model.is_field_on_disk(self.process, field.field));
        let lost: Vec<&str> = lost.iter().map(|field| field.field.name()).collect();
        let needed_rows = on_disk.len() as u16 + u16::from(!lost.is_empty());
        let mut spare_rows = area.height.saturating_sub(needed_rows);

        let mut contents = NodeBoxText::default();
        // The first spare row goes to the fields. But on the bottom border, "on disk" would seem to
        // describe the lost fields above it.
        let has_heading_row = spare_rows > 1 || !lost.is_empty();
        if has_heading_row && !on_disk.is_empty() {
            contents.lines.push(Line::styled("on disk", DIM));
            spare_rows = spare_rows.saturating_sub(1);
        } else if !on_disk.is_empty() {
            contents.footer = Some("on disk".to_owned());
        }
        let lines = self.field_lines(&on_disk, area.width, spare_rows);
        contents.lines.extend(lines);
        if lost.is_empty() {
            return contents;
        }
        let lost = [
            format!("lost in the crash: {}", lost.join(", ")),
            format!("lost: {}", lost.join(", ")),
            format!("lost: {}", lost.join(",")),
        ];
        let lost = first_fitting_text(lost, area.width);
        if contents.lines.len() < area.height.into() {
            contents.lines.push(Line::styled(lost, FAULT));
        } else {
            contents.footer = Some(lost);
        }
        contents
    }

    fn visible_fields(&self, area: Rect) -> Vec<VisibleField> {
        // No entry is shorter than "A,".
        let max_entries = usize::from(area.width / 2).min(12) * usize::from(area.height.min(4));
        self.model.visible_fields(self.process, max_entries)
    }

    /// Gives each field one line, and `spare_rows` more to the first lists that need them.
    fn field_lines(
        &self,
        fields: &[VisibleField],
        width: u16,
        mut spare_rows: u16,
    ) -> Vec<Line<'static>> {
        let mut all_lines = Vec::new();
        for field in fields {
            let mut lines = field_lines(self.model, field, width, 1 + spare_rows);
            spare_rows -= lines.len() as u16 - 1;
            let text_width = width.saturating_sub(display_width(DISK_TAG));
            if self.shows_disk_tags
                && self.model.is_field_on_disk(self.process, field.field)
                && lines[0].width() <= text_width.into()
            {
                pad_to_width(&mut lines[0], text_width);
                lines[0].push_span(Span::styled(DISK_TAG, DIM));
            }
            all_lines.extend(lines);
        }
        all_lines
    }
}

/// Drops leading words of `text` until it fits, because a status ends with its count.
fn drop_leading_words_to_fit(text: &str, width: u16) -> String {
    let suffixes = text.match_indices(' ').map(|(space, _)| &text[space + 1..]);
    first_fitting_text([text].into_iter().chain(suffixes).map(str::to_owned), width)
}

/// Returns the name of `process`: bracketed if it is a target of the pending action, and
/// highlighted if it is the suggested target or the receiver of the selected message.
pub(super) fn process_name_span(model: &RunViewModel<'_>, process: ProcessId) -> Span<'static> {
    let machine = Machine::hosting(process, model.world().cluster());
    let is_meant = |target: &Machine| [machine, process.into()].contains(target);
    let (is_candidate, is_selected) = match model.prompt_targets() {
        Some(PromptTargets::Machines {
            candidates,
            selected,
        }) => (
            candidates.iter().any(is_meant),
            selected.iter().any(is_meant),
        ),
        _ => (
            false,
            model
                .selected_message()
                .is_some_and(|message| message.to == process),
        ),
    };
    let style = if is_selected {
        SELECTED.patch(BOLD)
    } else {
        process_name_style(process).patch(BOLD)
    };
    if is_candidate {
        Span::styled(format!("[{process}]"), style)
    } else {
        Span::styled(process.to_string(), style)
    }
}

pub(super) fn badge_span(badge: NodeBadge, process: ProcessId) -> Span<'static> {
    let style = match badge {
        NodeBadge::Crashed | NodeBadge::Slow => FAULT.patch(BOLD),
        NodeBadge::Active | NodeBadge::Scouting => process_name_style(process).patch(BOLD),
        NodeBadge::Standby | NodeBadge::Retired => DIM,
    };
    Span::styled(badge_label(badge), style)
}

/// Returns the label of `badge` on the border of a box.
const fn badge_label(badge: NodeBadge) -> &'static str {
    match badge {
        NodeBadge::Crashed => "✗ CRASHED",
        NodeBadge::Slow => "SLOW",
        NodeBadge::Active => "ACTIVE",
        NodeBadge::Scouting => "PHASE 1",
        NodeBadge::Standby => "standby",
        NodeBadge::Retired => "old config",
    }
}

fn process_name_style(process: ProcessId) -> Style {
    match process {
        ProcessId::Leader(leader) => theme::leader_style(leader),
        _ => PLAIN,
    }
}

pub(super) const fn role_name(process: ProcessId) -> &'static str {
    match process {
        ProcessId::Client(_) => "Client",
        ProcessId::Replica(_) => "Replica",
        ProcessId::Leader(_) => "Leader",
        ProcessId::Acceptor(_) => "Acceptor",
    }
}
