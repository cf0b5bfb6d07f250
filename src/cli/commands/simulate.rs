//! `paxoscope simulate`: runs a cluster in virtual time, and prints its throughput and latency.
//!
//! A scenario file may have a *timetable*. Each of its lines gives a time, and the actions to take
//! or the settings to change at that time. Between the lines, the cluster runs by itself.

use std::fmt;
use std::ops::Range;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::value_parser;
use serde::{Serialize, Serializer};
use serde_json::json;
use strum::VariantNames;

use super::check::warn_of_unsafe_quorums;
use crate::cli::file_io;
use crate::cli::file_io::{CliError, FileKind};
use crate::cli::flags::ClusterArgs;
use crate::engine::protocol::OnDuplicateRequest;
use crate::engine::sim::{BackOff, Clock, Measurement, Simulation, TimingSettings};
use crate::engine::syntax::{FieldError, FieldPath, Scenario, TimedLine};
use crate::engine::timeline::{
    MAX_TIMETABLE_TIME, RunTree, TimedRun, TimetableError, run_from_scenario, scenario_from_run,
};

const DEFAULT_RUN_DURATION: Duration = Duration::from_secs(30);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// A saved run, or a scenario with a timetable; see `paxoscope formats`. Unless the run is
    /// timed already, the flags give its initial settings
    #[arg(value_name = "FILE", conflicts_with = "ClusterArgs")]
    file: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Number of slots that a replica may have in progress [default: 5]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    window: Option<u32>,
    /// Length of the run in virtual seconds [default: that of the file, or 30]
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    seconds: Option<Duration>,
    #[command(flatten)]
    timing: Option<TimingArgs>,
    /// Save the run to a new file, which `paxoscope sandbox` can open
    #[arg(long, value_name = "RUN.ron")]
    save: Option<PathBuf>,
    /// Print the metrics as a JSON object
    #[arg(long)]
    json: bool,
}

#[derive(clap::Args, Debug)]
struct TimingArgs {
    /// Seed for jitter and loss; the same seed gives the same run
    #[arg(long, value_name = "N", default_value_t = TimingSettings::default().seed)]
    seed: u64,
    /// Mean one-way message delay
    #[arg(long, value_name = "MS", default_value_t = millis(TimingSettings::default().delay))]
    delay_ms: u64,
    /// Maximum deviation from the mean delay
    #[arg(long, value_name = "PERCENT", value_parser = parse_percent)]
    #[arg(default_value_t = TimingSettings::default().jitter_percent)]
    jitter: u8,
    /// Percentage of messages to drop
    #[arg(long, value_name = "PERCENT", value_parser = parse_percent)]
    #[arg(default_value_t = TimingSettings::default().loss_percent)]
    loss: u8,
    /// Time a node takes to send or receive one message
    #[arg(long, value_name = "MS", default_value_t = millis(TimingSettings::default().service_time))]
    service_ms: u64,
    /// Time an acceptor waits for its disk before it promises or accepts
    #[arg(long, value_name = "MS", default_value_t = millis(TimingSettings::default().disk_delay))]
    disk_ms: u64,
    /// Interval at which a passive leader pings its rival
    #[arg(long, value_name = "MS", default_value_t = millis(TimingSettings::default().ping_interval))]
    ping_ms: u64,
    /// Time a passive leader waits for a silent rival before starting an election; it should
    /// cover a round trip and a few ping intervals
    #[arg(long, value_name = "MS", default_value_t = millis(TimingSettings::default().timeout))]
    timeout_ms: u64,
    /// Retry policy of a preempted leader, unless the file's options make it retry at once
    #[arg(long, value_name = "POLICY", value_parser = back_off_parser())]
    #[arg(default_value_t = TimingSettings::default().back_off)]
    back_off: BackOff,
}

fn millis(duration: Duration) -> u64 {
    duration.as_millis() as u64
}

