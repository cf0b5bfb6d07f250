//! The roles of Paxos, one per file. Each begins with the state and the handlers of its figure
//! in the paper. Read [`acceptor`] first, then [`scout`], [`commander`] and [`leader`].

pub(super) mod acceptor;
pub(super) mod client;
pub(super) mod commander;
pub(super) mod leader;
pub(super) mod replica;
pub(super) mod scout;
