//! *Free play*: a run that the user steps through and changes at will, with no lesson's script.
//!
//! It is either the *sandbox* or an *experiment*, which opens on top of another session. Leaving a
//! lesson's script, say by crashing a node, opens an experiment on a copy of the page's run. A
//! prepared run, such as a counterexample, is an experiment too, and its `Origin` says which kind
//! it is. An experiment is saved like any other run. Stepping back from its start closes it.
//!
//! Steps that the program works out in advance, such as those of a takeover, are a `Plan`.
//! [`FreePlay::apply_plan`] records them ahead of the current step, for the user to step through.
//! In timed mode the clock picks the steps, so a takeover or a duel is only started.
//!
//! [`FreePlay`] combines three independent parts: a `Stepper` (the run and its next step), a
//! `Visibility` (which processes and fields are shown) and `Autoplay`. The public modules are plain
//! functions on top of it.

mod autoplay;
pub(crate) mod experiment;
mod free_play;
pub(crate) mod navigation;
pub(crate) mod options;
mod origin;
pub(crate) mod resume;
mod stepper;
mod unsafe_setting;
mod visibility;
pub(crate) mod what_if;
mod what_if_caption;

pub(crate) use autoplay::AutoplaySpeed;
pub(crate) use free_play::FreePlay;
pub(crate) use unsafe_setting::UnsafeSetting;
