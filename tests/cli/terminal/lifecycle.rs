//! The binary in a pseudo-terminal: however it ends, the terminal is restored and no work is lost.

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};
use std::{env, fs};

use crate::common::pty::{PROGRAM, Terminal};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::syntax::Scenario;
use paxoscope::tui::app::{
    App, ContentLibrary, DEFAULT_RUN_TITLE, Effect, LaunchSettings, Session,
};
use paxoscope::tui::widgets::DisplayOptions;
use portable_pty::CommandBuilder;
use tempfile::{TempDir, tempdir};

/// Text that appears once the sandbox is ready for keys.
const SANDBOX_KEY_BAR: &str = "[Space] step";

/// Starts a sandbox and crashes A2, so that there is something to save.
fn start_sandbox() -> (TempDir, Terminal) {
    let data = tempdir().unwrap();
    let mut terminal = Terminal::start(data.path(), &["--mouse", "sandbox"]);
    terminal.wait_for(SANDBOX_KEY_BAR);
    assert!(!terminal.is_restored());
    crash_a2(&mut terminal);
    (data, terminal)
}

fn crash_a2(terminal: &mut Terminal) {
    terminal.type_keys(":crash A2\r");
    terminal.wait_for("A2 crashes");
}

/// Returns each saved run with its file name. Panics if one doesn't parse.
fn saved_runs(data: &Path) -> Vec<(String, Scenario)> {
    let files = fs::read_dir(data.join("paxoscope/runs"))
        .into_iter()
        .flatten()
        .map(|entry| entry.unwrap().path());
    files
        .filter(|path| path.extension().is_some_and(|extension| extension == "ron"))
        .map(|path| {
            let (name, text) = (path.display().to_string(), fs::read_to_string(&path).unwrap());
            let run =
                Scenario::parse(&name, &text).unwrap_or_else(|error| panic!("{error}:\n{text}"));
            (name, run)
        })
        .collect()
}

/// Counts the crashes and restarts of A2 in all branches of `run`.
fn count_crashes_and_restarts(run: &Scenario) -> usize {
    let actions = run.actions.iter().chain(run.branches.iter().flat_map(|branch| &branch.actions));
    actions.filter(|action| action.contains("start A2") || action.as_ref() == "crash A2").count()
}

#[track_caller]
fn assert_run_saved(data: &TempDir) {
    let runs = saved_runs(data.path());
    assert_eq!(
        runs.iter().map(|(_, run)| count_crashes_and_restarts(run)).collect::<Vec<_>>(),
        [1]
    );
}

#[test]
fn quitting_restores_the_terminal_and_saves() {
    for keys in ["qq", "\x03"] {
        let (data, mut terminal) = start_sandbox();
        terminal.type_keys(keys);
        assert_eq!(terminal.assert_exits_with(0), "");
        assert_run_saved(&data);
        let files = fs::read_dir(data.path().join("paxoscope/runs")).unwrap();
        assert_eq!(files.count(), 1, "no lock file is left");
    }
}

#[test]
fn termination_signal_saves_and_exits() {
    for (signal, code) in [("TERM", 143), ("HUP", 129), ("INT", 130), ("QUIT", 131)] {
        let (data, mut terminal) = start_sandbox();
        terminal.signal(signal);
        assert_eq!(terminal.assert_exits_with(code), "");
        assert_run_saved(&data);
    }
}

#[test]
fn closing_the_terminal_saves_and_exits() {
    let (data, terminal) = start_sandbox();
    assert_eq!(terminal.close(), 129);
    assert_run_saved(&data);
}

/// A process outside the terminal's session receives no SIGHUP.
#[test]
fn closed_terminal_is_detected_without_sighup() {
    let data = tempdir().unwrap();
    let mut command = CommandBuilder::new(PROGRAM);
    command.arg("sandbox");
    command.set_controlling_tty(false);
    let mut terminal = Terminal::run(data.path(), command);
    terminal.wait_for(SANDBOX_KEY_BAR);
    crash_a2(&mut terminal);
    assert_eq!(terminal.close(), 129);
    assert_run_saved(&data);
}

