//! The cluster around the protocol: which processes are up, what is in flight, what can happen next and what then happens.
//!
//! [`World`] is the cluster, a plain value. A [`State`] is a world with its [`Past`]: what was ever voted and decided, and
//! which invariants broke. [`World::enabled`] lists what can happen, in a fixed order; [`State::step`] makes one action
//! happen, and everything else reads the [`Step`].
//!
//! Architecture invariant: no clock, no I/O, no randomness and no user interface is known here.

mod action;
mod apply;
mod connectivity;
mod costs;
mod enabled;
mod event;
mod field_value;
mod fields;
pub mod format;
mod history;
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
mod recovery;
mod relevance;
pub mod rng;
mod step;
mod substitution;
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
pub(crate) use recovery::recovery_action;
pub use relevance::Relevance;
pub use step::{State, Step};
pub use substitution::Substitution;
pub use workload::{Workload, next_request};
pub use world::{ClientRequest, InitialCommand, InitialProposal, Setup, SetupError, World};
