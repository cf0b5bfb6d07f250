//! The status of a test, and its text formatting.

use std::collections::BTreeSet;
use std::fmt;

use crate::sim::format::format_count;
use crate::syntax::escape_unprintable;

use super::counterexample::StudentCounterexample;
use super::program::{ProgramError, StudentRole};

/// The progress or the result of testing one version of a program.
#[derive(Clone, Debug)]
pub enum TestStatus {
    /// There is no verdict yet. The progress is `None` until the first runs have finished.
    Running(Option<TestProgress>),
    /// The test ran to completion.
    Finished(TestVerdict),
    /// The program could not be tested.
    Error(ProgramError),
}

impl From<Result<TestVerdict, ProgramError>> for TestStatus {
    fn from(outcome: Result<TestVerdict, ProgramError>) -> Self {
        outcome.map_or_else(Self::Error, Self::Finished)
    }
}

/// The result of a test that ran to completion.
#[derive(Clone, Debug)]
pub enum TestVerdict {
    /// No run failed.
    Passed(PassSummary),
    /// A run violated agreement or made no progress.
    Failed(Box<StudentCounterexample>),
}

/// The progress of a running test.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TestProgress {
    /// The role that is being tested.
    pub role: StudentRole,
    /// Number of runs that have passed for this role.
    pub tried: usize,
    /// Number of runs that are planned for this role.
    pub total: usize,
}

impl fmt::Display for TestProgress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let percent = self.tried * 100 / self.total.max(1);
        let runs = format_count(self.total, "run", "runs");
        write!(f, "Testing your {}: {percent}% of {runs}", self.role)
    }
}

/// A summary of the tests that a program passed.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PassSummary {
    /// The roles that were tested.
    pub roles: BTreeSet<StudentRole>,
    /// Number of runs per role.
    pub runs: usize,
    /// The seed of the runs.
    pub seed: u64,
    /// Whether the acceptor rejects lower ballots without replying.
    pub refuses_silently: bool,
}

impl TestStatus {
    /// Returns the status in one short sentence.
    pub fn headline(&self) -> String {
        match self {
            Self::Running(None) => "Testing your code".to_owned(),
            Self::Running(Some(progress)) => progress.to_string(),
            Self::Finished(TestVerdict::Passed(pass)) => pass.headline(),
            Self::Finished(TestVerdict::Failed(counterexample)) => counterexample.title(),
            Self::Error(_) => "Your code could not be tested.".to_owned(),
        }
    }

    /// Returns the paragraphs of plain text that follow the headline.
    pub fn details(&self) -> Vec<String> {
        match self {
            Self::Running(_) => Vec::new(),
            Self::Finished(TestVerdict::Passed(pass)) => pass.details(),
            Self::Finished(TestVerdict::Failed(counterexample)) => {
                vec![counterexample.conclusion()]
            }
            Self::Error(error) => format!("Error: {error}")
                .lines()
                .map(escape_unprintable)
                .collect(),
        }
    }
}

impl PassSummary {
    /// Returns a suggestion for what the student could do next.
    pub fn next_exercise_hint(&self) -> &'static str {
        if self.roles.contains(&StudentRole::Leader) {
            "Next, see what else a full implementation needs: `paxoscope lesson pseudocode-tour`."
        } else {
            "Next, write the leader: `paxoscope test leader.py`."
        }
    }

    fn headline(&self) -> String {
        let runs = format_count(self.runs, "random run", "random runs");
        match self.roles.first() {
            Some(role) if self.roles.len() == 1 => format!("Your {role} passed {runs}."),
            _ => format!("Your acceptor and your leader each passed {runs}."),
        }
    }

    fn details(&self) -> Vec<String> {
        let mut details = vec![format!(
            "No run violated agreement or failed to make progress (seed {}). Testing is not a \
             proof: a bug may hide in a run that was not tried.",
            self.seed
        )];
        if self.refuses_silently {
            details.push(
                "Your acceptor rejects lower ballots without replying. That is safe, but the \
                 paper's acceptor returns its ballot_num, so that the leader learns it has been \
                 preempted."
                    .to_owned(),
            );
        }
        details
    }
}

impl fmt::Display for PassSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\n{}", self.headline(), self.details().join("\n"))
    }
}
