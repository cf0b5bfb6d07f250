//! Timed mode: a seeded discrete-event scheduler on top of the untimed cluster.
//!
//! The protocol knows nothing about time. A [`Clock`] observes each step, keeps the timers that a
//! real deployment would have, and says which ordinary [`Action`](super::Action) is due next. The
//! caller may take that action or any other one, so faults can be injected at any moment.

mod arrival_queue;
mod clock;
mod failure_detector;
mod metrics;
mod retransmission;
mod settings;
mod simulation;

pub use clock::Clock;
pub use failure_detector::FailureDetector;
pub use metrics::{Metrics, TimeAxisMark};
pub use settings::{BackOff, InvalidTiming, TimingSettings};
pub use simulation::Simulation;
