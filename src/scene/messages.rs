//! The steps by which a screen adds its messages to a picture. Each only adds, so a screen
//! withholds whatever it doesn't ask for.

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use super::history::{is_displayed, rejected_ballot};
use super::moment::Moment;
use super::picture::{
    Emphasis, MessageState, MessageView, Picture, Rank, Tag, WireRole, WireView, waits_at,
};
use super::rows::rows_of_digits;
use crate::narration::Milestone;
use crate::protocol::ProcessId;
use crate::sim::{Action, Envelope, Step};
use crate::timeline::Bundle;

impl<'a> MessageView<'a> {
    fn new(moment: &Moment<'_>, envelope: &'a Envelope, state: MessageState) -> Self {
        Self {
            envelope,
            state,
            copies: 0,
            other_slots: Vec::new(),
            is_new: false,
            is_next: false,
            is_orphan: !moment.run.world().is_up(envelope.from),
            rejects: None,
            digit: None,
            kept_row: None,
            rank: Rank::Ordinary,
            emphasis: Emphasis::Plain,
            tag: None,
            time_to_arrival: None,
        }
    }

    /// Returns the index of the message whose label stands for this one, which is at `own_index`.
    const fn label_index(&self, own_index: usize) -> usize {
        match self.emphasis {
            Emphasis::MergedInto(index) => index,
            Emphasis::Selected | Emphasis::Filled | Emphasis::Plain | Emphasis::Quiet => own_index,
        }
    }

    fn promote(&mut self, rank: Rank) {
        self.rank = self.rank.min(rank);
    }
}

// Which messages there are.
impl<'a> Picture<'a> {
    pub(super) fn add_messages_in_flight(&mut self, moment: &Moment<'a>) {
        let (run, world) = (moment.run, moment.run.world());
        // In a crowded network, one pass is much faster than a lookup for each message.
        let counts = world.network().messages_with_copy_counts();
        let duplicates: FxHashMap<_, _> = counts.filter(|(_, copies)| *copies > 1).collect();
        let current_step = (!moment.is_clock_running()).then(|| run.step_number());
        let in_flight = run.messages_in_flight();
        for sent in in_flight.filter(|it| is_displayed(moment.view, world, it.envelope)) {
            let envelope = sent.envelope;
            let (state, rank) = if !world.are_connected(envelope.from, envelope.to) {
                (MessageState::Blocked, Rank::Held)
            } else if world.is_up(envelope.to) {
                (MessageState::Deliverable, Rank::Ordinary)
            } else {
                (MessageState::Held, Rank::Held)
            };
            self.messages.push(MessageView {
                rank,
                copies: duplicates.get(envelope).copied().unwrap_or(1),
                is_new: Some(sent.sent_at_step) == current_step,
                ..MessageView::new(moment, envelope, state)
            });
        }
    }

    /// Adds the messages that the last step lost, and those of up to `max_drops` drops in a row.
    pub(super) fn add_lost_messages(&mut self, moment: &Moment<'a>, max_drops: usize) {
        let run = moment.run;
        let newest = run.past_steps_newest_first().take(max_drops);
        let dropped = newest.map_while(|(_, step)| match &step.action {
            Action::Drop(envelope) => Some(envelope),
            _ => None,
        });
        let lost = dropped.chain(run.last_step().into_iter().flat_map(Step::lost_messages));
        for envelope in lost.filter(|it| is_displayed(moment.view, run.world(), it)) {
            let message = MessageView::new(moment, envelope, MessageState::JustLost);
            self.messages.push(message);
        }
    }

    /// Shows the delivery that `step` made, if any. Returns the index of the reply if an acceptor
    /// received the message, or else that of the message itself.
    pub(super) fn add_delivery(&mut self, moment: &Moment<'_>, step: &'a Step) -> Option<usize> {
        let envelope = match &step.action {
            Action::Deliver(envelope) if moment.view.shows_message(envelope) => envelope,
            _ => return None,
        };
        self.arrival = Some(envelope);
        let is_reply = |envelope: &Envelope| matches!(envelope.from, ProcessId::Acceptor(_));
        // The reply of a hidden acceptor would seem to come from above.
        if is_reply(envelope) && self.node(envelope.from).is_none() {
            return None;
        }
        let reply = self.position(|it| it.is_new && is_reply(it.envelope));
        reply.or_else(|| Some(self.add_delivered(moment, envelope)))
    }

