//! Keeps the user's *work*, which is their runs and their progress in lessons, in the browser's
//! local storage. All tabs share that storage.
//!
//! Only `page.js` can change the storage, so the methods here return *writes*, which are entries
//! for the script to store. Writing an empty string removes the entry.

use std::collections::{BTreeMap, BTreeSet};

use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::{ContentLibrary, SaveData, SaveFileKey};

const RUN_PREFIX: &str = "run/";
const PROGRESS_PREFIX: &str = "progress/";
const LESSON_PREFIX: &str = "lesson/";
/// The key of a special entry, whose value is the key of the most recently saved lesson progress.
/// This entry is needed because local storage has no modification times.
const LATEST_PROGRESS_KEY: &str = "latest-progress";

/// Entries of local storage, by key.
pub(crate) type Entries = BTreeMap<String, String>;

pub(crate) fn storage_key(work: &SaveFileKey) -> String {
    match work {
        SaveFileKey::Run(name) => format!("{RUN_PREFIX}{name}"),
        SaveFileKey::LessonProgress(id) => format!("{PROGRESS_PREFIX}{id}"),
    }
}

/// Returns the run or lesson progress that `key` names, or `None` for any other key. This is the
/// inverse of [`storage_key`].
pub(crate) fn parse_storage_key(key: &str) -> Option<SaveFileKey> {
    if let Some(name) = key.strip_prefix(RUN_PREFIX) {
        return Some(SaveFileKey::Run(name.to_owned()));
    }
    let id = key.strip_prefix(PROGRESS_PREFIX)?;
    Some(SaveFileKey::LessonProgress(id.to_owned()))
}

/// Parses the work in an entry, except that it may skip a run's steps, because the list of saved
/// runs doesn't need them. Returns `None` if the entry holds something else, if it was removed, or
/// if it holds progress that doesn't parse.
fn parse_for_listing(key: &str, text: &str) -> Option<SaveData> {
    match parse_storage_key(key).filter(|_| !text.is_empty())? {
        SaveFileKey::Run(name) => Some(SaveData::run_for_listing(&name, text)),
        progress @ SaveFileKey::LessonProgress(_) => progress.parse(text).ok(),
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
    // The library assumes that the last lesson progress it is given is the most recent, but
    // `stored` is not ordered by time. So after all entries, pass it the `latest` entry again.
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

/// This tab's copy of the runs and the lesson progress in local storage.
///
/// Tabs never merge their work. If another tab writes a run that is open in this tab, this tab
/// saves its further changes under a new name. If another tab saves progress in a lesson, that
/// progress replaces this tab's.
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

    /// Records an entry that another tab has written, and returns the work that the entry holds.
    pub(crate) fn record_external_write(&mut self, key: String, text: String) -> Option<SaveData> {
        let data = parse_for_listing(&key, &text);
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

    /// If the stored entry for `work` doesn't parse, returns a write that copies the entry to a
    /// backup key. An entry may fail to parse because a newer version of Paxoscope wrote it.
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
