//! After an edit, a line of a result names the version that the student did, and the student is
//! told if the right answer has changed. `edited_lessons.rs` checks the pairing of the exercises.

use std::sync::Arc;

use itertools::Itertools;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{ExerciseContents, LessonProgress};
use paxoscope::tui::app::{ContentLibrary, SaveData};

use super::edited_lessons::{Edits, edited, open, quiz, without_keys};
use crate::common::screen::Tui;

const LESSON: &str = r#"Lesson(format: 1, id: "w", title: "W", setup: ["elect L0"], pages: [
    Page(title: "Quorums", say: "The leeder has sent its p1a to three acceptors.",
        kind: Question(ask: "How many must promise before the leader is active?", position: 1,
            right: (text: "A majority", why: "."),
            wrong: [(text: "All of them", why: "."), (text: "Just one", why: ".")])),
    Page(title: "Election", say: "Make the leeder active.",
        kind: Task(goal: Active("L0"), solution: ["phase1 L0 A0 A2"])),
])"#;

const FIX_TYPOS: Edits<'_> = &[("leeder", "leader")];
const MOVE_KEY: Edits<'_> =
    &[("A majority", "@"), ("All of them", "A majority"), ("@", "All of them")];
const OVERWRITE_KEY: Edits<'_> = &[("A majority", "Exactly four")];
const REWORD: Edits<'_> = &[("must promise", "have to promise")];
const NOTICE: &str = r#"Look again at the right answer to "Quorums"."#;

/// The keys of a student who picks each choice, and then solves the task.
const STUDENTS: [&str; 3] = ["1 > 1 1 2 2", "2 > 1 1 2 2", "3 > 1 1 2 2"];

