//! The exam generator: each question has exactly one correct answer, which can't be guessed.

mod guessability;
mod screen;
mod solver;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;

use crate::common::binary::paxoscope;
use paxoscope::coursework::exam::{Difficulty, ExamSheet, PracticeHistory, QuestionKind};
use paxoscope::sim::rng::Rng;

use solver::{PrintedQuestion, solve};

/// Twenty exams, shared by the quick tests.
static SHEETS: LazyLock<Vec<ExamSheet>> = LazyLock::new(|| {
    (0..20)
        .map(|seed| ExamSheet::new(&seed.to_string(), Difficulty::Any))
        .collect()
});

fn parse_sheet(sheet: &str) -> Vec<PrintedQuestion> {
    let questions = sheet.split("```text\n").skip(1).map(|question| {
        let (lines, rest) = question.split_once("\n```\n").unwrap();
        let mut paragraphs = rest.split("\n\n");
        let text = paragraphs.next().unwrap().to_owned();
        let choices = paragraphs
            .next()
            .unwrap()
            .lines()
            .map(|line| line.split_once(") ").unwrap().1.to_owned());
        PrintedQuestion {
            lines: lines.lines().map(str::to_owned).collect(),
            text,
            choices: choices.collect(),
        }
    });
    questions.collect()
}

fn parse_answer_key(key: &str) -> Vec<String> {
    let answers = key.split(". **").skip(1).map(|answer| {
        answer
            .split_once(") ")
            .unwrap()
            .1
            .split_once(".**")
            .unwrap()
            .0
    });
    answers.map(str::to_owned).collect()
}

/// Asserts that the oracle finds exactly one answer to each question, and that the key has it.
fn assert_fair(sheet: &ExamSheet) {
    let (questions, key) = (
        parse_sheet(&sheet.to_markdown()),
        parse_answer_key(&sheet.answer_key()),
    );
    assert_eq!((questions.len(), key.len()), (8, 8));
    for (question, correct) in questions.iter().zip(key) {
        assert_eq!(
            question
                .choices
                .iter()
                .filter(|choice| **choice == correct)
                .count(),
            1,
            "{question:#?}"
        );
        assert_eq!(solve(question), [correct].into(), "{question:#?}");
    }
}

#[test]
fn oracle_agrees_with_the_answer_key() {
    for sheet in SHEETS.iter() {
        assert_fair(sheet);
    }
}

#[test]
#[ignore = "takes minutes"]
fn oracle_agrees_with_the_answer_key_on_5000_questions() {
    for seed in 100..725 {
        let difficulty = [Difficulty::Any, Difficulty::Easy, Difficulty::Hard][seed % 3];
        assert_fair(&ExamSheet::new(&seed.to_string(), difficulty));
    }
}

#[test]
fn exam_command_prints_the_sheet_and_its_answer_key() {
    let print = |arguments: &[&str]| paxoscope(Path::new("."), arguments).out;
    let sheet = ExamSheet::new("8", Difficulty::Hard);
    assert_eq!(
        print(&["exam", "8", "--difficulty=hard"]),
        sheet.to_markdown()
    );
    assert_eq!(
        print(&["exam", "8", "--difficulty=hard", "--answer-key"]),
        sheet.answer_key()
    );
}

#[test]
fn oracle_rejects_every_wrong_choice() {
    let sheet = ExamSheet::new("8", Difficulty::Any);
    for (printed, question) in parse_sheet(&sheet.to_markdown())
        .iter()
        .zip(&sheet.questions)
    {
        let found = solve(printed);
        for choice in &question.choices {
            assert_eq!(
                found.contains(&choice.text),
                choice.is_correct,
                "{printed:#?}"
            );
        }
    }
}

/// Returns the percentage of the second half of `sheets` that can be guessed after studying the
/// first half.
fn guessed_percent(sheets: &[ExamSheet]) -> usize {
    let mut guessed = 0;
    for kind in 0..QuestionKind::ALL.len() {
        let solved = |sheet: &ExamSheet| {
            let printed = parse_sheet(&sheet.to_markdown()).swap_remove(kind);
            (printed, sheet.questions[kind].correct_index())
        };
        let questions: Vec<_> = sheets.iter().map(solved).collect();
        let (known, new) = questions.split_at(sheets.len() / 2);
        let correct = guessability::best_guess_score(known, new);
        println!("{}: {correct} of {}", QuestionKind::ALL[kind], new.len());
        guessed += correct;
    }
    200 * guessed / (sheets.len() * QuestionKind::ALL.len())
}

#[test]
#[ignore = "takes minutes"]
fn guessing_from_the_wording_scores_at_most_3_of_8() {
    let sheets: Vec<_> = (0..1000)
        .map(|seed| ExamSheet::new(&seed.to_string(), Difficulty::Any))
        .collect();
    assert!(guessed_percent(&sheets) <= 37);
}

