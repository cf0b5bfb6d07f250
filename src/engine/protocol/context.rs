//! The read-only input that all handlers share: the cluster, the options and the commands.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::ballot::{Ballot, Slot};
use super::bug::Bug;
use super::command::{Command, CommandId, Op};
use super::command_name::{CommandName, is_reserved};
use super::configuration::Configuration;
use super::options::ProtocolOptions;
use super::process_id::{AcceptorId, ClientId, LeaderId, ProcessId, ReplicaId, ServerId};
use super::quorum::{AcceptorSet, QuorumTally};

/// A phase of the Synod protocol (section 2.2 of the PMMC paper).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Phase {
    /// A scout gets a ballot adopted, with `p1a` and `p1b` messages.
    One,
    /// A commander gets a pvalue accepted, with `p2a` and `p2b` messages.
    Two,
}

/// The information that every process has besides its own state.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct ProtocolContext {
    /// The processes that exist.
    pub cluster: Cluster,
    /// The protocol variant in use.
    pub options: ProtocolOptions,
    /// Every command requested so far, indexed by [`CommandId`], so that messages and process
    /// state can carry an id instead of the whole command.
    pub commands: imbl::Vector<Command>,
    ids_by_name: imbl::OrdMap<CommandName, CommandId>,
    /// The names to give to new commands before falling back on the letters `A`, `B`, …
    preferred_names: imbl::Vector<CommandName>,
    /// The index of the first free name in the sequence `A`, `B`, …, `Z`, `AA`, …
    next_letter_index: u32,
    reconfigurations: Vec<CommandId>,
}

impl ProtocolContext {
    /// Creates the context of a run in which no command has been requested.
    pub fn new(cluster: Cluster, options: ProtocolOptions) -> Self {
        Self {
            cluster,
            options,
            commands: imbl::Vector::new(),
            ids_by_name: imbl::OrdMap::new(),
            preferred_names: imbl::Vector::new(),
            next_letter_index: 0,
            reconfigurations: Vec::new(),
        }
    }

    /// Makes new commands take `names`, in order, before the letters `A`, `B`, …
    #[must_use]
    pub(crate) fn with_preferred_names(self, names: &[CommandName]) -> Self {
        let preferred_names = names.into();
        Self { preferred_names, ..self }
    }

    /// Registers `command` under the next unused name, such as `B`, and returns its id.
    pub fn add_command(&mut self, command: Command) -> CommandId {
        let letter = CommandName::letters(self.next_letter_index);
        let name = self.unused_names().next().unwrap_or(letter);
        self.insert_command(name, command)
    }

    /// Returns the id of the command called `name`. If there is none, registers `put k1 <name>`
    /// under that name, as a command of the first client.
    pub(crate) fn find_or_add_command(&mut self, name: CommandName) -> CommandId {
        if let Some(id) = self.command_named(name) {
            return id;
        }
        let client = self.cluster.clients().next();
        let op = Op::put_to_default_key(name.to_string());
        self.insert_command(name, Command { client, op })
    }

    fn insert_command(&mut self, name: CommandName, command: Command) -> CommandId {
        let index = self.commands.len() as u16;
        let id = CommandId { index, name };
        if let Op::Reconfigure(_) = command.op {
            self.reconfigurations.push(id);
        }
        self.commands.push_back(command);
        self.ids_by_name.insert(name, id);
        // Discard the used names at the front, so that naming the next command needn't skip them.
        while self.preferred_names.front().is_some_and(|&name| !self.is_name_free(name)) {
            self.preferred_names.pop_front();
        }
        while !self.is_name_free(CommandName::letters(self.next_letter_index)) {
            self.next_letter_index += 1;
        }
        id
    }

    /// Returns the default names of the next commands: the unused
    /// [preferred names](Self::with_preferred_names), and then the unused letters.
    pub(crate) fn unused_names(&self) -> impl Iterator<Item = CommandName> {
        let letters = (self.next_letter_index..).map(CommandName::letters);
        self.preferred_names
            .iter()
            .copied()
            .chain(letters)
            .filter(|&name| self.is_name_free(name))
            .unique()
    }

    fn is_name_free(&self, name: CommandName) -> bool {
        !self.ids_by_name.contains_key(&name) && !is_reserved(name.as_str())
    }

    /// Returns the id of the command that has exactly this name, if there is one.
    pub fn command_named(&self, name: CommandName) -> Option<CommandId> {
        self.ids_by_name.get(&name).copied()
    }

