//! Checks that each proposal in a student's event log is backed by a quorum of promises (p1b), and
//! explains a decision that lacks a quorum of votes (p2b).
//!
//! Let *h* be the highest ballot in which anyone has already proposed the same command for the same
//! slot. A proposal is allowed if a phase 1 quorum has promised its ballot, and each of those
//! promises covers the slot and reports either nothing or a ballot of at most *h*. If there is no
//! such *h*, they must all report nothing. A command that is already chosen needs only a quorum of
//! promises. [`acceptor`](super::acceptor) defines a promise's report, and
//! [`proposals`](super::proposals) defines implicit proposals, which obey the same rule.
//!
//! # Why the rules imply agreement
//!
//! Fix a slot. Let *k* be the lowest ballot that ever gets a phase 2 quorum of votes, and let *c*
//! be its command. We claim that every proposal in a ballot *b* ≥ *k*, implicit or not, is for *c*.
//! The proof is by induction on the order in which the proposals are recorded.
//!
//! - If *b* = *k*, the claim holds because a ballot has one command per slot.
//! - If the command is already chosen, it was proposed earlier in a ballot of at least *k*, so it
//!   is *c*.
//! - Otherwise, the quorum of promises contains an acceptor that votes in *k*, because the two
//!   quorum sizes sum to more than the number of acceptors. That acceptor's ballot never decreases,
//!   so it voted before it promised *b*. Its report is therefore at least *k*, since a copy only
//!   raises a report. So *h* ≥ *k*, and the earlier proposal in *h* is for *c*.
//!
//! Every vote matches a proposal, so only *c* can be chosen.

use std::collections::BTreeMap;

use super::acceptor::{AcceptorRecord, PromiseRecord};
use super::diagnostic::{LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{EventKind, LogBallot, LogLine, LogPValue, LogSlot, SlotEvent};
use super::rule::LogRule;
use crate::engine::protocol::Phase;
use crate::engine::wording::format_count;

/// A new proposal, and everything that determines whether phase 1 allows it.
pub(super) struct ProposalCheck<'a> {
    pub(super) acceptors: &'a BTreeMap<String, AcceptorRecord>,
    /// The number of promises that make a quorum.
    pub(super) quorum_size: usize,
    pub(super) ballot: LogBallot,
    pub(super) slot: LogSlot,
    pub(super) command: &'a str,
    /// Whether the command is already chosen for the slot.
    pub(super) is_chosen: bool,
    /// The highest ballot in which the command was already proposed for the slot.
    pub(super) highest_proposed_ballot: Option<LogBallot>,
}

/// An acceptor's promise of the proposal's ballot.
struct Promise<'a> {
    acceptor: &'a AcceptorRecord,
    record: &'a PromiseRecord,
}

/// The pvalue that a promise reports for the proposal's slot.
struct Report<'a> {
    ballot: LogBallot,
    command: &'a str,
    is_copy: bool,
}

impl<'a> ProposalCheck<'a> {
    /// Returns `true` if some quorum of promises allows the proposal. Any quorum is accepted,
    /// because the log doesn't say which promises reached the leader.
    pub(super) fn is_allowed(&self) -> bool {
        let allowing = self
            .usable_promises()
            .filter(|promise| self.is_chosen || self.conflicting_report(promise).is_none());
        allowing.take(self.quorum_size).count() == self.quorum_size
    }

