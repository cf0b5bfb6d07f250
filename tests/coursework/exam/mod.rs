//! Exam questions: each has one right answer, and it can't be guessed.

mod guesser;
mod played;
mod solver;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;

use crate::common::binary::paxoscope;
use paxoscope::coursework::exam::{Difficulty, ExamSheet, PracticeHistory, QuestionKind};
use paxoscope::sim::rng::Rng;

use solver::{Printed, solve};

/// The papers of the ordinary tests: 160 questions.
static PAPERS: LazyLock<Vec<ExamSheet>> = LazyLock::new(|| {
    (0..20)
        .map(|word| ExamSheet::new(&word.to_string(), Difficulty::Any))
        .collect()
});

/// The questions of a paper, read from its text.
fn read(paper: &str) -> Vec<Printed> {
    let questions = paper.split("```text\n").skip(1).map(|question| {
        let (lines, rest) = question.split_once("\n```\n").unwrap();
        let mut paragraphs = rest.split("\n\n");
        let text = paragraphs.next().unwrap().to_owned();
        let choices = paragraphs
            .next()
            .unwrap()
            .lines()
            .map(|line| line.split_once(") ").unwrap().1.to_owned());
        Printed {
            lines: lines.lines().map(str::to_owned).collect(),
            text,
            choices: choices.collect(),
        }
    });
    questions.collect()
}

