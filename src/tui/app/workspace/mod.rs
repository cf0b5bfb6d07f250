//! The user's work: the library of lessons and saved runs, and the stack of open [`Session`]s.
//!
//! Changing the run on a lesson's page, for example by crashing a node, doesn't change the lesson.
//! Instead, [`Workspace::change_run_or_fork`] pushes an [experiment](Session) on top of the lesson,
//! and applies the change there.

mod autosaver;
mod save_status;

use std::sync::Arc;
use std::time::Duration;

use super::effect::{Effect, FollowUp, UpdateResult};
use super::input::InputError;
use super::library::ContentLibrary;
use super::save_data::{SaveData, SaveFileKey};
use super::session::free_play::{FreePlay, experiment, resume};
use super::session::guide::Guide;
use super::session::{Session, load_scenario};
use crate::engine::syntax::{FileError, Scenario};
use crate::lesson::format::Lesson;
use autosaver::Autosaver;
use save_status::SaveStatus;

/// The library and the open sessions. A session is saved before it closes, and before another
/// session opens on top of it.
#[derive(Default)]
pub struct Workspace {
    library: ContentLibrary,
    unix_time: u64,
    /// The last one is on screen.
    sessions: Vec<Session>,
    autosaver: Autosaver,
    save_status: SaveStatus,
    /// Why the newest version of a lesson's file doesn't load.
    reload_error: Option<FileError>,
    /// The file operations that the caller has yet to receive.
    effects: Vec<Effect>,
}

impl Workspace {
    pub(super) fn new(library: ContentLibrary, window_id: String, random_seed: u64) -> Self {
        Self { library, autosaver: Autosaver::new(window_id, random_seed), ..Self::default() }
    }

    /// Returns the lessons, the saved runs and the progress.
    pub const fn library(&self) -> &ContentLibrary {
        &self.library
    }

    /// Returns the current time in seconds since the Unix epoch. Saves are stamped with this time.
    pub const fn unix_time(&self) -> u64 {
        self.unix_time
    }

    pub(super) const fn set_unix_time(&mut self, seconds: u64) {
        self.unix_time = seconds;
    }

    pub(super) const fn save_status(&self) -> &SaveStatus {
        &self.save_status
    }

    pub(super) const fn save_status_mut(&mut self) -> &mut SaveStatus {
        &mut self.save_status
    }

    pub(super) const fn library_mut(&mut self) -> &mut ContentLibrary {
        &mut self.library
    }

    /// Returns the open sessions. The last one is on screen.
    pub fn sessions(&self) -> &[Session] {
        &self.sessions
    }

    pub(super) fn session(&self) -> Result<&Session, InputError> {
        self.sessions.last().ok_or(InputError::NoRun)
    }

    pub(super) fn session_mut(&mut self) -> Result<&mut Session, InputError> {
        self.sessions.last_mut().ok_or(InputError::NoRun)
    }

    /// Returns the files to which the open sessions are saved.
    pub fn files_of_open_sessions(&self) -> impl Iterator<Item = &SaveFileKey> {
        self.sessions.iter().filter_map(Session::file)
    }

    /// Returns the source file of the open lesson, unless that lesson is built in.
    ///
    /// Also returns `None` for an FAQ entry. Its session doesn't hold the student's progress, so
    /// reloading the lesson from that session would overwrite the saved progress.
    pub fn file_of_open_custom_lesson(&self) -> Option<&String> {
        let session = self.sessions.first().filter(|session| session.file().is_some())?;
        let lesson = &session.frame()?.lesson;
        let is_custom = self.library.custom_lessons().contains(lesson);
        is_custom.then_some(&lesson.file)
    }

    /// Returns the save file of the open run or lesson, ignoring any experiments on top of that
    /// session.
    pub fn current_save_file_key(&self) -> Option<&SaveFileKey> {
        let (bottom, above) = self.sessions.split_first()?;
        let above = above.iter().rev().filter(|session| !session.is_experiment());
        above.chain([bottom]).find_map(Session::file)
    }

    /// Opens `session` on top. A run isn't saved until it changes. A lesson is saved at once, so
    /// that "Continue" on the home screen leads to it.
    pub(super) fn push(&mut self, session: Session) {
        self.push_at_own_speed(session.with_speed_of(self.sessions.last()));
    }

    fn push_at_own_speed(&mut self, mut session: Session) {
        self.save_if_changed();
        if session.guide().is_some() {
            self.autosaver.mark_unsaved();
        } else {
            self.autosaver.mark_saved(&session);
            if session.file().is_none() {
                session.set_file(self.autosaver.new_run_file());
            }
        }
        self.sessions.push(session);
    }

    pub(super) fn pop(&mut self) {
        self.save_if_changed();
        self.sessions.pop();
        self.mark_saved();
    }

    pub(super) fn replace(&mut self, session: Session) {
        let session = session.with_speed_of(self.sessions.last());
        self.pop();
        self.push_at_own_speed(session);
    }

