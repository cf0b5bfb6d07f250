//! The client (section 1 of the PMMC paper): sends each command to all replicas and uses the first
//! response.

use crate::engine::protocol::collections::{SharedMap, SharedSet};
use crate::engine::protocol::command::{CommandId, OpResult};
use crate::engine::protocol::context::ProtocolContext;
use crate::engine::protocol::handler_branch::ClientBranch;
use crate::engine::protocol::message::Message;
use crate::engine::protocol::process_id::ProcessId;
use crate::engine::protocol::role::{HandlerOutput, Role};

/// The state of a client.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Client {
    /// The commands that have been requested and have no response yet.
    pub pending: SharedSet<CommandId>,
    /// The first response received for each command.
    pub responses: SharedMap<CommandId, OpResult>,
}

impl Client {
    /// Sends a request for `command` to every replica. A command may be requested more than once.
    pub fn request(
        &mut self,
        ctx: &ProtocolContext,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        if !self.responses.contains_key(&command) {
            self.pending.insert(command);
        }
        output.record_branch(ClientBranch::Request { command });
        output.broadcast(ctx.cluster.replicas(), &Message::Request { command });
    }

    /// Retransmits every pending request.
    pub fn resend(&self, ctx: &ProtocolContext, output: &mut HandlerOutput) {
        for &command in &self.pending {
            output.broadcast(ctx.cluster.replicas(), &Message::Request { command });
        }
    }
}

impl Role for Client {
    fn handle(
        &mut self,
        _: &ProtocolContext,
        _: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    ) {
        let Message::Response { command, result } = message else {
            return;
        };
        let command = *command;
        let is_first = !self.responses.contains_key(&command);
        if is_first {
            self.pending.remove(&command);
            self.responses.insert(command, result.clone());
        }
        output.record_branch(ClientBranch::Response { command, first: is_first });
    }

    /// A client has no stable storage.
    fn lose_volatile_state(&mut self, _: &ProtocolContext) {
        *self = Self::default();
    }
}
