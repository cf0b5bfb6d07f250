//! Checks a student's event log one event at a time, against what the earlier events established.
//!
//! The individual rules are in `acceptor`, `proposals`, `leader` and `replica`. `leader` begins
//! with the proof that they imply agreement.

use std::collections::BTreeMap;
use std::fmt;

use super::acceptor::{AcceptorRecord, advice_to_report_as_chosen};
use super::chosen::ChosenCommands;
use super::cluster::ClusterConfig;
use super::diagnostic::{CheckResult, LogError, NoteKind};
use super::event::{
    EventKind, LogCluster, LogEvent, LogLine, LogPValue, LogPromise, LogSlot, PValueEvent,
    SlotEvent,
};
use super::leader::{ProposalCheck, too_few_votes_error};
use super::proposals::{Mention, Proposals};
use super::replica::ReplicaChecker;

pub(super) struct Checker {
    pub(super) cluster: ClusterConfig,
    acceptors: BTreeMap<String, AcceptorRecord>,
    proposals: Proposals,
    chosen: ChosenCommands,
    replicas: ReplicaChecker,
    counts: LogSummary,
}

impl Checker {
    pub(super) fn new(cluster: &LogCluster, line: LogLine) -> Result<Self, LogError> {
        let nodes = &cluster.acceptors;
        let cluster = ClusterConfig::new(cluster, line)?;
        Ok(Self {
            acceptors: nodes.iter().map(|node| (node.clone(), AcceptorRecord::new(node))).collect(),
            proposals: Proposals::default(),
            chosen: ChosenCommands::default(),
            replicas: ReplicaChecker::new(cluster.first_slot),
            counts: LogSummary::default(),
            cluster,
        })
    }

    pub(super) fn summary(&self) -> LogSummary {
        LogSummary {
            chosen_slots: self.chosen.len(),
            first_unchosen_slot: self
                .proposals
                .slots()
                .find(|slot| self.chosen.get(*slot).is_none()),
            ..self.counts
        }
    }

    /// Checks and records the next event. After an error, the checker must not be used again.
    pub(super) fn check_and_record_event(
        &mut self,
        event: &LogEvent,
        line: &LogLine,
    ) -> CheckResult {
        self.counts.count_event(event);
        if let Some(slot) = event.slot() {
            self.cluster.validate_slot(slot, || line.field_span("slot"))?;
        }
        match event {
            LogEvent::Cluster(_) => Err(self.cluster.duplicate_cluster_error(line)),
            LogEvent::Promise(promise) => self.check_and_record_promise(promise, line),
            LogEvent::Propose(proposal) => self.check_and_record_proposal(proposal, line),
            LogEvent::Vote(vote) => self.check_and_record_vote(vote, line),
            LogEvent::Decide(decision) => self.check_decision(decision, line),
            LogEvent::Apply(apply) => {
                self.replicas.check_and_record_apply(apply, &self.chosen, line)
            }
            LogEvent::Resume { node, slot } => {
                self.replicas.check_and_record_resume(node, *slot, &self.chosen, line)
            }
        }
    }

    fn check_and_record_promise(&mut self, promise: &LogPromise, line: &LogLine) -> CheckResult {
        let node = &promise.node;
        let Some(acceptor) = self.acceptors.get_mut(node) else {
            return Err(self.cluster.unknown_acceptor_error(node, EventKind::Promise, line));
        };
        acceptor.check_and_raise_ballot_for_promise(promise.ballot, line)?;
        // The entries are checked before the promise is recorded, so that a promise can't be part
        // of the quorum that allows one of its own entries.
        for (index, pvalue) in promise.accepted.iter().enumerate() {
            self.check_and_record_entry(pvalue, index, line)?;
        }
        let acceptor = self.acceptors.get_mut(node).expect("the acceptor was found above");
        acceptor.check_and_record_promise(promise, &self.chosen, line)
    }

    /// Checks `pvalue`, which is element `index` of the list `accepted` in a promise.
    fn check_and_record_entry(
        &mut self,
        pvalue: &LogPValue,
        index: usize,
        line: &LogLine,
    ) -> CheckResult {
        let LogPValue(_, slot, command) = pvalue;
        self.cluster.validate_slot(*slot, || line.list_element_span("accepted", index))?;
        self.match_or_record_proposal(pvalue, Mention::Report(index), line).map_err(|error| {
            if self.chosen.get(*slot) != Some(command) {
                return error;
            }
            error.with_note(NoteKind::Help, advice_to_report_as_chosen(*slot, command, line))
        })
    }

