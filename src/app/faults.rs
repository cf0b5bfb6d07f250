//! Faults and other operations that the user injects into a run, and the actions they expand to.

use std::collections::BTreeSet;

use crate::protocol::{LeaderId, ProcessId};
use crate::sim::{
    Action, CannotPreempt, Envelope, Machine, NotEnabled, Partition, World, plan_preemption,
};

/// An operation whose target is a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeOperation {
    /// Stop the node. It keeps only what is in stable storage.
    Crash,
    /// Restart a crashed node.
    Restart,
    /// Restart an acceptor with an empty disk.
    WipeDisk,
    /// Make the messages to and from the node slow.
    Slow,
    /// Make the node retransmit its unanswered requests.
    Resend,
    /// Make a rival leader get a higher ballot adopted.
    Preempt,
    /// Make a leader start phase 1.
    Elect,
    /// Show all of the node's state. The run is not changed.
    Inspect,
}

/// An operation whose target is a message in flight.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageOperation {
    /// Remove the message from the network.
    Drop,
    /// Add a copy of the message to the network.
    Duplicate,
    /// Cut the link that the message travels on, or restore it if it is cut.
    CutLink,
    /// Like `CutLink`, but only in the direction of the message.
    CutOneWay,
}

/// A fault or other operation that the user injects into a run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Injection {
    /// Applies the operation to a node.
    OnNode(NodeOperation, Machine),
    /// Applies the operation to a message.
    OnMessage(MessageOperation, Envelope),
    /// Cuts these machines off from all other machines except clients.
    Isolate(BTreeSet<Machine>),
    /// Applies these actions as one undo group.
    Actions(Vec<Action>),
}