#[test]
fn error_is_printed_after_restoring_the_terminal() {
    let data = tempdir().unwrap();
    // Reading a key fails, because standard input is open only for writing.
    let mut terminal = Terminal::shell(data.path(), r#"exec "$0" sandbox 0>"$(tty)""#);
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys("x");
    let screen = terminal.assert_exits_with(2);
    assert!(screen.contains("paxoscope: can't use the terminal: "), "{screen}");
}

/// Runs a sandbox in a terminal, and takes a step whose save calls `fail`.
///
/// The executable has no way to fail on request. So the calling test starts a copy of itself in the
/// terminal, and in that copy this function runs the event loop and never returns.
fn sandbox_that_fails(fail: fn()) -> (TempDir, Terminal) {
    const IS_COPY: &str = "IS_COPY_OF_TEST";
    if env::var_os(IS_COPY).is_some() {
        let settings = LaunchSettings { mouse_enabled: true, ..LaunchSettings::default() };
        let mut app = App::new(ContentLibrary::default(), settings);
        _ = app.open(Session::default_sandbox());
        let outcome =
            paxoscope::cli::terminal::run(&mut app, DisplayOptions::default(), |_, effect| {
                if let Effect::Save(_) = effect {
                    fail();
                }
                Vec::new()
            });
        panic!("the event loop has ended: {outcome:?}");
    }
    let data = tempdir().unwrap();
    let mut command = CommandBuilder::new(env::current_exe().unwrap());
    command.args(["--exact", thread::current().name().unwrap()]);
    command.args(["--nocapture", "--quiet"]);
    command.env(IS_COPY, "1");
    let mut terminal = Terminal::run(data.path(), command);
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys(" ");
    (data, terminal)
}

#[track_caller]
fn assert_panic_is_reported(fail: fn()) {
    let (_data, mut terminal) = sandbox_that_fails(fail);
    let screen = terminal.assert_exits_with(101);
    assert!(screen.contains("crashed because of a bug"), "{screen}");
    assert!(screen.contains("injected"), "{screen}");
}

#[test]
fn panic_is_printed_after_restoring_the_terminal() {
    assert_panic_is_reported(|| panic!("injected"));
}

#[test]
fn panic_in_another_thread_ends_the_program() {
    assert_panic_is_reported(|| drop(thread::spawn(|| panic!("injected"))));
}

#[test]
fn signal_ends_a_hung_process() {
    let (_data, mut terminal) = sandbox_that_fails(|| {
        println!("\rhanging");
        loop {
            thread::park();
        }
    });
    terminal.wait_for("hanging");
    terminal.signal("TERM");
    assert_eq!(terminal.assert_exits_with(143), "running 1 test");
}

/// Output blocks after ctrl-s, or when an SSH connection stalls.
#[test]
fn signal_ends_a_process_whose_output_is_blocked() {
    let (data, mut terminal) = start_sandbox();
    let mut keyboard = terminal.take_keyboard();
    // While this guard is held, nothing reads the output. Each Ctrl-L then adds a full redraw.
    let blocked = terminal.received();
    for _ in 0..100 {
        keyboard.write_all(b"\x0c").unwrap();
        thread::sleep(Duration::from_millis(5));
    }
    terminal.signal("TERM");
    let start = Instant::now();
    while !terminal.has_original_termios() {
        assert!(start.elapsed() < Duration::from_secs(30), "raw mode is still on");
        thread::sleep(Duration::from_millis(50));
    }
    drop(blocked);
    assert_eq!(terminal.wait_for_end(), 143);
    assert_run_saved(&data);
}

#[test]
fn ctrl_z_suspends_and_fg_resumes() {
    let data = tempdir().unwrap();
    let line = "set -m; \"$0\" --mouse sandbox; echo stopped; read line; fg; echo code $?";
    let mut terminal = Terminal::shell(data.path(), line);
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys("\x1a");
    terminal.wait_for("stopped");
    terminal.wait_until("the terminal is restored", Terminal::is_restored);
    terminal.type_keys("\r");
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys("\x03");
    terminal.wait_for("code 0");
    terminal.assert_exits_with(0);
}

/// The process must not re-enter raw mode while exiting in the background, or it would be stopped
/// again.
#[test]
fn suspended_process_can_be_terminated() {
    let data = tempdir().unwrap();
    // The shell's `wait` returns this exit code while the job is still stopped. The signal's number
    // depends on the system.
    let stopped = 128 + signal_hook::consts::SIGSTOP;
    let line = format!(
        "set -m; \"$0\" sandbox; kill -s TERM %1; kill -s CONT %1; \
         while wait %1; code=$?; [ $code = {stopped} ]; do sleep 0.1; done; echo code $code"
    );
    for _ in 0..10 {
        let mut terminal = Terminal::shell(data.path(), &line);
        terminal.wait_for(SANDBOX_KEY_BAR);
        terminal.type_keys("\x1a");
        terminal.wait_for("code 143");
        terminal.assert_exits_with(0);
    }
}

#[test]
fn work_is_saved_before_suspending() {
    let data = tempdir().unwrap();
    let mut terminal =
        Terminal::shell(data.path(), "set -m; \"$0\" sandbox; kill -s KILL %1; echo killed");
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys(":crash A2\r\x1a");
    terminal.wait_for("killed");
    assert_run_saved(&data);
}

#[test]
fn suspend_is_refused_without_a_shell() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys("\x1a");
    terminal.wait_for("there is no shell to return to");
    terminal.type_keys("\x1b[B");
    terminal.wait_until("the notice is gone", |terminal| !terminal.contents().contains("no shell"));
    terminal.signal("TSTP");
    terminal.wait_for("there is no shell to return to");
    terminal.type_keys("\x03");
    assert_eq!(terminal.assert_exits_with(0), "");
}

