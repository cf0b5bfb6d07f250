//! The [`Machine`]s on which a cluster's processes run.

use std::fmt;
use std::str::FromStr;

use crate::engine::protocol::{
    AcceptorId, Cluster, LeaderId, ParseNameError, ProcessId, ReplicaId, ServerId,
};

/// A *machine* is the unit that crashes, restarts or is cut off by a partition. Such a fault
/// affects all the processes on the machine together.
///
/// Normally, each process has a machine of its own, which goes by the name of the process, such as
/// `A0`. In a [colocated](Cluster::is_colocated) cluster, the replica, the leader and the acceptor
/// with the same index share a machine. That kind of machine is called a *server*, and has a name
/// such as `S0`. A client always has a machine of its own.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Machine {
    /// A machine that runs a single process.
    Process(ProcessId),
    /// A server that runs a replica, a leader and an acceptor: `S0` runs `R0`, `L0` and `A0`.
    Server(ServerId),
}

impl Machine {
    /// Returns the machine that `process` runs on.
    pub fn hosting(process: ProcessId, cluster: Cluster) -> Self {
        match process {
            ProcessId::Client(_) => Self::Process(process),
            _ if cluster.is_colocated => Self::Server(ServerId(process.index())),
            _ => Self::Process(process),
        }
    }

    /// Returns each machine of `cluster` once, following the order of [`Cluster::processes`].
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

    /// Returns the processes on this machine. A server's leader comes last. The code that restarts
    /// a machine relies on that order.
    pub fn processes(self) -> impl Iterator<Item = ProcessId> {
        let all = match self {
            Self::Process(process) => [Some(process), None, None],
            Self::Server(ServerId(index)) => [
                Some(ReplicaId(index).into()),
                Some(AcceptorId(index).into()),
                Some(LeaderId(index).into()),
            ],
        };
        all.into_iter().flatten()
    }

    /// Returns the acceptor on this machine, if there is one.
    pub fn hosted_acceptor(self) -> Option<AcceptorId> {
        self.processes().find_map(|process| match process {
            ProcessId::Acceptor(id) => Some(id),
            _ => None,
        })
    }

    /// Returns `true` if `cluster` has this process or server.
    pub fn exists_in(self, cluster: Cluster) -> bool {
        match self {
            Self::Process(process) => cluster.contains(process),
            Self::Server(server) => cluster.colocated_servers().any(|known| known == server),
        }
    }

    /// Returns `true` if `process` runs on this machine.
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
