//! The *result*: the screen at the end of a lesson that says how each question and task went.
//!
//! End goes to the result, where a digit reopens an exercise and `z` starts the lesson over. `>`
//! and `<` turn the pages, `H` asks for a hint, and Page Down reveals an answer or a step of a
//! solution.

use std::collections::BTreeSet;
use std::sync::Arc;

use itertools::iproduct;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::lesson::format::{Lesson, LessonTrack, strip_markdown};
use paxoscope::lesson::{FrameKind, Help, LessonFrame, built_in_lessons};
use paxoscope::tui::app::{App, Key, KeyHint, Session};

use crate::common::screen::{Tui, lesson};

use super::lessons::digit_of_choice;
use crate::full_case_count;
use crate::tui::fixtures::{
    LAST_PAGE, QUESTION_PAGE, TASK_PAGE, lessons_to_page_through, sample_lesson, sample_page,
};

/// Presses `keys`, in which `right` and `wrong` pick a right or a wrong answer. In the sample
/// lesson's task, `move` makes a harmless move, and `solve` reaches the goal.
fn play(tui: &mut Tui, keys: &str) {
    for key in keys.split(' ') {
        match key {
            "right" | "wrong" => tui.press(&digit_of_choice(tui, key == "right")),
            "solve" => tui.apply("deliver L1>A2 p1a"),
            "move" => tui.apply("deliver L1>A0"),
            _ => tui.press(key),
        };
    }
}

#[test]
fn result_says_how_each_question_and_task_went() {
    for (page, keys, outcome) in [
        (QUESTION_PAGE, "right", "right on the first try"),
        (QUESTION_PAGE, "right left wrong", "right on the first try"),
        (QUESTION_PAGE, "> < right", "right on the first try"),
        (QUESTION_PAGE, "wrong right", "wrong on the first try"),
        (QUESTION_PAGE, "wrong z right", "wrong on the first try"),
        (QUESTION_PAGE, "page-down", "with the answer shown"),
        (QUESTION_PAGE, "page-down left right", "answered after seeing"),
        (QUESTION_PAGE, "page-down left wrong", "answered after seeing"),
        (QUESTION_PAGE, "wrong space left right", "wrong on the first try"),
        (QUESTION_PAGE, "> left right", "right on the first try"),
        (TASK_PAGE, "solve", "solved without help"),
        (TASK_PAGE, "solve left H H", "solved without help"),
        (TASK_PAGE, "H > < solve", "solved with hints"),
        (TASK_PAGE, "H H", "solved with steps shown"),
        (TASK_PAGE, "page-down", "solved with steps shown"),
        (TASK_PAGE, "H", "tried but not solved"),
        (TASK_PAGE, "move z", "tried but not solved"),
        (TASK_PAGE, "move left", "tried but not solved"),
        (TASK_PAGE, "z", "skipped"),
        (TASK_PAGE, ">", "skipped"),
    ] {
        let mut tui = sample_page(page);
        play(&mut tui, keys);
        tui.press("end").shows(&format!("Page {page}, {outcome}"));
        tui.shows(&format!(": 1 {outcome}"));
    }
}

/// Returns `true` if the answer to a question, or the end of a task, is on screen.
fn shows_outcome(frame: &LessonFrame) -> bool {
    let page = frame.page_spec();
    let has_exercise = page.question().is_some() || page.task().is_some();
    has_exercise && !frame.is_exercise() && !frame.shows_student_result()
}

/// Returns `true` if the key bar says that `key` shows an answer or a step of a solution.
fn is_labeled_as_revealing(app: &App, key: Key) -> bool {
    let hints = app.key_hints();
    let names_key = |hint: &&KeyHint| hint.keys.split('/').any(|name| name == key.to_string());
    hints.iter().find(names_key).is_some_and(|hint| hint.label.starts_with("show"))
}

