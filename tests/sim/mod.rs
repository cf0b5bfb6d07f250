//! Tests of the simulated cluster: invariants, faults and costs.

pub(crate) mod costs;
mod default_schedule;
pub(crate) mod invariants;
mod preemption;
pub(crate) mod properties;
pub(crate) mod random_simulation;
mod timed;
