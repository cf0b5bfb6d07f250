//! The flags that set the size of a cluster.

use clap::value_parser;

use crate::protocol::Cluster;

#[derive(clap::Args, Debug)]
pub(crate) struct ClusterArgs {
    /// Number of acceptors
    #[arg(long, value_name = "N", default_value_t = 3)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    acceptors: u8,
    /// Number of extra acceptors that a reconfiguration can bring in
    #[arg(long, value_name = "N", default_value_t = 0)]
    #[arg(value_parser = value_parser!(u8).range(0..=98))]
    standby: u8,
    /// Number of leaders
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    leaders: u8,
    /// Number of replicas
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    replicas: u8,
    /// Number of clients
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(0..=99))]
    clients: u8,
    /// Use N servers that each run a replica, leader and acceptor
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=99))]
    #[arg(conflicts_with_all = ["acceptors", "standby", "leaders", "replicas"])]
    servers: Option<u8>,
}

impl ClusterArgs {
    pub(crate) fn cluster(&self) -> Cluster {
        if let Some(servers) = self.servers {
            return Cluster::new_colocated(servers, self.clients);
        }
        Cluster {
            acceptors: self.acceptors,
            standby: self.standby,
            leaders: self.leaders,
            replicas: self.replicas,
            clients: self.clients,
            ..Cluster::default()
        }
    }
}
