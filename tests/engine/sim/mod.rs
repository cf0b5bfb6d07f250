//! Tests of the simulated cluster: invariants, faults and costs.

mod costs;
mod default_schedule;
mod diagnosis;
mod incremental_check;
mod invariants;
mod loss;
mod preemption;
mod progress;
mod properties;
mod random_simulation;
mod timed;
mod timetables;
mod verdict;
