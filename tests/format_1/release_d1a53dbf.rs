//! Checks the frozen files that commit d1a53dbf, release 0.2.0, wrote for `432653d4/week7.ron`.
//!
//! | Frozen file in `d1a53dbf/` | Contents |
//! |---|---|
//! | `progress.ron` | Work that has a code |
//! | `result.txt` | The result of that work, with the line for its code |

use paxoscope::lesson::LessonProgress;

use super::{folder, read};
use crate::common::binary::with_stdin;
use crate::common::screen::Tui;

#[test]
fn progress_opens_unchanged_and_gives_the_same_result_and_code() {
    let progress = LessonProgress::parse("progress.ron", &read("d1a53dbf/progress.ron")).unwrap();
    let mut tui = Tui::home(vec![progress.clone()]);
    tui.app.open_file_contents("week7.ron", &read("432653d4/week7.ron")).unwrap();
    tui.does_not_show("has changed");
    let lesson = &tui.frame().lesson;
    assert_eq!(tui.app.workspace().library().lesson_progress(lesson), Some(&progress));
    let time_of_result = 1_799_478_448;
    let result = tui.app.session().unwrap().guide().unwrap().result_to_hand_in(time_of_result);
    assert_eq!(result, Some(read("d1a53dbf/result.txt")));
}

#[test]
fn result_is_counted_once_with_its_outcomes() {
    let twice = read("d1a53dbf/result.txt").repeat(2);
    let output = with_stdin(&folder(), &["tally", "-"], twice.as_bytes());
    for part in ["week7: 1 result\n", "1  All of them\n", "1  solved with steps shown\n"] {
        assert!(output.out.contains(part), "{output:?}");
    }
}
