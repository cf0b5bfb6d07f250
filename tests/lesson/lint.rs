//! Lints for the built-in lessons: long pages and sentences, and tasks that need no thought.

use std::collections::BTreeSet;

use paxoscope::app::Session as AppSession;
use paxoscope::lesson::{
    FrameKind, LessonFrame, built_in_lessons, built_in_sources, lesson_frames,
};
use paxoscope::protocol::Ballot;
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
    let mut screen = Session::of(opened);
    (0..MAX_REPEATED_PRESSES).any(|_| {
        for key in keys {
            _ = screen.app.handle_key(key.parse().unwrap());
        }
        matches!(screen.frame().kind, FrameKind::TaskSolved)
    })
}

/// Returns the frame's text, its answer feedback, its hints and its dead-end messages.
fn texts(frame: &LessonFrame) -> Vec<String> {
    let page = frame.page_spec();
    let mut texts = vec![frame.text.clone()];
    if let FrameKind::Answer(choices) = &frame.kind {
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
