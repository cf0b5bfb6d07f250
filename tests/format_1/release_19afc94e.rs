//! Checks the frozen files that commit 19afc94e wrote for the lesson `4d115ab0/week6.ron`.
//!
//! | Frozen file in `19afc94e/` | Contents |
//! |---|---|
//! | `progress.ron` | Work in exercises that are recorded with their `key` and `start` |
//! | `result.txt` | The result of that work, with the version of each exercise |

use std::fs;

use paxoscope::lesson::LessonProgress;

use super::folder;
use crate::common::binary::paxoscope;
use crate::common::screen::Tui;

fn read(path: &str) -> String {
    fs::read_to_string(folder().join(path)).unwrap()
}

#[test]
fn progress_opens_unchanged_and_gives_the_same_result() {
    let progress = LessonProgress::parse("progress.ron", &read("19afc94e/progress.ron")).unwrap();
    let mut tui = Tui::home(vec![progress.clone()]);
    tui.app.open_file_contents("week6.ron", &read("4d115ab0/week6.ron")).unwrap();
    tui.does_not_show("has changed");
    let saved = tui.app.workspace().library().lesson_progress(&tui.frame().lesson).unwrap();
    assert_eq!(*saved, progress);
    assert_eq!(saved.result_report(&tui.frame().lesson), read("19afc94e/result.txt"));
}

#[test]
fn result_is_counted_with_its_outcomes() {
    let output = paxoscope(&folder(), &["tally", "19afc94e/result.txt"]);
    for part in ["week6: 1 result\n", "1  It adopts the ballot (again).\n", "week6/8: Tried (1 of"]
    {
        assert!(output.out.contains(part), "{output:?}");
    }
}
