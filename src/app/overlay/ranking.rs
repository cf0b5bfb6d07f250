//! Ranks a picker's entries against the text typed into it, using Okapi BM25.
//!
//! The query may be a whole question, and its last word is often unfinished. A query word therefore
//! matches the words that have the same stem, and more weakly those that begin with it.

use rust_stemmers::{Algorithm, Stemmer};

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
pub(super) struct Document {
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
    pub(super) fn new(fields: &[(&str, f32)]) -> Self {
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
pub(super) fn rank(documents: &[Document], query: &str) -> Vec<usize> {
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
