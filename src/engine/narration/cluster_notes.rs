//! Notes on the cluster as a whole: what it is waiting for, a pending reconfiguration, outdated
//! leaders, a repeated proposal, an abandoned command, or a lagging replica or acceptor. The screen
//! shows them with the narration or in the boxes.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use super::description::first_fitting_narration;
use super::phrases::{MAX_LISTED, format_n_more, slot_list};
use super::view_options::ViewOptions;
use crate::engine::protocol::{
    AcceptorId, ClientBranch, CommandId, CommanderBranch, Configuration, HandlerBranch, Leader,
    LeaderBranch, LeaderId, Message, Op, PValue, Phase, ProcessId, QuorumTally, Replica, Slot,
};
use crate::engine::sim::{
    Action, AwaitedReply, Envelope, ProcessField, State, Step, WaitCause, WaitForReply, World,
};
use crate::engine::wording::{format_count, join_with_and};

/// Says what a process is waiting for: `L0 needs 1 more vote for slot 2, but A1 and A2 are down.`
pub(super) fn describe_wait(world: &World, wait: &WaitForReply) -> String {
    let need = format!("{} needs {}", wait.waiter, describe_awaited(world, wait));
    let obstacle = match &wait.cause {
        WaitCause::LateOrLost(_) => return format!("{need}."),
        WaitCause::AwaitingTakeoverBy(_) => "no leader takes over until a timeout".to_owned(),
        WaitCause::Reproposing(slots) => {
            format!("is still re-proposing {}", format_count(*slots, "old slot", "old slots"))
        }
        WaitCause::Unreachable(peers) => describe_unreachable(world, wait.waiter, peers),
        WaitCause::CommanderExited(leader) => format!("{leader}'s commander has given up on it"),
        WaitCause::AlreadyResponded(replica) => format!("{replica} responds only once"),
    };
    let is_garbage_collected =
        |slot| world.leaders().iter().any(|leader| slot < leader.state.gc_slot);
    if matches!(wait.awaited, AwaitedReply::Decision(slot) if is_garbage_collected(slot)) {
        return format!("{need}, but {obstacle}. The slot has been garbage collected.");
    }
    format!("{need}, but {obstacle}.")
}

fn describe_awaited(world: &World, wait: &WaitForReply) -> String {
    // Take the leader's id from the waiting process, and not from the awaited ballot. With the bug
    // `NoTiebreak`, every ballot has the id of `L0`.
    let leader = || world.leader_state(LeaderId(wait.waiter.index()));
    let format_missing = |quorum: QuorumTally, noun: &str| match (
        quorum.replies().count(),
        quorum.missing_reply_count().max(1),
    ) {
        (0, count) => format_count(count, noun, &format!("{noun}s")),
        (_, count) => format_n_more(count, noun),
    };
    match wait.awaited {
        AwaitedReply::Response(_) => "a response".to_owned(),
        AwaitedReply::Decision(slot) => format!("slot {slot}'s decision"),
        AwaitedReply::Promises(ballot) => {
            let scout = &leader().scouts[&ballot];
            format!(
                "{} for ballot {ballot}",
                format_missing(scout.quorum(world.context()), "promise")
            )
        }
        AwaitedReply::Votes(pvalue) => {
            let commander = &leader().commanders[&pvalue];
            format!(
                "{} for slot {}",
                format_missing(commander.quorum(world.context()), "vote"),
                pvalue.slot
            )
        }
    }
}

/// Says why `waiter` can't exchange messages with each of its `peers`:
/// `A0 is down and it can't hear from A1`.
pub(super) fn describe_unreachable(
    world: &World,
    waiter: ProcessId,
    peers: &[ProcessId],
) -> String {
    let mut by_fault: BTreeMap<_, Vec<ProcessId>> = BTreeMap::new();
    for &peer in peers {
        let [can_send, can_hear] =
            [(waiter, peer), (peer, waiter)].map(|(from, to)| world.is_link_intact(from, to));
        let links_if_up = world.is_up(peer).then_some([can_send, can_hear]);
        by_fault.entry(links_if_up).or_default().push(peer);
    }
    if by_fault.is_empty() {
        return "there is no node left to ask".to_owned();
    }
    join_with_and(by_fault.into_iter().map(|(links_if_up, peers)| {
        let names = match peers.len() {
            count if count > MAX_LISTED => format!("{} and {} others", peers[0], count - 1),
            _ => join_with_and(&peers),
        };
        match links_if_up {
            None if peers.len() == 1 => format!("{names} is down"),
            None => format!("{names} are down"),
            Some([false, false]) => format!("it is cut off from {names}"),
            Some([false, true]) => format!("its messages can't reach {names}"),
            Some([true, _]) => format!("it can't hear from {names}"),
        }
    }))
}