    /// Returns the ids of all commands, in the order of their names.
    pub fn command_ids(&self) -> impl Iterator<Item = CommandId> {
        self.ids_by_name.values().copied()
    }

    /// Returns the reconfiguration commands, in the order in which they were requested.
    pub fn reconfigurations(&self) -> &[CommandId] {
        &self.reconfigurations
    }

    /// Returns `true` if a reconfiguration has been requested. Until then, every slot belongs to
    /// the initial configuration, so no process has to keep track of configurations.
    pub(crate) const fn has_reconfiguration_request(&self) -> bool {
        !self.reconfigurations.is_empty()
    }

    /// Returns the command that `id` stands for, or `None` if there is none.
    pub fn command(&self, id: CommandId) -> Option<&Command> {
        self.commands.get(id.index())
    }

    /// Returns the new set of acceptors if `id` is a reconfiguration, or else `None`.
    pub fn reconfiguration_acceptors(&self, id: CommandId) -> Option<&BTreeSet<AcceptorId>> {
        match &self.command(id)?.op {
            Op::Reconfigure(acceptors) => Some(acceptors),
            Op::Put { .. } | Op::Get { .. } | Op::Append { .. } | Op::Buy { .. } | Op::Noop => None,
        }
    }

    /// Returns the members of `configuration`.
    pub fn acceptors_of(&self, configuration: Configuration) -> AcceptorSet {
        match configuration {
            Configuration::Initial => (0..self.cluster.acceptors).map(AcceptorId).collect(),
            Configuration::Installed { command, .. } => {
                let named = self.reconfiguration_acceptors(command);
                named.into_iter().flatten().copied().collect()
            }
        }
    }

    /// Returns an empty tally of the quorum that `phase` needs in `configuration`.
    ///
    /// The quorum is a majority unless an option sets another size, as in Flexible Paxos. Injected
    /// bugs don't affect the result, although they may make a leader wait for a different quorum.
    pub fn quorum(&self, phase: Phase, configuration: Configuration) -> QuorumTally {
        let members = self.acceptors_of(configuration);
        let size = match phase {
            Phase::One => self.options.phase1_quorum,
            Phase::Two => self.options.phase2_quorum,
        };
        match size {
            Some(size) => QuorumTally::new(members, size as usize),
            None => QuorumTally::majority(members),
        }
    }

    /// Returns the configuration that `command` installs when it is decided in `slot`, or `None` if
    /// it is not a reconfiguration.
    ///
    /// In the paper's Figure 1: `⟨slot_in − WINDOW, ⟨·, ·, op⟩⟩ ∈ decisions ∧ isreconfig(op)`.
    pub(crate) fn configuration_installed_by(
        &self,
        slot: Slot,
        command: CommandId,
    ) -> Option<Configuration> {
        self.reconfiguration_acceptors(command)?;
        Some(Configuration::Installed {
            first_slot: slot.plus(self.reconfiguration_delay()),
            command,
        })
    }

    /// Returns `true` if no bug is enabled, every field that Paxos needs after a crash is in stable
    /// storage, and quorums intersect.
    pub fn is_correct_paxos(&self) -> bool {
        !self.options.has_bug_or_unsafe_storage() && self.quorums_intersect()
    }

    /// Returns `true` if every phase 1 quorum shares an acceptor with every phase 2 quorum, which
    /// is all that safety needs. Checking the initial configuration is enough: if an option sets a
    /// quorum size, no reconfiguration may change the number of acceptors.
    pub fn quorums_intersect(&self) -> bool {
        let size = |phase| self.quorum(phase, Configuration::Initial).size();
        size(Phase::One) + size(Phase::Two) > usize::from(self.cluster.acceptors)
    }
}

// The parameters that an injected bug can change. Most bugs are implemented as wrappers around a
// handler, in `interceptors.rs`. These parameters are here because the code that picks the next
// step or draws the screen needs the changed values too.
impl ProtocolContext {
    /// Returns the quorum that a leader actually waits for. With a bug, it can differ from
    /// [`Self::quorum`].
    pub(crate) fn quorum_subject_to_bugs(
        &self,
        phase: Phase,
        configuration: Configuration,
    ) -> QuorumTally {
        let quorum = self.quorum(phase, configuration);
        let has_bug = |bug| self.options.has_bug(bug);
        let size = match phase {
            Phase::One if has_bug(Bug::ScoutQuorum1) => 1,
            Phase::Two if has_bug(Bug::CommanderQuorum1) => 1,
            _ if has_bug(Bug::HalfQuorum) => quorum.members().count().div_ceil(2),
            _ if has_bug(Bug::OldQuorumSize) => self.quorum(phase, Configuration::Initial).size(),
            Phase::One | Phase::Two => quorum.size(),
        };
        QuorumTally::new(quorum.members(), size)
    }

