//! Applies [`AppEvent`]s, which open and close screens and pass menu choices on to them.

use std::sync::Arc;

use crate::app::library::SavedRun;
use crate::app::overlay::{OptionsMenuValues, Overlay, ReachabilitySearch};
use crate::app::panel::PanelTab;
use crate::app::save_data::{Document, SaveData, SaveFileKey};
use crate::app::screen::{
    DemoScreen, FaqAnswerScreen, HomeItem, HomeScreen, LessonScreen, SandboxScreen, Screen,
};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::syntax::{Lesson, is_lesson_source};

use super::{App, Effect, ResumedLesson};

impl App {
    /// Opens `screen` on top of the current one. A sandbox is saved to a new file. A lesson is not
    /// saved: see [`Self::open_resumed_lesson`].
    #[must_use]
    pub fn open_screen_with_effects(&mut self, screen: impl Into<Screen>) -> Vec<Effect> {
        self.run_input_handler(|app| app.open_screen(screen.into()))
    }

    /// Resumes `lesson` where the user left off.
    #[must_use]
    pub fn open_lesson(&mut self, lesson: Arc<Lesson>) -> Vec<Effect> {
        self.run_input_handler(|app| app.apply_event(AppEvent::OpenLesson(lesson)))
    }

    /// Opens `lesson`, and saves the user's progress in it.
    #[must_use]
    pub fn open_resumed_lesson(&mut self, lesson: ResumedLesson) -> Vec<Effect> {
        self.run_input_handler(|app| app.start_lesson(lesson))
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
        self.save_activity_if_changed();
        let Some(document) = self.document() else {
            return;
        };
        let SaveData::LessonProgress(progress) = document.current() else {
            return;
        };
        // The library may have assigned an id that differs from the one in the file.
        lesson.id.clone_from(&progress.lesson);
        let file = lesson.file.clone();
        match LessonScreen::from_saved_progress(&Arc::new(lesson), Some(progress)) {
            Ok(screen) => {
                let base = document.base_progress().cloned();
                self.save_and_close_screens();
                let opened = self.start_lesson(ResumedLesson { screen, base });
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
            AppEvent::OpenOverlay(overlay) => {
                self.overlay = Some(overlay);
                Ok(None)
            }
            AppEvent::CloseOverlay(exit) => {
                self.overlay = None;
                self.top_screen_mut().on_child_closed(exit, None)
            }
            AppEvent::OpenLesson(lesson) => {
                self.start_lesson(ResumedLesson::new(&lesson, &self.library)?)
            }
            AppEvent::RestartLesson(lesson) => {
                self.start_lesson(ResumedLesson::new(&lesson, &self.library)?.showing_first_page())
            }
            AppEvent::OpenFaqAnswer(lesson, page) => {
                let answer = FaqAnswerScreen::new(&lesson, page)?;
                self.open_screen(Screen::FaqAnswer(Box::new(answer)))
            }
            AppEvent::OpenSavedRun(saved) => {
                self.save_and_close_screens();
                self.load_run(&saved.file_stem, &saved.contents, Some(&saved.file_stem))
            }
            AppEvent::OpenSandboxJumpPicker => self.sandbox_jump_picker_event(),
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
            AppEvent::ShowWitness(found) => {
                let demo = DemoScreen::new(&found.title, found.run, found.view, found.conclusion);
                Ok(Some(AppEvent::OpenScreen(demo.into())))
            }
            AppEvent::ApplyOptions(options) => self.apply_options_menu(&options),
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
        let document = match &screen {
            Screen::Sandbox(sandbox) => self.new_run_document(sandbox.to_scenario()),
            _ => return self.show_screen(screen, None),
        };
        self.start_activity(screen, document)
    }

    fn start_lesson(&mut self, lesson: ResumedLesson) -> UpdateResult {
        self.notice = lesson.outdated_work_notice();
        let document = lesson.document();
        self.start_activity(lesson.screen.into(), document)
    }

    /// Leaves the current activity for `screen`, whose work is saved to `document`.
    fn start_activity(&mut self, screen: Screen, document: Document) -> UpdateResult {
        self.save_activity_if_changed();
        self.show_screen(screen, Some(document))
    }

    fn show_screen(&mut self, screen: Screen, document: Option<Document>) -> UpdateResult {
        self.overlay = None;
        if self.activity_screen().is_none() {
            self.select_home_item_for(&screen);
        }
        self.screens.push(screen, document);
        self.top_screen_mut().on_opened()
    }

    fn close_screen(&mut self, exit: CloseReason) -> UpdateResult {
        self.save_activity_if_changed();
        let Some(closed) = self.screens.pop() else {
            self.effects.push(Effect::RequestQuit);
            return Ok(None);
        };
        self.panel.reset_size_and_scroll();
        self.top_screen_mut()
            .on_child_closed(exit, closed.attempt_in_progress())
    }

    /// Replaces the run on top with `sandbox`. Both are then among the saved runs.
    fn replace_run(&mut self, sandbox: SandboxScreen) -> UpdateResult {
        self.save_activity_if_changed();
        if let Some(Screen::Scratch(scratch)) = self.screens.pop() {
            self.save_as_new_run(scratch.to_scenario());
        }
        let document = self.save_as_new_run(sandbox.to_scenario());
        self.start_activity(sandbox.into(), document)
    }

    fn sandbox_jump_picker_event(&self) -> UpdateResult {
        let (Screen::Sandbox(sandbox), Some(SaveFileKey::Run(stem))) =
            (self.top_screen(), self.current_save_file_key())
        else {
            return Err(InputError::UnsupportedEvent);
        };
        let saved_runs = self.library.saved_runs.iter();
        let other_runs: Vec<_> = saved_runs.filter(|run| run.file_stem != stem).collect();
        Ok(Some(sandbox.jump_picker_event(&other_runs)))
    }

    fn save_and_close_screens(&mut self) {
        self.save_activity_if_changed();
        self.screens.return_home();
        self.overlay = None;
        self.notice = None;
    }

    /// Selects the menu item that reopens `screen`, so that Space undoes an accidental `q`.
    fn select_home_item_for(&mut self, screen: &Screen) {
        let item = match screen {
            Screen::Lesson(lesson) => HomeItem::for_lesson(&lesson.current_frame().lesson),
            Screen::Sandbox(_) => HomeItem::Sandbox,
            _ => return,
        };
        self.screens.home = Screen::Home(Box::new(HomeScreen::new(item)));
    }

    /// Opens a scenario. Changes are saved to `file_stem`, unless the scenario loaded only
    /// partially.
    fn load_run(&mut self, name: &str, text: &str, file_stem: Option<&str>) -> UpdateResult {
        let (run, error) = SandboxScreen::from_scenario_text(name, text)?;
        let document = match (file_stem, &error) {
            (Some(stem), None) => {
                Document::new(None, SaveData::Run(stem.to_owned(), run.to_scenario()))
            }
            _ => self.new_run_document(run.to_scenario()),
        };
        self.notice = error.map(|error| error.to_string());
        self.start_activity(run.into(), document)
    }

    /// Applies `options` to the free play on top. A different cluster starts a new sandbox.
    fn apply_options_menu(&mut self, options: &OptionsMenuValues) -> UpdateResult {
        self.preferences = options.preferences;
        let play = self.top_screen_mut().free_play_mut();
        let play = play.ok_or(InputError::UnsupportedEvent)?;
        let world = play.run_tree().world();
        if world.cluster() != options.cluster {
            let sandbox = SandboxScreen::with_options(world.context().options.clone(), options)?;
            return self.replace_run(sandbox);
        }
        play.apply_options(options)
    }
}
