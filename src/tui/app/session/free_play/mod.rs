//! [Free play](crate::tui::app::Session), in which the user steps through a run and changes it at
//! will.
//!
//! The run belongs to the sandbox or to an experiment, and its `Origin` says which. An experiment
//! is saved like any other run. Stepping back from its start closes it.
//!
//! Steps that the program works out in advance, such as those of a takeover, are a `Plan`.
//! [`FreePlay::apply_plan`] records them ahead of the current step, for the user to step through.
//! In timed mode the clock picks the steps, so the plan for a takeover contains only the election
//! that starts it.
//!
//! [`FreePlay`] combines three independent parts: a `Stepper` (the run and its next step), a
//! `Visibility` (which processes and fields are shown) and `Autoplay`. The public modules contain
//! plain functions that operate on a `FreePlay`.

mod autoplay;
mod broken_rule;
pub(crate) mod experiment;
mod free_play;
pub(crate) mod navigation;
pub(crate) mod options;
mod origin;
pub(crate) mod resume;
mod stepper;
mod stops;
mod unsafe_setting;
mod visibility;
pub(crate) mod what_if;
mod what_if_caption;

pub(crate) use autoplay::AutoplaySpeed;
pub(crate) use broken_rule::{BrokenRule, has_one_rule_to_blame};
pub(crate) use free_play::FreePlay;
pub(crate) use origin::Finding;
pub(crate) use unsafe_setting::UnsafeSetting;