/// SIGSTOP can't be caught, so the shell writes over the screen.
#[test]
fn screen_is_repainted_after_sigcont() {
    let (_data, mut terminal) = start_sandbox();
    terminal.signal("STOP");
    terminal.received().screen.process(b"\x1b[H\x1b[2Jscribble\x1b[?25h");
    terminal.signal("CONT");
    terminal.wait_until("the screen is repainted", |terminal| {
        !terminal.contents().contains("scribble")
    });
    terminal.wait_for("CRASHED");
    terminal.type_keys("\x03");
    assert_eq!(terminal.assert_exits_with(0), "");
}

#[test]
fn extreme_window_sizes_do_not_crash() {
    let (_data, mut terminal) = start_sandbox();
    for (columns, rows) in [(1, 1), (0, 0), (300, 100), (3, 1), (1, 30), (0, 24), (80, 0), (80, 24)]
    {
        terminal.resize(columns, rows);
        thread::sleep(Duration::from_millis(60));
    }
    terminal.wait_for("CRASHED");
    terminal.type_keys("\x03");
    assert_eq!(terminal.wait_for_end(), 0);
    terminal.wait_until("the terminal is restored", Terminal::is_restored);
}

#[test]
fn large_paste_is_treated_as_text_not_keys() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys(":");
    terminal.wait_for("[Enter] run");
    terminal.type_keys(&format!("\x1b[200~{}\x1b[201~", "crash A1\rq\x03".repeat(10_000)));
    // Terminals without bracketed paste send each character as a key.
    terminal.type_keys(&"crash A1 ".repeat(1_000));
    terminal.type_keys("\x1b");
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys("\x03");
    assert_eq!(terminal.assert_exits_with(0), "");
}

#[test]
fn terminal_with_only_16_colors_gets_no_color() {
    for (term, expects_color) in [("xterm-256color", true), ("linux", false)] {
        let data = tempdir().unwrap();
        let line = format!("NO_COLOR= TERM={term} exec \"$0\" sandbox");
        let terminal = Terminal::shell(data.path(), &line);
        terminal.wait_for(SANDBOX_KEY_BAR);
        let has_color = String::from_utf8_lossy(&terminal.bytes()).contains("38;5;");
        assert_eq!(has_color, expects_color, "{term}");
        let has_gray = String::from_utf8_lossy(&terminal.bytes()).contains("38;5;244");
        assert_eq!(has_gray, expects_color, "{term}");
        terminal.kill();
    }
}