    /// Replaces the run on screen with `replay`, which is the same run in another cluster. Both
    /// runs can be reopened later.
    pub(super) fn replace_with_what_if(&mut self, replay: Session) {
        // Force a save if the original is a prepared run, such as one that the model checker found.
        // An unchanged run normally needs no save, because it can be reopened from its file or
        // lesson. A prepared run has neither.
        let original = self.sessions.last().and_then(Session::free_play);
        if original.is_some_and(FreePlay::is_prepared) {
            self.autosaver.mark_unsaved();
        }
        self.replace(replay);
        self.autosaver.mark_unsaved();
    }

    pub(super) fn close_all(&mut self) {
        self.save_if_changed();
        self.sessions.clear();
    }

    /// Applies `change` to the run on screen.
    ///
    /// On a lesson's page, forks an experiment and applies `change` there instead. The experiment
    /// starts at the state after the change, so one step back closes it and returns to the page. If
    /// `change` fails, no experiment opens. While a task is open, every change is refused.
    pub(super) fn change_run_or_fork<T>(
        &mut self,
        change: impl FnOnce(&mut FreePlay) -> Result<T, InputError>,
    ) -> Result<T, InputError> {
        let session = self.session_mut()?;
        session.check_may_experiment()?;
        let Some(mut experiment) = session.fork() else {
            return session.change_free_play(change);
        };
        let revision_of_page = experiment.revision();
        let result = experiment.change_free_play(|play| {
            let result = change(play)?;
            play.start_experiment_here();
            Ok(result)
        })?;
        let has_changed = experiment.revision() != revision_of_page;
        session.reset_message_selector();
        self.push(experiment);
        if has_changed {
            self.autosaver.mark_unsaved();
        }
        Ok(result)
    }

    /// Like [`Self::change_run_or_fork`], but for a change that needs a rival leader, such as a
    /// leader's crash. If the run comes from a page that has only one leader, tries to add a second
    /// leader first.
    pub(super) fn change_run_with_rival(
        &mut self,
        change: impl FnOnce(&mut FreePlay) -> UpdateResult,
    ) -> UpdateResult {
        self.save_if_changed();
        let was_free_play = self.session()?.free_play().is_some();
        let mut original = None;
        let follow_up = self.change_run_or_fork(|play| {
            let Some(mut enlarged) = experiment::with_second_leader(play) else {
                return change(play);
            };
            let follow_up = change(&mut enlarged)?;
            original = Some(std::mem::replace(play, enlarged));
            Ok(follow_up)
        })?;
        let Some(original) = original else {
            return Ok(follow_up);
        };
        // The run with the second leader has only the current branch. If the original has other
        // branches or steps ahead, continue in a new file, so that the old file keeps those steps.
        let has_other_steps =
            original.run().step_count_in_all_branches() > original.run().step_number() as usize;
        let added = if was_free_play && has_other_steps {
            let file = self.autosaver.new_run_file();
            self.session_mut()?.set_file(file);
            let original = self.save_status.describe_replaced_run("original");
            format!("This run now has a second leader, L1. {original}")
        } else {
            "A second leader, L1, has been added to this run.".to_owned()
        };
        self.mark_unsaved();
        Ok(match follow_up {
            FollowUp::Nothing => FollowUp::notice(added),
            FollowUp::Notice(text) => FollowUp::Notice(format!("{added} {text}")),
            FollowUp::Effect(_) => follow_up,
        })
    }

    /// Loads the saved run `file_stem` from `text`, up to the first action that fails. If an action
    /// fails, or if another Paxoscope window may write the file, later changes are saved to a new
    /// file.
    pub(super) fn load_run(
        &mut self,
        file_stem: &str,
        text: &str,
        has_exclusive_access: bool,
    ) -> Result<(Session, Option<FileError>), FileError> {
        let parsed = Scenario::parse(file_stem, text);
        let scenario = parsed.inspect_err(|_| self.library.mark_unreadable(file_stem))?;
        let (title, run, error) = load_scenario(&scenario, file_stem, text)?;
        let mut session = Session::loaded_from(
            &scenario,
            match &scenario.autosave {
                Some(saved) => resume::restore(title, run, saved, &self.library),
                None => FreePlay::sandbox(title, run),
            },
        );
        if has_exclusive_access && error.is_none() {
            session.set_file(SaveFileKey::Run(file_stem.to_owned()));
        }
        Ok((session, error))
    }

    /// Adds the lesson `text` to the library, and loads it exactly where the user left off. Also
    /// returns a warning if the new lesson replaces one with the same id but a different title.
    pub(super) fn load_lesson(
        &mut self,
        name: &str,
        text: &str,
    ) -> Result<(Session, Option<String>), FileError> {
        let lesson = Lesson::parse(name, text)?;
        // Check that the new version runs before it replaces the version in the library.
        Session::lesson(&Arc::new(lesson.clone()))?;
        self.save_if_changed();
        let earlier_lessons = self.library.custom_lessons().to_vec();
        let lesson = self.library.add_or_replace_lesson_by_id(lesson);
        let replaced = earlier_lessons.iter().find(|earlier| earlier.id == lesson.id);
        let warning = replaced.filter(|old| old.title.as_str() != lesson.title.as_str()).map(|old| {
            format!(
                "This lesson has the same id as \"{}\", so it replaces that lesson and takes over \
                 its answers.",
                old.title
            )
        });
        let progress = self.library.lesson_progress(&lesson);
        Ok((Session::lesson_with_progress(&lesson, &self.library, progress)?, warning))
    }

