//! What `App::update` calls for the commands that take more than a line, with the notices that they
//! leave.
//!
//! These are plain functions. One that takes a `FreePlay` is passed to
//! `Workspace::change_run_or_fork`, so on a lesson's page it acts on a new experiment.

pub(super) mod autoplay;
pub(super) mod interventions;
pub(super) mod open;
pub(super) mod options;
pub(super) mod save_as;
