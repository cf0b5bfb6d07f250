//! `paxoscope simulate`: a timed run without a screen.

use std::io::{self, IsTerminal};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use serde::Serialize;

use crate::narration::ViewOptions;
use crate::protocol::{Cluster, OnDuplicateRequest};
use crate::sim::{Action, BackOff, Machine, Setup, Simulation, State, TimingSettings};
use crate::timeline::RunTree;

use super::cluster_args::ClusterArgs;
use super::output::{self, CliError};

const MAX_SECONDS: f64 = 3_600.0;

/// The real time between two updates of the progress line, and before the first one.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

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
    /// Largest deviation from the mean delay [default: a fifth of the delay]
    #[arg(long, value_name = "MS")]
    jitter_ms: Option<u64>,
    /// Share of messages that are lost, in whole percent
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = parse_percent)]
    loss: u8,
    /// Time between two pings of a passive leader
    #[arg(long, value_name = "MS", default_value_t = 500)]
    ping_ms: u64,
    /// Silence after which a passive leader suspects its rival and starts an election
    #[arg(long, value_name = "MS", default_value_t = 1_000)]
    timeout_ms: u64,
    /// Retry policy of a preempted leader
    #[arg(long, value_name = "POLICY", default_value = "fixed", value_parser = back_off_parser())]
    back_off: BackOff,
    /// Make the messages to and from a node take 10 times as long; can be repeated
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

fn parse_seconds(text: &str) -> Result<Duration, String> {
    match text.parse::<f64>() {
        Ok(seconds) if (0.0..=MAX_SECONDS).contains(&seconds) => {
            Ok(Duration::from_millis((seconds * 1_000.0).round() as u64))
        }
        _ => Err(format!(
            "expected seconds from 0 to {MAX_SECONDS}, such as 10 or 2.5"
        )),
    }
}

fn parse_percent(text: &str) -> Result<u8, &'static str> {
    let percent = text.strip_suffix('%').unwrap_or(text).parse().ok();
    percent
        .filter(|percent| *percent <= 100)
        .ok_or("expected a whole percentage from 0 to 100, such as 10")
}

fn parse_node(text: &str) -> Result<Machine, &'static str> {
    let node = text.to_uppercase().parse();
    node.map_err(|_| "expected a node name, such as A2, L0, R1, C0 or S1")
}

fn back_off_parser() -> impl TypedValueParser<Value = BackOff> {
    PossibleValuesParser::new(["at-once", "fixed", "aimd"]).try_map(|name| name.parse::<BackOff>())
}

impl Args {
    fn settings(&self) -> TimingSettings {
        TimingSettings {
            seed: self.seed,
            delay: Duration::from_millis(self.delay_ms),
            jitter: Duration::from_millis(self.jitter_ms.unwrap_or(self.delay_ms / 5)),
            loss_percent: self.loss,
            ping_interval: Duration::from_millis(self.ping_ms),
            timeout: Duration::from_millis(self.timeout_ms),
            back_off: self.back_off,
            slow: self.slow.iter().copied().collect(),
        }
    }

    fn check(&self, cluster: Cluster) -> Result<(), CliError> {
        if let Some(node) = self.slow.iter().find(|node| !node.exists_in(cluster)) {
            return Err(usage(format!("--slow {node}: this cluster has no {node}")));
        }
        match self.crash_leader_at {
            Some(time) if time > self.seconds => Err(usage(format!(
                "--crash-leader-at {} is after the end of the run; raise --seconds",
                time.as_secs_f64()
            ))),
            _ => Ok(()),
        }
    }
}

#[expect(clippy::needless_pass_by_value, reason = "passed to `map_err`")]
fn usage(error: impl ToString) -> CliError {
    CliError::Usage(error.to_string())
}

/// Runs the simulation and prints its metrics. The exit code is 1 if an invariant was violated.
pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let mut runner = Runner::new(args)?;
    if let Some(time) = args.crash_leader_at {
        runner.run_until(time)?;
        runner.crash_leader(time)?;
    }
    runner.run_until(args.seconds)?;
    runner.progress.finish();
    if let (Some(path), Some(run)) = (&args.save, &runner.recording) {
        let scenario = run.to_scenario("Simulation", &ViewOptions::default());
        output::write_new_file(path, &scenario.to_ron())?;
    }
    let report = Report::new(&runner, args.seconds);
    if args.json {
        let json = serde_json::to_string_pretty(&report).map_err(io::Error::from)?;
        output::print(&format!("{json}\n"))?;
    } else {
        output::print(&report.table())?;
    }
    Ok(ExitCode::from(u8::from(!report.invariants_hold)))
}

