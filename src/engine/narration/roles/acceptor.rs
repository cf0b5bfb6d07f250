//! An acceptor's steps, as sentences and as pseudocode (Figure 4 of the paper).

use crate::engine::narration::ViewOptions;
use crate::engine::narration::description::{
    StepDescription, first_fitting_narration, first_fitting_summary, join_effect_and_cause,
};
use crate::engine::narration::listing::{BallotOperator, PseudocodeTrace, header, line, listing};
use crate::engine::narration::phrases::format_ballot_num;
use crate::engine::narration::view_options::HideableConcept;
use crate::engine::protocol::{
    Acceptor, AcceptorBranch, AcceptorId, Ballot, HandlerBranch, Message, P2aRule, PValue, Slot,
};
use crate::engine::sim::Step;
use crate::engine::wording::format_count;

pub(crate) fn describe_acceptor_step(
    view: &ViewOptions,
    step: &Step,
    id: AcceptorId,
) -> StepDescription {
    let narrator = AcceptorStepNarrator { view, step, id };
    let Some(&HandlerBranch::Acceptor(branch)) = step.handler_branches().next() else {
        return StepDescription::for_ignored_message(id);
    };
    let ballot_num = step.before.world.promised_ballot(id);
    match branch {
        AcceptorBranch::P1aAdopt { ballot } => narrator.describe_ballot_adoption(ballot),
        AcceptorBranch::P1aReject { ballot } if ballot_num == Some(ballot) => {
            narrator.describe_repeated_promise(ballot)
        }
        AcceptorBranch::P1aReject { ballot } => narrator.describe_p1a_rejection(ballot, ballot_num),
        AcceptorBranch::P2aAccept { pvalue } => {
            narrator.append_discarded_pvalue(narrator.describe_accept(pvalue))
        }
        AcceptorBranch::P2aReject { pvalue } => narrator.describe_p2a_rejection(pvalue, ballot_num),
        AcceptorBranch::PValueDiscarded { .. } => unreachable!("a discard follows an accept"),
    }
}

#[derive(Clone, Copy)]
struct AcceptorStepNarrator<'a> {
    view: &'a ViewOptions,
    step: &'a Step,
    id: AcceptorId,
}

impl AcceptorStepNarrator<'_> {
    fn describe_ballot_adoption(self, ballot: Ballot) -> StepDescription {
        let Self { view, id, .. } = self;
        let reply = self.step.sent_messages().next();
        let max_listed = 2;
        let reported = reply.and_then(|reply| view.format_p1b_report(&reply.message, max_listed));
        let context = self.step.after.world.context();
        StepDescription::new(
            match reported {
                Some(pvalues) => format!("{id} adopts ballot {ballot} and reports {pvalues}."),
                // With some injected bugs, "will reject lower ballots" would be false, so it is
                // left out.
                None if view.may_claim_promises_hold(context) => {
                    format!("{id} adopts ballot {ballot} and will reject lower ballots.")
                }
                None => format!("{id} adopts ballot {ballot}."),
            },
            format!("{id} adopts ballot {ballot}"),
        )
    }

    fn describe_repeated_promise(self, ballot: Ballot) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} has already adopted ballot {ballot} and confirms it in a p1b."),
            format!("{id} confirms ballot {ballot}"),
        )
    }

    fn describe_p1a_rejection(self, ballot: Ballot, ballot_num: Option<Ballot>) -> StepDescription {
        let id = self.id;
        let cause = self.rejection_reason_clause(ballot, ballot_num);
        StepDescription::new(
            join_effect_and_cause(&format!("{id} rejects p1a({ballot})"), &cause),
            format!("{id} rejects ballot {ballot}"),
        )
    }

    /// Returns why an acceptor at `ballot_num` rejects a message in `ballot`.
    fn rejection_reason_clause(self, ballot: Ballot, ballot_num: Option<Ballot>) -> String {
        let promisers = self.step.before.history().acceptors_that_promised(ballot);
        match ballot_num {
            Some(adopted) if adopted > ballot => format!("it has adopted ballot {adopted}"),
            _ if promisers.contains(self.id) => format!("it has forgotten adopting {ballot}"),
            _ => format!("it has not adopted ballot {ballot} yet"),
        }
    }

    fn describe_p2a_rejection(self, pvalue: PValue, ballot_num: Option<Ballot>) -> StepDescription {
        let Self { view, id, .. } = self;
        let cause = self.rejection_reason_clause(pvalue.ballot, ballot_num);
        let pvalue_text = view.pvalue_notation(pvalue);
        StepDescription::new(
            join_effect_and_cause(&format!("{id} rejects p2a({pvalue_text})"), &cause),
            format!("{id} rejects {pvalue_text}"),
        )
    }

    fn describe_accept(self, pvalue: PValue) -> StepDescription {
        let Self { view, step, id } = self;
        if step.after.monitor.newly_chosen_pvalue() == Some(pvalue)
            && view.shows_concept(HideableConcept::Chosen)
        {
            return self.describe_quorum_completing_vote(pvalue);
        }
        let before = step.before.world.acceptor_state(id);
        let after = step.after.world.acceptor_state(id);
        let pvalue_text = view.pvalue_notation(pvalue);
        let text = if before.accepted.contains(&pvalue) {
            format!("{id} has already accepted {pvalue_text} and sends another p2b.")
        } else if pvalue.slot < after.gc_slot {
            format!("{id} votes for {pvalue_text} but discards it: the slot is collected.")
        } else if after.ballot_num != before.ballot_num {
            format!("{id} adopts ballot {} and accepts {pvalue_text}.", pvalue.ballot)
        } else {
            format!("{id} accepts {pvalue_text}.")
        };
        StepDescription::new(text, format!("{id} accepts {pvalue_text}"))
    }

    /// Adds the pvalue that state reduction (section 4.1) discards, if the narration has room.
    fn append_discarded_pvalue(self, description: StepDescription) -> StepDescription {
        let discarded = self.step.handler_branches().find_map(|branch| match *branch {
            HandlerBranch::Acceptor(AcceptorBranch::PValueDiscarded { pvalue }) => {
                Some(self.view.pvalue_notation(pvalue))
            }
            _ => None,
        });
        let Some(discarded) = discarded else {
            return description;
        };
        let text = description.text;
        let text = first_fitting_narration([format!("{text} It discards {discarded}."), text]);
        StepDescription { text, ..description }
    }

    fn describe_quorum_completing_vote(self, pvalue: PValue) -> StepDescription {
        let Self { view, step, id } = self;
        let slot = pvalue.slot;
        let command = view.command_name(pvalue.command);
        let pvalue_text = view.pvalue_notation(pvalue);
        let quorum = step.after.history().quorum_for_slot(slot).noun();
        let chosen = format!("{command} is chosen for slot {slot}");
        StepDescription::new(
            first_fitting_narration([
                format!("{id} accepts {pvalue_text}, completing a {quorum}: {chosen}."),
                format!("{id} accepts {pvalue_text}, so {chosen}."),
            ]),
            first_fitting_summary([format!("{id} accepts, so {command} is chosen"), chosen]),
        )
    }
}

