//! The virtual [`Clock`] of timed mode, which says which action is due next. A [`Simulation`] pairs
//! a clock with a state, for timed runs that don't need to keep their steps.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use imbl::OrdSet;

use super::failure_detector::{FailureDetector, FailureDetectors};
use super::metrics::{Measurements, Metrics, TimeAxisMark};
use super::queues::ArrivalQueue;
use super::retransmission::RetransmissionTimers;
use super::settings::{BackOff, InvalidTiming, TimingSettings, truncate_to_millis};
use crate::engine::protocol::{AcceptorBranch, HandlerBranch, LeaderId, Message, ProcessId};
use crate::engine::sim::when_idle::{clients_in_turn_order, is_before_first_election};
use crate::engine::sim::{
    Action, ActionClass, Envelope, Event, Machine, NotEnabled, State, WaitForReply, World,
};

/// The virtual time, timers and metrics that belong to one state of a run.
///
/// A clock depends only on its settings and on the steps that it has observed, including steps that
/// it didn't schedule. Cloning it takes constant time, so every state can keep its own.
#[derive(Clone, Debug)]
pub struct Clock {
    now: Duration,
    step_count: u64,
    settings: Arc<TimingSettings>,
    /// The leaders that have yet to start their first election. In the paper's Figure 7, every
    /// leader begins with one.
    leaders_before_first_election: OrdSet<LeaderId>,
    /// The pending resend of a `p1a`, if the last step showed a leader that an acceptor had missed
    /// it. The resend is due at once.
    p1a_resend: Option<Action>,
    arrivals: ArrivalQueue,
    detectors: FailureDetectors,
    retransmissions: RetransmissionTimers,
    metrics: Metrics,
}

