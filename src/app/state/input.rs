//! Input handling: turns keys, clicks and pasted text into [`Transition`]s.

use crate::app::catalog::bug_picker;
use crate::app::faq::faq_picker;
use crate::app::injection::Injection;
use crate::app::key::Key;
use crate::app::keymap::Intent;
use crate::app::overlay::{
    CommandLine, FaultMenu, OptionsMenu, Overlay, Response, Selection, TargetPrompt,
    why_unavailable,
};
use crate::app::panel::{PanelSize, PanelTab};
use crate::app::screen::{Exit, RunMode, Screen, Transition};
use crate::narration::{Concept, Wording};
use crate::sim::{Action, next_request};

use super::{App, ClickTarget, Effect};

/// A key that probably belongs to the previous input, and is ignored if it comes next.
#[derive(Clone, Copy)]
pub(super) enum TrailingKey {
    /// The rest of a node's name that was typed without an action.
    Digit,
    /// The confirmation of a target that needed none.
    Enter,
}

impl TrailingKey {
    const fn matches(self, key: Key) -> bool {
        matches!(
            (self, key),
            (Self::Digit, Key::Char('0'..='9')) | (Self::Enter, Key::Enter)
        )
    }
}

impl App {
    /// Handles a key press.
    pub fn handle_key(&mut self, key: Key) -> Vec<Effect> {
        match key {
            Key::Ctrl('c') => return self.save_then(Effect::RequestQuit),
            Key::Ctrl('z') => return self.save_then(Effect::Suspend),
            Key::Ctrl('l') => return vec![Effect::RepaintAll],
            _ => {}
        }
        if std::mem::take(&mut self.is_blank) {
            return Vec::new();
        }
        if self
            .trailing_key
            .take()
            .is_some_and(|trailing| trailing.matches(key))
        {
            return Vec::new();
        }
        self.update(|app| match &mut app.overlay {
            Some(overlay) => {
                let response = overlay.handle_key(key);
                if let (Overlay::Prompt(_), Key::Char(_), Response::Select(_)) =
                    (&overlay, key, &response)
                {
                    app.trailing_key = Some(TrailingKey::Enter);
                }
                app.handle_response(response)
            }
            None => match Intent::of(key) {
                Some(intent) => app.handle_intent(intent),
                None => app.handle_unbound_key(key),
            },
        })
    }

