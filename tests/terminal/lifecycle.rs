//! The real program in a pseudo-terminal: whatever ends it, the terminal is given back and no work is lost.
// Helpers of tests fail as tests do.

use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use crate::common::pty::{PROGRAM, Terminal};
use paxoscope::app::DEFAULT_RUN_TITLE;
use paxoscope::sim::rng::Rng;
use paxoscope::syntax::Scenario;
use portable_pty::CommandBuilder;
use tempfile::{TempDir, tempdir};

/// A sandbox with one step that the user took.
fn playing() -> (TempDir, Terminal) {
    with_environment(&[])
}

fn with_environment(environment: &[(&str, &str)]) -> (TempDir, Terminal) {
    let data = tempdir().unwrap();
    let mut command = CommandBuilder::new(PROGRAM);
    command.args(["--mouse", "sandbox"]);
    for (name, value) in environment {
        command.env(name, value);
    }
    let mut terminal = Terminal::run(data.path(), command);
    terminal.wait_for("C0 asks for A");
    assert!(!terminal.is_given_back());
    if environment.is_empty() {
        crash(&mut terminal);
    }
    (data, terminal)
}

fn crash(terminal: &mut Terminal) {
    terminal.type_keys(":crash A2\r");
    terminal.wait_for("A2 failed");
}

/// All saved runs with the names of their files; each is whole.
fn saved(data: &Path) -> Vec<(String, Scenario)> {
    let files = fs::read_dir(data.join("paxoscope/runs"))
        .into_iter()
        .flatten()
        .map(|entry| entry.unwrap().path());
    let runs = files
        .filter(|path| path.extension().is_some_and(|extension| extension == "ron"))
        .map(|path| {
            let (name, text) = (
                path.display().to_string(),
                fs::read_to_string(&path).unwrap(),
            );
            let run =
                Scenario::parse(&name, &text).unwrap_or_else(|error| panic!("{error}:\n{text}"));
            (name, run)
        });
    runs.collect()
}

/// How many steps of a saved run are crashes and restarts, in all its branches.
fn crashes(run: &Scenario) -> usize {
    let actions = run
        .actions
        .iter()
        .chain(run.branches.iter().flat_map(|branch| &branch.actions));
    actions
        .filter(|action| action.text.contains("start A2") || action.text == "crash A2")
        .count()
}

#[track_caller]
fn is_saved(data: &TempDir) {
    let runs = saved(data.path());
    assert_eq!(
        runs.iter().map(|(_, run)| crashes(run)).collect::<Vec<_>>(),
        [1]
    );
}

#[test]
fn quitting_gives_the_terminal_back_and_saves() {
    for keys in ["qq", "\x03"] {
        let (data, mut terminal) = playing();
        terminal.type_keys(keys);
        assert_eq!(terminal.ends(0), "");
        is_saved(&data);
    }
}

#[test]
fn a_signal_ends_it_and_the_run_is_saved() {
    for (signal, code) in [("TERM", 143), ("HUP", 129), ("INT", 130), ("QUIT", 131)] {
        let (data, mut terminal) = playing();
        terminal.signal(signal);
        assert_eq!(terminal.ends(code), "");
        is_saved(&data);
    }
}

#[test]
fn a_closed_terminal_ends_it_and_the_run_is_saved() {
    let (data, terminal) = playing();
    assert_eq!(terminal.close(), 129);
    is_saved(&data);
}

/// A program that isn't in the terminal's session gets no SIGHUP.
#[test]
fn a_closed_terminal_ends_it_without_a_signal_too() {
    let data = tempdir().unwrap();
    let mut command = CommandBuilder::new(PROGRAM);
    command.arg("sandbox");
    command.set_controlling_tty(false);
    let mut terminal = Terminal::run(data.path(), command);
    terminal.wait_for("C0 asks for A");
    crash(&mut terminal);
    assert_eq!(terminal.close(), 129);
    is_saved(&data);
}

