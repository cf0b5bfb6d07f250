//! Checks the assertions in a lesson page's `expect` list against the page's run.
//!
//! There are three forms: `A0.ballot_num: 0.1`, `slot 1.chosen: A` and `in flight: A0>L0 p1b`. In a
//! [timed simulation](super::format::TimedSpec), an assertion can also give a range for a
//! measurement, as in `elections: 0 to 2`.

use std::collections::BTreeSet;

use crate::engine::protocol::{CommandId, ProcessId, Slot};
use crate::engine::sim::{Measurement, Measurements, SetupError, State, World, process_fields};
use crate::engine::syntax::{ActionError, parse_action, suggestion_suffix};
use crate::engine::wording::comma_separated;

/// The reason an assertion is malformed or false.
#[derive(Debug, thiserror::Error)]
pub(super) enum AssertionError {
    #[error("`{0}` is not an assertion: expected one such as `A0.ballot_num: 0.1`")]
    Malformed(String),
    #[error("`{0}` is not a field: expected one such as `A0.ballot_num`")]
    InvalidField(String),
    #[error("`{0}` is not a process: expected one such as `A0`")]
    InvalidProcess(String),
    #[error("invalid slot `{0}`: expected a number")]
    InvalidSlot(String),
    #[error("`{0}` is not a number or a range: expected one such as `0` or `2.5 to 3`")]
    InvalidRange(String),
    #[error("`{0}` is not a measurement or a field{1}")]
    NoSuchMeasurement(String, String),
    #[error(transparent)]
    NoSuchProcess(SetupError),
    #[error("{process} has no field `{field}`{suggestion}")]
    NoSuchField { process: ProcessId, field: String, suggestion: String },
    #[error("expected {message} in flight: {cause}")]
    NotInFlight { message: String, cause: ActionError },
    #[error("expected {subject} to be {expected}, but it is {actual}")]
    Mismatch { subject: String, expected: String, actual: String },
}

/// Checks `assertion` against `state`.
pub(super) fn check_assertion(assertion: &str, state: &State) -> Result<(), AssertionError> {
    let Some((subject, expected)) = assertion.split_once(':') else {
        return Err(AssertionError::Malformed(assertion.to_owned()));
    };
    let (subject, expected) = (subject.trim(), expected.trim());
    if subject == "in flight" {
        return check_in_flight(expected, &state.world);
    }
    let actual = if let Some(slot) = subject.strip_prefix("slot ")
        && let Some(slot) = slot.strip_suffix(".chosen")
    {
        let number =
            slot.trim().parse().map_err(|_| AssertionError::InvalidSlot(slot.to_owned()))?;
        format_chosen_in_slot(Slot(number), state)
    } else {
        process_field_value(subject, &state.world)?
    };
    if normalize_notation(&actual) == normalize_notation(expected) {
        return Ok(());
    }
    Err(AssertionError::Mismatch {
        subject: subject.to_owned(),
        expected: expected.to_owned(),
        actual,
    })
}

/// Like [`check_assertion`], but `assertion` may also be about one of the `measurements`.
pub(super) fn check_timed_assertion(
    assertion: &str,
    measurements: &Measurements,
    state: &State,
) -> Result<(), AssertionError> {
    let (subject, expected) = assertion.split_once(':').unwrap_or((assertion, ""));
    let (subject, expected) = (subject.trim(), expected.trim());
    if subject.contains('.') || subject == "in flight" {
        return check_assertion(assertion, state);
    }
    let Some(Measurement { value: actual, .. }) = measurement_named_in(assertion, measurements)
    else {
        let names: Vec<_> = measurements
            .to_list()
            .iter()
            .map(|measurement| measurement.name.to_lowercase())
            .collect();
        let suggestion = suggestion_suffix(subject, names.iter().map(String::as_str));
        return Err(AssertionError::NoSuchMeasurement(subject.to_owned(), suggestion));
    };
    let (min, max) = expected.split_once(" to ").unwrap_or((expected, expected));
    let (Ok(min), Ok(max)) = (min.trim().parse::<f64>(), max.trim().parse()) else {
        return Err(AssertionError::InvalidRange(expected.to_owned()));
    };
    if actual.is_some_and(|actual| (min..=max).contains(&actual)) {
        return Ok(());
    }
    Err(AssertionError::Mismatch {
        subject: subject.to_owned(),
        expected: expected.to_owned(),
        actual: actual.map_or("undefined".to_owned(), |actual| format!("{actual:.1}")),
    })
}

/// Returns the measurement that `assertion` names, if any.
pub(super) fn measurement_named_in(
    assertion: &str,
    measurements: &Measurements,
) -> Option<Measurement> {
    let subject = assertion.split(':').next()?.trim();
    measurements
        .to_list()
        .into_iter()
        .find(|measurement| measurement.name.eq_ignore_ascii_case(subject))
}

fn check_in_flight(message: &str, world: &World) -> Result<(), AssertionError> {
    // Check by parsing a `deliver` action. That succeeds only if exactly one message in flight
    // matches.
    match parse_action(&format!("deliver {message}"), world) {
        Ok(_) => Ok(()),
        Err(cause) => Err(AssertionError::NotInFlight { message: message.to_owned(), cause }),
    }
}

/// Returns the names of the commands that are chosen for `slot`, or the word `nothing`.
pub(super) fn format_chosen_in_slot(slot: Slot, state: &State) -> String {
    let chosen = state.history().chosen_commands_in_slot(slot);
    let commands: BTreeSet<CommandId> = chosen.map(|(command, _)| command).collect();
    if commands.is_empty() {
        return "nothing".to_owned();
    }
    comma_separated(commands)
}

/// Returns the value of a field such as `A0.ballot_num`.
fn process_field_value(subject: &str, world: &World) -> Result<String, AssertionError> {
    let Some((process, field)) = subject.split_once('.') else {
        return Err(AssertionError::InvalidField(subject.to_owned()));
    };
    let Ok(process) = process.parse::<ProcessId>() else {
        return Err(AssertionError::InvalidProcess(process.to_owned()));
    };
    world.check_exists(process).map_err(AssertionError::NoSuchProcess)?;
    let fields = process_fields(world, process);
    if let Some((_, value)) = fields.iter().find(|(known, _)| known.name() == field) {
        return Ok(value.to_string());
    }
    Err(AssertionError::NoSuchField {
        process,
        field: field.to_owned(),
        suggestion: suggestion_suffix(field, fields.iter().map(|(known, _)| known.name())),
    })
}

/// Removes differences in brackets and spacing, so that `⟨0.1,1,A⟩` equals `(0.1, 1, A)`.
fn normalize_notation(text: &str) -> String {
    text.replace('⟨', "(").replace('⟩', ")").replace(char::is_whitespace, "")
}
