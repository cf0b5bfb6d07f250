//! The client (paper, section 1): asks all replicas, uses the first response.

use std::collections::{BTreeMap, BTreeSet};

use super::{CommandId, Context, Effects, HandlerBranch, Message, OpResult, ProcessId, Role};

/// A client's state.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Client {
    /// Requested and not answered yet.
    pub pending: BTreeSet<CommandId>,
    /// The first response to each command.
    pub responses: BTreeMap<CommandId, OpResult>,
}

impl Role for Client {
    /// Sends the request to every replica; the same command may be sent again.
    fn request(&mut self, ctx: &Context, command: CommandId, effects: &mut Effects) {
        if !self.responses.contains_key(&command) {
            self.pending.insert(command);
        }
        effects.record_branch(HandlerBranch::ClientRequest { command });
        effects.broadcast(ctx.cluster.replicas(), &Message::Request { command });
    }

    /// One step: handles one message from a replica.
    fn handle(&mut self, _: &Context, _: ProcessId, message: &Message, effects: &mut Effects) {
        let Message::Response { command, result } = message else {
            return;
        };
        let first = !self.responses.contains_key(command);
        if first {
            self.pending.remove(command);
            self.responses.insert(*command, result.clone());
        }
        effects.record_branch(HandlerBranch::ClientResponse {
            command: *command,
            first,
        });
    }

    /// Sends its unanswered requests again.
    fn resend(&self, ctx: &Context, effects: &mut Effects) {
        for &command in &self.pending {
            effects.broadcast(ctx.cluster.replicas(), &Message::Request { command });
        }
    }

    /// A crash: a client keeps nothing in stable storage but its identity, and forgets what it waited for.
    fn lose_volatile_state(&mut self, _: &Context) {
        *self = Self::default();
    }
}
