//! The model checker's searches. A search runs in time slices, so that the user can cancel it.

use super::reachability_search::{ReachabilityResult, ReachabilitySearch};
use crate::tui::app::counterexample_search::{CounterexampleOutcome, CounterexampleSearch};

/// A search that is in progress.
pub enum Search {
    /// A search for the answer to "Can it happen that…?".
    Reachability(Box<ReachabilitySearch>),
    /// A search for a counterexample that continues the run on screen.
    Counterexample(Box<CounterexampleSearch>),
}

/// The result of a [`Search`].
pub(crate) enum SearchResult {
    Reachability(ReachabilityResult),
    Counterexample(CounterexampleOutcome),
}

impl Search {
    pub(super) fn progress_line(&self) -> String {
        match self {
            Self::Reachability(search) => search.progress_line(),
            Self::Counterexample(search) => search.progress_line(),
        }
    }

    /// Runs the search for one time slice, and returns the result if the search has ended.
    pub(super) fn run_time_slice(&mut self) -> Option<SearchResult> {
        Some(match self {
            Self::Reachability(search) => SearchResult::Reachability(search.run_time_slice()?),
            Self::Counterexample(search) => SearchResult::Counterexample(search.run_time_slice()?),
        })
    }
}
