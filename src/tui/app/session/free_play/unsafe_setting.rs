//! The settings that break Paxos and have a stored counterexample: bugs and unsafe quorums.

use crate::engine::protocol::Bug;
use crate::engine::timeline::RunTree;

/// A departure from correct Paxos that has a stored counterexample.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnsafeSetting {
    Bug(Bug),
    UnsafeQuorums,
}

impl UnsafeSetting {
    /// Returns the unsafe setting in `run`. The `B` key opens that setting's counterexample. A bug
    /// takes precedence over unsafe quorums. Returns `None` if the run has neither.
    pub(crate) fn of(run: &RunTree) -> Option<Self> {
        let has_unsafe_quorums = !run.world().context().quorums_intersect();
        let bug = latest_bug(run).map(Self::Bug);
        bug.or(has_unsafe_quorums.then_some(Self::UnsafeQuorums))
    }

    pub(super) fn title(self) -> String {
        match self {
            Self::Bug(bug) => format!("Counterexample: {bug}"),
            // The header already says "unsafe quorums" next to the title.
            Self::UnsafeQuorums => "Counterexample".to_owned(),
        }
    }

    /// Returns the text of the scenario file.
    pub(super) const fn counterexample(self) -> &'static str {
        match self {
            Self::Bug(bug) => bug.counterexample(),
            Self::UnsafeQuorums => {
                include_str!("../../../../../assets/counterexamples/unsafe_quorums.ron")
            }
        }
    }
}

/// Returns the most recently injected bug that is still enabled. If all enabled bugs have been on
/// since the start of the run, returns the first of them.
fn latest_bug(run: &RunTree) -> Option<Bug> {
    let enabled = &run.world().context().options.bugs;
    let first = enabled.first().copied()?;
    let mut injected =
        run.past_steps_newest_first().filter_map(|(_, step)| step.action.injected_bug());
    injected.find(|bug| enabled.contains(bug)).or(Some(first))
}
