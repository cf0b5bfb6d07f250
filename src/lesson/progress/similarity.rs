//! Compares the texts of two versions of an exercise.
//!
//! A text is split into words once, because it may be compared with hundreds of others.

use std::iter::zip;
use std::ops::RangeInclusive;

use itertools::{EitherOrBoth, Itertools};
use unicode_width::UnicodeWidthChar;

/// The lengths of the words that can have a typo. Comparing longer words would take too long.
const LETTERS_FOR_TYPO: RangeInclusive<usize> = 4..=40;

/// Returns `text` without the punctuation at its end.
fn without_final_punctuation(text: &str) -> &str {
    text.trim_end_matches(['.', '!', '?', ',', ';', ':', '…', '。'])
}

/// Returns `true` for a character of a script such as Chinese, which has no spaces between words.
fn is_wide(char: char) -> bool {
    char.width() == Some(2)
}

/// Returns the words of `text`. Each [wide](is_wide) character ends a word.
fn words_in(text: &str) -> impl Iterator<Item = &str> {
    text.split(|char: char| !char.is_alphanumeric()).flat_map(|run| run.split_inclusive(is_wide))
}

/// Returns `false` if changing one character of `word` is likely to change its meaning, as in "one"
/// or `p1a`.
fn can_have_typo(word: &str) -> bool {
    LETTERS_FOR_TYPO.contains(&word.chars().count())
        && !word.contains(|char: char| char.is_numeric() || is_wide(char))
}

/// Returns `true` if the two words differ by a [typo](Phrase::count_typos).
fn is_typo(old: &str, new: &str) -> bool {
    let initial = |word: &str| word.chars().take(1).flat_map(char::to_lowercase).collect_vec();
    strsim::osa_distance(old, new) == 1 && initial(old) == initial(new)
}

/// A text without its whitespace, and without the punctuation that follows a word.
pub(super) struct Phrase {
    characters: String,
    /// The words that [can have a typo](can_have_typo).
    long_words: Vec<String>,
    /// What no typo can change: the symbols, such as `<`, and the other words in their places.
    outline: String,
}

impl Phrase {
    /// Prepares the plain `text` for comparison.
    pub(super) fn new(text: &str) -> Self {
        let characters: String = text.split_whitespace().map(without_final_punctuation).collect();
        let short_words =
            words_in(text).map(|word| if can_have_typo(word) { "" } else { word }).join(" ");
        Self {
            outline: short_words + &characters.replace(char::is_alphanumeric, ""),
            long_words: words_in(text).filter(|word| can_have_typo(word)).map_into().collect(),
            characters,
        }
    }

    /// Returns the number of typos by which the phrases differ, or `None` if they differ by more.
    ///
    /// A typo adds, removes or replaces one letter of a word, or swaps two neighboring letters. It
    /// keeps the word's first letter, apart from its case, because a prefix can reverse the
    /// meaning, as in "asynchronous".
    pub(super) fn count_typos(&self, other: &Self) -> Option<usize> {
        if self.characters == other.characters {
            return Some(0);
        }
        if self.outline != other.outline || self.long_words.len() != other.long_words.len() {
            return None;
        }
        let mut changed = zip(&self.long_words, &other.long_words).filter(|(old, new)| old != new);
        changed.try_fold(0, |count, (old, new)| is_typo(old, new).then_some(count + 1))
    }
}

/// The distinct words of some texts, ignoring letter case. Each word is stored as its checksum and
/// its length, which are faster to compare. The list is sorted.
pub(super) struct Vocabulary(Vec<(u32, usize)>);

impl Vocabulary {
    pub(super) fn new<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        // Unrelated texts share many single wide characters, so join each with the next two.
        let triples = |text| words_in(text).chain(["", ""]).tuple_windows();
        let words = texts.into_iter().flat_map(triples).map(|(word, second, third)| {
            if word.ends_with(is_wide) {
                [word, second, third].concat()
            } else {
                word.to_lowercase()
            }
        });
        let words = words.map(|word| (crc32fast::hash(word.as_bytes()), word.len()));
        Self(words.sorted_unstable().dedup().collect())
    }

    /// Returns the percentage of their words that two vocabularies share. Each word is weighted by
    /// its length, so that "is" and "the" count for little.
    pub(super) fn shared_percent(&self, other: &Self) -> usize {
        let (mut shared, mut unshared) = (0, 0);
        for words in self.0.iter().merge_join_by(&other.0, Ord::cmp) {
            match words {
                EitherOrBoth::Both((_, length), _) => shared += 2 * length,
                EitherOrBoth::Left((_, length)) | EitherOrBoth::Right((_, length)) => {
                    unshared += length;
                }
            }
        }
        100 * shared / (shared + unshared).max(1)
    }
}
