//! Lints for the built-in lessons: long texts, unexplained terms, guessable answers, and tasks that
//! need no thought or that hide a process.

use std::collections::BTreeSet;

use itertools::Itertools;
use paxoscope::engine::protocol::{Ballot, ProcessId};
use paxoscope::engine::syntax::{Lesson, LessonTrack, strip_markdown};
use paxoscope::lesson::{
    FrameKind, LessonFrame, QuizChoice, built_in_lessons, built_in_sources, lesson_frames,
};
use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};

const MAX_WORDS_PER_PAGE: usize = 55;
/// A text with no picture below it has the whole screen, which the steps of a proof need.
const MAX_WORDS_WITHOUT_PICTURE: usize = 140;
const MAX_WORDS_PER_SENTENCE: usize = 28;
const MAX_REPEATED_PRESSES: usize = 30;

#[test]
fn lessons_are_concise_and_their_tasks_are_not_trivial() {
    // Lectures are exempt, because the lecturer explains them.
    let lessons =
        built_in_lessons().iter().filter(|lesson| lesson.track != Some(LessonTrack::Lecture));
    let problems: BTreeSet<String> = lessons.flat_map(lint).collect();
    assert!(problems.is_empty(), "{}", problems.into_iter().collect::<Vec<_>>().join("\n"));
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

/// Returns the choices of every question, in teaching order.
fn questions() -> Vec<(String, Vec<QuizChoice>)> {
    let questions = course_frames().filter_map(|frame| match &frame.kind {
        FrameKind::Question(choices) => {
            Some((frame.page_spec().title.to_string(), choices.clone()))
        }
        _ => None,
    });
    questions.collect()
}

/// Scores a choice, given its position, all the choices, and the positions of the earlier right answers.
type Strategy = fn(usize, &[QuizChoice], &[usize]) -> i64;

/// Ways to pick an answer without knowing any Paxos. Each picks a choice with the highest score.
const STRATEGIES: [(&str, Strategy); 9] = [
    ("the first", |index, _, _| -(index as i64)),
    ("the second", |index, _, _| i64::from(index == 1)),
    ("the last", |index, _, _| index as i64),
    ("the longest", |index, all, _| all[index].text.len() as i64),
    ("the shortest", |index, all, _| -(all[index].text.len() as i64)),
    ("the previous position", |index, _, earlier| i64::from(earlier.last() == Some(&index))),
    ("another position", |index, _, earlier| i64::from(earlier.last() != Some(&index))),
    ("the position that is due", |index, _, earlier| {
        let recent = earlier.iter().rev().take(3);
        -(recent.filter(|&&it| it == index).count() as i64)
    }),
    ("the one most like the others", |index, all, _| {
        let words: BTreeSet<_> = all[index].text.split(' ').collect();
        let all_words = all.iter().flat_map(|it| it.text.split(' '));
        let shared = all_words.filter(|it| words.contains(it)).count();
        (100 * shared / words.len()) as i64
    }),
];

#[test]
fn no_simple_strategy_finds_the_right_answers() {
    /// About two standard deviations of a random guesser's score.
    const MARGIN: f64 = 0.1;
    let questions = questions();
    let mean = |sum: f64| sum / questions.len() as f64;
    let chance = mean(questions.iter().map(|it| 1.0 / it.1.len() as f64).sum());
    let mut winners = Vec::new();
    for (name, strategy) in STRATEGIES {
        let (mut earlier, mut points) = (Vec::new(), 0.0);
        for (_, choices) in &questions {
            let right = choices.iter().position(|it| it.is_correct).unwrap();
            let picks = (0..choices.len()).max_set_by_key(|&it| strategy(it, choices, &earlier));
            points += f64::from(picks.contains(&right)) / picks.len() as f64;
            earlier.push(right);
        }
        if mean(points) > chance + MARGIN {
            winners.push((name, mean(points)));
        }
    }
    assert!(winners.is_empty(), "{winners:.2?} beat {chance:.2}");
}

#[test]
fn neither_is_sometimes_the_right_answer() {
    let choices = questions().into_iter().flat_map(|(_, choices)| choices);
    let offers = choices.filter(|it| it.text.starts_with("Neither") || it.text.starts_with("None"));
    let (right, wrong): (Vec<_>, Vec<_>) = offers.partition(|it| it.is_correct);
    // Among four choices, chance makes it wrong three times as often as right.
    assert!(wrong.len() <= 6 * right.len(), "{} to {}", wrong.len(), right.len());
}

#[test]
fn yes_or_no_question_has_two_of_each() {
    for (title, choices) in questions() {
        let first_words = choices.iter().filter_map(|it| it.text.split([',', '.', ':']).next());
        let verdicts = first_words.filter(|it| ["Yes", "No"].contains(it)).collect_vec();
        assert!(
            verdicts.is_empty() || verdicts == ["Yes", "Yes", "No", "No"],
            "{title}: {verdicts:?}"
        );
    }
}

#[test]
fn main_course_and_tour_ask_for_something_every_ten_screens() {
    let lessons = built_in_lessons().iter();
    let is_strict =
        |it: &Lesson| it.track == Some(LessonTrack::Course) || it.id == "pseudocode-tour";
    for lesson in lessons.filter(|it| is_strict(it)) {
        let frames = lesson_frames(lesson).unwrap();
        for stretch in frames.split(LessonFrame::is_exercise) {
            assert!(stretch.len() < 10, "{}/{}", lesson.id, stretch[0].page);
        }
    }
}

#[test]
fn proof_has_the_same_steps_wherever_they_are_listed() {
    let frames = lesson_frames(&lesson("safety")).unwrap();
    let all_texts = frames.iter().flat_map(texts).map(|text| strip_markdown(&text)).join("\n");
    for step in ["Overlap: ", "Promise: ", "pmax: ", "Induction: "] {
        let wordings =
            all_texts.lines().filter_map(|line| Some(line.split_once(step)?.1)).collect_vec();
        assert!(wordings.len() > 1 && wordings.iter().all_equal(), "{wordings:#?}");
    }
}

#[test]
fn no_text_stays_unchanged_for_several_screens() {
    let frames = course_frames().collect_vec();
    for (first, _, third) in frames.iter().tuple_windows() {
        let is_same_page = first.lesson.id == third.lesson.id && first.page == third.page;
        assert!(!is_same_page || first.text != third.text, "{}/{}", first.lesson.id, first.page);
    }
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
        let first = texts.find(|text| text.to_lowercase().contains(term)).unwrap();
        assert!(first.contains(&format!("**{term}**")), "{first}");
    }
}

