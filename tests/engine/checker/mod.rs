//! Tests of the model checker.

mod ballot_search;
mod breadth_first;
mod differential;
mod invariant_search;
mod performed_commands;
mod random_case;
mod reasons;
pub(crate) mod stateright_model;
