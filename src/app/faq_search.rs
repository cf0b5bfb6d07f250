//! Which question somebody means who types a few words, or a whole sentence.
//!
//! Each question has phrases with which people ask it. It fits as well as the best of its phrases does: by the words that both have.
//! The fewer questions have a word, the more it counts: "disk" more than "leader", and "what if the" hardly at all.

use std::collections::{BTreeMap, BTreeSet};

/// What finds a question.
pub(super) struct FaqDocument<'a> {
    /// The question itself.
    pub title: &'a str,
    /// Other ways to ask it, with commas between them.
    pub phrases: &'a str,
    /// The answer: its words find the question, too, but only just.
    pub answer: &'a str,
    /// Whether the run that one sees answers it.
    pub is_here: bool,
}

/// What fits.
pub(super) struct FaqMatches {
    /// The questions' places, the best one first.
    pub places: Vec<usize>,
    /// Whether the first one is surely meant.
    pub is_sure: bool,
}

/// All questions, and how much each word tells.
pub(super) struct FaqIndex {
    weights: BTreeMap<String, f32>,
    questions: Vec<IndexedEntry>,
}

struct IndexedEntry {
    title: String,
    /// How likely it is that somebody asks it here.
    likelihood: f32,
    /// Whether its title is about certain processes or slots. Such a question fits only whoever means them.
    is_about_some: bool,
    /// The words of its title, and of each phrase.
    phrases: Vec<BTreeSet<String>>,
    /// All of these, and those of the answer.
    words: BTreeSet<String>,
}

/// A word that was typed.
struct QueryWord {
    /// How much it tells.
    weight: f32,
    /// The words that it can mean, and how sure that is, from 0 to 1.
    meant: BTreeMap<String, f32>,
}

/// Nobody asks with more words, and a pasted text must not make the program slow.
const MOST_WORDS: usize = 40;

/// After how many letters a title that has them comes first.
const LEAST_TYPED: usize = 4;

/// A question about something else has common words, too, and so a small score.
const LEAST_SURE: f32 = 0.65;

/// Words that are less alike have nothing to do with each other.
const LEAST_LIKE: f32 = 0.9;

/// How much it counts that the words stand anywhere in a question or its answer.
const ANYWHERE_WEIGHT: f32 = 0.2;

/// How likely a question is that classes ask on this page, or that the run answers. Any other one has 1.
const ASKED: f32 = 1.2;
const HERE: f32 = 1.1;

/// Who buys seats in the lessons.
const BUYERS: [&str; 4] = ["ann", "bob", "cleo", "dan"];

