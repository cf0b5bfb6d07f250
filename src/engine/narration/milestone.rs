//! Recognizes the steps of a run that are [milestones](Milestone).

use super::ViewOptions;
use crate::engine::protocol::{
    AcceptorId, Ballot, CommandId, CommanderBranch, Configuration, HandlerBranch, LeaderId,
    ProcessId, Slot,
};
use crate::engine::sim::{Action, Envelope, Step};

/// The reason why a step is a milestone.
///
/// A *milestone* is a step that stands out from the routine deliveries of a run, such as an
/// election result, a decision, a timeout or a retransmission. A vote that doesn't complete a
/// quorum is an example of a routine delivery. A fault is not a milestone in itself.
///
/// The application uses milestones to find the interesting steps of a run. For example, the keys
/// `>` and `<` stop at most milestones, and also at a few other steps, such as faults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Milestone {
    /// An invariant became violated.
    Violation,
    /// This leader timed out waiting for a reply to its pings, and started an election.
    Timeout(LeaderId),
    /// This process resent its requests, or asked for decisions that it had missed.
    Retransmission(ProcessId),
    /// The leader of this ballot became active.
    Elected(Ballot),
    /// The leader of this ballot learned of a higher one, and abandoned its own ballot.
    Preempted(Ballot),
    /// An acceptor rejected a `p1a` or `p2a` with this ballot. The ballot's leader was still using
    /// the ballot and waiting for that reply. The step is not a milestone if an earlier rejection
    /// is already on its way to preempt the leader.
    Rejection(AcceptorId, Ballot),
    /// A command was decided for a slot, and no replica knew that decision yet.
    Decision(Slot, CommandId),
    /// The log reached the slot at which this command's new configuration takes effect.
    Reconfigured(Slot, CommandId),
}

impl Milestone {
    /// Returns the most important milestone of `step`, or `None` if it is an ordinary step.
    pub fn of(step: &Step) -> Option<Self> {
        if !step.after.monitor.new_violations().is_empty() {
            return Some(Self::Violation);
        }
        match step.action {
            Action::Timeout(leader) => return Some(Self::Timeout(leader)),
            Action::Resend(process) => return Some(Self::Retransmission(process)),
            Action::Resubmit(client, _) => return Some(Self::Retransmission(client.into())),
            Action::ResendP1a(leader, _) => return Some(Self::Retransmission(leader.into())),
            _ => {}
        }
        Self::election_result(step)
            .or_else(|| Self::new_configuration(step))
            .or_else(|| step.sent_messages().find_map(|sent| Self::rejection(step, sent)))
            .or_else(|| step.handler_branches().find_map(|branch| Self::new_decision(step, branch)))
    }

    /// Names the milestone in a few words, such as "L1 is elected with ballot 0.1".
    pub fn describe(self, view: &ViewOptions) -> String {
        match self {
            Self::Violation => "An invariant is violated".to_owned(),
            Self::Timeout(leader) => format!("{leader} times out and starts an election"),
            Self::Retransmission(process) => format!("The timer at {process} fires"),
            Self::Elected(ballot) => format!("{} is elected with ballot {ballot}", ballot.leader),
            Self::Preempted(ballot) => format!("{} is preempted in ballot {ballot}", ballot.leader),
            Self::Rejection(acceptor, ballot) => format!("{acceptor} rejects ballot {ballot}"),
            Self::Decision(slot, command) => {
                format!("{} is decided for slot {slot}", view.command_name(command))
            }
            Self::Reconfigured(slot, command) => {
                let name = view.command_name(command);
                format!("Reconfiguration {name} takes effect at slot {slot}")
            }
        }
    }

    /// Returns the milestone of a leader that is elected or preempted in `step`.
    pub(crate) fn election_result(step: &Step) -> Option<Self> {
        let ProcessId::Leader(id) = step.action.envelope()?.to else {
            return None;
        };
        let before = &step.before.world.leader(id)?.state;
        let after = &step.after.world.leader(id)?.state;
        if after.active && !before.active {
            return Some(Self::Elected(after.ballot_num));
        }
        // If a leader retries at once, its new `ballot_num` is the only sign of the preemption.
        let has_given_up = after.preempted_by.is_some() || after.ballot_num != before.ballot_num;
        (before.preempted_by.is_none() && has_given_up)
            .then_some(Self::Preempted(before.ballot_num))
    }

    fn new_configuration(step: &Step) -> Option<Self> {
        let current = step.after.world.current_configuration();
        let Configuration::Installed { first_slot, command } = current else {
            return None;
        };
        let is_new = current > step.before.world.current_configuration();
        is_new.then_some(Self::Reconfigured(first_slot, command))
    }

    fn rejection(step: &Step, sent: &Envelope) -> Option<Self> {
        let ProcessId::Acceptor(acceptor) = sent.from else {
            return None;
        };
        let requested = sent.message.request_ballot()?;
        let world = &step.before.world;
        let leader = &world.leader(requested.leader)?.state;
        let is_still_in_ballot =
            leader.ballot_num == requested && leader.is_active_or_campaigning();
        if !sent.message.is_rejection() || !is_still_in_ballot || world.is_late_reply(sent) {
            return None;
        }
        // Only the first rejection is a milestone. When leaders keep preempting each other, every
        // acceptor rejects the ballot before the first rejection arrives.
        let will_preempt = |reply| !world.is_held(reply) && !world.is_late_reply(reply);
        let is_first = !world.higher_replies_to(requested).any(will_preempt);
        is_first.then_some(Self::Rejection(acceptor, requested))
    }

    fn new_decision(step: &Step, branch: &HandlerBranch) -> Option<Self> {
        let HandlerBranch::Commander(CommanderBranch::P2bQuorum { pvalue }) = *branch else {
            return None;
        };
        let is_new = !step.before.world.is_decided_at_a_replica(pvalue.slot);
        is_new.then_some(Self::Decision(pvalue.slot, pvalue.command))
    }
}
