//! The progress in a lesson, and how the work of several windows is merged.

use std::fs;
use std::process::Command;

use paxoscope::lesson::{Help, LessonProgress, SavedAttempt};
use tempfile::tempdir;

use super::window::{LESSON, PROGRAM, PROGRESS_FILE, Window, solved_tasks};

#[test]
fn task_stays_solved_when_an_idle_window_opens_its_lesson() {
    let dir = tempdir().unwrap();
    let mut idle = Window::open(dir.path(), &["lesson", "own.ron"]);
    idle.go_home();
    Window::open(dir.path(), &["lesson", "own.ron"]).send(&["deliver L0>A0"]);
    assert!(idle.send(&["enter", "enter", ">"]).contains(" of 3"));
    assert_eq!(solved_tasks(dir.path()), ["First"]);
}

#[test]
fn two_windows_on_one_lesson_keep_their_pages_and_each_others_solutions() {
    let dir = tempdir().unwrap();
    let mut first = Window::open(dir.path(), &["lesson", "own.ron/1"]);
    let mut second = Window::open(dir.path(), &["lesson", "own.ron/2"]);
    assert!(first.send(&["deliver L0>A0"]).contains("Task solved."));
    assert!(second.send(&["deliver L0>A1"]).contains("Task solved."));
    assert!(first.send(&["space"]).contains("2 of 3"));
    assert_eq!(solved_tasks(dir.path()), ["First", "Second"]);
}

#[test]
fn solutions_set_aside_by_a_lesson_edit_return_when_the_edit_is_undone() {
    let dir = tempdir().unwrap();
    let progress = || {
        let text = fs::read_to_string(dir.path().join(PROGRESS_FILE)).unwrap();
        LessonProgress::parse("own", &text).unwrap()
    };
    let open = |file| Window::open(dir.path(), &["lesson", file]);
    open("own.ron").send(&["deliver L0>A0", ">", "deliver L0>A2"]);
    let original = progress();
    assert_eq!((original.solutions.len(), original.attempts.len()), (1, 1));

    let copy = LESSON.replace("L0", "L1").replace("0.0", "0.1");
    fs::write(dir.path().join("copy.ron"), copy).unwrap();
    let mut window = open("copy.ron/1");
    assert!(window.screen.contains("need a new answer"), "{}", window.screen);
    window.send(&["deliver L1>A0"]);
    let solution_of_copy = progress().solutions;

    fs::write(dir.path().join("moved.ron"), LESSON).unwrap();
    open("moved.ron");
    assert_eq!(progress().solutions, original.solutions);
    assert_eq!(progress().attempts, original.attempts);
    assert_eq!(progress().set_aside.len(), 1);
    open("copy.ron");
    assert_eq!(progress().solutions, solution_of_copy);
}

#[test]
fn windows_with_different_titles_for_a_task_share_its_work() {
    let dir = tempdir().unwrap();
    let mut old = Window::open(dir.path(), &["lesson", "own.ron"]);
    let retitled = LESSON.replace("Second", "Last").replace("First", "Second");
    fs::write(dir.path().join("retitled.ron"), retitled).unwrap();
    let mut new = Window::open(dir.path(), &["lesson", "retitled.ron"]);
    old.send(&["deliver L0>A0"]);
    new.send(&[">", "deliver L0>A2"]);
    for (mut window, [first, second]) in [(old, ["First", "Second"]), (new, ["Second", "Last"])] {
        let result = window.send(&["end", "esc"]);
        assert!(result.contains(&format!("1, solved without help: {first}")), "{result}");
        assert!(result.contains(&format!("2, tried but not solved: {second}")), "{result}");
    }
}

