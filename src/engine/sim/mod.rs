//! The simulated cluster: processes, network, faults and invariants.
//!
//! A [`World`] holds the state of every process and the messages in flight. A [`State`] adds a
//! [`Monitor`], which remembers all votes and decisions and checks the invariants.
//! [`World::enabled_actions`] lists the possible [`Action`]s, and [`State::apply`] applies one.
//! [`State::step`] does the same to a copy, and returns both states as a [`Step`].
//!
//! Nothing happens on its own: the caller picks every action of a
//! [run](crate::engine::timeline::RunTree). In *timed mode*, a [`Clock`] proposes the actions, in
//! virtual time.
//!
//! The simulation is deterministic: it does no I/O and reads no real clock, and its only randomness
//! is the seeded [`rng::Rng`].

mod action;
mod costs;
mod diagnosis;
mod fields;
mod history;
mod invariants;
mod machine;
mod network;
mod notation;
mod partition;
mod predicate;
mod preemption;
mod process;
mod progress;
pub mod rng;
mod setup;
mod size;
mod size_limit;
mod step;
mod timed;
mod when_idle;
mod world;

pub use action::{Action, ActionClass, ActionKind, OptionChange, SetChange};
pub use costs::{MessageCost, RunCosts};
pub use diagnosis::{AwaitedReply, WaitCause, WaitForReply};
pub use fields::{FieldValue, ProcessField, process_fields};
pub use history::History;
pub use invariants::{CommandConflict, ConflictKind, Invariant, Monitor, Violation};
pub use machine::Machine;
pub use network::{Envelope, Network};
pub use notation::{BallotNum, Detail, Notation};
pub use partition::Partition;
pub use predicate::{
    AskedVotes, HighestPValues, LastVotes, MessagePattern, Pattern, Predicate, PredicateArg,
    PredicateSignature,
};
pub use preemption::{CannotPreempt, plan_preemption};
pub use process::{Event, Process, ProcessRef};
pub use progress::{NewCommandBlocker, ProgressVerdict, Repair};
pub use setup::{
    ClientRequest, CommandArgument, DirectProposal, InvalidReconfiguration, Setup, SetupError,
};
pub use size_limit::SizeLimit;
pub use step::{State, Step};
pub use timed::{
    BackOff, Clock, FailureDetector, InvalidTiming, Measurement, Measurements, Metrics,
    ParseTimingError, Simulation, TimingSetting, TimingSettings,
};
pub use when_idle::{CommandSubmissionMode, ElectionReason, next_client_request};
pub use world::{AcceptorStatus, MembershipChange, NotEnabled, World};

// Public only for the application and its tests.
#[doc(hidden)]
pub use size::RunSize;
#[doc(hidden)]
pub use timed::{PlotQuantity, TimeAxisMark};

pub(crate) use fields::{entries_from_slot, recent_process_fields};
pub(crate) use invariants::{violates_agreement, violates_agreement_in};
pub(crate) use predicate::message_tokens;
pub(crate) use preemption::{in_order_to_ask, pick_rival};
pub(crate) use size::{FileBudget, Metered, SizeMeter};
pub(crate) use when_idle::{
    SkippedTimeout, action_when_nothing_is_deliverable, election_step_if_leaderless,
};
pub(crate) use world::MAX_ROUND;
