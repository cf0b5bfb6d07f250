//! How a run broke an invariant, in one sentence.

use crate::narration::ViewOptions;
use crate::protocol::{CommandId, Slot};
use crate::sim::format::sentence;
use crate::sim::{Invariant, State, Violation, World};

use super::phrases::join_with_and;

/// How the run broke an invariant: "Seat 1 is sold twice: R0 has Ann, R1 has Bob." Of the others
/// the engine says it.
pub fn describe_violation(view: &ViewOptions, state: &State, violation: &Violation) -> String {
    for slot in state.history().slots() {
        let two_commands = match violation.invariant {
            Invariant::SameDecisions => two_known(view, &state.world, slot),
            Invariant::OneCommandChosen => two_chosen(view, state, slot),
            _ => None,
        };
        if let Some(two_commands) = two_commands {
            return two_commands;
        }
    }
    sentence(&view.substitute_labels(&violation.description))
}

/// Two replicas know different commands for a slot.
fn two_known(view: &ViewOptions, world: &World, slot: Slot) -> Option<String> {
    let mut known = Vec::new();
    for replica in world.replicas() {
        if let Some(command) = replica.state.decisions.get(&slot) {
            known.push((replica.state.id, *command));
        }
    }
    let (first_replica, first) = *known.first()?;
    let (second_replica, second) = *known.iter().find(|(_, command)| *command != first)?;

    let what = match seat(view, world, slot, &[first, second]) {
        Some(seat) => format!("{seat} is sold twice"),
        None => format!("Slot {slot} has two commands"),
    };
    let first = view.command_name(first);
    let second = view.command_name(second);
    Some(format!(
        "{what}: {first_replica} has {first}, {second_replica} has {second}."
    ))
}

/// A majority accepted each of two commands for a slot, or two were decided.
fn two_chosen(view: &ViewOptions, state: &State, slot: Slot) -> Option<String> {
    let history = state.history();
    let chosen: Vec<CommandId> = history.chosen(slot).map(|(command, _)| command).collect();
    let is_chosen = chosen.len() > 1;
    let commands = if is_chosen {
        chosen
    } else {
        history.decided(slot).collect()
    };
    let count = match commands.len() {
        0 | 1 => return None,
        2 => "Two".to_owned(),
        more => more.to_string(),
    };
    let names = join_with_and(commands.iter().map(|command| view.command_name(*command)));
    Some(
        match (seat(view, &state.world, slot, &commands), is_chosen) {
            (Some(seat), true) => format!("{seat} is sold twice: {names} both got enough accepts."),
            (Some(seat), false) => format!("{seat} is sold twice: {names} are both decided."),
            (None, true) => format!("{count} commands are chosen for slot {slot}: {names}."),
            (None, false) => format!("{count} commands are decided for slot {slot}: {names}."),
        },
    )
}

/// `Seat 1`, if the commands are people who want the first slot.
fn seat(view: &ViewOptions, world: &World, slot: Slot, commands: &[CommandId]) -> Option<String> {
    let is_first = slot == world.context().config.first_slot;
    if !is_first || !view.is_plain_english() {
        return None;
    }
    let is_person = |command: &CommandId| usize::from(command.0) < view.command_labels.len();
    if !commands.iter().all(is_person) {
        return None;
    }
    Some(format!("Seat {slot}"))
}
