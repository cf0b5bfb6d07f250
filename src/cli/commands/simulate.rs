//! `paxoscope simulate`: a timed run without a screen.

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

const DEFAULT_LENGTH: Duration = Duration::from_secs(30);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// A scenario with a timetable; see `paxoscope formats`. The flags give its initial settings
    #[arg(value_name = "FILE", conflicts_with = "ClusterArgs")]
    file: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
    /// Number of slots that a replica may have in progress [default: 5]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    window: Option<u32>,
    /// Seed for jitter and loss; the same seed gives the same run
    #[arg(long, value_name = "N", default_value_t = TimingSettings::default().seed)]
    seed: u64,
    /// Length of the run in virtual seconds [default: that of the timetable, or 30]
    #[arg(long, value_name = "SECONDS", value_parser = parse_seconds)]
    seconds: Option<Duration>,
    /// Mean one-way message delay
    #[arg(long, value_name = "MS", default_value_t = 100)]
    delay_ms: u64,
    /// Maximum deviation from the mean delay
    #[arg(long, value_name = "PERCENT", default_value = "20", value_parser = parse_percent)]
    jitter: u8,
    /// Percentage of messages to drop
    #[arg(long, value_name = "PERCENT", default_value = "0", value_parser = parse_percent)]
    loss: u8,
    /// Time a node takes to send or receive one message
    #[arg(long, value_name = "MS", default_value_t = 5)]
    service_ms: u64,
    /// Time an acceptor waits for its disk before it promises or accepts
    #[arg(long, value_name = "MS", default_value_t = 50)]
    disk_ms: u64,
    /// Interval at which a passive leader pings its rival
    #[arg(long, value_name = "MS", default_value_t = 300)]
    ping_ms: u64,
    /// Time a passive leader waits for a silent rival before starting an election; it should
    /// cover a round trip and a few ping intervals
    #[arg(long, value_name = "MS", default_value_t = 1_000)]
    timeout_ms: u64,
    /// Retry policy of a preempted leader
    #[arg(long, value_name = "POLICY", default_value = "fixed", value_parser = back_off_parser())]
    back_off: BackOff,
    /// Save the run to a new file, which `paxoscope sandbox` can open
    #[arg(long, value_name = "RUN.ron")]
    save: Option<PathBuf>,
    /// Print the metrics as a JSON object
    #[arg(long)]
    json: bool,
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

fn parse_percent(text: &str) -> Result<u8, &'static str> {
    match text.strip_suffix('%').unwrap_or(text).parse() {
        Ok(percent @ 0..=100) => Ok(percent),
        _ => Err("expected a whole percentage from 0 to 100, such as 10"),
    }
}

fn back_off_parser() -> impl TypedValueParser<Value = BackOff> {
    PossibleValuesParser::new(BackOff::VARIANTS).try_map(|name| name.parse::<BackOff>())
}

