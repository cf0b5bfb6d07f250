//! The command line, which accepts any action in the action language.

use crate::app::injection::{Injection, NodeOperation};
use crate::app::key::Key;
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::sim::World;
use crate::syntax::parse_actions;

use super::text_input::TextInput;

/// The command line for entering actions, with input history.
pub struct CommandLine {
    input: TextInput,
    /// The default text, which Enter submits if the input is empty.
    suggested_input: Option<String>,
    world: World,
    /// Previously entered lines, oldest first.
    history: Vec<String>,
    /// Index of the recalled line in `history`, or `history.len()` when editing a new line.
    history_index: usize,
}

impl CommandLine {
    pub(in crate::app) fn new(
        world: &World,
        history: &[String],
        suggestion: Option<String>,
    ) -> Self {
        Self {
            input: TextInput::default(),
            suggested_input: suggestion,
            world: world.clone(),
            history: history.to_vec(),
            history_index: history.len(),
        }
    }

    /// Returns the input field.
    pub const fn input(&self) -> &TextInput {
        &self.input
    }

    /// Returns the default text, which Enter submits if the input is empty.
    pub fn default_input(&self) -> Option<&str> {
        self.suggested_input.as_deref()
    }

    pub(super) const fn usage_hint(&self) -> &'static str {
        match self.suggested_input {
            Some(_) => {
                "Submit a command: put KEY VALUE, get KEY or append KEY VALUE. Type your own, or press Enter to take the suggestion."
            }
            None => {
                "Type actions, separated by semicolons: put k1 v1; crash A2; elect L1; deliver all. To keep the run: save run.ron"
            }
        }
    }

    pub(super) fn handle_key(&mut self, key: Key) -> UpdateResult {
        match key {
            Key::Enter => return self.parse_submitted_line().map(Some),
            Key::Up => self.recall_history_entry(self.history_index.saturating_sub(1)),
            Key::Down => self.recall_history_entry(self.history_index + 1),
            _ if self.input.handle_key(key) => {}
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn edit_input(&mut self, edit: impl FnOnce(&mut TextInput)) {
        edit(&mut self.input);
    }

    fn recall_history_entry(&mut self, index: usize) {
        self.history_index = index.min(self.history.len());
        let line = self.history.get(index).map_or("", String::as_str);
        self.input.set_text(line);
    }

    fn parse_submitted_line(&self) -> Result<AppEvent, InputError> {
        let line = match (self.input.text().trim(), &self.suggested_input) {
            ("", Some(suggestion)) => suggestion,
            ("", None) => return Ok(AppEvent::CloseOverlay(CloseReason::Closed)),
            (typed, _) => typed,
        };
        let (verb, argument) = line.split_once(' ').unwrap_or((line, ""));
        let argument = argument.trim().to_owned();
        match verb.to_lowercase().as_str() {
            "save" | "name" if argument.is_empty() => Err(InputError::ExpectedName),
            "save" => Ok(AppEvent::SaveRunAs(argument)),
            "name" => Ok(ScreenEvent::RenameRun(argument).into()),
            "preempt" => {
                let leader = argument.to_uppercase().parse();
                let leader = leader.map_err(|_| InputError::ExpectedLeader)?;
                Ok(ScreenEvent::Inject(Injection::OnNode(NodeOperation::Preempt, leader)).into())
            }
            _ => {
                let actions = parse_actions(line, &self.world)?;
                Ok(ScreenEvent::Inject(Injection::Actions(actions)).into())
            }
        }
    }
}
