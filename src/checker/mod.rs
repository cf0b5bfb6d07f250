//! Search over states.
//!
//! A [`Search`] answers a [`Question`]: is there a schedule that reaches this goal? If there is, it finds one.
//!
//! It goes breadth first, with the engine's own steps. For each state it keeps the state before it and the step between them. So it
//! can list the actions that lead to the goal.
//!
//! A [`RandomWalk`] plays runs by chance, for what is too far away.
//! A [`Refutation`] looks for a run in which somebody's own program goes wrong.
//!
//! To read the files in order: `question`, `budget`, `search`; then `order`.
//!
//! Nothing here uses a clock, a thread or a file. The caller decides how long a search runs.

mod bfs;
mod budget;
mod query;
mod random_walk;
mod refutation;
mod reorder;

pub use bfs::BreadthFirstSearch;
pub use budget::Budget;
pub use query::{Goal, LimitKind, Query, SearchLimits, SearchOutcome};
pub use random_walk::RandomWalk;
pub use refutation::{Harm, Refutation, WrongRun, rivals};
