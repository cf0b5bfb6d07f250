//! Tests of the model checker.

mod ballot_search;
mod differential;
mod invariant_search;
mod random_case;
mod reasons;
mod search;
pub(crate) mod stateright_model;
mod unreachable;

/// Reads a numeric setting of a long-running test from the environment.
fn env_or(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().unwrap())
}
