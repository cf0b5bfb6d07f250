//! `paxoscope simulate`: a timed run without a screen.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use serde::Serialize;
use strum::VariantNames;

use crate::protocol::{Cluster, OnDuplicateRequest};
use crate::sim::{
    Action, BackOff, InvalidTiming, Machine, NotEnabled, Setup, Simulation, State, TimingSettings,
};
use crate::timeline::{RunTree, scenario_from_run};

use super::cluster_args::ClusterArgs;
use super::output::{self, CliError};
use super::progress_line::ProgressLine;

const MAX_SECONDS: f64 = 3_600.0;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Seed for jitter and loss; the same seed gives the same run
    #[arg(long, value_name = "N", default_value_t = TimingSettings::default().seed)]
    seed: u64,
    /// Length of the run in virtual seconds
    #[arg(long, value_name = "SECONDS", default_value = "30", value_parser = parse_seconds)]
    seconds: Duration,
    /// Mean one-way message delay
    #[arg(long, value_name = "MS", default_value_t = 100)]
    delay_ms: u64,
    /// Maximum deviation from the mean delay [default: a fifth of the delay]
    #[arg(long, value_name = "MS")]
    jitter_ms: Option<u64>,
    /// Percentage of messages to drop
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = parse_percent)]
    loss: u8,
    /// Interval at which a passive leader pings its rival
    #[arg(long, value_name = "MS", default_value_t = 500)]
    ping_ms: u64,
    /// Time a passive leader waits for a silent rival before starting an election
    #[arg(long, value_name = "MS", default_value_t = 1_000)]
    timeout_ms: u64,
    /// Retry policy of a preempted leader
    #[arg(long, value_name = "POLICY", default_value = "fixed", value_parser = back_off_parser())]
    back_off: BackOff,
    /// Make messages to and from this node 10 times slower (can be repeated)
    #[arg(long, value_name = "NODE", value_parser = parse_node)]
    slow: Vec<Machine>,
    /// Crash the leader with the highest ballot at this virtual time
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    crash_leader_at: Option<Duration>,
    /// Save the run to a new file, which `paxoscope sandbox` can open
    #[arg(long, value_name = "RUN.ron")]
    save: Option<PathBuf>,
    /// Print the metrics as a JSON object
    #[arg(long)]
    json: bool,
}

/// The reason the simulation can't be run as requested.
#[derive(Debug, thiserror::Error)]
enum SimulateError {
    #[error("expected seconds from 0 to {MAX_SECONDS}, such as 10 or 2.5")]
    InvalidSeconds,
    #[error("expected a whole percentage from 0 to 100, such as 10")]
    InvalidPercent,
    #[error("expected a node name, such as A2, L0, R1, C0 or S1")]
    InvalidNode,
    #[error(transparent)]
    InvalidTiming(#[from] InvalidTiming),
    #[error("--slow {0}: this cluster has no {0}")]
    NoSuchNode(Machine),
    #[error("--crash-leader-at {} is after the end of the run; increase --seconds", .0.as_secs_f64())]
    CrashAfterEnd(Duration),
    #[error("{reason}; try --seconds {safe_seconds}")]
    LimitReached {
        reason: NotEnabled,
        safe_seconds: u64,
    },
    #[error("the run is too long to save after {steps} steps; try --seconds {safe_seconds}")]
    TooLongToSave { steps: u64, safe_seconds: u64 },
}

impl From<SimulateError> for CliError {
    fn from(error: SimulateError) -> Self {
        Self::Usage(error.to_string())
    }
}

fn parse_seconds(text: &str) -> Result<Duration, SimulateError> {
    match text.parse::<f64>() {
        Ok(seconds) if (0.0..=MAX_SECONDS).contains(&seconds) => {
            Ok(Duration::from_millis((seconds * 1_000.0).round() as u64))
        }
        _ => Err(SimulateError::InvalidSeconds),
    }
}

fn parse_percent(text: &str) -> Result<u8, SimulateError> {
    match text.strip_suffix('%').unwrap_or(text).parse() {
        Ok(percent @ 0..=100) => Ok(percent),
        _ => Err(SimulateError::InvalidPercent),
    }
}

fn parse_node(text: &str) -> Result<Machine, SimulateError> {
    let node = text.to_uppercase().parse();
    node.map_err(|_| SimulateError::InvalidNode)
}

fn back_off_parser() -> impl TypedValueParser<Value = BackOff> {
    PossibleValuesParser::new(BackOff::VARIANTS).try_map(|name| name.parse::<BackOff>())
}

impl Args {
    fn timing_settings(&self) -> TimingSettings {
        TimingSettings {
            seed: self.seed,
            delay: Duration::from_millis(self.delay_ms),
            jitter: Duration::from_millis(self.jitter_ms.unwrap_or(self.delay_ms / 5)),
            loss_percent: self.loss,
            ping_interval: Duration::from_millis(self.ping_ms),
            timeout: Duration::from_millis(self.timeout_ms),
            back_off: self.back_off,
        }
    }

