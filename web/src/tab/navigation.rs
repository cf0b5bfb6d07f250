//! Follows links and entries of the browser's history, and keeps that history up to date.

use std::sync::Arc;

use paxoscope::lesson::format::{Lesson, source_for_students};
use paxoscope::tui::app::{SaveFileKey, Session};

use super::{EventResult, Tab};
use crate::history::{HistoryEntry, HistoryUpdate};
use crate::link::{Link, MAX_LESSON_LINK_BYTES};
use crate::local_storage;

impl Tab {
    /// Opens the saved run or lesson that `entry` names. If there is no such run or lesson, follows
    /// the entry's URL fragment. An empty fragment leads to the home screen.
    pub(super) fn navigate(&mut self, entry: HistoryEntry) -> EventResult {
        self.go_home();
        let work = entry.open_work.as_deref().and_then(local_storage::parse_storage_key);
        self.history_entry = entry;
        let resumed = match work {
            Some(SaveFileKey::Run(name)) => self.open_saved_run(&name),
            Some(SaveFileKey::LessonProgress(id)) => self.open_lesson(&id, None).ok(),
            None => None,
        };
        match resumed {
            Some(effects) => Ok(effects),
            None if self.history_entry.fragment.is_empty() => Ok(Vec::new()),
            None => self.open_link(self.history_entry.fragment.parse()?),
        }
    }

    fn open_link(&mut self, link: Link) -> EventResult {
        Ok(match link {
            Link::Sandbox => self.app.open(Session::default_sandbox()),
            Link::TimedSandbox => self.app.open_timed_sandbox(),
            Link::Lesson { id, page } => self.open_lesson(&id, page)?,
            Link::File(text) => self.open_file("link", &text)?,
        })
    }

    /// Opens the lesson `id` at `page`. If `page` is `None`, opens the lesson where the student
    /// left off, even if that is the page with their result.
    fn open_lesson(&mut self, id: &str, page: Option<usize>) -> EventResult {
        let Some(lesson) = self.app.workspace().library().find_lesson(id).cloned() else {
            let id = id.escape_debug();
            return Err(format!("There is no lesson `{id}`. Check the link.").into());
        };
        let library = self.app.workspace().library();
        let progress = library.lesson_progress(&lesson);
        let mut session = Session::lesson_with_progress(&lesson, library, progress)?;
        session.go_to_named_page(&lesson, page).map_err(|error| format!("{error}."))?;
        Ok(self.app.open(session))
    }

    /// Returns a link to the open lesson (with no page number) or to the sandbox, or `None` on the
    /// home screen. When the user's input changes this link, the browser's history gets a new
    /// entry.
    pub(super) fn link_to_open_work(&self) -> Option<Link> {
        Some(match self.app.workspace().current_save_file_key()? {
            SaveFileKey::LessonProgress(id) => Link::Lesson { id: id.clone(), page: None },
            SaveFileKey::Run(_) => Link::Sandbox,
        })
    }

    /// Returns the URL fragment for the address bar. For a custom lesson, the fragment contains the
    /// lesson's [source](source_for_students), so that the URL works in any browser. Returns an
    /// empty string if that lesson can't be put in a link, or if nothing is open.
    fn address_fragment(&mut self) -> String {
        let Some(link) = self.link_to_open_work() else {
            return String::new();
        };
        let mut custom_lessons = self.app.workspace().library().custom_lessons().iter();
        let is_open =
            |lesson: &&Arc<Lesson>| matches!(&link, Link::Lesson { id, .. } if *id == lesson.id);
        let Some(lesson) = custom_lessons.find(is_open) else {
            return link.to_string();
        };
        self.lesson_fragment.take_if(|(cached, _)| !Arc::ptr_eq(cached, lesson));
        let (_, fragment) = self.lesson_fragment.get_or_insert_with(|| {
            let link = source_for_students(lesson).ok().map(Link::File);
            let fragment = link.and_then(|link| link.to_fragment_if_fits(MAX_LESSON_LINK_BYTES));
            (Arc::clone(lesson), fragment.unwrap_or_default())
        });
        fragment.clone()
    }

    pub(super) fn push_history_entry(&mut self) -> HistoryUpdate {
        self.history_entry = HistoryEntry {
            fragment: self.address_fragment(),
            open_work: self.storage_key_for_reload(),
        };
        HistoryUpdate::Push(self.history_entry.clone())
    }

    /// Brings the current history entry up to date, and returns the change, if there is one.
    pub(super) fn update_history_entry(&mut self, is_key_or_click: bool) -> Option<HistoryUpdate> {
        // Keep the previous key if the open run is not stored yet. When a run replaces another run
        // or gets a new name, it is not stored until it changes. Until then, a reload opens the
        // earlier run.
        let earlier_work =
            self.history_entry.open_work.clone().filter(|_| self.app.session().is_some());
        let open_work = self.storage_key_for_reload().or(earlier_work);
        // A link such as `#slides/13` stays in the address bar until the user presses a key or
        // clicks. It then becomes `#slides`, so that a bookmark resumes where the user left off.
        let fragment = if is_key_or_click && open_work.is_some() {
            self.address_fragment()
        } else {
            self.history_entry.fragment.clone()
        };
        let entry = HistoryEntry { fragment, open_work };
        if entry == self.history_entry {
            return None;
        }
        self.history_entry = entry.clone();
        Some(HistoryUpdate::Replace(entry))
    }

    /// Returns the storage key of the work to reopen if the user reloads the tab. Returns `None` if
    /// nothing is open, or if the open run is not stored yet.
    fn storage_key_for_reload(&self) -> Option<String> {
        let work = self.app.workspace().current_save_file_key()?;
        match work {
            SaveFileKey::Run(_) if !self.storage.contains(work) => None,
            SaveFileKey::Run(_) | SaveFileKey::LessonProgress(_) => {
                Some(local_storage::storage_key(work))
            }
        }
    }
}
