//! The fault menu: the bindings that change a run, with an explanation of each.

use crate::tui::app::availability::{check_available, check_task_allows};
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::{
    AppCommand, BINDINGS, InputError, Key, KeyBinding, KeyGroup, KeyScope, Menu, Move,
};
use crate::tui::app::workspace::Workspace;
use crate::tui::scene::SceneInput;

/// The fault menu. It lists every binding in [`KeyGroup::FAULTS`], including disabled ones.
/// In a task, it lists only the moves that can be made.
pub struct FaultMenu {
    rows: Vec<(&'static KeyBinding, Option<String>)>,
    selected: usize,
    /// A sentence that says which moves the open task allows, or `None` outside a task.
    rule_of_task: Option<String>,
}

impl FaultMenu {
    pub(crate) fn new(workspace: &Workspace, input: &SceneInput<'_>) -> Self {
        let task = input.open_task();
        let rows = fault_bindings().filter_map(|binding| {
            let why_disabled = check_available(workspace, &binding.command)
                .and_then(|()| check_task_allows(&binding.command, input))
                .err();
            let is_listed = task.is_none() || why_disabled.is_none();
            is_listed.then(|| (binding, why_disabled.map(|error| error.to_string())))
        });
        let rule_of_task =
            task.map(|task| InputError::from(task.refusal_of_other_moves()).to_string());
        Self { rows: rows.collect(), selected: 0, rule_of_task }
    }

    /// Returns the listed bindings. A disabled binding comes with the reason why it is disabled.
    pub fn rows(&self) -> &[(&'static KeyBinding, Option<String>)] {
        &self.rows
    }

    /// Returns the index of the selected row.
    pub const fn selected(&self) -> usize {
        self.selected
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let len = self.rows.len();
        match AppCommand::from_key(key) {
            Some(AppCommand::Move(Move::Up)) if len > 0 => {
                self.selected = CycleDirection::Previous.neighbor_index(self.selected, len);
            }
            Some(AppCommand::Move(Move::Down)) if len > 0 => {
                self.selected = CycleDirection::Next.neighbor_index(self.selected, len);
            }
            Some(AppCommand::Move(Move::Confirm | Move::Step)) if len > 0 => {
                let (binding, _) = self.rows[self.selected];
                return Ok(Some(binding.command.clone()));
            }
            Some(command) if fault_bindings().any(|binding| binding.command == command) => {
                return Ok(Some(command));
            }
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn explain_selected_row(&self) -> Vec<String> {
        let Some((binding, why_disabled)) = self.rows.get(self.selected) else {
            return Vec::from_iter(self.rule_of_task.clone());
        };
        let advice = why_disabled.as_deref().or(self.rule_of_task.as_deref()).unwrap_or(
            match binding.scope {
                KeyScope::Screen => "Type its key, which also works without this menu.",
                KeyScope::FaultMenu => "Type its key, then the target.",
            },
        );
        vec![explanation_of(&binding.command).to_owned(), advice.to_owned()]
    }
}

fn fault_bindings() -> impl Iterator<Item = &'static KeyBinding> {
    BINDINGS.iter().filter(|binding| KeyGroup::FAULTS.contains(&binding.group))
}

const fn explanation_of(command: &AppCommand) -> &'static str {
    match command {
        AppCommand::Open(Menu::Target(targeted_command)) => targeted_command.explanation,
        AppCommand::Heal => "Restores all links, and makes slow nodes fast again.",
        AppCommand::Open(Menu::Submit) => "A client sends a command to every replica.",
        AppCommand::ToggleDuel => {
            "Preempted leaders retry at once, so they keep preempting each other."
        }
        AppCommand::StartRivalCommands => {
            "Two leaders want different commands in a new slot, and one takes over."
        }
        AppCommand::Open(Menu::Bugs) => {
            "Turns off one rule of Paxos, so that you can see what it is for."
        }
        AppCommand::ReplayWithoutBug => "Replays the first faulty step without the bug.",
        // The menu doesn't list these commands.
        #[rustfmt::skip]
        AppCommand::Open(
            Menu::Help | Menu::Faq | Menu::Jump | Menu::Lessons | Menu::SavedRuns | Menu::Faults
            | Menu::Options | Menu::Pseudocode | Menu::CommandLine | Menu::Reach | Menu::Caption
            | Menu::Save,
        )
        | AppCommand::Move(_) | AppCommand::GoToStep(_) | AppCommand::GoToRunTreeNode(_)
        | AppCommand::GoToPage(_) | AppCommand::Apply(_) | AppCommand::Preempt(_)
        | AppCommand::Isolate(_) | AppCommand::Deliver(_) | AppCommand::ShowDigits
        | AppCommand::ApplyOptions(_) | AppCommand::SetCaption(_) | AppCommand::SaveAs { .. }
        | AppCommand::ChangeFileName(_) | AppCommand::NewRun | AppCommand::Autoplay
        | AppCommand::Faster | AppCommand::Slower | AppCommand::Timed | AppCommand::OpenHelp(_)
        | AppCommand::NewSandbox | AppCommand::OpenLessonAtStart(_) | AppCommand::OpenLesson(_)
        | AppCommand::NextLesson(_) | AppCommand::AskToRemoveLesson(_) | AppCommand::RemoveLesson(_)
        | AppCommand::AskToEraseLessonWork | AppCommand::EraseLessonWork
        | AppCommand::ClaimLessonWork | AppCommand::OpenFaqEntry(..) | AppCommand::OpenSavedRun(_)
        | AppCommand::ReturnToSavedRuns | AppCommand::AskToDeleteRun(_)
        | AppCommand::DeleteSavedRun(_) | AppCommand::AskReachQuestion(_) | AppCommand::Search(_)
        | AppCommand::Counterexample | AppCommand::NextPanel | AppCommand::PreviousPanel
        | AppCommand::ShowPanel(_) | AppCommand::Inspect(_) | AppCommand::Maximize
        | AppCommand::Notify(_) | AppCommand::BlankScreen | AppCommand::Cancel
        | AppCommand::Quit => "",
    }
}
