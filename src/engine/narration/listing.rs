//! The building blocks of the pseudocode. A *listing* is a piece of pseudocode, such as the
//! handlers of one role. A *trace* lists the lines that a step ran. It annotates some lines with
//! the values that they used.

use std::cmp::Ordering;
use std::{fmt, ptr};

use super::phrases::format_ballot_num;
use super::view_options::ViewOptions;
use crate::engine::protocol::{
    Ballot, CommandId, ProtocolContext, ProtocolOptions, QuorumTally, Slot,
};
use crate::engine::sim::Step;

/// The pseudocode of one role or timer.
#[derive(Debug)]
pub struct Listing {
    /// The listing's heading on the page of all pseudocode, or `None` if that page omits it.
    pub title: Option<&'static str>,
    /// The lines, indented by two spaces per level.
    pub lines: &'static [&'static CodeLine],
}

/// A line of pseudocode.
#[derive(Debug)]
pub struct CodeLine {
    pub(super) text: &'static str,
    /// A test on the protocol options, and the text to show instead of `text` if the test passes.
    pub(super) variant: Option<(OptionsPredicate, &'static str)>,
    pub(super) is_header: bool,
}

type OptionsPredicate = fn(&ProtocolOptions) -> bool;

impl CodeLine {
    /// Returns the text of the line in the protocol variant that `options` selects.
    pub fn text(&self, options: &ProtocolOptions) -> &'static str {
        match self.variant {
            Some((applies, text)) if applies(options) => text,
            _ => self.text,
        }
    }

    /// Returns the text by which lessons refer to the line: the default text, without indentation.
    pub fn name(&self) -> &'static str {
        self.text.trim_start()
    }

    pub(super) const fn with_text_if(
        mut self,
        applies: OptionsPredicate,
        text: &'static str,
    ) -> Self {
        self.variant = Some((applies, text));
        self
    }
}

/// Creates a line for the body of a handler.
pub(super) const fn line(text: &'static str) -> CodeLine {
    CodeLine { text, variant: None, is_header: false }
}

/// Creates a line that opens a handler or function.
pub(super) const fn header(text: &'static str) -> CodeLine {
    CodeLine { is_header: true, ..line(text) }
}

/// Defines a [`Listing`], and a static for each of its lines so that a trace can refer to them.
macro_rules! listing {
    ($listing:ident, $title:expr, $($name:ident = $line:expr),* $(,)?) => {
        $(static $name: $crate::engine::narration::listing::CodeLine = $line;)*
        pub(crate) static $listing: $crate::engine::narration::listing::Listing = $crate::engine::narration::listing::Listing {
            title: $title,
            lines: &[$(&$name),*],
        };
    };
}
pub(super) use listing;

/// The values that an executed line compared or assigned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ValueAnnotation {
    /// The values as text. A comparison shows what is true: if the test `b' = b` fails, this
    /// might be `0.1 ≠ 0.0`.
    pub values: String,
    /// Whether the line's condition held, or `None` if the values are not a condition.
    pub holds: Option<bool>,
}

impl fmt::Display for ValueAnnotation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let holds = match self.holds {
            Some(true) => "yes: ",
            Some(false) => "no: ",
            None => "",
        };
        write!(f, "{holds}{}", self.values)
    }
}

/// The operator with which a line of pseudocode compares two ballots.
#[derive(Clone, Copy)]
pub(super) enum BallotOperator {
    Equal,
    Greater,
    AtLeast,
}

/// The lines executed in one step.
///
/// Each condition is evaluated as the listing states it, on the process's real values. If a bug
/// bypasses a condition, the trace therefore shows a false condition whose body ran.
#[derive(Clone)]
pub(super) struct PseudocodeTrace<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) step: &'a Step,
    pub(super) context: &'a ProtocolContext,
    executions: Vec<(&'static CodeLine, Option<ValueAnnotation>)>,
}

impl<'a> PseudocodeTrace<'a> {
    pub(super) fn new(view: &'a ViewOptions, step: &'a Step) -> Self {
        Self { view, step, context: step.before.world.context(), executions: Vec::new() }
    }

    /// Returns the acceptor's ballot in the delivered `p1b` or `p2b`, which the listings call `b'`.
    pub(super) fn ballot_num_in_reply(&self) -> Option<Ballot> {
        let (_, ballot) = self.step.acceptor_reply()?;
        ballot
    }

