//! `paxoscope test`: tests a student's acceptor or leader, once or on every save.

mod driver;
mod process;
mod watch;

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use clap::builder::RangedU64ValueParser;

use crate::app::StudentTestScreen;
use crate::coursework::student_test::{
    DEFAULT_RUNS, ProgramError, StudentRole, TestPlan, TestProgress, TestStatus, test_program,
};

use super::input;
use super::interactive::run_app;
use super::load::load_library;
use super::options::Options;
use super::output::{CliError, sanitized_stdout, write_new_file};
use driver::Driver;
use watch::Watcher;

/// The end of `paxoscope test --help`.
pub(crate) const HELP: &str = include_str!("../../assets/student/help.txt");
const ACCEPTOR_TEMPLATE: &str = include_str!("../../assets/student/acceptor.py");
const LEADER_TEMPLATE: &str = include_str!("../../assets/student/leader.py");

/// Time between two progress messages of `--once`, on a terminal and in a log.
const TERMINAL_PROGRESS_INTERVAL: Duration = Duration::from_millis(500);
const LOG_PROGRESS_INTERVAL: Duration = Duration::from_secs(3);

#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Args {
    /// Your acceptor, your leader, or both. It runs with your permissions, without a sandbox
    ///
    /// A file that doesn't exist is created from the acceptor's template, or with --role leader
    /// from the leader's, unless --once is given.
    #[arg(value_name = "FILE.py")]
    file: PathBuf,
    /// Test once and print the result. Exit codes: 0 passed, 1 failed, 2 could not be tested
    #[arg(long)]
    once: bool,
    /// Test only this role, and report an error if the file doesn't define it
    #[arg(long)]
    role: Option<StudentRole>,
    /// Seed of the random runs
    #[arg(long, value_name = "N", default_value_t = 1)]
    seed: u64,
    /// Number of random runs per role
    #[arg(long, value_name = "N", default_value_t = DEFAULT_RUNS)]
    #[arg(value_parser = RangedU64ValueParser::<usize>::new().range(1..=1_000_000_000))]
    runs: usize,
    /// Give up without a verdict after this many seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 28)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    time_limit: u64,
    /// Run the file with this command instead of Python, to test code in another language
    #[arg(long, value_name = "COMMAND")]
    driver: Option<String>,
}

/// Runs `paxoscope test`.
pub(crate) fn run(args: &Args, options: &Options) -> Result<ExitCode, CliError> {
    if args.once {
        return test_once(args);
    }
    let is_template = !args.file.exists();
    if is_template {
        write_new_file(&args.file, template(args))?;
    }
    let tested = args.clone();
    let (watcher, updates) = Watcher::start(args.file.clone(), move |canceled, on_progress| {
        test_file(&tested, canceled, on_progress)
    });
    if options.is_plain() {
        // Plain mode prints only after input, so it couldn't show a verdict that arrives later.
        watcher.wait_for_first_verdict();
    }
    let name = args.file.file_name().map_or(args.file.as_path(), Path::new);
    let screen = StudentTestScreen::new(input::display_name(name), is_template, updates);
    run_app(load_library(), |app| app.open(screen), options)
}

fn template(args: &Args) -> &'static str {
    let name = args.file.file_stem().unwrap_or_default().to_string_lossy();
    match args.role {
        Some(StudentRole::Leader) => LEADER_TEMPLATE,
        None if name.contains("leader") => LEADER_TEMPLATE,
        _ => ACCEPTOR_TEMPLATE,
    }
}

/// Starts a driver for the file, and tests its roles until `canceled` is set.
fn test_file(
    args: &Args,
    canceled: Arc<AtomicBool>,
    on_progress: &mut dyn FnMut(TestProgress),
) -> TestStatus {
    if let Err(error) = File::open(&args.file) {
        let reason = input::describe_io_error(&args.file, &error);
        return TestStatus::Error(ProgramError::Failed(reason));
    }
    let time_limit = Duration::from_secs(args.time_limit);
    let started = Driver::start(&args.file, args.driver.as_deref(), time_limit, canceled);
    let (mut driver, defined) = match started {
        Ok(started) => started,
        Err(error) => return TestStatus::Error(error),
    };
    let roles = match args.role {
        None => defined,
        Some(role) if defined.contains(&role) => BTreeSet::from([role]),
        Some(role) => return TestStatus::Error(ProgramError::MissingRole(Some(role))),
    };
    let plan = TestPlan {
        roles,
        seed: args.seed,
        runs: args.runs,
    };
    test_program(&mut driver, &plan, on_progress)
}

fn test_once(args: &Args) -> Result<ExitCode, CliError> {
    let mut progress = ProgressPrinter::new();
    let status = test_file(args, Arc::default(), &mut |update| progress.print(update));
    progress.clear();
    let (report, code) = match &status {
        TestStatus::Error(error @ ProgramError::NoPython) => {
            return Err(CliError::Usage(error.to_string()));
        }
        TestStatus::Error(error) => {
            let name = input::display_name(&args.file);
            return Err(CliError::Usage(format!("{name}: {error}")));
        }
        TestStatus::Failed(counterexample) => (counterexample.to_string(), ExitCode::FAILURE),
        TestStatus::Passed(_) => {
            let report = format!("{}\n{}", status.headline(), status.details().join("\n"));
            (report, ExitCode::SUCCESS)
        }
        TestStatus::Running(_) => unreachable!("a finished test has a result"),
    };
    match writeln!(sanitized_stdout(), "{report}") {
        // A reader that stops early must not turn a failure into a pass.
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(error.into()),
        _ => Ok(code),
    }
}

/// Reports the progress of a long test on standard error. Failures to write are ignored.
struct ProgressPrinter {
    is_terminal: bool,
    printed_at: Instant,
    /// Width of the message that is on the terminal.
    width: usize,
}

impl ProgressPrinter {
    fn new() -> Self {
        Self {
            is_terminal: io::stderr().is_terminal(),
            printed_at: Instant::now(),
            width: 0,
        }
    }

    fn print(&mut self, progress: TestProgress) {
        let elapsed = self.printed_at.elapsed();
        if self.is_terminal && elapsed > TERMINAL_PROGRESS_INTERVAL {
            self.clear();
            self.width = progress.to_string().len();
            let _ = write!(io::stderr(), "{progress}");
        } else if elapsed > LOG_PROGRESS_INTERVAL {
            let _ = writeln!(io::stderr(), "{progress}");
        } else {
            return;
        }
        self.printed_at = Instant::now();
    }

    fn clear(&self) {
        if self.width > 0 {
            let _ = write!(io::stderr(), "\r{}\r", " ".repeat(self.width));
        }
    }
}
