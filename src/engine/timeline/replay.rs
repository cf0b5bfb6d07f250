//! Replays a run in another cluster or with other quorum sizes, for questions such as "what if
//! there were five acceptors?"
//!
//! The same actions happen in the same order, except for those of processes that no longer exist.
//! Two kinds of step are added:
//!
//! - An added process imitates an old one, its [template](Templates). Its messages are delivered or
//!   dropped together with the template's, and it joins the template's side of a partition.
//! - A leader that reached a quorum in the original run may need more replies in the replay. These
//!   extra replies are delivered before the next step. They either come from added acceptors, or
//!   are replies that the original delivers later. If there aren't enough, the replay stops early.
//!
//! A run's *current step* is the step that the user is looking at, which need not be the last step.
//! If the current step completed a quorum in the original, the extra replies are left among the
//! replay's steps ahead. The user can thus see that the leader would still be waiting.

use std::cmp::max_by_key;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use std::ops::ControlFlow;

use itertools::{Itertools, iproduct};

use super::run_tree::{RunTree, UndoGroupPosition};
use super::templates::Templates;
use crate::engine::protocol::{
    AcceptorId, Ballot, Cluster, CommandName, Message, MessageKind, PhaseRequest, ProcessId,
    QuorumTally, Slot,
};
use crate::engine::sim::{Action, Envelope, Setup, SetupError, Step, World};

/// A run that has been replayed in another setup.
#[derive(Clone)]
pub struct Replay {
    /// The new run, positioned at the step that corresponds to the original's current step. Its
    /// steps ahead first deliver the replies that `missing_quorum` still needs, and then repeat the
    /// original's steps ahead.
    pub run: RunTree,
    /// Maps the original's steps to positions in the replay. Entry `i` is the number of steps that
    /// the replay had taken when it got to step `i + 1` of the original. For example, `[0, 1, 3]`
    /// means that the original's second step became two steps in the replay.
    ///
    /// The original's steps ahead have entries too, and so do steps that the replay skipped. If the
    /// replay stopped early, the list ends with the last step that it got through.
    pub length_before_each_step: Vec<u32>,
    /// The processes that no longer exist, and whose steps were therefore left out.
    pub removed_processes: BTreeSet<ProcessId>,
    /// A quorum that a leader is still waiting for in the current state of `run`, in one of two
    /// cases:
    ///
    /// - The original reached this quorum, but the replay has not.
    /// - The last step delivers a reply, the leader is still waiting in both runs, and the runs
    ///   have different quorum sizes.
    pub missing_quorum: Option<MissingQuorum>,
}

/// A quorum of replies that a leader is still waiting for.
#[derive(Clone, Copy, Debug)]
pub struct MissingQuorum {
    /// The scout or commander that needs more replies.
    pub phase_instance: PhaseInstance,
    /// The tally so far: who has replied, and how many replies the leader needs.
    pub quorum: QuorumTally,
}

/// Identifies the work of one scout or commander: phase 1 of a ballot, or phase 2 for one slot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct PhaseInstance {
    /// The ballot of the scout or commander.
    pub ballot: Ballot,
    /// The slot of a commander, or `None` in phase 1.
    pub slot: Option<Slot>,
}

/// Identifies a p1a, p1b, p2a or p2b across both runs. It omits the command and the reported
/// pvalues, which may differ between the runs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct MessageKey {
    acceptor: AcceptorId,
    phase_instance: PhaseInstance,
    kind: MessageKind,
}

impl Replay {
    /// Replays the current branch of `original`, starting from `setup`. The times and captions of
    /// its steps are not copied.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` is invalid.
    pub fn new(original: &RunTree, setup: &Setup) -> Result<Self, SetupError> {
        let setup =
            &Setup { names: preserved_command_names(original, setup.cluster), ..setup.clone() };
        let replay = Self::attempt(original, setup, true)?;
        if replay.reaches_step(original.length_including_steps_ahead()) {
            return Ok(replay);
        }
        // The replay stopped early, possibly because the added processes lost too many messages.
        // Try again without dropping their messages, and keep the attempt that gets further. For
        // example, suppose that the original drops a p1a to A2, and that A3 imitates A2. If A3
        // loses its p1a too, only two of four acceptors can reply, but a quorum is three.
        let with_fewer_drops = Self::attempt(original, setup, false)?;
        Ok(max_by_key(with_fewer_drops, replay, |attempt| attempt.length_before_each_step.len()))
    }

