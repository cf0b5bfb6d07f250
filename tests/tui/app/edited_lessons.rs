//! A student's work follows its question or task when the author edits the lesson. These are
//! examples, and `random_edits.rs` checks the properties that hold for any edit.

use std::sync::Arc;

use itertools::Itertools;
use paxoscope::lesson::LessonProgress;
use paxoscope::lesson::format::{Lesson, source_for_students};
use paxoscope::tui::app::{ContentLibrary, SaveData, Session};

use crate::common::screen::Tui;

const WEEK_5: &str = r#"Lesson(format: 1, id: "week5", title: "Week 5", setup: ["elect L0"], pages: [
    Page(title: "How many promisses?", kind: Question(ask: "How many of three must promise?",
        right: (text: "Two", why: "."), wrong: [(text: "Three", why: ".")], position: 1)),
    Page(title: "Ellect L0", say: "Make L0 active.",
        kind: Task(goal: Active("L0"), hints: ["Ask two."], solution: ["phase1 L0 A0 A2"])),
])"#;

/// Pairs of a text in [`WEEK_5`] and its replacement.
pub(super) type Edits<'a> = &'a [(&'a str, &'a str)];

const FIX_TITLES: Edits<'_> = &[("promisses", "promises"), ("Ellect", "Elect")];
const OTHER_QUESTION: Edits<'_> = &[("of three", "of seven"), ("Two", "Four"), ("Three", "Seven")];
const OTHER_GOAL: Edits<'_> =
    &[(r#"Active("L0")"#, r#"All([Active("L0"), BallotNum("A2", "0.0")])"#)];
const OTHER_TASK: Edits<'_> =
    &[(r#"Active("L0")"#, r#"BallotNum("A2", "0.0")"#), ("phase1 L0 A0 A2", "deliver L0>A2")];
const OTHER_TEXT: Edits<'_> = &[("Make L0 active.", "Get a promise.")];

const RIGHT: &str = "right on the first try";
const WRONG: &str = "wrong on the first try";
const SOLVED: &str = "solved without help";
const SKIPPED: &str = "skipped";

pub(super) fn edited(source: &str, edits: Edits<'_>) -> Arc<Lesson> {
    let text = edits.iter().fold(source.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "no {old} in {text}");
        text.replace(old, new)
    });
    Arc::new(Lesson::parse("week5.ron", &text).unwrap())
}

fn week_5(edits: Edits<'_>) -> Arc<Lesson> {
    edited(WEEK_5, edits)
}

pub(super) fn open(lesson: &Arc<Lesson>, progress: &LessonProgress) -> Tui {
    let library = ContentLibrary::default();
    Tui::of(Session::lesson_with_progress(lesson, &library, Some(progress)).unwrap())
}

fn finished_week_5() -> LessonProgress {
    Tui::lesson(&week_5(&[])).press("1 space 1 1 2 2 end").shows("5: done").saved_progress()
}

fn outcomes(progress: &LessonProgress, lesson: &Lesson) -> Vec<String> {
    let outcome =
        |line: &String| line.split_once(", ").unwrap().1.split(':').next().unwrap().to_owned();
    progress.result_details(lesson).iter().map(outcome).collect()
}

#[test]
fn edit_keeps_an_outcome_unless_it_replaces_the_exercise_and_undoing_it_restores_everything() {
    let finished = finished_week_5();
    let other_start: Edits<'_> = &[("elect L0", "elect L0 3")];
    for (edits, expected) in [
        (FIX_TITLES.to_vec(), [RIGHT, SOLVED]),
        ([FIX_TITLES, OTHER_TEXT].concat(), [RIGHT, SOLVED]),
        (other_start.to_vec(), [RIGHT, SOLVED]),
        (OTHER_GOAL.to_vec(), [RIGHT, SOLVED]),
        (vec![("A0 A2", "A1 A2")], [RIGHT, SOLVED]),
        (OTHER_TASK.to_vec(), [RIGHT, SKIPPED]),
        ([FIX_TITLES, other_start].concat(), [RIGHT, SOLVED]),
        (OTHER_QUESTION.to_vec(), [SKIPPED, SOLVED]),
        ([OTHER_GOAL, &[("Ellect L0", "A promise")]].concat(), [RIGHT, SKIPPED]),
        ([FIX_TITLES, OTHER_QUESTION, OTHER_TASK].concat(), [SKIPPED, SKIPPED]),
    ] {
        let lesson = week_5(&edits);
        // The home screen reports on a lesson without opening it.
        assert_eq!(outcomes(&finished, &lesson), expected, "{edits:?}");
        assert_eq!(finished.is_done(&lesson), !expected.contains(&SKIPPED));

        let saved = open(&lesson, &finished).saved_progress();
        assert_eq!(outcomes(&saved, &lesson), expected, "{edits:?}");
        let restored = open(&week_5(&[]), &saved).press("end").saved_progress();
        assert_eq!(restored, finished, "{edits:?}");
    }
}

#[test]
fn notice_says_that_steps_no_longer_work_only_if_that_is_true() {
    let hide_task: Edits<'_> = &[(r#""Ellect L0","#, r#""Ellect L0", hidden: true,"#)];
    for (edits, has_notice) in [(FIX_TITLES, false), (hide_task, false), (OTHER_GOAL, true)] {
        let text = open(&week_5(edits), &finished_week_5()).text();
        assert_eq!(text.contains("no longer work"), has_notice, "{text}");
    }
}

#[test]
fn hint_after_an_edit_does_not_change_the_outcome_of_a_solved_task() {
    let mut tui = open(&week_5(OTHER_GOAL), &finished_week_5());
    tui.press("end 2 H").shows("Ask two.").press("end").shows(SOLVED);
}

#[test]
fn question_and_its_replacement_each_keep_their_own_answer() {
    let (old, new) = (week_5(&[]), week_5(OTHER_QUESTION));
    let saved = open(&new, &finished_week_5()).press("home 2").saved_progress();
    let saved = open(&old, &saved).saved_progress();
    assert_eq!(outcomes(&saved, &old), [RIGHT, SOLVED]);
    assert_eq!(outcomes(&saved, &new), [WRONG, SOLVED]);
}

#[test]
fn edit_can_be_undone_in_several_steps() {
    let other_ask: Edits<'_> = &[("of three", "of the three")];
    let mut saved = finished_week_5();
    for edits in [&[FIX_TITLES, other_ask].concat(), other_ask, &[]] {
        saved = open(&week_5(edits), &saved).saved_progress();
    }
    assert_eq!(outcomes(&saved, &week_5(&[])), [RIGHT, SOLVED]);
}

/// Returns a lesson of yes-or-no questions, each given as its title, other fields and `ask`.
pub(super) fn quiz(questions: &[(&str, &str, &str)]) -> Arc<Lesson> {
    let page = |(title, fields, ask): &(&str, &str, &str)| {
        format!(
            r#"Page(title: "{title}", {fields} kind: Question(ask: "{ask}", position: 1,
                right: (text: "Yes", why: "."), wrong: [(text: "No", why: ".")]))"#
        )
    };
    let pages = questions.iter().map(page).join(", ");
    let text = format!(r#"Lesson(format: 1, id: "quiz", title: "Quiz", pages: [{pages}])"#);
    Arc::new(Lesson::parse("quiz.ron", &text).unwrap())
}

#[test]
fn answer_never_goes_to_a_question_that_only_looks_like_its_own() {
    let answered =
        Tui::lesson(&quiz(&[("Q1", "start: NewRun(),", "Safe?")])).press("1").saved_progress();
    let reworded = r#"start: NewRun(), say: "Look.","#;
    assert_eq!(outcomes(&answered, &quiz(&[("Q2", reworded, "Safe?")])), [SKIPPED]);
    // With a new `say`, either page could be an edit of the old question.
    for (fields, expected) in [("start: NewRun(),", RIGHT), (reworded, SKIPPED)] {
        let renumbered = quiz(&[("Q1", "start: NewRun(),", "Live?"), ("Q2", fields, "Safe?")]);
        assert_eq!(outcomes(&answered, &renumbered), [SKIPPED, expected]);
    }
    for other_state in [
        "start: NewRun(cluster: (acceptors: 5)),",
        "start: NewRun(options: (bugs: [amnesia])),",
        r#"start: NewRun(), setup: ["crash A0"],"#,
    ] {
        assert_eq!(outcomes(&answered, &quiz(&[("Q2", other_state, "Safe?")])), [SKIPPED]);
    }
}

#[test]
fn answer_never_goes_to_another_statement_of_a_true_or_false_quiz() {
    let [typo, safe, live, fair] =
        ["saef", "safe", "live", "fair"].map(|word| format!(r#"say: "It is {word}.","#));
    let second = ("Q2", live.as_str(), "True?");
    let answered =
        Tui::lesson(&quiz(&[("Q1", &typo, "True?"), second])).press("1").saved_progress();
    for (edited, right_page) in [
        (vec![("Q1", safe.as_str(), "True?"), ("Q2", &fair, "True?")], Some(0)),
        (vec![("Q1", &typo, "Is that true?"), second], Some(0)),
        (vec![("Q1", &fair, "True?"), ("Q2", &typo, "True?"), ("Q3", &live, "True?")], Some(1)),
        (vec![("Fairness", &fair, "True?"), second], None),
        (vec![("Q1", &typo, "Is that true?"), second, ("Q3", &fair, "True?")], Some(0)),
        (vec![("Q1", "", "Fair?"), ("Q2", &safe, "True?"), ("Q3", &live, "True?")], Some(1)),
    ] {
        let outcome = |index| if Some(index) == right_page { RIGHT } else { SKIPPED };
        let expected = (0..edited.len()).map(outcome).collect_vec();
        assert_eq!(outcomes(&answered, &quiz(&edited)), expected, "{edited:?}");
    }
}

#[test]
fn progress_without_a_record_of_its_exercises_gains_one_when_it_is_opened() {
    let mut older = finished_week_5();
    older.exercises.clear();
    let saved = open(&week_5(&[]), &older).saved_progress();
    assert_eq!(outcomes(&saved, &week_5(FIX_TITLES)), [RIGHT, SOLVED]);
}

#[test]
fn older_work_returns_when_its_title_does() {
    let mut older = finished_week_5();
    older.exercises.clear();
    let saved = open(&week_5(FIX_TITLES), &older).saved_progress();
    assert_eq!(outcomes(&saved, &week_5(&[])), [RIGHT, SOLVED]);
}

#[test]
fn older_answer_survives_a_link_in_which_its_question_is_hidden() {
    let mut older = finished_week_5();
    older.exercises.clear();
    let hidden = week_5(&[(r#"promisses?","#, r#"promisses?", hidden: true,"#)]);
    let linked = Lesson::parse("link", &source_for_students(&hidden).unwrap()).unwrap();
    let saved = open(&linked.into(), &older).saved_progress();
    assert_eq!(outcomes(&saved, &week_5(&[])), [RIGHT, SOLVED]);
}

#[test]
fn window_takes_over_the_work_that_another_has_done_in_an_edited_lesson() {
    let mut tui = Tui::lesson(&week_5(FIX_TITLES));
    tui.app.receive_other_windows_data(&SaveData::LessonProgress(finished_week_5()));
    tui.press("end").shows("Week 5: done");

    // Steps that don't work in the other window's version don't look like erased work.
    let mut tui = Tui::lesson(&week_5(&[]));
    let solved = tui.press("> 1 1 2 2").saved_progress();
    let outdated = open(&week_5(OTHER_GOAL), &solved).saved_progress();
    tui.app.receive_other_windows_data(&SaveData::LessonProgress(outdated));
    tui.press("end").shows(SOLVED);
}

const QUORUM: &str = r#"Lesson(format: 1, id: "w", title: "W", cluster: (acceptors: 3), pages: [
    Page(title: "Election", kind: Demo(actions: ["elect L0"])),
    Page(title: "Quorom size", kind: Question(ask: "How many make a quorom?", position: 1,
        right: (text: "Two acceptrs", why: "."),
        wrong: [(text: "Three acceptors", why: "."), (text: "Nobody", why: ".")])),
])"#;

const SWAP_KEY: Edits<'_> =
    &[("Two acceptrs", "@"), ("Three acceptors", "Two acceptrs"), ("@", "Three acceptors")];
const FIX_CHOICE: Edits<'_> = &[("acceptrs", "acceptors")];
const RETITLE: Edits<'_> = &[("Quorom size", "Five acceptors")];
const REWORD: Edits<'_> = &[("make a", "acceptors form a")];
const FIVE_ACCEPTORS: Edits<'_> = &[("acceptors: 3", "acceptors: 5")];
const EARLIER_ACTION: Edits<'_> = &[("elect L0", "elect L0; crash A0")];

/// Returns the progress of a student who has picked `choice` in [`QUORUM`].
fn answered_quorum(choice: usize) -> LessonProgress {
    Tui::lesson(&edited(QUORUM, &[])).press(&format!("> {choice}")).saved_progress()
}

/// Returns `progress` without the fields that the release 4d115ab0 didn't save.
pub(super) fn without_keys(progress: &LessonProgress) -> LessonProgress {
    let text = progress.to_ron();
    let is_new = |line: &&str| ["key:", "start:"].iter().any(|name| line.trim().starts_with(name));
    LessonProgress::parse("older", &text.lines().filter(|line| !is_new(line)).join("\n")).unwrap()
}

#[test]
fn answer_follows_one_change_and_is_set_aside_after_two() {
    let typos: Edits<'_> = &[("uorom", "uorum"), ("a quorum?", "a\n   quorum")];
    let shorter_key: Edits<'_> = &[("Two acceptrs", "2")];
    let shorter_pick: Edits<'_> = &[("Three acceptors", "3")];
    let other_ask: Edits<'_> =
        &[("How many make a quorom?", "Who has crashed in this long picture?")];
    for (edits, expected) in [
        (vec![typos], [RIGHT, WRONG]),
        (vec![RETITLE, EARLIER_ACTION, FIVE_ACCEPTORS], [RIGHT, WRONG]),
        (vec![REWORD, &[("Quorom", "Quorum")]], [RIGHT, WRONG]),
        (vec![shorter_key], [RIGHT, WRONG]),
        (vec![shorter_pick], [RIGHT, WRONG]),
        (vec![shorter_key, shorter_pick, &[("Nobody", "0")]], [RIGHT, WRONG]),
        (vec![SWAP_KEY], [WRONG, RIGHT]),
        (vec![SWAP_KEY, FIX_CHOICE, typos], [WRONG, RIGHT]),
        // The choices have changed too, so the answers count for the earlier version.
        (vec![SWAP_KEY, shorter_key], [RIGHT, WRONG]),
        (vec![SWAP_KEY, shorter_pick], [RIGHT, WRONG]),
        (vec![SWAP_KEY, &[("acceptrs", "or more"), ("acceptors\"", "or so\"")]], [RIGHT, WRONG]),
        (vec![SWAP_KEY, RETITLE, FIVE_ACCEPTORS], [SKIPPED; 2]),
        (vec![SWAP_KEY, RETITLE, EARLIER_ACTION], [SKIPPED; 2]),
        (vec![SWAP_KEY, REWORD], [SKIPPED; 2]),
        (vec![REWORD, shorter_key], [SKIPPED; 2]),
        (vec![RETITLE, REWORD], [SKIPPED; 2]),
        (vec![other_ask, &[("Nobody", "Every single one that is drawn")]], [SKIPPED; 2]),
    ] {
        let lesson = edited(QUORUM, &edits.concat());
        for (choice, expected) in (1..).zip(expected) {
            let progress = answered_quorum(choice);
            for progress in [without_keys(&progress), progress] {
                assert_eq!(outcomes(&progress, &lesson), [expected], "{edits:?}, {progress:?}");
            }
        }
    }
}

#[test]
fn new_key_after_an_edit_of_an_earlier_page_is_a_new_question() {
    for earlier_edit in [EARLIER_ACTION, FIVE_ACCEPTORS] {
        let lesson = edited(QUORUM, &[SWAP_KEY, earlier_edit].concat());
        assert_eq!(outcomes(&answered_quorum(2), &lesson), [SKIPPED]);
    }
    let same_actions: Edits<'_> = &[("elect L0", " elect  L0;")];
    let lesson = edited(QUORUM, &[SWAP_KEY, same_actions].concat());
    assert_eq!(outcomes(&answered_quorum(2), &lesson), [RIGHT]);
}

#[test]
fn corrected_grade_survives_a_later_edit_of_the_picked_choice() {
    for later_edit in [FIX_CHOICE, &[("Two acceptrs", "2")]] {
        let saved = open(&edited(QUORUM, SWAP_KEY), &answered_quorum(1)).saved_progress();
        assert_eq!(outcomes(&saved, &edited(QUORUM, &[SWAP_KEY, later_edit].concat())), [WRONG]);
    }
}

#[test]
fn older_answer_whose_typo_the_older_release_has_seen_corrected_gets_no_false_grade() {
    // That release updated the choices, but neither the spelling nor the grade of the pick.
    let mut older = without_keys(&answered_quorum(1));
    older.exercises =
        without_keys(&open(&edited(QUORUM, FIX_CHOICE), &older).saved_progress()).exercises;
    assert_eq!(outcomes(&older, &edited(QUORUM, FIX_CHOICE)), [RIGHT]);
    assert_eq!(outcomes(&older, &edited(QUORUM, &[SWAP_KEY, FIX_CHOICE].concat())), [WRONG]);
}

#[test]
fn key_that_moves_while_the_choices_are_reworded_gives_no_false_grade() {
    let lesson = |choices: [&str; 3]| {
        let old = ["Two acceptrs", "Three acceptors", "Nobody"];
        edited(QUORUM, &old.into_iter().zip(choices).collect_vec())
    };
    for versions in [
        &[["L0", "L1", "Both L0 and L1"], ["Only L1", "Only L0", "Both L0 and L1"]][..],
        &[
            ["Two", "Three", "None"],
            ["Two", "Three of them", "None"],
            ["Three nodes", "Two nodes", "None"],
        ],
    ] {
        for keys in ["> 1", "> 2"] {
            let mut saved = Tui::lesson(&lesson(versions[0])).press(keys).saved_progress();
            let report = saved.result_report(&lesson(versions[0]));
            for &version in versions {
                saved = open(&lesson(version), &saved).saved_progress();
            }
            let last = lesson(versions[versions.len() - 1]);
            assert_eq!(saved.result_report(&last), report, "{versions:?} {keys}");
        }
    }
}

#[test]
fn replaced_chinese_question_is_new_although_it_has_many_of_the_same_characters() {
    let lesson = |ask| quiz(&[("Q1", "", ask)]);
    let first = lesson("领导者在收到多数接受者的承诺之后可以发送提案吗？");
    let answered = Tui::lesson(&first).press("1").saved_progress();
    assert_eq!(outcomes(&answered, &lesson("接受者在崩溃之后可以忘记它的承诺吗？")), [SKIPPED]);
}

#[test]
fn one_character_of_a_chinese_question_is_a_small_change() {
    let lesson = |ask| quiz(&[("Q1", "", ask)]);
    let answered = Tui::lesson(&lesson("领导者需要接受者的承若吗？")).press("1").saved_progress();
    assert_eq!(outcomes(&answered, &lesson("领导者需要接受者的承诺吗？")), [RIGHT]);
}

#[test]
fn choices_that_are_almost_equal_keep_their_own_grades() {
    for twin in ["Two acceptrs!", "Two acceptors"] {
        let source = QUORUM.replace("Three acceptors", twin);
        let saved = Tui::lesson(&edited(&source, &[])).press("> 2").saved_progress();
        for edits in [&[], RETITLE, &[(twin, "Four")]] {
            let reopened = open(&edited(&source, edits), &saved).saved_progress();
            assert_eq!(outcomes(&reopened, &edited(&source, edits)), [WRONG], "{twin} {edits:?}");
        }
    }
}

#[test]
fn short_word_or_number_is_never_a_typo() {
    for (old, new) in [
        ("A slow p1a", "A slow p2a"),
        ("Step 2", "Step 3"),
        ("Is it one?", "Is it none?"),
        ("三个接受者", "五个接受者"),
    ] {
        let answered = Tui::lesson(&quiz(&[(old, "", old)])).press("1").saved_progress();
        assert_eq!(outcomes(&answered, &quiz(&[(new, "", new)])), [SKIPPED], "{new}");
    }
}

#[test]
fn hidden_question_keeps_its_answer_to_itself_in_a_file_and_in_a_link() {
    let version = |hidden: &str| {
        let page = |title, say, right, wrong| {
            format!(
                r#"Page(title: "{title}", say: "{say}", hidden: {}, kind: Question(ask: "True or false?",
                    position: 1, right: (text: "{right}", why: "."), wrong: [(text: "{wrong}", why: ".")]))"#,
                title == hidden
            )
        };
        let first = page("Majorities", "Any two majorities overlap.", "True", "False");
        let second = page("One vote", "One vote chooses a command.", "False", "True");
        edited(
            &format!(r#"Lesson(format: 1, id: "w", title: "W", pages: [{first}, {second}])"#),
            &[],
        )
    };
    let files = ["One vote", "Majorities"].map(version);
    let links = files.each_ref().map(|file| edited(&source_for_students(file).unwrap(), &[]));
    for [before, after] in [files, links] {
        let answered = Tui::lesson(&before).press("1").saved_progress();
        for answered in [without_keys(&answered), answered] {
            let saved = open(&after, &answered).does_not_show("has changed").saved_progress();
            assert_eq!(outcomes(&saved, &after), [SKIPPED]);
            assert_eq!(outcomes(&saved, &before), [RIGHT]);
        }
    }
}

#[test]
fn answer_stays_with_its_choices_if_questions_that_ask_the_same_are_renumbered() {
    let lesson = |claims: &[&str]| {
        let page = |(number, claim): (usize, &&str)| {
            format!(
                r#"Page(title: "Q{number}", kind: Question(ask: "Which is true?", position: 1,
                    right: (text: "{claim} holds", why: "."), wrong: [(text: "{claim} fails", why: ".")]))"#
            )
        };
        let pages = claims.iter().enumerate().map(page).join(", ");
        edited(&format!(r#"Lesson(format: 1, id: "w", title: "W", pages: [{pages}])"#), &[])
    };
    let answered = Tui::lesson(&lesson(&["Agreement", "Validity"])).press("1 > 2").saved_progress();
    let renumbered = lesson(&["Termination", "Agreement", "Validity"]);
    assert_eq!(outcomes(&answered, &renumbered), [SKIPPED, RIGHT, WRONG]);
    let replaced =
        lesson(&["Whatever every preempted leader eventually learns about another promise"]);
    assert_eq!(outcomes(&answered, &replaced), [SKIPPED]);
}

#[test]
fn student_is_told_once_if_an_exercise_needs_a_new_answer() {
    let question = &WEEK_5[WEEK_5.find("Page(").unwrap()..WEEK_5.rfind("Page(").unwrap()];
    let hide_task: Edits<'_> = &[(r#""Ellect L0","#, r#""Ellect L0", hidden: true,"#)];
    let remove_question: Edits<'_> = &[(question, "")];
    let added = question.replace("How many promisses?", "Added").replace("must promise", "vote");
    let with_added = format!("{added}{question}");
    let add_question: Edits<'_> = &[(question, &with_added)];
    for (edits, notice) in [
        (OTHER_QUESTION.to_vec(), Some(r#""How many promisses?" needs a new answer."#)),
        ([add_question, OTHER_TASK].concat(), Some(r#""Ellect L0" needs a new answer."#)),
        ([OTHER_TASK, &[("Ellect L0", "Ask")]].concat(), Some(r#""Ask" needs a new answer."#)),
        (
            [OTHER_QUESTION, OTHER_TASK].concat(),
            Some(r#""Ellect L0" and "How many promisses?" need a new answer."#),
        ),
        (FIX_TITLES.to_vec(), None),
        (hide_task.to_vec(), None),
        (remove_question.to_vec(), None),
    ] {
        let edits = &edits[..];
        let mut tui = open(&week_5(edits), &finished_week_5());
        let effects =
            tui.app.notice().and_then(|text| text.strip_prefix("The lesson has changed. "));
        assert_eq!(effects, notice, "{edits:?}");
        let saved = tui.press("end").saved_progress();
        open(&week_5(edits), &saved).does_not_show("has changed");
    }
    let unanswered = Tui::lesson(&week_5(&[])).saved_progress();
    open(&week_5(OTHER_QUESTION), &unanswered).does_not_show("has changed");
}
