//! How many processes of each role there are.

use serde::ser::SerializeStruct;
use serde::{Deserialize, Serialize, Serializer};

use super::{AcceptorId, ClientId, LeaderId, ProcessId, ReplicaId, ServerId};

/// The size of the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(try_from = "ClusterSpec")]
#[allow(missing_docs)]
pub struct Cluster {
    pub acceptors: u8,
    pub leaders: u8,
    pub replicas: u8,
    pub clients: u8,
    /// Whether there are as many servers as acceptors, and each runs one process of each role: `S0` runs `R0`, `L0`, `A0`.
    pub is_colocated: bool,
}

/// The cluster that was asked for: what isn't given is as usual.
#[derive(Default, Deserialize)]
#[serde(rename = "Cluster", deny_unknown_fields, default)]
#[allow(missing_docs)]
pub struct ClusterSpec {
    pub acceptors: Option<u8>,
    pub leaders: Option<u8>,
    pub replicas: Option<u8>,
    pub clients: Option<u8>,
    pub servers: Option<u8>,
}

impl TryFrom<ClusterSpec> for Cluster {
    type Error = &'static str;

    fn try_from(size: ClusterSpec) -> Result<Self, Self::Error> {
        let ClusterSpec {
            acceptors,
            leaders,
            replicas,
            clients,
            servers,
        } = size;
        let usual = Self::default();
        let clients = clients.unwrap_or(usual.clients);
        match (servers, acceptors.or(leaders).or(replicas)) {
            (Some(servers), None) => Ok(Self::colocated(servers, clients)),
            (Some(_), Some(_)) => Err(
                "each server runs an acceptor, a leader and a replica, so only clients \
                can be added: try `servers: 3, clients: 1`",
            ),
            (None, _) => Ok(Self {
                acceptors: acceptors.unwrap_or(usual.acceptors),
                leaders: leaders.unwrap_or(usual.leaders),
                replicas: replicas.unwrap_or(usual.replicas),
                clients,
                is_colocated: false,
            }),
        }
    }
}

impl Serialize for Cluster {
    /// Only what differs from the default.
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self {
            acceptors,
            leaders,
            replicas,
            clients,
            is_colocated: is_on_servers,
        } = self;
        let default = Self::default();
        let mut fields = if *is_on_servers {
            vec![("servers", acceptors, 0)]
        } else {
            vec![
                ("acceptors", acceptors, default.acceptors),
                ("leaders", leaders, default.leaders),
                ("replicas", replicas, default.replicas),
            ]
        };
        fields.push(("clients", clients, default.clients));
        fields.retain(|(_, count, default)| *count != default);
        let mut out = serializer.serialize_struct("Cluster", fields.len())?;
        for (name, count, _) in fields {
            out.serialize_field(name, count)?;
        }
        out.end()
    }
}

impl Default for Cluster {
    fn default() -> Self {
        Self {
            acceptors: 3,
            leaders: 2,
            replicas: 2,
            clients: 1,
            is_colocated: false,
        }
    }
}

impl Cluster {
    /// The most processes of one role that a cluster can have.
    pub const MAX_PER_ROLE: u8 = 99;

    /// So many servers with a process of each role.
    pub const fn colocated(servers: u8, clients: u8) -> Self {
        Self {
            acceptors: servers,
            leaders: servers,
            replicas: servers,
            clients,
            is_colocated: true,
        }
    }

    /// `C0, C1, …`
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + use<> {
        (0..self.clients).map(ClientId)
    }

    /// `R0, R1, …`
    pub fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.replicas).map(ReplicaId)
    }

    /// `L0, L1, …`
    pub fn leaders(&self) -> impl Iterator<Item = LeaderId> + use<> {
        (0..self.leaders).map(LeaderId)
    }

    /// `A0, A1, …`
    pub fn acceptors(&self) -> impl Iterator<Item = AcceptorId> + use<> {
        (0..self.acceptors).map(AcceptorId)
    }

    /// `S0, S1, …`; none if each process runs alone.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + use<> {
        let count = if self.is_colocated { self.acceptors } else { 0 };
        (0..count).map(ServerId)
    }

    /// All processes, in the fixed order: clients, replicas, leaders, acceptors.
    pub fn processes(&self) -> impl Iterator<Item = ProcessId> + use<> {
        let clients = self.clients().map(ProcessId::from);
        let replicas = self.replicas().map(ProcessId::from);
        let leaders = self.leaders().map(ProcessId::from);
        clients
            .chain(replicas)
            .chain(leaders)
            .chain(self.acceptors().map(ProcessId::from))
    }

    /// Whether this process is part of the cluster.
    pub fn contains(&self, process: ProcessId) -> bool {
        self.processes().any(|known| known == process)
    }
}
