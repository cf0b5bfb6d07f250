//! What there is to draw of a run: in the terminal, in the browser and in files.

use crate::narration::{
    Concept, ProcessField, ProcessStatus, SpoilerLevel, ViewOptions, VisibleField, VoteTable,
    describe_violation, narrate, process_status, visible_fields,
};
use crate::protocol::{MessageKind, OptionChange, ProcessId, SetChange, Slot};
use crate::sim::{Action, Envelope, Invariant, Machine, Relevance, State, Step, Violation, World};
use crate::timeline::{InFlightMessage, MessageDigits, RunTree};

/// A run to be drawn, and what may be said of it. It knows nothing of keys: whoever plays or reads the run fills it in.
#[allow(clippy::struct_excessive_bools)]
pub struct RunViewModel<'a> {
    /// The run up to here.
    pub run: &'a RunTree,
    /// What may be seen, and by which names.
    pub view: ViewOptions,
    /// The messages between the boxes.
    pub messages: Vec<InFlightMessage>,
    /// The message that `space` delivers.
    pub next_message: Option<&'a Envelope>,
    /// While the message of the last step flies: how far it has come, from 0 to 1.
    pub animation_progress: Option<f32>,
    /// Whether the last step is worth showing.
    pub shows_last_step: bool,
    /// Whether another run begins here.
    pub starts_new_run: bool,
    /// Whether one reads here, and doesn't play.
    pub is_read_only: bool,
    /// The messages that digits deliver.
    pub digit_keys: MessageDigits<'a>,
    /// Whether a table says who accepted what, once there is something to say.
    pub vote_table_enabled: bool,
    /// How much is said of what is coming.
    pub spoiler_level: SpoilerLevel,
}

/// A process in sight, and what stands in its box.
#[derive(Clone)]
pub struct ProcessView {
    /// Which one.
    pub id: ProcessId,
    /// Its values.
    pub fields: Vec<VisibleField>,
    /// What it waits for.
    pub status: Vec<ProcessStatus>,
}

impl<'a> RunViewModel<'a> {
    /// A run that is read or played, and the message that `space` delivers.
    pub fn new(
        session: &'a RunTree,
        view: &ViewOptions,
        next: Option<&'a Envelope>,
        (is_read, tells): (bool, SpoilerLevel),
    ) -> Self {
        let mut messages = session.in_flight().to_vec();
        messages.retain(|message| view.shows_message(&message.envelope));
        // Of a message that the page hides, nothing else is told either.
        let last = session.last_action().and_then(Action::message);
        let has_news = last.is_none_or(|message| view.shows_message(message));
        let view = view.clone();
        Self {
            run: session,
            view,
            messages,
            next_message: next,
            animation_progress: None,
            shows_last_step: has_news,
            starts_new_run: false,
            is_read_only: is_read,
            digit_keys: [None; 9],
            vote_table_enabled: true,
            spoiler_level: tells,
        }
    }

    /// The messages that can arrive now.
    pub fn deliverable(&self) -> impl Iterator<Item = &InFlightMessage> {
        self.messages
            .iter()
            .filter(|message| self.run.world().can_deliver(&message.envelope).is_ok())
    }

    /// The same with a digit at each message, also where digits do something else: then `x3` loses message 3.
    #[must_use]
    pub fn with_digit_keys(mut self) -> Self {
        if self.digit_keys.iter().all(Option::is_none) {
            self.digit_keys = self.run.digits(&self.view, self.run.step_number());
        }
        self
    }

    /// The digit that delivers a message; empty without one.
    pub fn digit_key_for(&self, envelope: &Envelope) -> String {
        let mut digits = self.digit_keys.iter();
        match digits.position(|message| *message == Some(envelope)) {
            Some(at) => (at + 1).to_string(),
            None => String::new(),
        }
    }

    /// What the last step did, if that is worth telling, or that another run begins.
    pub fn narration(&self) -> Option<String> {
        if self.shows_new_run_notice() {
            return Some("A new start.".to_owned());
        }
        self.last_step_narration()
    }

    /// Whether another run begins here, and no step of it is told yet.
    pub fn shows_new_run_notice(&self) -> bool {
        self.starts_new_run && self.has_cluster() && self.last_step_narration().is_none()
    }

    fn last_step_narration(&self) -> Option<String> {
        if !self.shows_last_step || self.animation_progress.is_some() {
            return None;
        }
        let step = self.step_to_narrate()?;
        if let Action::SetOption(_) = step.action
            && self.is_read_only
            && !self.view.shows(Concept::Rules)
        {
            return None;
        }
        if let Some(envelope) = step.action.message()
            && self.view.hidden_messages.contains(&envelope.message.kind())
        {
            return None;
        }
        Some(narrate(&self.view, step))
    }

