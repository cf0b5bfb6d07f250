//! The app in one browser tab: turns each [`Event`] from `page.js` into a [`Response`].
//!
//! The tab also keeps the browser's history up to date, and saves the user's
//! [work](crate::local_storage) in local storage.

use std::collections::BTreeMap;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;

use paxoscope::lesson::format::{Lesson, source_for_students};
use paxoscope::lesson::{ResultCode, built_in_lessons};
use paxoscope::tui::app::{
    App, ClickTarget, ContentLibrary, Effect, EffectOutcome, InputDevice, LaunchSettings, SaveData,
    SaveFileKey, Session,
};
use serde::Serialize;

use crate::claims::{Claims, progress_on_screen};
use crate::event::{Event, EventKind, Layout, Startup};
use crate::history::{HistoryEntry, HistoryUpdate};
use crate::link::{Link, MAX_LESSON_LINK_BYTES, MAX_RUN_LINK_BYTES};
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

/// A link for the clipboard.
#[derive(Serialize, PartialEq, Eq, Debug)]
pub struct SharedLink {
    /// The URL's fragment, including the `#`.
    pub fragment: String,
    /// The sentence to show once the link has been copied.
    pub notice: &'static str,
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

    /// Returns a link to the open lesson (with no page number) or to the sandbox, or `None` on the
    /// home screen. When the user's input changes this link, the browser's history gets a new
    /// entry.
    fn link_to_open_work(&self) -> Option<Link> {
        Some(match self.app.workspace().current_save_file_key()? {
            SaveFileKey::LessonProgress(id) => Link::Lesson { id: id.clone(), page: None },
            SaveFileKey::Run(_) => Link::Sandbox,
        })
    }

    /// Returns the URL fragment for the address bar. For a custom lesson, the fragment contains the
    /// lesson's [source](source_for_students), so that the URL works in any browser. Returns an
    /// empty string if that lesson can't be put in a link, or if nothing is open.
    fn address_fragment(&mut self) -> String {
        let Some(link) = self.link_to_open_work() else {
            return String::new();
        };
        let mut custom_lessons = self.app.workspace().library().custom_lessons().iter();
        let is_open =
            |lesson: &&Arc<Lesson>| matches!(&link, Link::Lesson { id, .. } if *id == lesson.id);
        let Some(lesson) = custom_lessons.find(is_open) else {
            return link.to_string();
        };
        self.lesson_fragment.take_if(|(cached, _)| !Arc::ptr_eq(cached, lesson));
        let (_, fragment) = self.lesson_fragment.get_or_insert_with(|| {
            let link = source_for_students(lesson).ok().map(Link::File);
            let fragment = link.and_then(|link| link.to_fragment_if_fits(MAX_LESSON_LINK_BYTES));
            (Arc::clone(lesson), fragment.unwrap_or_default())
        });
        fragment.clone()
    }

    fn push_history_entry(&mut self) -> HistoryUpdate {
        self.history_entry = HistoryEntry {
            fragment: self.address_fragment(),
            open_work: self.storage_key_for_reload(),
        };
        HistoryUpdate::Push(self.history_entry.clone())
    }

    /// Brings the current history entry up to date, and returns the change, if there is one.
    fn update_history_entry(&mut self, is_key_or_click: bool) -> Option<HistoryUpdate> {
        // Keep the previous key if the open run is not stored yet. When a run replaces another run
        // or gets a new name, it is not stored until it changes. Until then, a reload opens the
        // earlier run.
        let earlier_work =
            self.history_entry.open_work.clone().filter(|_| self.app.session().is_some());
        let open_work = self.storage_key_for_reload().or(earlier_work);
        // A link such as `#slides/13` stays in the address bar until the user presses a key or
        // clicks. It then becomes `#slides`, so that a bookmark resumes where the user left off.
        let fragment = if is_key_or_click && open_work.is_some() {
            self.address_fragment()
        } else {
            self.history_entry.fragment.clone()
        };
        let entry = HistoryEntry { fragment, open_work };
        if entry == self.history_entry {
            return None;
        }
        self.history_entry = entry.clone();
        Some(HistoryUpdate::Replace(entry))
    }

    /// Returns the storage key of the work to reopen if the user reloads the tab. Returns `None` if
    /// nothing is open, or if the open run is not stored yet.
    fn storage_key_for_reload(&self) -> Option<String> {
        let work = self.app.workspace().current_save_file_key()?;
        match work {
            SaveFileKey::Run(_) if !self.storage.contains(work) => None,
            SaveFileKey::Run(_) | SaveFileKey::LessonProgress(_) => {
                Some(local_storage::storage_key(work))
            }
        }
    }

