//! Rules for picking the next action when the user doesn't: new requests, timers and takeovers.

pub(super) mod preemption;
pub(super) mod recovery_timers;
pub(super) mod workload;