#[test]
fn progress_that_an_older_version_has_moved_to_a_backup_comes_back_once() {
    for is_still_open in [false, true] {
        let dir = tempdir().unwrap();
        let file = dir.path().join(PROGRESS_FILE);
        let open = || Window::open(dir.path(), &["lesson", "own.ron/1"]);
        // The older version has only a hint in the first task, and has solved the second.
        open().send(&[">", "deliver L0>A1"]);
        let mut older = LessonProgress::parse("own", &fs::read_to_string(&file).unwrap()).unwrap();
        older.exercises.clear();
        older.help.insert("First".to_owned(), Help::Hint);
        fs::remove_file(&file).unwrap();

        let mut window = open();
        window.send(&["deliver L0>A0"]);
        let window = is_still_open.then_some(window);
        fs::rename(&file, file.with_extension("old2")).unwrap();
        fs::write(&file, older.to_ron()).unwrap();

        let mut window = window.unwrap_or_else(open);
        assert!(
            window.send(&["end", "esc"]).contains("2 solved without help"),
            "{}",
            window.screen
        );
        window.send(&["z", "y"]);
        drop(window);
        assert!(open().send(&["end"]).contains("2 skipped"));
    }
}

#[test]
fn home_screen_offers_to_continue_the_lesson_named_on_the_command_line() {
    let dir = tempdir().unwrap();
    Window::open(dir.path(), &["lesson", "roles"]);
    let mut window = Window::open(dir.path(), &["lesson", "own.ron"]);
    let home = window.send(&["q"]);
    assert!(home.contains("Own (page 1 of 3)"), "{home}");
}

#[test]
fn copy_of_a_progress_file_does_not_take_its_place() {
    let dir = tempdir().unwrap();
    let file = dir.path().join("paxoscope/progress/lesson-roles.ron");
    Window::open(dir.path(), &["lesson", "roles"]);
    fs::copy(&file, file.with_file_name("lesson-roles (copy).ron")).unwrap();
    Window::open(dir.path(), &["lesson", "roles/3"]);
    let home = Window::open(dir.path(), &[]).screen.clone();
    assert!(home.contains("(page 3 of"), "{home}");

    let mut command = Command::new(PROGRAM);
    command.arg("lesson").env("XDG_DATA_HOME", dir.path());
    let errors = String::from_utf8(command.output().unwrap().stderr).unwrap();
    assert!(errors.contains("(copy).ron: this copy is ignored"), "{errors}");
}

#[test]
fn list_of_lessons_shows_the_students_progress() {
    let dir = tempdir().unwrap();
    Window::open(dir.path(), &["lesson", "roles/2"]).send(&[">"]);
    Window::open(dir.path(), &["lesson", "lost-disk"]).send(&["end"]);
    let mut command = Command::new(PROGRAM);
    let output = command.arg("lesson").env("XDG_DATA_HOME", dir.path()).output();
    let list = String::from_utf8(output.unwrap().stdout).unwrap();
    for part in ["page 3 of", ": not done\n2 tasks: 2 skipped.\nlost-disk/"] {
        assert!(list.contains(part), "{list}");
    }
}

#[test]
fn merge_keeps_the_more_revealing_help() {
    let [hint, solution] = [Help::Hint, Help::Solution].map(|help| LessonProgress {
        help: [("First".to_owned(), help)].into(),
        ..LessonProgress::default()
    });
    let base = LessonProgress::default();
    assert_eq!(hint.merged_with(solution.clone(), &base), solution);
    assert_eq!(solution.merged_with(hint, &base), solution);
}

#[test]
fn steps_that_were_loaded_from_another_window_can_be_taken_back() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["lesson", "own.ron"]);
    Window::open(dir.path(), &["lesson", "own.ron"]).send(&["deliver L0>A1"]);
    let is_step_saved = || {
        let text = fs::read_to_string(dir.path().join(PROGRESS_FILE)).unwrap();
        !LessonProgress::parse("own", &text).unwrap().attempts["First"].is_empty()
    };
    window.send(&["esc"]);
    assert!(is_step_saved());
    window.send(&["z"]);
    assert!(!is_step_saved());
}

#[test]
fn merge_keeps_an_attempt_that_either_window_has_set_aside() {
    let attempt = SavedAttempt {
        page: "First".to_owned(),
        actions: vec!["deliver L0>A0".to_owned()],
        is_solution: true,
    };
    let base = LessonProgress::default();
    let changed = LessonProgress { outdated_attempts: [attempt].into(), ..base.clone() };
    assert_eq!(base.merged_with(changed.clone(), &base), changed);
    assert_eq!(changed.merged_with(base.clone(), &base), changed);
}
