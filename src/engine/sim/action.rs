//! Actions: the inputs that move a cluster from one state to the next.
//!
//! Users and files write them in the *action language*, one per line: `crash A1`, `deliver L0>A1`.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr, VariantArray};

use super::{CommandArgument, DirectProposal, Envelope, Machine, Partition};
use crate::engine::protocol::{
    AcceptorId, Ballot, Bug, ClientId, CommandId, CommandName, LeaderId, Op, OptionValue,
    ProcessId, ProtocolOption, ProtocolOptions, StableField,
};

/// The input of one step. It corresponds to one line of the action language.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Action {
    /// A client sends a new command to every replica.
    Submit(ClientId, Op),
    /// A client sends one of its earlier commands again.
    Resubmit(ClientId, CommandId),
    /// A leader starts phase 1 with a new ballot.
    StartElection(LeaderId),
    /// The leader that owns this ballot starts phase 1 with it.
    StartElectionWith(Ballot),
    /// A leader handles a proposal that did not come through a client and a replica.
    Propose(DirectProposal),
    /// A message is delivered, and its receiver handles it.
    Deliver(Envelope),
    /// One copy of a message is lost.
    Drop(Envelope),
    /// The network makes another copy of a message.
    Duplicate(Envelope),
    /// A machine crashes and loses everything that is not in stable storage.
    Crash(Machine),
    /// A machine restarts from stable storage. If it is up, it crashes first, in the same step.
    Restart(Machine),
    /// A machine restarts, and its acceptor finds an empty disk. Paxos does not tolerate this.
    Wipe(Machine),
    /// The network is partitioned. This replaces any earlier partition.
    Partition(Partition),
    /// Messages to and from a machine become slow. In timed mode (with a virtual clock) they take
    /// longer. Outside timed mode, the simulator prefers other messages when it picks the next one
    /// to deliver.
    Slow(Machine),
    /// All cut links are restored, and no machine is slow anymore.
    Heal,
    /// A process retransmits its unanswered messages.
    Resend(ProcessId),
    /// An active leader repeats its `p1a` for an acceptor that missed it.
    ResendP1a(LeaderId, AcceptorId),
    /// A leader pings the leaders that it monitors (paper, section 3).
    Ping(LeaderId),
    /// A leader suspects the leaders that it monitors, and starts phase 1.
    Timeout(LeaderId),
    /// An option of the protocol changes for the rest of the run.
    SetOption(OptionChange),
    /// Nothing happens. In timed mode, this moves the clock to a time at which no step is due.
    Wait,
}

