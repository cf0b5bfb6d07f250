//! The State tab: every variable of one node, then the invariants.

use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::protocol::{LeaderId, ProcessId};
use crate::sim::{Detail, Invariant, recent_process_fields};
use crate::ui::highlight::highlight_notation;
use crate::ui::text::{heading_line, wrap_with_hanging_indent};
use crate::ui::theme::{BOLD, DIM, FAULT, HEALTHY, PLAIN};

/// Maximum number of list entries shown. The newest are kept.
const MAX_LIST_ENTRIES: usize = 24;

pub(super) fn state_tab_lines(
    model: &RunViewModel<'_>,
    inspected: Option<ProcessId>,
    width: u16,
) -> Vec<Line<'static>> {
    let world = model.world();
    let actor = model
        .run
        .last_action()
        .and_then(|action| action.involved_processes().next());
    let inspected = inspected.filter(|process| world.cluster().contains(*process));
    let process = inspected.or(actor).unwrap_or(LeaderId(0).into());
    let wrap = |text: &str| wrap_with_hanging_indent(text, width, "  ");

    let mut lines = vec![heading_line(&format!("{process} ([i] select node)"), width)];
    for (field, value) in recent_process_fields(world, process, MAX_LIST_ENTRIES) {
        let value = model.view.notation(Detail::Full).value(&value);
        let tag = if model.is_field_on_disk(process, field) {
            " (disk)"
        } else {
            ""
        };
        lines.extend(
            wrap(&format!("{field}{tag}: {value}"))
                .iter()
                .map(|row| highlight_notation(model, row, PLAIN)),
        );
    }
    lines.push(heading_line("Invariants", width));
    let violated = model.state().monitor.ever_violated_invariants();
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
