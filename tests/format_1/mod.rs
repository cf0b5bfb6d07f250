//! Checks that what users stored with earlier releases still opens, whole.
//!
//! The other files in this folder are *frozen*. **Never edit or regenerate them.** If one of these
//! tests fails, users' files would break in the same way, so change the code or add a migration.
//!
//! | Frozen file | Contents |
//! |---|---|
//! | `data/` | A data folder with saved runs, progress and lessons |
//! | `files/` | Runs and event logs that a user saved, exported or typed |
//! | `links.txt`, `page-storage.json` | The web page's links and local storage |
//! | `facts/` | The [facts] that commit b59cd49e found in each of those files |
//! | `4d115ab0/` | What [that release](release_4d115ab0) added to the format |
//! | `19afc94e/` | What [that release](release_19afc94e) added |
//! | `432653d4/` | What [that release](release_432653d4) added |
//! | `d1a53dbf/` | What [that release](release_d1a53dbf) added |
//! | `d4615819/` | What [that release](release_d4615819) stored on slides whose titles have changed |
//!
//! `web/tests/format_1.rs` checks the web page's files.

mod facts;
mod release_19afc94e;
mod release_432653d4;
mod release_4d115ab0;
mod release_d1a53dbf;
mod release_d4615819;

use std::fs;
use std::path::{Path, PathBuf};

use paxoscope::engine::syntax::Scenario;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{LessonProgress, validate_lesson};
use paxoscope::tui::app::{Effect, SaveData, Session};

use crate::common::binary::paxoscope;
use crate::common::screen::Tui;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/format_1")
}

fn read(path: &str) -> String {
    fs::read_to_string(folder().join(path)).unwrap()
}

/// Asserts that opening `lesson_file` only adds a code to the `progress.ron` of `release`, and that
/// the result is that release's `result.txt`.
fn assert_opens_unchanged(release: &str, lesson_file: &str) {
    let progress = LessonProgress::parse("", &read(&format!("{release}/progress.ron"))).unwrap();
    let mut tui = Tui::home(vec![progress.clone()]);
    tui.app.open_file_contents("lesson.ron", &read(lesson_file)).unwrap();
    tui.does_not_show("has changed");
    let lesson = &tui.frame().lesson;
    let saved = tui.app.workspace().library().lesson_progress(lesson).unwrap();
    assert!(saved.code.is_some());
    assert_eq!(LessonProgress { code: None, ..saved.clone() }, progress);
    assert_eq!(saved.result_report(lesson), read(&format!("{release}/result.txt")));
}

/// Returns the name and the text of each `.ron` file in `subfolder`, sorted by name.
fn ron_files(subfolder: &str) -> Vec<(String, String)> {
    let paths = fs::read_dir(folder().join(subfolder)).unwrap().map(|entry| entry.unwrap().path());
    let mut paths: Vec<_> = paths.filter(|path| path.extension().unwrap() == "ron").collect();
    paths.sort();
    let name = |path: &Path| path.file_stem().unwrap().to_str().unwrap().to_owned();
    paths.iter().map(|path| (name(path), fs::read_to_string(path).unwrap())).collect()
}

#[test]
fn runs_open_with_their_states_branches_and_captions() {
    let mut all_facts = Vec::new();
    for (name, text) in [ron_files("data/runs"), ron_files("files")].concat() {
        let mut app = Tui::home(Vec::new()).app;
        app.open_saved_run(&name, &text, true).unwrap();
        all_facts.push(format!("# {name}"));
        all_facts.extend(facts::of_open_work(&app));

        // An experiment must also keep its origin and what it shows.
        let experiment = |scenario: &Scenario| scenario.autosave.clone()?.experiment;
        let effects = app.save_even_if_unchanged();
        let Some(Effect::Save(saved)) = effects.last() else { panic!("{name} was not saved") };
        let SaveData::Run(_, saved) = &**saved else { panic!("{name} is not a run") };
        assert_eq!(experiment(saved), experiment(&Scenario::parse(&name, &text).unwrap()));
    }
    facts::assert_frozen(&folder().join("facts/runs.txt"), &all_facts);
}

#[test]
fn lessons_are_valid_and_reach_the_same_states() {
    let mut all_facts = Vec::new();
    for (name, text) in ron_files("data/lessons") {
        let lesson = Lesson::parse(&name, &text).unwrap();
        validate_lesson(&lesson).unwrap();
        all_facts.push(format!("# {name}"));
        all_facts.extend(facts::of_lesson(&lesson.into()));
    }
    facts::assert_frozen(&folder().join("facts/lessons.txt"), &all_facts);
}

#[test]
fn progress_opens_with_its_place_outcomes_and_steps() {
    let mut all_facts = Vec::new();
    for (name, text) in ron_files("data/progress") {
        let progress = LessonProgress::parse(&name, &text).unwrap();
        let mut app = Tui::home(Vec::new()).app;
        let mut library = app.workspace().library().clone();
        for (name, text) in ron_files("data/lessons") {
            library.add_or_replace_lesson_by_file(Lesson::parse(&name, &text).unwrap());
        }
        let lesson = library.find_lesson(&progress.lesson).unwrap();
        _ = app.open(Session::lesson_with_progress(lesson, &library, Some(&progress)).unwrap());
        assert!(!app.notice().unwrap_or_default().contains("has changed"), "{name}");
        all_facts.push(format!("# {name}"));
        all_facts.extend(facts::of_open_work(&app));
    }
    facts::assert_frozen(&folder().join("facts/progress.txt"), &all_facts);
}

#[test]
fn executable_finds_the_lessons_and_results_in_the_data_folder() {
    let home = tempfile::tempdir().unwrap();
    for subfolder in ["lessons", "progress"] {
        let copy = home.path().join(".data/paxoscope").join(subfolder);
        fs::create_dir_all(&copy).unwrap();
        for (name, text) in ron_files(&format!("data/{subfolder}")) {
            fs::write(copy.join(name + ".ron"), text).unwrap();
        }
    }
    let output = paxoscope(home.path(), &["lesson"]);
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    for line in [
        "week5/3, wrong on the first try: Wrong (answered: All of them)",
        "my-lost-disk-2e6899/3, solved with steps shown: Try it with the disk intact",
    ] {
        assert!(output.out.contains(line), "{}", output.out);
    }
}

#[test]
fn event_logs_get_the_same_verdicts() {
    let check = |log| paxoscope(&folder().join("files"), &["check-log", log]);
    assert_eq!(check("branches.log").code, Some(0));
    let violation = check("bug.log");
    assert_eq!(violation.code, Some(1));
    assert!(violation.out.contains("bug.log:8:"), "{violation:?}");
}
