//! Text and tables that describe a run: narration, message labels, status lines, the log grid, the
//! vote table and the pseudocode.
//!
//! Everything here is a pure function of a [`State`](crate::engine::sim::State) or a
//! [`Step`](crate::engine::sim::Step) and the [`ViewOptions`]; nothing is drawn. All text uses the
//! slides' notation.

mod actions;
mod box_contents;
mod cluster_notes;
mod description;
mod environment;
mod garbage_collection;
mod grids;
mod listing;
mod losses;
mod milestone;
mod phrases;
mod progress;
mod protocol_help;
pub mod pseudocode;
mod roles;
mod step;
mod view_options;
mod violation;

pub use actions::describe_action;
pub use box_contents::{Reply, Tally, VisibleField, process_status_wordings, visible_fields};
pub use cluster_notes::{
    lagging_replica_note, outdated_leaders, pending_configuration_note, reproposal_note,
};
pub use description::SUMMARY_WIDTH;
pub use environment::summarize_option_change;
pub use grids::{LogCell, LogGrid, PValueVoteRow, VoteGrid};
pub use losses::loss_note;
pub use milestone::Milestone;
pub use phrases::{NARRATION_WIDTH, first_that_fits, join_with_and, join_with_or};
pub use progress::{progress_wordings, repair_advice, timed_stall_reason, untimed_stall_reason};
pub use roles::leader::takeover_note;
pub use step::{narrate_step, preview_action_narration, summarize_step};
pub use view_options::{HideableConcept, ProcessGroup, ViewItem, ViewOptions};
pub use violation::{SafetyStatus, describe_violation};
