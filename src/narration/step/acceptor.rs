//! Narration of an acceptor's steps: adopting a ballot, accepting a pvalue, rejecting either.

use crate::narration::phrases::{Phrases, ReportedVotes, quorum_noun, spell_count};
use crate::narration::visibility::Concept;
use crate::protocol::{Acceptor, AcceptorId, Ballot, HandlerBranch, PValue, Phase};
use crate::sim::{Step, World};

use super::{Description, because, fit_line, fit_summary};

pub(super) fn describe(phrases: Phrases<'_>, step: &Step, id: AcceptorId) -> Description {
    let acceptor = AcceptorStep { phrases, step, id };
    match step.branches().next().copied() {
        Some(HandlerBranch::P1aAdopt { ballot, before }) if before != Some(ballot) => {
            acceptor.adopts(ballot)
        }
        Some(HandlerBranch::P1aAdopt { ballot, .. }) => acceptor.repeats_promise(ballot),
        Some(HandlerBranch::P1aReject { ballot, ballot_num }) => {
            if ballot_num == Some(ballot) {
                return acceptor.repeats_promise(ballot);
            }
            acceptor.rejects_p1a(ballot, ballot_num)
        }
        Some(HandlerBranch::P2aAccept { pvalue, .. }) => {
            acceptor.with_discarded(acceptor.accepts(pvalue))
        }
        Some(HandlerBranch::P2aReject { pvalue, ballot_num }) => {
            acceptor.rejects_p2a(pvalue, ballot_num)
        }
        _ => Description::ignored(id),
    }
}

#[derive(Clone, Copy)]
struct AcceptorStep<'a> {
    phrases: Phrases<'a>,
    step: &'a Step,
    id: AcceptorId,
}

