//! The description of a run's initial state, and its validation.

use std::mem::discriminant;

use itertools::Itertools;

use super::machine::Machine;
use crate::engine::protocol::{
    AcceptorId, ClientId, Cluster, CommandName, LeaderId, Op, ProtocolOptions, Slot,
};

/// The limit on the option `first_slot`. It is low enough that slot numbers never overflow.
const MAX_FIRST_SLOT: u32 = 1_000_000_000;

/// The initial state of a run.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Setup {
    /// The number of processes in each role.
    pub cluster: Cluster,
    /// The protocol variant and the enabled bugs.
    pub options: ProtocolOptions,
    /// The requests that a breadth-first search and random runs may submit, in this order.
    pub workload: Vec<ClientRequest>,
    /// The names to give to new commands, in order. When they run out, commands get `A`, `B`, …
    pub names: Vec<CommandName>,
}

impl Setup {
    /// Returns the setup of a run without a workload or names.
    pub const fn new(cluster: Cluster, options: ProtocolOptions) -> Self {
        Self { cluster, options, workload: Vec::new(), names: Vec::new() }
    }
}

/// A request that a client has yet to submit.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ClientRequest {
    /// The client.
    pub client: ClientId,
    /// The operation to request.
    pub op: Op,
}

/// A proposal that is handed directly to a leader, by the `propose` action.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct DirectProposal {
    /// The leader.
    pub leader: LeaderId,
    /// The slot.
    pub slot: Slot,
    /// The proposed command.
    pub command: CommandArgument,
}

/// The command of a [`DirectProposal`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum CommandArgument {
    /// A new command with this operation.
    New(Op),
    /// The command with this name. If no command has the name, `put k1 <name>` is created under
    /// that name.
    Named(CommandName),
}

/// An invalid cluster or option, or an unknown name.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SetupError {
    /// The cluster has no process of this role.
    #[error("a cluster needs at least one {0}")]
    MissingRole(&'static str),
    /// A role has more than [`Cluster::MAX_PER_ROLE`] processes.
    #[error("too many {role}s: got {count}, but the maximum is {max}", max = Cluster::MAX_PER_ROLE)]
    TooManyProcesses {
        /// The role's name.
        role: &'static str,
        /// The number requested.
        count: u8,
    },
    /// Standby acceptors (spares for a reconfiguration) were requested for a cluster whose roles
    /// share servers. Such a cluster can't be reconfigured.
    #[error("a cluster of servers can't have standby acceptors")]
    StandbyOnServers,
    /// A reconfiguration in the workload is invalid.
    #[error(transparent)]
    Reconfiguration(#[from] InvalidReconfiguration),
    /// A process or server is not part of the cluster.
    #[error("there is no {machine}: this cluster has {}", describe_machines_of_same_kind(*.machine, *.cluster))]
    NoSuchMachine {
        /// The unknown process or server.
        machine: Machine,
        /// The cluster.
        cluster: Cluster,
    },
    /// No command has this name.
    #[error("there is no command `{name}`: this run has {}", list_names(.known))]
    NoSuchCommand {
        /// The unknown name.
        name: CommandName,
        /// The names of the run's commands, from the oldest.
        known: Vec<CommandName>,
    },
    /// A quorum size is 0 or exceeds the number of acceptors.
    #[error("phase1_quorum and phase2_quorum must be from 1 to the number of acceptors")]
    QuorumOutOfRange,
    /// The window is 0.
    #[error("window must be 1 or more: with 0, nothing could ever be proposed")]
    EmptyWindow,
    /// The first slot is so high that slot numbers could overflow.
    #[error("first_slot must be at most {MAX_FIRST_SLOT}")]
    FirstSlotTooHigh,
}

/// The reason why a reconfiguration command can't be submitted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidReconfiguration {
    /// The acceptors share their servers with leaders and replicas.
    #[error("can't reconfigure a cluster of servers; use separate roles, as in `acceptors: 3`")]
    Colocated,
    /// The command names no acceptor.
    #[error("can't reconfigure: name at least one acceptor, as in `reconfigure A0`")]
    NoAcceptors,
    /// The new configuration could take over a slot that the old one may already be deciding.
    #[error(
        "can't reconfigure yet: slot {0} may already be in use, and the change could affect it; \
         complete more commands first, or increase the window"
    )]
    SlotInUse(Slot),
    /// The command names an acceptor that doesn't exist.
    #[error(
        "can't reconfigure: there is no {acceptor}; this cluster has A0 to {last}. To add \
         acceptors, start a run with standbys, as in `cluster: (standby: 2)`"
    )]
    UnknownAcceptor {
        /// The acceptor that was named.
        acceptor: AcceptorId,
        /// The last acceptor of the cluster.
        last: AcceptorId,
    },
    /// The command would change the number of acceptors, but the quorum sizes are fixed.
    #[error(
        "can't reconfigure to {actual} acceptors: phase1_quorum and phase2_quorum are set for \
         {expected}; name that many, or leave the quorums at a majority"
    )]
    WrongSize {
        /// The size of every configuration in this cluster.
        expected: usize,
        /// The number of different acceptors that were named.
        actual: usize,
    },
}

