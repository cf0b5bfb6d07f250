//! Helpers for painting a screen in SVG or HTML, where fonts differ in width and leave gaps between
//! box-drawing characters.

use ratatui::buffer::Cell;
use unicode_width::UnicodeWidthStr;

/// Splits `row` into runs of cells that can be painted as one piece of text.
///
/// Each non-ASCII symbol is a run of its own, because it may come from a fallback font of another
/// width. The run of a wide symbol includes the blank cell that it covers.
pub fn chunk_cells_by_style(mut row: &[Cell]) -> impl Iterator<Item = &[Cell]> {
    std::iter::from_fn(move || {
        let run = row.chunk_by(can_merge_cells).next()?;
        let length = run.len().max(run[0].symbol().width());
        row.split_off(..length.min(row.len()))
    })
}

fn can_merge_cells(left: &Cell, right: &Cell) -> bool {
    let has_same_style = (left.fg, left.bg, left.modifier) == (right.fg, right.bg, right.modifier);
    let is_rule = left.symbol() == right.symbol() && matches!(left.symbol(), "─" | "━");
    has_same_style && (is_rule || left.symbol().is_ascii() && right.symbol().is_ascii())
}

/// An edge of a cell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CellSide {
    /// The top edge.
    Up,
    /// The bottom edge.
    Down,
    /// The left edge.
    Left,
    /// The right edge.
    Right,
}

/// Returns the edges that a box-drawing `symbol` connects to the center of its cell, and whether
/// its lines are heavy. Returns `None` for any other symbol.
pub fn box_drawing_sides_and_weight(symbol: &str) -> Option<(&'static [CellSide], bool)> {
    use CellSide::{Down, Left, Right, Up};
    let sides: &[CellSide] = match symbol {
        "─" | "━" => &[Left, Right],
        "│" | "┃" => &[Up, Down],
        // Half a line per cell makes a dashed line.
        "╌" => &[Left],
        "╎" => &[Up],
        "╭" | "┌" | "┏" => &[Right, Down],
        "╮" | "┐" | "┓" => &[Left, Down],
        "╰" | "└" | "┗" => &[Right, Up],
        "╯" | "┘" | "┛" => &[Left, Up],
        "├" => &[Up, Down, Right],
        "┤" => &[Up, Down, Left],
        "┬" | "┯" => &[Left, Right, Down],
        "┴" => &[Left, Right, Up],
        "┼" => &[Up, Down, Left, Right],
        _ => return None,
    };
    Some((sides, "━┃┏┓┗┛┯".contains(symbol)))
}