#[cfg(debug_assertions)]
#[test]
fn errors_and_panics_are_told_after_the_terminal_is_given_back() {
    for (fault, code, said) in [
        (
            "error",
            2,
            "paxoscope: the terminal failed: an error on purpose",
        ),
        ("panic", 101, "Please report these lines:"),
        ("thread", 101, "Please report these lines:"),
    ] {
        let (_data, mut terminal) = with_environment(&[("PAXOSCOPE_TEST_FAULT", fault)]);
        terminal.type_keys("x");
        let screen = terminal.ends(code);
        assert!(
            screen.contains(said) && screen.contains("on purpose"),
            "{fault}: {screen}"
        );
    }
}

#[cfg(debug_assertions)]
#[test]
fn a_signal_ends_it_even_when_it_hangs() {
    let (_data, mut terminal) = with_environment(&[("PAXOSCOPE_TEST_FAULT", "hang")]);
    terminal.type_keys("x");
    thread::sleep(Duration::from_millis(300));
    terminal.signal("TERM");
    assert_eq!(terminal.ends(143), "");
}

/// As after ctrl-s, or behind a network that is gone.
#[test]
fn a_signal_ends_it_even_when_its_output_is_blocked() {
    let (data, mut terminal) = playing();
    let mut keyboard = terminal.take_keyboard();
    let blocked = terminal.received();
    for _ in 0..100 {
        keyboard.write_all(b"\x0c").unwrap();
        thread::sleep(Duration::from_millis(5));
    }
    terminal.signal("TERM");
    let start = Instant::now();
    while !terminal.has_old_modes() {
        assert!(
            start.elapsed() < Duration::from_secs(30),
            "the keys are not given back"
        );
        thread::sleep(Duration::from_millis(50));
    }
    drop(blocked);
    assert_eq!(terminal.wait_for_end(), 143);
    is_saved(&data);
}

#[test]
fn a_shell_gets_the_terminal_and_gives_it_back() {
    let data = tempdir().unwrap();
    let line = "set -m; \"$0\" --mouse sandbox; echo stopped; read line; fg; echo code $?";
    let mut terminal = Terminal::shell(data.path(), line);
    terminal.wait_for("C0 asks for A");
    terminal.type_keys("\x1a");
    terminal.wait_for("stopped");
    terminal.wait_until("the terminal is given back", Terminal::is_given_back);
    terminal.type_keys("\r");
    terminal.wait_for("C0 asks for A");
    terminal.type_keys("\x03");
    terminal.wait_for("code 0");
    terminal.ends(0);
}

/// A stopped program that is ended must not take the terminal back first: the shell has it, and would stop it again.
#[test]
fn a_stopped_program_can_be_ended() {
    let data = tempdir().unwrap();
    // As long as it's stopped, the shell has 147 for it.
    let line = "set -m; \"$0\" sandbox; kill -s TERM %1; kill -s CONT %1; \
                while wait %1; code=$?; [ $code = 147 ]; do sleep 0.1; done; echo code $code";
    for _ in 0..10 {
        let mut terminal = Terminal::shell(data.path(), line);
        terminal.wait_for("C0 asks for A");
        terminal.type_keys("\x1a");
        terminal.wait_for("code 143");
        terminal.ends(0);
    }
}

/// Whoever stops it may end it in a way that nothing can be done against.
#[test]
fn it_saves_before_it_stops() {
    let data = tempdir().unwrap();
    let mut terminal = Terminal::shell(
        data.path(),
        "set -m; \"$0\" sandbox; kill -s KILL %1; echo killed",
    );
    terminal.wait_for("C0 asks for A");
    terminal.type_keys(":crash A2\r\x1a");
    terminal.wait_for("killed");
    is_saved(&data);
}

#[test]
fn without_a_shell_nothing_stops_it() {
    let (_data, mut terminal) = playing();
    terminal.type_keys("\x1a");
    terminal.wait_for("There is no shell to go back to.");
    terminal.type_keys("\x1b[B");
    terminal.wait_until("it goes on", |terminal| {
        !terminal.contents().contains("no shell")
    });
    terminal.signal("TSTP");
    terminal.wait_for("There is no shell to go back to.");
    terminal.type_keys("\x03");
    assert_eq!(terminal.ends(0), "");
}

