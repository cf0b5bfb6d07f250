//! A screen as an SVG picture: what a terminal shows, with text that can be selected.

use std::collections::BTreeMap;
use std::fmt::Write;

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr;

use crate::ui::{CellSide, box_drawing_sides, same_style_runs};

/// The size of a cell, in pixels.
const CELL_WIDTH: u32 = 9;
const CELL_HEIGHT: u32 = 18;
/// How far letters stand above the bottom of their cell, in pixels.
const DESCENT: u32 = 5;
/// The empty space around the screen, in pixels.
const MARGIN: u32 = 10;

/// What stands where the terminal has its own colours.
#[derive(Clone, Copy, Debug)]
pub struct SvgTheme {
    /// Lines and letters in the colour of a command, of this strength: a bright one can't be seen on white.
    palette: fn(Color) -> Option<&'static str>,
    foreground: &'static str,
    /// A colour and not half a colour: where two lines meet, it would be seen.
    dim: &'static str,
    background: &'static str,
}

/// As most terminals look.
pub const DARK: SvgTheme = SvgTheme {
    palette: bright_palette,
    foreground: "#e6e6e6",
    dim: "#969696",
    background: "#1e1e1e",
};
/// For white slides and paper.
pub const LIGHT: SvgTheme = SvgTheme {
    palette: dark_palette,
    foreground: "#1e1e1e",
    dim: "#787878",
    background: "#ffffff",
};

/// How the letters look. No other program draws with the same words.
const FONT_GROUP: &str = "<g font-family=\"ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"15\">\n";

