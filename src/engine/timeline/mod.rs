//! Records runs in a tree, with undo and redo, branches and saving.
//!
//! Start with [`RunTree`], which defines the terms run, branch and undo group. The tree stores
//! every [`Step`](crate::engine::sim::Step), so moving around in it never recomputes a state.
//! Consecutive states share most of their memory.
//!
//! The tree only records and navigates. [`suggested_action()`] and [`next_timed_action`] choose its
//! next step, and [`scenario_from_run`] and [`run_from_scenario`] save and load it.

mod annotations;
mod bug_free_replay;
mod cursor_tree;
mod digits;
mod jump_targets;
mod message_queue;
mod replay;
mod rows;
mod run_tree;
mod scenario;
mod suggested_action;
mod templates;
mod timetable;

pub use annotations::BranchInfo;
pub use cursor_tree::TreeNodeId;
pub use message_queue::InFlightMessage;
pub use replay::{MissingQuorum, PhaseInstance, Replay};
pub use run_tree::RunTree;
pub use scenario::{run_from_scenario, run_from_scenario_until_error, scenario_from_run};
pub use suggested_action::{next_timed_action, run_until_idle, suggested_action};
pub use timetable::{MAX_TIMETABLE_TIME, TimedRun, TimetableError, UnrecordedRun};

// Public only for the application and its tests.
#[doc(hidden)]
pub use bug_free_replay::BugFreeReplayPlan;
#[doc(hidden)]
pub use digits::{Bundle, Digits};
#[doc(hidden)]
pub use jump_targets::{JumpTarget, JumpTargetKind};
#[doc(hidden)]
pub use rows::anchor_in_flight;
