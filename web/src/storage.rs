//! The user's work as entries in the browser's local storage, which all tabs share.

use std::collections::BTreeMap;

use paxoscope::app::{ContentLibrary, Document, SaveData, SaveFileKey, SavedRun};
use paxoscope::coursework::exam::PracticeHistory;
use paxoscope::lesson::LessonProgress;
use paxoscope::syntax::{Lesson, Scenario};

const RUN_PREFIX: &str = "run/";
const PROGRESS_PREFIX: &str = "progress/";
const LESSON_PREFIX: &str = "lesson/";
const EXAM_KEY: &str = "exam";

/// Entries of local storage, by key.
pub(crate) type Entries = BTreeMap<String, String>;

/// Returns the key of the entry that holds `work`.
pub(crate) fn entry_key(work: &SaveFileKey) -> String {
    match work {
        SaveFileKey::Run(name) => format!("{RUN_PREFIX}{name}"),
        SaveFileKey::LessonProgress(id) => format!("{PROGRESS_PREFIX}{id}"),
        SaveFileKey::ExamPractice => EXAM_KEY.to_owned(),
    }
}

/// Returns the work that the entry `key` holds. This is the inverse of [`entry_key`].
pub(crate) fn parse_entry_key(key: &str) -> Option<SaveFileKey> {
    if let Some(name) = key.strip_prefix(RUN_PREFIX) {
        return Some(SaveFileKey::Run(name.to_owned()));
    }
    if let Some(id) = key.strip_prefix(PROGRESS_PREFIX) {
        return Some(SaveFileKey::LessonProgress(id.to_owned()));
    }
    (key == EXAM_KEY).then_some(SaveFileKey::ExamPractice)
}

/// Returns the key of the entry that holds the source of a custom lesson.
pub(crate) fn lesson_key(lesson: &Lesson) -> String {
    format!("{LESSON_PREFIX}{}", lesson.id)
}

/// Returns the library of everything in `stored` that parses.
pub(crate) fn load_library(stored: &Entries) -> ContentLibrary {
    // A run's name begins with the id of its tab, so reversing puts the newest first.
    let runs = with_prefix(stored, RUN_PREFIX)
        .rev()
        .filter_map(|(name, text)| {
            let scenario = Scenario::parse(name, text).ok()?;
            Some(SavedRun::new(name.to_owned(), &scenario, text.to_owned()))
        });
    let progress = with_prefix(stored, PROGRESS_PREFIX)
        .filter_map(|(id, text)| LessonProgress::parse(id, text).ok());
    let mut library = ContentLibrary::new(runs.collect(), progress.collect());
    for (id, text) in with_prefix(stored, LESSON_PREFIX) {
        if let Ok(lesson) = Lesson::parse(id, text) {
            library.add_custom_lesson(lesson);
        }
    }
    library.exam_history = stored
        .get(EXAM_KEY)
        .and_then(|text| PracticeHistory::parse(text));
    library
}

/// Saves work in two steps, because another tab may have added to the same entry: first the page
/// reads the entry, then it writes the merged text.
#[derive(Default)]
pub(crate) struct SaveQueue {
    pending: Vec<Document>,
    /// The text of the latest run that this tab saved, before any merging.
    last_run: Option<String>,
}

impl SaveQueue {
    pub(crate) fn push(&mut self, document: Document) {
        self.pending.push(document);
    }

    /// Returns the keys of the entries that [`Self::finish`] needs.
    pub(crate) fn keys(&self) -> Vec<String> {
        let keys = self.pending.iter().map(|it| entry_key(&it.key()));
        keys.collect()
    }

    /// Empties the queue, and returns the writes that merge its contents into `stored`.
    ///
    /// An entry that can't be merged is set aside, because another version may be able to read it.
    pub(crate) fn finish(&mut self, stored: &Entries, tab_id: &str) -> Entries {
        let mut writes = Entries::new();
        for document in self.pending.drain(..) {
            let key = entry_key(&document.key());
            let mut text = document.current().to_ron();
            let mut existing = writes.get(&key).or_else(|| stored.get(&key)).cloned();
            if matches!(document.current(), SaveData::Run(..)) {
                // Autoplay saves every second. A run that only this tab wrote needs no merging.
                let previous = self.last_run.replace(text.clone());
                existing = existing.filter(|existing| previous.as_ref() != Some(existing));
            }
            if let Some(existing) = existing {
                match document.to_ron_merged_with(&existing) {
                    Some(merged) => text = merged,
                    None => _ = writes.insert(format!("unreadable/{tab_id}/{key}"), existing),
                }
            }
            writes.insert(key, text);
        }
        writes
    }
}

fn with_prefix<'a>(
    stored: &'a Entries,
    prefix: &'a str,
) -> impl DoubleEndedIterator<Item = (&'a str, &'a str)> {
    stored
        .iter()
        .filter_map(move |(key, text)| Some((key.strip_prefix(prefix)?, text.as_str())))
}
