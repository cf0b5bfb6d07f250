//! The key binding table, shared by key handling, the key bar, the fault menu and the help.

use super::injection::{MessageOperation, NodeOperation};
use super::key::Key;

/// The meaning of a key. Bindings are global, but a screen may not support them all.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Intent {
    /// Take the next step, or show the next frame.
    Step,
    /// Like `Step`, but never wait for a choice, so that a presenter needs only a clicker.
    Advance,
    /// Go back one step, or decrease the selected value.
    Back,
    /// Undo `Advance`.
    Retreat,
    /// Redo one recorded step, or increase the selected value.
    Forward,
    /// Deliver the message, or pick the item, that has this digit (1 to 9).
    Digit(u8),
    /// Select the previous item.
    Up,
    /// Select the next item.
    Down,
    /// Go to the first step or page.
    First,
    /// Go to the last step or page.
    Last,
    /// Open the list of steps, branches or pages.
    Jump,
    /// Return to the start, keeping the recorded steps.
    Reset,
    /// Toggle autoplay.
    Autoplay,
    /// Double the autoplay speed.
    Faster,
    /// Halve the autoplay speed.
    Slower,
    /// Toggle timed mode.
    Timed,
    /// Switch to the next back-off policy.
    BackOff,
    /// Open the fault menu.
    FaultMenu,
    /// Prompt for a node to apply the operation to.
    OnNode(NodeOperation),
    /// Prompt for a message to apply the operation to.
    OnMessage(MessageOperation),
    /// Prompt for the nodes on one side of a partition.
    Partition,
    /// Restore all links.
    Heal,
    /// Open the list of injectable bugs.
    BugMenu,
    /// Replay the first faulty step with all bugs disabled.
    ReplayWithoutBug,
    /// Prompt for a client command to submit.
    Submit,
    /// Show the next hint of a task.
    Hint,
    /// Show the next panel.
    NextPanel,
    /// Show the previous panel.
    PreviousPanel,
    /// Maximize or restore the panel.
    Maximize,
    /// Blank the screen until the next key.
    Blank,
    /// Open the options.
    Options,
    /// Open the command line.
    CommandLine,
    /// Open the FAQ.
    Faq,
    /// Open the help.
    Help,
    /// Confirm the selection.
    Confirm,
    /// Cancel a prompt or close a menu or panel. It never leaves a screen.
    Cancel,
    /// Leave the screen. It never closes a menu.
    Quit,
}

/// The heading under which the help and the fault menu list a binding.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display)]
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
    /// Commands and deliberate bugs.
    Protocol,
    /// Panels.
    View,
    /// Everything else.
    General,
}

impl KeyGroup {
    /// The groups of the fault menu, in order.
    pub const FAULTS: [Self; 5] = [
        Self::Nodes,
        Self::Leaders,
        Self::Messages,
        Self::Network,
        Self::Protocol,
    ];
}

/// A row of the binding table.
#[derive(Debug)]
pub struct KeyBinding {
    /// The key.
    pub key: Key,
    /// The intent that the key is bound to.
    pub intent: Intent,
    /// Its heading in the help.
    pub group: KeyGroup,
    /// The short label shown in the key bar.
    pub label: &'static str,
    /// The description in the help and the fault menu. If empty, the help omits the key.
    pub help: &'static str,
}

