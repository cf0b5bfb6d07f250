//! Faults of the course that show only when it's played on a screen: long pages and sentences, words that come too early, and
//! tasks that need no thought.

use std::collections::BTreeSet;

use paxoscope::app::{Layer, LessonScreen};
use paxoscope::checker::{BreadthFirstSearch, Goal, Query, SearchLimits, SearchOutcome};
use paxoscope::lesson::{FrameKind, LessonFrame, built_in_lessons, lesson_frames};
use paxoscope::syntax::{Lesson as File, Track, parse_ron, strip_markdown};
use paxoscope::ui::{self, DisplayOptions};

use crate::checker::stateright_model;
use crate::common::screen::{Screen, lesson};
use crate::rounds;

/// What can be read at once.
const MOST_WORDS: usize = 35;
const MOST_WORDS_OF_A_SENTENCE: usize = 15;
/// How often somebody presses the same keys before they think.
const MOST_PRESSES: usize = 30;

#[test]
fn every_lesson_can_be_read_at_once_and_needs_thought() {
    // A lecturer explains the slides.
    let lessons = built_in_lessons()
        .iter()
        .filter(|lesson| lesson.track != Some(Track::Lecture));
    let faults: BTreeSet<String> = lessons.flat_map(faults).collect();
    assert!(
        faults.is_empty(),
        "{}",
        faults.into_iter().collect::<Vec<_>>().join("\n")
    );
}

/// A sentence for each fault.
fn faults(file: &std::sync::Arc<File>) -> Vec<String> {
    let (mut lesson, unknown) = (LessonScreen::new(file).unwrap(), later_words(file));
    let mut faults = Vec::new();
    for at in 0..lesson.frames().len() {
        lesson.seek_to_frame(at);
        let moment = lesson.current_frame();
        let mut fault =
            |what: String| faults.push(format!("{} ({}): {what}", file.file, moment.page().title));
        for text in texts(moment) {
            let text = strip_markdown(&text);
            let count = text.split_whitespace().count();
            if count > MOST_WORDS {
                fault(format!(
                    "{count} words on one page: expected {MOST_WORDS} at most; \"{text}\""
                ));
            }
            for sentence in sentences(&text).filter(|words| words.len() > MOST_WORDS_OF_A_SENTENCE)
            {
                fault(format!(
                    "expected {MOST_WORDS_OF_A_SENTENCE} words at most; \"{}\"",
                    sentence.join(" ")
                ));
            }
        }
        let screen = ui::buffer_to_string(&ui::render_screen(
            &Layer::Lesson(lesson.clone()),
            DisplayOptions::default(),
            (80, 24),
        ));
        for (word, explained) in unknown.iter().filter(|(word, _)| has_word(&screen, word)) {
            fault(format!(
                "\"{word}\" is on the screen, but \"{explained}\" explains it only later"
            ));
        }
        let is_task = matches!(moment.kind, FrameKind::Task(_)) && moment.page().ends.is_none();
        for keys in [&["space"][..], &["down", "space"]]
            .into_iter()
            .filter(|keys| is_task && solves(&lesson, keys))
        {
            fault(format!(
                "the task is solved by `{}` again and again",
                keys.join(" ")
            ));
        }
    }
    faults
}

/// Whether somebody who presses the same keys again and again solves the task.
fn solves(lesson: &LessonScreen, keys: &[&str]) -> bool {
    let mut screen = Screen::of(Layer::Lesson(lesson.clone()));
    let is_solved = |screen: &Screen| matches!(screen.app.top_layer(), Layer::Lesson(_));
    (0..MOST_PRESSES).any(|_| {
        for key in keys {
            screen.app.handle_key(key);
        }
        is_solved(&screen)
    })
}

/// The words that later lessons of the course explain, each with the title of its lesson.
fn later_words(lesson: &File) -> Vec<(String, String)> {
    let at = built_in_lessons()
        .iter()
        .position(|one| one.id == lesson.id)
        .map_or(built_in_lessons().len(), |at| at + 1);
    let known: Vec<&str> = built_in_lessons()[..at]
        .iter()
        .flat_map(|one| &one.new_terms)
        .map(|word| word.text.as_str())
        .collect();
    let words = |one: &File| {
        one.new_terms
            .iter()
            .map(|word| (word.text.clone(), one.title.text.clone()))
            .collect::<Vec<_>>()
    };
    let is_known = |word: &str| {
        known
            .iter()
            .any(|known| known.trim_end_matches('s') == word.trim_end_matches('s'))
    };
    built_in_lessons()[at..]
        .iter()
        .flat_map(|one| words(one))
        .filter(|(word, _)| !is_known(word))
        .collect()
}

