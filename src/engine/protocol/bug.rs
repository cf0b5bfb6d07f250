//! Deliberate bugs, each of which removes one rule of Paxos. The user injects a bug to see why its
//! rule is needed.

use serde::{Deserialize, Serialize};
use strum::{Display, IntoStaticStr};

use super::invariant::Invariant;
use super::stable_field::StableField;

/// Generates [`Bug`] from one declaration per bug. See the methods of `Bug` for the meaning of the
/// fields.
macro_rules! bugs {
    ($($bug:ident in $group:ident {
        title: $title:literal,
        help: $help:literal,
        rule: $rule:literal,
        violates: [$($invariant:ident),*],
        $(loses: [$($field:ident),+],)?
        counterexample: $file:literal,
    })+) => {
        /// An injectable bug.
        ///
        /// Most bugs are implemented by a function of the same name in `interceptors.rs`. The rest
        /// only change a parameter: what survives a crash, a quorum size, the id in a ballot or a
        /// reconfiguration's delay.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[derive(Serialize, Deserialize, Display, IntoStaticStr)]
        #[serde(rename_all = "snake_case")]
        #[strum(serialize_all = "snake_case")]
        pub enum Bug { $(#[doc = concat!($help)] $bug),+ }

        impl Bug {
            /// All bugs, in declaration order.
            pub const ALL: &[Self] = &[$(Self::$bug),+];

            /// Returns the group that this bug belongs to.
            pub const fn group(self) -> BugGroup {
                match self { $(Self::$bug => BugGroup::$group),+ }
            }

            /// Returns the faulty behavior in a few plain words.
            pub const fn title(self) -> &'static str {
                match self { $(Self::$bug => $title),+ }
            }

            /// Returns a sentence that describes the faulty behavior.
            pub const fn help_text(self) -> &'static str {
                match self { $(Self::$bug => $help),+ }
            }

            /// Returns the rule of Paxos that this bug removes, as a clause without a period.
            pub const fn violated_rule(self) -> &'static str {
                match self { $(Self::$bug => $rule),+ }
            }

            /// Returns the invariants that this bug violates most directly; none if it only affects
            /// liveness.
            pub const fn violated_invariants(self) -> &'static [Invariant] {
                match self { $(Self::$bug => &[$(Invariant::$invariant),*]),+ }
            }

            /// Returns the fields that a crash erases because of this bug, although they should be
            /// in stable storage. A bug that erases fields has no other effect.
            pub const fn fields_lost_in_crash(self) -> &'static [StableField] {
                match self { $(Self::$bug => &[$($(StableField::$field),+)?]),+ }
            }

            /// Returns the text of a scenario file whose run shows what goes wrong with this bug.
            pub const fn counterexample(self) -> &'static str {
                match self {
                    $(Self::$bug => include_str!(concat!("../../../assets/counterexamples/", $file))),+
                }
            }
        }
    };
}

