//! The user's work as entries in the browser's local storage, which all tabs share.

use std::collections::BTreeMap;

use paxoscope::app::{ContentLibrary, Document, SaveFileKey, SavedRun};
use paxoscope::lesson::LessonProgress;
use paxoscope::syntax::{Lesson, Scenario};

const RUN_PREFIX: &str = "run/";
const PROGRESS_PREFIX: &str = "progress/";
const LESSON_PREFIX: &str = "lesson/";

/// Entries of local storage, by key.
pub(crate) type Entries = BTreeMap<String, String>;

/// Returns the key of the entry that holds `work`.
pub(crate) fn entry_key(work: &SaveFileKey) -> String {
    match work {
        SaveFileKey::Run(name) => format!("{RUN_PREFIX}{name}"),
        SaveFileKey::LessonProgress(id) => format!("{PROGRESS_PREFIX}{id}"),
    }
}

/// Returns the work that the entry `key` holds. This is the inverse of [`entry_key`].
pub(crate) fn parse_entry_key(key: &str) -> Option<SaveFileKey> {
    if let Some(name) = key.strip_prefix(RUN_PREFIX) {
        return Some(SaveFileKey::Run(name.to_owned()));
    }
    let id = key.strip_prefix(PROGRESS_PREFIX)?;
    Some(SaveFileKey::LessonProgress(id.to_owned()))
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
    library
}

/// Saves work in two steps, because another tab may have added to the same entry: first the page
/// reads the entry, then it writes the merged text.
#[derive(Default)]
pub(crate) struct SaveQueue {
    /// The documents to write, by entry key.
    pending: BTreeMap<String, Document>,
    /// The last write to each entry. The page doesn't retry one that fails.
    last_writes: BTreeMap<String, Write>,
}

struct Write {
    document: Document,
    /// The entry before the write.
    replaced: Option<String>,
    /// The text of the document, before any merging.
    own_text: String,
}

impl SaveQueue {
    pub(crate) fn push(&mut self, document: Document) {
        let key = entry_key(&document.key());
        let combined = match self.pending.remove(&key) {
            Some(older) => older.followed_by(document),
            None => document,
        };
        self.pending.insert(key, combined);
    }

    /// Returns the keys of the entries that [`Self::finish`] needs.
    pub(crate) fn keys(&self) -> Vec<String> {
        self.pending.keys().cloned().collect()
    }

    /// Empties the queue, and returns the writes that merge its contents into `stored`.
    ///
    /// An entry that can't be merged is set aside, because another version may be able to read it.
    pub(crate) fn finish(&mut self, stored: &Entries, tab_id: &str) -> Entries {
        let mut writes = Entries::new();
        for (key, mut document) in std::mem::take(&mut self.pending) {
            let replaced = stored.get(&key).cloned();
            let mut to_merge = replaced.clone();
            if let Some(last) = self.last_writes.remove(&key) {
                // Autoplay saves every second. An entry that only this tab wrote needs no merging.
                to_merge.take_if(|text| *text == last.own_text);
                if last.replaced == replaced {
                    // That write never arrived, so this one carries its changes too.
                    document = last.document.followed_by(document);
                }
            }
            let own_text = document.current().to_ron();
            let mut text = own_text.clone();
            if let Some(existing) = to_merge {
                match document.to_ron_merged_with(&existing) {
                    Some(merged) => text = merged,
                    None => _ = writes.insert(format!("unreadable/{tab_id}/{key}"), existing),
                }
            }
            writes.insert(key.clone(), text);
            let write = Write {
                document,
                replaced,
                own_text,
            };
            self.last_writes.insert(key, write);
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

#[cfg(test)]
mod tests {
    use paxoscope::app::SaveData;

    use super::*;

    #[test]
    fn change_that_failed_to_save_is_written_with_the_next_one() {
        let solved_by = |action: &str| LessonProgress {
            lesson: "test".to_owned(),
            solutions: [("Task".to_owned(), vec![action.to_owned()])].into(),
            ..LessonProgress::default()
        };
        let (old, new) = (solved_by("elect L0"), solved_by("elect L1"));
        let finished = LessonProgress {
            is_finished: true,
            ..new.clone()
        };
        let stored = Entries::from([("progress/test".to_owned(), old.to_ron())]);
        let mut queue = SaveQueue::default();
        let mut save = |base: &LessonProgress, current: &LessonProgress| {
            let current = SaveData::LessonProgress(current.clone());
            queue.push(Document::new(Some(base.clone()), current));
            queue.finish(&stored, "tab")
        };
        let _never_stored = save(&old, &new);
        assert_eq!(save(&new, &finished)["progress/test"], finished.to_ron());
    }
}
