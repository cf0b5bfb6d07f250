//! Saving, tested on the binary: every change is written at once, and windows that share a file
//! merge their work.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use paxoscope::lesson::LessonProgress;
use tempfile::tempdir;

use crate::common::pty::Terminal;

/// A lesson with two tasks, each solved in one step.
const TASKS: &str = r#"Lesson(format: 1, id: "own", title: "Own", about: "x", setup: ["elect L0"], pages: [
    Page(title: "First", say: "Words.", kind: Task(goal: BallotNum("A0", "0.0"), hints: ["x"], solution: ["deliver L0>A0 p1a"])),
    Page(title: "Second", say: "Words.", kind: Task(goal: BallotNum("A1", "0.0"), hints: ["x"], solution: ["deliver L0>A1 p1a"])),
])"#;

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
        .map(|file| file.unwrap().path());
    files
        .map(|file| {
            (
                file.file_name().unwrap().display().to_string(),
                fs::read_to_string(file).unwrap(),
            )
        })
        .collect()
}

fn solved_tasks(data: &Path) -> Vec<String> {
    let text = saved_files(data)
        .remove("lesson-own.ron")
        .unwrap_or_default();
    LessonProgress::parse("own", &text).map_or(Vec::new(), |progress| {
        progress.solutions.into_keys().collect()
    })
}

#[test]
fn killing_the_process_loses_no_displayed_work() {
    for _ in 0..3 {
        let data = tempdir().unwrap();
        let mut terminal = open_lesson(data.path());
        page_down(&mut terminal);
        terminal.wait_for("Solved.");
        terminal.kill();
        assert_eq!(solved_tasks(data.path()), ["First"]);

        let mut terminal = Terminal::start(data.path(), &["sandbox"]);
        terminal.wait_for("C0 submits");
        for (action, narration) in [
            ("crash A2", "A2 crashes"),
            ("restart A2", "A2 restarts"),
            ("crash A1", "A1 crashes"),
        ] {
            terminal.type_keys(&format!(":{action}\r"));
            terminal.wait_for(narration);
        }
        terminal.kill();
        assert!(
            saved_files(data.path())
                .values()
                .any(|run| run.contains("\"crash A1\""))
        );
    }
}

#[test]
fn tasks_solved_in_two_windows_are_merged() {
    let data = tempdir().unwrap();
    let mut windows = [open_lesson(data.path()), open_lesson(data.path())];
    page_down(&mut windows[0]);
    windows[0].wait_for("Solved.");
    windows[1].type_keys("qj2\r");
    windows[1].wait_for("Second");
    page_down(&mut windows[1]);
    windows[1].wait_for("Solved.");
    assert_eq!(solved_tasks(data.path()), ["First", "Second"]);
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
fn key_in_a_stale_window_does_not_move_the_saved_page_back() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let saved_page = || {
        let text = saved_files(data.path()).remove("lesson-own.ron");
        LessonProgress::parse("own", &text.unwrap())
            .unwrap()
            .position
            .page
    };
    let [mut stale, mut active] = [open_lesson(data.path()), open_lesson(data.path())];
    for page in ["Page 2", "Page 3", "Page 4"] {
        page_down(&mut active);
        active.wait_for(page);
    }
    page_down(&mut stale);
    stale.wait_for("Page 2");
    assert_eq!(saved_page(), "Page 4");

    // Going back in the active window is deliberate, so it is saved.
    active.type_keys("\x1b[5~");
    active.wait_for("Page 3");
    assert_eq!(saved_page(), "Page 3");
}

#[test]
fn opening_a_lesson_at_a_page_keeps_the_saved_attempts() {
    let data = tempdir().unwrap();
    write_five_page_lesson(data.path());
    let mut terminal = open_lesson(data.path());
    terminal.type_keys(":crash A2\r");
    terminal.wait_for("A2 crashes");
    terminal.kill();
    let third_page = format!("{}/3", data.path().join("own.ron").display());
    let mut terminal = Terminal::start(data.path(), &["lesson", &third_page]);
    terminal.wait_for("Page 3");
    page_down(&mut terminal);
    terminal.wait_for("Page 4");
    assert!(saved_files(data.path())["lesson-own.ron"].contains("crash A2"));
}

#[test]
fn idle_window_does_not_overwrite_progress() {
    let data = tempdir().unwrap();
    let mut terminal = open_lesson(data.path());
    terminal.type_keys("\x03");
    terminal.ends(0);
    let before = saved_files(data.path());
    let mut idle = open_lesson(data.path());
    let mut other = open_lesson(data.path());
    page_down(&mut other);
    other.wait_for("Solved.");
    idle.type_keys("?");
    idle.wait_for("Glossary");
    idle.type_keys("\x03");
    idle.ends(0);
    assert_ne!(before, saved_files(data.path()));
    assert_eq!(solved_tasks(data.path()), ["First"]);
}

#[test]
fn branches_from_two_windows_are_merged() {
    let data = tempdir().unwrap();
    let mut first = Terminal::start(data.path(), &["sandbox"]);
    first.wait_for("C0 submits");
    first.type_keys(":crash A2\r");
    first.wait_for("A2 crashes");
    first.kill();
    let mut windows = [0, 1].map(|_| {
        let mut window = Terminal::start(data.path(), &[]);
        window.wait_for("quit");
        window.type_keys("1");
        window.wait_for("A2 crashes");
        window
    });
    for (window, steps) in [
        (1, ["crash A1", "restart A1"]),
        (0, ["crash A0", "restart A0"]),
    ] {
        for step in steps {
            windows[window].type_keys(&format!(":{step}\r"));
        }
        windows[window].wait_for("step 3");
    }
    for window in windows {
        window.kill();
    }
    let runs = saved_files(data.path());
    assert_eq!(runs.len(), 1);
    for step in ["crash A2", "restart A1", "restart A0"] {
        assert!(runs.values().all(|run| run.contains(step)), "{runs:?}");
    }
}
