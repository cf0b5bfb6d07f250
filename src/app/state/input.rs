//! Input handling: routes keys, clicks and pasted text to the overlay, the panel or the screen.

use crate::app::click::ClickTarget;
use crate::app::direction::CycleDirection;
use crate::app::faq::faq_picker;
use crate::app::key::Key;
use crate::app::keymap::Intent;
use crate::app::overlay::{HelpPage, Overlay};
use crate::app::panel::{PanelSize, PanelTab};
use crate::app::{AppEvent, InputError, ScreenEvent, UpdateResult};

use super::{App, Effect};

/// A key that probably belongs to the previous input, and is ignored if it comes next.
#[derive(Clone, Copy)]
pub(super) enum KeyToIgnore {
    /// The rest of a node's name that was typed without an action.
    Digit,
    /// The confirmation of a target that needed none.
    Enter,
}

impl KeyToIgnore {
    const fn matches(self, key: Key) -> bool {
        matches!(
            (self, key),
            (Self::Digit, Key::Char('0'..='9')) | (Self::Enter, Key::Enter)
        )
    }
}

impl App {
    /// Handles a key press.
    #[must_use]
    pub fn handle_key(&mut self, key: Key) -> Vec<Effect> {
        match key {
            Key::Ctrl('c') => self.save_then_emit(Effect::RequestQuit),
            Key::Ctrl('z') => self.save_then_emit(Effect::Suspend),
            Key::Ctrl('l') => vec![Effect::RepaintAll],
            _ if self.consume_ignored_key(key) => Vec::new(),
            _ => self.run_input_handler(|app| app.route_key(key)),
        }
    }

    /// Handles a mouse click or a tap.
    #[must_use]
    pub fn handle_click(&mut self, target: &ClickTarget) -> Vec<Effect> {
        match target {
            ClickTarget::Key(key) => self.handle_key(*key),
            _ => self.run_input_handler(|app| Ok(app.route_click(target))),
        }
    }

    /// Inserts pasted text into the active input field, if there is one.
    pub fn paste(&mut self, text: &str) {
        if let Some(overlay) = &mut self.overlay {
            overlay.edit_input(|input| input.insert(text));
        }
    }

    /// Replaces the contents of the active input field, if there is one.
    pub fn set_input_text(&mut self, text: &str) {
        if let Some(overlay) = &mut self.overlay {
            overlay.edit_input(|input| input.set_text(text));
        }
    }

    /// Runs `handler` for one input, applies its event, and saves what has changed.
    pub(super) fn run_input_handler(
        &mut self,
        handler: impl FnOnce(&mut Self) -> UpdateResult,
    ) -> Vec<Effect> {
        self.notice = None;
        self.trailing_key = None;
        let step_before = self.interactive_step_number();
        let was_timed = self.top_screen().is_in_timed_mode();
        let (_, panel_size) = self.effective_panel_tab_and_size();
        let result = handler(self);
        self.apply_event_chain(result);
        if !was_timed && self.top_screen().is_in_timed_mode() {
            self.panel.tab = PanelTab::Costs;
            // A panel that a lesson page opened stays open in the timed run on top of it.
            self.panel.size = panel_size;
        }
        let has_stepped =
            step_before.is_some_and(|step| self.interactive_step_number() == Some(step + 1));
        self.animation_start = (has_stepped && !self.settings.no_animation).then_some(self.uptime);
        self.save_unless_large();
        self.take_effects()
    }

    fn interactive_step_number(&self) -> Option<u32> {
        let screen = self.top_screen();
        if !screen.has_interactive_run() {
            return None;
        }
        Some(screen.run_scene()?.run.step_number())
    }

    /// Returns `true` if `key` only ends the blanking, or belongs to the previous input.
    fn consume_ignored_key(&mut self, key: Key) -> bool {
        std::mem::take(&mut self.is_screen_blanked)
            || self
                .trailing_key
                .take()
                .is_some_and(|trailing| trailing.matches(key))
    }

