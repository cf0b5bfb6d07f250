//! The program as its user has it: keys go in, and a screen comes out.

use std::sync::Arc;
use std::time::Duration;

use paxoscope::app::{
    App, ClickTarget, Effect, HomeScreen, Layer, LessonScreen, RunMode, RunScreen, Settings,
    new_sandbox,
};
use paxoscope::lesson::{LessonFrame, Progress, built_in_lessons};
use paxoscope::narration::ViewOptions;
use paxoscope::protocol::Cluster;
use paxoscope::syntax::Lesson as File;
use paxoscope::timeline::RunTree;
use paxoscope::ui::{self, ClickAreas, DisplayOptions};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The program on a screen of this size.
pub(crate) struct Screen {
    pub(crate) app: App,
    pub(crate) size: (u16, u16),
    /// What it has asked for: to save, to quit.
    pub(crate) effects: Vec<Effect>,
}

/// A lesson of the course.
pub(crate) fn lesson(id: &str) -> Arc<File> {
    built_in_lessons()
        .iter()
        .find(|lesson| lesson.id.text == id)
        .unwrap()
        .clone()
}

impl Screen {
    /// The home screen of somebody who is so far.
    pub(crate) fn home(progress: Vec<Progress>) -> Self {
        let settings = Settings {
            no_animation: true,
            ..Settings::default()
        };
        Self {
            app: App::new(HomeScreen::new(Vec::new(), progress), settings),
            size: (80, 24),
            effects: Vec::new(),
        }
    }

    pub(crate) fn of(layer: Layer) -> Self {
        let mut screen = Self::home(Vec::new());
        screen.effects = screen.app.open_layer(layer);
        screen.wait(1_000);
        screen
    }

    pub(crate) fn lesson(file: &Arc<File>) -> Self {
        Self::of(Layer::Lesson(LessonScreen::new(file).unwrap()))
    }

    /// A lesson with these pages.
    pub(crate) fn pages(pages: &str) -> Self {
        let text = format!(
            r#"Lesson(format: 1, id: "own", title: "Own", about: "Own.", pages: [{pages}])"#
        );
        Self::lesson(&Arc::new(File::parse("own.ron", &text).unwrap()))
    }

    /// A run that somebody has played.
    pub(crate) fn run(run: &RunTree) -> Self {
        Self::of(Layer::Run(RunScreen::new(
            "Sandbox",
            run.clone(),
            ViewOptions::default(),
            RunMode::Sandbox,
        )))
    }

    pub(crate) fn sandbox(cluster: Cluster) -> Self {
        Self::of(Layer::Run(new_sandbox(cluster).unwrap()))
    }

    /// Presses keys, one after the other, as somebody who reads: `space page-down`.
    pub(crate) fn press(&mut self, keys: &str) -> &mut Self {
        for key in keys.split_whitespace() {
            let effects = self.app.handle_key(&key.replace("page-", "page "));
            self.effects.extend(effects);
            self.wait(1_000);
        }
        self
    }

    /// The text that was saved last.
    pub(crate) fn saved(&self) -> String {
        let saved = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Save(kept) => Some(kept.to_ron()),
            _ => None,
        });
        saved.expect("nothing was saved")
    }

    /// Opens a line to type with a key, and enters a text.
    pub(crate) fn enter(&mut self, key: &str, text: &str) -> &mut Self {
        self.press(key).app.paste(text);
        self.press("enter")
    }

    pub(crate) fn click(&mut self, target: &ClickTarget) -> &mut Self {
        let effects = self.app.handle_click(target);
        self.effects.extend(effects);
        self.wait(1_000);
        self
    }

    /// Marks the line of a list that has these words, and takes it.
    pub(crate) fn choose(&mut self, words: &str) -> &mut Self {
        let Layer::Picker(list) = self.app.top_layer() else {
            panic!("no list:\n{}", self.text())
        };
        let place = list
            .entries
            .iter()
            .position(|entry| entry.label.contains(words));
        let place = place.unwrap_or_else(|| panic!("{words} isn't in the list:\n{}", self.text()));
        self.press(&"down ".repeat(place)).press("enter")
    }

    /// Some time passes, and what was asked is answered. Whether a task can still be solved may take longer to find out.
    pub(crate) fn wait(&mut self, milliseconds: u64) {
        self.effects
            .extend(self.app.tick(Duration::from_millis(milliseconds)));
        for slice in 0..500 {
            let is_asked = matches!(self.app.top_layer(), Layer::Search(_));
            if !self.app.needs_frequent_ticks() || !is_asked && slice == 10 {
                return;
            }
            self.effects.extend(self.app.tick(Duration::ZERO));
        }
    }

    pub(crate) fn draw(&self) -> (Buffer, ClickAreas) {
        let mut buffer = Buffer::empty(Rect::new(0, 0, self.size.0, self.size.1));
        let targets = ui::draw(
            &self.app,
            DisplayOptions::default(),
            buffer.area,
            &mut buffer,
        );
        (buffer, targets)
    }

    pub(crate) fn text(&self) -> String {
        ui::buffer_to_string(&self.draw().0)
    }

    /// All but the last line.
    pub(crate) fn page(&self) -> String {
        let text = self.text();
        let (page, _) = text.rsplit_once('\n').unwrap();
        page.to_owned()
    }

    /// What the last line says of a key.
    pub(crate) fn says_of(&self, key: &str) -> Option<String> {
        let text = self.text();
        let keys = text.lines().last()?.split("   ");
        keys.filter_map(|one| one.trim().strip_prefix(key)?.strip_prefix(' '))
            .map(str::to_owned)
            .next()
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

    /// What is shown of the lesson on top.
    pub(crate) fn moment(&self) -> &LessonFrame {
        let Layer::Lesson(lesson) = self.app.top_layer() else {
            panic!("no lesson:\n{}", self.text())
        };
        lesson.current_frame()
    }

    /// The run that is played on top.
    pub(crate) fn play(&self) -> &RunScreen {
        let Layer::Run(play) = self.app.top_layer() else {
            panic!("nothing is played:\n{}", self.text())
        };
        play
    }
}
