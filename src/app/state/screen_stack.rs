//! The open screens, grouped by the work that they save.

use crate::app::save_data::SaveData;
use crate::app::screen::Screen;

/// The home screen and the activities on top of it.
pub(super) struct ScreenStack {
    pub(super) home: Screen,
    /// Only the last one can change. The others were saved when they were covered.
    activities: Vec<Activity>,
}

/// A screen that owns the work that is saved, and the screens that it has opened.
pub(super) struct Activity {
    pub(super) owner: Screen,
    /// Tasks, scratch runs, demonstrations and FAQ answers, none of which has a file of its own.
    children: Vec<Screen>,
    /// The lesson progress or exam history as it was when it was opened or last saved.
    pub(super) saved_progress: Option<SaveData>,
}

impl ScreenStack {
    pub(super) fn new() -> Self {
        Self {
            home: Screen::Home(Box::default()),
            activities: Vec::new(),
        }
    }

    /// Returns the current activity, or `None` on the home screen.
    pub(super) fn activity(&self) -> Option<&Activity> {
        self.activities.last()
    }

    pub(super) fn activity_mut(&mut self) -> Option<&mut Activity> {
        self.activities.last_mut()
    }

    pub(super) fn iter(&self) -> impl DoubleEndedIterator<Item = &Screen> {
        let activities = self.activities.iter();
        let screens = activities.flat_map(|it| std::iter::once(&it.owner).chain(&it.children));
        std::iter::once(&self.home).chain(screens)
    }

    pub(super) fn top(&self) -> &Screen {
        self.iter().next_back().unwrap_or(&self.home)
    }

    pub(super) fn top_mut(&mut self) -> &mut Screen {
        match self.activities.last_mut() {
            Some(activity) => activity.children.last_mut().unwrap_or(&mut activity.owner),
            None => &mut self.home,
        }
    }

    /// Opens `screen`. If it has a file of its own, it starts an activity at any depth.
    pub(super) fn push(&mut self, screen: Screen) {
        match self.activities.last_mut() {
            Some(activity) if !screen.has_save_file() => activity.children.push(screen),
            _ => self.activities.push(Activity {
                saved_progress: screen.progress(),
                owner: screen,
                children: Vec::new(),
            }),
        }
    }

    /// Closes the screen on top, unless it is the home screen.
    pub(super) fn pop(&mut self) {
        let Some(child) = self.activity_mut().and_then(|it| it.children.pop()) else {
            self.activities.pop();
            return;
        };
        if let Screen::Lesson(lesson) = self.top_mut() {
            lesson.keep_or_discard_attempt(&child);
        }
    }

    pub(super) fn return_home(&mut self) {
        self.activities.clear();
    }
}

impl Activity {
    /// Returns the lesson progress or exam history if it has changed, and marks it as saved.
    pub(super) fn take_unsaved_progress(&mut self) -> Option<SaveData> {
        if let (Screen::Lesson(lesson), Some(child)) = (&mut self.owner, self.children.first()) {
            lesson.record_attempt(child);
        }
        let progress = self.owner.progress();
        if progress == self.saved_progress {
            return None;
        }
        self.saved_progress.clone_from(&progress);
        progress
    }
}
