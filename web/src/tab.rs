//! The app in one browser tab: turns each [`Event`] from `page.js` into a [`Response`].
//!
//! The tab also saves the user's [work](crate::local_storage) in local storage.

mod navigation;
mod sharing;

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use paxoscope::lesson::ResultCode;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::{
    App, ClickTarget, ContentLibrary, Effect, EffectOutcome, FrontEnd, InputDevice, LaunchSettings,
    SaveData, Session,
};
use serde::Serialize;

use self::sharing::PagePlace;
pub use self::sharing::SharedLink;
use crate::claims::{Claims, progress_on_screen};
use crate::event::{Event, EventKind, Layout, Startup};
use crate::history::{HistoryEntry, HistoryUpdate};
use crate::local_storage::{self, Entries, LocalStorage};
use crate::screen::{self, Screen};
use crate::speech::{Speaker, Speech};

/// The result of handling an event. The error needs no specific type, because it is only shown to
/// the user as a notice.
type EventResult = Result<Vec<Effect>, Box<dyn Error>>;

/// Everything that `page.js` must do after an event.
#[derive(Serialize, Default, Debug)]
#[serde(rename_all = "camelCase")]
pub struct Response {
    /// The new contents of the web page.
    pub screen: Screen,
    /// Whether `page.js` must send [`Event::Tick`] to continue an animation, autoplay or model
    /// checking.
    pub is_animating: bool,
    /// Whether `page.js` must send [`Event::Tick`] within a second, so that a long run gets saved.
    pub has_postponed_save: bool,
    /// The text for a screen reader, or `None` if there is nothing to announce.
    pub speech: Option<Speech>,
    /// The change to the browser's history, if there is one.
    pub history: Option<HistoryUpdate>,
    /// The entries to write to local storage, by key. An empty string removes the entry.
    pub writes: BTreeMap<String, String>,
    /// The code of the work that the user has just claimed as their own.
    pub claim: Option<ResultCode>,
    /// A file to download.
    pub download: Option<Download>,
    /// The link that [`Event::Share`] asked for.
    pub link: Option<SharedLink>,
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
pub struct Tab {
    app: App,
    layout: Layout,
    /// What each clickable part of the latest screen does. [`Event::Click`] carries an index into
    /// this list.
    click_targets: Vec<ClickTarget>,
    /// Whether the latest key press or click moved the run to another step. It is `false` if that
    /// input also moved a lesson to another [frame](paxoscope::lesson::LessonFrame).
    has_just_stepped: bool,
    speaker: Speaker,
    storage: LocalStorage,
    claims: Claims,
    history_entry: HistoryEntry,
    /// The custom lesson that was open last, and its URL fragment, which is slow to compute.
    lesson_fragment: Option<(Arc<Lesson>, String)>,
    /// The response to the event that is being handled.
    response: Response,
}

impl Default for Tab {
    fn default() -> Self {
        Self {
            app: App::new(ContentLibrary::default(), LaunchSettings::default()),
            layout: Layout::default(),
            click_targets: Vec::new(),
            has_just_stepped: false,
            speaker: Speaker::default(),
            storage: LocalStorage::default(),
            claims: Claims::default(),
            history_entry: HistoryEntry::default(),
            lesson_fragment: None,
            response: Response::default(),
        }
    }
}

impl Tab {
    /// Handles `event`, which happened `elapsed` after the previous one.
    pub fn handle(&mut self, elapsed: Duration, event: Event) -> Response {
        // After an input, a notice is new even if it repeats the previous one.
        let previous_notice =
            self.app.notice().filter(|_| event.kind() != EventKind::Input).map(str::to_owned);
        let effects = self.app.tick(elapsed);
        self.perform(effects);
        self.speaker.before_event(&self.app, elapsed, &event);
        let is_key_or_click = matches!(event, Event::Key(_) | Event::Click(_) | Event::Home);
        let is_open_file_event = matches!(event, Event::OpenFile { .. });
        let previous_link = self.link_to_open_work();
        let (previous_frame, previous_step) = (self.frame_index(), self.step_number());
        let has_opened_file = self.carry_out(event) && is_open_file_event;
        let is_work_in_doubt = self.claims.is_open_work_in_doubt(&self.app);
        self.app.set_work_in_doubt(is_work_in_doubt);
        let history =
            if has_opened_file || is_key_or_click && self.link_to_open_work() != previous_link {
                Some(self.push_history_entry())
            } else {
                self.update_history_entry(is_key_or_click)
            };
        if is_key_or_click {
            self.has_just_stepped =
                self.frame_index() == previous_frame && self.step_number() != previous_step;
        }
        let has_new_notice =
            self.app.notice().is_some_and(|notice| Some(notice) != previous_notice.as_deref());
        let (mut screen, click_targets) =
            screen::render(&mut self.app, self.layout, self.has_just_stepped, has_new_notice);
        screen.result.take_if(|_| is_work_in_doubt);
        self.click_targets = click_targets;
        Response {
            screen,
            speech: self.speaker.after_event(&self.app),
            is_animating: self.app.needs_frequent_ticks(),
            has_postponed_save: self.app.workspace().has_postponed_save(),
            history,
            ..std::mem::take(&mut self.response)
        }
    }

