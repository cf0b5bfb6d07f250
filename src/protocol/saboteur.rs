//! Most deliberate bugs are a right program that is told something wrong. So they stand here, beside the protocol: each
//! changes the message or a variable before the role handles it, and puts back what only the handler was to see.
//!
//! Told wrong elsewhere are how many answers or slots suffice (`Context`) and what survives a crash (`Bug::lost_fields`). Two bugs
//! are guards in the replica, `no_dedup` and `no_repropose`: one message lets it perform many slots, and they act in between.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{
    Acceptor, AcceptorId, Ballot, Bug, Client, CommandId, Context, Effects, HandlerBranch, Leader,
    Message, PValue, ProcessId, Replica, Role, Slot,
};

/// A role that deliberate bugs can mislead. Without them it does what [`Role`] says.
pub trait Sabotaged: Role {
    /// Handles one message.
    fn handle_sabotaged(
        &mut self,
        ctx: &Context,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    ) {
        self.handle(ctx, from, message, effects);
    }

    /// Runs for office.
    fn run_sabotaged(&mut self, ctx: &Context, effects: &mut Effects) {
        self.run_for_office(ctx, effects);
    }
}

impl Sabotaged for Client {}

impl Sabotaged for Replica {}

impl Sabotaged for Acceptor {
    fn handle_sabotaged(
        &mut self,
        ctx: &Context,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    ) {
        if let Some(own) = &ctx.own
            && !own.0.leads()
        {
            return own.handle(self, from, message, effects);
        }
        if ctx.config.bugs.is_empty() {
            return self.handle(ctx, from, message, effects);
        }
        let promised = self.ballot_num;
        match message {
            // It doesn't know that it has promised anything.
            Message::P1a { .. } if ctx.config.has_bug(Bug::AdoptLower) => {
                self.ballot_num = None;
                self.handle(ctx, from, message, effects);
            }
            Message::P1a { ballot }
                if ctx.config.has_bug(Bug::PromiseForgets) && Some(*ballot) > promised =>
            {
                self.accepted = Arc::default();
                self.handle(ctx, from, message, effects);
            }
            // It doesn't hear of any other.
            Message::P2a { pvalue }
                if ctx.config.has_bug(Bug::KeepFirstAccepted) && self.has_other(pvalue) => {}
            // While it answers, it believes that it has promised this ballot.
            Message::P2a { pvalue }
                if ctx.config.has_bug(Bug::AcceptLower)
                    && Some(pvalue.ballot) < self.ballot_num =>
            {
                self.ballot_num = Some(pvalue.ballot);
                self.handle(ctx, from, message, effects);
                self.ballot_num = promised;
            }
            _ => self.handle(ctx, from, message, effects),
        }
        if ctx.config.has_bug(Bug::HideAccepted) {
            for (_, answer) in &mut effects.sent {
                if let Message::P1b { accepted, .. } = answer {
                    *accepted = Arc::default();
                }
            }
        }
        for reason in &mut effects.branches {
            if let HandlerBranch::P1aAdopt { before, .. }
            | HandlerBranch::P2aAccept { before, .. } = reason
            {
                *before = promised;
            }
        }
    }
}

impl Acceptor {
    /// Whether it has accepted another command for this slot.
    fn has_other(&self, pvalue: &PValue) -> bool {
        let mut accepted = self.accepted.iter();
        accepted.any(|known| known.slot == pvalue.slot && known.command != pvalue.command)
    }
}

impl Sabotaged for Leader {
    fn handle_sabotaged(
        &mut self,
        ctx: &Context,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    ) {
        if let Some(own) = &ctx.own
            && own.0.leads()
            && let Message::Adopted { ballot, pvalues } = message
        {
            let adopted = Message::Adopted {
                ballot: *ballot,
                pvalues: Arc::new(own.chosen(&self.proposals, pvalues)),
            };
            return self.handle(ctx, from, &adopted, effects);
        }
        if ctx.config.bugs.is_empty() {
            return self.handle(ctx, from, message, effects);
        }
        let mut told = message.clone();
        let mut teller = from;
        match &mut told {
            Message::Propose { slot, .. } if ctx.config.has_bug(Bug::OverwriteProposal) => {
                self.proposals.remove(slot);
            }
            Message::P1b {
                ballot_num,
                accepted,
                to,
            } => {
                self.mislead_scout(ctx, ballot_num, accepted, to);
                self.compare_reports(ctx, from, accepted, *to);
            }
            Message::P2b { ballot_num, to } => {
                self.mislead_commander(ctx, &mut teller, ballot_num, to);
            }
            Message::Adopted { pvalues, .. } => self.hide_accepted(ctx, Arc::make_mut(pvalues)),
            // It may run for office at once.
            Message::Preempted { .. } => {
                return self
                    .with_its_ballots(ctx, |leader| leader.handle(ctx, from, message, effects));
            }
            _ => {}
        }
        self.handle(ctx, teller, &told, effects);
        // The reasons tell the real answer.
        for reason in &mut effects.branches {
            if let HandlerBranch::P1bCounted {
                from: acceptor,
                ballot_num,
                ..
            }
            | HandlerBranch::P2bCounted {
                from: acceptor,
                ballot_num,
                ..
            } = reason
                && let ProcessId::Acceptor(answered) = from
            {
                *acceptor = answered;
                *ballot_num = message.ballot();
            }
        }
    }

