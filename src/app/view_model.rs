//! The view model: everything the widgets need to draw a run, independent of input and layout.

use std::time::Duration;

use crate::narration::{
    Concept, ProcessField, ProcessStatus, SpoilerLevel, ViewOptions, VisibleField, VoteTable,
    describe_violation, join_with_and, narrate, process_status, visible_fields,
};
use crate::protocol::{CommandId, LeaderId, MessageKind, ProcessId, Slot, StableField};
use crate::sim::{
    AcceptorStatus, Action, Envelope, Invariant, Machine, Relevance, State, Step, World,
};
use crate::timeline::{InFlightMessage, RunTree};

use super::injection::restart_of_disk_wipe;

/// Maximum number of messages to draw. No screen fits more, and an election in a long run can send
/// thousands.
const MAX_MESSAGES: usize = 120;
/// No box has room for more of a replica's state.
const MAX_KEY_VALUE_PAIRS: usize = 12;

/// The view model for a run.
#[derive(Clone)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "they are independent display switches"
)]
pub struct RunViewModel<'a> {
    /// The run.
    pub run: &'a RunTree,
    /// The fields and concepts that are visible, and their wording.
    pub view: ViewOptions,
    /// The messages to draw, oldest first.
    pub messages: Vec<MessageView>,
    /// Number of stale messages omitted from `messages`.
    pub hidden_stale_count: usize,
    /// The action that Space applies.
    pub next_action: Option<Action>,
    /// Progress of the step animation, from 0.0 to 1.0, or `None` if it isn't running.
    pub animation_progress: Option<f32>,
    /// The virtual time in timed mode. During autoplay it runs ahead of the last step's time.
    pub now: Option<Duration>,
    /// Whether the last step is narrated and highlighted.
    pub shows_last_step: bool,
    /// Whether the user controls the run, rather than paging through a lesson.
    pub is_interactive: bool,
    /// Whether messages show their digits.
    pub shows_digits: bool,
    /// Whether the vote grid may be shown.
    pub shows_votes: bool,
    /// How much may be revealed about what happens next.
    pub spoiler_level: SpoilerLevel,
    /// The processes whose boxes show what a student's program last returned.
    pub student_processes: Vec<ProcessId>,
    /// The valid targets of the pending node operation.
    pub targets: Vec<Machine>,
    /// The targets that Enter would confirm.
    pub selected_targets: Vec<Machine>,
}

/// A message to draw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageView {
    /// The message with its sender and receiver.
    pub envelope: Envelope,
    /// The number of identical copies in flight.
    pub copies: u32,
    /// The digit that selects it.
    pub digit: Option<u8>,
    /// The step that sent it.
    pub sent_at_step: u32,
    /// Whether it is in flight, and whether it can be delivered.
    pub state: MessageState,
}

/// The state of a message, in descending order of display priority.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MessageState {
    /// The last step dropped it.
    JustDropped,
    /// It can be delivered.
    Deliverable,
    /// The last step delivered it.
    JustDelivered,
    /// Its receiver is down, or its link is cut.
    Held,
    /// It can be delivered, but would change nothing.
    Stale,
}

/// A one-word status badge for a node's title.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodeBadge {
    /// The node is down.
    Crashed,
    /// The leader believes that its ballot is adopted.
    Active,
    /// The leader's scout is waiting for promises.
    Scouting,
    /// The acceptor has not been part of any configuration.
    Standby,
    /// A reconfiguration has replaced the acceptor.
    Retired,
    /// A student's program implements the node, and the box shows what it last returned.
    Student,
}

/// A client's latest command.
pub struct ClientActivity {
    /// The command's name.
    pub command: String,
    /// Its operation, such as `put k1 v1`.
    pub operation: String,
    /// `done`, `waiting`, or in timed mode the time spent waiting.
    pub status: String,
}

