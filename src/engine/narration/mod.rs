//! Describes a run in text: what each step does, grids of the replicas' logs and of the acceptors'
//! votes, and the pseudocode.
//!
//! - A step's *narration* says what happened: `A0 accepts ⟨0.0, 1, A⟩.`
//! - Its *summary* is a few words for the list of events: `L0 decides A for slot 1`.
//! - A *note* adds background, such as the messages that a machine missed while it was down.
//! - Some functions return *wordings*: several versions of the same text, from longest to shortest.
//!   The screen uses the first one that fits.
//!
//! The functions here are pure, and draw nothing. Most take a [`State`](crate::engine::sim::State)
//! or a [`Step`](crate::engine::sim::Step), and the [`ViewOptions`]. All text uses the notation of
//! the lecture slides.

mod actions;
mod cluster_notes;
mod description;
mod environment; // Faults, timers and option changes.
mod garbage_collection;
mod grids;
mod listing;
mod losses;
mod milestone;
mod phrases;
mod progress;
mod protocol_help;
pub mod pseudocode;
mod reports;
mod roles;
mod step;
mod variables;
mod view_options;
mod violation;

pub use actions::describe_upcoming_action;
pub use grids::{LogCell, LogGrid, PValueVoteRow, ProofMarks, VoteGrid};
pub use milestone::Milestone;
pub use step::{StepNarration, narrate_step, preview_action_narration, summarize_step};
pub use view_options::{HideableConcept, ProcessGroup, ProofBallots, ViewItem, ViewOptions};
pub use violation::{SafetyStatus, describe_violation};

// Public only for the application and its tests.
#[doc(hidden)]
pub use cluster_notes::{is_acceptor_lagging, outdated_leaders, pending_configuration_note};
#[doc(hidden)]
pub use description::SUMMARY_WIDTH;
#[doc(hidden)]
pub use losses::loss_note;
#[doc(hidden)]
pub use phrases::NARRATION_WIDTH;
#[doc(hidden)]
pub use progress::{timed_stall_reason, untimed_stall_reason};
#[doc(hidden)]
pub use reports::ReportTable;

pub(crate) use cluster_notes::{
    abandoned_command_note, lagging_replica, lagging_replica_note, missed_decision_note,
    reproposal_note,
};
pub(crate) use environment::summarize_option_change;
pub(crate) use progress::{progress_wordings, repair_advice};
pub(crate) use roles::takeover::{highest_competing_vote, reported_votes, takeover_note};
pub(crate) use step::slot_of_step;
