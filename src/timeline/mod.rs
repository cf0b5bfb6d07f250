//! The tree of runs: undo and redo, branches, saving.
//!
//! Every run from one initial state is a path in a [`RunTree`]. Applying a new action to an earlier
//! state starts a branch and keeps the old one. The tree stores every [`Step`](crate::sim::Step),
//! so moving around in it never replays anything. Consecutive states share most of their memory.

mod branches;
mod bug_free_replay;
mod current_messages;
mod default_schedule;
mod in_flight;
mod mark;
mod message_queue;
mod node;
mod serialize;
mod timing;
mod tree;
mod undo_group;

pub use branches::BranchInfo;
pub use bug_free_replay::BugFreeReplayPlan;
pub use current_messages::MessagesByDigitKey;
pub use in_flight::InFlightMessage;
pub use mark::{MarkKind, TimelineMark};
pub use node::NodeId;
pub use serialize::ApplyLineError;
pub use tree::RunTree;
