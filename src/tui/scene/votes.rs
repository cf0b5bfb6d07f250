//! Picks the slots to show in the header and in the vote grid, which is the table of what each
//! acceptor has accepted.

use itertools::chain;

use super::input::{SceneInput, ScreenKind};
use super::queries::last_step_if_reported;
use super::run_view::RunView;
use super::story::Story;
use crate::engine::narration::{HideableConcept, ReportTable, VoteGrid, slot_of_step};
use crate::engine::protocol::{MessageKind, ProcessId, Slot};
use crate::engine::sim::{Action, Envelope, ProcessField};
use crate::engine::wording::join_with_and;

/// Returns the vote grid, or `None` if nobody has voted yet or the screen hides the votes.
///
/// In a task, the grid shows the task's slot. In free play, it shows the `current_slot`. The grid
/// is shown even if that slot has no votes yet, as long as another slot does.
pub fn vote_grid(input: &SceneInput<'_>, current_slot: Option<Slot>) -> Option<VoteGrid> {
    let slot = match input.screen {
        ScreenKind::Page(frame) if frame.task_slot.is_none() => {
            return vote_grid_of_most_relevant_slot(input);
        }
        ScreenKind::Page(frame) | ScreenKind::Task { frame, .. } => frame.task_slot,
        ScreenKind::FreePlay(_) => current_slot,
    };
    let grid_with_votes =
        slots_by_relevance(input).find_map(|slot| nonempty_vote_grid(input, slot))?;
    slot.map_or(Some(grid_with_votes), |slot| RunView::new(input).vote_grid(slot))
}

/// Returns the table of reports, if the user is in free play and the last step has one.
pub(super) fn report_table(input: &SceneInput<'_>, story: &Story<'_>) -> Option<ReportTable> {
    if !story.mode.is_free_play() || story.step.is_none() {
        return None;
    }
    ReportTable::new(input.run.get_or_replay().past_steps_newest_first().map(|(_, step)| step))
}

/// Returns the grid of the most relevant slot, or `None` if that slot has no votes. There is no
/// fallback, because a grid for another slot would not match the lesson's text.
fn vote_grid_of_most_relevant_slot(input: &SceneInput<'_>) -> Option<VoteGrid> {
    nonempty_vote_grid(input, slots_by_relevance(input).next()?)
}

/// Returns the most relevant slot whose grid isn't empty, even if the view hides the voting.
pub(super) fn slot_with_votes(input: &SceneInput<'_>) -> Option<Slot> {
    let run_view = RunView::new(input);
    slots_by_relevance(input)
        .find(|&slot| run_view.vote_grid(slot).is_some_and(|grid| !grid.rows.is_empty()))
}

/// Returns the grid of `slot`, if it has a vote and the view shows voting or the proof.
fn nonempty_vote_grid(input: &SceneInput<'_>, slot: Slot) -> Option<VoteGrid> {
    let mut acceptors = input.run.world().cluster().acceptors();
    // A page that hides p2a is about phase 1, so it gets a grid only if the grid shows promises.
    let is_about_votes = !input.view.hidden_messages.contains(&MessageKind::P2a)
        || input.view.shows_concept(HideableConcept::PromisesInVoteGrid);
    let shows_voting = is_about_votes
        && acceptors.any(|id| input.view.shows_field(id.into(), ProcessField::Accepted));
    let votes = RunView::new(input).vote_grid(slot)?;
    let is_wanted = shows_voting || input.view.proof.is_some();
    (is_wanted && !votes.rows.is_empty()).then_some(votes)
}

/// Returns a headline such as `slot 1: A is chosen`. It names the task's slot if there is one, and
/// otherwise the most recently chosen slot.
///
/// Returns `None` if nothing is chosen in that slot, or if the view hides what is chosen.
pub(super) fn chosen_headline(input: &SceneInput<'_>) -> Option<String> {
    if !input.view.shows_concept(HideableConcept::Chosen) {
        return None;
    }
    let task_slot = match input.screen {
        ScreenKind::Page(frame) | ScreenKind::Task { frame, .. } => frame.task_slot,
        ScreenKind::FreePlay(_) => None,
    };
    let slot = task_slot
        .or_else(|| Some(input.run.get_or_replay().quorum_completing_votes().next()?.slot))?;
    let view = input.view.with_colored_command_names();
    let chosen = input.run.history().chosen_commands_in_slot(slot);
    let names: Vec<_> = chosen.map(|(command, _)| view.command_name(command)).collect();
    let verb = if names.len() > 1 { "are" } else { "is" };
    (!names.is_empty()).then(|| format!("slot {slot}: {} {verb} chosen", join_with_and(&names)))
}

/// Returns the slots that the vote grid could show, the most relevant first: the slot of the last
/// step's message, the slot of the next message, the newest slot, and the newest slot with a vote.
fn slots_by_relevance(input: &SceneInput<'_>) -> impl Iterator<Item = Slot> {
    let last_message = input.run.get_or_replay().last_action().and_then(Action::envelope);
    let message_slots = chain(last_message, input.next_message()).filter_map(slot_of);
    let history = input.run.history();
    chain!(message_slots, history.last_used_slot(), history.last_voted_slot())
}

/// Returns the slot that the last step is about. If that step has no slot, returns the slot that
/// the cluster works on next. Returns `None` if the screen reports no step.
pub(super) fn current_slot(input: &SceneInput<'_>) -> Option<Slot> {
    let step = last_step_if_reported(input)?;
    if let Some(slot) =
        slot_of_step(input.view, step).or_else(|| input.next_message().and_then(slot_of))
    {
        return Some(slot);
    }
    // A client's request has no slot yet. Use the receiving replica's `slot_in`, because the
    // replica will propose the request for that slot.
    let world = input.run.world();
    world.deliverable_messages().find_map(|envelope| match (envelope.message.kind(), envelope.to) {
        (MessageKind::Request, ProcessId::Replica(id)) => Some(world.replica(id)?.state.slot_in),
        _ => None,
    })
}

fn slot_of(envelope: &Envelope) -> Option<Slot> {
    envelope.message.slot()
}
