//! A leader's steps, as sentences and as pseudocode (Figure 7 of the paper).
//!
//! One step can run several branches of the handlers: the last `p1b` ends the scout, activates the
//! leader and starts commanders. The branch with the highest [`NarrationPrecedence`] describes the
//! step. A *takeover* is a step in which a leader's ballot is adopted.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use itertools::{Itertools, chain};

use crate::engine::narration::ViewOptions;
use crate::engine::narration::description::{
    StepDescription, describe_reply_to_learn, first_fitting_narration, join_effect_and_cause,
};
use crate::engine::narration::listing::{BallotOperator, PseudocodeTrace, header, line, listing};
use crate::engine::narration::phrases::{
    MAX_LISTED, monitored_leader_names, spell_count_with_noun,
};
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommanderBranch, Configuration, HandlerBranch,
    Leader, LeaderBranch, LeaderId, Message, MessageKind, OnPreempted, PValue, Phase, ProcessId,
    ProtocolContext, QuorumTally, ScoutBranch, Slot,
};
use crate::engine::sim::{Action, ProcessRef, Step};
use crate::engine::wording::{comma_separated, join_with_and};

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
            LeaderBranch::Adopted { ballot } => match self.configuration_of_new_scout() {
                Some(next) => self.describe_adoption_and_next_scout(ballot, next),
                None => self.describe_becoming_active(ballot),
            },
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
                self.describe_ignored_reply(&format!("it is not waiting on ballot {ballot}"))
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
        StepDescription {
            text: join_effect_and_cause(&format!("{id} ignores the {kind}"), reason),
            summary: format!("{id} ignores a late {kind}"),
        }
    }

    /// Describes a reply that arrives after its scout or commander has exited, whether with a
    /// quorum or because of a rejection or a crash.
    pub(super) fn describe_late_reply(self, phase: Phase) -> StepDescription {
        let id = self.id;
        let (request, noun) = match phase {
            Phase::One => (MessageKind::P1a, "promise"),
            Phase::Two => (MessageKind::P2a, "vote"),
        };
        let is_rejection = self.delivered_message().is_some_and(Message::is_rejection);
        let reply = if is_rejection { "rejection" } else { noun };
        // A leader that stays active despite a rejection would otherwise look like a bug.
        let reason = if is_rejection && phase == Phase::One && self.before.active {
            "it has already finished phase 1"
        } else {
            &format!("it no longer counts replies to that {request}")
        };
        StepDescription {
            text: format!("{id} ignores this {reply}: {reason}."),
            summary: format!("{id} ignores a late {reply}"),
        }
    }

    pub(super) fn describe_duplicate_reply(self, from: AcceptorId, noun: &str) -> StepDescription {
        let id = self.id;
        let sentence = format!("{id} has already counted this {noun} from {from}.");
        StepDescription { text: sentence, summary: format!("{id} has already counted {from}") }
    }

    fn describe_timeout(self, ballot: Ballot) -> StepDescription {
        let id = self.id;
        let rival = monitored_leader_names(&self.step.before.world, id);
        let starts = format!("starts an election with ballot {ballot}");
        StepDescription {
            text: first_fitting_narration([
                format!("{id} times out waiting for {rival} and {starts}."),
                format!("{id} times out and {starts}."),
            ]),
            summary: format!("{id} times out and tries {ballot}"),
        }
    }

    fn describe_election_start(self, ballot: Ballot) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!(
                "{id} starts an election by sending p1a({ballot}) to {}.",
                self.format_recipient_acceptors()
            ),
            summary: format!("{id} starts an election with {ballot}"),
        }
    }

    fn describe_recorded_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let Self { view, id, .. } = self;
        let name = view.command_name(command);
        let records = format!("records the proposal of {name} for slot {slot}");
        StepDescription {
            text: format!("{id} is passive, so it just {records}."),
            summary: format!("{id} records {name} for slot {slot}"),
        }
    }

    fn describe_phase2_start(self, slot: Slot, command: CommandId) -> StepDescription {
        let Self { view, id, .. } = self;
        let ballot = self.before.ballot_num;
        let pvalue = view.pvalue_notation(PValue { slot, ballot, command });
        StepDescription {
            text: format!(
                "{id} starts phase 2 by sending p2a({pvalue}) to {}.",
                self.format_recipient_acceptors()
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
        let [name, kept_name] = [command, kept].map(|command| self.view.command_name(command));
        let sentence = if command == kept {
            format!("{id} already has {name} for slot {slot}, so this proposal changes nothing.")
        } else {
            format!("{id} ignores {name} because it already has {kept_name} for slot {slot}.")
        };
        StepDescription {
            text: sentence,
            summary: format!("{id} keeps {kept_name} for slot {slot}"),
        }
    }

    fn describe_preemption(self, by: Ballot) -> StepDescription {
        let Self { view, step, id, .. } = self;
        if is_already_preempted(self.before, by) {
            return self.describe_ignored_reply("it is already preempted");
        }
        let shows_p1a = !view.hidden_messages.contains(&MessageKind::P1a);
        let new_ballot = step.started_election_ballot().filter(|_| shows_p1a);
        // If several acceptors have rejected the ballot, a preemption may seem to take a quorum.
        let mut others = step.after.world.higher_replies_to(self.before.ballot_num);
        let has_other_rejections = others.any(|rejection| view.shows_message(rejection));
        let ending = match (new_ballot, has_other_rejections) {
            (None, false) => ".",
            (None, true) => ". One rejection is enough.",
            (Some(ballot), false) => &format!(". It starts an election with ballot {ballot}."),
            (Some(ballot), true) => &format!(" and tries {ballot}. One rejection is enough."),
        };
        let summary = format!("{id} is preempted by ballot {by}");
        StepDescription { text: format!("{summary}{ending}"), summary }
    }

    fn describe_sent_ping(self) -> StepDescription {
        let id = self.id;
        let rival = monitored_leader_names(&self.step.before.world, id);
        StepDescription {
            text: format!("{id} pings {rival}."),
            summary: format!("{id} pings {rival}"),
        }
    }

    fn describe_ignored_ping(self) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!("{id} ignores the ping because it is not active, scouting or preempted."),
            summary: format!("{id} ignores a ping"),
        }
    }

    fn describe_answered_ping(self) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!("{id} answers the ping with a pong."),
            summary: format!("{id} answers a ping"),
        }
    }

    fn describe_pong(self, rival: LeaderId) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!("{id} receives a pong from {rival} and keeps waiting."),
            summary: format!("{id} gets a pong from {rival}"),
        }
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

