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
use crate::ui::text::{display_width, draw_lines, first_fitting_text, pad_to_width};
use crate::ui::theme::{self, BOLD, DIM, FAULT, PLAIN, SELECTED};

use super::fields::{FieldText, field_text};
use super::status_lines::process_status_lines;

/// Minimum box width for padding inside the border.
pub(super) const MIN_PADDED_WIDTH: u16 = 22;
/// Minimum box width for tagging the fields in stable storage.
pub(super) const MIN_TAGGED_WIDTH: u16 = 33;
/// No box on screen has room for more entries of a list, and on paper they would fill a page.
const MAX_LIST_ENTRIES: usize = 32;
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
    /// The number of list entries that are hidden before those in `lines`.
    earlier: usize,
    /// The number of list entries that are hidden after those in `lines`.
    later: usize,
    /// Text for the bottom border.
    footer: Option<String>,
}

impl Widget for NodeBox<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let badge = self.model.status_badge(self.process);
        let (border_set, border_style) = self.border_set_and_style(badge);
        let mut block = Block::bordered()
            .border_set(border_set)
            .border_style(border_style)
            .padding(padding_for_width(area.width));
        let inner = block.inner(area);
        let contents = self.contents(inner);
        let [name, state] = self.border_titles(badge, &contents, area.width - 2);
        // Where the titles overlap, the last one is on top.
        block = block.title(state.right_aligned()).title(name);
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

fn padding_for_width(width: u16) -> Padding {
    Padding::horizontal(u16::from(width >= MIN_PADDED_WIDTH))
}

