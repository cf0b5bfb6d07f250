//! Protocol options: the points on which published versions differ, quorum sizes, stable storage
//! and deliberate bugs.
//!
//! The doc comments in the two macros below are also the help that users see. The options menu, the
//! `rule` action and `paxoscope formats` are all generated from these declarations.

mod declaration;

use std::collections::BTreeSet;

use super::ballot::Slot;
use super::bug::Bug;
use super::stable_field::StableField;

use declaration::{OptionType, choices, options};
pub use declaration::{OptionValue, ProtocolOption};

options! {
    /// What a leader does when a higher ballot preempts it.
    on_preempted: OnPreempted = OnPreempted::Wait;
    /// When an acceptor accepts a p2a.
    p2a: P2aRule = P2aRule::Equal;
    /// What a commander does with a p2b whose ballot is lower than its own.
    lower_p2b: OnLowerP2b = OnLowerP2b::Ignore;
    /// The number of the first slot. The default is 1.
    first_slot: Slot = Slot(1), is_fixed: true;
    /// The paper's WINDOW: a replica proposes only for slots below `slot_out` + WINDOW. The default
    /// is 5.
    window: u32 = 5;
    /// What a leader does when it starts.
    start: LeaderStart = LeaderStart::Idle, is_fixed: true;
    /// Whether delivering adopted and preempted to a leader takes a step of its own.
    local: LocalDelivery = LocalDelivery::Instant;
    /// What a replica does with a request that it has already performed.
    duplicate_request: OnDuplicateRequest = OnDuplicateRequest::Propose;
    /// How many promises a scout needs. The default is a majority.
    phase1_quorum: Option<u32> = None, is_fixed: true;
    /// How many votes a commander needs. The default is a majority.
    phase2_quorum: Option<u32> = None, is_fixed: true;
    /// Whether an acceptor keeps only its last accepted pvalue in each slot (section 4.1).
    state_reduction: bool = false;
    /// Whether leaders and acceptors discard the slots that a majority of the replicas has performed
    /// (section 4.2).
    garbage_collection: bool = false;
    /// The fields in stable storage, which survive a crash.
    stable: BTreeSet<StableField> = StableField::REQUIRED.into();
    /// The injected bugs. The default is none.
    bugs: BTreeSet<Bug> = BTreeSet::new();
}

choices! {
    /// A leader's reaction to being preempted.
    OnPreempted {
        /// It stays passive until its next election, as in the slides and in section 3.
        Wait,
        /// It starts another election at once, as in Figure 7.
        Rescout,
    }

    /// The condition under which an acceptor accepts a `p2a`.
    P2aRule {
        /// Only if the ballot equals its `ballot_num`, as in the paper and the slides.
        Equal,
        /// Also if the ballot is higher, in which case it adopts that ballot, as in the 2011
        /// technical report and the TLA+ specifications.
        AtLeast,
    }

    /// A commander's reaction to a `p2b` whose ballot is lower than its own.
    ///
    /// Under [`P2aRule::Equal`], an acceptor sends one when a `p2a` overtakes its `p1a`.
    OnLowerP2b {
        /// It keeps waiting for votes.
        Ignore,
        /// It reports a preemption and exits, as in Figure 6a. The leader ignores the lower ballot
        /// and stays active, so the slot may never be decided.
        Exit,
    }

    /// A leader's behavior when it starts or restarts.
    LeaderStart {
        /// It waits for an elect or timeout action.
        Idle,
        /// It starts an election, as in Figure 7.
        Run,
    }

    /// The delivery of `adopted` and `preempted`, which never leave the leader's process.
    LocalDelivery {
        /// The leader handles them in the step that sends them.
        Instant,
        /// The leader handles them in a later step. They still can't be dropped or duplicated.
        Stepped,
    }

    /// A replica's reaction to a request that it has already performed.
    OnDuplicateRequest {
        /// It proposes the command again, as in Figure 1, but neither performs nor answers it twice.
        Propose,
        /// It replies with the saved result, so that a client can recover from a lost response.
        /// It also ignores a repeated request while it is proposing the command.
        Answer,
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
