//! Deliberate bugs, each of which removes one rule of Paxos.

use serde::{Deserialize, Serialize};
use strum::{Display, IntoStaticStr, VariantArray};

use super::stable_field::StableField;

/// An injectable bug. Each variant names the invariants that it violates first.
///
/// To read a bug's code, search this module for its name.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Debug,
    Serialize,
    Deserialize,
    Display,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Bug {
    /// An acceptor loses both of its variables in a crash (A1, A3).
    Amnesia,
    /// An acceptor loses `accepted` in a crash (A3).
    ForgetAccepted,
    /// An acceptor loses `ballot_num` in a crash (A1).
    ForgetBallot,
    /// An acceptor reports no pvalues in its `p1b` (D4).
    HideAccepted,
    /// An acceptor clears `accepted` when it adopts a ballot (A3).
    PromiseForgets,
    /// A scout needs only one promise (D6, D9).
    ScoutQuorum1,
    /// A commander needs only one vote (D1).
    CommanderQuorum1,
    /// Exactly half of an even number of acceptors counts as a quorum (D6).
    HalfQuorum,
    /// A leader ignores the pvalues that its scout collected (C2, D9).
    IgnorePvalues,
    /// A leader prefers its own proposals to `pmax`: the operands of `◁` are swapped (C2, D9).
    PreferOwnProposal,
    /// A leader picks the pvalue with the lowest ballot in each slot (C2, D9).
    PmaxLowest,
    /// A leader picks the first pvalue reported for each slot (C2, D9).
    PmaxFirst,
    /// A leader picks the command that most acceptors report for each slot (C2, D9).
    PmaxMostReported,
    /// A leader takes every slot from the acceptor with the newest pvalue, as if it were choosing
    /// a log in Raft (C2, D9).
    NewestLog,
    /// An acceptor adopts any ballot, even a lower one (A1).
    AdoptLower,
    /// An acceptor accepts pvalues from ballots below its `ballot_num` (A2).
    AcceptLower,
    /// An acceptor accepts a pvalue from a higher ballot without raising its `ballot_num` (A2).
    /// Agreement fails only together with state reduction, when a pvalue from the lower ballot
    /// then replaces the one from the higher.
    AcceptNoRaise,
    /// An acceptor ignores a `p2a` if it has accepted another command for the slot. This is safe,
    /// but the slot may never be decided.
    KeepFirstAccepted,
    /// A commander counts every `p2b` as a vote, whatever its ballot (D1).
    RejectionIsVote,
    /// A commander counts `p2b` messages instead of distinct acceptors (D1).
    CountDuplicates,
    /// Ballots do not include the leader's id, so two leaders can use the same one (D7).
    NoTiebreak,
    /// A leader loses `ballot_num` in a crash and starts again from its first ballot (D7, C1).
    ReuseBallot,
    /// A leader lets a later proposal for a slot replace the first (C1).
    OverwriteProposal,
    /// A leader counts replies to its earlier scouts as promises for the newest one (C2).
    StaleP1b,
    /// A leader matches a `p2b` to a commander by slot and ballot alone, so the rejection of an
    /// earlier `p2a` can count as a vote (D1).
    StaleP2b,
    /// A replica performs a command once for every slot in which it is decided (R3).
    NoDedup,
    /// A replica drops a proposal that lost its slot. This is safe, but the command may never be
    /// performed.
    NoRepropose,
    /// A replica switches to a new configuration in the slot after the reconfiguration command,
    /// instead of `WINDOW` slots later (D10).
    ReconfigureAtOnce,
}

impl Bug {
    /// All bugs, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the bug's name, such as `forget_ballot`.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the fields that this bug takes out of stable storage. A bug that has any consists of
    /// nothing else.
    pub const fn volatile_fields(self) -> &'static [StableField] {
        match self {
            Self::Amnesia => &[
                StableField::AcceptorBallotNum,
                StableField::AcceptorAccepted,
            ],
            Self::ForgetAccepted => &[StableField::AcceptorAccepted],
            Self::ForgetBallot => &[StableField::AcceptorBallotNum],
            Self::ReuseBallot => &[StableField::LeaderBallotNum],
            _ => &[],
        }
    }
}
