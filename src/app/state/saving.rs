//! Autosave: decides when the user's open work is saved.

use std::time::Duration;

use crate::app::save_data::{SaveData, SaveFileKey};
use crate::app::screen::Screen;

use super::screen_stack::Activity;
use super::{App, Effect};

/// Runs up to this many steps are saved after every key press. Saving takes time linear in the
/// length of the run, so saves of longer runs are deferred.
const MAX_STEPS_FOR_IMMEDIATE_SAVE: u32 = 300;
/// The minimum time between two saves of a long run, and of any run during autoplay.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct AutosaveState {
    last_run_save: Duration,
    /// Number of run files that this window has allocated.
    run_count: usize,
}

impl AutosaveState {
    fn new_run_file_stem(&mut self, window_id: &str) -> String {
        self.run_count += 1;
        format!("{window_id}-{}", self.run_count)
    }
}

impl App {
    /// Returns the effects that save all unsaved work. Call it before the program ends.
    #[must_use]
    pub fn take_final_save_effects(&mut self) -> Vec<Effect> {
        self.queue_all_saves();
        self.take_effects()
    }

    /// Returns the save key of the open run, lesson or exam practice.
    pub fn current_save_key(&self) -> Option<SaveFileKey> {
        let activity = self.screens.activity()?;
        match &activity.owner {
            Screen::Run(run) => run.autosave_file()?.stem.clone().map(SaveFileKey::Run),
            _ => activity.saved_progress.as_ref().map(SaveData::file_key),
        }
    }

    pub(super) fn save_all_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.queue_all_saves();
        self.effects.push(effect);
        self.take_effects()
    }

    pub(super) fn queue_all_saves(&mut self) {
        self.save_run();
        let activity = self.screens.activity_mut();
        if let Some(progress) = activity.and_then(Activity::take_unsaved_progress) {
            self.record_and_queue_save(progress);
        }
    }

    pub(super) fn save_after_input(&mut self) {
        let is_long_run = matches!(self.activity_screen(), Some(Screen::Run(screen))
            if screen.run_tree().branch_length() > MAX_STEPS_FOR_IMMEDIATE_SAVE);
        if !is_long_run {
            self.queue_all_saves();
        }
    }

    pub(super) fn save_run_if_due(&mut self) {
        if self.uptime.saturating_sub(self.saving.last_run_save) >= SAVE_INTERVAL {
            self.save_run();
        }
    }

    /// Saves the sandbox run if it has changed. Runs on top of a lesson are part of its progress.
    pub(super) fn save_run(&mut self) {
        let Some(Screen::Run(screen)) = self.screens.activity_mut().map(|it| &mut it.owner) else {
            return;
        };
        let Some(file) = screen.autosave_file_mut().filter(|file| file.is_outdated) else {
            return;
        };
        file.is_outdated = false;
        let stem = file
            .stem
            .get_or_insert_with(|| self.saving.new_run_file_stem(&self.settings.window_id));
        let data = SaveData::Run(stem.clone(), screen.to_scenario());
        self.saving.last_run_save = self.uptime;
        self.record_and_queue_save(data);
    }

    /// Saves the run on top so that it appears in the jump list, even if it is a scratch run.
    pub(super) fn save_run_on_top(&mut self) {
        match self.screens.top() {
            Screen::Run(scratch) if scratch.autosave_file().is_none() => {
                let stem = self.saving.new_run_file_stem(&self.settings.window_id);
                self.record_and_queue_save(SaveData::Run(stem, scratch.to_scenario()));
            }
            _ => self.save_run(),
        }
    }

    fn record_and_queue_save(&mut self, mut data: SaveData) {
        self.library.merge_and_record_save(&mut data);
        self.effects.push(Effect::Save(Box::new(data)));
    }
}
