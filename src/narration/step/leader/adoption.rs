//! Narration of the step in which a leader's ballot is adopted, and of what it must then propose.

use std::collections::BTreeSet;

use crate::narration::phrases::spell_count_with_noun;
use crate::narration::step::{StepDescription, first_fitting_narration};
use crate::protocol::{
    Ballot, CommandId, CommanderBranch, HandlerBranch, LeaderBranch, Message, PValue, Phase, Slot,
};
use crate::sim::format::format_count;

use super::LeaderStepNarrator;

/// A command that phase 1 obliges the new leader to propose (invariant C2).
#[derive(Clone, Copy)]
struct ForcedProposal {
    /// The reported pvalue with the highest ballot in its slot.
    accepted: PValue,
    /// The leader's own proposal for that slot.
    own: Option<CommandId>,
}

impl LeaderStepNarrator<'_> {
    pub(super) fn describe_becoming_active(self, ballot: Ballot) -> StepDescription {
        let Self { step, id, .. } = self;
        let mut proposals = Vec::new();
        let mut obligations = Vec::new();
        for branch in step.handler_branches() {
            match *branch {
                HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) => {
                    proposals.push((pvalue.slot, pvalue.command));
                }
                // What a buggy leader picks is not what it must propose.
                HandlerBranch::Leader(LeaderBranch::Pmax { accepted, own })
                    if step.after.world.context().is_correct_paxos() =>
                {
                    obligations.push(ForcedProposal { accepted, own });
                }
                _ => {}
            }
        }
        // A slot whose configuration has not adopted the ballot gets no commander yet.
        let slots: BTreeSet<Slot> = proposals.iter().map(|&(slot, _)| slot).collect();
        obligations.retain(|obligation| slots.contains(&obligation.accepted.slot));
        let is_own = |it: &ForcedProposal| it.own == Some(it.accepted.command);
        let text = match obligations[..] {
            _ if obligations.iter().all(is_own) => {
                self.narrate_own_proposals(ballot, &proposals, obligations.len())
            }
            [only] => self.narrate_one_forced_proposal(ballot, only),
            _ => self.narrate_forced_proposals(ballot, &obligations),
        };
        StepDescription {
            text,
            summary: format!("{id} becomes active"),
        }
    }

    /// Says that `ballot` is adopted, followed by the sentence `outcome`.
    fn adopted_ballot_text(self, ballot: Ballot, outcome: &str) -> String {
        let after = &self.step.after;
        let scouted = self.before.scouts.get(&ballot).map(|it| it.configuration);
        let reported = self.delivered_message().and_then(Message::configuration);
        let configuration = reported.or(scouted).unwrap_or_default();
        let quorum = after.world.context().quorum(Phase::One, configuration);
        let quorum = quorum.with_replies(after.history().acceptors_that_promised(ballot));
        if !quorum.is_reached() {
            let promises = spell_count_with_noun(quorum.replies().count(), "promise");
            return format!("Ballot {ballot} wins with just {promises}. {outcome}");
        }
        let quorum = quorum.noun();
        format!("Ballot {ballot} has a {quorum}. {outcome}")
    }

    /// Narrates a new leader that keeps its `proposals`, of which phase 1
    /// reported `reported`.
    fn narrate_own_proposals(
        self,
        ballot: Ballot,
        proposals: &[(Slot, CommandId)],
        reported: usize,
    ) -> String {
        let id = self.id;
        if proposals.is_empty() {
            return self.adopted_ballot_text(ballot, &format!("{id} is now active."));
        }
        let verb = if reported == proposals.len() {
            "re-proposes"
        } else {
            "proposes"
        };
        let proposals = self.view.proposal_list(proposals);
        self.adopted_ballot_text(ballot, &format!("{id} {verb} {proposals}."))
    }

    /// Narrates a new leader on which phase 1 forces several commands.
    fn narrate_forced_proposals(self, ballot: Ballot, obligations: &[ForcedProposal]) -> String {
        let Self { view, id, .. } = self;
        let pvalues = obligations.iter().map(|obligation| obligation.accepted);
        let proposals: Vec<_> = pvalues.map(|vote| (vote.slot, vote.command)).collect();
        let proposals = view.proposal_list(&proposals);
        let count = format_count(obligations.len(), "command", "commands");
        let texts = [proposals, count]
            .map(|what| self.adopted_ballot_text(ballot, &format!("{id} must re-propose {what}.")));
        first_fitting_narration(texts)
    }

    /// Narrates a new leader on which phase 1 forces one command.
    fn narrate_one_forced_proposal(self, ballot: Ballot, obligation: ForcedProposal) -> String {
        let Self { view, id, .. } = self;
        let ForcedProposal { accepted, own } = obligation;
        let slot = accepted.slot;
        let name = view.command_name(accepted.command);
        let not_own = own.map_or_else(String::new, |own| {
            format!(", not {}", view.command_name(own))
        });

        if self.highest_losing_vote(accepted).is_some() {
            let pvalue = view.pvalue_notation(accepted);
            format!("{id} wins and must propose {name}: the highest vote reported is {pvalue}.")
        } else {
            let comma = if own.is_some() { "," } else { "" };
            self.adopted_ballot_text(
                ballot,
                &format!("{id} must propose {name}{not_own}{comma} for slot {slot}."),
            )
        }
    }

    /// Returns the highest reported vote for another command in the slot of `winner`.
    fn highest_losing_vote(self, winner: PValue) -> Option<PValue> {
        let collected = self.before.scouts.get(&self.before.ballot_num);
        let collected = collected.map(|scout| &scout.pvalues);
        let received = match self.delivered_message() {
            Some(
                Message::P1b {
                    accepted: pvalues, ..
                }
                | Message::Adopted { pvalues, .. },
            ) => Some(pvalues),
            _ => None,
        };
        let lower_votes = collected.into_iter().chain(received).flat_map(|pvalues| {
            let descending = pvalues.range(..winner).rev();
            descending.take_while(move |vote| vote.slot == winner.slot)
        });
        lower_votes
            .filter(|vote| vote.command != winner.command)
            .max()
            .copied()
    }
}
