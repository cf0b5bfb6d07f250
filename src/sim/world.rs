//! The world: a plain value.

use std::mem::discriminant;
use std::sync::Arc;

use crate::protocol::{
    Acceptor, AcceptorId, Bug, Client, ClientId, Cluster, Command, CommandId, Context, Leader,
    LeaderId, LeaderStart, Op, ProcessId, ProtocolConfig, Replica, ReplicaId, Slot,
};

use super::{
    InvalidReconfiguration, Machine, Network, Partition, Process, ProcessInput, ProcessRef,
};

/// A request that a random or searched run may make.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[allow(missing_docs)]
pub struct ClientRequest {
    pub client: ClientId,
    pub op: Op,
}

/// A command that lies at a leader before step 1.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct InitialProposal {
    /// At which leader.
    pub leader: LeaderId,
    /// For which slot.
    pub slot: Slot,
    /// What it wants there.
    pub command: InitialCommand,
}

/// The command of a proposal that lies at a leader before step 1.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum InitialCommand {
    /// A new command.
    New(Op),
    /// The command that an earlier proposal made.
    Existing(CommandId),
}

/// How a run begins.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
#[allow(missing_docs)]
pub struct Setup {
    pub cluster: Cluster,
    pub config: ProtocolConfig,
    /// What random and searched runs may request, in this order.
    pub workload: Vec<ClientRequest>,
    pub proposals: Vec<InitialProposal>,
}

/// Why there can be no such world: a sentence.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct SetupError(String);

impl From<InvalidReconfiguration> for SetupError {
    fn from(error: InvalidReconfiguration) -> Self {
        Self(error.to_string())
    }
}

/// The whole cluster at one moment. Equal worlds are equal bytes; what was ever voted or decided is kept beside it, in
/// [`super::History`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct World {
    pub(crate) context: Arc<Context>,
    pub(crate) clients: Vec<Process<Client>>,
    pub(crate) replicas: Vec<Process<Replica>>,
    pub(crate) leaders: Vec<Process<Leader>>,
    pub(crate) acceptors: Vec<Process<Acceptor>>,
    pub(crate) network: Network,
    pub(crate) partition: Option<Partition>,
    pub(crate) workload: Arc<Vec<ClientRequest>>,
    /// How many requests of the workload were made.
    pub(crate) requests_issued: usize,
}

impl World {
    /// The world before step 1.
    pub fn new(setup: &Setup) -> Result<Self, SetupError> {
        check_cluster(setup.cluster)?;
        check_config(setup.cluster, &setup.config)?;
        let context = Context {
            cluster: setup.cluster,
            config: setup.config.clone(),
            commands: imbl::Vector::new(),
        };
        let mut world = Self {
            clients: setup
                .cluster
                .clients()
                .map(|_| running_process(Client::default()))
                .collect(),
            replicas: setup
                .cluster
                .replicas()
                .map(|id| running_process(Replica::new(id, &context)))
                .collect(),
            leaders: setup
                .cluster
                .leaders()
                .map(|id| running_process(Leader::new(id)))
                .collect(),
            acceptors: setup
                .cluster
                .acceptors()
                .map(|_| running_process(Acceptor::default()))
                .collect(),
            context: Arc::new(context),
            network: Network::default(),
            partition: None,
            workload: Arc::new(setup.workload.clone()),
            requests_issued: 0,
        };
        for request in &setup.workload {
            world.check_exists(request.client)?;
            world.check_op(&request.op)?;
        }
        for proposal in &setup.proposals {
            world.add_initial_proposal(proposal)?;
        }
        if setup.config.start == LeaderStart::Run {
            for id in setup.cluster.leaders() {
                world.run_handler(id.into(), &ProcessInput::StartElection);
            }
        }
        Ok(world)
    }

