//! `paxoscope test`: tests a student's acceptor or leader, once or on every save.

mod driver;
mod process;
mod watch;
mod wire_format;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use clap::builder::RangedU64ValueParser;

use crate::app::StudentTestScreen;
use crate::coursework::student_test::{
    DEFAULT_RUNS, ProgramError, StudentRole, TestPlan, TestProgress, TestVerdict, test_program,
};

use super::display_flags::DisplayFlags;
use super::input;
use super::interactive::run_app;
use super::load::load_library;
use super::output::{self, CliError, write_new_file};
use super::progress_line::ProgressLine;
use driver::Driver;
use watch::RetestWatcher;

/// The end of `paxoscope test --help`.
pub(crate) const HELP: &str = include_str!("../../assets/student/help.txt");
const ACCEPTOR_TEMPLATE: &str = include_str!("../../assets/student/acceptor.py");
const LEADER_TEMPLATE: &str = include_str!("../../assets/student/leader.py");

#[derive(clap::Args, Clone, Debug)]
pub(crate) struct Args {
    /// File that defines your acceptor, your leader, or both (runs with your permissions)
    ///
    /// Unless --once is given, a missing file is created from a template. You get the leader
    /// template with --role leader or a name like leader.py, and the acceptor template otherwise.
    #[arg(value_name = "FILE.py")]
    file: PathBuf,
    /// Test once and print the result. Exit codes: 0 passed, 1 failed, 2 could not be tested
    #[arg(long)]
    once: bool,
    /// Test only this role, and report an error if the file doesn't define it
    #[arg(long)]
    role: Option<StudentRole>,
    /// Seed for the random runs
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
    #[arg(last = true)]
    driver: Vec<OsString>,
}

/// Runs `paxoscope test`.
pub(crate) fn run(args: &Args, options: &DisplayFlags) -> Result<ExitCode, CliError> {
    if args.once {
        return test_and_print_verdict(args);
    }
    let is_template = !args.file.exists();
    if is_template {
        write_new_file(&args.file, starter_template(args))?;
    }
    let tested = args.clone();
    let (watcher, updates) =
        RetestWatcher::start(args.file.clone(), move |canceled, on_progress| {
            test_student_file(&tested, canceled, on_progress)
        });
    if options.is_plain() {
        // Plain mode prints only after input, so it couldn't show a verdict that arrives later.
        watcher.wait_for_first_verdict();
    }
    let name = args.file.file_name().map_or(args.file.as_path(), Path::new);
    let screen = StudentTestScreen::new(input::display_path(name), is_template, updates);
    run_app(
        load_library(),
        |app| app.open_screen_with_effects(screen),
        options,
    )
}

fn starter_template(args: &Args) -> &'static str {
    let name = args.file.file_stem().unwrap_or_default().to_string_lossy();
    match args.role {
        Some(StudentRole::Leader) => LEADER_TEMPLATE,
        None if name.contains("leader") => LEADER_TEMPLATE,
        _ => ACCEPTOR_TEMPLATE,
    }
}

/// Starts a driver for the file, and tests its roles until `canceled` is set.
fn test_student_file(
    args: &Args,
    canceled: Arc<AtomicBool>,
    on_progress: &mut dyn FnMut(TestProgress),
) -> Result<TestVerdict, ProgramError> {
    if let Err(error) = File::open(&args.file) {
        let reason = input::describe_io_error(&args.file, &error);
        return Err(ProgramError::Failed(reason));
    }
    let time_limit = Duration::from_secs(args.time_limit);
    let (mut driver, defined) = Driver::start(&args.file, &args.driver, time_limit, canceled)?;
    let roles = match args.role {
        None => defined,
        Some(role) if defined.contains(&role) => BTreeSet::from([role]),
        Some(role) => return Err(ProgramError::MissingRole(Some(role))),
    };
    let plan = TestPlan {
        roles,
        seed: args.seed,
        runs: args.runs,
    };
    test_program(&mut driver, &plan, on_progress)
}

fn test_and_print_verdict(args: &Args) -> Result<ExitCode, CliError> {
    let mut progress = ProgressLine::new();
    let outcome = test_student_file(args, Arc::default(), &mut |update| progress.update(update));
    drop(progress);
    match outcome {
        Ok(TestVerdict::Passed(pass)) => {
            output::print(&format!("{pass}\n"))?;
            Ok(ExitCode::SUCCESS)
        }
        Ok(TestVerdict::Failed(counterexample)) => {
            output::print(&format!("{counterexample}\n"))?;
            Ok(ExitCode::FAILURE)
        }
        Err(error @ ProgramError::NoPython) => Err(CliError::Usage(error.to_string())),
        Err(error) => {
            let name = input::display_path(&args.file);
            Err(CliError::Usage(format!("{name}: {error}")))
        }
    }
}
