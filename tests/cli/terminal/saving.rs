//! Tests of saving in a pseudo-terminal. Every change must be written without a further key press.
//! No steps may be lost if several windows (processes with the same data directory) share a run.

use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;
use std::time::Duration;
use std::{fs, thread};

use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::run_from_scenario;
use paxoscope::lesson::LessonProgress;
use tempfile::tempdir;

use crate::common::pty::Terminal;

/// A lesson with two tasks, each solved in one step.
const TASKS: &str = r#"Lesson(format: 1, id: "own", title: "Own", about: "x", setup: ["elect L0"], pages: [
    Page(title: "First", say: "Words.", kind: Task(goal: BallotNum("A0", "0.0"), hints: ["x"], solution: ["deliver L0>A0 p1a"])),
    Page(title: "Second", say: "Words.", kind: Task(goal: BallotNum("A1", "0.0"), hints: ["x"], solution: ["deliver L0>A1 p1a"])),
])"#;

/// Presses Page Down, which advances the lesson. In a task, it takes the solution's next step.
fn page_down(terminal: &mut Terminal) {
    terminal.type_keys("\x1b[6~");
}

/// Opens [`TASKS`] in a new terminal.
fn open_lesson(data: &Path) -> Terminal {
    let file = data.join("own.ron");
    if !file.exists() {
        fs::write(&file, TASKS).unwrap();
    }
    let terminal = Terminal::start(data, &["lesson", file.to_str().unwrap()]);
    terminal.wait_for("Words.");
    terminal
}

/// Returns the contents of all progress and run files, by file name.
fn saved_files(data: &Path) -> BTreeMap<String, String> {
    let dirs = ["progress", "runs"].map(|dir| data.join("paxoscope").join(dir));
    let files = dirs
        .iter()
        .filter_map(|dir| fs::read_dir(dir).ok())
        .flatten()
        .map(|file| file.unwrap().path())
        .filter(|file| file.extension().is_some_and(|extension| extension == "ron"));
    files
        .map(|file| {
            (file.file_name().unwrap().display().to_string(), fs::read_to_string(file).unwrap())
        })
        .collect()
}

fn solved_tasks(data: &Path) -> Vec<String> {
    let text = saved_files(data).remove("lesson-own.ron").unwrap_or_default();
    LessonProgress::parse("own", &text)
        .map_or(Vec::new(), |progress| progress.solutions.into_keys().collect())
}

/// Waits until a saved file contains `text`. The screen shows a change before it is on disk.
#[track_caller]
fn wait_until_saved(terminal: &Terminal, data: &Path, text: &str) {
    let is_saved = |_: &Terminal| saved_files(data).values().any(|file| file.contains(text));
    terminal.wait_until(&format!("{text:?} is saved"), is_saved);
}

#[test]
fn work_is_saved_without_a_further_key_and_survives_a_kill() {
    for _ in 0..3 {
        let data = tempdir().unwrap();
        let mut terminal = open_lesson(data.path());
        page_down(&mut terminal);
        wait_until_saved(&terminal, data.path(), "deliver L0>A0 p1a(0.0)");
        terminal.kill();
        assert_eq!(solved_tasks(data.path()), ["First"]);

        let mut terminal = Terminal::start(data.path(), &["sandbox"]);
        terminal.wait_for("[Space] step");
        for (action, narration) in
            [("crash A2", "A2 crashes"), ("restart A2", "A2 restarts"), ("crash A1", "A1 crashes")]
        {
            terminal.type_keys(&format!(":{action}\r"));
            terminal.wait_for(narration);
        }
        wait_until_saved(&terminal, data.path(), "crash A1");
        terminal.kill();
        assert!(saved_files(data.path()).values().any(|run| run.contains("\"crash A1\"")));
    }
}

#[test]
fn keys_do_nothing_while_the_window_is_too_small() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    terminal.resize(60, 20);
    terminal.wait_for("Paxoscope needs");
    terminal.type_keys("1\x0c:deliver L0>A0\r\x03");
    assert_eq!(terminal.wait_for_end(), 0);
    let progress = saved_files(data.path()).remove("lesson-own.ron").unwrap();
    assert!(!LessonProgress::parse("own", &progress).unwrap().has_work(), "{progress}");
}