    fn add_initial_proposal(&mut self, proposal: &InitialProposal) -> Result<(), SetupError> {
        let InitialProposal {
            leader,
            slot,
            command,
        } = proposal;
        self.check_exists(*leader)?;
        let first = self.context.config.first_slot;
        if *slot < first {
            return Err(SetupError(format!(
                "slot {slot} is below the first slot, {first}"
            )));
        }
        let command = match command {
            InitialCommand::New(op) => {
                self.check_op(op)?;
                let client = self.context.cluster.clients().next();
                self.add_command(Command {
                    client,
                    op: op.clone(),
                })
            }
            InitialCommand::Existing(id) if self.context.command(*id).is_some() => *id,
            InitialCommand::Existing(id) => {
                return Err(SetupError(format!(
                    "a proposal repeats {id} before any other has that command"
                )));
            }
        };
        let proposals = &mut self.leaders[usize::from(*leader)].state_mut().proposals;
        if proposals.insert(*slot, command).is_some() {
            return Err(SetupError(format!(
                "{leader} cannot hold two proposals for slot {slot}"
            )));
        }
        Ok(())
    }

    /// Refuses a process that isn't part of the cluster.
    pub(crate) fn check_exists(&self, process: impl Into<Machine>) -> Result<(), SetupError> {
        let process = process.into();
        if process.exists_in(self.cluster()) {
            return Ok(());
        }
        Err(SetupError(format!(
            "there is no {process}: this cluster has {}",
            self.describe_role_members(process)
        )))
    }

    /// The processes of the same role, or the servers, in words: `A0 to A2`.
    pub(crate) fn describe_role_members(&self, like: impl Into<Machine>) -> String {
        let cluster = self.cluster();
        let (there, none): (Vec<Machine>, _) = match like.into() {
            Machine::Server(_) => (
                cluster.servers().map(Machine::Server).collect(),
                "no servers",
            ),
            Machine::Process(like) => {
                let mut processes: Vec<ProcessId> = cluster.processes().collect();
                processes.retain(|other| discriminant(other) == discriminant(&like));
                let machines = processes.into_iter().map(Machine::from);
                (machines.collect(), "none of its kind")
            }
        };
        match there.as_slice() {
            [] => none.to_owned(),
            [only] => format!("only {only}"),
            [first, .., last] => format!("{first} to {last}"),
        }
    }

    /// Adds a command to the table and gives it the next letter.
    pub(crate) fn add_command(&mut self, command: Command) -> CommandId {
        let commands = &mut Arc::make_mut(&mut self.context).commands;
        commands.push_back(command);
        CommandId((commands.len() - 1) as u16)
    }

    /// What of the workload was not requested yet.
    pub(crate) fn remaining_workload(&self) -> &[ClientRequest] {
        self.workload
            .get(self.requests_issued..)
            .unwrap_or_default()
    }

    /// The rules, the cluster and the commands so far.
    pub fn context(&self) -> &Context {
        &self.context
    }

    /// The cluster's size.
    pub fn cluster(&self) -> Cluster {
        self.context.cluster
    }

    /// Clients, by id.
    pub fn clients(&self) -> &[Process<Client>] {
        &self.clients
    }

    /// Replicas, by id.
    pub fn replicas(&self) -> &[Process<Replica>] {
        &self.replicas
    }

    /// Leaders, by id.
    pub fn leaders(&self) -> &[Process<Leader>] {
        &self.leaders
    }

    /// Acceptors, by id.
    pub fn acceptors(&self) -> &[Process<Acceptor>] {
        &self.acceptors
    }

    /// One client, if there is such a one.
    pub fn client(&self, id: ClientId) -> Option<&Process<Client>> {
        self.clients.get(usize::from(id))
    }

    /// One replica, if there is such a one.
    pub fn replica(&self, id: ReplicaId) -> Option<&Process<Replica>> {
        self.replicas.get(usize::from(id))
    }

    /// One leader, if there is such a one.
    pub fn leader(&self, id: LeaderId) -> Option<&Process<Leader>> {
        self.leaders.get(usize::from(id))
    }

    /// One acceptor, if there is such a one.
    pub fn acceptor(&self, id: AcceptorId) -> Option<&Process<Acceptor>> {
        self.acceptors.get(usize::from(id))
    }

    /// The messages in flight.
    pub fn network(&self) -> &Network {
        &self.network
    }

    /// How the network is cut, if it is.
    pub fn partition(&self) -> Option<&Partition> {
        self.partition.as_ref()
    }

    /// The next request of the workload, if any is left.
    pub fn next_workload_request(&self) -> Option<&ClientRequest> {
        self.workload.get(self.requests_issued)
    }

