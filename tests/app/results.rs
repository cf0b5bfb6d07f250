//! The result at the end of a lesson.

use paxoscope::app::Session as AppSession;
use paxoscope::lesson::{FrameKind, built_in_lessons};
use paxoscope::syntax::Lesson;

use crate::common::screen::{Session, lesson};

use super::fixtures::{QUESTION_PAGE, TASK_PAGE, sample_lesson, sample_page};
use super::lessons::digit_of_choice;

/// Presses `keys`, in which `right` and `wrong` stand for the digits of such answers.
fn play(session: &mut Session, keys: &str) {
    for key in keys.split(' ') {
        match key {
            "right" | "wrong" => session.press(&digit_of_choice(session, key == "right")),
            "solve" => session.apply("deliver L1>A2 p1a"),
            _ => session.press(key),
        };
    }
}

#[test]
fn result_says_how_each_question_and_task_went() {
    for (page, keys, outcome) in [
        (QUESTION_PAGE, "right", "right at the first try"),
        (QUESTION_PAGE, "right left wrong", "right at the first try"),
        (QUESTION_PAGE, "> < right", "right at the first try"),
        (QUESTION_PAGE, "wrong right", "wrong at the first try"),
        (QUESTION_PAGE, "wrong z right", "wrong at the first try"),
        (QUESTION_PAGE, "page-down", "skipped"),
        (
            QUESTION_PAGE,
            "page-down left right",
            "answered after seeing",
        ),
        (QUESTION_PAGE, "> left left right", "answered after seeing"),
        (TASK_PAGE, "solve", "solved alone"),
        (TASK_PAGE, "solve left H H", "solved alone"),
        (TASK_PAGE, "H > < solve", "solved with hints"),
        (TASK_PAGE, "H H", "solved with steps shown"),
        (TASK_PAGE, "page-down", "solved with steps shown"),
        (TASK_PAGE, "H", "skipped"),
    ] {
        let mut session = sample_page(page);
        play(&mut session, keys);
        session
            .press("end")
            .shows(&format!("Page {page}, {outcome}"));
        session.shows(&format!(": 1 {outcome}"));
    }
}

#[test]
fn lesson_is_done_only_once_nothing_is_skipped() {
    let status = |session: &Session| session.app.library.lesson_status(&sample_lesson());
    let mut session = sample_page(1);
    assert_eq!(status(session.repeat(">", 5)), "page 6 of 6");
    assert_eq!(status(session.press(">")), "2 skipped");
    insta::assert_snapshot!(session.text());

    play(&mut session, "2 solve end");
    assert_eq!(status(session.shows("Sample: not done")), "1 skipped");
    play(&mut session, "down space wrong end");
    assert_eq!(status(session.shows("Sample: done")), "done");
}

#[test]
fn result_survives_a_restart() {
    let mut session = sample_page(QUESTION_PAGE);
    play(&mut session, "wrong > > H end");
    let mut reopened = Session::home(vec![session.saved_progress()]);
    let lesson = AppSession::resume_lesson(&sample_lesson(), &reopened.app.library);
    _ = reopened.app.open(lesson.unwrap());
    assert_eq!(reopened.text(), session.text());
    play(&mut reopened, "1 right end 2 solve end");
    reopened
        .shows("1 wrong at the")
        .shows("1 solved with hints");
}

#[test]
fn every_result_fits_the_standard_screen_and_leads_back_to_each_page() {
    for lesson in built_in_lessons() {
        let Some((last_page, last)) = lesson.exercises().last() else {
            continue;
        };
        let mut session = Session::lesson(lesson);
        session.press("end").shows(": not done");
        session.shows(&format!("skipped: {}", last.title));
        assert_eq!(session.press("up enter").frame().page, last_page);
    }
}

#[test]
fn deck_ends_on_its_last_slide() {
    let mut session = Session::lesson(&lesson("slides"));
    let guide = session.press("end").app.session().unwrap().guide().unwrap();
    let last = guide.frames().last().unwrap();
    assert!(!matches!(last.kind, FrameKind::Result));
}

#[test]
fn hidden_question_does_not_count_and_one_page_must_be_shown() {
    let mut lesson = (*sample_lesson()).clone();
    lesson.pages[QUESTION_PAGE - 1].hidden = true;
    let mut session = Session::lesson(&lesson.into());
    session
        .press("end")
        .shows("1 task")
        .does_not_show("question");

    let text = r#"Lesson(format: 1, id: "x", title: "X", pages: [Page(title: "A", hidden: true)])"#;
    let error = Lesson::parse("x.ron", text).unwrap_err();
    assert!(error.message.contains("every page is hidden"), "{error}");
}
