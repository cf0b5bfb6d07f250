//! Handlers for the app commands that need more than one line in `App::update`.
//!
//! A function that takes a `FreePlay` is normally called through `Workspace::change_run_or_fork`,
//! so in a lesson it acts on a copy of the page's run.

mod advice;
pub(super) mod autoplay;
pub(super) mod interventions;
pub(super) mod open;
pub(super) mod options;
pub(super) mod save_as;
