//! Lints for the built-in lessons: wordy pages, unexplained terms, guessable answers, tasks that
//! one repeated key solves, and so on.

use std::collections::BTreeSet;

use itertools::Itertools;
use paxoscope::engine::narration::pseudocode::LISTINGS;
use paxoscope::engine::protocol::{ProcessId, ProtocolOptions};
use paxoscope::lesson::format::{Lesson, LessonTrack, strip_markdown};
use paxoscope::lesson::{
    FrameKind, LessonFrame, LinkedCodeLine, QuizChoice, built_in_lessons, built_in_sources,
    lesson_frames, pseudocode_with_lesson_links,
};
use paxoscope::tui::app::Session;

use crate::common::screen::Tui;

const MAX_WORDS_PER_TEXT: usize = 55;
/// A page that doesn't draw the cluster has room for more words.
const MAX_WORDS_WITHOUT_CLUSTER: usize = 140;
/// This page is exempt from the limits on words, because a proof must be on one screen.
const PAGE_WITH_THE_WHOLE_PROOF: &str = "A model proof";
const MAX_WORDS_PER_SENTENCE: usize = 28;
const MAX_REPEATED_PRESSES: usize = 30;

#[test]
fn every_built_in_lesson_parses_and_is_named_after_its_file() {
    for (source, lesson) in built_in_sources().iter().zip(built_in_lessons()) {
        assert_eq!(lesson.id, source.id);
    }
}

#[test]
fn every_line_of_pseudocode_links_to_a_page_of_a_course_or_implementation_lesson() {
    let is_heading = |text| LISTINGS.iter().any(|listing| listing.title == Some(text));
    let has_valid_link = |line: &LinkedCodeLine| {
        let track = line.page.and_then(|(lesson, _)| lesson.track);
        matches!(track, Some(LessonTrack::Course(_) | LessonTrack::Implement))
    };
    let mut broken = pseudocode_with_lesson_links(&ProtocolOptions::default());
    broken.retain(|line| !is_heading(line.text) && !has_valid_link(line));
    let texts: Vec<&str> = broken.iter().map(|line| line.text).collect();
    assert!(texts.is_empty(), "no page `explains` {texts:#?}");
}

#[test]
fn lessons_are_concise_and_their_tasks_are_not_trivial() {
    // Lectures are exempt, because the lecturer explains them.
    let lessons =
        built_in_lessons().iter().filter(|lesson| lesson.track != Some(LessonTrack::Lecture));
    let problems: BTreeSet<String> = lessons.flat_map(lint).collect();
    assert!(problems.is_empty(), "{}", problems.into_iter().collect::<Vec<_>>().join("\n"));
}

/// Returns the page title and the choices of every question, in teaching order.
fn questions() -> Vec<(String, Vec<QuizChoice>)> {
    self_study_frames()
        .filter_map(|frame| match &frame.kind {
            FrameKind::Question(choices) => {
                Some((frame.page_spec().title.to_string(), choices.clone()))
            }
            _ => None,
        })
        .collect()
}

/// Scores one choice. The arguments are its index, all the choices of its question, and the index
/// of the right answer to each earlier question.
type GuessingStrategy = fn(usize, &[QuizChoice], &[usize]) -> i64;

/// Ways to pick an answer without knowing any Paxos. Each picks a choice with the highest score.
const GUESSING_STRATEGIES: [(&str, GuessingStrategy); 9] = [
    ("the first", |index, _, _| -(index as i64)),
    ("the second", |index, _, _| i64::from(index == 1)),
    ("the last", |index, _, _| index as i64),
    ("the longest", |index, all, _| all[index].text.len() as i64),
    ("the shortest", |index, all, _| -(all[index].text.len() as i64)),
    ("the previous position", |index, _, earlier| i64::from(earlier.last() == Some(&index))),
    ("another position", |index, _, earlier| i64::from(earlier.last() != Some(&index))),
    ("the position least often right in the last three questions", |index, _, earlier| {
        let recent = earlier.iter().rev().take(3);
        -(recent.filter(|&&position| position == index).count() as i64)
    }),
    ("the one most like the others", |index, all, _| {
        let words: BTreeSet<_> = all[index].text.split(' ').collect();
        let all_words = all.iter().flat_map(|choice| choice.text.split(' '));
        let shared = all_words.filter(|word| words.contains(word)).count();
        (100 * shared / words.len()) as i64
    }),
];

