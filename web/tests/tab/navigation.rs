//! Links, reloads, the browser's history and the home screen.

use std::time::Duration;

use paxoscope_web::Event;

use super::browser::Browser;

#[test]
fn home_screen_offers_to_start_and_later_to_continue() {
    let browser = Browser::default();
    let mut tab = browser.open("");
    assert!(tab.text().contains("Start here"));
    assert!(browser.storage.borrow().is_empty());
    tab.tap("Start here");
    tab.press(">");
    let mut later = browser.open("");
    later.tap("Continue");
    assert_eq!(later.text(), tab.text());
}

#[test]
fn bookmark_of_a_lesson_opens_it_where_it_was_left() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture/2");
    assert_eq!(tab.addresses(), ["#fixture/2"]);
    tab.press(">");
    let bookmark = &tab.entry().fragment;
    assert!(bookmark.starts_with("#1,"), "{bookmark}");
    assert!(browser.open(bookmark).text().contains("Second task"));

    let mut tab = browser.open("#slides/2");
    tab.press(">");
    assert_eq!(tab.addresses(), ["#slides"]);
    assert!(browser.open("#slides").text().contains("3 of 39"));
}

#[test]
fn history_has_an_entry_for_each_visit_but_not_for_each_step() {
    let mut tab = Browser::default().open("");
    tab.tap("Sandbox");
    tab.press("space space q");
    tab.tap("Slides");
    tab.press("> > ? esc");
    assert_eq!(tab.addresses(), ["", "#sandbox", "", "#slides"]);
    tab.go_back();
    assert!(tab.inner.app().session().is_none());
    tab.go_back();
    assert_eq!(tab.step_number(), 2);
    assert_eq!(tab.addresses(), ["", "#sandbox"]);
}

#[test]
fn shared_run_survives_a_reload_before_and_after_it_is_changed() {
    let mut author = Browser::default().open("#sandbox");
    author.press("space space");
    let mut tab = Browser::default().open(&author.share());
    tab.press("? esc");
    assert_eq!(tab.reload().step_number(), 2);
    tab.press("space");
    assert_eq!(tab.reload().step_number(), 3);
    assert_eq!(tab.addresses(), ["#sandbox"]);
}

#[test]
fn reload_of_a_new_run_does_not_open_an_earlier_one() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space space");
    let mut tab = tab.reload();
    tab.press("q z");
    assert_eq!(tab.reload().step_number(), 0);
}

#[test]
fn timed_link_opens_timed_mode_paused() {
    let mut tab = Browser::default().open("#timed");
    tab.wait(1);
    tab.press("g");
    tab.wait(2);
    let now = tab.inner.app().scene().unwrap().run_view.now;
    assert_eq!(now, Some(Duration::from_secs(2)));
}

#[test]
fn reload_resumes_a_custom_lesson() {
    let mut tab = Browser::with_lesson().open("#fixture");
    tab.press("page-down page-down");
    assert!(tab.text().contains("First task"));
    assert_eq!(tab.reload().text(), tab.text());
}

#[test]
fn new_tab_continues_the_lesson_that_was_open_last() {
    let browser = Browser::default();
    browser.open("#roles/3");
    browser.open("#costs/2");
    let tab = browser.open("");
    assert_eq!(tab.inner.app().workspace().library().suggested_lesson().id, "costs");
}

#[test]
fn link_to_an_answer_of_the_faq_leaves_the_home_screen_unchanged() {
    let returning_student = Browser::default();
    returning_student.open("#roles/3");
    for browser in [Browser::default(), returning_student] {
        let home = browser.open("").grid();
        let mut tab = browser.open("#faq/60");
        tab.press("space q");
        assert_eq!(tab.grid(), home);
        assert_eq!(browser.open("").grid(), home);
    }
}

#[test]
fn unchanged_run_survives_two_reloads_without_being_copied() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox");
    tab.press("space space");
    assert_eq!(tab.reload().reload().step_number(), 2);
    assert_eq!(browser.storage.borrow().len(), 1);
}

#[test]
fn reloads_add_no_saved_run() {
    for (link, keys) in [("#sandbox", "space"), ("#timed", "space"), ("#sandbox", "t space home t")]
    {
        let browser = Browser::default();
        let mut tab = browser.open(link);
        for _ in 0..3 {
            tab.press(keys);
            let steps = tab.step_number();
            tab = tab.reload();
            assert_eq!(tab.step_number(), steps);
        }
        assert_eq!(browser.storage.borrow().len(), 1, "{link} {keys}");
    }
}

#[test]
fn run_from_a_file_survives_a_reload() {
    let browser = Browser::default();
    let mut tab = browser.open("");
    let text = r#"(format: 1, actions: ["elect L0", "crash A0"], at: (run: 0, step: 2))"#;
    tab.send(Event::OpenFile { name: "run.ron".to_owned(), text: text.to_owned() });
    assert_eq!(tab.reload().reload().step_number(), 2);
    assert_eq!(browser.storage.borrow().len(), 1);
}

#[test]
fn bad_links_open_the_home_screen_with_an_explanation() {
    for (link, explanation) in [
        ("#fixture/99", "`fixture` has no page 99: expected 1 to 4."),
        ("#nonsense", "There is no lesson `nonsense`."),
        ("#a\u{1b}b", r"There is no lesson `a\u{1b}b`."),
        ("#1,abc", "This link is damaged."),
    ] {
        let tab = Browser::with_lesson().open(link);
        assert!(tab.inner.app().session().is_none(), "{link}");
        assert!(tab.text().contains(explanation), "{link}: {}", tab.text());
    }
}

#[test]
fn home_screen_does_not_offer_to_quit() {
    let tab = Browser::default().open("");
    assert!(!tab.grid().contains("quit"), "{}", tab.grid());
    assert!(!tab.on_phone().response.screen.menu.concat().contains("quit"));
}
