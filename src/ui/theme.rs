//! Semantic colors and text styles.
//!
//! The colors are fixed entries of the 256-color palette, because most of the 16 themeable colors
//! are unreadable on either a light or a dark background. Every color here has a contrast ratio of
//! at least 3:1 on both, and no state is conveyed by color alone.

use ratatui::style::{Color, Modifier, Style};
use ratatui::widgets::{Block, BorderType};

use crate::protocol::{CommandId, LeaderId};

pub(super) const PLAIN: Style = Style::new();
pub(super) const BOLD: Style = Style::new().add_modifier(Modifier::BOLD);
pub(super) const DIM: Style = Style::new().add_modifier(Modifier::DIM);
/// The item that Space or Enter acts on.
pub(super) const SELECTED: Style = Style::new().add_modifier(Modifier::REVERSED);

pub(super) const RED: Color = Color::Indexed(167);
pub(super) const GREEN: Color = Color::Indexed(28);
const BLACK: Color = Color::Indexed(16);
const WHITE: Color = Color::Indexed(231);
/// Background color reserved for safety violations.
pub(super) const ALARM: Color = Color::Indexed(160);

pub(super) const FAULT: Style = Style::new().fg(RED);
pub(super) const HEALTHY: Style = Style::new().fg(GREEN);
pub(super) const VIOLATION: Style = bold_on_background(WHITE, ALARM);

const LEADER_COLORS: [u8; 5] = [33, 170, 166, 30, 99];
const COMMAND_COLORS: [u8; 4] = [221, 116, 150, 250];

/// Returns a style that sets both colors, so that it looks the same on any background.
const fn bold_on_background(foreground: Color, background: Color) -> Style {
    BOLD.remove_modifier(Modifier::DIM.union(Modifier::REVERSED))
        .fg(foreground)
        .bg(background)
}

/// Returns the border of a box that needs no attention.
pub(super) fn rounded_block() -> Block<'static> {
    Block::bordered()
        .border_type(BorderType::Rounded)
        .border_style(DIM)
}

/// Returns the style of a leader's name and of its ballots.
pub(super) fn leader_style(leader: LeaderId) -> Style {
    let index = usize::from(leader.0) % LEADER_COLORS.len();
    Style::new().fg(Color::Indexed(LEADER_COLORS[index]))
}

/// Returns the style of a command's name. Commands are filled, so that agreement shows as stripes.
pub(super) fn command_style(command: CommandId) -> Style {
    let index = usize::from(command.0) % COMMAND_COLORS.len();
    bold_on_background(BLACK, Color::Indexed(COMMAND_COLORS[index]))
}

/// Returns the red, green and blue components of a color that the screen uses.
///
/// Returns `None` for the terminal's default color and its 16 themeable ones.
pub fn color_to_rgb(color: Color) -> Option<[u8; 3]> {
    const CUBE_LEVELS: [u8; 6] = [0, 95, 135, 175, 215, 255];
    match color {
        Color::Indexed(index @ 16..=231) => {
            let cube = usize::from(index - 16);
            Some([cube / 36, cube / 6 % 6, cube % 6].map(|level| CUBE_LEVELS[level]))
        }
        Color::Indexed(index @ 232..) => Some([8 + 10 * (index - 232); 3]),
        _ => None,
    }
}
