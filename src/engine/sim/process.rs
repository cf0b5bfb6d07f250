//! A process in the simulation, how it handles one input, and the events that record what it did.

use std::sync::Arc;

use super::Envelope;
use crate::engine::protocol::interceptors::RoleWithBugs;
use crate::engine::protocol::{
    Acceptor, Client, HandlerBranch, HandlerOutput, Leader, LocalDelivery, Message, ProcessId,
    ProtocolContext, Replica,
};

/// A role's state, and whether the process is up. While it is down, it holds only what is in stable
/// storage.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Process<T> {
    /// Whether the process is running.
    pub up: bool,
    /// The role's variables. They are copied on write, when the process takes a step.
    pub state: Arc<T>,
}

impl<R: Clone> Process<R> {
    pub(crate) fn state_mut(&mut self) -> &mut R {
        Arc::make_mut(&mut self.state)
    }

    /// Runs one of the role's handlers, and returns its output.
    pub(super) fn run(
        &mut self,
        handler: impl FnOnce(&mut R, &mut HandlerOutput),
    ) -> HandlerOutput {
        let mut output = HandlerOutput::default();
        handler(self.state_mut(), &mut output);
        output
    }

    /// Handles `message`, and returns the output.
    pub(super) fn receive(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
    ) -> HandlerOutput
    where
        R: RoleWithBugs,
    {
        self.run(|role, output| {
            role.handle_with_bugs(ctx, from, message, output);
            // The option `local` applies only to a leader's own `adopted` and `preempted` messages.
            if ctx.options.local == LocalDelivery::Instant {
                deliver_leader_internal_messages(role, ctx, output);
            }
        })
    }

    /// Crashes the process, or restarts it if `is_up`. Both erase what is not in stable storage.
    ///
    /// A restart must erase too, because the process may still be running, or the user may have
    /// made a field volatile since the crash.
    pub(super) fn reset(&mut self, ctx: &ProtocolContext, is_up: bool)
    where
        R: RoleWithBugs,
    {
        self.state_mut().lose_volatile_state(ctx);
        self.up = is_up;
    }
}

/// Lets a leader handle the `adopted` and `preempted` messages of its own scouts and commanders at
/// once, in order.
fn deliver_leader_internal_messages<R: RoleWithBugs>(
    role: &mut R,
    ctx: &ProtocolContext,
    output: &mut HandlerOutput,
) {
    while let Some(index) = output.sent.iter().position(|(_, message)| message.is_leader_internal())
    {
        let (leader, message) = output.sent.remove(index);
        role.handle_with_bugs(ctx, leader, &message, output);
    }
}

/// A borrowed process of any role.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProcessRef<'a> {
    /// A client.
    Client(&'a Process<Client>),
    /// A replica.
    Replica(&'a Process<Replica>),
    /// A leader.
    Leader(&'a Process<Leader>),
    /// An acceptor.
    Acceptor(&'a Process<Acceptor>),
}

impl ProcessRef<'_> {
    /// Returns `true` if the process is running.
    pub fn is_up(self) -> bool {
        match self {
            Self::Client(process) => process.up,
            Self::Replica(process) => process.up,
            Self::Leader(process) => process.up,
            Self::Acceptor(process) => process.up,
        }
    }
}

/// One thing that a process did in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    /// A process took a branch of a handler.
    Executed {
        /// The process.
        process: ProcessId,
        /// Which case of the handler's pseudocode ran, with the values that its condition tested.
        branch: HandlerBranch,
    },
    /// A process sent a message, which is now in flight.
    Sent(Envelope),
    /// A process sent a message to a machine that is down, or over a cut link, so it was lost.
    Lost(Envelope),
}

impl Event {
    /// Returns the branch of an `Executed` event.
    pub const fn handler_branch(&self) -> Option<&HandlerBranch> {
        match self {
            Self::Executed { branch, .. } => Some(branch),
            Self::Sent(_) | Self::Lost(_) => None,
        }
    }

    /// Returns the message of a `Sent` or a `Lost` event.
    pub(crate) const fn sent_message(&self) -> Option<&Envelope> {
        match self {
            Self::Sent(envelope) | Self::Lost(envelope) => Some(envelope),
            Self::Executed { .. } => None,
        }
    }

    /// Returns the message of a `Sent` event.
    pub(crate) const fn message_in_flight(&self) -> Option<&Envelope> {
        match self {
            Self::Sent(envelope) => Some(envelope),
            Self::Lost(_) | Self::Executed { .. } => None,
        }
    }
}
