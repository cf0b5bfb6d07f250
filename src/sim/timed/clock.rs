//! The virtual clock and its timers.

use std::sync::Arc;
use std::time::Duration;

use imbl::OrdSet;

use crate::protocol::{LeaderId, ProcessId};
use crate::sim::schedule::recovery_timers::is_before_first_election;
use crate::sim::schedule::workload::{clients_in_turn_order, next_op};
use crate::sim::{Action, ActionClass, Envelope, Event, Machine, World};

use super::arrival_queue::ArrivalQueue;
use super::failure_detector::{FailureDetector, FailureDetectors};
use super::metrics::Metrics;
use super::retransmission::{RetransmissionTimers, action_on_timeout};
use super::settings::{InvalidTiming, TimingSettings, truncate_to_millis};

/// The virtual time, timers and metrics that belong to one state of a run.
///
/// A clock is a function of its settings and of the timed steps that it has observed, whether it
/// scheduled them or not. Cloning it takes constant time, so every state can keep its own.
#[derive(Clone, Debug)]
pub struct Clock {
    now: Duration,
    settings: Arc<TimingSettings>,
    /// The leaders that have yet to start their initial election, as in Figure 7.
    starting: OrdSet<LeaderId>,
    arrivals: ArrivalQueue,
    detectors: FailureDetectors,
    retransmissions: RetransmissionTimers,
    metrics: Metrics,
}

