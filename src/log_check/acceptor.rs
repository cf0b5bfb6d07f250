//! The rules for an acceptor's own promises and votes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::diagnostic::{quote_command, sanitize_node_name};
use super::error::{CheckResult, LogError, LogRule};
use super::event::{LogBallot, LogPValue, LogSlot};
use super::line::LogLine;

pub(super) struct Vote {
    pub(super) ballot: LogBallot,
    pub(super) command: Arc<str>,
    pub(super) line: LogLine,
}

pub(super) struct PromiseCoverage {
    /// The lowest slot that the promise covers.
    pub(super) from_slot: LogSlot,
    pub(super) line: LogLine,
}

/// Everything that one acceptor has logged.
pub(super) struct AcceptorRecord {
    /// The name, formatted for messages.
    pub(super) name: String,
    /// The highest ballot promised or voted in, with the line that reached it.
    ballot: Option<(LogBallot, LogLine)>,
    promises: BTreeMap<LogBallot, PromiseCoverage>,
    /// The votes in each slot, in ascending order of ballot.
    votes: BTreeMap<LogSlot, Vec<Vote>>,
}

impl AcceptorRecord {
    pub(super) fn new(node: &str) -> Self {
        Self {
            name: sanitize_node_name(node),
            ballot: None,
            promises: BTreeMap::new(),
            votes: BTreeMap::new(),
        }
    }

    pub(super) fn promise_for_ballot(&self, ballot: LogBallot) -> Option<&PromiseCoverage> {
        self.promises.get(&ballot)
    }

    pub(super) fn votes_in(&self, slot: LogSlot) -> &[Vote] {
        self.votes.get(&slot).map_or(&[], Vec::as_slice)
    }

    pub(super) fn vote_in_ballot_and_slot(
        &self,
        ballot: LogBallot,
        slot: LogSlot,
    ) -> Option<&Vote> {
        let votes = self.votes_in(slot);
        let index = votes
            .binary_search_by_key(&ballot, |vote| vote.ballot)
            .ok()?;
        votes.get(index)
    }

    /// Returns the vote that the promise for `ballot` reported as its highest in `slot`.
    ///
    /// Reports need not be stored: each was checked against the votes, and the acceptor can't have
    /// voted below `ballot` since.
    pub(super) fn highest_vote_below_ballot(
        &self,
        ballot: LogBallot,
        slot: LogSlot,
    ) -> Option<&Vote> {
        let votes = self.votes_in(slot);
        votes[..votes.partition_point(|vote| vote.ballot < ballot)].last()
    }

    /// Checks and records a promise.
    pub(super) fn check_and_record_promise(
        &mut self,
        ballot: LogBallot,
        accepted: &[LogPValue],
        from_slot: LogSlot,
        line: &LogLine,
    ) -> CheckResult {
        self.check_and_raise_ballot(ballot, LogRule::PromiseNotBelowBallot, "promises", line)?;
        self.check_reports_only_own_votes(accepted, line)?;
        self.check_reports_highest_votes(accepted, from_slot, line)?;
        // The leader may have received any of the repeated promises, so keep the widest.
        if self
            .promise_for_ballot(ballot)
            .is_none_or(|earlier| from_slot < earlier.from_slot)
        {
            self.promises.insert(
                ballot,
                PromiseCoverage {
                    from_slot,
                    line: line.clone(),
                },
            );
        }
        Ok(())
    }

    /// Checks and records a vote. Returns `false` if it repeats an earlier one.
    pub(super) fn check_and_record_vote(
        &mut self,
        pvalue: &LogPValue,
        line: &LogLine,
    ) -> Result<bool, LogError> {
        let &LogPValue(ballot, slot, ref command) = pvalue;
        self.check_and_raise_ballot(ballot, LogRule::VoteNotBelowBallot, "votes in", line)?;
        if self.vote_in_ballot_and_slot(ballot, slot).is_some() {
            return Ok(false);
        }
        let vote = Vote {
            ballot,
            command: Arc::clone(command),
            line: line.clone(),
        };
        // Most slots get one vote, and the default capacity is four.
        let votes = self.votes.entry(slot);
        votes.or_insert_with(|| Vec::with_capacity(1)).push(vote);
        Ok(true)
    }

    /// Makes `ballot` the current ballot. A lower one breaks `rule`.
    fn check_and_raise_ballot(
        &mut self,
        ballot: LogBallot,
        rule: LogRule,
        verb: &str,
        line: &LogLine,
    ) -> CheckResult {
        match &self.ballot {
            Some((current, earlier)) if ballot < *current => {
                let name = &self.name;
                let message =
                    format!("{name} {verb} ballot {ballot}, below its current ballot {current}");
                Err(LogError::violation(rule, message)
                    .with_span(line.field_span("ballot"))
                    .with_evidence(
                        earlier.field_span("ballot"),
                        format!("{name} reached {current}"),
                    ))
            }
            Some((current, _)) if ballot == *current => Ok(()),
            _ => {
                self.ballot = Some((ballot, line.clone()));
                Ok(())
            }
        }
    }

    fn check_reports_only_own_votes(&self, accepted: &[LogPValue], line: &LogLine) -> CheckResult {
        for (index, LogPValue(ballot, slot, command)) in accepted.iter().enumerate() {
            if self
                .vote_in_ballot_and_slot(*ballot, *slot)
                .is_some_and(|vote| vote.command == *command)
            {
                continue;
            }
            let (name, command) = (&self.name, quote_command(command));
            let message = format!(
                "{name} reports a vote that it never cast: {command} for slot {slot} in \
                 ballot {ballot}"
            );
            let span = line
                .field_span("accepted")
                .json_children()
                .into_iter()
                .nth(index);
            let mut error = LogError::violation(LogRule::ReportsOnlyOwnVotes, message)
                .with_span(span.unwrap_or(line.full_span()));
            if let Some(vote) = self.votes_in(*slot).last() {
                let label = format!("its highest vote in slot {slot}");
                error = error.with_evidence(vote.line.field_span("ballot"), label);
            }
            return Err(error);
        }
        Ok(())
    }

    /// Every slot that passes has an entry in `accepted`, so the time is linear in the line.
    fn check_reports_highest_votes(
        &self,
        accepted: &[LogPValue],
        from_slot: LogSlot,
        line: &LogLine,
    ) -> CheckResult {
        let reported: BTreeSet<_> = accepted
            .iter()
            .map(|LogPValue(ballot, slot, _)| (*slot, *ballot))
            .collect();
        let omitted = self
            .votes
            .range(from_slot..)
            .filter_map(|(slot, votes)| Some((*slot, votes.last()?)))
            .find(|(slot, highest)| !reported.contains(&(*slot, highest.ballot)));
        let Some((slot, vote)) = omitted else {
            return Ok(());
        };
        let (name, command) = (&self.name, quote_command(&vote.command));
        let message = format!("{name} does not report its vote for {command} in slot {slot}");
        let label = format!("its highest vote in slot {slot}");
        Err(LogError::violation(LogRule::ReportsHighestVotes, message)
            .with_span(line.field_span("accepted"))
            .with_evidence(vote.line.field_span("ballot"), label))
    }
}
