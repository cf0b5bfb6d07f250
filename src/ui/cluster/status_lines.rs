//! The lines of a box that say what its process is waiting for.

use crate::app::{ElectionCountdown, RunViewModel};
use crate::protocol::ProcessId;
use crate::ui::text::format_seconds;

const GAUGE_WIDTH: usize = 8;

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
