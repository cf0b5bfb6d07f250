//! A failing run, prepared for display.

use std::fmt;

use crate::protocol::ProcessId;
use crate::syntax::escape_unprintable;
use crate::timeline::RunTree;

use super::compare::{CallComparison, describe_vote};
use super::execute::{ExecutedSchedule, TestFailure};
use super::program::StudentRole;
use super::replay::{StepNote, replay_in_simulator};

/// A short run in which a student's code fails. Steps are numbered from 1.
#[derive(Clone, Debug)]
pub struct StudentCounterexample {
    role: StudentRole,
    failure: TestFailure,
    run: RunTree,
    notes: Vec<StepNote>,
}

/// One line of a step's plain-text report. Its `Display` output includes the label.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReportLine {
    /// The kind of line.
    pub kind: ReportLineKind,
    /// The line without its label.
    pub text: String,
}

/// The kind of a [`ReportLine`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReportLineKind {
    /// An event in the cluster.
    Event,
    /// A call of the student's code, and its return value.
    Student,
    /// Output that the student's code printed.
    Printed,
    /// The expected return value, if it differs from the actual one.
    Paper,
    /// An explanation of the student's mistake.
    Mistake,
}

impl ReportLineKind {
    /// Returns the label that prefixes this kind of line, or `None` for events.
    pub fn label(self) -> Option<&'static str> {
        match self {
            Self::Event => None,
            Self::Student => Some("Your code:"),
            Self::Printed => Some("Printed:"),
            Self::Paper => Some("The paper:"),
            Self::Mistake => Some("Mistake:"),
        }
    }
}

impl fmt::Display for ReportLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind.label() {
            Some(label) => write!(f, "{label:<10} {}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

impl StudentCounterexample {
    pub(super) fn new(role: StudentRole, failing: &ExecutedSchedule) -> Self {
        let failure = failing
            .failure
            .expect("only a failing run is a counterexample");
        let (run, notes) = replay_in_simulator(role, failing, failure);
        Self {
            role,
            failure,
            run,
            notes,
        }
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
        self.notes.len() as u32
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
        let has_mistake = |step: &u32| {
            self.calls_in_step(*step)
                .iter()
                .any(|call| call.mistake.is_some())
        };
        (1..=self.step_count()).filter(has_mistake)
    }

    /// Returns the calls of the student's code during `step`.
    pub fn calls_in_step(&self, step: u32) -> &[CallComparison] {
        self.step_note(step).map_or(&[], |note| &note.calls)
    }

    /// Returns the report for `step`, comparing actual and expected behavior. Step 0 has no lines.
    pub fn report_lines(&self, step: u32) -> Vec<ReportLine> {
        let Some(note) = self.step_note(step) else {
            return Vec::new();
        };
        let mut lines = vec![ReportLine {
            kind: ReportLineKind::Event,
            text: note.event.clone(),
        }];
        lines.extend(note.calls.iter().flat_map(report_lines_for_call));
        lines
    }

    /// Returns `true` if `process` is one of the student's acceptors. The tester never looks inside
    /// those, so their fields in [`Self::run_tree`] are only what `p1a` and `p2a` last returned.
    pub fn is_student_acceptor(&self, process: ProcessId) -> bool {
        self.role == StudentRole::Acceptor && matches!(process, ProcessId::Acceptor(_))
    }

    fn step_note(&self, step: u32) -> Option<&StepNote> {
        self.notes.get(step.checked_sub(1)? as usize)
    }
}

fn report_lines_for_call(comparison: &CallComparison) -> Vec<ReportLine> {
    let CallComparison {
        call,
        returned,
        expected,
        remark,
        trace,
        mistake,
    } = comparison;
    let mut lines = Vec::new();
    let mut add = |kind, text| lines.push(ReportLine { kind, text });
    let line = trace
        .line
        .map_or(String::new(), |line| format!(" on line {line}"));
    add(
        ReportLineKind::Student,
        format!("{call} returns {returned}{line}"),
    );
    for printed in trace.printed.lines() {
        add(ReportLineKind::Printed, escape_unprintable(printed));
    }
    if returned != expected {
        let remark = remark.map_or(String::new(), |remark| format!("; {remark}"));
        add(
            ReportLineKind::Paper,
            format!("{call} returns {expected}{remark}"),
        );
    }
    if let Some(mistake) = mistake {
        add(ReportLineKind::Mistake, mistake.clone());
    }
    lines
}

impl fmt::Display for StudentCounterexample {
    /// Writes the title, every step and the conclusion.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}\n", self.title())?;
        for step in 1..=self.step_count() {
            for line in self.report_lines(step) {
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
