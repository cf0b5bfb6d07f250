//! The lessons, the saved runs and the user's progress.

use std::sync::Arc;

use itertools::Itertools;

use super::save_data::SaveData;
use super::saved_run::SavedRun;
use crate::engine::wording::{format_count, join_with_and};
use crate::lesson::format::{Lesson, LessonTrack};
use crate::lesson::{ExerciseContents, LessonProgress, built_in_lessons};

/// The id of the built-in slides.
pub(super) const SLIDES_ID: &str = "slides";

/// The lessons, the saved runs and the user's progress. The default has only the built-in lessons.
///
/// The library has one entry per saved file. Saving a file again replaces its entry.
#[derive(Clone, Debug, Default)]
pub struct ContentLibrary {
    /// The saved runs, newest first.
    saved_runs: Vec<SavedRun>,
    /// Lessons loaded from files, in addition to the built-in ones.
    custom_lessons: Vec<Arc<Lesson>>,
    /// The progress in each lesson, most recently saved first.
    lesson_progress: Vec<LessonProgress>,
}

impl ContentLibrary {
    /// Returns the saved runs, newest first.
    pub fn saved_runs(&self) -> &[SavedRun] {
        &self.saved_runs
    }

    /// Returns the lessons that were loaded from files.
    pub fn custom_lessons(&self) -> &[Arc<Lesson>] {
        &self.custom_lessons
    }

    /// Returns every lesson, including the FAQ.
    pub fn all_lessons(&self) -> impl Iterator<Item = &Arc<Lesson>> {
        self.custom_lessons.iter().chain(built_in_lessons())
    }

    /// Returns the lessons that menus list, in course order.
    pub fn menu_lessons(&self) -> impl Iterator<Item = &Arc<Lesson>> {
        let mut built_in: Vec<_> =
            built_in_lessons().iter().filter(|lesson| lesson.track.is_some()).collect();
        built_in.sort_by_key(|lesson| lesson.track);
        self.custom_lessons.iter().chain(built_in)
    }

