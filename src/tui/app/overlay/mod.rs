//! The [`Overlay`] type, which passes keys and clicks on to the open menu or prompt. Each kind of
//! overlay has a submodule.

mod command_line;
mod fault_menu;
mod help_screen;
mod host;
pub(super) mod lists;
pub(super) mod menus;
mod options;
mod picker;
mod ranking;
mod reachability_search;
mod search;
mod target_prompt;
mod text_input;

use super::help::HelpPage;
use super::input::{AppCommand, ClickTarget, InputDevice, InputError, Key, KeyHint, Menu, Move};
use crate::tui::scene::Scene;
pub use command_line::CommandLine;
pub(super) use command_line::LinePurpose;
pub use fault_menu::FaultMenu;
pub use help_screen::HelpScreen;
pub(super) use host::OverlayHost;
pub use options::OptionsMenu;
pub use picker::{Picker, PickerEntry};
pub use reachability_search::ReachabilitySearch;
pub(super) use reachability_search::{ReachabilityResult, suggested_goals};
pub use search::Search;
pub(super) use search::SearchResult;
pub use target_prompt::TargetPrompt;
pub use text_input::TextInput;

/// An *overlay* is a menu or prompt that opens on top of the current screen, such as the help, the
/// fault menu or the command line.
///
/// At most one overlay is open at a time. It receives the keys that would otherwise go to the
/// screen below, and autoplay waits while it is open. An overlay never changes a run itself. When
/// the user has made a choice, the overlay closes and returns an [`AppCommand`] for the app to run.
///
/// Esc closes an overlay without a choice. So does `q`, unless the overlay has a text field.
pub enum Overlay {
    /// The help.
    Help(HelpScreen),
    /// The fault menu.
    FaultMenu(FaultMenu),
    /// A prompt for the node or message to act on.
    TargetPrompt(Box<TargetPrompt>),
    /// A list to pick from.
    Picker(Box<Picker>),
    /// The command line for entering actions.
    CommandLine(Box<CommandLine>),
    /// The options menu.
    Options(Box<OptionsMenu>),
    /// A search by the model checker.
    Search(Search),
}

impl From<HelpScreen> for Overlay {
    fn from(help: HelpScreen) -> Self {
        Self::Help(help)
    }
}

impl From<Picker> for Overlay {
    fn from(picker: Picker) -> Self {
        Self::Picker(Box::new(picker))
    }
}

impl From<CommandLine> for Overlay {
    fn from(line: CommandLine) -> Self {
        Self::CommandLine(Box::new(line))
    }
}

impl Overlay {
    /// Returns `true` if `?` opens the help from this overlay. In a text field, that key types a
    /// question mark instead.
    fn offers_help(&self) -> bool {
        self.text_input().is_none() && !matches!(self, Self::Help(_))
    }

    /// Returns `true` for a menu with rows to select.
    pub(super) const fn is_list(&self) -> bool {
        matches!(self, Self::FaultMenu(_) | Self::Picker(_) | Self::Options(_))
    }

    /// Returns `true` for a list that [requires a choice](Picker::is_choice_required).
    pub(super) const fn is_choice_required(&self) -> bool {
        matches!(self, Self::Picker(picker) if picker.is_choice_required())
    }

    /// Returns the overlay's input field, if it has one.
    pub fn text_input(&self) -> Option<&TextInput> {
        match self {
            Self::Picker(picker) => picker.filter(),
            Self::CommandLine(line) => Some(line.input()),
            _ => None,
        }
    }

