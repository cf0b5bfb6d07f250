//! Reachability between processes, given the current crashes and partition.

use crate::protocol::{
    AcceptorId, Ballot, Configuration, Leader, LeaderId, Phase, ProcessId, Replica, ReplicaId,
};

use super::World;

impl World {
    /// Returns the leader with the highest ballot among those that are active or campaigning.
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

    /// Returns `true` if both processes are up and the link between them works in both directions.
    pub fn can_reach(&self, from: impl Into<ProcessId>, to: impl Into<ProcessId>) -> bool {
        let (from, to) = (from.into(), to.into());
        self.is_up(from)
            && self.is_up(to)
            && self.are_connected(from, to)
            && self.are_connected(to, from)
    }

    /// Returns the acceptors that `leader` can reach, in order of their ids.
    pub(crate) fn reachable_acceptors(&self, leader: LeaderId) -> impl Iterator<Item = AcceptorId> {
        let acceptors = self.cluster().acceptors();
        acceptors.filter(move |&acceptor| self.can_reach(leader, acceptor))
    }

    /// Returns a leader that `leader` monitors, and that answers its pings.
    pub(crate) fn answering_rival(&self, leader: LeaderId) -> Option<LeaderId> {
        let monitored = self.leader_state(leader).monitored_ballots(self.context());
        let mut rivals = monitored.into_iter().map(|ballot| ballot.leader);
        rivals.find(|&rival| self.can_reach(leader, rival) && !self.leader_state(rival).is_idle())
    }

    /// Returns `true` if `leader` can reach enough members of `configuration` to complete `phase`.
    pub(crate) fn can_reach_quorum_of(
        &self,
        leader: LeaderId,
        configuration: Configuration,
        phase: Phase,
    ) -> bool {
        let quorum = self.context().effective_quorum(phase, configuration);
        let is_reachable = |acceptor| self.can_reach(leader, acceptor);
        quorum.with_replies_where(is_reachable).is_reached()
    }
}

// Shorthands for schedulers, which only use ids that they took from the cluster.
impl World {
    pub(crate) fn leader_state(&self, leader: LeaderId) -> &Leader {
        &self.leaders()[usize::from(leader)].state
    }

    pub(crate) fn replica_state(&self, replica: ReplicaId) -> &Replica {
        &self.replicas()[usize::from(replica)].state
    }

    pub(crate) fn promised_ballot(&self, acceptor: AcceptorId) -> Option<Ballot> {
        self.acceptors()[usize::from(acceptor)].state.ballot_num
    }
}
