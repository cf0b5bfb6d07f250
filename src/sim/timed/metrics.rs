//! Throughput, latency and cost of a timed run.

use std::time::Duration;

use imbl::OrdMap;

use crate::protocol::{Ballot, ClientBranch, CommandId, HandlerBranch, LeaderBranch, Message};
use crate::sim::{Action, ActionClass, Envelope, Event, Machine, World};

/// The shortest interval over which throughput is averaged.
const SMOOTHING: Duration = Duration::from_millis(500);

/// An event to mark on the time axis.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeAxisMark {
    /// A leader spawned a scout for this ballot.
    Election(Ballot),
    /// A node crashed.
    Crash(Machine),
    /// A node restarted.
    Restart(Machine),
    /// The network was partitioned.
    Partition,
    /// The network was healed.
    Heal,
}

/// Measurements since the clock started, or since the back-off policy last changed.
///
/// A command is complete when its client receives the first response. Methods that take `now`
/// accept any time at or after the last step, so a screen can animate between steps.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Metrics {
    start_time: Duration,
    /// The submission time of each command that is not yet complete.
    submitted: OrdMap<CommandId, Duration>,
    /// Cumulative number of completed commands, keyed by completion time.
    completed: OrdMap<Duration, u32>,
    /// Latency histogram: the number of commands with each latency.
    latencies: OrdMap<Duration, u32>,
    longest_response_gap: Duration,
    messages: u64,
    elections: u32,
    /// Keyed by time, then by the order of occurrence.
    recent_marks: OrdMap<(Duration, usize), TimeAxisMark>,
}

impl Metrics {
    /// Returns the time at which measuring began.
    pub fn start_time(&self) -> Duration {
        self.start_time
    }

    /// Returns the number of completed commands.
    pub fn completed_command_count(&self) -> u32 {
        self.completed.get_max().map_or(0, |(_, total)| *total)
    }

    /// Returns the number of scouts spawned.
    pub fn election_count(&self) -> u32 {
        self.elections
    }

    /// Returns the median time from submission to completion, or `None` without a measurement.
    pub fn median_latency(&self) -> Option<Duration> {
        let half = self.latencies.values().sum::<u32>() / 2;
        let mut seen = 0;
        self.latencies.iter().find_map(|(latency, count)| {
            seen += count;
            (seen > half).then_some(*latency)
        })
    }

    /// Returns the messages sent per completed command, or `None` if none has completed.
    ///
    /// Pings, pongs and messages within a machine are not counted.
    pub fn messages_per_command(&self) -> Option<f64> {
        let commands = self.completed_command_count();
        (commands > 0).then(|| self.messages as f64 / f64::from(commands))
    }

    /// Returns the time since the last command completed, or since measuring began if none has.
    pub fn time_since_last_response(&self, now: Duration) -> Duration {
        let last = self.completed.get_max().map(|(time, _)| *time);
        now.saturating_sub(last.unwrap_or(self.start_time))
    }

    /// Returns the longest time between two completions, or since the last one if that is longer.
    pub fn longest_response_gap(&self, now: Duration) -> Duration {
        self.longest_response_gap
            .max(self.time_since_last_response(now))
    }

    /// Returns `true` if no command has completed for more than twice the median latency.
    pub fn is_stalled(&self, now: Duration) -> bool {
        let silence = self.time_since_last_response(now);
        self.median_latency()
            .is_some_and(|latency| silence > latency * 2)
    }

    /// Returns how long `command` has been waiting, or `None` if it is complete or was submitted
    /// before the clock started.
    pub fn pending_command_age(&self, command: CommandId, now: Duration) -> Option<Duration> {
        Some(now.saturating_sub(*self.submitted.get(&command)?))
    }

    /// Returns the commands per second at `samples` evenly spaced times in the `span` that ends at
    /// `now`, oldest first.
    ///
    /// The rate is averaged over at least 0.5 s and holds from one completion to the next. It drops
    /// to zero when the next one is overdue by half the median latency.
    pub fn throughput_samples(&self, now: Duration, span: Duration, samples: usize) -> Vec<f64> {
        let hold = SMOOTHING.max(self.median_latency().unwrap_or_default() * 3 / 2);
        let ages = (0..samples as u32)
            .rev()
            .map(|age| span * age / samples as u32);
        let rates = ages.map(|age| self.throughput_at(now.checked_sub(age)?, hold));
        rates.map(Option::unwrap_or_default).collect()
    }

