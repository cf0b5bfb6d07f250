//! The lines of a box that follow its fields.

use crate::app::{ElectionCountdown, RunViewModel};
use crate::narration::HideableConcept;
use crate::protocol::ProcessId;
use crate::sim::ProcessRef;
use crate::ui::text::format_seconds;

/// No box has room for more of a replica's state.
const MAX_KEY_VALUE_PAIRS: usize = 12;
const GAUGE_WIDTH: usize = 8;

/// Returns the state of `process` that the slides leave out, the most useful line first.
pub(super) fn replica_detail_lines(model: &RunViewModel<'_>, process: ProcessId) -> Vec<String> {
    let shows_details = model.view.shows_concept(HideableConcept::Details);
    let replica = match model.world().process(process) {
        Some(ProcessRef::Replica(replica)) if shows_details => &replica.state,
        _ => return Vec::new(),
    };
    let pairs = replica.app.iter().take(MAX_KEY_VALUE_PAIRS);
    let pairs: Vec<String> = pairs.map(|(key, value)| format!("{key}={value}")).collect();
    let state = if pairs.is_empty() {
        "empty".to_owned()
    } else {
        pairs.join(" ")
    };
    vec![
        format!("state: {state}"),
        format!(
            "slot_in: {}  slot_out: {}",
            replica.slot_in, replica.slot_out
        ),
    ]
}

/// Returns what `process` is waiting for, the most important line first.
pub(super) fn process_status_lines(
    model: &RunViewModel<'_>,
    process: ProcessId,
    width: u16,
) -> Vec<String> {
    let mut lines = Vec::new();
    if let ProcessId::Leader(leader) = process
        && let Some(countdown) = model.election_countdown(leader)
    {
        lines.extend(election_countdown_lines(&countdown));
    }
    lines.extend(model.process_status_lines(process, width.into()));
    lines
}

fn election_countdown_lines(
    ElectionCountdown {
        detector,
        time_left,
    }: &ElectionCountdown,
) -> [String; 2] {
    let fraction_left = time_left.div_duration_f64(detector.timeout).min(1.0);
    let filled = (fraction_left * GAUGE_WIDTH as f64).ceil() as usize;
    let gauge = "█".repeat(filled) + &"░".repeat(GAUGE_WIDTH - filled);
    let rival = detector
        .rival
        .map_or("peers".to_owned(), |rival| rival.to_string());
    [
        format!("timeout {gauge} {}", format_seconds(*time_left)),
        format!("ping {rival}: {} unanswered", detector.unanswered_pings),
    ]
}