    /// Annotates the lines on which this trace differs from `correct`, the bug-free trace of the
    /// same step. Without these notes, a bug that only skips a line or changes a value would go
    /// unnoticed.
    pub(super) fn annotate_differences_from(&mut self, correct: &PseudocodeTrace<'_>) {
        let mut notes = Vec::new();
        for (line, annotation) in &correct.executions {
            if self.first_execution_index(line).is_none() {
                notes.push((*line, "the bug skips this line".to_owned()));
            } else if let Some(annotation) = annotation
                && !self.distinct_annotations(line).contains(annotation)
            {
                notes.push((*line, format!("without the bug, {annotation}")));
            }
        }
        for (line, note) in notes {
            self.record_with_values(line, note);
        }
    }

    /// Records `lines`, which have no values to show.
    pub(super) fn record_lines(&mut self, lines: &[&'static CodeLine]) {
        self.executions.extend(lines.iter().map(|&line| (line, None)));
    }

    /// Records `line` with the `values` that it used.
    pub(super) fn record_with_values(&mut self, line: &'static CodeLine, values: String) {
        let annotation = ValueAnnotation { values, holds: None };
        self.executions.push((line, Some(annotation)));
    }

    /// Records `line` with the `values` of its condition.
    pub(super) fn record_condition(
        &mut self,
        line: &'static CodeLine,
        holds: bool,
        values: String,
    ) {
        let annotation = ValueAnnotation { values, holds: Some(holds) };
        self.executions.push((line, Some(annotation)));
    }

    /// Records `line`, whose condition compares two ballots.
    pub(super) fn record_ballot_comparison(
        &mut self,
        line: &'static CodeLine,
        left: impl Into<Option<Ballot>>,
        operator: BallotOperator,
        right: impl Into<Option<Ballot>>,
    ) {
        let (left, right) = (left.into(), right.into());
        let holds = match operator {
            BallotOperator::Equal => left == right,
            BallotOperator::Greater => left > right,
            BallotOperator::AtLeast => left >= right,
        };
        let symbol = match (operator, holds) {
            (BallotOperator::Equal, false) => '≠',
            _ => order_symbol(left.cmp(&right)),
        };
        let [left, right] = [left, right].map(format_ballot_num);
        self.record_condition(line, holds, format!("{left} {symbol} {right}"));
    }

    /// Records `line`, whose condition is that the slot `left` is above the slot `right`.
    pub(super) fn record_slot_comparison(
        &mut self,
        line: &'static CodeLine,
        left: Slot,
        right: Slot,
    ) {
        let symbol = order_symbol(left.cmp(&right));
        self.record_condition(line, left > right, format!("{left} {symbol} {right}"));
    }

    /// Records `line`, whose condition is `|waitfor| < n/2`, or `n - |waitfor| >= quorum` if the
    /// quorum is not a majority.
    pub(super) fn record_quorum_condition(&mut self, line: &'static CodeLine, quorum: QuorumTally) {
        let (waitfor, members) = (quorum.waitfor().count(), quorum.members().count());
        let is_default_text = line.text(&self.context.options) == line.text;
        let values = if is_default_text && quorum.needs_bare_majority() {
            format!("{waitfor} {} {members}/2", order_symbol((2 * waitfor).cmp(&members)))
        } else {
            let symbol = order_symbol(quorum.replies().count().cmp(&quorum.size()));
            format!("{members} - {waitfor} {symbol} {}", quorum.size())
        };
        self.record_condition(line, quorum.is_reached(), values);
    }

    /// Returns `slot 1: A` or `slot 1: none`.
    pub(super) fn format_slot_entry(&self, slot: Slot, command: Option<CommandId>) -> String {
        match command {
            Some(command) => format!("slot {slot}: {}", self.view.command_name(command)),
            None => format!("slot {slot}: none"),
        }
    }

    /// Returns how many lines ran before the first execution of `line`, or `None` if `line` never
    /// ran.
    pub(super) fn first_execution_index(&self, line: &CodeLine) -> Option<usize> {
        self.executions.iter().position(|&(executed, _)| ptr::eq(executed, line))
    }

    pub(super) fn distinct_annotations(&self, line: &CodeLine) -> Vec<ValueAnnotation> {
        let mut distinct = Vec::new();
        for (executed, annotation) in &self.executions {
            if let Some(annotation) = annotation
                && ptr::eq(*executed, line)
                && !distinct.contains(annotation)
            {
                distinct.push(annotation.clone());
            }
        }
        distinct
    }
}

const fn order_symbol(order: Ordering) -> char {
    match order {
        Ordering::Less => '<',
        Ordering::Equal => '=',
        Ordering::Greater => '>',
    }
}
