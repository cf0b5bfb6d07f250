//! Checks the acceptors' events in a student's event log.
//!
//! An acceptor *votes* when it tells a leader that it has accepted a pvalue. It *promises* when it
//! sends a p1b that adopts a ballot. In each slot, the promise's highest entry must be at or above
//! the acceptor's highest vote. For a decided slot, it may list the chosen command instead.
//!
//! The highest entry in a slot is a *copy* if the acceptor has no vote there, or only lower ones.
//! Servers copy entries from heartbeats and from the promises of others. A copy is never a vote,
//! and doesn't raise the acceptor's ballot.
//!
//! A promise's *report* for a slot is its copy, or else the acceptor's highest vote below the
//! promised ballot.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::chosen::ChosenCommands;
use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{LogBallot, LogLine, LogPValue, LogPromise, LogSlot, PValueEvent};
use super::rule::LogRule;

pub(super) struct Vote {
    pub(super) ballot: LogBallot,
    pub(super) command: Arc<str>,
    pub(super) line: LogLine,
}

pub(super) struct PromiseRecord {
    /// The lowest slot that the promise reports on. Lower slots may have been garbage-collected.
    pub(super) from_slot: LogSlot,
    /// The promise's copies, in ascending order of slot.
    copies: Vec<LogPValue>,
    pub(super) line: LogLine,
}

impl PromiseRecord {
    pub(super) fn copy_in(&self, slot: LogSlot) -> Option<&LogPValue> {
        find_slot(&self.copies, slot)
    }

    /// Merges a `later` promise of the same ballot into this one. The leader may have received
    /// either one. So keep the promise that covers more slots. Keep each of its copies only if the
    /// other promise has a copy for that slot with at least as high a ballot.
    fn merge(&mut self, mut later: Self) {
        if later.from_slot < self.from_slot {
            std::mem::swap(self, &mut later);
        }
        let discarded = later;
        self.copies.retain(|LogPValue(ballot, slot, _)| {
            discarded.copy_in(*slot).is_some_and(|LogPValue(other, ..)| other >= ballot)
        });
    }
}

/// Everything that one acceptor has logged.
pub(super) struct AcceptorRecord {
    /// The name, escaped and shortened for error messages.
    pub(super) name: String,
    /// The highest ballot that the acceptor has promised or voted in, and the line that set it.
    current_ballot: Option<(LogBallot, LogLine)>,
    promises: BTreeMap<LogBallot, PromiseRecord>,
    /// The votes in each slot, in ascending order of ballot.
    votes: BTreeMap<LogSlot, Vec<Vote>>,
}

impl AcceptorRecord {
    pub(super) fn new(node: &str) -> Self {
        Self {
            name: sanitize_node_name(node),
            current_ballot: None,
            promises: BTreeMap::new(),
            votes: BTreeMap::new(),
        }
    }

    pub(super) fn promise_for_ballot(&self, ballot: LogBallot) -> Option<&PromiseRecord> {
        self.promises.get(&ballot)
    }

    pub(super) fn votes_in(&self, slot: LogSlot) -> &[Vote] {
        self.votes.get(&slot).map_or(&[], Vec::as_slice)
    }

    /// Returns the acceptor's highest vote in `slot` at the time that it promised `ballot`.
    ///
    /// The acceptor can't have voted below `ballot` since then, so the result never changes.
    pub(super) fn highest_vote_below_ballot(
        &self,
        ballot: LogBallot,
        slot: LogSlot,
    ) -> Option<&Vote> {
        let votes = self.votes_in(slot);
        votes[..votes.partition_point(|vote| vote.ballot < ballot)].last()
    }

    pub(super) fn check_and_raise_ballot_for_promise(
        &mut self,
        ballot: LogBallot,
        line: &LogLine,
    ) -> CheckResult {
        self.check_and_raise_ballot(ballot, "promises", line, |message| {
            LogError::violation(LogRule::PromiseNotBelowBallot, message)
        })
    }

