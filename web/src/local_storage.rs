//! Keeps the user's *work*, which is their runs and their progress in lessons, in the browser's
//! local storage. All tabs share that storage.
//!
//! This crate can't change the storage, so the methods here return *writes*, which are entries for
//! `script/storage.js` to store. Writing an empty string removes the entry. `script/copies.js`
//! keeps a copy of each entry, in case the site clears the storage.
//!
//! A browser stores about five million characters, and the text of a long run can take a million.
//! Runs are therefore [compressed](crate::deflate), although an entry may also hold a run's plain
//! text. The script limits the total size of the runs, so that they leave room for the progress.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use paxoscope::lesson::LessonProgress;
use paxoscope::lesson::format::{Lesson, is_lesson_source};
use paxoscope::tui::app::{App, ContentLibrary, SaveData, SaveFileKey, SavedRun};

use crate::deflate;

const RUN_PREFIX: &str = "run/";
const PROGRESS_PREFIX: &str = "progress/";
const LESSON_PREFIX: &str = "lesson/";
/// The key of a backup continues with an id, a slash, and the key of the original entry. The id is
/// a tab's or, if `script/copies.js` has made the backup, a generation's. Both sort by time.
const BACKUP_PREFIX: &str = "unreadable/";
/// The key of a special entry, whose value is the key of the most recently saved lesson progress.
/// This entry is needed because local storage has no modification times.
const LATEST_PROGRESS_KEY: &str = "latest-progress";

/// The beginning of an entry that holds a compressed run. No run's plain text begins like this.
const COMPRESSED_PREFIX: &str = "deflate,";
/// The fastest level, because a run is saved twice a second during autoplay.
const COMPRESSION_LEVEL: u8 = 1;
/// The maximum size of a run after decompression. It is the same as the limit on a run's file.
const MAX_RUN_BYTES: usize = 64 << 20;
/// How much of a run is decompressed in order to list it. This holds the summary of any run that
/// doesn't have hundreds of captions or names.
const SUMMARY_BYTES: usize = 16 << 10;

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

/// Returns the work that can't be reopened without the entry `key`. The progress in a custom lesson
/// needs both its own entry and the lesson's.
fn work_that_needs(key: &str) -> Option<SaveFileKey> {
    match key.strip_prefix(LESSON_PREFIX) {
        Some(id) => Some(SaveFileKey::LessonProgress(ContentLibrary::custom_id(id))),
        None => parse_storage_key(key),
    }
}

/// Reads only as much of the run in `entry` as the list of saved runs needs.
fn run_for_listing(name: &str, entry: &str) -> SavedRun {
    let beginning = entry
        .strip_prefix(COMPRESSED_PREFIX)
        .map(|encoded| deflate::decompress_beginning(encoded, SUMMARY_BYTES));
    let summary = beginning.map(|text| SavedRun::parse(name, &text));
    summary
        .filter(|run| !run.is_unreadable)
        .unwrap_or_else(|| SavedRun::parse(name, &plain_text(entry)))
}

fn compress_run(text: &str) -> String {
    format!("{COMPRESSED_PREFIX}{}", deflate::compress(text, COMPRESSION_LEVEL))
}

/// Returns the text in `entry`, decompressed if necessary. A damaged entry is returned as it is,
/// and then fails to parse.
fn plain_text(entry: &str) -> Cow<'_, str> {
    let encoded = entry.strip_prefix(COMPRESSED_PREFIX);
    let text = encoded.and_then(|encoded| deflate::decompress(encoded, MAX_RUN_BYTES));
    text.map_or(Cow::Borrowed(entry), Cow::Owned)
}

/// Returns the key of the entry for the custom lesson `source`, or `None` if `source` is not a
/// valid lesson. The key has the id from the source, which the library may have had to change.
pub(crate) fn lesson_source_key(source: &str) -> Option<String> {
    if !is_lesson_source(source) {
        return None;
    }
    let lesson = Lesson::parse("", source).ok()?;
    Some(format!("{LESSON_PREFIX}{}", lesson.id))
}

