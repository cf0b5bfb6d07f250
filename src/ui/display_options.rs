//! Post-processes a rendered frame for terminal capabilities and accessibility.

use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier};

use crate::syntax::is_unprintable;

use super::theme;

/// Restrictions on the colors and characters of the screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct DisplayOptions {
    /// Uses no colors.
    pub is_monochrome: bool,
    /// Draws nothing dim, and brightens the colors of text, for projectors.
    pub is_high_contrast: bool,
    /// Uses only ASCII characters.
    pub is_ascii: bool,
}

/// Non-ASCII characters, each group with its replacement.
const ASCII_FALLBACKS: &[(&str, char)] = &[
    ("─━–—", '-'),
    ("═", '='),
    ("│┃║", '|'),
    ("╌┈╍┉·▁▂", '.'),
    ("╎┊╏┋░▃▄", ':'),
    ("╭╮╰╯├┤┬┴┼┌┐└┘┏┓┗┛┯┷±", '+'),
    ("█▅▆▇≠", '#'),
    ("⟨", '('),
    ("⟩", ')'),
    ("…", '~'),
    ("←◂◃◀◁≤", '<'),
    ("→▸▹▶▷≥", '>'),
    ("○•", 'o'),
    ("✕✗×", 'x'),
    ("⊘", '/'),
    ("↑▴▵▲△", '^'),
    ("↓▾▿▼▽", 'v'),
    ("✓●", '*'),
    ("“”", '"'),
    ("\u{a0}", ' '),
];

impl DisplayOptions {
    pub(super) fn apply_to_buffer(self, buf: &mut Buffer) {
        for cell in &mut buf.content {
            // File names and titles may contain bidirectional overrides.
            if cell.symbol().contains(is_unprintable) {
                cell.set_symbol("?");
            }
            if self.is_monochrome {
                remove_colors(cell);
            }
            if self.is_high_contrast {
                raise_contrast(cell);
            }
            if self.is_ascii && !cell.symbol().is_ascii() {
                cell.set_symbol(&to_ascii(cell.symbol()));
            }
        }
    }

    /// Returns `text` with its non-ASCII characters replaced, if the options require that.
    pub fn apply_to_text(self, text: &str) -> String {
        if self.is_ascii {
            to_ascii(text)
        } else {
            text.to_owned()
        }
    }
}

fn to_ascii(text: &str) -> String {
    text.chars().map(ascii_fallback).collect()
}

fn ascii_fallback(symbol: char) -> char {
    if symbol.is_ascii() {
        return symbol;
    }
    let mut groups = ASCII_FALLBACKS.iter();
    let group = groups.find(|(symbols, _)| symbols.contains(symbol));
    group.map_or('?', |(_, fallback)| *fallback)
}

fn remove_colors(cell: &mut Cell) {
    if cell.bg == theme::ALARM {
        cell.modifier.insert(Modifier::REVERSED);
    }
    cell.set_fg(Color::Reset).set_bg(Color::Reset);
}

fn raise_contrast(cell: &mut Cell) {
    cell.modifier.remove(Modifier::DIM);
    if cell.bg == Color::Reset && cell.fg != Color::Reset {
        cell.fg = theme::brighten(cell.fg);
        cell.modifier.insert(Modifier::BOLD);
    }
}
