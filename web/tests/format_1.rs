//! Checks that the links and the local storage of earlier releases still open, whole.
//!
//! `tests/format_1/mod.rs` in the main crate describes the frozen files. Never regenerate them.

#[path = "../../tests/format_1/facts.rs"]
mod facts;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use paxoscope::lesson::built_in_lessons;
use paxoscope::tui::app::Session;
use paxoscope_web::{Event, HistoryEntry, Startup, Tab};

/// What `script/storage.js` puts before each key of local storage.
const STORAGE_PREFIX: &str = "paxoscope/1/";

/// Returns the folder of each release's frozen files.
fn frozen_folders() -> [PathBuf; 2] {
    let first = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/format_1");
    [first.clone(), first.join("4d115ab0")]
}

/// Loads the page at `entry`, and returns the facts of what it opens.
fn facts_at(entry: HistoryEntry, stored: BTreeMap<String, String>) -> Vec<String> {
    let startup = Startup { tab_id: "1".to_owned(), stored, entry, ..Startup::default() };
    let mut tab = Tab::default();
    tab.handle(Duration::ZERO, Event::Start(startup));
    let mut facts = facts::of_open_work(tab.app());
    let lesson = tab.app().session().and_then(Session::frame).map(|frame| &frame.lesson);
    if let Some(lesson) = lesson.filter(|lesson| !built_in_lessons().contains(lesson)) {
        facts.extend(facts::of_lesson(lesson));
    }
    facts
}

#[test]
fn links_open_the_same_runs_and_lessons() {
    for folder in frozen_folders() {
        let mut all_facts = Vec::new();
        let links = std::fs::read_to_string(folder.join("links.txt")).unwrap();
        for (number, fragment) in (1..).zip(links.lines()) {
            all_facts.push(format!("# link {number}"));
            let entry = HistoryEntry { fragment: fragment.to_owned(), open_work: None };
            all_facts.extend(facts_at(entry, BTreeMap::new()));
        }
        facts::assert_frozen(&folder.join("facts/links.txt"), &all_facts);
    }
}

#[test]
fn stored_runs_progress_and_lessons_open_whole() {
    for folder in frozen_folders() {
        let text = std::fs::read_to_string(folder.join("page-storage.json")).unwrap();
        let stored: BTreeMap<String, String> = serde_json::from_str(&text).unwrap();
        let without_prefix = |(key, text): (String, _)| (key.replacen(STORAGE_PREFIX, "", 1), text);
        let stored: BTreeMap<_, _> = stored.into_iter().map(without_prefix).collect();
        let mut all_facts = Vec::new();
        for key in
            stored.keys().filter(|key| key.starts_with("run/") || key.starts_with("progress/"))
        {
            all_facts.push(format!("# {key}"));
            let entry = HistoryEntry { fragment: String::new(), open_work: Some(key.clone()) };
            all_facts.extend(facts_at(entry, stored.clone()));
        }
        facts::assert_frozen(&folder.join("facts/page-storage.txt"), &all_facts);
    }
}