#[test]
fn no_simple_strategy_finds_the_right_answers() {
    /// About two standard deviations of a random guesser's score.
    const MAX_LEAD_OVER_CHANCE: f64 = 0.1;
    let questions = questions();
    let mean = |sum: f64| sum / questions.len() as f64;
    let chance = mean(questions.iter().map(|(_, choices)| 1.0 / choices.len() as f64).sum());
    let mut winning_strategies = Vec::new();
    for (name, strategy) in GUESSING_STRATEGIES {
        let (mut earlier, mut points) = (Vec::new(), 0.0);
        for (_, choices) in &questions {
            let right = choices.iter().position(|choice| choice.is_correct).unwrap();
            let picks =
                (0..choices.len()).max_set_by_key(|&index| strategy(index, choices, &earlier));
            points += f64::from(picks.contains(&right)) / picks.len() as f64;
            earlier.push(right);
        }
        if mean(points) > chance + MAX_LEAD_OVER_CHANCE {
            winning_strategies.push((name, mean(points)));
        }
    }
    assert!(winning_strategies.is_empty(), "{winning_strategies:.2?} beat {chance:.2}");
}

/// Returns the number that a choice such as "Two.", "Slot 4", "3.0" or "All three" stands for.
fn number_in(choice: &str) -> Option<usize> {
    const WORDS: [&str; 9] =
        ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine"];
    let text = choice.trim_end_matches('.').to_lowercase();
    let text = text.trim_start_matches("slot ").trim_start_matches("all ").trim_end_matches(".0");
    text.parse().ok().or_else(|| Some(WORDS.iter().position(|word| *word == text)? + 1))
}

/// A student who wants to answer "Two" may well press `2`.
#[test]
fn choice_that_is_also_the_number_of_a_key_is_picked_by_that_key() {
    let mut misplaced = Vec::new();
    for (title, choices) in questions() {
        if choices.iter().filter_map(|choice| number_in(&choice.text)).count() < 2 {
            continue;
        }
        for (key, choice) in (1..).zip(&choices) {
            if number_in(&choice.text)
                .is_some_and(|number| number != key && (1..=choices.len()).contains(&number))
            {
                misplaced.push(format!("{title}: {key} picks {}", choice.text));
            }
        }
    }
    assert!(misplaced.is_empty(), "{misplaced:#?}");
}

#[test]
fn choices_like_none_of_the_above_are_sometimes_right() {
    let choices = questions().into_iter().flat_map(|(_, choices)| choices);
    let none_choices = choices
        .filter(|choice| choice.text.starts_with("Neither") || choice.text.starts_with("None"));
    let (right, wrong): (Vec<_>, Vec<_>) = none_choices.partition(|choice| choice.is_correct);
    // A random choice among four is wrong 3 times as often as right. Allow twice that ratio.
    assert!(wrong.len() <= 6 * right.len(), "{} to {}", wrong.len(), right.len());
}

#[test]
fn yes_or_no_question_has_two_yes_choices_and_two_no_choices() {
    for (title, choices) in questions() {
        let first_words =
            choices.iter().filter_map(|choice| choice.text.split([',', '.', ':']).next());
        let yes_or_no = first_words.filter(|word| ["Yes", "No"].contains(word)).collect_vec();
        assert!(
            yes_or_no.is_empty() || yes_or_no == ["Yes", "Yes", "No", "No"],
            "{title}: {yes_or_no:?}"
        );
    }
}

#[test]
fn main_course_and_pseudocode_tour_have_an_exercise_every_ten_frames() {
    let needs_exercises = |lesson: &Lesson| {
        matches!(lesson.track, Some(LessonTrack::Course(_))) || lesson.id == "pseudocode-tour"
    };
    for lesson in built_in_lessons().iter().filter(|lesson| needs_exercises(lesson)) {
        let frames = lesson_frames(lesson).unwrap();
        for reading_frames in frames.split(LessonFrame::is_exercise) {
            assert!(reading_frames.len() < 10, "{}/{}", lesson.id, reading_frames[0].page);
        }
    }
}

