//! Ranks a picker's entries against the text typed into it, using Okapi BM25.
//!
//! The query may be a whole question, and its last word is often unfinished. A query word matches
//! the words that have the same stem. An unfinished word also matches as a prefix, but more weakly.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use frostem::{Algorithm, Stemmer};
use itertools::{Itertools, chain};

use crate::engine::protocol::Ballot;

/// BM25's k1, which limits how much the repetitions of a word add to a score.
const SATURATION: f32 = 3.0;
/// BM25's b, which sets how much a long text is penalized.
const LENGTH_PENALTY: f32 = 0.75;
/// The weight of a prefix match, relative to a match on the stem.
const PREFIX_WEIGHT: f32 = 0.3;
/// Scales down the score of an entry that should rank below others that match about as well.
pub(super) const LOWER_RANK_WEIGHT: f32 = 0.7;

/// The minimum length of a word whose typo is corrected. A shorter word is one edit away from too
/// many other words.
const MIN_LETTERS_FOR_CORRECTION: usize = 5;

/// Words that say nothing about the subject of a question. `s` and `t` are the leftovers of
/// contractions such as "what's" and "can't".
const STOP_WORDS: &str = "a about an and are as at be been by can could did do does for from had \
    actually happen happens has have how i if in is it its just me mean means my \
    need needs of on or paxos really s should so t that the their them then there they this to \
    use uses was we were what when which who why will with would you";

/// Further stop words for a question in the FAQ. With them, "how do ballots work" is a question
/// about one term. The contractions without an apostrophe are listed so that they aren't mistaken
/// for typos.
const QUESTION_STOP_WORDS: &str = "define definition exactly explain meaning vs work works \
    arent couldnt didnt doesnt hasnt shouldnt wasnt whats wouldnt";

/// Terms from Lamport's papers and from other courses, each with the term that we use for it.
const SYNONYMS: [(&str, &str); 5] = [
    ("prepare", "p1a"),
    ("proposer", "leader"),
    ("learner", "replica"),
    ("value", "command"),
    ("instance", "slot"),
];

/// The searchable text of one entry.
pub(super) struct Document {
    words: Vec<Word>,
    /// The factor by which the document's score is multiplied.
    pub(super) weight: f32,
}

struct Word {
    /// The word in lowercase.
    text: String,
    stem: String,
    /// How many occurrences the word counts as.
    weight: f32,
}

/// The significant words of the text that the user has typed.
pub(super) struct Query {
    terms: Vec<Term>,
}

/// A word of the query.
struct Term {
    word: Word,
    /// Our term for the word, such as "leader" for "proposer".
    synonym: Option<&'static str>,
    /// Whether the word is at the very end of the query, so that the user may still be typing it.
    is_unfinished: bool,
}

/// The significant words of a question, without their order, their repetitions and their endings.
/// "What happens if an acceptor crashes?" and "acceptor crash" have equal sets. A synonym counts as
/// our term for it.
#[derive(PartialEq, Eq)]
pub(super) struct WordSet(BTreeSet<String>);

/// A document that contains a word of the query.
pub(super) struct Match {
    pub(super) index: usize,
    /// The document's relevance. Scores are meaningful only relative to each other.
    pub(super) score: f32,
}

impl Query {
    /// Returns the query for the `text` in a list's filter.
    pub(super) fn for_filter(text: &str) -> Self {
        Self::new(text, &[STOP_WORDS])
    }

    /// Returns the query for a `question` in the FAQ.
    pub(super) fn for_question(question: &str) -> Self {
        Self::new(question, &[STOP_WORDS, QUESTION_STOP_WORDS])
    }

    /// Splits `text` into words, and removes those in `stop_lists`. If `text` has only stop words,
    /// they are kept, because `a` may be the beginning of `acceptor`.
    fn new(text: &str, stop_lists: &[&str]) -> Self {
        let mut terms: Vec<Term> = split_words(text, 1.0).into_iter().map(Term::new).collect();
        if let Some(last) = terms.last_mut() {
            last.is_unfinished = text.ends_with(is_word_char);
        }
        let is_significant = |term: &Term| {
            !stop_lists.iter().flat_map(|list| list.split(' ')).contains(&term.word.text.as_str())
        };
        if terms.iter().any(is_significant) {
            terms.retain(is_significant);
        }
        Self { terms }
    }

    /// Returns the query's word, in lowercase, if it has exactly one.
    pub(super) fn only_word(&self) -> Option<&str> {
        self.terms.iter().map(|term| term.word.text.as_str()).all_equal_value().ok()
    }

    pub(super) fn word_set(&self) -> WordSet {
        WordSet(self.terms.iter().map(|term| term.meaning().to_owned()).collect())
    }
}

