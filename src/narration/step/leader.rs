//! Narration of a leader's steps, including those of its scouts and commanders.

mod adoption;

use std::collections::BTreeSet;

use crate::narration::phrases::{
    Phrases, ReportedVotes, count_more, monitored_leaders, spell_count, spell_number,
};
use crate::protocol::{
    AcceptorId, Ballot, CommandId, HandlerBranch, Leader, LeaderId, Message, MessageKind, PValue,
    ProcessId, Slot, Tally,
};
use crate::sim::format::pluralize;
use crate::sim::{AcceptorSet, Action, Step, World};

use super::{Description, because, fit_line, fit_summary};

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
            } => self.abandons(pvalue, &self.has_moved_on(from, by, pvalue.ballot)),
            HandlerBranch::P2bLower {
                pvalue,
                from,
                exits,
                ..
            } => self.sees_lower_ballot(pvalue, from, exits),
            HandlerBranch::P1bWithoutScout { ballot, .. } => {
                self.ignores_reply(&format!("its scout for ballot {ballot} has exited"))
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
            text: self.phrases.worded(
                because(&format!("{id} ignores the {kind}"), reason),
                format!("{id} ignores the answer because it no longer needs it."),
            ),
            summary: format!("{id} ignores a stale {kind}"),
        }
    }

    fn starts_election(self, ballot: Ballot) -> Description {
        let Self { phrases, id, .. } = self;
        if let Action::Timeout(_) = self.step.action {
            let rival = monitored_leaders(&self.step.before.world, id);
            let with_ballot = phrases.with_ballot(ballot);
            let starts = format!("starts an election with ballot {ballot}");
            return Description {
                text: phrases.worded(
                    fit_line([
                        format!("{id} times out waiting for {rival} and {starts}."),
                        format!("{id} times out and {starts}."),
                    ]),
                    format!("{id} gives up on {rival} and starts an election{with_ballot}."),
                ),
                summary: format!("{id} times out and tries {ballot}"),
            };
        }
        let request = if phrases.shows_ballots() {
            format!("to promise ballot {ballot}")
        } else {
            "for a promise".to_owned()
        };
        Description {
            text: phrases.worded(
                format!(
                    "{id} starts an election by sending p1a({ballot}) to {}.",
                    self.all_acceptors()
                ),
                format!(
                    "{id} starts an election and asks {} {request}.",
                    self.acceptors()
                ),
            ),
            summary: format!("{id} starts an election with {ballot}"),
        }
    }

    fn takes_proposal(self, slot: Slot, command: CommandId) -> Description {
        let Self { phrases, id, .. } = self;
        let name = phrases.command(command);
        let proposal = phrases.proposal(slot, command);
        if !self.before.active {
            return Description {
text: phrases.worded(format!(
                    "{id} is passive, so it just records the proposal of {name} for slot {slot}."
                ), format!("{id} isn't leading yet, so it just makes a note of {proposal}.")),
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
            text: phrases.worded(
                format!(
                    "{id} starts phase 2 by sending p2a({pvalue}) to {}.",
                    self.all_acceptors()
                ),
                format!("{id} asks {} to accept {proposal}.", self.acceptors()),
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }

    fn keeps_proposal(self, slot: Slot, command: CommandId, kept: CommandId) -> Description {
        let id = self.id;
        let [name, kept_name] = [command, kept].map(|command| self.phrases.command(command));
        let sentence = if command == kept {
            format!("{id} already has {name} for slot {slot}.")
        } else {
            format!("{id} ignores {name} because it already has {kept_name} for slot {slot}.")
        };
        Description {
            text: sentence,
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
            text: sentence,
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
        let promises = spell_count(counted, "promise");
        if missing == 0 {
            // Only with stepped local delivery: the leader has yet to hear from its scout.
            return Description {
                text: phrases.worded(
                    format!("{id} {has} {promises}, so its scout sends adopted({ballot})."),
                    format!("{id} {has} {promises}, which is enough."),
                ),
                summary: format!("{id} {has} enough promises"),
            };
        }
        let more = spell_number(missing);
        let progress = format!("{id} {has} {promises} and needs {more} more.");
        let summary = format!("{id} needs {}", count_more(missing, "promise"));
        let reported = self
            .message()
            .map_or(ReportedVotes::None, ReportedVotes::in_message);
        let (Some(pvalues), Some(votes)) = (reported.notation(phrases), reported.plain(phrases))
        else {
            return Description {
                text: phrases.worded(
                    format!("{id} {has} {promises} for ballot {ballot} and needs {more} more."),
                    progress,
                ),
                summary,
            };
        };
        let count = pluralize(reported.count(), "pvalue", "pvalues");
        let with_report = |report| format!("{progress} {from} reports {report}.");
        Description {
            text: phrases.worded(
                fit_line([pvalues, count].map(with_report)),
                with_report(votes),
            ),
            summary,
        }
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
        let slot = pvalue.slot;
        let name = phrases.command(pvalue.command);
        let triple = phrases.pvalue(pvalue);
        let votes = spell_count(counted, "vote");
        if missing > 0 {
            let (proposal, more) = (self.commanded(pvalue), spell_number(missing));
            let needs = format!("{id} needs {}", count_more(missing, "vote"));
            return Description {
                text: phrases.worded(
                    format!("{id} {has} {votes} for {triple} and needs {more} more."),
                    format!("{id} {has} {votes} for {proposal} and needs {more} more."),
                ),
                summary: fit_summary([format!("{needs} for {name}"), needs]),
            };
        }
        let replicas = phrases.processes(step.after.world.cluster().replicas(), "the replicas");
        Description {
            text: phrases.worded(
                format!("{id} {has} {votes} for {triple} and sends decision({slot}, {name})."),
                format!("{id} {has} {votes} and tells {replicas} that {name} gets slot {slot}."),
            ),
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
        let cause = self.phrases.worded(
            format!("{from} had not adopted ballot {}", pvalue.ballot),
            format!("{from} had not promised yet"),
        );
        if exits {
            return self.abandons(pvalue, &cause);
        }
        let reply = self.phrases.worded("p2b", "refusal");
        Description {
            text: format!("{id} ignores the {reply} because {cause}."),
            summary: format!("{id} ignores a rejection"),
        }
    }

    /// Returns the reason why `acceptor`, which is at ballot `by`, rejects `ballot`.
    fn has_moved_on(self, acceptor: AcceptorId, by: Ballot, ballot: Ballot) -> String {
        self.phrases.worded(
            format!("{acceptor} has adopted {by}"),
            format!("{acceptor} {}", self.phrases.has_promised(by, ballot)),
        )
    }

    fn abandons(self, pvalue: PValue, cause: &str) -> Description {
        let Self { phrases, id, .. } = self;
        let triple = phrases.pvalue(pvalue);
        let proposals = [
            self.commanded(pvalue),
            phrases.proposal(pvalue.slot, pvalue.command),
        ];
        let gives_up = |proposal| because(&format!("{id} gives up on {proposal}"), cause);
        Description {
            text: phrases.worded(
                because(&format!("{id} stops its commander for {triple}"), cause),
                fit_line(proposals.map(gives_up)),
            ),
            summary: format!("{id} abandons {triple}"),
        }
    }

    fn scout_exits(self, ballot: Ballot, from: AcceptorId, by: Ballot) -> Description {
        let id = self.id;
        let effect = self.phrases.worded(
            format!("{id} stops its scout for ballot {ballot}"),
            format!("{id} abandons an election"),
        );
        Description {
            text: because(&effect, &self.has_moved_on(from, by, ballot)),
            summary: format!("{id} abandons ballot {ballot}"),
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
        let effect = format!("{id} {stops}");
        let description = Description {
            text: phrases.worded(
                format!("{id} is preempted by ballot {by}."),
                because(&effect, &format!("{witness} {has_promised}")),
            ),
            summary: format!("{id} is preempted by ballot {by}"),
        };
        match step.started_election() {
            Some(ballot) if !phrases.view.hidden_messages.contains(&MessageKind::P1a) => {
                let in_notation = format!("It starts an election with ballot {ballot}.");
                description.and(phrases.worded(&in_notation, "It runs again."))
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
                    text: self.phrases.worded(
                        format!("{id} pings {rival}."),
                        format!("{id} checks on {rival}: \"are you still there?\""),
                    ),
                    summary: format!("{id} pings {rival}"),
                }
            }
            HandlerBranch::PingIgnored { .. } => Description {
                text: self.phrases.worded(
                    format!("{id} ignores the ping because it is neither active nor scouting."),
                    format!("{id} doesn't answer because it isn't trying to lead."),
                ),
                summary: format!("{id} ignores a ping"),
            },
            HandlerBranch::PingAnswered { .. } => Description {
                text: self.phrases.worded(
                    format!("{id} answers the ping with a pong."),
                    format!("{id} answers that it is still there."),
                ),
                summary: format!("{id} answers a ping"),
            },
            HandlerBranch::PongReceived { ballot, .. } if self.is_monitoring(ballot) => {
                let rival = ballot.leader;
                Description {
                    text: self.phrases.worded(
                        format!("{id} receives a pong from {rival} and keeps waiting."),
                        format!("{id} hears that {rival} is still there and keeps waiting."),
                    ),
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
