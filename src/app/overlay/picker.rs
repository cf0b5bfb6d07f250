//! A list to pick from, optionally filtered as the user types.

use rust_stemmers::{Algorithm, Stemmer};

use super::text_input::TextInput;
use crate::app::InputError;
use crate::app::command::{Command, Move};
use crate::app::key::{CycleDirection, Key};

/// The number of entries by which Page Up and Page Down move. That many fit on any screen.
const PAGE_LENGTH: usize = 15;

/// A list with one selected entry.
#[derive(Default)]
pub struct Picker {
    /// The heading.
    pub title: String,
    /// The index of the selected entry among [`Self::visible_entries`].
    pub selected: usize,
    /// Whether the list is read like a document: on the whole screen, and page by page.
    pub is_paged: bool,
    /// All entries, whether or not they match the filter.
    pub entries: Vec<PickerEntry>,
    /// The indices of the entries that match the filter, best first. Empty if it selects nothing.
    matches: Vec<usize>,
    pub(super) filter: Option<TextInput>,
    /// The searchable text of each entry, if the list has a filter.
    documents: Vec<Document>,
    open_folder: Option<String>,
    /// Builds an entry from a number typed into the filter. That entry is listed first.
    pub(in crate::app) number_entry: Option<fn(u32) -> PickerEntry>,
}

/// An entry of a [`Picker`].
#[derive(Default)]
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
            ..Self::default()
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
            entries,
            ..Self::default()
        }
    }

    pub(in crate::app) fn with_filtering_enabled(mut self) -> Self {
        self.filter = Some(TextInput::default());
        self.documents = self.entries.iter().map(PickerEntry::document).collect();
        self
    }

    pub(in crate::app) const fn with_selected(mut self, index: usize) -> Self {
        self.selected = index;
        self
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

// Ranks a picker's entries against the text typed into it, using Okapi BM25.
//
// The query may be a whole question, and its last word is often unfinished. A query word therefore
// matches the words that have the same stem, and more weakly those that begin with it.

/// BM25's k1, which limits how much the repetitions of a word add to a score.
const SATURATION: f32 = 1.2;
/// BM25's b, which sets how much a long text is penalized.
const LENGTH_PENALTY: f32 = 0.75;
/// The weight of a word that only begins with the query word, relative to one with the same stem.
const PREFIX_WEIGHT: f32 = 0.3;

/// Words that say nothing about the subject of a question. `s` and `t` are left from contractions.
const STOP_WORDS: &str = "a about an and are as at be been by can could did do does for from had \
    happen happens has have how i if in is it its me my of on or s should so t that the their them \
    then there they this to was we were what when which who why will with would you";

/// Terms from Lamport's papers and from other courses, each with the term that we use for it.
const SYNONYMS: [(&str, &str); 5] = [
    ("prepare", "p1a"),
    ("proposer", "leader"),
    ("learner", "replica"),
    ("value", "command"),
    ("instance", "slot"),
];

/// The searchable text of one entry.
struct Document {
    words: Vec<Word>,
}

struct Word {
    /// The word in lowercase.
    text: String,
    stem: String,
    /// How many occurrences the word counts as.
    weight: f32,
}

impl Document {
    /// Creates a document from its fields, each with the weight of its words.
    fn new(fields: &[(&str, f32)]) -> Self {
        let fields = fields.iter();
        let words = fields.flat_map(|&(text, weight)| split_words(text, weight));
        Self {
            words: words.collect(),
        }
    }

    fn length(&self) -> f32 {
        self.words.iter().map(|word| word.weight).sum()
    }

    fn frequency(&self, term: &Word) -> f32 {
        let singular = term.text.trim_end_matches('s');
        let synonym = SYNONYMS.iter().find(|(other, _)| *other == singular);
        let synonym = synonym.map(|(_, ours)| *ours);
        let frequencies = self.words.iter().map(|word| {
            if word.stem == term.stem || synonym == Some(&word.stem) {
                word.weight
            } else if word.text.starts_with(&term.text) {
                word.weight * PREFIX_WEIGHT
            } else {
                0.0
            }
        });
        frequencies.sum()
    }
}

/// Returns the indices of the documents that match any significant word of `query`, best first.
/// Documents with equal scores keep their order.
fn rank(documents: &[Document], query: &str) -> Vec<usize> {
    let count = documents.len() as f32;
    let average_length = documents.iter().map(Document::length).sum::<f32>() / count;
    let mut scores = vec![0.0; documents.len()];
    for term in query_terms(query) {
        let frequencies = documents.iter().map(|document| document.frequency(&term));
        let matches: Vec<(usize, f32)> = frequencies
            .enumerate()
            .filter(|&(_, frequency)| frequency > 0.0)
            .collect();
        let match_count = matches.len() as f32;
        let rarity = ((count - match_count + 0.5) / (match_count + 0.5)).ln_1p();
        for (index, frequency) in matches {
            let relative_length = documents[index].length() / average_length;
            let damping = SATURATION * (1.0 - LENGTH_PENALTY + LENGTH_PENALTY * relative_length);
            scores[index] += rarity * frequency / (frequency + damping);
        }
    }
    let mut ranked: Vec<usize> = (0..scores.len()).collect();
    ranked.retain(|&index| scores[index] > 0.0);
    ranked.sort_by(|&first, &second| scores[second].total_cmp(&scores[first]));
    ranked
}

/// Returns the words of `query` other than stop words. If there are only stop words, returns those,
/// because `a` may be the beginning of `acceptor`.
fn query_terms(query: &str) -> Vec<Word> {
    let is_stop_word = |word: &Word| STOP_WORDS.split(' ').any(|stop| stop == word.text);
    let (stop_words, significant): (Vec<_>, Vec<_>) =
        split_words(query, 1.0).partition(is_stop_word);
    if significant.is_empty() {
        return stop_words;
    }
    significant
}

fn split_words(text: &str, weight: f32) -> impl Iterator<Item = Word> {
    let stemmer = Stemmer::create(Algorithm::English);
    let words = text.split(|char: char| !char.is_alphanumeric() && char != '_');
    words.filter(|word| !word.is_empty()).map(move |word| {
        let text = word.to_lowercase();
        let stem = stemmer.stem(&text).into_owned();
        Word { text, stem, weight }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ranked<'a>(query: &str, texts: &[&'a str]) -> Vec<&'a str> {
        let documents = texts.iter().map(|text| Document::new(&[(text, 1.0)]));
        let indices = rank(&documents.collect::<Vec<_>>(), query).into_iter();
        indices.map(|index| texts[index]).collect()
    }

    #[test]
    fn a_word_matches_its_other_forms_and_then_the_words_that_begin_with_it() {
        let texts = ["already", "ready", "Reads"];
        assert_eq!(ranked("read", &texts), ["Reads", "ready"]);
        assert_eq!(ranked("reading", &texts), ["Reads"]);
    }

    #[test]
    fn a_rare_word_counts_more_than_a_common_one() {
        let texts = ["leader crash", "leader election", "acceptor lease"];
        assert_eq!(ranked("leader lease", &texts)[0], "acceptor lease");
    }

    #[test]
    fn stop_words_match_only_when_nothing_else_has_been_typed() {
        let texts = ["What is a slot?", "acceptors"];
        assert!(ranked("What is a toaster?", &texts).is_empty());
        assert_eq!(ranked("a", &texts).len(), 2);
    }
}
