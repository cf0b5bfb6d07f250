//! Writes the caption of a *faulty* step, which is one that correct Paxos would take differently.
//!
//! The caption comes from comparing the step with its replay in correct Paxos, so it doesn't depend
//! on which rule is broken.

use itertools::Itertools;

use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommanderBranch, HandlerBranch, LeaderId, Message,
    MessageKind, PValue, Phase, ProcessId, ScoutBranch, SharedSet, Slot,
};
use crate::engine::sim::{Action, BallotNum, Envelope, Step};

/// Returns the index and the caption of the first of `steps` that is faulty in a way that this
/// module can describe. If the step affects several slots, the caption is about `slot`.
pub(super) fn first_with_caption(steps: &[Step], slot: Slot) -> Option<(usize, String)> {
    if !steps.first()?.before.world.context().quorums_intersect() {
        return last_election_with_caption(steps);
    }
    steps.iter().enumerate().find_map(|(index, actual)| {
        let correct = &actual.replay_without_bugs()?;
        Some((index, FaultyStep { actual, correct, slot }.caption()?))
    })
}

/// Returns the index of the last of `steps` that elects a leader, and a caption that blames the
/// quorum sizes.
///
/// With unsafe quorums, no single step is faulty, because each size would be safe if the other were
/// larger. The caption names no leader, because the election that missed a vote may have happened
/// before `steps`.
fn last_election_with_caption(steps: &[Step]) -> Option<(usize, String)> {
    let elects_leader = |step: &Step| {
        step.handler_branches().contains(&HandlerBranch::Scout(ScoutBranch::P1bQuorum))
    };
    let index = steps.iter().rposition(elects_leader)?;
    let world = &steps[index].after.world;
    let [first, second] = [Phase::One, Phase::Two].map(|phase| world.current_quorum(phase).size());
    let flaw = format!("a phase 1 quorum of {first} need not overlap a phase 2 quorum of {second}");
    Some((index, format!("The flaw: {flaw}.")))
}

/// A faulty step, and the same step as correct Paxos would take it.
struct FaultyStep<'a> {
    actual: &'a Step,
    correct: &'a Step,
    slot: Slot,
}

