//! Ordering of the messages in flight, and assignment of their digit keys.
//!
//! The network is an unordered multiset, so a message's age and digit are tracked here. Each
//! state's queue is derived from the previous one and shares most of its memory. An ordinary step
//! examines only the messages that it sent and the ends of the queue, no matter how many messages
//! are in flight.

use std::sync::Arc;

use imbl::OrdMap;

use crate::protocol::ProcessId;
use crate::sim::{Action, Envelope, MessageRelevance, Step, World};

use super::in_flight::{InFlightMessage, sort_for_display};

/// Number of messages that can have a digit: the keys 1 to 9.
pub(super) const DIGIT_COUNT: usize = 9;

/// A section of the queue: what a message was when it was last examined.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum DeliveryStatus {
    /// Deliverable. It may have become stale since, which only [`is_live`] can tell.
    PresumedLive,
    /// Deliverable, but its receiver is not ready for it.
    Early,
    /// Deliverable, but stale.
    Stale,
    /// Not deliverable.
    Held,
}

impl DeliveryStatus {
    fn classify(envelope: &Envelope, world: &World) -> Self {
        if world.check_deliverable(envelope).is_err() {
            return Self::Held;
        }
        match world.relevance_of(envelope) {
            MessageRelevance::Live => Self::PresumedLive,
            MessageRelevance::Early => Self::Early,
            MessageRelevance::Stale => Self::Stale,
        }
    }
}

/// The sort key of a message: by status, then oldest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct QueuePosition {
    status: DeliveryStatus,
    sent_at_step: u32,
    /// Orders the messages sent in one step.
    index: u32,
}

impl QueuePosition {
    fn first_with_status(status: DeliveryStatus, sent_at_step: u32) -> Self {
        Self {
            status,
            sent_at_step,
            index: 0,
        }
    }
}

/// The distinct messages in flight in one state.
#[derive(Clone, Debug, Default)]
pub(super) struct MessageQueue {
    queue: OrdMap<QueuePosition, Arc<Envelope>>,
    positions: OrdMap<Arc<Envelope>, QueuePosition>,
    /// The message assigned to each digit, starting with 1.
    messages_by_digit_key: [Option<Arc<Envelope>>; DIGIT_COUNT],
}

impl MessageQueue {
    /// Queues the messages of `world` that pass `is_shown`, as if they had just been sent.
    pub(super) fn new(world: &World, is_shown: impl Fn(&Envelope) -> bool) -> Self {
        let in_flight = world
            .network()
            .messages_with_copy_counts()
            .map(|(envelope, _)| envelope);
        let shown = in_flight.filter(|envelope| is_shown(envelope)).collect();
        let mut queue = Self::default();
        queue.enqueue(sort_for_display(shown, |envelope| envelope), 0, world);
        queue.assign_digit_keys(world);
        queue
    }

    /// Returns the queue after `step`, which is step `number` of its run.
    pub(super) fn after_step(
        &self,
        number: u32,
        step: &Step,
        is_shown: impl Fn(&Envelope) -> bool,
    ) -> Self {
        let world = &step.after.world;
        let mut next = self.clone();
        if let Some(envelope) = step.action.envelope() {
            next.refresh_message_status(envelope, world);
        }
        if affects_all_messages(&step.action) {
            for envelope in self.queue.values() {
                next.refresh_message_status(envelope, world);
            }
        }
        if let Some(receiver) = early_message_receiver_to_recheck(step) {
            let early = self.messages_with_status(DeliveryStatus::Early);
            for envelope in early.filter(|envelope| envelope.to == receiver) {
                next.refresh_message_status(envelope, world);
            }
        }
        let sent = step.sent_messages().filter(|envelope| is_shown(envelope));
        next.enqueue(sent, number, world);
        next.reclassify_newest_live(world);
        next.assign_digit_keys(world);
        next
    }

    /// Returns the messages in queue order. `world` is the state that this queue belongs to.
    pub(super) fn messages(
        &self,
        world: &World,
    ) -> impl DoubleEndedIterator<Item = InFlightMessage> {
        let envelopes = self.queue.values();
        envelopes.map(|envelope| self.in_flight_message(envelope, world))
    }

    /// Returns the message assigned to each digit, starting with 1.
    pub(super) fn messages_by_digit_key(&self) -> [Option<&Envelope>; DIGIT_COUNT] {
        self.messages_by_digit_key.each_ref().map(Option::as_deref)
    }

