//! Checks the frozen files that commit 19afc94e wrote for the lesson `4d115ab0/week6.ron`.
//!
//! | Frozen file in `19afc94e/` | Contents |
//! |---|---|
//! | `progress.ron` | Work in exercises that are recorded with their `key` and `start` |
//! | `result.txt` | The result of that work, with the version of each exercise |

use super::{assert_opens_unchanged, folder};
use crate::common::binary::paxoscope;

#[test]
fn progress_opens_unchanged_and_gives_the_same_result() {
    assert_opens_unchanged("19afc94e", "4d115ab0/week6.ron");
}

#[test]
fn result_is_counted_with_its_outcomes() {
    let output = paxoscope(&folder(), &["tally", "19afc94e/result.txt"]);
    for part in ["week6: 1 result\n", "1  It adopts the ballot (again).\n", "week6/8: Tried (1 of"]
    {
        assert!(output.out.contains(part), "{output:?}");
    }
}