    /// Adds `envelope` at its receiver, and returns its index.
    pub(super) fn add_delivered(&mut self, moment: &Moment<'_>, envelope: &'a Envelope) -> usize {
        self.messages.push(MessageView {
            tag: Some(Tag::Delivered),
            ..MessageView::new(moment, envelope, MessageState::JustDelivered)
        });
        self.messages.len() - 1
    }

    pub(super) fn position(&self, is_it: impl Fn(&MessageView<'_>) -> bool) -> Option<usize> {
        self.messages.iter().position(is_it)
    }

    /// Returns the indices of the messages that the last step sent, if they are one broadcast.
    pub(super) fn broadcast(&self, moment: &Moment<'_>) -> Vec<usize> {
        let sent = self.messages.iter().positions(|it| it.is_new).collect_vec();
        let mut contents = sent.iter().map(|&it| &self.messages[it].envelope.message);
        let is_broadcast = sent.len() > 1 && contents.all_equal() && !moment.is_before_arrival();
        if is_broadcast { sent } else { Vec::new() }
    }
}

// What their labels say.
impl Picture<'_> {
    pub(super) fn mark_rejections(&mut self) {
        for message in &mut self.messages {
            message.rejects = rejected_ballot(message.envelope);
            // "rejects 0.1 delivered" would sound like both a failure and a success.
            message.tag.take_if(|_| message.rejects.is_some());
        }
    }

    /// Gives the messages their digits, and writes those in front of them if `are_shown`.
    pub(super) fn add_digits(&mut self, moment: &Moment<'_>, are_shown: bool) {
        self.shows_digits = are_shown;
        let digits = moment.run.digits();
        let messages = self.messages.iter_mut();
        for message in messages.filter(|it| it.state == MessageState::Deliverable) {
            message.digit = digits.of(message.envelope);
            if message.digit.is_some() {
                message.promote(Rank::Numbered);
            }
        }
    }

    pub(super) fn add_arrival_times(&mut self, moment: &Moment<'_>) {
        let Some((clock, now)) = moment.run.clock().zip(moment.now) else {
            return;
        };
        let messages = self.messages.iter_mut();
        for message in messages.filter(|it| it.has_label() && !it.is_held()) {
            let arrival = clock.arrival_time(message.envelope);
            message.time_to_arrival = arrival.map(|time| time.saturating_sub(now));
        }
    }

    /// Tags a filled message as in flight if no other is. Otherwise those would seem not to be.
    pub(super) fn tag_lone_message(&mut self) {
        let in_flight = self.messages.iter_mut().filter(|it| it.is_in_flight());
        if let Ok(message) = in_flight.exactly_one()
            && message.emphasis == Emphasis::Filled
        {
            message.tag = Some(Tag::InFlight);
        }
    }
}

