//! A model checker that runs on the simulator's own states and actions.
//!
//! A [`Query`] asks whether a [`Goal`] can be reached within a [`Budget`] of faults and elections.
//! [`BreadthFirstSearch`] finds a shortest schedule or shows that there is none. [`RandomWalk`]
//! reaches deeper states, but proves nothing when it fails.
//!
//! Results are plain data, and the caller decides how long a search runs. See
//! `examples/counterexample.rs`.

mod bfs;
mod query;
mod random_walk;
mod reorder;

pub use bfs::BreadthFirstSearch;
pub use query::{Budget, Goal, Query, SearchOutcome, UnreachabilityCaveats};
pub use random_walk::RandomWalk;