/// The picture of a screen; of several screens a picture that shows one after the other, again and again. `title` says what
/// it shows to those who can't see it.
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
    for (at, screen) in screens.iter().enumerate() {
        let is_last = at + 1 == screens.len();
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

/// The style that shows each group in its turn, and the last one longer. Where nothing moves, only the last one is visible.
fn animation_style(count: u16) -> String {
    const SECONDS: u16 = 2;
    let all = SECONDS * (count + 1);
    let share = 100.0 / f32::from(count + 1);
    let mut style = format!(
        "<style>@keyframes show{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         @keyframes last{{0%{{visibility:visible}}{:.3}%{{visibility:hidden}}}}\
         g g{{animation:show {all}s step-end infinite}}g g:last-of-type{{animation-name:last}}",
        share,
        2.0 * share
    );
    for at in 0..count {
        // A string never fails to be written to. It began before the picture was opened, so nothing is hidden at first.
        let _ = write!(
            style,
            "g g:nth-of-type({}){{animation-delay:-{}s}}",
            at + 1,
            all - SECONDS * at
        );
    }
    style.push_str("@media(prefers-reduced-motion){g g{animation:none}}</style>\n");
    style
}

fn write_screen(out: &mut String, buffer: &Buffer, theme: SvgTheme) {
    let rows = buffer.content.chunks(usize::from(buffer.area.width).max(1));
    let mut lines = BorderPaths::new();
    for (y, row) in (0..).zip(rows) {
        let mut x = 0;
        for piece in same_style_runs(row) {
            let area = PixelSpan {
                left: MARGIN + x * CELL_WIDTH,
                top: MARGIN + y * CELL_HEIGHT,
                width: piece.len() as u32 * CELL_WIDTH,
            };
            write_span(out, &mut lines, piece, area, theme);
            x += piece.len() as u32;
        }
    }
    for ((ink, is_thick), path) in lines {
        let thickness = if is_thick { 3 } else { 1 };
        let _ = writeln!(
            out,
            "<path d=\"{path}\" stroke=\"{ink}\" stroke-width=\"{thickness}\" stroke-linecap=\"square\"/>"
        );
    }
}

/// The lines of boxes, by colour and whether they are thick. One path for all, so that no joint is painted twice.
type BorderPaths = BTreeMap<(&'static str, bool), String>;

/// Where cells beside each other stand, in pixels. They are as high as one.
#[derive(Clone, Copy)]
struct PixelSpan {
    left: u32,
    top: u32,
    width: u32,
}

/// Adds the lines of a cell: no font draws them without gaps everywhere.
fn add_border_segments(path: &mut String, sides: &[CellSide], area: PixelSpan) {
    let x = f64::from(area.left) + f64::from(area.width) / 2.0;
    let y = f64::from(area.top) + f64::from(CELL_HEIGHT) / 2.0;
    for side in sides {
        let _ = match side {
            CellSide::Up => write!(path, "M{x} {y}V{}", area.top),
            CellSide::Down => write!(path, "M{x} {y}V{}", area.top + CELL_HEIGHT),
            CellSide::Left => write!(path, "M{x} {y}H{}", area.left),
            CellSide::Right => write!(path, "M{x} {y}H{}", area.left + area.width),
        };
    }
}

/// The colours of a cell's letters and of its background.
fn cell_colors(cell: &Cell, theme: SvgTheme) -> (&'static str, &'static str) {
    let is_dim = cell.modifier.contains(Modifier::DIM);
    let usual_ink = if is_dim { theme.dim } else { theme.foreground };
    let ink = (theme.palette)(cell.fg).unwrap_or(usual_ink);
    let paper = bright_palette(cell.bg).unwrap_or(theme.background);
    if cell.modifier.contains(Modifier::REVERSED) {
        return (paper, ink);
    }
    (ink, paper)
}

/// Cells that look alike are one text, as wide as its cells in any font.
fn write_span(
    out: &mut String,
    lines: &mut BorderPaths,
    piece: &[Cell],
    area: PixelSpan,
    theme: SvgTheme,
) {
    let Some(first) = piece.first() else { return };
    let (ink, paper) = cell_colors(first, theme);
    let PixelSpan { left, top, width } = area;
    // A string never fails to be written to.
    if paper != theme.background {
        let _ = writeln!(
            out,
            "<rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{CELL_HEIGHT}\" fill=\"{paper}\"/>"
        );
    }
    if let Some((sides, is_thick)) = box_drawing_sides(first.symbol()) {
        let path = lines.entry((ink, is_thick)).or_default();
        add_border_segments(path, sides, area);
        return;
    }
    let text: String = piece.iter().map(Cell::symbol).collect();
    let shown = text.trim();
    if shown.is_empty() {
        return;
    }
    let blanks_before = text.len() - text.trim_start().len();
    let x = left + blanks_before as u32 * CELL_WIDTH;
    let y = top + CELL_HEIGHT - DESCENT;
    let length = shown.width() as u32 * CELL_WIDTH;
    let is_bold = first.modifier.contains(Modifier::BOLD);
    let bold = if is_bold { " font-weight=\"bold\"" } else { "" };
    // Not every program keeps several blanks.
    let shown = escape_xml(shown).replace(' ', "\u{a0}");
    let _ = writeln!(
        out,
        "<text x=\"{x}\" y=\"{y}\" fill=\"{ink}\"{bold} textLength=\"{length}\" lengthAdjust=\"spacingAndGlyphs\">{shown}</text>"
    );
}

fn bright_palette(colour: Color) -> Option<&'static str> {
    Some(match colour {
        Color::Black => "#000000",
        Color::Red => "#e5484d",
        Color::Green => "#6cc96c",
        Color::Yellow => "#f0d048",
        Color::Magenta => "#d987e0",
        Color::Cyan => "#4fc4dc",
        Color::LightBlue => "#8ab4ff",
        Color::LightMagenta => "#ffa6c9",
        Color::LightGreen => "#b4e08c",
        Color::LightCyan => "#9ce5e0",
        _ => return None,
    })
}

fn dark_palette(colour: Color) -> Option<&'static str> {
    Some(match colour {
        Color::Green => "#2f8a2f",
        Color::Yellow => "#a37b00",
        Color::Magenta => "#a13fae",
        Color::Cyan => "#0f7f96",
        Color::LightBlue => "#2456c4",
        Color::LightMagenta => "#b0266c",
        Color::LightGreen => "#4c7a12",
        Color::LightCyan => "#0d7a74",
        other => return bright_palette(other),
    })
}

/// Whatever a title or a label holds, it's text in the picture.
fn escape_xml(text: &str) -> String {
    let visible = text.replace(|char: char| char.is_control(), "?");
    visible
        .replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}
