//! Tests of the protocol roles, variants and injectable bugs.

mod bug_pseudocode;
mod bugs;
mod colocation;
mod garbage_collection;
mod handlers;
mod leader;
mod reads;
mod reconfiguration;
pub(super) mod run;
mod stable_storage;
mod state_reduction;
mod worked_trace;
