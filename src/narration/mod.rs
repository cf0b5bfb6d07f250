//! Text and tables that describe a run: narration, message labels, status lines, the log grid, the
//! vote table and the pseudocode.
//!
//! Everything here is a pure function of a [`State`](crate::sim::State) or a
//! [`Step`](crate::sim::Step) and the [`ViewOptions`]; nothing is drawn. All text uses the
//! slides' notation.

mod actions;
mod cluster_remarks;
mod log_grid;
mod milestone;
mod phrases;
mod protocol_help;
pub mod pseudocode;
mod status;
mod step;
mod view_options;
mod violation;
mod visibility;
mod visible_fields;
mod vote_table;

pub use actions::describe_action;
pub use cluster_remarks::{
    no_next_step_reason, pending_configuration_remark, stale_leader_remark, stuck_cluster_hint,
    timed_stall_hint,
};
pub use log_grid::{LogCell, LogGrid, LogRow};
pub use milestone::Milestone;
pub use phrases::{NARRATION_WIDTH, first_that_fits, join_with_and};
pub use status::{Reply, Tally, process_status_line};
pub use step::{SUMMARY_WIDTH, narrate_step, preview_action_narration, summarize_step};
pub use view_options::{SpoilerLevel, ViewOptions};
pub use violation::{SafetyStatus, describe_violation};
pub use visibility::{HideableConcept, ProcessGroup, UnknownViewItem, ViewItem};
pub use visible_fields::{VisibleField, visible_fields};
pub use vote_table::{PValueVoteRow, VoteTable};