    /// The last step. If a rule was out for one step only, that one is what happened: an acceptor lost its disk.
    fn step_to_narrate(&self) -> Option<&'a Step> {
        let mut steps = self.run.past_steps().map(|(_, step)| step);
        let last = steps.next()?;
        let Action::SetOption(OptionChange::Bugs(SetChange::Remove(back))) = &last.action else {
            return Some(last);
        };
        let out = Action::SetOption(OptionChange::Bugs(SetChange::Add(*back)));
        match (steps.next(), steps.next()) {
            (Some(between), Some(first)) if first.action == out => Some(between),
            _ => Some(last),
        }
    }

    /// How the last step broke a promise of Paxos. A page that shows only some values speaks of no other promise than that a seat
    /// isn't sold twice.
    pub fn violation_text(&self) -> Option<String> {
        if !self.shows_last_step || self.animation_progress.is_some() {
            return None;
        }
        let state = self.run.state();
        let shows_all = self.view.shows_everything();
        let broken_now = state.monitor.new_violations();
        let mut told = broken_now
            .iter()
            .filter(|violation| shows_all || is_agreement_violation(violation));
        let text = describe_violation(&self.view, state, told.next()?);
        // Harm can come long after the mistake.
        if !self.is_read_only
            && let Some((mistake, _)) = self.run.first_faulty_step()
            && mistake != self.run.current()
        {
            let step = self.run.step_number_of(mistake);
            return Some(format!("{text} First broken rule: step {step}."));
        }
        Some(text)
    }

    /// Whether a lecture's page is read, and no story.
    pub fn is_lecture_slide(&self) -> bool {
        self.is_read_only && !self.view.has_command_labels()
    }

    /// Whether there is anything to draw.
    pub fn has_cluster(&self) -> bool {
        self.view.shows_seats() || self.processes_by_role().iter().any(|role| !role.is_empty())
    }

    /// The message that flies, and how far it has come.
    pub fn animated_message(&self) -> Option<(&'a Envelope, f32)> {
        let progress = self.animation_progress?;
        let envelope = self.run.last_action()?.message()?;
        Some((envelope, progress))
    }

    /// The state that is shown: while a message flies, the one before it arrived.
    pub fn state(&self) -> &'a State {
        match self.run.last_step() {
            Some(step) if self.animated_message().is_some() => &step.before,
            _ => self.run.state(),
        }
    }

    /// The world before the last step, if that step is worth showing.
    pub fn previous_world(&self) -> Option<&'a World> {
        if !self.shows_last_step || self.animation_progress.is_some() {
            return None;
        }
        Some(&self.run.last_step()?.before.world)
    }

    /// The message that the screen is about.
    pub fn selected_message(&self) -> Option<&'a Envelope> {
        match self.animated_message() {
            Some((envelope, _)) => Some(envelope),
            None => self.next_message,
        }
    }

    /// Whether a message would only be in the way: it waits for a process that is down and out of sight, or while one plays it has
    /// come too late to change anything. What was sent just now is always shown, and what comes next.
    pub fn hides_message(&self, message: &InFlightMessage) -> bool {
        let to = message.envelope.to;
        if !self.view.shows_process(to) && !self.state().world.is_up(to) {
            return true;
        }
        if self.is_read_only
            || self.hides_message_effects()
            || self.selected_message() == Some(&message.envelope)
        {
            // A lesson's text may speak of each message, or ask for it.
            return false;
        }
        message.relevance == Relevance::Stale && message.sent_at_step != self.run.step_number()
    }

    /// Whether nothing says what a message would do.
    pub fn hides_message_effects(&self) -> bool {
        self.spoiler_level != SpoilerLevel::All
    }

    /// The replicas, leaders and acceptors in sight.
    pub fn processes_by_role(&self) -> [Vec<ProcessView>; 3] {
        let cluster = self.state().world.cluster();
        [
            self.visible_processes(cluster.replicas().map(ProcessId::from)),
            self.visible_processes(cluster.leaders().map(ProcessId::from)),
            self.visible_processes(cluster.acceptors().map(ProcessId::from)),
        ]
    }

    /// Those of these processes that one sees.
    fn visible_processes(&self, ids: impl Iterator<Item = ProcessId>) -> Vec<ProcessView> {
        let view = &self.view;
        let world = &self.state().world;
        let mut processes = Vec::new();
        for id in ids {
            if view.shows_machine(Machine::hosting(id, world.cluster())) {
                processes.push(ProcessView {
                    id,
                    fields: visible_fields(view, self.previous_world(), world, id, usize::MAX),
                    status: process_status(view, world, id),
                });
            }
        }
        processes
    }

    /// Who accepted what in one slot. `None` before a leader has asked for a command, and where a lesson shows nothing of what
    /// acceptors accept.
    pub fn vote_table(&self) -> Option<VoteTable> {
        if !self.shows_votes() {
            return None;
        }
        Some(VoteTable::new(self.state(), self.vote_table_slot()?))
    }

    /// Whether one may see what acceptors accept.
    fn shows_votes(&self) -> bool {
        if !self.vote_table_enabled || self.view.hidden_messages.contains(&MessageKind::P2a) {
            return false;
        }
        let mut acceptors = self.state().world.cluster().acceptors();
        acceptors.any(|id| self.view.shows_field(id.into(), ProcessField::Accepted))
    }

    /// The slot that the next or the last message speaks of, or else the newest one.
    fn vote_table_slot(&self) -> Option<Slot> {
        let state = self.state();
        let history = state.history();
        let slots: Vec<Slot> = VoteTable::proposed_slots(history).collect();
        let told = self.run.last_action().and_then(Action::message);
        let mut messages = [self.selected_message(), told];
        if self.is_read_only {
            // Where one reads, a step is told; where one plays, one asks what comes next.
            messages.reverse();
        }
        for envelope in messages.into_iter().flatten() {
            if let Some(slot) = envelope.message.slot()
                && slots.contains(&slot)
            {
                return Some(slot);
            }
        }
        slots.last().copied()
    }
}

/// Whether it's what Paxos promises, and not how it keeps that.
const fn is_agreement_violation(violation: &Violation) -> bool {
    matches!(
        violation.invariant,
        Invariant::OneCommandChosen | Invariant::SameDecisions
    )
}
