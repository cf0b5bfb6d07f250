//! Conservative checks that back claims about the future, such as "final" or "can never happen".

use crate::protocol::{
    AcceptorSet, CommandId, Configuration, LeaderId, Message, OnDuplicateRequest, Phase, Slot,
};

use super::State;

impl State {
    /// Returns `true` if chosen commands are guaranteed to stay chosen.
    ///
    /// This needs correct Paxos throughout the run: turning a bug off does not undo its damage.
    pub fn will_chosen_stay_chosen(&self) -> bool {
        let monitor = &self.monitor;
        self.world.context().is_correct_paxos()
            && !monitor.has_deviated()
            && monitor.ever_violated_invariants().is_empty()
    }

    /// Returns `true` unless `command` can no longer be chosen for `slot` without a new request.
    ///
    /// It still can if it was proposed for that slot, or if a process or a message still holds it.
    pub fn may_choose(&self, slot: Slot, command: CommandId) -> bool {
        let world = &self.world;
        let mut commanders = self.history().commander_counts_in_slot(slot);
        if commanders.any(|(pvalue, _)| pvalue.command == command) {
            return true;
        }
        for leader in world.leaders() {
            if leader.state.proposals.get(&slot) == Some(&command) {
                return true;
            }
        }
        for replica in world.replicas() {
            let mut proposed = replica.state.proposals.iter();
            let may_end_up_here = |(proposed_slot, proposal): (&Slot, &CommandId)| {
                *proposal == command
                    && (*proposed_slot == slot || !self.is_chosen_for_slot(*proposed_slot, command))
            };
            if replica.state.requests.contains(&command) || proposed.any(may_end_up_here) {
                return true;
            }
        }
        for client in world.clients() {
            if client.state.pending.contains(&command) {
                return true;
            }
        }
        let mut in_flight = world.network().messages_with_copy_counts();
        in_flight.any(|(envelope, _)| match envelope.message {
            Message::Request { command: carried } => carried == command,
            Message::Propose {
                slot: proposed_slot,
                command: carried,
                ..
            } => proposed_slot == slot && carried == command,
            _ => false,
        })
    }

    /// Returns `true` if `command` is chosen for `slot`, so that no replica will move it elsewhere.
    fn is_chosen_for_slot(&self, slot: Slot, command: CommandId) -> bool {
        let mut chosen = self.history().chosen_commands_in_slot(slot);
        chosen.any(|(chosen, _)| chosen == command)
    }

    /// Returns `true` if every replica would answer a repeated request for `command` from its
    /// cached result, instead of proposing the command again.
    pub fn is_result_cached_everywhere(&self, command: CommandId) -> bool {
        if self.world.context().options.duplicate_request != OnDuplicateRequest::Answer {
            return false;
        }
        let mut replicas = self.world.replicas().iter();
        replicas.all(|replica| replica.state.results.contains_key(&command))
    }
}

/// These checks assume that no machine restarts and that no partition heals.
impl State {
    /// Returns `true` if `leader` can still collect a quorum of promises.
    pub fn may_become_active(&self, leader: LeaderId) -> bool {
        let Some(process) = self.world.leader(leader) else {
            return false;
        };
        let promised = self
            .history()
            .acceptors_that_promised(process.state.ballot_num);
        self.may_reach_quorum(promised, leader, Phase::One)
    }

    /// Returns `true` if some command can still be chosen for `slot`, through a running leader or
    /// through p2a messages that were already sent.
    pub fn may_still_choose_some_command(&self, slot: Slot) -> bool {
        for leader in self.world.cluster().leaders() {
            let is_up = self.world.is_up(leader.into());
            if is_up && self.may_reach_quorum(AcceptorSet::default(), leader, Phase::Two) {
                return true;
            }
        }
        for (pvalue, _) in self.history().commander_counts_in_slot(slot) {
            let voters = self.history().voters(pvalue);
            if self.may_reach_quorum(voters, pvalue.ballot.leader, Phase::Two) {
                return true;
            }
        }
        false
    }

    /// Returns `true` if `known`, together with the acceptors that `leader` can reach, is a quorum.
    fn may_reach_quorum(&self, known: AcceptorSet, leader: LeaderId, phase: Phase) -> bool {
        let world = &self.world;
        let may_reply = |id| {
            known.contains(id)
                || (world.is_up(id.into()) && world.are_connected(leader.into(), id.into()))
        };
        // A reconfiguration can make a quorum out of any acceptors.
        if world.context().has_reconfiguration() {
            return world.cluster().acceptors().any(may_reply);
        }
        let quorum = world.context().quorum(phase, Configuration::Initial);
        quorum.with_replies_where(may_reply).is_reached()
    }
}