    /// Handles a mouse click or a tap.
    pub fn handle_click(&mut self, target: &ClickTarget) -> Vec<Effect> {
        if let ClickTarget::Key(key) = target {
            return self.handle_key(*key);
        }
        self.update(|app| {
            let response = match (&mut app.overlay, target) {
                (None, _) => return app.handle_screen_click(target),
                (Some(Overlay::Prompt(prompt)), ClickTarget::Node(process)) => {
                    prompt.pick_process(*process)
                }
                (Some(Overlay::Prompt(prompt)), ClickTarget::Message(envelope)) => {
                    prompt.on_message_selected(envelope)
                }
                (Some(overlay), ClickTarget::Row(row)) => overlay.click_row(*row),
                (Some(_), _) => Response::Stay,
            };
            app.handle_response(response)
        })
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
            overlay.edit_input(|input| input.replace(text));
        }
    }

    /// Runs `handler` for one input, applies its transition, and saves what has changed.
    pub(super) fn update(&mut self, handler: impl FnOnce(&mut Self) -> Transition) -> Vec<Effect> {
        self.notice = None;
        self.trailing_key = None;
        let step_before = self.step_number();
        let transition = handler(self);
        let mut effects = self.apply(transition);
        let has_stepped = step_before.is_some_and(|step| self.step_number() == Some(step + 1));
        self.animation_start = (has_stepped && !self.settings.no_animation).then_some(self.uptime);
        effects.extend(self.save_after_input());
        effects
    }

    fn step_number(&self) -> Option<u32> {
        match self.screen() {
            Screen::Lesson(lesson) => Some(lesson.current_frame().run.step_number()),
            Screen::Run(screen) => Some(screen.run().step_number()),
            _ => None,
        }
    }

    fn handle_unbound_key(&mut self, key: Key) -> Transition {
        if matches!(key, Key::Char('A' | 'a' | 'L' | 'l' | 'R' | 'C' | 'S'))
            && self.screen().accepts_injections()
        {
            self.trailing_key = Some(TrailingKey::Digit);
            return Transition::notify(
                "Type the action first, then the node. For example, c A2 crashes A2.",
            );
        }
        Transition::Notify(format!("Unknown key {key}. Press ? for help."))
    }

    fn handle_response(&mut self, response: Response) -> Transition {
        let exit = match response {
            Response::Stay => return Transition::Stay,
            Response::Reject(reason) => return Transition::Notify(reason),
            Response::Select(selection) => {
                if let Some(Overlay::CommandLine(line)) = self.overlay.take() {
                    self.remember_command(line.input().text());
                }
                return Transition::Select(selection);
            }
            Response::Close => Exit::Closed,
            Response::Retreat => Exit::WentBack,
        };
        self.overlay = None;
        match self.screen_mut() {
            Screen::Lesson(lesson) => lesson.on_return(exit),
            _ => Transition::Stay,
        }
    }

    fn remember_command(&mut self, line: &str) {
        if !line.trim().is_empty() {
            self.command_history.retain(|earlier| earlier != line);
            self.command_history.push(line.to_owned());
        }
    }

    fn handle_screen_click(&mut self, target: &ClickTarget) -> Transition {
        match (target, self.screen_mut()) {
            (ClickTarget::Message(envelope), Screen::Run(run)) => run.deliver(envelope.clone()),
            (ClickTarget::Message(envelope), screen) => {
                screen.inject(&Injection::Actions(vec![Action::Deliver(envelope.clone())]))
            }
            (ClickTarget::Node(process), screen) if screen.accepts_injections() => {
                Transition::Select(Selection::Inspect(*process))
            }
            (ClickTarget::Tab(tab), _) => {
                self.panel.open(*tab);
                Transition::Stay
            }
            _ => Transition::Stay,
        }
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> Transition {
        let transition = self
            .handle_view_intent(intent)
            .or_else(|| self.handle_run_intent(intent));
        let transition = transition.unwrap_or_else(|| {
            let top = self.screens.len() - 1;
            self.screens[top].handle(intent, &self.library)
        });
        match transition {
            Transition::Unsupported => {
                let binding = intent.binding();
                Transition::Notify(format!(
                    "[{}] {} is not available here.",
                    binding.key_text(),
                    binding.label
                ))
            }
            Transition::Stay if intent == Intent::Timed => {
                self.show_costs_in_timed_mode();
                Transition::Stay
            }
            other => other,
        }
    }

    /// Handles the intents that affect only the view.
    fn handle_view_intent(&mut self, intent: Intent) -> Option<Transition> {
        let has_panel = self.screen().accepts_injections();
        let is_panel_hidden =
            self.panel.size == PanelSize::Automatic && self.screen().text_panel().is_some();
        match intent {
            Intent::Help => return Some(Transition::Open(self.screen().help())),
            Intent::Faq => return Some(self.open_faq()),
            Intent::Blank => self.is_blank = true,
            Intent::Cancel => self.panel.close(),
            Intent::Wording => return self.toggle_wording(),
            _ if !has_panel => return None,
            Intent::NextPanel | Intent::PreviousPanel if is_panel_hidden => self.panel.cycle(0),
            Intent::NextPanel => self.panel.cycle(1),
            Intent::PreviousPanel => self.panel.cycle(-1),
            Intent::Maximize => self.panel.toggle_maximized(),
            Intent::Up | Intent::Down if self.panel.size == PanelSize::Maximized => {
                let offset = if intent == Intent::Up { -1 } else { 1 };
                self.panel.scroll.set(self.panel.scroll.get() + offset);
            }
            _ => return None,
        }
        Some(Transition::Stay)
    }

    /// Handles the intents that change the run, most of which first open a prompt or a menu.
    fn handle_run_intent(&self, intent: Intent) -> Option<Transition> {
        if !self.screen().accepts_injections() || !changes_run(intent) {
            return None;
        }
        let model = self.view_model()?;
        if let Some(reason) = why_unavailable(intent, &model) {
            return Some(Transition::notify(reason));
        }
        let world = model.world();
        let overlay = match (intent, self.screen()) {
            (Intent::Heal, _) => {
                return Some(Transition::Select(Selection::Inject(Injection::Actions(
                    vec![Action::Heal],
                ))));
            }
            (Intent::FaultMenu, _) => Overlay::FaultMenu(FaultMenu::new(&model)),
            (Intent::BugMenu, _) if !model.view.shows(Concept::Rules) && self.is_in_task() => {
                return Some(Transition::notify("The rules are fixed during this task."));
            }
            (Intent::BugMenu, _) => Overlay::Picker(bug_picker(&world.context().config)),
            (Intent::CommandLine, _) => {
                Overlay::CommandLine(CommandLine::new(world, &self.command_history, None))
            }
            (Intent::Submit, _) => {
                let Some(request) = next_request(world) else {
                    return Some(Transition::notify("No client is up."));
                };
                Overlay::CommandLine(CommandLine::new(
                    world,
                    &self.command_history,
                    Some(request.op.to_string()),
                ))
            }
            (Intent::Options, Screen::Run(run))
                if matches!(run.mode(), RunMode::Sandbox | RunMode::Scratch) =>
            {
                Overlay::Options(Box::new(OptionsMenu::new(run.options(self.preferences))))
            }
            _ => Overlay::Prompt(TargetPrompt::new(intent, &model)?),
        };
        Some(Transition::Open(overlay))
    }

    fn open_faq(&self) -> Transition {
        let model = self
            .view_model()
            .filter(|_| self.screen().accepts_injections());
        let suggested = match self.screen() {
            // Before a vote, the suggestions could give the answer away.
            Screen::Lesson(lesson) if !lesson.is_awaiting_answer() => {
                &lesson.current_frame().page().related_questions[..]
            }
            _ => &[],
        };
        Transition::Open(Overlay::Picker(faq_picker(
            &self.library,
            model.as_ref(),
            suggested,
        )))
    }

    fn toggle_wording(&mut self) -> Option<Transition> {
        let wording = self.view_model()?.view.wording().toggled();
        self.preferences.wording = Some(wording);
        Some(Transition::notify(match wording {
            Wording::Words => "Showing plain English. Press v again for the slides' notation.",
            Wording::Notation => "Showing the slides' notation. Press v again for plain English.",
        }))
    }

    pub(super) fn show_costs_in_timed_mode(&mut self) {
        if matches!(self.screen(), Screen::Run(screen) if screen.run().clock().is_some()) {
            self.panel.tab = PanelTab::Costs;
        }
    }
}

const fn changes_run(intent: Intent) -> bool {
    matches!(
        intent,
        Intent::OnNode(_)
            | Intent::OnMessage(_)
            | Intent::Partition
            | Intent::Heal
            | Intent::FaultMenu
            | Intent::BugMenu
            | Intent::ReplayWithoutBug
            | Intent::Submit
            | Intent::CommandLine
            | Intent::Options
    )
}
