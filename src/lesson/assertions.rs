//! The assertions in a page's `expect` list.
//!
//! There are three forms: `A0.ballot_num: 0.1`, `slot 1.chosen: A` and `in flight: A0>L0 p1b`.

use std::collections::BTreeSet;

use crate::protocol::{CommandId, ProcessId, Slot};
use crate::sim::format::comma_separated;
use crate::sim::{SetupError, World, process_fields};
use crate::syntax::{ActionError, parse_action, suggestion_suffix};
use crate::timeline::RunTree;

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
    #[error(transparent)]
    NoSuchProcess(SetupError),
    #[error("{process} has no field `{field}`{suggestion}")]
    NoSuchField {
        process: ProcessId,
        field: String,
        suggestion: String,
    },
    #[error("expected {message} in flight: {cause}")]
    NotInFlight { message: String, cause: ActionError },
    #[error("expected {subject} to be {expected}, but it is {actual}")]
    Mismatch {
        subject: String,
        expected: String,
        actual: String,
    },
}

/// Checks `assertion` against the current state of `run`.
pub(super) fn check_assertion(assertion: &str, run: &RunTree) -> Result<(), AssertionError> {
    let Some((subject, expected)) = assertion.split_once(':') else {
        return Err(AssertionError::Malformed(assertion.to_owned()));
    };
    let (subject, expected) = (subject.trim(), expected.trim());
    if subject == "in flight" {
        return check_in_flight(expected, run.world());
    }
    let actual = if let Some(slot) = subject.strip_prefix("slot ")
        && let Some(slot) = slot.strip_suffix(".chosen")
    {
        format_chosen_in_slot(slot, run)?
    } else {
        process_field_value(subject, run.world())?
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

fn check_in_flight(message: &str, world: &World) -> Result<(), AssertionError> {
    // Parsing a delivery succeeds exactly if it identifies a message in flight.
    match parse_action(&format!("deliver {message}"), world) {
        Ok(_) => Ok(()),
        Err(cause) => Err(AssertionError::NotInFlight {
            message: message.to_owned(),
            cause,
        }),
    }
}

/// Returns the commands chosen for `slot`, or `nothing`.
fn format_chosen_in_slot(slot: &str, run: &RunTree) -> Result<String, AssertionError> {
    let Ok(number) = slot.trim().parse() else {
        return Err(AssertionError::InvalidSlot(slot.to_owned()));
    };
    let chosen = run.history().chosen_commands_in_slot(Slot(number));
    let commands: BTreeSet<CommandId> = chosen.map(|(command, _)| command).collect();
    if commands.is_empty() {
        return Ok("nothing".to_owned());
    }
    Ok(comma_separated(commands))
}

/// Returns the value of a field such as `A0.ballot_num`.
fn process_field_value(subject: &str, world: &World) -> Result<String, AssertionError> {
    let Some((process, field)) = subject.split_once('.') else {
        return Err(AssertionError::InvalidField(subject.to_owned()));
    };
    let Ok(process) = process.parse::<ProcessId>() else {
        return Err(AssertionError::InvalidProcess(process.to_owned()));
    };
    world
        .check_exists(process)
        .map_err(AssertionError::NoSuchProcess)?;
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
    text.replace('⟨', "(")
        .replace('⟩', ")")
        .replace(char::is_whitespace, "")
}
