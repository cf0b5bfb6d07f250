//! Records the proposals in a student's event log, and checks them against each other.
//!
//! A `propose` event is an *explicit* proposal. Many servers also write an entry under their own
//! ballot before any p2a carries it. Such a pvalue first appears in a `vote`, or among the entries
//! of a `promise`. It is then an *implicit* proposal, and obeys the same rules, except that it says
//! nothing about which leader owns the ballot.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{LogBallot, LogLine, LogPValue, LogSlot, PValueEvent, Span};
use super::rule::LogRule;

/// The way in which an acceptor's event contains a pvalue.
#[derive(Clone, Copy)]
pub(super) enum Mention {
    Vote,
    /// An entry of a promise's `accepted`, with its index in that list.
    Report(usize),
}

impl Mention {
    const fn verb(self) -> &'static str {
        match self {
            Self::Vote => "votes for",
            Self::Report(_) => "reports",
        }
    }

    /// Returns the part of `line` that shows the pvalue's command.
    fn span(self, line: &LogLine) -> Span<'_> {
        match self {
            Self::Vote => line.field_span("command"),
            Self::Report(index) => line.list_element_span("accepted", index),
        }
    }

    /// Returns the error for `pvalue` on `line`, which is neither a known proposal nor an allowed
    /// implicit one. `other` is the proposal for the same slot and ballot, if there is one.
    pub(super) fn not_proposed_error(
        self,
        LogPValue(ballot, slot, command): &LogPValue,
        other: Option<&Proposal>,
        line: &LogLine,
    ) -> LogError {
        let rule = match self {
            Self::Vote => LogRule::VoteWasProposed,
            Self::Report(_) => LogRule::ReportWasProposed,
        };
        let (node, command) = (sanitize_node_name(&line.node()), sanitize_and_quote(command));
        let verb = self.verb();
        let message = format!(
            "{node} {verb} {command}, which was not proposed for slot {slot} in ballot {ballot}"
        );
        let error = LogError::violation(rule, message).with_offending_span(self.span(line));
        if let Some(other) = other {
            return other.add_evidence_to_error(error);
        }
        let help = "the ballot's leader may instead have written this entry before it won, or with \
                    the wrong command, or a `promise` may be missing from the log";
        error
            .with_note(
                NoteKind::Note,
                format!("the promises for ballot {ballot} don't allow this proposal"),
            )
            .with_note(NoteKind::Help, help)
    }
}

pub(super) struct Proposal {
    pub(super) command: Arc<str>,
    /// Number of distinct acceptors that voted for this proposal.
    vote_count: usize,
    /// How `line` contains an implicit proposal. It is `None` for an explicit one.
    mention: Option<Mention>,
    line: LogLine,
}

impl Proposal {
    /// Returns the error for a `propose` event that has this proposal's slot and ballot, but
    /// another command.
    pub(super) fn second_command_error(&self, event: &PValueEvent, line: &LogLine) -> LogError {
        let (first_node, leader) = (self.line.node(), sanitize_node_name(&event.node));
        let [first, second] =
            [&self.command, &event.command].map(|command| sanitize_and_quote(command));
        let place = format!("for slot {} in ballot {}", event.slot, event.ballot);
        let error = match self.mention {
            Some(mention) if first_node != event.node => {
                let (acceptor, verb) = (sanitize_node_name(&first_node), mention.verb());
                let message =
                    format!("{acceptor} {verb} {first} {place}, but {leader} proposes {second}");
                let causes = "an acceptor changing the ballot of a stored pvalue, or a leader \
                              using two commands in one ballot";
                LogError::violation_with_causes(LogRule::OneCommandPerBallot, message, causes)
            }
            _ => {
                let message = format!("{leader} proposes both {first} and {second} {place}");
                LogError::violation(LogRule::OneCommandPerBallot, message)
            }
        };
        self.add_evidence_to_error(error.with_offending_span(line.field_span("command")))
    }

    fn add_evidence_to_error(&self, error: LogError) -> LogError {
        match self.mention {
            None => error.with_evidence(self.line.field_span("command"), "the earlier proposal"),
            Some(mention) => {
                error.with_evidence(mention.span(&self.line), "this counts as a proposal")
            }
        }
    }
}

#[derive(Default)]
pub(super) struct Proposals {
    by_slot_and_ballot: BTreeMap<(LogSlot, LogBallot), Proposal>,
    /// The highest ballot in which each command was proposed for each slot.
    highest_ballots: BTreeMap<(LogSlot, Arc<str>), LogBallot>,
    /// The leader of each ballot, with its first explicit proposal in that ballot.
    ballot_owners: BTreeMap<LogBallot, (String, LogLine)>,
}

impl Proposals {
    pub(super) fn get(&self, slot: LogSlot, ballot: LogBallot) -> Option<&Proposal> {
        self.by_slot_and_ballot.get(&(slot, ballot))
    }

    /// Returns the slot of each proposal, in ascending order.
    pub(super) fn slots(&self) -> impl Iterator<Item = LogSlot> {
        self.by_slot_and_ballot.keys().map(|(slot, _)| *slot)
    }

    /// Returns the highest ballot in which `command` was proposed for `slot`.
    pub(super) fn highest_ballot(&self, slot: LogSlot, command: &Arc<str>) -> Option<LogBallot> {
        self.highest_ballots.get(&(slot, Arc::clone(command))).copied()
    }

    /// Records the first proposal for the slot and ballot of `pvalue`.
    pub(super) fn insert(&mut self, pvalue: &LogPValue, mention: Option<Mention>, line: &LogLine) {
        let LogPValue(ballot, slot, command) = pvalue;
        let highest = self.highest_ballots.entry((*slot, Arc::clone(command))).or_insert(*ballot);
        *highest = (*highest).max(*ballot);
        let proposal =
            Proposal { command: Arc::clone(command), vote_count: 0, mention, line: line.clone() };
        self.by_slot_and_ballot.insert((*slot, *ballot), proposal);
    }

    /// Counts one more acceptor's vote for a recorded proposal, and returns its number of votes.
    pub(super) fn add_vote(&mut self, slot: LogSlot, ballot: LogBallot) -> usize {
        let proposal = self.by_slot_and_ballot.get_mut(&(slot, ballot));
        let proposal = proposal.expect("a vote is counted only if it matches a proposal");
        proposal.vote_count += 1;
        proposal.vote_count
    }

    /// Returns the leader that has made an explicit proposal in `ballot`, if there is one.
    pub(super) fn ballot_owner(&self, ballot: LogBallot) -> Option<&str> {
        self.ballot_owners.get(&ballot).map(|(leader, _)| leader.as_str())
    }

    /// Checks that `node` is the only leader that proposes in `ballot`. The error names both
    /// leaders, because either one may be at fault.
    pub(super) fn check_and_record_ballot_owner(
        &mut self,
        node: &str,
        ballot: LogBallot,
        line: &LogLine,
    ) -> CheckResult {
        let (leader, first) =
            self.ballot_owners.entry(ballot).or_insert_with(|| (node.to_owned(), line.clone()));
        if leader == node {
            return Ok(());
        }
        let (node, leader) = (sanitize_node_name(node), sanitize_node_name(leader));
        let message = format!("{node} and {leader} both propose in ballot {ballot}");
        Err(LogError::violation(LogRule::OneLeaderPerBallot, message)
            .with_offending_span(line.field_span("ballot"))
            .with_evidence(first.field_span("ballot"), format!("{leader} used it first")))
    }
}