    /// The state of one process, if there is such a one.
    pub fn process(&self, process: ProcessId) -> Option<ProcessRef<'_>> {
        match process {
            ProcessId::Client(id) => self.client(id).map(ProcessRef::Client),
            ProcessId::Replica(id) => self.replica(id).map(ProcessRef::Replica),
            ProcessId::Leader(id) => self.leader(id).map(ProcessRef::Leader),
            ProcessId::Acceptor(id) => self.acceptor(id).map(ProcessRef::Acceptor),
        }
    }

    /// The same, but no scout remembers who reported what: only what breaks a rule does, and at
    /// first that changes nothing.
    pub(super) fn without_reports(&self) -> Self {
        let mut world = self.clone();
        for node in &mut world.leaders {
            let scouts = &mut node.state_mut().scouts;
            for (ballot, mut scout) in scouts.clone() {
                scout.reports.clear();
                scouts.insert(ballot, scout);
            }
        }
        world
    }

    /// The states of all processes, in their fixed order.
    pub fn processes(&self) -> impl Iterator<Item = (ProcessId, ProcessRef<'_>)> {
        let processes = self.cluster().processes();
        processes.filter_map(|process| Some((process, self.process(process)?)))
    }

    /// Whether this process is there and up.
    pub fn is_up(&self, process: ProcessId) -> bool {
        self.process(process).is_some_and(ProcessRef::is_up)
    }

    /// Whether this machine is there and up.
    pub fn is_machine_up(&self, machine: Machine) -> bool {
        machine.processes().all(|process| self.is_up(process))
    }

    /// Whether messages between these two get through the cut.
    pub fn are_connected(&self, a: ProcessId, b: ProcessId) -> bool {
        match &self.partition {
            Some(partition) => partition.connects(a, b),
            None => true,
        }
    }
}

fn running_process<T>(state: T) -> Process<T> {
    Process {
        up: true,
        state: Arc::new(state),
    }
}

fn check_cluster(cluster: Cluster) -> Result<(), SetupError> {
    let Cluster {
        acceptors,
        standby,
        leaders,
        replicas,
        clients,
        is_colocated: is_on_servers,
    } = cluster;
    if cluster.is_colocated && cluster.is_reconfigurable() {
        return Err(SetupError(
            "a cluster of servers can't have standby acceptors".to_owned(),
        ));
    }
    let roles = if is_on_servers {
        vec![("server", acceptors)]
    } else {
        vec![
            ("acceptor", acceptors),
            ("leader", leaders),
            ("replica", replicas),
        ]
    };
    for (role, count) in &roles {
        if *count == 0 {
            return Err(SetupError(format!("a cluster needs at least one {role}")));
        }
    }
    let most = Cluster::MAX_PER_ROLE;
    for (role, count) in roles.into_iter().chain([
        ("client", clients),
        ("acceptor", acceptors.saturating_add(standby)),
    ]) {
        if count > most {
            return Err(SetupError(format!(
                "{count} {role}s are too many: at most {most} fit"
            )));
        }
    }
    Ok(())
}

/// Whether these rules can be played in this cluster.
pub(super) fn check_config(cluster: Cluster, rules: &ProtocolConfig) -> Result<(), SetupError> {
    let refuse = |why: &str| Err(SetupError(why.to_owned()));
    let possible = 1..=u32::from(cluster.acceptors);
    for size in rules.phase1_quorum.iter().chain(&rules.phase2_quorum) {
        if !possible.contains(size) {
            return refuse(
                "phase1_quorum and phase2_quorum must be from 1 to the number of acceptors",
            );
        }
    }
    if rules.window == 0 {
        return refuse("window must be 1 or more: with 0 no slot could ever be proposed");
    }
    // No run is so long that its slots come to an end.
    if rules.first_slot.0 > 1_000_000_000 {
        return refuse("first_slot must be 1000000000 at most");
    }
    if rules.has_bug(Bug::HalfQuorum) && !cluster.acceptors.is_multiple_of(2) {
        return refuse(
            "half_quorum needs an even number of acceptors, like 4: otherwise half or more is always a majority",
        );
    }
    Ok(())
}
