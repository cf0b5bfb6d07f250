//! A leader's steps as sentences (Figure 7 of the paper).
//!
//! One step can run several branches of the handlers: the last `p1b` ends the scout, activates the
//! leader and starts commanders. The branch with the highest [`NarrationPrecedence`] describes the
//! step.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::engine::narration::ViewOptions;
use crate::engine::narration::description::{
    StepDescription, describe_reply_to_learn, first_fitting_narration, join_effect_and_cause,
};
use crate::engine::narration::phrases::{monitored_leader_names, spell_count_with_noun};
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommanderBranch, Configuration, HandlerBranch,
    Leader, LeaderBranch, LeaderId, Message, MessageKind, PValue, Phase, ProcessId,
    ProtocolContext, QuorumTally, ScoutBranch, Slot,
};
use crate::engine::sim::{Action, Step};

pub(crate) fn describe_leader_step(
    view: &ViewOptions,
    step: &Step,
    id: LeaderId,
) -> StepDescription {
    let narrator =
        LeaderStepNarrator { view, step, id, before: step.before.world.leader_state(id) };
    let description = main_branch(step, narrator.before).and_then(|branch| match branch {
        HandlerBranch::Leader(branch) => narrator.describe_leader_branch(branch),
        HandlerBranch::Scout(branch) => narrator.describe_scout_branch(branch),
        HandlerBranch::Commander(branch) => narrator.describe_commander_branch(branch),
        HandlerBranch::Client(_)
        | HandlerBranch::Replica(_)
        | HandlerBranch::Acceptor(_)
        | HandlerBranch::GarbageCollection(_) => None,
    });
    description.unwrap_or_else(|| StepDescription::for_ignored_message(id))
}

#[derive(Clone, Copy)]
pub(super) struct LeaderStepNarrator<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) step: &'a Step,
    pub(super) id: LeaderId,
    pub(super) before: &'a Leader,
}

impl<'a> LeaderStepNarrator<'a> {
    /// Describes the step that took `branch`. Returns `None` for `Pmax`, which is described as part
    /// of `Adopted`.
    fn describe_leader_branch(self, branch: LeaderBranch) -> Option<StepDescription> {
        let is_timeout = matches!(self.step.action, Action::Timeout(_));
        Some(match branch {
            LeaderBranch::SpawnScout { ballot } if is_timeout => self.describe_timeout(ballot),
            LeaderBranch::SpawnScout { ballot } => self.describe_election_start(ballot),
            LeaderBranch::Adopted { ballot } => self.describe_becoming_active(ballot),
            LeaderBranch::Pmax { .. } => return None,
            LeaderBranch::Preempted { by } => self.describe_preemption(by),
            LeaderBranch::AdoptedTwice { configuration } => self
                .describe_ignored_reply(&format!("{configuration} has already adopted its ballot")),
            LeaderBranch::AdoptedAfterSteppingDown => {
                self.describe_ignored_reply("it has been preempted since it became active")
            }
            LeaderBranch::AdoptedStale { .. } | LeaderBranch::PreemptedStale { .. } => {
                let ballot_num = self.before.ballot_num;
                self.describe_ignored_reply(&format!("its ballot_num is {ballot_num}"))
            }

            LeaderBranch::ProposeNew { slot, command } if self.before.active => {
                self.describe_phase2_start(slot, command)
            }
            LeaderBranch::ProposeNew { slot, command } => {
                self.describe_recorded_proposal(slot, command)
            }
            LeaderBranch::ProposeSlotTaken { slot, command } => {
                self.describe_slot_already_taken(slot, command, *self.before.proposals.get(&slot)?)
            }
            LeaderBranch::ProposalDeferred { slot, command } => {
                self.describe_deferred_proposal(slot, command)
            }
            LeaderBranch::ProposalResumed { slot } => self.describe_deferred_phase2_start(slot),
            LeaderBranch::ScoutConfiguration { ballot, configuration } => {
                self.describe_new_configuration_scout(ballot, configuration)
            }

            LeaderBranch::Learn { slot, known } => {
                describe_reply_to_learn(self.view, self.id.into(), slot, known)
            }
            LeaderBranch::PingSent { .. } => self.describe_sent_ping(),
            LeaderBranch::PingIgnored => self.describe_ignored_ping(),
            LeaderBranch::PingAnswered => self.describe_answered_ping(),
            LeaderBranch::PongReceived { ballot, .. } if self.is_monitoring_ballot(ballot) => {
                self.describe_pong(ballot.leader)
            }
            LeaderBranch::PongReceived { ballot, .. } => {
                self.describe_ignored_reply(&format!("it is not monitoring ballot {ballot}"))
            }
        })
    }