/// Says at which slot a pending reconfiguration will take effect, if there is one:
/// `Reconfiguration B takes effect at slot 7; the log is at slot 3.`
pub fn pending_configuration_note(view: &ViewOptions, world: &World) -> Option<String> {
    let (context, replica) = (world.context(), world.most_advanced_replica());
    if let Some(&Configuration::Installed { first_slot, command }) =
        world.current_and_upcoming_configurations().get(1)
    {
        let (name, slot_out) = (view.command_name(command), replica.slot_out);
        return Some(format!(
            "Reconfiguration {name} takes effect at slot {first_slot}; the log is at slot {slot_out}."
        ));
    }
    let is_new_reconfiguration = |(_, command): &(&Slot, &CommandId)| {
        context.reconfiguration_acceptors(**command).is_some()
            && !replica.results.contains_key(*command)
    };
    let (&slot, &command) = replica.proposals.iter().find(is_new_reconfiguration)?;
    let (name, first_slot) =
        (view.command_name(command), slot.plus(context.reconfiguration_delay()));
    Some(format!(
        "If reconfiguration {name} gets slot {slot}, it takes effect at slot {first_slot}."
    ))
}

/// Returns the running leaders that are still active although a quorum has adopted a higher ballot.
///
/// The result is empty if the quorums don't intersect, since two leaders can then both be in
/// charge.
pub fn outdated_leaders(world: &World) -> impl Iterator<Item = &Leader> {
    let is_outdated = |leader: &&Leader| {
        let has_adopted_higher = |id| world.promised_ballot(id) > Some(leader.ballot_num);
        let tally = world.current_quorum(Phase::One).with_replies_where(has_adopted_higher);
        leader.active && tally.is_reached() && world.context().quorums_intersect()
    };
    world.leaders().iter().filter(|node| node.up).map(|node| &*node.state).filter(is_outdated)
}

/// Returns `true` if the cluster has moved on without `acceptor` because messages are delayed.
///
/// At least two requests that would be news to the acceptor must be deliverable, and their leaders
/// must have completed those phases without it. One such request is normal, because a leader waits
/// only for a quorum.
pub fn is_acceptor_lagging(state: &State, acceptor: AcceptorId) -> bool {
    let (world, history) = (&state.world, state.history());
    let promised = world.promised_ballot(acceptor);
    let is_late = |request: &&Envelope| match request.message {
        Message::P1a { ballot } => Some(ballot) > promised && history.has_ballot_won(ballot),
        Message::P2a { pvalue } => {
            Some(pvalue.ballot) >= promised
                && history.has_commander_decided(&pvalue)
                && !history.voters(&pvalue).contains(acceptor)
        }
        _ => false,
    };
    let leaders = world.cluster().leaders().map(ProcessId::from);
    let requests = leaders
        .filter(|&leader| world.can_send(leader, acceptor.into()))
        .flat_map(|leader| world.network().messages_on_link(leader, acceptor.into()));
    requests.filter(is_late).nth(1).is_some()
}

/// If `step` starts phase 2 for slots that are already chosen, explains why the leader does that.
///
/// Set `follows_other_slots` if an earlier sentence in the line names other slots. The note then
/// names the slots of its own commands, which would otherwise seem to belong to those other slots.
pub(crate) fn reproposal_note(
    view: &ViewOptions,
    step: &Step,
    follows_other_slots: bool,
) -> Option<String> {
    // Once a bug has had an effect, the leader may be proposing the chosen command only by luck.
    if step.after.monitor.has_deviated_from_correct_paxos() {
        return None;
    }
    let history = step.after.history();
    let spawned = step.handler_branches().filter_map(|branch| match branch {
        HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) => Some(*pvalue),
        _ => None,
    });
    let is_known_to_a_replica =
        |pvalue: &PValue| step.after.world.is_decided_at_a_replica(pvalue.slot);
    let repeated = spawned.filter(|pvalue| history.is_reproposal(*pvalue));
    // Prefer the slots whose decisions no replica knows.
    let group = repeated.min_set_by_key(is_known_to_a_replica);
    let first = group.first()?;
    let leader = first.ballot.leader;
    let verb_and_pronoun = |count| if count == 1 { ("is", "it") } else { ("are", "them") };
    let mut slots = slot_list(group.iter().map(|pvalue| pvalue.slot));
    if is_known_to_a_replica(first) {
        slots[..1].make_ascii_uppercase();
        let (verb, pronoun) = verb_and_pronoun(group.len());
        return Some(format!(
            "{slots} {verb} decided already, but {leader} repeats phase 2 for {pronoun}."
        ));
    }
    let commands = group.iter().map(|pvalue| pvalue.command).unique().collect_vec();
    let (verb, pronoun) = verb_and_pronoun(commands.len());
    let mut chosen = format!("{} {verb} chosen", view.command_list(commands.into_iter()));
    if follows_other_slots {
        chosen += &format!(" for {slots}");
    }
    Some(first_fitting_narration(["knows that yet", "knows yet"].map(|knows| {
        format!("{chosen}, but no replica {knows}. {leader} proposes {pronoun} again.")
    })))
}

