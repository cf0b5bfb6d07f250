//! Throughput, latency and cost of a timed run.

use std::fmt;
use std::ops::Range;
use std::time::Duration;

use imbl::OrdMap;

use super::queues::{Processors, takes_service_time};
use super::settings::TimingSetting;
use crate::engine::protocol::{
    Ballot, ClientBranch, Cluster, CommandId, HandlerBranch, LeaderBranch, Op, ProcessId,
};
use crate::engine::sim::{Action, ActionClass, Event, Machine, OptionChange, Partition, World};

/// The interval at which [`Totals`] are saved. A measurement that uses them is exact only if its
/// start and end are multiples of this interval.
const CHECKPOINT_MILLIS: u32 = 100;

/// The number of recent commands that define the usual latency.
const USUAL_LATENCY_SAMPLES: usize = 15;

/// An event to mark on the time axis of the throughput or latency plot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeAxisMark {
    /// A leader spawned a scout for this ballot.
    Election(Ballot),
    /// A machine crashed.
    Crash(Machine),
    /// A machine restarted.
    Restart(Machine),
    /// A machine lost its disk and restarted.
    DiskLoss(Machine),
    /// Links were cut.
    LinkCut,
    /// Some of the cut links were restored.
    LinkRepair,
    /// A machine became slow.
    Slowdown(Machine),
    /// The network was healed.
    NetworkRepair,
    /// A timing setting took this value.
    TimingChange(TimingSetting),
    /// An option of the protocol changed.
    ProtocolOptionChange(OptionChange),
    /// A client asked for a reconfiguration to this many acceptors.
    Reconfiguration(usize),
}

/// The quantity that a plot shows over time.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PlotQuantity {
    /// The number of commands that completed in each second.
    #[default]
    Throughput,
    /// The latency of the command that completed last, in milliseconds.
    Latency,
}

/// The measurements for one interval of a timed run.
///
/// A command is complete when its client receives the first response. The latency and the
/// `*_per_command` fields are `None` if no command completed.
#[derive(Clone, PartialEq, Debug)]
pub struct Measurements {
    /// The number of commands that completed.
    pub commands: u32,
    /// The commands per second.
    pub throughput: f64,
    /// The median time from submission to completion.
    pub median_latency: Option<Duration>,
    /// The longest time in which no command completed, including at either end of the interval.
    pub longest_gap: Duration,
    /// The number of scouts spawned.
    pub elections: u32,
    /// The messages sent per command, except for pings, pongs and messages within a machine.
    pub messages_per_command: Option<f64>,
    /// The slots used per command. It exceeds 1 if replicas propose the same command for several
    /// slots.
    pub slots_per_command: Option<f64>,
    /// The utilization of the busiest replica, from 0 to 1.
    pub replica_utilization: f64,
    /// The utilization of the busiest leader.
    pub leader_utilization: f64,
    /// The utilization of the busiest acceptor.
    pub acceptor_utilization: f64,
    /// Whether the roles share servers, so that the three utilizations are equal.
    is_colocated: bool,
}

impl Measurements {
    /// Returns the measurements with their names and units. The number of commands comes first, and
    /// the rest follow in order of importance.
    pub fn to_list(&self) -> Vec<Measurement> {
        let measurement = |name, value, unit, decimals| Measurement { name, value, unit, decimals };
        let count = |name, count: u32| measurement(name, Some(count.into()), "", 0);
        let ratio = |name, ratio| measurement(name, ratio, "", 1);
        let time = |name, time: Option<Duration>| {
            measurement(name, time.map(|time| time.as_millis() as f64), " ms", 0)
        };
        let percent = |name, fraction: f64| measurement(name, Some(fraction * 100.0), "%", 0);
        let mut list = vec![
            count("Commands", self.commands),
            ratio("Commands per second", Some(self.throughput)),
            time("Median latency", self.median_latency),
            time(Measurement::LONGEST_GAP, Some(self.longest_gap)),
            count("Elections", self.elections),
        ];
        if self.is_colocated {
            list.push(percent("Server utilization", self.leader_utilization));
        } else {
            list.push(percent("Leader utilization", self.leader_utilization));
            list.push(percent("Acceptor utilization", self.acceptor_utilization));
            list.push(percent("Replica utilization", self.replica_utilization));
        }
        list.push(ratio("Slots per command", self.slots_per_command));
        list.push(ratio("Messages per command", self.messages_per_command));
        list
    }
}

