//! A list to pick from, optionally filtered as the user types.

use crate::app::InputError;
use crate::app::command::{Command, Move};
use crate::app::direction::CycleDirection;
use crate::app::key::Key;

use super::ranking::{Document, rank};
use super::text_input::TextInput;

/// The number of entries by which Page Up and Page Down move. That many fit on any screen.
const PAGE_LENGTH: usize = 15;

/// A list with one selected entry.
pub struct Picker {
    /// The heading.
    pub title: String,
    /// The index of the selected entry among [`Self::visible_entries`].
    pub selected: usize,
    /// Whether the list is read like a document: on the whole screen, and page by page.
    pub is_paged: bool,
    entries: Vec<PickerEntry>,
    /// The indices of the entries that match the filter, best first. Empty if it selects nothing.
    matches: Vec<usize>,
    filter: Option<TextInput>,
    /// The searchable text of each entry, if the list has a filter.
    documents: Vec<Document>,
    open_folder: Option<String>,
    /// Builds an entry from a number typed into the filter. That entry is listed first.
    number_entry: Option<fn(u32) -> PickerEntry>,
}

/// An entry of a [`Picker`].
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
    command: Option<Command>,
}

impl PickerEntry {
    pub(in crate::app) fn new(label: impl Into<String>, command: Command) -> Self {
        Self {
            command: Some(command),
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
            command: None,
        }
    }

    /// Returns `true` if the entry is an expandable folder.
    pub const fn is_folder(&self) -> bool {
        self.command.is_none()
    }

    pub(in crate::app) fn in_folder(mut self, label: impl Into<String>) -> Self {
        self.folder = Some(label.into());
        self
    }

    pub(in crate::app) fn with_group(mut self, group: impl Into<String>) -> Self {
        self.group = group.into();
        self
    }

    pub(in crate::app) fn with_status(mut self, status: impl Into<String>) -> Self {
        self.status = status.into();
        self
    }

    pub(in crate::app) fn with_detail(mut self, detail: impl Into<String>) -> Self {
        self.detail = detail.into();
        self
    }

    pub(in crate::app) fn with_keywords(mut self, keywords: impl Into<String>) -> Self {
        self.keywords = keywords.into();
        self
    }

    /// Returns the text by which the filter finds the entry. A folder is found through its entries.
    fn document(&self) -> Document {
        if self.is_folder() {
            return Document::new(&[]);
        }
        let heading = self.folder.as_ref().unwrap_or(&self.group);
        Document::new(&[
            (&self.label, 3.0),
            (&self.keywords, 2.0),
            (heading, 1.0),
            (&self.detail, 1.0),
        ])
    }
}

impl Picker {
    pub(in crate::app) fn new(title: impl Into<String>, entries: Vec<PickerEntry>) -> Self {
        Self {
            title: title.into(),
            selected: 0,
            is_paged: false,
            entries,
            matches: Vec::new(),
            filter: None,
            documents: Vec::new(),
            open_folder: None,
            number_entry: None,
        }
    }

    pub(in crate::app) fn with_filtering_enabled(mut self) -> Self {
        self.filter = Some(TextInput::default());
        self.documents = self.entries.iter().map(PickerEntry::document).collect();
        self
    }

    pub(in crate::app) fn with_entry_for_typed_number(
        mut self,
        entry: fn(u32) -> PickerEntry,
    ) -> Self {
        self.number_entry = Some(entry);
        self.with_filtering_enabled()
    }

    pub(in crate::app) const fn with_selected(mut self, index: usize) -> Self {
        self.selected = index;
        self
    }

    /// Returns the filter, if the list has one.
    pub const fn filter_input(&self) -> Option<&TextInput> {
        self.filter.as_ref()
    }

    /// Returns all entries, whether or not they match the filter.
    pub fn all_entries(&self) -> &[PickerEntry] {
        &self.entries
    }

    /// Returns the entries that match the filter. If none match, returns all entries that are not
    /// in a collapsed folder.
    pub fn visible_entries(&self) -> Vec<&PickerEntry> {
        let indices = self.visible_indices().into_iter();
        indices.map(|index| &self.entries[index]).collect()
    }

    fn visible_indices(&self) -> Vec<usize> {
        if self.has_filter_matches() {
            return self.matches.clone();
        }
        let is_shown = |&index: &usize| {
            let folder = &self.entries[index].folder;
            folder.is_none() || *folder == self.open_folder
        };
        (0..self.entries.len()).filter(is_shown).collect()
    }

