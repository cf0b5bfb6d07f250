//! Writes a simulated run as an event log, in the format that `check-log` reads.

use std::sync::Arc;

use super::event::{
    LogBallot, LogCluster, LogEvent, LogPValue, LogPromise, PValueEvent, SlotEvent,
};
use crate::engine::protocol::{
    AcceptorBranch, Ballot, CommandId, HandlerBranch, Message, PValue, Phase, ProcessId,
    ReplicaBranch, Slot,
};
use crate::engine::sim::{ActionClass, Envelope, Event, Step, World};
use crate::engine::timeline::RunTree;

/// The error returned for a run that the log format can't express.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "can't export this run as a log: it includes a reconfiguration, and the log format \
     assumes a fixed set of acceptors"
)]
pub struct UnsupportedReconfiguration;

/// Returns the log of `run` from its start to its current step.
///
/// Commands are written as their names, which are unique per request.
///
/// # Errors
///
/// Fails if a reconfiguration has been requested.
pub fn export_log(run: &RunTree) -> Result<String, UnsupportedReconfiguration> {
    if run.world().context().has_reconfiguration_request() {
        return Err(UnsupportedReconfiguration);
    }
    let steps = run.steps_to_node(run.current_node_id());
    let cluster = LogEvent::Cluster(to_log_cluster(run.world()));
    let events = steps.into_iter().flat_map(step_events);
    Ok(std::iter::once(cluster).chain(events).map(|event| format!("{event}\n")).collect())
}

/// Describes the cluster, leaving out the fields that have their default values.
fn to_log_cluster(world: &World) -> LogCluster {
    let context = world.context();
    let acceptors: Vec<String> =
        world.current_acceptors().iter().map(|id| id.to_string()).collect();
    let quorum = |phase| {
        let quorum = world.current_quorum(phase);
        (!quorum.needs_bare_majority()).then_some(quorum.size())
    };
    LogCluster {
        acceptors,
        first_slot: Some(context.options.first_slot.0.into()).filter(|slot| *slot != 1),
        phase1_quorum: quorum(Phase::One),
        phase2_quorum: quorum(Phase::Two),
    }
}

fn step_events(step: &Step) -> Vec<LogEvent> {
    let mut events = replica_restart_events(step);
    events.extend(step.events.iter().filter_map(|event| match event {
        Event::Sent(envelope) | Event::Lost(envelope) => event_for_sent_message(envelope),
        Event::Executed { process, branch } => event_for_handler_branch(*process, branch),
    }));
    // A broadcast is logged once.
    events.dedup();
    events
}

fn replica_restart_events(step: &Step) -> Vec<LogEvent> {
    let ActionClass::Restart(machine) = step.action.class() else {
        return Vec::new();
    };
    step.after
        .world
        .replicas()
        .iter()
        .map(|node| &node.state)
        .filter(|replica| machine.hosts(replica.id.into()))
        .map(|replica| LogEvent::Resume {
            node: replica.id.to_string(),
            slot: replica.slot_out.0.into(),
        })
        .collect()
}

/// Returns the event that `process` logs when its message handler takes `branch`, if any.
fn event_for_handler_branch(process: ProcessId, branch: &HandlerBranch) -> Option<LogEvent> {
    let node = process.to_string();
    Some(match branch {
        // Log the vote from the handler's branch rather than from the p2b. With an injected bug, an
        // acceptor may accept a pvalue but reply with another ballot.
        HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }) => {
            LogEvent::Vote(pvalue_event(node, pvalue))
        }
        HandlerBranch::Replica(ReplicaBranch::Perform { slot, command }) => {
            LogEvent::Apply(slot_event(node, *slot, *command))
        }
        _ => return None,
    })
}

/// Returns the event that the sender of `envelope` logs, if any.
fn event_for_sent_message(envelope: &Envelope) -> Option<LogEvent> {
    let node = envelope.from.to_string();
    Some(match &envelope.message {
        // A p1b is a promise only if it carries the ballot of the p1a that it replies to.
        Message::P1b { ballot_num, accepted, gc_slot, request }
            if *ballot_num == Some(*request) =>
        {
            LogEvent::Promise(LogPromise {
                node,
                ballot: to_log_ballot(*request),
                accepted: accepted.iter().map(to_log_pvalue).collect(),
                chosen: Vec::new(),
                from_slot: Some(gc_slot.0.into()).filter(|slot| *slot > 0),
            })
        }
        Message::P2a { pvalue } => LogEvent::Propose(pvalue_event(node, pvalue)),
        // A replica that forwards a decision has not decided anything.
        Message::Decision { slot, command } if matches!(envelope.from, ProcessId::Leader(_)) => {
            LogEvent::Decide(slot_event(node, *slot, *command))
        }
        _ => return None,
    })
}

fn pvalue_event(node: String, pvalue: &PValue) -> PValueEvent {
    let LogPValue(ballot, slot, command) = to_log_pvalue(pvalue);
    PValueEvent { node, ballot, slot, command }
}

fn slot_event(node: String, slot: Slot, command: CommandId) -> SlotEvent {
    SlotEvent { node, slot: slot.0.into(), command: command.to_string().into() }
}

fn to_log_ballot(ballot: Ballot) -> LogBallot {
    LogBallot(ballot.seqnum.into(), ballot.leader.0.into())
}

fn to_log_pvalue(pvalue: &PValue) -> LogPValue {
    let command = Arc::from(pvalue.command.to_string());
    LogPValue(to_log_ballot(pvalue.ballot), pvalue.slot.0.into(), command)
}