    fn run_sabotaged(&mut self, ctx: &Context, effects: &mut Effects) {
        self.with_its_ballots(ctx, |leader| leader.run_for_office(ctx, effects));
    }
}

impl Leader {
    /// Does this; with the bug `no_tiebreak` it takes itself for the first leader meanwhile.
    fn with_its_ballots(&mut self, ctx: &Context, act: impl FnOnce(&mut Self)) {
        let id = self.id;
        if ctx.config.has_bug(Bug::NoTiebreak) {
            self.id.0 = 0;
        }
        act(self);
        self.id = id;
    }

    fn mislead_scout(
        &self,
        ctx: &Context,
        ballot_num: &mut Option<Ballot>,
        accepted: &mut Arc<BTreeSet<PValue>>,
        to: &mut Ballot,
    ) {
        if ctx.config.has_bug(Bug::StaleP1b)
            && let Some((&newest, _)) = self.scouts.last_key_value()
            && *ballot_num <= Some(newest)
        {
            *ballot_num = Some(newest);
            *to = newest;
        }
        if ctx.config.has_bug(Bug::PmaxFirst)
            && let Some(scout) = self.scouts.get(to)
        {
            let known: BTreeSet<Slot> = scout.pvalues.iter().map(|known| known.slot).collect();
            let new = accepted
                .iter()
                .filter(|pvalue| !known.contains(&pvalue.slot));
            *accepted = Arc::new(lowest(new));
        }
    }

    /// A scout that looks at each report as a whole. What it makes of all of them, it believes to have heard.
    fn compare_reports(
        &mut self,
        ctx: &Context,
        from: ProcessId,
        accepted: &mut Arc<BTreeSet<PValue>>,
        to: Ballot,
    ) {
        let Some(scout) = self.scouts.get_mut(&to) else {
            return;
        };
        let newest = |log: &BTreeSet<PValue>| log.iter().map(|pvalue| pvalue.ballot).max();
        if ctx.config.has_bug(Bug::NewestLog) {
            if newest(accepted) > newest(&scout.pvalues) {
                scout.pvalues = Arc::default();
            } else {
                *accepted = Arc::default();
            }
        }
        if ctx.config.has_bug(Bug::PmaxMostReported)
            && let ProcessId::Acceptor(from) = from
        {
            scout.reports.insert(from, std::mem::take(accepted));
            scout.pvalues = Arc::new(most_reported(&scout.reports));
        }
    }

    fn mislead_commander(
        &self,
        ctx: &Context,
        from: &mut ProcessId,
        ballot_num: &mut Option<Ballot>,
        to: &mut PValue,
    ) {
        if ctx.config.has_bug(Bug::StaleP2b) {
            for pvalue in self.commanders.keys() {
                if pvalue.slot == to.slot && Some(pvalue.ballot) == *ballot_num {
                    *to = *pvalue;
                    break;
                }
            }
        }
        if ctx.config.has_bug(Bug::RejectionIsVote) {
            *ballot_num = Some(to.ballot);
        }
        if ctx.config.has_bug(Bug::CountDuplicates)
            && *ballot_num == Some(to.ballot)
            && let ProcessId::Acceptor(acceptor) = *from
            && let Some(commander) = self.commanders.get(to)
            && !commander.waitfor.contains(&acceptor)
            && let Some(other) = commander.waitfor.first()
        {
            *from = ProcessId::Acceptor(*other);
        }
    }

    /// Takes away what the leader would have to take over.
    fn hide_accepted(&self, ctx: &Context, pvalues: &mut BTreeSet<PValue>) {
        if ctx.config.has_bug(Bug::IgnorePvalues) {
            pvalues.clear();
        }
        if ctx.config.has_bug(Bug::PreferOwnProposal) {
            pvalues.retain(|pvalue| !self.proposals.contains_key(&pvalue.slot));
        }
        if ctx.config.has_bug(Bug::PmaxLowest) {
            *pvalues = lowest(&*pvalues);
        }
    }
}

/// Of each slot the command that most of them report.
fn most_reported(reports: &BTreeMap<AcceptorId, Arc<BTreeSet<PValue>>>) -> BTreeSet<PValue> {
    let mut reporters: BTreeMap<(Slot, CommandId), BTreeSet<AcceptorId>> = BTreeMap::new();
    let mut reported = BTreeSet::new();
    for (acceptor, report) in reports {
        for pvalue in report.iter() {
            let command = (pvalue.slot, pvalue.command);
            reporters.entry(command).or_default().insert(*acceptor);
            reported.insert(*pvalue);
        }
    }
    let mut most: BTreeMap<Slot, usize> = BTreeMap::new();
    for ((slot, _), acceptors) in &reporters {
        let most = most.entry(*slot).or_default();
        *most = acceptors.len().max(*most);
    }
    reported.retain(|pvalue| {
        let acceptors = &reporters[&(pvalue.slot, pvalue.command)];
        acceptors.len() == most[&pvalue.slot]
    });
    reported
}

/// Of each slot what was accepted under the lowest ballot.
fn lowest<'a>(pvalues: impl IntoIterator<Item = &'a PValue>) -> BTreeSet<PValue> {
    let mut lowest = BTreeMap::new();
    for pvalue in pvalues {
        lowest.entry(pvalue.slot).or_insert(*pvalue);
    }
    lowest.into_values().collect()
}
