//! Checks the frozen files that commit 4d115ab0 wrote.
//!
//! | Frozen file in `4d115ab0/` | Contents |
//! |---|---|
//! | `week6-before.ron`, `week6.ron` | Two versions of a lesson |
//! | `progress.ron` | Work from the first version, saved by the second, which has set some aside |
//! | `short-p1b.ron` | A run whose p1b lines leave out their pvalues |
//! | `figure.svg` | A figure with its checksum |
//! | `results/`, `tally.txt` | Results that students handed in, and their tally |
//! | `links.txt`, `page-storage.json` | A lesson's link, and local storage with a compressed run |

use std::fs;
use std::path::PathBuf;

use paxoscope::lesson::LessonProgress;
use paxoscope::tui::app::App;

use super::{facts, folder};
use crate::common::binary::paxoscope;
use crate::common::screen::Tui;

fn frozen_file(name: &str) -> PathBuf {
    folder().join("4d115ab0").join(name)
}

fn read(name: &str) -> String {
    fs::read_to_string(frozen_file(name)).unwrap()
}

#[test]
fn progress_opens_with_its_outcomes_and_its_work_that_was_set_aside() {
    let mut all_facts = Vec::new();
    for name in ["week6.ron", "week6-before.ron"] {
        let progress = LessonProgress::parse("progress.ron", &read("progress.ron")).unwrap();
        let mut app = Tui::home(vec![progress]).app;
        app.open_file_contents(name, &read(name)).unwrap();
        all_facts.push(format!("# {name}"));
        all_facts.extend(facts::of_open_work(&app));
    }
    facts::assert_frozen(&frozen_file("facts/progress.txt"), &all_facts);
}

#[test]
fn progress_in_an_unchanged_lesson_gets_no_notice_and_names_the_current_versions() {
    let progress = LessonProgress::parse("progress.ron", &read("progress.ron")).unwrap();
    let mut tui = Tui::home(vec![progress.clone()]);
    tui.app.open_file_contents("week6.ron", &read("week6.ron")).unwrap();
    let lesson = &tui.does_not_show("has changed").frame().lesson;
    let versions = |progress: LessonProgress| -> Vec<String> {
        let report = progress.result_report(lesson);
        report.lines().filter_map(|line| Some(line.rsplit_once(" [v")?.1.to_owned())).collect()
    };
    assert_eq!(versions(progress), versions(LessonProgress::default()));
}

#[test]
fn run_with_short_p1b_lines_reaches_the_same_state() {
    let mut app = App::default();
    app.open_saved_run("short-p1b", &read("short-p1b.ron"), true).unwrap();
    facts::assert_frozen(&frozen_file("facts/run.txt"), &facts::of_open_work(&app));
}

#[test]
fn unedited_figure_can_be_replaced() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("figure.svg"), read("figure.svg")).unwrap();
    let output = paxoscope(dir.path(), &["export", "slides/32", "-o", "figure.svg"]);
    assert_eq!(output.code, Some(0), "{output:?}");
    assert_ne!(fs::read_to_string(dir.path().join("figure.svg")).unwrap(), read("figure.svg"));
}

#[test]
fn results_get_the_same_tally() {
    let output = paxoscope(&frozen_file(""), &["tally", "results"]);
    let notes = output.out.strip_prefix(&read("tally.txt")).expect(&output.out);
    // That release had no codes, so each file gets a note.
    let is_about_codes = notes.lines().map(|note| note.contains("without a code"));
    assert_eq!(is_about_codes.collect::<Vec<_>>(), [true; 3], "{notes}");
    assert_eq!(output.code, Some(0));
}
