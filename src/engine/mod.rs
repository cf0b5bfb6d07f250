//! The engine: the protocol of *Paxos Made Moderately Complex* (PMMC), a simulator that runs it one
//! step at a time, and tools to explore its runs.
//!
//! It draws nothing and does no I/O. Start with [`protocol`] to read the algorithm, [`sim`] to run
//! a cluster, or [`checker`] to search for a counterexample.

pub mod checker;
pub mod narration;
pub mod protocol;
pub mod sim;
pub mod syntax;
pub mod timeline;
#[doc(hidden)]
pub mod wording;