/// Presses random keys in the open lesson. Returns the pages on which a key revealed an answer or a
/// solution before the student had found it.
fn pages_revealed_by_random_keys(tui: &mut Tui, rng: &mut Rng) -> BTreeSet<usize> {
    const KEYS: &str = "> > > < left left left page-up right space page-down H H z 1 2 3 end";
    let keys: Vec<Key> = KEYS.split(' ').map(|key| key.parse().unwrap()).collect();
    let (mut outcomes_seen, mut answered, mut revealed) =
        (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for _ in 0..150 {
        let (key, before, step) =
            (*rng.pick(&keys).unwrap(), tui.frame().clone(), tui.step_number());
        let is_own_move = matches!(key, Key::Char('1'..='3'));
        let leaves_lesson = is_own_move && !before.is_exercise()
            || before.shows_student_result() && [Key::SPACE, Key::Char('z')].contains(&key);
        if leaves_lesson {
            continue;
        }
        let is_labeled = is_labeled_as_revealing(&tui.app, key);
        let is_retraced =
            tui.app.key_hints().iter().any(|hint| hint.key == key && hint.label == "show again");
        let is_redo = (key == Key::Right || is_retraced)
            && tui.run_tree().steps_ahead() > 0
            && tui.is_in_task();
        // `Tui::press` would wait for the search that checks whether a task is still solvable.
        _ = tui.app.handle_key(key);
        let after = tui.frame();
        let has_stayed = after.page == before.page && !after.shows_student_result();
        let is_new_outcome = shows_outcome(after) && outcomes_seen.insert(after.page);
        let has_stepped = has_stayed && before.task().is_some() && tui.step_number() > step;
        if is_own_move && before.is_awaiting_answer() && tui.app.notice().is_none() {
            answered.insert(before.page);
        }
        let is_first_outcome_or_unsolved = is_new_outcome || !outcomes_seen.contains(&after.page);
        if (is_new_outcome || has_stepped && is_first_outcome_or_unsolved)
            && !is_own_move
            && !is_redo
        {
            assert!(has_stayed && is_labeled, "{key} on page {}:\n{}", before.page, tui.text());
            revealed.extend((!answered.contains(&after.page)).then_some(after.page));
        }
    }
    revealed
}

#[test]
fn only_a_key_that_says_so_reveals_anything_and_the_result_records_exactly_that() {
    let mut reveal_count = 0;
    for (lesson, seed) in iproduct!(lessons_to_page_through(), crate::seeds(full_case_count(1))) {
        if lesson.exercises().next().is_none() {
            continue;
        }
        let mut tui = Tui::lesson(&lesson);
        let revealed = pages_revealed_by_random_keys(&mut tui, &mut Rng::new(seed));
        reveal_count += revealed.len();
        let progress = tui.app.workspace().library().lesson_progress(&lesson).unwrap();
        for ((number, page), line) in lesson.exercises().zip(progress.result_details(&lesson)) {
            let is_admitted = if line.contains(", skipped") || line.contains(", tried") {
                progress.help.get(page.title.as_str()) == Some(&Help::Solution)
            } else {
                line.contains("after seeing")
                    || line.contains("steps shown")
                    || line.contains("answer shown")
            };
            assert_eq!(
                is_admitted,
                revealed.contains(&number),
                "{}, seed {seed}: {line}",
                lesson.id
            );
        }
    }
    crate::assert_default_seeds_cover(reveal_count > 10, reveal_count);
}

#[test]
fn going_back_leads_to_an_answer_or_a_solution_only_if_it_has_been_shown() {
    for (page, keys, has_been_shown) in [
        (QUESTION_PAGE, "> left", false),
        (QUESTION_PAGE, "wrong > left", false),
        (QUESTION_PAGE, "wrong right > left", true),
        (QUESTION_PAGE, "page-down > left", true),
        (TASK_PAGE, "H > left", false),
        (TASK_PAGE, "solve > left", true),
    ] {
        let mut tui = sample_page(page);
        play(&mut tui, keys);
        assert_eq!(
            (tui.frame().page, shows_outcome(tui.frame())),
            (page, has_been_shown),
            "{keys}"
        );
    }
}

#[test]
fn right_arrow_neither_answers_an_open_question_nor_gives_it_away() {
    let mut tui = sample_page(QUESTION_PAGE);
    assert!(tui.press("right down right right").frame().is_awaiting_answer());
    assert!(!tui.saved_progress().has_work());
}

#[test]
fn lesson_that_was_only_clicked_through_reopens_at_its_start() {
    for (keys, page) in [("page-down page-down > page-down end", 1), ("wrong end", LAST_PAGE)] {
        let mut tui = sample_page(QUESTION_PAGE);
        play(&mut tui, keys);
        let reopened = Session::resume_lesson(&sample_lesson(), tui.app.workspace().library());
        assert_eq!(reopened.unwrap().frame().unwrap().page, page, "{keys}");
    }
}

#[test]
fn lesson_is_done_only_once_nothing_is_skipped() {
    let status = |tui: &Tui| tui.app.workspace().library().lesson_status(&sample_lesson());
    let mut tui = sample_page(1);
    assert_eq!(status(tui.repeat(">", 5)), "page 6 of 6");
    assert_eq!(status(tui.press(">")), "2 unfinished");
    insta::assert_snapshot!(tui.text());

    play(&mut tui, "2 solve end");
    assert_eq!(status(tui.shows("Sample: not done")), "1 unfinished");
    play(&mut tui, "down space wrong end");
    assert_eq!(status(tui.shows("Sample: done")), "done");
}

#[test]
fn result_marks_the_unfinished_pages_on_screen_but_not_in_the_report() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.press("page-down > > page-down end").shows("not done").shows("To hand in");
    tui.shows("[1] TO DO: Page 3, with the answer shown").shows("You must answer");
    tui.shows("[2] Page 5, solved with steps shown");
    assert!(!tui.saved_progress().result_report(&sample_lesson()).contains("TO DO"));

    play(&mut tui, "1 right space");
    tui.shows("Sample: done").does_not_show("TO DO");
}

