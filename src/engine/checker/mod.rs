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
//! The check's result is a [`Verdict`], which [`VerdictWriter`] puts into English. The check
//! gives up after a fixed amount of work. To set the limits or the faults, run a search directly.
//!
//! # Example
//!
//! Can A2 vote for B in ballot 0.1, if A0 and A1 have voted for A in ballot 0.0?
//!
//! ```
//! use paxoscope::engine::checker::{
//!     Goal, ReachQuestion, ReachabilityCheck, Verdict, VerdictWriter,
//! };
//! use paxoscope::engine::sim::{Setup, State};
//! use paxoscope::engine::syntax::parse_reach;
//!
//! let mut start = State::new(&Setup::default())?;
//! let votes = parse_reach("A0 0.0 A, A1 0.0 A, A2 0.1 B", &start)?;
//! let question = ReachQuestion::new(&votes, &start.world);
//! if let Some(setup) = &question.fresh_start {
//!     start = State::new(setup)?;
//! }
//! let goal = Goal::HighestPValues(question.wanted.clone());
//!
//! let verdict = ReachabilityCheck::new(&start, &goal).run_to_completion();
//! assert!(matches!(verdict, Verdict::No(Some(_))));
//!
//! let writer = VerdictWriter {
//!     goal: &goal,
//!     goal_clause: "the acceptors hold these votes",
//!     start: &start,
//!     question: Some(&question),
//! };
//! println!("{}", writer.write(&verdict).summary);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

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

pub(crate) use reachability_check::leader_without_replica;
