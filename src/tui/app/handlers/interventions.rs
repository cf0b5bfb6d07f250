//! The app commands that change the course of a run: deliveries, faults and takeovers.
//!
//! In a lesson, these commands act on an [experiment](crate::tui::app::Session) with a copy of the
//! page's run. The exception is an open task, where a move either changes the page's own run or is
//! refused.

use std::collections::BTreeSet;

use super::advice::recommend_counterexample_after;
use crate::engine::protocol::{Ballot, LeaderId};
use crate::engine::sim::{Action, Envelope, Machine, pick_rival, plan_preemption};
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::InputError;
use crate::tui::app::input::targeted_commands::{
    first_unused_round, is_duel_on, isolation_action, leader_on, plan_duel_toggle,
    plan_rival_commands,
};
use crate::tui::app::plan::Plan;
use crate::tui::app::session::free_play::{FreePlay, options};
use crate::tui::app::workspace::Workspace;
use crate::tui::scene::displayed_messages;

/// Delivers the message that the user has picked.
pub(crate) fn deliver(workspace: &mut Workspace, envelope: Envelope) -> Result<(), InputError> {
    let session = workspace.session_mut()?;
    let delivery = Action::Deliver(envelope);
    if session.has_open_task() {
        return session.apply_in_task(vec![delivery]);
    }
    workspace.change_run_or_fork(|play| {
        play.pause();
        play.take_step(&delivery)
    })?;
    workspace.session_mut()?.set_choosing_messages_by_hand(true);
    Ok(())
}

/// Responds to a number key on a lesson's page by opening an experiment with numbered messages.
/// Nothing is delivered yet: the page showed no numbers, so the user can't have meant a message.
pub(crate) fn show_digits(workspace: &mut Workspace) -> UpdateResult {
    workspace.change_run_or_fork(|play| {
        let world = play.run().world();
        if displayed_messages(play.run(), play.view()).all(|envelope| world.is_held(envelope)) {
            return Err(InputError::NothingToDeliver);
        }
        play.reveal_digits();
        Ok(())
    })?;
    workspace.session_mut()?.set_choosing_messages_by_hand(true);
    Ok(FollowUp::notice(
        "This is an experiment. Press a number to deliver its message, or <kbd>q</kbd> to return.",
    ))
}

/// Applies `actions` to the open task, the sandbox or an experiment.
pub(crate) fn apply(workspace: &mut Workspace, actions: Vec<Action>) -> UpdateResult {
    let session = workspace.session_mut()?;
    if session.has_open_task() {
        session.apply_in_task(actions)?;
        return Ok(FollowUp::Nothing);
    }
    recommend_counterexample_after(workspace, |workspace| {
        if actions.iter().any(is_leader_crash) {
            workspace.change_run_with_rival(|play| apply_at_once(play, actions))
        } else {
            workspace.change_run_or_fork(|play| apply_at_once(play, actions))
        }
    })
}

fn apply_at_once(play: &mut FreePlay, actions: Vec<Action>) -> UpdateResult {
    play.apply_plan(&Plan::immediate(actions))?;
    Ok(FollowUp::Nothing)
}

fn is_leader_crash(action: &Action) -> bool {
    matches!(*action, Action::Crash(machine) if leader_on(machine).is_ok())
}

/// Lets a rival take over from `leader`. Takes the first step of the takeover, and queues the rest.
/// In timed mode, only starts the rival's election, because the clock picks the steps that follow.
pub(crate) fn preempt(play: &mut FreePlay, leader: LeaderId) -> UpdateResult {
    let world = play.run().world();
    let steps = plan_preemption(world, leader)?;
    if steps.is_empty() {
        return Err(InputError::AlreadyPreempted);
    }
    let takeover = if play.is_timed() {
        let ballot =
            Ballot { seqnum: first_unused_round(world), leader: pick_rival(world, leader)? };
        Plan::immediate(vec![Action::StartElectionWith(ballot)])
    } else {
        Plan::split_at(steps, 1)
    };
    play.apply_plan(&takeover)?;
    Ok(FollowUp::Nothing)
}

/// Gives two leaders different commands for one slot, and queues the second leader's takeover.
/// Returns a notice that says which leader has which command.
pub(crate) fn start_rival_commands(play: &mut FreePlay) -> UpdateResult {
    let rivals = plan_rival_commands(play.run())?;
    play.pause();
    play.apply_plan(&rivals.plan)?;

    let [first, second] = rivals.contenders;
    Ok(FollowUp::Notice(format!(
        "{} wants {} in slot {}, but {rival} wants {}. Press <kbd>Space</kbd> to watch {rival} \
         take over.",
        first.leader,
        play.view().command_name(first.command),
        rivals.slot,
        play.view().command_name(second.command),
        rival = second.leader,
    )))
}

/// Cuts `side` off from the rest of the cluster.
pub(crate) fn isolate(workspace: &mut Workspace, side: &BTreeSet<Machine>) -> UpdateResult {
    let session = workspace.session()?;
    if session.has_open_task() {
        let partition = isolation_action(session.run().world(), side)?;
        return apply(workspace, vec![partition]);
    }
    let cut_off = |play: &mut FreePlay| {
        let partition = isolation_action(play.run().world(), side)?;
        apply_at_once(play, vec![partition])
    };
    if side.iter().any(|&machine| leader_on(machine).is_ok()) {
        workspace.change_run_with_rival(cut_off)
    } else {
        workspace.change_run_or_fork(cut_off)
    }
}

pub(crate) fn toggle_duel(play: &mut FreePlay) -> UpdateResult {
    let was_on = is_duel_on(play.run());
    play.apply_plan(&plan_duel_toggle(play.run())?)?;
    if !was_on {
        return Ok(FollowUp::notice(
            "Two leaders compete for a slot. Press <kbd>Space</kbd> to watch, or <kbd>D</kbd> to \
             stop retrying.",
        ));
    }
    options::stop_retrying_at_once(play)?;
    // Don't say that the duel is over, because a short timeout can keep the leaders competing.
    Ok(FollowUp::notice("Preempted leaders no longer retry at once."))
}