#[test]
fn reopened_lesson_points_to_the_result_unless_it_was_only_clicked_through() {
    for (keys, has_shortcut) in [
        ("right > > solve end", true),
        ("wrong end home", true),
        ("wrong end", false),
        ("right", false),
        ("page-down > > page-down end", false),
    ] {
        let mut tui = sample_page(QUESTION_PAGE);
        play(&mut tui, keys);
        let reopened = Session::resume_lesson(&sample_lesson(), tui.app.workspace().library());
        let text = Tui::of(reopened.unwrap()).text();
        assert_eq!(text.contains("Press End to see it"), has_shortcut, "{keys}\n{text}");
        assert_eq!(text.contains("[End] your result"), has_shortcut, "{keys}\n{text}");
    }
}

#[test]
fn result_screen_says_how_to_hand_in_an_unsaved_result() {
    let mut tui = sample_page(1);
    tui.app.announce_if_save_error_changed(Some("the disk is full".to_owned()));
    tui.press("end").shows("quit and copy what Paxoscope prints").does_not_show("paxoscope lesson");
    tui.app.announce_if_save_error_changed(None);
    tui.shows("paxoscope lesson");
}

#[test]
fn task_that_was_started_over_stays_tried_after_a_restart() {
    let mut tui = sample_page(TASK_PAGE);
    play(&mut tui, "move z");
    let reopened = Session::resume_lesson(&sample_lesson(), tui.app.workspace().library());
    Tui::of(reopened.unwrap()).does_not_show("has changed").press("end").shows("1 tried but");
}

#[test]
fn result_survives_a_restart() {
    let mut tui = sample_page(QUESTION_PAGE);
    play(&mut tui, "wrong > > H end");
    let mut reopened = Tui::home(vec![tui.saved_progress()]);
    let lesson = Session::resume_lesson(&sample_lesson(), reopened.app.workspace().library());
    _ = reopened.app.open(lesson.unwrap());
    assert_eq!(reopened.text(), tui.text());
    play(&mut reopened, "1 right end 2 solve end");
    reopened.shows("1 wrong on the").shows("1 solved with hints");
}

/// Returns a lesson whose only question has the answers `right` and `wrong`.
fn quiz_with_key(right: &str, wrong: &str) -> Arc<Lesson> {
    let text = format!(
        r#"Lesson(format: 1, id: "quiz", title: "Quiz", pages: [Page(title: "Q", kind: Question(
            ask: "How many?", right: (text: "{right}", why: "."), wrong: [(text: "{wrong}", why: ".")]))])"#
    );
    Arc::new(Lesson::parse("quiz.ron", &text).unwrap())
}