#[test]
fn plain_text_interface_works_without_a_full_terminal() {
    let data = tempdir().unwrap();
    let mut terminal = Terminal::shell(data.path(), "TERM=dumb exec \"$0\" sandbox");
    terminal.wait_for("> ");
    assert!(!terminal.bytes().contains(&0x1b));
    terminal.type_keys("quit\r");
    assert_eq!(terminal.wait_for_end(), 0);

    let mut plain = Command::new(PROGRAM);
    plain
        .args(["--plain", "sandbox"])
        .env("XDG_DATA_HOME", data.path())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    let mut plain = plain.spawn().unwrap();
    plain.stdin.take().unwrap().write_all(b"crash A2\n").unwrap();
    let output = plain.wait_with_output().unwrap();
    assert!(
        output.status.success() && String::from_utf8(output.stdout).unwrap().contains("A2 crashes")
    );
    assert_run_saved(&data);

    let output = Command::new(PROGRAM)
        .env("XDG_DATA_HOME", data.path())
        .stdin(Stdio::null())
        .output()
        .unwrap();
    assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
    assert!(String::from_utf8(output.stderr).unwrap().contains("`--plain`"));
}

/// A file size limit simulates the full disk: it needs no privileges and can be lifted from
/// outside. Exceeding the limit also raises `SIGXFSZ`, which must not kill the program.
#[cfg(target_os = "linux")]
#[test]
fn save_is_retried_after_a_full_disk() {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let data = tempdir().unwrap();
    let mut terminal = Terminal::shell(data.path(), "ulimit -S -f 0; exec \"$0\" sandbox");
    terminal.wait_for(SANDBOX_KEY_BAR);
    terminal.type_keys(":crash A2\r");
    terminal.wait_for("Can't save");
    // The notice goes away, but the status stays.
    terminal.type_keys("\x1b[B");
    terminal
        .wait_until("the notice is gone", |terminal| !terminal.contents().contains("Can't save"));
    terminal.wait_for("not saved");
    let id = Pid::from_raw(terminal.process_id() as i32);
    let limit = |current| prlimit(id, Resource::Fsize, Rlimit { current, maximum: None }).unwrap();
    limit(None);
    terminal.wait_for("Everything is saved now.");
    assert_run_saved(&data);
    limit(Some(0));
    terminal.type_keys(":restart A2\r\x03");
    terminal.wait_for("Quit again");
    terminal.type_keys("\x03");
    assert!(terminal.assert_exits_with(0).contains("could not be saved in /"));
    assert_run_saved(&data);
}

#[test]
fn named_runs_remain_listed_among_many_unnamed_runs() {
    let (data, mut terminal) = start_sandbox();
    terminal.type_keys("S");
    terminal.wait_for("Save as:");
    terminal.type_keys(&format!("{}/Two leaders\r\x03", data.path().display()));
    terminal.assert_exits_with(0);
    let (named, run) = saved_runs(data.path()).pop().unwrap();
    let runs_dir = Path::new(&named).parent().unwrap();
    let unnamed = Scenario { title: DEFAULT_RUN_TITLE.to_owned(), ..run }.to_ron();
    for number in 0..30 {
        fs::write(runs_dir.join(format!("{number}.ron")), &unnamed).unwrap();
    }
    fs::write(runs_dir.join("broken.ron"), &unnamed[..50]).unwrap();
    let mut terminal = Terminal::start(data.path(), &[]);
    terminal.wait_for("Saved runs");
    terminal.type_keys("5");
    // The broken file has no time in it, so it comes last.
    terminal.type_keys("\x1b[A");
    terminal.wait_for("broken");
    terminal.wait_for("Two leaders");
    terminal.type_keys("\r");
    terminal.wait_for("broken:");
    terminal.type_keys("\x03");
    terminal.assert_exits_with(0);
}