impl NodeBadge {
    /// Returns the label shown on the border of the node's box.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Crashed => "✗ CRASHED",
            Self::Active => "ACTIVE",
            Self::Scouting => "PHASE 1",
            Self::Standby => "standby",
            Self::Retired => "retired",
            Self::Student => "returned",
        }
    }

    /// Returns the symbol that replaces the label in a narrow table.
    pub const fn symbol(self) -> &'static str {
        match self {
            Self::Crashed => "✗",
            Self::Active => "●",
            Self::Scouting => "?",
            Self::Standby | Self::Retired => "-",
            Self::Student => "",
        }
    }
}

impl MessageView {
    /// Returns `true` unless the last step removed the message from the network.
    pub const fn is_in_flight(&self) -> bool {
        !matches!(
            self.state,
            MessageState::JustDropped | MessageState::JustDelivered
        )
    }

    fn from_in_flight_message(message: InFlightMessage) -> Self {
        let state = match message.relevance {
            _ if message.is_held => MessageState::Held,
            Relevance::Stale => MessageState::Stale,
            Relevance::Live | Relevance::Early => MessageState::Deliverable,
        };
        Self {
            envelope: message.envelope,
            copies: message.copies,
            digit: message.digit,
            sent_at_step: message.sent_at_step,
            state,
        }
    }

    fn removed(envelope: &Envelope, state: MessageState) -> Self {
        Self {
            envelope: envelope.clone(),
            copies: 1,
            digit: None,
            sent_at_step: 0,
            state,
        }
    }
}

impl<'a> RunViewModel<'a> {
    /// Creates the view model for a non-interactive run.
    pub fn new(run: &'a RunTree, view: &ViewOptions, next_action: Option<Action>) -> Self {
        let selected = next_action.as_ref().and_then(Action::message);
        let last_message = run.last_action().and_then(Action::message);
        Self {
            run,
            view: view.clone(),
            messages: messages_in_flight(run, view, selected),
            hidden_stale_count: 0,
            animation_progress: None,
            now: run.clock().map(|clock| clock.now()),
            shows_last_step: last_message.is_none_or(|message| view.shows_message(message)),
            is_interactive: false,
            shows_digits: false,
            shows_votes: true,
            spoiler_level: SpoilerLevel::Page,
            student_processes: Vec::new(),
            targets: Vec::new(),
            selected_targets: Vec::new(),
            next_action,
        }
    }

    /// Adds the messages that the last step consumed or dropped, so that they can still be drawn.
    pub(super) fn add_removed_messages(&mut self) {
        if !self.shows_last_step {
            return;
        }
        if let Some(Action::Deliver(envelope)) = self.run.last_action()
            && !self.is_interactive
        {
            self.messages.insert(
                0,
                MessageView::removed(envelope, MessageState::JustDelivered),
            );
        }
        // A lesson may drop a whole broadcast in one frame.
        let limit = if self.is_interactive { 1 } else { usize::MAX };
        for (_, step) in self.run.past_steps().take(limit) {
            let Action::Drop(envelope) = &step.action else {
                break;
            };
            if self.view.shows_message(envelope) {
                self.messages
                    .insert(0, MessageView::removed(envelope, MessageState::JustDropped));
            }
        }
    }

    /// Hides the stale messages, except the selected one and those that the last step sent.
    pub(super) fn hide_stale_messages(&mut self) {
        let (before, step) = (self.messages.len(), self.run.step_number());
        let selected = self.selected_message().cloned();
        self.messages.retain(|message| {
            message.state != MessageState::Stale
                || message.sent_at_step == step
                || Some(&message.envelope) == selected.as_ref()
        });
        self.hidden_stale_count = before - self.messages.len();
    }

