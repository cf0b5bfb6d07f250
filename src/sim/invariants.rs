//! What must hold in every state and for every step (paper, sections 2 and 3): names and meanings. `check` judges them.

use std::fmt;

/// Declares the invariants, each with its code, its name, and what it means.
macro_rules! invariants {
    ($($variant:ident $code:literal $name:literal $meaning:literal,)+) => {
        /// An invariant.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[allow(missing_docs)]
        pub enum Invariant { $($variant),+ }

        impl Invariant {
            /// All of them, in the fixed order.
            pub const ALL: [Self; [$($code),+].len()] = [$(Self::$variant),+];

            /// The short code: R, A and C as in the paper, D beyond it.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$variant => $code),+ }
            }

            /// The name in files and on the command line.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),+ }
            }

            /// What it means when it holds.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$variant => $meaning),+ }
            }
        }
    };
}

invariants! {
    SameDecisions "R1" "same_decisions"
        "no two replicas know different decisions for a slot",
    NoHoles "R2" "no_holes"
        "a replica knows the decision of every slot below its slot_out",
    PerformedInOrder "R3" "performed_in_order"
        "a replica performs all its decided commands in order, each once",
    SlotOutGrows "R4" "slot_out_grows"
        "a replica's slot_out never goes back",
    WithinWindow "R5" "within_window"
        "a replica proposes only for the WINDOW slots from slot_out on",
    BallotNeverFalls "A1" "ballot_never_falls"
        "an acceptor's ballot_num never goes back",
    AcceptsOnlyPromised "A2" "accepts_only_promised"
        "an acceptor accepts only in its current ballot_num",
    AcceptedIsKept "A3" "accepted_is_kept"
        "an acceptor never removes what it accepted",
    OneCommandPerBallot "A4" "one_command_per_ballot"
        "in one ballot all acceptors accept the same command for a slot",
    ChosenStaysChosen "A5" "chosen_stays_chosen"
        "above a chosen command's ballot only that command is accepted",
    OneCommander "C1" "one_commander"
        "at most one commander is ever started for a ballot and slot",
    LeadersKeepChosen "C2" "leaders_keep_chosen"
        "above a chosen command's ballot leaders ask only for that command",
    DecidedIsChosen "D1" "decided_is_chosen"
        "what is decided was chosen by a majority",
    OneCommandChosen "D2" "one_command_chosen"
        "at most one command is chosen for a slot, and at most one decided",
    DecidedWasRequested "D3" "decided_was_requested"
        "only commands that somebody asked for are decided",
    PromiseTellsPast "D4" "promise_tells_past"
        "an acceptor's promise reports all that it accepted, and is kept",
    AnswersAreTrue "D5" "answers_are_true"
        "an acceptor that says it accepted did accept",
    LeaderHasMajority "D6" "leader_has_majority"
        "a majority promised an active leader its ballot, and has never gone below it",
    BallotsUsedOnce "D7" "ballots_used_once"
        "a leader's ballots are its own, grow, and are used once",
    NoBallotAhead "D8" "no_ballot_ahead"
        "a leader's scouts and commanders have no higher ballot than it has",
    AsksAreSafe "D9" "asks_are_safe"
        "no leader asks for a command while a lower ballot can choose another",
    OneConfiguration "D10" "one_configuration"
        "all replicas assign a slot to the same configuration",
}

/// Its name for people: `one command chosen`.
impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name().replace('_', " "))
    }
}

/// An invariant that does not hold, and where.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[allow(missing_docs)]
pub struct Violation {
    pub invariant: Invariant,
    pub description: String,
}