    /// Checks and records a promise whose ballot and entries have already been checked.
    pub(super) fn check_and_record_promise(
        &mut self,
        promise: &LogPromise,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let entries = highest_entry_per_slot(promise);
        self.check_reported_decisions_are_chosen(promise, chosen, line)?;
        self.check_highest_votes_are_reported(promise, &entries, chosen, line)?;
        let is_copy = |LogPValue(ballot, slot, _): &&LogPValue| {
            self.votes_in(*slot).last().is_none_or(|highest| highest.ballot < *ballot)
        };
        let record = PromiseRecord {
            from_slot: promise.from_slot.unwrap_or(0),
            copies: entries.iter().filter(is_copy).cloned().collect(),
            line: line.clone(),
        };
        match self.promises.entry(promise.ballot) {
            Entry::Occupied(earlier) => earlier.into_mut().merge(record),
            Entry::Vacant(entry) => _ = entry.insert(record),
        }
        Ok(())
    }

    /// Checks and records a vote. Returns `false` if it repeats an earlier one. `owns_ballot` says
    /// whether the voter is also the leader that has proposed in the vote's ballot.
    pub(super) fn check_and_record_vote(
        &mut self,
        event: &PValueEvent,
        owns_ballot: bool,
        line: &LogLine,
    ) -> Result<bool, LogError> {
        let PValueEvent { ballot, slot, .. } = *event;
        self.check_and_raise_ballot(ballot, "votes in", line, |message| {
            vote_below_ballot_error(message, &event.node, owns_ballot)
        })?;
        if self.votes_in(slot).last().is_some_and(|highest| highest.ballot == ballot) {
            return Ok(false);
        }
        let vote = Vote { ballot, command: Arc::clone(&event.command), line: line.clone() };
        // Reserve room for one vote, which is all that most slots get. Pushing to an empty `Vec`
        // would allocate room for four.
        self.votes.entry(slot).or_insert_with(|| Vec::with_capacity(1)).push(vote);
        Ok(true)
    }

    /// Raises the current ballot to `ballot`. If `ballot` is lower, returns the error that
    /// `violation` makes from a headline, and quotes both ballots in it.
    fn check_and_raise_ballot(
        &mut self,
        ballot: LogBallot,
        verb: &str,
        line: &LogLine,
        violation: impl FnOnce(&str) -> LogError,
    ) -> CheckResult {
        match &self.current_ballot {
            Some((current, earlier)) if ballot < *current => {
                let name = &self.name;
                let message =
                    format!("{name} {verb} ballot {ballot}, below its current ballot {current}");
                Err(violation(&message)
                    .with_offending_span(line.field_span("ballot"))
                    .with_evidence(
                        earlier.field_span("ballot"),
                        format!("{name} reached {current}"),
                    ))
            }
            Some((current, _)) if ballot == *current => Ok(()),
            _ => {
                self.current_ballot = Some((ballot, line.clone()));
                Ok(())
            }
        }
    }

    fn check_reported_decisions_are_chosen(
        &self,
        promise: &LogPromise,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let Some(index) =
            promise.chosen.iter().position(|(slot, command)| chosen.get(*slot) != Some(command))
        else {
            return Ok(());
        };
        let (slot, command) = &promise.chosen[index];
        let (name, command) = (&self.name, sanitize_and_quote(command));
        let message = format!("{name} reports {command} as chosen for slot {slot}, but it is not");
        let error = LogError::violation(LogRule::ReportedAsChosenIsChosen, message)
            .with_offending_span(line.list_element_span("chosen", index));
        Err(chosen.add_evidence_to_error(*slot, error))
    }