    /// Returns the oldest deliverable message that would have an effect now.
    pub(super) fn oldest_live(&self, world: &World) -> Option<&Envelope> {
        self.oldest_live_since(0, world)
    }

    /// Returns the first live message of the latest step that sent one, preferring senders that
    /// are up.
    pub(super) fn newest_live(&self, world: &World) -> Option<&Envelope> {
        let newest_from = |is_up: bool| {
            self.presumed_live_since(0).rfind(|(_, envelope)| {
                world.is_up(envelope.from) == is_up && is_live(envelope, world)
            })
        };
        let (newest, _) = newest_from(true).or_else(|| newest_from(false))?;
        self.oldest_live_since(newest.sent_at_step, world)
    }

    fn oldest_live_since(&self, step: u32, world: &World) -> Option<&Envelope> {
        let mut envelopes = self
            .presumed_live_since(step)
            .map(|(_, envelope)| envelope.as_ref());
        envelopes.find(|envelope| is_live(envelope, world))
    }

    fn presumed_live_since(
        &self,
        step: u32,
    ) -> impl DoubleEndedIterator<Item = (&QueuePosition, &Arc<Envelope>)> {
        let start = QueuePosition::first_with_status(DeliveryStatus::PresumedLive, step);
        let end = QueuePosition::first_with_status(DeliveryStatus::Early, 0);
        self.queue.range(start..end)
    }

    /// Describes `envelope`, which must be in the queue.
    pub(super) fn in_flight_message(&self, envelope: &Envelope, world: &World) -> InFlightMessage {
        let position = self.positions[envelope];
        InFlightMessage {
            envelope: envelope.clone(),
            copies: world.network().copy_count(envelope),
            sent_at_step: position.sent_at_step,
            relevance: world.relevance_of(envelope),
            is_held: position.status == DeliveryStatus::Held,
            digit: self.digit_key_of(envelope),
        }
    }

    fn digit_key_of(&self, envelope: &Envelope) -> Option<u8> {
        let mut digits = (1..).zip(self.messages_by_digit_key());
        digits.find_map(|(digit, holder)| (holder == Some(envelope)).then_some(digit))
    }

    fn messages_with_status(&self, status: DeliveryStatus) -> impl Iterator<Item = &Arc<Envelope>> {
        let rest = self
            .queue
            .range(QueuePosition::first_with_status(status, 0)..);
        rest.map_while(move |(position, envelope)| (position.status == status).then_some(envelope))
    }

    fn status_of(&self, envelope: &Envelope) -> Option<DeliveryStatus> {
        self.positions.get(envelope).map(|position| position.status)
    }

    fn is_stale(&self, envelope: &Envelope) -> bool {
        self.status_of(envelope) == Some(DeliveryStatus::Stale)
    }

