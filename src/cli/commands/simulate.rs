//! `paxoscope simulate`: runs a cluster in virtual time, and prints its throughput and latency.
//!
//! A scenario file may have a timetable, which is a list of [`TimedLine`]s. Between the times of
//! those lines, the virtual clock picks the steps.

use std::io::{self, IsTerminal, Write};
use std::ops::Range;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::value_parser;
use serde::{Serialize, Serializer};
use serde_json::json;
use strum::VariantNames;

use super::check::warn_of_unsafe_quorums;
use crate::cli::error::CliError;
use crate::cli::file_io::FileKind;
use crate::cli::flags::ClusterArgs;
use crate::cli::{file_io, output};
use crate::engine::protocol::ProtocolOptions;
use crate::engine::sim::{BackOff, Clock, Measurement, Simulation, TimingSetting, TimingSettings};
use crate::engine::syntax::{FieldError, FieldPath, Scenario, TimedLine};
use crate::engine::timeline::{
    MAX_TIMETABLE_TIME, RunTree, TimedRun, TimetableError, run_from_scenario, scenario_from_run,
};

const DEFAULT_RUN_DURATION: Duration = Duration::from_secs(30);
/// The time before the first progress update. On a terminal, it is also the time between updates.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);
/// The time between updates if standard error is a file or a pipe, where each update adds a line.
const REDIRECTED_PROGRESS_INTERVAL: Duration = Duration::from_secs(3);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// A saved run, or a scenario with a timetable; see `paxoscope formats`. The timing flags
    /// override the file's initial settings, but can't be used with a saved timed run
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
    timing: TimingArgs,
    /// Save the run to a new file, which `paxoscope sandbox` can open
    #[arg(long, value_name = "RUN.ron")]
    save: Option<PathBuf>,
    /// Print the metrics as a JSON object
    #[arg(long)]
    json: bool,
}

#[derive(clap::Args, Debug)]
struct TimingArgs {
    /// Seed for jitter and loss; the same seed gives the same run [default: 1]
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Mean one-way message delay [default: 100]
    #[arg(long, value_name = "MS")]
    delay_ms: Option<u64>,
    /// Maximum deviation from the mean delay [default: 20]
    #[arg(long, value_name = "PERCENT", value_parser = parse_percent)]
    jitter: Option<u8>,
    /// Percentage of messages to drop [default: 0]
    #[arg(long, value_name = "PERCENT", value_parser = parse_percent)]
    loss: Option<u8>,
    /// Time a node takes to send or receive one message [default: 5]
    #[arg(long, value_name = "MS")]
    service_ms: Option<u64>,
    /// Time an acceptor waits for its disk before it promises or accepts [default: 50]
    #[arg(long, value_name = "MS")]
    disk_ms: Option<u64>,
    /// Interval at which a passive leader pings its rival [default: 300]
    #[arg(long, value_name = "MS")]
    ping_ms: Option<u64>,
    /// Time a passive leader waits for a silent rival before starting an election; it should
    /// cover a round trip and a few ping intervals [default: 1000]
    #[arg(long, value_name = "MS")]
    timeout_ms: Option<u64>,
    /// Retry policy of a preempted leader, unless the file's options make it retry at once
    /// [default: fixed]
    #[arg(long, value_name = "POLICY", value_parser = back_off_parser())]
    back_off: Option<BackOff>,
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

/// Converts `time` to seconds, with millisecond precision. `as_secs_f64` could return a number that
/// prints as 5.2379999999999995 instead of 5.238.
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
    /// Returns a setting for each flag that was given.
    fn settings(&self) -> Vec<TimingSetting> {
        let time = |millis: Option<u64>| millis.map(Duration::from_millis);
        let settings = [
            self.seed.map(TimingSetting::Seed),
            time(self.delay_ms).map(TimingSetting::Delay),
            self.jitter.map(TimingSetting::Jitter),
            self.loss.map(TimingSetting::Loss),
            time(self.service_ms).map(TimingSetting::Service),
            time(self.disk_ms).map(TimingSetting::Disk),
            time(self.ping_ms).map(TimingSetting::Ping),
            time(self.timeout_ms).map(TimingSetting::Timeout),
            self.back_off.map(TimingSetting::BackOff),
        ];
        settings.into_iter().flatten().collect()
    }
}

