//! The state of the whole cluster, the actions that change it, and queries about it.

mod apply;
mod enabled_actions;
mod reconfiguration;

use std::collections::BTreeSet;
use std::sync::Arc;

use itertools::Itertools;

pub(crate) use apply::MAX_ROUND;
pub use enabled_actions::NotEnabled;
pub use reconfiguration::{AcceptorStatus, MembershipChange};

use super::setup::{ClientRequest, Setup, SetupError, check_cluster, check_options};
use super::{Envelope, Machine, Network, Partition, Process, ProcessRef};
use crate::engine::protocol::{
    Acceptor, AcceptorId, Ballot, Client, ClientId, Cluster, Command, CommandId, CommandName,
    Configuration, Leader, LeaderId, LeaderStart, Op, Phase, PhaseRequest, ProcessId,
    ProtocolContext, QuorumTally, Replica, ReplicaId, Slot,
};

/// The state of every process and of the network. Cloning is cheap.
///
/// A world holds only what can affect later steps, so different runs can lead to equal worlds. What
/// happened earlier is in [`History`](super::History).
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct World {
    pub(crate) context: Arc<ProtocolContext>,
    pub(crate) clients: Vec<Process<Client>>,
    pub(crate) replicas: Vec<Process<Replica>>,
    pub(crate) leaders: Vec<Process<Leader>>,
    pub(crate) acceptors: Vec<Process<Acceptor>>,
    pub(crate) network: Network,
    pub(crate) partition: Option<Partition>,
    slow_machines: BTreeSet<Machine>,
    /// The requests that a breadth-first search and random runs may submit, in this order.
    pub(crate) workload: Arc<Vec<ClientRequest>>,
    /// The number of requests of `workload` that have been submitted.
    pub(crate) next_workload_index: usize,
    /// A new configuration must take effect after this slot, because the slot may already have a
    /// proposal, even beyond the current window.
    ///
    /// Such a proposal can arise in two ways. [`Action::Propose`](super::Action::Propose) can use
    /// any slot. Also, if `WINDOW` shrinks from 5 to 2, a replica may already have proposed for
    /// slot 5.
    last_slot_barred_to_new_configurations: Option<Slot>,
}

impl World {
    /// Creates the initial state of `setup`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if the cluster size, an option or the workload is invalid.
    pub fn new(setup: &Setup) -> Result<Self, SetupError> {
        let cluster = setup.cluster;
        check_cluster(cluster)?;
        check_options(cluster, &setup.options)?;
        let context =
            ProtocolContext::new(cluster, setup.options.clone()).with_preferred_names(&setup.names);
        let mut world = Self {
            clients: start_processes(cluster.clients().map(|_| Client::default())),
            replicas: start_processes(cluster.replicas().map(|id| Replica::new(id, &context))),
            leaders: start_processes(cluster.leaders().map(|id| Leader::new(id, &context))),
            acceptors: start_processes(cluster.acceptors().map(|_| Acceptor::default())),
            context: Arc::new(context),
            network: Network::default(),
            partition: None,
            slow_machines: BTreeSet::new(),
            workload: Arc::new(setup.workload.clone()),
            next_workload_index: 0,
            last_slot_barred_to_new_configurations: None,
        };
        for request in &setup.workload {
            world.check_exists(request.client)?;
            world.check_reconfiguration_op(&request.op)?;
        }
        if setup.options.start == LeaderStart::Run {
            for id in cluster.leaders() {
                world.start_next_election(id);
            }
        }
        Ok(world)
    }

    /// Checks that a process or server is part of the cluster.
    pub(crate) fn check_exists(&self, machine: impl Into<Machine>) -> Result<(), SetupError> {
        let (machine, cluster) = (machine.into(), self.cluster());
        if machine.exists_in(cluster) {
            return Ok(());
        }
        // `elect S3` is parsed as an election of `L3`, but the error should name the server `S3`.
        let machine = match machine {
            Machine::Process(process) => Machine::hosting(process, cluster),
            Machine::Server(_) => machine,
        };
        Err(SetupError::NoSuchMachine { machine, cluster })
    }

    /// Registers `command` and returns its id.
    pub(crate) fn add_command(&mut self, command: Command) -> CommandId {
        let id = Arc::make_mut(&mut self.context).add_command(command);
        if self.context.reconfiguration_acceptors(id).is_some() {
            for leader in &mut self.leaders {
                leader.state_mut().track_configurations();
            }
        }
        id
    }

    /// Returns a default operation for the next command: `put k1 v1`, `put k1 v2` and so on.
    pub(crate) fn next_default_op(&self) -> Op {
        let number = self.context.commands.len() + 1;
        Op::put_to_default_key(format!("v{number}"))
    }