fn parse_seconds(text: &str) -> Result<Duration, String> {
    let max = MAX_TIMETABLE_TIME.as_secs_f64();
    match text.parse::<f64>() {
        Ok(seconds) if (0.0..=max).contains(&seconds) => {
            Ok(Duration::from_millis((seconds * 1_000.0).round() as u64))
        }
        _ => Err(format!("expected seconds from 0 to {max}, such as 10 or 2.5")),
    }
}

/// Unlike `as_secs_f64`, this gives a number that prints as 5.238 and not as 5.2379999999999995.
fn seconds(time: Duration) -> f64 {
    time.as_millis() as f64 / 1_000.0
}

fn parse_percent(text: &str) -> Result<u8, &'static str> {
    match text.strip_suffix('%').unwrap_or(text).parse() {
        Ok(percent @ 0..=100) => Ok(percent),
        _ => Err("expected a whole percentage from 0 to 100, such as 10"),
    }
}

fn back_off_parser() -> impl TypedValueParser<Value = BackOff> {
    PossibleValuesParser::new(BackOff::VARIANTS).try_map(|name| name.parse::<BackOff>())
}

impl TimingArgs {
    fn settings(&self) -> TimingSettings {
        TimingSettings {
            seed: self.seed,
            delay: Duration::from_millis(self.delay_ms),
            jitter_percent: self.jitter,
            loss_percent: self.loss,
            service_time: Duration::from_millis(self.service_ms),
            disk_delay: Duration::from_millis(self.disk_ms),
            ping_interval: Duration::from_millis(self.ping_ms),
            timeout: Duration::from_millis(self.timeout_ms),
            back_off: self.back_off,
        }
    }
}

impl Args {
    /// Returns the clock that continues `run`: its own if it is timed, or else a new one.
    fn clock_for(&self, run: &RunTree) -> Result<Clock, String> {
        let Some(clock) = run.clock() else {
            let settings = self.timing.as_ref().map(TimingArgs::settings).unwrap_or_default();
            return Clock::new(settings, run.world()).map_err(|error| error.to_string());
        };
        if self.timing.is_some() {
            let message =
                "this run has its timing already; leave out the seed and the timing flags";
            return Err(message.to_owned());
        }
        if self.seconds.is_some_and(|seconds| seconds < clock.now()) {
            let length = seconds(clock.now());
            return Err(format!(
                "this run takes {length} s already; `--seconds` can only extend it"
            ));
        }
        Ok(clock.clone())
    }

    /// Returns the scenario that the flags describe, and the file that it came from, if any.
    fn scenario(&self) -> Result<(Scenario, ScenarioFile), CliError> {
        let (mut scenario, mut file) = (Scenario::default(), ScenarioFile::default());
        if let Some(path) = &self.file {
            file.name = file_io::display_path(path);
            file.text = file_io::read_text_of_kind(path, &[FileKind::Run])?;
            scenario = Scenario::parse(&file.name, &file.text)?;
        } else {
            scenario.cluster = self.cluster.cluster();
            // Replicas must reply to a repeated request. Otherwise a client whose responses were
            // all lost would wait forever.
            scenario.options.duplicate_request = OnDuplicateRequest::Answer;
        }
        if let Some(window) = self.window {
            if !scenario.actions.is_empty() && scenario.timetable.is_empty() {
                let message =
                    "`--window` can't change the steps that this run has taken; leave it out";
                return Err(CliError::Usage(message.to_owned()));
            }
            scenario.options.window = window;
        }
        Ok((scenario, file))
    }

    /// Cuts `timetable` off at the end of the run, and adds an empty line at that time so that the
    /// clock runs until then. The file's other actions have taken until `now`.
    fn lines_to_play(&self, mut timetable: Vec<TimedLine>, now: Duration) -> Vec<TimedLine> {
        let times = timetable.iter().map(|line| line.time).chain([now]);
        let last_time = times.max().filter(|time| !time.is_zero());
        let end = self.seconds.or(last_time).unwrap_or(DEFAULT_RUN_DURATION);
        let kept_line_count = timetable.iter().take_while(|line| line.time <= end).count();
        timetable.truncate(kept_line_count);
        timetable.push(TimedLine { time: end, settings: Vec::new(), actions: String::new() });
        timetable
    }
}

