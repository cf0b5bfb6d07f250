//! The interface between the tester and a student's code.

use std::time::Duration;

use serde::Deserialize;

use crate::protocol::{CommandId, PValue};
use crate::sim::NotEnabled;
use crate::sim::process_override::{AcceptorReply, AcceptorRequest};

/// The part of Paxos that a student implements.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Deserialize, strum::Display)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
#[cfg_attr(feature = "terminal", derive(clap::ValueEnum))]
pub enum StudentRole {
    /// The class `Acceptor`, with the methods `p1a` and `p2a`.
    Acceptor,
    /// The function `choose`, which picks a newly elected leader's command for a slot.
    Leader,
}

/// A call of `p1a` or `p2a` on one acceptor object.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AcceptorCall {
    /// The object id. The first call with a new id creates the object.
    pub object: usize,
    /// The method and its arguments.
    pub request: AcceptorRequest,
}

/// A call of `choose` for one slot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ChooseCall {
    /// The leader's proposal for the slot, if it has one.
    pub wanted: Option<CommandId>,
    /// The distinct pvalues that a majority reported for the slot, in any order. Never empty.
    pub accepted: Vec<PValue>,
}

impl ChooseCall {
    /// Returns the reported pvalue with the highest ballot: the paper's `pmax` for this slot.
    pub(super) fn highest_pvalue(&self) -> PValue {
        let highest = self.accepted.iter().max();
        *highest.expect("choose is called only for slots with a reported pvalue")
    }
}

/// Debugging information about one call of the student's code.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CallTrace {
    /// The line of the student's file that the call returned from.
    pub line: Option<u32>,
    /// The output that the call printed.
    pub printed: String,
}

/// Whether a program records a [`CallTrace`] for each call, which is slow.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TraceMode {
    /// Traces may be left empty.
    Off,
    /// Traces are recorded, to be shown with a counterexample.
    On,
}

/// A return value and the trace of its call.
pub type Traced<T> = (T, CallTrace);

/// An implementation of the acceptor, the leader's `choose`, or both.
///
/// Calls come in batches because a round trip to another process costs far more than a call. Each
/// method makes its calls in order and returns exactly one result per call.
pub trait StudentProgram {
    /// Discards all acceptor objects. `tracing` applies until the next reset.
    fn reset(&mut self, tracing: TraceMode);

    /// Calls `p1a` and `p2a`. A result of `None` means that the acceptor sends no reply.
    ///
    /// # Errors
    ///
    /// Fails if the program crashes, hangs or returns a value of the wrong form.
    fn call_acceptors(
        &mut self,
        calls: &[AcceptorCall],
    ) -> Result<Vec<Traced<Option<AcceptorReply>>>, ProgramError>;

    /// Calls `choose`.
    ///
    /// # Errors
    ///
    /// Fails if the program crashes, hangs or returns a value of the wrong form.
    fn call_choose(&mut self, calls: &[ChooseCall])
    -> Result<Vec<Traced<CommandId>>, ProgramError>;
}

/// The reason why a program could not be tested.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ProgramError {
    /// The program or its driver failed.
    #[error("{0}")]
    Failed(String),
    /// No Python interpreter was found.
    #[error(
        "Python 3.7 or newer is required, but was not found (tried `python3`, `python` and \
         `py -3`). Install it from https://www.python.org/downloads/"
    )]
    NoPython,
    /// The file defines no role, or not the one that was asked for.
    #[error("the file must define {}", match .0 {
        Some(StudentRole::Acceptor) => "a class `Acceptor`",
        Some(StudentRole::Leader) => "a function `choose`",
        None => "a class `Acceptor`, a function `choose`, or both",
    })]
    MissingRole(Option<StudentRole>),
    /// Repeating the calls on new objects produced different return values.
    #[error(
        "the same calls returned different values when they were repeated on new objects. Keep \
         all state in `self` (set it in `__init__`, not in the class body or in a global \
         variable), and don't use random numbers or the clock"
    )]
    Nondeterministic,
    /// The overall time limit was exceeded.
    #[error(
        "the test did not finish within {} seconds, so there is no verdict. Make the code faster, \
         or increase --time-limit",
        .0.as_secs()
    )]
    TimeLimit(Duration),
    /// The test was canceled because its result is no longer needed.
    #[error("the test was canceled")]
    Canceled,
    /// The simulator refused a step that the tester planned or recorded.
    #[error(
        "the tester tried an impossible step ({0}). This is a bug in Paxoscope, not in your code"
    )]
    ImpossibleStep(#[from] NotEnabled),
}
