//! One process handles one input.

use std::sync::Arc;

use crate::protocol::{
    Acceptor, Client, CommandId, Context, Effects, Leader, LeaderStart, LocalDelivery, Message,
    ProcessId, Replica, Role,
};

use super::{Envelope, EnvironmentEvent, Event};

/// A process with its state, up or down. A process that is down keeps only what is in stable storage.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs)]
pub struct Process<T> {
    pub up: bool,
    /// Shared between worlds as long as it is the same: a step changes one process, and worlds are kept by the thousand.
    pub state: Arc<T>,
}

impl<T: Clone> Process<T> {
    pub(super) fn state_mut(&mut self) -> &mut T {
        Arc::make_mut(&mut self.state)
    }
}

/// What can come to a process in one step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProcessInput<'a> {
    /// A message arrives.
    Receive {
        /// The sender.
        from: ProcessId,
        /// What it says.
        message: &'a Message,
    },
    /// A client asks for this command.
    Request(CommandId),
    /// A leader runs for office.
    StartElection,
    /// A leader asks its rival whether it is still there.
    Ping,
    /// The process goes down.
    Crash,
    /// The process comes back, or crashes and comes back.
    Restart,
    /// The process sends again what was not answered.
    Resend,
}

/// Maps inputs to the methods that only some roles have. A role ignores inputs it has no use for.
pub(super) trait Driven: Role {
    /// Handles an input other than a message or a crash. A restart arrives after recovery.
    fn trigger(&mut self, _: &Context, _: &ProcessInput<'_>, _: &mut Effects) {}
}

impl Driven for Acceptor {}

impl Driven for Client {
    fn trigger(&mut self, ctx: &Context, input: &ProcessInput<'_>, effects: &mut Effects) {
        match *input {
            ProcessInput::Request(command) => self.request(ctx, command, effects),
            ProcessInput::Resend => self.resend(ctx, effects),
            _ => {}
        }
    }
}

impl Driven for Replica {
    fn trigger(&mut self, ctx: &Context, input: &ProcessInput<'_>, effects: &mut Effects) {
        if *input == ProcessInput::Resend {
            self.resend(ctx, effects);
        }
    }
}

impl Driven for Leader {
    fn trigger(&mut self, ctx: &Context, input: &ProcessInput<'_>, effects: &mut Effects) {
        match *input {
            ProcessInput::StartElection => self.run_for_office(ctx, effects),
            ProcessInput::Restart if ctx.config.start == LeaderStart::Run => {
                self.run_for_office(ctx, effects);
            }
            ProcessInput::Ping => self.ping(ctx, effects),
            ProcessInput::Resend => self.resend(effects),
            _ => {}
        }
    }
}

/// Applies one input to `process`.
pub(super) fn handle_input<R: Driven>(
    process: &mut Process<R>,
    ctx: &Context,
    input: &ProcessInput<'_>,
    effects: &mut Effects,
) {
    let role = Arc::make_mut(&mut process.state);
    match *input {
        ProcessInput::Receive { from, message } => {
            role.handle(ctx, from, message, effects);
            if ctx.config.local == LocalDelivery::Instant {
                deliver_local_messages(role, ctx, effects);
            }
        }
        ProcessInput::Crash => {
            role.lose_volatile_state(ctx);
            process.up = false;
        }
        ProcessInput::Restart => {
            // The process may still be up, or the set of stable fields may have shrunk since it
            // crashed.
            role.lose_volatile_state(ctx);
            process.up = true;
            role.trigger(ctx, input, effects);
        }
        _ => role.trigger(ctx, input, effects),
    }
}

/// Adopted and preempted go from one part of a leader to another: handled at once, in the order sent.
fn deliver_local_messages<R: Role>(role: &mut R, ctx: &Context, effects: &mut Effects) {
    while let Some(at) = effects
        .sent
        .iter()
        .position(|(_, message)| message.is_local())
    {
        let (to, message) = effects.sent.remove(at);
        role.handle(ctx, to, &message, effects);
    }
}

/// What happened in a step, in order: what the world did, the reasons, what was sent.
pub(super) fn collect_events(
    process: ProcessId,
    input: &ProcessInput<'_>,
    effects: Effects,
) -> Vec<Event> {
    let of_world = match input {
        ProcessInput::Crash => Some(EnvironmentEvent::Crash(process)),
        ProcessInput::Restart => Some(EnvironmentEvent::Restart),
        ProcessInput::Resend => Some(EnvironmentEvent::Resend),
        _ => None,
    };
    let mut events: Vec<_> = of_world.map(Event::Environment).into_iter().collect();
    events.extend(effects.branches.into_iter().map(|reason| Event::Executed {
        process,
        branch: reason,
    }));
    let envelope = |(to, message)| {
        Event::Sent(Envelope {
            from: process,
            to,
            message,
        })
    };
    events.extend(effects.sent.into_iter().map(envelope));
    events
}

/// The state of one process, by itself.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)]
pub enum AnyProcess {
    Client(Process<Client>),
    Replica(Process<Replica>),
    Leader(Process<Leader>),
    Acceptor(Process<Acceptor>),
}

/// The state of one process, to be looked at.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs)]
pub enum ProcessRef<'a> {
    Client(&'a Process<Client>),
    Replica(&'a Process<Replica>),
    Leader(&'a Process<Leader>),
    Acceptor(&'a Process<Acceptor>),
}

impl AnyProcess {
    /// To be looked at.
    pub fn as_ref(&self) -> ProcessRef<'_> {
        match self {
            Self::Client(node) => ProcessRef::Client(node),
            Self::Replica(node) => ProcessRef::Replica(node),
            Self::Leader(node) => ProcessRef::Leader(node),
            Self::Acceptor(node) => ProcessRef::Acceptor(node),
        }
    }

    /// The process handles one input: its state afterwards, and what happened.
    #[must_use]
    pub fn handle(
        &self,
        ctx: &Context,
        process: ProcessId,
        input: &ProcessInput<'_>,
    ) -> (Self, Vec<Event>) {
        let mut after = self.clone();
        let mut effects = Effects::default();
        match &mut after {
            Self::Client(node) => handle_input(node, ctx, input, &mut effects),
            Self::Replica(node) => handle_input(node, ctx, input, &mut effects),
            Self::Leader(node) => handle_input(node, ctx, input, &mut effects),
            Self::Acceptor(node) => handle_input(node, ctx, input, &mut effects),
        }
        (after, collect_events(process, input, effects))
    }
}

impl ProcessRef<'_> {
    /// A copy to keep.
    pub fn to_owned(self) -> AnyProcess {
        match self {
            Self::Client(node) => AnyProcess::Client(node.clone()),
            Self::Replica(node) => AnyProcess::Replica(node.clone()),
            Self::Leader(node) => AnyProcess::Leader(node.clone()),
            Self::Acceptor(node) => AnyProcess::Acceptor(node.clone()),
        }
    }

    /// Whether the process is up.
    pub fn is_up(self) -> bool {
        match self {
            Self::Client(node) => node.up,
            Self::Replica(node) => node.up,
            Self::Leader(node) => node.up,
            Self::Acceptor(node) => node.up,
        }
    }
}
