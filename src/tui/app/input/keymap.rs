//! The table of key bindings, and the [`KeyHint`]s that make up the *key bar* in the bottom row of
//! the screen. The help and the fault menu are built from the same table.
//!
//! Notices and status lines mark up each key, as in `Press <kbd>g</kbd>`. `replace_keys` replaces
//! the markup with the key's name or, on a phone, with the label of the key's button.

use std::sync::LazyLock;

use itertools::Itertools;

use super::command::{AppCommand, Menu, Move};
use super::key::{Key, KeyGroup, KeyScope};
use super::targeted_commands::TARGETED_COMMANDS;

/// A row of the binding table.
#[derive(Clone, Debug)]
pub struct KeyBinding {
    /// The key.
    pub key: Key,
    /// The app command that the key is bound to.
    pub command: AppCommand,
    /// Where the key works.
    pub scope: KeyScope,
    /// Its heading in the help. The fault menu also lists the groups in [`KeyGroup::FAULTS`].
    pub group: KeyGroup,
    /// The short label shown in the key bar.
    pub label: &'static str,
    /// The description in the help and the fault menu. If it is empty, this key shares the
    /// description of the previous row.
    pub help: &'static str,
}

/// Every key binding, in the order of their groups.
pub static BINDINGS: LazyLock<Vec<KeyBinding>> = LazyLock::new(|| {
    let targeted_bindings = TARGETED_COMMANDS.iter().map(|targeted_command| KeyBinding {
        key: Key::Char(targeted_command.key),
        command: Menu::Target(targeted_command).into(),
        scope: targeted_command.scope,
        group: targeted_command.group,
        label: targeted_command.label,
        help: targeted_command.help,
    });
    targeted_bindings
        .chain(OTHER_BINDINGS.iter().cloned())
        .sorted_by_key(|binding| binding.group)
        .collect()
});

/// Returns the rows of the help. Each row consists of the keys to display, and the binding that
/// holds their description. For example, two keys with one description are displayed as `+ =`, and
/// a key in the fault menu is displayed as `f w`.
pub fn key_help_rows() -> impl Iterator<Item = (String, &'static KeyBinding)> {
    BINDINGS.chunk_by(|_, next| next.help.is_empty()).map(|rows| {
        let keys = match (rows, rows[0].scope) {
            (_, KeyScope::FaultMenu) => {
                format!("{} {}", KeyHint::new(Menu::Faults).key, rows[0].key)
            }
            ([only], KeyScope::Screen) => only.key_text(),
            (_, KeyScope::Screen) => rows.iter().map(|row| row.key).join(" "),
        };
        (keys, &rows[0])
    })
}

