//! Renders screens as SVG images with selectable text.

use std::collections::BTreeMap;
use std::fmt::Write;

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr;

use crate::ui::{CellSide, box_drawing_sides, rgb, same_style_runs};

/// Size of a terminal cell, in pixels.
const CELL_WIDTH: u32 = 9;
const CELL_HEIGHT: u32 = 18;
/// Distance from the text baseline to the bottom of its cell, in pixels.
const DESCENT: u32 = 5;
/// Padding around the screen, in pixels.
const MARGIN: u32 = 10;

/// The concrete colors that stand in for a terminal's color scheme.
#[derive(Clone, Copy, Debug)]
pub struct SvgTheme {
    foreground: &'static str,
    /// Color of dimmed text. Opacity would leave darker spots where borders overlap.
    dim: &'static str,
    background: &'static str,
}

/// Light text on a dark background, like most terminals.
pub const DARK: SvgTheme = SvgTheme {
    foreground: "#e6e6e6",
    dim: "#969696",
    background: "#1e1e1e",
};
/// Dark text on white, for slides and print.
pub const LIGHT: SvgTheme = SvgTheme {
    foreground: "#1e1e1e",
    dim: "#787878",
    background: "#ffffff",
};

const FONT_GROUP: &str = "<g font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"15\">\n";

/// Returns an SVG image of one screen, or a looping animation of several.
///
/// `title` is the description that screen readers announce.
pub fn render(screens: &[Buffer], title: &str, theme: SvgTheme) -> String {
    let columns = screens.iter().map(|screen| screen.area.width).max();
    let rows = screens.iter().map(|screen| screen.area.height).max();
    let width = u32::from(columns.unwrap_or_default()) * CELL_WIDTH + 2 * MARGIN;
    let height = u32::from(rows.unwrap_or_default()) * CELL_HEIGHT + 2 * MARGIN;
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" \
         role=\"img\">\n<title>{}</title>\n<rect width=\"{width}\" height=\"{height}\" rx=\"6\" fill=\"{}\"/>\n{FONT_GROUP}",
        escape_xml(title),
        theme.background
    );
    if screens.len() > 1 {
        out.push_str(&animation_style(screens.len() as u16));
    }
    for (index, screen) in screens.iter().enumerate() {
        let is_last = index + 1 == screens.len();
        out.push_str(if is_last {
            "<g>\n"
        } else {
            "<g visibility=\"hidden\">\n"
        });
        write_screen(&mut out, screen, theme);
        out.push_str("</g>\n");
    }
    out.push_str("</g>\n</svg>\n");
    out
}

/// Returns the CSS that shows `count` screens in turn, the last one for twice as long. A viewer
/// that does not animate shows only the last one.
fn animation_style(count: u16) -> String {
    const SECONDS_PER_SCREEN: u16 = 2;
    let total_seconds = SECONDS_PER_SCREEN * (count + 1);
    let percent_per_screen = 100.0 / f32::from(count + 1);
    let mut style = format!(
        "<style>@keyframes show{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         @keyframes last{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         g g{{animation:show {total_seconds}s step-end infinite}}g g:last-of-type{{animation-name:last}}",
        percent_per_screen,
        2.0 * percent_per_screen
    );
    for index in 0..count {
        // A negative delay starts each animation mid-cycle, so no screen waits to begin.
        let _ = write!(
            style,
            "g g:nth-of-type({}){{animation-delay:-{}s}}",
            index + 1,
            total_seconds - SECONDS_PER_SCREEN * index
        );
    }
    style.push_str("@media(prefers-reduced-motion){g g{animation:none}}</style>\n");
    style
}

fn write_screen(out: &mut String, buffer: &Buffer, theme: SvgTheme) {
    let rows = buffer.content.chunks(usize::from(buffer.area.width).max(1));
    let mut borders = BorderPaths::new();
    for (y, row) in (0..).zip(rows) {
        let mut x = 0;
        for cells in same_style_runs(row) {
            let area = PixelSpan {
                left: MARGIN + x * CELL_WIDTH,
                top: MARGIN + y * CELL_HEIGHT,
                width: cells.len() as u32 * CELL_WIDTH,
            };
            write_span(out, &mut borders, cells, area, theme);
            x += cells.len() as u32;
        }
    }
    for ((foreground, is_thick), segments) in borders {
        let path = path_data(segments);
        let thickness = if is_thick { 3 } else { 1 };
        let _ = writeln!(
            out,
            "<path d=\"{path}\" stroke=\"{foreground}\" stroke-width=\"{thickness}\" stroke-linecap=\"square\"/>"
        );
    }
}

/// The segments of box borders, keyed by color and whether the line is thick. Sharing one path
/// avoids painting joints twice.
type BorderPaths = BTreeMap<(String, bool), Vec<Segment>>;

