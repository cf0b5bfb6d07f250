//! A commander's steps, as sentences and as pseudocode (Figure 6a of the paper).

use super::leader::{LeaderStepNarrator, verb_and_reply_count};
use crate::engine::narration::description::{
    StepDescription, first_fitting_summary, join_effect_and_cause,
};
use crate::engine::narration::listing::{BallotOperator, PseudocodeTrace, header, line, listing};
use crate::engine::narration::phrases::{format_n_more, spell_number};
use crate::engine::narration::variables::format_waitfor;
use crate::engine::protocol::{
    Ballot, CommanderBranch, Leader, OnLowerP2b, PValue, Phase, QuorumTally,
};

impl LeaderStepNarrator<'_> {
    /// Describes the step that took `branch`. Returns `None` if another branch of the same step
    /// provides the description. For example, `P2bCounted` also describes the `P2bQuorum` that
    /// follows it.
    pub(super) fn describe_commander_branch(
        self,
        branch: CommanderBranch,
    ) -> Option<StepDescription> {
        let (from, acceptor_ballot) = self.step.acceptor_reply()?;
        Some(match branch {
            CommanderBranch::P2bCounted { pvalue, waitfor } => {
                let commander = self.before.commanders.get(&pvalue)?;
                let quorum = commander.quorum(self.context()).with_replies_from_all_except(waitfor);
                if quorum.is_reached() {
                    self.describe_decision(pvalue, quorum)
                } else if waitfor == commander.waitfor {
                    self.describe_duplicate_reply(from, "vote")
                } else {
                    self.describe_counted_vote(pvalue, quorum)
                }
            }
            CommanderBranch::Spawn { .. } | CommanderBranch::P2bQuorum { .. } => return None,
            CommanderBranch::P2bPreempted { pvalue } => {
                let cause = format!("{from} has adopted {}", acceptor_ballot?);
                self.describe_commander_exit(pvalue, &cause)
            }
            CommanderBranch::P2bLower { pvalue } => {
                let cause = format!("{from} had not adopted ballot {}", pvalue.ballot);
                if self.context().options.lower_p2b == OnLowerP2b::Exit {
                    self.describe_commander_exit(pvalue, &cause)
                } else {
                    self.describe_ignored_rejection(&cause)
                }
            }
            CommanderBranch::P2bWithoutCommander { .. } => self.describe_late_reply(Phase::Two),
        })
    }

    fn describe_counted_vote(self, pvalue: PValue, quorum: QuorumTally) -> StepDescription {
        let Self { view, id, .. } = self;
        let voters = self.step.after.history().voters(&pvalue);
        let (verb, vote_count) = verb_and_reply_count(quorum, voters, "vote");
        let name = view.command_name(pvalue.command);
        let pvalue_text = view.pvalue_notation(pvalue);
        let missing = quorum.missing_reply_count();
        let more = spell_number(missing);
        let needs = format!("{id} needs {}", format_n_more(missing, "vote"));
        StepDescription::new(
            format!("{id} {verb} {vote_count} for {pvalue_text} and needs {more} more."),
            first_fitting_summary([format!("{needs} for {name}"), needs]),
        )
    }

    fn describe_decision(self, pvalue: PValue, quorum: QuorumTally) -> StepDescription {
        let Self { view, id, .. } = self;
        let voters = self.step.after.history().voters(&pvalue);
        let (verb, vote_count) = verb_and_reply_count(quorum, voters, "vote");
        let slot = pvalue.slot;
        let name = view.command_name(pvalue.command);
        let pvalue_text = view.pvalue_notation(pvalue);
        StepDescription::new(
            format!(
                "{id} {verb} {vote_count} for {pvalue_text} and sends decision({slot}, {name})."
            ),
            format!("{id} decides {name} for slot {slot}"),
        )
    }

    fn describe_ignored_rejection(self, cause: &str) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} ignores the p2b because {cause}."),
            format!("{id} ignores a rejection"),
        )
    }

    fn describe_commander_exit(self, pvalue: PValue, cause: &str) -> StepDescription {
        let Self { view, id, .. } = self;
        let pvalue_text = view.pvalue_notation(pvalue);
        StepDescription::new(
            join_effect_and_cause(&format!("{id} gives up on {pvalue_text}"), cause),
            format!("{id} abandons {pvalue_text}"),
        )
    }
}