impl Term {
    fn new(word: Word) -> Self {
        Self { synonym: synonym_of(&word.text), is_unfinished: false, word }
    }

    /// Returns a string that is the same for all forms and synonyms of the word.
    fn meaning(&self) -> &str {
        self.synonym.unwrap_or(&self.word.stem)
    }
}

impl Document {
    /// Creates a document from its fields, each with the weight of its words.
    pub(super) fn new(fields: &[(&str, f32)]) -> Self {
        let words = fields.iter().flat_map(|&(text, weight)| split_words(text, weight));
        Self { words: words.collect(), weight: 1.0 }
    }

    fn length(&self) -> f32 {
        self.words.iter().map(|word| word.weight).sum()
    }

    fn frequency(&self, term: &Term) -> f32 {
        self.words
            .iter()
            .map(|word| {
                if word.stem == term.word.stem || term.synonym == Some(&word.stem) {
                    word.weight
                } else if term.is_unfinished && word.text.starts_with(&term.word.text) {
                    word.weight * PREFIX_WEIGHT
                } else {
                    0.0
                }
            })
            .sum()
    }
}

/// Returns the documents that match any word of `query`, best first. Documents with equal scores
/// keep their order.
pub(super) fn rank(documents: &[Document], query: &Query) -> Vec<Match> {
    let count = documents.len() as f32;
    let average_length = documents.iter().map(Document::length).sum::<f32>() / count;
    let mut scores = vec![0.0; documents.len()];
    for term in query.terms.iter().unique_by(|term| term.meaning()) {
        let matches: Vec<(usize, f32)> = documents
            .iter()
            .map(|document| document.frequency(term))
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
    (0..scores.len())
        .filter(|&index| scores[index] > 0.0)
        .map(|index| Match { index, score: documents[index].weight * scores[index] })
        .sorted_by(|first, second| second.score.total_cmp(&first.score))
        .collect()
}

/// Returns `question` in lowercase, with its typos corrected.
///
/// A word counts as a typo if it is long enough, isn't a stop word, and matches none of the
/// `documents`. It is replaced by the most common word that is one edit away, if there is one.
pub(super) fn correct_typos(documents: &[Document], question: &str) -> String {
    let vocabulary = LazyCell::new(|| words_by_frequency(documents));
    let mut corrections = BTreeMap::new();
    for term in Query::for_question(question).terms {
        let word = &term.word.text;
        let is_typo = word.matches(char::is_alphabetic).count() >= MIN_LETTERS_FOR_CORRECTION
            && !question_stop_words().contains(&word.as_str())
            && documents.iter().all(|document| document.frequency(&term) == 0.0);
        if is_typo
            && let Some(&correction) = vocabulary.iter().find(|known| is_one_edit_away(known, word))
        {
            corrections.insert(term.word.text, correction);
        }
    }
    let question = question.to_lowercase();
    let mut corrected = String::new();
    for piece in question.split_inclusive(|char| !is_word_char(char)) {
        let word = piece.trim_end_matches(|char| !is_word_char(char));
        corrected += corrections.get(word).unwrap_or(&word);
        corrected += &piece[word.len()..];
    }
    corrected
}

/// Returns the distinct words of `documents` and the stop words, the most common first.
fn words_by_frequency(documents: &[Document]) -> Vec<&str> {
    let words = documents.iter().flat_map(|document| &document.words);
    let words = chain(words.map(|word| word.text.as_str()), question_stop_words());
    let counts = words.sorted().dedup_with_count();
    counts.sorted().rev().map(|(_count, word)| word).collect()
}

/// Returns `true` if the words differ by one added, removed or changed letter, or by one swap of
/// adjacent letters.
fn is_one_edit_away(word: &str, typo: &str) -> bool {
    // Compare the lengths first, because that is much faster than computing the distance.
    word.len().abs_diff(typo.len()) <= 1 && strsim::osa_distance(word, typo) == 1
}

fn question_stop_words<'a>() -> impl Iterator<Item = &'a str> {
    chain(STOP_WORDS.split(' '), QUESTION_STOP_WORDS.split(' '))
}

fn synonym_of(word: &str) -> Option<&'static str> {
    if is_ballot(word) {
        return Some("ballot");
    }
    let singular = word.trim_end_matches('s');
    let (_, ours) = SYNONYMS.iter().find(|(other, _)| *other == singular)?;
    Some(ours)
}

