//! Applies [`AppEvent`]s, which open and close screens and pass menu choices on to them.

use std::sync::Arc;

use crate::app::library::SavedRun;
use crate::app::overlay::{Overlay, ReachabilitySearch, RunOptions};
use crate::app::panel::PanelTab;
use crate::app::save_data::SaveData;
use crate::app::screen::{ExamScreen, HomeItem, HomeScreen, LessonScreen, RunScreen, Screen};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::coursework::exam::PracticeHistory;
use crate::sim::rng::Rng;
use crate::syntax::{Lesson, is_lesson_source};

use super::{App, Effect};

impl App {
    /// Opens `screen` on top of the current one.
    #[must_use]
    pub fn open_screen_with_effects(&mut self, screen: impl Into<Screen>) -> Vec<Effect> {
        self.run_input_handler(|app| app.open_screen(screen.into()))
    }

    /// Resumes exam practice where the user left off.
    #[must_use]
    pub fn open_exam(&mut self) -> Vec<Effect> {
        self.run_input_handler(|app| app.apply_event(AppEvent::OpenExam))
    }

    /// Resumes `lesson` where the user left off.
    #[must_use]
    pub fn open_lesson(&mut self, lesson: Arc<Lesson>) -> Vec<Effect> {
        self.run_input_handler(|app| app.apply_event(AppEvent::OpenLesson(lesson)))
    }

    /// Resumes a saved run.
    #[must_use]
    pub fn open_saved_run(&mut self, run: SavedRun) -> Vec<Effect> {
        self.run_input_handler(|app| app.apply_event(AppEvent::OpenSavedRun(run)))
    }

    /// Opens `text`, the contents of the lesson or scenario file `name`, from the home screen.
    #[must_use]
    pub fn open_file_contents(&mut self, name: &str, text: &str) -> Vec<Effect> {
        self.save_and_close_screens();
        self.run_input_handler(|app| {
            if !is_lesson_source(text) {
                return app.load_run(name, text, None);
            }
            let lesson = app.library.add_custom_lesson(Lesson::parse(name, text)?);
            Ok(Some(AppEvent::OpenLesson(lesson)))
        })
    }

    /// Closes everything but the home screen.
    #[must_use]
    pub fn go_home(&mut self) -> Vec<Effect> {
        self.save_and_close_screens();
        self.take_effects()
    }

    /// Replaces the open lesson with a new version of its file, and stays on the same page.
    ///
    /// Any saves stay queued, and are returned with the effects of the next input or tick.
    pub fn reload_lesson(&mut self, mut lesson: Lesson) {
        self.save_changes();
        let Some(SaveData::LessonProgress { progress, .. }) = self.last_snapshot() else {
            return;
        };
        // The library may have assigned an id that differs from the one in the file.
        lesson.id.clone_from(&progress.lesson);
        let file = lesson.file.clone();
        match LessonScreen::resume(&Arc::new(lesson), Some(progress)) {
            Ok(reloaded) => {
                self.save_and_close_screens();
                let opened = self.open_screen(reloaded.into());
                self.apply_event_chain(opened);
                self.notice.get_or_insert(format!("Reloaded {file}."));
            }
            Err(error) => self.notice = Some(error.to_string()),
        }
    }

    /// Applies the event in `result` and those that follow from it. An error becomes the notice.
    pub(super) fn apply_event_chain(&mut self, mut result: UpdateResult) {
        while let Ok(Some(event)) = result {
            result = self.apply_event(event);
        }
        if let Err(error) = result {
            self.notice = Some(error.to_string());
        }
    }

    fn apply_event(&mut self, event: AppEvent) -> UpdateResult {
        match event {
            AppEvent::Intent(intent) => self.handle_intent(intent),
            AppEvent::Notify(notice) => {
                self.notice = Some(notice);
                Ok(None)
            }
            AppEvent::OpenScreen(screen) => self.open_screen(screen),
            AppEvent::CloseScreen(exit) => self.close_screen(exit),
            AppEvent::ReplaceRun(sandbox) => self.replace_run(sandbox),
            AppEvent::OpenOverlay(overlay) => {
                self.overlay = Some(overlay);
                Ok(None)
            }
            AppEvent::CloseOverlay(exit) => {
                self.overlay = None;
                self.top_screen_mut().on_child_closed(exit, None)
            }
            AppEvent::OpenLesson(lesson) => {
                let progress = self.library.progress_to_resume(&lesson);
                self.open_screen(LessonScreen::resume(&lesson, progress.as_ref())?.into())
            }
            AppEvent::OpenFaqAnswer(lesson, page) => {
                self.open_screen(LessonScreen::for_faq_answer(&lesson, page)?.into())
            }
            AppEvent::OpenExam => {
                let exam = ExamScreen::new(self.saved_or_new_exam_history());
                self.open_screen(Screen::Exam(Box::new(exam)))
            }
            AppEvent::OpenSavedRun(saved) => {
                self.save_and_close_screens();
                self.load_run(&saved.file_stem, &saved.contents, Some(&saved.file_stem))
            }
            AppEvent::ToScreen(event) => self.top_screen_mut().handle_event(event),
            AppEvent::Inspect(process) => {
                self.panel.inspected = Some(process);
                self.panel.open_tab(PanelTab::State);
                Ok(None)
            }
            AppEvent::Search(goal) => Ok(self.view_model().map(|model| {
                let search = ReachabilitySearch::new(goal, model.run.clone(), model.view);
                AppEvent::OpenOverlay(Overlay::Search(Box::new(search)))
            })),
            AppEvent::ApplyOptions(options) => self.apply_options(&options),
            AppEvent::SaveRunAs(path) => {
                if let Some(scenario) = self.top_screen().to_scenario() {
                    let contents = scenario.to_ron();
                    self.effects.push(Effect::WriteFile { path, contents });
                }
                Ok(None)
            }
        }
    }

