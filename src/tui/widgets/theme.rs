//! The colors and text styles, and the display options that restrict them.
//!
//! The colors are fixed entries of the 256-color palette, because most of the 16 themeable colors
//! are unreadable on either a light or a dark background. Every color here is readable on both,
//! and no state is conveyed by color alone. A *fill* is a style with a colored background.

use anstyle::RgbColor;
use anstyle_lossy::{palette, xterm_to_rgb};
use itertools::Itertools;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier, Style};
use ratatui::widgets::{Block, BorderType};

use super::voicing_marks;
use crate::engine::protocol::{CommandId, LeaderId};
use crate::engine::sim::Notation;
use crate::engine::syntax::is_unprintable;

pub(super) const PLAIN: Style = Style::new();
pub(super) const BOLD: Style = Style::new().add_modifier(Modifier::BOLD);
pub(super) const DIM: Style = Style::new().add_modifier(Modifier::DIM);
/// The style of the item that the user is picking. If nothing is being picked, this style marks the
/// value that changed in the last step.
pub(super) const SELECTED: Style = Style::new().add_modifier(Modifier::REVERSED);

/// A crimson red. Plain red would be too close to the dark orange of leader `L1`.
const RED: Color = Color::Indexed(197);
const GREEN: Color = Color::Indexed(28);
const BLACK: Color = Color::Indexed(16);
const WHITE: Color = Color::Indexed(231);
/// Halfway between black and white, so it looks faint on both dark and light backgrounds.
const GRAY: Color = Color::Indexed(244);
/// Background color of safety violations, wrong answers and mistakes.
const VIOLATION_BACKGROUND: Color = Color::Indexed(160);
const STUCK_BACKGROUND: Color = Color::Indexed(125);
const WARNING_BACKGROUND: Color = Color::Indexed(226);
/// A deep purple, which is much darker than the fill of any ballot.
const TITLE_BACKGROUND: Color = Color::Indexed(54);

pub(super) const FAULT: Style = Style::new().fg(RED);
pub(super) const HEALTHY: Style = Style::new().fg(GREEN);
pub(super) const SUCCESS_FILL: Style = bold_on_background(WHITE, GREEN);
pub(super) const VIOLATION: Style = bold_on_background(WHITE, VIOLATION_BACKGROUND);
/// The header's verdict that the cluster is stuck.
pub(super) const STUCK_FILL: Style = bold_on_background(WHITE, STUCK_BACKGROUND);
/// Used in the header when leaders are dueling or progress is at risk. Also marks a proposal that
/// phase 1 has just replaced.
pub(super) const WARNING_FILL: Style = bold_on_background(BLACK, WARNING_BACKGROUND);

/// The top row of a lesson's page, and the title of a popup.
pub(super) const TITLE_BAR: Style = PLAIN.fg(WHITE).bg(TITLE_BACKGROUND);

/// An entry of the help that a beginner needs.
pub(super) const ESSENTIAL: Style = BOLD.fg(Color::Indexed(33));

/// The digit that delivers a message in a task. It looks like a key on a keyboard.
pub(super) const KEYCAP: Style = bold_on_background(BLACK, Color::Indexed(252));

/// A highlighted message that rejects a ballot.
pub(super) const REJECTION_FILL: Style = bold_on_background(WHITE, Color::Indexed(124));
/// A rejection that can't preempt its leader. The second style is for when it is highlighted.
pub(super) const GRAY_REJECTION: Style = PLAIN.fg(GRAY);
pub(super) const GRAY_REJECTION_FILL: Style = bold_on_background(WHITE, Color::Indexed(242));
/// A fill that belongs to no ballot. It is slate blue, because gray would look like reverse video.
pub(super) const NEUTRAL_FILL: Style = bold_on_background(WHITE, Color::Indexed(60));

/// The box of a node that is down, and its "CRASHED" badge. All text in the box is white, because
/// colors are unreadable on this gray.
pub(super) const CRASHED_FILL: Style = PLAIN.fg(WHITE).bg(Color::Indexed(240));
pub(super) const CRASHED_BADGE: Style = bold_on_background(WHITE, Color::Indexed(161));

/// The colors of one leader's ballots, as indices of the palette.
struct LeaderColors {
    text: u8,
    fill: u8,
    text_on_fill: Color,
    /// The background of a highlighted message. It is lighter than `fill`, so that the message
    /// stands out from the titles of the boxes, which use `fill`.
    message_fill: u8,
}

