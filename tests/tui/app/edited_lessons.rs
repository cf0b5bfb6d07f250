//! A student's work follows its question or task when the author edits the lesson.

use std::sync::Arc;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::lesson::format::{
    Lesson, LessonText, MarkdownText, Page, PageKind, source_for_students,
};
use paxoscope::lesson::{ExerciseContents, FirstAnswer, Help, LessonProgress, built_in_lessons};
use paxoscope::tui::app::{ContentLibrary, SaveData, Session};

use crate::common::screen::Tui;
use crate::{assert_default_seeds_cover, full_case_count, seeds};

const WEEK_5: &str = r#"Lesson(format: 1, id: "week5", title: "Week 5", setup: ["elect L0"], pages: [
    Page(title: "How many promisses?", kind: Question(ask: "How many of three must promise?",
        right: (text: "Two", why: "."), wrong: [(text: "Three", why: ".")], position: 1)),
    Page(title: "Ellect L0", say: "Make L0 active.",
        kind: Task(goal: Active("L0"), hints: ["Ask two."], solution: ["phase1 L0 A0 A1"])),
])"#;

/// Pairs of a text in [`WEEK_5`] and its replacement.
type Edits<'a> = &'a [(&'a str, &'a str)];

const FIX_TITLES: Edits<'_> = &[("promisses", "promises"), ("Ellect", "Elect")];
const OTHER_QUESTION: Edits<'_> = &[("of three", "of seven"), ("Two", "Four"), ("Three", "Seven")];
const OTHER_GOAL: Edits<'_> =
    &[(r#"Active("L0")"#, r#"BallotNum("A2", "0.0")"#), ("phase1 L0 A0 A1", "deliver L0>A2")];
const OTHER_TEXT: Edits<'_> = &[("Make L0 active.", "Get a promise.")];

const RIGHT: &str = "right on the first try";
const SOLVED: &str = "solved without help";
const SKIPPED: &str = "skipped";

fn week_5(edits: Edits<'_>) -> Arc<Lesson> {
    let text = edits.iter().fold(WEEK_5.to_owned(), |text, (old, new)| text.replace(old, new));
    Arc::new(Lesson::parse("week5.ron", &text).unwrap())
}

fn open(lesson: &Arc<Lesson>, progress: &LessonProgress) -> Tui {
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
        ([FIX_TITLES, other_start].concat(), [RIGHT, SOLVED]),
        (OTHER_QUESTION.to_vec(), [SKIPPED, SOLVED]),
        ([OTHER_GOAL, OTHER_TEXT].concat(), [RIGHT, SKIPPED]),
        ([FIX_TITLES, OTHER_QUESTION, OTHER_GOAL].concat(), [SKIPPED, SKIPPED]),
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
    assert_eq!(outcomes(&saved, &new), ["wrong on the first try", SOLVED]);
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
fn quiz(questions: &[(&str, &str, &str)]) -> Arc<Lesson> {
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
    assert_eq!(outcomes(&answered, &quiz(&[("Q2", reworded, "Safe?")])), [RIGHT]);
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
        (vec![("Q1", &typo, "Is that true?"), second, ("Q3", &fair, "True?")], None),
        (vec![("Q1", "", "Fair?"), ("Q2", &safe, "True?"), ("Q3", &live, "True?")], None),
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
    let linked = Lesson::parse("link", &source_for_students(&hidden)).unwrap();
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

/// A page of a randomly edited lesson.
struct EditedPage {
    page: Page,
    /// The page's index before the edits, or `None` if it was inserted.
    origin: Option<usize>,
}

fn text<T: serde::de::DeserializeOwned>(text: &str) -> T {
    ron::from_str(&ron::to_string(text).unwrap()).unwrap()
}

/// Changes one part of an exercise, or all of them.
fn reword(page: &mut Page, rng: &mut Rng, replaces_all: bool) {
    let part = rng.next_below(3);
    let is_changed = |number| replaces_all || part == number;
    let unique = format!("Text {}", rng.next_u64());
    if is_changed(0) {
        page.say = text::<MarkdownText>(&unique);
    }
    match &mut page.kind {
        PageKind::Question(question) => {
            if is_changed(1) {
                question.ask = text(&unique);
            }
            let count = if replaces_all { usize::MAX } else { usize::from(is_changed(2)) };
            for choice in question.wrong.iter_mut().chain([&mut question.right]).take(count) {
                choice.text = text(&format!("{unique} {}", choice.text));
            }
        }
        PageKind::Task(task) => {
            if is_changed(1) {
                task.goal = ron::from_str(&format!("App(_, _, \"{unique}\")")).unwrap();
            }
            if is_changed(2) {
                task.solution.push(text::<LessonText>(&unique));
            }
        }
        PageKind::Text | PageKind::Demo { .. } | PageKind::Walkthrough { .. } => unreachable!(),
    }
}

fn edit_at_random(pages: &mut Vec<EditedPage>, others: &[&Page], rng: &mut Rng) {
    let (first, second) = (rng.next_below(pages.len()), rng.next_below(pages.len()));
    let new_title: LessonText = text(&format!("Title {}", rng.next_u64()));
    match rng.next_below(7) {
        0 => pages[first].page.title = new_title,
        1 => reword(&mut pages[first].page, rng, false),
        2 => pages.swap(first, second),
        3 => {
            let page = Page { title: new_title, ..(*rng.pick(others).unwrap()).clone() };
            pages.insert(first, EditedPage { page, origin: None });
        }
        4 => {
            let titles = [first, second].map(|index| pages[index].page.title.clone());
            [pages[second].page.title, pages[first].page.title] = titles;
        }
        5 if pages.len() > 1 => _ = pages.remove(first),
        _ => reword(&mut pages[first].page, rng, true),
    }
}

/// Returns progress in which the work on each page names that page's index. Some pages are skipped.
fn labeled_progress(lesson: &Lesson, rng: &mut Rng) -> LessonProgress {
    let mut progress =
        LessonProgress { exercises: ExerciseContents::all_in(lesson), ..Default::default() };
    for (index, page) in lesson.pages.iter().enumerate().filter(|_| rng.next_below(5) > 0) {
        let (title, label) = (page.title.to_string(), index.to_string());
        progress.help.insert(title.clone(), Help::Hint);
        if page.task().is_some() {
            progress.solutions.insert(title, vec![label]);
        } else {
            progress.answers.insert(title, FirstAnswer::Picked { text: label, was_right: true });
        }
    }
    progress
}

/// Returns the index that [`labeled_progress`] put in the work that is now on `page`.
fn label_on(page: &Page, progress: &LessonProgress) -> Option<usize> {
    let title = page.title.as_str();
    let label = match progress.answers.get(title) {
        Some(FirstAnswer::Picked { text, .. }) => Some(text),
        Some(FirstAnswer::AfterReveal) | None => {
            progress.solutions.get(title).map(|lines| &lines[0])
        }
    };
    assert_eq!(progress.help.contains_key(title), label.is_some());
    Some(label?.parse().unwrap())
}

/// Returns a built-in lesson with only its exercises, and the exercises of all the other lessons.
fn random_lesson(rng: &mut Rng) -> (Lesson, Vec<&'static Page>) {
    let mut lessons = built_in_lessons().iter().collect_vec();
    lessons.retain(|lesson| lesson.exercises().next().is_some());
    let mut lesson = Lesson::clone(lessons.remove(rng.next_below(lessons.len())));
    lesson.pages.retain(Page::is_exercise);
    (lesson, lessons.iter().flat_map(|other| other.exercises()).map(|(_, page)| page).collect())
}

fn is_retitled_and_reworded(old: &Page, new: &Page) -> bool {
    old.title != new.title && *old != Page { title: old.title.clone(), ..new.clone() }
}

/// Returns `true` if [`reword`] has changed every part of the exercise, at once or bit by bit.
fn is_replaced(old: &Page, new: &Page) -> bool {
    if let Some((old_task, task)) = old.task().zip(new.task()) {
        return old.say != new.say
            && old_task.goal != task.goal
            && old_task.solution != task.solution;
    }
    old.question().unwrap().right != new.question().unwrap().right
}

#[test]
fn random_edits_never_move_an_outcome_and_lose_one_only_with_its_exercise() {
    let (mut followed, mut lost) = (0, 0);
    for seed in seeds(full_case_count(600)) {
        let mut rng = Rng::new(seed);
        let (lesson, others) = random_lesson(&mut rng);
        let progress = labeled_progress(&lesson, &mut rng);
        let pages = lesson.pages.iter().cloned().enumerate();
        let mut pages =
            pages.map(|(index, page)| EditedPage { page, origin: Some(index) }).collect_vec();
        for _ in 0..=rng.next_below(4) {
            edit_at_random(&mut pages, &others, &mut rng);
        }
        // If a page is reworded and also gets the title of another, it may be impossible to tell
        // which of the two it was made from.
        if pages.iter().any(|EditedPage { page, origin }| {
            origin.is_none_or(|index| is_retitled_and_reworded(&lesson.pages[index], page))
                && lesson.pages.iter().any(|old| old.title == page.title)
        }) {
            continue;
        }
        let mut edited = lesson.clone();
        edited.pages = pages.iter().map(|edited| edited.page.clone()).collect();
        let matched = progress.matched_to(&ExerciseContents::all_in(&edited));

        for EditedPage { page, origin } in &pages {
            let label = label_on(page, &matched);
            assert!(label.is_none() || label == *origin, "seed {seed}: moved to {}", page.title);
            let Some(index) = *origin else { continue };
            let old = &lesson.pages[index];
            if label == label_on(old, &progress) {
                followed += usize::from(old.title != page.title && label.is_some());
            } else {
                let is_gone = is_retitled_and_reworded(old, page) || is_replaced(old, page);
                assert!(is_gone, "seed {seed}: lost the outcome of {}", old.title);
                lost += 1;
            }
        }
        assert_eq!(matched.matched_to(&matched.exercises), matched, "seed {seed}");
        let undone = matched.matched_to(&progress.exercises);
        assert_eq!(undone, progress, "seed {seed}: undoing the edits didn't restore the work");
    }
    assert_default_seeds_cover(followed > 100 && lost > 100, (followed, lost));
}
