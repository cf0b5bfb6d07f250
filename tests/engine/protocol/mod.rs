//! Tests of the protocol roles, variants and injectable bugs.

mod bug_pseudocode;
mod bugs;
mod colocation;
mod garbage_collection;
mod handlers;
mod reads;
mod reconfiguration;
mod run;
mod stable_storage;
mod state_reduction;
mod worked_trace;