impl Clock {
    /// Starts a clock at time zero. The messages in flight in `world` count as just sent, and the
    /// elections under way as just started. If all leaders are up and there has been no election
    /// yet, each starts one.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn new(settings: TimingSettings, world: &World) -> Result<Self, InvalidTiming> {
        settings.validate()?;
        let mut clock = Self {
            now: Duration::ZERO,
            step_count: 0,
            leaders_before_first_election: OrdSet::new(),
            p1a_resend: None,
            arrivals: ArrivalQueue::new(settings.seed, world.cluster()),
            detectors: FailureDetectors::default(),
            retransmissions: RetransmissionTimers::default(),
            metrics: Metrics::new(world),
            settings: Arc::new(settings),
        };
        clock.record_settings_changed_since(&TimingSettings::default());
        if is_before_first_election(world) {
            clock.leaders_before_first_election = world.cluster().leaders().collect();
        }
        let running_leaders = world.leaders().iter().filter(|leader| leader.up);
        for &ballot in running_leaders.flat_map(|leader| leader.state.scouts.keys()) {
            clock.metrics.record_mark(Duration::ZERO, TimeAxisMark::Election(ballot));
        }
        for envelope in world.network().all_copies() {
            clock.transmit(envelope, Duration::ZERO, world);
        }
        for process in world.cluster().processes() {
            clock.sync_timers(process, world);
        }
        Ok(clock)
    }

    /// Returns this clock with other settings. Messages in flight keep their arrival times. A new
    /// back-off policy or base timeout restarts the failure detectors. The metrics are kept, and
    /// the change is recorded in them so that the throughput plot can mark when it happened.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn with_settings(
        &self,
        settings: TimingSettings,
        world: &World,
    ) -> Result<Self, InvalidTiming> {
        if self.step_count == 0 {
            return Self::new(settings, world);
        }
        settings.validate()?;
        let old = &self.settings;
        let mut clock = self.clone();
        if settings.seed != old.seed {
            clock.arrivals.reseed(settings.seed);
        }
        if (settings.back_off, settings.timeout) != (old.back_off, old.timeout) {
            for leader in world.cluster().leaders() {
                clock.detectors.reset(leader);
                clock.detectors.sync_with_leader_state(leader, self.now, world);
            }
        }
        clock.settings = Arc::new(settings);
        clock.record_settings_changed_since(old);
        Ok(clock)
    }

    fn record_settings_changed_since(&mut self, earlier: &TimingSettings) {
        for change in self.settings.changes_since(earlier) {
            let mark = TimeAxisMark::TimingChange(change);
            self.metrics.record_mark(self.now, mark);
        }
    }

    /// Returns the time of the last step.
    pub fn now(&self) -> Duration {
        self.now
    }

    /// Returns the number of steps since the clock started.
    pub fn step_count(&self) -> u64 {
        self.step_count
    }

    /// Returns the settings in effect.
    pub fn settings(&self) -> &TimingSettings {
        &self.settings
    }

    /// Returns the record of the run's completed commands, elections and faults.
    pub fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    /// Returns the measurements for `interval`, which may end after the last step.
    ///
    /// This takes time in proportion to the length of the interval, not of the run.
    pub fn measure(&self, interval: Range<Duration>) -> Measurements {
        self.metrics.measure(interval, &self.arrivals.processors)
    }

    /// Returns `true` if, at `now`, no command has completed for too long. The threshold is twice
    /// the usual latency, but at most four retransmission intervals. Until a latency is known, it
    /// is one interval.
    pub fn is_stalled(&self, now: Duration) -> bool {
        let interval = self.settings.retransmission_interval();
        let threshold = match self.metrics.usual_latency() {
            // Commands that waited through an earlier stall inflate the usual latency. Without the
            // cap, the next stall would go unnoticed for too long.
            Some(latency) => (latency * 2).min(interval * 4),
            None => interval,
        };
        self.metrics.time_since_last_response(now) > threshold
    }

    /// Returns which process is waiting for which reply, if the run is [stalled](Self::is_stalled)
    /// at `now`.
    pub fn diagnose_stall(&self, world: &World, now: Duration) -> Option<WaitForReply> {
        if !self.is_stalled(now) {
            return None;
        }
        WaitForReply::find_in_timed_run(world)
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

    /// Returns `true` if `leader` would stay passive after `rival` preempts it. That requires a
    /// back-off policy that waits, and pongs from `rival` that arrive often enough to prevent a
    /// timeout.
    pub(in crate::engine::sim) fn would_wait_if_preempted_by(
        &self,
        leader: LeaderId,
        rival: LeaderId,
        world: &World,
    ) -> bool {
        let longest_silence =
            self.longest_round_trip(leader, rival, world).max(self.settings.ping_interval);
        self.settings.back_off != BackOff::AtOnce
            && self.detectors.timeout_if_preempted(leader, &self.settings) > longest_silence
    }

    /// Returns `true` if `leader` could start an election even if `rival` answered every ping. That
    /// can happen if a reply may be late or lost, or if `leader` has yet to start its first
    /// election.
    pub(in crate::engine::sim) fn may_time_out_despite_pongs(
        &self,
        leader: LeaderId,
        rival: LeaderId,
        world: &World,
    ) -> bool {
        let detector = self.failure_detector_of_leader(leader);
        let timeout = self.detectors.timeout_of(leader, &self.settings);
        let time_left = detector.map_or(timeout, |detector| detector.time_left(self.now));
        let longest_silence =
            self.settings.ping_interval + self.longest_round_trip(leader, rival, world);
        self.leaders_before_first_election.contains(&leader)
            || self.settings.loss_percent > 0
            || time_left <= longest_silence
    }

    fn longest_round_trip(&self, leader: LeaderId, rival: LeaderId, world: &World) -> Duration {
        let delay = self.settings.delay * (100 + u32::from(self.settings.jitter_percent)) / 100;
        if world.is_slow(leader.into()) || world.is_slow(rival.into()) {
            return 2 * delay * TimingSettings::SLOW_MACHINE_DELAY_FACTOR;
        }
        2 * delay
    }

    /// Returns the action that is due next in `world`, and its time. Returns `None` if nothing will
    /// ever happen.
    ///
    /// `world` must be the result of the last step that this clock observed.
    pub fn next_action(&self, world: &World) -> Option<(Duration, Action)> {
        if let Some(action) = self.p1a_resend.clone().or_else(|| self.immediate_action(world)) {
            return Some((self.now, action));
        }
        let arrival = self.arrivals.next_delivery_or_drop(world);
        let ping_or_timeout = self.detectors.next_ping_or_timeout(world, &self.settings);
        let earliest = |candidates: [Option<(Duration, Action)>; 2]| {
            candidates.into_iter().flatten().min_by_key(|(time, _)| self.now.max(*time))
        };
        let other = earliest([arrival, ping_or_timeout]);
        let busy_until = |process| {
            let machine = Machine::hosting(process, world.cluster());
            self.arrivals.processors.busy_until(machine)
        };
        let interval = self.settings.retransmission_interval();
        let horizon = other.as_ref().map_or(Duration::MAX, |(time, _)| *time);
        let retry = self.retransmissions.next_expiry(interval, horizon, busy_until);
        // `arrival` wins a tie, so a machine empties its queue before it retransmits.
        let (time, action) = earliest([other, retry])?;
        Some((self.now.max(time), action))
    }

    /// Returns a leader's first election, or else a new command from a client that is not waiting.
    fn immediate_action(&self, world: &World) -> Option<Action> {
        if let Some(&leader) = self.leaders_before_first_election.get_min() {
            return Some(Action::StartElection(leader));
        }
        let is_ready = |process| world.is_up(process) && !self.retransmissions.is_waiting(process);
        let client = clients_in_turn_order(world).find(|&client| is_ready(client.into()))?;
        Some(Action::Submit(client, world.next_default_op()))
    }

    /// Returns the time at which a step requested for `time` takes place: rounded down to whole
    /// milliseconds, and never in the past.
    pub(crate) fn effective_step_time(&self, time: Duration) -> Duration {
        self.now.max(truncate_to_millis(time))
    }

    /// Advances to `time` and records a step in which `action` caused `events` and led to `world`.
    pub fn observe(&mut self, time: Duration, action: &Action, events: &[Event], world: &World) {
        self.now = self.effective_step_time(time);
        self.step_count += 1;
        self.metrics.advance_to(self.now, &self.arrivals.processors);
        self.metrics.observe(action, events, world);
        self.observe_action(action, world);
        self.p1a_resend = reaction_to_missed_p1a(action, world);
        let disk_wait = if events.iter().any(is_disk_write) {
            self.settings.disk_delay
        } else {
            Duration::ZERO
        };
        for event in events {
            match event {
                Event::Sent(envelope) => {
                    let ready = self.arrivals.occupy_sender(envelope, self.now, &self.settings);
                    self.transmit(envelope, ready + disk_wait, world);
                }
                // Sending takes time even if the receiver is down or the link is cut.
                Event::Lost(envelope) => {
                    self.arrivals.occupy_sender(envelope, self.now, &self.settings);
                }
                Event::Executed { process: ProcessId::Leader(leader), branch } => {
                    self.detectors.observe_branch(*leader, branch, self.now, &self.settings);
                }
                Event::Executed { .. } => {}
            }
        }
        for process in action.involved_processes() {
            self.sync_timers(process, world);
        }
    }

    fn observe_action(&mut self, action: &Action, world: &World) {
        match action.class() {
            ActionClass::Delivery(envelope) => {
                self.arrivals.receive(envelope, self.now, &self.settings);
            }
            ActionClass::Loss(envelope) => self.arrivals.remove(envelope),
            ActionClass::Duplication(envelope) => self.transmit(envelope, self.now, world),
            ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
                self.reset_machine_timers(machine, world);
            }
            ActionClass::Ping(leader) => self.detectors.observe_ping_sent(leader, self.now),
            ActionClass::Retransmission(process) => {
                self.retransmissions.observe_retry(process, self.now, world);
            }
            ActionClass::ProcessInitiative(_)
            | ActionClass::LinkCut
            | ActionClass::Slowdown(_)
            | ActionClass::NetworkRepair
            | ActionClass::OptionChangeOrWait => {}
        }
    }

    fn transmit(&mut self, envelope: &Envelope, departure: Duration, world: &World) {
        self.arrivals.transmit(envelope, departure, &self.settings, world);
    }

    fn reset_machine_timers(&mut self, machine: Machine, world: &World) {
        self.arrivals.observe_crash(machine, self.now, world);
        for process in machine.processes() {
            self.retransmissions.cancel(process);
            if let ProcessId::Leader(leader) = process {
                self.detectors.reset(leader);
            }
        }
    }

    fn sync_timers(&mut self, process: ProcessId, world: &World) {
        self.retransmissions.sync_with_process_state(process, self.now, world);
        let ProcessId::Leader(leader) = process else {
            return;
        };
        self.detectors.sync_with_leader_state(leader, self.now, world);
        if !world.is_up(process) || world.leader_state(leader).has_scouted {
            self.leaders_before_first_election.remove(&leader);
        }
    }
}

