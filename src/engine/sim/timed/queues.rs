//! The timing of each message: at the sender, in the network, and in the receiver's queue.
//!
//! Each machine has one *processor*, which takes a fixed *service time* to send or receive a
//! message.

use std::sync::Arc;
use std::time::Duration;

use imbl::OrdMap;

use super::settings::{TimingSettings, truncate_to_millis};
use crate::engine::protocol::{Cluster, Message};
use crate::engine::sim::rng::Rng;
use crate::engine::sim::{Action, Envelope, Machine, World};

/// A lower bound on the network delay. Without it, virtual time might never advance.
const MIN_DELAY: Duration = Duration::from_millis(1);

#[derive(Clone, Debug)]
struct Arrival {
    envelope: Envelope,
    /// Whether the message will be dropped, instead of delivered, when it is due.
    is_lost: bool,
}

/// Keyed by arrival time, then by send order.
type Inbox = OrdMap<(Duration, u64), Arc<Arrival>>;

/// The arrival time of each copy of each message in flight.
#[derive(Clone, Debug)]
pub(super) struct ArrivalQueue {
    /// The messages for each machine. The key `None` holds the messages that take no service time.
    inboxes: OrdMap<Option<Machine>, Inbox>,
    pub(super) processors: Processors,
    cluster: Cluster,
    sent_count: u64,
    rng: Rng,
}

impl ArrivalQueue {
    pub(super) fn new(seed: u64, cluster: Cluster) -> Self {
        Self {
            inboxes: OrdMap::new(),
            processors: Processors::default(),
            cluster,
            sent_count: 0,
            rng: Rng::new(seed),
        }
    }

    pub(super) fn reseed(&mut self, seed: u64) {
        self.rng = Rng::new(seed);
    }

    /// Adds the work of sending `envelope` to the sender's processor, and returns the time at which
    /// the message can leave.
    pub(super) fn occupy_sender(
        &mut self,
        envelope: &Envelope,
        now: Duration,
        settings: &TimingSettings,
    ) -> Duration {
        if !takes_service_time(envelope, self.cluster) {
            return now;
        }
        let sender = Machine::hosting(envelope.from, self.cluster);
        self.processors.occupy(sender, now, settings.service_time)
    }

    /// Picks at random when a message arrives, and whether it is lost. Messages within a machine
    /// arrive immediately.
    pub(super) fn transmit(
        &mut self,
        envelope: &Envelope,
        departure: Duration,
        settings: &TimingSettings,
        world: &World,
    ) {
        let (delay, is_lost) = if envelope.is_local(self.cluster) {
            (Duration::ZERO, false)
        } else {
            let is_lost = self.rng.next_below(100) < usize::from(settings.loss_percent);
            (self.sample_delay(envelope, settings, world), is_lost)
        };
        let arrival = Arrival { envelope: envelope.clone(), is_lost };
        let inbox = self.inboxes.entry(self.inbox_key(envelope)).or_default();
        inbox.insert((departure + delay, self.sent_count), Arc::new(arrival));
        self.sent_count += 1;
    }

    fn sample_delay(
        &mut self,
        envelope: &Envelope,
        settings: &TimingSettings,
        world: &World,
    ) -> Duration {
        let jitter = truncate_to_millis(settings.delay * u32::from(settings.jitter_percent) / 100);
        let spread = 2 * jitter.as_millis() as usize;
        let extra = Duration::from_millis(self.rng.next_below(spread + 1) as u64);
        let delay = (settings.delay.saturating_sub(jitter) + extra).max(MIN_DELAY);
        if world.is_slow(envelope.from) || world.is_slow(envelope.to) {
            return delay * TimingSettings::SLOW_MACHINE_DELAY_FACTOR;
        }
        delay
    }

    /// Removes the earliest copy of `envelope`, and adds the work of receiving it to the receiver's
    /// processor.
    pub(super) fn receive(
        &mut self,
        envelope: &Envelope,
        now: Duration,
        settings: &TimingSettings,
    ) {
        self.remove(envelope);
        if let Some(receiver) = self.inbox_key(envelope) {
            self.processors.occupy(receiver, now, settings.service_time);
        }
    }

    /// Removes the earliest copy of `envelope`.
    pub(super) fn remove(&mut self, envelope: &Envelope) {
        if let Some(key) = self.key_of_earliest_copy(envelope) {
            let inbox_key = self.inbox_key(envelope);
            self.inboxes[&inbox_key].remove(&key);
        }
    }

