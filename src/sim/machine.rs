//! What fails as a whole: a process that runs alone, or a server with its replica, its leader and its acceptor.

use std::fmt;
use std::str::FromStr;

use crate::protocol::{AcceptorId, Cluster, LeaderId, ProcessId, ReplicaId, ServerId};

use super::ParseNameError;

/// A machine of the cluster. All that runs on it fails and comes back together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Machine {
    /// This process has a machine of its own.
    Process(ProcessId),
    /// Server `S0` runs `R0`, `L0` and `A0`.
    Server(ServerId),
}

impl Machine {
    /// The machine on which a process runs.
    pub fn hosting(process: ProcessId, cluster: Cluster) -> Self {
        match process {
            ProcessId::Client(_) => Self::Process(process),
            _ if cluster.is_colocated => Self::Server(ServerId(process.index())),
            _ => Self::Process(process),
        }
    }

    /// All machines of a cluster: clients first, then the others in the order of their processes.
    pub fn all(cluster: Cluster) -> impl Iterator<Item = Self> {
        let mut machines = Vec::new();
        for process in cluster.processes() {
            let machine = Self::hosting(process, cluster);
            if !machines.contains(&machine) {
                machines.push(machine);
            }
        }
        machines.into_iter()
    }

    /// What runs on it. The leader comes last: when it's back it may run for office at once, and its acceptor must hear it.
    pub fn processes(self) -> impl Iterator<Item = ProcessId> {
        let all = match self {
            Self::Process(process) => [Some(process), None, None],
            Self::Server(ServerId(at)) => [
                Some(ReplicaId(at).into()),
                Some(AcceptorId(at).into()),
                Some(LeaderId(at).into()),
            ],
        };
        all.into_iter().flatten()
    }

    /// Whether a cluster has it.
    pub fn exists_in(self, cluster: Cluster) -> bool {
        match self {
            Self::Process(process) => cluster.contains(process),
            Self::Server(server) => cluster.servers().any(|known| known == server),
        }
    }

    /// Whether this process runs on it.
    pub fn hosts(self, process: ProcessId) -> bool {
        self.processes().any(|running| running == process)
    }
}

impl<T: Into<ProcessId>> From<T> for Machine {
    fn from(process: T) -> Self {
        Self::Process(process.into())
    }
}

impl fmt::Display for Machine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Process(process) => process.fmt(f),
            Self::Server(server) => server.fmt(f),
        }
    }
}

impl FromStr for Machine {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if let Ok(server) = text.parse() {
            return Ok(Self::Server(server));
        }
        text.parse().map(Self::Process)
    }
}