bugs! {
    Amnesia in Storage {
        title: "An acceptor forgets everything",
        help: "An acceptor loses all of its state in a crash.",
        rule: "an acceptor's state survives a crash",
        violates: [BallotNeverDecreases, AcceptedIsKept],
        loses: [AcceptorBallotNum, AcceptorAccepted],
        counterexample: "amnesia.ron",
    }
    ForgetAccepted in Storage {
        title: "An acceptor forgets its votes",
        help: "An acceptor loses its accepted pvalues in a crash.",
        rule: "an acceptor's pvalues survive a crash",
        violates: [AcceptedIsKept],
        loses: [AcceptorAccepted],
        counterexample: "forget_accepted.ron",
    }
    ForgetBallot in Storage {
        title: "An acceptor forgets its promise",
        help: "An acceptor loses its ballot_num in a crash.",
        rule: "an acceptor's ballot_num survives a crash",
        violates: [BallotNeverDecreases],
        loses: [AcceptorBallotNum],
        counterexample: "forget_ballot.ron",
    }
    HideAccepted in Acceptors {
        title: "A promise reports no votes",
        help: "An acceptor reports no pvalues in its p1b.",
        rule: "a promise reports the accepted pvalues",
        violates: [PromiseReportsVotes],
        counterexample: "hide_accepted.ron",
    }
    PromiseForgets in Acceptors {
        title: "A promise erases the votes",
        help: "An acceptor discards its pvalues when it adopts a ballot.",
        rule: "an acceptor keeps its pvalues when it adopts a ballot",
        violates: [AcceptedIsKept],
        counterexample: "promise_forgets.ron",
    }
    RestampVotes in Acceptors {
        title: "A promise makes votes look new",
        help: "An acceptor relabels its pvalues with each ballot that it adopts.",
        rule: "a vote keeps the ballot in which it was cast",
        violates: [AcceptedIsKept, PromiseReportsVotes],
        counterexample: "restamp_votes.ron",
    }
    ScoutQuorum1 in Quorums {
        title: "One promise is enough",
        help: "A scout needs only one promise.",
        rule: "a majority must promise",
        violates: [LeaderHasMajority, ProposalsAreSafe],
        counterexample: "scout_quorum1.ron",
    }
    CommanderQuorum1 in Quorums {
        title: "One vote is enough",
        help: "A commander needs only one vote.",
        rule: "a majority must accept in one ballot",
        violates: [DecidedIsChosen],
        counterexample: "commander_quorum1.ron",
    }
    HalfQuorum in Quorums {
        title: "Half counts as a majority",
        help: "With an even number of acceptors, half of them count as a majority.",
        rule: "a majority is more than half",
        violates: [LeaderHasMajority],
        counterexample: "half_quorum.ron",
    }
    IgnorePvalues in Leaders {
        title: "Reported votes are ignored",
        help: "A new leader ignores the reported pvalues.",
        rule: "a new leader follows each slot's highest reported vote",
        violates: [LeadersKeepChosen, ProposalsAreSafe],
        counterexample: "ignore_pvalues.ron",
    }
    PreferOwnProposal in Leaders {
        title: "The leader's own command wins",
        help: "A new leader prefers its own proposals to reported ones.",
        rule: "reported commands override a leader's own",
        violates: [LeadersKeepChosen, ProposalsAreSafe],
        counterexample: "prefer_own_proposal.ron",
    }
    PmaxLowest in Leaders {
        title: "The lowest reported ballot wins",
        help: "A new leader picks the pvalue with the lowest ballot.",
        rule: "the highest reported ballot wins",
        violates: [LeadersKeepChosen, ProposalsAreSafe],
        counterexample: "pmax_lowest.ron",
    }
    PmaxFirst in Leaders {
        title: "The first reported vote wins",
        help: "A new leader picks the first pvalue reported.",
        rule: "the highest ballot wins, not the first reply",
        violates: [LeadersKeepChosen, ProposalsAreSafe],
        counterexample: "pmax_first.ron",
    }
    NewestLog in Leaders {
        title: "The newest log wins every slot",
        help: "A new leader uses only the report of the acceptor with the newest vote.",
        rule: "pmax is taken separately for each slot",
        violates: [LeadersKeepChosen, ProposalsAreSafe],
        counterexample: "newest_log.ron",
    }
    AdoptLower in Acceptors {
        title: "A lower ballot is adopted",
        help: "An acceptor adopts lower ballots.",
        rule: "an acceptor never adopts a lower ballot",
        violates: [BallotNeverDecreases],
        counterexample: "adopt_lower.ron",
    }
    AcceptLower in Acceptors {
        title: "A lower ballot gets a vote",
        help: "An acceptor accepts pvalues from lower ballots.",
        rule: "an acceptor never votes below the ballot that it promised",
        violates: [AcceptsOnlyPromised],
        counterexample: "accept_lower.ron",
    }
    // This bug breaks agreement only with the option `state_reduction`, which keeps just the latest
    // vote for each slot. The acceptor can still vote in its old, lower ballot, and that late vote
    // then replaces the one in the higher ballot.
    AcceptNoRaise in Acceptors {
        title: "A vote doesn't raise ballot_num",
        help: "An acceptor accepts a higher ballot without adopting it.",
        rule: "an acceptor accepts only in a ballot it has adopted",
        violates: [AcceptsOnlyPromised],
        counterexample: "accept_no_raise.ron",
    }
    KeepFirstAccepted in Progress {
        title: "The first vote is final",
        help: "An acceptor never accepts a second command for a slot.",
        rule: "an acceptor may vote again in a higher ballot",
        violates: [],
        counterexample: "keep_first_accepted.ron",
    }
    RejectionIsVote in Quorums {
        title: "A rejection counts as a vote",
        help: "A commander counts rejections as votes.",
        rule: "a rejection is not a vote",
        violates: [DecidedIsChosen],
        counterexample: "rejection_is_vote.ron",
    }
    CountDuplicates in Quorums {
        title: "A duplicate reply counts twice",
        help: "A scout or commander counts duplicate replies.",
        rule: "each acceptor's reply counts once",
        violates: [LeaderHasMajority, DecidedIsChosen],
        counterexample: "count_duplicates.ron",
    }
    NoTiebreak in Leaders {
        title: "Two leaders share a ballot",
        help: "Ballots do not include the leader's id.",
        rule: "no two leaders share a ballot",
        violates: [BallotsUsedOnce],
        counterexample: "no_tiebreak.ron",
    }
    ReuseBallot in Storage {
        title: "A leader forgets its ballot",
        help: "A leader reuses its first ballot after a crash.",
        rule: "a leader's ballot_num survives a crash",
        violates: [BallotsUsedOnce, OneCommander],
        loses: [LeaderBallotNum],
        counterexample: "reuse_ballot.ron",
    }
    OverwriteProposal in Leaders {
        title: "A proposal is overwritten",
        help: "A leader lets a later proposal replace the first.",
        rule: "a leader proposes one command per ballot and slot",
        violates: [OneCommander],
        counterexample: "overwrite_proposal.ron",
    }
    StaleP1b in Quorums {
        title: "An old p1b counts as a promise",
        help: "A scout counts replies meant for earlier scouts.",
        rule: "a scout counts only replies to its own p1a",
        violates: [LeadersKeepChosen],
        counterexample: "stale_p1b.ron",
    }
    StaleP2b in Quorums {
        title: "An old p2b counts as a vote",
        help: "A commander counts replies meant for earlier commanders.",
        rule: "a commander counts only replies to its own p2a",
        violates: [DecidedIsChosen],
        counterexample: "stale_p2b.ron",
    }
    NoDedup in Results {
        title: "A command is performed twice",
        help: "A replica performs a command each time it is decided.",
        rule: "a command is performed once",
        violates: [PerformedInOrder],
        counterexample: "no_dedup.ron",
    }
    NoRepropose in Progress {
        title: "A displaced command is dropped",
        help: "A replica drops a command that lost its slot.",
        rule: "a command that lost its slot is proposed again",
        violates: [],
        counterexample: "no_repropose.ron",
    }
    LocalReads in Results {
        title: "A read bypasses the log",
        help: "A replica answers a get from its own state, without a slot.",
        rule: "a read takes its place in the log, like any other command",
        violates: [ReadsAreFresh],
        counterexample: "local_reads.ron",
    }
    ReconfigureAtOnce in Reconfiguration {
        title: "New acceptors take over at once",
        help: "A replica switches to a new configuration at once.",
        rule: "a new configuration takes effect WINDOW slots later",
        violates: [OneConfiguration],
        counterexample: "reconfigure_at_once.ron",
    }
    OldQuorumSize in Reconfiguration {
        title: "The old quorum size is kept",
        help: "After a reconfiguration, a leader still uses the original quorum size.",
        rule: "a majority is counted within the slot's own configuration",
        violates: [LeaderHasMajority, DecidedIsChosen],
        counterexample: "old_quorum_size.ron",
    }
    HideGcSlot in Acceptors {
        title: "A promise hides collected slots",
        help: "With garbage collection, an acceptor leaves gc_slot out of its p1b.",
        rule: "a promise reports which slots have been collected",
        violates: [PromiseReportsVotes],
        counterexample: "hide_gc_slot.ron",
    }
}