/// One of the [`Measurements`]. It is displayed as its value: `709 ms`, or `-` if it has none.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Measurement {
    /// The name in tables. A lesson's assertions write it in lowercase.
    pub name: &'static str,
    /// The value, in milliseconds for a time and in percent for a utilization.
    pub value: Option<f64>,
    /// What follows the value when it is displayed.
    pub unit: &'static str,
    /// The number of decimals that are displayed.
    pub decimals: usize,
}

impl Measurement {
    /// The name of [`Measurements::longest_gap`].
    pub(crate) const LONGEST_GAP: &str = "Longest gap";
}

impl fmt::Display for Measurement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(f, "{value:.*}{}", self.decimals, self.unit),
            None => f.write_str("-"),
        }
    }
}

/// The counters at one point in time.
#[derive(Clone, Debug)]
struct Totals {
    messages: u64,
    /// The highest `slot_out` that a replica has reached.
    slot_out: u32,
    processors: Processors,
}

/// The record of a timed run, from which [`Measurements`] and the plot are made.
///
/// Methods that take `now` accept any time at or after the last step, so a screen can animate
/// between steps.
#[derive(Clone, Debug)]
pub struct Metrics {
    /// The time of the last step.
    now: Duration,
    cluster: Cluster,
    /// The partition after the last step. The next partition is compared with it, to find out
    /// whether links are cut or restored.
    partition: Option<Partition>,
    /// The submission time of each command that is not yet complete.
    submission_times: OrdMap<CommandId, Duration>,
    /// The latency of each completed command, keyed by completion time and then by order of
    /// completion. It is `None` for a command that was submitted before the clock started.
    completions: OrdMap<(Duration, usize), Option<Duration>>,
    messages: u64,
    slot_out: u32,
    /// For each checkpoint, the totals of all steps before that time.
    checkpoints: OrdMap<Duration, Totals>,
    /// Keyed by time, then by the order of occurrence.
    marks: OrdMap<(Duration, usize), TimeAxisMark>,
}

impl Metrics {
    /// Returns the time since the last command completed, or since the clock started if none has.
    pub fn time_since_last_response(&self, now: Duration) -> Duration {
        now.saturating_sub(self.last_response_time())
    }

    /// Returns how long `command` has been waiting, or `None` if it is complete or was submitted
    /// before the clock started.
    pub fn pending_command_age(&self, command: CommandId, now: Duration) -> Option<Duration> {
        Some(now.saturating_sub(*self.submission_times.get(&command)?))
    }

    /// Returns the height of the bar that stands for `interval` in a plot of `quantity`.
    ///
    /// Throughput is averaged over the whole seconds that begin in `interval`. If no second begins
    /// there, the second that contains `interval` is used. Nothing is smoothed, so zero means that
    /// no command completed.
    #[doc(hidden)]
    pub fn bar_height(&self, quantity: PlotQuantity, interval: Range<Duration>) -> f64 {
        match quantity {
            PlotQuantity::Throughput => {
                let next_second = |time: Duration| time.as_secs_f64().ceil() as u64;
                let end = next_second(interval.end).max(1);
                let start = next_second(interval.start).min(end - 1);
                let keys = (Duration::from_secs(start), 0)..(Duration::from_secs(end), 0);
                self.completions.range(keys).count() as f64 / (end - start) as f64
            }
            PlotQuantity::Latency => {
                let last = self.completions.get_prev(&(interval.end, usize::MAX));
                let latency = last.and_then(|(_, latency)| *latency);
                latency.unwrap_or_default().as_millis() as f64
            }
        }
    }

