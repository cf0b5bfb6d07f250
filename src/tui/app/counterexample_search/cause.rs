//! Finds out why a run has broken agreement, by following the safety proof until a step of the
//! proof fails.
//!
//! The proof shows that if A is chosen in ballot m, no ballot n ≥ m proposes another command.
//! Suppose that n is the lowest ballot that does:
//!
//! 1. A command is decided only if it is chosen, so it is enough to consider chosen commands.
//! 2. A ballot has only one proposal for a slot, so n is higher than m.
//! 3. The leader of n has the promises of a quorum.
//! 4. That quorum includes an acceptor that votes for A in m.
//! 5. That acceptor keeps its promise, so it has voted before it promised.
//! 6. It therefore reports its vote.
//! 7. The leader proposes the reported command with the highest ballot, which is A.
//!
//! The run's first violation of an invariant would be easier to find, but it may not be the cause.
//! For example, a wiped acceptor loses its promise and all its votes, and only one of those losses
//! may matter.

use itertools::Itertools;

use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommanderBranch, HandlerBranch, Message, PValue,
    Phase, ProcessId, ScoutBranch, Slot,
};
use crate::engine::sim::{CommandConflict, Envelope, State, Step};
use crate::engine::wording::join_with_and;

/// Returns the cause of `conflict` as a clause in the past tense, such as `A0 forgot its vote for
/// A`. `steps` are all the steps of the run, oldest first.
///
/// Returns `None` if the cause lies outside the proof above, for example in garbage collection.
pub(super) fn describe(steps: &[&Step], conflict: CommandConflict) -> Option<String> {
    let run = BrokenRun { steps, end: &steps.last()?.after, slot: conflict.slot };
    let [one, other] = conflict.commands.map(|command| run.winning_pvalue(command));
    let (one, other) = (one?, other?);
    let [lower, higher] = if one.ballot <= other.ballot { [one, other] } else { [other, one] };
    // If the lower command is chosen, the higher one should never have been proposed. That is then
    // the cause, even if the higher command was also decided with too few votes.
    if !run.end.history().is_pvalue_chosen(&lower) {
        return run.describe_decisions_without_quorum([lower, higher]);
    }
    // Later ballots may have inherited the higher command correctly. So look at the first ballot
    // that proposed it, starting from the one that chose the lower command.
    let is_dissenting =
        |proposal: &PValue| proposal.ballot >= lower.ballot && proposal.command == higher.command;
    let dissent = run.end.history().proposals_in_slot(run.slot).find(is_dissenting)?;
    run.describe_shared_ballot(dissent.ballot).or_else(|| run.describe_phase1(lower, dissent))
}

/// A run that has broken agreement in `slot`.
struct BrokenRun<'a> {
    steps: &'a [&'a Step],
    end: &'a State,
    slot: Slot,
}

impl<'a> BrokenRun<'a> {
    /// Returns `command` with the lowest ballot that has chosen it. If the command was decided
    /// without being chosen, returns it with the ballot of the commander that decided it.
    fn winning_pvalue(&self, command: CommandId) -> Option<PValue> {
        let slot = self.slot;
        let mut chosen = self.end.history().chosen_commands_in_slot(slot);
        if let Some((_, ballot)) = chosen.find(|&(other, _)| other == command) {
            return Some(PValue { slot, ballot, command });
        }
        let branches = self.steps.iter().flat_map(|step| step.handler_branches());
        let mut decided = branches.filter_map(|branch| match *branch {
            HandlerBranch::Commander(CommanderBranch::P2bQuorum { pvalue }) => Some(pvalue),
            _ => None,
        });
        decided.find(|pvalue| (pvalue.slot, pvalue.command) == (slot, command))
    }

    /// Names the leaders that decided one of `pvalues` although it isn't chosen (step 1 of the
    /// proof).
    fn describe_decisions_without_quorum(&self, pvalues: [PValue; 2]) -> Option<String> {
        let not_chosen =
            pvalues.into_iter().filter(|pvalue| !self.end.history().is_pvalue_chosen(pvalue));
        let leaders: Vec<_> =
            not_chosen.map(|pvalue| self.proposer(pvalue)).collect::<Option<_>>()?;
        let leaders = join_with_and(leaders.into_iter().sorted().dedup());
        let quorum = self.end.world.current_quorum(Phase::Two).noun();
        Some(format!("{leaders} decided without the votes of a {quorum}"))
    }