// In the paper, a commander exits on a p2b with any ballot other than its own. This listing adds a
// separate case, `LOWER_P2B`, for a lower ballot.
listing!(
    LISTING,
    Some("Commander (the last line is not in the paper)"),
    SEND_P2A = header("commander(b, s, c): send p2a(b, s, c) to all"),
    ON_P2B = header("on p2b(b', s, to b) from a:"),
    VOTE_CHECK = line("  if b' = b:"),
    COUNT_VOTE = line("    waitfor -= a"),
    QUORUM_CHECK =
        line("    if |waitfor| < n/2:").with_text_if(
            |options| options.phase2_quorum.is_some(),
            "    if n - |waitfor| >= quorum:",
        ),
    SEND_DECISION = line("      send decision(s, c) to all replicas; exit"),
    HIGHER_CHECK = line("  else if b' > b:"),
    SEND_PREEMPTED = line("    send preempted(b') to leader; exit"),
    LOWER_P2B = line("  else: ignore it (the paper exits here)").with_text_if(
        |options| options.lower_p2b == OnLowerP2b::Exit,
        "  else: send preempted(b') to leader; exit",
    ),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the leader before the step.
pub(crate) fn trace_branch(
    trace: &mut PseudocodeTrace<'_>,
    before: &Leader,
    branch: CommanderBranch,
) {
    let acceptor_ballot = trace.ballot_num_in_reply();
    let format_pvalue = |pvalue| trace.view.pvalue_notation(pvalue);
    match branch {
        CommanderBranch::Spawn { pvalue } => {
            trace.record_with_values(&SEND_P2A, format_pvalue(pvalue));
        }
        CommanderBranch::P2bCounted { pvalue, waitfor } => {
            let (ballot, configuration) = (pvalue.ballot, before.commanders[&pvalue].configuration);
            let quorum = trace.context.quorum(Phase::Two, configuration);
            trace.record_lines(&[&ON_P2B]);
            trace.record_with_values(&COUNT_VOTE, format_waitfor(waitfor));
            trace.record_ballot_comparison(
                &VOTE_CHECK,
                acceptor_ballot,
                BallotOperator::Equal,
                ballot,
            );
            trace.record_quorum_condition(
                &QUORUM_CHECK,
                quorum.with_replies_from_all_except(waitfor),
            );
        }
        CommanderBranch::P2bQuorum { .. } => trace.record_lines(&[&SEND_DECISION]),
        CommanderBranch::P2bPreempted { pvalue } => {
            trace.record_lines(&[&ON_P2B, &SEND_PREEMPTED]);
            trace_rejection_checks(trace, acceptor_ballot, pvalue.ballot);
        }
        CommanderBranch::P2bLower { pvalue } => {
            trace.record_lines(&[&ON_P2B, &LOWER_P2B]);
            trace_rejection_checks(trace, acceptor_ballot, pvalue.ballot);
        }
        CommanderBranch::P2bWithoutCommander { pvalue } => {
            trace
                .record_with_values(&ON_P2B, format!("no commander for {}", format_pvalue(pvalue)));
        }
    }
}

fn trace_rejection_checks(
    trace: &mut PseudocodeTrace<'_>,
    acceptor_ballot: Option<Ballot>,
    ballot: Ballot,
) {
    trace.record_ballot_comparison(&VOTE_CHECK, acceptor_ballot, BallotOperator::Equal, ballot);
    trace.record_ballot_comparison(&HIGHER_CHECK, acceptor_ballot, BallotOperator::Greater, ballot);
}
