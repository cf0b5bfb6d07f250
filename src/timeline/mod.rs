//! The tree of runs: undo and redo, branches, saving.
//!
//! Every run from one initial state is a path in a [`RunTree`]. Applying a new action to an earlier
//! state starts a branch and keeps the old one. The tree stores every [`Step`](crate::sim::Step),
//! so moving around in it never replays anything. Consecutive states share most of their memory.

mod branches;
mod bug_free_replay;
mod default_schedule;
mod digit_keys;
mod mark;
mod message_queue;
mod node;
mod run_tree;
mod serialize;
mod timing;
mod tree;
mod undo_group;

pub use branches::BranchInfo;
pub use bug_free_replay::BugFreeReplayPlan;
pub use digit_keys::DigitKeys;
pub use mark::{MarkKind, TimelineMark};
pub use message_queue::InFlightMessage;
pub use run_tree::RunTree;
pub use serialize::ApplyLineError;
pub use tree::NodeId;
