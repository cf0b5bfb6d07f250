//! Renders screens as SVG images with selectable text.

use std::collections::BTreeMap;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Position;
use ratatui::style::{Color, Modifier};
use ratatui::widgets::Borders;
use unicode_width::UnicodeWidthStr;

use crate::tui::widgets::{
    Arrow, box_drawing_sides_and_weight, chunk_cells_by_style, color_to_rgb,
};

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
    /// Color of dimmed text. Dimming doesn't use opacity, which would leave darker spots where
    /// borders overlap.
    dim: &'static str,
    background: &'static str,
}

/// Light text on a dark background, like most terminals.
pub const DARK: SvgTheme =
    SvgTheme { foreground: "#e6e6e6", dim: "#969696", background: "#1e1e1e" };
/// Dark text on white, for slides and print.
pub const LIGHT: SvgTheme =
    SvgTheme { foreground: "#1e1e1e", dim: "#787878", background: "#ffffff" };

// DejaVu Sans Mono is listed first, because LibreOffice uses only the first font in the list, and
// comes with DejaVu Sans Mono.
const FONT_GROUP_START_TAG: &str =
    "<g font-family=\"'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"15\">\n";

/// Returns an SVG image of one screen, or a looping animation of several.
///
/// `arrows` are painted on top, and `title` is the description that screen readers announce.
pub fn render(screens: &[Buffer], arrows: &[Arrow], title: &str, theme: SvgTheme) -> String {
    let columns = screens.iter().map(|screen| screen.area.width).max();
    let rows = screens.iter().map(|screen| screen.area.height).max();
    let width = u32::from(columns.unwrap_or_default()) * CELL_WIDTH + 2 * MARGIN;
    let height = u32::from(rows.unwrap_or_default()) * CELL_HEIGHT + 2 * MARGIN;
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" width=\"{width}\" height=\"{height}\" \
         role=\"img\">\n<title>{}</title>\n<rect width=\"{width}\" height=\"{height}\" rx=\"6\" fill=\"{}\"/>\n{FONT_GROUP_START_TAG}",
        escape_xml(title),
        theme.background
    );
    if screens.len() > 1 {
        out.push_str(&animation_css(screens.len()));
    }
    for (index, screen) in screens.iter().enumerate() {
        let is_last = index + 1 == screens.len();
        out.push_str(if is_last { "<g>\n" } else { "<g visibility=\"hidden\">\n" });
        out.push_str(&screen_elements(screen, theme));
        out.push_str("</g>\n");
    }
    out.extend(arrows.iter().map(|arrow| arrow_element(*arrow, arrows, theme)));
    out.push_str("</g>\n</svg>\n");
    out
}

/// Returns the CSS that shows `count` screens in turn. The last screen stays for twice as long as
/// the others. A viewer that doesn't support animations shows only the last screen.
fn animation_css(count: usize) -> String {
    const SECONDS_PER_SCREEN: usize = 2;
    let total_seconds = SECONDS_PER_SCREEN * (count + 1);
    let percent_per_screen = 100.0 / (count + 1) as f32;
    let mut style = format!(
        "<style>@keyframes show{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         @keyframes last{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         g g{{animation:show {total_seconds}s step-end infinite}}g g:last-of-type{{animation-name:last}}",
        percent_per_screen,
        2.0 * percent_per_screen
    );
    for index in 0..count {
        // A negative delay starts each animation mid-cycle, so no screen waits to begin.
        style += &format!(
            "g g:nth-of-type({}){{animation-delay:-{}s}}",
            index + 1,
            total_seconds - SECONDS_PER_SCREEN * index
        );
    }
    style.push_str("@media(prefers-reduced-motion){g g{animation:none}}</style>\n");
    style
}

/// Returns the backgrounds, text and borders of one screen.
fn screen_elements(screen: &Buffer, theme: SvgTheme) -> String {
    let mut svg = String::new();
    // Borders of the same color and thickness share a path, so that joints aren't painted twice.
    let mut borders = BTreeMap::<_, Vec<BorderSegment>>::new();
    for (cells, area) in styled_spans(screen) {
        let (foreground, background) = cell_colors(&cells[0], theme);
        if background != theme.background {
            svg += &rect_element(area, &background);
        }
        if let Some((sides, is_thick)) = box_drawing_sides_and_weight(cells[0].symbol()) {
            let thickness = if is_thick { 3 } else { 1 };
            let segments = borders.entry((foreground, thickness)).or_default();
            segments.extend(border_segments(sides, area));
        } else {
            svg += &text_element(cells, area, &foreground);
        }
    }
    for ((color, thickness), segments) in borders {
        let path = path_data(segments);
        svg += &format!(
            "<path d=\"{path}\" stroke=\"{color}\" stroke-width=\"{thickness}\" \
             stroke-linecap=\"square\"/>\n"
        );
    }
    svg
}

