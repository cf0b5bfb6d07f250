//! The state of a check, and the rules that relate proposals to each other and to votes.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use super::acceptor::{AcceptorRecord, ChosenCommands, Report};
use super::cluster::ClusterConfig;
use super::diagnostic::{
    CheckResult, LogError, LogRule, NoteKind, quote_command, sanitize_node_name,
};
use super::event::{EventKind, LogBallot, LogCluster, LogEvent, LogLine, LogPValue, LogSlot};
use super::leader::QuorumCheck;
use super::replica::ReplicaNextSlots;

struct Proposal {
    command: Arc<str>,
    /// Number of distinct acceptors that voted for it.
    votes: usize,
    line: LogLine,
}

/// The facts that the events so far have established.
pub(super) struct Checker {
    cluster: ClusterConfig,
    acceptors: BTreeMap<String, AcceptorRecord>,
    /// The leader of each ballot, with its first proposal in that ballot.
    leaders: BTreeMap<LogBallot, (String, LogLine)>,
    proposals: BTreeMap<(LogSlot, LogBallot), Proposal>,
    chosen: ChosenCommands,
    replicas: ReplicaNextSlots,
}

impl Checker {
    pub(super) fn new(cluster: &LogCluster, line: LogLine) -> Result<Self, LogError> {
        let cluster = ClusterConfig::new(cluster, line)?;
        let acceptors = cluster
            .acceptors
            .iter()
            .map(|node| (node.clone(), AcceptorRecord::new(node)));
        Ok(Self {
            acceptors: acceptors.collect(),
            leaders: BTreeMap::new(),
            proposals: BTreeMap::new(),
            chosen: ChosenCommands::default(),
            replicas: ReplicaNextSlots::new(cluster.first_slot),
            cluster,
        })
    }

    pub(super) fn cluster_line(&self) -> &LogLine {
        &self.cluster.line
    }

    pub(super) fn chosen_slot_count(&self) -> usize {
        self.chosen.len()
    }

    /// Returns the lowest slot that has a proposal but no chosen command.
    pub(super) fn first_proposed_unchosen_slot(&self) -> Option<LogSlot> {
        let mut slots = self.proposals.keys().map(|(slot, _)| *slot);
        slots.find(|slot| self.chosen.get(*slot).is_none())
    }

    /// Checks and records the next event. After an error, the checker must not be used again.
    pub(super) fn check_and_record_event(
        &mut self,
        event: LogEvent,
        line: &LogLine,
    ) -> CheckResult {
        if let Some(slot) = event.slot() {
            self.cluster.validate_slot(slot, line)?;
        }
        match event {
            LogEvent::Cluster(_) => Err(self.cluster.duplicate_cluster_error(line)),
            LogEvent::Promise {
                node,
                ballot,
                accepted,
                chosen,
                from_slot,
            } => {
                let report = Report {
                    accepted,
                    chosen,
                    from_slot: from_slot.unwrap_or(0),
                };
                self.check_and_record_promise(&node, ballot, &report, line)
            }
            LogEvent::Propose {
                node,
                ballot,
                slot,
                command,
            } => self.check_and_record_proposal(&node, LogPValue(ballot, slot, command), line),
            LogEvent::Vote {
                node,
                ballot,
                slot,
                command,
            } => self.check_and_record_vote(&node, &LogPValue(ballot, slot, command), line),
            LogEvent::Decide {
                node,
                slot,
                command,
            } => self.check_decision(&node, slot, &command, line),
            LogEvent::Apply {
                node,
                slot,
                command,
            } => self
                .replicas
                .check_and_record_apply(node, slot, &command, &self.chosen, line),
            LogEvent::Resume { node, slot } => {
                self.replicas.set_next_slot(node, slot, line);
                Ok(())
            }
        }
    }

    fn check_and_record_promise(
        &mut self,
        node: &str,
        ballot: LogBallot,
        report: &Report,
        line: &LogLine,
    ) -> CheckResult {
        let Some(acceptor) = self.acceptors.get_mut(node) else {
            return Err(self
                .cluster
                .unknown_acceptor_error(node, EventKind::Promise, line));
        };
        acceptor.check_and_record_promise(ballot, report, &self.chosen, line)
    }

    fn check_and_record_proposal(
        &mut self,
        node: &str,
        pvalue: LogPValue,
        line: &LogLine,
    ) -> CheckResult {
        let LogPValue(ballot, slot, ref command) = pvalue;
        self.check_and_record_ballot_owner(node, ballot, line)?;
        if let Some(earlier) = self.proposals.get(&(slot, ballot)) {
            return check_one_command_per_ballot(node, &pvalue, earlier, line);
        }
        let is_chosen = self.chosen.get(slot) == Some(command);
        self.quorum_checker(self.cluster.phase1_quorum)
            .check_proposal(node, &pvalue, is_chosen, line)?;
        let proposal = Proposal {
            command: pvalue.2,
            votes: 0,
            line: line.clone(),
        };
        self.proposals.insert((slot, ballot), proposal);
        Ok(())
    }

