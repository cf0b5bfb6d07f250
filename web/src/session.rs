//! One browser tab: turns events into calls to the app, and the app's effects into a response.

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use paxoscope::app::{
    App, ClickTarget, ContentLibrary, Effect, Intent, LaunchSettings, ResumedLesson, SandboxScreen,
    SaveFileKey, Screen,
};
use paxoscope::lesson::built_in_lessons;
use paxoscope::protocol::Cluster;
use paxoscope::syntax::{Lesson, is_lesson_source};
use serde::Serialize;

use crate::event::{Event, Layout, Startup};
use crate::frame::{self, Frame};
use crate::link::{Link, MAX_LINK_BYTES};
use crate::storage::{self, Entries, SaveQueue};

/// The result of handling an event. An error is only ever shown to the user, as a notice.
type Outcome = Result<Vec<Effect>, Box<dyn Error>>;

/// Everything that the page is to do after an event.
#[derive(Serialize, Default, Debug)]
#[serde(rename_all = "camelCase")]
pub struct Response {
    /// The new contents of the page.
    pub frame: Frame,
    /// Whether the page must send [`Event::Tick`] for the next frame.
    pub is_animating: bool,
    /// The storage key of the open work, for reopening it after a reload.
    pub open_work: Option<String>,
    /// The storage keys whose entries the page must report with [`Event::Stored`].
    pub reads: Vec<String>,
    /// The entries to write to storage.
    pub writes: BTreeMap<String, String>,
    /// A file to download.
    pub download: Option<Download>,
    /// The URL fragment that [`Event::Share`] asked for.
    pub link: Option<String>,
}

/// A file for the user's downloads folder.
#[derive(Serialize, Debug)]
pub struct Download {
    /// The name of the file.
    pub name: String,
    /// Its contents.
    pub text: String,
}

/// The app as it runs in one browser tab.
pub struct Session {
    app: App,
    layout: Layout,
    /// The click targets of the latest frame, which the page knows by index.
    targets: Vec<ClickTarget>,
    saves: SaveQueue,
    /// Whether the opening demonstration is still untouched, and therefore not worth saving.
    is_demo: bool,
    /// The response to the event that is being handled.
    response: Response,
}

impl Default for Session {
    fn default() -> Self {
        Self {
            app: App::new(ContentLibrary::default(), LaunchSettings::default()),
            layout: Layout::default(),
            targets: Vec::new(),
            saves: SaveQueue::default(),
            is_demo: false,
            response: Response::default(),
        }
    }
}

impl Session {
    /// Handles `event`, which happened `elapsed` after the previous one.
    pub fn handle(&mut self, elapsed: Duration, event: Event) -> Response {
        let effects = self.app.tick(elapsed);
        self.perform(effects);
        match self.dispatch(event) {
            Ok(effects) => self.perform(effects),
            Err(error) => self.app.notice = Some(error.to_string()),
        }
        let (frame, targets) = frame::render(&mut self.app, self.layout);
        self.targets = targets;
        let open_work = self.app.current_save_file_key().filter(|_| !self.is_demo);
        Response {
            frame,
            is_animating: self.app.needs_frequent_ticks(),
            open_work: open_work.as_ref().map(storage::entry_key),
            reads: self.saves.keys(),
            ..std::mem::take(&mut self.response)
        }
    }

    /// Returns the app.
    pub const fn app(&self) -> &App {
        &self.app
    }

    fn dispatch(&mut self, event: Event) -> Outcome {
        if matches!(event, Event::Key(_) | Event::Click(_)) {
            self.is_demo = false;
        }
        match event {
            Event::Start(startup) => return self.start(startup),
            Event::Key(name) => return Ok(self.app.handle_key(name.parse()?)),
            Event::Click(index) => {
                let target = self.targets.get(index);
                return Ok(target.map_or_else(Vec::new, |target| self.app.handle_click(target)));
            }
            Event::Navigate(fragment) => return self.open_link(fragment.parse()?),
            Event::OpenFile { name, text } => return Ok(self.open_file(&name, &text)),
            Event::Hide => return Ok(self.app.take_final_save_effects()),
            Event::Tick => {}
            Event::Resize(layout) => self.layout = layout,
            Event::Input(text) => self.app.set_input_text(&text),
            Event::Paste(text) => self.app.paste(&text),
            Event::Home => self.go_home(),
            Event::Share => self.share()?,
            Event::Stored(stored) => self.finish_saves(&stored),
            Event::SaveError(error) => self.app.save_error = error,
            Event::Notice(notice) => self.app.notice = Some(notice),
        }
        Ok(Vec::new())
    }