    /// Returns `true` if the replay got through the first `number` steps of the original.
    pub fn reaches_step(&self, number: u32) -> bool {
        self.length_before_each_step.len() >= number as usize
    }

    fn attempt(
        original: &RunTree,
        setup: &Setup,
        imitates_drops: bool,
    ) -> Result<Self, SetupError> {
        let steps = original.steps_to_node(original.branch_end());
        let (past, future) = steps.split_at(original.step_number() as usize);
        let deliveries = steps
            .iter()
            .enumerate()
            .filter_map(|(index, step)| Some((MessageKey::delivered_by(step)?, index)));
        let mut replayer = Replayer {
            original,
            replay: Self {
                run: RunTree::new(setup.clone())?,
                length_before_each_step: Vec::new(),
                removed_processes: BTreeSet::new(),
                missing_quorum: None,
            },
            templates: Templates::new(original.setup().cluster, setup.cluster, &steps),
            imitates_drops,
            length_before_undo_group: 0,
            postponed_replies: Vec::new(),
            last_delivery_index: deliveries.collect(),
        };
        if past.iter().try_for_each(|step| replayer.replay_step(step)).is_continue() {
            replayer.replay_steps_ahead(future);
            if let Some(last) = past.last() {
                replayer.record_resized_quorum(last);
            }
        }
        Ok(replayer.replay)
    }
}

/// Returns the [`Setup::names`] for a replay in `cluster`. Commands are named in order of creation,
/// so without this list, leaving out command A would rename B to A.
fn preserved_command_names(original: &RunTree, cluster: Cluster) -> Vec<CommandName> {
    let mut steps = original.steps_to_node(original.branch_end());
    steps.retain(|step| matches!(step.action, Action::Propose(_) | Action::Submit(..)));
    let is_replayed =
        |step: &&Step| step.action.actors().into_iter().all(|actor| cluster.contains(actor));
    if steps.iter().all(is_replayed) {
        return original.setup().names.clone();
    }
    // A step such as `propose L0 1 A` names its own command, so it needs no entry.
    steps.retain(|step| step.action.proposed_command_name().is_none());
    steps
        .into_iter()
        .filter(is_replayed)
        .filter_map(|step| step.before.world.context().unused_names().next())
        .collect()
}

/// A [`Replay`] in progress.
struct Replayer<'a> {
    original: &'a RunTree,
    replay: Replay,
    templates: Templates,
    /// Whether dropping a template's message also drops the corresponding message of its imitators.
    imitates_drops: bool,
    /// The number of steps that precede the latest undo group in the replay.
    length_before_undo_group: u32,
    /// Replies from added acceptors that will be delivered just before the next step. They are
    /// postponed so that the same reply completes the quorum in both runs.
    postponed_replies: Vec<Action>,
    /// For each message, the index of the last step that delivers it in the original.
    last_delivery_index: BTreeMap<MessageKey, usize>,
}

