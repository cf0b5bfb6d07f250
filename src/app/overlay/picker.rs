//! A list to pick from, optionally filtered as the user types.

use std::cmp::Reverse;

use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};

use crate::app::key::Key;
use crate::app::keymap::{Intent, move_selection};

use super::text_input::TextInput;
use super::{Response, Selection};

/// A list with one selected entry.
pub struct Picker {
    /// The heading.
    pub title: String,
    /// The index of the selected entry among [`Self::visible_entries`].
    pub selected: usize,
    entries: Vec<PickerEntry>,
    /// The indices of the entries that match the filter, best first. Empty if it selects nothing.
    matches: Vec<usize>,
    filter: Option<TextInput>,
    /// Makes an entry of a typed number. It is listed before all others.
    number_entry: Option<fn(u32) -> PickerEntry>,
    typed_entry: Option<PickerEntry>,
}

/// An entry of a [`Picker`].
#[derive(Clone)]
pub struct PickerEntry {
    /// The text in the list.
    pub label: String,
    /// The heading above it. Consecutive entries of one group share the heading.
    pub group: String,
    /// A short text at the right, such as the progress in a lesson.
    pub status: String,
    /// Markdown that is shown while the entry is selected.
    pub detail: String,
    /// Further words that the filter finds.
    keywords: String,
    selection: Selection,
}

impl PickerEntry {
    pub(in crate::app) fn new(label: impl Into<String>, selection: Selection) -> Self {
        Self {
            label: label.into(),
            group: String::new(),
            status: String::new(),
            detail: String::new(),
            keywords: String::new(),
            selection,
        }
    }

    pub(in crate::app) fn group(mut self, group: impl Into<String>) -> Self {
        self.group = group.into();
        self
    }

    pub(in crate::app) fn status(mut self, status: impl Into<String>) -> Self {
        self.status = status.into();
        self
    }

    pub(in crate::app) fn detail(mut self, detail: impl Into<String>) -> Self {
        self.detail = detail.into();
        self
    }

    pub(in crate::app) fn keywords(mut self, keywords: impl Into<String>) -> Self {
        self.keywords = keywords.into();
        self
    }
}

impl Picker {
    pub(in crate::app) fn new(title: impl Into<String>, entries: Vec<PickerEntry>) -> Self {
        Self {
            title: title.into(),
            selected: 0,
            entries,
            matches: Vec::new(),
            filter: None,
            number_entry: None,
            typed_entry: None,
        }
    }

    pub(in crate::app) fn with_filter(mut self) -> Self {
        self.filter = Some(TextInput::default());
        self
    }

    pub(in crate::app) fn with_number_entry(mut self, entry: fn(u32) -> PickerEntry) -> Self {
        self.number_entry = Some(entry);
        self.with_filter()
    }

    pub(in crate::app) const fn with_selected(mut self, index: usize) -> Self {
        self.selected = index;
        self
    }

    /// Returns the filter, if the list has one.
    pub const fn input(&self) -> Option<&TextInput> {
        self.filter.as_ref()
    }

    /// Returns all entries, whether or not they match the filter.
    pub fn entries(&self) -> &[PickerEntry] {
        &self.entries
    }

    /// Returns the entries that match the filter, or all of them if none does.
    pub fn visible_entries(&self) -> Vec<&PickerEntry> {
        let mut visible: Vec<&PickerEntry> = self.typed_entry.iter().collect();
        if self.is_filtered() {
            visible.extend(self.matches.iter().map(|index| &self.entries[*index]));
        } else {
            visible.extend(&self.entries);
        }
        visible
    }

    /// Returns `true` if the visible entries are ordered by how well they match, not by group.
    pub fn is_filtered(&self) -> bool {
        !self.matches.is_empty() || self.typed_entry.is_some()
    }

    /// Returns `true` if something is typed that matches no entry.
    pub fn has_no_match(&self) -> bool {
        !self.is_filtered()
            && self
                .input()
                .is_some_and(|input| !input.text().trim().is_empty())
    }

    /// Returns the selected entry, or `None` if the list is empty.
    pub fn selected_entry(&self) -> Option<&PickerEntry> {
        self.visible_entries().get(self.selected).copied()
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Option<Response> {
        if self
            .filter
            .as_mut()
            .is_some_and(|filter| filter.handle_key(key))
        {
            self.apply_filter();
            return Some(Response::Stay);
        }
        let len = self.visible_entries().len();
        self.selected = match Intent::of(key)? {
            intent @ (Intent::Up | Intent::Down) => {
                move_selection(Some(self.selected), len, intent)?
            }
            Intent::First => 0,
            Intent::Last => len.checked_sub(1)?,
            Intent::Confirm | Intent::Step => return Some(self.pick(self.selected)),
            _ => return None,
        };
        Some(Response::Stay)
    }

    pub(super) fn pick(&self, index: usize) -> Response {
        match self.visible_entries().get(index) {
            Some(entry) => Response::Select(entry.selection.clone()),
            None => Response::Stay,
        }
    }

    pub(super) fn edit_input(&mut self, text: &str, replaces: bool) {
        if let Some(filter) = &mut self.filter {
            filter.edit(text, replaces);
        }
        self.apply_filter();
    }

    /// Keeps the entries that contain every typed word. Matches in the label come first.
    fn apply_filter(&mut self) {
        let Some(query) = self.filter.as_ref().map(|filter| filter.text().trim()) else {
            return;
        };
        let pattern = Pattern::new(
            query,
            CaseMatching::Ignore,
            Normalization::Smart,
            AtomKind::Substring,
        );
        let mut matcher = Matcher::new(Config::DEFAULT);
        let mut scratch = Vec::new();
        let mut score = |text: &str| pattern.score(Utf32Str::new(text, &mut scratch), &mut matcher);
        let mut scored = Vec::new();
        for (index, entry) in self
            .entries
            .iter()
            .enumerate()
            .filter(|_| !query.is_empty())
        {
            if let Some(overall) = score(&format!(
                "{} {} {}",
                entry.label, entry.keywords, entry.group
            )) {
                scored.push((Reverse((score(&entry.label), overall)), index));
            }
        }
        scored.sort_unstable();
        self.matches = scored.into_iter().map(|(_, index)| index).collect();
        self.typed_entry = self
            .number_entry
            .zip(query.parse().ok())
            .map(|(entry, number)| entry(number));
        self.selected = 0;
    }
}