    fn check_and_record_proposal(&mut self, event: &PValueEvent, line: &LogLine) -> CheckResult {
        self.proposals.check_and_record_ballot_owner(&event.node, event.ballot, line)?;
        match self.proposals.get(event.slot, event.ballot) {
            Some(earlier) if earlier.command == event.command => Ok(()),
            Some(earlier) => Err(earlier.second_command_error(event, line)),
            None => {
                let pvalue = event.to_pvalue();
                let check = self.proposal_check(&pvalue);
                if !check.is_allowed() {
                    return Err(check.explicit_proposal_error(&event.node, line));
                }
                self.proposals.insert(&pvalue, None, line);
                Ok(())
            }
        }
    }

    fn check_and_record_vote(&mut self, vote: &PValueEvent, line: &LogLine) -> CheckResult {
        let node = &vote.node;
        let Some(acceptor) = self.acceptors.get_mut(node) else {
            return Err(self.cluster.unknown_acceptor_error(node, EventKind::Vote, line));
        };
        let owns_ballot = self.proposals.ballot_owner(vote.ballot) == Some(node);
        let is_new = acceptor.check_and_record_vote(vote, owns_ballot, line)?;
        self.match_or_record_proposal(&vote.to_pvalue(), Mention::Vote, line)?;
        if is_new && self.proposals.add_vote(vote.slot, vote.ballot) >= self.cluster.phase2_quorum {
            self.chosen.insert_if_absent(vote.slot, &vote.command, line);
        }
        Ok(())
    }

    /// Checks that `pvalue` matches the proposal for its slot and ballot. If there is none yet,
    /// checks and records `pvalue` as an implicit proposal.
    fn match_or_record_proposal(
        &mut self,
        pvalue: &LogPValue,
        mention: Mention,
        line: &LogLine,
    ) -> CheckResult {
        let LogPValue(ballot, slot, command) = pvalue;
        match self.proposals.get(*slot, *ballot) {
            Some(proposal) if proposal.command == *command => Ok(()),
            Some(other) => Err(mention.not_proposed_error(pvalue, Some(other), line)),
            None => {
                let check = self.proposal_check(pvalue);
                if !check.is_allowed() {
                    let error = mention.not_proposed_error(pvalue, None, line);
                    return Err(check.add_evidence_to_error(error));
                }
                self.proposals.insert(pvalue, Some(mention), line);
                Ok(())
            }
        }
    }

    fn check_decision(&self, decision: &SlotEvent, line: &LogLine) -> CheckResult {
        if self.chosen.get(decision.slot) == Some(&decision.command) {
            return Ok(());
        }
        let error =
            too_few_votes_error(&self.acceptors, self.cluster.phase2_quorum, decision, line);
        Err(self.chosen.add_evidence_to_error(decision.slot, error))
    }

    fn proposal_check<'a>(&'a self, pvalue: &'a LogPValue) -> ProposalCheck<'a> {
        let LogPValue(ballot, slot, command) = pvalue;
        ProposalCheck {
            acceptors: &self.acceptors,
            quorum_size: self.cluster.phase1_quorum,
            ballot: *ballot,
            slot: *slot,
            command,
            is_chosen: self.chosen.get(*slot) == Some(command),
            highest_proposed_ballot: self.proposals.highest_ballot(*slot, command),
        }
    }
}

/// The event counts of a log in which no event breaks a rule. `Display` prints them on one line.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LogSummary {
    /// Number of events after `cluster`.
    pub events: usize,
    /// Number of `promise` events.
    pub promises: usize,
    /// Number of `propose` events.
    pub proposals: usize,
    /// Number of `vote` events.
    pub votes: usize,
    /// Number of `decide` events.
    pub decisions: usize,
    /// Number of `apply` events.
    pub applies: usize,
    /// Number of slots in which a quorum voted for a command.
    pub chosen_slots: usize,
    /// The lowest slot that has a proposal but no chosen command.
    pub first_unchosen_slot: Option<LogSlot>,
}

impl LogSummary {
    fn count_event(&mut self, event: &LogEvent) {
        self.events += 1;
        match event {
            LogEvent::Promise(_) => self.promises += 1,
            LogEvent::Propose(_) => self.proposals += 1,
            LogEvent::Vote(_) => self.votes += 1,
            LogEvent::Decide(_) => self.decisions += 1,
            LogEvent::Apply(_) => self.applies += 1,
            LogEvent::Cluster(_) | LogEvent::Resume { .. } => {}
        }
    }
}

impl fmt::Display for LogSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "no violation found in {} promise, {} propose, {} vote, {} decide and {} \
             apply events; slots chosen: {}",
            self.promises,
            self.proposals,
            self.votes,
            self.decisions,
            self.applies,
            self.chosen_slots
        )?;
        if let Some(slot) = self.first_unchosen_slot {
            write!(f, "; slot {slot} was proposed but never chosen")?;
        }
        Ok(())
    }
}
