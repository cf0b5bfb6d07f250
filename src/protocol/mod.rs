//! The protocol and nothing else: Paxos Made Moderately Complex (van Renesse and Altinbuken, ACM Computing Surveys
//! 47(3), 2015), role by role, as pure handlers that read like the paper's listing.
//!
//! A role is a plain struct, and [`Role`] says what it can be asked to do. A handler takes the [`Context`] (rules, cluster,
//! table of commands), one message, and an [`Effects`] that collects what the process sends and the [`HandlerBranch`]s of what it
//! did, in the order executed. The same state and message always give the same new state, messages and reasons.
//!
//! Deliberate bugs stand beside the roles: a [`Sabotaged`] role runs the same handlers, but is told something wrong.
//!
//! Architecture invariant: no network, no crash, no clock and no randomness is known here, and of text only names, and how
//! values and messages are written.

mod acceptor;
mod ballot;
mod bug;
mod client;
mod cluster;
mod command;
mod config;
mod config_value;
mod context;
mod field;
mod handler_branch;
mod leader;
mod message;
mod process;
mod replica;
mod role;
mod saboteur;
mod stable_field;
mod student_program;

pub use acceptor::Acceptor;
pub use ballot::{Ballot, PValue, Slot};
pub use bug::Bug;
pub use client::Client;
pub use cluster::{Cluster, ClusterSpec};
pub use command::{AppState, Command, CommandId, Op, OpResult};
pub use config::{
    ConfigOption, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted,
    OptionChange, P2aRule, ProtocolConfig,
};
pub use config_value::SetChange;
pub(crate) use config_value::{ConfigValue, choice};
pub use context::{Context, Effects, Phase};
pub use field::{Field, FieldValue};
pub use handler_branch::{HandlerBranch, Tally};
pub use leader::{Commander, Leader, Scout, pmax};
pub(crate) use message::message_tokens;
pub use message::{Message, MessageKind};
pub use process::{AcceptorId, ClientId, LeaderId, ProcessId, ReplicaId, ServerId};
pub use replica::Replica;
pub use role::Role;
pub use saboteur::Sabotaged;
pub use stable_field::StableField;
pub use student_program::{Choice, Program, StudentProgram, Turn};
