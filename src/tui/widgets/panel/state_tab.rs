//! The panel's State tab: all variables of one process, and the invariants.

use ratatui::text::{Line, Span};

use crate::engine::protocol::{LeaderId, ProcessId};
use crate::engine::sim::{Detail, Invariant, recent_process_fields};
use crate::tui::app::InputDevice;
use crate::tui::scene::{RunView, Spoiler};
use crate::tui::widgets::highlight::highlight_notation;
use crate::tui::widgets::text::{heading_line, wrap_with_hanging_indent};
use crate::tui::widgets::theme::{BOLD, DIM, FAULT, HEALTHY, PLAIN};

/// Maximum number of list entries shown. The last ones are kept.
const MAX_LIST_ENTRIES: usize = 24;

/// Returns the upper part of the State tab: the fields of one process.
pub(crate) fn process_state_lines(
    run_view: &RunView<'_>,
    inspected: Option<ProcessId>,
    device: InputDevice,
    width: u16,
) -> Vec<Line<'static>> {
    let (world, view) = (run_view.world(), run_view.view.with_colored_command_names());
    let actor = run_view
        .run
        .get_or_replay()
        .last_action()
        .and_then(|action| action.involved_processes().next());
    let inspected = inspected.filter(|process| world.cluster().contains(*process));
    let process = inspected.or(actor).unwrap_or(LeaderId(0).into());
    let wrap = |text: &str| wrap_with_hanging_indent(text, width, "  ");

    let title = match device {
        InputDevice::Keyboard => format!("{process} ([i] select node)"),
        InputDevice::Touch => format!("{process} (or tap another box)"),
    };
    let mut lines = vec![heading_line(&title, width)];
    for (field, value) in recent_process_fields(world, process, MAX_LIST_ENTRIES) {
        let value = view.notation(Detail::Full).value(&value);
        let tag = if field.is_on_disk(world, process) { " (disk)" } else { "" };
        lines.extend(
            wrap(&format!("{field}{tag}: {value}"))
                .iter()
                .map(|row| highlight_notation(row, PLAIN)),
        );
    }
    lines
}

/// Returns the invariants that the run has violated so far. Returns `None` during a question,
/// because the name of a violated invariant could give away the answer.
pub(crate) fn violated_invariants(run_view: &RunView<'_>) -> Option<Vec<Invariant>> {
    if run_view.spoiler == Some(Spoiler::Answer) {
        return None;
    }
    let violated = run_view.run.state().monitor.ever_violated_invariants();
    Some(Invariant::ALL.into_iter().filter(|invariant| violated.contains(invariant)).collect())
}

pub(super) fn invariant_lines(run_view: &RunView<'_>, width: u16) -> Vec<Line<'static>> {
    let Some(violated) = violated_invariants(run_view) else {
        return Vec::new();
    };
    let wrap = |text: &str| wrap_with_hanging_indent(text, width, "  ");
    let mut lines = vec![heading_line("Invariants", width)];
    for invariant in Invariant::ALL {
        let (mark, style) = if violated.contains(&invariant) {
            ("violated", FAULT.patch(BOLD))
        } else {
            ("✓", HEALTHY)
        };
        lines.push(Line::from_iter([
            Span::styled(mark, style),
            Span::styled(format!(" {invariant}"), BOLD),
            Span::styled(
                invariant
                    .label_in_paper()
                    .map_or(String::new(), |label| format!(" (the paper's {label})")),
                DIM,
            ),
        ]));
        lines.extend(
            wrap(&format!("  {}", invariant.meaning()))
                .into_iter()
                .map(|row| Line::styled(row, DIM)),
        );
    }
    lines
}