impl FaultyStep<'_> {
    fn caption(&self) -> Option<String> {
        let actors = self.actual.action.actors();
        let mistake = actors.iter().find_map(|&actor| match actor {
            ProcessId::Acceptor(id) => self.mistake_of_acceptor(id),
            ProcessId::Leader(id) => self.mistake_of_leader(id),
            ProcessId::Client(_) | ProcessId::Replica(_) => None,
        })?;
        let has_bug = !self.actual.before.world.context().options.bugs.is_empty();
        let label = if has_bug { "The bug" } else { "The flaw" };
        Some(format!("{label}: {mistake}."))
    }

    fn mistake_of_acceptor(&self, id: AcceptorId) -> Option<String> {
        self.lost_state(id)
            .or_else(|| self.vote_in_other_ballot(id))
            .or_else(|| self.unreported_vote(id))
    }

    fn lost_state(&self, id: AcceptorId) -> Option<String> {
        let before = self.actual.before.world.acceptor_state(id);
        let after = self.actual.after.world.acceptor_state(id);
        let has_lost_promise = after.ballot_num < before.ballot_num;
        let has_no_vote_left = self.latest_vote_in(&after.accepted).is_none();
        let lost_vote = self.latest_vote_in(&before.accepted).filter(|_| has_no_vote_left);
        let [old_ballot, new_ballot] = [before, after].map(|state| BallotNum(state.ballot_num));
        Some(match (self.is_restart(), has_lost_promise, lost_vote) {
            (true, true, Some(command)) => {
                format!("{id} restarts without its promise and without its vote for {command}")
            }
            (true, true, None) => {
                format!("{id} restarts, and no longer knows that it has promised {old_ballot}")
            }
            (true, false, Some(command)) => format!("{id} restarts without its vote for {command}"),
            (false, _, Some(command)) => format!("{id} discards its vote for {command}"),
            (false, true, None) => {
                format!("{id} lowers its ballot_num from {old_ballot} to {new_ballot}")
            }
            (_, false, None) => return None,
        })
    }

    fn vote_in_other_ballot(&self, id: AcceptorId) -> Option<String> {
        let Message::P2a { pvalue } = self.delivered_message()? else {
            return None;
        };
        let PValue { ballot, command, .. } = *pvalue;
        let after = self.actual.after.world.acceptor_state(id);
        let ballot_num = BallotNum(after.ballot_num);
        (after.accepted.contains(pvalue) && after.ballot_num != Some(ballot)).then(|| {
            format!(
                "{id} votes for {command} in ballot {ballot}, although its ballot_num is \
                 {ballot_num}"
            )
        })
    }

    fn unreported_vote(&self, id: AcceptorId) -> Option<String> {
        let reply = self.actual.sent_messages().next()?;
        let reported = self.latest_vote_in(reply.message.reported_pvalues()?);
        let command = self.latest_vote_in(&self.actual.after.world.acceptor_state(id).accepted)?;
        let leader = reply.to;
        reported
            .is_none()
            .then(|| format!("{id} doesn't tell {leader} about its vote for {command}"))
    }

    fn mistake_of_leader(&self, id: LeaderId) -> Option<String> {
        self.wrong_ballot(id)
            .or_else(|| self.miscounted_reply(id))
            .or_else(|| self.missing_quorum(id))
            .or_else(|| self.wrong_proposal(id))
    }

    fn wrong_ballot(&self, id: LeaderId) -> Option<String> {
        let [actual, correct] =
            [self.actual, self.correct].map(|step| step.after.world.leader_state(id));
        if self.is_restart() && actual != correct {
            return Some(format!("{id} restarts, and no longer knows which ballots it has used"));
        }
        let ballot = self.actual.started_election_ballot()?;
        let owner = ballot.leader;
        (owner != id).then(|| format!("{id} uses ballot {ballot}, which belongs to {owner}"))
    }

    fn miscounted_reply(&self, id: LeaderId) -> Option<String> {
        let Envelope { from, message, .. } = self.actual.action.envelope()?;
        let (ballot, waitfor) = count_in(self.actual)?;
        let noun = if message.kind() == MessageKind::P1b { "promise" } else { "vote" };
        if message.is_rejection() {
            return Some(format!("{id} counts {from}'s rejection as a {noun}"));
        }
        if message.request_ballot() != Some(ballot) {
            return Some(format!("{id} counts {from}'s old reply as a {noun} for ballot {ballot}"));
        }
        // A correct leader counts the reply too, but its `waitfor` set doesn't shrink again.
        let (_, correct_waitfor) = count_in(self.correct)?;
        (waitfor != correct_waitfor).then(|| format!("{id} counts {from}'s {noun} twice"))
    }

    /// Describes a scout or a commander that finishes, although the correct one would not.
    fn missing_quorum(&self, id: LeaderId) -> Option<String> {
        let quorum = |phase| self.correct.after.world.current_quorum(phase).noun();
        let is_also_correct = |branch| self.correct.handler_branches().any(|other| other == branch);
        let mut branches =
            self.actual.handler_branches().filter(|&branch| !is_also_correct(branch));
        branches.find_map(|branch| match branch {
            HandlerBranch::Scout(ScoutBranch::P1bQuorum) => {
                Some(format!("{id} is elected without the promises of a {}", quorum(Phase::One)))
            }
            HandlerBranch::Commander(CommanderBranch::P2bQuorum { pvalue }) => Some(format!(
                "{id} decides {} without the votes of a {}",
                pvalue.command,
                quorum(Phase::Two)
            )),
            _ => None,
        })
    }

    fn wrong_proposal(&self, id: LeaderId) -> Option<String> {
        let slot = self.slot;
        let proposal =
            |step: &Step| step.after.world.leader_state(id).proposals.get(&slot).copied();
        let correct = proposal(self.correct)?;
        let Some(actual) = proposal(self.actual) else {
            return Some(format!("{id} ignores the reported vote for {correct}"));
        };
        if actual == correct {
            return None;
        }
        let gets_proposal = matches!(self.actual.action, Action::Propose(_))
            || self.delivered_message().map(Message::kind) == Some(MessageKind::Propose);
        Some(if gets_proposal {
            format!(
                "{id} is asked to propose {actual} for slot {slot}, and lets it replace {correct}"
            )
        } else {
            format!(
                "{id} proposes {actual} for slot {slot}, although the reported votes require \
                 {correct}"
            )
        })
    }

    const fn is_restart(&self) -> bool {
        matches!(self.actual.action, Action::Restart(_))
    }

    fn delivered_message(&self) -> Option<&Message> {
        Some(&self.actual.action.envelope()?.message)
    }

    /// Returns the command of the highest of `pvalues` for the slot.
    fn latest_vote_in(&self, pvalues: &SharedSet<PValue>) -> Option<CommandId> {
        Some(pvalues.range(PValue::range_for_slot(self.slot)).next_back()?.command)
    }
}

/// If a scout or a commander counts a reply in `step`, returns its ballot and its new `waitfor` set.
fn count_in(step: &Step) -> Option<(Ballot, AcceptorSet)> {
    step.handler_branches().find_map(|branch| match *branch {
        HandlerBranch::Scout(ScoutBranch::P1bCounted { ballot, waitfor }) => {
            Some((ballot, waitfor))
        }
        HandlerBranch::Commander(CommanderBranch::P2bCounted { pvalue, waitfor }) => {
            Some((pvalue.ballot, waitfor))
        }
        _ => None,
    })
}