/// A coarse classification of [`Action`]s, for code that only observes a run, such as the clock,
/// the metrics and the diagrams. Such code doesn't have to change when a new action is added to an
/// existing class.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ActionClass<'a> {
    /// A process acts without having received a message: it submits a command or starts an
    /// election, for example.
    ProcessInitiative(ProcessId),
    /// A process repeats requests that have not been answered.
    Retransmission(ProcessId),
    /// A leader pings the leaders that it monitors.
    Ping(LeaderId),
    /// A message leaves the network, and its receiver handles it.
    Delivery(&'a Envelope),
    /// A message is dropped.
    Loss(&'a Envelope),
    /// The network gains a copy of a message.
    Duplication(&'a Envelope),
    /// A machine loses its memory and stays down.
    Crash(Machine),
    /// A machine restarts, after crashing if it was up.
    Restart(Machine),
    /// Some links stop working.
    LinkCut,
    /// The links of a machine become slow.
    Slowdown(Machine),
    /// All links work again.
    NetworkRepair,
    /// No process, message or link is affected.
    OptionChangeOrWait,
}

impl Action {
    /// Returns the bug that this action switches on, if any.
    pub(crate) const fn injected_bug(&self) -> Option<Bug> {
        let Self::SetOption(OptionChange::Bugs(SetChange::Add(bug))) = self else {
            return None;
        };
        Some(*bug)
    }

    /// Returns the command's name if this action proposes a command by name: `propose L0 1 A`.
    pub(crate) const fn proposed_command_name(&self) -> Option<CommandName> {
        if let Self::Propose(proposal) = self
            && let CommandArgument::Named(name) = proposal.command
        {
            return Some(name);
        }
        None
    }

    /// Returns the kind of this action.
    pub const fn kind(&self) -> ActionKind {
        match self {
            Self::Submit(..) | Self::Resubmit(..) => ActionKind::Submit,
            Self::StartElection(_) | Self::StartElectionWith(_) => ActionKind::Elect,
            Self::Propose(_) => ActionKind::Propose,
            Self::Deliver(_) => ActionKind::Deliver,
            Self::Drop(_) => ActionKind::Drop,
            Self::Duplicate(_) => ActionKind::Duplicate,
            Self::Crash(_) => ActionKind::Crash,
            Self::Restart(_) => ActionKind::Restart,
            Self::Wipe(_) => ActionKind::Wipe,
            Self::Partition(_) => ActionKind::Partition,
            Self::Slow(_) => ActionKind::Slow,
            Self::Heal => ActionKind::Heal,
            Self::Resend(_) | Self::ResendP1a(..) => ActionKind::Resend,
            Self::Ping(_) => ActionKind::Ping,
            Self::Timeout(_) => ActionKind::Timeout,
            Self::SetOption(_) => ActionKind::Option,
            Self::Wait => ActionKind::Wait,
        }
    }

    /// Returns the class of this action.
    pub fn class(&self) -> ActionClass<'_> {
        match *self {
            Self::Submit(client, _) => ActionClass::ProcessInitiative(client.into()),
            Self::StartElection(leader)
            | Self::StartElectionWith(Ballot { leader, .. })
            | Self::Timeout(leader)
            | Self::ResendP1a(leader, _)
            | Self::Propose(DirectProposal { leader, .. }) => {
                ActionClass::ProcessInitiative(leader.into())
            }
            Self::Resubmit(client, _) => ActionClass::Retransmission(client.into()),
            Self::Resend(process) => ActionClass::Retransmission(process),
            Self::Ping(leader) => ActionClass::Ping(leader),
            Self::Deliver(ref envelope) => ActionClass::Delivery(envelope),
            Self::Drop(ref envelope) => ActionClass::Loss(envelope),
            Self::Duplicate(ref envelope) => ActionClass::Duplication(envelope),
            Self::Crash(machine) => ActionClass::Crash(machine),
            Self::Restart(machine) | Self::Wipe(machine) => ActionClass::Restart(machine),
            Self::Partition(_) => ActionClass::LinkCut,
            Self::Slow(machine) => ActionClass::Slowdown(machine),
            Self::Heal => ActionClass::NetworkRepair,
            Self::SetOption(_) | Self::Wait => ActionClass::OptionChangeOrWait,
        }
    }

    /// If this action is a fault that Paxos does not tolerate, returns the closest tolerated
    /// action: a restart instead of a wipe.
    ///
    /// When you add an action, return `None` for it only if it fits Paxos's fault model. The model
    /// checker relies on that model when it proves that a state is unreachable.
    pub(crate) const fn substitute_if_outside_fault_model(&self) -> Option<Self> {
        match self {
            Self::Wipe(machine) => Some(Self::Restart(*machine)),
            Self::Submit(..)
            | Self::Resubmit(..)
            | Self::StartElection(_)
            | Self::StartElectionWith(_)
            | Self::Propose(_)
            | Self::Deliver(_)
            | Self::Drop(_)
            | Self::Duplicate(_)
            | Self::Crash(_)
            | Self::Restart(_)
            | Self::Partition(_)
            | Self::Slow(_)
            | Self::Heal
            | Self::Resend(_)
            | Self::ResendP1a(..)
            | Self::Ping(_)
            | Self::Timeout(_)
            | Self::SetOption(_)
            | Self::Wait => None,
        }
    }

    /// Returns this action, except that a wipe, which Paxos does not tolerate, becomes a restart.
    #[must_use]
    pub(crate) fn with_wipe_as_restart(&self) -> Self {
        self.substitute_if_outside_fault_model().unwrap_or_else(|| self.clone())
    }

    /// Returns the message that this action delivers, drops or duplicates.
    pub fn envelope(&self) -> Option<&Envelope> {
        match self.class() {
            ActionClass::Delivery(envelope)
            | ActionClass::Loss(envelope)
            | ActionClass::Duplication(envelope) => Some(envelope),
            ActionClass::ProcessInitiative(_)
            | ActionClass::Retransmission(_)
            | ActionClass::Ping(_)
            | ActionClass::Crash(_)
            | ActionClass::Restart(_)
            | ActionClass::LinkCut
            | ActionClass::Slowdown(_)
            | ActionClass::NetworkRepair
            | ActionClass::OptionChangeOrWait => None,
        }
    }

    /// Returns the processes that take a step, and whose state may therefore change.
    pub fn actors(&self) -> Vec<ProcessId> {
        match self.class() {
            ActionClass::ProcessInitiative(actor) | ActionClass::Retransmission(actor) => {
                vec![actor]
            }
            ActionClass::Ping(leader) => vec![leader.into()],
            ActionClass::Delivery(envelope) => vec![envelope.to],
            ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
                machine.processes().collect()
            }
            ActionClass::Loss(_)
            | ActionClass::Duplication(_)
            | ActionClass::LinkCut
            | ActionClass::Slowdown(_)
            | ActionClass::NetworkRepair
            | ActionClass::OptionChangeOrWait => Vec::new(),
        }
    }

    /// Returns the [actors](Self::actors), and the sender of the message concerned, if any.
    pub fn involved_processes(&self) -> impl Iterator<Item = ProcessId> {
        let sender = self.envelope().map(|envelope| envelope.from);
        self.actors().into_iter().chain(sender)
    }
}