/// Tells `app` about the runs, progress and lessons in `entries`, which it hasn't saved itself. An
/// empty entry has been removed. Progress and lessons that don't parse are skipped.
fn pass_to_app(entries: &Entries, app: &mut App) {
    let latest = entries.get(LATEST_PROGRESS_KEY).and_then(|key| entries.get_key_value(key));
    // The library assumes that the last lesson progress it is given is the most recent, but
    // `entries` is not ordered by time. So after all entries, pass it the `latest` entry again.
    for (key, text) in entries.iter().chain(latest) {
        match (parse_storage_key(key), key.strip_prefix(LESSON_PREFIX)) {
            (Some(SaveFileKey::Run(name)), _) if text.is_empty() => {
                app.library_mut().forget_run(&name)
            }
            (Some(SaveFileKey::Run(name)), _) => {
                app.library_mut().list_run(run_for_listing(&name, text));
            }
            (Some(progress @ SaveFileKey::LessonProgress(_)), _) => {
                if let Ok(data) = progress.parse(text) {
                    app.receive_other_windows_data(&data);
                }
            }
            (None, Some(id)) => match Lesson::parse(id, text) {
                Ok(lesson) => _ = app.library_mut().add_or_replace_lesson_by_id(lesson),
                Err(_) => app.library_mut().remove_lesson(id),
            },
            (None, None) => {}
        }
        if let Some(work) = work_that_needs(key) {
            let library = app.workspace().library();
            let lacks_lesson = match &work {
                SaveFileKey::LessonProgress(id) => library.find_lesson(id).is_none(),
                SaveFileKey::Run(_) => false,
            };
            app.set_file_removed(work, text.is_empty() || lacks_lesson);
        }
    }
}

/// Merges this tab's `own` progress with an `other` tab's. Both started as `baseline`, or as blank
/// progress if that is `None`. Returns `None` if `other` has been removed or doesn't parse.
fn merged_progress(own: &str, other: &str, baseline: Option<String>) -> Option<LessonProgress> {
    let parse = |text: &str| LessonProgress::parse("", text).ok();
    let (own, baseline) = (parse(own)?, baseline.as_deref().and_then(parse).unwrap_or_default());
    let other = parse(other)?.matched_to(&own.exercises);
    Some(own.merged_with(other, &baseline.matched_to(&own.exercises)))
}

/// This tab's copy of the runs and the lesson progress in local storage.
///
/// If another tab writes a run that is open in this tab, this tab saves its further changes under a
/// new name. If another tab saves progress in a lesson, that progress replaces this tab's. However,
/// if this tab has failed to write its own progress, the two are merged.
#[derive(Default)]
pub(crate) struct LocalStorage {
    entries: Entries,
    /// The keys that this tab was the last to write. Their entries are known to parse.
    keys_written_here: BTreeSet<String>,
    /// The keys whose writes the script has last reported as failed.
    unwritten: BTreeSet<String>,
    /// The keys whose latest write from this tab had to be retried. Two tabs that wait for room
    /// retry at the same moment, so one of them can overwrite the other's entry without seeing it.
    delayed: BTreeSet<String>,
    /// What each entry of progress was before this tab's latest changes to it. If those changes are
    /// `unwritten`, this is what the storage still holds.
    baselines: Entries,
    /// For each run that has a new name but hasn't been saved under it, the key of the entry that
    /// still holds its steps.
    origins: BTreeMap<SaveFileKey, String>,
}

impl LocalStorage {
    /// Returns the writes that compress the runs that are stored as plain text. Such runs could
    /// otherwise leave no room for new runs, or for progress.
    pub(crate) fn compress_plain_runs(&mut self) -> Entries {
        let plain_runs = self.entries.iter().filter(|(key, entry)| {
            key.starts_with(RUN_PREFIX) && !entry.starts_with(COMPRESSED_PREFIX)
        });
        let compress_if_shorter = |(key, text): (&String, &String)| {
            let entry = compress_run(text);
            (entry.len() < text.chars().count()).then(|| (key.clone(), entry))
        };
        let writes: Entries = plain_runs.filter_map(compress_if_shorter).collect();
        self.entries.extend(writes.clone());
        writes
    }

    pub(crate) fn contains(&self, work: &SaveFileKey) -> bool {
        self.entries.contains_key(&storage_key(work))
    }

