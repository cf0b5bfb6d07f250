//! Narration of a leader's steps, including those of its scouts and commanders.

use std::collections::BTreeSet;

use crate::narration::phrases::{
    Phrases, ReportedVotes, monitored_leaders, spell_count, spell_number,
};
use crate::protocol::{
    AcceptorId, Ballot, CommandId, HandlerBranch, Leader, LeaderId, Message, MessageKind, PValue,
    Phase, ProcessId, Slot, Tally,
};
use crate::sim::format::pluralize;
use crate::sim::{AcceptorSet, Action, Step, World};

use super::{Description, fit_line, fit_summary};

pub(super) fn describe(phrases: Phrases<'_>, step: &Step, id: LeaderId) -> Description {
    let leader = LeaderStep {
        phrases,
        step,
        id,
        before: state_in(&step.before.world, id),
        after: state_in(&step.after.world, id),
    };
    // A scout's or commander's reply can change the leader in the same step. That comes first.
    for branch in step.branches() {
        match *branch {
            HandlerBranch::Adopted { ballot } => return leader.becomes_active(ballot),
            HandlerBranch::Preempted { by: Some(by), .. } if leader.changes_standing() => {
                return leader.is_preempted(by);
            }
            _ => {}
        }
    }
    match step.branches().next() {
        Some(branch) => leader.runs(*branch),
        None => Description::ignored(id),
    }
}

fn state_in(world: &World, id: LeaderId) -> &Leader {
    let process = world.leader(id);
    &process.expect("the leader that took the step exists").state
}

#[derive(Clone, Copy)]
struct LeaderStep<'a> {
    phrases: Phrases<'a>,
    step: &'a Step,
    id: LeaderId,
    before: &'a Leader,
    after: &'a Leader,
}

/// A command that phase 1 obliges the new leader to propose (invariant C2).
#[derive(Clone, Copy)]
struct Obligation {
    /// The reported pvalue with the highest ballot in its slot.
    accepted: PValue,
    /// The leader's own proposal for that slot.
    own: Option<CommandId>,
}

impl<'a> LeaderStep<'a> {
    fn runs(self, branch: HandlerBranch) -> Description {
        match branch {
            HandlerBranch::SpawnScout { ballot } => self.starts_election(ballot),
            HandlerBranch::ProposeNew { slot, command, .. } => self.takes_proposal(slot, command),
            HandlerBranch::ProposeSlotTaken {
                slot,
                command,
                kept,
            } => self.keeps_proposal(slot, command, kept),
            HandlerBranch::P1bCounted { ballot, .. }
            | HandlerBranch::P1bPreempted { ballot, .. }
                if ballot != self.before.ballot_num =>
            {
                self.ignores_reply(&format!("it has moved on from ballot {ballot}"))
            }
            HandlerBranch::P1bCounted {
                ballot,
                from,
                count,
                ..
            } => self.counts_promise(ballot, from, count),
            HandlerBranch::P2bCounted {
                pvalue,
                from,
                count,
                ..
            } => self.counts_vote(pvalue, from, count),
            HandlerBranch::P1bPreempted {
                ballot,
                from,
                by: Some(by),
            } => self.scout_exits(ballot, from, by),
            HandlerBranch::P2bPreempted {
                pvalue,
                from,
                by: Some(by),
            } => self.commander_exits(pvalue, from, by),
            HandlerBranch::P2bLower {
                pvalue,
                from,
                exits,
                ..
            } => self.sees_lower_ballot(pvalue, from, exits),
            HandlerBranch::P1bWithoutScout { ballot, .. } => {
                self.ignores_reply(&format!("its scout for {ballot} has exited"))
            }
            HandlerBranch::P2bWithoutCommander { pvalue, .. } => {
                let triple = self.phrases.pvalue(pvalue);
                self.ignores_reply(&format!("its commander for {triple} has exited"))
            }
            HandlerBranch::AdoptedStale { ballot_num, .. }
            | HandlerBranch::PreemptedStale { ballot_num, .. } => {
                self.ignores_reply(&format!("its ballot_num is {ballot_num}"))
            }
            HandlerBranch::Preempted { .. } => self.ignores_reply("it is already preempted"),
            _ => self.monitors_rival(branch),
        }
    }