    /// The log can't tell which of two leaders owns a ballot, so the error names both.
    fn check_and_record_ballot_owner(
        &mut self,
        node: &str,
        ballot: LogBallot,
        line: &LogLine,
    ) -> CheckResult {
        let (leader, first) = self
            .leaders
            .entry(ballot)
            .or_insert_with(|| (node.to_owned(), line.clone()));
        if leader == node {
            return Ok(());
        }
        let (node, leader) = (sanitize_node_name(node), sanitize_node_name(leader));
        let message = format!("{node} and {leader} both propose in ballot {ballot}");
        Err(LogError::violation(LogRule::OneLeaderPerBallot, message)
            .with_span(line.field_span("ballot"))
            .with_evidence(
                first.field_span("ballot"),
                format!("{leader} used it first"),
            ))
    }

    fn check_and_record_vote(
        &mut self,
        node: &str,
        pvalue: &LogPValue,
        line: &LogLine,
    ) -> CheckResult {
        let &LogPValue(ballot, slot, ref command) = pvalue;
        let Some(acceptor) = self.acceptors.get_mut(node) else {
            return Err(self
                .cluster
                .unknown_acceptor_error(node, EventKind::Vote, line));
        };
        let is_new = acceptor.check_and_record_vote(pvalue, line)?;
        let proposal = match self.proposals.get_mut(&(slot, ballot)) {
            Some(proposal) if proposal.command == *command => proposal,
            other => return Err(unproposed_vote_error(node, pvalue, other.as_deref(), line)),
        };
        proposal.votes += usize::from(is_new);
        if proposal.votes >= self.cluster.phase2_quorum {
            self.chosen.insert_if_absent(slot, command, line);
        }
        Ok(())
    }

    fn check_decision(
        &self,
        node: &str,
        slot: LogSlot,
        command: &str,
        line: &LogLine,
    ) -> CheckResult {
        if self.chosen.get(slot) == Some(command) {
            return Ok(());
        }
        let error = self
            .quorum_checker(self.cluster.phase2_quorum)
            .too_few_votes_error(node, slot, command, line);
        Err(self.chosen.add_evidence_to_error(slot, error))
    }

    fn quorum_checker(&self, quorum: usize) -> QuorumCheck<'_> {
        QuorumCheck {
            acceptors: &self.acceptors,
            quorum,
        }
    }
}

fn check_one_command_per_ballot(
    node: &str,
    pvalue: &LogPValue,
    earlier: &Proposal,
    line: &LogLine,
) -> CheckResult {
    let LogPValue(ballot, slot, command) = pvalue;
    if earlier.command == *command {
        return Ok(());
    }
    let (node, first, second) = (
        sanitize_node_name(node),
        quote_command(&earlier.command),
        quote_command(command),
    );
    let message =
        format!("{node} proposes both {first} and {second} for slot {slot} in ballot {ballot}");
    Err(LogError::violation(LogRule::OneCommandPerBallot, message)
        .with_span(line.field_span("command"))
        .with_evidence(earlier.line.field_span("command"), "its first proposal"))
}

/// Returns the error for a vote that differs from the `proposal` for its ballot and slot, if any.
fn unproposed_vote_error(
    node: &str,
    pvalue: &LogPValue,
    proposal: Option<&Proposal>,
    line: &LogLine,
) -> LogError {
    let LogPValue(ballot, slot, command) = pvalue;
    let (node, command) = (sanitize_node_name(node), quote_command(command));
    let message = format!(
        "{node} votes for {command}, which was not proposed for slot {slot} in ballot {ballot}"
    );
    let error = LogError::violation(LogRule::VoteWasProposed, message)
        .with_span(line.field_span("command"));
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

/// Counts for a log in which no event breaks a rule. `Display` prints them on one line.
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
    pub first_open_slot: Option<LogSlot>,
}

impl LogSummary {
    pub(super) fn count_event(&mut self, event: &LogEvent) {
        self.events += 1;
        match event {
            LogEvent::Promise { .. } => self.promises += 1,
            LogEvent::Propose { .. } => self.proposals += 1,
            LogEvent::Vote { .. } => self.votes += 1,
            LogEvent::Decide { .. } => self.decisions += 1,
            LogEvent::Apply { .. } => self.applies += 1,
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
        if let Some(slot) = self.first_open_slot {
            write!(f, "; slot {slot} was proposed but never chosen")?;
        }
        Ok(())
    }
}
