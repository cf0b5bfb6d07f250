//! The settings that break Paxos and have a stored counterexample: bugs and unsafe quorums.

use crate::engine::protocol::Bug;

/// A departure from correct Paxos that has a stored counterexample.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnsafeSetting {
    Bug(Bug),
    UnsafeQuorums,
}

impl UnsafeSetting {
    pub(super) fn title(self) -> String {
        match self {
            Self::Bug(bug) => format!("Counterexample: {bug}"),
            // The header already says "unsafe quorums" next to the title.
            Self::UnsafeQuorums => "Counterexample".to_owned(),
        }
    }

    /// Returns `false` for a bug that only blocks progress.
    pub(super) fn violates_safety(self) -> bool {
        match self {
            Self::Bug(bug) => !bug.violated_invariants().is_empty(),
            Self::UnsafeQuorums => true,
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
