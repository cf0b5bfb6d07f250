//! Drives the app as a user would: keys go in, and a screen comes out.

use std::sync::Arc;
use std::time::Duration;

use paxoscope::app::{
    App, ClickTarget, Effect, LessonScreen, Library, Overlay, RunMode, RunScreen, Screen, Settings,
};
use paxoscope::lesson::{LessonFrame, Progress, built_in_lessons};
use paxoscope::narration::ViewOptions;
use paxoscope::protocol::Cluster;
use paxoscope::syntax::Lesson;
use paxoscope::timeline::RunTree;
use paxoscope::ui::{self, ClickAreas, DisplayOptions};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The app on a screen of a given size.
pub(crate) struct Session {
    pub(crate) app: App,
    pub(crate) size: (u16, u16),
    /// Every effect that the app has requested so far.
    pub(crate) effects: Vec<Effect>,
}

/// Returns the built-in lesson `id`.
pub(crate) fn lesson(id: &str) -> Arc<Lesson> {
    let lesson = built_in_lessons()
        .iter()
        .find(|lesson| lesson.id.text == id);
    Arc::clone(lesson.unwrap())
}

impl Session {
    /// Starts on the home screen of a user who has made `progress`.
    pub(crate) fn home(progress: Vec<Progress>) -> Self {
        let settings = Settings {
            no_animation: true,
            ..Settings::default()
        };
        Self {
            app: App::new(Library::new(Vec::new(), progress), settings),
            size: ui::STANDARD_SCREEN_SIZE,
            effects: Vec::new(),
        }
    }

    pub(crate) fn of(screen: impl Into<Screen>) -> Self {
        let mut session = Self::home(Vec::new());
        session.effects = session.app.open(screen);
        session.wait(0);
        session
    }

    pub(crate) fn lesson(lesson: &Arc<Lesson>) -> Self {
        Self::of(LessonScreen::new(lesson).unwrap())
    }

    /// Opens a lesson that consists of `pages`.
    pub(crate) fn pages(pages: &str) -> Self {
        let text = format!(
            r#"Lesson(format: 1, id: "test", title: "Test", about: "A test.", pages: [{pages}])"#
        );
        Self::lesson(&Arc::new(Lesson::parse("test.ron", &text).unwrap()))
    }

    pub(crate) fn run(run: &RunTree) -> Self {
        Self::of(RunScreen::new(
            "Sandbox",
            run.clone(),
            ViewOptions::default(),
            RunMode::Sandbox,
        ))
    }

    pub(crate) fn sandbox(cluster: Cluster) -> Self {
        Self::of(RunScreen::sandbox(cluster).unwrap())
    }

    /// Presses each of `keys`, which are separated by spaces: `c A 2 page-down`.
    pub(crate) fn press(&mut self, keys: &str) -> &mut Self {
        for key in keys.split_whitespace() {
            self.effects
                .extend(self.app.handle_key(key.parse().unwrap()));
            self.wait(0);
        }
        self
    }

    /// Returns the text that was saved last.
    pub(crate) fn saved(&self) -> String {
        let saved = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Save(data) => Some(data.to_ron()),
            _ => None,
        });
        saved.expect("nothing was saved")
    }

    /// Presses `key` to open an input line, and enters `text`.
    pub(crate) fn enter(&mut self, key: &str, text: &str) -> &mut Self {
        self.press(key).app.paste(text);
        self.press("enter")
    }

    pub(crate) fn click(&mut self, target: &ClickTarget) -> &mut Self {
        self.effects.extend(self.app.handle_click(target));
        self.wait(0);
        self
    }

    /// Picks the entry of the open list whose label contains `text`.
    pub(crate) fn pick(&mut self, text: &str) -> &mut Self {
        let Some(Overlay::Picker(picker)) = self.app.overlay() else {
            panic!("no list is open:\n{}", self.text())
        };
        let row = picker
            .visible_entries()
            .iter()
            .position(|entry| entry.label.contains(text));
        let row = row.unwrap_or_else(|| panic!("{text:?} is not listed:\n{}", self.text()));
        self.click(&ClickTarget::Row(row))
    }

    /// Lets time pass. A search runs to its end, but a task's solver gets only a few slices.
    pub(crate) fn wait(&mut self, milliseconds: u64) {
        self.effects
            .extend(self.app.tick(Duration::from_millis(milliseconds)));
        for slice in 0..500 {
            let is_searching = matches!(self.app.overlay(), Some(Overlay::Search(_)));
            if !self.app.needs_frequent_ticks() || !is_searching && slice == 10 {
                return;
            }
            self.effects.extend(self.app.tick(Duration::ZERO));
        }
    }

    pub(crate) fn draw(&self) -> (Buffer, ClickAreas) {
        let mut buf = Buffer::empty(Rect::new(0, 0, self.size.0, self.size.1));
        let clicks = ui::draw(&self.app, DisplayOptions::default(), buf.area, &mut buf);
        (buf, clicks)
    }

    pub(crate) fn text(&self) -> String {
        ui::buffer_to_string(&self.draw().0)
    }

    #[track_caller]
    pub(crate) fn shows(&mut self, part: &str) -> &mut Self {
        let text = self.text();
        assert!(
            text.contains(part),
            "{part:?} is not on the screen:\n{text}"
        );
        self
    }

    /// Returns the frame of the lesson on top.
    pub(crate) fn frame(&self) -> &LessonFrame {
        let Screen::Lesson(lesson) = self.app.screen() else {
            panic!("no lesson is on top:\n{}", self.text())
        };
        lesson.current_frame()
    }

    /// Returns the run screen on top.
    pub(crate) fn run_screen(&self) -> &RunScreen {
        let Screen::Run(run) = self.app.screen() else {
            panic!("no run is on top:\n{}", self.text())
        };
        run
    }
}
