//! Exam questions on the screen.

use paxoscope::app::{ExamScreen, Screen};
use paxoscope::coursework::exam::{ExamChoice, PracticeHistory};

use crate::common::screen::Session;

fn open(seed: u64) -> Session {
    Session::of(Screen::Exam(Box::new(ExamScreen::new(
        PracticeHistory::new(seed),
    ))))
}

fn exam(screen: &Session) -> &ExamScreen {
    let Screen::Exam(exam) = screen.app.top_screen() else {
        panic!("no exam:\n{}", screen.text())
    };
    exam
}

/// Picks the correct answer, or a wrong one that reveals a misconception.
fn answer(screen: &mut Session, is_correct: bool) {
    let choice = exam(screen)
        .question()
        .choices
        .iter()
        .position(|choice| {
            choice.is_correct == is_correct && (is_correct || !choice.misconceptions.is_empty())
        })
        .unwrap();
    screen.press(&(choice + 1).to_string());
}

/// Asserts that the screen shows every word of `text`, in order.
#[track_caller]
fn assert_shows_in_full(screen: &Session, text: &str) {
    let words = |text: &str| {
        text.replace("**", "")
            .split_whitespace()
            .map(str::to_owned)
            .collect::<Vec<_>>()
            .join(" ")
    };
    let shown = words(&screen.text());
    assert!(
        shown.contains(&words(text)),
        "{text:?} is cut off:\n{}",
        screen.text()
    );
}

#[test]
fn question_choices_and_feedback_are_never_truncated() {
    for (seed, size) in [(1, (80, 24)), (2, (100, 30))] {
        let mut screen = open(seed);
        screen.size = size;
        for _ in 0..12 {
            assert_shows_in_full(
                &screen,
                &screen.app.top_screen().text_panel().unwrap().markdown,
            );
            for choice in &exam(&screen).question().choices {
                assert_shows_in_full(&screen, &choice.text);
            }
            let text = screen.text();
            assert!(!text.rsplit_once('\n').unwrap().0.contains('…'), "{text}");
            answer(&mut screen, false);
            assert_shows_in_full(
                &screen,
                &screen.app.top_screen().text_panel().unwrap().markdown,
            );
            screen.press("space");
        }
    }
}

/// Some wrong answers are only distractors, with no misconception behind them.
#[test]
fn wrong_answer_without_a_misconception_shows_the_explanation() {
    let is_unexplained =
        |choice: &ExamChoice| !choice.is_correct && choice.misconceptions.is_empty();
    for seed in 0.. {
        let mut screen = open(seed);
        let question = exam(&screen).question().clone();
        if let Some(choice) = question.choices.iter().position(is_unexplained) {
            screen.press(&(choice + 1).to_string());
            return assert_shows_in_full(&screen, &question.explanation);
        }
    }
}

#[test]
fn page_down_reveals_the_answer_and_then_advances() {
    let mut screen = open(1);
    let first = exam(&screen).question().clone();
    screen
        .press("page-down")
        .shows(&format!("✓ {}", first.correct_index() + 1));
    assert_eq!(exam(&screen).practice_history().percent_to_mock_exam(), 0);
    screen.press("page-down");
    assert_ne!(*exam(&screen).question(), first);
    screen.shows("show the answer");
}

#[test]
fn mock_exam_numbers_its_questions_and_reports_the_score() {
    let mut screen = open(1);
    while screen.app.top_screen().heading().title != "Mock exam" {
        answer(&mut screen, true);
        screen.press("space");
    }
    for number in 1..=8 {
        screen.shows(&format!("question {number} of 8"));
        answer(&mut screen, number != 8);
        screen.press("space");
    }
    screen
        .shows("Mock exam: 7 of 8")
        .shows("To review:")
        .press("space")
        .shows("mastered");
}