/// Names the members of `cluster` that are of the same kind as `example`: `A0 to A2`.
fn describe_machines_of_same_kind(example: Machine, cluster: Cluster) -> String {
    let members: Vec<Machine> = match example {
        Machine::Server(_) => cluster.colocated_servers().map(Machine::Server).collect(),
        Machine::Process(example) => cluster
            .processes()
            .filter(|process| discriminant(process) == discriminant(&example))
            .map(Machine::Process)
            .collect(),
    };
    match (members.as_slice(), example) {
        ([], Machine::Server(_)) => "no servers".to_owned(),
        ([], Machine::Process(_)) => "none of its kind".to_owned(),
        ([only], _) => format!("only {only}"),
        ([first, .., last], _) => format!("{first} to {last}"),
    }
}

/// Formats `names` as `A, B, C`. A long list shows only its last few names, and counts the rest.
fn list_names(names: &[CommandName]) -> String {
    const MAX_LISTED: usize = 8;
    let newest = names.iter().tail(MAX_LISTED).join(", ");
    match names.len() {
        0 => "no commands yet".to_owned(),
        1..=MAX_LISTED => newest,
        count => format!("{newest} and {} earlier", count - MAX_LISTED),
    }
}

/// Checks the number of processes in each role.
pub(super) fn check_cluster(cluster: Cluster) -> Result<(), SetupError> {
    if cluster.is_colocated && cluster.standby > 0 {
        return Err(SetupError::StandbyOnServers);
    }
    let required = if cluster.is_colocated {
        vec![("server", cluster.acceptors)]
    } else {
        vec![
            ("acceptor", cluster.acceptors),
            ("leader", cluster.leaders),
            ("replica", cluster.replicas),
        ]
    };
    for &(role, count) in &required {
        if count == 0 {
            return Err(SetupError::MissingRole(role));
        }
    }
    let all_acceptors = cluster.acceptors.saturating_add(cluster.standby);
    let others = [("client", cluster.clients), ("acceptor", all_acceptors)];
    for (role, count) in required.into_iter().chain(others) {
        if count > Cluster::MAX_PER_ROLE {
            return Err(SetupError::TooManyProcesses { role, count });
        }
    }
    Ok(())
}

/// Checks that `options` is valid for `cluster`.
pub(super) fn check_options(cluster: Cluster, options: &ProtocolOptions) -> Result<(), SetupError> {
    let valid_sizes = 1..=u32::from(cluster.acceptors);
    let mut quorum_sizes = options.phase1_quorum.iter().chain(&options.phase2_quorum);
    if !quorum_sizes.all(|size| valid_sizes.contains(size)) {
        return Err(SetupError::QuorumOutOfRange);
    }
    if options.window == 0 {
        return Err(SetupError::EmptyWindow);
    }
    if options.first_slot.0 > MAX_FIRST_SLOT {
        return Err(SetupError::FirstSlotTooHigh);
    }
    Ok(())
}
