//! Menus and prompts. At most one is open at a time. It captures all key input, and Esc closes it.

mod command_line;
mod fault_menu;
mod filter;
mod help;
mod options;
mod picker;
mod prompt;
mod search;
mod search_summary;
mod text_input;

use std::sync::Arc;

use crate::checker::Goal;
use crate::protocol::ProcessId;
use crate::syntax::Lesson;
use crate::timeline::NodeId;

use super::injection::Injection;
use super::key::Key;
use super::keymap::{Intent, KeyHint};
use super::library::SavedRun;

pub use command_line::CommandLine;
pub use fault_menu::FaultMenu;
pub(super) use fault_menu::why_unavailable;
pub use help::HelpPage;
pub use options::OptionsMenu;
pub(super) use options::{Options, Preferences};
pub use picker::{FilterOutcome, Picker, PickerEntry};
pub use prompt::TargetPrompt;
pub use search::Search;
pub(super) use search::{STEPS_PER_SLICE, suggested_goals};
pub use text_input::TextInput;

/// A menu or prompt on top of a screen.
pub enum Overlay {
    /// The help.
    Help(HelpPage),
    /// A page of Markdown.
    Text {
        /// The heading.
        title: String,
        /// The text, which fits on one screen.
        markdown: String,
    },
    /// The fault menu.
    FaultMenu(FaultMenu),
    /// A prompt for the target of an operation.
    Prompt(TargetPrompt),
    /// A list to pick from.
    Picker(Picker),
    /// The command line for entering actions.
    CommandLine(CommandLine),
    /// The options menu.
    Options(Box<OptionsMenu>),
    /// A "Can it happen that…?" search.
    Search(Box<Search>),
}

/// The result of a key press in an overlay.
pub(super) enum Response {
    /// The overlay stays open.
    Stay,
    /// The input was rejected. The overlay stays open and shows the reason.
    Reject(String),
    /// The overlay closes without a result.
    Close,
    /// The overlay closes because the clicker's back button was pressed.
    Retreat,
    /// The overlay closes with a result.
    Select(Selection),
}

/// The result of an overlay.
#[derive(Clone)]
pub(super) enum Selection {
    /// Handle this intent as if its key had been pressed.
    Intent(Intent),
    /// Apply this injection to the run.
    Inject(Injection),
    /// Show a node in the State tab.
    Inspect(ProcessId),
    /// Go to a step of the current branch.
    Step(u32),
    /// Go to a state on any branch.
    Node(NodeId),
    /// Go to the lesson frame with this 0-based index.
    Frame(usize),
    /// Resume a lesson where the user left off.
    Lesson(Arc<Lesson>),
    /// Open a lesson at its first page.
    FirstPage(Arc<Lesson>),
    /// Open exam practice.
    Exam,
    /// List the pseudocode.
    Pseudocode,
    /// Open a single lesson page (1-based) as an FAQ answer.
    Answer(Arc<Lesson>, usize),
    /// Resume a saved run.
    SavedRun(SavedRun),
    /// Search for a run that reaches the goal. The string describes the goal.
    Search(String, Goal),
    /// Apply new options.
    Options(Box<Options>),
    /// Write the run to this file.
    SaveAs(String),
    /// Give the run this title.
    Rename(String),
    /// Show this notice.
    Notice(String),
}

impl Overlay {
    /// Returns the overlay's input field, if it has one.
    pub fn input(&self) -> Option<&TextInput> {
        match self {
            Self::Picker(picker) => picker.input(),
            Self::CommandLine(line) => Some(line.input()),
            _ => None,
        }
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Response {
        let response = match self {
            _ if key == Key::Esc => Some(Response::Close),
            Self::Help(page) => page.handle_key(key),
            Self::FaultMenu(menu) => menu.handle_key(key),
            Self::Prompt(prompt) => prompt.handle_key(key),
            Self::Picker(picker) => picker.handle_key(key),
            Self::CommandLine(line) => line.handle_key(key),
            Self::Options(menu) => menu.handle_key(key),
            Self::Text { .. } | Self::Search(_) => {
                matches!(key, Key::SPACE | Key::Enter).then_some(Response::Close)
            }
        };
        // A presenter with only a clicker must be able to get out of anything.
        response.unwrap_or_else(|| match key {
            Key::PageDown => Response::Close,
            Key::PageUp => Response::Retreat,
            _ => Response::Reject("Press Esc to close this first.".to_owned()),
        })
    }

    pub(super) fn click_row(&mut self, row: usize) -> Response {
        match self {
            Self::Picker(picker) => picker.pick(row),
            Self::Options(menu) => menu.click_row(row),
            _ => Response::Stay,
        }
    }

    /// Applies `edit` to the line that is being typed, if there is one.
    pub(super) fn edit_input(&mut self, edit: impl FnOnce(&mut TextInput)) {
        match self {
            Self::Picker(picker) => picker.edit_input(edit),
            Self::CommandLine(line) => line.edit_input(edit),
            _ => {}
        }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let select = KeyHint::new(Intent::Up);
        let confirm = |label| KeyHint::labeled(Intent::Confirm, label);
        let (mut hints, close) = match self {
            Self::Help(_) => (
                vec![KeyHint::labeled(Intent::NextPanel, "next page")],
                "close",
            ),
            Self::Text { .. } | Self::Search(_) => (Vec::new(), "close"),
            Self::FaultMenu(_) | Self::Picker(_) => (vec![select, confirm("open")], "close"),
            Self::Prompt(prompt) => (prompt.key_hints(), "cancel"),
            Self::CommandLine(_) => (
                vec![confirm("run"), KeyHint::labeled(Intent::Up, "history")],
                "cancel",
            ),
            Self::Options(_) => {
                let change = KeyHint {
                    keys: "←→".to_owned(),
                    ..KeyHint::labeled(Intent::Forward, "change")
                };
                (vec![select, change, confirm("apply")], "cancel")
            }
        };
        hints.push(KeyHint::labeled(Intent::Cancel, close));
        hints
    }

    /// Returns the explanatory text that replaces the narration while the overlay is open.
    pub(super) fn explanation(&self) -> Vec<String> {
        match self {
            Self::Help(_) | Self::Text { .. } | Self::Picker(_) => Vec::new(),
            Self::FaultMenu(menu) => menu.explanation(),
            Self::Prompt(prompt) => prompt.explanation(),
            Self::CommandLine(line) => vec![line.explanation().to_owned()],
            Self::Options(menu) => menu.explanation(),
            Self::Search(search) => search.explanation(),
        }
    }
}
