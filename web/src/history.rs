//! The browser's history, which has an entry for each visit to the home screen, a lesson or a run.
//!
//! Taking a step or turning a page adds no entry, so one press of Back leaves the lesson or run.

use serde::{Deserialize, Serialize};

/// An entry of the browser's history.
#[derive(Serialize, Deserialize, Clone, PartialEq, Eq, Default, Debug)]
#[serde(rename_all = "camelCase")]
pub struct HistoryEntry {
    /// The URL's fragment including the `#`, or an empty string. A bookmark keeps only this.
    pub fragment: String,
    /// The local storage key of the open run, or of the progress in the open lesson. When the user
    /// returns to this entry or reloads it, that run or lesson opens again. If there is no key, or
    /// the run or lesson can't be found, `fragment` decides what opens.
    pub open_work: Option<String>,
}

/// A change to the browser's history.
#[derive(Serialize, Debug)]
#[serde(rename_all = "camelCase")]
pub enum HistoryUpdate {
    /// Add this entry after the current one.
    Push(HistoryEntry),
    /// Replace the current entry with this one.
    Replace(HistoryEntry),
}
