//! Checks that each proposal (p2a) in a student's event log is backed by a quorum of promises
//! (p1b), and explains a decision that lacks a quorum of votes (p2b).

use std::collections::BTreeMap;

use super::acceptor::{AcceptorRecord, PromiseRecord, Vote};
use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{EventKind, LogBallot, LogLine, LogSlot, PValueEvent, SlotEvent};
use super::rule::LogRule;
use crate::engine::protocol::Phase;

/// The acceptors' records, and the number of acceptors that make a quorum in one phase.
pub(super) struct QuorumCheck<'a> {
    pub(super) acceptors: &'a BTreeMap<String, AcceptorRecord>,
    pub(super) quorum_size: usize,
}

/// An acceptor's promise, and the highest vote that it reported for one slot.
struct SlotReport<'a> {
    name: &'a str,
    promise: &'a PromiseRecord,
    vote: Option<&'a Vote>,
}

impl<'a> SlotReport<'a> {
    /// Returns `None` if `acceptor` has not promised `ballot`.
    fn new(acceptor: &'a AcceptorRecord, ballot: LogBallot, slot: LogSlot) -> Option<Self> {
        Some(Self {
            name: &acceptor.name,
            promise: acceptor.promise_for_ballot(ballot)?,
            vote: acceptor.highest_vote_below_ballot(ballot, slot),
        })
    }

    /// Adds to `error` what the promise says about `slot`.
    fn add_evidence_to_error(&self, slot: LogSlot, error: LogError) -> LogError {
        let (name, line) = (self.name, &self.promise.line);
        let Some(vote) = self.vote else {
            let label = format!("{name} reported no vote in slot {slot}");
            return error.with_evidence(line.field_span("accepted"), label);
        };
        let (command, ballot) = (sanitize_and_quote(&vote.command), vote.ballot);
        let label = format!("{name} had voted for {command} in ballot {ballot}");
        error.with_evidence(line.reported_pvalue_span(ballot, slot), label)
    }
}