#[test]
fn no_text_stays_unchanged_for_three_frames() {
    let frames = self_study_frames().collect_vec();
    for (first, _, third) in frames.iter().tuple_windows() {
        let is_same_page = first.lesson.id == third.lesson.id && first.page == third.page;
        assert!(!is_same_page || first.text != third.text, "{}/{}", first.lesson.id, first.page);
    }
}

/// Returns the frames of the lessons that students read on their own, in teaching order.
fn self_study_frames() -> impl Iterator<Item = LessonFrame> {
    built_in_lessons()
        .iter()
        .filter(|lesson| !matches!(lesson.track, None | Some(LessonTrack::Lecture)))
        .flat_map(|lesson| lesson_frames(lesson).unwrap())
}

#[test]
fn scouts_and_commanders_are_defined_where_they_first_appear() {
    for term in ["scout", "commander"] {
        let mut texts = self_study_frames().flat_map(|frame| {
            let mut texts = vec![frame.lesson.about.to_string()];
            texts.extend(student_texts(&frame));
            texts
        });
        let first = texts.find(|text| text.to_lowercase().contains(term)).unwrap();
        assert!(first.contains(&format!("**{term}**")), "{first}");
    }
}

/// The paper's labels, such as "invariant A5", belong in the speaker notes.
#[test]
fn student_texts_do_not_cite_invariants_by_number() {
    for text in self_study_frames().flat_map(|frame| student_texts(&frame)) {
        for (_, rest) in text.match_indices("invariant").map(|(start, _)| text.split_at(start)) {
            let next_word = rest.split(' ').nth(1).unwrap_or_default();
            assert!(!next_word.contains(char::is_numeric), "{text}");
        }
    }
}

#[test]
fn no_task_shows_a_message_addressed_to_a_hidden_leader_or_acceptor() {
    for frame in self_study_frames().filter(|frame| frame.task().is_some()) {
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

/// Returns a description of each problem in `lesson`.
fn lint(lesson: &std::sync::Arc<Lesson>) -> Vec<String> {
    let mut problems = Vec::new();
    for frame in &lesson_frames(lesson).unwrap() {
        let mut report = |problem: String| {
            problems.push(format!("{} ({}): {problem}", lesson.file, frame.page_spec().title));
        };
        let is_proof = frame.page_spec().title.as_str() == PAGE_WITH_THE_WHOLE_PROOF;
        let hides_cluster = frame.view.visible.is_empty();
        let max_words = if hides_cluster { MAX_WORDS_WITHOUT_CLUSTER } else { MAX_WORDS_PER_TEXT };
        for text in student_texts(frame) {
            let text = strip_markdown(&text);
            let count = text.split_whitespace().count();
            if count > max_words && !is_proof {
                report(format!("page has {count} words, limit is {max_words}: \"{text}\""));
            }
            for sentence in sentences(&text).filter(|words| words.len() > MAX_WORDS_PER_SENTENCE) {
                report(format!(
                    "sentence has more than {MAX_WORDS_PER_SENTENCE} words: \"{}\"",
                    sentence.join(" ")
                ));
            }
        }
        let is_task_with_reachable_goal = matches!(frame.kind, FrameKind::Task(_))
            && frame.page_spec().task().is_some_and(|task| !task.has_impossible_goal());
        for keys in [&["space"][..], &["down", "space"]]
            .into_iter()
            .filter(|keys| is_task_with_reachable_goal && is_solved_by_repeating(frame, keys))
        {
            report(format!("the task is solved by repeating `{}`", keys.join(" ")));
        }
    }
    problems
}

/// Returns `true` if pressing `keys` over and over solves `task`.
fn is_solved_by_repeating(task: &LessonFrame, keys: &[&str]) -> bool {
    let mut session = Session::lesson(&task.lesson).unwrap();
    session.go_to_page(task.page);
    // Call the app directly. The helpers of `Tui` would wait for the app's background search, which
    // checks whether the task is still solvable.
    let mut tui = Tui::home(Vec::new());
    _ = tui.app.open(session);
    (0..MAX_REPEATED_PRESSES).any(|_| {
        for key in keys {
            _ = tui.app.handle_key(key.parse().unwrap());
        }
        matches!(tui.frame().kind, FrameKind::TaskSolved)
    })
}

/// Returns all that a student may read on `frame`, including feedback and hints.
fn student_texts(frame: &LessonFrame) -> Vec<String> {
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
