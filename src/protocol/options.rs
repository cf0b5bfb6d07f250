//! Protocol options: the points on which published versions differ, quorum sizes, stable storage
//! and deliberate bugs.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use strum::{Display, VariantArray};

use super::ballot::Slot;
use super::bug::Bug;
use super::stable_field::StableField;

/// The variant of the protocol to run. The default is correct Paxos.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ProtocolOptions {
    /// A leader's reaction to being preempted.
    pub on_preempted: OnPreempted,
    /// The condition under which an acceptor accepts a `p2a`.
    pub p2a: P2aRule,
    /// A commander's reaction to a `p2b` whose ballot is lower than its own.
    pub lower_p2b: OnLowerP2b,
    /// The first slot of the log: 1 in the paper.
    pub first_slot: Slot,
    /// The paper's `WINDOW`: the number of slots, starting at `slot_out`, in which a replica may
    /// propose. At least 1.
    pub window: u32,
    /// Whether a leader spawns a scout as soon as it starts.
    pub start: LeaderStart,
    /// The delivery of `adopted` and `preempted` messages.
    pub local: LocalDelivery,
    /// A replica's reaction to a request that it has already performed.
    pub duplicate_request: OnDuplicateRequest,
    /// The number of promises that a scout needs. `None` means a majority.
    pub phase1_quorum: Option<u32>,
    /// The number of votes that a commander needs. `None` means a majority.
    pub phase2_quorum: Option<u32>,
    /// Whether an acceptor keeps only the last pvalue that it accepted in each slot (section 4.1).
    pub state_reduction: bool,
    /// The fields in stable storage.
    pub stable: BTreeSet<StableField>,
    /// The enabled bugs.
    pub bugs: BTreeSet<Bug>,
}

impl Default for ProtocolOptions {
    fn default() -> Self {
        Self {
            on_preempted: OnPreempted::Wait,
            p2a: P2aRule::Equal,
            lower_p2b: OnLowerP2b::Ignore,
            first_slot: Slot(1),
            window: 5,
            start: LeaderStart::Idle,
            local: LocalDelivery::Instant,
            duplicate_request: OnDuplicateRequest::Propose,
            phase1_quorum: None,
            phase2_quorum: None,
            state_reduction: false,
            stable: StableField::REQUIRED.into(),
            bugs: BTreeSet::new(),
        }
    }
}

impl ProtocolOptions {
    /// Returns `true` if `bug` is enabled.
    pub fn has_bug(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }

    /// Returns `true` if `field` survives a crash: it is in stable storage, and no bug loses it.
    pub fn survives_crash(&self, field: StableField) -> bool {
        let loses_field = |bug: &Bug| bug.volatile_fields().contains(&field);
        self.stable.contains(&field) && !self.bugs.iter().any(loses_field)
    }

    /// Returns the fields that correct Paxos keeps in stable storage, but [`Self::stable`] lacks.
    pub fn missing_stable_fields(&self) -> impl Iterator<Item = StableField> {
        let required = StableField::REQUIRED.into_iter();
        required.filter(|field| !self.stable.contains(field))
    }
}

/// A leader's reaction to being preempted.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum OnPreempted {
    /// Stay passive until told to run again, so that leaders do not duel (section 3).
    Wait,
    /// Spawn a scout for a higher ballot at once, as in Figure 7.
    Rescout,
}

/// The condition under which an acceptor accepts a `p2a` for ballot `b`.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum P2aRule {
    /// `b = ballot_num`, as in Figure 4.
    Equal,
    /// `b ≥ ballot_num`, which also adopts `b`, as in the 2011 technical report and Lamport's TLA+
    /// specification.
    AtLeast,
}

/// A commander's reaction to a `p2b` whose ballot is lower than its own.
///
/// Under [`P2aRule::Equal`], an acceptor sends one when a `p2a` overtakes its `p1a`.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum OnLowerP2b {
    /// Keep waiting for votes.
    Ignore,
    /// Report `preempted` and exit, as Figure 6a does. The leader ignores the lower ballot and
    /// stays active, so the slot may never be decided.
    Exit,
}

/// A leader's behavior when it starts or restarts.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum LeaderStart {
    /// Stay passive until told to run for office.
    Idle,
    /// Spawn a scout, as in Figure 7.
    Run,
}

/// The delivery of `adopted` and `preempted`, which never leave the leader's process.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum LocalDelivery {
    /// The leader handles the message in the step that sends it.
    Instant,
    /// The leader handles the message in a later step. It is never lost or duplicated.
    Stepped,
}

/// A replica's reaction to a request that it has already performed.
#[derive(
    Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize, Display, VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum OnDuplicateRequest {
    /// Propose it again, as in Figure 1. `perform` will skip it and send no response.
    Propose,
    /// Resend the stored result, so that a client can recover from a lost response.
    Answer,
}
