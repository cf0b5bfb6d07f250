//! Checks a student's event log one event at a time, against what the earlier events established.
//!
//! The rules that compare a proposal (a p2a) with other proposals and with votes are here. The
//! other rules are in `acceptor`, `leader` and `replica`.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::acceptor::AcceptorRecord;
use super::chosen::ChosenCommands;
use super::cluster::ClusterConfig;
use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{
    EventKind, LogBallot, LogCluster, LogEvent, LogLine, LogSlot, PValueEvent, SlotEvent,
};
use super::leader::QuorumCheck;
use super::replica::ReplicaChecker;
use super::rule::LogRule;

struct Proposal {
    command: Arc<str>,
    /// Number of distinct acceptors that voted for this proposal.
    vote_count: usize,
    line: LogLine,
}

pub(super) struct Checker {
    pub(super) cluster: ClusterConfig,
    acceptors: BTreeMap<String, AcceptorRecord>,
    /// The leader of each ballot, with its first proposal in that ballot.
    ballot_owners: BTreeMap<LogBallot, (String, LogLine)>,
    proposals: BTreeMap<(LogSlot, LogBallot), Proposal>,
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
            ballot_owners: BTreeMap::new(),
            proposals: BTreeMap::new(),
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
                .keys()
                .map(|(slot, _)| *slot)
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
            self.cluster.validate_slot(slot, line)?;
        }
        match event {
            LogEvent::Cluster(_) => Err(self.cluster.duplicate_cluster_error(line)),
            LogEvent::Promise(promise) => {
                let node = &promise.node;
                let Some(acceptor) = self.acceptors.get_mut(node) else {
                    return Err(self.cluster.unknown_acceptor_error(
                        node,
                        EventKind::Promise,
                        line,
                    ));
                };
                acceptor.check_and_record_promise(promise, &self.chosen, line)
            }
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

    fn check_and_record_proposal(&mut self, event: &PValueEvent, line: &LogLine) -> CheckResult {
        let (ballot, slot) = (event.ballot, event.slot);
        self.check_and_record_ballot_owner(&event.node, ballot, line)?;
        if let Some(earlier) = self.proposals.get(&(slot, ballot)) {
            return check_one_command_per_ballot(event, earlier, line);
        }
        let is_chosen = self.chosen.get(slot) == Some(&event.command);
        self.quorum_check(self.cluster.phase1_quorum).check_proposal(event, is_chosen, line)?;
        let proposal =
            Proposal { command: Arc::clone(&event.command), vote_count: 0, line: line.clone() };
        self.proposals.insert((slot, ballot), proposal);
        Ok(())
    }

    /// Checks that `node` is the only leader that proposes in `ballot`. The error names both
    /// leaders, because either one may be at fault.
    fn check_and_record_ballot_owner(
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

    fn check_and_record_vote(&mut self, vote: &PValueEvent, line: &LogLine) -> CheckResult {
        let node = &vote.node;
        let Some(acceptor) = self.acceptors.get_mut(node) else {
            return Err(self.cluster.unknown_acceptor_error(node, EventKind::Vote, line));
        };
        let is_new = acceptor.check_and_record_vote(vote, line)?;
        let proposal = match self.proposals.get_mut(&(vote.slot, vote.ballot)) {
            Some(proposal) if proposal.command == vote.command => proposal,
            other => return Err(unproposed_vote_error(vote, other.as_deref(), line)),
        };
        proposal.vote_count += usize::from(is_new);
        if proposal.vote_count >= self.cluster.phase2_quorum {
            self.chosen.insert_if_absent(vote.slot, &vote.command, line);
        }
        Ok(())
    }

    fn check_decision(&self, decision: &SlotEvent, line: &LogLine) -> CheckResult {
        if self.chosen.get(decision.slot) == Some(&decision.command) {
            return Ok(());
        }
        let error =
            self.quorum_check(self.cluster.phase2_quorum).too_few_votes_error(decision, line);
        Err(self.chosen.add_evidence_to_error(decision.slot, error))
    }

    fn quorum_check(&self, quorum_size: usize) -> QuorumCheck<'_> {
        QuorumCheck { acceptors: &self.acceptors, quorum_size }
    }
}

fn check_one_command_per_ballot(
    event: &PValueEvent,
    earlier: &Proposal,
    line: &LogLine,
) -> CheckResult {
    if earlier.command == event.command {
        return Ok(());
    }
    let PValueEvent { ballot, slot, .. } = event;
    let node = sanitize_node_name(&event.node);
    let [first, second] =
        [&earlier.command, &event.command].map(|command| sanitize_and_quote(command));
    let message =
        format!("{node} proposes both {first} and {second} for slot {slot} in ballot {ballot}");
    Err(LogError::violation(LogRule::OneCommandPerBallot, message)
        .with_offending_span(line.field_span("command"))
        .with_evidence(earlier.line.field_span("command"), "its first proposal"))
}

/// Returns the error for a vote whose command was not proposed. `proposal` is the actual proposal
/// for that ballot and slot, if there is one.
fn unproposed_vote_error(
    vote: &PValueEvent,
    proposal: Option<&Proposal>,
    line: &LogLine,
) -> LogError {
    let PValueEvent { ballot, slot, .. } = vote;
    let (node, command) = (sanitize_node_name(&vote.node), sanitize_and_quote(&vote.command));
    let message = format!(
        "{node} votes for {command}, which was not proposed for slot {slot} in ballot {ballot}"
    );
    let error = LogError::violation(LogRule::VoteWasProposed, message)
        .with_offending_span(line.field_span("command"));
    match proposal {
        Some(Proposal { line, .. }) => {
            error.with_evidence(line.field_span("command"), "the proposal")
        }
        None => error.with_note(
            NoteKind::Help,
            "log `propose` before sending the p2a, and log `vote` only for a p2a that is accepted",
        ),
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
