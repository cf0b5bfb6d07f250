//! Tests of the simulated cluster: invariants, faults and costs.

mod costs;
mod default_schedule;
mod incremental_check;
mod invariants;
mod loss;
mod minority_crashes;
mod preemption;
mod progress_verdict;
mod properties;
mod random_simulation;
mod stall_diagnosis;
mod timed;
mod timed_performance;
