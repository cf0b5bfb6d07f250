//! The tree of runs: undo and redo, branches, saving.
//!
//! Every run from one initial state is a path in a [`RunTree`]. Applying a new action to an earlier
//! state starts a branch and keeps the old one. The tree stores every [`Step`](crate::sim::Step),
//! so moving around in it never replays anything. Consecutive states share most of their memory.
//!
//! The tree only records and navigates. [`suggested_action`] and [`next_timed_action`] choose its
//! next step, and [`scenario_from_run`] and [`run_from_scenario`] save and load it.

mod branches;
mod bug_free_replay;
mod mark;
mod message_queue;
mod run_tree;
mod scenario;
mod schedule;
mod timetable;
mod tree;

pub use branches::BranchInfo;
pub use bug_free_replay::BugFreeReplayPlan;
pub use mark::{MarkKind, TimelineMark};
pub use message_queue::InFlightMessage;
pub use run_tree::RunTree;
pub use scenario::{
    ApplyLineError, run_from_scenario, run_from_scenario_until_error, scenario_from_run,
};
pub use schedule::{next_timed_action, suggested_action};
pub use timetable::{MAX_TIMETABLE_TIME, TimedRun, TimetableError};
pub use tree::NodeId;