/// The right answers, read from the key's text.
fn read_key(key: &str) -> Vec<String> {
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

/// Checks that each question of a paper has one right answer, and that it's the key's.
fn check(paper: &ExamSheet) {
    let (questions, key) = (read(&paper.to_markdown()), read_key(&paper.answer_key()));
    assert_eq!((questions.len(), key.len()), (8, 8));
    for (question, right) in questions.iter().zip(key) {
        assert_eq!(
            question
                .choices
                .iter()
                .filter(|choice| **choice == right)
                .count(),
            1,
            "{question:#?}"
        );
        assert_eq!(solve(question), [right].into(), "{question:#?}");
    }
}

#[test]
fn each_question_has_one_right_answer() {
    for paper in PAPERS.iter() {
        check(paper);
    }
}

#[test]
#[ignore = "takes minutes"]
fn each_of_5000_questions_has_one_right_answer() {
    for word in 100..725 {
        let level = [Difficulty::Any, Difficulty::Easy, Difficulty::Hard][word % 3];
        check(&ExamSheet::new(&word.to_string(), level));
    }
}

#[test]
fn the_program_prints_a_paper_and_its_key() {
    let print = |arguments: &[&str]| paxoscope(Path::new("."), arguments).out;
    let paper = ExamSheet::new("8", Difficulty::Hard);
    assert_eq!(print(&["exam", "8", "--hard"]), paper.to_markdown());
    assert_eq!(
        print(&["exam", "8", "--hard", "--answer-key"]),
        paper.answer_key()
    );
}

#[test]
fn a_wrong_answer_is_noticed() {
    let paper = ExamSheet::new("8", Difficulty::Any);
    for (printed, question) in read(&paper.to_markdown()).iter().zip(&paper.questions) {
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

/// How many of 100 questions the best guesser gets right, who has seen the first half of these papers with their keys.
fn guessed_percent(papers: &[ExamSheet]) -> usize {
    let mut guessed = 0;
    for kind in 0..QuestionKind::ALL.len() {
        let solved = |paper: &ExamSheet| {
            let printed = read(&paper.to_markdown()).swap_remove(kind);
            (printed, paper.questions[kind].correct_index())
        };
        let questions: Vec<_> = papers.iter().map(solved).collect();
        let (known, new) = questions.split_at(papers.len() / 2);
        let right = guesser::guessed(known, new);
        println!("{}: {right} of {}", QuestionKind::ALL[kind], new.len());
        guessed += right;
    }
    200 * guessed / (papers.len() * QuestionKind::ALL.len())
}

#[test]
#[ignore = "takes minutes"]
fn who_guesses_1000_papers_gets_at_most_3_of_8() {
    let papers: Vec<_> = (0..1000)
        .map(|word| ExamSheet::new(&word.to_string(), Difficulty::Any))
        .collect();
    assert!(guessed_percent(&papers) <= 37);
}

#[test]
fn each_choice_is_right_sometimes() {
    let mut offered = BTreeMap::<_, [usize; 2]>::new();
    for paper in PAPERS.iter() {
        for question in &paper.questions {
            for choice in &question.choices {
                let [right, all] = offered.entry((question.kind, &choice.text)).or_default();
                *right += usize::from(choice.is_correct);
                *all += 1;
            }
        }
    }
    for ((kind, text), [right, all]) in offered {
        assert!(
            right > 0 || all < 20,
            "{kind}: {text} was offered {all} times, and never right"
        );
    }
}

/// `A0's or A1's` needs two reasons, and so does `A or B`.
#[test]
fn a_reason_explains_the_whole_answer() {
    for question in PAPERS.iter().flat_map(|paper| &paper.questions) {
        let right = &question.choices[question.correct_index()].text;
        if !matches!(question.kind, QuestionKind::Disk | QuestionKind::Follows)
            || right == "nobody's"
        {
            continue;
        }
        for part in right.split(" or ") {
            assert!(
                question.explanation.contains(part),
                "{right}: {}",
                question.explanation
            );
        }
    }
}

/// How many questions somebody answers until they are ready, who knows so many of 100 answers, and guesses the others.
fn questions_until_ready(seed: u64, known: usize, most: usize) -> Option<usize> {
    let (mut practice, mut rng) = (PracticeHistory::new(seed), Rng::new(seed));
    while !practice.has_passed_mock_exam() && practice.answer_count() < most {
        let question = practice.next_question();
        let choice = if rng.below(100) < known {
            question.correct_index()
        } else {
            rng.below(question.choices.len())
        };
        practice.record_answer(&question, choice);
    }
    practice
        .has_passed_mock_exam()
        .then_some(practice.answer_count())
}

#[test]
fn who_knows_paxos_is_ready_after_one_evening_and_who_guesses_is_not() {
    assert!(questions_until_ready(1, 100, 40).is_some());
    assert_eq!(questions_until_ready(1, 0, 40), None);
}

#[test]
fn a_broken_rule_comes_back_until_it_was_kept_three_times() {
    let mut practice = PracticeHistory::new(3);
    let question = practice.next_question();
    let wrong = question
        .choices
        .iter()
        .position(|choice| !choice.misconceptions.is_empty())
        .unwrap();
    let mistake = question.choices[wrong].misconceptions[0];
    practice.record_answer(&question, wrong);
    assert_eq!(practice.mastery(mistake), (3, 1));
    let mut kept = 0;
    while !practice.is_mastered(mistake) {
        let next = practice.next_question();
        kept += u32::from(
            next.choices
                .iter()
                .any(|choice| choice.misconceptions.contains(&mistake)),
        );
        let before = practice.percent_mastered();
        practice.record_answer(&next, next.correct_index());
        assert!(
            practice.percent_mastered() > before,
            "a right answer must be seen"
        );
    }
    assert_eq!(kept, 3);
}

#[test]
fn what_is_saved_is_short_and_asks_the_same_question_again() {
    let mut practice = PracticeHistory::new(5);
    practice.record_answer(&practice.next_question(), 0);
    let saved = ron::to_string(&practice).unwrap();
    assert!(saved.len() < 300, "{saved}");
    let again: PracticeHistory = ron::from_str(&saved).unwrap();
    assert_eq!(again.next_question(), practice.next_question());
}

#[test]
fn a_word_gives_the_same_paper_on_each_machine() {
    let paper = ExamSheet::new("8", Difficulty::Any);
    let right: String = paper
        .questions
        .iter()
        .map(|question| char::from(b'a' + question.correct_index() as u8))
        .collect();
    // A change here is a change for whoever has printed papers: it needs another version.
    assert_eq!(right, "bbbacdad");
}