/// Returns [`Action::ResendP1a`] if `action` shows an active leader that an acceptor missed its
/// `p1a`. The sign of that is a `p2b` with a lower ballot than the `p2a` that it answers.
fn reaction_to_missed_p1a(action: &Action, world: &World) -> Option<Action> {
    let Action::Deliver(Envelope {
        from: ProcessId::Acceptor(acceptor),
        to: ProcessId::Leader(leader),
        message: Message::P2b { ballot_num, request: pvalue },
    }) = *action
    else {
        return None;
    };
    let should_resend = world.leader_state(leader).active && ballot_num < Some(pvalue.ballot);
    should_resend.then_some(Action::ResendP1a(leader, acceptor))
}

/// Returns `true` if an acceptor adopts a ballot or accepts a pvalue. A rejection writes nothing.
fn is_disk_write(event: &Event) -> bool {
    matches!(
        event.handler_branch(),
        Some(HandlerBranch::Acceptor(
            AcceptorBranch::P1aAdopt { .. } | AcceptorBranch::P2aAccept { .. }
        ))
    )
}

/// A timed run that keeps only its current state. Invariants are checked after every step.
///
/// # Examples
///
/// ```
/// use std::time::Duration;
/// use paxoscope::engine::sim::{Setup, Simulation, State, TimingSettings};
/// use paxoscope::engine::timeline::TimedRun;
///
/// let settings = TimingSettings {
///     jitter_percent: 0,
///     service_time: Duration::ZERO,
///     disk_delay: Duration::ZERO,
///     ..TimingSettings::default()
/// };
/// let mut simulation = Simulation::new(State::new(&Setup::default())?, settings)?;
/// let end = Duration::from_millis(3_100);
/// simulation.run_until_just_before(end)?;
/// // A command takes six message delays of 100 ms.
/// assert_eq!(simulation.clock().measure(Duration::ZERO..end).commands, 5);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Simulation {
    state: State,
    clock: Clock,
}

impl Simulation {
    /// Starts a run in `state` at time zero.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn new(state: State, settings: TimingSettings) -> Result<Self, InvalidTiming> {
        let clock = Clock::new(settings, &state.world)?;
        Ok(Self { state, clock })
    }

    /// Continues a run from `state`, which must be the result of the last step that `clock` saw.
    pub fn resume(state: State, clock: Clock) -> Self {
        Self { state, clock }
    }

    /// Returns the current state.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the clock, which has the metrics.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Changes the settings from now on, like [`Clock::with_settings`].
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn set_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming> {
        self.clock = self.clock.with_settings(settings, &self.state.world)?;
        Ok(())
    }

    /// Applies `action` at `time`, or now if that is later, and returns its events.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled. The run is then unchanged.
    pub fn apply_at(&mut self, time: Duration, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.state.apply(action)?;
        self.clock.observe(time, action, &events, &self.state.world);
        Ok(events)
    }
}
