//! The invariants of Paxos (sections 2 and 3 of the PMMC paper). The simulator checks them.

use std::fmt;

/// Generates [`Invariant`] from a table of variants, codes, names and meanings.
macro_rules! invariants {
    ($($variant:ident $code:literal $name:literal $meaning:literal,)+) => {
        /// A safety property that is checked after every step.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Invariant { $(#[doc = concat!($code, ": ", $meaning, ".")] $variant),+ }

        impl Invariant {
            /// All invariants, in the order of their codes.
            pub const ALL: [Self; [$($code),+].len()] = [$(Self::$variant),+];

            /// Returns the code, such as `A1`. Codes with R, A and C are the paper's. Codes with D
            /// stand for invariants that we have derived from the paper's.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$variant => $code),+ }
            }

            /// Returns the name used in files and on the command line.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),+ }
            }

            /// Returns the property as a clause, without a capital or a period.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$variant => $meaning),+ }
            }
        }
    };
}

invariants! {
    SameDecisions "R1" "same_decisions"
        "no two replicas know different decisions for a slot",
    NoGaps "R2" "no_gaps"
        "a replica knows the decision of every slot below its slot_out",
    PerformedInOrder "R3" "performed_in_order"
        "a replica performs all its decided commands in order, each once",
    SlotOutGrows "R4" "slot_out_grows"
        "a replica's slot_out never decreases",
    WithinWindow "R5" "within_window"
        "a replica proposes only for slots below slot_out + WINDOW",
    BallotNeverDecreases "A1" "ballot_never_decreases"
        "an acceptor's ballot_num never decreases",
    AcceptsOnlyPromised "A2" "accepts_only_promised"
        "an acceptor votes only in its current ballot",
    AcceptedIsKept "A3" "accepted_is_kept"
        "an acceptor keeps each vote, unless it is superseded or collected",
    OneCommandPerBallot "A4" "one_command_per_ballot"
        "in one ballot all acceptors accept the same command for a slot",
    ChosenStaysChosen "A5" "chosen_stays_chosen"
        "once a slot's command is chosen, higher ballots accept no other",
    OneCommander "C1" "one_commander"
        "at most one commander is ever started for a ballot and slot",
    LeadersKeepChosen "C2" "leaders_keep_chosen"
        "once a slot's command is chosen, higher ballots propose no other",
    DecidedIsChosen "D1" "decided_is_chosen"
        "a decided command was chosen by a quorum",
    OneCommandChosen "D2" "one_command_chosen"
        "at most one command is chosen for a slot, and at most one decided",
    DecidedWasRequested "D3" "decided_was_requested"
        "only requested commands are decided",
    PromiseReportsVotes "D4" "promise_reports_votes"
        "a p1b reports all uncollected votes, and its promise is never broken",
    ReportedVotesAreReal "D5" "reported_votes_are_real"
        "a p2b reports a vote only if its acceptor accepted the pvalue",
    LeaderHasMajority "D6" "leader_has_majority"
        "an active leader has a quorum of acceptors at its ballot or higher",
    BallotsUsedOnce "D7" "ballots_used_once"
        "a leader uses only its own ballots, in increasing order, each once",
    NoBallotAhead "D8" "no_ballot_ahead"
        "scout and commander ballots never exceed their leader's ballot",
    ProposalsAreSafe "D9" "proposals_are_safe"
        "no leader proposes a command while a lower ballot can choose another",
    OneConfiguration "D10" "one_configuration"
        "all replicas assign a slot to the same configuration",
    CollectedIsPerformed "D11" "collected_is_performed"
        "a slot is collected only after a majority of replicas has performed it",
    ReadsAreFresh "D12" "reads_are_fresh"
        "a get reflects every write that had completed when it was submitted",
}

impl Invariant {
    /// Returns the paper's label for this invariant, which is also its [code](Self::code). Returns
    /// `None` for the derived invariants (`D1`, `D2`, …), which the paper doesn't have.
    pub fn label_in_paper(self) -> Option<&'static str> {
        Some(self.code()).filter(|code| !code.starts_with('D'))
    }
}

/// Formats the name with spaces: `one command chosen`.
impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name().replace('_', " "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paper_has_labels_only_for_its_own_invariants() {
        let labels: Vec<_> =
            Invariant::ALL.into_iter().filter_map(Invariant::label_in_paper).collect();
        assert_eq!(labels.join(" "), "R1 R2 R3 R4 R5 A1 A2 A3 A4 A5 C1 C2");
    }
}