impl Args {
    /// Returns the clock with which to continue `run`. A timed run keeps its own clock, and any
    /// other run gets a new clock with the settings from the flags.
    fn clock_for(&self, run: &RunTree) -> Result<Clock, String> {
        let Some(clock) = run.clock() else {
            let settings = TimingSettings::default().with(&self.timing.settings());
            return Clock::new(settings, run.world()).map_err(|error| error.to_string());
        };
        if !self.timing.settings().is_empty() {
            let message = "this run is already timed; leave out the seed and the timing flags";
            return Err(message.to_owned());
        }
        if self.seconds.is_some_and(|seconds| seconds < clock.now()) {
            let length = seconds(clock.now());
            return Err(format!(
                "this run already lasts {length} s; `--seconds` can only extend it"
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
            scenario.options = ProtocolOptions::for_lossy_network();
        }
        if let Some(window) = self.window {
            if !scenario.actions.is_empty() && scenario.timetable.is_empty() {
                let message =
                    "`--window` can't change the steps that this run has taken; leave it out";
                return Err(CliError::Usage(message.to_owned()));
            }
            scenario.options.window = window;
        }
        // Append the flags to the settings at time 0. They override the file's settings, because
        // the last value for a setting takes effect.
        for line in scenario.timetable.iter_mut().filter(|line| line.time.is_zero()) {
            line.settings.extend(self.timing.settings());
        }
        Ok((scenario, file))
    }

    /// Drops the lines of `timetable` that come after the end of the simulation. Adds an empty line
    /// at the end time, so that the clock runs until then. `now` is the virtual time after the
    /// file's `actions` have been replayed.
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
    let (summary, run) = simulate(args)?;
    let report = if args.json {
        serde_json::to_string_pretty(&summary).expect("all keys are strings") + "\n"
    } else {
        summary.format_table()
    };
    // With `--save -`, the run goes to standard output. Print the report to standard error instead,
    // so that the output is a valid run file.
    if args.save.as_deref().is_some_and(file_io::is_stdio) {
        output::print_to_stderr(report.trim_end());
    } else {
        output::print(&report)?;
    }
    if let Some(path) = &args.save {
        file_io::write_new_file(path, &scenario_from_run(&run, "Simulation").to_ron())?;
    }
    if !summary.invariants_hold {
        return Ok(ExitCode::FAILURE);
    }
    Ok(ExitCode::SUCCESS)
}

/// Runs the simulation, and returns its summary and the run for `--save`. A [`Simulation`] keeps no
/// history, so with `--save` the timetable is also played on a [`RunTree`], which records each
/// step.
fn simulate(args: &Args) -> Result<(SimulationSummary, RunTree), CliError> {
    let (mut scenario, file) = args.scenario()?;
    let timetable = std::mem::take(&mut scenario.timetable);
    let run = run_from_scenario(&scenario).map_err(|error| file.to_cli_error(&error))?;
    let mut run = run.with_only_replayed_steps_ahead();
    run.jump_to_end();
    warn_of_unsafe_quorums(&file.name, run.world().context());
    let clock = args.clock_for(&run).map_err(CliError::Usage)?;
    let lines = args.lines_to_play(timetable, clock.now());
    if let Some(path) = &args.save {
        file_io::reject_existing_file(path)?;
        run.set_timing(Some(clock.settings().clone()))
            .map_err(|error| CliError::Usage(error.to_string()))?;
    }
    let mut simulation = Simulation::resume(run.state().clone(), clock);
    if args.save.is_some() {
        play_timetable(&mut run, &lines).map_err(|error| file.to_cli_error(&error))?;
    }
    play_timetable(&mut simulation, &lines).map_err(|error| file.to_cli_error(&error))?;
    Ok((SimulationSummary::new(&simulation, &lines), run))
}

/// Shows the simulation's progress on standard error, ignoring write errors. Nothing is shown if
/// the simulation finishes quickly. On a terminal, each update overwrites the previous one, and the
/// line is erased at the end.
struct ProgressLine {
    steps: u64,
    next_update: Instant,
    /// The width of the last update on a terminal, which is the number of columns to erase.
    width: usize,
}

impl ProgressLine {
    fn new() -> Self {
        Self { steps: 0, next_update: Instant::now() + PROGRESS_INTERVAL, width: 0 }
    }

    /// Counts a step at the virtual `time`, and prints an update if one is due.
    fn count_step(&mut self, time: Duration) {
        self.steps += 1;
        if Instant::now() < self.next_update {
            return;
        }
        // The step count is shown too, because the virtual time of a huge cluster barely advances.
        let message = format!("Simulated {:.3} s, step {}", time.as_secs_f64(), self.steps);
        if io::stderr().is_terminal() {
            self.next_update = Instant::now() + PROGRESS_INTERVAL;
            self.width = message.len();
            let _ = write!(io::stderr(), "{message}\r");
        } else {
            self.next_update = Instant::now() + REDIRECTED_PROGRESS_INTERVAL;
            output::print_to_stderr(&message);
        }
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        if self.width > 0 {
            let _ = write!(io::stderr(), "{}\r", " ".repeat(self.width));
        }
    }
}

fn play_timetable(run: &mut impl TimedRun, lines: &[TimedLine]) -> Result<(), FieldError> {
    let mut progress = ProgressLine::new();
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
            progress.count_step(time);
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
    /// The measurements for each interval between two lines of the timetable. Empty if the whole
    /// run is a single interval.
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
