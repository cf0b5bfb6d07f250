//! The arrival time of each message in flight, and random message loss.

use std::sync::Arc;
use std::time::Duration;

use imbl::OrdMap;

use crate::sim::rng::Rng;
use crate::sim::{Action, Envelope, World};

use super::settings::TimingSettings;

/// A lower bound on the network delay. Without it, virtual time might never advance.
const MIN_DELAY: Duration = Duration::from_millis(1);

#[derive(Clone, Debug)]
struct Arrival {
    envelope: Envelope,
    is_lost: bool,
}

/// One entry for each copy of each message in flight.
#[derive(Clone, Debug)]
pub(super) struct ArrivalQueue {
    /// Keyed by arrival time, then by send order.
    queue: OrdMap<(Duration, u64), Arc<Arrival>>,
    sent: u64,
    rng: Rng,
}

impl ArrivalQueue {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            queue: OrdMap::new(),
            sent: 0,
            rng: Rng::new(seed),
        }
    }

    pub(super) fn reseed(&mut self, seed: u64) {
        self.rng = Rng::new(seed);
    }

    /// Picks the delay and loss of a message sent at `now`. Local messages arrive immediately.
    pub(super) fn schedule_arrival_or_loss(
        &mut self,
        envelope: &Envelope,
        now: Duration,
        settings: &TimingSettings,
        world: &World,
    ) {
        let (delay, is_lost) = if envelope.is_local(world.cluster()) {
            (Duration::ZERO, false)
        } else {
            let is_lost = self.rng.next_below(100) < usize::from(settings.loss_percent);
            (self.sample_delay(envelope, settings, world), is_lost)
        };
        let envelope = envelope.clone();
        let arrival = Arc::new(Arrival { envelope, is_lost });
        self.queue.insert((now + delay, self.sent), arrival);
        self.sent += 1;
    }

    fn sample_delay(
        &mut self,
        envelope: &Envelope,
        settings: &TimingSettings,
        world: &World,
    ) -> Duration {
        let spread = 2 * settings.jitter.as_millis() as usize;
        let extra = Duration::from_millis(self.rng.next_below(spread + 1) as u64);
        let delay = (settings.delay.saturating_sub(settings.jitter) + extra).max(MIN_DELAY);
        if world.is_slow(envelope.from) || world.is_slow(envelope.to) {
            return delay * TimingSettings::SLOWDOWN;
        }
        delay
    }

    /// Removes the earliest copy of `envelope`. In a scheduled step, that is the first entry.
    pub(super) fn remove(&mut self, envelope: &Envelope) {
        if let Some(key) = self.key_of_earliest_copy(envelope) {
            self.queue.remove(&key);
        }
    }

    /// Removes the messages that were lost inside a machine when it crashed.
    pub(super) fn retain_in_flight(&mut self, world: &World) {
        for (key, arrival) in &self.queue.clone() {
            if !world.network().contains(&arrival.envelope) {
                self.queue.remove(key);
            }
        }
    }

    pub(super) fn arrival_time(&self, envelope: &Envelope) -> Option<Duration> {
        self.key_of_earliest_copy(envelope).map(|(time, _)| time)
    }

    fn key_of_earliest_copy(&self, envelope: &Envelope) -> Option<(Duration, u64)> {
        let mut entries = self.queue.iter();
        let (key, _) = entries.find(|(_, arrival)| arrival.envelope == *envelope)?;
        Some(*key)
    }

    /// Returns the next arrival. A message to a crashed node or over a cut link is dropped.
    pub(super) fn next_delivery_or_drop(&self, world: &World) -> Option<(Duration, Action)> {
        let ((time, _), arrival) = self.queue.get_min()?;
        let envelope = arrival.envelope.clone();
        if arrival.is_lost || world.check_deliverable(&envelope).is_err() {
            return Some((*time, Action::Drop(envelope)));
        }
        Some((*time, Action::Deliver(envelope)))
    }
}