    /// Frees the processor of `machine`. Also forgets the messages that are no longer in `world`
    /// because of the crash, such as the machine's messages to itself.
    pub(super) fn observe_crash(&mut self, machine: Machine, now: Duration, world: &World) {
        self.processors.abort(machine, now);
        for (inbox_key, inbox) in &self.inboxes.clone() {
            for (key, arrival) in inbox {
                if !world.network().contains(&arrival.envelope) {
                    self.inboxes[inbox_key].remove(key);
                }
            }
        }
    }

    pub(super) fn arrival_time(&self, envelope: &Envelope) -> Option<Duration> {
        self.key_of_earliest_copy(envelope).map(|(time, _)| time)
    }

    fn key_of_earliest_copy(&self, envelope: &Envelope) -> Option<(Duration, u64)> {
        let inbox = self.inboxes.get(&self.inbox_key(envelope))?;
        let (key, _) = inbox.iter().find(|(_, arrival)| arrival.envelope == *envelope)?;
        Some(*key)
    }

    /// Returns the next delivery or loss, which is due once the message has arrived and its
    /// receiver is idle. A message is not delivered while its receiver is down or its link is cut.
    pub(super) fn next_delivery_or_drop(&self, world: &World) -> Option<(Duration, Action)> {
        let can_arrive = |arrival: &Arrival| arrival.is_lost || !world.is_held(&arrival.envelope);
        let next_per_inbox = self.inboxes.iter().filter_map(|(inbox_key, inbox)| {
            // Try the first message before searching, because an iterator is slow to create.
            let (&(time, order), arrival) = match inbox.get_min()? {
                (key, first) if can_arrive(first) => (key, first),
                _ => inbox.iter().find(|(_, arrival)| can_arrive(arrival))?,
            };
            let idle_at = inbox_key.map_or(time, |machine| self.processors.busy_until(machine));
            Some(((time.max(idle_at), order), arrival))
        });
        let ((time, _), arrival) = next_per_inbox.min_by_key(|(key, _)| *key)?;
        let envelope = arrival.envelope.clone();
        if arrival.is_lost {
            return Some((time, Action::Drop(envelope)));
        }
        Some((time, Action::Deliver(envelope)))
    }

    /// Returns the receiving machine, or `None` if `envelope` takes no service time.
    fn inbox_key(&self, envelope: &Envelope) -> Option<Machine> {
        takes_service_time(envelope, self.cluster)
            .then(|| Machine::hosting(envelope.to, self.cluster))
    }
}

/// Returns `true` if `envelope` occupies processors. The metrics count only these messages.
///
/// Pings and pongs skip the queues, as if they had a thread of their own. Otherwise a new leader
/// would reply too late while it repeats phase 2 for a long log. It would then be replaced, and the
/// same would happen to its successor.
pub(super) fn takes_service_time(envelope: &Envelope, cluster: Cluster) -> bool {
    let is_heartbeat = matches!(envelope.message, Message::Ping { .. } | Message::Pong { .. });
    !is_heartbeat && !envelope.is_local(cluster)
}

/// The processor of one machine, which receives or sends one message at a time.
#[derive(Clone, Copy, Debug, Default)]
struct Processor {
    busy_until: Duration,
    /// Includes the work that is queued but not yet done.
    total_service_time: Duration,
}

/// The processor of each machine.
#[derive(Clone, Debug, Default)]
pub(super) struct Processors(OrdMap<Machine, Processor>);

impl Processors {
    /// Adds `service_time` to the work of `machine`, and returns the time at which it is done.
    fn occupy(&mut self, machine: Machine, now: Duration, service_time: Duration) -> Duration {
        let processor = self.0.entry(machine).or_default();
        processor.busy_until = processor.busy_until.max(now) + service_time;
        processor.total_service_time += service_time;
        processor.busy_until
    }

    /// Discards the unfinished work of a machine that crashes.
    fn abort(&mut self, machine: Machine, now: Duration) {
        let processor =
            Processor { busy_until: now, total_service_time: self.busy_time(machine, now) };
        self.0.insert(machine, processor);
    }

    pub(super) fn busy_until(&self, machine: Machine) -> Duration {
        self.get(machine).busy_until
    }

    /// Returns the total time that `machine` has been busy up to `now`.
    pub(super) fn busy_time(&self, machine: Machine, now: Duration) -> Duration {
        let Processor { busy_until, total_service_time } = self.get(machine);
        total_service_time.saturating_sub(busy_until.saturating_sub(now))
    }

    fn get(&self, machine: Machine) -> Processor {
        self.0.get(&machine).copied().unwrap_or_default()
    }
}
