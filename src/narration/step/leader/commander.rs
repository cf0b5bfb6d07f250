//! Narration of the steps in which a leader's commander receives a `p2b`.

use crate::narration::phrases::{format_n_more, spell_number};
use crate::narration::step::{
    StepDescription, first_fitting_narration, first_fitting_summary, join_effect_and_cause,
};
use crate::protocol::{AcceptorId, Ballot, CommanderBranch, PValue, QuorumProgress};

use super::LeaderStepNarrator;

impl LeaderStepNarrator<'_> {
    /// Returns `None` for a branch that only follows another.
    pub(super) fn describe_commander_branch(
        self,
        branch: CommanderBranch,
    ) -> Option<StepDescription> {
        Some(match branch {
            CommanderBranch::P2bCounted { from, count, .. } if !count.is_new => {
                self.describe_duplicate_reply(from, "vote")
            }
            CommanderBranch::P2bCounted { pvalue, count, .. } if count.still_needed == 0 => {
                self.describe_decision(pvalue, count)
            }
            CommanderBranch::P2bCounted { pvalue, count, .. } => {
                self.describe_counted_vote(pvalue, count)
            }
            CommanderBranch::Spawn { .. } | CommanderBranch::P2bQuorum { .. } => return None,
            CommanderBranch::P2bPreempted { pvalue, from, by } => {
                let cause = self.higher_ballot_clause(from, by?, pvalue.ballot);
                self.describe_commander_exit(pvalue, &cause)
            }
            CommanderBranch::P2bLower {
                pvalue,
                from,
                exits,
                ..
            } => {
                let cause = self.not_yet_adopted_reason(from, pvalue.ballot);
                if exits {
                    self.describe_commander_exit(pvalue, &cause)
                } else {
                    self.describe_ignored_rejection(&cause)
                }
            }
            CommanderBranch::P2bWithoutCommander { pvalue } => {
                let triple = self.phrases.pvalue_notation(pvalue);
                self.describe_ignored_reply(&format!("its commander for {triple} has exited"))
            }
        })
    }

    fn describe_counted_vote(self, pvalue: PValue, count: QuorumProgress) -> StepDescription {
        let Self { phrases, id, .. } = self;
        let voters = self.step.after.history().voters(&pvalue);
        let (has, vote_count) = self.verb_and_reply_count(count, voters, "vote");
        let name = phrases.command_name(pvalue.command);
        let triple = phrases.pvalue_notation(pvalue);
        let proposal = self.commander_proposal_phrase(pvalue);
        let missing = usize::from(count.still_needed);
        let more = spell_number(missing);
        let needs = format!("{id} needs {}", format_n_more(missing, "vote"));
        StepDescription {
            text: phrases.notation_or_words(
                format!("{id} {has} {vote_count} for {triple} and needs {more} more."),
                format!("{id} {has} {vote_count} for {proposal} and needs {more} more."),
            ),
            summary: first_fitting_summary([format!("{needs} for {name}"), needs]),
        }
    }

    fn describe_decision(self, pvalue: PValue, count: QuorumProgress) -> StepDescription {
        let Self { phrases, id, .. } = self;
        let voters = self.step.after.history().voters(&pvalue);
        let (has, vote_count) = self.verb_and_reply_count(count, voters, "vote");
        let slot = pvalue.slot;
        let name = phrases.command_name(pvalue.command);
        let triple = phrases.pvalue_notation(pvalue);
        let replicas = self.step.after.world.cluster().replicas();
        let replicas = phrases.process_list(replicas, "the replicas");
        StepDescription {
            text: phrases.notation_or_words(
                format!("{id} {has} {vote_count} for {triple} and sends decision({slot}, {name})."),
                format!(
                    "{id} {has} {vote_count} and tells {replicas} that {name} gets slot {slot}."
                ),
            ),
            summary: format!("{id} decides {name} for slot {slot}"),
        }
    }

    fn describe_ignored_rejection(self, cause: &str) -> StepDescription {
        let id = self.id;
        let reply = self.phrases.notation_or_words("p2b", "refusal");
        StepDescription {
            text: format!("{id} ignores the {reply} because {cause}."),
            summary: format!("{id} ignores a rejection"),
        }
    }

    fn describe_commander_exit(self, pvalue: PValue, cause: &str) -> StepDescription {
        let Self { phrases, id, .. } = self;
        let triple = phrases.pvalue_notation(pvalue);
        let proposals = [
            self.commander_proposal_phrase(pvalue),
            phrases.proposal_phrase(pvalue.slot, pvalue.command),
        ];
        let gives_up =
            |proposal| join_effect_and_cause(&format!("{id} gives up on {proposal}"), cause);
        StepDescription {
            text: phrases.notation_or_words(
                join_effect_and_cause(&format!("{id} stops its commander for {triple}"), cause),
                first_fitting_narration(proposals.map(gives_up)),
            ),
            summary: format!("{id} abandons {triple}"),
        }
    }

    /// Returns `Bob for slot 2`, with the ballot if the leader has since moved to another one.
    fn commander_proposal_phrase(self, pvalue: PValue) -> String {
        let proposal = self.phrases.proposal_phrase(pvalue.slot, pvalue.command);
        if pvalue.ballot == self.before.ballot_num {
            return proposal;
        }
        proposal + &self.phrases.in_ballot_suffix(pvalue.ballot)
    }

    /// Returns the reason why `acceptor`, which is at a lower ballot, rejects `ballot`.
    fn not_yet_adopted_reason(self, acceptor: AcceptorId, ballot: Ballot) -> String {
        self.phrases.notation_or_words(
            format!("{acceptor} had not adopted ballot {ballot}"),
            format!("{acceptor} had not promised yet"),
        )
    }
}