    fn is_monitoring_ballot(self, ballot: Ballot) -> bool {
        self.before.monitored_ballots(self.context()).contains(&ballot)
    }

    pub(super) fn context(self) -> &'a ProtocolContext {
        self.step.before.world.context()
    }

    pub(super) fn delivered_message(self) -> Option<&'a Message> {
        self.step.action.envelope().map(|envelope| &envelope.message)
    }

    /// Names the acceptors to which the leader sends a message in this step: `all acceptors`,
    /// `A0, A1 and A3`, or `5 acceptors`.
    fn format_recipient_acceptors(self) -> String {
        let acceptors: BTreeSet<ProcessId> = self
            .step
            .sent_messages()
            .map(|envelope| envelope.to)
            .filter(|to| matches!(to, ProcessId::Acceptor(_)))
            .collect();
        if acceptors.len() == self.step.after.world.acceptors().len() {
            return "all acceptors".to_owned();
        }
        self.view.acceptor_list(acceptors)
    }

    pub(super) fn describe_ignored_reply(self, reason: &str) -> StepDescription {
        let id = self.id;
        let kind = self.delivered_message().map_or("reply", |reply| reply.kind().name());
        StepDescription::new(
            join_effect_and_cause(&format!("{id} ignores the {kind}"), reason),
            format!("{id} ignores a late {kind}"),
        )
    }

    /// Describes a reply that arrives after its scout or commander has exited. The exit may have
    /// been due to a quorum, a rejection or a crash.
    pub(super) fn describe_late_reply(self, phase: Phase) -> StepDescription {
        let id = self.id;
        let (request, noun) = match phase {
            Phase::One => (MessageKind::P1a, "promise"),
            Phase::Two => (MessageKind::P2a, "vote"),
        };
        let is_rejection = self.delivered_message().is_some_and(Message::is_rejection);
        let reply = if is_rejection { "rejection" } else { noun };
        // Explain why an active leader ignores a rejection, because that would otherwise look like
        // a bug.
        let reason = if is_rejection && phase == Phase::One && self.before.active {
            "it has already finished phase 1"
        } else if let Some(slot) = self.slot_decided_by_commander() {
            let quorum = self.step.before.history().quorum_for_slot(slot).noun();
            &format!("it already has a {quorum} for slot {slot}")
        } else {
            &format!("it no longer counts replies to that {request}")
        };
        StepDescription::new(
            format!("{id} ignores this {reply}: {reason}."),
            format!("{id} ignores a late {reply}"),
        )
    }

    /// If the delivered message is a `p2b` whose commander has already counted a quorum, returns
    /// the commander's slot. Returns `None` if a crash has made the leader forget that slot's
    /// decision, or if a bug may have made it miscount.
    fn slot_decided_by_commander(self) -> Option<Slot> {
        let Message::P2b { request: pvalue, .. } = self.delivered_message()? else {
            return None;
        };
        let state = &self.step.before;
        let may_have_miscounted = self.view.hides_enabled_bug(self.context())
            || state.monitor.has_deviated_from_correct_paxos();
        let is_remembered =
            pvalue.slot < self.before.gc_slot || self.before.decisions.contains_key(&pvalue.slot);
        let is_decided = state.history().has_commander_decided(pvalue);
        (is_decided && is_remembered && !may_have_miscounted).then_some(pvalue.slot)
    }

    pub(super) fn describe_duplicate_reply(self, from: AcceptorId, noun: &str) -> StepDescription {
        let id = self.id;
        let sentence = format!("{id} has already counted this {noun} from {from}.");
        StepDescription::new(sentence, format!("{id} has already counted {from}"))
    }

    fn describe_timeout(self, ballot: Ballot) -> StepDescription {
        let id = self.id;
        let rival = monitored_leader_names(&self.step.before.world, id);
        let starts = format!("starts an election with ballot {ballot}");
        StepDescription::new(
            first_fitting_narration([
                format!("{id} times out waiting for {rival} and {starts}."),
                format!("{id} times out and {starts}."),
            ]),
            format!("{id} times out and tries {ballot}"),
        )
    }

    fn describe_election_start(self, ballot: Ballot) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!(
                "{id} starts an election by sending p1a({ballot}) to {}.",
                self.format_recipient_acceptors()
            ),
            format!("{id} starts an election with {ballot}"),
        )
    }

    fn describe_recorded_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let Self { view, id, .. } = self;
        let name = view.command_name(command);
        let records = format!("records the proposal of {name} for slot {slot}");
        StepDescription::new(
            format!("{id} is passive, so it just {records}."),
            format!("{id} records {name} for slot {slot}"),
        )
    }

    fn describe_phase2_start(self, slot: Slot, command: CommandId) -> StepDescription {
        let Self { view, id, .. } = self;
        let ballot = self.before.ballot_num;
        let pvalue = view.pvalue_notation(PValue { slot, ballot, command });
        StepDescription::new(
            format!(
                "{id} starts phase 2 by sending p2a({pvalue}) to {}.",
                self.format_recipient_acceptors()
            ),
            format!("{id} starts phase 2 for slot {slot}"),
        )
    }

    fn describe_slot_already_taken(
        self,
        slot: Slot,
        command: CommandId,
        kept: CommandId,
    ) -> StepDescription {
        let id = self.id;
        let [name, kept_name] = [command, kept].map(|command| self.view.command_name(command));
        let sentence = if command == kept {
            format!("{id} already has {name} for slot {slot}, so this proposal changes nothing.")
        } else {
            format!("{id} ignores {name} because it already has {kept_name} for slot {slot}.")
        };
        StepDescription::new(sentence, format!("{id} keeps {kept_name} for slot {slot}"))
    }

    fn describe_preemption(self, by: Ballot) -> StepDescription {
        let Self { view, step, id, .. } = self;
        if is_already_preempted(self.before, by) {
            return self.describe_ignored_reply("it is already preempted");
        }
        let shows_p1a = !view.hidden_messages.contains(&MessageKind::P1a);
        let new_ballot = step.started_election_ballot().filter(|_| shows_p1a);
        // If other rejections are on screen, say that one is enough. The user might otherwise think
        // that a preemption requires a quorum of rejections.
        let mut others = step.after.world.higher_replies_to(self.before.ballot_num);
        let has_other_rejections = others.any(|rejection| view.shows_message(rejection));
        let ending = match (new_ballot, has_other_rejections) {
            (None, false) => ".",
            (None, true) => ". One rejection is enough.",
            (Some(ballot), false) => &format!(". It starts an election with ballot {ballot}."),
            (Some(ballot), true) => &format!(" and tries {ballot}. One rejection is enough."),
        };
        let summary = format!("{id} is preempted by ballot {by}");
        StepDescription::new(format!("{summary}{ending}"), summary)
    }

    fn describe_sent_ping(self) -> StepDescription {
        let id = self.id;
        let rival = monitored_leader_names(&self.step.before.world, id);
        StepDescription::new(format!("{id} pings {rival}."), format!("{id} pings {rival}"))
    }

    fn describe_ignored_ping(self) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} ignores the ping: it is neither active, scouting nor preempted."),
            format!("{id} ignores a ping"),
        )
    }

    fn describe_answered_ping(self) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} answers the ping with a pong."),
            format!("{id} answers a ping"),
        )
    }

    fn describe_pong(self, rival: LeaderId) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} receives a pong from {rival} in time, so it keeps waiting."),
            format!("{id} gets a pong from {rival}"),
        )
    }
}