/// Returns the words of `text`, including symbols such as `>=`. A ballot such as `0.1` is one word.
/// `phase 1` yields `phase` and `phase1`, so that its `1` doesn't match `slot 1`.
fn split_words(text: &str, weight: f32) -> Vec<Word> {
    let text =
        text.to_lowercase().replace("phase 1", "phase phase1").replace("phase 2", "phase phase2");
    // Keep `no-op` as one word, so that its first half doesn't match the word "no".
    let text = text.replace("no-op", "noop");
    // Also add the term `exactly once` as one word. The FAQ ignores "exactly" in a question, and
    // would otherwise search only for "once".
    let text = text.replace("exactly-once", "exactly once");
    let text = text.replace("exactly once", "exactly_once exactly once");
    // Do the same for `my work`. The FAQ ignores "work", which is a verb in most other questions.
    let text = text.replace("my work", "my_work my work");
    let mut words: Vec<&str> = text.split_whitespace().filter_map(as_symbol).collect();
    // Make each shape a word of its own, so that a search for `▾` finds the legend's entry `2▾`.
    words.extend(text.matches(is_geometric_shape));
    for chunk in text.split(|char| !is_word_char(char) && char != '.') {
        let chunk = chunk.trim_end_matches('.');
        if is_ballot(chunk) {
            words.push(chunk);
        } else {
            words.extend(chunk.split('.').filter(|word| !word.is_empty()));
        }
    }
    words
        .into_iter()
        .map(|word| Word { text: word.to_owned(), stem: stem_of(word), weight })
        .collect()
}

/// Returns `chunk` without the punctuation around it, if the rest is a symbol such as `>=`, `⊘` or
/// `(a)`. A symbol has at most one letter or digit, and at least one other character.
fn as_symbol(chunk: &str) -> Option<&str> {
    let chunk = chunk.trim_matches(['.', ',', ':', ';', '"', '`', '*']);
    match chunk.matches(is_word_char).count() {
        0 => Some(chunk.trim_end_matches('?')).filter(|symbol| !symbol.is_empty()),
        // Keep the question mark here: `A?` is how the screen shows a command that is only
        // proposed.
        1 if !chunk.chars().all(is_word_char) => Some(chunk),
        _ => None,
    }
}

/// Returns `true` for an arrowhead, a dot or another of Unicode's geometric shapes.
const fn is_geometric_shape(char: char) -> bool {
    matches!(char, '\u{25a0}'..='\u{25ff}')
}

fn stem_of(word: &str) -> String {
    // The stemmer would reduce "commander" to "command", which means something else in Paxos.
    if word.starts_with("commander") {
        return "commander".to_owned();
    }
    Stemmer::new(Algorithm::English).stem(word).into_owned()
}

fn is_word_char(char: char) -> bool {
    char.is_alphanumeric() || char == '_'
}

fn is_ballot(word: &str) -> bool {
    word.parse::<Ballot>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ranked<'a>(query: &str, texts: &[&'a str]) -> Vec<&'a str> {
        let documents = texts.iter().map(|text| Document::new(&[(text, 1.0)]));
        rank(&documents.collect::<Vec<_>>(), &Query::for_filter(query))
            .into_iter()
            .map(|found| texts[found.index])
            .collect()
    }

    #[test]
    fn a_word_matches_its_other_forms_and_then_the_words_that_begin_with_it() {
        let texts = ["already", "ready", "Reads"];
        assert_eq!(ranked("read", &texts), ["Reads", "ready"]);
        assert_eq!(ranked("reading", &texts), ["Reads"]);
    }

    #[test]
    fn a_finished_word_does_not_match_longer_words() {
        for query in ["read ", "read?", "read locally"] {
            assert_eq!(ranked(query, &["ready", "Reads"]), ["Reads"]);
        }
    }

    #[test]
    fn a_commander_is_not_a_command() {
        let texts = ["command", "commander"];
        assert_eq!(ranked("commanders", &texts), ["commander"]);
    }

    #[test]
    fn a_repeated_word_counts_once() {
        let texts = ["lease", "leader"];
        assert_eq!(ranked("leader leaders proposer lease", &texts), texts);
    }

    #[test]
    fn a_ballot_matches_itself_and_the_word_ballot() {
        let texts = ["slot 1", "ballot 0.1.", "ballot 1.0."];
        assert_eq!(ranked("1.0", &texts), ["ballot 1.0.", "ballot 0.1."]);
    }

    #[test]
    fn the_number_of_a_phase_does_not_match_other_numbers() {
        let texts = ["slot 2", "phase 1", "Phase 2"];
        assert_eq!(ranked("phase 2", &texts), ["Phase 2", "phase 1"]);
    }

    #[test]
    fn a_symbol_matches_only_itself() {
        let texts = ["Is it A or B?", "`>=`, not >", "A?"];
        assert_eq!(ranked("Is it >=?", &texts), [texts[1]]);
        assert_eq!(ranked("what is A? for", &texts), [texts[2]]);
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
