//! A student's result, and the question of whose work it is.

use paxoscope::tui::app::BINDINGS;
use paxoscope_web::{Event, Layout};

use super::browser::{Browser, LESSON, TestTab};

const QUESTION: &str = "Is this your work?";
const CONFIRMATION: &str = "type the word erase";

/// Returns a browser in which someone has answered a question, and has then logged out.
fn browser_after_logout() -> Browser {
    let browser = Browser::with_lesson();
    browser.open("#fixture").press("1");
    browser.claims.borrow_mut().clear();
    browser
}

fn open_file(browser: &Browser, text: String) -> TestTab {
    let mut tab = browser.open("");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text });
    tab
}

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
    tab.press("y");
    assert!(tab.text().contains("Look again at the right answer"), "{}", tab.text());
}

#[test]
fn no_key_gets_past_the_question_of_whose_work_it_is() {
    let browser = Browser::with_lesson();
    browser.open("#fixture").press("1 end");
    browser.claims.borrow_mut().clear();
    let stored = browser.stored("progress/fixture");
    let keys = BINDINGS.iter().map(|binding| binding.key.to_string());
    for key in keys.filter(|key| key != "y") {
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
    let browser = browser_after_logout();
    let stored = browser.stored("progress/fixture");
    let mut tab = browser.open("#fixture");
    // In a lesson, these keys would show the result and leave it.
    tab.press("end enter enter");
    assert!(tab.text().contains("Nothing was erased"), "{}", tab.text());
    for word in ["y", "yes", "eras", "erased", "don't erase", "quit", "crash A0"] {
        tab.press("esc n");
        tab.send(Event::Paste(word.to_owned()));
        tab.press("enter");
        assert!(tab.text().contains("Nothing was erased"), "{word}\n{}", tab.text());
        assert_eq!(tab.response.screen.result, None);
    }
    assert_eq!(browser.stored("progress/fixture"), stored);
    tab.press("esc n e r a s e enter end");
    assert!(tab.text().contains("1 question: 1 skipped"), "{}", tab.text());
}

#[test]
fn word_that_erases_may_be_pasted_and_capitalized() {
    let mut tab = browser_after_logout().open("#fixture");
    tab.press("n");
    tab.send(Event::Paste("Erase ".to_owned()));
    tab.press("enter end");
    assert!(tab.text().contains("1 question: 1 skipped"), "{}", tab.text());
}

#[test]
fn question_names_its_lesson() {
    let tab = browser_after_logout().open("#fixture");
    // The header and the text behind the popup are outside of its thick border.
    assert!(tab.grid().lines().any(|row| row.contains('┃') && row.contains("Test lesson")));
    assert!(tab.on_phone().text().contains("Test lesson"));
}

#[test]
fn only_y_or_a_selected_row_claims_the_work() {
    for (keys, is_claimed) in [
        ("enter", false),
        ("x", false),
        ("down space", false),
        ("n enter esc enter", false),
        ("n y enter esc enter", false),
        ("down n esc enter", false),
        ("? esc enter", false),
        ("n ? esc enter", false),
        ("y", true),
        ("up y", true),
        ("down enter", true),
        ("n esc ? esc y", true),
    ] {
        let browser = browser_after_logout();
        let stored = browser.stored("progress/fixture");
        let mut tab = browser.open("#fixture");
        tab.press(keys);
        assert_eq!(browser.claims.borrow().len(), usize::from(is_claimed), "{keys}");
        for part in [QUESTION, "Press y if this work is yours, or n"] {
            assert_eq!(tab.text().contains(part), !is_claimed, "{keys}\n{}", tab.text());
        }
        assert_eq!(browser.stored("progress/fixture"), stored, "{keys}");
    }
}

#[test]
fn click_after_a_no_never_erases_the_work() {
    let click = |tab: &mut TestTab, (x, y): (u16, u16)| {
        let area = tab.response.screen.areas.iter().find(|area| {
            (area.x..area.x + area.width).contains(&x)
                && (area.y..area.y + area.height).contains(&y)
        });
        tab.send(area.map_or(Event::Tick, |area| Event::Click(area.target)));
    };
    let browser = browser_after_logout();
    let stored = browser.stored("progress/fixture");
    // A notice moves the rows of the question.
    for (rows, notice_rows) in (24..26).flat_map(|rows| (0..7).map(move |count| (rows, count))) {
        let mut tab = browser.open("#fixture");
        tab.send(Event::Resize(Layout::Full { sandbox_size: (80, rows), slide_size: (80, rows) }));
        for label in ["No, someone", "[n]", "] no"] {
            if notice_rows > 0 {
                tab.send(Event::Notice(vec!["News."; notice_rows].join("\n")));
            }
            let grid = tab.grid();
            let cell_of = |text: &str| {
                let cell = (0..).zip(grid.lines()).find_map(|(y, row)| {
                    Some((row.split_once(text)?.0.chars().count() as u16 + 2, y))
                });
                cell.expect(text)
            };
            click(&mut tab, cell_of(label));
            assert!(tab.text().contains(CONFIRMATION), "{label}\n{grid}");
            for text in ["Yes, keep", label] {
                click(&mut tab, cell_of(text));
                assert_eq!(browser.stored("progress/fixture"), stored, "{label}\n{grid}");
            }
            if tab.text().contains(CONFIRMATION) {
                tab.press("esc");
            }
        }
    }
}

#[test]
fn warning_about_a_shared_id_appears_once_the_question_is_answered() {
    const WARNING: &str = "same id as \"Test lesson\"";
    for answer in ["y", "x ? esc n esc y", "n e r a s e enter"] {
        let mut tab = open_file(&browser_after_logout(), LESSON.replace("Test lesson", "Other"));
        assert!(tab.text().contains(QUESTION), "{}", tab.text());
        tab.press(answer);
        assert_eq!(tab.text().matches(WARNING).count(), 1, "{answer}\n{}", tab.text());
        // A later question doesn't bring the warning back.
        tab.press("1");
        tab.send(Event::Claims(Vec::new()));
        tab.press("y");
        assert!(!tab.text().contains(WARNING), "{answer}\n{}", tab.text());
    }
}

#[test]
fn warning_about_a_shared_id_is_not_repeated_when_another_tab_claims_the_work() {
    let browser = browser_after_logout();
    let mut tab = open_file(&browser, LESSON.replace("Test lesson", "Other"));
    browser.open("#fixture").tap("Yes, keep it");
    tab.send(Event::Claims(browser.claims.take()));
    assert!(!tab.text().contains(QUESTION), "{}", tab.text());
    assert_eq!(tab.text().matches("same id as").count(), 1, "{}", tab.text());
}

#[test]
fn confirmation_closes_when_another_tab_claims_the_work() {
    let browser = browser_after_logout();
    let mut tab = browser.open("#fixture");
    tab.press("end enter");
    assert!(tab.text().contains(CONFIRMATION), "{}", tab.text());
    browser.open("#fixture").tap("Yes, keep it");
    tab.send(Event::Claims(browser.claims.take()));
    assert!(tab.inner.app().overlay().is_none(), "{}", tab.text());
}
