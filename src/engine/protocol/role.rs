//! What clients, replicas, leaders and acceptors have in common: a handler, and its output.

use super::context::ProtocolContext;
use super::handler_branch::HandlerBranch;
use super::message::Message;
use super::process_id::ProcessId;

/// The state machine of one process. Each method call is one atomic step.
pub trait Role: Clone {
    /// Handles `message`, sent by `from`. Messages meant for another role are ignored.
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    );

    /// Resets every variable that is not in stable storage, as a crash does.
    fn lose_volatile_state(&mut self, ctx: &ProtocolContext);
}

/// Whether a scout or commander has reached the `exit()` of its pseudocode.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ThreadStatus {
    Running,
    Exited,
}

/// Everything that one step of a process produces besides its new state.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct HandlerOutput {
    /// The outgoing messages with their recipients, in the order sent.
    pub sent: Vec<(ProcessId, Message)>,
    /// The cases of the handlers that ran, such as "rejects the `p1a`", in order.
    pub branches: Vec<HandlerBranch>,
}

impl HandlerOutput {
    /// Queues `message` for `to`.
    pub fn send(&mut self, to: impl Into<ProcessId>, message: Message) {
        self.sent.push((to.into(), message));
    }

    /// Queues a copy of `message` for each process in `to`.
    pub fn broadcast<P: Into<ProcessId>>(
        &mut self,
        to: impl IntoIterator<Item = P>,
        message: &Message,
    ) {
        for process in to {
            self.send(process, message.clone());
        }
    }

    /// Records that `branch` ran. The record serves to check and explain the step; no handler reads
    /// it.
    pub fn record_branch(&mut self, branch: impl Into<HandlerBranch>) {
        self.branches.push(branch.into());
    }
}