/// Writes a lesson of five pages, which [`open_lesson`] then opens instead of [`TASKS`].
fn write_five_page_lesson(data: &Path) {
    let pages = (1..=5).map(|number| format!(r#"Page(title: "Page {number}", say: "Words."),"#));
    let pages: String = pages.collect();
    let lesson =
        format!(r#"Lesson(format: 1, id: "own", title: "Own", about: "x", pages: [{pages}])"#);
    fs::write(data.join("own.ron"), lesson).unwrap();
}

#[test]
fn every_edit_of_the_open_lesson_is_shown_without_a_key_press() {
    let data = tempdir().unwrap();
    let terminal = open_lesson(data.path());
    for text in ["First edit.", "Second edit."] {
        fs::write(data.path().join("own.ron"), TASKS.replace("Words.", text)).unwrap();
        terminal.wait_for(text);
    }
}

#[test]
fn lesson_is_reloaded_when_an_older_file_replaces_it() {
    let data = tempdir().unwrap();
    let terminal = open_lesson(data.path());
    let backup = data.path().join("backup.ron");
    fs::write(&backup, TASKS.replace("Words.", "Older text.")).unwrap();
    let file = fs::File::options().write(true).open(&backup).unwrap();
    file.set_modified(std::time::UNIX_EPOCH).unwrap();
    fs::rename(backup, data.path().join("own.ron")).unwrap();
    terminal.wait_for("Older text.");
}

#[test]
fn two_windows_on_one_lesson_advance_independently() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let mut windows = [open_lesson(data.path()), open_lesson(data.path())];
    for page in ["Page 2", "Page 3"] {
        for window in &mut windows {
            page_down(window);
            window.wait_for(page);
        }
    }
}

#[test]
fn task_attempt_survives_a_kill_and_a_visit_to_another_page() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    terminal.type_keys(":deliver L0>A2\r");
    wait_until_saved(&terminal, data.path(), "deliver L0>A2");
    terminal.kill();
    let second_page = format!("{}/2", data.path().join("own.ron").display());
    let mut terminal = Terminal::start(data.path(), &["lesson", &second_page]);
    terminal.wait_for("Second");
    terminal.type_keys("<");
    terminal.wait_for("A2 adopts");
}

#[test]
fn notes_window_follows_a_lesson_from_a_file() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let notes = Terminal::start(data.path(), &["slides", "--notes"]);
    notes.wait_for("in another window");
    let mut lesson = open_lesson(data.path());
    notes.wait_for("Next: Page 2");
    page_down(&mut lesson);
    notes.wait_for("Next: Page 3");
}

#[test]
fn clicker_in_the_notes_window_is_told_which_window_to_click() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let mut notes = Terminal::start(data.path(), &["slides", "--notes"]);
    let mut lesson = open_lesson(data.path());
    notes.wait_for("Next: Page 2");
    for page_down_or_esc in ["\x1b[6~", "\x1b"] {
        notes.type_keys(page_down_or_esc);
        notes.wait_for("Click the window with the slides");
        page_down(&mut lesson);
        notes.wait_until("the advice is gone", |notes| !notes.contents().contains("Click"));
    }
    notes.type_keys("q");
    assert_eq!(notes.wait_for_end(), 0);
}

#[test]
fn notes_say_that_an_experiment_is_open_and_follow_its_steps() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let mut notes = Terminal::start(data.path(), &["slides", "--notes"]);
    let mut lesson = open_lesson(data.path());
    lesson.type_keys("eL0");
    notes.wait_for("An experiment is open");
    notes.type_keys(" ");
    notes.wait_for("Click the window");
    lesson.type_keys(" ");
    notes.wait_until("the advice is gone", |notes| !notes.contents().contains("Click"));
    assert!(!notes.contents().contains("Next:"));
    lesson.type_keys("q");
    notes.wait_for("Next: Page 2");
}

#[test]
fn notes_announce_each_stage_of_a_page() {
    let text = r#"Lesson(format: 1, id: "own", title: "Own", about: "x", pages: [
        Page(title: "Stages", say: "Words.", kind: Demo(stages: [
            (say: "It is down.", actions: ["crash A0"]), (say: "Two are left.")])),
    ])"#;
    let data = tempdir().unwrap();
    fs::write(data.path().join("own.ron"), text).unwrap();
    let notes = Terminal::start(data.path(), &["slides", "--notes"]);
    let mut lesson = open_lesson(data.path());
    for next in ["A0 crashes.", "Two are left.", "the end"] {
        notes.wait_for(&format!("Next: {next}"));
        lesson.type_keys(" ");
    }
}

