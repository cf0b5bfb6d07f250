//! The simulated cluster: processes, network, faults and invariants.
//!
//! A [`World`] holds the state of every process and the messages in flight. A [`State`] adds a
//! [`Monitor`], which remembers all votes and decisions and checks the invariants.
//! [`World::enabled`] lists the possible [`Action`]s, and [`State::step`] applies one and returns a
//! [`Step`] that describes what happened.
//!
//! In timed mode a [`Clock`] picks the actions, in virtual time.
//!
//! The simulation is deterministic: it does no I/O and reads no real clock, and its only randomness
//! is the seeded [`rng::Rng`].

mod action;
mod apply;
mod connectivity;
mod costs;
mod directed;
mod enabled;
mod event;
mod field_value;
mod fields;
pub mod format;
mod history;
mod incremental_check;
mod invariant_check;
mod invariants;
mod machine;
mod message_pattern;
mod monitor;
mod network;
mod notation;
mod partition;
mod predicate;
mod predicate_args;
mod preemption;
mod process;
mod reconfiguration;
mod recovery;
mod relevance;
pub mod rng;
mod setup;
mod step;
mod step_check;
mod substitution;
mod timed;
mod workload;
mod world;

pub use action::{Action, ActionKind};
pub use apply::NotEnabled;
pub use costs::{Cost, Costs};
pub use event::{EnvironmentEvent, Event};
pub use field_value::{Field, FieldValue};
pub use fields::{FieldChange, changed_fields, comma_separated, process_fields};
pub use history::{AcceptorSet, History};
pub use invariants::{Invariant, Violation};
pub use machine::Machine;
pub use message_pattern::MessagePattern;
pub use monitor::Monitor;
pub use network::{Envelope, Network};
pub use notation::ParseNameError;
pub(crate) use notation::message_tokens;
pub use partition::{Partition, PartitionGroups};
pub use predicate::{Predicate, PredicateSignature};
pub use predicate_args::{BallotNum, CountBound, Pattern, PredicateArg};
pub use preemption::{CannotPreempt, plan_preemption};
pub use process::{AnyProcess, Process, ProcessInput, ProcessRef};
pub use reconfiguration::AcceptorStatus;
pub(crate) use recovery::recovery_action;
pub use relevance::Relevance;
pub use setup::{
    ClientRequest, InitialCommand, InitialProposal, InvalidReconfiguration, Setup, SetupError,
};
pub use step::{State, Step};
pub use substitution::Substitution;
pub use timed::{
    BackOff, Clock, FailureDetector, InvalidTiming, Metrics, Simulation, TimeMark, TimingSettings,
};
pub use workload::{Workload, next_request};
pub use world::World;
