//! The default schedule: the step that the sandbox takes when the user does not pick one.

use crate::protocol::{LeaderId, Message};
use crate::sim::{Action, CommandSubmissionMode, Envelope, recovery_action};

use super::RunTree;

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
