//! Keeps each voicing mark of halfwidth katakana, as in `ﾊﾞ` and `ﾊﾟ`, in a single column.
//!
//! A terminal gives such a mark one column, and so does all our measuring of text. But ratatui
//! draws it two columns wide, which pushes the end of a line out of its area. Text is therefore
//! drawn with a *stand-in* for each mark, and the marks are put back in the finished buffer.

use std::num::NonZeroU16;

use ratatui::buffer::{Cell, CellDiffOption};
use ratatui::text::Line;

/// Each mark with its stand-in. Unicode reserves the stand-ins for a program's internal use.
const STAND_INS: [(char, &str); 2] = [('\u{ff9e}', "\u{fdd0}"), ('\u{ff9f}', "\u{fdd1}")];

/// Returns `line` with a stand-in for each mark.
pub(super) fn with_stand_ins<'a>(line: impl Into<Line<'a>>) -> Line<'a> {
    let mut line = line.into();
    for span in line.spans.iter_mut().filter(|span| !span.content.is_ascii()) {
        for (mark, stand_in) in STAND_INS {
            if span.content.contains(mark) {
                span.content = span.content.replace(mark, stand_in).into();
            }
        }
    }
    line
}

/// If `cell` holds a stand-in, puts its mark back.
pub(super) fn restore_in_cell(cell: &mut Cell) {
    if let Some(&(mark, _)) = STAND_INS.iter().find(|(_, stand_in)| cell.symbol() == *stand_in) {
        cell.set_char(mark).set_diff_option(CellDiffOption::ForcedWidth(NonZeroU16::MIN));
    }
}

/// Returns the text of `line`, with its marks put back.
pub(super) fn restored_text(line: &Line<'_>) -> String {
    let restore = |text: String, (mark, stand_in)| text.replace(stand_in, &String::from(mark));
    STAND_INS.into_iter().fold(line.to_string(), restore)
}