/// Sends signals at evenly spaced times from launch until shortly after the first redraw.
fn signal_during_startup(tries: u32) {
    let data = tempdir().unwrap();
    let start = Instant::now();
    let terminal = Terminal::start(data.path(), &["sandbox"]);
    terminal.wait_for(SANDBOX_KEY_BAR);
    let longest = start.elapsed() * 3 / 2;
    terminal.kill();
    for signal in ["TERM", "HUP", "INT"] {
        for number in 0..tries {
            let mut terminal = Terminal::start(data.path(), &["--mouse", "sandbox"]);
            thread::sleep(longest * number / tries);
            terminal.signal(signal);
            terminal.wait_for_end();
            terminal.wait_until("the terminal is restored", Terminal::is_restored);
        }
    }
}

#[test]
fn signal_during_startup_restores_the_terminal() {
    signal_during_startup(8);
}

#[test]
#[ignore = "minutes; see .ci/run"]
fn signal_at_100_points_of_startup_restores_the_terminal() {
    signal_during_startup(100);
}

/// Sends random keys, resizes and pastes, then checks that the process exits and its run is saved.
fn send_random_input(sessions: u64, count: usize) {
    let special = [
        "\r", "\t", "\x1b", "\x7f", "\x0c", "\x1a", "\x1b[A", "\x1b[B", "\x1b[C", "\x1b[D",
        "\x1b[5~", "\x1b[6~",
    ];
    // Leave out `q` and `S`, which would quit or open the prompt for a file name. Ctrl-l ends any
    // escape sequence that the keys start by accident.
    let letters: Vec<String> =
        (' '..='~').filter(|letter| !matches!(letter, 'q' | 'S')).map(String::from).collect();
    let keys: Vec<&str> = special.into_iter().chain(letters.iter().map(String::as_str)).collect();
    for seed in crate::seeds(sessions) {
        let mut rng = Rng::new(seed);
        let (data, mut terminal) = start_sandbox();
        for _ in 0..count {
            assert!(!terminal.has_ended(), "seed {seed}");
            match rng.next_below(200) {
                0 => terminal.resize(rng.next_below(200) as u16, rng.next_below(60) as u16),
                1 => terminal.type_keys(&format!(
                    "\x0c\x1b[200~{}\x1b[201~",
                    "crash A1\rq\x03".repeat(1_000)
                )),
                _ => terminal.type_keys(keys[rng.next_below(keys.len())]),
            }
            thread::sleep(Duration::from_millis(1));
        }
        terminal.type_keys("\x0c\x03");
        assert_eq!(terminal.wait_for_end(), 0, "seed {seed}");
        terminal.wait_until("the terminal is restored", Terminal::is_restored);
        assert!(
            saved_runs(data.path()).iter().any(|(_, run)| count_crashes_and_restarts(run) > 0),
            "seed {seed}"
        );
    }
}

#[test]
fn random_input_loses_no_work() {
    send_random_input(1, 50);
}

#[test]
#[ignore = "minutes; see .ci/run"]
fn random_input_of_2000_keys_loses_no_work() {
    send_random_input(30, 2000);
}

#[test]
fn terminal_without_an_alternate_screen_is_left_blank() {
    let (_data, mut terminal) = start_sandbox();
    terminal.type_keys("\x03");
    terminal.assert_exits_with(0);
    let output = String::from_utf8_lossy(&terminal.bytes()).into_owned();
    let mut parser = vt100::Parser::default();
    parser.process(output.replace("\x1b[?1049h", "").replace("\x1b[?1049l", "").as_bytes());
    assert!(!parser.screen().contents().contains("Acceptor"), "{}", parser.screen().contents());
}

#[test]
fn dropped_test_terminal_leaves_no_program_running() {
    let data = tempdir().unwrap();
    let terminal = Terminal::start(data.path(), &["sandbox"]);
    terminal.wait_for(SANDBOX_KEY_BAR);
    let id = terminal.process_id().to_string();
    drop(terminal);
    let probe = std::process::Command::new("kill").args(["-0", &id]).output().unwrap();
    assert!(!probe.status.success());
}