impl FaqIndex {
    /// The first of all are those that classes ask on this page: so many.
    pub(super) fn new(all: &[FaqDocument<'_>], asked: usize) -> Self {
        let mut questions = Vec::new();
        let mut counts: BTreeMap<String, usize> = BTreeMap::new();
        for (question, place) in all.iter().zip(0..) {
            let mut phrases = vec![words(question.title)];
            phrases.extend(question.phrases.split(',').map(words));
            let mut words = words(question.answer);
            words.extend(phrases.iter().flatten().cloned());
            for word in &words {
                *counts.entry(word.clone()).or_default() += 1;
            }
            questions.push(IndexedEntry {
                title: question.title.to_lowercase(),
                likelihood: match question.is_here {
                    _ if place < asked => ASKED,
                    true => HERE,
                    false => 1.0,
                },
                is_about_some: question.is_here && has_digit(question.title),
                phrases,
                words,
            });
        }
        let mut weights = BTreeMap::new();
        for (word, count) in counts {
            weights.insert(word, weight(all.len(), count));
        }
        Self { weights, questions }
    }

    /// Finds what fits a text. Without one, that's everything.
    pub(super) fn find(&self, typed: &str) -> FaqMatches {
        let scores = self.scores(typed);
        let best = scores.iter().copied().fold(0.0, f32::max);
        let typed = typed.trim().to_lowercase();
        let mut is_sure = typed.is_empty() || best >= LEAST_SURE;
        let mut fitting = Vec::new();
        for (place, score) in scores.into_iter().enumerate() {
            let has_title =
                typed.len() >= LEAST_TYPED && self.questions[place].title.contains(&typed);
            is_sure |= has_title;
            if has_title || score >= best / 2.0 {
                fitting.push((has_title, score, place));
            }
        }
        fitting.sort_by(|(has_title, score, _), (other_has_title, other_score, _)| {
            let by_title = other_has_title.cmp(has_title);
            by_title.then(other_score.total_cmp(score))
        });
        FaqMatches {
            is_sure,
            places: fitting.into_iter().map(|(_, _, place)| place).collect(),
        }
    }

    /// How well each question fits what is typed.
    fn scores(&self, typed: &str) -> Vec<f32> {
        let words = words(typed);
        let mut typed = Vec::new();
        for word in words.iter().take(MOST_WORDS) {
            typed.push(self.look_up(word));
        }
        let mut scores = Vec::new();
        for question in &self.questions {
            let is_meant = |name: &String| !is_name(name) || question.phrases[0].contains(name);
            let score = if question.is_about_some && !words.iter().all(is_meant) {
                0.0
            } else {
                self.score(&typed, question)
            };
            scores.push(score);
        }
        scores
    }

    /// How much of what is typed and of the best phrase they have in common.
    fn score(&self, typed: &[QueryWord], question: &IndexedEntry) -> f32 {
        let all: f32 = typed.iter().map(|word| word.weight).sum();
        if all == 0.0 {
            return 0.0;
        }
        let mut best = 0.0_f32;
        for phrase in &question.phrases {
            let own: f32 = phrase.iter().map(|word| self.weights[word]).sum();
            best = best.max(2.0 * shared(typed, phrase) / (all + own));
        }
        let anywhere = shared(typed, &question.words) / all;
        question.likelihood * (best + ANYWHERE_WEIGHT * anywhere) / (1.0 + ANYWHERE_WEIGHT)
    }

    /// Finds the words that this one can mean. Only an unknown one may be mistyped, or not typed to its end.
    fn look_up(&self, typed: &str) -> QueryWord {
        let mut meant = BTreeMap::new();
        if let Some(weight) = self.weights.get(typed) {
            meant.insert(typed.to_owned(), 1.0);
            return QueryWord {
                weight: *weight,
                meant,
            };
        }
        for word in self.weights.keys() {
            let likeness = likeness(typed, word);
            if likeness > 0.0 {
                meant.insert(word.clone(), likeness);
            }
        }
        QueryWord {
            weight: weight(self.questions.len(), 1),
            meant,
        }
    }
}

/// How much a word counts that so many of all questions have.
fn weight(questions: usize, with_word: usize) -> f32 {
    (1.0 + questions as f32 / with_word as f32).ln()
}

/// How much of what is typed stands among these words.
fn shared(typed: &[QueryWord], words: &BTreeSet<String>) -> f32 {
    let mut sum = 0.0;
    for typed_word in typed {
        let mut best = 0.0_f32;
        for (word, likeness) in &typed_word.meant {
            if words.contains(word) {
                best = best.max(*likeness);
            }
        }
        sum += typed_word.weight * best;
    }
    sum
}

/// How sure it is that this word is meant, mistyped or not typed to its end.
fn likeness(typed: &str, word: &str) -> f32 {
    let likeness = strsim::jaro_winkler(typed, word) as f32;
    if likeness < LEAST_LIKE { 0.0 } else { likeness }
}

/// `L0`, the `1` of a slot, the command `B`, and Ann.
fn is_name(word: &str) -> bool {
    let is_letter = word.len() == 1 && word != "a" && word != "i";
    is_letter || BUYERS.contains(&word) || has_digit(word)
}

fn has_digit(text: &str) -> bool {
    text.contains(|char: char| char.is_ascii_digit())
}

/// The words of a text, each in its shortest form.
fn words(text: &str) -> BTreeSet<String> {
    let text = text.replace('\'', "").to_lowercase();
    let mut all = BTreeSet::new();
    for word in text.split(|char: char| !char.is_alphanumeric()) {
        if !word.is_empty() {
            all.insert(without_ending(word).to_owned());
        }
    }
    all
}

fn without_ending(word: &str) -> &str {
    let word = word.strip_suffix('s').unwrap_or(word);
    for ending in ["ing", "ed", "e"] {
        if let Some(stem) = word.strip_suffix(ending)
            && stem.len() >= 3
        {
            return stem;
        }
    }
    word
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The title that comes first, if one is surely meant.
    fn first(titles: &[&'static str], typed: &str) -> Option<&'static str> {
        let mut all = Vec::new();
        for title in titles {
            all.push(FaqDocument {
                title,
                phrases: "",
                answer: "",
                is_here: true,
            });
        }
        let found = FaqIndex::new(&all, 0).find(typed);
        found.is_sure.then(|| titles[found.places[0]])
    }

    #[test]
    fn other_forms_of_a_word_find_the_same() {
        let titles = ["What if the leader fails?", "When is a value chosen?"];
        for typed in ["leaders fail", "failing leader", "leader failed"] {
            assert_eq!(first(&titles, typed), Some(titles[0]), "{typed}");
        }
        for typed in ["chosen values", "when is it chosen"] {
            assert_eq!(first(&titles, typed), Some(titles[1]), "{typed}");
        }
    }

    #[test]
    fn whoever_names_a_process_or_a_command_means_no_other_one() {
        let titles = [
            "What if L1 fails?",
            "Can it happen that Bob is chosen for slot 1?",
        ];
        assert_eq!(first(&titles, "L1 fails"), Some(titles[0]));
        assert_eq!(first(&titles, "bob is chosen"), Some(titles[1]));
        for typed in ["L0 fails", "ann is chosen", "Bob is chosen for slot 2"] {
            assert_eq!(first(&titles, typed), None, "{typed}");
        }
    }

    #[test]
    fn what_nobody_asks_fits_nothing() {
        let titles = ["What if the leader fails?", "When is a value chosen?"];
        for typed in ["xyzzy", "what's for lunch?", "what if the bus is late?"] {
            assert_eq!(first(&titles, typed), None, "{typed}");
        }
    }
}
