//! The default schedule: the step that the sandbox takes when the user does not pick one.

use crate::protocol::{LeaderId, Message};
use crate::sim::{Action, CommandSubmissionMode, Envelope, MessageRelevance, recovery_action};

use super::message_queue::InFlightMessage;
use super::run_tree::RunTree;

impl RunTree {
    /// Returns the next step of the default schedule, regardless of any recorded steps ahead.
    ///
    /// The newest live message is delivered first, so that a quorum replies before the remaining
    /// acceptors hear anything. Messages from crashed senders come last. When no live message is
    /// deliverable, the schedule elects a leader, retransmits what was lost, or submits the next
    /// command. A failed leader is replaced only after a ping and a timeout.
    ///
    /// The schedule never restarts a node or heals the network, so it returns `None` while no
    /// leader can reach a quorum.
    pub fn suggested_action(&self, workload: CommandSubmissionMode) -> Option<Action> {
        match self.newest_live_message() {
            Some(envelope) => Some(Action::Deliver(envelope.clone())),
            None => recovery_action(self.world(), workload, self.sender_of_latest_ping()),
        }
    }

    /// Returns the first live message of the latest step that sent one, preferring senders that
    /// are up.
    fn newest_live_message(&self) -> Option<&Envelope> {
        let world = self.world();
        let is_live = |message: &InFlightMessage<'_>| {
            !world.is_held(message.envelope)
                && world.relevance_of(message.envelope) == MessageRelevance::Live
        };
        let newest_from = |is_up: bool| {
            self.messages_in_flight()
                .rfind(|message| world.is_up(message.envelope.from) == is_up && is_live(message))
        };
        let step = newest_from(true)
            .or_else(|| newest_from(false))?
            .sent_at_step;
        let first = self
            .messages_in_flight()
            .find(|message| message.sent_at_step == step && is_live(message))?;
        Some(first.envelope)
    }

    /// Returns the leader that sent the latest ping, if only pings have been handled since.
    fn sender_of_latest_ping(&self) -> Option<LeaderId> {
        let is_ping = |envelope: &Envelope| matches!(envelope.message, Message::Ping { .. });
        let mut actions = self.past_steps_newest_first().map(|(_, step)| &step.action);
        match actions.find(|action| !action.envelope().is_some_and(is_ping))? {
            Action::Ping(leader) => Some(*leader),
            _ => None,
        }
    }
}