/// The keys that need no target. The others come from [`TARGETED_COMMANDS`].
#[rustfmt::skip]
const OTHER_BINDINGS: &[KeyBinding] = {
    use AppCommand::{Move as Go, Open};
    use Key::Char;
    use KeyGroup::{General, Leaders, Network, Play, Protocol, Step, View};
    const fn bind(key: Key, command: AppCommand, group: KeyGroup, label: &'static str, help: &'static str) -> KeyBinding {
        KeyBinding { key, command, scope: KeyScope::Screen, group, label, help }
    }
    &[
        bind(Key::SPACE,    Go(Move::Step),                 Step,     "step",           "next step"),
        bind(Char('1'),     Go(Move::Digit(1)),             Step,     "deliver",        "deliver a message"),
        bind(Key::Up,       Go(Move::Up),                   Step,     "select",         "select a message"),
        bind(Key::Down,     Go(Move::Down),                 Step,     "select",         ""),
        bind(Key::Left,     Go(Move::Back),                 Step,     "back",           "back one step, undo"),
        bind(Key::Right,    Go(Move::Forward),              Step,     "forward",        "forward one step"),
        bind(Key::PageDown, Go(Move::ClickerNext),          Step,     "next",           "next (clicker)"),
        bind(Key::PageUp,   Go(Move::ClickerBack),          Step,     "back",           "back without undo"),
        bind(Char('>'),     Go(Move::NextMilestone),        Step,     "next milestone", "next milestone"),
        bind(Char('<'),     Go(Move::PreviousMilestone),    Step,     "last milestone", "previous milestone"),
        bind(Key::Home,     Go(Move::First),                Step,     "first step",     "first step or page"),
        bind(Key::End,      Go(Move::Last),                 Step,     "last step",      "last step or page"),
        bind(Char('j'),     Open(Menu::Jump),               Step,     "jump",           "jump to a step"),
        bind(Char('z'),     Go(Move::StartOver),            Step,     "start over",     "start over"),
        bind(Char('H'),     Go(Move::Hint),                 General,  "hint",           "hint or solution"),
        bind(Char('g'),     AppCommand::Autoplay,           Play,     "autoplay",       "autoplay, pause"),
        bind(Char('+'),     AppCommand::Faster,             Play,     "faster",         "faster"),
        bind(Char('='),     AppCommand::Faster,             Play,     "faster",         ""),
        bind(Char('-'),     AppCommand::Slower,             Play,     "slower",         "slower"),
        bind(Char('t'),     AppCommand::Timed,              Play,     "timed",          "timed mode"),
        bind(Char('B'),     AppCommand::Counterexample,     Play,     "break",          "make a run go wrong"),
        bind(Char('h'),     AppCommand::Heal,               Network,  "heal",           "heal all links"),
        bind(Char('s'),     Open(Menu::Submit),             Protocol, "submit",         "submit a command"),
        bind(Char('v'),     AppCommand::StartRivalCommands, Leaders,  "rivals",         "rival commands"),
        bind(Char('D'),     AppCommand::ToggleDuel,         Protocol, "duel",           "start or end a duel"),
        bind(Char('!'),     Open(Menu::Bugs),               Protocol, "bug",            "toggle a bug"),
        bind(Char('F'),     AppCommand::ReplayWithoutBug,   Protocol, "fix",            "replay without bugs"),
        bind(Key::Tab,      AppCommand::NextPanel,          View,     "panels",         "panels"),
        bind(Key::BackTab,  AppCommand::PreviousPanel,      View,     "panels",         ""),
        bind(Char('m'),     AppCommand::Maximize,           View,     "maximize",       "maximize panel"),
        bind(Char('b'),     AppCommand::BlankScreen,        View,     "blank",          "blank a slide"),
        bind(Char('.'),     AppCommand::BlankScreen,        View,     "blank",          ""),
        bind(Char('f'),     Open(Menu::Faults),             General,  "faults",         "fault menu"),
        bind(Char('o'),     Open(Menu::Options),            General,  "options",        "options"),
        bind(Char('C'),     Open(Menu::Caption),            General,  "caption",        "caption this step"),
        bind(Char('S'),     Open(Menu::Save),               General,  "save",           "save under a name"),
        bind(Char(':'),     Open(Menu::CommandLine),        General,  "command line",   "command line"),
        bind(Char('/'),     Open(Menu::Faq),                General,  "FAQ",            "ask a question"),
        bind(Char('?'),     Open(Menu::Help),               General,  "help",           "this help"),
        bind(Key::Enter,    Go(Move::Confirm),              General,  "confirm",        "confirm"),
        bind(Key::Esc,      AppCommand::Cancel,             General,  "close",          "cancel, close"),
        bind(Char('q'),     AppCommand::Quit,               General,  "quit",           "leave the screen"),
    ]
};

impl AppCommand {
    /// Returns the app command that `key` is bound to, or `None` if it is unbound.
    pub fn from_key(key: Key) -> Option<Self> {
        let key = match key {
            Key::Char(digit @ '1'..='9') => return Some(Move::Digit(digit as u8 - b'0').into()),
            // Outside a text field, Alt with an arrow acts as the plain arrow.
            Key::WordLeft => Key::Left,
            Key::WordRight => Key::Right,
            other => other,
        };
        let binding = BINDINGS.iter().find(|binding| binding.key == key)?;
        Some(binding.command.clone())
    }

    /// Returns the first row of the table for this command, or `None` if no key is bound to it. All
    /// digits share one row.
    pub fn binding(&self) -> Option<&'static KeyBinding> {
        let listed = match self {
            Self::Move(Move::Digit(_)) => &Self::Move(Move::Digit(1)),
            other => other,
        };
        BINDINGS.iter().find(|binding| binding.command == *listed)
    }
}

