//! A list to pick from, optionally filtered as the user types.

use std::collections::BTreeSet;
use std::ops::Range;

use crate::app::key::Key;
use crate::app::keymap::{Intent, move_selection};

use super::filter::Filter;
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
    outcome: FilterOutcome,
    open_folder: Option<String>,
    /// Builds an entry from a number typed into the filter. That entry is listed first.
    number_entry: Option<fn(u32) -> PickerEntry>,
    typed_entry: Option<PickerEntry>,
}

/// The result of filtering a [`Picker`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FilterOutcome {
    /// The query is empty.
    Unfiltered,
    /// The visible entries match every word of the query.
    Matches,
    /// No entry matches both words of the query. The visible entries match one of them.
    PartialMatches,
    /// Nothing matches, so the list is shown unfiltered.
    NoMatch,
}

/// An entry of a [`Picker`].
#[derive(Clone)]
pub struct PickerEntry {
    /// The text in the list.
    pub label: String,
    /// The heading above it. Consecutive entries of one group share the heading.
    pub group: String,
    /// A short right-aligned status, such as the progress in a lesson.
    pub status: String,
    /// Markdown that is shown while the entry is selected.
    pub detail: String,
    /// Additional search keywords for the filter.
    keywords: String,
    /// The label of the folder that contains the entry.
    pub folder: Option<String>,
    /// The result of picking the entry, or `None` if it is a folder.
    selection: Option<Selection>,
}

impl PickerEntry {
    pub(in crate::app) fn new(label: impl Into<String>, selection: Selection) -> Self {
        Self {
            selection: Some(selection),
            ..Self::new_folder(label)
        }
    }

    /// Creates a folder that expands to show the entries added to it with [`Self::in_folder`].
    pub(in crate::app) fn new_folder(label: impl Into<String>) -> Self {
        Self {
            label: label.into(),
            group: String::new(),
            status: String::new(),
            detail: String::new(),
            keywords: String::new(),
            folder: None,
            selection: None,
        }
    }

    /// Returns `true` if the entry is an expandable folder.
    pub const fn is_folder(&self) -> bool {
        self.selection.is_none()
    }

    pub(in crate::app) fn in_folder(mut self, label: impl Into<String>) -> Self {
        self.folder = Some(label.into());
        self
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
            outcome: FilterOutcome::Unfiltered,
            open_folder: None,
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

    /// Returns the entries that match the filter. If none match, returns all entries that are not
    /// in a collapsed folder.
    pub fn visible_entries(&self) -> Vec<&PickerEntry> {
        let mut visible: Vec<&PickerEntry> = self.typed_entry.iter().collect();
        if self.is_filtered() {
            visible.extend(self.matches.iter().map(|index| &self.entries[*index]));
        } else {
            let is_shown =
                |entry: &&PickerEntry| entry.folder.is_none() || entry.folder == self.open_folder;
            visible.extend(self.entries.iter().filter(is_shown));
        }
        visible
    }

    /// Returns `true` if the visible entries are ranked by relevance instead of grouped.
    pub fn is_filtered(&self) -> bool {
        !self.matches.is_empty() || self.typed_entry.is_some()
    }

    /// Returns the result of applying the filter.
    pub const fn outcome(&self) -> FilterOutcome {
        self.outcome
    }

    /// Returns `true` if `entry` is the expanded folder.
    pub fn is_open(&self, entry: &PickerEntry) -> bool {
        entry.is_folder() && self.open_folder.as_ref() == Some(&entry.label)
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

    pub(super) fn pick(&mut self, index: usize) -> Response {
        let Some(entry) = self.visible_entries().get(index).copied() else {
            return Response::Stay;
        };
        if let Some(selection) = &entry.selection {
            return Response::Select(selection.clone());
        }
        self.toggle_folder(&entry.label.clone());
        Response::Stay
    }

    /// Expands or collapses the folder `name`, and selects it. At most one folder is expanded.
    fn toggle_folder(&mut self, name: &str) {
        let was_open = self.open_folder.as_deref() == Some(name);
        self.open_folder = (!was_open).then(|| name.to_owned());
        let mut visible = self.visible_entries().into_iter();
        let row = visible.position(|entry| entry.is_folder() && entry.label == name);
        self.selected = row.unwrap_or(0);
    }

    pub(super) fn edit_input(&mut self, edit: impl FnOnce(&mut TextInput)) {
        if let Some(filter) = &mut self.filter {
            edit(filter);
        }
        self.apply_filter();
    }

    fn apply_filter(&mut self) {
        let Some(query) = self.filter.as_ref().map(|filter| filter.text().trim()) else {
            return;
        };
        (self.outcome, self.matches) = find_matches(&self.entries, query);
        self.typed_entry = self
            .number_entry
            .zip(query.parse().ok())
            .map(|(entry, number)| entry(number));
        if self.typed_entry.is_some() {
            self.outcome = FilterOutcome::Matches;
        }
        self.open_folder = None;
        self.selected = 0;
        if self.outcome == FilterOutcome::NoMatch {
            let mut visible = self.visible_entries().into_iter();
            self.selected = visible.position(PickerEntry::is_folder).unwrap_or(0);
        }
    }
}

/// Returns the indices of the entries that match every word of `query`. Matches in the label come
/// first, then those in the keywords, then those in the name of the folder or group.
///
/// If a query of two words matches nothing, returns the entries that match the rarer word.
fn find_matches(entries: &[PickerEntry], query: &str) -> (FilterOutcome, Vec<usize>) {
    let mut filter = Filter::new(query);
    let term_count = filter.term_count();
    if term_count == 0 {
        return (FilterOutcome::Unfiltered, Vec::new());
    }
    let mut matching_fields = Vec::new();
    for (index, entry) in entries.iter().enumerate() {
        if !entry.is_folder() {
            let heading = entry.folder.as_ref().unwrap_or(&entry.group);
            let fields = filter.matching_fields(&[&entry.label, &entry.keywords, heading]);
            matching_fields.push((index, fields));
        }
    }
    let matches_of = |terms: Range<usize>| -> Vec<usize> {
        let ranked = matching_fields.iter().filter_map(|(index, fields)| {
            let rank: Option<usize> = fields[terms.clone()].iter().copied().sum();
            Some((rank?, *index))
        });
        let ranked: BTreeSet<(usize, usize)> = ranked.collect();
        ranked.into_iter().map(|(_, index)| index).collect()
    };

    let matches = matches_of(0..term_count);
    if !matches.is_empty() {
        return (FilterOutcome::Matches, matches);
    }
    if term_count == 2 {
        let by_word = [matches_of(0..1), matches_of(1..2)].into_iter();
        if let Some(rarer) = by_word
            .filter(|found| !found.is_empty())
            .min_by_key(Vec::len)
        {
            return (FilterOutcome::PartialMatches, rarer);
        }
    }
    (FilterOutcome::NoMatch, Vec::new())
}