    fn open_screen(&mut self, screen: Screen) -> UpdateResult {
        self.overlay = None;
        if self.activity_screen().is_none() {
            self.select_home_item_for(&screen);
        }
        self.save_if_deferred();
        self.push_screen(screen);
        let Screen::Lesson(lesson) = self.screens.top_mut() else {
            return Ok(None);
        };
        if let Some(notice) = lesson.outdated_work_notice() {
            self.notice = Some(notice);
        }
        lesson.open_linked_screen()
    }

    /// Puts `screen` on top. A sandbox that doesn't come from a saved run gets a new file.
    pub(super) fn push_screen(&mut self, mut screen: Screen) {
        if let Screen::Run(run) = &mut screen
            && run.file_stem().is_none()
        {
            run.set_file_stem(self.new_run_file_stem());
        }
        self.screens.push(screen);
        self.show_costs_in_timed_mode();
    }

    fn close_screen(&mut self, exit: CloseReason) -> UpdateResult {
        self.save_if_deferred();
        let Some(closed) = self.screens.pop() else {
            self.effects.push(Effect::RequestQuit);
            return Ok(None);
        };
        self.panel.reset_size_and_scroll();
        self.top_screen_mut()
            .on_child_closed(exit, closed.attempt())
    }

    /// Replaces the run on top with `sandbox`. Both are then in the jump list.
    fn replace_run(&mut self, sandbox: Screen) -> UpdateResult {
        self.save_if_deferred();
        if let Some(Screen::Run(replaced)) = self.screens.pop()
            && replaced.file_stem().is_none()
        {
            let stem = self.new_run_file_stem();
            self.save(SaveData::Run(stem, replaced.to_scenario()));
            // The lesson below no longer has this run as an experiment.
            self.save_changes();
        }
        self.open_screen(sandbox)?;
        // The options that it starts with are already the user's work.
        if let Some(data) = self.last_snapshot() {
            self.save(data.clone());
        }
        Ok(None)
    }

    fn save_and_close_screens(&mut self) {
        self.save_changes();
        self.screens.return_home();
        self.overlay = None;
        self.notice = None;
    }

    /// Selects the menu item that reopens `screen`, so that Space undoes an accidental `q`.
    fn select_home_item_for(&mut self, screen: &Screen) {
        let item = match screen {
            Screen::Lesson(lesson) if !lesson.is_faq_answer() => {
                HomeItem::for_lesson(&lesson.current_frame().lesson)
            }
            Screen::Run(_) => HomeItem::Sandbox,
            _ => return,
        };
        self.screens.home = Screen::Home(Box::new(HomeScreen::new(item)));
    }

    fn saved_or_new_exam_history(&self) -> PracticeHistory {
        let window = Rng::from_text(&self.settings.window_id).next_u64();
        let mut history = self
            .library
            .exam_history
            .clone()
            .unwrap_or_else(|| PracticeHistory::new(window));
        history.window_id = window;
        history
    }

    /// Opens a scenario. Changes are saved to `file_stem`, unless the scenario loaded only
    /// partially.
    fn load_run(&mut self, name: &str, text: &str, file_stem: Option<&str>) -> UpdateResult {
        let (mut run, error) = RunScreen::load_scenario(name, text)?;
        if let (Some(stem), None) = (file_stem, &error) {
            run.set_file_stem(stem.to_owned());
        }
        self.notice = error.map(|error| error.to_string());
        self.open_screen(run.into())
    }

    fn apply_options(&mut self, options: &RunOptions) -> UpdateResult {
        self.preferences = options.preferences;
        let Screen::Run(screen) = self.top_screen_mut() else {
            return Err(InputError::UnsupportedEvent);
        };
        let result = screen.apply_options(options);
        self.show_costs_in_timed_mode();
        result
    }
}
