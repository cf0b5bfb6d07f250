//! Checks the frozen files that commit 432653d4 wrote.
//!
//! | Frozen file in `432653d4/` | Contents |
//! |---|---|
//! | `week7.ron` | A lesson that has been reworded since the student did it |
//! | `progress.ron` | Work that counts for earlier versions, some of it set aside |
//! | `result.txt` | The result of that work |
//! | `page-copies.json` | The web page's copies in IndexedDB, for `web/tests/copies.test.mjs` |

use super::{assert_opens_unchanged, read};
use crate::common::screen::Tui;
use paxoscope::lesson::LessonProgress;

#[test]
fn progress_opens_unchanged_and_gives_the_same_result() {
    assert_opens_unchanged("432653d4", "432653d4/week7.ron");
}

#[test]
fn work_that_was_set_aside_returns_with_its_earlier_version() {
    let progress = LessonProgress::parse("progress.ron", &read("432653d4/progress.ron")).unwrap();
    let mut tui = Tui::home(vec![progress]);
    let shown = read("432653d4/week7.ron").replace("hidden: true,", "");
    tui.app.open_file_contents("week7.ron", &shown).unwrap();
    let lesson = &tui.frame().lesson;
    let report =
        tui.app.workspace().library().lesson_progress(lesson).unwrap().result_report(lesson);
    assert!(report.contains("Hidden later (answered: No) [vd8ae8f]"), "{report}");
}