    /// Returns the command that has exactly this name, or an error that lists the names.
    pub(crate) fn existing_command(&self, name: CommandName) -> Result<CommandId, SetupError> {
        self.context.command_named(name).ok_or_else(|| {
            let oldest_first = self.context.command_ids().sorted();
            let known = oldest_first.map(CommandId::name).collect();
            SetupError::NoSuchCommand { name, known }
        })
    }

    /// Returns the cluster size, the options and the commands requested so far.
    pub fn context(&self) -> &ProtocolContext {
        &self.context
    }

    /// Returns the number of processes in each role.
    pub fn cluster(&self) -> Cluster {
        self.context.cluster
    }

    /// Returns the clients, indexed by id.
    pub fn clients(&self) -> &[Process<Client>] {
        &self.clients
    }

    /// Returns the replicas, indexed by id.
    pub fn replicas(&self) -> &[Process<Replica>] {
        &self.replicas
    }

    /// Returns the leaders, indexed by id.
    pub fn leaders(&self) -> &[Process<Leader>] {
        &self.leaders
    }

    /// Returns the acceptors, indexed by id.
    pub fn acceptors(&self) -> &[Process<Acceptor>] {
        &self.acceptors
    }

    /// Returns the client `id`, if it exists.
    pub fn client(&self, id: ClientId) -> Option<&Process<Client>> {
        self.clients.get(usize::from(id))
    }

    /// Returns the replica `id`, if it exists.
    pub fn replica(&self, id: ReplicaId) -> Option<&Process<Replica>> {
        self.replicas.get(usize::from(id))
    }

    /// Returns the leader `id`, if it exists.
    pub fn leader(&self, id: LeaderId) -> Option<&Process<Leader>> {
        self.leaders.get(usize::from(id))
    }

    /// Returns the acceptor `id`, if it exists.
    pub fn acceptor(&self, id: AcceptorId) -> Option<&Process<Acceptor>> {
        self.acceptors.get(usize::from(id))
    }

    /// Returns the messages in flight.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// Returns the current partition, if any.
    pub fn partition(&self) -> Option<&Partition> {
        self.partition.as_ref()
    }

    /// Returns `true` if `process` runs on a slow machine.
    pub fn is_slow(&self, process: ProcessId) -> bool {
        self.slow_machines.iter().any(|machine| machine.hosts(process))
    }

    /// Returns `true` if any machine is slow.
    pub(crate) fn has_slow_machine(&self) -> bool {
        !self.slow_machines.is_empty()
    }

    /// Returns `true` if a link is cut or a machine is slow.
    pub fn has_network_fault(&self) -> bool {
        self.partition.is_some() || self.has_slow_machine()
    }

    /// Returns the first request of the workload that has not been submitted.
    pub fn next_workload_request(&self) -> Option<&ClientRequest> {
        self.workload.get(self.next_workload_index)
    }

    /// Returns the state of `process`, if it exists.
    pub fn process(&self, process: ProcessId) -> Option<ProcessRef<'_>> {
        match process {
            ProcessId::Client(id) => self.client(id).map(ProcessRef::Client),
            ProcessId::Replica(id) => self.replica(id).map(ProcessRef::Replica),
            ProcessId::Leader(id) => self.leader(id).map(ProcessRef::Leader),
            ProcessId::Acceptor(id) => self.acceptor(id).map(ProcessRef::Acceptor),
        }
    }

    /// Returns every process with its id, in the order of [`Cluster::processes`].
    pub fn processes(&self) -> impl Iterator<Item = (ProcessId, ProcessRef<'_>)> {
        self.cluster().processes().filter_map(|process| Some((process, self.process(process)?)))
    }

    /// Returns `true` if `process` exists and is running.
    pub fn is_up(&self, process: ProcessId) -> bool {
        self.process(process).is_some_and(ProcessRef::is_up)
    }

    /// Returns `true` if `machine` exists and is running.
    pub fn is_machine_up(&self, machine: Machine) -> bool {
        machine.processes().all(|process| self.is_up(process))
    }

    /// Returns `true` unless a partition cuts the link from `from` to `to`.
    pub fn is_link_intact(&self, from: ProcessId, to: ProcessId) -> bool {
        match &self.partition {
            Some(partition) => partition.connects(from, to),
            None => true,
        }
    }
}

fn start_processes<T>(states: impl Iterator<Item = T>) -> Vec<Process<T>> {
    states.map(Arc::new).map(|state| Process { up: true, state }).collect()
}

// Who leads, and who can reach whom despite the current crashes and partition.
impl World {
    /// Returns the active or campaigning leader with the highest ballot. A leader is campaigning if
    /// it is in phase 1 and has not been preempted.
    pub(crate) fn current_leader(&self) -> Option<&Leader> {
        self.current_leader_among(self.cluster().leaders())
    }

