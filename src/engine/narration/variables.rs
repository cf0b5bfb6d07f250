//! What a debugger shows when a handler begins: its parameters, and the variables of its owner. The
//! names are those of the pseudocode.

use std::fmt;

use super::phrases::format_ballot_num;
use super::view_options::ViewOptions;
use crate::engine::protocol::{
    AcceptorSet, Ballot, CommanderBranch, Configuration, HandlerBranch, Leader, Message, PValue,
    ProcessId, ScoutBranch,
};
use crate::engine::sim::{Envelope, Event, ProcessRef, Step};
use crate::engine::wording::{comma_separated, format_count};

/// The part of a process that runs a handler. The paper's leader spawns its scouts and commanders
/// as threads.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Thread {
    /// The process itself.
    Main,
    /// One of a leader's scouts.
    Scout,
    /// One of a leader's commanders.
    Commander,
}

/// The process, scout or commander that runs some code. It is displayed as `A0` or `L1's scout`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CodeOwner {
    /// The process.
    pub process: ProcessId,
    /// The part of the process that runs the code.
    pub thread: Thread,
}

impl fmt::Display for CodeOwner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.thread {
            Thread::Main => write!(f, "{}", self.process),
            Thread::Scout => write!(f, "{}'s scout", self.process),
            Thread::Commander => write!(f, "{}'s commander", self.process),
        }
    }
}

/// Returns the parameters of the handler that receives `envelope`, such as `s = 1, c = A`.
pub(super) fn parameters(view: &ViewOptions, envelope: &Envelope) -> String {
    let from = envelope.from;
    match &envelope.message {
        Message::Request { command } | Message::Response { command, .. } => {
            format!("c = {}", view.command_name(*command))
        }
        Message::Propose { slot, command, .. } | Message::Decision { slot, command } => {
            format!("s = {slot}, c = {}", view.command_name(*command))
        }
        Message::Learn { slot } => format!("s = {slot}"),
        Message::Ping { ballot } | Message::Pong { ballot } | Message::P1a { ballot } => {
            format!("b = {ballot}")
        }
        Message::P1b { ballot_num, accepted, .. } => {
            let report = format_pvalues(view, accepted.iter());
            format!("b' = {}, r = {report}, a = {from}", format_ballot_num(*ballot_num))
        }
        Message::P2a { pvalue: PValue { ballot, slot, command } } => {
            format!("b = {ballot}, s = {slot}, c = {}", view.command_name(*command))
        }
        Message::P2b { ballot_num, request } => {
            format!("b' = {}, s = {}, a = {from}", format_ballot_num(*ballot_num), request.slot)
        }
        Message::Adopted { ballot, pvalues, .. } => {
            format!("b = {ballot}, {}", format_count(pvalues.len(), "pvalue", "pvalues"))
        }
        Message::Preempted { ballot } => format!("b = {}", format_ballot_num(*ballot)),
        Message::Progress { slot_out } => format!("s = {slot_out}, r = {from}"),
        Message::Collect { gc_slot } => format!("g = {gc_slot}"),
    }
}

/// Returns the variables of `owner` before `step`. Long lists are left out, because the screen
/// already shows them with the process. Returns `None` for a client, and for a scout or a commander
/// that has exited.
pub(super) fn variables_before(
    view: &ViewOptions,
    step: &Step,
    owner: CodeOwner,
) -> Option<String> {
    match (step.before.world.process(owner.process)?, owner.thread) {
        (ProcessRef::Client(_), _) => None,
        (ProcessRef::Replica(node), _) => {
            let replica = &node.state;
            let requests =
                comma_separated(replica.requests.iter().map(|&command| view.command_name(command)));
            let (slot_out, slot_in) = (replica.slot_out, replica.slot_in);
            Some(format!("slot_out = {slot_out}, slot_in = {slot_in}, requests = [{requests}]"))
        }
        (ProcessRef::Leader(node), Thread::Main) => {
            Some(format!("ballot_num = {}, active = {}", node.state.ballot_num, node.state.active))
        }
        (ProcessRef::Leader(node), Thread::Scout | Thread::Commander) => {
            let (ballot, waitfor, configuration) =
                step.events.iter().find_map(|event| thread_handling_reply(&node.state, event))?;
            let count = step.before.world.context().acceptors_of(configuration).count();
            Some(format!("b = {ballot}, {}, n = {count}", format_waitfor(waitfor)))
        }
        (ProcessRef::Acceptor(node), _) => {
            Some(format!("ballot_num = {}", format_ballot_num(node.state.ballot_num)))
        }
    }
}

/// Returns the ballot, `waitfor` and the configuration of the scout or commander that handles a
/// reply in `event`. These values can't be derived from the reply, because a bug may pass the reply
/// to the wrong scout or commander.
fn thread_handling_reply(
    leader: &Leader,
    event: &Event,
) -> Option<(Ballot, AcceptorSet, Configuration)> {
    use CommanderBranch::{P2bCounted, P2bLower, P2bPreempted};
    use ScoutBranch::{P1bCounted, P1bPreempted};
    let Event::Executed { branch, .. } = event else {
        return None;
    };
    match branch {
        HandlerBranch::Scout(P1bCounted { ballot, .. } | P1bPreempted { ballot }) => {
            let scout = leader.scouts.get(ballot)?;
            Some((*ballot, scout.waitfor, scout.configuration))
        }
        HandlerBranch::Commander(
            P2bCounted { pvalue, .. } | P2bPreempted { pvalue } | P2bLower { pvalue },
        ) => {
            let commander = leader.commanders.get(pvalue)?;
            Some((pvalue.ballot, commander.waitfor, commander.configuration))
        }
        _ => None,
    }
}

/// Returns `waitfor = {A0, A1}`.
pub(super) fn format_waitfor(waitfor: AcceptorSet) -> String {
    format!("waitfor = {{{}}}", comma_separated(waitfor.iter()))
}

/// Returns `[]`, `[⟨0.0, 1, A⟩]` or `[4 pvalues]`.
fn format_pvalues<'a>(view: &ViewOptions, pvalues: impl Iterator<Item = &'a PValue>) -> String {
    match pvalues.collect::<Vec<_>>()[..] {
        [] => "[]".to_owned(),
        [only] => format!("[{}]", view.pvalue_notation(*only)),
        ref all => format!("[{}]", format_count(all.len(), "pvalue", "pvalues")),
    }
}
