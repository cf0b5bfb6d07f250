//! The lines in which a counterexample reports a step.

use std::fmt;

use crate::syntax::escape_unprintable;

use super::program::CallTrace;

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

/// Reports a call of the student's code. `mistake` says why `returned` is wrong, if it is.
pub(super) fn report_call(
    call: &str,
    returned: &str,
    expected: &str,
    trace: &CallTrace,
    mistake: Option<String>,
) -> Vec<ReportLine> {
    use ReportLineKind::{Mistake, Paper, Printed, Student};

    let location = trace.line.map(|line| format!(" on line {line}"));
    let location = location.unwrap_or_default();
    let mut lines = vec![(Student, format!("{call} returns {returned}{location}"))];
    lines.extend((trace.printed.lines()).map(|text| (Printed, escape_unprintable(text))));
    if returned != expected {
        lines.push((Paper, format!("{call} returns {expected}")));
    }
    lines.extend(mistake.map(|text| (Mistake, text)));
    let lines = lines.into_iter();
    lines
        .map(|(kind, text)| ReportLine { kind, text })
        .collect()
}