/// Returns a note if a command was handed straight to a leader, as on some slides, and was never
/// chosen. No replica knows that command, so none proposes it again. The note is meant for a run
/// that has no next step.
pub(crate) fn abandoned_command_note<'a>(
    view: &ViewOptions,
    state: &State,
    steps_newest_first: impl Iterator<Item = &'a Step>,
) -> Option<String> {
    let (context, history) = (state.world.context(), state.history());
    // Say nothing about an incorrect protocol, in which a replica might not retry either.
    if context.options.has_bug_or_unsafe_storage() {
        return None;
    }
    let steps: Vec<&Step> = steps_newest_first.collect();
    let branches = steps.iter().flat_map(|step| step.handler_branches());
    let requested = branches.filter_map(|branch| match branch {
        HandlerBranch::Client(ClientBranch::Request { command }) => Some(*command),
        _ => None,
    });
    let chosen = history.used_slots().flat_map(|slot| history.chosen_commands_in_slot(slot));
    let requested_or_chosen: BTreeSet<_> =
        requested.chain(chosen.map(|(command, _)| command)).collect();
    // Don't mention a command that has only been in a hidden `proposals` field, and never in a p2a.
    let was_visible = |&(leader, slot, command): &(LeaderId, Slot, CommandId)| {
        view.shows_field(leader.into(), ProcessField::Proposals)
            || history.proposals_in_slot(slot).any(|pvalue| pvalue.command == command)
    };
    // Don't mention a no-op, which a leader proposes on its own behalf to fill a gap.
    let is_noop = |id| context.command(id).is_some_and(|command| command.op == Op::Noop);
    let is_abandoned = |command| !requested_or_chosen.contains(&command) && !is_noop(command);
    let mut proposals = steps.into_iter().filter_map(stored_direct_proposal).filter(was_visible);
    let (leader, _, command) = proposals.find(|&(.., command)| is_abandoned(command))?;
    let name = view.command_name(command);
    Some(format!(
        "A replica would retry command {name}, but this run gave it straight to {leader}."
    ))
}

/// If `step` hands a command straight to a leader, returns the leader and the proposal that it
/// stores. Returns `None` if the leader ignores the command.
fn stored_direct_proposal(step: &Step) -> Option<(LeaderId, Slot, CommandId)> {
    let Action::Propose(proposal) = &step.action else {
        return None;
    };
    step.handler_branches().find_map(|branch| match *branch {
        HandlerBranch::Leader(LeaderBranch::ProposeNew { slot, command }) => {
            Some((proposal.leader, slot, command))
        }
        _ => None,
    })
}

/// Returns a note if a running replica lacks a decision and is cut off from the current leader. The
/// note is meant for a run that has no next step.
pub(crate) fn missed_decision_note(world: &World) -> Option<String> {
    let leader = world.current_leader()?.id;
    let replica = replicas_that_lack_a_decision(world)
        .find(|replica| !world.can_exchange_messages(leader, replica.id))?;
    Some(format!("{} missed slot {}, and is cut off from {leader}.", replica.id, replica.slot_out))
}

/// Returns a note if a running replica has missed a decision and can't detect the gap until a later
/// decision arrives.
pub(crate) fn lagging_replica_note(world: &World) -> Option<String> {
    let lagging = lagging_replica(world)?;
    Some(format!(
        "{} missed slot {}'s decision, and will notice when a later one arrives.",
        lagging.id, lagging.slot_out
    ))
}

/// Returns a replica that has missed a decision without noticing, and that the current leader can
/// reach. Returns `None` while any message is deliverable.
pub(crate) fn lagging_replica(world: &World) -> Option<&Replica> {
    if world.deliverable_messages().next().is_some() {
        return None;
    }
    let leader = world.current_leader()?.id;
    let is_reachable_and_idle = |id: ProcessId| {
        let has_incoming_message = world.network().all_copies().any(|envelope| envelope.to == id);
        world.can_exchange_messages(leader, id) && !has_incoming_message
    };
    replicas_that_lack_a_decision(world)
        .filter(|replica| !replica.awaits_decision())
        .find(|replica| is_reachable_and_idle(replica.id.into()))
}

/// Returns the running replicas that are missing the decision for their `slot_out`. Only slots that
/// another replica has already performed count.
fn replicas_that_lack_a_decision(world: &World) -> impl Iterator<Item = &Replica> {
    let highest_slot_out = world.most_advanced_replica().slot_out;
    let running = world.replicas().iter().filter(|node| node.up).map(|node| &*node.state);
    // A replica that has lost `slot_out` in a crash is behind, but may still have the decision.
    running.filter(move |replica| {
        replica.slot_out < highest_slot_out && !replica.decisions.contains_key(&replica.slot_out)
    })
}