    fn validate(&self, cluster: Cluster) -> Result<(), SimulateError> {
        if let Some(&node) = self.slow.iter().find(|node| !node.exists_in(cluster)) {
            return Err(SimulateError::NoSuchNode(node));
        }
        match self.crash_leader_at {
            Some(time) if time > self.seconds => Err(SimulateError::CrashAfterEnd(time)),
            _ => Ok(()),
        }
    }
}

/// Runs the simulation and prints its metrics. The exit code is 1 if an invariant was violated.
pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let mut runner = SimulationRunner::new(args)?;
    for &machine in &args.slow {
        runner.apply_at(Duration::ZERO, Action::Slow(machine))?;
    }
    if let Some(time) = args.crash_leader_at {
        runner.run_until(time)?;
        runner.crash_leader(time)?;
    }
    runner.run_until(args.seconds)?;
    let report = MetricsReport::new(&runner);
    if args.json {
        let json = serde_json::to_string_pretty(&report).expect("a report has no maps");
        output::print(&format!("{json}\n"))?;
    } else {
        output::print(&report.format_table())?;
    }
    if let (Some(path), Some(run)) = (&args.save, &runner.recording) {
        let scenario = scenario_from_run(run, "Simulation", &[]);
        output::write_new_file(path, &scenario.to_ron())?;
    }
    if !report.invariants_hold {
        return Ok(ExitCode::FAILURE);
    }
    Ok(ExitCode::SUCCESS)
}

struct SimulationRunner {
    simulation: Simulation,
    /// A copy of the run with all its steps, kept only if it is to be saved.
    recording: Option<RunTree>,
    steps: u64,
    /// The virtual time at which the run ends.
    end: Duration,
}

impl SimulationRunner {
    fn new(args: &Args) -> Result<Self, CliError> {
        let mut setup = Setup {
            cluster: args.cluster.cluster(),
            ..Setup::default()
        };
        // Otherwise a client whose responses are all lost never gets one.
        setup.options.duplicate_request = OnDuplicateRequest::Answer;
        args.validate(setup.cluster)?;
        let simulation = Simulation::new(State::new(&setup)?, args.timing_settings())
            .map_err(SimulateError::from)?;
        let mut recording = None;
        if let Some(path) = &args.save {
            output::reject_existing_file(path)?;
            let run = recording.insert(RunTree::new(setup)?);
            run.set_timing(Some(args.timing_settings()))
                .map_err(SimulateError::from)?;
        }
        Ok(Self {
            simulation,
            recording,
            steps: 0,
            end: args.seconds,
        })
    }

    fn run_until(&mut self, stop: Duration) -> Result<(), SimulateError> {
        let mut progress = ProgressLine::new();
        while let Some((time, action)) = self.simulation.next_action_due_by(stop) {
            self.apply_at(time, action)?;
            let (done, total) = (time.as_secs_f64(), self.end.as_secs_f64());
            progress.update(format_args!("Simulated {done:.1} of {total} s"));
        }
        Ok(())
    }

    fn crash_leader(&mut self, time: Duration) -> Result<(), SimulateError> {
        let world = &self.simulation.state().world;
        let leaders = world.leaders().iter().map(|node| &node.state);
        let Some(leader) = leaders.max_by_key(|leader| (leader.active, leader.ballot_num)) else {
            return Ok(());
        };
        let machine = Machine::hosting(leader.id.into(), world.cluster());
        self.apply_at(time, Action::Crash(machine))
    }

    fn apply_at(&mut self, time: Duration, action: Action) -> Result<(), SimulateError> {
        let safe_seconds = time.as_secs().saturating_sub(1);
        if let Err(reason) = self.simulation.apply_at(time, &action) {
            return Err(SimulateError::LimitReached {
                reason,
                safe_seconds,
            });
        }
        if let Some(run) = &mut self.recording
            && run.apply_at_time(time, action).is_err()
        {
            return Err(SimulateError::TooLongToSave {
                steps: self.steps,
                safe_seconds,
            });
        }
        self.steps += 1;
        Ok(())
    }
}

#[derive(Serialize)]
struct MetricsReport {
    seconds: f64,
    steps: u64,
    commands: u32,
    median_latency_ms: Option<u128>,
    elections: u32,
    longest_gap_ms: u128,
    messages_per_command: Option<f64>,
    invariants_hold: bool,
}

impl MetricsReport {
    fn new(runner: &SimulationRunner) -> Self {
        let metrics = runner.simulation.clock().metrics();
        let per_command = metrics.messages_per_command();
        Self {
            seconds: runner.end.as_secs_f64(),
            steps: runner.steps,
            commands: metrics.completed_command_count(),
            median_latency_ms: metrics.median_latency().map(|latency| latency.as_millis()),
            elections: metrics.election_count(),
            longest_gap_ms: metrics.longest_response_gap(runner.end).as_millis(),
            messages_per_command: per_command.map(|ratio| (ratio * 10.0).round() / 10.0),
            invariants_hold: runner
                .simulation
                .state()
                .monitor
                .ever_violated_invariants()
                .is_empty(),
        }
    }

    fn format_table(&self) -> String {
        let or_dash = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
        let latency = self.median_latency_ms.map(|millis| format!("{millis} ms"));
        let per_command = self.messages_per_command.map(|ratio| format!("{ratio:.1}"));
        let invariants = if self.invariants_hold {
            "hold"
        } else {
            "VIOLATED"
        };
        let rows = [
            ("Virtual time", format!("{} s", self.seconds)),
            ("Steps", self.steps.to_string()),
            ("Commands", self.commands.to_string()),
            ("Median latency", or_dash(latency)),
            ("Elections", self.elections.to_string()),
            ("Longest gap", format!("{} ms", self.longest_gap_ms)),
            ("Messages per command", or_dash(per_command)),
            ("Invariants", invariants.to_owned()),
        ];
        rows.map(|(name, value)| format!("{name:<22}{value:>10}\n"))
            .concat()
    }
}