impl Clock {
    /// Starts a clock at time zero. The messages in flight in `world` count as just sent. If there
    /// has been no election yet, every leader starts one.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn new(settings: TimingSettings, world: &World) -> Result<Self, InvalidTiming> {
        settings.validate()?;
        let mut clock = Self {
            now: Duration::ZERO,
            starting: OrdSet::new(),
            arrivals: ArrivalQueue::new(settings.seed),
            detectors: FailureDetectors::default(),
            retransmissions: RetransmissionTimers::default(),
            metrics: Metrics::default(),
            settings: Arc::new(settings),
        };
        if is_before_first_election(world) {
            clock.starting = world.cluster().leaders().collect();
        }
        for envelope in world.network().all_copies() {
            clock.schedule_arrival(envelope, world);
        }
        for process in world.cluster().processes() {
            clock.sync_timers(process, world);
        }
        Ok(clock)
    }

    /// Returns this clock with other settings. Messages in flight keep their arrival times. A new
    /// back-off policy or base timeout restarts the countdowns and the metrics.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn with_settings(
        &self,
        settings: TimingSettings,
        world: &World,
    ) -> Result<Self, InvalidTiming> {
        settings.validate()?;
        let old = &self.settings;
        let mut clock = self.clone();
        if settings.seed != old.seed {
            clock.arrivals.reseed(settings.seed);
        }
        if (settings.back_off, settings.timeout) != (old.back_off, old.timeout) {
            clock.metrics.restart(self.now);
            for leader in world.cluster().leaders() {
                clock.detectors.reset(leader);
                clock
                    .detectors
                    .sync_with_leader_state(leader, self.now, world);
            }
        }
        clock.settings = Arc::new(settings);
        Ok(clock)
    }

    /// Returns the time of the last step.
    pub fn now(&self) -> Duration {
        self.now
    }

    /// Returns the settings in effect.
    pub fn settings(&self) -> &TimingSettings {
        &self.settings
    }

    /// Returns the measurements so far.
    pub fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    /// Returns the time at which the first copy of `envelope` arrives or is dropped, or `None` if
    /// it is not in flight.
    pub fn arrival_time(&self, envelope: &Envelope) -> Option<Duration> {
        self.arrivals.arrival_time(envelope)
    }

    /// Returns the failure detector of `leader`, or `None` if it is leading or has crashed.
    pub fn failure_detector_of_leader(&self, leader: LeaderId) -> Option<FailureDetector> {
        self.detectors.get(leader, &self.settings)
    }

    /// Returns the current timeout of `leader`. Only AIMD makes it differ from the base timeout.
    pub fn leader_timeout(&self, leader: LeaderId) -> Duration {
        self.detectors.timeout_of(leader, &self.settings)
    }

    /// Returns the action that is due next in `world`, and its time. Returns `None` if nothing will
    /// ever happen.
    ///
    /// `world` must be the result of the last step that this clock observed.
    pub fn next_action(&self, world: &World) -> Option<(Duration, Action)> {
        if let Some(action) = self.immediate_action(world) {
            return Some((self.now, action));
        }
        let arrival = self.arrivals.next_delivery_or_drop(world);
        let detection = self.detectors.next_ping_or_timeout(world, &self.settings);
        let events = arrival.into_iter().chain(detection);
        let event = events.min_by_key(|(time, _)| self.now.max(*time));
        let retry = self
            .retransmissions
            .next_expiry(self.settings.retransmission_interval())
            .filter(|(due, _)| event.as_ref().is_none_or(|(time, _)| due < time))
            .map(|(due, process)| (due, action_on_timeout(world, process)));
        let (time, action) = retry.or(event)?;
        Some((self.now.max(time), action))
    }

    /// Returns a startup election, or the next command of a client with no outstanding request.
    fn immediate_action(&self, world: &World) -> Option<Action> {
        if let Some(&leader) = self.starting.get_min() {
            return Some(Action::StartElection(leader));
        }
        let is_ready = |process| world.is_up(process) && !self.retransmissions.is_waiting(process);
        let client = clients_in_turn_order(world).find(|&client| is_ready(client.into()))?;
        Some(Action::Request(client, next_op(world)))
    }

    /// Returns the time at which a step requested for `time` takes place: rounded down to whole
    /// milliseconds, and never in the past.
    pub fn effective_step_time(&self, time: Duration) -> Duration {
        self.now.max(truncate_to_millis(time))
    }

    /// Advances to `time` and records a step in which `action` caused `events` and led to `world`.
    pub fn observe(&mut self, time: Duration, action: &Action, events: &[Event], world: &World) {
        self.now = self.effective_step_time(time);
        self.metrics.observe(self.now, action, events, world);
        self.observe_action(action, world);
        for event in events {
            match event {
                Event::Sent(envelope) => self.schedule_arrival(envelope, world),
                Event::Executed {
                    process: ProcessId::Leader(leader),
                    branch,
                } => self
                    .detectors
                    .observe_branch(*leader, branch, self.now, &self.settings),
                _ => {}
            }
        }
        for process in action.involved_processes() {
            self.sync_timers(process, world);
        }
    }

    fn observe_action(&mut self, action: &Action, world: &World) {
        match action.class() {
            ActionClass::Delivery(envelope) | ActionClass::Loss(envelope) => {
                self.arrivals.remove(envelope)
            }
            ActionClass::Duplication(envelope) => self.schedule_arrival(envelope, world),
            ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
                self.reset_machine_timers(machine, world);
            }
            ActionClass::Ping(leader) => self.detectors.observe_ping_sent(leader, self.now),
            ActionClass::Retransmission(process) => self.retransmissions.cancel(process),
            ActionClass::Initiative(_)
            | ActionClass::NetworkFault
            | ActionClass::NetworkRepair
            | ActionClass::Bookkeeping => {}
        }
    }

    fn schedule_arrival(&mut self, envelope: &Envelope, world: &World) {
        self.arrivals
            .schedule_arrival_or_loss(envelope, self.now, &self.settings, world);
    }

    fn reset_machine_timers(&mut self, machine: Machine, world: &World) {
        self.arrivals.retain_in_flight(world);
        for process in machine.processes() {
            self.retransmissions.cancel(process);
            if let ProcessId::Leader(leader) = process {
                self.detectors.reset(leader);
            }
        }
    }

    fn sync_timers(&mut self, process: ProcessId, world: &World) {
        self.retransmissions
            .sync_with_process_state(process, self.now, world);
        let ProcessId::Leader(leader) = process else {
            return;
        };
        self.detectors
            .sync_with_leader_state(leader, self.now, world);
        if !world.is_up(process) || world.leader_state(leader).has_scouted {
            self.starting.remove(&leader);
        }
    }
}
