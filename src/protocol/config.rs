//! Protocol options: the points on which published versions differ, quorum sizes, stable storage
//! and deliberate bugs.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use strum::{Display, VariantArray};

use super::ballot::Slot;
use super::bug::Bug;
use super::stable_field::StableField;

/// The variant of the protocol to run. The default is correct Paxos.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ProtocolConfig {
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
    /// Whether a replica's `proposals` and `slot_in` survive a crash. Safety does not require it.
    pub keeps_proposals: bool,
    /// Whether an acceptor keeps only the last pvalue that it accepted in each slot (section 4.1).
    pub state_reduction: bool,
    /// The fields in stable storage.
    pub stable: BTreeSet<StableField>,
    /// The enabled bugs.
    pub bugs: BTreeSet<Bug>,
}

impl Default for ProtocolConfig {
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
            keeps_proposals: false,
            state_reduction: false,
            stable: StableField::ALL.into(),
            bugs: BTreeSet::new(),
        }
    }
}

impl ProtocolConfig {
    /// Returns `true` if `bug` is enabled.
    pub fn has_bug(&self, bug: Bug) -> bool {
        self.bugs.contains(&bug)
    }

    /// Returns `true` if `field` survives a crash: it is in stable storage, and no bug loses it.
    pub fn survives_crash(&self, field: StableField) -> bool {
        let loses_field = |bug: &Bug| bug.volatile_fields().contains(&field);
        self.stable.contains(&field) && !self.bugs.iter().any(loses_field)
    }

    /// Changes one option. The new value is not validated.
    pub fn apply(&mut self, change: OptionChange) {
        match change {
            OptionChange::OnPreempted(value) => self.on_preempted = value,
            OptionChange::P2a(value) => self.p2a = value,
            OptionChange::LowerP2b(value) => self.lower_p2b = value,
            OptionChange::FirstSlot(slot) => self.first_slot = slot,
            OptionChange::Window(slots) => self.window = slots,
            OptionChange::Start(value) => self.start = value,
            OptionChange::Local(value) => self.local = value,
            OptionChange::DuplicateRequest(value) => self.duplicate_request = value,
            OptionChange::Phase1Quorum(size) => self.phase1_quorum = Some(size),
            OptionChange::Phase2Quorum(size) => self.phase2_quorum = Some(size),
            OptionChange::KeepsProposals(value) => self.keeps_proposals = value,
            OptionChange::StateReduction(value) => self.state_reduction = value,
            OptionChange::Stable(change) => change.apply_to(&mut self.stable),
            OptionChange::Bugs(change) => change.apply_to(&mut self.bugs),
        }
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

/// A new value for one field of [`ProtocolConfig`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OptionChange {
    /// Sets [`ProtocolConfig::on_preempted`].
    OnPreempted(OnPreempted),
    /// Sets [`ProtocolConfig::p2a`].
    P2a(P2aRule),
    /// Sets [`ProtocolConfig::lower_p2b`].
    LowerP2b(OnLowerP2b),
    /// Sets [`ProtocolConfig::first_slot`].
    FirstSlot(Slot),
    /// Sets [`ProtocolConfig::window`].
    Window(u32),
    /// Sets [`ProtocolConfig::start`].
    Start(LeaderStart),
    /// Sets [`ProtocolConfig::local`].
    Local(LocalDelivery),
    /// Sets [`ProtocolConfig::duplicate_request`].
    DuplicateRequest(OnDuplicateRequest),
    /// Sets [`ProtocolConfig::phase1_quorum`].
    Phase1Quorum(u32),
    /// Sets [`ProtocolConfig::phase2_quorum`].
    Phase2Quorum(u32),
    /// Sets [`ProtocolConfig::keeps_proposals`].
    KeepsProposals(bool),
    /// Sets [`ProtocolConfig::state_reduction`].
    StateReduction(bool),
    /// Moves a field into or out of [`ProtocolConfig::stable`].
    Stable(SetChange<StableField>),
    /// Enables or disables a bug in [`ProtocolConfig::bugs`].
    Bugs(SetChange<Bug>),
}

/// The addition or removal of one element of a set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SetChange<T> {
    /// Adds the element.
    Add(T),
    /// Removes the element.
    Remove(T),
}

impl<T: Ord> SetChange<T> {
    fn apply_to(self, set: &mut BTreeSet<T>) {
        match self {
            Self::Add(element) => set.insert(element),
            Self::Remove(element) => set.remove(&element),
        };
    }
}