/// The file that is being simulated. Both fields are empty if there is none.
#[derive(Default)]
struct ScenarioFile {
    name: String,
    text: String,
}

impl ScenarioFile {
    /// Converts `error`, and adds its line and column if there is a file.
    fn to_cli_error(&self, error: &FieldError) -> CliError {
        if self.name.is_empty() {
            return CliError::Usage(error.to_string());
        }
        error.to_file_error(&self.name, &self.text).into()
    }
}

/// Runs the simulation and prints its summary. The exit code is 1 if an invariant was violated.
pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let progress = SimulationProgress::default();
    let (summary, run) = file_io::run_showing_progress(&progress, || simulate(args, &progress))?;
    let report = if args.json {
        serde_json::to_string_pretty(&summary).expect("all keys are strings") + "\n"
    } else {
        summary.format_table()
    };
    // With `--save -`, the report would make the run on standard output unreadable.
    if args.save.as_deref().is_some_and(file_io::is_stdio) {
        file_io::print_to_stderr(report.trim_end());
    } else {
        file_io::print(&report)?;
    }
    if let Some(path) = &args.save {
        file_io::write_new_file(path, &scenario_from_run(&run, "Simulation").to_ron())?;
    }
    if !summary.invariants_hold {
        return Ok(ExitCode::FAILURE);
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns the summary, and the run for `--save`. A [`Simulation`] keeps no history, so with
/// `--save` the timetable is also played on the run, which records each step.
fn simulate(
    args: &Args,
    progress: &SimulationProgress,
) -> Result<(SimulationSummary, RunTree), CliError> {
    let (mut scenario, file) = args.scenario()?;
    let timetable = std::mem::take(&mut scenario.timetable);
    let mut run = run_from_scenario(&scenario).map_err(|error| file.to_cli_error(&error))?;
    run.jump_to_end();
    warn_of_unsafe_quorums(run.world().context());
    let clock = args.clock_for(&run).map_err(CliError::Usage)?;
    let lines = args.lines_to_play(timetable, clock.now());
    if let Some(path) = &args.save {
        file_io::reject_existing_file(path)?;
        run.set_timing(Some(clock.settings().clone()))
            .map_err(|error| CliError::Usage(error.to_string()))?;
    }
    let mut simulation = Simulation::resume(run.state().clone(), clock);
    if args.save.is_some() {
        play_timetable(&mut run, &lines, progress).map_err(|error| file.to_cli_error(&error))?;
    }
    play_timetable(&mut simulation, &lines, progress).map_err(|error| file.to_cli_error(&error))?;
    Ok((SimulationSummary::new(&simulation, &lines), run))
}

/// How far the simulation has come. The step count is shown too, because the virtual time of a huge
/// cluster barely advances.
#[derive(Default)]
struct SimulationProgress {
    milliseconds: AtomicU64,
    steps: AtomicU64,
}

impl fmt::Display for SimulationProgress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = Duration::from_millis(self.milliseconds.load(Ordering::Relaxed));
        match self.steps.load(Ordering::Relaxed) {
            0 => write!(f, "Loading the run"),
            step => write!(f, "Simulated {:.3} s, step {step}", time.as_secs_f64()),
        }
    }
}