/// What is read together: the page, the remarks to a question's answers, the hints, and why a task is lost.
fn texts(moment: &LessonFrame) -> Vec<String> {
    let page = moment.page();
    let mut texts = vec![moment.text.clone()];
    if let FrameKind::Answer(choices) = &moment.kind {
        texts.extend(choices.iter().map(|one| one.feedback.clone()));
    }
    texts.extend(page.hints.iter().map(|hint| hint.text.clone()));
    texts.extend(page.dead_ends.iter().map(|lost| lost.say.text.clone()));
    texts
}

/// The words of each sentence. A new line begins a new sentence; a dot inside a ballot ends none.
fn sentences(text: &str) -> impl Iterator<Item = Vec<&str>> {
    text.lines().flat_map(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let sentences = words
            .split_inclusive(|word| word.trim_end_matches(['"', ')']).ends_with(['.', '!', '?']));
        sentences.map(<[&str]>::to_vec).collect::<Vec<_>>()
    })
}

/// Whether a text has this word, also in the plural.
fn has_word(text: &str, word: &str) -> bool {
    let is_part = |char: char| char.is_alphanumeric() || char == '_';
    text.match_indices(word).any(|(at, _)| {
        let after = &text[at + word.len()..];
        let after = after.strip_prefix('s').unwrap_or(after);
        !text[..at].ends_with(is_part) && !after.starts_with(is_part)
    })
}

/// What answers to "But what if…?" rule out after so many steps, and what may happen then besides deliveries.
const NEVER: [(&str, usize, &str, &str); 12] = [
    (
        "Can a chosen value still change?",
        0,
        "Chosen(1, B)",
        "elect=1",
    ),
    ("When is a value chosen?", 2, "Chosen(1, B)", "elect=1"),
    (
        "Can an acceptor accept two values?",
        2,
        "Chosen(1, A)",
        "drop=1",
    ),
    ("What if the votes are split?", 6, "Chosen(1, A)", ""),
    ("Does the highest ballot win?", 6, "Chosen(1, B)", "elect=1"),
    ("Why not wait for all three?", 1, "Chosen(1, _)", "elect=2"),
    (
        "Would four acceptors be better?",
        2,
        "Chosen(1, _)",
        "elect=2",
    ),
    (
        "Would two acceptors be enough?",
        1,
        "Chosen(2, _)",
        "elect=2",
    ),
    (
        "Can there be two leaders at once?",
        4,
        "Chosen(1, A)",
        "drop=1",
    ),
    (
        "What if nobody knows who was chosen?",
        1,
        "Chosen(1, B)",
        "elect=1",
    ),
    ("Are fewer accepts ever enough?", 0, "Chosen(1, B)", ""),
    (
        "Why isn't an old entry safe in Raft?",
        2,
        "Chosen(1, B)",
        "elect=1",
    ),
];

/// The default looks only at the first states of the longest searches; `ROUNDS=100` ends them all.
#[test]
fn no_run_reaches_what_an_answer_rules_out() {
    let all = lesson_frames(&lesson("what-if")).unwrap();
    for (title, steps, never, allowed) in NEVER {
        let mut page = all.iter().filter(|one| one.page().title.text == title);
        let first = page.next().unwrap().run.step_number();
        let moment = page
            .find(|one| one.run.step_number() == first + steps as u32)
            .expect(title);
        let never = Goal::Predicate(parse_ron("", never).unwrap());
        let limits = SearchLimits {
            max_states: Some(rounds(10_000) as usize),
            ..SearchLimits::default()
        };
        let start = moment.run.state();
        let verdict = BreadthFirstSearch::new(
            start,
            Query {
                budget: stateright_model::parse_budget(allowed),
                limits,
                ..Query::new(start, never)
            },
        )
        .run_to_completion();
        assert!(
            !matches!(verdict, SearchOutcome::Found { .. }),
            "{title}: {verdict:?}"
        );
    }
}
