//! The result for a log without violations.

use std::fmt;

use super::event::{LogEvent, LogSlot};

/// Counts for a log in which no event breaks a rule. `Display` prints them on one line.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LogSummary {
    /// Number of events after `cluster`.
    pub events: usize,
    /// Number of `promise` events.
    pub promises: usize,
    /// Number of `propose` events.
    pub proposals: usize,
    /// Number of `vote` events.
    pub votes: usize,
    /// Number of `decide` events.
    pub decisions: usize,
    /// Number of `apply` events.
    pub applies: usize,
    /// Number of slots in which a quorum voted for a command.
    pub chosen_slots: usize,
    /// The lowest slot that has a proposal but no chosen command.
    pub first_open_slot: Option<LogSlot>,
}

impl LogSummary {
    pub(super) fn count_event(&mut self, event: &LogEvent) {
        self.events += 1;
        match event {
            LogEvent::Promise { .. } => self.promises += 1,
            LogEvent::Propose { .. } => self.proposals += 1,
            LogEvent::Vote { .. } => self.votes += 1,
            LogEvent::Decide { .. } => self.decisions += 1,
            LogEvent::Apply { .. } => self.applies += 1,
            LogEvent::Cluster(_) | LogEvent::Resume { .. } => {}
        }
    }
}

impl fmt::Display for LogSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "no violation found in {} promise, {} propose, {} vote, {} decide and {} \
             apply events; slots chosen: {}",
            self.promises,
            self.proposals,
            self.votes,
            self.decisions,
            self.applies,
            self.chosen_slots
        )?;
        if let Some(slot) = self.first_open_slot {
            write!(f, "; slot {slot} was proposed but never chosen")?;
        }
        Ok(())
    }
}
