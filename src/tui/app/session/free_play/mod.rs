//! Free play: a run that the user steps through and changes at will, with no lesson to guide them.
//!
//! It is either the *sandbox* or an *experiment*. An experiment has a run of its own, and
//! stepping back from its start returns to the session below it. Crashing a node on a
//! lesson's page opens one, and so does a counterexample.
//!
//! [`FreePlay`] combines three parts that know nothing of each other: a `Stepper` (the run and its
//! next step), a `Visibility` (what is visible) and `Autoplay`. The public modules are plain functions
//! on top of it.

mod autoplay;
pub(crate) mod experiment;
pub(crate) mod navigation;
pub(crate) mod options;
mod origin;
pub(crate) mod resume;
mod scheduler;
mod state;
mod stepper;
mod unsafe_setting;
mod visibility;
pub(crate) mod what_if;
mod what_if_caption;

pub(crate) use autoplay::AutoplaySpeed;
pub(crate) use state::FreePlay;
pub(crate) use unsafe_setting::UnsafeSetting;