#[test]
fn labels_of_invariants_stay_in_the_notes() {
    for text in course_frames().flat_map(|frame| texts(&frame)) {
        for (_, rest) in text.match_indices("invariant").map(|(at, _)| text.split_at(at)) {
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
            problems.push(format!("{} ({}): {problem}", file.file, frame.page_spec().title));
        };
        let max_words = if frame.view.visible.is_empty() {
            MAX_WORDS_WITHOUT_PICTURE
        } else {
            MAX_WORDS_PER_PAGE
        };
        for text in texts(frame) {
            let text = strip_markdown(&text);
            let count = text.split_whitespace().count();
            if count > max_words {
                report(format!("page has {count} words, limit is {max_words}: \"{text}\""));
            }
            for sentence in sentences(&text).filter(|words| words.len() > MAX_WORDS_PER_SENTENCE) {
                report(format!(
                    "sentence has more than {MAX_WORDS_PER_SENTENCE} words: \"{}\"",
                    sentence.join(" ")
                ));
            }
        }
        let is_task = matches!(frame.kind, FrameKind::Task(_))
            && frame.page_spec().task().is_some_and(|task| task.ends.is_none());
        for keys in [&["space"][..], &["down", "space"]]
            .into_iter()
            .filter(|keys| is_task && is_solved_by_repeating(frame, keys))
        {
            report(format!("the task is solved by repeating `{}`", keys.join(" ")));
        }
    }
    problems
}

/// Returns `true` if pressing `keys` over and over solves `task`.
fn is_solved_by_repeating(task: &LessonFrame, keys: &[&str]) -> bool {
    let mut opened = Session::lesson(&task.lesson).unwrap();
    opened.go_to_page(task.page);
    // `Session::of` would wait for the dead-end search.
    let mut screen = Tui::home(Vec::new());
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
        texts.extend(task.dead_ends.iter().map(|dead_end| dead_end.say.to_string()));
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
