//! Narration of a leader's steps, including those of its scouts and commanders.

mod adoption;

use std::collections::BTreeSet;

use crate::narration::phrases::{
    PhraseFormatter, ReportedVotesSummary, format_n_more, monitored_leader_names,
    spell_count_with_noun, spell_number,
};
use crate::protocol::{
    AcceptorId, Ballot, CommandId, CommanderBranch, HandlerBranch, Leader, LeaderBranch, LeaderId,
    Message, MessageKind, PValue, ProcessId, QuorumProgress, ScoutBranch, Slot,
};
use crate::sim::format::format_count;
use crate::sim::{AcceptorSet, Action, Step, World};

use super::{
    StepDescription, first_fitting_narration, first_fitting_summary, join_effect_and_cause,
};

pub(super) fn describe_leader_step(
    phrases: PhraseFormatter<'_>,
    step: &Step,
    id: LeaderId,
) -> StepDescription {
    let leader = LeaderStepNarrator {
        phrases,
        step,
        id,
        before: leader_state_in(&step.before.world, id),
        after: leader_state_in(&step.after.world, id),
    };
    // A scout's or commander's reply can change the leader in the same step. That comes first.
    for branch in step.handler_branches() {
        match *branch {
            HandlerBranch::Leader(LeaderBranch::Adopted { ballot }) => {
                return leader.describe_becoming_active(ballot);
            }
            HandlerBranch::Leader(LeaderBranch::Preempted { by: Some(by), .. })
                if leader.preemption_changed_state() =>
            {
                return leader.describe_preemption(by);
            }
            _ => {}
        }
    }
    match step.handler_branches().next() {
        Some(branch) => leader.describe_handler_branch(*branch),
        None => StepDescription::for_ignored_message(id),
    }
}

fn leader_state_in(world: &World, id: LeaderId) -> &Leader {
    let process = world.leader(id);
    &process.expect("the leader that took the step exists").state
}

#[derive(Clone, Copy)]
struct LeaderStepNarrator<'a> {
    phrases: PhraseFormatter<'a>,
    step: &'a Step,
    id: LeaderId,
    before: &'a Leader,
    after: &'a Leader,
}