impl Replayer<'_> {
    /// Replays `step` of the original, first taking any added steps that it needs. Returns `Break`
    /// if the replay can't go on.
    fn replay_step(&mut self, step: &Step) -> ControlFlow<()> {
        for delivery in std::mem::take(&mut self.postponed_replies) {
            _ = self.apply(delivery);
        }
        self.complete_quorum()?;
        let length_before = self.replay.run.step_number();
        // The added processes go first, so that the original's action is the last step in both
        // runs.
        self.repeat_for_imitators(step);
        self.repeat_original_action(step)?;
        self.replay.length_before_each_step.push(length_before);
        self.copy_undo_group(length_before);
        let Some(key) = MessageKey::delivered_by(step) else {
            return ControlFlow::Continue(());
        };
        if key.phase_instance.is_completed_by(step) {
            self.replay.missing_quorum =
                key.phase_instance.missing_quorum_in(self.replay.run.world());
        }
        ControlFlow::Continue(())
    }

    /// Mirrors the original's undo groups in the replay. If the original step that was just
    /// replayed is in a group, the replay's new steps join the corresponding group. `length_before`
    /// is the replay's length before those steps.
    fn copy_undo_group(&mut self, length_before: u32) {
        let node = self.original.nodes.current_branch()[self.replay.length_before_each_step.len()];
        match self.original.nodes[node].undo_position {
            UndoGroupPosition::Ungrouped => return,
            UndoGroupPosition::First => self.length_before_undo_group = length_before,
            UndoGroupPosition::Continuation => {}
        }
        self.replay.run.group_steps_since(self.length_before_undo_group);
    }

    /// Replays `future`, the steps after the original's current step. Then rewinds, so that they
    /// still lie ahead in the replay.
    fn replay_steps_ahead(&mut self, future: &[&Step]) {
        let (position, missing_quorum) =
            (self.replay.run.current_node_id(), self.replay.missing_quorum);
        _ = future.iter().try_for_each(|step| self.replay_step(step));
        _ = self.complete_quorum();
        self.replay.run.jump(position);
        self.replay.missing_quorum = missing_quorum;
    }

    /// Sets `missing_quorum` if `last` delivers a reply, the leader is still waiting in both runs,
    /// and the runs have different quorum sizes. This lets the user see how many replies the leader
    /// needs now. `last` is the original's current step.
    fn record_resized_quorum(&mut self, last: &Step) {
        let reply = MessageKey::delivered_by(last).filter(|key| key.is_reply());
        let worlds = [&last.after.world, self.replay.run.world()];
        if let [Some(old), Some(new)] =
            worlds.map(|world| reply?.phase_instance.missing_quorum_in(world))
            && old.quorum.size() != new.quorum.size()
        {
            self.replay.missing_quorum = Some(new);
        }
    }

    /// If a leader is missing a quorum, delivers requests and replies until it has one. Returns
    /// `Break` if that is not possible.
    fn complete_quorum(&mut self) -> ControlFlow<()> {
        while let Some(MissingQuorum { phase_instance, .. }) = self.replay.missing_quorum {
            let may_help = |key: MessageKey| {
                self.templates.is_added(key.acceptor) || self.is_delivered_later(key)
            };
            let Some(envelope) = self.next_message_toward_quorum(phase_instance, may_help) else {
                return ControlFlow::Break(());
            };
            self.apply(Action::Deliver(envelope))?;
            self.replay.missing_quorum = phase_instance.missing_quorum_in(self.replay.run.world());
        }
        ControlFlow::Continue(())
    }

    /// Applies the action of `step` to the replay. Skips the action if it involves a removed
    /// process, or a message of phase 1 or 2 that is not in flight in the replay. Also skips a
    /// heal if the replay has no network fault. Returns `Break` if the action is impossible for
    /// another reason.
    fn repeat_original_action(&mut self, step: &Step) -> ControlFlow<()> {
        let world = self.replay.run.world();
        let mut action = step.action.clone();
        let receiver = action.envelope().map(|envelope| envelope.to);
        let mut processes = step.action.involved_processes().chain(receiver);
        if let Some(removed) = processes.find(|process| !world.cluster().contains(*process)) {
            self.replay.removed_processes.insert(removed);
            return ControlFlow::Continue(());
        }
        if let Action::Partition(partition) = &action
            && world.cluster().is_colocated == step.before.world.cluster().is_colocated
        {
            let template_of = |machine| {
                self.templates.template_in_partition(machine, partition, &step.before.world)
            };
            action = partition
                .mapped_to_cluster(world.cluster(), template_of)
                .map_or(Action::Heal, Action::Partition);
        }
        // The replay stops if this action uses a command that was created by a skipped step.
        if let Action::Resubmit(_, command) = &mut action {
            let Some(id) = world.context().command_named(command.name()) else {
                return ControlFlow::Break(());
            };
            *command = id;
        }
        if let Some(name) = action.proposed_command_name()
            && step.before.world.context().command_named(name).is_some()
            && world.context().command_named(name).is_none()
        {
            return ControlFlow::Break(());
        }
        if action == Action::Heal && !world.has_network_fault() {
            return ControlFlow::Continue(());
        }
        if let Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) =
            &mut action
            && !world.network().contains(envelope)
        {
            let matches = |other: &Message| is_counterpart(other, &envelope.message);
            match world.network().find_on_link(envelope.from, envelope.to, matches) {
                Some(counterpart) => *envelope = counterpart.clone(),
                // This p1a, p1b, p2a or p2b was never sent in the replay, or was delivered early to
                // complete a quorum.
                None if MessageKey::of(envelope).is_some() => return ControlFlow::Continue(()),
                None => return ControlFlow::Break(()),
            }
        }
        self.apply(action)
    }

    /// If `step` acts on a template's message, takes the corresponding step for each of the
    /// template's imitators, where possible. For example, if A3 imitates A2, a delivery to A2 is
    /// repeated for A3. Some resends are repeated too, but other steps, such as a crash, are not.
    fn repeat_for_imitators(&mut self, step: &Step) {
        let template_of = |process| self.templates.template_of(process, &step.before.world);
        let actions: Vec<_> = match &step.action {
            Action::Deliver(envelope) => {
                self.imitations_of(envelope, template_of).map(Action::Deliver).collect()
            }
            Action::Duplicate(envelope) => {
                self.imitations_of(envelope, template_of).map(Action::Duplicate).collect()
            }
            Action::Drop(envelope) if self.imitates_drops => {
                self.imitations_of(envelope, template_of).map(Action::Drop).collect()
            }
            // A replica's resend asks for the decisions that it missed, and its imitators missed
            // them too.
            &Action::Resend(replica @ ProcessId::Replica(_)) => {
                let imitators =
                    self.templates.added_processes().filter(|&added| template_of(added) == replica);
                imitators.map(Action::Resend).collect()
            }
            &Action::ResendP1a(leader, acceptor) => {
                let acceptors = self.replay.run.world().cluster().acceptors();
                let imitators = acceptors.filter(|&other| {
                    other != acceptor && template_of(other.into()) == acceptor.into()
                });
                imitators.map(|imitator| Action::ResendP1a(leader, imitator)).collect()
            }
            _ => Vec::new(),
        };
        // If `step` completed a quorum in the original, the same step should complete it in the
        // replay. So postpone an added acceptor's reply if it would complete the quorum first.
        let phase_instance = MessageKey::delivered_by(step).map(|key| key.phase_instance);
        let completed_phase =
            phase_instance.filter(|phase_instance| phase_instance.is_completed_by(step));
        for action in actions {
            let missing_quorum = completed_phase.and_then(|phase_instance| {
                phase_instance.missing_quorum_in(self.replay.run.world())
            });
            if missing_quorum.is_some_and(|awaited| awaited.quorum.missing_reply_count() == 1) {
                self.postponed_replies.push(action);
            } else {
                _ = self.apply(action);
            }
        }
    }

    /// Returns the added processes' versions of `original` that are in flight. If A3 imitates A2,
    /// for example, a p1a from L0 to A2 yields the p1a from L0 to A3.
    fn imitations_of(
        &self,
        original: &Envelope,
        template_of: impl Fn(ProcessId) -> ProcessId,
    ) -> impl Iterator<Item = Envelope> {
        let with_imitators = |template| {
            let imitators =
                self.templates.added_processes().filter(|&added| template_of(added) == template);
            once(template).chain(imitators).collect_vec()
        };
        // Skip the first pair, which is `original`'s own link.
        let links = iproduct!(with_imitators(original.from), with_imitators(original.to)).skip(1);
        let network = self.replay.run.world().network();
        links.filter_map(|(from, to)| {
            let same = network.find_on_link(from, to, |message| *message == original.message);
            same.or_else(|| {
                network.find_on_link(from, to, |message| is_counterpart(message, &original.message))
            })
            .cloned()
        })
    }

    /// Returns a deliverable message that satisfies `is_allowed` and belongs either to
    /// `phase_instance` or to phase 1 of the same ballot. Rejections are skipped, because they
    /// could preempt a leader that is not preempted in the original.
    fn next_message_toward_quorum(
        &self,
        phase_instance: PhaseInstance,
        is_allowed: impl Fn(MessageKey) -> bool,
    ) -> Option<Envelope> {
        let phase1 = PhaseInstance { slot: None, ..phase_instance };
        let (_, envelope) = self
            .replay
            .run
            .world()
            .deliverable_messages()
            .filter(|envelope| !envelope.message.is_rejection())
            .filter_map(|envelope| Some((MessageKey::of(envelope)?, envelope)))
            .filter(|(key, _)| {
                [phase1, phase_instance].contains(&key.phase_instance) && is_allowed(*key)
            })
            .min_by_key(|(key, _)| *key)?;
        Some(envelope.clone())
    }

    fn apply(&mut self, action: Action) -> ControlFlow<()> {
        match self.replay.run.apply(action) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    }

    fn is_delivered_later(&self, key: MessageKey) -> bool {
        let next_index = self.replay.length_before_each_step.len();
        self.last_delivery_index.get(&key).is_some_and(|index| *index >= next_index)
    }
}

