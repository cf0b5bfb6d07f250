//! Tests of the model checker.

mod ballot_search;
mod breadth_first;
mod differential;
mod invariant_search;
mod performed_commands;
mod random_case;
mod reasons;
pub(crate) mod stateright_model;

/// Reads a numeric setting of a long-running test from the environment.
fn env_or(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().unwrap())
}
