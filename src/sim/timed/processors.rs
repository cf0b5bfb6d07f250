//! The time that machines spend on messages.

use std::time::Duration;

use imbl::OrdMap;

use crate::sim::Machine;

/// A single server, which receives or sends one message at a time.
#[derive(Clone, Copy, Debug, Default)]
struct Processor {
    busy_until: Duration,
    /// The total service time, including the part that lies in the future.
    work: Duration,
}

/// The processor of each machine.
#[derive(Clone, Debug, Default)]
pub(super) struct Processors(OrdMap<Machine, Processor>);

impl Processors {
    /// Adds `service_time` to the work of `machine`, and returns the time at which it is done.
    pub(super) fn occupy(
        &mut self,
        machine: Machine,
        now: Duration,
        service_time: Duration,
    ) -> Duration {
        let processor = self.0.entry(machine).or_default();
        processor.busy_until = processor.busy_until.max(now) + service_time;
        processor.work += service_time;
        processor.busy_until
    }

    /// Discards the unfinished work of a machine that crashes.
    pub(super) fn abort(&mut self, machine: Machine, now: Duration) {
        let processor = Processor {
            busy_until: now,
            work: self.busy_time(machine, now),
        };
        self.0.insert(machine, processor);
    }

    pub(super) fn busy_until(&self, machine: Machine) -> Duration {
        self.get(machine).busy_until
    }

    /// Returns how long `machine` has been busy in all, up to `now`.
    pub(super) fn busy_time(&self, machine: Machine, now: Duration) -> Duration {
        let Processor { busy_until, work } = self.get(machine);
        work.saturating_sub(busy_until.saturating_sub(now))
    }

    fn get(&self, machine: Machine) -> Processor {
        self.0.get(&machine).copied().unwrap_or_default()
    }
}