#[test]
fn answer_is_graded_again_only_if_the_choices_are_the_same() {
    for (answer, (right, wrong), outcome) in [
        // The author corrects the answer key.
        ("Two.", ("Two.", "Three."), "right on the first try: Q"),
        ("Three.", ("Two.", "Three."), "wrong on the first try: Q (answered: Three.)"),
        ("Two.", ("Two", "Three"), "right on the first try: Q"),
        ("Three.", ("Two", "Three"), "wrong on the first try: Q (answered: Three)"),
        // A choice is reworded or replaced.
        ("Three.", ("Three!", "Three."), "right on the first try: Q"),
        ("Three.", ("3.", "Two."), "right on the first try: Q"),
        ("Two.", ("Three.", "2."), "wrong on the first try: Q (answered: Two.)"),
    ] {
        let mut tui = Tui::lesson(&quiz_with_key("Three.", "Two."));
        // Looking at the right answer afterward must not count against the student.
        let progress = tui.click_on(answer).press("page-down").saved_progress();
        let details = progress.result_details(&quiz_with_key(right, wrong));
        assert_eq!(details, [format!("Page 1, {outcome}")]);
    }
}

/// Opens a lesson of `count` questions, which differ only in their titles.
fn long_quiz(count: usize) -> Tui {
    let page = |number| {
        format!(
            r#"Page(title: "Q{number}.", kind: Question(ask: "Is this state possible?",
                right: (text: "Yes", why: "."), wrong: [(text: "No", why: ".")]))"#
        )
    };
    Tui::pages(&(1..=count).map(page).collect::<Vec<_>>().join(", "))
}

#[test]
fn long_result_keeps_its_verdict_and_totals_and_scrolls_to_every_row() {
    for keys in ["end", "end tab"] {
        let mut tui = long_quiz(24);
        tui.press(keys).shows(" more");
        for number in 1..=24 {
            tui.shows("Test: not done").shows("24 questions: 24 skipped");
            tui.press("down").shows(&format!("skipped: Q{number}."));
        }
    }
}

#[test]
fn questions_that_ask_the_same_have_their_right_answers_in_different_places() {
    let frames = long_quiz(12).lesson_frames();
    let places = frames.iter().filter_map(|frame| match &frame.kind {
        FrameKind::Question(choices) => choices.iter().position(|choice| choice.is_correct),
        _ => None,
    });
    assert_eq!(places.collect::<BTreeSet<_>>().len(), 2);
}

#[test]
fn result_offers_no_next_lesson_if_there_is_none() {
    long_quiz(2).press("end").does_not_show("[Space]");
}

#[test]
fn question_that_is_opened_from_the_pseudocode_says_that_it_does_not_count() {
    let mut tui = Tui::lesson(&lesson("acceptors"));
    tui.enter("/", "What is the pseudocode of each role").pick("if b > ballot_num");
    assert!(tui.shows("doesn't count").frame().is_awaiting_answer());
    tui.press("j").does_not_show("Erase work");
}

#[test]
fn lecture_with_a_question_can_be_started_over() {
    let mut lecture = Lesson::clone(&quiz_with_key("Three.", "Two."));
    lecture.track = Some(LessonTrack::Lecture);
    let mut tui = Tui::lesson(&Arc::new(lecture));
    tui.click_on("Two.").press("z").shows("already answered");
    tui.press("j").pick("Erase work").press("y").does_not_show("already answered");
}

#[test]
fn state_panel_does_not_name_a_violated_invariant_while_a_question_is_open() {
    let mut tui = Tui::lesson(&lesson("common-bugs"));
    tui.enter("j", "7").resize(100, 100).press("i L 0 m").does_not_show("violated");
    tui.press("page-down").shows("violated");
}

#[test]
fn lesson_file_that_takes_the_place_of_another_title_says_so() {
    let file = |title: &str| quiz_with_key("Three.", "Two.").source().replace("Quiz", title);
    let mut tui = Tui::home(Vec::new());
    for _ in 0..2 {
        tui.app.open_file_contents("a.ron", &file("Week 1")).unwrap();
        assert_eq!(tui.app.notice(), None);
    }
    tui.app.open_file_contents("b.ron", &file("Week 2")).unwrap();
    tui.shows("same id as \"Week 1\"");
}

#[test]
fn every_result_fits_the_standard_screen_and_leads_back_to_each_page() {
    for lesson in built_in_lessons() {
        let Some((last_page, last)) = lesson.exercises().last() else {
            continue;
        };
        let mut tui = Tui::lesson(lesson);
        tui.press("end").shows(": not done");
        tui.shows(&format!("skipped: {}", last.title));
        assert_eq!(tui.press("up enter").frame().page, last_page);
    }
}