/// Nothing can be done against SIGSTOP, and the shell writes on the screen then.
#[test]
fn what_others_wrote_is_drawn_over_when_it_is_continued() {
    let (_data, mut terminal) = playing();
    terminal.signal("STOP");
    terminal
        .received()
        .screen
        .process(b"\x1b[H\x1b[2Jscribble\x1b[?25h");
    terminal.signal("CONT");
    terminal.wait_until("it is drawn over", |terminal| {
        !terminal.contents().contains("scribble")
    });
    terminal.wait_for("is down");
    terminal.type_keys("\x03");
    assert_eq!(terminal.ends(0), "");
}

#[test]
fn every_size_is_survived() {
    let (_data, mut terminal) = playing();
    for (columns, rows) in [
        (1, 1),
        (0, 0),
        (300, 100),
        (3, 1),
        (1, 30),
        (0, 24),
        (80, 0),
        (80, 24),
    ] {
        terminal.resize(columns, rows);
        thread::sleep(Duration::from_millis(60));
    }
    terminal.wait_for("is down");
    terminal.type_keys("\x03");
    assert_eq!(terminal.wait_for_end(), 0);
    terminal.wait_until("the terminal is given back", Terminal::is_given_back);
}

#[test]
fn a_large_paste_is_text_and_no_keys() {
    let (_data, mut terminal) = playing();
    terminal.type_keys(":");
    terminal.type_keys(&format!(
        "\x1b[200~{}\x1b[201~",
        "crash A1\rq\x03".repeat(10_000)
    ));
    // An old terminal sends each letter as a key.
    terminal.type_keys(&"crash A1 ".repeat(1_000));
    terminal.type_keys("\x1b");
    terminal.wait_for("C0 asks for A");
    terminal.type_keys("\x03");
    assert_eq!(terminal.ends(0), "");
}

#[test]
fn without_a_screen_it_speaks_in_lines() {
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
    plain
        .stdin
        .take()
        .unwrap()
        .write_all(b"crash A2\n")
        .unwrap();
    let output = plain.wait_with_output().unwrap();
    assert!(
        output.status.success()
            && String::from_utf8(output.stdout)
                .unwrap()
                .contains("A2 is down")
    );
    is_saved(&data);

    let output = Command::new(PROGRAM)
        .env("XDG_DATA_HOME", data.path())
        .stdin(Stdio::null())
        .output()
        .unwrap();
    assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0));
    assert!(
        String::from_utf8(output.stderr)
            .unwrap()
            .contains("`--plain`")
    );
}

/// A limit on the size of files stands for a full disk: it needs no rights, and can be lifted from outside.
#[cfg(target_os = "linux")]
#[test]
fn a_disk_that_was_full_gets_the_run_later() {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let data = tempdir().unwrap();
    let mut terminal = Terminal::shell(
        data.path(),
        "trap '' XFSZ; ulimit -S -f 0; exec \"$0\" sandbox",
    );
    terminal.wait_for("C0 asks for A");
    terminal.type_keys(":crash A2\r");
    terminal.wait_for("This can't be saved");
    // It goes on saying so.
    terminal.type_keys("\x1b[B");
    terminal.wait_until("the news is there again", |terminal| {
        !terminal.contents().contains("This can't be saved")
    });
    terminal.wait_for("not saved");
    let id = Pid::from_raw(terminal.process_id() as i32);
    let limit = |current| {
        prlimit(
            id,
            Resource::Fsize,
            Rlimit {
                current,
                maximum: None,
            },
        )
        .unwrap()
    };
    limit(None);
    terminal.wait_until("the run is saved", |_| !saved(data.path()).is_empty());
    is_saved(&data);
    limit(Some(0));
    terminal.type_keys(":restart A2\r\x03");
    terminal.wait_for("Quit again to lose it.");
    terminal.type_keys("\x03");
    assert!(terminal.ends(0).contains("your run could not be saved"));
    is_saved(&data);
}

