//! Keeps the user's *work*, which is their runs and their progress in lessons, in the browser's
//! local storage. All tabs share that storage.
//!
//! Only `page.js` can change the storage, so the methods here return *writes*: entries for the
//! script to store. A write with an empty text removes its entry.

use std::collections::{BTreeMap, BTreeSet};

use paxoscope::engine::syntax::Scenario;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::{ContentLibrary, SaveData, SaveFileKey};

const RUN_PREFIX: &str = "run/";
const PROGRESS_PREFIX: &str = "progress/";
const LESSON_PREFIX: &str = "lesson/";
/// Holds the key of the progress that was saved last, because entries have no modification time.
const LATEST_PROGRESS_KEY: &str = "latest-progress";

/// Entries of local storage, by key.
pub(crate) type Entries = BTreeMap<String, String>;

pub(crate) fn storage_key(work: &SaveFileKey) -> String {
    match work {
        SaveFileKey::Run(name) => format!("{RUN_PREFIX}{name}"),
        SaveFileKey::LessonProgress(id) => format!("{PROGRESS_PREFIX}{id}"),
    }
}

/// Returns the work that the entry `key` holds. This is the inverse of [`storage_key`].
pub(crate) fn parse_storage_key(key: &str) -> Option<SaveFileKey> {
    if let Some(name) = key.strip_prefix(RUN_PREFIX) {
        return Some(SaveFileKey::Run(name.to_owned()));
    }
    let id = key.strip_prefix(PROGRESS_PREFIX)?;
    Some(SaveFileKey::LessonProgress(id.to_owned()))
}

/// Returns the work in an entry, or `None` if it holds something else or doesn't parse.
fn parse_entry(key: &str, text: &str) -> Option<SaveData> {
    parse_storage_key(key)?.parse(text).ok()
}

/// Like [`parse_entry`], but may skip a run's steps, which a list of runs doesn't need. An
/// unreadable run is listed too, so that opening it can show the error.
fn parse_for_listing(key: &str, text: &str) -> Option<SaveData> {
    let SaveFileKey::Run(name) = parse_storage_key(key)? else {
        return parse_entry(key, text);
    };
    match Scenario::parse_summary_fields(&name, text) {
        Ok(head) => Some(SaveData::Run(name, head)),
        // An empty text stands for a run that was deleted.
        Err(_) if text.is_empty() => None,
        Err(_) => Some(SaveData::unreadable_run(&name)),
    }
}

/// Returns the key of the entry that holds the source of a custom lesson.
pub(crate) fn lesson_source_key(lesson: &Lesson) -> String {
    format!("{LESSON_PREFIX}{}", lesson.id)
}

/// Returns the runs, progress and lessons in `stored`, skipping progress and lessons that don't
/// parse.
pub(crate) fn load_library(stored: &Entries) -> ContentLibrary {
    let mut library = ContentLibrary::default();
    let latest = stored.get(LATEST_PROGRESS_KEY).and_then(|key| stored.get_key_value(key));
    // The library treats the progress that it gets last as the newest, so `latest` is repeated.
    for (key, text) in stored.iter().chain(latest) {
        if let Some(data) = parse_for_listing(key, text) {
            library.update_from_saved_data(&data);
        }
    }
    for (key, text) in stored {
        if let Some(id) = key.strip_prefix(LESSON_PREFIX)
            && let Ok(lesson) = Lesson::parse(id, text)
        {
            library.add_or_replace_lesson_by_id(lesson);
        }
    }
    library
}

/// What this tab knows of the runs and the progress in local storage.
///
/// Tabs never merge their work. If another tab writes a run that is open here, this tab goes on
/// under a new name. Lesson progress that another tab saves replaces this tab's progress.
#[derive(Default)]
pub(crate) struct LocalStorage {
    entries: Entries,
    /// The keys that this tab was the last to write. Their entries are known to parse.
    keys_written_here: BTreeSet<String>,
}

impl LocalStorage {
    pub(crate) fn new(entries: Entries) -> Self {
        Self { entries, keys_written_here: BTreeSet::new() }
    }

    /// Returns the text of the run `name`.
    pub(crate) fn saved_run(&self, name: &str) -> Option<&str> {
        let key = storage_key(&SaveFileKey::Run(name.to_owned()));
        self.entries.get(&key).map(String::as_str)
    }

    /// Takes note of an entry that another tab has written, and returns the work in it.
    pub(crate) fn record_external_write(&mut self, key: String, text: String) -> Option<SaveData> {
        let data = parse_entry(&key, &text);
        self.keys_written_here.remove(&key);
        self.entries.insert(key, text);
        data
    }

    /// Forgets the run `name`, and returns the write that removes its entry.
    pub(crate) fn delete_run(&mut self, name: &str) -> Entries {
        let key = storage_key(&SaveFileKey::Run(name.to_owned()));
        self.entries.remove(&key);
        Entries::from([(key, String::new())])
    }

    /// Returns a write that backs up the entry of `work` if it doesn't parse, as when a newer
    /// version of Paxoscope wrote it.
    pub(crate) fn backup_entry_if_unreadable(
        &self,
        work: &SaveFileKey,
        tab_id: &str,
    ) -> Option<(String, String)> {
        let key = storage_key(work);
        let old = self.entries.get(&key)?;
        let is_unreadable = !self.keys_written_here.contains(&key) && work.parse(old).is_err();
        is_unreadable.then(|| (format!("unreadable/{tab_id}/{key}"), old.clone()))
    }

    /// Returns the writes that save `data`. Call [`Self::backup_entry_if_unreadable`] first.
    pub(crate) fn save(&mut self, data: &SaveData) -> Entries {
        let (work, text) = (data.file_key(), data.to_ron());
        let key = storage_key(&work);
        self.keys_written_here.insert(key.clone());
        self.entries.insert(key.clone(), text.clone());
        let mut writes = Entries::new();
        if let SaveFileKey::LessonProgress(_) = work {
            writes.insert(LATEST_PROGRESS_KEY.to_owned(), key.clone());
        }
        writes.insert(key, text);
        writes
    }
}
