//! What the widgets and the front end read from the app. None of these methods changes the app.

use super::{App, LaunchSettings};
use crate::engine::narration::VoteGrid;
use crate::tui::app::home::Home;
use crate::tui::app::input::{AppCommand, InputDevice, Key, KeyHint, replace_keys};
use crate::tui::app::key_bar::session_key_hints;
use crate::tui::app::overlay::Overlay;
use crate::tui::app::panel::PanelState;
use crate::tui::app::session::free_play::FreePlay;
use crate::tui::app::session::guide::{TextPanel, page_texts, text_panel};
use crate::tui::app::session::{Heading, Session};
use crate::tui::app::workspace::Workspace;
use crate::tui::scene::{Scene, SceneInput, StatusLine, StatusLineTopic};

impl App {
    /// Returns the settings that the app was launched with.
    pub const fn settings(&self) -> &LaunchSettings {
        &self.settings
    }

    /// Returns the input device. It determines whether on-screen text refers to keys or to a
    /// phone's buttons.
    pub const fn input_device(&self) -> InputDevice {
        self.input_device
    }

    /// Returns the library and the open sessions.
    pub const fn workspace(&self) -> &Workspace {
        &self.workspace
    }

    /// Returns the reason why saving currently fails, or `None` if saving works.
    pub fn save_error(&self) -> Option<&str> {
        self.workspace.save_status().error()
    }

    /// Returns why the run or lesson on screen isn't saved, or `None` if it is. On the home screen,
    /// returns [`Self::save_error`].
    pub fn save_error_on_screen(&self) -> Option<&str> {
        match self.session() {
            Some(session) => self.workspace.save_status().error_of(session.file()?),
            None => self.save_error(),
        }
    }

    /// Returns the home menu, which is on screen while no session is open.
    pub const fn home(&self) -> &Home {
        &self.home
    }

    /// Returns the session on screen.
    pub fn session(&self) -> Option<&Session> {
        self.workspace.sessions().last()
    }

    /// Returns the text of the header line.
    pub fn heading(&self) -> Heading {
        self.session().map_or_else(
            || Heading { title: "Paxoscope".to_owned(), ..Heading::default() },
            Session::heading,
        )
    }

    /// Returns the text of the lesson on screen.
    pub fn text_panel(&self) -> Option<TextPanel> {
        self.session()?.guide().map(text_panel)
    }

    /// Returns every text panel that the lesson's page can show below its current picture, each
    /// with its vote grid. The layout leaves room for the tallest panel.
    pub fn page_texts(&self) -> Vec<(TextPanel, Option<VoteGrid>)> {
        let guide = self.session().and_then(Session::guide);
        guide.map(page_texts).unwrap_or_default()
    }

    /// Returns the text of the notice, which is shown until the next key press.
    pub fn notice(&self) -> Option<&str> {
        self.notice.text()
    }

    /// Returns the vote grid of the [notice](Self::notice), if it has one. The grid shows the votes
    /// in a `reach` question that the model checker has answered with "No".
    pub const fn unreachable_votes(&self) -> Option<&VoteGrid> {
        self.notice.unreachable_votes()
    }

    /// Returns the open menu or prompt.
    pub const fn overlay(&self) -> Option<&Overlay> {
        self.overlays.current()
    }

    /// Returns the state of the panel.
    pub const fn panel_state(&self) -> &PanelState {
        &self.panel
    }

    /// Returns `true` if the last key or click was refused. [`Self::notice`] then says why.
    pub const fn was_last_input_refused(&self) -> bool {
        self.notice.is_rejection()
    }

    /// Returns `true` if the presenter has blanked the screen.
    pub const fn is_screen_blanked(&self) -> bool {
        self.is_screen_blanked
    }

