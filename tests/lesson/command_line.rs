//! `check` and `new lesson` on the command line.

use std::process::Command;

use paxoscope::lesson::built_in_sources;

use super::TEMPLATE;

pub(crate) fn paxoscope(arguments: &[&str]) -> (Option<i32>, String, String) {
    let output = Command::new(env!("CARGO_BIN_EXE_paxoscope"))
        .args(arguments)
        .output()
        .unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (
        output.status.code(),
        text(output.stdout),
        text(output.stderr),
    )
}

#[test]
fn every_lesson_of_the_course_passes_without_a_warning() {
    let (code, out, err) = paxoscope(&["check"]);
    assert_eq!((code, err.as_str()), (Some(0), ""));
    for lesson in built_in_sources() {
        let line = out
            .lines()
            .find(|line| line.starts_with(lesson.file))
            .unwrap();
        // There the class asks, and not the lesson.
        let asks =
            ["slides", "what-if"].contains(&lesson.id) || !line.contains(" 0 questions, 0 tasks");
        assert!(line.contains(": ok, ") && asks, "{line}");
    }
}

#[test]
fn check_tells_a_lesson_from_a_scenario() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("mine.ron");
    let wrong = TEMPLATE.replace("A0.ballot_num: 0\"", "A0.ballot_num: 3.1\"");
    std::fs::write(&file, format!("/* a comment */ {wrong}")).unwrap();
    let (code, out, err) = paxoscope(&["check", file.to_str().unwrap()]);
    assert_eq!((code, out.as_str()), (Some(2), ""));
    assert!(err.contains("mine.ron:28:42: page 1"), "{err}");
}

#[test]
fn a_page_of_a_file_is_named_like_one_of_the_course() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("my-lesson.ron");
    std::fs::write(&file, TEMPLATE).unwrap();
    for name in ["past", file.to_str().unwrap()] {
        let page = format!("{name}/3");
        let screen = paxoscope(&["export", &page, "--format=text", "--view", "screen"]).1;
        assert!(screen.contains("3 of "), "{page}: {screen}");
    }
}

/// Files that lecturers hand on, and what is said of them.
#[test]
fn pictures_and_links_are_what_was_asked_for() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    let run = r#"(format: 1, actions: ["elect L0", "deliver L0>A0"], at: (run: 0, step: 1))"#;
    std::fs::write(path("run.ron"), run).unwrap();

    assert!(
        paxoscope(&["export", &path("run.ron")])
            .1
            .starts_with("<svg")
    );
    let at = |arguments: &[&str]| paxoscope(&[&["export", &path("run.ron")], arguments].concat()).1;
    assert!(
        at(&[]) == at(&["--step", "1"]) && at(&[]) != at(&["--step", "2"]),
        "it was left at step 1"
    );

    for (part, expected) in [
        ("cluster", "╭ A0 "),
        ("votes", "─ Slot 1: accepted by ─"),
        ("sequence", "promise 0.0?"),
        ("screen", "go on"),
    ] {
        let figure = paxoscope(&["export", "past", "--format=text", "--view", part]).1;
        assert!(figure.contains(expected), "{part}: {figure}");
    }

    let moving = at(&["--step", "0", "--end-step", "2"]);
    assert!(moving.contains("@keyframes"), "{moving}");
}

#[test]
fn check_tells_a_text_that_a_small_screen_cuts_off() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("mine.ron");
    let long = format!("say: \"{}", "word ".repeat(200));
    std::fs::write(&file, TEMPLATE.replacen("say: \"", &long, 1)).unwrap();
    let (code, _, err) = paxoscope(&["check", file.to_str().unwrap()]);
    assert_eq!(code, Some(2));
    assert!(err.contains("page 1 has no room for its text"), "{err}");
}