impl<'a> LeaderStepNarrator<'a> {
    fn describe_handler_branch(self, branch: HandlerBranch) -> StepDescription {
        match branch {
            HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot }) => {
                self.describe_election_start(ballot)
            }
            HandlerBranch::Leader(LeaderBranch::ProposeNew { slot, command, .. }) => {
                self.describe_new_proposal(slot, command)
            }
            HandlerBranch::Leader(LeaderBranch::ProposeSlotTaken {
                slot,
                command,
                kept,
            }) => self.describe_slot_already_taken(slot, command, kept),
            HandlerBranch::Scout(ScoutBranch::P1bCounted { ballot, .. })
            | HandlerBranch::Scout(ScoutBranch::P1bPreempted { ballot, .. })
                if ballot != self.before.ballot_num =>
            {
                self.describe_ignored_reply(&format!("it has moved on from ballot {ballot}"))
            }
            HandlerBranch::Scout(ScoutBranch::P1bCounted {
                ballot,
                from,
                count,
                ..
            }) => self.describe_counted_promise(ballot, from, count),
            HandlerBranch::Commander(CommanderBranch::P2bCounted {
                pvalue,
                from,
                count,
                ..
            }) => self.describe_counted_vote(pvalue, from, count),
            HandlerBranch::Scout(ScoutBranch::P1bPreempted {
                ballot,
                from,
                by: Some(by),
            }) => self.describe_scout_exit(ballot, from, by),
            HandlerBranch::Commander(CommanderBranch::P2bPreempted {
                pvalue,
                from,
                by: Some(by),
            }) => self.describe_commander_exit(
                pvalue,
                &self.higher_ballot_clause(from, by, pvalue.ballot),
            ),
            HandlerBranch::Commander(CommanderBranch::P2bLower {
                pvalue,
                from,
                exits,
                ..
            }) => self.describe_lower_ballot_p2b(pvalue, from, exits),
            HandlerBranch::Scout(ScoutBranch::P1bWithoutScout { ballot }) => {
                self.describe_ignored_reply(&format!("its scout for ballot {ballot} has exited"))
            }
            HandlerBranch::Commander(CommanderBranch::P2bWithoutCommander { pvalue }) => {
                let triple = self.phrases.pvalue_notation(pvalue);
                self.describe_ignored_reply(&format!("its commander for {triple} has exited"))
            }
            HandlerBranch::Leader(LeaderBranch::AdoptedStale { ballot_num, .. })
            | HandlerBranch::Leader(LeaderBranch::PreemptedStale { ballot_num, .. }) => {
                self.describe_ignored_reply(&format!("its ballot_num is {ballot_num}"))
            }
            HandlerBranch::Leader(LeaderBranch::Preempted { .. }) => {
                self.describe_ignored_reply("it is already preempted")
            }
            _ => self.describe_ping_or_pong(branch),
        }
    }

    fn delivered_message(self) -> Option<&'a Message> {
        self.step
            .action
            .envelope()
            .map(|envelope| &envelope.message)
    }

    /// Returns `false` if a preemption tells the leader nothing new.
    fn preemption_changed_state(self) -> bool {
        self.before.active != self.after.active
            || self.before.preempted_by != self.after.preempted_by
            || self.before.ballot_num != self.after.ballot_num
    }

    /// Names the acceptors to which the leader sends a message in this step.
    fn recipient_acceptor_names(self) -> String {
        let recipients = self.step.sent_messages().map(|envelope| envelope.to);
        let acceptors = recipients.filter(|to| matches!(to, ProcessId::Acceptor(_)));
        let acceptors: BTreeSet<ProcessId> = acceptors.collect();
        self.phrases.process_list(acceptors, "the acceptors")
    }

    /// Returns `all acceptors`, or names them if the cluster also has others.
    fn all_acceptors_phrase(self) -> String {
        if self.step.after.world.cluster().is_reconfigurable() {
            return self.recipient_acceptor_names();
        }
        "all acceptors".to_owned()
    }

    fn describe_ignored_reply(self, reason: &str) -> StepDescription {
        let id = self.id;
        let kind = self
            .delivered_message()
            .map_or("reply", |reply| reply.kind().name());
        StepDescription {
            text: self.phrases.notation_or_words(
                join_effect_and_cause(&format!("{id} ignores the {kind}"), reason),
                format!("{id} ignores the answer because it no longer needs it."),
            ),
            summary: format!("{id} ignores a stale {kind}"),
        }
    }

    fn describe_election_start(self, ballot: Ballot) -> StepDescription {
        let Self { phrases, id, .. } = self;
        if let Action::Timeout(_) = self.step.action {
            let rival = monitored_leader_names(&self.step.before.world, id);
            let with_ballot = phrases.with_ballot_suffix(ballot);
            let starts = format!("starts an election with ballot {ballot}");
            return StepDescription {
                text: phrases.notation_or_words(
                    first_fitting_narration([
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
        StepDescription {
            text: phrases.notation_or_words(
                format!(
                    "{id} starts an election by sending p1a({ballot}) to {}.",
                    self.all_acceptors_phrase()
                ),
                format!(
                    "{id} starts an election and asks {} {request}.",
                    self.recipient_acceptor_names()
                ),
            ),
            summary: format!("{id} starts an election with {ballot}"),
        }
    }

    fn describe_new_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let Self { phrases, id, .. } = self;
        let name = phrases.command_name(command);
        let proposal = phrases.proposal_phrase(slot, command);
        if !self.before.active {
            let in_notation = format!(
                "{id} is passive, so it just records the proposal of {name} for slot {slot}."
            );
            let in_words =
                format!("{id} isn't leading yet, so it just makes a note of {proposal}.");
            return StepDescription {
                text: phrases.notation_or_words(in_notation, in_words),
                summary: format!("{id} records {name} for slot {slot}"),
            };
        }
        let ballot = self.after.ballot_num;
        let pvalue = phrases.pvalue_notation(PValue {
            slot,
            ballot,
            command,
        });
        StepDescription {
            text: phrases.notation_or_words(
                format!(
                    "{id} starts phase 2 by sending p2a({pvalue}) to {}.",
                    self.all_acceptors_phrase()
                ),
                format!(
                    "{id} asks {} to accept {proposal}.",
                    self.recipient_acceptor_names()
                ),
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
    }

    fn describe_slot_already_taken(
        self,
        slot: Slot,
        command: CommandId,
        kept: CommandId,
    ) -> StepDescription {
        let id = self.id;
        let [name, kept_name] = [command, kept].map(|command| self.phrases.command_name(command));
        let sentence = if command == kept {
            format!("{id} already has {name} for slot {slot}.")
        } else {
            format!("{id} ignores {name} because it already has {kept_name} for slot {slot}.")
        };
        StepDescription {
            text: sentence,
            summary: format!("{id} keeps {kept_name} for slot {slot}"),
        }
    }

    /// Returns the number of replies counted so far, and the verb for it: a bug can make a leader
    /// count more than the acceptors in `actual` have given.
    fn reply_count_and_verb(
        self,
        tally: QuorumProgress,
        actual: AcceptorSet,
    ) -> (usize, &'static str) {
        let acceptors = usize::from(self.step.after.world.cluster().acceptors);
        let counted = acceptors.saturating_sub(tally.waitfor_len.into());
        let verb = if counted > actual.count() {
            "counts"
        } else {
            "has"
        };
        (counted, verb)
    }

    fn describe_duplicate_reply(self, from: AcceptorId, noun: &str) -> StepDescription {
        let id = self.id;
        let sentence = format!("{id} has already counted this {noun} from {from}.");
        StepDescription {
            text: sentence,
            summary: format!("{id} has already counted {from}"),
        }
    }

    fn describe_counted_promise(
        self,
        ballot: Ballot,
        from: AcceptorId,
        tally: QuorumProgress,
    ) -> StepDescription {
        let Self { phrases, id, .. } = self;
        if !tally.is_new {
            return self.describe_duplicate_reply(from, "promise");
        }
        let (counted, has) = self.reply_count_and_verb(
            tally,
            self.step.after.history().acceptors_that_promised(ballot),
        );
        let missing = usize::from(tally.still_needed);
        let promises = spell_count_with_noun(counted, "promise");
        if missing == 0 {
            // Only with stepped local delivery: the leader has yet to hear from its scout.
            return StepDescription {
                text: phrases.notation_or_words(
                    format!("{id} {has} {promises}, so its scout sends adopted({ballot})."),
                    format!("{id} {has} {promises}, which is enough."),
                ),
                summary: format!("{id} {has} enough promises"),
            };
        }
        let more = spell_number(missing);
        let progress = format!("{id} {has} {promises} and needs {more} more.");
        let summary = format!("{id} needs {}", format_n_more(missing, "promise"));
        let reported = self
            .delivered_message()
            .map_or(ReportedVotesSummary::None, ReportedVotesSummary::from_p1b);
        let (Some(pvalues), Some(votes)) = (
            reported.format_notation(phrases),
            reported.format_plain_english(phrases),
        ) else {
            return StepDescription {
                text: phrases.notation_or_words(
                    format!("{id} {has} {promises} for ballot {ballot} and needs {more} more."),
                    progress,
                ),
                summary,
            };
        };
        let count = format_count(reported.count(), "pvalue", "pvalues");
        let with_report = |report| format!("{progress} {from} reports {report}.");
        StepDescription {
            text: phrases.notation_or_words(
                first_fitting_narration([pvalues, count].map(with_report)),
                with_report(votes),
            ),
            summary,
        }
    }

    fn describe_counted_vote(
        self,
        pvalue: PValue,
        from: AcceptorId,
        tally: QuorumProgress,
    ) -> StepDescription {
        let Self {
            phrases, step, id, ..
        } = self;
        if !tally.is_new {
            return self.describe_duplicate_reply(from, "vote");
        }
        let (counted, has) = self.reply_count_and_verb(tally, step.after.history().voters(&pvalue));
        let missing = usize::from(tally.still_needed);
        let slot = pvalue.slot;
        let name = phrases.command_name(pvalue.command);
        let triple = phrases.pvalue_notation(pvalue);
        let votes = spell_count_with_noun(counted, "vote");
        if missing > 0 {
            let (proposal, more) = (
                self.commander_proposal_phrase(pvalue),
                spell_number(missing),
            );
            let needs = format!("{id} needs {}", format_n_more(missing, "vote"));
            return StepDescription {
                text: phrases.notation_or_words(
                    format!("{id} {has} {votes} for {triple} and needs {more} more."),
                    format!("{id} {has} {votes} for {proposal} and needs {more} more."),
                ),
                summary: first_fitting_summary([format!("{needs} for {name}"), needs]),
            };
        }
        let replicas = phrases.process_list(step.after.world.cluster().replicas(), "the replicas");
        StepDescription {
            text: phrases.notation_or_words(
                format!("{id} {has} {votes} for {triple} and sends decision({slot}, {name})."),
                format!("{id} {has} {votes} and tells {replicas} that {name} gets slot {slot}."),
            ),
            summary: format!("{id} decides {name} for slot {slot}"),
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

    fn describe_lower_ballot_p2b(
        self,
        pvalue: PValue,
        from: AcceptorId,
        exits: bool,
    ) -> StepDescription {
        let id = self.id;
        let cause = self.phrases.notation_or_words(
            format!("{from} had not adopted ballot {}", pvalue.ballot),
            format!("{from} had not promised yet"),
        );
        if exits {
            return self.describe_commander_exit(pvalue, &cause);
        }
        let reply = self.phrases.notation_or_words("p2b", "refusal");
        StepDescription {
            text: format!("{id} ignores the {reply} because {cause}."),
            summary: format!("{id} ignores a rejection"),
        }
    }

    /// Returns the reason why `acceptor`, which is at ballot `by`, rejects `ballot`.
    fn higher_ballot_clause(self, acceptor: AcceptorId, by: Ballot, ballot: Ballot) -> String {
        self.phrases.notation_or_words(
            format!("{acceptor} has adopted {by}"),
            format!(
                "{acceptor} {}",
                self.phrases.has_promised_clause(by, ballot)
            ),
        )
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

    fn describe_scout_exit(self, ballot: Ballot, from: AcceptorId, by: Ballot) -> StepDescription {
        let id = self.id;
        let effect = self.phrases.notation_or_words(
            format!("{id} stops its scout for ballot {ballot}"),
            format!("{id} abandons an election"),
        );
        StepDescription {
            text: join_effect_and_cause(&effect, &self.higher_ballot_clause(from, by, ballot)),
            summary: format!("{id} abandons ballot {ballot}"),
        }
    }

    fn describe_preemption(self, by: Ballot) -> StepDescription {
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
        let witness = match step.action.envelope() {
            Some(reply) if reply.from != reply.to => reply.from.to_string(),
            _ => "an acceptor".to_owned(),
        };
        let has_promised = phrases.has_promised_clause(by, self.before.ballot_num);
        let effect = format!("{id} {stops}");
        let description = StepDescription {
            text: phrases.notation_or_words(
                format!("{id} is preempted by ballot {by}."),
                join_effect_and_cause(&effect, &format!("{witness} {has_promised}")),
            ),
            summary: format!("{id} is preempted by ballot {by}"),
        };
        match step.started_election_ballot() {
            Some(ballot) if !phrases.view.hidden_messages.contains(&MessageKind::P1a) => {
                let in_notation = format!("It starts an election with ballot {ballot}.");
                description.with_sentence(
                    phrases.notation_or_words(&in_notation, "It starts another election."),
                )
            }
            _ => description,
        }
    }

    fn is_monitoring_ballot(self, ballot: Ballot) -> bool {
        let context = self.step.before.world.context();
        self.before.monitored_ballots(context).contains(&ballot)
    }

    /// Describes the failure detector's pings and pongs (paper, section 3).
    fn describe_ping_or_pong(self, branch: HandlerBranch) -> StepDescription {
        let id = self.id;
        match branch {
            HandlerBranch::Leader(LeaderBranch::PingSent { .. }) => {
                let rival = monitored_leader_names(&self.step.before.world, id);
                StepDescription {
                    text: self.phrases.notation_or_words(
                        format!("{id} pings {rival}."),
                        format!("{id} checks on {rival}: \"are you still there?\""),
                    ),
                    summary: format!("{id} pings {rival}"),
                }
            }
            HandlerBranch::Leader(LeaderBranch::PingIgnored) => StepDescription {
                text: self.phrases.notation_or_words(
                    format!("{id} ignores the ping because it is neither active nor scouting."),
                    format!("{id} doesn't answer because it isn't trying to lead."),
                ),
                summary: format!("{id} ignores a ping"),
            },
            HandlerBranch::Leader(LeaderBranch::PingAnswered) => StepDescription {
                text: self.phrases.notation_or_words(
                    format!("{id} answers the ping with a pong."),
                    format!("{id} answers that it is still there."),
                ),
                summary: format!("{id} answers a ping"),
            },
            HandlerBranch::Leader(LeaderBranch::PongReceived { ballot, .. })
                if self.is_monitoring_ballot(ballot) =>
            {
                let rival = ballot.leader;
                StepDescription {
                    text: self.phrases.notation_or_words(
                        format!("{id} receives a pong from {rival} and keeps waiting."),
                        format!("{id} hears that {rival} is still there and keeps waiting."),
                    ),
                    summary: format!("{id} gets a pong from {rival}"),
                }
            }
            HandlerBranch::Leader(LeaderBranch::PongReceived { ballot, .. }) => {
                self.describe_ignored_reply(&format!("it is not waiting on ballot {ballot}"))
            }
            _ => StepDescription::for_ignored_message(id),
        }
    }
}