#[test]
fn notes_include_the_text_the_answer_the_solution_and_what_comes_next() {
    // `open_lesson` waits for "Words." to appear.
    let text = r#"Lesson(format: 1, id: "own", title: "Own", about: "x", pages: [
        Page(title: "Quiz", notes: "Take a vote.", kind: Question(ask: "Words. Tea?",
            right: (text: "Yes.", why: "It is **hot**."), wrong: [(text: "No.", why: "It isn't.")])),
        Page(title: "Task", say: "Go.", kind: Task(goal: Not(Up("A0")), allow: [crash],
            hints: ["Try **A0**."], solution: ["crash A0"])),
    ])"#;
    let data = tempdir().unwrap();
    fs::write(data.path().join("own.ron"), text).unwrap();
    let notes_file = data.path().join("paxoscope/notes.txt");
    let wait_for_notes = |lesson: &Terminal, expected: &str| {
        let is_written =
            |_: &Terminal| fs::read_to_string(&notes_file).is_ok_and(|notes| notes == expected);
        lesson.wait_until(&format!("the notes are {expected:?}"), is_written);
    };

    let mut lesson = open_lesson(data.path());
    wait_for_notes(
        &lesson,
        "Quiz (1 of 2)\n\nWords. Tea?\n\nNotes: Take a vote.\n\nAnswer: Yes.\nIt is hot.\n\n\
         Next: the answer",
    );
    lesson.type_keys("j2\r");
    wait_for_notes(
        &lesson,
        "Task (2 of 2)\n\nGo.\n\nHint: Try A0.\n\nSolution, from the start: A0 crashes.\n\nNext: a step of the solution, after undoing any mistake",
    );
}

#[test]
fn idle_window_does_not_overwrite_progress() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    terminal.type_keys("\x03");
    terminal.assert_exits_with(0);
    let before = saved_files(data.path());
    let mut idle = open_lesson(data.path());
    let mut other = open_lesson(data.path());
    page_down(&mut other);
    wait_until_saved(&other, data.path(), "deliver L0>A0 p1a(0.0)");
    idle.type_keys("?");
    idle.wait_for("Glossary");
    idle.type_keys("\x03");
    idle.assert_exits_with(0);
    assert_ne!(before, saved_files(data.path()));
    assert_eq!(solved_tasks(data.path()), ["First"]);
}

const PROGRESS_LOCK: &str = "paxoscope/progress/lock";

/// Takes the lock that guards all progress files, like a window that was suspended while saving.
fn lock_progress(data: &Path) -> fs::File {
    let lock = fs::File::create(data.join(PROGRESS_LOCK)).unwrap();
    lock.lock().unwrap();
    lock
}

/// Replaces [`PROGRESS_LOCK`] with a named pipe. Opening it blocks, as on a stalled disk.
fn stall_progress(data: &Path) {
    fs::remove_file(data.join(PROGRESS_LOCK)).unwrap();
    let status = Command::new("mkfifo").arg(data.join(PROGRESS_LOCK)).status();
    assert!(status.unwrap().success());
}

#[test]
fn runs_are_saved_while_another_window_holds_the_lock_of_the_progress() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    wait_until_saved(&terminal, data.path(), "First");
    let _lock = lock_progress(data.path());
    page_down(&mut terminal);
    terminal.wait_for("not saved");
    terminal.type_keys("cA2");
    wait_until_saved(&terminal, data.path(), "crash A2");
}

#[test]
fn two_windows_that_save_at_once_keep_each_others_solutions() {
    let data = tempdir().unwrap();
    let mut first = open_lesson(data.path());
    let mut second = open_lesson(data.path());
    second.type_keys("j2\r");
    wait_until_saved(&second, data.path(), "page: \"Second\"");
    let lock = lock_progress(data.path());
    for window in [&mut first, &mut second] {
        page_down(window);
        window.wait_for("not saved");
    }
    drop(lock);
    for window in [&first, &second] {
        window.wait_for("Everything is saved now.");
    }
    assert_eq!(solved_tasks(data.path()), ["First", "Second"]);
}