/// An [`Action`] without its arguments: the first word of its line.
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
    EnumString,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum ActionKind {
    /// A client submits a command: `submit C0 put k1 v1`, or `get k1`, `append k1 v1`,
    /// `buy seat Ann` or `noop`. `submit C0 A` retries command A.
    Submit,
    /// A leader starts phase 1: `elect L0`, or `elect L1 5.1` to pick the ballot.
    Elect,
    /// A leader is handed a proposal for a slot: `propose L0 1 put k1 v1`.
    Propose,
    /// A message is delivered: `deliver L0>A1 p1a(0.0)`, or `deliver L0>A1` if that is unambiguous.
    Deliver,
    /// A message is lost: `drop L0>A1 p1a(0.0)`.
    Drop,
    /// A message is duplicated: `duplicate L0>A1 p1a(0.0)`.
    Duplicate,
    /// A process or server crashes: `crash A1`.
    Crash,
    /// A process or server restarts, after crashing if it is up: `restart A1`.
    Restart,
    /// An acceptor restarts with an empty disk: `wipe A1`.
    Wipe,
    /// The links between the groups are cut: `partition L0 A0 | L1 A1 A2`. A process in no group
    /// can still reach all others. `partition A0 A1 > L1` cuts links in one direction only.
    Partition,
    /// A process or server becomes slow: `slow A2`.
    Slow,
    /// The partition heals, and slow machines recover: `heal`.
    Heal,
    /// A client, replica or leader retransmits its unanswered messages: `resend L0`.
    /// `resend L0 A2` repeats an active leader's p1a for one acceptor.
    Resend,
    /// A leader pings the leaders that it monitors: `ping L1`.
    Ping,
    /// A leader suspects the leaders that it monitors, and starts phase 1: `timeout L1`.
    Timeout,
    /// An option changes: `option window 3`. `option bugs +amnesia` enables a bug, and
    /// `option bugs -amnesia` disables it.
    Option,
    /// Nothing happens, except that time may pass: `wait`.
    Wait,
}

impl ActionKind {
    /// All variants, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the name used in files.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the names of all kinds.
    pub fn all_names() -> impl Iterator<Item = &'static str> {
        Self::ALL.iter().map(|kind| kind.name())
    }
}

/// A change to a [`ProtocolOptions`]. It is displayed as `p2a at_least` or `bugs +amnesia`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum OptionChange {
    /// Sets a [`ProtocolOption`] to this value.
    SetValue(OptionValue),
    /// Sets [`ProtocolOptions::window`].
    Window(u32),
    /// Moves a field into or out of [`ProtocolOptions::stable`].
    Stable(SetChange<StableField>),
    /// Enables or disables a bug in [`ProtocolOptions::bugs`].
    Bugs(SetChange<Bug>),
}

impl OptionChange {
    /// Returns the changes that turn `old` into `new`, except for options that are fixed when a run
    /// starts.
    pub fn between(old: &ProtocolOptions, new: &ProtocolOptions) -> Vec<Self> {
        let mut changes: Vec<Self> = ProtocolOption::selectable_during_run()
            .filter(|option| option.value_in(old) != option.value_in(new))
            .filter_map(|option| option.value_in(new).map(Self::SetValue))
            .collect();
        changes.extend(SetChange::between(&old.bugs, &new.bugs).map(Self::Bugs));
        changes.extend(SetChange::between(&old.stable, &new.stable).map(Self::Stable));
        if old.window != new.window {
            changes.push(Self::Window(new.window));
        }
        changes
    }

    /// Makes the change. The new value is not validated.
    pub fn apply_to(self, options: &mut ProtocolOptions) {
        match self {
            Self::SetValue(value) => value.apply_to(options),
            Self::Window(slots) => options.window = slots,
            Self::Stable(change) => change.apply_to(&mut options.stable),
            Self::Bugs(change) => change.apply_to(&mut options.bugs),
        }
    }
}

impl fmt::Display for OptionChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SetValue(value) => write!(f, "{} {value}", value.option().name),
            Self::Window(slots) => write!(f, "window {slots}"),
            Self::Stable(change) => write!(f, "stable {change}"),
            Self::Bugs(change) => write!(f, "bugs {change}"),
        }
    }
}

/// A change to a set, such as the set of enabled bugs: one element is added or removed.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum SetChange<T> {
    /// Adds the element.
    Add(T),
    /// Removes the element.
    Remove(T),
}

impl<T: Copy + Ord> SetChange<T> {
    fn between<'a>(old: &'a BTreeSet<T>, new: &'a BTreeSet<T>) -> impl Iterator<Item = Self> {
        let removed = old.difference(new).copied().map(Self::Remove);
        removed.chain(new.difference(old).copied().map(Self::Add))
    }

    fn apply_to(self, set: &mut BTreeSet<T>) {
        match self {
            Self::Add(element) => set.insert(element),
            Self::Remove(element) => set.remove(&element),
        };
    }
}

impl<T: fmt::Display> fmt::Display for SetChange<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Add(element) => write!(f, "+{element}"),
            Self::Remove(element) => write!(f, "-{element}"),
        }
    }
}
