//! Replays behavior that was recorded outside the simulator, such as a student's code.

use std::sync::Arc;

use crate::protocol::{Acceptor, AcceptorBranch, Leader, Message, ProcessId};

use super::{Action, Envelope, Event, NotEnabled, State, Step, World};

/// A change to what one process does in one step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProcessOverride {
    /// The leader with this `id` takes this state, and then handles the action as usual.
    Leader(Leader),
    /// The receiver of a p1a or p2a doesn't run its handler. It has promised or accepted if
    /// `reply` carries the ballot of the request.
    Acceptor {
        /// Its state after the step.
        state: Acceptor,
        /// The message that it sends back, if any.
        reply: Option<Message>,
    },
}

impl State {
    /// Like [`State::step`], but with `process_override` applied.
    ///
    /// # Errors
    ///
    /// Fails if `action` is not enabled.
    ///
    /// # Panics
    ///
    /// Panics if the overridden leader doesn't exist, or if an acceptor is overridden and
    /// `action` doesn't deliver a p1a or p2a.
    pub fn step_with_override(
        &self,
        action: Action,
        process_override: ProcessOverride,
    ) -> Result<Step, NotEnabled> {
        let mut after = self.clone();
        let events = match process_override {
            ProcessOverride::Leader(leader) => {
                let index = usize::from(leader.id);
                *after.world.leaders[index].state_mut() = leader;
                after.world.apply(&action)?
            }
            ProcessOverride::Acceptor { state, reply } => {
                let Action::Deliver(request) = &action else {
                    unreachable!("an acceptor is substituted only in a delivery");
                };
                after
                    .world
                    .deliver_with_acceptor_override(request, state, reply)?
            }
        };
        let monitor = Arc::make_mut(&mut after.monitor);
        monitor.record_deviation();
        monitor.record_and_check_step(&self.world, &action, &events, &after.world);
        Ok(Step {
            before: self.clone(),
            action,
            events,
            after,
        })
    }
}

impl World {
    fn deliver_with_acceptor_override(
        &mut self,
        request: &Envelope,
        state: Acceptor,
        reply: Option<Message>,
    ) -> Result<Vec<Event>, NotEnabled> {
        self.check_deliverable(request)?;
        let ProcessId::Acceptor(id) = request.to else {
            unreachable!("an acceptor is substituted only in a delivery to it");
        };
        self.network.remove_one(request);
        let ballot_num = state.ballot_num;
        let acceptor = self.acceptors[usize::from(id)].state_mut();
        let before = std::mem::replace(acceptor, state).ballot_num;

        let is_granted = reply.as_ref().and_then(Message::ballot) == request.message.ballot();
        let branch = match request.message {
            Message::P1a { ballot } if is_granted => AcceptorBranch::P1aAdopt { ballot, before },
            Message::P1a { ballot } => AcceptorBranch::P1aReject { ballot, ballot_num },
            Message::P2a { pvalue } if is_granted => AcceptorBranch::P2aAccept { pvalue, before },
            Message::P2a { pvalue } => AcceptorBranch::P2aReject { pvalue, ballot_num },
            _ => unreachable!("acceptors receive only p1a and p2a"),
        };
        let (process, branch) = (request.to, branch.into());
        let mut events = vec![Event::Executed { process, branch }];
        if let Some(message) = reply {
            let envelope = Envelope {
                from: request.to,
                to: request.from,
                message,
            };
            self.network.add(envelope.clone());
            events.push(Event::Sent(envelope));
        }
        Ok(events)
    }
}