    fn route_key(&mut self, key: Key) -> UpdateResult {
        let Some(overlay) = &mut self.overlay else {
            let intent = Intent::from_key(key).ok_or_else(|| self.reject_unbound_key(key))?;
            return self.handle_intent(intent);
        };
        let Some(event) = overlay.handle_key(key)? else {
            return Ok(None);
        };
        match (self.overlay.take(), key) {
            (Some(Overlay::Prompt(_)), Key::Char(_)) => {
                self.trailing_key = Some(KeyToIgnore::Enter);
            }
            (Some(Overlay::CommandLine(line)), Key::Enter) => {
                self.add_to_command_history(line.input().text());
            }
            _ => {}
        }
        Ok(Some(event))
    }

    fn route_click(&mut self, target: &ClickTarget) -> Option<AppEvent> {
        if let Some(overlay) = &mut self.overlay {
            let event = overlay.handle_click(target);
            if event.is_some() {
                self.overlay = None;
            }
            return event;
        }
        match target {
            ClickTarget::Message(envelope) => Some(ScreenEvent::Deliver(envelope.clone()).into()),
            ClickTarget::Node(process) if self.top_screen().has_interactive_run() => {
                Some(AppEvent::Inspect(*process))
            }
            ClickTarget::Tab(tab) => {
                self.panel.open_tab(*tab);
                None
            }
            _ => None,
        }
    }

    fn reject_unbound_key(&mut self, key: Key) -> InputError {
        let starts_node_name = matches!(key, Key::Char('A' | 'a' | 'L' | 'l' | 'R' | 'C' | 'S'));
        if starts_node_name && self.top_screen().has_interactive_run() {
            self.trailing_key = Some(KeyToIgnore::Digit);
            return InputError::NodeWithoutAction;
        }
        InputError::UnboundKey(key)
    }

    fn add_to_command_history(&mut self, line: &str) {
        if !line.trim().is_empty() {
            self.command_history.retain(|earlier| earlier != line);
            self.command_history.push(line.to_owned());
        }
    }

    /// Handles the intents that don't concern the screen's contents, and passes on the rest.
    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        let has_panel = self.top_screen().has_interactive_run();
        let is_panel_maximized = has_panel && self.panel.size == PanelSize::Maximized;
        match intent {
            Intent::Help => self.overlay = Some(Overlay::Help(HelpPage::Keys)),
            Intent::Faq => self.overlay = Some(self.faq_overlay()),
            Intent::Blank => self.is_screen_blanked = true,
            Intent::Cancel => self.panel.reset_size_and_scroll(),
            Intent::NextPanel if has_panel => self.show_or_cycle_panel(CycleDirection::Next),
            Intent::PreviousPanel if has_panel => {
                self.show_or_cycle_panel(CycleDirection::Previous);
            }
            Intent::Maximize if has_panel => self.panel.toggle_maximized(),
            Intent::Up if is_panel_maximized => self.panel.scroll -= 1,
            Intent::Down if is_panel_maximized => self.panel.scroll += 1,
            _ => {
                return match self.resolve_run_intent(intent)? {
                    Some(event) => Ok(Some(event)),
                    None => self.screens.top_mut().handle_intent(intent, &self.library),
                };
            }
        }
        Ok(None)
    }

    fn show_or_cycle_panel(&mut self, direction: CycleDirection) {
        let is_hidden_by_text =
            self.panel.size == PanelSize::Automatic && self.top_screen().text_panel().is_some();
        if is_hidden_by_text {
            self.panel.open_tab(self.panel.tab);
        } else {
            self.panel.cycle_tab(direction);
        }
    }

    fn faq_overlay(&self) -> Overlay {
        let screen = self.top_screen();
        // The questions about the current run inject faults into it.
        let accepts_injections = screen.has_interactive_run();
        let model = self.view_model().filter(|_| accepts_injections);
        let suggested = screen.related_questions();
        Overlay::Picker(faq_picker(&self.library, model.as_ref(), suggested))
    }
}