/// Returns `("has", "two votes")`, for a sentence like `L0 has two votes`. The verb is `counts` if
/// a bug has made the leader count more replies than there are `actual_repliers`.
pub(super) fn verb_and_reply_count(
    quorum: QuorumTally,
    actual_repliers: AcceptorSet,
    noun: &str,
) -> (&'static str, String) {
    let counted = quorum.replies().count();
    let is_overcount = counted > actual_repliers.count();
    let verb = if is_overcount { "counts" } else { "has" };
    (verb, spell_count_with_noun(counted, noun))
}

// Narration of the steps in which a leader learns of a configuration or waits for one.
impl LeaderStepNarrator<'_> {
    /// Returns the new configuration for which the leader starts phase 1 in this step, if any.
    pub(super) fn configuration_of_new_scout(self) -> Option<Configuration> {
        self.step.handler_branches().find_map(|branch| match *branch {
            HandlerBranch::Leader(LeaderBranch::ScoutConfiguration { configuration, .. }) => {
                Some(configuration)
            }
            _ => None,
        })
    }

    /// Returns `A0, A1 and A3`, or `5 acceptors` if there are too many to list.
    fn acceptor_names(self, configuration: Configuration) -> String {
        let members = self.step.after.world.context().acceptors_of(configuration);
        self.view.acceptor_list(members.iter())
    }

    fn describe_new_configuration_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration);
        StepDescription::new(
            format!("{id} learns of a new configuration and sends p1a({ballot}) to {members}."),
            format!("{id} scouts a new configuration"),
        )
    }

    pub(super) fn narrate_adoption_and_next_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> String {
        let id = self.id;
        let members = self.acceptor_names(configuration);
        format!("{id} is active and sends p1a({ballot}) to another configuration: {members}.")
    }

    fn describe_deferred_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let id = self.id;
        let name = self.view.command_name(command);
        StepDescription::new(
            format!("{id} holds {name} until the acceptors of slot {slot} adopt its ballot."),
            format!("{id} holds {name} for slot {slot}"),
        )
    }

    fn describe_deferred_phase2_start(self, slot: Slot) -> StepDescription {
        let id = self.id;
        StepDescription::new(
            format!("{id} learns the configuration of slot {slot} and starts phase 2 for it."),
            format!("{id} starts phase 2 for slot {slot}"),
        )
        .about(slot)
    }
}