    /// Returns the heading under which `lesson` is listed.
    pub fn lesson_group(&self, lesson: &Arc<Lesson>) -> &'static str {
        let is_custom = self.custom_lessons.iter().any(|custom| Arc::ptr_eq(custom, lesson));
        lesson.track.filter(|_| !is_custom).map_or("From files and links", LessonTrack::heading)
    }

    /// Returns the lesson with the id `id`.
    pub fn find_lesson(&self, id: &str) -> Option<&Arc<Lesson>> {
        self.all_lessons().find(|lesson| lesson.id == id)
    }

    pub(super) fn slides(&self) -> &Arc<Lesson> {
        self.find_lesson(SLIDES_ID).expect("the slides are built in")
    }

    /// Returns the built-in lesson that follows `lesson` in the course. No lesson follows a
    /// lecture.
    pub(super) fn lesson_after(&self, lesson: &Lesson) -> Option<&Arc<Lesson>> {
        let built_in = self.menu_lessons().skip(self.custom_lessons.len());
        let course = built_in.filter(|other| other.track != Some(LessonTrack::Lecture));
        course.skip_while(|other| other.id != lesson.id).nth(1)
    }

    /// Adds `lesson` and returns it. It replaces any custom lesson that has the same id.
    pub fn add_or_replace_lesson_by_id(&mut self, lesson: Lesson) -> Arc<Lesson> {
        let added = self.insert_custom_lesson(lesson);
        self.custom_lessons.retain(|other| other.id != added.id || Arc::ptr_eq(other, &added));
        added
    }

    /// Adds `lesson` and returns it. It replaces any lesson that was loaded from the same file. If
    /// a lesson from another file has the same id, both are kept, and
    /// [`Self::duplicate_id_warning`] reports them.
    pub fn add_or_replace_lesson_by_file(&mut self, lesson: Lesson) -> Arc<Lesson> {
        self.custom_lessons.retain(|other| other.file != lesson.file);
        self.insert_custom_lesson(lesson)
    }

    fn insert_custom_lesson(&mut self, mut lesson: Lesson) -> Arc<Lesson> {
        lesson.id = Self::custom_id(&lesson.id);
        let lesson = Arc::new(lesson);
        self.custom_lessons.insert(0, Arc::clone(&lesson));
        lesson
    }

    /// Returns the id under which the library lists a custom lesson. It differs from the lesson's
    /// own `id` if a built-in lesson has that one, so that the two don't share their progress.
    pub fn custom_id(id: &str) -> String {
        let is_taken = built_in_lessons().iter().any(|built_in| built_in.id == id);
        if is_taken { format!("{id}-2") } else { id.to_owned() }
    }

    /// Removes the custom lesson `id`. The progress in it is kept, in case it is added again.
    pub fn remove_lesson(&mut self, id: &str) {
        let id = Self::custom_id(id);
        self.custom_lessons.retain(|lesson| lesson.id != id);
    }

    /// Returns a warning if several lesson files have the id `id`.
    pub fn duplicate_id_warning(&self, id: &str) -> Option<String> {
        let with_id = self.custom_lessons.iter().filter(|lesson| lesson.id == id);
        let files: Vec<_> = with_id.map(|lesson| lesson.file.clone()).sorted().collect();
        (files.len() > 1).then(|| {
            format!(
                "{} have the same id, `{id}`, so they share one record of progress. If one is \
                 an older version of the other, or a copy for students, move it to another \
                 folder. Otherwise, give each lesson its own `id`.",
                join_with_and(files)
            )
        })
    }

    /// Returns the [`Self::duplicate_id_warning`] of each id that has one.
    pub fn duplicate_id_warnings(&self) -> impl Iterator<Item = String> {
        self.custom_lessons
            .iter()
            .map(|lesson| &lesson.id)
            .sorted()
            .dedup()
            .filter_map(|id| self.duplicate_id_warning(id))
    }

    /// Returns the user's progress in every lesson that was ever opened.
    pub fn all_progress(&self) -> &[LessonProgress] {
        &self.lesson_progress
    }

    /// Returns the user's progress in `lesson`, if it was ever opened.
    pub fn lesson_progress(&self, lesson: &Lesson) -> Option<&LessonProgress> {
        self.lesson_progress.iter().find(|progress| progress.lesson == lesson.id)
    }

    /// Returns a short summary of the user's progress in `lesson`. If they have never opened it,
    /// returns the lesson's length instead.
    pub fn lesson_status(&self, lesson: &Lesson) -> String {
        match self.lesson_progress(lesson) {
            Some(progress) => progress.status(lesson),
            None if lesson.minutes > 0 => format!("{} min", lesson.minutes),
            None => format_count(lesson.pages.len(), "page", "pages"),
        }
    }

    /// Returns the 1-based page at which `lesson` resumes, or `None` if it was never opened or
    /// starts over.
    pub fn resume_page_number(&self, lesson: &Lesson) -> Option<usize> {
        let progress = self.lesson_progress(lesson)?.matched_to(&ExerciseContents::all_in(lesson));
        (!starts_over(lesson, &progress)).then(|| progress.page_index_in(lesson) + 1)
    }

    /// Returns the lesson or lecture that the user had open last. The built-in slides don't count,
    /// because the home screen has an item that resumes them. Nor does the FAQ, which no menu lists.
    pub(super) fn last_opened_lesson(&self) -> Option<&Arc<Lesson>> {
        let ids = self.lesson_progress.iter().map(|progress| &progress.lesson);
        let find_in_menus = |id: &String| self.menu_lessons().find(|lesson| lesson.id == *id);
        ids.filter(|id| *id != SLIDES_ID).find_map(find_in_menus)
    }

    /// Returns the lesson to continue with. This is the lesson that was open last, if it can be
    /// resumed, and otherwise the next lesson that isn't done. If all lessons are done, returns the
    /// slides.
    pub fn suggested_lesson(&self) -> &Arc<Lesson> {
        let latest = self.last_opened_lesson();
        if let Some(lesson) = latest.filter(|lesson| self.resume_page_number(lesson).is_some()) {
            return lesson;
        }
        let mut lessons: Vec<_> = self.menu_lessons().collect();
        lessons.retain(|lesson| lesson.track != Some(LessonTrack::Lecture));
        let position = lessons.iter().position(|lesson| Some(*lesson) == latest);
        lessons.rotate_left(position.unwrap_or(0));
        let is_done = |lesson: &Lesson| {
            self.lesson_progress(lesson).is_some_and(|progress| progress.is_done(lesson))
        };
        lessons.into_iter().find(|lesson| !is_done(lesson)).unwrap_or_else(|| self.slides())
    }

    /// Returns the title of the suggested lesson, followed by the page at which it resumes. If
    /// there is no page to resume at, the title is followed by the lesson's
    /// [status](Self::lesson_status).
    pub(super) fn describe_suggested_lesson(&self) -> String {
        let lesson = self.suggested_lesson();
        let place = match self.resume_page_number(lesson) {
            Some(page) => format!("page {page} of {}", lesson.pages.len()),
            None => self.lesson_status(lesson),
        };
        format!("{} ({place})", lesson.title)
    }

    /// Returns the run that the home screen's "Sandbox" item resumes: the newest saved run that is
    /// not an experiment.
    pub fn latest_resumable_run(&self) -> Option<&SavedRun> {
        // An unreadable run is skipped, because it has neither a save time nor any actions.
        self.saved_runs
            .iter()
            .find(|run| !run.is_experiment && (run.saved_at.is_some() || run.action_count > 0))
    }

    /// Returns a notice if any saved run can't be read. The sandbox can't resume such a run, so the
    /// user might otherwise think that it is gone.
    pub(super) fn unreadable_runs_notice(&self) -> Option<String> {
        let count = self.saved_runs.iter().filter(|run| run.is_unreadable).count();
        let runs = format_count(count, "saved run", "saved runs");
        (count > 0).then(|| format!("{runs} can't be opened. To see why, go to Saved runs."))
    }

    pub(super) fn find_run(&self, file_stem: &str) -> Option<&SavedRun> {
        self.saved_runs.iter().find(|run| run.file_stem == file_stem)
    }

    /// Records that the saved run `file_stem` has been deleted.
    pub fn forget_run(&mut self, file_stem: &str) {
        self.saved_runs.retain(|run| run.file_stem != file_stem);
    }

    /// Marks the saved run `file_stem` as unreadable, so that the sandbox stops trying to resume
    /// it. Only the start of a file is parsed for the list of runs, so an error may not show up
    /// until the run is opened.
    pub(super) fn mark_unreadable(&mut self, file_stem: &str) {
        if self.find_run(file_stem).is_some() {
            self.list_run(SavedRun::unreadable(file_stem));
        }
    }

    /// Adds `run` to the saved runs, or replaces its entry. Runs are sorted by the save time stored
    /// inside each file, so copying the files doesn't change their order.
    pub fn list_run(&mut self, run: SavedRun) {
        self.forget_run(&run.file_stem);
        let newer_count = self.saved_runs.partition_point(|other| other.saved_at > run.saved_at);
        self.saved_runs.insert(newer_count, run);
    }

    /// Updates the library with `data`. Lesson progress moves to the front of its list.
    pub fn update_from_saved_data(&mut self, data: &SaveData) {
        match data {
            SaveData::Run(stem, scenario) => self.list_run(SavedRun::new(stem.clone(), scenario)),
            SaveData::LessonProgress(progress) => {
                self.lesson_progress.retain(|other| other.lesson != progress.lesson);
                self.lesson_progress.insert(0, progress.clone());
            }
        }
    }
}

/// Returns `true` if `lesson` opens at its start, although it has `progress`, which must be matched
/// to it. That is so if the user stopped on the last page, and has either completed the lesson or
/// only clicked through it. A lecture, however, resumes even on its last page.
pub(super) fn starts_over(lesson: &Lesson, progress: &LessonProgress) -> bool {
    lesson.track != Some(LessonTrack::Lecture)
        && lesson.page_after(progress.page_index_in(lesson) + 1).is_none()
        && (progress.is_done(lesson) || progress.is_only_clicked_through(lesson))
}