    /// If `ballot` has more than one proposal, names the leaders that made them (step 2).
    fn describe_shared_ballot(&self, ballot: Ballot) -> Option<String> {
        let proposals = self.end.history().proposals_in_slot(self.slot);
        let proposers =
            proposals.filter(|pvalue| pvalue.ballot == ballot).map(|pvalue| self.proposer(pvalue));
        let proposers: Vec<_> = proposers.collect::<Option<_>>()?;
        if proposers.len() < 2 {
            return None;
        }
        let leaders = join_with_and(proposers.into_iter().sorted().dedup());
        Some(format!("{leaders} proposed rival commands in ballot {ballot}"))
    }

    /// Says why phase 1 didn't keep a leader from proposing `dissent`, although `chosen` is chosen
    /// in a lower ballot (steps 3 to 7).
    fn describe_phase1(&self, chosen: PValue, dissent: PValue) -> Option<String> {
        let leader = self.proposer(dissent)?;
        let promises = self.counted_promises(leader, dissent.ballot);
        let heard_from: AcceptorSet = promises.iter().map(|&(acceptor, _)| acceptor).collect();
        let quorum = self.end.world.current_quorum(Phase::One);
        if !quorum.with_replies(heard_from).is_reached() {
            let quorum = quorum.noun();
            return Some(format!("{leader} was elected without the promises of a {quorum}"));
        }
        let reports = promises.iter().filter_map(|&(acceptor, promise)| {
            let pvalues = promise.message.reported_pvalues()?;
            Some((*pvalues.range(PValue::range_for_slot(self.slot)).next_back()?, acceptor))
        });
        if let Some((highest, reporter)) = reports.max()
            && highest.ballot >= chosen.ballot
        {
            // If the highest report is for the leader's command, the leader has done its part. The
            // report must then be false, which the proof doesn't consider.
            let command = highest.command;
            return (command != dissent.command).then(|| {
                format!("{leader} ignored the vote for {command} that {reporter} reported")
            });
        }
        let voters = self.end.history().voters(&chosen);
        match promises.iter().find(|&&(acceptor, _)| voters.contains(acceptor)) {
            Some(&(voter, promise)) => self.describe_unreported_vote(voter, promise, chosen),
            None => Some(format!(
                "{leader}'s phase 1 missed every acceptor that chose {}",
                chosen.command
            )),
        }
    }

    /// Says why the `promise` of `voter` doesn't report its `vote` (steps 5 and 6).
    fn describe_unreported_vote(
        &self,
        voter: AcceptorId,
        promise: &Envelope,
        vote: PValue,
    ) -> Option<String> {
        let sends_promise = |step: &&&Step| step.sent_messages().contains(promise);
        let at_promise = &self.steps.iter().find(sends_promise)?.after;
        let acceptor = at_promise.world.acceptor_state(voter);
        let (leader, command) = (promise.to, vote.command);
        if self.slot < acceptor.gc_slot {
            return None;
        }
        // With state reduction, a later vote for any command may have replaced `vote`.
        let mut held = acceptor.accepted.range(PValue::range_for_slot(self.slot));
        let holds_vote_to_report = held.any(|held| held.ballot >= vote.ballot);
        Some(if !at_promise.history().voters(&vote).contains(voter) {
            format!("{voter} broke its promise to {leader} and voted for {command}")
        } else if holds_vote_to_report {
            format!("{voter}'s promise to {leader} left out its vote for {command}")
        } else {
            format!("{voter} forgot its vote for {command}, so {leader} missed it")
        })
    }

    /// Returns the leader that first started a commander for `pvalue`. With a bug, that may not be
    /// the owner of the ballot.
    fn proposer(&self, pvalue: PValue) -> Option<ProcessId> {
        let p2a = Message::P2a { pvalue };
        let mut sent = self.steps.iter().flat_map(|step| step.sent_messages());
        Some(sent.find(|envelope| envelope.message == p2a)?.from)
    }

    /// Returns the promises for `ballot` that `leader` has counted, each with its sender. A reply
    /// that a bug has only mistaken for such a promise is left out.
    fn counted_promises(
        &self,
        leader: ProcessId,
        ballot: Ballot,
    ) -> Vec<(AcceptorId, &'a Envelope)> {
        let is_counted = |branch: &HandlerBranch| match *branch {
            HandlerBranch::Scout(ScoutBranch::P1bCounted { ballot: other, .. }) => other == ballot,
            _ => false,
        };
        let counting_steps =
            self.steps.iter().filter(|step| step.handler_branches().any(is_counted));
        let promises = counting_steps.filter_map(|step| {
            let (acceptor, ballot_num) = step.acceptor_reply()?;
            let reply = step.action.envelope()?;
            let is_promise = ballot_num == Some(ballot) && !reply.message.is_rejection();
            (is_promise && reply.to == leader).then_some((acceptor, reply))
        });
        promises.collect()
    }
}
