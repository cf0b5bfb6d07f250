//! Turns each key press, click and paste into an [`AppCommand`], and lets time pass.

use std::time::Duration;

use super::App;
use crate::tui::app::animation::StepAndFrame;
use crate::tui::app::effect::{Effect, FollowUp, UpdateResult};
use crate::tui::app::handlers::open;
use crate::tui::app::input::{
    AppCommand, ClickTarget, InputError, Key, Menu, Move, TypoGuard, check_key_scope,
    explain_unbound_key,
};
use crate::tui::app::notice::Notice;
use crate::tui::app::overlay::{Overlay, SearchResult};
use crate::tui::app::panel::PanelSize;
use crate::tui::app::session::Session;

impl App {
    /// Handles a key press.
    #[must_use]
    pub fn handle_key(&mut self, key: Key) -> Vec<Effect> {
        match key {
            Key::Ctrl('c') => {
                return self.save_then_emit(self.workspace.save_status().quit_effect());
            }
            Key::Ctrl('z') => return self.save_then_emit(Effect::Suspend),
            Key::Ctrl('l') => return vec![Effect::RepaintAll],
            _ => {}
        }
        let is_typing_text = self.overlay().and_then(Overlay::text_input).is_some();
        let key = if is_typing_text { key } else { key.to_half_width() };
        let was_blanked = std::mem::take(&mut self.is_screen_blanked);
        let has_servers =
            self.session().is_some_and(|session| session.run().world().cluster().is_colocated);
        let is_ignored = was_blanked || self.typo_guard.swallows(key, has_servers);
        if is_ignored || self.overlay().is_none() && self.notice.scroll(key) {
            return Vec::new();
        }
        // A notice's vote grid is shown in a popup. Esc closes that popup, but leaves the panel
        // behind it open.
        if key == Key::Esc && self.unreachable_votes().is_some() {
            return self.handle_input(|_| Ok(FollowUp::Nothing));
        }
        self.handle_input(|app| match app.command_for_key(key)? {
            Some(command) => app.update(command),
            None => Ok(FollowUp::Nothing),
        })
    }