    /// Returns the current state of the run.
    pub fn state(&self) -> &'a State {
        self.run.state()
    }

    /// Returns the cluster in the current state.
    pub fn world(&self) -> &'a World {
        self.run.world()
    }

    /// Returns the message that the next action targets.
    pub fn selected_message(&self) -> Option<&Envelope> {
        self.next_action.as_ref().and_then(Action::message)
    }

    /// Returns `true` if the next action targets `message`.
    pub fn is_selected(&self, message: &MessageView) -> bool {
        message.is_in_flight() && self.selected_message() == Some(&message.envelope)
    }

    /// Returns `true` if a wire leads to `message`: it is the selected message, or part of the same
    /// broadcast. Without a selection, wires lead to the messages that the last step sent.
    pub fn has_wire(&self, message: &MessageView) -> bool {
        if !message.is_in_flight() || message.state == MessageState::Held {
            return false;
        }
        let Envelope {
            from,
            message: payload,
            ..
        } = &message.envelope;
        match self.selected_message() {
            Some(selected) => selected.from == *from && selected.message == *payload,
            None => self.shows_last_step && message.sent_at_step == self.run.step_number(),
        }
    }

    /// Truncates `messages` to the `capacity` most relevant, preserving their order. Returns the
    /// removed messages that are still in flight.
    pub fn keep_most_relevant<'m>(
        &self,
        messages: &mut Vec<&'m MessageView>,
        capacity: usize,
    ) -> Vec<&'m MessageView> {
        let mut ranked: Vec<(usize, &MessageView)> = messages.drain(..).enumerate().collect();
        ranked.sort_by_key(|(_, message)| {
            (
                !self.is_selected(message),
                message.state,
                message.digit.is_none(),
            )
        });
        let removed = ranked.split_off(capacity.min(ranked.len()));
        ranked.sort_by_key(|(index, _)| *index);
        messages.extend(ranked.into_iter().map(|(_, message)| message));
        let removed = removed.into_iter().map(|(_, message)| message);
        removed.filter(|message| message.is_in_flight()).collect()
    }

    /// Returns `true` if `envelope` is a rejection and may be labeled as one.
    pub fn is_marked_as_rejection(&self, envelope: &Envelope) -> bool {
        let message = &envelope.message;
        let is_reply = matches!(message.kind(), MessageKind::P1b | MessageKind::P2b);
        is_reply
            && message.ballot() > message.request_ballot()
            && !self.view.is_plain_english()
            && self.spoiler_level != SpoilerLevel::Nothing
    }

    /// Returns the replicas, leaders and acceptors that have a box.
    pub fn visible_processes(&self) -> Vec<ProcessId> {
        let mut processes: Vec<ProcessId> = self.world().cluster().processes().collect();
        processes.retain(|process| {
            !matches!(process, ProcessId::Client(_)) && self.view.shows_process(*process)
        });
        processes
    }

    /// Returns `true` if there is a cluster to draw.
    pub fn has_cluster(&self) -> bool {
        !self.visible_processes().is_empty()
    }

    /// Returns `true` if clients are shown, space permitting.
    pub fn shows_clients(&self) -> bool {
        self.view.shows_everything() && self.world().cluster().clients > 0
    }

    /// Returns `true` if there is a partition to display.
    pub fn shows_partition(&self) -> bool {
        self.world().partition().is_some()
    }

    /// Returns `true` if fields in stable storage are tagged, space permitting.
    pub fn shows_disk_tags(&self) -> bool {
        self.is_interactive && self.view.shows_everything()
    }

    /// Returns the processes on each side of the partition, the largest side first.
    ///
    /// Returns a single side unless the cut links divide all servers into groups. Clients that reach
    /// everyone are on the first side.
    pub fn sides(&self) -> Vec<Vec<ProcessId>> {
        let cluster = self.world().cluster();
        let groups = self
            .world()
            .partition()
            .map(|cut| cut.groups_by_size())
            .unwrap_or_default();
        let mut sides = vec![Vec::new(); groups.len().max(1)];
        for process in cluster.processes() {
            let machine = Machine::hosting(process, cluster);
            match groups.iter().position(|group| group.contains(&machine)) {
                Some(side) => sides[side].push(process),
                None if matches!(process, ProcessId::Client(_))
                    || !self.view.shows_process(process) =>
                {
                    sides[0].push(process);
                }
                None => return vec![cluster.processes().collect()],
            }
        }
        sides
    }

    /// Returns the visible fields of `process`, with the newest `max_entries` entries of each list.
    pub fn fields(&self, process: ProcessId, max_entries: usize) -> Vec<VisibleField> {
        let before = self.highlighted_step().map(|step| &step.before.world);
        visible_fields(&self.view, before, self.world(), process, max_entries)
    }

    /// Returns the state of `process` that the slides leave out, the most useful line first.
    pub fn details(&self, process: ProcessId) -> Vec<String> {
        let ProcessId::Replica(id) = process else {
            return Vec::new();
        };
        let Some(node) = self
            .world()
            .replica(id)
            .filter(|_| self.view.shows_everything())
        else {
            return Vec::new();
        };
        let replica = &node.state;
        let pairs = replica.app.iter().take(MAX_KEY_VALUE_PAIRS);
        let pairs: Vec<String> = pairs.map(|(key, value)| format!("{key}={value}")).collect();
        let state = if pairs.is_empty() {
            "empty".to_owned()
        } else {
            pairs.join(" ")
        };
        vec![
            format!("state: {state}"),
            format!(
                "slot_in: {}  slot_out: {}",
                replica.slot_in, replica.slot_out
            ),
        ]
    }

    /// Returns what `process` is waiting for, the most important line first.
    pub fn status(&self, process: ProcessId) -> Vec<String> {
        let mut lines = match process {
            ProcessId::Leader(leader) => self.failure_detector_lines(leader),
            _ => Vec::new(),
        };
        let status = process_status(&self.view, self.world(), process).into_iter();
        lines.extend(
            status
                .filter(|status| *status != ProcessStatus::Down)
                .map(|status| status.to_string()),
        );
        lines
    }

    fn failure_detector_lines(&self, leader: LeaderId) -> Vec<String> {
        const GAUGE_WIDTH: usize = 8;
        let detector = self
            .run
            .clock()
            .and_then(|clock| clock.failure_detector(leader));
        let (Some(detector), Some(now)) = (detector, self.now) else {
            return Vec::new();
        };
        let left = detector.time_left(now);
        let filled =
            (left.div_duration_f64(detector.timeout).min(1.0) * GAUGE_WIDTH as f64).ceil() as usize;
        let gauge = "█".repeat(filled) + &"░".repeat(GAUGE_WIDTH - filled);
        let rival = detector
            .rival
            .map_or("peers".to_owned(), |rival| rival.to_string());
        vec![
            format!("timeout {gauge} {}", format_seconds(left)),
            format!("ping {rival}: {} unanswered", detector.unanswered_pings),
        ]
    }

    /// Returns the status badge for `process`.
    pub fn badge(&self, process: ProcessId) -> Option<NodeBadge> {
        if !self.world().is_up(process) {
            return Some(NodeBadge::Crashed);
        }
        if self.student_processes.contains(&process) {
            return Some(NodeBadge::Student);
        }
        match process {
            ProcessId::Leader(id) if self.view.shows(Concept::Ballots) => {
                let leader = &self.world().leader(id)?.state;
                let scouting = leader.is_scouting().then_some(NodeBadge::Scouting);
                leader.active.then_some(NodeBadge::Active).or(scouting)
            }
            ProcessId::Acceptor(id) => match self.world().acceptor_status(id) {
                AcceptorStatus::Member => None,
                AcceptorStatus::Standby => Some(NodeBadge::Standby),
                AcceptorStatus::Retired => Some(NodeBadge::Retired),
            },
            _ => None,
        }
    }

    /// Returns `true` if `field` of `process` survives a crash.
    pub fn is_on_disk(&self, process: ProcessId, field: ProcessField) -> bool {
        let config = &self.world().context().config;
        config.is_stable(match (process, field) {
            (ProcessId::Acceptor(_), ProcessField::BallotNum) => StableField::AcceptorBallotNum,
            (ProcessId::Acceptor(_), ProcessField::Accepted) => StableField::AcceptorAccepted,
            (ProcessId::Leader(_), ProcessField::BallotNum) => StableField::LeaderBallotNum,
            (ProcessId::Replica(_), ProcessField::Decisions) => StableField::ReplicaDecisions,
            (ProcessId::Replica(_), ProcessField::Log) => StableField::ReplicaApp,
            (ProcessId::Replica(_), _) => return config.keeps_proposals,
            _ => return false,
        })
    }

    /// Returns the virtual time until `message` arrives, or `None` outside timed mode.
    pub fn time_to_arrival(&self, message: &MessageView) -> Option<Duration> {
        let arrival = self.run.clock()?.arrival_time(&message.envelope)?;
        Some(arrival.saturating_sub(self.now?))
    }

    /// Returns the latest command of `client`.
    pub fn client_activity(&self, client: ProcessId) -> Option<ClientActivity> {
        let ProcessId::Client(id) = client else {
            return None;
        };
        let client = &self.world().client(id)?.state;
        let pending = client.pending.last().copied();
        let command = pending.or_else(|| {
            client
                .responses
                .last_key_value()
                .map(|(command, _)| *command)
        })?;
        let waited = self
            .run
            .clock()
            .zip(self.now)
            .and_then(|(clock, now)| clock.metrics().waiting_time(command, now));
        Some(ClientActivity {
            command: self.view.command_name(command),
            operation: self.world().context().command(command)?.op.to_string(),
            status: match (pending, waited) {
                (None, _) => "done".to_owned(),
                (Some(_), None) => "waiting".to_owned(),
                (Some(_), Some(waited)) => format_seconds(waited),
            },
        })
    }

    /// Returns the newest command with its operation, such as `B = put k1 v2`.
    pub fn newest_command(&self) -> Option<String> {
        let context = self.world().context();
        let id = CommandId(context.commands.len().checked_sub(1)? as u16);
        Some(format!(
            "{} = {}",
            self.view.command_name(id),
            context.command(id)?.op
        ))
    }

    /// Returns `true` if `process` handled the last step.
    pub fn just_acted(&self, process: ProcessId) -> bool {
        match self.highlighted_step().map(|step| &step.action) {
            None | Some(Action::Drop(_) | Action::Duplicate(_)) => false,
            Some(Action::Deliver(envelope)) => envelope.to == process,
            Some(action) => action.involved_processes().any(|actor| actor == process),
        }
    }

    fn highlighted_step(&self) -> Option<&'a Step> {
        self.run.last_step().filter(|_| self.shows_last_step)
    }

    /// Returns the narration of the last step, unless the view hides that step.
    pub fn narration(&self) -> Option<String> {
        let mut step = self.highlighted_step()?;
        if let Some(restart) = restart_of_disk_wipe(self.run) {
            step = restart;
        }
        let is_hidden = match &step.action {
            Action::SetOption(_) => !self.is_interactive && !self.view.shows(Concept::Rules),
            action => action.message().is_some_and(|envelope| {
                self.view.hidden_messages.contains(&envelope.message.kind())
            }),
        };
        (!is_hidden).then(|| narrate(&self.view, step))
    }

    /// Describes the invariant that the last step violated. A restricted view mentions only
    /// agreement, because it hasn't introduced the other invariants.
    pub fn new_violation(&self) -> Option<String> {
        self.highlighted_step()?;
        let violations = self.state().monitor.new_violations();
        let violation = violations.iter().find(|violation| {
            self.view.shows_everything()
                || matches!(
                    violation.invariant,
                    Invariant::OneCommandChosen | Invariant::SameDecisions
                )
        })?;
        Some(describe_violation(&self.view, self.state(), violation))
    }

    /// Returns the command that became chosen in the last step, if the view may reveal it.
    pub fn newly_chosen(&self) -> Option<CommandId> {
        let vote = self.highlighted_step()?.after.monitor.newly_chosen()?;
        self.view.shows(Concept::Chosen).then_some(vote.command)
    }

    /// Returns a headline such as `slot 1: A is chosen` for the slot that was chosen last.
    pub fn chosen_headline(&self) -> Option<String> {
        let vote = self
            .run
            .deciding_votes()
            .next()
            .filter(|_| self.view.shows(Concept::Chosen))?;
        let chosen = self.run.history().chosen(vote.slot);
        let names: Vec<String> = chosen
            .map(|(command, _)| self.view.command_name(command))
            .collect();
        let verb = if names.len() > 1 { "are" } else { "is" };
        Some(format!(
            "slot {}: {} {verb} chosen",
            vote.slot,
            join_with_and(&names)
        ))
    }

    /// Returns the votes for the slot of the selected or last message, or else for the newest slot.
    ///
    /// Returns `None` before phase 2 has begun, and if the view hides what acceptors accept.
    pub fn vote_table(&self) -> Option<VoteTable> {
        let mut acceptors = self.world().cluster().acceptors();
        let shows_accepted =
            acceptors.any(|id| self.view.shows_field(id.into(), ProcessField::Accepted));
        if !self.shows_votes
            || !shows_accepted
            || self.view.hidden_messages.contains(&MessageKind::P2a)
        {
            return None;
        }
        let mut messages = [
            self.selected_message(),
            self.run.last_action().and_then(Action::message),
        ];
        if !self.is_interactive {
            // A lesson's text is about the last step.
            messages.reverse();
        }
        let message_slots = messages
            .into_iter()
            .flatten()
            .filter_map(|envelope| envelope.message.slot());
        let slots = message_slots.chain(self.run.history().last_slot());
        slots
            .map(|slot: Slot| VoteTable::new(self.state(), slot))
            .find(|table| !table.rows.is_empty())
    }
}