    /// Returns the current run's scene. It includes a prompt's selection, and the animation of any
    /// messages that were just sent.
    pub fn scene(&self) -> Option<Scene<'_>> {
        Some(Scene::of(&self.scene_input()?))
    }

    /// Returns the scene to draw. This is [`Self::scene`], except while the animation shows the
    /// last step's message traveling to its receiver. During that time, it is the scene before the
    /// step.
    pub fn scene_to_draw(&self) -> Option<Scene<'_>> {
        let after = self.scene_input()?;
        let input = self.animator.scene_input_before_arrival(&after).unwrap_or(after);
        Some(Scene::of(&input))
    }

    fn scene_input(&self) -> Option<SceneInput<'_>> {
        let mut input = self.session()?.scene_input();
        if let Some(Overlay::TargetPrompt(prompt)) = self.overlay() {
            input.selection = Some(prompt.selection(self.input_device));
        }
        input.motion = self.animator.leaving_motion();
        input.shows_outcome = self.shows_outcome;
        Some(input)
    }

    /// Returns the status lines below the cluster of `scene`, in order.
    pub fn status_lines(&self, scene: Option<&Scene<'_>>) -> Vec<StatusLine> {
        let explanation = self.overlays.explanation_lines(
            self.input_device,
            self.settings.is_in_browser(),
            scene,
        );
        let explanation_line = |text: &String| {
            StatusLine::new(StatusLineTopic::Explanation, self.with_key_names(text))
        };
        let mut lines = match scene {
            Some(scene) if explanation.is_empty() => self.narration_of(scene),
            Some(_) | None => explanation.iter().map(explanation_line).collect(),
        };
        if let Some(frame) = self.session().and_then(Session::frame)
            && frame.shows_student_result()
            && self.overlay().is_none()
        {
            let advice =
                self.settings.how_to_hand_in(&frame.lesson, self.save_error_on_screen().is_none());
            lines.push(StatusLine::new(StatusLineTopic::Explanation, advice));
        }
        let notice = self.notice.scrolled_text().or_else(|| self.workspace.failed_reload_notice());
        lines.retain(|line| Some(&line.text) != notice.as_ref());
        lines.extend(notice.map(|notice| StatusLine::new(StatusLineTopic::Notice, notice)));
        lines
    }

    /// Returns only the status lines that come from `scene`, not from an overlay or a notice.
    pub fn narration_of(&self, scene: &Scene<'_>) -> Vec<StatusLine> {
        let lines = scene.narration.iter();
        lines
            .map(|line| StatusLine { text: self.with_key_names(&line.text), ..line.clone() })
            .collect()
    }

    /// Returns the display text for `keys`, such as `↑↓`. In ASCII mode, the arrows are spelled out
    /// as words, because `<`, `>` and `v` would be mistaken for other keys.
    pub fn spell_keys(&self, keys: &str) -> String {
        const WORDS: [(&str, &str); 6] = [
            ("↑↓", "Up/Down"),
            ("←→", "Left/Right"),
            ("↑", "Up"),
            ("↓", "Down"),
            ("←", "Left"),
            ("→", "Right"),
        ];
        let words = if self.is_ascii { &WORDS[..] } else { &[] };
        words.iter().fold(keys.to_owned(), |keys, (arrows, word)| keys.replace(arrows, word))
    }

    /// Replaces each `<kbd>…</kbd>` in `text` with the name of that key.
    pub(super) fn with_key_names(&self, text: &str) -> String {
        replace_keys(text, |key| self.name_of_key(key))
    }

    /// Returns the name of `key` for use in a sentence. On a phone, that is the label of its
    /// button.
    fn name_of_key(&self, key: Key) -> String {
        let (InputDevice::Touch, Some(command)) = (self.input_device, AppCommand::from_key(key))
        else {
            return self.spell_keys(&key.to_string());
        };
        let on_screen = self.key_hints().into_iter().find(|hint| hint.key == key);
        let hint = on_screen.unwrap_or_else(|| KeyHint::new(command));
        format!("“{}”", hint.label)
    }

    /// Returns the keys of the key bar, the most important first.
    pub fn key_hints(&self) -> Vec<KeyHint> {
        match (self.overlays.key_hints(self.input_device), self.session()) {
            (Some(hints), _) => hints,
            (None, Some(_)) if self.unreachable_votes().is_some() => {
                vec![KeyHint::new(AppCommand::Cancel)]
            }
            (None, Some(session)) => session_key_hints(session, &self.workspace),
            (None, None) => {
                let mut hints = self.home.key_hints(self.workspace.library());
                if !self.settings.is_in_browser() {
                    hints.push(KeyHint::new(AppCommand::Quit));
                }
                hints
            }
        }
    }

    /// Returns `true` if the screen is changing without input. The caller must then call
    /// [`Self::tick`] for every redraw.
    pub fn needs_frequent_ticks(&self) -> bool {
        self.is_playing_or_searching() || self.animator.is_running()
    }

    /// Returns `true` during autoplay, a plot's animation or a search. The animation of a step
    /// doesn't count, because its outcome is already known.
    pub fn is_playing_or_searching(&self) -> bool {
        let is_playing = !self.is_session_covered()
            && self.session().is_some_and(Session::changes_without_input);
        is_playing || self.is_searching()
    }

    /// Returns `true` while the model checker is answering a question, looking for a
    /// counterexample, or checking whether a move in a task was a mistake.
    pub fn is_searching(&self) -> bool {
        if self.is_session_covered() {
            return matches!(self.overlay(), Some(Overlay::Search(_)));
        }
        self.session()
            .is_some_and(|session| session.has_open_task() && session.changes_without_input())
    }

    /// Returns `true` while an overlay, a notice's popup or the blank screen covers the session.
    /// Time doesn't pass for a covered session.
    pub(super) const fn is_session_covered(&self) -> bool {
        self.overlay().is_some() || self.unreachable_votes().is_some() || self.is_screen_blanked
    }

    /// Returns `true` if a phone shows the panel in place of a lesson's text.
    pub(super) fn is_text_hidden_by_panel(&self) -> bool {
        let is_in_lesson = self.session().and_then(Session::guide).is_some();
        is_in_lesson && self.input_device == InputDevice::Touch && self.panel.can_close()
    }

    pub(super) fn finding_if_at_start(&self) -> Option<String> {
        self.session()?.free_play()?.finding_if_at_start().map(str::to_owned)
    }

    pub(super) fn is_timed(&self) -> bool {
        self.session().and_then(Session::free_play).is_some_and(FreePlay::is_timed)
    }
}
