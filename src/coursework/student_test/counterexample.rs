//! A failing run, prepared for display.

use std::fmt;

use crate::protocol::ProcessId;
use crate::sim::NotEnabled;
use crate::timeline::RunTree;

use super::compare::describe_vote;
use super::program::StudentRole;
use super::record::{ExecutedSchedule, TestFailure};
use super::replay::replay;
use super::report::{ReportLine, ReportLineKind};

/// A short run in which a student's code fails. Steps are numbered from 1.
#[derive(Clone, Debug)]
pub struct StudentCounterexample {
    role: StudentRole,
    failure: TestFailure,
    run: RunTree,
    /// The report of each step.
    reports: Vec<Vec<ReportLine>>,
}

impl StudentCounterexample {
    pub(super) fn new(role: StudentRole, failing: &ExecutedSchedule) -> Result<Self, NotEnabled> {
        let failure = failing
            .failure
            .expect("only a failing run is a counterexample");
        let (run, reports) = replay(failing, failure)?;
        Ok(Self {
            role,
            failure,
            run,
            reports,
        })
    }

    /// Returns the role that failed.
    pub fn role(&self) -> StudentRole {
        self.role
    }

    /// Returns the property that the run violates.
    pub fn failure(&self) -> TestFailure {
        self.failure
    }

    /// Returns the run, positioned at its end. It is for viewing only: it holds recorded return
    /// values, so a new action would be handled by the paper's code. Of the simulator's
    /// invariants, only agreement is meaningful in it.
    pub fn run_tree(&self) -> &RunTree {
        &self.run
    }

    /// Returns the number of steps.
    pub fn step_count(&self) -> u32 {
        self.reports.len() as u32
    }

    /// Returns the verdict in one short sentence.
    pub fn title(&self) -> String {
        let role = self.role;
        match self.failure {
            TestFailure::Disagreement(first, _) => {
                format!(
                    "Your {role} lets two commands be chosen for slot {}.",
                    first.slot
                )
            }
            _ => format!("Your {role} prevents progress."),
        }
    }

    /// Returns a description of the run's outcome.
    pub fn conclusion(&self) -> String {
        match self.failure {
            TestFailure::Disagreement(first, second) => format!(
                "Agreement is violated: in slot {}, {} is chosen in ballot {} and {} in ballot {}.",
                first.slot, first.command, first.ballot, second.command, second.ballot
            ),
            TestFailure::NotAdopted(ballot) => format!(
                "{} has the highest ballot, {ballot}, and its p1a reaches a majority of the \
                 acceptors, but not all of them promise.",
                ballot.leader
            ),
            TestFailure::NotChosen(pvalue) => format!(
                "{} has the highest ballot, and its p2a reaches a majority of the acceptors, but \
                 not all of them accept {}.",
                pvalue.ballot.leader,
                describe_vote(pvalue)
            ),
        }
    }

    /// Returns the steps in which the student's code returns a wrong value, in order.
    pub fn mistake_steps(&self) -> impl Iterator<Item = u32> {
        let is_mistake = |line: &ReportLine| line.kind == ReportLineKind::Mistake;
        (1..=self.step_count())
            .filter(move |&step| self.report_lines_for_step(step).iter().any(is_mistake))
    }

    /// Returns the report for `step`, comparing actual and expected behavior. Step 0 has no lines.
    pub fn report_lines_for_step(&self, step: u32) -> &[ReportLine] {
        let index = (step as usize).checked_sub(1);
        let report = index.and_then(|index| self.reports.get(index));
        report.map_or(&[], Vec::as_slice)
    }

    /// Returns `true` if `process` is one of the student's acceptors. The tester never looks inside
    /// those, so their fields in [`Self::run_tree`] are only what `p1a` and `p2a` last returned.
    pub fn is_student_acceptor(&self, process: ProcessId) -> bool {
        self.role == StudentRole::Acceptor && matches!(process, ProcessId::Acceptor(_))
    }
}

impl fmt::Display for StudentCounterexample {
    /// Writes the title, every step and the conclusion.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n", self.title())?;
        for step in 1..=self.step_count() {
            for line in self.report_lines_for_step(step) {
                match line.kind {
                    ReportLineKind::Event => writeln!(f, "{step:>3}. {line}")?,
                    _ => writeln!(f, "       {line}")?,
                }
            }
        }
        write!(f, "\n{}", self.conclusion())?;
        match self.mistake_steps().next() {
            Some(step) => write!(f, " The first mistake is at step {step}."),
            None => Ok(()),
        }
    }
}
