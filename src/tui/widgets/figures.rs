//! Parts of the screen as stand-alone figures, for export and handouts.

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::widgets::{Borders, Widget};
use unicode_width::UnicodeWidthStr;

use super::text::blank_buffer;
use super::theme::DisplayOptions;
use super::{cluster, main_content};
use crate::tui::app::App;
use crate::tui::scene::{MainContent, Scene};

/// The size of a figure that shows anything other than the cluster alone, such as a plot or a
/// lesson's panels. Unlike the cluster, these have no natural size.
const DEFAULT_FIGURE_SIZE: (u16, u16) = (80, 18);
/// The most rows to which a figure grows in order to fit a sequence diagram.
const MAX_FIGURE_HEIGHT: u16 = 600;

/// Renders the whole screen at the given size, in columns and rows.
pub fn render_screen(app: &App, display: DisplayOptions, size: (u16, u16)) -> Buffer {
    let mut buf = blank_buffer(size);
    super::draw(app, display, buf.area, &mut buf);
    buf
}

/// Renders the cluster at `size`, and crops the result.
pub fn render_cluster(scene: &Scene<'_>, display: DisplayOptions, size: (u16, u16)) -> Buffer {
    let mut buf = blank_buffer(size);
    main_content::draw(scene, buf.area, &mut buf, &mut Vec::new());
    apply_display_and_crop(display, buf)
}

/// Renders the cluster at the size that its contents need, but at most `max_width` columns wide. If
/// the boxes don't fit in that width, the cluster is drawn as tables.
pub fn render_cluster_to_fit(scene: &Scene<'_>, display: DisplayOptions, max_width: u16) -> Buffer {
    if scene.has_code_or_log_panel() || !matches!(scene.main_content, MainContent::Cluster) {
        let (width, min_height) = DEFAULT_FIGURE_SIZE;
        let width = width.min(max_width);
        let fits =
            |&height: &u16| main_content::shows_every_step(scene, Rect::new(0, 0, width, height));
        let height = (min_height..MAX_FIGURE_HEIGHT).find(fits).unwrap_or(MAX_FIGURE_HEIGHT);
        return render_cluster(scene, display, (width, height));
    }
    if let Some(buf) = cluster::render_to_fit(&scene.picture, max_width) {
        return apply_display_and_crop(display, buf);
    }
    let rows = cluster::tables_height(&scene.picture, cluster::TableBorder::Rounded);
    render_cluster(scene, display, (max_width, rows))
}

/// Returns the vote grid, or `None` if `scene` has none.
pub fn render_vote_grid(scene: &Scene<'_>, display: DisplayOptions) -> Option<Buffer> {
    let grid = scene.votes.as_ref()?;
    let mut buf = blank_buffer(grid.min_size());
    grid.render(buf.area, &mut buf);
    Some(apply_display_and_crop(display, buf))
}

/// Applies `display` to `buf`, and removes the blank rows and columns around its contents.
fn apply_display_and_crop(display: DisplayOptions, mut buf: Buffer) -> Buffer {
    display.apply_to_buffer(&mut buf);
    let width = usize::from(buf.area.width).max(1);
    let is_drawn = |cell: &Cell| cell.symbol() != " ";
    let drawn_parts = (0..).zip(buf.content.chunks(width)).filter_map(|(y, row)| {
        let (first, last) = (row.iter().position(is_drawn)?, row.iter().rposition(is_drawn)?);
        Some(Rect::new(first as u16, y, (last + 1 - first) as u16, 1))
    });
    let bounds = drawn_parts.reduce(Rect::union).unwrap_or_default();
    let mut positions = buf.area.positions();
    buf.content.retain(|_| positions.next().is_some_and(|position| bounds.contains(position)));
    Buffer { area: bounds.as_size().into(), content: buf.content }
}

/// Splits `row` into chunks of cells that can be painted as one piece of text.
///
/// Each non-ASCII symbol is a chunk of its own, because it may be drawn in a fallback font with a
/// different width. The chunk of a wide symbol includes the blank cell that the symbol covers.
pub fn chunk_cells_by_style(mut row: &[Cell]) -> impl Iterator<Item = &[Cell]> {
    std::iter::from_fn(move || {
        let chunk = row.chunk_by(can_merge_cells).next()?;
        let length = chunk.len().max(chunk[0].symbol().width());
        row.split_off(..length.min(row.len()))
    })
}