/// Splits each row into spans of cells with the same style, and returns them with their positions.
fn styled_spans(screen: &Buffer) -> Vec<(&[Cell], SpanBounds)> {
    let rows = screen.content.chunks(usize::from(screen.area.width).max(1));
    let mut spans = Vec::new();
    for (y, row) in (0..).zip(rows) {
        let top = MARGIN + y * CELL_HEIGHT;
        let mut left = MARGIN;
        for cells in chunk_cells_by_style(row) {
            let width = cells.len() as u32 * CELL_WIDTH;
            spans.push((cells, SpanBounds { left, top, width }));
            left += width;
        }
    }
    spans
}

/// The position of adjacent cells in one row, in pixels.
#[derive(Clone, Copy)]
struct SpanBounds {
    left: u32,
    top: u32,
    width: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Axis {
    Vertical,
    Horizontal,
}

/// A piece of a border, in pixels. The order of the fields makes collinear segments sort together.
///
/// Borders are drawn as paths because fonts leave gaps between box-drawing characters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct BorderSegment {
    axis: Axis,
    /// The y coordinate of a horizontal segment, or the x coordinate of a vertical one.
    cross_coordinate: u32,
    start: u32,
    end: u32,
}

/// Returns the segments from the center of `area` to each of `sides`.
fn border_segments(sides: Borders, area: SpanBounds) -> impl Iterator<Item = BorderSegment> {
    let SpanBounds { left, top, width } = area;
    let (x, y) = (left + width / 2, top + CELL_HEIGHT / 2);
    let all = [
        (Borders::TOP, Axis::Vertical, x, top, y),
        (Borders::BOTTOM, Axis::Vertical, x, y, top + CELL_HEIGHT),
        (Borders::LEFT, Axis::Horizontal, y, left, x),
        (Borders::RIGHT, Axis::Horizontal, y, x, left + width),
    ];
    let connected = all.into_iter().filter(move |(side, ..)| sides.contains(*side));
    connected.map(|(_, axis, cross_coordinate, start, end)| BorderSegment {
        axis,
        cross_coordinate,
        start,
        end,
    })
}

/// Returns SVG path data for `segments`, joining those that continue each other.
fn path_data(mut segments: Vec<BorderSegment>) -> String {
    segments.sort_unstable();
    let continues = |first: &BorderSegment, next: &BorderSegment| {
        (first.axis, first.cross_coordinate, first.end)
            == (next.axis, next.cross_coordinate, next.start)
    };
    let mut path = String::new();
    for line in segments.chunk_by(continues) {
        let (cross_coordinate, start, end) =
            (line[0].cross_coordinate, line[0].start, line[line.len() - 1].end);
        path += &match line[0].axis {
            Axis::Horizontal => format!("M{start} {cross_coordinate}H{end}"),
            Axis::Vertical => format!("M{cross_coordinate} {start}V{end}"),
        };
    }
    path
}

/// Returns the SVG element for `arrow`, which stops just short of the symbol that it points at.
///
/// The arrow of a lost message is dashed and has no head. If a straight line would cover another
/// arrow in `all`, the arrow is curved instead.
fn arrow_element(arrow: Arrow, all: &[Arrow], theme: SvgTheme) -> String {
    const GAP: f32 = 4.0;
    const BEND: usize = 13;
    const HEAD_LENGTH: f32 = 8.0;
    let center = |Position { x, y }| {
        let x = MARGIN + u32::from(x) * CELL_WIDTH + CELL_WIDTH / 2;
        let y = MARGIN + u32::from(y) * CELL_HEIGHT + CELL_HEIGHT / 2;
        (x as f32, y as f32)
    };
    let ((x, y), (head_x, head_y)) = (center(arrow.tail), center(arrow.head));
    let length = (head_x - x).hypot(head_y - y) - GAP;
    let degrees = (head_y - y).atan2(head_x - x).to_degrees();
    let color = css_color(arrow.color).unwrap_or_else(|| theme.foreground.to_owned());
    let (head, dashes) = if arrow.is_lost {
        (String::new(), " stroke-dasharray=\"4 3\"")
    } else {
        (format!("<path d=\"M{length:.1} 0l-{HEAD_LENGTH} -3v6z\" fill=\"{color}\"/>"), "")
    };
    let line = match BEND * all.iter().filter(|other| covers(arrow, **other)).count() {
        0 => format!("H{length:.1}"),
        bend => {
            let end = length - HEAD_LENGTH;
            let (first, second) = (end / 4.0, end * 3.0 / 4.0);
            format!("C{first:.1} {bend} {second:.1} {bend} {end:.1} 0H{length:.1}")
        }
    };
    format!(
        "<g transform=\"translate({x} {y}) rotate({degrees:.2})\" stroke=\"{color}\">\
         <path d=\"M{GAP} 0{line}\" fill=\"none\"{dashes}/>{head}</g>\n"
    )
}

