//! The thirteen mistakes that the questions find out, each with the rule of Paxos that it breaks.

use serde::{Deserialize, Serialize};
use strum::{Display, IntoStaticStr, VariantArray};

use crate::protocol::{Bug, ProtocolConfig};

/// What somebody gets wrong. What is said of it is the true rule, so that nobody learns the mistake.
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
pub enum Misconception {
    /// A leader proposes what it hears of, not what its client wants.
    OwnValue,
    /// A leader takes the highest ballot, not the oldest.
    Oldest,
    /// A leader takes the highest ballot, not what most acceptors report.
    MostReported,
    /// A leader decides each slot by itself.
    NewestLog,
    /// An acceptor may accept another value, in a higher ballot.
    Bound,
    /// An acceptor refuses to promise a lower ballot than before.
    LowerPromise,
    /// An acceptor refuses to accept in a lower ballot, too.
    LowerAccept,
    /// An acceptor remembers what it accepted when it promises again.
    Forgets,
    /// A leader needs promises from a majority: one isn't enough.
    OnePromise,
    /// A majority is enough: nobody must wait for all acceptors.
    AllMustAnswer,
    /// A value needs a majority in one ballot: accepts in two don't add up.
    AddsUp,
    /// A value needs accepts from a majority: one isn't enough.
    OneAccept,
    /// A value isn't chosen because it was accepted last.
    LastAccepted,
}

impl Misconception {
    /// All variants, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the name used in files.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the correct rule, as a sentence.
    pub const fn about(self) -> &'static str {
        match self {
            Self::OwnValue => "A leader proposes what it hears of, not what its client wants.",
            Self::Oldest => "A leader takes the highest ballot, not the oldest.",
            Self::MostReported => {
                "A leader takes the highest ballot, not what most acceptors report."
            }
            Self::NewestLog => "A leader decides each slot by itself.",
            Self::Bound => "An acceptor may accept another value, in a higher ballot.",
            Self::LowerPromise => "An acceptor refuses to promise a lower ballot than before.",
            Self::LowerAccept => "An acceptor refuses to accept in a lower ballot, too.",
            Self::Forgets => "An acceptor remembers what it accepted when it promises again.",
            Self::OnePromise => "A leader needs promises from a majority: one isn't enough.",
            Self::AllMustAnswer => "A majority is enough: nobody must wait for all acceptors.",
            Self::AddsUp => "A value needs a majority in one ballot: accepts in two don't add up.",
            Self::OneAccept => "A value needs accepts from a majority: one isn't enough.",
            Self::LastAccepted => "A value isn't chosen because it was accepted last.",
        }
    }
}

impl Misconception {
    /// What a wrong answer rests on, as it's said to whoever gave it.
    pub const fn diagnosis(self) -> &'static str {
        match self {
            Self::OwnValue => "This answer lets the leader propose what its own client wants.",
            Self::Oldest => {
                "This answer takes the oldest value, not the one with the highest ballot."
            }
            Self::MostReported => {
                "This answer takes what most acceptors report, not the highest ballot."
            }
            Self::NewestLog => {
                "This answer copies all slots from one acceptor, but each slot counts by itself."
            }
            Self::Bound => "This answer lets an acceptor accept only one value, ever.",
            Self::LowerPromise => {
                "This answer lets an acceptor promise a lower ballot than before."
            }
            Self::LowerAccept => {
                "This answer lets an acceptor accept in a lower ballot than it promised."
            }
            Self::Forgets => "This answer lets a new promise wipe what was accepted.",
            Self::OnePromise => "This answer takes too few promises for enough.",
            Self::OneAccept => "This answer takes too few accepts for enough.",
            Self::AllMustAnswer => "This answer counts on all acceptors, but a majority is enough.",
            Self::AddsUp => "This answer adds up accepts of different ballots.",
            Self::LastAccepted => "This answer takes what was accepted last.",
        }
    }

    /// How many acceptors and slots there must be, so that it can show.
    pub(super) const fn min_acceptors_and_slots(self) -> (u8, u32) {
        match self {
            Self::MostReported => (5, 1),
            Self::NewestLog => (3, 2),
            _ => (3, 1),
        }
    }

    /// The rules of a cluster that makes it. Two mistakes are only about reading a run: no process does anything wrong.
    pub(super) fn config(self, acceptors: u8) -> ProtocolConfig {
        let broken = |bug| ProtocolConfig {
            bugs: [bug].into(),
            ..ProtocolConfig::default()
        };
        match self {
            Self::OwnValue => broken(Bug::PreferOwnProposal),
            Self::Oldest => broken(Bug::PmaxLowest),
            Self::MostReported => broken(Bug::PmaxMostReported),
            Self::NewestLog => broken(Bug::NewestLog),
            Self::Bound => broken(Bug::KeepFirstAccepted),
            Self::LowerPromise => broken(Bug::AdoptLower),
            Self::LowerAccept => broken(Bug::AcceptLower),
            Self::Forgets => broken(Bug::PromiseForgets),
            Self::OnePromise => ProtocolConfig {
                phase1_quorum: Some(1),
                ..ProtocolConfig::default()
            },
            Self::OneAccept => ProtocolConfig {
                phase2_quorum: Some(1),
                ..ProtocolConfig::default()
            },
            Self::AllMustAnswer => ProtocolConfig {
                phase1_quorum: Some(acceptors.into()),
                phase2_quorum: Some(acceptors.into()),
                ..ProtocolConfig::default()
            },
            Self::AddsUp | Self::LastAccepted => ProtocolConfig::default(),
        }
    }
}
