//! Compares the texts of two versions of an exercise.
//!
//! A text is split into words once, because it may be compared with hundreds of others.

use itertools::{EitherOrBoth, Itertools};

/// The minimum length of a word that can have a typo. In a shorter word, such as "one" or "B", one
/// letter is likely to change the meaning.
const MIN_LETTERS_FOR_TYPO: usize = 4;

/// Returns `text` without the punctuation at its end.
pub(super) fn without_final_punctuation(text: &str) -> &str {
    text.trim_end_matches(['.', '!', '?', ',', ';', ':', '…', '。'])
}

fn words_in(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// A text without its whitespace, and without the punctuation that follows a word.
pub(super) struct Phrase<'a> {
    characters: String,
    words: Vec<&'a str>,
    /// The characters that are not in a word, such as the `<` in `b < ballot_num`.
    symbols: String,
}

impl<'a> Phrase<'a> {
    /// Joins `texts` into one phrase.
    pub(super) fn new(texts: &[&'a str]) -> Self {
        let pieces = texts.iter().flat_map(|text| text.split_whitespace());
        let characters: String = pieces.map(without_final_punctuation).collect();
        Self {
            symbols: characters.replace(char::is_alphanumeric, ""),
            words: texts.iter().copied().flat_map(words_in).collect(),
            characters,
        }
    }

    /// Returns the number of typos by which the phrases differ, or `None` if they differ by more.
    pub(super) fn count_typos(&self, other: &Phrase<'_>) -> Option<usize> {
        if self.characters == other.characters {
            return Some(0);
        }
        if self.words.len() != other.words.len() || self.symbols != other.symbols {
            return None;
        }
        let mut changed = self.words.iter().zip(&other.words).filter(|(old, new)| old != new);
        changed.try_fold(0, |count, (old, new)| is_typo(old, new).then_some(count + 1))
    }
}

/// Returns `true` if one letter has been added, removed, replaced or swapped with its neighbor. A
/// word with a digit has no typos, so `p1a` and `p2a` are different words.
fn is_typo(old: &str, new: &str) -> bool {
    let is_long = |word: &str| {
        word.chars().count() >= MIN_LETTERS_FOR_TYPO && !word.contains(char::is_numeric)
    };
    is_long(old) && is_long(new) && strsim::osa_distance(old, new) == 1
}

/// The distinct words of some texts, in lowercase and sorted.
pub(super) struct Vocabulary(Vec<String>);

impl Vocabulary {
    pub(super) fn new<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let words = texts.into_iter().flat_map(words_in).map(str::to_lowercase);
        Self(words.sorted_unstable().dedup().collect())
    }

    /// Returns the percentage of their words that two vocabularies share. Each word is weighted by
    /// its length, so that "is" and "the" count for little.
    pub(super) fn shared_percent(&self, other: &Self) -> usize {
        let (mut shared, mut unshared) = (0, 0);
        for words in self.0.iter().merge_join_by(&other.0, Ord::cmp) {
            match words {
                EitherOrBoth::Both(word, _) => shared += 2 * word.len(),
                EitherOrBoth::Left(word) | EitherOrBoth::Right(word) => unshared += word.len(),
            }
        }
        100 * shared / (shared + unshared).max(1)
    }
}