#[test]
fn runs_with_a_name_stay_on_the_home_screen() {
    let (data, mut terminal) = playing();
    terminal.type_keys(":name Two leaders\r\x03");
    terminal.ends(0);
    let (named, run) = saved(data.path()).pop().unwrap();
    let others = Path::new(&named).parent().unwrap();
    let unnamed = Scenario {
        title: DEFAULT_RUN_TITLE.to_owned(),
        ..run
    }
    .to_ron();
    for number in 0..30 {
        fs::write(others.join(format!("{number}.ron")), &unnamed).unwrap();
    }
    fs::write(others.join("broken.ron"), &unnamed[..50]).unwrap();
    let mut terminal = Terminal::start(data.path(), &[]);
    // Behind the third door, from the newest run up to the last entry.
    terminal.type_keys("\x1b[B\x1b[B\x1b[C");
    terminal.wait_for("Saved runs");
    terminal.type_keys(&"\x1b[A".repeat(7));
    terminal.wait_for("─ Two leaders");
    terminal.type_keys(&"\x1b[B".repeat(6));
    terminal.wait_for("Can't be read: broken");
    terminal.type_keys("\r");
    terminal.wait_for("broken:");
    terminal.type_keys("\x03");
    terminal.ends(0);
}

/// Signals at moments from the start until the first picture is drawn, and a little longer.
fn signals_while_it_starts(tries: u32) {
    let data = tempdir().unwrap();
    let start = Instant::now();
    let terminal = Terminal::start(data.path(), &["sandbox"]);
    terminal.wait_for("C0 asks for A");
    let longest = start.elapsed() * 3 / 2;
    terminal.kill();
    for signal in ["TERM", "HUP", "INT"] {
        for number in 0..tries {
            let mut terminal = Terminal::start(data.path(), &["--mouse", "sandbox"]);
            thread::sleep(longest * number / tries);
            terminal.signal(signal);
            terminal.wait_for_end();
            terminal.wait_until("the terminal is given back", Terminal::is_given_back);
        }
    }
}

#[test]
fn a_signal_may_come_at_any_moment() {
    signals_while_it_starts(8);
}

#[test]
#[ignore = "minutes; see .ci/run"]
fn a_signal_may_come_at_any_of_100_moments() {
    signals_while_it_starts(100);
}

/// Somebody presses anything, changes the window's size and pastes: nothing hangs, and what was played before is kept.
fn press_any_keys(sessions: u64, count: usize) {
    let special = [
        "\r", "\t", "\x1b", "\x7f", "\x0c", "\x1a", "\x1b[A", "\x1b[B", "\x1b[C", "\x1b[D",
        "\x1b[5~", "\x1b[6~",
    ];
    // No key here quits. Ctrl-l ends an escape sequence that others have begun by chance.
    let letters: Vec<String> = (' '..='~')
        .filter(|letter| *letter != 'q')
        .map(String::from)
        .collect();
    let keys: Vec<&str> = special
        .into_iter()
        .chain(letters.iter().map(String::as_str))
        .collect();
    for seed in 0..sessions {
        let mut rng = Rng::new(seed);
        let (data, mut terminal) = playing();
        for _ in 0..count {
            assert!(!terminal.has_ended(), "seed {seed}");
            match rng.below(200) {
                0 => terminal.resize(rng.below(200) as u16, rng.below(60) as u16),
                1 => terminal.type_keys(&format!(
                    "\x0c\x1b[200~{}\x1b[201~",
                    "crash A1\rq\x03".repeat(1_000)
                )),
                _ => terminal.type_keys(keys[rng.below(keys.len())]),
            }
            thread::sleep(Duration::from_millis(1));
        }
        terminal.type_keys("\x0c\x03");
        assert_eq!(terminal.wait_for_end(), 0, "seed {seed}");
        terminal.wait_until("the terminal is given back", Terminal::is_given_back);
        assert!(
            saved(data.path()).iter().any(|(_, run)| crashes(run) > 0),
            "seed {seed}"
        );
    }
}

#[test]
fn any_keys_lose_nothing() {
    press_any_keys(1, 50);
}

#[test]
#[ignore = "minutes; see .ci/run"]
fn any_2000_keys_lose_nothing() {
    press_any_keys(30, 2000);
}
