//! Steps in which code outside the simulator, such as a student's, stands in for part of a process.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::protocol::{
    AcceptorBranch, AcceptorId, Ballot, CommandId, Effects, LeaderId, Message, PValue, Role, Slot,
};

use super::process::{ProcessInput, deliver_local_messages, effects_to_events};
use super::{Action, Envelope, Event, NotEnabled, State, Step, World};

/// A message for an acceptor.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AcceptorRequest {
    /// A scout asks for a promise.
    P1a(Ballot),
    /// A commander asks for a vote.
    P2a(PValue),
}

impl AcceptorRequest {
    /// Returns the sender's ballot. A reply with the same ballot grants the request.
    pub fn ballot(self) -> Ballot {
        match self {
            Self::P1a(ballot) => ballot,
            Self::P2a(pvalue) => pvalue.ballot,
        }
    }

    /// Returns the request as a message from the leader of its ballot to `acceptor`.
    pub(crate) fn envelope_to(self, acceptor: AcceptorId) -> Envelope {
        Envelope {
            from: self.ballot().leader.into(),
            to: acceptor.into(),
            message: match self {
                Self::P1a(ballot) => Message::P1a { ballot },
                Self::P2a(pvalue) => Message::P2a { pvalue },
            },
        }
    }

    pub(crate) fn is_granted_by(self, reply: Option<&AcceptorReply>) -> bool {
        reply.is_some_and(|reply| reply.ballot_num == Some(self.ballot()))
    }
}

/// An acceptor's answer to an [`AcceptorRequest`].
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct AcceptorReply {
    /// The acceptor's `ballot_num`, or `None` for the initial ballot, `(-1, -1)`.
    pub ballot_num: Option<Ballot>,
    /// The pvalues that it reports. Only the answer to a `p1a` has any use for them.
    pub accepted: Vec<PValue>,
}

impl World {
    /// Starts phase 1 for `ballot`, and gives its leader `proposals` as if replicas had sent them.
    pub(crate) fn start_election_with_proposals(
        &mut self,
        ballot: Ballot,
        proposals: &BTreeMap<Slot, CommandId>,
    ) -> Result<Vec<Event>, NotEnabled> {
        let events = self.apply(&Action::StartElectionWith(ballot))?;
        let leader = self.leaders[usize::from(ballot.leader)].state_mut();
        for (&slot, &command) in proposals {
            leader.proposals.entry(slot).or_insert(command);
        }
        Ok(events)
    }

    /// Delivers `request` to an acceptor that sends `reply` instead of running its handler. Its
    /// fields take the values that it reports.
    pub(crate) fn deliver_overriding_reply(
        &mut self,
        id: AcceptorId,
        request: AcceptorRequest,
        reply: Option<&AcceptorReply>,
    ) -> Result<Vec<Event>, NotEnabled> {
        use AcceptorRequest::{P1a, P2a};

        let envelope = request.envelope_to(id);
        self.check_deliverable(&envelope)?;
        let acceptor = self.acceptors[usize::from(id)].state_mut();
        let before = acceptor.ballot_num;
        let ballot_num = reply.map_or(before, |reply| reply.ballot_num);
        acceptor.ballot_num = ballot_num;

        let mut effects = Effects::default();
        effects.record_branch(match (request, request.is_granted_by(reply)) {
            (P1a(ballot), true) => AcceptorBranch::P1aAdopt { ballot, before },
            (P1a(ballot), false) => AcceptorBranch::P1aReject { ballot, ballot_num },
            (P2a(pvalue), true) => AcceptorBranch::P2aAccept { pvalue, before },
            (P2a(pvalue), false) => AcceptorBranch::P2aReject { pvalue, ballot_num },
        });
        match (request, reply) {
            (P1a(to), Some(reply)) => {
                acceptor.accepted = reply.accepted.iter().copied().collect();
                let p1b = Message::P1b {
                    ballot_num,
                    accepted: acceptor.accepted.clone(),
                    to,
                };
                effects.send(envelope.from, p1b);
            }
            (P2a(to), Some(_)) => effects.send(envelope.from, Message::P2b { ballot_num, to }),
            (_, None) => {}
        }
        Ok(self.finish_delivery(&envelope, effects))
    }

    /// Delivers `promise` to its receiver, the leader `id`. If that completes phase 1, `commands`
    /// takes the place of `pmax(pvals)` in `proposals := proposals ◁ pmax(pvals)`.
    pub(crate) fn deliver_overriding_pmax(
        &mut self,
        id: LeaderId,
        promise: &Envelope,
        commands: &BTreeMap<Slot, CommandId>,
    ) -> Result<Vec<Event>, NotEnabled> {
        self.check_deliverable(promise)?;
        let leader = self.leaders[usize::from(id)].state_mut();
        let mut effects = Effects::default();
        leader.handle(&self.context, promise.from, &promise.message, &mut effects);
        if let Some((_, Message::Adopted { pvalues, .. })) = effects.sent.last_mut() {
            pvalues.clear();
            leader.proposals.extend(commands.clone());
        }
        deliver_local_messages(leader, &self.context, &mut effects);
        Ok(self.finish_delivery(promise, effects))
    }

    /// Replaces `delivered` in the network with the messages of `effects`.
    fn finish_delivery(&mut self, delivered: &Envelope, effects: Effects) -> Vec<Event> {
        self.network.remove_one(delivered);
        let input = ProcessInput::Receive {
            from: delivered.from,
            message: &delivered.message,
        };
        let events = effects_to_events(delivered.to, &input, effects);
        for sent in events.iter().filter_map(Event::sent_message) {
            self.network.add(sent.clone());
        }
        events
    }
}

impl State {
    /// Like [`State::step`], but `apply` carries out the action, and may override a process.
    pub(crate) fn step_with_override(
        &self,
        action: Action,
        apply: impl FnOnce(&mut World) -> Result<Vec<Event>, NotEnabled>,
    ) -> Result<Step, NotEnabled> {
        let mut after = self.clone();
        let events = apply(&mut after.world)?;
        let monitor = Arc::make_mut(&mut after.monitor);
        monitor.mark_deviated();
        monitor.record_and_check_step(&self.world, &action, &events, &after.world);
        Ok(Step {
            before: self.clone(),
            action,
            events,
            after,
        })
    }
}