    /// Returns the faults, elections and changes of settings from `start` on, oldest first.
    #[doc(hidden)]
    pub fn marks_since(
        &self,
        start: Duration,
    ) -> impl DoubleEndedIterator<Item = (Duration, TimeAxisMark)> {
        self.marks.range((start, 0)..).map(|(&(time, _), &mark)| (time, mark))
    }

    fn last_response_time(&self) -> Duration {
        let last = self.completions.get_max();
        last.map_or(Duration::ZERO, |((time, _), _)| *time)
    }

    /// Returns the median latency of the latest commands.
    pub(super) fn usual_latency(&self) -> Option<Duration> {
        let newest_first = self.completions.iter().rev();
        let latencies = newest_first.filter_map(|(_, latency)| *latency);
        median(latencies.take(USUAL_LATENCY_SAMPLES).collect())
    }

    /// Returns the measurements for `interval`, given the current state of the `processors`.
    pub(super) fn measure(
        &self,
        interval: Range<Duration>,
        processors: &Processors,
    ) -> Measurements {
        let (start, end) = (interval.start, interval.end.max(interval.start));
        let keys = (start, 0)..(end, 0);
        let completions = || self.completions.range(keys.clone());
        let commands = completions().count() as u32;
        let mut times = vec![start];
        times.extend(completions().map(|(&(time, _), _)| time));
        times.push(end);
        let gaps = times.windows(2).map(|pair| pair[1].saturating_sub(pair[0]));
        let elections = self
            .marks
            .range(keys.clone())
            .filter(|(_, mark)| matches!(mark, TimeAxisMark::Election(_)));

        let [before, after] = [start, end].map(|time| self.totals_before(time, processors));
        let seconds = end.saturating_sub(start).as_secs_f64().max(f64::EPSILON);
        let per_command = |total: f64| (commands > 0).then(|| total / f64::from(commands));
        let utilization = |process: ProcessId| {
            let machine = Machine::hosting(process, self.cluster);
            let earlier = before.processors.busy_time(machine, start);
            let busy = after.processors.busy_time(machine, end).saturating_sub(earlier);
            (busy.as_secs_f64() / seconds).min(1.0)
        };
        let busiest = |is_in_role: fn(&ProcessId) -> bool| {
            self.cluster.processes().filter(is_in_role).map(utilization).fold(0.0, f64::max)
        };
        Measurements {
            commands,
            throughput: f64::from(commands) / seconds,
            median_latency: median(completions().filter_map(|(_, latency)| *latency).collect()),
            longest_gap: gaps.max().unwrap_or_default(),
            elections: elections.count() as u32,
            messages_per_command: per_command((after.messages - before.messages) as f64),
            slots_per_command: per_command(f64::from(after.slot_out - before.slot_out)),
            replica_utilization: busiest(|process| matches!(process, ProcessId::Replica(_))),
            leader_utilization: busiest(|process| matches!(process, ProcessId::Leader(_))),
            acceptor_utilization: busiest(|process| matches!(process, ProcessId::Acceptor(_))),
            is_colocated: self.cluster.is_colocated,
        }
    }

    fn totals_before(&self, time: Duration, processors: &Processors) -> Totals {
        match self.checkpoints.get_prev(&time) {
            Some((_, totals)) if time <= self.now => totals.clone(),
            _ => self.current_totals(processors),
        }
    }

    fn current_totals(&self, processors: &Processors) -> Totals {
        Totals { messages: self.messages, slot_out: self.slot_out, processors: processors.clone() }
    }
}