impl QuorumCheck<'_> {
    /// Checks that phase 1 allows `proposal`.
    ///
    /// `is_chosen` says that the command is already chosen for the slot. Proposing it is then safe,
    /// regardless of the reported votes.
    pub(super) fn check_proposal(
        &self,
        proposal: &PValueEvent,
        is_chosen: bool,
        line: &LogLine,
    ) -> CheckResult {
        let PValueEvent { ballot, slot, .. } = *proposal;
        // A promise omits the votes below its `from_slot`. In those slots, the promise counts
        // toward the quorum only if the command is already chosen.
        let (usable_reports, unusable_reports): (Vec<_>, Vec<_>) = self
            .acceptors
            .values()
            .filter_map(|acceptor| SlotReport::new(acceptor, ballot, slot))
            .partition(|report| is_chosen || report.promise.from_slot <= slot);
        if usable_reports.is_empty() && unusable_reports.is_empty() {
            return Err(self.no_promises_error(proposal, line));
        }
        if usable_reports.len() < self.quorum_size {
            return Err(self.too_few_promises_error(
                proposal,
                &usable_reports,
                &unusable_reports,
                line,
            ));
        }
        if is_chosen {
            return Ok(());
        }
        self.check_highest_reported_command(proposal, &usable_reports, line)
    }

    /// Checks that some quorum of `reports` allows the proposal: either the quorum reported no
    /// votes, or its highest vote is for the proposed command. Any quorum is accepted, because the
    /// log doesn't say which promises reached the leader.
    fn check_highest_reported_command(
        &self,
        proposal: &PValueEvent,
        reports: &[SlotReport<'_>],
        line: &LogLine,
    ) -> CheckResult {
        let (slot, command) = (proposal.slot, &proposal.command);
        let votes = || reports.iter().filter_map(|report| report.vote);
        let highest_supporting_ballot =
            votes().filter(|vote| vote.command == *command).map(|vote| vote.ballot).max();
        let conflicting_votes =
            || votes().filter(|vote| Some(vote.ballot) > highest_supporting_ballot);
        let has_quorum_without_conflict =
            reports.len() - conflicting_votes().count() >= self.quorum_size;
        let highest = match conflicting_votes().max_by_key(|vote| vote.ballot) {
            Some(highest) if !has_quorum_without_conflict => sanitize_and_quote(&highest.command),
            _ => return Ok(()),
        };
        let (leader, command) = (sanitize_node_name(&proposal.node), sanitize_and_quote(command));
        let message = format!(
            "{leader} proposes {command} for slot {slot}, but the highest reported vote \
             is for {highest}"
        );
        let mut error = LogError::violation(LogRule::HighestReportedCommand, message)
            .with_offending_span(line.field_span("command"));
        for report in reports {
            error = report.add_evidence_to_error(slot, error);
        }
        Err(error)
    }

    fn no_promises_error(&self, proposal: &PValueEvent, line: &LogLine) -> LogError {
        let (name, ballot) = (sanitize_node_name(&proposal.node), proposal.ballot);
        let message = format!("{name} proposes in ballot {ballot}, which no acceptor has promised");
        let causes = "skipping phase 1, not logging the promises, counting stale p1b replies, or \
                      staying active after moving to a new ballot";
        let help = "only the lowest ballot of all may skip phase 1; if this is that ballot, log a \
                    promise for it from each acceptor right after `cluster`";
        let error = LogError::violation_with_causes(LogRule::QuorumOfPromises, message, causes)
            .with_offending_span(line.field_span("ballot"))
            .with_note(NoteKind::Help, help);
        if self.quorum_size == 1 && self.acceptors.contains_key(&proposal.node) {
            return add_hint_about_own_reply(error, &name, Phase::One);
        }
        error
    }

    fn too_few_promises_error(
        &self,
        proposal: &PValueEvent,
        usable_reports: &[SlotReport<'_>],
        unusable_reports: &[SlotReport<'_>],
        line: &LogLine,
    ) -> LogError {
        let PValueEvent { ballot, slot, .. } = *proposal;
        let leader = &proposal.node;
        let (name, count, quorum) =
            (sanitize_node_name(leader), usable_reports.len(), self.quorum_size);
        let message = format!(
            "{name} proposes in ballot {ballot} with {count} of the {quorum} promises it needs"
        );
        let rule = if count + unusable_reports.len() >= quorum {
            LogRule::PromisesCoverSlot
        } else {
            LogRule::QuorumOfPromises
        };
        let mut error =
            LogError::violation(rule, message).with_offending_span(line.field_span("ballot"));
        for SlotReport { name, promise, .. } in usable_reports {
            error =
                error.with_evidence(promise.line.field_span("node"), format!("{name} promised"));
        }
        for SlotReport { promise, .. } in unusable_reports {
            let label = format!("does not count for slot {slot}");
            error = error.with_evidence(promise.line.field_span("from_slot"), label);
        }
        let has_not_promised =
            |acceptor: &AcceptorRecord| acceptor.promise_for_ballot(ballot).is_none();
        if count + 1 == quorum && self.acceptors.get(leader).is_some_and(has_not_promised) {
            return add_hint_about_own_reply(error, &name, Phase::One);
        }
        error
    }

    /// Returns the error for a `decision` on a command that is not chosen for its slot.
    pub(super) fn too_few_votes_error(&self, decision: &SlotEvent, line: &LogLine) -> LogError {
        let (leader, slot, command) = (&decision.node, decision.slot, &decision.command);
        let mut by_ballot: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (node, acceptor) in self.acceptors {
            for vote in acceptor.votes_in(slot).iter().filter(|vote| vote.command == *command) {
                by_ballot.entry(vote.ballot).or_default().push((node, vote));
            }
        }
        let most_votes_in_one_ballot =
            by_ballot.values().max_by_key(|votes| votes.len()).map_or(&[][..], Vec::as_slice);
        let (count, quorum) = (most_votes_in_one_ballot.len(), self.quorum_size);
        let (decider, command) = (sanitize_node_name(leader), sanitize_and_quote(command));
        let message = format!(
            "{decider} decides {command} for slot {slot} with {count} of the {quorum} \
             votes it needs in one ballot"
        );
        let mut error = LogError::violation(LogRule::QuorumOfVotes, message)
            .with_offending_span(line.field_span("command"));
        for (node, vote) in by_ballot.values().rev().flatten() {
            let label = format!("{} voted in ballot {}", sanitize_node_name(node), vote.ballot);
            error = error.with_evidence(vote.line.field_span("ballot"), label);
        }
        let has_voted = most_votes_in_one_ballot.iter().any(|(node, _)| *node == leader);
        if count + 1 == quorum && self.acceptors.contains_key(leader) && !has_voted {
            return add_hint_about_own_reply(error, &decider, Phase::Two);
        }
        error
    }
}

/// Adds a hint for a `server` that is both leader and acceptor. Such a server may have counted its
/// own reply in `phase` without logging it, or without having handled its own request at all.
fn add_hint_about_own_reply(error: LogError, server: &str, phase: Phase) -> LogError {
    let (request, reply) = match phase {
        Phase::One => ("p1a", EventKind::Promise),
        Phase::Two => ("p2a", EventKind::Vote),
    };
    let help = format!(
        "{server} is also an acceptor; to count its own {reply}, it must handle its own {request} \
         as any acceptor does, and log that {reply}"
    );
    error.with_note(NoteKind::Help, help)
}
