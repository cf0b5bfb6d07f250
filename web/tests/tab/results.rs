//! A student's result, and the question of whose work it is.

use paxoscope::tui::app::BINDINGS;
use paxoscope_web::Event;

use super::browser::{Browser, LESSON};

#[test]
fn result_can_be_copied_after_a_reload_and_from_a_bookmark() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture");
    tab.tap("Only L1.");
    tab.press("> page-down > page-down");
    assert_eq!(tab.response.screen.result, None);
    tab.press("end");
    let report = "Test lesson: done\n\
                  1 question: 1 wrong on the first try.\n\
                  2 tasks: 2 solved with steps shown.\n\
                  fixture/1, wrong on the first try: Who is active? (answered: Only L1.) [v7348cb]\n\
                  fixture/2, solved with steps shown: First task [v800704]\n\
                  fixture/3, solved with steps shown: Second task [v568459]\n";
    let code = browser.claims.borrow()[0].clone();
    let result = format!("{report}Result {code}, made 1970-01-01T00:00:00Z.\n");
    for tab in [tab.reload(), browser.open("#fixture"), tab] {
        assert_eq!(tab.response.screen.result.as_ref(), Some(&result));
    }
}

#[test]
fn corrected_key_is_announced_before_and_after_the_student_has_claimed_their_work() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").tap("Only L1.");
    browser.claims.borrow_mut().clear();
    let mut tab = browser.open("");
    let text =
        LESSON.replace("Only L1.", "@").replace("Neither.", "Only L1.").replace('@', "Neither.");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text });
    assert!(tab.text().contains("Is this your work? 1 of 3"), "{}", tab.text());
    assert!(tab.text().contains("Look again at the right answer"), "{}", tab.text());
    tab.press("enter");
    assert!(tab.text().contains("Look again at the right answer"), "{}", tab.text());
}

#[test]
fn no_key_gets_past_the_question_of_whose_work_it_is() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").press("1 end");
    browser.claims.borrow_mut().clear();
    let stored = browser.stored("progress/fixture");
    let keys = BINDINGS.iter().map(|binding| binding.key.to_string());
    for key in keys.filter(|key| key != "Enter") {
        let mut tab = browser.open("#fixture");
        for event in [
            Event::Key(key.clone()),
            Event::Paste("/quorum".to_owned()),
            Event::Key("esc".to_owned()),
        ] {
            tab.send(event);
            assert_eq!(tab.response.screen.result, None, "{key}");
        }
        assert_eq!(browser.stored("progress/fixture"), stored, "{key}");
        assert!(browser.claims.borrow().is_empty(), "{key}");
    }
}

#[test]
fn work_that_is_in_doubt_is_erased_only_after_a_confirmation() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").press("1");
    browser.claims.borrow_mut().clear();
    let stored = browser.stored("progress/fixture");
    let mut tab = browser.open("#fixture");
    // In a lesson, these keys would show the result and leave it.
    tab.press("end enter enter");
    assert!(tab.text().contains("Is this your work?"), "{}", tab.text());
    assert_eq!(browser.stored("progress/fixture"), stored);
    tab.press("down enter y end");
    assert!(tab.text().contains("1 question: 1 skipped"), "{}", tab.text());
}