/// Returns the branch of `step` with the highest precedence. `before` is the leader's old state.
///
/// The first branch wins a tie. Ties arise only when a loop records a branch repeatedly, such as
/// once per slot, so reordering a handler's statements doesn't change the result.
fn main_branch(step: &Step, before: &Leader) -> Option<HandlerBranch> {
    step.handler_branches()
        .copied()
        .min_by_key(|&branch| Reverse(NarrationPrecedence::of_branch(branch, before)))
}

/// Returns `true` if `leader` has already been preempted by the ballot `by` or a higher one.
fn is_already_preempted(leader: &Leader, by: Ballot) -> bool {
    !leader.active && leader.preempted_by >= Some(by)
}

/// How important a branch is for the description of its step, from least to most.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum NarrationPrecedence {
    /// The branch is part of another branch's work, or handles an `adopted` or `preempted` message
    /// that tells the leader nothing new.
    Minor,
    /// The direct response to the step's input.
    Ordinary,
    /// A proposal has to wait until its slot's configuration adopts the ballot.
    Deferral,
    /// The leader starts phase 1, or starts phase 2 for a proposal that had to wait.
    NewPhase,
    /// The leader's current ballot is adopted or preempted.
    BallotOutcome,
}

impl NarrationPrecedence {
    fn of_branch(branch: HandlerBranch, before: &Leader) -> Self {
        match branch {
            HandlerBranch::Leader(branch) => Self::of_leader_branch(branch, before),
            HandlerBranch::GarbageCollection(_)
            | HandlerBranch::Scout(ScoutBranch::P1bQuorum)
            | HandlerBranch::Commander(
                CommanderBranch::Spawn { .. } | CommanderBranch::P2bQuorum { .. },
            ) => Self::Minor,
            _ => Self::Ordinary,
        }
    }

    fn of_leader_branch(branch: LeaderBranch, before: &Leader) -> Self {
        match branch {
            LeaderBranch::Preempted { by } if is_already_preempted(before, by) => Self::Minor,
            LeaderBranch::Pmax { .. }
            | LeaderBranch::AdoptedStale { .. }
            | LeaderBranch::PreemptedStale { .. } => Self::Minor,
            LeaderBranch::ProposeNew { .. }
            | LeaderBranch::ProposeSlotTaken { .. }
            | LeaderBranch::PingSent { .. }
            | LeaderBranch::Learn { .. }
            | LeaderBranch::PingIgnored
            | LeaderBranch::PingAnswered
            | LeaderBranch::PongReceived { .. } => Self::Ordinary,
            LeaderBranch::ProposalDeferred { .. } => Self::Deferral,
            LeaderBranch::SpawnScout { .. }
            | LeaderBranch::ScoutConfiguration { .. }
            | LeaderBranch::ProposalResumed { .. } => Self::NewPhase,
            LeaderBranch::Adopted { .. }
            | LeaderBranch::AdoptedTwice { .. }
            | LeaderBranch::AdoptedAfterSteppingDown
            | LeaderBranch::Preempted { .. } => Self::BallotOutcome,
        }
    }
}