/// Returns `true` if two messages play the same part in the original and in the replay. For a
/// decision, p1b, p2a or p2b, the commands and reported pvalues need not match.
fn is_counterpart(one: &Message, other: &Message) -> bool {
    let header = |message: &Message| (message.kind(), message.request_ballot(), message.slot());
    let may_contents_differ = one.request_ballot().is_some() || one.kind() == MessageKind::Decision;
    // Compare the messages as text, because the text has the commands' names instead of their ids.
    // Leaving out a command shifts the ids of later commands, so `==` on the messages would fail.
    header(one) == header(other) && (may_contents_differ || one.to_string() == other.to_string())
}

impl MessageKey {
    /// Returns `None` unless `envelope` is a message of phase 1 or phase 2.
    fn of(envelope: &Envelope) -> Option<Self> {
        let (ballot, slot) = match envelope.message.request_made_or_answered()? {
            PhaseRequest::P1a(ballot) => (ballot, None),
            PhaseRequest::P2a(pvalue) => (pvalue.ballot, Some(pvalue.slot)),
        };
        let ((ProcessId::Acceptor(acceptor), _) | (_, ProcessId::Acceptor(acceptor))) =
            (envelope.from, envelope.to)
        else {
            return None;
        };
        Some(Self {
            acceptor,
            phase_instance: PhaseInstance { ballot, slot },
            kind: envelope.message.kind(),
        })
    }