/// Every key binding.
#[rustfmt::skip]
pub const BINDINGS: &[KeyBinding] = {
    use Intent::{OnMessage, OnNode};
    use Key::Char;
    use KeyGroup::{General, Leaders, Messages, Network, Nodes, Play, Protocol, Step, View};
    const fn bind(key: Key, intent: Intent, group: KeyGroup, label: &'static str, help: &'static str) -> KeyBinding {
        KeyBinding { key, intent, group, label, help }
    }
    &[
        bind(Key::SPACE,    Intent::Step,                           Step,     "step",      "next step"),
        bind(Char('1'),     Intent::Digit(1),                       Step,     "deliver",   "deliver a message"),
        bind(Key::Up,       Intent::Up,                             Step,     "select",    "select a message"),
        bind(Key::Down,     Intent::Down,                           Step,     "select",    ""),
        bind(Key::Left,     Intent::Back,                           Step,     "back",      "back one step"),
        bind(Key::Right,    Intent::Forward,                        Step,     "forward",   "forward again"),
        bind(Key::PageDown, Intent::Advance,                        Step,     "next",      "next (clicker)"),
        bind(Key::PageUp,   Intent::Retreat,                        Step,     "back",      "back (clicker)"),
        bind(Key::Home,     Intent::First,                          Step,     "first",     "first step"),
        bind(Key::End,      Intent::Last,                           Step,     "last",      "last step"),
        bind(Char('j'),     Intent::Jump,                           Step,     "jump",      "jump to a step"),
        bind(Char('z'),     Intent::Reset,                          Step,     "reset",     "reset the run"),
        bind(Char('H'),     Intent::Hint,                           Step,     "hint",      "hint for a task"),
        bind(Char('g'),     Intent::Autoplay,                       Play,     "autoplay",  "autoplay, pause"),
        bind(Char('+'),     Intent::Faster,                         Play,     "faster",    "faster"),
        bind(Char('='),     Intent::Faster,                         Play,     "faster",    ""),
        bind(Char('-'),     Intent::Slower,                         Play,     "slower",    "slower"),
        bind(Char('t'),     Intent::Timed,                          Play,     "timed",     "timed mode"),
        bind(Char('k'),     Intent::BackOff,                        Play,     "back-off",  "back-off policy"),
        bind(Char('c'),     OnNode(NodeOperation::Crash),           Nodes,    "crash",     "crash a node"),
        bind(Char('r'),     OnNode(NodeOperation::Restart),         Nodes,    "restart",   "restart a node"),
        bind(Char('w'),     OnNode(NodeOperation::WipeDisk),        Nodes,    "wipe disk", "wipe a disk"),
        bind(Char('l'),     OnNode(NodeOperation::Slow),            Nodes,    "slow",      "slow down a node"),
        bind(Char('y'),     OnNode(NodeOperation::Resend),          Nodes,    "resend",    "resend requests"),
        bind(Char('p'),     OnNode(NodeOperation::Preempt),         Leaders,  "preempt",   "preempt a leader"),
        bind(Char('e'),     OnNode(NodeOperation::Elect),           Leaders,  "elect",     "start an election"),
        bind(Char('d'),     OnMessage(MessageOperation::Drop),      Messages, "drop",      "drop a message"),
        bind(Char('u'),     OnMessage(MessageOperation::Duplicate), Messages, "duplicate", "duplicate a message"),
        bind(Char('x'),     OnMessage(MessageOperation::CutLink),   Messages, "cut link",  "cut its link"),
        bind(Char('X'),     OnMessage(MessageOperation::CutOneWay), Messages, "one way",   "cut it one way"),
        bind(Char('n'),     Intent::Partition,                      Network,  "partition", "partition the network"),
        bind(Char('h'),     Intent::Heal,                           Network,  "heal",      "heal all links"),
        bind(Char('s'),     Intent::Submit,                         Protocol, "submit",    "submit a command"),
        bind(Char('!'),     Intent::BugMenu,                        Protocol, "bug",       "toggle a bug"),
        bind(Char('F'),     Intent::ReplayWithoutBug,               Protocol, "fix",       "replay without bugs"),
        bind(Key::Tab,      Intent::NextPanel,                      View,     "panels",    "next panel"),
        bind(Key::BackTab,  Intent::PreviousPanel,                  View,     "panels",    ""),
        bind(Char('m'),     Intent::Maximize,                       View,     "maximize",  "maximize panel"),
        bind(Char('i'),     OnNode(NodeOperation::Inspect),         View,     "inspect",   "inspect a node"),
        bind(Char('b'),     Intent::Blank,                          View,     "blank",     "blank the screen"),
        bind(Char('.'),     Intent::Blank,                          View,     "blank",     ""),
        bind(Char('f'),     Intent::FaultMenu,                      General,  "faults",    "fault menu"),
        bind(Char('o'),     Intent::Options,                        General,  "options",   "options"),
        bind(Char(':'),     Intent::CommandLine,                    General,  "type",      "command line"),
        bind(Char('/'),     Intent::Faq,                            General,  "FAQ",       "ask a question"),
        bind(Char('?'),     Intent::Help,                           General,  "help",      "this help"),
        bind(Key::Enter,    Intent::Confirm,                        General,  "confirm",   "confirm"),
        bind(Key::Esc,      Intent::Cancel,                         General,  "close",     "cancel, close"),
        bind(Char('q'),     Intent::Quit,                           General,  "quit",      "leave the screen"),
    ]
};

impl Intent {
    /// Returns the intent that `key` is bound to, or `None` if it is unbound.
    pub fn from_key(key: Key) -> Option<Self> {
        if let Key::Char(digit @ '1'..='9') = key {
            return Some(Self::Digit(digit as u8 - b'0'));
        }
        let binding = BINDINGS.iter().find(|binding| binding.key == key)?;
        Some(binding.intent)
    }

    /// Returns the first row of the table for this intent. All digits share one row.
    ///
    /// # Panics
    ///
    /// Panics if the table lacks the intent, which is a bug.
    pub fn binding(self) -> &'static KeyBinding {
        let listed = match self {
            Self::Digit(_) => Self::Digit(1),
            other => other,
        };
        let binding = BINDINGS.iter().find(|binding| binding.intent == listed);
        binding.expect("every intent has a binding")
    }
}

impl KeyBinding {
    /// Returns the display text for the key. The digits share one entry, as do the two arrows.
    pub fn key_text(&self) -> String {
        match self.intent {
            Intent::Digit(_) => "1-9".to_owned(),
            Intent::Up => "↑↓".to_owned(),
            _ => self.key.to_string(),
        }
    }
}

/// An entry of the key bar.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct KeyHint {
    /// The intent that the key is bound to.
    pub intent: Intent,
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
    pub fn new(intent: Intent) -> Self {
        Self::labeled(intent, intent.binding().label)
    }

    /// Creates a hint with a screen-specific label.
    pub fn labeled(intent: Intent, label: impl Into<String>) -> Self {
        Self {
            intent,
            keys: intent.binding().key_text(),
            label: label.into(),
            availability: KeyAvailability::Available,
        }
    }

    /// Returns the hint for the digits 1 to `count`.
    pub(super) fn for_digit_range(count: usize, label: &str) -> Self {
        Self {
            keys: format!("1-{count}"),
            ..Self::labeled(Intent::Digit(1), label)
        }
    }

    pub(super) fn available_if(self, condition: bool) -> Self {
        self.set_availability_unless(condition, KeyAvailability::Unavailable)
    }

    pub(super) fn relevant_if(self, condition: bool) -> Self {
        self.set_availability_unless(condition, KeyAvailability::Irrelevant)
    }

    fn set_availability_unless(mut self, condition: bool, otherwise: KeyAvailability) -> Self {
        if !condition {
            self.availability = otherwise;
        }
        self
    }

    /// Returns the key that a click on the hint sends, or `None` if the hint covers several keys.
    pub fn key_sent_on_click(&self) -> Option<Key> {
        match self.intent {
            Intent::Digit(_) | Intent::Up => None,
            intent => Some(intent.binding().key),
        }
    }
}