    fn promises(&self) -> impl Iterator<Item = Promise<'a>> {
        self.acceptors.values().filter_map(|acceptor| {
            Some(Promise { acceptor, record: acceptor.promise_for_ballot(self.ballot)? })
        })
    }

    fn usable_promises(&self) -> impl Iterator<Item = Promise<'a>> {
        self.promises().filter(|promise| self.is_usable(promise))
    }

    /// Returns `true` if `promise` can count toward the quorum. A promise omits the votes below its
    /// `from_slot`, so in those slots it counts only for a command that is already chosen.
    fn is_usable(&self, promise: &Promise<'_>) -> bool {
        self.is_chosen || promise.record.from_slot <= self.slot
    }

    fn report(&self, promise: &Promise<'a>) -> Option<Report<'a>> {
        if let Some(LogPValue(ballot, _, command)) = promise.record.copy_in(self.slot) {
            return Some(Report { ballot: *ballot, command, is_copy: true });
        }
        let vote = promise.acceptor.highest_vote_below_ballot(self.ballot, self.slot)?;
        Some(Report { ballot: vote.ballot, command: &vote.command, is_copy: false })
    }

    /// Returns the report of `promise` if it is above every earlier proposal of the command.
    fn conflicting_report(&self, promise: &Promise<'a>) -> Option<Report<'a>> {
        self.report(promise).filter(|report| Some(report.ballot) > self.highest_proposed_ballot)
    }

    /// Returns the error for a `propose` event of `leader` that is not allowed.
    pub(super) fn explicit_proposal_error(&self, leader: &str, line: &LogLine) -> LogError {
        let conflicts =
            self.usable_promises().filter_map(|promise| self.conflicting_report(&promise));
        let error = match conflicts.max_by_key(|report| report.ballot) {
            Some(highest) if self.has_enough_promises() => {
                self.wrong_command_error(leader, &highest, line)
            }
            _ if self.promises().next().is_none() => self.no_promises_error(leader, line),
            _ => self.too_few_promises_error(leader, line),
        };
        self.add_evidence_to_error(error)
    }

    fn has_enough_promises(&self) -> bool {
        self.usable_promises().count() >= self.quorum_size
    }

    /// Quotes the promises for the ballot in `error`, to show why they don't allow the proposal.
    pub(super) fn add_evidence_to_error(&self, mut error: LogError) -> LogError {
        let (slot, has_enough_promises) = (self.slot, self.has_enough_promises());
        for promise in self.promises() {
            let (name, line) = (&promise.acceptor.name, &promise.record.line);
            let (span, label) = if !self.is_usable(&promise) {
                (line.field_span("from_slot"), format!("does not count for slot {slot}"))
            } else if !has_enough_promises {
                let needed = format_count(self.quorum_size, "promise is", "promises are");
                (line.field_span("node"), format!("{name} promised, but {needed} needed"))
            } else if let Some(Report { ballot, command, is_copy }) = self.report(&promise) {
                let verb = if is_copy { "reported" } else { "had voted for" };
                let label =
                    format!("{name} {verb} {} in ballot {ballot}", sanitize_and_quote(command));
                (line.reported_pvalue_span(ballot, slot), label)
            } else {
                (line.field_span("accepted"), format!("{name} allows any command in slot {slot}"))
            };
            error = error.with_evidence(span, label);
        }
        error
    }

    fn wrong_command_error(&self, leader: &str, highest: &Report<'_>, line: &LogLine) -> LogError {
        let (name, slot) = (sanitize_node_name(leader), self.slot);
        let [command, highest] = [self.command, highest.command].map(sanitize_and_quote);
        let message = format!(
            "{name} proposes {command} for slot {slot}, but the highest reported vote is for \
             {highest}"
        );
        let error = LogError::violation(LogRule::HighestReportedCommand, message)
            .with_offending_span(line.field_span("command"));
        if !self.acceptors.contains_key(leader) {
            return error;
        }
        let help = "if this command came from an entry that no p2a carried, log `propose` whenever \
                    a leader writes an entry under its ballot";
        error.with_note(NoteKind::Help, help)
    }

    fn no_promises_error(&self, leader: &str, line: &LogLine) -> LogError {
        let (name, ballot) = (sanitize_node_name(leader), self.ballot);
        let message = format!("{name} proposes in ballot {ballot}, which no acceptor has promised");
        let causes = "skipping phase 1, not logging the promises, counting stale p1b replies, or \
                      staying active after moving to a new ballot";
        let help = "only the lowest ballot of all may skip phase 1; if this is that ballot, log a \
                    promise for it from each acceptor right after `cluster`";
        let error = LogError::violation_with_causes(LogRule::QuorumOfPromises, message, causes)
            .with_offending_span(line.field_span("ballot"))
            .with_note(NoteKind::Help, help);
        if self.quorum_size == 1 && self.acceptors.contains_key(leader) {
            return add_hint_about_own_reply(error, &name, Phase::One);
        }
        error
    }

    fn too_few_promises_error(&self, leader: &str, line: &LogLine) -> LogError {
        let (name, ballot) = (sanitize_node_name(leader), self.ballot);
        let (count, quorum) = (self.usable_promises().count(), self.quorum_size);
        let message = format!(
            "{name} proposes in ballot {ballot} with {count} of the {quorum} promises it needs"
        );
        let rule = if self.promises().count() >= quorum {
            LogRule::PromisesCoverSlot
        } else {
            LogRule::QuorumOfPromises
        };
        let error =
            LogError::violation(rule, message).with_offending_span(line.field_span("ballot"));
        let has_not_promised =
            |acceptor: &AcceptorRecord| acceptor.promise_for_ballot(ballot).is_none();
        if count + 1 == quorum && self.acceptors.get(leader).is_some_and(has_not_promised) {
            return add_hint_about_own_reply(error, &name, Phase::One);
        }
        error
    }
}

/// Returns the error for a `decision` on a command that is not chosen for its slot.
pub(super) fn too_few_votes_error(
    acceptors: &BTreeMap<String, AcceptorRecord>,
    quorum: usize,
    decision: &SlotEvent,
    line: &LogLine,
) -> LogError {
    let (leader, slot, command) = (&decision.node, decision.slot, &decision.command);
    let mut by_ballot: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (node, acceptor) in acceptors {
        for vote in acceptor.votes_in(slot).iter().filter(|vote| vote.command == *command) {
            by_ballot.entry(vote.ballot).or_default().push((node, vote));
        }
    }
    let most_votes_in_one_ballot =
        by_ballot.values().max_by_key(|votes| votes.len()).map_or(&[][..], Vec::as_slice);
    let count = most_votes_in_one_ballot.len();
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
    if count + 1 == quorum && acceptors.contains_key(leader) && !has_voted {
        return add_hint_about_own_reply(error, &decider, Phase::Two);
    }
    error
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
