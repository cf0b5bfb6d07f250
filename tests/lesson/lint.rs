//! Lints for the built-in lessons: long texts, unexplained terms, guessable answers, and tasks that
//! need no thought or that hide a process.

use std::collections::{BTreeMap, BTreeSet};

use paxoscope::app::Session as AppSession;
use paxoscope::lesson::{
    FrameKind, LessonFrame, built_in_lessons, built_in_sources, lesson_frames,
};
use paxoscope::protocol::{Ballot, ProcessId};
use paxoscope::syntax::{Lesson, LessonTrack, strip_markdown};

use crate::common::screen::Session;

const MAX_WORDS_PER_PAGE: usize = 55;
const MAX_WORDS_PER_SENTENCE: usize = 28;
const MAX_REPEATED_PRESSES: usize = 30;

#[test]
fn lessons_are_concise_and_their_tasks_are_not_trivial() {
    // Lectures are exempt, because the lecturer explains them.
    let lessons = built_in_lessons()
        .iter()
        .filter(|lesson| lesson.track != Some(LessonTrack::Lecture));
    let problems: BTreeSet<String> = lessons.flat_map(lint).collect();
    assert!(
        problems.is_empty(),
        "{}",
        problems.into_iter().collect::<Vec<_>>().join("\n")
    );
}

#[test]
fn no_duration_would_be_highlighted_as_a_ballot() {
    for lesson in built_in_sources() {
        let words: Vec<&str> = lesson.text.split([' ', '*']).collect();
        for pair in words.windows(2) {
            let is_seconds =
                pair[1].split(|char: char| !char.is_alphanumeric()).next() == Some("s");
            assert!(
                !(is_seconds && pair[0].parse::<Ballot>().is_ok()),
                "{}: join {} to its unit with \\u{{a0}}",
                lesson.file,
                pair[0]
            );
        }
    }
}

#[test]
fn right_answers_are_spread_evenly_over_the_positions() {
    // For each number of choices, how often each position has the right answer.
    let mut totals = BTreeMap::new();
    for lesson in built_in_lessons() {
        let mut counts = BTreeMap::new();
        for frame in lesson_frames(lesson).unwrap() {
            let FrameKind::Question(choices) = frame.kind else {
                continue;
            };
            let position = choices.iter().position(|it| it.is_correct).unwrap();
            for table in [&mut counts, &mut totals] {
                let row = table.entry(choices.len()).or_insert(vec![0; choices.len()]);
                row[position] += 1;
            }
        }
        assert!(
            largest_difference(&counts) <= 1,
            "{}: {counts:?}",
            lesson.id
        );
    }
    assert!(totals[&3].iter().sum::<u32>() > 30, "{totals:?}");
    assert!(largest_difference(&totals) <= 4, "{totals:?}");
}

/// Returns the largest difference between two counts in one row of `table`.
fn largest_difference(table: &BTreeMap<usize, Vec<u32>>) -> u32 {
    let difference = |row: &Vec<u32>| row.iter().max().unwrap() - row.iter().min().unwrap();
    table.values().map(difference).max().unwrap_or(0)
}

/// Returns the frames of the lessons that students read on their own, in teaching order.
fn course_frames() -> impl Iterator<Item = LessonFrame> {
    let lessons = built_in_lessons().iter();
    lessons
        .filter(|lesson| !matches!(lesson.track, None | Some(LessonTrack::Lecture)))
        .flat_map(|lesson| lesson_frames(lesson).unwrap())
}

#[test]
fn scouts_and_commanders_are_defined_where_they_first_appear() {
    for term in ["scout", "commander"] {
        let mut texts = course_frames().flat_map(|frame| {
            let mut texts = vec![frame.lesson.about.to_string()];
            texts.extend(self::texts(&frame));
            texts
        });
        let first = texts
            .find(|text| text.to_lowercase().contains(term))
            .unwrap();
        assert!(first.contains(&format!("**{term}**")), "{first}");
    }
}