    fn perform(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Save(_) if self.is_demo => {}
                Effect::Save(document) => self.saves.push(*document),
                Effect::WriteFile {
                    path: name,
                    contents: text,
                } => {
                    let notice = format!("Downloaded {name}. To open it, drop it on this page.");
                    self.app.notice = Some(notice);
                    self.response.download = Some(Download { name, text });
                }
                Effect::RequestQuit => {
                    self.app.notice = Some("To quit, close this tab.".to_owned());
                }
                Effect::PollFiles
                | Effect::Redraw
                | Effect::RepaintAll
                | Effect::Suspend
                | Effect::Quit => {}
            }
        }
    }

    fn finish_saves(&mut self, stored: &Entries) {
        let writes = self.saves.finish(stored, &self.app.settings.window_id);
        self.response.writes.extend(writes);
    }

    fn start(&mut self, startup: Startup) -> Outcome {
        let settings = LaunchSettings {
            window_id: startup.tab_id,
            no_animation: startup.prefers_reduced_motion,
            mouse_enabled: true,
            ..LaunchSettings::default()
        };
        self.app = App::new(storage::load_library(&startup.stored), settings);
        if !startup.fragment.is_empty() {
            return self.open_link(startup.fragment.parse()?);
        }
        let work = startup.open_work.as_deref();
        match work.and_then(storage::parse_entry_key) {
            Some(work) => self.resume(&work).map_or_else(|| self.start_demo(), Ok),
            None => self.start_demo(),
        }
    }

    /// Reopens `work`, or returns `None` if it is no longer stored.
    fn resume(&mut self, work: &SaveFileKey) -> Option<Vec<Effect>> {
        let library = &self.app.library;
        Some(match work {
            SaveFileKey::Run(name) => {
                let mut runs = library.saved_runs.iter();
                let run = runs.find(|run| run.file_stem == *name)?.clone();
                self.app.open_saved_run(run)
            }
            SaveFileKey::LessonProgress(id) => {
                let lesson = Arc::clone(library.find_lesson(id)?);
                self.app.open_lesson(lesson)
            }
        })
    }

    /// Opens a sandbox in which the first messages are already in flight.
    fn start_demo(&mut self) -> Outcome {
        self.is_demo = true;
        let mut effects = self.app.open_screen_with_effects(new_sandbox()?);
        effects.extend(self.press(Intent::Step));
        if !self.app.settings.no_animation {
            effects.extend(self.press(Intent::Autoplay));
        }
        Ok(effects)
    }

    fn press(&mut self, intent: Intent) -> Vec<Effect> {
        self.app.handle_key(intent.binding().key)
    }

    fn go_home(&mut self) {
        let effects = self.app.go_home();
        self.perform(effects);
        self.is_demo = false;
    }

    fn open_link(&mut self, link: Link) -> Outcome {
        self.go_home();
        Ok(match link {
            Link::Sandbox => self.app.open_screen_with_effects(new_sandbox()?),
            Link::TimedSandbox => {
                let mut effects = self.app.open_screen_with_effects(new_sandbox()?);
                effects.extend(self.press(Intent::Timed));
                effects
            }
            Link::Lesson { id, page } => self.open_lesson(&id, page)?,
            Link::File(text) => self.open_file("link", &text),
        })
    }

    fn open_lesson(&mut self, id: &str, page: Option<usize>) -> Outcome {
        let Some(lesson) = self.app.library.find_lesson(id).cloned() else {
            return Err(format!("There is no lesson `{id}`. Check the link.").into());
        };
        let Some(page) = page else {
            return Ok(self.app.open_lesson(lesson));
        };
        let mut resumed = ResumedLesson::new(&lesson, &self.app.library)?;
        if !resumed.go_to_page(page) {
            let count = lesson.pages.len();
            return Err(format!("`{id}` has no page {page}: expected 1 to {count}.").into());
        }
        Ok(self.app.open_resumed_lesson(resumed))
    }

    /// Opens a scenario or a lesson. A lesson is also stored, so that it is listed from now on.
    fn open_file(&mut self, name: &str, text: &str) -> Vec<Effect> {
        self.go_home();
        if is_lesson_source(text)
            && let Ok(lesson) = Lesson::parse(name, text)
        {
            let key = storage::lesson_key(&lesson);
            self.response.writes.insert(key, text.to_owned());
        }
        self.app.open_file_contents(name, text)
    }

    /// Responds with a link to what is on screen, or with a file if the link would be too long.
    fn share(&mut self) -> Result<(), Box<dyn Error>> {
        let link = self.app.screens().rev().find_map(link_to);
        let link = link.ok_or("Open a lesson or the sandbox first. The link will lead there.")?;
        let fragment = link.to_string();
        if let Link::File(text) = link
            && fragment.len() > MAX_LINK_BYTES
        {
            let name = "run.ron".to_owned();
            self.response.download = Some(Download { name, text });
            return Err("This run is too long for a link, so it was downloaded as a file.".into());
        }
        self.response.link = Some(fragment);
        Ok(())
    }
}

fn new_sandbox() -> Result<SandboxScreen, Box<dyn Error>> {
    let cluster = Cluster {
        clients: 2,
        ..Cluster::default()
    };
    Ok(SandboxScreen::new(cluster)?)
}

/// Returns a link to `screen`, or `None` if it has none or the screen below it serves better.
fn link_to(screen: &Screen) -> Option<Link> {
    match screen {
        Screen::Home(_) => None,
        Screen::Task(task) => Some(Link::File(task.attempt_as_scenario()?.to_ron())),
        Screen::Sandbox(_) | Screen::Scratch(_) | Screen::Demo(_) => {
            Some(Link::File(screen.to_scenario()?.to_ron()))
        }
        Screen::Lesson(_) | Screen::FaqAnswer(_) => {
            let frame = screen.lesson_frame()?;
            let id = &frame.lesson.id;
            if built_in_lessons().iter().any(|lesson| lesson.id == *id) {
                let (id, page) = (id.clone(), Some(frame.page));
                return Some(Link::Lesson { id, page });
            }
            // The recipient doesn't have this lesson, but can still see its run.
            Some(Link::File(screen.to_scenario()?.to_ron()))
        }
    }
}