/// A command that phase 1 obliges the new leader to propose (invariant C2).
#[derive(Clone, Copy)]
struct ForcedProposal {
    /// The reported pvalue with the highest ballot in its slot.
    highest_vote: PValue,
    /// The leader's own proposal for that slot.
    own_command: Option<CommandId>,
}

/// What a leader proposes in the step in which its ballot is adopted, in the order of the slots.
struct Takeover {
    proposals: Vec<(Slot, CommandId)>,
    /// The proposals whose commands phase 1 has reported.
    forced: Vec<ForcedProposal>,
}

impl Takeover {
    fn of(step: &Step) -> Self {
        let (mut proposals, mut forced) = (Vec::new(), Vec::new());
        for branch in step.handler_branches() {
            match *branch {
                HandlerBranch::Commander(CommanderBranch::Spawn { pvalue }) => {
                    proposals.push((pvalue.slot, pvalue.command));
                }
                // A buggy leader may pick the wrong pvalue, so only in correct Paxos does its pick
                // count as forced.
                HandlerBranch::Leader(LeaderBranch::Pmax { accepted, own })
                    if step.after.world.context().is_correct_paxos() =>
                {
                    forced.push(ForcedProposal { highest_vote: accepted, own_command: own });
                }
                _ => {}
            }
        }
        // A slot whose configuration has not adopted the ballot gets no commander yet.
        let slots: BTreeSet<Slot> = proposals.iter().map(|&(slot, _)| slot).collect();
        forced.retain(|proposal| slots.contains(&proposal.highest_vote.slot));
        Self { proposals, forced }
    }

