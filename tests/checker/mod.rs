//! Tests of the model checker.

pub(crate) mod differential;
pub(crate) mod search;
pub(crate) mod stateright_model;
pub(crate) mod unreachable;
