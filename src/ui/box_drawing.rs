//! The screen to be painted elsewhere, in a picture or on a web page: there no font draws boxes without gaps, and
//! none is as wide as another.

use ratatui::buffer::Cell;

/// The pieces of a row that can be painted as one: cells that look alike. Letters that a font may lack come from another
/// one, with another width, so each is a piece of its own.
pub fn same_style_runs(row: &[Cell]) -> impl Iterator<Item = &[Cell]> {
    row.chunk_by(|one, other| {
        let is_alike = (one.fg, one.bg, one.modifier) == (other.fg, other.bg, other.modifier);
        let is_rule = one.symbol() == other.symbol() && matches!(one.symbol(), "─" | "━");
        is_alike && (is_rule || one.symbol().is_ascii() && other.symbol().is_ascii())
    })
}

/// A side of a cell.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CellSide {
    /// Its upper edge.
    Up,
    /// Its lower edge.
    Down,
    /// Its left edge.
    Left,
    /// Its right edge.
    Right,
}

/// The sides to which lines lead from the middle of a cell, and whether they are thick; `None` if it holds a letter.
pub fn box_drawing_sides(symbol: &str) -> Option<(&'static [CellSide], bool)> {
    use CellSide::{Down, Left, Right, Up};
    let sides: &[CellSide] = match symbol {
        "─" | "━" => &[Left, Right],
        "│" | "┃" => &[Up, Down],
        // Half a line a cell makes a dashed one.
        "╌" | "╍" | "┈" | "┉" => &[Left],
        "╎" | "╏" | "┊" | "┋" => &[Up],
        "╭" | "┌" | "┏" => &[Right, Down],
        "╮" | "┐" | "┓" => &[Left, Down],
        "╰" | "└" | "┗" => &[Right, Up],
        "╯" | "┘" | "┛" => &[Left, Up],
        "├" => &[Up, Down, Right],
        "┤" => &[Up, Down, Left],
        "┬" | "┯" => &[Left, Right, Down],
        "┴" | "┷" => &[Left, Right, Up],
        "┼" => &[Up, Down, Left, Right],
        _ => return None,
    };
    Some((sides, "━┃┏┓┗┛┯┷╍┉╏┋".contains(symbol)))
}
