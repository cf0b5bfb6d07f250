//! The intents that change a run, and mean the same on every screen that accepts injections.

use crate::app::injection::Injection;
use crate::app::keymap::Intent;
use crate::app::overlay::{
    CommandLine, FaultMenu, OptionsMenu, Overlay, TargetPrompt, check_intent_available,
};
use crate::app::pickers::bug_picker;
use crate::app::screen::DemoScreen;
use crate::app::{AppEvent, InputError, ScreenEvent};
use crate::sim::{Action, next_client_request};

use super::App;

impl App {
    /// Returns the event that `intent` stands for, which usually opens a prompt or a menu, or
    /// `None` if the intent is for the screen to handle.
    pub(super) fn resolve_run_intent(
        &self,
        intent: Intent,
    ) -> Result<Option<AppEvent>, InputError> {
        let screen = self.top_screen();
        if !screen.has_interactive_run() {
            return Ok(None);
        }
        // Built on demand, because stepping doesn't need it.
        let checked_model = || {
            let model = self.view_model().ok_or(InputError::Unsupported(intent))?;
            check_intent_available(intent, &model).map(|()| model)
        };
        let history = &self.command_history;
        let overlay = match intent {
            Intent::OnNode(operation) => {
                TargetPrompt::for_node_operation(operation, &checked_model()?).into()
            }
            Intent::OnMessage(operation) => {
                TargetPrompt::for_message_operation(operation, &checked_model()?).into()
            }
            Intent::Partition => TargetPrompt::for_partition(&checked_model()?).into(),
            Intent::FaultMenu => Overlay::FaultMenu(FaultMenu::new(&checked_model()?)),
            Intent::BugMenu if screen.forbids_bug_injection() => {
                return Err(InputError::RulesAreFixed);
            }
            Intent::BugMenu => {
                Overlay::Picker(bug_picker(&checked_model()?.world().context().options))
            }
            Intent::CommandLine => CommandLine::new(checked_model()?.world(), history, None).into(),
            Intent::Submit => {
                let world = checked_model()?.world();
                let request = next_client_request(world).ok_or(InputError::NoClientIsUp)?;
                CommandLine::new(world, history, Some(request.op.to_string())).into()
            }
            Intent::Options => {
                let Some(play) = screen.free_play() else {
                    return Ok(None);
                };
                let options = play.current_options(self.preferences);
                Overlay::Options(Box::new(OptionsMenu::new(options)))
            }
            Intent::Heal => {
                checked_model()?;
                let heal = Injection::Actions(vec![Action::Heal]);
                return Ok(Some(ScreenEvent::Inject(heal).into()));
            }
            Intent::ReplayWithoutBug => {
                let model = checked_model()?;
                let demo = DemoScreen::new_bug_free_replay(model.run, model.view)?;
                return Ok(Some(AppEvent::OpenScreen(demo.into())));
            }
            _ => return Ok(None),
        };
        Ok(Some(AppEvent::OpenOverlay(overlay)))
    }
}