fn play_timetable(
    run: &mut impl TimedRun,
    lines: &[TimedLine],
    progress: &SimulationProgress,
) -> Result<(), FieldError> {
    let mut steps = 0;
    for (index, line) in lines.iter().enumerate() {
        let path = FieldPath::ROOT.join_field("timetable").join_index(index);
        let to_field_error = |error| match error {
            TimetableError::TooLong { time, .. } => {
                path.error(format!("{error}; try --seconds {}", time.as_secs()))
            }
            _ => path.error(error),
        };
        // Take the steps that are due before this line one at a time, to report progress.
        while line.time <= MAX_TIMETABLE_TIME
            && let Some(time) = run.take_step_due_before(line.time).map_err(to_field_error)?
        {
            steps += 1;
            let milliseconds = time.as_millis() as u64;
            progress.milliseconds.store(milliseconds, Ordering::Relaxed);
            progress.steps.store(steps, Ordering::Relaxed);
        }
        run.play_line(line).map_err(to_field_error)?;
    }
    Ok(())
}

/// What `simulate` prints. The field names are the keys of `--json`.
#[derive(Serialize)]
struct SimulationSummary {
    #[serde(flatten)]
    whole_run: IntervalMeasurements,
    /// Each interval between lines of the timetable. Empty if the whole run is one interval.
    parts: Vec<IntervalMeasurements>,
    steps: u64,
    invariants_hold: bool,
}

/// The measurements over one interval of virtual time, which make one column of the table.
#[derive(Serialize)]
struct IntervalMeasurements {
    from_seconds: f64,
    to_seconds: f64,
    #[serde(flatten, serialize_with = "serialize_by_name")]
    measurements: Vec<Measurement>,
}

impl IntervalMeasurements {
    fn new(clock: &Clock, interval: Range<Duration>) -> Self {
        Self {
            from_seconds: seconds(interval.start),
            to_seconds: seconds(interval.end),
            measurements: clock.measure(interval).to_list(),
        }
    }

    fn rows(&self) -> impl Iterator<Item = (&'static str, String)> {
        let time = format!("{}-{} s", self.from_seconds, self.to_seconds);
        let measurements =
            self.measurements.iter().map(|measurement| (measurement.name, measurement.to_string()));
        [("Virtual time", time)].into_iter().chain(measurements)
    }
}

/// Writes each measurement under a key that ends with its unit, as in `median_latency_ms`.
fn serialize_by_name<S: Serializer>(
    measurements: &[Measurement],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(measurements.iter().map(|measurement| {
        let name = measurement.name.to_lowercase() + &measurement.unit.replace('%', " percent");
        let value = measurement.value.map(|value| match measurement.decimals {
            0 => json!(value.round() as u64),
            _ => json!((value * 100.0).round() / 100.0),
        });
        (name.replace(' ', "_"), value)
    }))
}

impl SimulationSummary {
    fn new(simulation: &Simulation, lines: &[TimedLine]) -> Self {
        let clock = simulation.clock();
        let mut times = vec![Duration::ZERO];
        times.extend(lines.iter().map(|line| line.time));
        times.dedup();
        let parts = times.windows(2).filter(|_| times.len() > 2);
        let monitor = &simulation.state().monitor;
        Self {
            whole_run: IntervalMeasurements::new(clock, Duration::ZERO..clock.now()),
            parts: parts.map(|part| IntervalMeasurements::new(clock, part[0]..part[1])).collect(),
            steps: clock.step_count(),
            invariants_hold: monitor.ever_violated_invariants().is_empty(),
        }
    }

    /// Returns a table with a column for the whole run, and one for each part.
    fn format_table(&self) -> String {
        let format_row = |(name, value)| format!("{name:<21}{value:>11}");
        let mut rows: Vec<_> = self.whole_run.rows().map(format_row).collect();
        for part in &self.parts {
            for (row, (_, value)) in rows.iter_mut().zip(part.rows()) {
                *row += &format!(" {value:>10}");
            }
        }
        let invariants = if self.invariants_hold { "hold" } else { "VIOLATED" };
        rows.push(format_row(("Steps", self.steps.to_string())));
        rows.push(format_row(("Invariants", invariants.to_owned())));
        rows.join("\n") + "\n"
    }
}