#[test]
fn run_behind_a_question_replays_and_stops_before_the_answer() {
    for question in SHEETS.iter().flat_map(|sheet| &sheet.questions) {
        let run = question.run.to_run_tree();
        match question.kind {
            QuestionKind::ChosenCommand => assert_eq!(run.steps_ahead(), 0),
            QuestionKind::AcceptorState => assert!(run.step_number() > 0 && run.steps_ahead() > 0),
            QuestionKind::TraceOutcome => assert!(run.step_number() == 0 && run.steps_ahead() > 0),
            _ => {}
        }
    }
}

#[test]
fn every_frequent_choice_is_sometimes_correct() {
    let mut offered = BTreeMap::<_, [usize; 2]>::new();
    for sheet in SHEETS.iter() {
        for question in &sheet.questions {
            for choice in &question.choices {
                let [correct, all] = offered.entry((question.kind, &choice.text)).or_default();
                *correct += usize::from(choice.is_correct);
                *all += 1;
            }
        }
    }
    for ((kind, text), [correct, all]) in offered {
        assert!(
            correct > 0 || all < 20,
            "{kind}: {text} was offered {all} times, and never right"
        );
    }
}

#[test]
fn explanation_covers_each_part_of_a_compound_answer() {
    for question in SHEETS.iter().flat_map(|sheet| &sheet.questions) {
        let correct = &question.choices[question.correct_index()].text;
        if !matches!(
            question.kind,
            QuestionKind::DiskLoss | QuestionKind::PossibleProposals
        ) || correct == "none of them"
        {
            continue;
        }
        for part in correct.split(" or ") {
            assert!(
                question.explanation.contains(part),
                "{correct}: {}",
                question.explanation
            );
        }
    }
}

/// Returns the number of questions until a learner passes the mock exam, if they know `known`
/// percent of the answers and guess the rest.
fn questions_until_passing(seed: u64, known: usize, max_questions: usize) -> Option<usize> {
    let (mut practice, mut rng) = (PracticeHistory::new(seed), Rng::new(seed));
    while !practice.has_passed_mock_exam() && practice.answer_count() < max_questions {
        let question = practice.next_question();
        let choice = if rng.next_below(100) < known {
            question.correct_index()
        } else {
            rng.next_below(question.choices.len())
        };
        practice.record_answer(&question, choice);
    }
    practice
        .has_passed_mock_exam()
        .then_some(practice.answer_count())
}

#[test]
fn expert_passes_within_40_questions_and_guesser_does_not() {
    assert!(questions_until_passing(1, 100, 40).is_some());
    assert_eq!(questions_until_passing(1, 0, 40), None);
}

#[test]
fn skipping_after_a_mock_exam_does_not_complete_it_again() {
    let mut practice = PracticeHistory::new(1);
    while !practice.has_passed_mock_exam() {
        let question = practice.next_question();
        practice.record_answer(&question, question.correct_index());
    }
    assert_eq!(practice.just_finished_exam_score(), Some(8));
    practice.skip(&practice.next_question());
    assert_eq!(practice.just_finished_exam_score(), None);
    assert_eq!(practice.mock_exam_answered_count(), Some(0));
}

#[test]
fn revealed_misconception_takes_three_correct_answers_to_rule_out() {
    let mut practice = PracticeHistory::new(3);
    let question = practice.next_question();
    let wrong = question
        .choices
        .iter()
        .position(|choice| !choice.misconceptions.is_empty())
        .unwrap();
    let misconception = question.choices[wrong].misconceptions[0];
    practice.record_answer(&question, wrong);
    let mastery = practice.mastery(misconception);
    assert_eq!((mastery.correct_needed, mastery.mistakes), (3, 1));
    let mut correct_answers = 0;
    while !practice.is_mastered(misconception) {
        let next = practice.next_question();
        correct_answers += u32::from(
            next.choices
                .iter()
                .any(|choice| choice.misconceptions.contains(&misconception)),
        );
        let before = practice.percent_to_mock_exam();
        practice.record_answer(&next, next.correct_index());
        assert!(
            practice.percent_to_mock_exam() > before,
            "a correct answer must increase the progress"
        );
    }
    assert_eq!(correct_answers, 3);
}

#[test]
fn saved_history_is_small_and_resumes_with_the_same_question() {
    let mut practice = PracticeHistory::new(5);
    practice.record_answer(&practice.next_question(), 0);
    let saved = ron::to_string(&practice).unwrap();
    assert!(saved.len() < 300, "{saved}");
    let again: PracticeHistory = ron::from_str(&saved).unwrap();
    assert_eq!(again.next_question(), practice.next_question());
}

#[test]
fn seed_determines_the_sheet() {
    let sheet = ExamSheet::new("8", Difficulty::Any);
    let correct: String = sheet
        .questions
        .iter()
        .map(|question| char::from(b'a' + question.correct_index() as u8))
        .collect();
    // Changing this invalidates answer keys for printed exams, so it requires a new version.
    assert_eq!(correct, "bbbacdad");
}
