//! Keys, independent of the terminal or browser that reports them.

use std::fmt;
use std::str::FromStr;

/// A key press.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Key {
    /// A printable character, including the space.
    Char(char),
    /// A lowercase letter pressed together with Ctrl.
    Ctrl(char),
    /// Enter or Return.
    Enter,
    /// Escape.
    Esc,
    /// Tab.
    Tab,
    /// Shift-Tab.
    BackTab,
    /// Backspace.
    Backspace,
    /// Forward delete.
    Delete,
    /// The up arrow.
    Up,
    /// The down arrow.
    Down,
    /// The left arrow.
    Left,
    /// The right arrow.
    Right,
    /// Ctrl-Left, Alt-Left or Alt-B.
    WordLeft,
    /// Ctrl-Right, Alt-Right or Alt-F.
    WordRight,
    /// Home.
    Home,
    /// End.
    End,
    /// Page Up, which a presentation clicker sends to go back.
    PageUp,
    /// Page Down, which a presentation clicker sends to advance.
    PageDown,
}

/// The error returned when parsing an unrecognized key name.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("unknown key `{0}`: expected a character or a name such as `space`, `left` or `ctrl-c`")]
pub struct ParseKeyError(String);

/// Each named key with its spelled-out name and its label on screen.
const NAMED_KEYS: [(Key, &str, &str); 26] = [
    (Key::SPACE, "space", "Space"),
    (Key::Enter, "enter", "Enter"),
    (Key::Esc, "esc", "Esc"),
    (Key::Tab, "tab", "Tab"),
    (Key::BackTab, "shift-tab", "Shift-Tab"),
    (Key::Backspace, "backspace", "Backspace"),
    (Key::Delete, "delete", "Delete"),
    (Key::Up, "up", "↑"),
    (Key::Down, "down", "↓"),
    (Key::Left, "left", "←"),
    (Key::Right, "right", "→"),
    (Key::WordLeft, "alt-left", "Alt-←"),
    (Key::WordRight, "alt-right", "Alt-→"),
    (Key::Home, "home", "Home"),
    (Key::End, "end", "End"),
    (Key::PageUp, "page-up", "PgUp"),
    (Key::PageDown, "page-down", "PgDn"),
    (Key::Char('?'), "question mark", "?"),
    (Key::Char('!'), "exclamation mark", "!"),
    (Key::Char('/'), "slash", "/"),
    (Key::Char(':'), "colon", ":"),
    (Key::Char('.'), "period", "."),
    (Key::Char('>'), "greater-than sign", ">"),
    (Key::Char('<'), "less-than sign", "<"),
    (Key::Char('+'), "plus sign", "+"),
    (Key::Char('-'), "minus sign", "-"),
];

/// The start of an uppercase letter's spelled-out name, as in `capital H`.
const CAPITAL_PREFIX: &str = "capital ";

impl Key {
    /// The space bar.
    pub const SPACE: Self = Self::Char(' ');

    /// Returns the key's name in words, because a screen reader skips most punctuation and
    /// pronounces `H` and `h` alike. Parsing the result returns the same key.
    pub(crate) fn spelled_out(self) -> String {
        let named = NAMED_KEYS.iter().find(|(key, ..)| *key == self);
        match (named, self) {
            (Some(&(_, name, label)), _) if !name.eq_ignore_ascii_case(label) => name.to_owned(),
            (None, Self::Char('A'..='Z')) => format!("{CAPITAL_PREFIX}{self}"),
            _ => self.to_string(),
        }
    }

    /// Converts a full-width character to its ASCII equivalent, such as `？` to `?`, and returns any
    /// other key unchanged. Chinese and Japanese input methods send full-width characters.
    pub(crate) fn to_half_width(self) -> Self {
        match self {
            Self::Char('\u{3000}') => Self::SPACE,
            Self::Char(symbol @ '！'..='～') => {
                let offset = u32::from(symbol) - u32::from('！');
                Self::Char(char::from(b'!' + offset as u8))
            }
            _ => self,
        }
    }

    /// Returns the key that corresponds to `word`, a command from a shell or from Vim. For example,
    /// `exit` corresponds to `q`.
    pub fn for_shell_or_vim_word(word: &str) -> Option<Self> {
        match word.to_lowercase().as_str() {
            "help" | "h" | "?" => Some(Self::Char('?')),
            "quit" | "exit" | "q" | "q!" | "wq" => Some(Self::Char('q')),
            "w" => Some(Self::Char('S')),
            "undo" | "u" => Some(Self::Left),
            "redo" => Some(Self::Right),
            _ => None,
        }
    }
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let named = NAMED_KEYS.iter().find(|(key, ..)| key == self);
        match (named, self) {
            (Some((.., label)), _) => f.write_str(label),
            (None, Self::Ctrl(letter)) => write!(f, "Ctrl-{}", letter.to_ascii_uppercase()),
            (None, Self::Char(symbol)) => write!(f, "{symbol}"),
            (None, other) => write!(f, "{other:?}"),
        }
    }
}

impl FromStr for Key {
    type Err = ParseKeyError;

    /// Parses a character, a key name or a key label. Names and labels are case-insensitive.
    fn from_str(text: &str) -> Result<Self, ParseKeyError> {
        for (key, name, label) in NAMED_KEYS {
            if text.eq_ignore_ascii_case(name) || text.eq_ignore_ascii_case(label) {
                return Ok(key);
            }
        }
        let lowercase = text.to_lowercase();
        if let Some(Ok(letter @ 'a'..='z')) = lowercase.strip_prefix(CAPITAL_PREFIX).map(str::parse)
        {
            return Ok(Self::Char(letter.to_ascii_uppercase()));
        }
        let key = match lowercase.strip_prefix("ctrl-") {
            Some(letter) => letter.parse().map(Self::Ctrl),
            None => text.parse().map(Self::Char),
        };
        key.map_err(|_| ParseKeyError(text.to_owned()))
    }
}

/// Where a key works.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyScope {
    /// Directly, without opening a menu first.
    Screen,
    /// Only in the fault menu, so that nobody causes the fault by accident. If a lesson's task
    /// allows the fault, the key also works directly.
    FaultMenu,
}

/// The heading under which the help and the fault menu list a binding.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, strum::Display)]
pub enum KeyGroup {
    /// Moving through a run.
    Step,
    /// Autoplay and timed mode.
    Play,
    /// Faults of one node.
    Nodes,
    /// Elections and preemptions.
    Leaders,
    /// Faults of one message.
    Messages,
    /// Partitions.
    Network,
    /// Client commands, dueling leaders and injected bugs.
    Protocol,
    /// Panels.
    View,
    /// Everything else.
    General,
}

impl KeyGroup {
    /// The groups of the fault menu, in order.
    pub const FAULTS: [Self; 5] =
        [Self::Nodes, Self::Leaders, Self::Messages, Self::Network, Self::Protocol];
}
