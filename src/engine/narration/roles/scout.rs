//! A scout's steps, as sentences and as pseudocode (Figure 6b of the paper).

use super::leader::{LeaderStepNarrator, verb_and_reply_count};
use crate::engine::narration::description::{
    StepDescription, first_fitting_narration, join_effect_and_cause,
};
use crate::engine::narration::listing::{BallotOperator, PseudocodeTrace, header, line, listing};
use crate::engine::narration::phrases::{format_n_more, spell_number};
use crate::engine::narration::variables::format_waitfor;
use crate::engine::protocol::{
    AcceptorId, Ballot, Leader, Message, Phase, QuorumTally, ScoutBranch,
};
use crate::engine::wording::format_count;

impl LeaderStepNarrator<'_> {
    /// Describes the step that took `branch`, or returns `None` if another branch describes it.
    pub(super) fn describe_scout_branch(self, branch: ScoutBranch) -> Option<StepDescription> {
        let (from, ballot_num) = self.step.acceptor_reply()?;
        Some(match branch {
            ScoutBranch::P1bCounted { ballot, .. } | ScoutBranch::P1bPreempted { ballot }
                if ballot != self.before.ballot_num =>
            {
                self.describe_ignored_reply(&format!("it has moved on from ballot {ballot}"))
            }
            ScoutBranch::P1bCounted { ballot, waitfor } => {
                let scout = self.before.scouts.get(&ballot)?;
                let quorum = scout.quorum(self.context()).with_replies_from_all_except(waitfor);
                if quorum.is_reached() {
                    // This description is used if the option `local` is `stepped`, so that the
                    // leader handles `adopted` in a later step. Otherwise the leader handles
                    // `adopted` in this step, and the narration describes the adoption.
                    self.describe_last_promise(ballot, quorum)
                } else if waitfor == scout.waitfor {
                    self.describe_duplicate_reply(from, "promise")
                } else {
                    self.describe_counted_promise(ballot, from, quorum)
                }
            }
            // The same step also takes the branch `P1bCounted`, whose description covers the
            // quorum.
            ScoutBranch::P1bQuorum => return None,
            ScoutBranch::P1bPreempted { ballot } => {
                self.describe_scout_exit(ballot, from, ballot_num?)
            }
            ScoutBranch::P1bWithoutScout { .. } => self.describe_late_reply(Phase::One),
        })
    }

    fn describe_last_promise(self, ballot: Ballot, quorum: QuorumTally) -> StepDescription {
        let id = self.id;
        let promised_by = self.step.after.history().acceptors_that_promised(ballot);
        let (verb, promises) = verb_and_reply_count(quorum, promised_by, "promise");
        StepDescription::new(
            format!("{id} {verb} {promises}, so it sends itself adopted({ballot})."),
            format!("{id} {verb} enough promises"),
        )
    }

    fn describe_counted_promise(
        self,
        ballot: Ballot,
        from: AcceptorId,
        quorum: QuorumTally,
    ) -> StepDescription {
        let Self { view, id, .. } = self;
        let promised_by = self.step.after.history().acceptors_that_promised(ballot);
        let (verb, promises) = verb_and_reply_count(quorum, promised_by, "promise");
        let missing = quorum.missing_reply_count();
        let more = spell_number(missing);
        let progress = format!("{id} {verb} {promises} and needs {more} more.");
        let with_report = |max_listed| {
            let report = view.format_p1b_report(self.delivered_message()?, max_listed)?;
            Some(format!("{progress} {from} reports {report}."))
        };
        let text = match [2, 0].map(with_report) {
            [Some(with_list), Some(with_count)] => first_fitting_narration([with_list, with_count]),
            _ => format!("{id} {verb} {promises} for ballot {ballot} and needs {more} more."),
        };
        StepDescription::new(text, format!("{id} needs {}", format_n_more(missing, "promise")))
    }

    fn describe_scout_exit(
        self,
        ballot: Ballot,
        from: AcceptorId,
        higher: Ballot,
    ) -> StepDescription {
        let id = self.id;
        let effect = format!("{id} gives up on ballot {ballot}");
        StepDescription::new(
            join_effect_and_cause(&effect, &format!("{from} has adopted {higher}")),
            format!("{id} abandons ballot {ballot}"),
        )
    }
}

listing!(
    LISTING,
    Some("Scout"),
    ON_P1B = header("on p1b(b', r, to b) from a:"),
    PROMISE_CHECK = line("  if b' = b:"),
    COUNT_PROMISE = line("    pvalues += r; waitfor -= a"),
    QUORUM_CHECK =
        line("    if |waitfor| < n/2:").with_text_if(
            |options| options.phase1_quorum.is_some(),
            "    if n - |waitfor| >= quorum:",
        ),
    SEND_ADOPTED = line("      send adopted(b, pvalues) to leader; exit"),
    HIGHER_CHECK = line("  else if b' > b:"),
    SEND_PREEMPTED = line("    send preempted(b') to leader; exit"),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the leader before the step.
pub(crate) fn trace_branch(trace: &mut PseudocodeTrace<'_>, before: &Leader, branch: ScoutBranch) {
    let acceptor_ballot = trace.ballot_num_in_reply();
    match branch {
        ScoutBranch::P1bCounted { ballot, waitfor } => {
            let configuration = before.scouts[&ballot].configuration;
            let quorum = trace.context.quorum(Phase::One, configuration);
            trace.record_lines(&[&ON_P1B]);
            trace.record_with_values(&COUNT_PROMISE, format_waitfor(waitfor));
            trace.record_ballot_comparison(
                &PROMISE_CHECK,
                acceptor_ballot,
                BallotOperator::Equal,
                ballot,
            );
            trace.record_quorum_condition(
                &QUORUM_CHECK,
                quorum.with_replies_from_all_except(waitfor),
            );
        }
        ScoutBranch::P1bQuorum => {
            trace.record_lines(&[&SEND_ADOPTED]);
            // `adopted` is among the sent messages only with the option `local stepped`. Otherwise
            // the leader handles it in this step, and the leader's lines show the pvalues.
            for sent in trace.step.sent_messages() {
                if let Message::Adopted { pvalues, .. } = &sent.message {
                    let count = format_count(pvalues.len(), "pvalue", "pvalues");
                    trace.record_with_values(&SEND_ADOPTED, count);
                }
            }
        }
        ScoutBranch::P1bPreempted { ballot } => {
            trace.record_lines(&[&ON_P1B, &SEND_PREEMPTED]);
            trace.record_ballot_comparison(
                &PROMISE_CHECK,
                acceptor_ballot,
                BallotOperator::Equal,
                ballot,
            );
            trace.record_ballot_comparison(
                &HIGHER_CHECK,
                acceptor_ballot,
                BallotOperator::Greater,
                ballot,
            );
        }
        ScoutBranch::P1bWithoutScout { ballot } => {
            trace.record_with_values(&ON_P1B, format!("no scout for {ballot}"));
        }
    }
}
