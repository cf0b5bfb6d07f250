//! Autosave: decides when the user's open work is saved.

use std::time::Duration;

use crate::app::save_data::{SaveData, SaveFileKey};
use crate::app::screen::Screen;

use super::{App, Effect};

/// Runs up to this many steps are saved after every key press. Saving takes time linear in the
/// length of the run, so saves of longer runs are deferred.
const MAX_STEPS_FOR_IMMEDIATE_SAVE: u32 = 300;
/// The minimum time between two saves of a long run, and of any run during autoplay.
const SAVE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct AutosaveState {
    /// The lesson progress or exam history as it was when it was opened or last saved.
    baseline: Option<SaveData>,
    last_run_save: Duration,
    /// Number of run files that this window has allocated.
    run_count: usize,
}

impl App {
    /// Returns the effects that save all unsaved work. Call it before the program ends.
    pub fn take_final_save_effects(&mut self) -> Vec<Effect> {
        self.queue_all_saves();
        self.take_effects()
    }

    /// Returns the save key of the open run, lesson or exam practice.
    pub fn current_save_key(&self) -> Option<SaveFileKey> {
        match self.screen_stack.get(1)? {
            Screen::Run(run) => run.autosave_file()?.stem.clone().map(SaveFileKey::Run),
            _ => self.saving.baseline.as_ref().map(SaveData::file_key),
        }
    }

    pub(super) fn save_all_then_emit(&mut self, effect: Effect) -> Vec<Effect> {
        self.queue_all_saves();
        self.effects.push(effect);
        self.take_effects()
    }

    pub(super) fn queue_all_saves(&mut self) {
        self.save_run();
        self.save_progress();
    }

    pub(super) fn save_after_input(&mut self) {
        match self.screen_stack.get(1) {
            Some(Screen::Run(screen))
                if screen.run_tree().branch_length() > MAX_STEPS_FOR_IMMEDIATE_SAVE => {}
            Some(Screen::Run(_)) => self.save_run(),
            _ => self.save_progress(),
        }
    }

    pub(super) fn save_run_if_due(&mut self) {
        if self.uptime.saturating_sub(self.saving.last_run_save) >= SAVE_INTERVAL {
            self.save_run();
        }
    }

    /// Saves the sandbox run if it has changed. Runs on top of a lesson are part of its progress.
    pub(super) fn save_run(&mut self) {
        let Some(Screen::Run(screen)) = self.screen_stack.get_mut(1) else {
            return;
        };
        let Some(file) = screen.autosave_file_mut().filter(|file| file.is_outdated) else {
            return;
        };
        file.is_outdated = false;
        let stem = file.stem.get_or_insert_with(|| {
            self.saving.run_count += 1;
            format!("{}-{}", self.settings.window_id, self.saving.run_count)
        });
        let data = SaveData::Run(stem.clone(), screen.to_scenario());
        self.saving.last_run_save = self.uptime;
        self.record_and_queue_save(data);
    }

    /// Saves the lesson progress or exam history if it has changed. Merely opening it is not a
    /// change.
    fn save_progress(&mut self) {
        let current = match &self.screen_stack[1..] {
            [Screen::Exam(exam), ..] => {
                Some(SaveData::ExamPractice(exam.practice_history().clone()))
            }
            [Screen::Lesson(lesson), above @ ..] => lesson
                .progress_to_save(above.first())
                .map(SaveData::LessonProgress),
            _ => None,
        };
        let baseline = std::mem::replace(&mut self.saving.baseline, current.clone());
        if let (Some(current), Some(baseline)) = (current, baseline)
            && current.file_key() == baseline.file_key()
            && current != baseline
        {
            self.record_and_queue_save(current);
        }
    }

    fn record_and_queue_save(&mut self, mut data: SaveData) {
        self.library.merge_and_record_save(&mut data);
        self.effects.push(Effect::Save(Box::new(data)));
    }
}