    fn is_reply(self) -> bool {
        matches!(self.kind, MessageKind::P1b | MessageKind::P2b)
    }

    fn delivered_by(step: &Step) -> Option<Self> {
        let Action::Deliver(envelope) = &step.action else {
            return None;
        };
        Self::of(envelope)
    }
}

impl PhaseInstance {
    /// Returns the quorum that the leader is waiting for in this phase instance, or `None` if it is
    /// not waiting for replies.
    fn missing_quorum_in(self, world: &World) -> Option<MissingQuorum> {
        let leader = &world.leader(self.ballot.leader)?.state;
        let quorum = match self.slot {
            None => leader.scouts.get(&self.ballot)?.quorum(world.context()),
            Some(slot) => {
                let (_, commander) = leader
                    .commanders
                    .iter()
                    .find(|(pvalue, _)| (pvalue.ballot, pvalue.slot) == (self.ballot, slot))?;
                commander.quorum(world.context())
            }
        };
        Some(MissingQuorum { phase_instance: self, quorum })
    }

    /// Returns `true` if `step`, a delivery in this phase instance, gives the leader its quorum.
    fn is_completed_by(self, step: &Step) -> bool {
        let reply = step.action.envelope();
        let is_rejection = reply.is_some_and(|reply| reply.message.is_rejection());
        let was_waiting = self.missing_quorum_in(&step.before.world).is_some();
        was_waiting && !is_rejection && self.missing_quorum_in(&step.after.world).is_none()
    }
}