/// Returns `true` if `arrow` has the same tail as `other`, and passes through the head of `other`.
fn covers(arrow: Arrow, other: Arrow) -> bool {
    let [(x, y), (other_x, other_y)] = [arrow, other].map(|Arrow { tail, head, .. }| {
        (i64::from(head.x) - i64::from(tail.x), i64::from(head.y) - i64::from(tail.y))
    });
    arrow.tail == other.tail && other_y < y && x * other_y == y * other_x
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

fn rect_element(SpanBounds { left, top, width }: SpanBounds, color: &str) -> String {
    format!(
        "<rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{CELL_HEIGHT}\" \
         fill=\"{color}\"/>\n"
    )
}

/// Returns a `<text>` element for `cells`, or an empty string if they are blank. The text is
/// stretched to the width of the cells, so that it lines up in any font.
fn text_element(cells: &[Cell], area: SpanBounds, color: &str) -> String {
    let text: String = cells.iter().map(Cell::symbol).collect();
    let trimmed = text.trim();
    if trimmed.is_empty() {
        return String::new();
    }
    let leading_spaces = text.len() - text.trim_start().len();
    let x = area.left + leading_spaces as u32 * CELL_WIDTH;
    let y = area.top + CELL_HEIGHT - DESCENT;
    let length = trimmed.width() as u32 * CELL_WIDTH;
    let is_bold = cells[0].modifier.contains(Modifier::BOLD);
    let bold = if is_bold { " font-weight=\"bold\"" } else { "" };
    let is_italic = cells[0].modifier.contains(Modifier::ITALIC);
    let italic = if is_italic { " font-style=\"italic\"" } else { "" };
    let line = if cells[0].modifier.contains(Modifier::UNDERLINED) {
        " text-decoration=\"underline\""
    } else if cells[0].modifier.contains(Modifier::CROSSED_OUT) {
        " text-decoration=\"line-through\""
    } else {
        ""
    };
    // Use no-break spaces, because some viewers collapse consecutive ordinary spaces.
    let content = escape_xml(trimmed).replace(' ', "\u{a0}");
    format!(
        "<text x=\"{x}\" y=\"{y}\" fill=\"{color}\"{bold}{italic}{line} textLength=\"{length}\" \
         lengthAdjust=\"spacingAndGlyphs\">{content}</text>\n"
    )
}

fn css_color(color: Color) -> Option<String> {
    color_to_rgb(color).map(|[red, green, blue]| format!("#{red:02x}{green:02x}{blue:02x}"))
}

/// Escapes markup, and replaces control characters and those that XML forbids with `?`.
fn escape_xml(text: &str) -> String {
    let is_invalid = |c: char| c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}');
    html_escape::encode_double_quoted_attribute(&text.replace(is_invalid, "?")).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arrow_curves_only_if_it_would_pass_through_the_head_of_another() {
        let to = |x, y| Arrow {
            tail: Position::ORIGIN,
            head: Position::new(x, y),
            color: Color::Reset,
            is_lost: false,
        };
        let arrows = [to(10, 1), to(20, 2), to(30, 4)];
        assert_eq!(
            arrows.map(|arrow| arrow_element(arrow, &arrows, DARK).contains('C')),
            [false, true, false]
        );
    }

    #[test]
    fn markup_and_characters_invalid_in_xml_are_escaped() {
        let screen = Buffer::with_lines(["<b>"]);
        let image = render(&[screen], &[], "a\u{ffff}\u{fffe}\u{1b} & \"b\"", DARK);
        assert!(image.contains("<title>a??? &amp; &quot;b&quot;</title>"));
        assert!(image.contains(">&lt;b&gt;</text>"));
    }
}