/// The reason an injection was rejected.
#[derive(Debug, thiserror::Error)]
pub(super) enum InjectionError {
    #[error("{0} is not a leader")]
    NotALeader(Machine),
    #[error("{0} is not down")]
    NotDown(Machine),
    #[error("{0} has nothing to resend")]
    NothingToResend(Machine),
    #[error("this message stays within one node, so it has no link to cut")]
    NoLink,
    #[error("a partition needs at least one node on each side")]
    EmptySide,
    #[error(transparent)]
    CannotPreempt(#[from] CannotPreempt),
    #[error(transparent)]
    NotEnabled(#[from] NotEnabled),
}

/// The actions that an injection expands to.
pub(super) enum InjectionPlan {
    /// Actions that are applied at once, and undone together.
    Group(Vec<Action>),
    /// The steps of a preemption, which are played and undone one at a time. There are none if a
    /// rival has already taken over.
    Preemption(Vec<Action>),
}

impl From<Action> for Injection {
    fn from(action: Action) -> Self {
        Self::Actions(vec![action])
    }
}

impl Injection {
    pub(super) fn plan_actions(&self, world: &World) -> Result<InjectionPlan, InjectionError> {
        use NodeOperation::{Crash, Elect, Inspect, Preempt, Resend, Restart, Slow, WipeDisk};
        let actions = match *self {
            Self::OnNode(Preempt, machine) => {
                let steps = plan_preemption(world, leader_on_machine(machine)?)?;
                return Ok(InjectionPlan::Preemption(steps));
            }
            Self::OnNode(Crash, machine) => vec![Action::Crash(machine)],
            Self::OnNode(Restart, machine) if world.is_machine_up(machine) => {
                return Err(InjectionError::NotDown(machine));
            }
            Self::OnNode(Restart, machine) => vec![Action::Restart(machine)],
            Self::OnNode(WipeDisk, machine) => vec![Action::Wipe(machine)],
            Self::OnNode(Slow, machine) => vec![Action::Slow(machine)],
            Self::OnNode(Resend, machine) => vec![resend_or_ping_action(machine, world)?],
            Self::OnNode(Elect, machine) => {
                vec![Action::StartElection(leader_on_machine(machine)?)]
            }
            Self::OnNode(Inspect, _) => Vec::new(),
            Self::OnMessage(operation, ref envelope) => {
                vec![message_operation_action(operation, envelope, world)?]
            }
            Self::Isolate(ref side) => vec![isolate_side_action(side, world)?],
            Self::Actions(ref actions) => actions.clone(),
        };
        Ok(InjectionPlan::Group(actions))
    }
}

impl NodeOperation {
    /// Returns the machines that the operation can target, most relevant first.
    pub(super) fn eligible_targets(self, world: &World) -> Vec<Machine> {
        let mut machines: Vec<Machine> = if self.affects_whole_machine() {
            Machine::all(world.cluster()).collect()
        } else {
            world.cluster().processes().map(Machine::from).collect()
        };
        machines.retain(|machine| self.applies_to(*machine, world));
        machines.sort_by_key(|machine| {
            let leader = leader_on_machine(*machine)
                .ok()
                .and_then(|id| world.leader(id));
            let rank = leader.map(|node| {
                (
                    node.state.active,
                    node.state.is_scouting(),
                    node.state.ballot_num,
                )
            });
            // An election is most interesting for the leader that is least in charge.
            let is_in_charge = rank.is_some_and(|(active, scouting, _)| active || scouting);
            (
                self == Self::Elect && is_in_charge,
                std::cmp::Reverse(rank.filter(|_| is_in_charge)),
                is_client(*machine),
                leader.is_none(),
            )
        });
        machines
    }

    /// Returns `true` if the operation hits all co-located roles of a server together.
    pub(super) const fn affects_whole_machine(self) -> bool {
        matches!(
            self,
            Self::Crash | Self::Restart | Self::WipeDisk | Self::Slow
        )
    }

    fn applies_to(self, machine: Machine, world: &World) -> bool {
        let is_up = world.is_machine_up(machine);
        let leader = leader_on_machine(machine)
            .ok()
            .and_then(|id| world.leader(id));
        match self {
            Self::Crash => is_up && !is_client(machine),
            Self::Restart => !is_up,
            Self::WipeDisk => machine.hosted_acceptor().is_some(),
            Self::Slow => {
                !is_client(machine) && !machine.processes().any(|process| world.is_slow(process))
            }
            Self::Resend => {
                is_up
                    && machine
                        .processes()
                        .any(|process| can_resend_or_ping(process, world))
            }
            Self::Preempt => {
                is_up && leader.is_some_and(|node| node.state.active || node.state.is_scouting())
            }
            Self::Elect => is_up && leader.is_some(),
            Self::Inspect => true,
        }
    }

    /// Returns the message to show when [`Self::eligible_targets`] is empty.
    pub(super) const fn no_target_message(self) -> &'static str {
        match self {
            Self::Crash => "Every node is already down.",
            Self::Restart => "No node is down.",
            Self::Slow => "Every node is already slow.",
            Self::Resend => "No node is waiting for a reply.",
            Self::Preempt => "No leader is active or scouting. Press e to start an election.",
            Self::Elect => "No leader is up.",
            Self::WipeDisk | Self::Inspect => "No such node is on screen.",
        }
    }
}

fn resend_or_ping_action(machine: Machine, world: &World) -> Result<Action, InjectionError> {
    let waiting = machine
        .processes()
        .find(|process| can_resend_or_ping(*process, world));
    match waiting.ok_or(InjectionError::NothingToResend(machine))? {
        ProcessId::Leader(id)
            if world
                .leader(id)
                .is_some_and(|node| node.state.preempted_by.is_some()) =>
        {
            Ok(Action::Ping(id))
        }
        process => Ok(Action::Resend(process)),
    }
}

/// Returns `true` if `process` has sent a request that is still unanswered, or monitors a rival.
fn can_resend_or_ping(process: ProcessId, world: &World) -> bool {
    match process {
        ProcessId::Client(id) => world
            .client(id)
            .is_some_and(|node| !node.state.pending.is_empty()),
        ProcessId::Replica(id) => world.replica(id).is_some_and(|node| {
            let replica = &node.state;
            !replica.proposals.is_empty()
                || replica.decisions.range(replica.slot_out..).next().is_some()
        }),
        ProcessId::Leader(id) => world.leader(id).is_some_and(|node| {
            let leader = &node.state;
            !leader.scouts.is_empty()
                || !leader.commanders.is_empty()
                || leader.preempted_by.is_some()
        }),
        ProcessId::Acceptor(_) => false,
    }
}

fn message_operation_action(
    operation: MessageOperation,
    envelope: &Envelope,
    world: &World,
) -> Result<Action, InjectionError> {
    let [from, to] = [envelope.from, envelope.to]
        .map(|end| BTreeSet::from([Machine::hosting(end, world.cluster())]));
    let link = match operation {
        MessageOperation::Drop => return Ok(Action::Drop(envelope.clone())),
        MessageOperation::Duplicate => return Ok(Action::Duplicate(envelope.clone())),
        MessageOperation::CutLink => Partition::new([from, to]),
        MessageOperation::CutOneWay => Partition::one_way(&from, &to),
    };
    let link = link.ok_or(InjectionError::NoLink)?;
    Ok(match world.partition() {
        Some(cut) if cut.cuts_all_links_of(&link) => cut
            .difference(&link)
            .map_or(Action::Heal, Action::Partition),
        _ => cut_additional_links_action(link, world),
    })
}

fn isolate_side_action(side: &BTreeSet<Machine>, world: &World) -> Result<Action, InjectionError> {
    let others = Machine::all(world.cluster())
        .filter(|machine| !side.contains(machine) && !is_client(*machine));
    let links =
        Partition::new([side.clone(), others.collect()]).ok_or(InjectionError::EmptySide)?;
    Ok(cut_additional_links_action(links, world))
}

/// Returns the action that cuts `links` in addition to those that are already cut.
fn cut_additional_links_action(links: Partition, world: &World) -> Action {
    Action::Partition(match world.partition() {
        Some(cut) => links.union(cut),
        None => links,
    })
}

fn leader_on_machine(machine: Machine) -> Result<LeaderId, InjectionError> {
    let leader = machine.processes().find_map(|process| match process {
        ProcessId::Leader(leader) => Some(leader),
        _ => None,
    });
    leader.ok_or(InjectionError::NotALeader(machine))
}

pub(super) const fn is_client(machine: Machine) -> bool {
    matches!(machine, Machine::Process(ProcessId::Client(_)))
}