impl AcceptorStep<'_> {
    fn state_in(self, world: &World) -> &Acceptor {
        let process = world.acceptor(self.id);
        &process
            .expect("the acceptor that took the step exists")
            .state
    }

    fn reported(self) -> ReportedVotes {
        match self.step.sent().next() {
            Some(reply) => ReportedVotes::in_message(&reply.message),
            None => ReportedVotes::None,
        }
    }

    /// Returns `ballot 0.1`, or `to follow L1` if ballots are hidden.
    fn promise(self, ballot: Ballot) -> String {
        if self.phrases.shows_ballots() {
            format!("ballot {ballot}")
        } else {
            format!("to follow {}", ballot.leader)
        }
    }

    fn adopts(self, ballot: Ballot) -> Description {
        let Self { phrases, id, .. } = self;
        let reported = self.reported();
        let context = self.step.after.world.context();
        let is_binding = phrases.view.may_claim_promises_hold(context);
        let promise = self.promise(ballot);
        Description {
            text: phrases.worded(
                match reported.notation(phrases) {
                    Some(pvalues) => format!("{id} adopts ballot {ballot} and reports {pvalues}."),
                    None if is_binding => {
                        format!("{id} adopts ballot {ballot} and will reject lower ballots.")
                    }
                    None => format!("{id} adopts ballot {ballot}."),
                },
                match reported.plain(phrases) {
                    Some(votes) => format!("{id} promises {promise} and reports {votes}."),
                    None if is_binding && phrases.shows_ballots() => {
                        format!("{id} promises {promise} and will refuse lower ballots.")
                    }
                    None => format!("{id} promises {promise}."),
                },
            ),
            summary: format!("{id} adopts ballot {ballot}"),
        }
    }

    fn repeats_promise(self, ballot: Ballot) -> Description {
        let Self { phrases, id, .. } = self;
        let leader = ballot.leader;
        Description {
            text: phrases.worded(
                format!("{id} has already adopted ballot {ballot} and sends another p1b."),
                match self.reported().plain(phrases) {
                    Some(votes) => {
                        format!("{id} repeats its promise to {leader} and reports {votes}.")
                    }
                    None => format!("{id} repeats its promise to {leader}."),
                },
            ),
            summary: format!("{id} confirms ballot {ballot}"),
        }
    }

    fn rejects_p1a(self, ballot: Ballot, ballot_num: Option<Ballot>) -> Description {
        let Self { phrases, id, .. } = self;
        let refused = if phrases.shows_ballots() {
            format!("ballot {ballot}")
        } else {
            ballot.leader.to_string()
        };
        let cause = self.rejection_cause(ballot, ballot_num);
        Description {
            text: phrases.worded(
                because(&format!("{id} rejects p1a({ballot})"), &cause),
                because(&format!("{id} refuses {refused}"), &cause),
            ),
            summary: format!("{id} rejects ballot {ballot}"),
        }
    }

    /// Returns why an acceptor at `ballot_num` rejects a message in `ballot`.
    fn rejection_cause(self, ballot: Ballot, ballot_num: Option<Ballot>) -> String {
        let phrases = self.phrases;
        let promisers = self.step.before.history().promises(ballot);
        match ballot_num {
            Some(adopted) if adopted > ballot => phrases.worded(
                format!("it has adopted ballot {adopted}"),
                format!("it {}", phrases.has_promised(adopted, ballot)),
            ),
            // Only a bug makes an acceptor reject its own ballot.
            Some(adopted) if adopted == ballot => phrases.worded(
                "it has already voted in that slot".to_owned(),
                "it has already voted".to_owned(),
            ),
            _ if promisers.contains(self.id) => phrases.worded(
                format!("it has forgotten adopting {ballot}"),
                "it has forgotten its promise".to_owned(),
            ),
            _ => phrases.worded(
                format!("it has not adopted ballot {ballot} yet"),
                format!("it hasn't promised {} yet", self.promise(ballot)),
            ),
        }
    }

    fn rejects_p2a(self, pvalue: PValue, ballot_num: Option<Ballot>) -> Description {
        let Self { phrases, id, .. } = self;
        let cause = self.rejection_cause(pvalue.ballot, ballot_num);
        let triple = phrases.pvalue(pvalue);
        let proposal = phrases.proposal(pvalue.slot, pvalue.command);
        let in_ballot = phrases.in_ballot(pvalue.ballot);
        Description {
            text: phrases.worded(
                because(&format!("{id} rejects p2a({triple})"), &cause),
                fit_line([
                    because(&format!("{id} refuses {proposal}{in_ballot}"), &cause),
                    because(&format!("{id} refuses {proposal}"), &cause),
                ]),
            ),
            summary: format!("{id} rejects {triple}"),
        }
    }

    fn accepts(self, pvalue: PValue) -> Description {
        let Self { phrases, step, id } = self;
        if step.after.monitor.newly_chosen() == Some(pvalue) && phrases.view.shows(Concept::Chosen)
        {
            return self.completes_quorum(pvalue);
        }
        let before = self.state_in(&step.before.world);
        let after = self.state_in(&step.after.world);
        let triple = phrases.pvalue(pvalue);
        let proposal = phrases.proposal(pvalue.slot, pvalue.command);
        let text = if before.accepted.contains(&pvalue) {
            phrases.worded(
                format!("{id} has already accepted {triple} and sends another p2b."),
                format!("{id} has already accepted {proposal} and says so again."),
            )
        } else if !after.accepted.contains(&pvalue) {
            phrases.worded(
                format!("{id} votes for {triple} but does not record it."),
                format!("{id} says yes to {proposal} but keeps no record of it."),
            )
        } else if after.ballot_num != before.ballot_num {
            let promise = self.promise(pvalue.ballot);
            phrases.worded(
                format!("{id} adopts ballot {} and accepts {triple}.", pvalue.ballot),
                format!("{id} promises {promise} and accepts {proposal}."),
            )
        } else {
            phrases.worded(
                format!("{id} accepts {triple}."),
                format!("{id} accepts {proposal}."),
            )
        };
        Description {
            text,
            summary: format!("{id} accepts {triple}"),
        }
    }

    /// Adds the pvalue that state reduction discards, if there is one and the line has room.
    fn with_discarded(self, description: Description) -> Description {
        let discarded = self.step.branches().find_map(|branch| match *branch {
            HandlerBranch::PValueDiscarded { pvalue } => Some(self.phrases.pvalue(pvalue)),
            _ => None,
        });
        let Some(discarded) = discarded else {
            return description;
        };
        let discarded = self.phrases.worded(discarded.as_str(), "its earlier vote");
        let Description { text, summary } = description;
        let text = fit_line([format!("{text} It discards {discarded}."), text]);
        Description { text, summary }
    }

    fn completes_quorum(self, pvalue: PValue) -> Description {
        let Self { phrases, step, id } = self;
        let slot = pvalue.slot;
        let command = phrases.command(pvalue.command);
        let triple = phrases.pvalue(pvalue);
        let votes = spell_count(step.after.history().voters(&pvalue).count(), "vote");
        let in_ballot = phrases.in_ballot(pvalue.ballot);
        let quorum = quorum_noun(step.after.world.context(), Phase::Two);
        let chosen = format!("{command} is chosen for slot {slot}");
        Description {
            text: phrases.worded(
                fit_line([
                    format!("{id} accepts {triple}, completing a {quorum}: {chosen}."),
                    format!("{id} accepts {triple}, so {chosen}."),
                ]),
                fit_line([
                    format!("{id} accepts {command}. With {votes}{in_ballot}, {chosen}."),
                    format!("{id} accepts {command}. With {votes}, {chosen}."),
                ]),
            ),
            summary: fit_summary([format!("{id} accepts, so {command} is chosen"), chosen]),
        }
    }
}