    fn message(self) -> Option<&'a Message> {
        self.step.action.message().map(|envelope| &envelope.message)
    }

    /// Returns `false` if a preemption tells the leader nothing new.
    fn changes_standing(self) -> bool {
        self.before.active != self.after.active
            || self.before.preempted_by != self.after.preempted_by
            || self.before.ballot_num != self.after.ballot_num
    }

    /// Names the acceptors to which the leader sends a message in this step.
    fn acceptors(self) -> String {
        let recipients = self.step.sent().map(|envelope| envelope.to);
        let acceptors = recipients.filter(|to| matches!(to, ProcessId::Acceptor(_)));
        let acceptors: BTreeSet<ProcessId> = acceptors.collect();
        self.phrases.processes(acceptors, "the acceptors")
    }

    /// Returns `all acceptors`, or names them if the cluster also has others.
    fn all_acceptors(self) -> String {
        if self.step.after.world.cluster().is_reconfigurable() {
            return self.acceptors();
        }
        "all acceptors".to_owned()
    }

    fn ignores_reply(self, reason: &str) -> Description {
        let id = self.id;
        let kind = self.message().map_or("reply", |reply| reply.kind().name());
        Description {
            notation: format!("{id} ignores the {kind}: {reason}."),
            plain: format!("{id} ignores the answer: it is no longer needed."),
            summary: format!("{id} ignores a stale {kind}"),
        }
    }

    fn starts_election(self, ballot: Ballot) -> Description {
        let Self { phrases, id, .. } = self;
        if let Action::Timeout(_) = self.step.action {
            let rival = monitored_leaders(&self.step.before.world, id);
            let with_ballot = phrases.with_ballot(ballot);
            return Description {
                notation: fit_line(
                    format!(
                        "{id} times out waiting for {rival} and starts an election with ballot {ballot}."
                    ),
                    format!("{id} times out and starts an election with ballot {ballot}."),
                ),
                plain: format!("{id} gives up on {rival} and starts an election{with_ballot}."),
                summary: format!("{id} times out, election: {ballot}"),
            };
        }
        let request = if phrases.shows_ballots() {
            format!("to promise ballot {ballot}")
        } else {
            "for a promise".to_owned()
        };
        Description {
            notation: format!(
                "{id} starts an election: it sends p1a({ballot}) to {}.",
                self.all_acceptors()
            ),
            plain: format!(
                "{id} starts an election: it asks {} {request}.",
                self.acceptors()
            ),
            summary: format!("{id} starts an election: {ballot}"),
        }
    }

    fn takes_proposal(self, slot: Slot, command: CommandId) -> Description {
        let Self { phrases, id, .. } = self;
        let name = phrases.command(command);
        let proposal = phrases.proposal(slot, command);
        if !self.before.active {
            return Description {
                notation: format!(
                    "{id} is passive; it records the proposal of {name} for slot {slot}."
                ),
                plain: format!("{id} makes a note of {proposal}, but isn't leading yet."),
                summary: format!("{id} records {name} for slot {slot}"),
            };
        }
        let ballot = self.after.ballot_num;
        let pvalue = phrases.pvalue(PValue {
            slot,
            ballot,
            command,
        });
        Description {
            notation: format!(
                "{id} starts phase 2: it sends p2a({pvalue}) to {}.",
                self.all_acceptors()
            ),
            plain: format!("{id} asks {} to accept {proposal}.", self.acceptors()),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }

    fn keeps_proposal(self, slot: Slot, command: CommandId, kept: CommandId) -> Description {
        let id = self.id;
        let [name, kept_name] = [command, kept].map(|command| self.phrases.command(command));
        let sentence = if command == kept {
            format!("{id} already has {name} for slot {slot}.")
        } else {
            format!("{id} ignores {name}: it already has {kept_name} for slot {slot}.")
        };
        Description {
            notation: sentence.clone(),
            plain: sentence,
            summary: format!("{id} keeps {kept_name} for slot {slot}"),
        }
    }

    /// Returns the number of replies counted so far, and the verb for it: a bug can make a leader
    /// count more than the acceptors in `actual` have given.
    fn counted(self, tally: Tally, actual: AcceptorSet) -> (usize, &'static str) {
        let acceptors = usize::from(self.step.after.world.cluster().acceptors);
        let counted = acceptors.saturating_sub(tally.waitfor_len.into());
        let verb = if counted > actual.count() {
            "counts"
        } else {
            "has"
        };
        (counted, verb)
    }

    fn already_counted(self, from: AcceptorId, noun: &str) -> Description {
        let id = self.id;
        let sentence = format!("{id} has already counted this {noun} from {from}.");
        Description {
            notation: sentence.clone(),
            plain: sentence,
            summary: format!("{id} has already counted {from}"),
        }
    }

    fn counts_promise(self, ballot: Ballot, from: AcceptorId, tally: Tally) -> Description {
        let Self { phrases, id, .. } = self;
        if !tally.is_new {
            return self.already_counted(from, "promise");
        }
        let (counted, has) = self.counted(tally, self.step.after.history().promises(ballot));
        let missing = usize::from(tally.still_needed);
        let needed = counted + missing;
        let promises = spell_count(counted, "promise");
        let summary = format!("{id} {has} {counted} of {needed} promises");
        if missing == 0 {
            // Only with stepped local delivery: the leader has yet to hear from its scout.
            let count = pluralize(counted, "promise", "promises");
            return Description {
                notation: format!("{id} {has} {count} for {ballot}: its scout sends adopted."),
                plain: format!("{id} {has} {promises}, which is enough."),
                summary,
            };
        }
        let progress = Description {
            notation: format!("{id} {has} {counted} of {needed} promises needed for {ballot}."),
            plain: format!(
                "{id} {has} {promises} and needs {} more.",
                spell_number(missing)
            ),
            summary,
        };
        let reported = self
            .message()
            .map_or(ReportedVotes::None, ReportedVotes::in_message);
        let (Some(pvalues), Some(votes)) = (reported.notation(phrases), reported.plain(phrases))
        else {
            return progress;
        };
        let count = pluralize(reported.count(), "pvalue", "pvalues");
        let notation = |report| format!("{} {from} reports {report}.", progress.notation);
        Description {
            notation: fit_line(notation(pvalues), notation(count)),
            plain: format!("{} {from} reports {votes}.", progress.plain),
            summary: progress.summary,
        }
    }

    fn becomes_active(self, ballot: Ballot) -> Description {
        let Self { step, id, .. } = self;
        let context = step.after.world.context();
        let promises = step.after.history().promises(ballot).count();
        let headline = if promises >= context.quorum_size(Phase::One) {
            format!("Ballot {ballot} is adopted by a quorum.")
        } else {
            let promises = pluralize(promises, "promise", "promises");
            format!("Ballot {ballot} wins with just {promises}.")
        };
        let mut proposals = Vec::new();
        let mut obligations = Vec::new();
        for branch in step.branches() {
            match *branch {
                HandlerBranch::SpawnCommander { pvalue } => {
                    proposals.push((pvalue.slot, pvalue.command));
                }
                // What a buggy leader picks is not what it must propose.
                HandlerBranch::Pmax { accepted, own } if context.is_correct_paxos() => {
                    obligations.push(Obligation { accepted, own });
                }
                _ => {}
            }
        }
        let (notation, plain) = self
            .must_propose(&headline, &obligations, proposals.len())
            .unwrap_or_else(|| {
                let are_all_reported = obligations.len() == proposals.len();
                let verb = if are_all_reported {
                    "re-proposes"
                } else {
                    "proposes"
                };
                (
                    self.proposes_in_notation(&headline, verb, &proposals),
                    self.proposes_in_words(promises, &proposals),
                )
            });
        Description {
            notation,
            plain,
            summary: format!("{id} is active"),
        }
    }

    fn proposes_in_notation(
        self,
        headline: &str,
        verb: &str,
        proposals: &[(Slot, CommandId)],
    ) -> String {
        let id = self.id;
        if proposals.is_empty() {
            return format!("{headline} {id} is active.");
        }
        let proposals = self.phrases.proposals(proposals);
        fit_line(
            format!("{headline} {id} is active and {verb} {proposals}."),
            format!("{headline} {id} {verb} {proposals}."),
        )
    }

    fn proposes_in_words(self, promises: usize, proposals: &[(Slot, CommandId)]) -> String {
        let leads = format!(
            "{} leads with {}",
            self.id,
            spell_count(promises, "promise")
        );
        if proposals.is_empty() {
            return format!("{leads}.");
        }
        let proposals = self.phrases.proposals(proposals);
        fit_line(
            format!(
                "{leads} and asks {} to accept {proposals}.",
                self.acceptors()
            ),
            format!("{leads} and asks for {proposals}."),
        )
    }

    /// Returns both wordings if phase 1 forces a command on the leader that it did not have.
    fn must_propose(
        self,
        headline: &str,
        obligations: &[Obligation],
        total: usize,
    ) -> Option<(String, String)> {
        let Self { phrases, id, .. } = self;
        let forced: Vec<&Obligation> = obligations
            .iter()
            .filter(|obligation| obligation.own != Some(obligation.accepted.command))
            .collect();
        let commands = match forced[..] {
            [] => return None,
            [only] => return Some(self.must_propose_one(headline, *only)),
            _ => phrases.commands(
                obligations
                    .iter()
                    .map(|obligation| obligation.accepted.command),
            ),
        };
        let notation = format!("{headline} {id} must re-propose {commands}.");
        let plain = format!("{id} leads and must ask for {commands} again.");
        if total == obligations.len() {
            return Some((notation, plain));
        }
        let others = total.saturating_sub(obligations.len());
        let plain_with_others = format!("{plain} It adds {} of its own.", spell_number(others));
        Some((notation, fit_line(plain_with_others, plain)))
    }

    fn must_propose_one(self, headline: &str, obligation: Obligation) -> (String, String) {
        let Self { phrases, id, .. } = self;
        let PValue {
            slot,
            ballot,
            command,
        } = obligation.accepted;
        let name = phrases.command(command);
        let rival_vote = self.outranked_vote(obligation.accepted);
        let (instead, comma) = match obligation.own {
            Some(own) => (format!(", not {}", phrases.command(own)), ","),
            None => (String::new(), ""),
        };

        let short = format!("{headline} {id} must propose {name} for slot {slot}.");
        let notation = match rival_vote {
            Some(lower) => format!(
                "Ballot {} is adopted. {id} must propose {name} for slot {slot}: {ballot} > {}.",
                self.after.ballot_num, lower.ballot
            ),
            None => format!("{headline} {id} must propose {name}{instead}{comma} for slot {slot}."),
        };

        let for_slot = phrases.for_slot(slot);
        let must = format!("{id} leads, but must ask for {name}{for_slot}{instead}");
        let reason = match rival_vote {
            _ if !phrases.shows_ballots() => format!("{name} was accepted before"),
            Some(lower) => format!("ballot {ballot} is higher than {}", lower.ballot),
            None => format!("{name} was accepted in {ballot}"),
        };
        (
            fit_line(notation, short),
            fit_line(format!("{must}: {reason}."), format!("{must}.")),
        )
    }

    /// Returns the highest reported vote for another command in the slot of `winner`.
    fn outranked_vote(self, winner: PValue) -> Option<PValue> {
        let collected = self.before.scouts.get(&self.before.ballot_num);
        let collected = collected.map(|scout| &scout.pvalues);
        let received = match self.message() {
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

    fn counts_vote(self, pvalue: PValue, from: AcceptorId, tally: Tally) -> Description {
        let Self {
            phrases, step, id, ..
        } = self;
        if !tally.is_new {
            return self.already_counted(from, "vote");
        }
        let (counted, has) = self.counted(tally, step.after.history().voters(&pvalue));
        let missing = usize::from(tally.still_needed);
        let needed = counted + missing;
        let slot = pvalue.slot;
        let name = phrases.command(pvalue.command);
        let triple = phrases.pvalue(pvalue);
        let votes = spell_count(counted, "vote");
        if missing > 0 {
            let (proposal, more) = (self.commanded(pvalue), spell_number(missing));
            return Description {
                notation: format!("{id} {has} {counted} of {needed} votes needed for {triple}."),
                plain: format!("{id} {has} {votes} for {proposal} and needs {more} more."),
                summary: fit_summary(
                    format!("{id} {has} {counted} of {needed} votes for {name}"),
                    format!("{id} {has} {counted} of {needed} votes"),
                ),
            };
        }
        let count = pluralize(counted, "vote", "votes");
        let replicas = phrases.processes(step.after.world.cluster().replicas(), "the replicas");
        Description {
            notation: format!(
                "{id} {has} {count} for {triple} and sends decision({slot}, {name})."
            ),
            plain: format!("{id} {has} {votes} and tells {replicas} that slot {slot} is {name}."),
            summary: format!("{id} decides {name} for slot {slot}"),
        }
    }

    /// Returns `Bob for slot 2`, with the ballot if the leader has since moved to another one.
    fn commanded(self, pvalue: PValue) -> String {
        let proposal = self.phrases.proposal(pvalue.slot, pvalue.command);
        if pvalue.ballot == self.before.ballot_num {
            return proposal;
        }
        proposal + &self.phrases.in_ballot(pvalue.ballot)
    }

    fn sees_lower_ballot(self, pvalue: PValue, from: AcceptorId, exits: bool) -> Description {
        let id = self.id;
        let notation = format!("{from} had not adopted {}", pvalue.ballot);
        let plain = format!("{from} had not promised yet");
        if !exits {
            return Description {
                notation: format!("{id} ignores the p2b: {notation}."),
                plain: format!("{id} ignores the refusal: {plain}."),
                summary: format!("{id} ignores a rejection"),
            };
        }
        self.abandons(pvalue, &notation, &plain)
    }

    fn commander_exits(self, pvalue: PValue, from: AcceptorId, by: Ballot) -> Description {
        let has_promised = self.phrases.has_promised(by, pvalue.ballot);
        self.abandons(
            pvalue,
            &format!("{from} has adopted {by}"),
            &format!("{from} {has_promised}"),
        )
    }

    fn abandons(self, pvalue: PValue, notation_reason: &str, plain_reason: &str) -> Description {
        let Self { phrases, id, .. } = self;
        let triple = phrases.pvalue(pvalue);
        let proposal = phrases.proposal(pvalue.slot, pvalue.command);
        Description {
            notation: format!("{id} ends its commander for {triple}: {notation_reason}."),
            plain: fit_line(
                format!(
                    "{id} gives up on {}: {plain_reason}.",
                    self.commanded(pvalue)
                ),
                format!("{id} gives up on {proposal}: {plain_reason}."),
            ),
            summary: format!("{id} abandons {triple}"),
        }
    }

    fn scout_exits(self, ballot: Ballot, from: AcceptorId, by: Ballot) -> Description {
        let id = self.id;
        let has_promised = self.phrases.has_promised(by, ballot);
        Description {
            notation: format!("{id} ends its scout for {ballot}: {from} has adopted {by}."),
            plain: format!("{id} abandons an election: {from} {has_promised}."),
            summary: format!("{id} abandons {ballot}"),
        }
    }

    fn is_preempted(self, by: Ballot) -> Description {
        let Self {
            phrases, step, id, ..
        } = self;
        let stops = if self.before.active {
            "stops leading"
        } else if self.before.preempted_by.is_none() {
            "loses its election"
        } else {
            "hears of a newer election"
        };
        let witness = match step.action.message() {
            Some(reply) if reply.from != reply.to => reply.from.to_string(),
            _ => "an acceptor".to_owned(),
        };
        let has_promised = phrases.has_promised(by, self.before.ballot_num);
        let description = Description {
            notation: format!("{id} is preempted by {by}."),
            plain: format!("{id} {stops}: {witness} {has_promised}."),
            summary: format!("{id} is preempted by {by}"),
        };
        match step.started_election() {
            Some(ballot) if !phrases.view.hidden_messages.contains(&MessageKind::P1a) => {
                description.and(
                    &format!("It starts an election with ballot {ballot}."),
                    "It runs again.",
                )
            }
            _ => description,
        }
    }

    fn is_monitoring(self, ballot: Ballot) -> bool {
        let context = self.step.before.world.context();
        self.before.monitored_ballots(context).contains(&ballot)
    }

    /// Describes the failure detector's pings and pongs (paper, section 3).
    fn monitors_rival(self, branch: HandlerBranch) -> Description {
        let id = self.id;
        match branch {
            HandlerBranch::PingSent { .. } => {
                let rival = monitored_leaders(&self.step.before.world, id);
                Description {
                    notation: format!("{id} pings {rival}."),
                    plain: format!("{id} checks on {rival}: \"are you still there?\""),
                    summary: format!("{id} pings {rival}"),
                }
            }
            HandlerBranch::PingIgnored { .. } => Description {
                notation: format!("{id} ignores the ping: it is neither active nor scouting."),
                plain: format!("{id} doesn't answer: it isn't trying to lead."),
                summary: format!("{id} ignores a ping"),
            },
            HandlerBranch::PingAnswered { .. } => Description {
                notation: format!("{id} answers the ping with a pong."),
                plain: format!("{id} answers that it is still there."),
                summary: format!("{id} answers a ping"),
            },
            HandlerBranch::PongReceived { ballot, .. } if self.is_monitoring(ballot) => {
                let rival = ballot.leader;
                Description {
                    notation: format!("{id} receives a pong from {rival} and keeps waiting."),
                    plain: format!("{id} hears that {rival} is still there and keeps waiting."),
                    summary: format!("{id} gets a pong from {rival}"),
                }
            }
            HandlerBranch::PongReceived { ballot, .. } => {
                self.ignores_reply(&format!("it is not waiting on ballot {ballot}"))
            }
            _ => Description::ignored(id),
        }
    }
}
