//! What may be said of the future. Sentences ask here before they say *for ever*, *never* or *no*.

use crate::narration::Concept;
use crate::protocol::{
    Bug, CommandId, Context, LeaderId, Message, OnDuplicateRequest, Phase, Slot, StableField,
};
use crate::sim::{AcceptorSet, State};

use super::ViewOptions;

impl State {
    /// Whether what is chosen stays chosen, and nothing else can be: in a run of Paxos. An
    /// acceptor that forgot something doesn't remember it when the rule is back.
    pub fn is_chosen_final(&self) -> bool {
        let past = &self.monitor;
        self.world.context().is_correct_paxos()
            && past.followed_correct_paxos
            && past.ever_violated().is_empty()
    }

    /// Whether this slot may still get this command: if somebody asked for it there, or asks for
    /// it now, or waits for it and may ask again.
    pub fn may_choose(&self, slot: Slot, command: CommandId) -> bool {
        let world = &self.world;
        let mut asked = self.history().commanders_in_slot(slot);
        if asked.any(|(pvalue, _)| pvalue.command == command) {
            return true;
        }
        for leader in world.leaders() {
            if leader.state.proposals.get(&slot) == Some(&command) {
                return true;
            }
        }
        for replica in world.replicas() {
            let mut proposed = replica.state.proposals.iter();
            let may_return = |(at, proposal): (&Slot, &CommandId)| {
                *proposal == command && (*at == slot || !self.is_chosen_for_slot(*at, command))
            };
            if replica.state.requests.contains(&command) || proposed.any(may_return) {
                return true;
            }
        }
        for client in world.clients() {
            if client.state.pending.contains(&command) {
                return true;
            }
        }
        let mut in_flight = world.network().distinct();
        in_flight.any(|(envelope, _)| match envelope.message {
            Message::Request { command: asked } => asked == command,
            Message::Propose {
                slot: at,
                command: asked,
            } => at == slot && asked == command,
            _ => false,
        })
    }

    /// Whether this command is chosen for this slot. Then no replica proposes it for another one.
    fn is_chosen_for_slot(&self, slot: Slot, command: CommandId) -> bool {
        let mut chosen = self.history().chosen(slot);
        chosen.any(|(chosen, _)| chosen == command)
    }

    /// Whether every replica would only answer, if somebody asked for this command again: no slot gets it then.
    pub fn is_result_cached_everywhere(&self, command: CommandId) -> bool {
        if self.world.context().config.duplicate_request != OnDuplicateRequest::Answer {
            return false;
        }
        let mut replicas = self.world.replicas().iter();
        replicas.all(|replica| replica.state.results.contains_key(&command))
    }
}

/// What can't happen as long as what is down stays down, and the network stays cut.
impl State {
    /// Whether this leader may still be elected: a majority must promise it its ballot, or a new one.
    pub fn may_become_active(&self, leader: LeaderId) -> bool {
        let Some(node) = self.world.leader(leader) else {
            return false;
        };
        let promised = self.history().promises(node.state.ballot_num);
        self.may_reach_quorum(promised, leader, Phase::One)
    }

    /// Whether this slot may still get a command: a majority must accept it in one ballot. Somebody must lead, or have asked
    /// already.
    pub fn may_choose_any(&self, slot: Slot) -> bool {
        for leader in self.world.cluster().leaders() {
            let is_up = self.world.is_up(leader.into());
            if is_up && self.may_reach_quorum(AcceptorSet::default(), leader, Phase::Two) {
                return true;
            }
        }
        for (pvalue, _) in self.history().commanders_in_slot(slot) {
            let voters = self.history().voters(pvalue);
            if self.may_reach_quorum(voters, pvalue.ballot.leader, Phase::Two) {
                return true;
            }
        }
        false
    }

    /// Whether these acceptors are enough, with those that hear the leader.
    fn may_reach_quorum(&self, known: AcceptorSet, leader: LeaderId, phase: Phase) -> bool {
        let world = &self.world;
        let mut count = 0;
        for id in world.cluster().acceptors() {
            let hears = world.is_up(id.into()) && world.are_connected(leader.into(), id.into());
            if hears || known.contains(id) {
                count += 1;
            }
        }
        count >= world.context().quorum_size(phase)
    }
}

impl ViewOptions {
    /// Whether a rule is off and the learner is to find out which: no sentence may give it away,
    /// nor by its absence.
    pub fn conceals_bug(&self, context: &Context) -> bool {
        !self.shows(Concept::Rules) && !context.is_correct_paxos()
    }

    /// Whether sentences may say that an acceptor keeps the promises that it has now. Only its own
    /// rules matter, and only from now on.
    pub(super) fn may_claim_promises_hold(&self, context: &Context) -> bool {
        if self.conceals_bug(context) {
            return false;
        }
        let rules = &context.config;
        let mut bugs_of_acceptors = [Bug::AdoptLower, Bug::AcceptLower, Bug::NoTiebreak].iter();
        let has_bug = bugs_of_acceptors.any(|bug| rules.has_bug(*bug));
        let has_disk = rules.is_stable(StableField::AcceptorBallotNum)
            && rules.is_stable(StableField::AcceptorAccepted);
        has_disk && !has_bug
    }
}