    /// Passes `event` to the app, and performs the effects. Returns `false` if the event has failed.
    fn carry_out(&mut self, event: Event) -> bool {
        let blank_lesson = progress_on_screen(&self.app)
            .filter(|progress| !progress.has_work() && event.kind() == EventKind::Input)
            .map(|progress| progress.lesson.clone());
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
            Event::Share => self.share()?,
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
            is_in_browser: true,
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

    /// Opens the saved run or lesson that `entry` names. If there is no such run or lesson, follows
    /// the entry's URL fragment. An empty fragment leads to the home screen.
    fn navigate(&mut self, entry: HistoryEntry) -> EventResult {
        self.go_home();
        let work = entry.open_work.as_deref().and_then(local_storage::parse_storage_key);
        self.history_entry = entry;
        let resumed = match work {
            Some(SaveFileKey::Run(name)) => self.open_saved_run(&name),
            Some(SaveFileKey::LessonProgress(id)) => self.open_lesson(&id, None).ok(),
            None => None,
        };
        match resumed {
            Some(effects) => Ok(effects),
            None if self.history_entry.fragment.is_empty() => Ok(Vec::new()),
            None => self.open_link(self.history_entry.fragment.parse()?),
        }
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

    fn open_link(&mut self, link: Link) -> EventResult {
        Ok(match link {
            Link::Sandbox => self.app.open(Session::default_sandbox()),
            Link::TimedSandbox => self.app.open_timed_sandbox(),
            Link::Lesson { id, page } => self.open_lesson(&id, page)?,
            Link::File(text) => self.open_file("link", &text)?,
        })
    }

    /// Opens the lesson `id` at `page`. If `page` is `None`, opens the lesson where the student
    /// left off, even if that is the page with their result.
    fn open_lesson(&mut self, id: &str, page: Option<usize>) -> EventResult {
        let Some(lesson) = self.app.workspace().library().find_lesson(id).cloned() else {
            let id = id.escape_debug();
            return Err(format!("There is no lesson `{id}`. Check the link.").into());
        };
        let library = self.app.workspace().library();
        let progress = library.lesson_progress(&lesson);
        let mut session = Session::lesson_with_progress(&lesson, library, progress)?;
        session.go_to_named_page(&lesson, page).map_err(|error| format!("{error}."))?;
        Ok(self.app.open(session))
    }

    /// Opens `text` as a scenario or a lesson. A lesson is also stored, so that it appears in the
    /// list of lessons from now on. If the file has an error, nothing changes.
    fn open_file(&mut self, name: &str, text: &str) -> EventResult {
        let effects = self.app.open_file_contents(name, text)?;
        self.store_if_lesson(text);
        Ok(effects)
    }

    /// Creates a link to what is on screen, and stores it in the response. If a run or a lesson is
    /// too long for a link, it is downloaded as a file instead.
    fn share(&mut self) -> Result<(), Box<dyn Error>> {
        let session =
            self.app.session().ok_or("First open the lesson or the run that you want to share.")?;
        let lesson = session.frame().map(|frame| &frame.lesson);
        if let Some(lesson) = lesson.filter(|lesson| !built_in_lessons().contains(lesson)) {
            let text = source_for_students(lesson)?;
            let Some(fragment) =
                Link::File(text.clone()).to_fragment_if_fits(MAX_LESSON_LINK_BYTES)
            else {
                let name = format!("{}-for-students.ron", lesson.id);
                self.response.download = Some(Download { name, text });
                return Err(
                    "This lesson is too long for a link, so a copy without your notes was \
                    downloaded. Send your students that file."
                        .into(),
                );
            };
            let notice = "Copied a link that contains this lesson, but no result.";
            self.response.link = Some(SharedLink { fragment, notice });
            return Ok(());
        }
        let link = link_to(session);
        let Some(fragment) = link.to_fragment_if_fits(MAX_RUN_LINK_BYTES) else {
            let (name, text) = ("run.ron".to_owned(), session.to_scenario().to_ron());
            self.response.download = Some(Download { name, text });
            return Err("This run is too long for a link, so it was downloaded as a file.".into());
        };
        let notice = match link {
            Link::Lesson { .. } => "Copied a link to this page.",
            Link::Sandbox | Link::TimedSandbox | Link::File(_) => "Copied a link to this step.",
        };
        self.response.link = Some(SharedLink { fragment, notice });
        Ok(())
    }
}

/// Returns a link to the lesson page that `session` shows. Outside a lesson, or once the student
/// has taken steps in a task, the link embeds the run instead.
fn link_to(session: &Session) -> Link {
    match session.guide() {
        Some(guide) if !guide.has_steps_in_task() => {
            Link::Lesson { id: guide.frame().lesson.id.clone(), page: Some(guide.frame().page) }
        }
        Some(_) | None => Link::File(session.to_scenario().to_ron()),
    }
}