impl NodeBox<'_> {
    /// Returns the rows that the text of `process` takes in a box of `width` columns.
    pub(super) fn rows_for_all_text(
        model: &RunViewModel<'_>,
        process: ProcessId,
        width: u16,
    ) -> u16 {
        let node = NodeBox {
            model,
            process,
            overflow: 0,
            shows_disk_tags: false,
        };
        let block = Block::bordered().padding(padding_for_width(width));
        let inner = block.inner(Rect::new(0, 0, width, u16::MAX));
        node.contents(inner).lines.len() as u16
    }

    fn contents(&self, area: Rect) -> NodeBoxText {
        if self.model.world().is_up(self.process) {
            self.running_contents(area)
        } else {
            self.crashed_contents(area)
        }
    }

    fn border_set_and_style(&self, badge: Option<NodeBadge>) -> (border::Set<'static>, Style) {
        match badge {
            Some(NodeBadge::Crashed) => (DASHED, FAULT),
            Some(NodeBadge::Active) => (border::THICK, process_name_style(self.process)),
            Some(NodeBadge::Scouting) => (border::ROUNDED, process_name_style(self.process)),
            _ if self.model.just_acted(self.process) => (border::ROUNDED, PLAIN),
            _ => (border::ROUNDED, DIM),
        }
    }

    /// Returns the most explicit left and right titles that fit a top border of `width` columns.
    fn border_titles(
        &self,
        badge: Option<NodeBadge>,
        contents: &NodeBoxText,
        width: u16,
    ) -> [Line<'static>; 2] {
        let NodeBoxText { earlier, later, .. } = *contents;
        let overflow = self.overflow;
        let if_any = |count: usize, text: String| if count > 0 { text } else { String::new() };
        let hidden = if_any(earlier, format!(" {earlier} earlier"))
            + &if_any(later, format!(" {later} later"));
        let short_hidden =
            if_any(earlier, format!(" ↑{earlier}")) + &if_any(later, format!(" ↓{later}"));
        let messages = if_any(
            overflow,
            format!(" +{}", format_count(overflow, "message", "messages")),
        );
        let short_messages = if_any(overflow, format!(" +{overflow}▾"));
        let role = format!(" {} ", role_name(self.process));
        let candidates = [
            (role.as_str(), messages + &hidden),
            (role.as_str(), short_messages.clone() + &hidden),
            (" ", short_messages.clone() + &hidden),
            (" ", short_messages + &short_hidden),
            (" ", short_hidden),
        ];
        let mut titles = candidates
            .into_iter()
            .map(|(role, counts)| self.titles(role, counts, badge));
        let fitting = titles.find(|[left, right]| left.width() + right.width() <= width.into());
        fitting.unwrap_or_else(|| self.titles(" ", String::new(), badge))
    }

    fn titles(&self, role: &str, counts: String, badge: Option<NodeBadge>) -> [Line<'static>; 2] {
        let name = process_name_span(self.model, self.process);
        let left = Line::from_iter([Span::styled(role.to_owned(), BOLD), name, Span::raw(" ")]);
        let mut right = Line::from(counts);
        if let Some(badge) = badge {
            right.extend([Span::raw(" "), badge_span(badge, self.process)]);
        }
        if right.width() > 0 {
            right.push_span(" ");
        }
        [left, right].map(|title| title.style(Style::reset()))
    }

    /// Shows the fields, then as many status lines as fit. The next one goes on the border.
    fn running_contents(&self, area: Rect) -> NodeBoxText {
        let fields = self.fields_that_fit(area.height);
        let mut status = process_status_lines(self.model, self.process, area.width);
        let spare_rows = area.height - fields.len() as u16;
        let status_rows = (spare_rows / 2).min(status.len() as u16);
        let mut contents = self.format_fields(&fields, area.width, spare_rows - status_rows);

        let free_rows = usize::from(area.height) - contents.lines.len();
        let hidden_status = status.split_off(status.len().min(free_rows));
        for text in &status {
            let text = drop_leading_words_to_fit(text, area.width);
            contents
                .lines
                .push(highlight_notation(self.model, &text, PLAIN));
        }
        contents.footer = match hidden_status.as_slice() {
            [] => None,
            [only] => Some(only.clone()),
            [first, ..] if status.is_empty() => Some(first.clone()),
            rest => Some(format!("+{} more", rest.len())),
        };
        contents
    }

    /// Shows what is in stable storage, and only the names of the fields that were lost.
    fn crashed_contents(&self, area: Rect) -> NodeBoxText {
        let fields = self.fields_that_fit(area.height);
        let lost = fields.iter().filter(|field| self.is_lost(field)).count();
        let footer = match lost {
            _ if lost == fields.len() => None,
            0 => Some("on disk".to_owned()),
            _ => Some("the rest is on disk".to_owned()),
        };
        let spare_rows = area.height - fields.len() as u16;
        NodeBoxText {
            footer,
            ..self.format_fields(&fields, area.width, spare_rows)
        }
    }

    fn is_lost(&self, field: &VisibleField) -> bool {
        !self.model.world().is_up(self.process)
            && !self.model.is_field_on_disk(self.process, field.field)
    }

    /// Returns at most one field per row, leaving out the least important.
    fn fields_that_fit(&self, rows: u16) -> Vec<VisibleField> {
        let mut fields = self.model.visible_fields(self.process, MAX_LIST_ENTRIES);
        for optional in optional_fields(self.process) {
            if fields.len() > rows.into() {
                fields.retain(|field| field.field != *optional);
            }
        }
        fields.truncate(rows.into());
        fields
    }

    /// Gives each field one line, and `spare_rows` more to the lists that need them.  The last list
    /// is served first.
    fn format_fields(
        &self,
        fields: &[VisibleField],
        width: u16,
        mut spare_rows: u16,
    ) -> NodeBoxText {
        let mut contents = NodeBoxText::default();
        for field in fields.iter().rev() {
            let text = self.format_field(field, width, 1 + spare_rows);
            spare_rows -= text.lines.len() as u16 - 1;
            contents.earlier += text.earlier;
            contents.later += text.later;
            contents.lines.splice(0..0, text.lines);
        }
        contents
    }

    fn format_field(&self, field: &VisibleField, width: u16, max_rows: u16) -> FieldText {
        if self.is_lost(field) {
            let texts = [format!("{}: lost", field.field), "lost".to_owned()];
            return Line::styled(first_fitting_text(texts, width), FAULT).into();
        }
        let mut text = field_text(self.model, field, width, max_rows);
        let first_line = &mut text.lines[0];
        let text_width = width.saturating_sub(display_width(DISK_TAG));
        if self.shows_disk_tags
            && self.model.is_field_on_disk(self.process, field.field)
            && first_line.width() <= text_width.into()
        {
            pad_to_width(first_line, text_width);
            first_line.push_span(Span::styled(DISK_TAG, DIM));
        }
        text
    }
}

/// Returns the fields that a short box leaves out, the first to go first.
pub(super) const fn optional_fields(process: ProcessId) -> &'static [ProcessField] {
    match process {
        ProcessId::Replica(_) => &[
            ProcessField::App,
            ProcessField::Decisions,
            ProcessField::Proposals,
        ],
        ProcessId::Client(_) | ProcessId::Leader(_) | ProcessId::Acceptor(_) => &[],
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
