//! What a lesson claims about a state: `A0.ballot_num: 0.1`, `slot 0.chosen: A`,
//! `in flight: A0>L0 p1b`.

use std::collections::BTreeSet;

use crate::protocol::{CommandId, ProcessId, Slot};
use crate::sim::{World, comma_separated, process_fields};
use crate::syntax::{parse_action, suggestion};
use crate::timeline::RunTree;

/// Judges one claim; what is wrong with it, in words.
pub(super) fn check_assertion(claim: &str, run: &RunTree) -> Result<(), String> {
    let Some((subject, wanted)) = claim.split_once(':') else {
        return Err(format!(
            "`{claim}` claims nothing: expected a line like `A0.ballot_num: 0.1`"
        ));
    };
    let subject = subject.trim();
    let wanted = wanted.trim();
    if subject == "in flight" {
        return match parse_action(&format!("deliver {wanted}"), run.world()) {
            Ok(_) => Ok(()),
            Err(error) => Err(format!("expected {wanted} in flight: {error}")),
        };
    }
    let actual = if let Some(slot) = subject.strip_prefix("slot ")
        && let Some(slot) = slot.strip_suffix(".chosen")
    {
        chosen_in_slot(slot, run)?
    } else {
        field_value(subject, run.world())?
    };
    if normalize(&actual) == normalize(wanted) {
        return Ok(());
    }
    Err(format!(
        "expected {subject} to be {wanted}, but it is {actual}"
    ))
}

/// What is chosen for this slot at the end of that run, as files write it.
fn chosen_in_slot(slot: &str, run: &RunTree) -> Result<String, String> {
    let Ok(number) = slot.trim().parse() else {
        return Err(format!("`{slot}` is no slot: expected a number"));
    };
    let chosen = run.history().chosen(Slot(number));
    let commands: BTreeSet<CommandId> = chosen.map(|(command, _)| command).collect();
    if commands.is_empty() {
        return Ok("nothing".to_owned());
    }
    Ok(comma_separated(commands))
}

/// The value of a field, `A0.ballot_num`.
fn field_value(subject: &str, world: &World) -> Result<String, String> {
    let Some((name, field)) = subject.split_once('.') else {
        return Err(format!(
            "`{subject}` names no field: expected one like `A0.ballot_num`"
        ));
    };
    let Ok(process) = name.parse::<ProcessId>() else {
        return Err(format!("`{name}` is no process: expected one like `A0`"));
    };
    world
        .check_exists(process)
        .map_err(|error| error.to_string())?;
    let all = process_fields(world, process);
    if let Some((_, value)) = all.iter().find(|(name, _)| *name == field) {
        return Ok(value.to_string());
    }
    let suggestion = suggestion(field, all.iter().map(|(name, _)| *name));
    Err(format!("{process} has no field `{field}`{suggestion}"))
}

/// The slides' brackets and spaces are free: `⟨0.1,0,A⟩` is `(0.1, 0, A)`.
fn normalize(text: &str) -> String {
    text.replace('⟨', "(")
        .replace('⟩', ")")
        .replace(char::is_whitespace, "")
}
