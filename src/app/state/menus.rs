//! Opening menus and prompts, and deciding whether a command is available.

use crate::app::InputError;
use crate::app::command::{Command, DescribedGoal, Menu};
use crate::app::faq::faq_picker;
use crate::app::overlay::{
    CommandLine, FaultMenu, HelpPage, LinePurpose, OptionsMenu, Overlay, ReachabilitySearch,
    TargetPrompt, check_command_available,
};
use crate::app::pickers::{bug_picker, pseudocode_line_picker};
use crate::app::session::Session;
use crate::app::view_model::RunViewModel;
use crate::narration::{HideableConcept, SpoilerLevel};
use crate::sim::next_client_request;
use crate::syntax::reach_example;

use super::App;

impl App {
    /// Checks that `command` means something on this screen, and has something to act on.
    pub(super) fn check_available(&self, command: &Command) -> Result<(), InputError> {
        let is_presenting = self
            .sessions
            .iter()
            .any(|session| session.guide().is_some());
        if *command == Command::Blank && !is_presenting {
            return Err(InputError::Unsupported(Command::Blank));
        }
        let works_at_home = matches!(
            command,
            Command::Move(_)
                | Command::Open(Menu::Help | Menu::Faq)
                | Command::OpenLesson(_)
                | Command::OpenAnswer(..)
                | Command::OpenSavedRun(_)
                | Command::Cancel
                | Command::Quit
        );
        if works_at_home {
            return Ok(());
        }
        match self.view_model() {
            Some(model) => check_command_available(command, &model),
            None => Err(InputError::NoRun),
        }
    }

    pub(super) fn overlay_for(&self, menu: Menu) -> Result<Overlay, InputError> {
        let model = || self.view_model().ok_or(InputError::NoRun);
        let session = || self.session().ok_or(InputError::NoRun);
        let line = |purpose| {
            let model = model()?;
            Ok(CommandLine::new(purpose, model.world(), model.view, &self.command_history).into())
        };
        Ok(match menu {
            Menu::Help => Overlay::Help(HelpPage::Keys),
            Menu::Faq => self.faq_overlay(),
            Menu::Jump => Overlay::Picker(session()?.jump_picker(&self.library)),
            Menu::Faults => Overlay::FaultMenu(FaultMenu::new(&model()?)),
            Menu::Bugs => bug_overlay(session()?, &model()?)?,
            Menu::Options if session()?.guide().is_some() => {
                return Err(InputError::Unsupported(menu.into()));
            }
            Menu::Options => {
                let values = session()?.options_menu_values(self.shows_outcome);
                Overlay::Options(Box::new(OptionsMenu::new(values)))
            }
            Menu::Pseudocode => Overlay::Picker(pseudocode_line_picker(session()?.run())),
            Menu::Target(fault) => TargetPrompt::new(fault, &model()?).into(),
            Menu::CommandLine => return line(LinePurpose::Actions),
            Menu::Submit => {
                let request =
                    next_client_request(model()?.world()).ok_or(InputError::NoClientIsUp)?;
                return line(LinePurpose::Submit(request.op.to_string()));
            }
            Menu::Reach => {
                let example = reach_example(model()?.world().cluster());
                return line(LinePurpose::Reach(example));
            }
            Menu::Caption => {
                let caption = session()?.run().caption().unwrap_or_default();
                return line(LinePurpose::Caption(caption.to_owned()));
            }
            Menu::Save => return line(LinePurpose::Save),
        })
    }

    pub(super) fn search_overlay(&self, goal: DescribedGoal) -> Result<Overlay, InputError> {
        let model = self.view_model().ok_or(InputError::NoRun)?;
        if model.spoiler_level() == SpoilerLevel::Nothing {
            return Err(InputError::SearchWouldSpoil);
        }
        let search = ReachabilitySearch::new(goal, model.run.clone(), model.view.clone());
        Ok(Overlay::Search(Box::new(search)))
    }

    fn faq_overlay(&self) -> Overlay {
        let frame = self.session().and_then(Session::frame);
        // Before a vote, the suggestions could give the answer away.
        let frame = frame.filter(|frame| !frame.is_awaiting_answer() && frame.task().is_none());
        let related = frame.map_or(&[][..], |frame| &frame.page_spec().related_questions);
        Overlay::Picker(faq_picker(
            &self.library,
            self.view_model().as_ref(),
            related,
        ))
    }
}

/// Returns the list of bugs, unless it would give away a task that hides its rules.
fn bug_overlay(session: &Session, model: &RunViewModel<'_>) -> Result<Overlay, InputError> {
    let is_task = session.frame().is_some_and(|frame| frame.task().is_some());
    if is_task && !model.view.shows_concept(HideableConcept::Rules) {
        return Err(InputError::RulesAreFixed);
    }
    Ok(Overlay::Picker(bug_picker(
        &model.world().context().options,
    )))
}