#[test]
fn stalled_disk_is_reported_and_blocks_neither_saving_elsewhere_nor_quitting() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    wait_until_saved(&terminal, data.path(), "First");
    stall_progress(data.path());
    page_down(&mut terminal);
    terminal.wait_for("the disk is not responding");
    terminal.wait_for("not saved");

    let rescued = data.path().join("rescued.ron");
    terminal.type_keys("S");
    terminal.wait_for("Save as:");
    terminal.type_keys(&format!("{}\r", rescued.display()));
    terminal.wait_for("Saved this run");
    terminal.type_keys("\x03");
    terminal.wait_for("Quit again");
    terminal.type_keys("\x03");
    assert!(terminal.assert_exits_with(0).contains("could not be saved in /"));
}

#[test]
fn warning_before_quitting_stays_while_the_disk_is_stalled() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    wait_until_saved(&terminal, data.path(), "First");
    stall_progress(data.path());
    page_down(&mut terminal);
    terminal.type_keys("\x03");
    terminal.wait_for("Quit again");
    // The app checks on its saves several times in this period. The first check may report a
    // success from before the stall, which must not remove the warning.
    thread::sleep(Duration::from_millis(1500));
    assert!(terminal.contents().contains("Quit again"));
    terminal.type_keys("\x03");
    terminal.assert_exits_with(0);
}

#[test]
fn second_attempt_to_quit_succeeds_while_autoplay_changes_the_run() {
    let data = tempdir().unwrap();
    fs::write(data.path().join("paxoscope"), "not a directory").unwrap();
    let mut terminal = Terminal::start(data.path(), &["sandbox"]);
    terminal.wait_for("[Space] step");
    terminal.type_keys("tg");
    terminal.wait_for("not saved");
    terminal.type_keys("\x03");
    terminal.wait_for("Quit again");
    let at_warning = terminal.contents();
    terminal.wait_until("the run has changed", |terminal| terminal.contents() != at_warning);
    terminal.type_keys("\x03");
    assert!(terminal.assert_exits_with(0).contains("could not be saved in /"));
}

#[test]
fn student_who_cannot_save_sees_the_whole_warning_and_gets_a_result_on_quitting() {
    let data = tempdir().unwrap();
    fs::write(data.path().join("paxoscope"), "not a directory").unwrap();
    let mut terminal = Terminal::start(data.path(), &["lesson", "roles/6"]);
    terminal.wait_for("not saved");
    terminal.type_keys("3\x1b[F");
    terminal.wait_for("quit and copy what Paxoscope prints");
    terminal.type_keys("q");
    terminal.wait_for("[q] quit");
    terminal.type_keys("q");
    terminal.wait_for("Quit again to exit anyway.");
    terminal.type_keys("q");
    assert!(terminal.assert_exits_with(0).contains("roles/6, right on the first try"));
}

#[test]
fn second_window_on_a_run_saves_to_a_copy() {
    let data = tempdir().unwrap();
    let mut first = Terminal::start(data.path(), &["sandbox"]);
    first.wait_for("[Space] step");
    first.type_keys(":crash A2\r");
    wait_until_saved(&first, data.path(), "crash A2");
    first.kill();
    let mut windows = [0, 1].map(|_| {
        let mut window = Terminal::start(data.path(), &[]);
        window.wait_for("quit");
        window.type_keys("2");
        window.wait_for("A2 crashes");
        window
    });
    windows[1].wait_for("working on a copy");
    for (window, steps) in [(1, ["crash A1", "restart A1"]), (0, ["crash A0", "restart A0"])] {
        for step in steps {
            windows[window].type_keys(&format!(":{step}\r"));
        }
        wait_until_saved(&windows[window], data.path(), steps[1]);
    }
    for window in windows {
        window.kill();
    }
    let runs = saved_files(data.path());
    assert_eq!(runs.len(), 2);
    for step in ["restart A1", "restart A0"] {
        let has_steps = |run: &String| run.contains("crash A2") && run.contains(step);
        assert!(runs.values().any(has_steps), "{runs:?}");
    }
}

