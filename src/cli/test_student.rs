//! `paxoscope own FILE.py`: each time somebody saves an own acceptor or leader, a run refutes it, or none does.
//!
//! A thread of its own runs the program and searches. The screen only listens.

mod process;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::thread;
use std::time::Duration;

use crate::app::{App, CheckerEvent, ENOUGH, Effect, Layer, StudentCheckScreen, StudentFile};
use crate::checker::Refutation;
use crate::protocol::StudentProgram;

use super::input;
use super::interactive::{load_home, run_app};
use super::options::Options;
use super::output::{CliError, stdout, write_new_file};
use process::Running;

/// What a new file begins with: it runs, and is too simple.
const ACCEPTOR: &str = include_str!("../../assets/own/acceptor.py");
const LEADER: &str = include_str!("../../assets/own/leader.py");
/// What program and driver say to each other.
pub(crate) const HELP: &str = include_str!("../../assets/own/help.txt");
/// After so many states the search says how far it is: some hundredths of a second.
const SLICE: usize = 500;

/// So often somebody looks whether there is an answer, and so long.
const MOMENT: Duration = Duration::from_millis(50);
const LONGEST_WAIT: usize = 400;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Your acceptor in Python, or your leader; if there is no such file, it's written, and runs
    #[arg(value_name = "FILE.py")]
    file: PathBuf,
    /// Examine it once, without a screen. Exit codes: 0 no run went wrong, 1 one did, 2 the program doesn't run
    #[arg(long)]
    check: bool,
    /// With `--check`: stop after so many states
    #[arg(long, value_name = "N", default_value_t = ENOUGH, requires = "check")]
    states: usize,
    /// Ask the file with this command, and not with Python: it's in another language
    #[arg(long, value_name = "COMMAND")]
    driver: Option<String>,
}

/// `paxoscope own`
pub(crate) fn run(args: Args, options: &Options) -> Result<ExitCode, CliError> {
    let Args {
        file,
        check,
        states,
        driver,
    } = args;
    let is_awaited = options.is_plain();
    let own = StudentFile {
        file,
        driver,
        is_awaited,
    };
    if check {
        return check_once(&own, states);
    }
    let is_new = !own.file.exists();
    if is_new {
        write_new_file(&own.file, template(&own.file))?;
    }
    let begin = |app: &mut App| {
        app.settings.student_file = Some(own.clone());
        play(app, &own, is_new)
    };
    run_app(load_home(), begin, options)
}

fn template(file: &Path) -> &'static str {
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    if name.contains("leader") {
        LEADER
    } else {
        ACCEPTOR
    }
}

/// Examines the file, and shows what comes of it.
pub(super) fn play(app: &mut App, own: &StudentFile, is_new: bool) -> Vec<Effect> {
    let (sender, reports) = channel();
    let name = own.file.file_name().map_or(own.file.as_path(), Path::new);
    match StudentCheckScreen::new(input::display_name(name), is_new, reports) {
        Ok(page) => {
            let examined = own.clone();
            thread::spawn(move || examine(&examined, &sender));
            app.go_home();
            let effects = app.open_layer(Layer::StudentCheck(page));
            if own.is_awaited {
                wait(app);
            }
            effects
        }
        Err(why) => {
            app.notice = Some(why);
            Vec::new()
        }
    }
}

/// Waits until there is an answer, or for 20 seconds.
fn wait(app: &mut App) {
    for _ in 0..LONGEST_WAIT {
        thread::sleep(MOMENT);
        app.tick(MOMENT);
        if !app.needs_frequent_ticks() {
            return;
        }
    }
}

/// Runs the program and searches, until a run goes wrong, all was tried, or nobody listens any more.
fn examine(own: &StudentFile, reports: &Sender<CheckerEvent>) {
    let running = match Running::start(&own.file, own.driver.as_deref()) {
        Ok(running) => running,
        Err(why) => {
            let _ = reports.send(CheckerEvent::Failed(why));
            return;
        }
    };
    let begun = CheckerEvent::Begun {
        saved: running.saved.clone(),
        leads: running.leads,
    };
    if reports.send(begun).is_err() {
        return;
    }
    let on_screen = StudentProgram(Arc::new(running.quickly()));
    let Ok(mut search) = Refutation::new(StudentProgram(Arc::new(running.patiently()))) else {
        return;
    };
    while search.states() < ENOUGH && !search.is_over() {
        let wrong = search.advance(SLICE);
        let report = match (running.fault(), wrong) {
            (Some(fault), _) => CheckerEvent::Failed(fault),
            (None, Some(wrong)) => CheckerEvent::Wrong(wrong, on_screen.clone()),
            (None, None) => CheckerEvent::Tried(search.states()),
        };
        let is_last = !matches!(report, CheckerEvent::Tried(..));
        if reports.send(report).is_err() || is_last {
            return;
        }
    }
    let _ = reports.send(CheckerEvent::Passed(search.states(), on_screen));
}

/// `--check`: the same answer on each machine, however quick it is.
fn check_once(own: &StudentFile, states: usize) -> Result<ExitCode, CliError> {
    let mut out = stdout();
    let running = Running::start(&own.file, own.driver.as_deref()).map_err(CliError::Usage)?;
    let own = StudentProgram(Arc::new(running.patiently()));
    let mut search = Refutation::new(own.clone())?;
    while search.states() < states && !search.is_over() {
        let wrong = search.advance(SLICE);
        if let Some(fault) = running.fault() {
            return Err(CliError::Usage(fault));
        }
        if let Some(wrong) = wrong {
            writeln!(out, "{}", StudentCheckScreen::told(wrong, own))?;
            return Ok(ExitCode::from(1));
        }
    }
    writeln!(out, "{}", StudentCheckScreen::praise(search.states(), &own))?;
    Ok(ExitCode::SUCCESS)
}
