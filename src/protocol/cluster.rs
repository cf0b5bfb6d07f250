//! The processes of a cluster.

use super::ballot::Slot;
use super::process_id::{AcceptorId, ClientId, LeaderId, ProcessId, ReplicaId, ServerId};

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
        Self {
            acceptors: 3,
            standby: 0,
            leaders: 2,
            replicas: 2,
            clients: 1,
            is_colocated: false,
        }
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

    /// Returns the highest slot that a majority of the replicas has reached, given the `slot_outs`
    /// of some of them, or slot 0 if those are too few.
    ///
    /// Section 4.2 waits for `f + 1` replicas. That is a majority of `2f + 1`, and both of two.
    pub fn majority_slot_out(&self, slot_outs: impl Iterator<Item = Slot>) -> Slot {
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
