//! The files that the user names: saving a run to one, and reloading a lesson that has changed.

use std::fs;
use std::io::Write;
use std::time::{Duration, UNIX_EPOCH};

use tempfile::tempdir;

use super::window::{LESSON, Window, solved_tasks};

#[test]
fn file_is_replaced_only_after_a_confirmation() {
    let dir = tempdir().unwrap();
    let contents = || fs::read_to_string(dir.path().join("mine.ron")).unwrap();
    Window::open(dir.path(), &["sandbox"]).send(&["C old", "S ~/mine"]);
    let old = contents();

    let mut window = Window::open(dir.path(), &["sandbox", "mine.ron"]);
    window.send(&["C new"]);
    for refusal in [&["esc"][..], &["enter", "esc"], &["n", "esc"]] {
        assert!(window.send(&["S mine"]).contains("mine.ron already exists"));
        window.send(refusal);
        assert_eq!(contents(), old);
    }
    assert!(window.send(&["S mine", "n"]).contains("Save as: mine"));
    assert!(window.send(&["enter", "y"]).contains("Saved"));
    assert!(contents().contains("\"new\""));
}

#[test]
fn run_never_replaces_a_lesson_or_any_other_file_that_is_not_a_run() {
    let dir = tempdir().unwrap();
    let path = |name| dir.path().join(format!("{name}.ron"));
    let mut window = Window::open(dir.path(), &["slides", "own.ron/3"]);
    fs::write(path("settings"), "(volume: 11)").unwrap();
    window.send(&["c A0"]);
    for (name, reason) in [("own", "is a lesson"), ("settings", "is not a saved run")] {
        let old = fs::read(path(name)).unwrap();
        let screen = window.send(&[&format!("S {name}")]);
        assert!(screen.contains(reason), "{screen}");
        assert!(screen.contains(&format!("Save as: {name}")), "{screen}");
        window.send(&["enter", "esc"]);
        assert_eq!(fs::read(path(name)).unwrap(), old);
    }

    // The file becomes a lesson while the confirmation is open.
    window.send(&["S mine", "S mine"]);
    fs::write(path("mine"), LESSON).unwrap();
    window.send(&["y"]);
    assert_eq!(fs::read_to_string(path("mine")).unwrap(), LESSON);
}

#[cfg(unix)]
#[test]
fn replaced_file_keeps_its_permissions_and_a_read_only_one_is_not_replaced() {
    use std::os::unix::fs::PermissionsExt;
    let dir = tempdir().unwrap();
    let file = dir.path().join("mine.ron");
    let mut window = Window::open(dir.path(), &["sandbox"]);
    window.send(&["S mine"]);
    for (mode, outcome) in [(0o600, "Saved this run"), (0o400, "read-only")] {
        fs::set_permissions(&file, PermissionsExt::from_mode(mode)).unwrap();
        assert!(window.send(&["S mine", "y"]).contains(outcome));
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, mode);
    }
}

#[test]
fn reload_error_stays_until_the_file_is_repaired() {
    let dir = tempdir().unwrap();
    let mut window = Window::open(dir.path(), &["lesson", "own.ron/3"]);
    let edit = |text: String, seconds| {
        let file = fs::File::create(dir.path().join("own.ron")).unwrap();
        write!(&file, "{text}").unwrap();
        let time = UNIX_EPOCH + Duration::from_secs(seconds);
        file.set_modified(time).unwrap();
    };
    for (seconds, mistake) in [(1, "elect L0\"\""), (2, "elect L7\"")] {
        edit(LESSON.replace("elect L0\"", mistake), seconds);
        assert!(window.send(&["z", "z"]).contains("Not reloaded: own.ron:1"));
    }
    edit(LESSON.replace("Words.", "Repaired."), 3);
    let screen = window.send(&["z"]);
    assert!(screen.contains("Repaired.") && !screen.contains("Not reloaded"));
}

#[test]
fn only_a_lesson_whose_file_has_changed_is_reloaded() {
    let dir = tempdir().unwrap();
    let lessons = dir.path().join("paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    for (age, id) in [(1, "one"), (2, "two")] {
        let mut file = fs::File::create(lessons.join(format!("{id}.ron"))).unwrap();
        file.write_all(LESSON.replace("own", id).as_bytes()).unwrap();
        file.set_modified(UNIX_EPOCH + Duration::from_secs(60 * age)).unwrap();
    }
    for id in ["one", "two"] {
        let window = Window::open(dir.path(), &["lesson", id]);
        assert!(!window.screen.contains("Reloaded"), "{}", window.screen);
    }
}

#[test]
fn lesson_that_changes_while_its_faq_entry_is_open_keeps_the_students_work() {
    let dir = tempdir().unwrap();
    let path = dir.path().join("paxoscope/lessons/own.ron");
    let lesson = LESSON.replace(r#""Third","#, r#""Why zebras?", faq: (topic: "Animals"),"#);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, &lesson).unwrap();
    let mut window = Window::open(dir.path(), &["lesson", "own"]);
    window.send(&["deliver L0>A0"]);
    window.go_home();
    assert!(window.send(&["/ zebras", "enter"]).contains("Words."));
    fs::write(&path, lesson + "\n").unwrap();
    window.send(&["tab", "space"]);
    assert_eq!(solved_tasks(dir.path()), ["First"]);
}