    /// Returns the forced proposals that the leader didn't have already.
    fn forced_and_new_to_leader(&self) -> impl Iterator<Item = ForcedProposal> + Clone {
        self.forced
            .iter()
            .copied()
            .filter(|proposal| proposal.own_command != Some(proposal.highest_vote.command))
    }

    /// Returns the forced proposal that the narration singles out: the last one that replaces the
    /// leader's own proposal, or else the only one that is new to the leader.
    fn proposal_to_narrate(&self) -> Option<ForcedProposal> {
        let replacement = self
            .forced_and_new_to_leader()
            .filter(|proposal| proposal.own_command.is_some())
            .last();
        replacement.or_else(|| self.forced_and_new_to_leader().exactly_one().ok())
    }

    fn forced_slots_and_commands(&self) -> Vec<(Slot, CommandId)> {
        self.forced
            .iter()
            .map(|proposal| (proposal.highest_vote.slot, proposal.highest_vote.command))
            .collect()
    }
}

/// If `step` is a takeover of several slots, returns the details that its narration omits:
/// `Slots 1 and 3 are free. In slot 4, B (1.1) beats C (0.0).`
///
/// The note may also list the forced proposals that the narration doesn't mention. They come last:
/// the screen may cut off the end of the note, and it shows the leader's `proposals` anyway.
pub(crate) fn takeover_note(view: &ViewOptions, step: &Step) -> Option<String> {
    let takeover = Takeover::of(step);
    let ProcessId::Leader(id) = step.action.envelope()?.to else {
        return None;
    };
    let (world, &(last_slot, _)) = (&step.after.world, takeover.proposals.last()?);
    let first_slot = world.leader_state(id).gc_slot.max(world.context().options.first_slot);
    if takeover.forced.is_empty() || last_slot == first_slot {
        return None;
    }

    // After a reconfiguration, an unreported slot need not be free: its acceptors may not have been
    // asked yet.
    let free_slots_sentence = describe_free_slots(&takeover, first_slot..=last_slot)
        .filter(|_| !world.context().has_reconfiguration_request());
    let format_vote =
        |pvalue: PValue| format!("{} ({})", view.command_name(pvalue.command), pvalue.ballot);
    let comparisons = takeover.forced.iter().filter_map(|proposal| {
        let (winner, loser) = (
            format_vote(proposal.highest_vote),
            format_vote(highest_competing_vote(step, proposal.highest_vote)?),
        );
        let slot = proposal.highest_vote.slot;
        Some(format!("In slot {slot}, {winner} beats {loser}."))
    });
    let sentences = chain(free_slots_sentence, comparisons.take(MAX_LISTED)).collect_vec();
    let Some(narrated) = takeover.proposal_to_narrate().filter(|_| takeover.forced.len() > 1)
    else {
        return (!sentences.is_empty()).then(|| sentences.join(" "));
    };
    let mut others = takeover.forced_slots_and_commands();
    others.retain(|(slot, _)| *slot != narrated.highest_vote.slot);
    let note = |list| chain(&sentences, [&format!("{id} must also propose {list}.")]).join(" ");
    let notes = view.proposal_lists_longest_first(&others).map(note);
    Some(first_fitting_narration(notes))
}

/// Says for which of `slots` phase 1 has reported no vote. The leader is free to propose anything
/// there, but a higher ballot may have filled them since.
fn describe_free_slots(takeover: &Takeover, slots: RangeInclusive<Slot>) -> Option<String> {
    let reported: BTreeSet<_> =
        takeover.forced.iter().map(|proposal| proposal.highest_vote.slot).collect();
    let slots = (slots.start().0..=slots.end().0).map(Slot);
    let free = slots.filter(|slot| !reported.contains(slot));
    Some(match &free.take(MAX_LISTED + 1).collect_vec()[..] {
        [] => return None,
        [only] => format!("Slot {only} looks free."),
        many if many.len() > MAX_LISTED => "All unreported slots look free.".to_owned(),
        few => format!("Slots {} look free.", join_with_and(few)),
    })
}