// `to b` is the ballot of the request that a reply answers. The paper's replies don't include it.
listing!(
    LISTING,
    Some("Acceptor (we add `to b`, which is shown only in rejections)"),
    ON_P1A = header("on p1a(b):"),
    P1A_CHECK = line("  if b > ballot_num: ballot_num := b"),
    SEND_P1B = line("  send p1b(ballot_num, accepted, to b)"),
    ON_P2A = header("on p2a(b, s, c):"),
    P2A_CHECK = line("  if b = ballot_num: accepted += (b, s, c)").with_text_if(
        |options| options.p2a == P2aRule::AtLeast,
        "  if b >= ballot_num: adopt b; accepted += (b, s, c)",
    ),
    SEND_P2B = line("  send p2b(ballot_num, s, to b)"),
);

// Section 4.1 of the paper.
listing!(
    STATE_REDUCTION,
    None,
    DISCARD_PVALUES = header("state reduction: discard slot s's other pvalues"),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the acceptor before the step.
pub(crate) fn trace_branch(
    trace: &mut PseudocodeTrace<'_>,
    before: &Acceptor,
    branch: AcceptorBranch,
) {
    let ballot_num = before.ballot_num;
    match branch {
        AcceptorBranch::P1aAdopt { ballot } | AcceptorBranch::P1aReject { ballot } => {
            trace.record_lines(&[&ON_P1A]);
            trace.record_ballot_comparison(&P1A_CHECK, ballot, BallotOperator::Greater, ballot_num);
            if matches!(branch, AcceptorBranch::P1aAdopt { .. }) && ballot_num != Some(ballot) {
                let old = format_ballot_num(ballot_num);
                trace.record_with_values(&P1A_CHECK, format!("ballot_num: {old} → {ballot}"));
            }
            trace.record_with_values(&SEND_P1B, format_sent_reply(trace));
        }
        AcceptorBranch::P2aAccept { pvalue } | AcceptorBranch::P2aReject { pvalue } => {
            let operator = match trace.context.options.p2a {
                P2aRule::Equal => BallotOperator::Equal,
                P2aRule::AtLeast => BallotOperator::AtLeast,
            };
            trace.record_lines(&[&ON_P2A]);
            trace.record_ballot_comparison(&P2A_CHECK, pvalue.ballot, operator, ballot_num);
            if matches!(branch, AcceptorBranch::P2aAccept { .. })
                && !before.accepted.contains(&pvalue)
            {
                let vote = trace.view.pvalue_notation(pvalue);
                trace.record_with_values(&P2A_CHECK, format!("adds {vote}"));
            }
            trace.record_with_values(&SEND_P2B, format_sent_reply(trace));
        }
        AcceptorBranch::PValueDiscarded { .. } => trace.record_lines(&[&DISCARD_PVALUES]),
    }
}

/// Returns what the acceptor's reply says: `0.1, 2 pvalues` for a `p1b`, and `0.1` for a `p2b`.
fn format_sent_reply(trace: &PseudocodeTrace<'_>) -> String {
    let reply = trace.step.sent_messages().next().map(|sent| &sent.message);
    let ballot_num = format_ballot_num(reply.and_then(Message::ballot));
    let Some(Message::P1b { accepted, gc_slot, .. }) = reply else {
        return ballot_num;
    };
    let pvalues = format_count(accepted.len(), "pvalue", "pvalues");
    match gc_slot {
        Slot(0) => format!("{ballot_num}, {pvalues}"),
        _ => format!("{ballot_num}, {pvalues}, gc_slot {gc_slot}"),
    }
}