#[test]
fn two_windows_keep_their_own_experiments_on_one_slide() {
    let data = tempdir().unwrap();
    let mut windows = [0, 1].map(|_| Terminal::start(data.path(), &["slides", "12"]));
    for (window, node) in windows.iter_mut().zip(["A0", "A1"]) {
        window.wait_for("12 of 39");
        window.type_keys(&format!("c{node}"));
        wait_until_saved(window, data.path(), &format!("crash {node}"));
    }
    let runs = saved_files(data.path());
    for step in ["crash A0", "crash A1"] {
        assert!(runs.values().any(|run| run.contains(step)), "{runs:?}");
    }
}

/// In each round, one of two windows gets random keys and a new size, takes a step, and is killed.
#[test]
fn random_keys_in_two_windows_cause_no_panic_and_lose_no_run() {
    const KEYS: [&str; 22] = [
        " ",
        " ",
        " ",
        ">",
        "<",
        "\x1b[D",
        "\x1b[C",
        "z",
        "cL0",
        "r\r",
        "p\r",
        "d1",
        "1",
        "\t",
        "m",
        "t",
        "g",
        "j\r",
        "Chi\r",
        "o\x1b[C\r",
        "nA0\r",
        "h",
    ];
    let data = tempdir().unwrap();
    let mut rng = Rng::new(crate::first_seed());
    let open = || {
        let mut window = Terminal::start(data.path(), &[]);
        window.wait_for("Saved runs");
        window.type_keys("2");
        window.wait_for("[Space] step");
        window
    };
    let mut windows = vec![open(), open()];
    let rounds = crate::scaled_case_count(6);
    for round in 0..rounds {
        let mut window = windows.remove(rng.next_below(2));
        for _ in 0..15 {
            window.type_keys(rng.pick(&KEYS).unwrap());
            // Keys that arrive together would be taken for a paste. Ctrl-L separates them.
            window.type_keys("\x0c");
        }
        window.resize(100 + rng.next_below(40) as u16, 30 + rng.next_below(10) as u16);
        // Page Up closes any menu. The `put` names the round, so it can be found in the saved runs.
        window.type_keys(&format!(
            "\x1b[5~z\x0c:put round{round} x\r\x0cC\x0cround {round} is over\r"
        ));
        window.wait_for(&format!("round {round} is over"));
        window.type_keys("?");
        window.wait_for("Glossary");
        wait_until_saved(&window, data.path(), &format!("round {round} is over"));
        window.kill();
        windows.push(open());
    }
    let runs = saved_files(data.path());
    for round in 0..rounds {
        let step = format!("round{round} x");
        assert!(runs.values().any(|run| run.contains(&step)), "{step}");
    }
    for (name, text) in &runs {
        run_from_scenario(&Scenario::parse(name, text).unwrap()).unwrap();
    }
}

#[test]
fn file_that_loads_only_in_part_says_so_on_the_full_screen() {
    let data = tempdir().unwrap();
    let file = data.path().join("bad.ron");
    fs::write(&file, r#"(format: 1, actions: ["elect L0", "crash A9"])"#).unwrap();
    let terminal = Terminal::start(data.path(), &["sandbox", file.to_str().unwrap()]);
    terminal.wait_for("Acceptor A0");
    terminal.wait_for("A9");
}

#[test]
fn error_in_a_run_does_not_hide_that_a_saved_file_did_not_load() {
    let data = tempdir().unwrap();
    let progress = data.path().join("paxoscope/progress");
    fs::create_dir_all(&progress).unwrap();
    fs::write(progress.join("lesson-roles.ron"), "garbage").unwrap();
    let file = data.path().join("bad.ron");
    fs::write(&file, r#"(format: 1, actions: ["elect L0", "crash A9"])"#).unwrap();
    let terminal = Terminal::start(data.path(), &["sandbox", file.to_str().unwrap()]);
    terminal.wait_for("1 saved file didn't load");
    terminal.wait_for("A9");
}

#[test]
fn exported_file_does_not_depend_on_the_terminal() {
    let data = tempdir().unwrap();
    let export = |name: &str, environment: &str| {
        let file = data.path().join(name);
        let line = format!("{environment} \"$0\" export roles/3 -o '{}'", file.display());
        assert_eq!(Terminal::shell(data.path(), &line).wait_for_end(), 0);
        fs::read_to_string(file).unwrap()
    };
    assert_eq!(export("a.svg", "LC_ALL=C NO_COLOR=1 TERM=linux"), export("b.svg", ""));
}