    fn enqueue<'a>(
        &mut self,
        sent: impl IntoIterator<Item = &'a Envelope>,
        sent_at_step: u32,
        world: &World,
    ) {
        for (index, envelope) in (0..).zip(sent) {
            let position = QueuePosition {
                status: DeliveryStatus::classify(envelope, world),
                sent_at_step,
                index,
            };
            self.insert_or_move(position, Arc::new(envelope.clone()));
        }
    }

    fn insert_or_move(&mut self, position: QueuePosition, envelope: Arc<Envelope>) {
        if let Some(old) = self.positions.insert(Arc::clone(&envelope), position) {
            self.queue.remove(&old);
        }
        self.queue.insert(position, envelope);
    }

    /// Updates the status of `envelope`, or removes it if it has left the network.
    fn refresh_message_status(&mut self, envelope: &Envelope, world: &World) {
        let Some((queued, &position)) = self.positions.get_key_value(envelope) else {
            return;
        };
        if !world.network().contains(envelope) {
            self.positions.remove(envelope);
            self.queue.remove(&position);
            return;
        }
        let status = DeliveryStatus::classify(envelope, world);
        if status != position.status {
            self.insert_or_move(QueuePosition { status, ..position }, Arc::clone(queued));
        }
    }

    /// Moves messages that are no longer live away from the two positions where
    /// [`Self::newest_live`] starts its search, so that it doesn't rescan them on every call.
    fn reclassify_newest_live(&mut self, world: &World) {
        let before = self.clone();
        let mut stays_live = |envelope: &Envelope| {
            self.refresh_message_status(envelope, world);
            self.status_of(envelope) == Some(DeliveryStatus::PresumedLive)
        };
        let newest = before
            .presumed_live_since(0)
            .rfind(|(_, envelope)| stays_live(envelope));
        let Some((newest, _)) = newest else { return };
        for (_, envelope) in before.presumed_live_since(newest.sent_at_step) {
            if stays_live(envelope) {
                break;
            }
        }
    }

    /// Reclassifies the messages that are next in line for a digit, until `count` of them have
    /// proved not to be stale.
    fn reclassify_oldest(&mut self, mut count: usize, world: &World) {
        let before = self.clone();
        for envelope in before.messages_awaiting_digit_key() {
            if count == 0 {
                return;
            }
            self.refresh_message_status(envelope, world);
            count -= usize::from(!self.is_stale(envelope));
        }
    }

    fn assign_digit_keys(&mut self, world: &World) {
        self.release_undeliverable_digit_keys(world);
        let holders = self.messages_by_digit_key.iter().flatten();
        let available = DIGIT_COUNT - holders.filter(|holder| !self.is_stale(holder)).count();
        self.reclassify_oldest(available, world);

        let oldest = self.messages_awaiting_digit_key().take(available);
        let mut newcomers: Vec<_> = oldest.cloned().collect();
        self.take_keys_from_stale_messages(newcomers.len());
        let stale = self.messages_with_status(DeliveryStatus::Stale);
        let stale = stale.filter(|envelope| self.digit_key_of(envelope).is_none());
        newcomers.extend(stale.take(DIGIT_COUNT).cloned());
        newcomers.truncate(self.count_free_digit_keys());

        let free = self
            .messages_by_digit_key
            .iter_mut()
            .filter(|holder| holder.is_none());
        for (holder, envelope) in free.zip(sort_for_display(newcomers, Arc::as_ref)) {
            *holder = Some(envelope);
        }
    }

    fn count_free_digit_keys(&self) -> usize {
        self.messages_by_digit_key
            .iter()
            .filter(|holder| holder.is_none())
            .count()
    }

    fn release_undeliverable_digit_keys(&mut self, world: &World) {
        for (index, holder) in self.messages_by_digit_key.clone().into_iter().enumerate() {
            let Some(envelope) = holder else { continue };
            self.refresh_message_status(&envelope, world);
            if matches!(self.status_of(&envelope), None | Some(DeliveryStatus::Held)) {
                self.messages_by_digit_key[index] = None;
            }
        }
    }

    /// Returns the deliverable messages that have no digit and are not known to be stale.
    fn messages_awaiting_digit_key(&self) -> impl Iterator<Item = &Arc<Envelope>> {
        self.messages_with_status(DeliveryStatus::PresumedLive)
            .chain(self.messages_with_status(DeliveryStatus::Early))
            .filter(|envelope| self.digit_key_of(envelope).is_none())
    }

    /// Reclaims digits from stale messages until `needed` are free. Otherwise stale messages, which
    /// users rarely deliver, would end up holding every digit.
    fn take_keys_from_stale_messages(&mut self, needed: usize) {
        for index in 0..DIGIT_COUNT {
            if self.count_free_digit_keys() >= needed {
                return;
            }
            let holder = self.messages_by_digit_key[index].as_ref();
            if holder.is_some_and(|holder| self.is_stale(holder)) {
                self.messages_by_digit_key[index] = None;
            }
        }
    }
}

fn is_live(envelope: &Envelope, world: &World) -> bool {
    world.relevance_of(envelope) == MessageRelevance::Live
}

/// Returns the process for which `step` may have turned early messages into live ones.
fn early_message_receiver_to_recheck(step: &Step) -> Option<ProcessId> {
    let receiver = step.action.envelope()?.to;
    let ballot_num = |world: &World, id| world.acceptor(id).map(|found| found.state.ballot_num);
    let may_be_ready = match receiver {
        ProcessId::Acceptor(id) => {
            ballot_num(&step.before.world, id) != ballot_num(&step.after.world, id)
        }
        ProcessId::Replica(_) => true,
        ProcessId::Client(_) | ProcessId::Leader(_) => false,
    };
    may_be_ready.then_some(receiver)
}

/// Returns `true` if `action` can hold, release, discard or revive messages that it doesn't target.
fn affects_all_messages(action: &Action) -> bool {
    matches!(
        action,
        Action::Crash(_)
            | Action::Restart(_)
            | Action::Wipe(_)
            | Action::Partition(_)
            | Action::Heal
            | Action::SetOption(_)
    )
}
