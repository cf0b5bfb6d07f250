//! Tests a student's acceptor or leader with seeded random runs.
//!
//! [`test_program`] generates schedules, runs them in the simulator with a [`StudentProgram`] in
//! place of the acceptors or of `pmax`, and shrinks the first failure. Only return values matter,
//! and only agreement and progress decide the verdict. A [`StudentCounterexample`] carries the
//! recorded return values, so viewing it needs no running program.

mod compare;
mod counterexample;
mod execute;
mod generate;
mod program;
mod record;
mod replay;
mod report;
mod schedule;
mod search;
mod shrink;
mod status;

use std::collections::BTreeSet;

pub use crate::sim::process_override::{AcceptorReply, AcceptorRequest};
pub use counterexample::StudentCounterexample;
pub use program::{
    AcceptorCall, CallTrace, ChooseCall, ProgramError, StudentProgram, StudentRole, TraceMode,
    Traced,
};
pub use record::TestFailure;
pub use report::{ReportLine, ReportLineKind};
pub use status::{PassSummary, TestProgress, TestStatus, TestVerdict};

use execute::ProgramUnderTest;
use search::{find_failure, refuses_silently};

/// Default number of runs per role.
pub const DEFAULT_RUNS: usize = 12_000;

/// The settings for testing a student's program.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TestPlan {
    /// The roles to test. Each is tested separately, against the paper's version of the other.
    pub roles: BTreeSet<StudentRole>,
    /// The random seed. A given seed and program always produce the same verdict.
    pub seed: u64,
    /// Number of random runs per role.
    pub runs: usize,
}

/// Tests `program`, and calls `on_progress` after each batch of runs.
///
/// # Errors
///
/// Fails if `plan` has no roles, or if the program crashes, hangs or is nondeterministic.
pub fn test_program(
    program: &mut dyn StudentProgram,
    plan: &TestPlan,
    on_progress: &mut dyn FnMut(TestProgress),
) -> Result<TestVerdict, ProgramError> {
    if plan.roles.is_empty() {
        return Err(ProgramError::MissingRole(None));
    }
    let total = plan.runs;
    for &role in &plan.roles {
        let mut subject = ProgramUnderTest { program, role };
        let mut report = |tried| on_progress(TestProgress { role, tried, total });
        if let Some(failing) = find_failure(&mut subject, plan.seed, total, &mut report)? {
            let counterexample = StudentCounterexample::new(role, &failing)?;
            return Ok(TestVerdict::Failed(Box::new(counterexample)));
        }
    }
    let has_acceptor = plan.roles.contains(&StudentRole::Acceptor);
    Ok(TestVerdict::Passed(PassSummary {
        roles: plan.roles.clone(),
        runs: plan.runs,
        seed: plan.seed,
        refuses_silently: has_acceptor && refuses_silently(program)?,
    }))
}