/// Returns the highest reported vote with the slot of `winner` but another command. `step` is the
/// step that completes the leader's phase 1.
pub(crate) fn highest_competing_vote(step: &Step, winner: PValue) -> Option<PValue> {
    reported_votes(step, winner.slot).into_iter().rfind(|vote| vote.command != winner.command)
}

/// Returns the votes for `slot` that a leader has heard of when `step` completes its phase 1.
pub(crate) fn reported_votes(step: &Step, slot: Slot) -> BTreeSet<PValue> {
    let Some(envelope) = step.action.envelope() else {
        return BTreeSet::new();
    };
    let Some(ProcessRef::Leader(leader)) = step.before.world.process(envelope.to) else {
        return BTreeSet::new();
    };
    let scout = leader.state.scouts.get(&leader.state.ballot_num);
    let reports = chain(scout.map(|scout| &scout.pvalues), envelope.message.reported_pvalues());
    reports.flat_map(|pvalues| pvalues.range(PValue::range_for_slot(slot))).copied().collect()
}

impl LeaderStepNarrator<'_> {
    fn describe_becoming_active(self, ballot: Ballot) -> StepDescription {
        let takeover = Takeover::of(self.step);
        let text = match takeover.proposal_to_narrate() {
            Some(proposal) => self.narrate_one_forced_proposal(ballot, proposal),
            None if takeover.forced.is_empty() => {
                self.narrate_own_proposals(ballot, &takeover.proposals)
            }
            None => self.narrate_forced_proposals(&takeover),
        };
        StepDescription { text, summary: format!("{} becomes active", self.id) }
    }

    /// Says that `ballot` is adopted, followed by the sentence `outcome`.
    fn adopted_ballot_text(self, ballot: Ballot, outcome: &str) -> String {
        let after = &self.step.after;
        let scout_configuration = self.before.scouts.get(&ballot).map(|scout| scout.configuration);
        let message_configuration = self.delivered_message().and_then(Message::configuration);
        let configuration = message_configuration.or(scout_configuration).unwrap_or_default();
        // A promise that is still in flight has not helped to elect the leader.
        let missing = self.step.handler_branches().find_map(|branch| match branch {
            HandlerBranch::Scout(ScoutBranch::P1bCounted { waitfor, .. }) => Some(*waitfor),
            _ => None,
        });
        let senders = after.history().acceptors_that_promised(ballot);
        let counted = senders.filter(|id| !missing.is_some_and(|missing| missing.contains(id)));
        let quorum = after.world.context().quorum(Phase::One, configuration).with_replies(counted);
        // A bug can make a leader active without a quorum of promises.
        if !quorum.is_reached() {
            let promises = spell_count_with_noun(quorum.replies().count(), "promise");
            return format!("Ballot {ballot} wins with just {promises}. {outcome}");
        }
        let quorum = quorum.noun();
        format!("Ballot {ballot} has a {quorum}. {outcome}")
    }

    /// Narrates a takeover in which phase 1 forces no command.
    fn narrate_own_proposals(self, ballot: Ballot, proposals: &[(Slot, CommandId)]) -> String {
        let id = self.id;
        if proposals.is_empty() {
            return self.adopted_ballot_text(ballot, &format!("{id} is now active."));
        }
        let sentence = |list| self.adopted_ballot_text(ballot, &format!("{id} proposes {list}."));
        first_fitting_narration(self.view.proposal_lists_longest_first(proposals).map(sentence))
    }

    /// Narrates all forced proposals together, for a takeover in which no single one stands out.
    fn narrate_forced_proposals(self, takeover: &Takeover) -> String {
        let Self { view, id, .. } = self;
        if let [(_, command)] = takeover.proposals[..] {
            let name = view.command_name(command);
            let reported = format!("{id} wins. Phase 1 reported {name}");
            return first_fitting_narration([
                format!("{reported}, which {id} already meant to propose."),
                format!("{reported}, its own proposal."),
            ]);
        }
        // Don't list these as all that phase 1 reported. It may also report votes for the slots of
        // another configuration, which has yet to adopt the ballot.
        let verb = match takeover.forced_and_new_to_leader().next() {
            Some(_) => "must propose",
            None => "keeps",
        };
        let wordings = view.proposal_lists_longest_first(&takeover.forced_slots_and_commands());
        let sentences = wordings.flat_map(|list| {
            [", as reported", ""].map(|end| format!("{id} wins. It {verb} {list}{end}."))
        });
        first_fitting_narration(sentences)
    }

    /// Narrates one forced proposal of a takeover, and says which reported vote forces it.
    fn narrate_one_forced_proposal(self, ballot: Ballot, proposal: ForcedProposal) -> String {
        let Self { view, id, .. } = self;
        let ForcedProposal { highest_vote, own_command } = proposal;
        let must_propose =
            format!("{id} wins. It must propose {}", view.command_name(highest_vote.command));
        let pvalue = view.pvalue_notation(highest_vote);
        if highest_competing_vote(self.step, highest_vote).is_some() {
            return first_fitting_narration([
                format!("{must_propose}: the highest vote reported is {pvalue}."),
                format!("{must_propose}: the highest report is {pvalue}."),
                format!("{must_propose}, the highest vote reported."),
            ]);
        }
        let not_own = own_command.map_or(String::new(), |own_command| {
            format!(", not {}", view.command_name(own_command))
        });
        let reporter = self
            .reporter_of(ballot, highest_vote)
            .map_or("an acceptor".to_owned(), |id| id.to_string());
        first_fitting_narration([
            format!("{must_propose}{not_own}, because {reporter} reported {pvalue}."),
            format!("{must_propose}{not_own}: {reporter} reported {pvalue}."),
            format!("{must_propose}: {reporter} reported {pvalue}."),
            format!("{must_propose}, which {reporter} reported."),
        ])
    }

    /// Returns an acceptor whose promise for `ballot` has told the leader of `pvalue`, or `None` if
    /// the step doesn't show which one did.
    ///
    /// The sender of the `p1b` just delivered comes first, because that message is on screen. A
    /// scout doesn't record who reported what, and a voter may have lost its disk or voted after
    /// it promised. So the sender of an earlier `p1b` is named only if it is the sole voter for
    /// `pvalue` among the acceptors that the scout had counted.
    fn reporter_of(self, ballot: Ballot, pvalue: PValue) -> Option<AcceptorId> {
        let (sender, _) = self.step.delivered_reply()?;
        if self.delivered_message()?.reported_pvalues()?.contains(&pvalue) {
            return Some(sender);
        }
        let counted = self.before.scouts.get(&ballot)?.quorum(self.context()).replies();
        let voters = self.step.after.history().voters(&pvalue);
        counted.iter().filter(|&id| voters.contains(id)).exactly_one().ok()
    }
}