    pub(crate) fn current_leader_among(
        &self,
        ids: impl Iterator<Item = LeaderId>,
    ) -> Option<&Leader> {
        ids.map(|id| self.leader_state(id))
            .filter(|leader| leader.is_active_or_campaigning())
            .max_by_key(|leader| leader.ballot_num)
    }

    /// Returns `true` if `envelope` is a `p1b` or a `p2b` whose scout or commander has exited. A
    /// correct leader ignores such a reply, even if it is a rejection.
    pub(crate) fn is_late_reply(&self, envelope: &Envelope) -> bool {
        let ProcessId::Leader(id) = envelope.to else {
            return false;
        };
        let leader = self.leader_state(id);
        match envelope.message.request_made_or_answered() {
            Some(PhaseRequest::P1a(ballot)) => !leader.scouts.contains_key(&ballot),
            Some(PhaseRequest::P2a(pvalue)) => !leader.commanders.contains_key(&pvalue),
            None => false,
        }
    }

    /// Returns the replies in flight that reject `ballot` in favor of a higher ballot.
    pub(crate) fn higher_replies_to(&self, ballot: Ballot) -> impl Iterator<Item = &Envelope> {
        let replies = self.cluster().acceptors().flat_map(move |acceptor| {
            self.network().messages_on_link(acceptor.into(), ballot.leader.into())
        });
        replies.filter(move |Envelope { message, .. }| {
            message.request_ballot() == Some(ballot) && message.ballot() > Some(ballot)
        })
    }

    /// Returns `true` if a message from `from` can get to `to`: `to` is up, and the link works.
    pub fn can_send(&self, from: ProcessId, to: ProcessId) -> bool {
        self.is_up(to) && self.is_link_intact(from, to)
    }

    /// Returns `true` if both processes are up and the link between them works in both directions.
    pub fn can_exchange_messages(
        &self,
        one: impl Into<ProcessId>,
        other: impl Into<ProcessId>,
    ) -> bool {
        let (one, other) = (one.into(), other.into());
        self.can_send(one, other) && self.can_send(other, one)
    }

    /// Returns `true` if `leader` is up, and a running replica can send it proposals.
    pub(crate) fn can_get_proposals(&self, leader: LeaderId) -> bool {
        self.cluster()
            .replicas()
            .map(ProcessId::from)
            .any(|replica| self.is_up(replica) && self.can_send(replica, leader.into()))
    }

    /// Returns a leader that `leader` monitors, and that replies to its pings.
    pub(crate) fn monitored_leader_that_replies(&self, leader: LeaderId) -> Option<LeaderId> {
        let monitored = self.leader_state(leader).monitored_ballots(self.context());
        monitored.into_iter().map(|ballot| ballot.leader).find(|&rival| {
            self.can_exchange_messages(leader, rival) && !self.leader_state(rival).is_idle()
        })
    }

    /// Returns `true` if `leader` can reach enough members of `configuration` to complete `phase`.
    pub(crate) fn can_reach_quorum_of(
        &self,
        leader: LeaderId,
        configuration: Configuration,
        phase: Phase,
    ) -> bool {
        self.tally_reachable_acceptors(leader, configuration, phase).is_reached()
    }

    /// Returns the best tally that `leader` can get in `phase`: the tally after every reachable
    /// acceptor of `configuration` has replied.
    pub(crate) fn tally_reachable_acceptors(
        &self,
        leader: LeaderId,
        configuration: Configuration,
        phase: Phase,
    ) -> QuorumTally {
        let quorum = self.context().quorum_subject_to_bugs(phase, configuration);
        quorum.with_replies_where(|acceptor| self.can_exchange_messages(leader, acceptor))
    }
}

// Shorthands for ids that are known to exist in the cluster. They panic on any other id.
impl World {
    pub(crate) fn leader_state(&self, leader: LeaderId) -> &Leader {
        &self.leaders()[usize::from(leader)].state
    }

    pub(crate) fn replica_state(&self, replica: ReplicaId) -> &Replica {
        &self.replicas()[usize::from(replica)].state
    }

    /// Returns `true` if a replica knows the decision of `slot`. The history can't tell, because a
    /// decision may be sent and then lost.
    pub(crate) fn is_decided_at_a_replica(&self, slot: Slot) -> bool {
        let mut replicas = self.replicas().iter().map(|node| &node.state);
        replicas.any(|replica| replica.slot_out > slot || replica.decisions.contains_key(&slot))
    }

    pub(crate) fn acceptor_state(&self, acceptor: AcceptorId) -> &Acceptor {
        &self.acceptors()[usize::from(acceptor)].state
    }

    pub(crate) fn promised_ballot(&self, acceptor: AcceptorId) -> Option<Ballot> {
        self.acceptor_state(acceptor).ballot_num
    }
}