impl Args {
    fn timing_settings(&self) -> TimingSettings {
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

    /// Returns the scenario that the flags describe, and the file that it came from, if any.
    fn scenario(&self) -> Result<(Scenario, Source), CliError> {
        let (mut scenario, mut source) = (Scenario::default(), Source::default());
        if let Some(path) = &self.file {
            source.name = file_io::display_path(path);
            source.text = file_io::read_text_as(path, &[FileKind::Run])?;
            scenario = Scenario::parse(&source.name, &source.text)?;
        } else {
            scenario.cluster = self.cluster.cluster();
            // Otherwise a client whose responses are all lost never gets one.
            scenario.options.duplicate_request = OnDuplicateRequest::Answer;
        }
        if let Some(window) = self.window {
            scenario.options.window = window;
        }
        Ok((scenario, source))
    }

    /// Returns the lines of `timetable` that come before the end of the run, and one for the end.
    fn lines_to_play(&self, mut timetable: Vec<TimedLine>) -> Vec<TimedLine> {
        let last = timetable.iter().map(|line| line.time).max();
        let end = self.seconds.or(last.filter(|time| !time.is_zero()));
        let time = end.unwrap_or(DEFAULT_LENGTH);
        let played = timetable.iter().take_while(|line| line.time <= time).count();
        timetable.truncate(played);
        timetable.push(TimedLine { time, settings: Vec::new(), actions: String::new() });
        timetable
    }
}

/// The file that is being simulated. Both fields are empty if there is none.
#[derive(Default)]
struct Source {
    name: String,
    text: String,
}

impl Source {
    fn locate(&self, error: &FieldError) -> CliError {
        if self.name.is_empty() {
            return CliError::Usage(error.to_string());
        }
        error.to_file_error(&self.name, &self.text).into()
    }
}

/// Runs the simulation and prints its metrics. The exit code is 1 if an invariant was violated.
pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let position = Position::default();
    let (report, run) = file_io::with_progress(&position, || simulate(args, &position))?;
    if args.json {
        let json = serde_json::to_string_pretty(&report).expect("all keys are strings");
        file_io::print(&format!("{json}\n"))?;
    } else {
        file_io::print(&report.format_table())?;
    }
    if let Some(path) = &args.save {
        file_io::write_new_file(path, &scenario_from_run(&run, "Simulation").to_ron())?;
    }
    if !report.invariants_hold {
        return Ok(ExitCode::FAILURE);
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns the metrics, and the run. That has the steps of the timetable only if it is to be saved.
fn simulate(args: &Args, position: &Position) -> Result<(Report, RunTree), CliError> {
    let (mut scenario, source) = args.scenario()?;
    let lines = args.lines_to_play(std::mem::take(&mut scenario.timetable));
    let mut run = run_from_scenario(&scenario).map_err(|error| source.locate(&error))?;
    run.jump_to_end();
    warn_of_unsafe_quorums(run.world().context());
    let clock = match run.clock() {
        Some(clock) => clock.clone(),
        None => Clock::new(args.timing_settings(), run.world())
            .map_err(|error| CliError::Usage(error.to_string()))?,
    };
    if let Some(path) = &args.save {
        file_io::reject_existing_file(path)?;
        run.set_timing(Some(clock.settings().clone()))
            .map_err(|error| CliError::Usage(error.to_string()))?;
    }
    let mut simulation = Simulation::resume(run.state().clone(), clock);
    if args.save.is_some() {
        play(&mut run, &lines, position).map_err(|error| source.locate(&error))?;
    }
    play(&mut simulation, &lines, position).map_err(|error| source.locate(&error))?;
    Ok((Report::new(&simulation, &lines), run))
}

/// How far the simulation has come. In a huge cluster, only the number of steps moves visibly.
#[derive(Default)]
struct Position {
    milliseconds: AtomicU64,
    steps: AtomicU64,
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = Duration::from_millis(self.milliseconds.load(Ordering::Relaxed));
        match self.steps.load(Ordering::Relaxed) {
            0 => write!(f, "Loading the run"),
            step => write!(f, "Simulated {:.3} s, step {step}", time.as_secs_f64()),
        }
    }
}

/// Plays `lines`, and keeps `position` up to date.
fn play(
    run: &mut impl TimedRun,
    lines: &[TimedLine],
    position: &Position,
) -> Result<(), FieldError> {
    let mut steps = 0;
    for (index, line) in lines.iter().enumerate() {
        let path = FieldPath::ROOT.join_field("timetable").join_index(index);
        let locate = |error| match error {
            TimetableError::TooLong { time, .. } => {
                path.error(format!("{error}; try --seconds {}", time.as_secs()))
            }
            _ => path.error(error),
        };
        while line.time <= MAX_TIMETABLE_TIME
            && let Some(time) = run.step_before(line.time).map_err(locate)?
        {
            steps += 1;
            let milliseconds = time.as_millis() as u64;
            position.milliseconds.store(milliseconds, Ordering::Relaxed);
            position.steps.store(steps, Ordering::Relaxed);
        }
        run.play_line(line).map_err(locate)?;
    }
    Ok(())
}

#[derive(Serialize)]
struct Report {
    #[serde(flatten)]
    whole_run: Figures,
    /// The intervals between the lines of the timetable, if there are several.
    parts: Vec<Figures>,
    steps: u64,
    invariants_hold: bool,
}

#[derive(Serialize)]
struct Figures {
    from_seconds: f64,
    to_seconds: f64,
    #[serde(flatten, serialize_with = "serialize_by_name")]
    values: Vec<Measurement>,
}

impl Figures {
    fn new(clock: &Clock, interval: Range<Duration>) -> Self {
        Self {
            from_seconds: interval.start.as_secs_f64(),
            to_seconds: interval.end.as_secs_f64(),
            values: clock.measure(interval).figures(),
        }
    }

    /// Returns the name and the value of each row of the table.
    fn cells(&self) -> impl Iterator<Item = (&'static str, String)> {
        let time = format!("{}-{} s", self.from_seconds, self.to_seconds);
        let figures = self.values.iter().map(|figure| (figure.name, figure.to_string()));
        [("Virtual time", time)].into_iter().chain(figures)
    }
}

/// Writes each figure under a key that ends with its unit, as in `median_latency_ms`.
fn serialize_by_name<S: Serializer>(
    figures: &[Measurement],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_map(figures.iter().map(|figure| {
        let name = figure.name.to_lowercase() + &figure.unit.replace('%', " percent");
        let value = figure.value.map(|value| match figure.decimals {
            0 => json!(value.round() as u64),
            _ => json!((value * 100.0).round() / 100.0),
        });
        (name.replace(' ', "_"), value)
    }))
}

impl Report {
    fn new(simulation: &Simulation, lines: &[TimedLine]) -> Self {
        let clock = simulation.clock();
        let mut times = vec![Duration::ZERO];
        times.extend(lines.iter().map(|line| line.time));
        times.dedup();
        let parts = times.windows(2).filter(|_| times.len() > 2);
        let monitor = &simulation.state().monitor;
        Self {
            whole_run: Figures::new(clock, Duration::ZERO..clock.now()),
            parts: parts.map(|part| Figures::new(clock, part[0]..part[1])).collect(),
            steps: clock.step_count(),
            invariants_hold: monitor.ever_violated_invariants().is_empty(),
        }
    }

    /// Returns a table with a column for the whole run, and one for each part.
    fn format_table(&self) -> String {
        let format_row = |(name, value)| format!("{name:<21}{value:>11}");
        let mut rows: Vec<_> = self.whole_run.cells().map(format_row).collect();
        for part in &self.parts {
            for (row, (_, value)) in rows.iter_mut().zip(part.cells()) {
                *row += &format!("{value:>11}");
            }
        }
        let invariants = if self.invariants_hold { "hold" } else { "VIOLATED" };
        rows.push(format_row(("Steps", self.steps.to_string())));
        rows.push(format_row(("Invariants", invariants.to_owned())));
        rows.join("\n") + "\n"
    }
}