/// The colors of the leaders. Blue and orange come first, because people with the common kinds of
/// color blindness can tell them apart.
#[rustfmt::skip]
const LEADER_COLORS: [LeaderColors; 5] = [
    LeaderColors { text: 33,  fill: 26,  text_on_fill: WHITE, message_fill: 117 },
    LeaderColors { text: 166, fill: 208, text_on_fill: BLACK, message_fill: 216 },
    LeaderColors { text: 170, fill: 127, text_on_fill: WHITE, message_fill: 213 },
    LeaderColors { text: 30,  fill: 29,  text_on_fill: WHITE, message_fill: 121 },
    LeaderColors { text: 99,  fill: 141, text_on_fill: BLACK, message_fill: 183 },
];

/// The colors of one command, as indices of the palette.
pub(super) struct CommandColors {
    /// Darker than `fill`, because `fill` is too light for text on a white terminal.
    text: u8,
    fill: u8,
}

impl CommandColors {
    /// Returns the style of the command's name.
    pub(super) const fn as_text(&self) -> Style {
        BOLD.fg(Color::Indexed(self.text)).not_dim()
    }

    /// Returns the style of the command once it is chosen or decided. Each command has its own
    /// background color, so matching logs are easy to spot.
    pub(super) const fn as_fill(&self) -> Style {
        bold_on_background(BLACK, Color::Indexed(self.fill))
    }
}

#[rustfmt::skip]
const COMMAND_COLORS: [CommandColors; Notation::COMMAND_MARKS.len()] = [
    CommandColors { text: 136, fill: 221 },
    CommandColors { text: 37,  fill: 116 },
    CommandColors { text: 64,  fill: 150 },
    CommandColors { text: 168, fill: 218 },
];

/// Returns a style that sets both colors, so that it looks the same on any background.
const fn bold_on_background(foreground: Color, background: Color) -> Style {
    BOLD.remove_modifier(Modifier::DIM.union(Modifier::REVERSED)).fg(foreground).bg(background)
}

/// Returns the border of a box that needs no attention.
pub(super) fn rounded_block() -> Block<'static> {
    Block::bordered().border_type(BorderType::Rounded).border_style(DIM)
}

fn leader_colors(LeaderId(number): LeaderId) -> &'static LeaderColors {
    &LEADER_COLORS[usize::from(number) % LEADER_COLORS.len()]
}

/// Returns the style of a leader's name and of its ballots.
pub(super) fn leader_style(leader: LeaderId) -> Style {
    Style::new().fg(Color::Indexed(leader_colors(leader).text)).not_dim()
}

/// Returns the style of an area that belongs to one of `leader`'s ballots.
pub(super) fn leader_fill(leader: LeaderId) -> Style {
    let colors = leader_colors(leader);
    bold_on_background(colors.text_on_fill, Color::Indexed(colors.fill))
}

/// Returns the style of a highlighted message that carries one of `leader`'s ballots.
pub(super) fn highlighted_message_fill(leader: LeaderId) -> Style {
    bold_on_background(BLACK, Color::Indexed(leader_colors(leader).message_fill))
}

pub(super) fn command_colors(command: CommandId) -> &'static CommandColors {
    &COMMAND_COLORS[command.index() % COMMAND_COLORS.len()]
}

/// Returns the colors that `mark` selects, if it is one of the invisible characters that
/// [`Notation`] puts before a command's name.
pub(super) fn colors_for_command_mark(mark: char) -> Option<&'static CommandColors> {
    let index = Notation::COMMAND_MARKS.iter().position(|known| *known == mark)?;
    Some(&COMMAND_COLORS[index])
}

/// Returns `style` in reverse video, with its foreground and background colors swapped. The two
/// swaps cancel out, so a fill looks the same as before. When colors are turned off, the reverse
/// video remains and makes the text stand out.
pub(super) const fn reversed_keeping_fill(style: Style) -> Style {
    Style { fg: style.bg, bg: style.fg, ..style }.reversed()
}

/// Returns the red, green and blue components of a color that the screen uses.
///
/// Returns `None` for the terminal's default color and its 16 themeable ones.
pub fn color_to_rgb(color: Color) -> Option<[u8; 3]> {
    let Color::Indexed(index @ 16..) = color else {
        return None;
    };
    let RgbColor(red, green, blue) = xterm_to_rgb(index.into(), palette::DEFAULT);
    Some([red, green, blue])
}

/// Restrictions on the colors and characters of the screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each has a cause of its own")]
pub struct DisplayOptions {
    /// Uses no colors.
    pub is_monochrome: bool,
    /// Turns off dimming and makes colored text bold, for projectors.
    pub is_high_contrast: bool,
    /// Uses only ASCII characters.
    pub is_ascii: bool,
    /// Draws uncolored dim text in gray, except in monochrome or high-contrast mode. This is needed
    /// because some terminals ignore the dim attribute. Others dim text by darkening it, which has
    /// no effect on black text.
    pub dims_with_gray: bool,
}