    /// Returns `true` if the visible entries are ranked by relevance instead of grouped.
    pub fn has_filter_matches(&self) -> bool {
        !self.matches.is_empty()
    }

    /// Returns `true` if text has been typed that matches no entry.
    pub fn has_unmatched_filter(&self) -> bool {
        let is_typed = |filter: &TextInput| !filter.text().trim().is_empty();
        self.matches.is_empty() && self.filter.as_ref().is_some_and(is_typed)
    }

    /// Returns `true` if `entry` is the expanded folder.
    pub fn is_folder_expanded(&self, entry: &PickerEntry) -> bool {
        entry.is_folder() && self.open_folder.as_ref() == Some(&entry.label)
    }

    /// Returns the selected entry, or `None` if the list is empty.
    pub fn selected_entry(&self) -> Option<&PickerEntry> {
        self.visible_entries().get(self.selected).copied()
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<Command>, InputError> {
        if self
            .filter
            .as_mut()
            .is_some_and(|filter| filter.handle_key(key))
        {
            self.apply_filter();
            return Ok(None);
        }
        let len = self.visible_indices().len();
        self.selected = match Command::from_key(key) {
            Some(Command::Move(Move::Up)) => {
                CycleDirection::Previous.neighbor_index(self.selected, len)
            }
            Some(Command::Move(Move::Down)) => {
                CycleDirection::Next.neighbor_index(self.selected, len)
            }
            Some(Command::Move(Move::Retreat)) if self.selected > 0 => {
                self.selected.saturating_sub(PAGE_LENGTH)
            }
            Some(Command::Move(Move::Advance)) if self.selected + 1 < len => {
                (self.selected + PAGE_LENGTH).min(len - 1)
            }
            Some(Command::Move(Move::First)) => 0,
            Some(Command::Move(Move::Last)) => len.saturating_sub(1),
            Some(Command::Move(Move::Confirm | Move::Step)) => {
                return Ok(self.activate_row(self.selected));
            }
            Some(Command::Quit | Command::Move(Move::Retreat | Move::Advance)) => {
                return Ok(Some(Command::Cancel));
            }
            _ => return Err(InputError::OverlayIsOpen),
        };
        Ok(None)
    }

    /// Toggles the folder in `row`, or hands over the command of the entry, which closes the picker.
    pub(super) fn activate_row(&mut self, row: usize) -> Option<Command> {
        let index = *self.visible_indices().get(row)?;
        if self.entries[index].is_folder() {
            self.toggle_folder(index);
            return None;
        }
        self.entries[index].command.take()
    }

    /// Expands or collapses the folder at `index`, and selects it. At most one folder is expanded.
    fn toggle_folder(&mut self, index: usize) {
        let folder = &self.entries[index];
        self.open_folder = (!self.is_folder_expanded(folder)).then(|| folder.label.clone());
        self.selected = self
            .visible_indices()
            .partition_point(|&other| other < index);
    }

    pub(super) fn edit_input(&mut self, edit: impl FnOnce(&mut TextInput)) {
        if let Some(filter) = &mut self.filter {
            edit(filter);
        }
        self.apply_filter();
    }

    /// Returns the indices of the entries that match `query`. Those whose label begins with it come
    /// first, so that `1` finds page 1, and the others follow by relevance.
    fn matching_entries(&self, query: &str) -> Vec<usize> {
        let mut matches = rank(&self.documents, query);
        let query = query.to_lowercase();
        matches.sort_by_cached_key(|&index| {
            let label = self.entries[index].label.to_lowercase();
            if label.starts_with(&query) {
                index
            } else {
                usize::MAX
            }
        });
        matches
    }

    fn apply_filter(&mut self) {
        let Some(query) = self.filter.as_ref().map(|filter| filter.text().trim()) else {
            return;
        };
        // Removes the entry for the number that was typed before.
        self.entries.truncate(self.documents.len());
        self.matches = self.matching_entries(query);
        if let (Some(number_entry), Ok(number)) = (self.number_entry, query.parse()) {
            self.matches.insert(0, self.entries.len());
            self.entries.push(number_entry(number));
        }
        self.open_folder = None;
        self.selected = 0;
        if self.has_unmatched_filter() {
            let mut visible = self.visible_entries().into_iter();
            self.selected = visible.position(PickerEntry::is_folder).unwrap_or(0);
        }
    }
}