// Which of them stand out.
impl Picture<'_> {
    /// Marks the message that moves next, and returns its index if it can be delivered.
    pub(super) fn mark_next(&mut self, moment: &Moment<'_>) -> Option<usize> {
        let envelope = moment.next_message()?;
        let index = self.position(|it| it.is_in_flight() && it.envelope == envelope)?;
        let message = &mut self.messages[index];
        message.is_next = true;
        message.promote(match moment.selection {
            Some(_) => Rank::Selected,
            None => Rank::Next,
        });
        if moment.is_picking_message() {
            message.emphasis = Emphasis::Selected;
        }
        (!message.is_held()).then_some(index)
    }

    /// Makes the labels stay put from step to step. A held message is quiet until it is selected.
    pub(super) fn keep_rows(&mut self, moment: &Moment<'_>) {
        self.has_steady_labels = true;
        let rows = rows_of_digits(moment.run);
        for message in &mut self.messages {
            if message.is_held() && !message.is_next {
                message.emphasis = Emphasis::Quiet;
            }
            if let Some(row) = message.digit.and_then(|it| rows[usize::from(it) - 1]) {
                message.kept_row = Some(row);
                message.promote(Rank::Settled);
            }
        }
    }

    /// Keeps, of the labels at the acceptors, only those that the last step or the next is about,
    /// and those that are alone in their column. The others become dots.
    pub(super) fn fold_crowd(&mut self) {
        let news = self.messages.iter().enumerate();
        let news = news.filter(|(_, it)| it.is_next || it.is_new);
        let news: FxHashSet<_> = news.map(|(index, it)| it.label_index(index)).collect();
        let waits_at_acceptor = |it: &MessageView<'_>| {
            let is_waiting = it.has_label() && it.state == MessageState::Deliverable;
            is_waiting && matches!(waits_at(it.envelope), ProcessId::Acceptor(_))
        };
        let waiting = self.messages.iter().positions(waits_at_acceptor);
        let columns = waiting.into_group_map_by(|&it| waits_at(self.messages[it].envelope));
        for column in columns.into_values() {
            for &index in &column {
                let message = &mut self.messages[index];
                // The few labels that are left take the row that is clear of the dots and the wires.
                message.kept_row = None;
                if column.len() > 1 && !news.contains(&index) {
                    message.emphasis = Emphasis::Quiet;
                }
            }
        }
    }

    /// Ranks what the last step has sent, lost or delivered above the older messages.
    pub(super) fn favor_news(&mut self) {
        for message in &mut self.messages {
            if message.is_new || message.state == MessageState::JustLost {
                message.promote(Rank::New);
            } else if message.state == MessageState::JustDelivered {
                message.promote(Rank::Delivered);
            }
        }
    }

    /// Ranks the subject above the next message if it is a rejection, or if `step` is a milestone.
    pub(super) fn favor_milestone(&mut self, step: Option<&Step>) {
        if let Some(subject) = self.subject.map(|index| &mut self.messages[index])
            && (subject.rejects.is_some() || step.and_then(Milestone::of).is_some())
        {
            subject.promote(Rank::Milestone);
        }
    }

    /// Fills the labels at `indices`, and gives a single one its wire. A fill would make a crashed
    /// sender look alive.
    pub(super) fn fill(&mut self, mut indices: Vec<usize>) {
        indices.retain(|&index| !self.messages[index].is_orphan);
        for &index in &indices {
            self.messages[index].emphasis = Emphasis::Filled;
            self.messages[index].promote(Rank::Filled);
        }
        self.point_out(indices.into_iter().exactly_one().ok());
    }

    /// Gives a wire to the only message that can be delivered, so that it doesn't seem to float.
    pub(super) fn wire_lone_message(&mut self) {
        let messages = self.messages.iter();
        let deliverable = messages.positions(|it| it.state == MessageState::Deliverable);
        self.add_wire(WireRole::Background, deliverable.exactly_one().ok());
    }

    /// Points out the message at `index` with a wire or, if it has been delivered, with a trail.
    pub(super) fn point_out(&mut self, index: Option<usize>) {
        if index.is_some_and(|it| self.messages[it].is_in_flight()) {
            self.add_wire(WireRole::Focus, index);
        } else {
            self.add_wire(WireRole::Trail, index);
        }
    }

    /// Adds a wire, except for a solid one from a crashed sender, which would make it look alive.
    pub(super) fn add_wire(&mut self, role: WireRole, messages: impl IntoIterator<Item = usize>) {
        let mut messages = Vec::from_iter(messages);
        messages.retain(|&index| role == WireRole::Trail || !self.messages[index].is_orphan);
        if !messages.is_empty() {
            self.wires.push(WireView { messages, role });
        }
    }
}

// Which of them share a label.
impl Picture<'_> {
    /// Lets the oldest message of each bundle stand for the others. A message keeps its own label if it
    /// `stays_apart`, has a digit, or is a second one for its slot, which a list of slots would hide.
    pub(super) fn merge_bundles(&mut self, stays_apart: impl Fn(&MessageView<'_>) -> bool) {
        let (mut labels, mut slots) = (FxHashMap::default(), FxHashSet::default());
        for index in 0..self.messages.len() {
            let message = &self.messages[index];
            let Some(key) = Bundle::of(message.envelope).map(|it| (it, message.state)) else {
                continue;
            };
            let (slot, rank) = (message.envelope.message.slot(), message.rank);
            if stays_apart(message) || message.copies > 1 || !slots.insert((key, slot)) {
                continue;
            }
            let label = *labels.entry(key).or_insert(index);
            if label != index && message.digit.is_none() {
                self.messages[index].emphasis = Emphasis::MergedInto(label);
                self.messages[label].other_slots.extend(slot);
                self.messages[label].promote(rank);
            }
        }
        for index in self.wires.iter_mut().flat_map(|wire| &mut wire.messages) {
            *index = self.messages[*index].label_index(*index);
        }
    }
}