// Narration of the steps in which a leader learns of a configuration or waits for one.
impl LeaderStepNarrator<'_> {
    /// Returns the new configuration for which the leader starts phase 1 in this step, if any.
    fn configuration_of_new_scout(self) -> Option<Configuration> {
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
        StepDescription {
            text: format!(
                "{id} learns of a new configuration and sends p1a({ballot}) to {members}."
            ),
            summary: format!("{id} scouts a new configuration"),
        }
    }

    fn describe_adoption_and_next_scout(
        self,
        ballot: Ballot,
        configuration: Configuration,
    ) -> StepDescription {
        let id = self.id;
        let members = self.acceptor_names(configuration);
        StepDescription {
            text: format!(
                "{id} is active. For the other slots, it sends p1a({ballot}) to {members}."
            ),
            summary: format!("{id} becomes active"),
        }
    }

    fn describe_deferred_proposal(self, slot: Slot, command: CommandId) -> StepDescription {
        let id = self.id;
        let name = self.view.command_name(command);
        StepDescription {
            text: format!("{id} holds {name} until the acceptors of slot {slot} adopt its ballot."),
            summary: format!("{id} holds {name} for slot {slot}"),
        }
    }

    fn describe_deferred_phase2_start(self, slot: Slot) -> StepDescription {
        let id = self.id;
        StepDescription {
            text: format!(
                "{id} learns the configuration of slot {slot} and starts phase 2 for it."
            ),
            summary: format!("{id} starts phase 2 for slot {slot}"),
        }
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
    /// Part of another branch's work, or an `adopted` or `preempted` that says nothing new.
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

listing!(
    LISTING,
    Some("Leader (ping and pong are prose in the paper; we add learn)"),
    START_ELECTION = header("to start an election:"),
    NEXT_BALLOT = line("  active := false; ballot_num := above any seen"),
    START_SCOUT = line("  start scout: send p1a(ballot_num) to all"),
    ON_PROPOSE = header("on propose(s, c):"),
    SLOT_FREE_CHECK = line("  if s not in proposals:"),
    RECORD_PROPOSAL = line("    proposals[s] := c"),
    ACTIVE_CHECK = line("    if active: start commander(ballot_num, s, c)"),
    ON_ADOPTED = header("on adopted(b, pvalues):"),
    ADOPTED_CHECK = line("  if b = ballot_num:"),
    PMAX = line("    proposals := proposals <| pmax(pvalues)"),
    START_COMMANDERS = line("    start a commander for every proposal"),
    ACTIVATE = line("    active := true"),
    ON_PREEMPTED = header("on preempted(b):"),
    PREEMPTED_CHECK = line("  if b > ballot_num:"),
    DEACTIVATE = line("    active := false"),
    MONITOR_RIVAL = line("    rival := b; ping it until it times out").with_text_if(
        |options| options.on_preempted == OnPreempted::Rescout,
        "    start an election at once",
    ),
    ON_PING = header("on ping(b):"),
    SEND_PONG = line("  unless idle: reply with pong(b)"),
    ON_LEARN = header("on learn(s): if it decided s: reply with decision"),
);

listing!(
    RECONFIGURATION,
    None,
    UNADOPTED_CHECK = header("if a configuration has not adopted ballot_num:"),
    SCOUT_CONFIGURATION = line("  start scout: send p1a(ballot_num) to its members"),
    DEFER_PROPOSAL = line("  start no commander for its slots until it adopts"),
    ON_CONFIGURATION_ADOPTED = header("when a configuration adopts ballot_num:"),
    ADOPTED_TWICE_CHECK = line("  if it has done so before: ignore it"),
    STEPPED_DOWN_CHECK = line("  if preempted since becoming active: ignore it"),
);

// Section 3 of the paper.
listing!(
    FAILURE_DETECTION,
    Some("Failure detection (the paper describes it in prose)"),
    WHILE_WAITING = header("leader, while neither active nor scouting:"),
    SEND_PING = line("  ping the rival, or all other leaders if none"),
    ON_PONG = header("on pong(b): if waiting on b: restart the timeout"),
    ON_TIMEOUT = header("when the timeout expires: start an election"),
    BACK_OFF_REMARK = line("  (with back-off, each preemption extends it)"),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the leader before the step.
pub(crate) fn trace_branch(trace: &mut PseudocodeTrace<'_>, before: &Leader, branch: LeaderBranch) {
    match branch {
        LeaderBranch::SpawnScout { ballot } => {
            if let Action::Timeout(_) = trace.step.action {
                trace.record_lines(&[&ON_TIMEOUT]);
            }
            let values = match ballot.seqnum {
                0 => format!("ballot_num = {ballot} (initial)"),
                _ => format!("ballot_num := {ballot}"),
            };
            trace.record_lines(&[&START_ELECTION, &START_SCOUT]);
            trace.record_with_values(&NEXT_BALLOT, values);
        }
        LeaderBranch::ProposeNew { slot, command, .. } => {
            let active = before.active;
            trace_propose_check(trace, before, slot);
            let name = trace.view.command_name(command);
            trace.record_with_values(&RECORD_PROPOSAL, format!("slot {slot} := {name}"));
            trace.record_condition(&ACTIVE_CHECK, active, format!("active = {active}"));
        }
        LeaderBranch::ProposeSlotTaken { slot, .. } => trace_propose_check(trace, before, slot),
        LeaderBranch::Adopted { ballot } => {
            trace_adopted_check(trace, before, ballot);
            trace.record_lines(&[&PMAX, &START_COMMANDERS, &ACTIVATE]);
        }
        LeaderBranch::AdoptedStale { ballot } => trace_adopted_check(trace, before, ballot),
        LeaderBranch::AdoptedTwice { configuration } => {
            trace.record_lines(&[&ON_CONFIGURATION_ADOPTED]);
            trace.record_condition(&ADOPTED_TWICE_CHECK, true, configuration.to_string());
        }
        LeaderBranch::AdoptedAfterSteppingDown => {
            trace.record_lines(&[&ON_CONFIGURATION_ADOPTED]);
            trace.record_condition(&STEPPED_DOWN_CHECK, true, "active = false".to_owned());
        }
        LeaderBranch::Pmax { accepted, own } => trace_pmax(trace, accepted, own),
        LeaderBranch::Preempted { by } => {
            trace_preempted_check(trace, before, Some(by));
            trace.record_lines(&[&DEACTIVATE, &MONITOR_RIVAL]);
        }
        LeaderBranch::PreemptedStale { by } => trace_preempted_check(trace, before, by),
        LeaderBranch::PingSent { rival } => {
            trace.record_lines(&[&WHILE_WAITING]);
            trace.record_with_values(&SEND_PING, format!("ping({rival})"));
        }
        LeaderBranch::PongReceived { ballot, .. } => {
            let is_awaited = before.monitored_ballots(trace.context).contains(&ballot);
            trace.record_condition(&ON_PONG, is_awaited, format!("b = {ballot}"));
        }
        LeaderBranch::Learn { slot, known } => {
            trace.record_condition(
                &ON_LEARN,
                known.is_some(),
                trace.format_slot_entry(slot, known),
            );
        }
        LeaderBranch::PingIgnored => trace.record_lines(&[&ON_PING]),
        LeaderBranch::PingAnswered => trace.record_lines(&[&ON_PING, &SEND_PONG]),
        LeaderBranch::ScoutConfiguration { configuration, .. } => {
            let acceptors = comma_separated(trace.context.acceptors_of(configuration).iter());
            trace.record_lines(&[&UNADOPTED_CHECK]);
            trace.record_with_values(&SCOUT_CONFIGURATION, acceptors);
        }
        LeaderBranch::ProposalDeferred { .. } => {
            trace.record_lines(&[&UNADOPTED_CHECK, &DEFER_PROPOSAL]);
        }
        // This starts a commander, whose own branch records the lines.
        LeaderBranch::ProposalResumed { .. } => {}
    }
}

fn trace_propose_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, slot: Slot) {
    let proposal = before.proposals.get(&slot).copied();
    let entry = trace.format_slot_entry(slot, proposal);
    trace.record_lines(&[&ON_PROPOSE]);
    trace.record_condition(&SLOT_FREE_CHECK, proposal.is_none(), entry);
}

fn trace_adopted_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, ballot: Ballot) {
    let ballot_num = before.ballot_num;
    trace.record_lines(&[&ON_ADOPTED]);
    trace.record_ballot_comparison(&ADOPTED_CHECK, ballot, BallotOperator::Equal, ballot_num);
}

fn trace_preempted_check(trace: &mut PseudocodeTrace<'_>, before: &Leader, by: Option<Ballot>) {
    let ballot_num = before.ballot_num;
    trace.record_lines(&[&ON_PREEMPTED]);
    trace.record_ballot_comparison(&PREEMPTED_CHECK, by, BallotOperator::Greater, ballot_num);
}

fn trace_pmax(
    trace: &mut PseudocodeTrace<'_>,
    highest_vote: PValue,
    own_command: Option<CommandId>,
) {
    let PValue { slot, ballot, .. } = highest_vote;
    let name = trace.view.command_name(highest_vote.command);
    let values = match own_command {
        None => format!("slot {slot} := {name} from {ballot}"),
        Some(own_command) if own_command == highest_vote.command => {
            format!("slot {slot}: {name} from {ballot}")
        }
        Some(_) => format!("{} → {name} from {ballot}", trace.format_slot_entry(slot, own_command)),
    };
    trace.record_with_values(&PMAX, values);
}