impl KeyBinding {
    /// Returns the display text for the key. The digits share one entry, as do ↑ and ↓.
    pub fn key_text(&self) -> String {
        match self.command {
            AppCommand::Move(Move::Digit(_)) => "1-9".to_owned(),
            AppCommand::Move(Move::Up) => "↑↓".to_owned(),
            _ => self.key.to_string(),
        }
    }
}

/// An entry of the key bar, such as `[Space] step`.
#[derive(Clone, PartialEq, Debug)]
pub struct KeyHint {
    /// The app command that the key is bound to.
    pub command: AppCommand,
    /// The key, or the first of a range of keys.
    pub key: Key,
    /// The key, or range of keys, as shown in brackets.
    pub keys: String,
    /// The text next to the key.
    pub label: String,
    /// Whether the key is currently enabled.
    pub availability: KeyAvailability,
}

/// The state of a key in the key bar.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum KeyAvailability {
    /// The key is enabled.
    Available,
    /// The key is disabled and dimmed. Pressing it shows the reason.
    Unavailable,
    /// The key is dimmed, and is dropped first when the key bar runs out of space.
    Irrelevant,
}

impl KeyHint {
    /// Creates a hint with the default label from the binding table.
    ///
    /// # Panics
    ///
    /// Panics if no key is bound to `command`, which is a bug.
    pub fn new(command: impl Into<AppCommand>) -> Self {
        let command = command.into();
        let binding = command.binding().expect("hints are for commands that have a key");
        Self {
            command,
            key: binding.key,
            keys: binding.key_text(),
            label: binding.label.to_owned(),
            availability: KeyAvailability::Available,
        }
    }

    /// Creates a hint with a screen-specific label.
    pub fn labeled(command: impl Into<AppCommand>, label: impl Into<String>) -> Self {
        Self { label: label.into(), ..Self::new(command) }
    }

    /// Creates a hint for a menu's own shortcut. `key` runs `command` only in that menu, so the
    /// pair is not in the binding table.
    pub(crate) fn shortcut(key: Key, label: &str, command: AppCommand) -> Self {
        Self {
            command,
            key,
            keys: key.to_string(),
            label: label.to_owned(),
            availability: KeyAvailability::Available,
        }
    }

    /// Returns the hint for the digits 1 to `count`.
    pub(crate) fn for_digit_range(count: usize, label: &str) -> Self {
        Self::labeled(Move::Digit(1), label).with_keys(&format!("1-{count}"))
    }

    pub(crate) fn with_keys(self, keys: &str) -> Self {
        Self { keys: keys.to_owned(), ..self }
    }

    pub(crate) fn available_if(self, condition: bool) -> Self {
        self.set_availability_unless(condition, KeyAvailability::Unavailable)
    }

    pub(crate) fn relevant_if(self, condition: bool) -> Self {
        self.set_availability_unless(condition, KeyAvailability::Irrelevant)
    }

    fn set_availability_unless(mut self, condition: bool, otherwise: KeyAvailability) -> Self {
        if !condition {
            self.availability = otherwise;
        }
        self
    }

    /// Returns the key that a click on the hint sends. Returns `None` for the hints `1-9` and `↑↓`,
    /// because each of them represents several keys.
    pub fn key_sent_on_click(&self) -> Option<Key> {
        let is_range = matches!(self.command, AppCommand::Move(Move::Digit(_) | Move::Up));
        (!is_range).then_some(self.key)
    }
}

/// The kind of input device.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum InputDevice {
    /// A keyboard, or a screen on which the key bar can be clicked.
    #[default]
    Keyboard,
    /// A phone, which has a button for each [`KeyHint`] and shows no keys.
    Touch,
}

/// Replaces each `<kbd>…</kbd>` in `text` with what `name` returns for that key.
pub(crate) fn replace_keys(mut text: &str, name: impl Fn(Key) -> String) -> String {
    let mut replaced = String::new();
    while let Some((before, rest)) = text.split_once("<kbd>")
        && let Some((key, after)) = rest.split_once("</kbd>")
        && let Ok(key) = key.parse()
    {
        replaced += before;
        replaced += &name(key);
        text = after;
    }
    replaced + text
}
