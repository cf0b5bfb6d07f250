//! The scout (Figure 6b): runs phase 1 for one ballot.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::ballot::{Ballot, PValue, Slot, pmin};
use super::bug::Bug;
use super::collections::SharedSet;
use super::command::CommandId;
use super::configuration::Configuration;
use super::context::{Phase, ProtocolContext};
use super::effects::Effects;
use super::handler_branch::ScoutBranch;
use super::message::Message;
use super::process_id::{AcceptorId, LeaderId};
use super::role::ThreadStatus;

/// The state of a scout (Figure 6b), which tries to get one ballot adopted by a quorum.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Scout {
    /// The configuration whose acceptors the scout asks.
    pub configuration: Configuration,
    /// The acceptors that have not yet promised the ballot.
    pub waitfor: Arc<BTreeSet<AcceptorId>>,
    /// The union of the pvalues reported so far.
    pub pvalues: SharedSet<PValue>,
    /// The pvalues reported by each acceptor. Empty unless [`Bug::PmaxMostReported`] is enabled,
    /// which counts reports and so cannot work from their union.
    pub reports: BTreeMap<AcceptorId, SharedSet<PValue>>,
}

impl Scout {
    /// Sends `p1a` to the acceptors of `configuration`, and returns the scout that awaits replies.
    pub(super) fn spawn(
        ctx: &ProtocolContext,
        ballot: Ballot,
        configuration: Configuration,
        effects: &mut Effects,
    ) -> Self {
        let scout = Self {
            configuration,
            waitfor: Arc::new(ctx.acceptors_of(configuration)),
            pvalues: SharedSet::new(),
            reports: BTreeMap::new(),
        };
        scout.send_p1a(ballot, effects);
        scout
    }

    /// Sends `p1a` to the acceptors in `waitfor`.
    pub(super) fn send_p1a(&self, ballot: Ballot, effects: &mut Effects) {
        effects.broadcast(self.waitfor.iter().copied(), &Message::P1a { ballot });
    }

    /// Returns `true` if the scout has sent its `p1a` to `acceptor`.
    pub(super) fn has_sent_p1a_to(&self, ctx: &ProtocolContext, acceptor: AcceptorId) -> bool {
        self.waitfor.contains(&acceptor) || ctx.acceptors_of(self.configuration).contains(&acceptor)
    }

    /// Handles `⟨p1b, from, ballot_num, accepted⟩` as the scout that `leader` spawned for `ballot`.
    pub(super) fn on_p1b(
        &mut self,
        ctx: &ProtocolContext,
        (leader, ballot): (LeaderId, Ballot),
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &SharedSet<PValue>,
        effects: &mut Effects,
    ) -> ThreadStatus {
        if is_promise(ctx, ballot, ballot_num) {
            self.collect_pvalues(ctx, from, accepted);
            let is_new = Arc::make_mut(&mut self.waitfor).remove(&from);
            let count = ctx.quorum_progress(Phase::One, is_new, self.waitfor.len());
            effects.record_branch(ScoutBranch::P1bCounted {
                ballot,
                from,
                ballot_num,
                count,
            });
            if ctx.has_quorum(Phase::One, &self.waitfor) {
                effects.record_branch(ScoutBranch::P1bQuorum);
                let adopted = Message::Adopted {
                    ballot,
                    pvalues: self.pvalues.clone(),
                    configuration: self.configuration,
                };
                effects.send(leader, adopted);
                return ThreadStatus::Exited;
            }
        } else if ballot_num > Some(ballot) {
            // Figure 6b has a plain `else`, because a correct acceptor never answers a `p1a` with a
            // lower ballot. If a faulty one does, the scout keeps waiting.
            let by = ballot_num;
            effects.record_branch(ScoutBranch::P1bPreempted { ballot, from, by });
            effects.send(leader, Message::Preempted { ballot: ballot_num });
            return ThreadStatus::Exited;
        }
        ThreadStatus::Running
    }
}

// The lines of Figure 6b that a bug can change.

/// `b' = b`
fn is_promise(ctx: &ProtocolContext, ballot: Ballot, ballot_num: Option<Ballot>) -> bool {
    if ctx.has_bug(Bug::StaleP1b) {
        return ballot_num <= Some(ballot);
    }
    ballot_num == Some(ballot)
}

impl Scout {
    /// `pvalues := pvalues ∪ r`
    fn collect_pvalues(
        &mut self,
        ctx: &ProtocolContext,
        from: AcceptorId,
        report: &SharedSet<PValue>,
    ) {
        if ctx.has_bug(Bug::PmaxMostReported) {
            return self.keep_most_reported(from, report);
        }
        if ctx.has_bug(Bug::NewestLog) {
            return self.keep_newest_log(report);
        }
        if ctx.has_bug(Bug::PmaxFirst) {
            return self.keep_first_reported(report);
        }
        self.pvalues.insert_all(report);
    }

    /// [`Bug::PmaxFirst`]: keeps the first pvalue seen for each slot.
    fn keep_first_reported(&mut self, report: &SharedSet<PValue>) {
        let seen: BTreeSet<Slot> = self.pvalues.iter().map(|pvalue| pvalue.slot).collect();
        let mut first = pmin(report);
        first.retain(|slot, _| !seen.contains(slot));
        self.pvalues.extend(first.into_values());
    }

    /// [`Bug::NewestLog`]: keeps only the report that contains the highest ballot.
    fn keep_newest_log(&mut self, report: &SharedSet<PValue>) {
        let highest_ballot = |log: &SharedSet<PValue>| log.iter().map(|pvalue| pvalue.ballot).max();
        if highest_ballot(report) > highest_ballot(&self.pvalues) {
            self.pvalues = report.clone();
        }
    }

    /// [`Bug::PmaxMostReported`]: keeps, for each slot, the commands that most acceptors report.
    fn keep_most_reported(&mut self, from: AcceptorId, report: &SharedSet<PValue>) {
        self.reports.insert(from, report.clone());
        let all = || self.reports.values().flat_map(|report| report.iter());
        let is_most_reported = |pvalue: &&PValue| {
            let count = self.count_acceptors_reporting(pvalue.slot, pvalue.command);
            let mut rivals = all().filter(|rival| rival.slot == pvalue.slot);
            rivals.all(|rival| self.count_acceptors_reporting(rival.slot, rival.command) <= count)
        };
        self.pvalues = all().filter(is_most_reported).copied().collect();
    }

    /// Counts the acceptors that reported `command` for `slot`, in any ballot.
    fn count_acceptors_reporting(&self, slot: Slot, command: CommandId) -> usize {
        let is_match = |pvalue: &PValue| pvalue.slot == slot && pvalue.command == command;
        let reports = self.reports.values();
        reports.filter(|report| report.iter().any(is_match)).count()
    }
}