    fn throughput_at(&self, time: Duration, hold: Duration) -> Option<f64> {
        let (&end, &total) = self.completed.get_prev(&time)?;
        if time > end + hold {
            return None;
        }
        let earlier = self.completed.get_prev(&end.saturating_sub(SMOOTHING));
        let (start, before) = earlier.map_or((self.start_time, 0), |(&time, &total)| (time, total));
        let interval = SMOOTHING.max(end.saturating_sub(start));
        Some(f64::from(total - before) / interval.as_secs_f64())
    }

    /// Returns the faults and elections in the `span` that ends at `now`, oldest first.
    pub fn recent_marks(
        &self,
        now: Duration,
        span: Duration,
    ) -> impl DoubleEndedIterator<Item = (Duration, TimeAxisMark)> {
        let marks = self
            .recent_marks
            .range((now.saturating_sub(span), 0)..=(now, usize::MAX));
        marks.map(|(&(time, _), &mark)| (time, mark))
    }
}

// Recording.
impl Metrics {
    /// Discards the measurements so far. Commands in progress keep their submission times.
    pub(super) fn restart(&mut self, now: Duration) {
        *self = Self {
            start_time: now,
            submitted: self.submitted.clone(),
            ..Self::default()
        };
    }

    pub(super) fn observe(
        &mut self,
        now: Duration,
        action: &Action,
        events: &[Event],
        world: &World,
    ) {
        match action.class() {
            ActionClass::Crash(machine) => self.record_mark(now, TimeAxisMark::Crash(machine)),
            ActionClass::Restart(machine) => self.record_mark(now, TimeAxisMark::Restart(machine)),
            ActionClass::NetworkFault => self.record_mark(now, TimeAxisMark::Partition),
            ActionClass::NetworkRepair => self.record_mark(now, TimeAxisMark::Heal),
            ActionClass::Initiative(_)
            | ActionClass::Retransmission(_)
            | ActionClass::Ping(_)
            | ActionClass::Delivery(_)
            | ActionClass::Loss(_)
            | ActionClass::Duplication(_)
            | ActionClass::Bookkeeping => {}
        }
        for event in events {
            match event {
                Event::Sent(envelope) if counts_toward_message_total(envelope, world) => {
                    self.messages += 1;
                }
                Event::Executed { branch, .. } => self.observe_branch(now, action, branch),
                _ => {}
            }
        }
    }

    fn observe_branch(&mut self, now: Duration, action: &Action, branch: &HandlerBranch) {
        match *branch {
            HandlerBranch::Client(ClientBranch::Request { command })
                if matches!(action, Action::Request(..)) =>
            {
                self.submitted.insert(command, now);
            }
            HandlerBranch::Client(ClientBranch::Response {
                command,
                first: true,
            }) => self.record_completion(now, command),
            HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot }) => {
                self.elections += 1;
                self.record_mark(now, TimeAxisMark::Election(ballot));
            }
            _ => {}
        }
    }

    fn record_completion(&mut self, now: Duration, command: CommandId) {
        if let Some(latency) = self.pending_command_age(command, now) {
            self.submitted.remove(&command);
            *self.latencies.entry(latency).or_default() += 1;
        }
        if self.completed_command_count() > 0 {
            self.longest_response_gap = self.longest_response_gap(now);
        }
        self.completed
            .insert(now, self.completed_command_count() + 1);
    }

    fn record_mark(&mut self, now: Duration, mark: TimeAxisMark) {
        self.recent_marks
            .insert((now, self.recent_marks.len()), mark);
    }
}

fn counts_toward_message_total(envelope: &Envelope, world: &World) -> bool {
    let is_heartbeat = matches!(
        envelope.message,
        Message::Ping { .. } | Message::Pong { .. }
    );
    !is_heartbeat && !envelope.is_local(world.cluster())
}
