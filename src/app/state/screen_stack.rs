//! The open screens, grouped by the work that they save.

use crate::app::save_data::Document;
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
    /// The work as it was opened or last saved. `None` if the owner saves nothing.
    pub(super) document: Option<Document>,
}

impl ScreenStack {
    pub(super) fn new() -> Self {
        Self {
            home: Screen::Home(Box::default()),
            activities: Vec::new(),
        }
    }

    /// Returns the current activity, or `None` on the home screen.
    pub(super) fn top_activity(&self) -> Option<&Activity> {
        self.activities.last()
    }

    pub(super) fn top_activity_mut(&mut self) -> Option<&mut Activity> {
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

    /// Opens `screen`. With a `document`, it starts an activity at any depth.
    pub(super) fn push(&mut self, screen: Screen, document: Option<Document>) {
        match (self.activities.last_mut(), document) {
            (Some(activity), None) => activity.children.push(screen),
            (_, document) => self.activities.push(Activity {
                owner: screen,
                children: Vec::new(),
                document,
            }),
        }
    }

    /// Removes and returns the screen on top, unless it is the home screen.
    pub(super) fn pop(&mut self) -> Option<Screen> {
        let child = self.activities.last_mut()?.children.pop();
        child.or_else(|| Some(self.activities.pop()?.owner))
    }

    pub(super) fn return_home(&mut self) {
        self.activities.clear();
    }
}

impl Activity {
    /// Brings the document up to date with the screens, and returns what to save if it changed.
    pub(super) fn refresh_document(&mut self) -> Option<Document> {
        let document = self.document.as_mut()?;
        let data = self
            .owner
            .save_data(document.key(), self.children.first())?;
        document.update_if_changed(data)
    }
}