    /// Returns the ballot that a leader actually uses if it picks `ballot`. With
    /// [`Bug::NoTiebreak`], every ballot has the id of leader 0.
    pub(crate) fn ballot_subject_to_bugs(&self, ballot: Ballot) -> Ballot {
        if self.options.has_bug(Bug::NoTiebreak) {
            return Ballot { leader: LeaderId(0), ..ballot };
        }
        ballot
    }

    /// Returns the number of slots after which a reconfiguration takes effect: `WINDOW`.
    pub fn reconfiguration_delay(&self) -> u32 {
        if self.options.has_bug(Bug::ReconfigureAtOnce) {
            return 1;
        }
        self.options.window
    }
}

/// The number of processes of each role.
///
/// Tolerating `f` crashes takes `2f + 1` acceptors, `f + 1` leaders and `f + 1` replicas. The
/// default has `f = 1` and one client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Cluster {
    /// The number of acceptors in the initial configuration.
    pub acceptors: u8,
    /// The number of further acceptors, which take part only after a reconfiguration names them.
    pub standby: u8,
    /// The number of leaders.
    pub leaders: u8,
    /// The number of replicas.
    pub replicas: u8,
    /// The number of clients.
    pub clients: u8,
    /// Whether the replica, leader and acceptor with the same index share a server, and so crash
    /// and restart together (section 4.4).
    pub is_colocated: bool,
}

impl Default for Cluster {
    fn default() -> Self {
        Self { acceptors: 3, standby: 0, leaders: 2, replicas: 2, clients: 1, is_colocated: false }
    }
}

impl Cluster {
    /// The maximum number of processes of one role.
    pub const MAX_PER_ROLE: u8 = 99;

    /// Creates a cluster of `servers` servers, each running a replica, a leader and an acceptor.
    pub const fn new_colocated(servers: u8, clients: u8) -> Self {
        Self {
            acceptors: servers,
            standby: 0,
            leaders: servers,
            replicas: servers,
            clients,
            is_colocated: true,
        }
    }

    /// Returns the ids of all clients, in order.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        (0..self.clients).map(ClientId)
    }

    /// Returns the ids of all replicas, in order.
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// Returns the ids of all leaders, in order.
    pub fn leaders(&self) -> impl Iterator<Item = LeaderId> + use<> {
        (0..self.leaders).map(LeaderId)
    }

    /// Returns the ids of all acceptors, in order: the initial configuration, then the standbys.
    pub fn acceptors(&self) -> impl Iterator<Item = AcceptorId> + use<> {
        (0..self.acceptors.saturating_add(self.standby)).map(AcceptorId)
    }

    /// Returns the highest slot that a majority of the replicas has reached. `slot_outs` may omit
    /// some replicas; with fewer than a majority, the result is slot 0.
    ///
    /// Lower slots may be garbage collected. Section 4.2 allows that once `f + 1` of `2f + 1`
    /// replicas have performed them. If there are only two replicas, both must have performed them.
    pub(crate) fn majority_slot_out(self, slot_outs: impl Iterator<Item = Slot>) -> Slot {
        let mut slot_outs: Vec<Slot> = slot_outs.collect();
        slot_outs.sort_unstable();
        let slowest_of_majority = slot_outs.iter().nth_back(usize::from(self.replicas) / 2);
        slowest_of_majority.copied().unwrap_or_default()
    }

    /// Returns the ids of all servers, in order. There are none unless the cluster is colocated.
    pub fn colocated_servers(&self) -> impl Iterator<Item = ServerId> + use<> {
        let count = if self.is_colocated { self.acceptors } else { 0 };
        (0..count).map(ServerId)
    }

    /// Returns the ids of all processes: clients, then replicas, leaders and acceptors.
    pub fn processes(&self) -> impl Iterator<Item = ProcessId> + use<> {
        let clients = self.clients().map(ProcessId::from);
        let replicas = self.replicas().map(ProcessId::from);
        let leaders = self.leaders().map(ProcessId::from);
        let acceptors = self.acceptors().map(ProcessId::from);
        clients.chain(replicas).chain(leaders).chain(acceptors)
    }

    /// Returns `true` if `process` exists in this cluster.
    pub fn contains(&self, process: ProcessId) -> bool {
        self.processes().any(|other| other == process)
    }
}
