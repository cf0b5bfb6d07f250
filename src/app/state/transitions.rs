//! Opening and closing screens, and handling menu selections.

use std::sync::Arc;

use crate::app::catalog::pseudocode_picker;
use crate::app::library::SavedRun;
use crate::app::overlay::{Options, Overlay, Search, Selection};
use crate::app::panel::PanelTab;
use crate::app::screen::{
    ExamScreen, Exit, HomeItem, HomeScreen, LessonScreen, RunScreen, Screen, Transition,
};
use crate::coursework::exam::PracticeHistory;
use crate::sim::rng::Rng;
use crate::syntax::{FileError, Lesson, is_lesson_source};

use super::{App, Effect};

impl App {
    /// Opens `screen` on top of the current one.
    pub fn open(&mut self, screen: impl Into<Screen>) -> Vec<Effect> {
        self.update(|_| Transition::Push(screen.into()))
    }

    /// Resumes exam practice where the user left off.
    pub fn open_exam(&mut self) -> Vec<Effect> {
        self.update(|_| Transition::Select(Selection::Exam))
    }

    /// Resumes `lesson` where the user left off.
    pub fn open_lesson(&mut self, lesson: Arc<Lesson>) -> Vec<Effect> {
        self.update(|_| Transition::Select(Selection::Lesson(lesson)))
    }

    /// Resumes a saved run.
    pub fn open_saved_run(&mut self, run: SavedRun) -> Vec<Effect> {
        self.update(|_| Transition::Select(Selection::SavedRun(run)))
    }

    /// Opens `text`, the contents of the lesson or scenario file `name`, from the home screen.
    pub fn open_file_contents(&mut self, name: &str, text: &str) -> Vec<Effect> {
        let mut effects = self.go_home();
        effects.extend(self.update(|app| {
            if !is_lesson_source(text) {
                return app.load_run(name, text, None);
            }
            match Lesson::parse(name, text) {
                Ok(lesson) => Transition::Select(Selection::Lesson(app.library.add_lesson(lesson))),
                Err(error) => Transition::Notify(error.to_string()),
            }
        }));
        effects
    }

    /// Closes everything but the home screen.
    pub fn go_home(&mut self) -> Vec<Effect> {
        let effects = self.save_now();
        self.screens.truncate(1);
        self.overlay = None;
        self.notice = None;
        effects
    }

    /// Replaces the open lesson with a new version of its file, and stays on the same page.
    pub fn reload_lesson(&mut self, mut lesson: Lesson) {
        let Some(Screen::Lesson(open)) = self.screens.get(1) else {
            return;
        };
        // The library may have assigned an id that differs from the one in the file.
        lesson.id = open.current_frame().lesson.id.clone();
        let file = lesson.file.clone();
        self.notice = Some(
            match LessonScreen::resume(&Arc::new(lesson), open.progress(None).as_ref()) {
                Ok(reloaded) => {
                    self.go_home();
                    self.open(reloaded);
                    format!("Reloaded {file}.")
                }
                Err(error) => error.to_string(),
            },
        );
    }

    /// Applies `transition`, and each transition that follows from it.
    pub(super) fn apply(&mut self, mut transition: Transition) -> Vec<Effect> {
        let mut effects = Vec::new();
        loop {
            transition = match transition {
                Transition::Stay | Transition::Unsupported => return effects,
                Transition::Notify(notice) => {
                    self.notice = Some(notice);
                    return effects;
                }
                Transition::Open(overlay) => {
                    self.overlay = Some(overlay);
                    return effects;
                }
                Transition::Pop(_) if self.screens.len() == 1 => {
                    effects.push(Effect::RequestQuit);
                    return effects;
                }
                Transition::Pop(exit) => {
                    effects.extend(self.save_run_now());
                    self.pop(exit)
                }
                Transition::Push(screen) => self.push(screen),
                Transition::Select(selection) => self.select(selection, &mut effects),
            };
        }
    }

    fn push(&mut self, mut screen: Screen) -> Transition {
        self.overlay = None;
        let linked = match &mut screen {
            Screen::Lesson(lesson) => lesson.open_linked_screen(),
            _ => Transition::Stay,
        };
        if self.screens.len() == 1 {
            self.select_on_home_screen(&screen);
        }
        self.screens.push(screen);
        self.show_costs_in_timed_mode();
        linked
    }

    fn pop(&mut self, exit: Exit) -> Transition {
        let closed = self.screens.pop();
        self.panel.close();
        let Screen::Lesson(lesson) = self.screen_mut() else {
            return Transition::Stay;
        };
        if let Some(Screen::Run(run)) = closed {
            lesson.on_run_closed(&run);
        }
        lesson.on_return(exit)
    }