#[test]
fn labels_of_invariants_stay_in_the_notes() {
    for text in course_frames().flat_map(|frame| texts(&frame)) {
        for (_, rest) in text
            .match_indices("invariant")
            .map(|(at, _)| text.split_at(at))
        {
            let next_word = rest.split(' ').nth(1).unwrap_or_default();
            assert!(!next_word.contains(char::is_numeric), "{text}");
        }
    }
}

#[test]
fn no_task_offers_a_message_to_a_hidden_leader_or_acceptor() {
    for frame in course_frames().filter(|frame| frame.task().is_some()) {
        for envelope in frame.run.world().network().all_copies() {
            let is_hidden = matches!(envelope.to, ProcessId::Leader(_) | ProcessId::Acceptor(_))
                && !frame.view.shows_process(envelope.to);
            assert!(
                !(is_hidden && frame.view.shows_message(envelope)),
                "{}: {envelope:?}",
                frame.page_spec().title
            );
        }
    }
}

/// Returns a description of each problem in `file`.
fn lint(file: &std::sync::Arc<Lesson>) -> Vec<String> {
    let mut problems = Vec::new();
    for frame in &lesson_frames(file).unwrap() {
        let mut report = |problem: String| {
            problems.push(format!(
                "{} ({}): {problem}",
                file.file,
                frame.page_spec().title
            ));
        };
        for text in texts(frame) {
            let text = strip_markdown(&text);
            let count = text.split_whitespace().count();
            if count > MAX_WORDS_PER_PAGE {
                report(format!(
                    "page has {count} words, limit is {MAX_WORDS_PER_PAGE}: \"{text}\""
                ));
            }
            for sentence in sentences(&text).filter(|words| words.len() > MAX_WORDS_PER_SENTENCE) {
                report(format!(
                    "sentence has more than {MAX_WORDS_PER_SENTENCE} words: \"{}\"",
                    sentence.join(" ")
                ));
            }
        }
        let is_task = matches!(frame.kind, FrameKind::Task(_))
            && frame
                .page_spec()
                .task()
                .is_some_and(|task| task.ends.is_none());
        for keys in [&["space"][..], &["down", "space"]]
            .into_iter()
            .filter(|keys| is_task && is_solved_by_repeating(frame, keys))
        {
            report(format!(
                "the task is solved by repeating `{}`",
                keys.join(" ")
            ));
        }
    }
    problems
}

/// Returns `true` if pressing `keys` over and over solves `task`.
fn is_solved_by_repeating(task: &LessonFrame, keys: &[&str]) -> bool {
    let mut opened = AppSession::lesson(&task.lesson).unwrap();
    opened.go_to_page(task.page);
    // `Session::of` would wait for the dead-end search.
    let mut screen = Session::home(Vec::new());
    _ = screen.app.open(opened);
    (0..MAX_REPEATED_PRESSES).any(|_| {
        for key in keys {
            _ = screen.app.handle_key(key.parse().unwrap());
        }
        matches!(screen.frame().kind, FrameKind::TaskSolved)
    })
}

/// Returns the frame's text, its answers and their feedback, its hints and its dead-end messages.
fn texts(frame: &LessonFrame) -> Vec<String> {
    let page = frame.page_spec();
    let mut texts = vec![frame.text.clone()];
    if let FrameKind::Answer(choices) = &frame.kind {
        texts.extend(choices.iter().map(|choice| choice.text.clone()));
        texts.extend(choices.iter().map(|choice| choice.feedback.clone()));
    }
    if let Some(task) = page.task() {
        texts.extend(task.hints.iter().map(|hint| hint.to_string()));
        texts.extend(
            task.dead_ends
                .iter()
                .map(|dead_end| dead_end.say.to_string()),
        );
    }
    texts
}

/// Splits `text` into sentences of words. A line break ends a sentence; the dot in a ballot does
/// not.
fn sentences(text: &str) -> impl Iterator<Item = Vec<&str>> {
    text.lines().flat_map(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let sentences = words
            .split_inclusive(|word| word.trim_end_matches(['"', ')']).ends_with(['.', '!', '?']));
        sentences.map(<[&str]>::to_vec).collect::<Vec<_>>()
    })
}
