//! Autosave: keeps the [`Document`] of each activity up to date, and hands its changes to storage.
//!
//! Screens don't track their changes, and don't know their files. [`App::save_activity_if_changed`]
//! compares the current activity with its document after each input, once a second, and before it
//! is left.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::app::library::ContentLibrary;
use crate::app::save_data::{Document, SaveData, SaveFileKey};
use crate::app::screen::LessonScreen;
use crate::lesson::LessonProgress;
use crate::narration::join_with_and;
use crate::syntax::{FileError, Lesson, Scenario};

use super::screen_stack::Activity;
use super::{App, Effect};

/// A lesson with the user's saved progress, ready to be opened.
///
/// A lesson is saved only if it is opened as one of these, so a [`LessonScreen`] that lacks the
/// user's earlier work can never replace it.
pub struct ResumedLesson {
    pub(super) screen: LessonScreen,
    /// The progress as it was loaded.
    pub(super) base: Option<LessonProgress>,
}

impl ResumedLesson {
    /// Resumes `lesson` where the user left off, or at its start if they finished it.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn new(lesson: &Arc<Lesson>, library: &ContentLibrary) -> Result<Self, FileError> {
        Ok(Self {
            screen: LessonScreen::from_saved_progress(
                lesson,
                library.progress_to_resume(lesson).as_ref(),
            )?,
            base: library.lesson_progress(lesson).cloned(),
        })
    }

    /// Moves to `page` (1-based). Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        self.screen.go_to_page(page)
    }

    /// Shows the first page, and keeps the saved position until the user leaves that page.
    #[must_use]
    pub fn showing_first_page(mut self) -> Self {
        self.screen.bookmark_and_show_first_page();
        self
    }

    /// Returns what to tell the learner if some of their work was set aside on resuming.
    pub(super) fn outdated_work_notice(&self) -> Option<String> {
        let outdated = self.screen.progress_to_save(None).outdated;
        let newly_outdated = outdated.difference(&self.base.as_ref()?.outdated);
        let titles: BTreeSet<_> = newly_outdated
            .map(|it| format!("\"{}\"", it.page))
            .collect();
        (!titles.is_empty()).then(|| {
            let titles = join_with_and(titles);
            format!("The lesson has changed. Your steps on {titles} were set aside in the progress file.")
        })
    }

    pub(super) fn document(&self) -> Document {
        let progress = self.screen.progress_to_save(None);
        Document::new(self.base.clone(), SaveData::LessonProgress(progress))
    }
}

impl App {
    /// Returns the effects that save all unsaved work. Call it before the program ends.
    #[must_use]
    pub fn take_final_save_effects(&mut self) -> Vec<Effect> {
        self.save_activity_if_changed();
        self.take_effects()
    }

    /// Returns the save key of the open run or lesson.
    pub fn current_save_file_key(&self) -> Option<SaveFileKey> {
        self.document().map(Document::key)
    }

    pub(super) fn document(&self) -> Option<&Document> {
        self.screens.top_activity()?.document.as_ref()
    }

    /// Saves the current activity if it has changed.
    pub(super) fn save_activity_if_changed(&mut self) {
        if let Some(changed) = self
            .screens
            .top_activity_mut()
            .and_then(Activity::refresh_document)
        {
            self.queue_document_save(changed);
        }
    }

    /// Saves unless that would delay the next key press. The periodic save covers a large run.
    pub(super) fn save_unless_large(&mut self) {
        if !self.document().is_some_and(|it| it.current().is_large()) {
            self.save_activity_if_changed();
        }
    }

    pub(super) fn save_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.save_activity_if_changed();
        self.effects.push(effect);
        self.take_effects()
    }

    /// Writes `run` to a file of its own, and returns its document.
    pub(super) fn save_as_new_run(&mut self, run: Scenario) -> Document {
        let document = self.new_run_document(run);
        self.queue_document_save(document.clone());
        document
    }

    fn queue_document_save(&mut self, document: Document) {
        self.library.record_save(document.current());
        self.effects.push(Effect::Save(Box::new(document)));
    }

    /// Creates a document that saves `run` to a new file.
    pub(super) fn new_run_document(&mut self, run: Scenario) -> Document {
        self.run_file_count += 1;
        let stem = format!("{}-{}", self.settings.window_id, self.run_file_count);
        Document::new(None, SaveData::Run(stem, run))
    }
}
