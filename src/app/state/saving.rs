//! Autosave: decides when the user's open work is saved.

use std::time::Duration;

use crate::app::save_data::{SaveData, SaveKey};
use crate::app::screen::Screen;

use super::{App, Effect};

/// Runs up to this many steps are saved after every key press. Saving takes time linear in the
/// length of the run, so saves of longer runs are deferred.
const MAX_STEPS_FOR_IMMEDIATE_SAVE: u32 = 300;
/// The minimum time between two saves of a long run, and of any run during autoplay.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct SaveState {
    /// The lesson progress or exam history as it was when it was opened or last saved.
    baseline: Option<SaveData>,
    last_run_save: Duration,
    /// Number of run files that this window has allocated.
    run_count: usize,
}

impl App {
    /// Returns the effects that save all unsaved work. Call it before the program ends.
    pub fn save_now(&mut self) -> Vec<Effect> {
        let mut effects = Vec::from_iter(self.save_run_now());
        effects.extend(self.save_progress());
        effects
    }

    /// Returns the save key of the open run, lesson or exam practice.
    pub fn open_work(&self) -> Option<SaveKey> {
        match self.screens.get(1)? {
            Screen::Run(run) => run.file.clone().map(SaveKey::Run),
            _ => self.saving.baseline.as_ref().map(SaveData::key),
        }
    }

    pub(super) fn save_then(&mut self, effect: Effect) -> Vec<Effect> {
        let mut effects = self.save_now();
        effects.push(effect);
        effects
    }

    pub(super) fn save_after_input(&mut self) -> Option<Effect> {
        match self.screens.get(1) {
            Some(Screen::Run(screen))
                if screen.run().branch_length() > MAX_STEPS_FOR_IMMEDIATE_SAVE =>
            {
                None
            }
            Some(Screen::Run(_)) => self.save_run_now(),
            _ => self.save_progress(),
        }
    }

    pub(super) fn save_run_if_due(&mut self) -> Option<Effect> {
        let is_due = self.uptime.saturating_sub(self.saving.last_run_save) >= SAVE_INTERVAL;
        is_due.then(|| self.save_run_now()).flatten()
    }

    /// Saves the sandbox run if it has changed. Runs on top of a lesson are part of its progress.
    pub(super) fn save_run_now(&mut self) -> Option<Effect> {
        let Some(Screen::Run(screen)) = self.screens.get_mut(1) else {
            return None;
        };
        if !std::mem::take(&mut screen.has_unsaved_changes) {
            return None;
        }
        let file = screen.file.get_or_insert_with(|| {
            self.saving.run_count += 1;
            format!("{}-{}", self.settings.window_id, self.saving.run_count)
        });
        let data = SaveData::Run(file.clone(), screen.to_scenario());
        self.saving.last_run_save = self.uptime;
        Some(self.record(data))
    }

    /// Saves the lesson progress or exam history if it has changed. Merely opening it is not a
    /// change.
    fn save_progress(&mut self) -> Option<Effect> {
        let current = match &self.screens[1..] {
            [Screen::Exam(exam), ..] => Some(SaveData::ExamPractice(exam.history().clone())),
            [Screen::Lesson(lesson), Screen::Run(run), ..] => {
                lesson.progress(Some(run)).map(SaveData::LessonProgress)
            }
            [Screen::Lesson(lesson), ..] => lesson.progress(None).map(SaveData::LessonProgress),
            _ => None,
        };
        let baseline = std::mem::replace(&mut self.saving.baseline, current.clone())?;
        let changed =
            current.filter(|current| *current != baseline && current.key() == baseline.key())?;
        Some(self.record(changed))
    }

    fn record(&mut self, mut data: SaveData) -> Effect {
        self.library.record(&mut data);
        Effect::Save(Box::new(data))
    }
}