    /// Returns the app command that `key` is bound to. If an overlay is open, passes the key to the
    /// overlay instead, and returns `None` until the user has chosen a command there.
    fn command_for_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let Some(overlay) = self.overlay() else {
            let has_run = self.session().is_some();
            let command =
                AppCommand::from_key(key).ok_or_else(|| explain_unbound_key(key, has_run))?;
            check_key_scope(&command, has_run, || self.key_hints())?;
            return Ok(Some(command));
        };
        let is_typing_target = matches!((overlay, key), (Overlay::TargetPrompt(_), Key::Char(_)));
        let result = self.overlays.handle_key(key);
        if is_typing_target && !matches!(result, Ok(None)) {
            // The prompt accepts or refuses a target such as `A1` without waiting for Enter. The
            // user may still press Enter out of habit. Ignore that key, because it would take a
            // step.
            self.typo_guard = TypoGuard::AgainstEnter;
        }
        result
    }

    /// Handles a mouse click or a tap.
    #[must_use]
    pub fn handle_click(&mut self, target: &ClickTarget) -> Vec<Effect> {
        if let ClickTarget::Key(key) = target {
            return self.handle_key(*key);
        }
        if *target == ClickTarget::Backdrop || self.unreachable_votes().is_some() {
            return self.handle_key(Key::Esc);
        }
        if self.ignores_click_on(target) {
            return Vec::new();
        }
        self.handle_input(|app| {
            let command = match app.overlay() {
                Some(_) => app.overlays.handle_click(target)?,
                None => app.command_for_click(target)?,
            };
            command.map_or(Ok(FollowUp::Nothing), |command| app.update(command))
        })
    }

    /// Returns `true` if a click on `target` is ignored.
    ///
    /// In a lesson, a click on a node's box is normally ignored. It would open the State tab, whose
    /// invariants could confuse a beginner. The click does work if a prompt is asking for a node,
    /// or if the user has already opened that tab.
    pub fn ignores_click_on(&self, target: &ClickTarget) -> bool {
        let asks_for_node = match self.overlay() {
            Some(Overlay::TargetPrompt(prompt)) => !prompt.nodes().is_empty(),
            Some(_) => false,
            None => self.panel.is_inspecting(),
        };
        let is_in_lesson = self.session().and_then(Session::guide).is_some();
        matches!(target, ClickTarget::Node(_)) && is_in_lesson && !asks_for_node
    }

    /// Returns what a click on `target` means while no overlay is open.
    fn command_for_click(&self, target: &ClickTarget) -> Result<Option<AppCommand>, InputError> {
        Ok(match target {
            // Close the panel instead of delivering the message, so that the lesson doesn't advance
            // while its text is hidden.
            ClickTarget::Message(_) if self.is_text_hidden_by_panel() => Some(AppCommand::Cancel),
            ClickTarget::Message(envelope) => {
                Some(self.workspace.session()?.command_for_click_on(envelope)?)
            }
            ClickTarget::Node(process) => Some(AppCommand::Inspect(*process)),
            ClickTarget::Choice(number) => Some(Move::Digit(*number).into()),
            ClickTarget::Tab(tab) => Some(AppCommand::ShowPanel(*tab)),
            ClickTarget::Key(_)
            | ClickTarget::Backdrop
            | ClickTarget::Row(_)
            | ClickTarget::HelpTab(_) => None,
        })
    }

    /// Handles a turn of the mouse wheel. `arrow` is [`Key::Up`] or [`Key::Down`], depending on the
    /// direction.
    ///
    /// The wheel scrolls a list, a notice or an open panel. People often turn the wheel out of
    /// habit, so unlike the arrow keys, it doesn't select an answer or a message.
    #[must_use]
    pub fn handle_wheel(&mut self, arrow: Key) -> Vec<Effect> {
        let shows_list = match self.overlay() {
            Some(overlay) => overlay.is_list(),
            // The home screen and a lesson's result are lists too.
            None => self.session().is_none_or(|session| {
                session.frame().is_some_and(|frame| frame.shows_student_result())
            }),
        };
        if shows_list {
            return self.handle_key(arrow);
        }
        let has_scrolled_notice = self.notice.scroll(arrow);
        if !has_scrolled_notice && self.panel.size() != PanelSize::Automatic {
            self.panel.scroll_by(if arrow == Key::Up { -1 } else { 1 });
        }
        Vec::new()
    }

    /// Inserts pasted text into the active input field. If no field is active, the text goes into
    /// the command line, or into the FAQ if it begins with `/`.
    #[must_use]
    pub fn paste(&mut self, text: &str) -> Vec<Effect> {
        if self.overlay().and_then(Overlay::text_input).is_some() {
            self.overlays.paste(text);
            return Vec::new();
        }
        if self.work_question.is_open() {
            return Vec::new();
        }
        let menu = if text.starts_with('/') { Menu::Faq } else { Menu::CommandLine };
        self.handle_input(|app| {
            if let Some(Overlay::Options(_) | Overlay::TargetPrompt(_)) = app.overlay() {
                return Err(InputError::OverlayIsOpen);
            }
            if menu == Menu::CommandLine && app.session().is_none() {
                app.update(AppCommand::NewSandbox)?;
            }
            let follow_up = app.update(menu.into())?;
            app.overlays.paste(text.trim_start_matches(['/', ':', ' ']));
            Ok(follow_up)
        })
    }

    /// Records that the user has finished typing a target such as `A1`. Without this call, the next
    /// key might be mistaken for part of that target and ignored.
    pub const fn finish_typing_target(&mut self) {
        self.typo_guard = TypoGuard::Off;
    }

    /// Replaces the contents of the active input field, if there is one.
    pub fn set_input_text(&mut self, text: &str) {
        self.overlays.set_input_text(text);
    }

    /// Advances time by `elapsed`, which drives autoplay, searches and the autosave of long runs.
    #[must_use]
    pub fn tick(&mut self, elapsed: Duration) -> Vec<Effect> {
        self.animator.tick(elapsed);
        let before = self.session().map(StepAndFrame::of);
        let result = if let Some(search_result) = self.overlays.advance_search() {
            self.show_search_result(search_result)
        } else if !self.is_session_covered()
            && let Ok(session) = self.workspace.session_mut()
        {
            session.tick(elapsed).map(|()| FollowUp::Nothing)
        } else {
            Ok(FollowUp::Nothing)
        };
        self.animate_step_from(before);
        self.workspace.tick(elapsed);
        self.finish_update(result)
    }

    pub(super) fn show_search_result(&mut self, result: SearchResult) -> UpdateResult {
        match result {
            SearchResult::Reachability(result) => {
                self.notice = open::reachability_result(&mut self.workspace, result)?;
                Ok(FollowUp::Nothing)
            }
            SearchResult::Counterexample(outcome) => {
                open::found_or_stored_counterexample(&mut self.workspace, outcome)
            }
        }
    }

    /// Clears what the previous input left on screen, runs `handler`, and then animates and saves.
    pub(super) fn handle_input(
        &mut self,
        handler: impl FnOnce(&mut Self) -> UpdateResult,
    ) -> Vec<Effect> {
        self.notice = Notice::default();
        self.typo_guard = TypoGuard::Off;
        self.is_screen_blanked = false;
        self.animator.stop();
        let before = self.session().map(StepAndFrame::of);
        let finding_before = self.finding_if_at_start();

        let result = handler(self);

        // If the model checker found this run, show its finding again on returning to the start.
        if let Some(finding) = self.finding_if_at_start()
            && Some(&finding) != finding_before.as_ref()
        {
            self.notify(finding);
        }

        if let Err(error) = &result {
            self.typo_guard = self.typo_guard.after_error(error);
        }
        self.workspace.save_status_mut().forget_warning();
        self.animate_step_from(before);
        self.workspace.save_unless_run_is_long();
        self.finish_update(result)
    }

    /// Shows the notice or the error in `result`. Returns the pending saves, followed by the effect
    /// in `result`, if any.
    fn finish_update(&mut self, result: UpdateResult) -> Vec<Effect> {
        let mut effects = self.workspace.take_effects();
        match result {
            Ok(FollowUp::Nothing) => {}
            Ok(FollowUp::Notice(text)) => self.notify(text),
            Ok(FollowUp::Effect(effect)) => effects.push(effect),
            Err(error) => self.notice = Notice::rejection(self.with_key_names(&error.to_string())),
        }
        effects
    }

    fn save_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.workspace.save_if_changed();
        self.finish_update(Ok(FollowUp::Effect(effect)))
    }

    fn animate_step_from(&mut self, before: Option<StepAndFrame>) {
        if let (Some(before), Ok(session)) = (before, self.workspace.session())
            && !self.settings.no_animation
        {
            self.animator.start_if_stepped(before, session);
        }
    }
}
