//! Checks the acceptors' events in a student's event log.
//!
//! An acceptor *votes* when it accepts a p2a. It *promises* when it sends a p1b that adopts a
//! ballot, and that promise *reports* the acceptor's earlier votes. For a decided slot, a promise
//! may report the chosen command instead of a vote.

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
    pub(super) line: LogLine,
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

    fn vote_in_ballot_and_slot(&self, ballot: LogBallot, slot: LogSlot) -> Option<&Vote> {
        let votes = self.votes_in(slot);
        let index = votes.binary_search_by_key(&ballot, |vote| vote.ballot).ok()?;
        votes.get(index)
    }

    /// Returns the acceptor's highest vote in `slot` at the time that it promised `ballot`.
    ///
    /// This is the vote that the promise reported, unless the promise lists the slot under `chosen`
    /// or starts at a later slot. The two agree because the promise was checked against `votes`
    /// when it was logged, and the acceptor can't have voted below `ballot` since then.
    pub(super) fn highest_vote_below_ballot(
        &self,
        ballot: LogBallot,
        slot: LogSlot,
    ) -> Option<&Vote> {
        let votes = self.votes_in(slot);
        votes[..votes.partition_point(|vote| vote.ballot < ballot)].last()
    }

    pub(super) fn check_and_record_promise(
        &mut self,
        promise: &LogPromise,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let (ballot, from_slot) = (promise.ballot, promise.from_slot.unwrap_or(0));
        self.check_and_raise_ballot(ballot, LogRule::PromiseNotBelowBallot, "promises", line)?;
        self.check_reported_votes_were_cast(promise, chosen, line)?;
        self.check_reported_decisions_are_chosen(promise, chosen, line)?;
        self.check_highest_votes_are_reported(promise, chosen, line)?;
        // If a ballot is promised twice, the leader may have received either promise. Keep the one
        // that covers more slots.
        if self.promise_for_ballot(ballot).is_none_or(|earlier| from_slot < earlier.from_slot) {
            self.promises.insert(ballot, PromiseRecord { from_slot, line: line.clone() });
        }
        Ok(())
    }

    /// Checks and records a vote. Returns `false` if it repeats an earlier one.
    pub(super) fn check_and_record_vote(
        &mut self,
        event: &PValueEvent,
        line: &LogLine,
    ) -> Result<bool, LogError> {
        let PValueEvent { ballot, slot, .. } = *event;
        self.check_and_raise_ballot(ballot, LogRule::VoteNotBelowBallot, "votes in", line)?;
        if self.vote_in_ballot_and_slot(ballot, slot).is_some() {
            return Ok(false);
        }
        let vote = Vote { ballot, command: Arc::clone(&event.command), line: line.clone() };
        // Reserve room for one vote, which is all that most slots get. Pushing to an empty `Vec`
        // would allocate room for four.
        self.votes.entry(slot).or_insert_with(|| Vec::with_capacity(1)).push(vote);
        Ok(true)
    }

    fn check_and_raise_ballot(
        &mut self,
        ballot: LogBallot,
        rule: LogRule,
        verb: &str,
        line: &LogLine,
    ) -> CheckResult {
        match &self.current_ballot {
            Some((current, earlier)) if ballot < *current => {
                let name = &self.name;
                let message =
                    format!("{name} {verb} ballot {ballot}, below its current ballot {current}");
                Err(LogError::violation(rule, message)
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

    fn check_reported_votes_were_cast(
        &self,
        promise: &LogPromise,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let is_own_vote = |LogPValue(ballot, slot, command): &LogPValue| {
            let vote = self.vote_in_ballot_and_slot(*ballot, *slot);
            vote.is_some_and(|vote| vote.command == *command)
        };
        let Some(index) = promise.accepted.iter().position(|pvalue| !is_own_vote(pvalue)) else {
            return Ok(());
        };
        let LogPValue(ballot, slot, command) = &promise.accepted[index];
        let (name, quoted) = (&self.name, sanitize_and_quote(command));
        let message = format!(
            "{name} reports a vote that it never cast: {quoted} for slot {slot} in ballot {ballot}"
        );
        let mut error = LogError::violation(LogRule::ReportsOnlyOwnVotes, message)
            .with_offending_span(line.list_element_span("accepted", index));
        if let Some(vote) = self.votes_in(*slot).last() {
            let label = format!("its highest vote in slot {slot}");
            error = error.with_evidence(vote.line.field_span("ballot"), label);
        }
        if chosen.get(*slot) == Some(command) {
            error =
                error.with_note(NoteKind::Help, self.advice_to_report_as_chosen(*slot, command));
        }
        Err(error)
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

    /// Checks that `promise` reports the acceptor's highest vote in every slot that it covers.
    ///
    /// The scan stops at the first omitted slot, so its time is linear in the size of the promise.
    fn check_highest_votes_are_reported(
        &self,
        promise: &LogPromise,
        chosen: &ChosenCommands,
        line: &LogLine,
    ) -> CheckResult {
        let reported: BTreeSet<_> =
            promise.accepted.iter().map(|LogPValue(ballot, slot, _)| (*slot, *ballot)).collect();
        let reported_as_chosen: BTreeSet<_> = promise.chosen.iter().map(|(slot, _)| slot).collect();
        let omitted = self
            .votes
            .range(promise.from_slot.unwrap_or(0)..)
            .filter(|(slot, _)| !reported_as_chosen.contains(slot))
            .filter_map(|(slot, votes)| Some((*slot, votes.last()?)))
            .find(|(slot, highest)| !reported.contains(&(*slot, highest.ballot)));
        let Some((slot, vote)) = omitted else {
            return Ok(());
        };
        let (name, command) = (&self.name, sanitize_and_quote(&vote.command));
        // Name the ballot if the promise has an older vote, which may be for the same command.
        let message = if reported.iter().any(|&(reported_slot, _)| reported_slot == slot) {
            format!(
                "{name} reports an older vote in slot {slot} instead of its vote for {command} in \
                 ballot {}",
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
                .with_note(NoteKind::Help, self.advice_to_report_as_chosen(slot, command))
                .with_note(NoteKind::Help, advice_to_omit_slots);
        }
        Err(error)
    }

    /// Returns advice for a student whose servers overwrite their vote when they learn the
    /// decision. That happens if a server keeps only one entry per slot.
    fn advice_to_report_as_chosen(&self, slot: LogSlot, command: &str) -> String {
        let (name, command) = (&self.name, sanitize_and_quote(command));
        format!(
            "if {name} has learned the decision for slot {slot} and reports that instead of a \
             vote, which is safe, log the entry as \"chosen\": [[{slot}, {command}]]"
        )
    }
}
