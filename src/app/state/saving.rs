//! Autosave: decides when the user's open work is saved.
//!
//! Screens don't track their changes. Work is saved if it differs from its last snapshot.

use std::time::Duration;

use crate::app::save_data::{SaveData, SaveFileKey};

use super::screen_stack::Activity;
use super::{App, Effect};

/// The minimum time between two saves of a large run, and of any run during autoplay.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct AutosaveState {
    last_save: Duration,
    /// Whether to save as soon as [`SAVE_INTERVAL`] has passed.
    pub(super) is_deferred: bool,
    /// Number of run files that this window has allocated.
    run_count: usize,
}

impl App {
    /// Returns the effects that save all unsaved work. Call it before the program ends.
    #[must_use]
    pub fn take_final_save_effects(&mut self) -> Vec<Effect> {
        self.save_changes();
        self.take_effects()
    }

    /// Returns the save key of the open run, lesson or exam practice.
    pub fn current_save_key(&self) -> Option<SaveFileKey> {
        self.last_snapshot().map(SaveData::file_key)
    }

    pub(super) fn save_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.save_changes();
        self.effects.push(effect);
        self.take_effects()
    }

    pub(super) fn save_after_input(&mut self) {
        if self.last_snapshot().is_some_and(SaveData::is_large) {
            self.saving.is_deferred = true;
        } else {
            self.save_changes();
        }
    }

    pub(super) fn save_if_due(&mut self) {
        if self.uptime >= self.saving.last_save + SAVE_INTERVAL {
            self.save_if_deferred();
        }
    }

    pub(super) fn save_if_deferred(&mut self) {
        if self.saving.is_deferred {
            self.save_changes();
        }
    }

    pub(super) fn save_changes(&mut self) {
        self.saving.is_deferred = false;
        self.saving.last_save = self.uptime;
        if let Some(data) = self.screens.activity_mut().and_then(Activity::take_changes) {
            self.save(data);
        }
    }

    pub(super) fn save(&mut self, mut data: SaveData) {
        self.library.record_save(&mut data);
        self.effects.push(Effect::Save(Box::new(data)));
    }

    pub(super) fn new_run_file_stem(&mut self) -> String {
        self.saving.run_count += 1;
        format!("{}-{}", self.settings.window_id, self.saving.run_count)
    }

    pub(super) fn last_snapshot(&self) -> Option<&SaveData> {
        self.screens.activity()?.snapshot.as_ref()
    }
}