struct Runner {
    simulation: Simulation,
    /// A copy of the run with all its steps, kept only if it is to be saved.
    recording: Option<RunTree>,
    steps: u64,
    progress: Progress,
}

impl Runner {
    fn new(args: &Args) -> Result<Self, CliError> {
        let mut setup = Setup {
            cluster: args.cluster.cluster(),
            ..Setup::default()
        };
        // Otherwise a client whose responses are all lost never gets one.
        setup.config.duplicate_request = OnDuplicateRequest::Answer;
        args.check(setup.cluster)?;
        let simulation = Simulation::new(State::new(&setup)?, args.settings()).map_err(usage)?;
        let mut recording = None;
        if args.save.is_some() {
            let run = recording.insert(RunTree::new(setup)?);
            run.set_timing(Some(args.settings())).map_err(usage)?;
        }
        Ok(Self {
            simulation,
            recording,
            steps: 0,
            progress: Progress::new(args.seconds),
        })
    }

    fn run_until(&mut self, end: Duration) -> Result<(), CliError> {
        while let Some((time, action)) = self.simulation.next_until(end) {
            self.apply_at(time, action)?;
            self.progress.update(time);
        }
        Ok(())
    }

    fn crash_leader(&mut self, time: Duration) -> Result<(), CliError> {
        let world = &self.simulation.state().world;
        let leaders = world.leaders().iter().map(|node| &node.state);
        let Some(leader) = leaders.max_by_key(|leader| (leader.active, leader.ballot_num)) else {
            return Ok(());
        };
        let machine = Machine::hosting(leader.id.into(), world.cluster());
        self.apply_at(time, Action::Crash(machine))
    }

    fn apply_at(&mut self, time: Duration, action: Action) -> Result<(), CliError> {
        let seconds = time.as_secs();
        let stopped = |reason| {
            usage(format!(
                "{reason}; try --seconds {}",
                seconds.saturating_sub(1)
            ))
        };
        let applied = self.simulation.apply_at(time, &action);
        applied.map_err(|error| stopped(error.to_string()))?;
        if let Some(run) = &mut self.recording
            && run.apply_at(time, action).is_err()
        {
            return Err(stopped(format!(
                "the run is too long to save after {} steps",
                self.steps
            )));
        }
        self.steps += 1;
        Ok(())
    }
}

/// Reports the virtual time on standard error while a long run is in progress.
struct Progress {
    end: Duration,
    last_update: Instant,
    /// Whether a line is on the terminal that the next output must replace.
    is_shown: bool,
}

impl Progress {
    fn new(end: Duration) -> Self {
        Self {
            end,
            last_update: Instant::now(),
            is_shown: false,
        }
    }

    fn update(&mut self, time: Duration) {
        if self.last_update.elapsed() < PROGRESS_INTERVAL {
            return;
        }
        self.last_update = Instant::now();
        self.is_shown = io::stderr().is_terminal();
        let (done, total) = (time.as_secs_f64(), self.end.as_secs_f64());
        let ending = if self.is_shown { '\r' } else { '\n' };
        write_status(&format!("simulated {done:.1} of {total} s{ending}"));
    }

    fn finish(&mut self) {
        if std::mem::take(&mut self.is_shown) {
            write_status(&format!("{:40}\r", ""));
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        self.finish();
    }
}

fn write_status(text: &str) {
    // Progress is optional, so a closed standard error is not a failure.
    let _ = io::Write::write_all(&mut io::stderr(), text.as_bytes());
}

#[derive(Serialize)]
struct Report {
    seconds: f64,
    steps: u64,
    commands: u32,
    median_latency_ms: Option<u128>,
    elections: u32,
    longest_gap_ms: u128,
    messages_per_command: Option<f64>,
    invariants_hold: bool,
}

impl Report {
    fn new(runner: &Runner, end: Duration) -> Self {
        let metrics = runner.simulation.clock().metrics();
        let per_command = metrics.messages_per_command();
        Self {
            seconds: end.as_secs_f64(),
            steps: runner.steps,
            commands: metrics.command_count(),
            median_latency_ms: metrics.median_latency().map(|latency| latency.as_millis()),
            elections: metrics.election_count(),
            longest_gap_ms: metrics.longest_gap(end).as_millis(),
            messages_per_command: per_command.map(|ratio| (ratio * 10.0).round() / 10.0),
            invariants_hold: runner.simulation.state().monitor.ever_violated().is_empty(),
        }
    }

    fn table(&self) -> String {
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