/// Groups of non-ASCII characters, each with its ASCII replacement.
const ASCII_FALLBACKS: &[(&str, char)] = &[
    ("─━–—", '-'),
    ("═", '='),
    ("│┃║", '|'),
    ("╌┄┈╍┅┉·▁▂", '.'),
    ("╎┆┊╏┇┋░▃▄", ':'),
    ("╭╮╰╯├┤┬┴┼┌┐└┘┏┓┗┛┣┫┳┻╋┯┷±", '+'),
    ("█▌▅▆▇≠", '#'),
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
    ("✓", '*'),
    ("§", 'S'),
    ("●", '@'),
    ("“”", '"'),
    ("\u{a0}", ' '),
];

impl DisplayOptions {
    pub(super) fn apply_to_buffer(self, buf: &mut Buffer) {
        if self.is_ascii {
            for row in buf.content.chunks_mut(buf.area.width.max(1).into()) {
                spell_out_not_equal(row);
            }
        }
        for cell in &mut buf.content {
            voicing_marks::restore_in_cell(cell);
            // Remove the invisible characters around command names. Any other unprintable
            // character, such as a bidirectional override in a file name, becomes `?`.
            if cell.symbol().contains(is_unprintable) {
                let symbol = cell.symbol().replace(Notation::is_mark, "");
                let is_printable = !symbol.contains(is_unprintable);
                cell.set_symbol(if is_printable { &symbol } else { "?" });
            }
            if self.is_monochrome {
                remove_colors(cell);
            }
            if self.is_high_contrast {
                raise_contrast(cell);
            }
            if self.dims_with_gray && !self.is_monochrome {
                replace_dim_with_gray(cell);
            }
            if self.is_ascii && !cell.symbol().is_ascii() {
                cell.set_symbol(&cell.symbol().chars().map(ascii_fallback).collect::<String>());
            }
        }
    }

    /// Returns `text` with its non-ASCII characters replaced, if the options require that.
    pub fn apply_to_text(self, text: &str) -> String {
        if self.is_ascii {
            text.replace('≠', "!=").chars().map(ascii_fallback).collect()
        } else {
            text.to_owned()
        }
    }
}

/// Replaces each `≠` in `row` with `!=` if there is room for the extra character. There is room if
/// the ASCII text after the symbol has two consecutive spaces. One of those spaces is removed, so
/// that the rest of the row stays aligned.
fn spell_out_not_equal(row: &mut [Cell]) {
    for x in 0..row.len() {
        if row[x].symbol() != "≠" {
            continue;
        }
        let rest = row[x + 1..].iter().map(Cell::symbol).take_while(|symbol| symbol.is_ascii());
        if let Some(length) = rest.tuple_windows().position(|pair: (_, _)| pair == (" ", " ")) {
            row[x..=x + 1 + length].rotate_right(1);
            row[x] = row[x + 1].clone();
            row[x].set_char('!');
            row[x + 1].set_char('=');
        }
    }
}

fn ascii_fallback(symbol: char) -> char {
    if symbol.is_ascii() {
        return symbol;
    }
    ASCII_FALLBACKS
        .iter()
        .find(|(symbols, _)| symbols.contains(symbol))
        .map_or('?', |(_, fallback)| *fallback)
}

fn remove_colors(cell: &mut Cell) {
    let banners =
        [VIOLATION_BACKGROUND, STUCK_BACKGROUND, WARNING_BACKGROUND, TITLE_BACKGROUND, GREEN];
    if banners.contains(&cell.bg) {
        cell.modifier.insert(Modifier::REVERSED);
    }
    if Some(cell.bg) == CRASHED_FILL.bg {
        cell.set_style(DIM.not_bold());
    }
    cell.set_fg(Color::Reset).set_bg(Color::Reset);
}

fn replace_dim_with_gray(cell: &mut Cell) {
    if cell.modifier.contains(Modifier::DIM) && (cell.fg, cell.bg) == (Color::Reset, Color::Reset) {
        cell.set_style(PLAIN.fg(GRAY).not_dim());
    }
}

/// Removes dimming, and makes colored text bold. The colors are not changed, because a color with
/// more contrast on a dark terminal has less on a light one.
fn raise_contrast(cell: &mut Cell) {
    cell.modifier.remove(Modifier::DIM);
    if cell.bg == Color::Reset && cell.fg != Color::Reset {
        cell.modifier.insert(Modifier::BOLD);
    }
}