    /// Returns the text of the run `name`.
    pub(crate) fn saved_run(&self, name: &str) -> Option<Cow<'_, str>> {
        let key = storage_key(&SaveFileKey::Run(name.to_owned()));
        self.entries.get(&key).map(|entry| plain_text(entry))
    }

    pub(crate) fn set_unwritten(&mut self, keys: BTreeSet<String>) {
        self.delayed.extend(keys.iter().cloned());
        self.unwritten = keys;
    }

    /// Forgets the retries that have succeeded. Call this when the user acts in this tab or leaves
    /// it, because any retry that raced with them has arrived by then. Until then, another tab's
    /// change to such a run counts as a race, which at worst keeps one extra version of the run.
    pub(crate) fn forget_finished_retries(&mut self) {
        self.delayed.clone_from(&self.unwritten);
    }

    /// Returns the work that a reload would lose, because it needs an unwritten entry.
    pub(crate) fn unwritten_work(&self) -> BTreeSet<SaveFileKey> {
        self.unwritten.iter().filter_map(|key| work_that_needs(key)).collect()
    }

    /// Records the `changes` that other tabs have made, and passes them to `app`. If this tab
    /// has failed to write one of the changed entries, returns a write that keeps its work. It does
    /// the same if another tab has overwritten a run whose write was [delayed](Self::delayed).
    pub(crate) fn receive(&mut self, mut changes: Entries, app: &mut App) -> Entries {
        let mut writes = Entries::new();
        for (key, text) in &changes {
            let own = self.entries.get(key).filter(|_| self.unwritten.contains(key));
            let is_delayed_write_replaced = self.delayed.remove(key) && !text.is_empty();
            match parse_storage_key(key) {
                Some(run @ SaveFileKey::Run(_)) => {
                    let own = own.or(self.entries.get(key).filter(|_| is_delayed_write_replaced));
                    let is_open = app.workspace().files_of_open_sessions().any(|file| *file == run);
                    if own.is_some() || is_open && !text.is_empty() {
                        let renamed = app.give_run_new_file(&run);
                        match own {
                            Some(own) => _ = writes.insert(storage_key(&renamed), own.clone()),
                            None => _ = self.origins.insert(renamed, key.clone()),
                        }
                    }
                }
                Some(SaveFileKey::LessonProgress(_)) => {
                    let baseline = self.baselines.insert(key.clone(), text.clone());
                    let merged = own.and_then(|own| merged_progress(own, text, baseline));
                    writes.extend(merged.map(|merged| (key.clone(), merged.to_ron())));
                }
                None => {}
            }
        }
        self.keys_written_here.retain(|key| !changes.contains_key(key));
        changes.extend(writes.clone());
        pass_to_app(&changes, app);
        self.entries.extend(changes);
        self.entries.retain(|_, text| !text.is_empty());
        self.mark_runs_without_origin(app);
        writes
    }

    /// Marks a renamed run as not saved while the entry that held its steps is missing.
    fn mark_runs_without_origin(&self, app: &mut App) {
        for (run, origin) in &self.origins {
            app.set_file_removed(run.clone(), !self.entries.contains_key(origin));
        }
    }

    /// Forgets the run `name`, and returns the write that removes its entry.
    pub(crate) fn delete_run(&mut self, name: &str, app: &mut App) -> Entries {
        let key = storage_key(&SaveFileKey::Run(name.to_owned()));
        self.entries.remove(&key);
        self.mark_runs_without_origin(app);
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
        let is_unreadable =
            !self.keys_written_here.contains(&key) && work.parse(&plain_text(old)).is_err();
        is_unreadable.then(|| (format!("{BACKUP_PREFIX}{tab_id}/{key}"), old.clone()))
    }

    /// Merges each backup of progress that now parses into that progress, and removes the backup.
    /// Passes the result to `app`, and returns the writes that store it.
    ///
    /// An older version of Paxoscope has made such a backup if it couldn't read the progress.
    /// `script/copies.js` makes one if a copy comes back after newer progress has been stored.
    pub(crate) fn merge_backups(&mut self, app: &mut App) -> Entries {
        let backups = self.entries.keys().filter(|key| key.starts_with(BACKUP_PREFIX));
        let mut writes = Entries::new();
        // Merge the oldest backup last, so that its answers count as the first tries.
        for backup_key in backups.rev().cloned().collect::<Vec<_>>() {
            if let Some((key, merged)) = self.merged_with_backup(&backup_key) {
                self.entries.remove(&backup_key);
                self.entries.insert(key.clone(), merged.to_ron());
                writes.extend([(key, merged.to_ron()), (backup_key, String::new())]);
            }
        }
        pass_to_app(&writes, app);
        writes
    }

    /// Returns the key of the progress that `backup_key` is a backup of, and the merged progress.
    fn merged_with_backup(&self, backup_key: &str) -> Option<(String, LessonProgress)> {
        let (_id, key) = backup_key.strip_prefix(BACKUP_PREFIX)?.split_once('/')?;
        let backup = self.entries.get(backup_key).filter(|_| key.starts_with(PROGRESS_PREFIX))?;
        let parse = |text| LessonProgress::parse(key, text).ok();
        let merged = match self.entries.get(key) {
            Some(text) => parse(text)?.with_backup(&parse(backup)?),
            None => parse(backup)?,
        };
        Some((key.to_owned(), merged))
    }

    /// Returns the writes that save `data`. Call [`Self::backup_entry_if_unreadable`] first.
    pub(crate) fn save(&mut self, data: &SaveData) -> Entries {
        let key = storage_key(&data.file_key());
        let mut writes = Entries::new();
        let entry = match data {
            SaveData::Run(..) => compress_run(&data.to_ron()),
            SaveData::LessonProgress(_) => {
                writes.insert(LATEST_PROGRESS_KEY.to_owned(), key.clone());
                if !self.unwritten.contains(&key) {
                    let stored = self.entries.get(&key).cloned();
                    self.baselines.extend(stored.map(|text| (key.clone(), text)));
                }
                data.to_ron()
            }
        };
        self.origins.remove(&data.file_key());
        self.delayed.remove(&key);
        self.keys_written_here.insert(key.clone());
        self.entries.insert(key.clone(), entry.clone());
        writes.insert(key, entry);
        writes
    }
}