fn lesson(edits: &[Edits<'_>]) -> Arc<Lesson> {
    edited(LESSON, &edits.concat())
}

fn work(lesson: &Arc<Lesson>, keys: &str) -> LessonProgress {
    Tui::lesson(lesson).press(keys).saved_progress()
}

/// Returns the exercises' lines in the result.
fn lines(progress: &LessonProgress, lesson: &Lesson) -> Vec<String> {
    let report = progress.result_report(lesson);
    report.lines().filter(|line| line.ends_with(']')).map(str::to_owned).collect()
}

fn versions(progress: &LessonProgress, lesson: &Lesson) -> Vec<String> {
    let version = |line: &String| line.rsplit_once(' ').unwrap().1.to_owned();
    lines(progress, lesson).iter().map(version).collect()
}

/// Opens `lesson`, and returns the saved progress. Asserts that the notice appears once, or never.
#[track_caller]
fn opened(lesson: &Arc<Lesson>, progress: &LessonProgress, has_notice: bool) -> LessonProgress {
    let tui = open(lesson, progress);
    let notice = tui.app.notice().unwrap_or_default();
    assert_eq!(notice.contains(NOTICE), has_notice, "{notice}\n{}", lesson.source());
    let saved = tui.saved_progress();
    open(lesson, &saved).does_not_show("has changed");
    saved
}

#[test]
fn moved_key_regrades_the_answer_in_the_new_version_and_the_student_is_told() {
    let corrected = lesson(&[MOVE_KEY, FIX_TYPOS]);
    for (keys, same_pick) in STUDENTS.into_iter().zip([1, 0, 2]) {
        let saved = opened(&corrected, &work(&lesson(&[]), keys), true);
        let expected = work(&corrected, STUDENTS[same_pick]);
        assert_eq!(lines(&saved, &corrected), lines(&expected, &corrected));
    }
}

#[test]
fn word_with_another_first_letter_is_no_typo() {
    let in_network = |kind: &str| format!("leader is active in {kind} networks?");
    let [synchronous, asynchronous, capitalized] =
        ["synchronous", "asynchronous", "Synchronous"].map(in_network);
    let answered = work(&lesson(&[&[("leader is active?", &synchronous)]]), "1");
    for (ask, outcome) in [(asynchronous, "skipped"), (capitalized, "wrong on the first try")] {
        let edited = lesson(&[&[("leader is active?", &ask)], MOVE_KEY]);
        assert!(lines(&answered, &edited)[0].contains(outcome), "{ask}");
    }
}

#[test]
fn markdown_alone_counts_as_a_typo() {
    let formats: [Edits<'_>; 3] = [
        &[("p1a", "`p1a`"), ("A majority", "A `majority`")],
        &[("A majority", "**A majority**"), ("All of them", "*All* of them")],
        &[("must promise", "**must** promise"), ("Make the leeder", "Make *the leeder*")],
    ];
    for (edits, keys) in formats.into_iter().cartesian_product(STUDENTS) {
        let formatted = lesson(&[edits]);
        let saved = opened(&formatted, &work(&lesson(&[]), keys), false);
        assert_eq!(lines(&saved, &formatted), lines(&work(&formatted, keys), &formatted));
    }
}

#[test]
fn other_edits_leave_each_line_as_it_was_until_they_are_undone() {
    let more_choices: Edits<'_> = &[("wrong: [", r#"wrong: [(text: "None", why: "."), "#)];
    let harder_goal: Edits<'_> =
        &[(r#"Active("L0")"#, r#"All([Active("L0"), BallotNum("A2", "0.0")])"#)];
    let reworded_choices: Edits<'_> =
        &[("A majority", "Two of three"), ("Just one", "A single acceptor")];
    let cases: [(&[Edits<'_>], bool); 10] = [
        (&[OVERWRITE_KEY], true),
        (&[reworded_choices], true),
        (&[MOVE_KEY, more_choices], true),
        (&[REWORD], false),
        (&[&[("three acceptors", "five acceptors")]], false),
        (&[&[(r#""Quorums","#, r#""Quorums", setup: ["wait"],"#)]], false),
        (&[more_choices], false),
        (&[&[("All of them", "Nobody")]], false),
        (&[harder_goal], false),
        (&[&[("Make the leeder active.", "Win the election.")]], false),
    ];
    let original = lesson(&[]);
    for ((edits, has_notice), keys) in cases.into_iter().cartesian_product(STUDENTS) {
        let (before, changed) = (work(&original, keys), lesson(edits));
        let saved = opened(&changed, &before, has_notice);
        for progress in [&before, &saved] {
            assert_eq!(lines(progress, &changed), lines(&before, &original), "{edits:?}");
        }
        let undone =
            LessonProgress { frame: before.frame, ..opened(&original, &saved, has_notice) };
        assert_eq!(undone, before, "{edits:?}");
    }
}

#[test]
fn key_that_moves_after_another_edit_is_announced_but_regrades_nothing() {
    let before = work(&lesson(&[]), STUDENTS[0]);
    let other_cluster: Edits<'_> = &[(r#""W","#, r#""W", cluster: (leaders: 3),"#)];
    for edits in [REWORD, other_cluster, &[other_cluster, FIX_TYPOS].concat()] {
        let saved = opened(&lesson(&[edits]), &before, false);
        let last = lesson(&[edits, MOVE_KEY]);
        assert_eq!(lines(&opened(&last, &saved, true), &last), lines(&before, &lesson(&[])));
        assert!(opened(&lesson(&[]), &saved, false).earlier_versions.is_empty());
    }
}

#[test]
fn unfinished_exercise_names_the_current_version() {
    let changed = lesson(&[OVERWRITE_KEY, &[("Make the", "Now make the")]]);
    for (keys, has_seen_answer) in [("> 1", false), ("page-down > 1", true)] {
        let saved = opened(&changed, &work(&lesson(&[]), keys), has_seen_answer);
        assert_eq!(versions(&saved, &changed), versions(&work(&changed, ""), &changed));
    }
}

#[test]
fn erased_work_leaves_no_earlier_version_behind() {
    let changed = lesson(&[REWORD]);
    let mut tui = open(&changed, &work(&lesson(&[]), STUDENTS[0]));
    let redone = tui.press("end z y").press(STUDENTS[0]).saved_progress();
    assert_eq!(redone, work(&changed, STUDENTS[0]));
}

#[test]
fn merged_answer_keeps_the_version_in_which_it_was_given() {
    let (old, new) = (lesson(&[]), lesson(&[OVERWRITE_KEY]));
    for (first, second) in [(&old, &new), (&new, &old)] {
        let (backup, later) = (work(first, STUDENTS[1]), work(second, STUDENTS[0]));
        assert_eq!(lines(&later.with_backup(&backup), &new), lines(&backup, first));
    }
}

#[test]
fn progress_without_keys_is_regraded_and_names_the_version_of_an_unchanged_lesson() {
    let (original, corrected) = (lesson(&[]), lesson(&[MOVE_KEY]));
    for (keys, same_pick) in STUDENTS.into_iter().zip([1, 0]) {
        let progress = work(&original, keys);
        let first_release = LessonProgress { exercises: [].into(), ..progress.clone() };
        for older in [without_keys(&progress), first_release] {
            assert_eq!(opened(&original, &older, false), progress);
            let expected = lines(&work(&corrected, STUDENTS[same_pick]), &corrected);
            assert_eq!(lines(&opened(&corrected, &older, true), &corrected), expected);
        }
    }
}

#[test]
fn wrong_choice_with_the_text_of_the_right_one_stays_wrong() {
    let equal: Edits<'_> = &[("All of them", "A majority")];
    let saved = opened(&lesson(&[equal, FIX_TYPOS]), &work(&lesson(&[equal]), STUDENTS[1]), false);
    assert!(lines(&saved, &lesson(&[equal, FIX_TYPOS]))[0].contains("wrong on the first try"));
}

#[test]
fn question_that_only_its_title_tells_from_another_keeps_its_version_with_a_new_title() {
    let twins = |title| quiz(&[(title, "", "True?"), ("Votes are final", "", "True?")]);
    let (before, after) = (twins("Ballots only grow"), twins("Ballots may shrink"));
    let answered = work(&before, "1");
    assert_eq!(versions(&answered, &after), versions(&answered, &before));
}

#[test]
fn students_place_follows_a_renumbered_question() {
    let numbered = |asks: &[&str]| {
        let titles = (1..=asks.len()).map(|number| format!("Question {number}")).collect_vec();
        quiz(&titles.iter().zip(asks).map(|(title, ask)| (&title[..], "", *ask)).collect_vec())
    };
    let progress = work(&numbered(&["Safe?", "Live?", "Fair?", "Fast?"]), "1 > 1 >");
    for (asks, page) in
        [(&["Live?", "Fair?", "Fast?"][..], 2), (&["New?", "Safe?", "Live?", "Fair?", "Fast?"], 4)]
    {
        let lesson = numbered(asks);
        open(&lesson, &progress).shows("Fair?");
        let mut library = ContentLibrary::default();
        library.update_from_saved_data(&SaveData::LessonProgress(progress.clone()));
        assert_eq!(library.resume_page_number(&lesson), Some(page));
        assert_eq!(library.lesson_status(&lesson), format!("page {page} of {}", asks.len()));
    }
}

#[test]
fn word_of_more_than_forty_letters_has_no_typos() {
    for (letters, is_typo) in [(40, true), (41, false)] {
        let [old, new] = ["a", "b"].map(|last| "x".repeat(letters - 1) + last);
        let answered = work(&quiz(&[("Q1", "", &old)]), "1");
        let exercises = ExerciseContents::all_in(&quiz(&[("Q2", "", &new)]));
        assert_eq!(answered.matched_to(&exercises).answers.contains_key("Q2"), is_typo);
    }
}
