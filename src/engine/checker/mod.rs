//! A model checker that runs on the simulator's own states and actions.
//!
//! A [`ReachabilityCheck`] decides whether a run can reach a [`Goal`]. It first looks for a short
//! [`Reason`] why the goal is unreachable. For a goal about the acceptors' highest pvalues, it then
//! tries to build a run directly. If neither works, it uses one of two searches:
//!
//! - [`BallotSearch`] tries one ballot at a time. It covers any number of elections, but supports
//!   only some goals, and rules a goal out only in correct Paxos.
//! - [`BreadthFirstSearch`] tries every order of actions within a [`Budget`] of faults and
//!   elections. It supports every goal and finds a shortest run, but is too slow for all but small
//!   cases.
//!
//! The check's result is a [`Verdict`], which [`VerdictWriter`] puts into English. The caller
//! decides how long a search runs. See `examples/counterexample.rs`.

mod ballot_search;
mod bfs;
mod query;
mod reach_question;
mod reachability_check;
mod reason;
mod run_builder;
mod summary;
mod verdict_text;

pub use ballot_search::{BallotSearch, is_plain_paxos};
pub use bfs::BreadthFirstSearch;
pub use query::{Budget, Goal, Query, SearchOutcome};
pub use reach_question::{BallotNumbering, ReachQuestion};
pub use reachability_check::{NextProposal, Outage, ReachabilityCheck, Verdict};
pub use reason::{BallotRange, Reason};
pub use summary::{BallotSummary, ProposalOrigin, summarize_ballots};
pub use verdict_text::{VerdictText, VerdictWriter};

// Public only for the application and its tests.
#[doc(hidden)]
pub use ballot_search::SortedRun;
