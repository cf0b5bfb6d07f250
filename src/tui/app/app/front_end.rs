//! What the front end tells the app: the files to open, the outcomes of effects, and the layout of
//! the screen.

use std::collections::BTreeSet;

use super::App;
use crate::engine::syntax::FileError;
use crate::lesson::format::{Lesson, is_lesson_source};
use crate::tui::app::effect::{Effect, EffectOutcome, FollowUp};
use crate::tui::app::handlers::{autoplay, save_as};
use crate::tui::app::input::InputDevice;
use crate::tui::app::library::ContentLibrary;
use crate::tui::app::notice::Notice;
use crate::tui::app::overlay::lists::{replace_file_picker, update_run_statuses};
use crate::tui::app::overlay::menus;
use crate::tui::app::panel::{PanelFit, PanelTab};
use crate::tui::app::save_data::{SaveData, SaveFileKey};
use crate::tui::app::session::Session;
use crate::tui::app::session::free_play::FreePlay;
use crate::tui::app::session::free_play::options::unsafe_settings_reminder;
use crate::tui::app::workspace::Workspace;

impl App {
    /// Opens `session` in place of any that are open.
    #[must_use]
    pub fn open(&mut self, session: Session) -> Vec<Effect> {
        self.handle_input(|app| Ok(app.close_all_and_open(session)))
    }

    /// Opens a new sandbox in timed mode, in place of any open sessions.
    #[must_use]
    pub fn open_timed_sandbox(&mut self) -> Vec<Effect> {
        self.handle_input(|app| {
            // Turn timed mode on before opening the sandbox. Turning it on afterwards would count
            // as a change, and the sandbox would be saved.
            let mut sandbox = Session::default_sandbox();
            let follow_up = sandbox.change_free_play(autoplay::toggle_timed_mode)?;
            app.close_all_and_open(sandbox);
            app.panel.open_tab(PanelTab::Costs);
            Ok(follow_up)
        })
    }

    /// Opens the saved run `file_stem` in response to [`Effect::OpenSavedRun`]. `text` is the
    /// contents of its file.
    ///
    /// `has_exclusive_access` means that no other window can write the file. If it is `false`, or
    /// if only part of the run can be loaded, changes are saved to a copy.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if nothing can be opened. The sessions then stay as they are.
    pub fn open_saved_run(
        &mut self,
        file_stem: &str,
        text: &str,
        has_exclusive_access: bool,
    ) -> Result<Vec<Effect>, FileError> {
        let (session, error) = self.workspace.load_run(file_stem, text, has_exclusive_access)?;
        Ok(self.handle_input(|app| {
            let reminder = session.free_play().and_then(unsafe_settings_reminder);
            app.close_all_and_open(session);
            // Mention any unreadable runs, because one of them may be the run that the user meant
            // to resume.
            let unreadable_runs =
                app.workspace.library().unreadable_runs_notice().filter(|_| has_exclusive_access);
            Ok(error.map(|error| error.to_string()).or(reminder).or(unreadable_runs).into())
        }))
    }

    /// Opens `text`, the contents of the lesson or scenario file `name`. The app never saves to
    /// that file automatically. A lesson opens exactly where the user left off.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if nothing can be opened. The sessions then stay as they are.
    pub fn open_file_contents(&mut self, name: &str, text: &str) -> Result<Vec<Effect>, FileError> {
        if !is_lesson_source(text) {
            return self.open_saved_run(name, text, false);
        }
        let (session, warning) = self.workspace.load_lesson(name, text)?;
        let effects = self.open(session);
        if let Some(warning) = warning {
            self.warn(&warning);
        }
        Ok(effects)
    }

    /// Shows `warning` in front of the current notice.
    pub(super) fn warn(&mut self, warning: &str) {
        self.notice = self.notice.after_warning(self.with_key_names(warning));
    }

    fn close_all_and_open(&mut self, session: Session) -> FollowUp {
        let notice = if session.free_play().is_some_and(FreePlay::is_blank) {
            self.workspace.library().unreadable_runs_notice()
        } else {
            session.opening_notice()
        };
        self.close_sessions(Workspace::close_all);
        if session.opens_with_plot() {
            self.panel.open_tab(PanelTab::Costs);
        }
        self.workspace.push(session);
        if self.is_timed() {
            self.panel.select_tab(PanelTab::Costs);
        }
        notice.into()
    }

    /// Closes every session.
    #[must_use]
    pub fn go_home(&mut self) -> Vec<Effect> {
        self.handle_input(|app| {
            app.close_sessions(Workspace::close_all);
            Ok(FollowUp::Nothing)
        })
    }

    /// Moves the session on screen to a frame or step, as [`Session::seek`] does.
    pub fn seek(&mut self, position: usize) {
        if let Ok(session) = self.workspace.session_mut() {
            session.seek(position);
        }
    }

    /// Replaces the open lesson with a new version of its file, and stays on the same page. If the
    /// new version has an error, keeps the old version open and shows the error.
    ///
    /// Any saves stay queued, and are returned with the effects of the next input or tick.
    pub fn reload_lesson(&mut self, lesson: Result<Lesson, FileError>) {
        self.notice = Notice::default();
        if let Some(text) = self.workspace.reload_lesson(lesson) {
            self.notify(text);
        }
    }

    /// Returns the effects that save all unsaved work. Call it before the program ends.
    #[must_use]
    pub fn take_effects_to_save_now(&mut self) -> Vec<Effect> {
        self.workspace.save_if_changed();
        self.workspace.take_effects()
    }

