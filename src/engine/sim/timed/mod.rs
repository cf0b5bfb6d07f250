//! Timed mode: a seeded discrete-event scheduler on top of the untimed cluster.
//!
//! The protocol knows nothing about time. A [`Clock`] observes each step, keeps the timers that a
//! real deployment would have, and says which [`Action`](super::Action) is due next. The caller may
//! take that action or any other one, so faults can be injected at any moment.
//!
//! A message costs its sender and its receiver a fixed *service time*, and each machine does one
//! thing at a time, so messages queue up at a busy machine. An acceptor also waits for its disk
//! before it replies.

mod clock;
mod failure_detector;
mod metrics;
mod queues;
mod retransmission;
mod settings;

pub use clock::{Clock, Simulation};
pub use failure_detector::FailureDetector;
pub use metrics::{Measurement, Measurements, Metrics, PlotQuantity, TimeAxisMark};
pub use settings::{BackOff, InvalidTiming, ParseTimingError, TimingSetting, TimingSettings};