    /// Handles a key press. Returning an app command closes the overlay.
    fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        if self.offers_help() && AppCommand::from_key(key) == Some(Menu::Help.into()) {
            let covered = std::mem::replace(self, HelpScreen::new(HelpPage::Keys).into());
            *self = HelpScreen::covering(covered).into();
            return Ok(None);
        }
        let command = self.command_for_key(key)?;
        if command == Some(AppCommand::Cancel)
            && let Self::Help(help) = self
            && let Some(covered) = help.take_covered()
        {
            *self = covered;
            return Ok(None);
        }
        if command == Some(AppCommand::Cancel) && self.is_choice_required() {
            return Ok(Some(AppCommand::Quit));
        }
        Ok(command)
    }

    fn command_for_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        if self.text_input().is_none() && AppCommand::from_key(key) == Some(AppCommand::Quit) {
            return Ok(Some(AppCommand::Cancel));
        }
        if let (Some(input), Key::Enter) = (self.text_input(), key) {
            input.check_is_complete()?;
        }
        match (self, key) {
            (Self::Picker(picker), Key::PageUp | Key::PageDown) if picker.is_paged() => {
                picker.handle_key(key)
            }
            // Page Up and Page Down also close an overlay, because a presenter's clicker has no
            // other keys.
            (_, Key::PageUp | Key::PageDown | Key::Esc)
            | (Self::Search(_), Key::SPACE | Key::Enter) => Ok(Some(AppCommand::Cancel)),
            (Self::Search(_), _) => Err(InputError::OverlayIsOpen),
            (Self::Help(help), _) => help.handle_key(key),
            (Self::FaultMenu(menu), _) => menu.handle_key(key),
            (Self::TargetPrompt(prompt), _) => prompt.handle_key(key),
            (Self::Picker(picker), _) => picker.handle_key(key),
            (Self::CommandLine(line), _) => line.handle_key(key),
            (Self::Options(menu), _) => menu.handle_key(key),
        }
    }

    fn handle_click(&mut self, target: &ClickTarget) -> Result<Option<AppCommand>, InputError> {
        match (self, target) {
            (Self::TargetPrompt(prompt), ClickTarget::Node(process)) => {
                prompt.pick_node((*process).into())
            }
            (Self::TargetPrompt(prompt), ClickTarget::Message(envelope)) => {
                prompt.pick_message(envelope)
            }
            (Self::Help(help), ClickTarget::HelpTab(page)) => {
                help.open_page(*page);
                Ok(None)
            }
            (Self::Picker(picker), ClickTarget::Row(row)) => Ok(picker.activate_row(*row)),
            (Self::Options(menu), ClickTarget::Row(row)) => {
                menu.select_row(*row);
                Ok(None)
            }
            _ => Ok(None),
        }
    }

    /// Applies `edit` to the line that is being typed, if there is one.
    fn edit_input(&mut self, edit: impl FnOnce(&mut TextInput)) {
        match self {
            Self::Picker(picker) => _ = picker.edit_input(edit),
            Self::CommandLine(line) => line.edit_input(edit),
            _ => {}
        }
    }

    /// Inserts pasted `text` into the line that is being typed, if there is one.
    fn paste(&mut self, text: &str) {
        let after_colon = text.trim_start().strip_prefix(':').unwrap_or_default();
        let starts_action =
            text.starts_with(['\n', '\r']) || after_colon.starts_with(char::is_alphabetic);
        let takes_actions = matches!(self, Self::CommandLine(line) if line.takes_actions());
        self.edit_input(|input| {
            // Separate a pasted action from the text before it, and from the next paste.
            if takes_actions && starts_action && !input.text().is_empty() {
                input.insert("; ");
            }
            input.insert(text);
            if takes_actions && text.ends_with(['\n', '\r']) {
                input.insert("; ");
            }
        });
    }

    pub(super) fn key_hints(&self, device: InputDevice) -> Vec<KeyHint> {
        let select = KeyHint::new(Move::Up);
        let confirm = |label| KeyHint::labeled(Move::Confirm, label);
        let (mut hints, close) = match self {
            Self::Help(_) => (vec![KeyHint::labeled(AppCommand::NextPanel, "next page")], "close"),
            Self::Search(_) => (Vec::new(), "cancel"),
            Self::FaultMenu(menu) if menu.rows().is_empty() => (Vec::new(), "close"),
            Self::FaultMenu(_) => (vec![select, confirm("open")], "close"),
            Self::Picker(picker) => {
                let enter = confirm(picker.confirm_label());
                let mut hints = vec![select, enter.available_if(picker.selected().is_some())];
                hints.extend_from_slice(picker.shortcuts());
                (hints, if picker.is_choice_required() { "home" } else { "close" })
            }
            Self::TargetPrompt(prompt) => (prompt.key_hints(device), "cancel"),
            Self::CommandLine(line) => (line.key_hints(), "cancel"),
            Self::Options(_) => {
                let change = KeyHint::labeled(Move::Forward, "change").with_keys("←→");
                (vec![select, change, confirm("apply")], "cancel")
            }
        };
        hints.extend(self.offers_help().then(|| KeyHint::new(Menu::Help)));
        hints.push(KeyHint::labeled(AppCommand::Cancel, close));
        hints
    }

    /// Returns the overlay's explanatory text. A menu shows this text at its bottom. A prompt shows
    /// it below the cluster, in place of the status lines.
    pub(super) fn explanation_lines(
        &self,
        device: InputDevice,
        is_in_browser: bool,
        scene: Option<&Scene<'_>>,
    ) -> Vec<String> {
        match self {
            Self::Help(_) | Self::Picker(_) => Vec::new(),
            // On a phone, a tap runs a row's command at once, so there is no selected row to
            // explain.
            Self::FaultMenu(menu) if device == InputDevice::Touch && !menu.rows().is_empty() => {
                Vec::new()
            }
            Self::FaultMenu(menu) => menu.explain_selected_row(),
            Self::TargetPrompt(prompt) => {
                let has_shared_label = scene.is_some_and(|scene| scene.picture.has_shared_label());
                prompt.question_and_preview(device, is_in_browser, has_shared_label)
            }
            Self::CommandLine(line) => vec![line.usage_hint().to_owned()],
            Self::Options(menu) => menu.selected_setting_explanation(),
            Self::Search(search) => vec![search.progress_line()],
        }
    }
}
