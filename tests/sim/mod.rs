//! Tests of the simulated cluster: invariants, faults and costs.

pub(crate) mod costs;
pub(crate) mod invariants;
pub(crate) mod properties;
pub(crate) mod random_simulation;
