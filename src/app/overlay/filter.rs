//! Matches the text typed into a picker against its entries.

use nucleo_matcher::pattern::{Atom, AtomKind, CaseMatching, Normalization};
use nucleo_matcher::{Config, Matcher, Utf32Str};

/// Suffixes stripped from query words, so that "crashes" matches "crash".
const INFLECTIONS: [&str; 6] = ["ing", "ies", "es", "ed", "s", "e"];
const MIN_STEM_LEN: usize = 4;

/// A search query. Each word is matched as a word prefix, so "read" matches "reads" but not
/// "already".
pub(super) struct KeywordFilter {
    terms: Vec<Atom>,
    matcher: Matcher,
}

impl KeywordFilter {
    pub(super) fn new(query: &str) -> Self {
        let term = |word| {
            let (case, accents) = (CaseMatching::Ignore, Normalization::Smart);
            Atom::new(word_stem(word), case, accents, AtomKind::Prefix, false)
        };
        Self {
            terms: split_words(&query.to_lowercase()).map(term).collect(),
            matcher: Matcher::new(Config::DEFAULT),
        }
    }

    /// Returns the number of words in the query.
    pub(super) const fn term_count(&self) -> usize {
        self.terms.len()
    }

    /// Returns, for each word of the query, the index of the first of `fields` that matches it.
    pub(super) fn first_matching_field_per_term(&mut self, fields: &[&str]) -> Vec<Option<usize>> {
        let mut scratch = Vec::new();
        let mut has_match = |term: &Atom, field: &str| {
            split_words(field).any(|word| {
                let word = Utf32Str::new(word, &mut scratch);
                term.score(word, &mut self.matcher).is_some()
            })
        };
        let first_field = |term| fields.iter().position(|field| has_match(term, field));
        self.terms.iter().map(first_field).collect()
    }
}

fn split_words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_alphanumeric())
        .filter(|word| !word.is_empty())
}

fn word_stem(word: &str) -> &str {
    let mut stems = INFLECTIONS.iter().filter_map(|end| word.strip_suffix(end));
    stems
        .find(|stem| stem.len() >= MIN_STEM_LEN)
        .unwrap_or(word)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn matches(query: &str, text: &str) -> bool {
        KeywordFilter::new(query).first_matching_field_per_term(&[text]) == [Some(0)]
    }

    #[test]
    fn a_term_matches_only_the_start_of_a_word() {
        assert!(matches("read", "Are Reads safe?"));
        assert!(matches("PVAL", "ignore_pvalues"));
        assert!(!matches("read", "already"));
        assert!(!matches("flp", "failed leader pings"));
    }

    #[test]
    fn inflected_terms_match_their_stem() {
        assert!(matches("crashes", "crash"));
        assert!(matches("reconfigure", "reconfiguration"));
        assert!(matches("batching", "batch"));
        assert!(!matches("ping", "promise"));
    }
}
