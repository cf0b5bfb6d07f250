//! Labels for messages in flight, using the longest form that fits.

use ratatui::style::Style;
use ratatui::text::Line;

use crate::app::{MessageState, MessageView, RunViewModel};
use crate::protocol::ProcessId;
use crate::sim::{Detail, Envelope};
use crate::ui::highlight::highlight_notation;
use crate::ui::text::first_fitting_text;
use crate::ui::theme::{BOLD, DIM, FAULT, PLAIN, SELECTED};

/// Arrowheads for one direction.
pub(super) struct ArrowSymbols {
    pub(super) deliverable: char,
    pub(super) selected: char,
    pub(super) held: char,
}

/// Returns a label such as `2▾ L1→A0 p2a(⟨0.1, 1, A⟩)` of at most `width` columns.
///
/// `anchor` is the end of the message that the label is drawn at. Short labels name only the
/// other end, or neither.
pub(super) fn message_label(
    model: &RunViewModel<'_>,
    message: &MessageView,
    anchor: ProcessId,
    arrows: &ArrowSymbols,
    width: u16,
) -> Line<'static> {
    let is_selected = model.is_selected(message);
    let (mark, style) = message_symbol_and_style(message.state, is_selected, arrows);
    let digit = match message.digit {
        Some(digit) if model.shows_message_digits() => digit.to_string(),
        _ => " ".to_owned(),
    };
    let Envelope { from, to, .. } = message.envelope;
    let both_ends = format!("{from}→{to} ");
    let other_end = if anchor == to {
        format!("{from} ")
    } else {
        format!("to {to} ")
    };
    let copies = match message.copies {
        1 => String::new(),
        copies => format!(" ×{copies}"),
    };
    let notes = label_suffix_candidates(model, message);
    let mut candidates = Vec::new();
    // The position and the ballot already tell who is talking to whom.
    let ends = [both_ends.as_str(), other_end.as_str(), ""];
    let forms = [
        (Detail::Full, &ends[..2]),
        (Detail::Compact, &ends[..]),
        (Detail::Minimal, &ends[1..]),
    ];
    for (detail, ends) in forms {
        let text = model
            .view
            .notation(detail)
            .message(&message.envelope.message);
        for note in notes.iter().map(String::as_str).chain([""]) {
            for ends in ends {
                let label = format!("{digit}{mark} {ends}{text}{copies}{note}");
                candidates.push((label, note.is_empty()));
            }
        }
    }
    if message.is_in_flight() && model.is_marked_as_rejection(&message.envelope) {
        // That the reply is a rejection matters more than its arguments.
        candidates.sort_by_key(|(_, lacks_note)| *lacks_note);
    }
    let labels = candidates.into_iter().map(|(label, _)| label);
    highlight_notation(model, &first_fitting_text(labels, width), style)
}

fn message_symbol_and_style(
    state: MessageState,
    is_selected: bool,
    arrows: &ArrowSymbols,
) -> (char, Style) {
    match state {
        MessageState::Held if is_selected => (arrows.held, SELECTED),
        _ if is_selected => (arrows.selected, SELECTED.patch(BOLD)),
        MessageState::Deliverable => (arrows.deliverable, PLAIN),
        MessageState::Stale => (arrows.deliverable, DIM),
        MessageState::Held => (arrows.held, DIM),
        MessageState::JustDelivered => ('·', DIM),
        MessageState::JustDropped => ('⊘', FAULT),
    }
}

/// Returns the wordings of the note that follows the message, longest first.
fn label_suffix_candidates(model: &RunViewModel<'_>, message: &MessageView) -> Vec<String> {
    if message.state == MessageState::JustDropped {
        return vec![" (dropped)".to_owned(), " dropped".to_owned()];
    }
    if message.state == MessageState::JustDelivered {
        return vec![" (delivered)".to_owned()];
    }
    if model.is_marked_as_rejection(&message.envelope) {
        return vec![" (rejection)".to_owned(), " (reject)".to_owned()];
    }
    match model.time_to_arrival(message) {
        Some(time) if !model.shows_message_digits() => vec![format!(" {} ms", time.as_millis())],
        _ => Vec::new(),
    }
}
