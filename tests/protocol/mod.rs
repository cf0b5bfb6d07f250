//! Tests of the protocol roles, variants and injectable bugs.

pub(crate) mod bugs;
pub(crate) mod colocation;
pub(crate) mod engine;
pub(crate) mod stable_storage;
pub(crate) mod worked_trace;