    /// Selects the menu item that reopens `screen`, so that Space undoes an accidental `q`.
    fn select_on_home_screen(&mut self, screen: &Screen) {
        let item = match screen {
            Screen::Lesson(lesson) if lesson.progress(None).is_some() => {
                HomeItem::of_lesson(&lesson.current_frame().lesson)
            }
            Screen::Run(_) => HomeItem::Sandbox,
            _ => return,
        };
        self.screens[0] = Screen::Home(Box::new(HomeScreen::new(item)));
    }

    fn select(&mut self, selection: Selection, effects: &mut Vec<Effect>) -> Transition {
        match (selection, self.screen_mut()) {
            (Selection::Intent(intent), _) => self.handle_intent(intent),
            (Selection::Notice(notice), _) => Transition::Notify(notice),
            (Selection::Inject(injection), screen) => screen.inject(&injection),
            (Selection::Step(step), Screen::Run(run)) => run.go_to_step(step),
            (Selection::Node(node), Screen::Run(run)) => run.go_to_node(node),
            (Selection::Frame(index), Screen::Lesson(lesson)) => lesson.enter_frame(index),
            (Selection::Rename(title), Screen::Run(run)) => {
                run.rename(title);
                Transition::Stay
            }
            (
                Selection::Step(_)
                | Selection::Node(_)
                | Selection::Frame(_)
                | Selection::Rename(_),
                _,
            ) => Transition::Stay,
            (Selection::Answer(lesson, page), _) => {
                push_lesson(LessonScreen::faq_answer(&lesson, page))
            }
            (Selection::Lesson(lesson), _) => push_lesson(self.resume_lesson(&lesson)),
            (Selection::FirstPage(lesson), _) => {
                push_lesson(self.resume_lesson(&lesson).map(|mut screen| {
                    screen.show_first_page();
                    screen
                }))
            }
            (Selection::Exam, _) => {
                Transition::Push(Screen::Exam(Box::new(ExamScreen::new(self.exam_history()))))
            }
            (Selection::SavedRun(saved), _) => {
                effects.extend(self.go_home());
                self.load_run(&saved.file_stem, &saved.contents, Some(&saved.file_stem))
            }
            (Selection::Options(options), _) => {
                effects.extend(self.save_run_now());
                self.apply_options(&options)
            }
            (Selection::Inspect(process), _) => {
                self.panel.inspected = Some(process);
                self.panel.open(PanelTab::State);
                Transition::Stay
            }
            (Selection::Pseudocode, _) => match self.view_model() {
                Some(model) => Transition::Open(Overlay::Picker(pseudocode_picker(model.run))),
                None => Transition::Stay,
            },
            (Selection::Search(text, goal), _) => match self.view_model() {
                Some(model) => Transition::Open(Overlay::Search(Box::new(Search::new(
                    text,
                    goal,
                    model.run.clone(),
                    model.view,
                )))),
                None => Transition::Stay,
            },
            (Selection::SaveAs(file), screen) => {
                let title = screen.heading().title;
                let scenario = match &*screen {
                    Screen::Run(run) => Some(run.to_scenario()),
                    other => other
                        .view_model()
                        .map(|model| model.run.to_scenario(&title, &model.view)),
                };
                effects.extend(scenario.map(|scenario| Effect::WriteFile(file, scenario.to_ron())));
                Transition::Stay
            }
        }
    }

    fn resume_lesson(&self, lesson: &Arc<Lesson>) -> Result<LessonScreen, FileError> {
        let progress = self
            .library
            .resume_page(lesson)
            .and(self.library.progress(lesson));
        LessonScreen::resume(lesson, progress)
    }

    fn exam_history(&self) -> PracticeHistory {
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
    fn load_run(&mut self, name: &str, text: &str, file_stem: Option<&str>) -> Transition {
        match RunScreen::load(name, text) {
            Ok((mut run, error)) => {
                run.file = file_stem.filter(|_| error.is_none()).map(str::to_owned);
                self.notice = error.map(|error| error.to_string());
                Transition::Push(run.into())
            }
            Err(error) => Transition::Notify(error.to_string()),
        }
    }

    fn apply_options(&mut self, options: &Options) -> Transition {
        self.preferences = options.preferences;
        let Screen::Run(screen) = self.screen_mut() else {
            return Transition::Stay;
        };
        if screen.run().world().cluster() != options.cluster {
            match screen.with_cluster(options.cluster) {
                Ok(resized) => **screen = resized,
                Err(error) => return Transition::error(&error),
            }
        }
        let transition = screen.apply_options(options);
        self.show_costs_in_timed_mode();
        transition
    }
}

fn push_lesson(lesson: Result<LessonScreen, FileError>) -> Transition {
    match lesson {
        Ok(lesson) => Transition::Push(lesson.into()),
        Err(error) => Transition::Notify(error.to_string()),
    }
}