// Recording.
impl Metrics {
    pub(super) fn new(world: &World) -> Self {
        let mut metrics = Self {
            now: Duration::ZERO,
            cluster: world.cluster(),
            partition: world.partition().cloned(),
            submission_times: OrdMap::new(),
            completions: OrdMap::new(),
            messages: 0,
            slot_out: world.most_advanced_replica().slot_out.0,
            checkpoints: OrdMap::new(),
            marks: OrdMap::new(),
        };
        let totals = metrics.current_totals(&Processors::default());
        metrics.checkpoints.insert(Duration::ZERO, totals);
        metrics
    }

    /// Advances to the time of the next step. If that passes a checkpoint, saves the totals.
    pub(super) fn advance_to(&mut self, now: Duration, processors: &Processors) {
        let millis = (self.now.subsec_millis() / CHECKPOINT_MILLIS + 1) * CHECKPOINT_MILLIS;
        let checkpoint = Duration::new(self.now.as_secs(), millis * 1_000_000);
        if checkpoint <= now {
            self.checkpoints.insert(checkpoint, self.current_totals(processors));
        }
        self.now = now;
    }

    pub(super) fn observe(&mut self, action: &Action, events: &[Event], world: &World) {
        if let Some(mark) = mark_for(action, self.partition.as_ref()) {
            self.record_mark(self.now, mark);
            self.partition = world.partition().cloned();
        }
        self.slot_out = self.slot_out.max(world.most_advanced_replica().slot_out.0);
        for event in events {
            match event {
                Event::Sent(envelope) | Event::Lost(envelope) => {
                    // Pings, pongs and messages within one machine are not counted.
                    self.messages += u64::from(takes_service_time(envelope, self.cluster));
                }
                Event::Executed { branch, .. } => self.observe_branch(action, branch),
            }
        }
    }

    fn observe_branch(&mut self, action: &Action, branch: &HandlerBranch) {
        match *branch {
            HandlerBranch::Client(ClientBranch::Request { command })
                if matches!(action, Action::Submit(..)) =>
            {
                self.submission_times.insert(command, self.now);
            }
            HandlerBranch::Client(ClientBranch::Response { command, first: true }) => {
                let latency = self.pending_command_age(command, self.now);
                self.submission_times.remove(&command);
                self.completions.insert((self.now, self.completions.len()), latency);
            }
            HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot }) => {
                self.record_mark(self.now, TimeAxisMark::Election(ballot));
            }
            _ => {}
        }
    }

    pub(super) fn record_mark(&mut self, now: Duration, mark: TimeAxisMark) {
        self.marks.insert((now, self.marks.len()), mark);
    }
}

/// Returns the mark for `action`, if it has one. `earlier` is the partition before the action.
fn mark_for(action: &Action, earlier: Option<&Partition>) -> Option<TimeAxisMark> {
    if let Action::Partition(partition) = action
        && earlier.and_then(|earlier| earlier.links_restored_by(partition)).is_some()
    {
        return Some(TimeAxisMark::LinkRepair);
    }
    if let Action::Wipe(machine) = *action {
        return Some(TimeAxisMark::DiskLoss(machine));
    }
    if let Action::SetOption(change) = *action {
        return Some(TimeAxisMark::ProtocolOptionChange(change));
    }
    if let Action::Submit(_, Op::Reconfigure(acceptors)) = action {
        return Some(TimeAxisMark::Reconfiguration(acceptors.len()));
    }
    match action.class() {
        ActionClass::Crash(machine) => Some(TimeAxisMark::Crash(machine)),
        ActionClass::Restart(machine) => Some(TimeAxisMark::Restart(machine)),
        ActionClass::LinkCut => Some(TimeAxisMark::LinkCut),
        ActionClass::Slowdown(machine) => Some(TimeAxisMark::Slowdown(machine)),
        ActionClass::NetworkRepair => Some(TimeAxisMark::NetworkRepair),
        ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_)
        | ActionClass::Loss(_)
        | ActionClass::Duplication(_)
        | ActionClass::OptionChangeOrWait => None,
    }
}

fn median(mut values: Vec<Duration>) -> Option<Duration> {
    values.sort_unstable();
    values.get(values.len().saturating_sub(1) / 2).copied()
}