/// Formats a duration as `0.7 s`.
pub fn format_seconds(duration: Duration) -> String {
    format!("{:.1} s", duration.as_secs_f64())
}

/// Returns the visible messages in flight. `selected` is included even if the list is truncated.
fn messages_in_flight(
    run: &RunTree,
    view: &ViewOptions,
    selected: Option<&Envelope>,
) -> Vec<MessageView> {
    let is_displayed = |message: &InFlightMessage| {
        let to = message.envelope.to;
        view.shows_message(&message.envelope) && (view.shows_process(to) || run.world().is_up(to))
    };
    // The deliverable messages come first and the held ones last, with any number of stale ones between.
    let mut all = run.messages();
    let mut sample: Vec<InFlightMessage> = all.by_ref().take(MAX_MESSAGES).collect();
    sample.extend(all.rev().take(MAX_MESSAGES / 2));
    let displayed = sample.into_iter().filter(is_displayed);
    let mut messages: Vec<MessageView> =
        displayed.map(MessageView::from_in_flight_message).collect();
    if let Some(selected) = selected
        && view.shows_message(selected)
        && run.world().network().contains(selected)
        && !messages.iter().any(|message| message.envelope == *selected)
    {
        messages.push(MessageView {
            sent_at_step: run.step_number(),
            ..MessageView::removed(selected, MessageState::Deliverable)
        });
    }
    if !view.shows_everything() || !view.hidden_messages.is_empty() {
        // Hidden messages must not use up the digits.
        let digits = run.digits(view, 0);
        for message in &mut messages {
            let index = digits
                .iter()
                .position(|numbered| *numbered == Some(&message.envelope));
            let index = index.filter(|_| message.state != MessageState::Held);
            message.digit = index.map(|index| index as u8 + 1);
        }
    }
    messages.sort_by_key(|message| message.sent_at_step);
    messages
}