#[test]
fn slides_have_no_result() {
    let mut tui = Tui::lesson(&lesson("slides"));
    let guide = tui.press("end").app.session().unwrap().guide().unwrap();
    let last = guide.frames().last().unwrap();
    assert!(!matches!(last.kind, FrameKind::StudentResult));
}

#[test]
fn hidden_question_does_not_count_and_one_page_must_be_shown() {
    let mut lesson = (*sample_lesson()).clone();
    lesson.pages[QUESTION_PAGE - 1].hidden = true;
    let mut tui = Tui::lesson(&lesson.into());
    tui.press("end").shows("1 task").does_not_show("question");

    let text = r#"Lesson(format: 1, id: "x", title: "X", pages: [Page(title: "A", hidden: true)])"#;
    let error = Lesson::parse("x.ron", text).unwrap_err();
    assert!(error.message.contains("every page is hidden"), "{error}");
}

#[test]
fn result_names_the_first_wrong_answer_and_fits_even_if_all_were_wrong() {
    for lesson in built_in_lessons() {
        let mut tui = Tui::lesson(lesson);
        let mut answers = Vec::new();
        for (number, page) in lesson.exercises() {
            let Some(question) = page.question() else {
                continue;
            };
            tui.press("j").pick(&format!("{number} {}", page.title));
            // Answer wrongly twice. The result must keep the first answer.
            let choices = tui.app.text_panel().unwrap().choices;
            for wrong in [question.wrong.last(), question.wrong.first()].map(Option::unwrap) {
                let index = choices.iter().position(|choice| choice.text == wrong.text.as_str());
                tui.press(&(index.unwrap() + 1).to_string());
            }
            answers.push(strip_markdown(&question.wrong.last().unwrap().text));
        }
        if answers.is_empty() {
            continue;
        }
        let screen = tui.press("end").shows(" wrong on the first try\n").text();
        let screen = screen.split_whitespace().collect::<Vec<_>>().join(" ");
        for answer in answers {
            let answer = answer.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(screen.contains(&format!("(answered: {answer})")), "{screen}");
        }
    }
}

#[test]
fn page_opened_from_the_result_leads_back_to_the_result() {
    let mut tui = sample_page(TASK_PAGE);
    play(&mut tui, "solve end 1 right");
    tui.shows("[Space] your result");
    tui.press("space").shows("Sample: done");
    tui.press("2 >").shows("Sample: done");
    // Once the student turns to another page, `>` no longer returns to the result.
    assert_eq!(tui.press("1 < > >").frame().page, QUESTION_PAGE + 1);
}

#[test]
fn pages_that_are_done_say_so_when_they_are_seen_again() {
    let mut tui = sample_page(QUESTION_PAGE);
    play(&mut tui, "wrong");
    tui.does_not_show("already");
    tui.press("z").shows("already answered");
    play(tui.press("> >").does_not_show("already"), "solve");
    tui.press("z").shows("already solved");

    let mut tui = Tui::lesson(&lesson("roles"));
    tui.enter("j", "9").press_until("page-down", 20, |tui| !tui.is_in_task());
    tui.press("<").shows("8 deliveries left").shows("already solved");
}

#[test]
fn next_student_can_start_over_after_a_confirmation() {
    let mut tui = sample_page(1);
    let (first_page, blank) = (tui.text(), tui.saved_progress());
    play(&mut tui, "> > wrong > > H solve end");
    let result = tui.text();
    for refusal in ["enter", "n", "esc"] {
        assert_eq!(tui.press("z").press(refusal).text(), result);
    }
    assert_eq!(tui.press("z y").text(), first_page);
    assert_eq!(tui.saved_progress(), blank);

    play(&mut tui, "> > right j");
    tui.pick("Erase work").press("y");
    assert_eq!(tui.saved_progress(), blank);
}

#[test]
fn starting_over_in_one_window_also_erases_the_answer_shown_in_another() {
    let (mut idle, mut busy) = (sample_page(QUESTION_PAGE), sample_page(QUESTION_PAGE));
    play(&mut idle, "right");
    play(&mut busy, "right end z y");
    let blank = busy.saved_progress();
    idle.app.receive_other_windows_data(&paxoscope::tui::app::SaveData::LessonProgress(blank));
    assert!(!idle.press("space").saved_progress().has_work());
}