    /// Returns a notice if the file of the lesson on screen has changed but failed to reload.
    pub(super) fn failed_reload_notice(&self) -> Option<String> {
        let (error, frame) = (self.reload_error.as_ref()?, self.sessions.last()?.frame()?);
        (error.file == frame.lesson.file).then(|| format!("Not reloaded: {error}"))
    }

    /// Replaces the open lesson, if there is one, with a new version. Returns what to tell the
    /// user.
    pub(super) fn reload_lesson(&mut self, lesson: Result<Lesson, FileError>) -> Option<String> {
        let result = lesson.and_then(|lesson| self.swap_lesson(lesson));
        self.reload_error = result.as_ref().err().cloned();
        result.ok()?
    }

    fn swap_lesson(&mut self, lesson: Lesson) -> Result<Option<String>, FileError> {
        self.save_if_changed();
        let Some(old) = self.sessions.first().and_then(Session::guide) else {
            return Ok(None);
        };
        // Check that the new version runs before it replaces the version in the library.
        Session::lesson(&Arc::new(lesson.clone()))?;
        let open_progress = old.progress();
        let lesson = self.library.add_or_replace_lesson_by_file(lesson);
        // The author may have changed the lesson's id. Keep any progress saved under the new id.
        let progress = match self.library.lesson_progress(&lesson) {
            Some(saved) if saved.lesson != open_progress.lesson => saved.clone(),
            Some(_) | None => open_progress,
        };
        self.sessions[0] = Session::lesson_with_progress(&lesson, &self.library, Some(&progress))?;
        self.mark_saved();
        let notice = self.sessions[0].guide().and_then(Guide::edit_notice);
        Ok(notice.or_else(|| Some(format!("Reloaded {}.", lesson.file))))
    }

    /// Records `data`, which another Paxoscope window has saved. Progress in the open lesson
    /// replaces this window's progress.
    pub(super) fn receive_other_windows_data(&mut self, data: &SaveData) {
        self.library.update_from_saved_data(data);
        let is_on_screen = self.sessions.len() == 1;
        if let (SaveData::LessonProgress(progress), Some(session)) =
            (data, self.sessions.first_mut())
            && session.file() == Some(&data.file_key())
        {
            session.load_progress_of_other_window(progress);
            if is_on_screen {
                self.mark_saved();
            }
        }
    }

    pub(super) fn give_run_new_file(&mut self, old: &SaveFileKey) -> SaveFileKey {
        let new = self.autosaver.new_run_file();
        for session in self.sessions.iter_mut().filter(|session| session.file() == Some(old)) {
            session.set_file(new.clone());
        }
        new
    }

    pub(super) fn mark_unsaved(&mut self) {
        self.autosaver.mark_unsaved();
    }

    fn mark_saved(&mut self) {
        if let Some(session) = self.sessions.last() {
            self.autosaver.mark_saved(session);
        }
    }

    pub(super) fn save_if_changed(&mut self) {
        if let Some(session) = self.sessions.last_mut()
            && let Some(mut data) = self.autosaver.take_changes(session)
        {
            data.set_time(self.unix_time);
            self.library.update_from_saved_data(&data);
            self.save_status.record_save(data.file_key());
            self.effects.push(Effect::Save(Box::new(data)));
        }
    }

    /// Saves any changes, unless the session is free play with a long run. Saving a long run now
    /// would delay the next key press, so that is left to [`Self::tick`].
    pub(super) fn save_unless_run_is_long(&mut self) {
        let is_long = |session: &Session| {
            session.guide().is_none()
                && session.run().get_or_replay().step_count_in_all_branches()
                    > SaveData::MAX_STEPS_TO_SAVE_AT_ONCE
        };
        if !self.session().is_ok_and(is_long) {
            self.save_if_changed();
        }
    }

    /// Returns `true` if the run on screen has a change that a later [tick](super::App::tick) will
    /// save.
    pub fn has_postponed_save(&self) -> bool {
        let run = self.sessions.last().filter(|session| session.guide().is_none());
        run.is_some_and(|session| self.autosaver.has_changes(session))
    }

    /// Advances time by `elapsed`. Twice a second, saves any changes and asks the caller to look
    /// for changed files.
    pub(super) fn tick(&mut self, elapsed: Duration) {
        if self.autosaver.tick(elapsed) {
            self.save_if_changed();
            self.effects.push(Effect::PollFiles);
        }
    }

    pub(super) fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }
}