    /// Checks that `entries`, the highest entries of `promise`, are at or above the acceptor's
    /// highest vote in every slot that the promise covers.
    ///
    /// The scan stops at the first omitted slot, so its time is linear in the size of the promise.
    fn check_highest_votes_are_reported(
        &self,
        promise: &LogPromise,
        entries: &[LogPValue],
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let reported_as_chosen: BTreeSet<_> = promise.chosen.iter().map(|(slot, _)| slot).collect();
        let omitted = self
            .votes
            .range(promise.from_slot.unwrap_or(0)..)
            .filter(|(slot, _)| !reported_as_chosen.contains(slot))
            .filter_map(|(slot, votes)| Some((*slot, votes.last()?)))
            .find(|(slot, highest)| {
                find_slot(entries, *slot)
                    .is_none_or(|LogPValue(ballot, ..)| *ballot < highest.ballot)
            });
        let Some((slot, vote)) = omitted else {
            return Ok(());
        };
        let (name, command) = (&self.name, sanitize_and_quote(&vote.command));
        // Name the ballot if the promise has an older pvalue, which may be for the same command.
        let message = if find_slot(entries, slot).is_some() {
            format!(
                "{name} reports an older pvalue in slot {slot} instead of its vote for {command} \
                 in ballot {}",
                vote.ballot
            )
        } else {
            format!("{name} does not report its vote for {command} in slot {slot}")
        };
        let label = format!("its highest vote in slot {slot}");
        let mut error = LogError::violation(LogRule::ReportsHighestVotes, message)
            .with_offending_span(line.field_span("accepted"))
            .with_evidence(vote.line.field_span("ballot"), label);
        if let Some(command) = chosen.get(slot) {
            let advice_to_omit_slots = format!(
                "if {name} deliberately leaves out old, decided slots, add \"from_slot\" to the \
                 promise, with the first slot that it covers"
            );
            error = error
                .with_note(NoteKind::Help, advice_to_report_as_chosen(slot, command, line))
                .with_note(NoteKind::Help, advice_to_omit_slots);
        }
        Err(error)
    }
}

/// Returns the error for a vote below the current ballot of `voter`.
fn vote_below_ballot_error(message: &str, voter: &str, owns_ballot: bool) -> LogError {
    let rule = LogRule::VoteNotBelowBallot;
    if owns_ballot {
        let causes = format!(
            "a server staying leader after it promises a higher ballot and then counting its own \
             vote, {}",
            rule.usual_causes()
        );
        return LogError::violation_with_causes(rule, message, &causes);
    }
    let help = format!(
        "if {} only copied this entry, and no leader counts it as a vote, don't log it",
        sanitize_node_name(voter)
    );
    LogError::violation(rule, message).with_note(NoteKind::Help, help)
}

/// Returns the highest entry of `accepted` in each slot, in ascending order of slot.
fn highest_entry_per_slot(promise: &LogPromise) -> Vec<LogPValue> {
    let mut entries = promise.accepted.clone();
    entries.sort_unstable_by_key(|LogPValue(ballot, slot, _)| (*slot, Reverse(*ballot)));
    entries.dedup_by_key(|LogPValue(_, slot, _)| *slot);
    entries
}

/// Returns the pvalue for `slot` among `pvalues`, which are in ascending order of slot.
fn find_slot(pvalues: &[LogPValue], slot: LogSlot) -> Option<&LogPValue> {
    pvalues.get(pvalues.binary_search_by_key(&slot, |LogPValue(_, slot, _)| *slot).ok()?)
}

/// Returns advice on the promise on `line`, for a student whose servers overwrite their vote when
/// they learn the decision. That happens if a server keeps only one entry per slot.
pub(super) fn advice_to_report_as_chosen(slot: LogSlot, command: &str, line: &LogLine) -> String {
    let (name, command) = (sanitize_node_name(&line.node()), sanitize_and_quote(command));
    format!(
        "if {name} has learned the decision for slot {slot} and reports that instead of a vote, \
         which is safe, log the entry as \"chosen\": [[{slot}, {command}]]"
    )
}