impl Bug {
    /// Returns the bug's name, such as `forget_ballot`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A group of bugs that have a similar cause and do the same harm. `Display` names the harm, as in
/// `Breaks agreement: crashes`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Display)]
pub enum BugGroup {
    /// A crash erases state that Paxos relies on.
    #[strum(to_string = "Breaks agreement: crashes")]
    Storage,
    /// An acceptor mishandles its promise or its votes.
    #[strum(to_string = "Breaks agreement: acceptors")]
    Acceptors,
    /// A leader picks the wrong command or ballot.
    #[strum(to_string = "Breaks agreement: leaders")]
    Leaders,
    /// A scout or commander goes ahead without a majority.
    #[strum(to_string = "Breaks agreement: counting replies")]
    Quorums,
    /// A change of acceptors leaves quorums that don't intersect.
    #[strum(to_string = "Breaks agreement: reconfiguration")]
    Reconfiguration,
    /// The log is correct, but a replica misuses it.
    #[strum(to_string = "Gives clients wrong results")]
    Results,
    /// No invariant is violated.
    #[strum(to_string = "Is safe, but blocks progress")]
    Progress,
}

impl Bug {
    /// Returns a sentence about what can go wrong with this bug.
    pub const fn harm(self) -> &'static str {
        // `AcceptNoRaise` breaks agreement only with state reduction. An acceptor that keeps all
        // its votes would still report the vote in the higher ballot.
        if matches!(self, Self::AcceptNoRaise) {
            return "With state reduction, two different commands can be decided for one slot.";
        }
        match self.group() {
            BugGroup::Storage
            | BugGroup::Acceptors
            | BugGroup::Leaders
            | BugGroup::Quorums
            | BugGroup::Reconfiguration => "Two different commands can be decided for one slot.",
            BugGroup::Results => "The logs agree, but a client can get a wrong result.",
            BugGroup::Progress => "Paxos stays safe, but a command may never be decided.",
        }
    }
}