    /// Returns the effects that save the session on screen, even if it has not changed.
    #[must_use]
    pub fn save_even_if_unchanged(&mut self) -> Vec<Effect> {
        self.workspace.mark_unsaved();
        self.take_effects_to_save_now()
    }

    /// Returns an unused file for the run that is saved in `file`. If that run is open, its changes
    /// are saved to the new file from now on. Call this when another window has written `file`.
    pub fn give_run_new_file(&mut self, file: &SaveFileKey) -> SaveFileKey {
        self.workspace.give_run_new_file(file)
    }

    /// Records whether another window has removed `file`. If it has, the run or lesson is marked as
    /// not saved until its next change.
    pub fn set_file_removed(&mut self, file: SaveFileKey, is_removed: bool) {
        self.workspace.save_status_mut().set_removed(file, is_removed);
    }

    /// Tells the user the outcome of an effect. If the outcome requires a decision, such as whether
    /// to replace a file, also opens a prompt for that decision.
    #[must_use]
    pub fn handle_outcome(&mut self, outcome: EffectOutcome) -> Vec<Effect> {
        match outcome {
            EffectOutcome::RunDeleted(file_stem) => self.finish_deleting_run(&file_stem),
            EffectOutcome::FileWritten { path, notice } => {
                return self
                    .handle_input(|app| save_as::finish_write(&mut app.workspace, &path, &notice));
            }
            EffectOutcome::FileHoldsRun { path, full_path } => {
                self.overlays.open(replace_file_picker(&path));
                self.notify(format!("{full_path} already exists."));
            }
            EffectOutcome::FileNotReplaceable { path, reason } => {
                if let Ok(prompt) = menus::file_name_prompt(&path, &self.workspace) {
                    self.overlays.open(prompt);
                }
                self.notify(format!("Choose another name: {path} {reason}."));
            }
            EffectOutcome::QuitWouldLoseWork(error) => {
                let warning = self.workspace.save_status_mut().warn_before_quitting(error);
                self.update_open_list_of_runs();
                self.show_failure(warning);
            }
            EffectOutcome::Failed(reason) => self.show_failure(reason),
        }
        Vec::new()
    }

    fn show_failure(&mut self, text: String) {
        self.notify(text);
        self.is_screen_blanked = false;
    }

    fn finish_deleting_run(&mut self, file_stem: &str) {
        if let Some(run) = self.workspace.library().find_run(file_stem) {
            self.notice = Notice::new(format!("Deleted \"{}\".", run.label()));
        }
        self.library_mut().forget_run(file_stem);
        // This fails if no saved run is left. The home menu then stays on screen.
        _ = self.return_to_saved_runs();
    }

    /// Returns the library, so that the front end can record which runs and lessons other windows
    /// have added or removed. The open sessions are not affected.
    pub const fn library_mut(&mut self) -> &mut ContentLibrary {
        self.workspace.library_mut()
    }

    /// Records `data`, which another window has saved. Progress in the open lesson replaces this
    /// window's progress. To keep any unsaved work, the caller must first merge it into `data`.
    pub fn receive_other_windows_data(&mut self, data: &SaveData) {
        self.workspace.receive_other_windows_data(data);
    }

    /// Sets [`Self::save_error`], and tells the user when saving starts to fail and when it works
    /// again. Returns `true` if the error has changed.
    pub fn announce_if_save_error_changed(&mut self, error: Option<String>) -> bool {
        if error.as_deref() == self.save_error() {
            return false;
        }
        if let Some(notice) = self.workspace.save_status_mut().update_error(error) {
            self.notify(notice);
        }
        self.update_open_list_of_runs();
        true
    }

    /// Records that every [`Effect::Save`] so far has been written, except those of `files`. While
    /// saving fails, these files are marked as not saved. Returns `true` if that changes any mark.
    pub fn set_unwritten_files(&mut self, files: BTreeSet<SaveFileKey>) -> bool {
        let has_changed = self.workspace.save_status_mut().set_unwritten(files);
        if has_changed {
            self.update_open_list_of_runs();
        }
        has_changed
    }

    fn update_open_list_of_runs(&mut self) {
        if let Some(list) = self.overlays.picker_mut() {
            update_run_statuses(list, &self.workspace);
        }
    }

    /// Shows `text` until the next key press.
    pub fn notify(&mut self, text: impl Into<String>) {
        self.notice = Notice::new(self.with_key_names(&text.into()));
    }

    /// Sets the current time in seconds since the Unix epoch. The app has no clock of its own.
    pub const fn set_unix_time(&mut self, seconds: u64) {
        self.workspace.set_unix_time(seconds);
    }

    /// Turns the animation of steps and plots on or off.
    pub const fn set_animation(&mut self, is_on: bool) {
        self.settings.no_animation = !is_on;
    }

    /// Sets whether the screen is drawn with ASCII characters only. See [`Self::spell_keys`].
    pub const fn set_ascii(&mut self, is_ascii: bool) {
        self.is_ascii = is_ascii;
    }

    /// Sets the input device. It determines whether on-screen text refers to keys or to a phone's
    /// buttons.
    pub const fn set_input_device(&mut self, device: InputDevice) {
        self.input_device = device;
    }

    /// Records how the panel fit on the screen in the last redraw. `scroll` is the panel's scroll
    /// offset, which the widget has clamped to the length of its contents.
    pub const fn set_panel_fit_and_scroll(&mut self, fit: PanelFit, scroll: isize) {
        self.panel.set_fit_and_scroll(fit, scroll);
    }

    /// Records whether the last redraw cut off the end of the notice, in which case ↓ scrolls it.
    pub const fn set_notice_cut_off(&mut self, is_cut_off: bool) {
        self.notice.set_cut_off(is_cut_off);
    }
}