fn can_merge_cells(left: &Cell, right: &Cell) -> bool {
    let has_same_style = (left.fg, left.bg, left.modifier) == (right.fg, right.bg, right.modifier);
    let is_horizontal_line = left.symbol() == right.symbol() && matches!(left.symbol(), "─" | "━");
    has_same_style && (is_horizontal_line || left.symbol().is_ascii() && right.symbol().is_ascii())
}

/// Returns the edges that a box-drawing `symbol` connects to the center of its cell, and whether
/// its lines are heavy. Returns `None` for any other symbol.
pub fn box_drawing_sides_and_weight(symbol: &str) -> Option<(Borders, bool)> {
    // A dashed symbol such as `╌` is listed for only one side. The other half of its cell then
    // stays blank, and forms the gap between two dashes.
    const SYMBOLS_BY_SIDE: [(Borders, &str); 4] = [
        (Borders::TOP, "│╰└╯┘├┤┴┼╎┆┊┃┗┛┣┫┻╋┷╏┇┋"),
        (Borders::BOTTOM, "│╭┌╮┐├┤┬┼┃┏┓┣┫┳╋┯"),
        (Borders::LEFT, "─╮┐╯┘┤┬┴┼╌┄┈━┓┛┫┳┻╋┯┷╍┅┉"),
        (Borders::RIGHT, "─╭┌╰└├┬┴┼━┏┗┣┳┻╋┯┷"),
    ];
    const HEAVY_SYMBOLS: &str = "━┃┏┓┗┛┣┫┳┻╋┯┷╍┅┉╏┇┋";
    let symbol: char = symbol.parse().ok()?;
    let sides: Borders = SYMBOLS_BY_SIDE
        .into_iter()
        .filter_map(|(side, symbols)| symbols.contains(symbol).then_some(side))
        .collect();
    (!sides.is_empty()).then(|| (sides, HEAVY_SYMBOLS.contains(symbol)))
}

#[cfg(test)]
mod tests {
    use ratatui::symbols::line;

    use super::*;

    #[test]
    fn box_drawing_symbols_have_the_right_sides_and_ascii_fallbacks() {
        let (across, down) = (Borders::LEFT | Borders::RIGHT, Borders::TOP | Borders::BOTTOM);
        let ascii = DisplayOptions { is_ascii: true, ..DisplayOptions::default() };
        for set in [line::NORMAL, line::ROUNDED, line::THICK] {
            for (symbol, sides, fallback) in [
                (set.horizontal, across, "-"),
                (set.vertical, down, "|"),
                (set.top_left, Borders::BOTTOM | Borders::RIGHT, "+"),
                (set.top_right, Borders::BOTTOM | Borders::LEFT, "+"),
                (set.bottom_left, Borders::TOP | Borders::RIGHT, "+"),
                (set.bottom_right, Borders::TOP | Borders::LEFT, "+"),
                (set.vertical_left, down | Borders::LEFT, "+"),
                (set.vertical_right, down | Borders::RIGHT, "+"),
                (set.horizontal_up, across | Borders::TOP, "+"),
                (set.horizontal_down, across | Borders::BOTTOM, "+"),
                (set.cross, Borders::ALL, "+"),
            ] {
                let expected = Some((sides, set == line::THICK));
                assert_eq!(box_drawing_sides_and_weight(symbol), expected, "{symbol}");
                assert_eq!(ascii.apply_to_text(symbol), fallback);
            }
        }
    }

    #[test]
    fn dashed_line_covers_half_of_its_cell() {
        for (symbol, side, is_heavy) in [
            ("╌", Borders::LEFT, false),
            ("╍", Borders::LEFT, true),
            ("╎", Borders::TOP, false),
            ("╏", Borders::TOP, true),
        ] {
            assert_eq!(box_drawing_sides_and_weight(symbol), Some((side, is_heavy)));
        }
    }
}