    /// Sets the current time in seconds since the Unix epoch. It is used for the dates of saved
    /// runs and of results.
    pub const fn set_unix_time(&mut self, seconds: u64) {
        self.app.set_unix_time(seconds);
    }

    /// Returns the app.
    pub const fn app(&self) -> &App {
        &self.app
    }

    fn frame_index(&self) -> Option<usize> {
        Some(self.app.session()?.guide()?.frame_index())
    }

    fn step_number(&self) -> Option<u32> {
        Some(self.app.session()?.run().step_number())
    }

    /// Passes `event` to the app, and performs the effects. Returns `false` if the event has
    /// failed.
    fn carry_out(&mut self, event: Event) -> bool {
        let blank_lesson = progress_on_screen(&self.app)
            .filter(|progress| !progress.has_work() && event.kind() == EventKind::Input)
            .map(|progress| progress.lesson.clone());
        if event.kind() == EventKind::Input || matches!(event, Event::TabHidden) {
            self.storage.forget_finished_retries();
        }
        let result = self.dispatch(event);
        let has_succeeded = result.is_ok();
        match result {
            Ok(effects) => self.perform(effects),
            Err(error) => self.report(EffectOutcome::Failed(error.to_string())),
        }
        // The first work in a blank lesson is the user's own, so there is no need to ask.
        let open_lesson = progress_on_screen(&self.app).map(|progress| &progress.lesson);
        if blank_lesson.is_some() && open_lesson == blank_lesson.as_ref() {
            self.claim_open_work();
        }
        has_succeeded
    }

    fn claim_open_work(&mut self) {
        self.response.claim = self.claims.claim_open_work(&self.app);
    }

    fn dispatch(&mut self, event: Event) -> EventResult {
        match event {
            Event::Start(startup) => return self.start(startup),
            Event::Key(name) => return Ok(self.app.handle_key(name.parse()?)),
            Event::Wheel(arrow) => return Ok(self.app.handle_wheel(arrow.parse()?)),
            Event::Click(index) => {
                let target = self.click_targets.get(index);
                return Ok(target.map_or_else(Vec::new, |target| self.app.handle_click(target)));
            }
            Event::Navigate(entry) => return self.navigate(entry),
            Event::OpenFile { name, text } => {
                let mut effects = self.open_file(&name, &text)?;
                // Save the opened run or lesson progress now, because the tab can't read the file
                // again after a reload.
                effects.extend(self.app.save_even_if_unchanged());
                return Ok(effects);
            }
            Event::TabHidden => return Ok(self.app.take_effects_to_save_now()),
            Event::Tick => {}
            Event::Resize(layout) => self.resize(layout),
            Event::TextFieldChanged(text) => self.app.set_input_text(&text),
            Event::Paste(text) => return Ok(self.app.paste(&text)),
            Event::Home => self.go_home(),
            Event::Share => self.share(PagePlace::WebServer)?,
            Event::ShareFromDisk => self.share(PagePlace::Disk)?,
            Event::StoredByOtherTab(changes) => self.receive(changes),
            Event::Claims(codes) => self.claims = Claims::new(&codes),
            Event::MergeBackups => self.merge_backups(),
            Event::Unwritten { keys, reason } => {
                self.storage.set_unwritten(keys.into_iter().collect());
                self.app.set_unwritten_files(self.storage.unwritten_work());
                self.app.announce_if_save_error_changed(reason);
            }
            Event::Notice(notice) => self.app.notify(notice),
        }
        Ok(Vec::new())
    }

    fn receive(&mut self, changes: Entries) {
        self.response.writes.extend(self.storage.receive(changes, &mut self.app));
    }

    fn merge_backups(&mut self) {
        self.response.writes.extend(self.storage.merge_backups(&mut self.app));
    }

    const fn resize(&mut self, layout: Layout) {
        self.layout = layout;
        self.app.set_input_device(match layout {
            Layout::Full { .. } => InputDevice::Keyboard,
            Layout::Compact { .. } => InputDevice::Touch,
        });
    }