/// A horizontal or vertical line, in pixels. Segments of one line sort next to each other.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Segment {
    is_horizontal: bool,
    /// The y coordinate of a horizontal segment, or the x coordinate of a vertical one.
    position: u32,
    start: u32,
    end: u32,
}

/// The position of adjacent cells in one row, in pixels.
#[derive(Clone, Copy)]
struct PixelSpan {
    left: u32,
    top: u32,
    width: u32,
}

/// Adds a box-drawing character as path segments, because fonts leave gaps between such glyphs.
fn add_border_segments(segments: &mut Vec<Segment>, sides: &[CellSide], area: PixelSpan) {
    let x = area.left + area.width / 2;
    let y = area.top + CELL_HEIGHT / 2;
    for side in sides {
        let (is_horizontal, position, start, end) = match side {
            CellSide::Up => (false, x, area.top, y),
            CellSide::Down => (false, x, y, area.top + CELL_HEIGHT),
            CellSide::Left => (true, y, area.left, x),
            CellSide::Right => (true, y, x, area.left + area.width),
        };
        segments.push(Segment {
            is_horizontal,
            position,
            start,
            end,
        });
    }
}

/// Returns SVG path data for `segments`, joining those that continue each other.
fn path_data(mut segments: Vec<Segment>) -> String {
    segments.sort_unstable();
    let continues = |a: &Segment, b: &Segment| {
        (a.is_horizontal, a.position, a.end) == (b.is_horizontal, b.position, b.start)
    };
    let mut path = String::new();
    for line in segments.chunk_by(continues) {
        let Segment {
            position, start, ..
        } = line[0];
        let end = line[line.len() - 1].end;
        let _ = if line[0].is_horizontal {
            write!(path, "M{start} {position}H{end}")
        } else {
            write!(path, "M{position} {start}V{end}")
        };
    }
    path
}

/// Returns the foreground and background colors of `cell`.
fn cell_colors(cell: &Cell, theme: SvgTheme) -> (String, String) {
    let is_dim = cell.modifier.contains(Modifier::DIM);
    let default_foreground = if is_dim { theme.dim } else { theme.foreground };
    let foreground = css_color(cell.fg).unwrap_or_else(|| default_foreground.to_owned());
    let background = css_color(cell.bg).unwrap_or_else(|| theme.background.to_owned());
    if cell.modifier.contains(Modifier::REVERSED) {
        return (background, foreground);
    }
    (foreground, background)
}

/// Writes cells of the same style as one text element, stretched to their width in any font.
fn write_span(
    out: &mut String,
    borders: &mut BorderPaths,
    cells: &[Cell],
    area: PixelSpan,
    theme: SvgTheme,
) {
    let Some(first) = cells.first() else { return };
    let (foreground, background) = cell_colors(first, theme);
    let PixelSpan { left, top, width } = area;
    if background != theme.background {
        let _ = writeln!(
            out,
            "<rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{CELL_HEIGHT}\" fill=\"{background}\"/>"
        );
    }
    if let Some((sides, is_thick)) = box_drawing_sides(first.symbol()) {
        let segments = borders.entry((foreground, is_thick)).or_default();
        add_border_segments(segments, sides, area);
        return;
    }
    let text: String = cells.iter().map(Cell::symbol).collect();
    let trimmed = text.trim();
    if trimmed.is_empty() {
        return;
    }
    let leading_spaces = text.len() - text.trim_start().len();
    let x = left + leading_spaces as u32 * CELL_WIDTH;
    let y = top + CELL_HEIGHT - DESCENT;
    let length = trimmed.width() as u32 * CELL_WIDTH;
    let is_bold = first.modifier.contains(Modifier::BOLD);
    let bold = if is_bold { " font-weight=\"bold\"" } else { "" };
    // Some viewers collapse consecutive spaces.
    let trimmed = escape_xml(trimmed).replace(' ', "\u{a0}");
    let _ = writeln!(
        out,
        "<text x=\"{x}\" y=\"{y}\" fill=\"{foreground}\"{bold} textLength=\"{length}\" lengthAdjust=\"spacingAndGlyphs\">{trimmed}</text>"
    );
}

fn css_color(color: Color) -> Option<String> {
    rgb(color).map(|[red, green, blue]| format!("#{red:02x}{green:02x}{blue:02x}"))
}

/// Escapes markup, and replaces control characters and those that XML forbids with `?`.
fn escape_xml(text: &str) -> String {
    let is_invalid = |c: char| c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}');
    text.replace(is_invalid, "?")
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_and_characters_invalid_in_xml_are_escaped() {
        let screen = Buffer::with_lines(["<b>"]);
        let image = render(&[screen], "a\u{ffff}\u{fffe}\u{1b} & \"b\"", DARK);
        assert!(image.contains("<title>a??? &amp; &quot;b&quot;</title>"));
        assert!(image.contains(">&lt;b&gt;</text>"));
    }
}
