//! Narration of the step in which a leader's ballot is adopted, and of what it must then propose.

use std::collections::BTreeSet;

use crate::narration::phrases::spell_count_with_noun;
use crate::narration::step::{StepDescription, first_fitting_narration};
use crate::protocol::AcceptorId;
use crate::protocol::{
    Ballot, CommandId, CommanderBranch, HandlerBranch, LeaderBranch, Message, PValue, Phase, Slot,
};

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
        let text = match obligations[..] {
            [] => self.narrate_own_proposals(ballot, &proposals),
            [only] => self.narrate_one_forced_proposal(ballot, only),
            _ => self.narrate_forced_proposals(&obligations),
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

    /// Narrates a new leader on which phase 1 forces no command.
    fn narrate_own_proposals(self, ballot: Ballot, proposals: &[(Slot, CommandId)]) -> String {
        let id = self.id;
        if proposals.is_empty() {
            return self.adopted_ballot_text(ballot, &format!("{id} is now active."));
        }
        let proposals = self.view.proposal_list(proposals);
        self.adopted_ballot_text(ballot, &format!("{id} proposes {proposals}."))
    }

    /// Narrates a new leader on which phase 1 forces several commands.
    fn narrate_forced_proposals(self, obligations: &[ForcedProposal]) -> String {
        let Self { view, id, .. } = self;
        let commands = view.command_list(obligations.iter().map(|it| it.accepted.command));
        format!("{id} wins. It must propose {commands}, because acceptors reported them.")
    }

    /// Narrates a new leader on which phase 1 forces one command, and says which report does so.
    fn narrate_one_forced_proposal(self, ballot: Ballot, obligation: ForcedProposal) -> String {
        let Self { view, id, .. } = self;
        let ForcedProposal { accepted, own } = obligation;
        let must_propose = format!(
            "{id} wins. It must propose {}",
            view.command_name(accepted.command)
        );
        let pvalue = view.pvalue_notation(accepted);
        if self.highest_losing_vote(accepted).is_some() {
            return format!("{must_propose}: the highest vote reported is {pvalue}.");
        }
        let replaced = own.filter(|own| *own != accepted.command);
        let not_own = replaced.map_or(String::new(), |own| {
            format!(", not {}", view.command_name(own))
        });
        let reporter = self
            .reporter_of(ballot, accepted)
            .map_or("an acceptor".to_owned(), |id| id.to_string());
        first_fitting_narration([
            format!("{must_propose}{not_own}, because {reporter} reported {pvalue}."),
            format!("{must_propose}: {reporter} reported {pvalue}."),
        ])
    }

    /// Returns an acceptor whose promise for `ballot` has told the leader of `pvalue`. Returns `None`
    /// if the scout has already exited, and its count with it.
    fn reporter_of(self, ballot: Ballot, pvalue: PValue) -> Option<AcceptorId> {
        let counted = self
            .before
            .scouts
            .get(&ballot)?
            .quorum(self.context())
            .replies();
        let (last, _) = self.step.delivered_reply()?;
        let voters = self.step.after.history().voters(&pvalue);
        counted.iter().chain([last]).find(|id| voters.contains(*id))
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