    fn perform(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Save(data) => self.save(&data),
                Effect::OpenSavedRun(name) => {
                    let effects = self.open_saved_run(&name);
                    self.perform(effects.unwrap_or_default());
                }
                Effect::DeleteSavedRun(name) => {
                    self.response.writes.extend(self.storage.delete_run(&name, &mut self.app));
                    self.report(EffectOutcome::RunDeleted(name));
                }
                Effect::DeleteLesson(lesson) => {
                    let key = local_storage::lesson_source_key(lesson.source());
                    self.response.writes.extend(key.map(|key| (key, String::new())));
                }
                Effect::ClaimLessonWork => self.claim_open_work(),
                Effect::WriteFile { path: name, contents: text, .. } => {
                    // Don't name the file, because the browser may give it another name.
                    let notice =
                        "Downloaded this run. To open it later, use \"Open a file\".".to_owned();
                    self.report(EffectOutcome::FileWritten { path: name.clone(), notice });
                    self.response.download = Some(Download { name, text });
                }
                Effect::RequestQuit => {
                    self.app.notify("To quit, close this tab.");
                }
                Effect::PollFiles
                | Effect::Redraw
                | Effect::RepaintAll
                | Effect::Suspend
                | Effect::Quit => {}
            }
        }
    }

    fn report(&mut self, outcome: EffectOutcome) {
        let effects = self.app.handle_outcome(outcome);
        self.perform(effects);
    }

    fn save(&mut self, data: &SaveData) {
        let tab_id = &self.app.settings().window_id;
        if let Some((key, text)) = self.storage.backup_entry_if_unreadable(&data.file_key(), tab_id)
        {
            self.response.writes.insert(key, text);
            let notice = "Your earlier progress in this lesson can't be loaded by this version of \
                Paxoscope. It is kept in the browser's local storage.";
            self.app.notify(notice);
        }
        self.response.writes.extend(self.storage.save(data));
        self.store_open_lesson_if_removed();
        // Assume that this write works, because `script/storage.js` reports a failure at once.
        self.app.set_unwritten_files(self.storage.unwritten_work());
    }

    /// Stores the open lesson again if another tab has removed it, so that a reload can open it.
    fn store_open_lesson_if_removed(&mut self) {
        let (session, library) = (self.app.session(), self.app.workspace().library());
        let open = session.and_then(Session::frame).map(|frame| &frame.lesson);
        if let Some(lesson) = open.filter(|lesson| library.find_lesson(&lesson.id).is_none()) {
            let lesson = Lesson::clone(lesson);
            self.store_if_lesson(lesson.source());
            self.app.library_mut().add_or_replace_lesson_by_id(lesson);
        }
    }

    fn store_if_lesson(&mut self, text: &str) {
        if let Some(key) = local_storage::lesson_source_key(text) {
            self.response.writes.insert(key, text.to_owned());
        }
    }

    fn start(&mut self, startup: Startup) -> EventResult {
        let settings = LaunchSettings {
            window_id: startup.tab_id,
            random_seed: startup.random_seed,
            no_animation: startup.prefers_reduced_motion,
            mouse_enabled: true,
            front_end: FrontEnd::Browser,
            ..LaunchSettings::default()
        };
        let mut app = App::new(ContentLibrary::default(), settings);
        app.set_input_device(self.app.input_device());
        app.set_unix_time(self.app.workspace().unix_time());
        self.app = app;
        self.claims = Claims::new(&startup.claims);
        self.receive(startup.stored);
        self.merge_backups();
        self.response.writes.extend(self.storage.compress_plain_runs());
        self.navigate(startup.entry)
    }

    /// Opens the run `name`. Returns `None` for an unknown name.
    fn open_saved_run(&mut self, name: &str) -> Option<Vec<Effect>> {
        // No lock is needed, because this tab gets an event if another tab writes the run.
        let has_exclusive_access = true;
        let result =
            self.app.open_saved_run(name, &self.storage.saved_run(name)?, has_exclusive_access);
        Some(result.unwrap_or_else(|error| {
            self.report(EffectOutcome::Failed(error.to_string()));
            Vec::new()
        }))
    }

    fn go_home(&mut self) {
        let effects = self.app.go_home();
        self.perform(effects);
    }

    /// Opens `text` as a scenario or a lesson. A lesson is also stored, so that it appears in the
    /// list of lessons from now on. If the file has an error, nothing changes.
    fn open_file(&mut self, name: &str, text: &str) -> EventResult {
        let effects = self.app.open_file_contents(name, text)?;
        self.store_if_lesson(text);
        Ok(effects)
    }
}
