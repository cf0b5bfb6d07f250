//! What can be done to a world: one action is one step.

use serde::{Deserialize, Serialize};
use strum::{Display, IntoStaticStr, VariantArray};

use crate::protocol::{ClientId, CommandId, LeaderId, Op, OptionChange, ProcessId};

use super::{Envelope, Machine, Partition, World};

/// One action. Its text, one line, is the action language's.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Action {
    /// A client asks every replica for a new command.
    Request(ClientId, Op),
    /// A client asks again for a command that was requested before.
    RetryRequest(ClientId, CommandId),
    /// A leader runs for office.
    StartElection(LeaderId),
    /// A message arrives and is handled.
    Deliver(Envelope),
    /// One copy of a message is lost.
    Drop(Envelope),
    /// One more copy of a message is in flight.
    Duplicate(Envelope),
    /// A machine goes down; what its processes had not in stable storage is gone.
    Crash(Machine),
    /// A machine comes back with what it had in stable storage; if it was up, it crashes first, in this one step.
    Restart(Machine),
    /// The network is cut; replaces any earlier cut.
    Partition(Partition),
    /// The network is whole again.
    Heal,
    /// A process sends again what was not answered.
    Resend(ProcessId),
    /// A leader asks the rival that preempted it whether it is still there.
    Ping(LeaderId),
    /// A leader's failure detector gives up on its rival, and the leader runs for office.
    Timeout(LeaderId),
    /// From here on another rule holds.
    SetOption(OptionChange),
}

impl Action {
    /// What is done in it.
    pub const fn kind(&self) -> ActionKind {
        match self {
            Self::Request(..) | Self::RetryRequest(..) => ActionKind::Request,
            Self::StartElection(_) => ActionKind::Elect,
            Self::Deliver(_) => ActionKind::Deliver,
            Self::Drop(_) => ActionKind::Drop,
            Self::Duplicate(_) => ActionKind::Duplicate,
            Self::Crash(_) => ActionKind::Crash,
            Self::Restart(_) => ActionKind::Restart,
            Self::Partition(_) => ActionKind::Partition,
            Self::Heal => ActionKind::Heal,
            Self::Resend(_) => ActionKind::Resend,
            Self::Ping(_) => ActionKind::Ping,
            Self::Timeout(_) => ActionKind::Timeout,
            Self::SetOption(_) => ActionKind::Rule,
        }
    }

    /// The message that it delivers, loses or doubles, if it is about one.
    pub fn message(&self) -> Option<&Envelope> {
        match self {
            Self::Deliver(envelope) | Self::Drop(envelope) | Self::Duplicate(envelope) => {
                Some(envelope)
            }
            _ => None,
        }
    }

    /// The processes that act in it, and the sender of the message that it delivers.
    pub fn involved_processes(&self) -> impl Iterator<Item = ProcessId> {
        let parties = match self {
            Self::Request(client, _) | Self::RetryRequest(client, _) => vec![(*client).into()],
            Self::StartElection(leader) | Self::Ping(leader) | Self::Timeout(leader) => {
                vec![(*leader).into()]
            }
            Self::Deliver(envelope) => vec![envelope.to, envelope.from],
            Self::Drop(envelope) | Self::Duplicate(envelope) => vec![envelope.from],
            Self::Resend(process) => vec![*process],
            Self::Crash(machine) | Self::Restart(machine) => machine.processes().collect(),
            Self::Partition(_) | Self::Heal | Self::SetOption(_) => Vec::new(),
        };
        parties.into_iter()
    }
}

/// The first word of an action's line.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Debug,
    Serialize,
    Deserialize,
    Display,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum ActionKind {
    /// A client asks every replica to perform a command: `request C0 put k1 v1`. There are also `get k1`,
    /// `append k1 v1` and `noop`. `request C0 A` asks for
    /// command A again.
    Request,
    /// A leader starts an election, and asks every acceptor for a promise: `elect L0`.
    Elect,
    /// A message arrives, and its receiver answers: `deliver L0>A1 p1a(0.0)`. `deliver L0>A1` is enough if that means
    /// one message.
    Deliver,
    /// A message is lost: `drop L0>A1 p1a(0.0)`.
    Drop,
    /// One more copy of a message is in flight: `duplicate L0>A1 p1a(0.0)`.
    Duplicate,
    /// A process or a server fails: `crash A1`.
    Crash,
    /// It comes back with what is on its disk: `restart A1`. If it was up, it fails first.
    Restart,
    /// Messages between the groups wait: `partition L0 A0 | L1 A1 A2`. A process that isn't named reaches everybody.
    Partition,
    /// The network is whole again: `heal`.
    Heal,
    /// The timer of a client, a replica or a leader fires: `resend L0`. It asks again for what it still waits for.
    Resend,
    /// A leader asks the one that preempted it whether it is still there: `ping L1`.
    Ping,
    /// A leader gives up on the one that preempted it, and starts an election: `timeout L1`.
    Timeout,
    /// A rule changes from here on: `rule window 3`. With `rule bugs +ignore_pvals` a bug begins, with `-ignore_pvals`
    /// it ends.
    Rule,
}

impl ActionKind {
    /// All variants, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the name used in files.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl ActionKind {
    /// The verb of this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|verb| verb.name() == name)
    }

    /// The names of all verbs.
    pub fn names() -> impl Iterator<Item = &'static str> {
        Self::ALL.iter().map(|verb| verb.name())
    }
}

impl World {
    /// What can be done now with this verb, in a fixed order. Of the requests it's only the workload's next one, and no
    /// partition or rule: there are too many.
    pub fn enabled_of_kind(&self, verb: ActionKind) -> Vec<Action> {
        match verb {
            ActionKind::Heal if self.partition.is_some() => vec![Action::Heal],
            ActionKind::Ping => {
                let mut leaders: Vec<_> = self.leaders.iter().collect();
                leaders.retain(|node| node.up && node.state.preempted_by.is_some());
                let pings = leaders.iter().map(|node| Action::Ping(node.state.id));
                pings.collect()
            }
            // One that is up fails first.
            ActionKind::Restart => Machine::all(self.cluster()).map(Action::Restart).collect(),
            _ => {
                let mut actions = self.enabled();
                actions.retain(|action| action.kind() == verb);
                actions
            }
        }
    }
}
