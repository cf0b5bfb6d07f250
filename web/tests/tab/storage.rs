//! What a tab saves in local storage, and how it reads what other tabs have saved.

use paxoscope::engine::syntax::{Caption, Scenario};
use paxoscope::lesson::LessonProgress;
use paxoscope_web::{Event, HistoryEntry};

use super::browser::Browser;

#[test]
fn two_tabs_save_one_run_under_their_own_keys() {
    let browser = Browser::default();
    let mut first = browser.open("#sandbox");
    first.press("space");
    let mut second = first.reload();
    second.press("c A 1");
    let key = second.entry().open_work.clone().unwrap();
    first.send(Event::StoredByOtherTab([(key.clone(), browser.stored(&key))].into()));
    assert_eq!(first.reload().step_number(), 2);
    first.press("c A 2 space");
    for (tab, step) in [(first, "crash A2"), (second, "crash A1")] {
        let run = tab.reload().scenario().to_ron();
        assert!(run.contains(step), "{run}");
    }
}

#[test]
fn tab_continues_from_the_progress_that_another_tab_has_saved() {
    let browser = Browser::default();
    let mut idle = browser.open("#lost-disk/1");
    browser.open("#lost-disk/2").press("page-down");
    let key = "progress/lost-disk";
    let attempts = |text: &str| LessonProgress::parse(key, text).unwrap().attempts;
    let text = browser.stored(key);
    assert_eq!(attempts(&text).len(), 1);
    idle.send(Event::Claims(browser.claims.take()));
    idle.send(Event::StoredByOtherTab([(key.to_owned(), text.clone())].into()));
    idle.press("> >");
    assert_ne!(browser.stored(key), text);
    assert_eq!(attempts(&browser.stored(key)), attempts(&text));
}

#[test]
fn visiting_a_sandbox_saves_nothing() {
    let browser = Browser::default();
    browser.open("#sandbox").send(Event::TabHidden);
    browser.open("#timed").send(Event::TabHidden);
    assert!(browser.storage.borrow().is_empty());
    assert!(browser.open("#timed").reload().text().contains("Timed mode is on."));
}

#[test]
fn unreadable_progress_is_backed_up_before_it_is_replaced() {
    let browser = Browser::default();
    let newer_format = "from a newer version".to_owned();
    let entry = ("progress/slides".to_owned(), newer_format.clone());
    browser.storage.borrow_mut().extend([entry]);
    let mut tab = browser.open("#slides");
    assert!(tab.text().contains("can't be loaded"), "{}", tab.text());
    tab.press("space");
    assert!(LessonProgress::parse("slides", &browser.stored("progress/slides")).is_ok());
    let storage = browser.storage.borrow();
    assert!(storage.values().any(|text| *text == newer_format));
}

#[test]
fn progress_in_a_backup_comes_back_once_with_its_code() {
    const KEY: &str = "progress/fixture";
    const BACKUP: &str = "unreadable/1/progress/fixture";
    // The stored progress is blank, has another first try, or is the same as the backup.
    for later_answer in [None, Some("Neither."), Some("Only L1.")] {
        let browser = Browser::with_lesson();
        let blank = browser.stored(KEY);
        browser.open("#fixture").tap("Only L1.");
        let backup = browser.stored(KEY);
        if later_answer != Some("Only L1.") {
            browser.storage.borrow_mut().insert(KEY.to_owned(), blank);
            if let Some(answer) = later_answer {
                browser.open("#fixture").tap(answer);
            }
        }
        browser.storage.borrow_mut().insert(BACKUP.to_owned(), backup);

        let mut tab = browser.open("#fixture");
        tab.press("end");
        let result = tab.reload().response.screen.result.unwrap();
        assert!(result.contains("1 wrong on the first try"), "{later_answer:?} {result}");
        assert!(result.contains(&browser.claims.borrow()[0]), "{later_answer:?} {result}");
        tab.press("z y end");
        assert!(tab.reload().text().contains("1 question: 1 skipped"), "{later_answer:?}");
    }
}

#[test]
fn unreadable_run_is_listed_and_kept() {
    let browser = Browser::default();
    let other_format = "Scenario(format: 9)".to_owned();
    browser.storage.borrow_mut().extend([("run/other".to_owned(), other_format.clone())]);
    let mut tab = browser.open("#sandbox");
    tab.press("j");
    assert!(tab.text().contains("Unreadable file: other"), "{}", tab.text());
    assert_eq!(browser.stored("run/other"), other_format);
}

#[test]
fn damaged_compressed_run_is_listed_and_kept() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox");
    tab.press("> >");
    let entry = browser.stored(tab.entry().open_work.as_ref().unwrap());
    for damaged in [&entry[..entry.len() / 8], "deflate,", "deflate,ä"] {
        browser.storage.borrow_mut().insert("run/cut".to_owned(), damaged.to_owned());
        let mut tab = browser.open("").on_phone();
        tab.press("5");
        tab.tap("Unreadable file: cut");
        assert!(tab.inner.app().session().is_none());
        assert_eq!(browser.stored("run/cut"), damaged);
    }
}

#[test]
fn run_with_a_very_long_summary_is_listed_with_all_its_captions() {
    let browser = Browser::default();
    let mut tab = browser.open("#timed");
    tab.press("g");
    tab.wait(5);
    let caption = |step| Caption { run: 0, step, text: "é".repeat(60) };
    let scenario = Scenario { captions: (1..=200).map(caption).collect(), ..tab.scenario() };
    tab.send(Event::OpenFile { name: "captions.ron".to_owned(), text: scenario.to_ron() });
    let later = browser.open("");
    let runs = later.inner.app().workspace().library().saved_runs();
    assert!(runs.iter().any(|run| run.captions.len() == 200));
}

#[test]
fn plain_run_is_compressed_and_opens_unchanged() {
    let mut author = Browser::default().open("#timed");
    author.press("g");
    author.wait(5);
    let text = author.scenario().to_ron();
    let browser = Browser::default();
    browser.storage.borrow_mut().insert("run/0".to_owned(), text.clone());
    browser.open("");
    assert!(browser.stored("run/0").len() < text.len());
    let entry = HistoryEntry { fragment: String::new(), open_work: Some("run/0".to_owned()) };
    assert_eq!(browser.load(entry).scenario().to_ron(), text);
}

#[test]
fn saved_run_is_dated_and_can_be_deleted() {
    let browser = Browser::default();
    let mut tab = browser.open("#sandbox").on_phone();
    tab.inner.set_unix_time(1_000);
    tab.press("c A 0 q");
    tab.inner.set_unix_time(1_300);
    tab.press("5");
    assert!(tab.text().contains("5 min ago"), "{}", tab.text());

    tab.tap("delete");
    tab.tap("Yes");
    assert_eq!(browser.open("").inner.app().workspace().library().saved_runs(), []);
    assert!(browser.storage.borrow().values().all(String::is_empty));
}

#[test]
fn lesson_is_not_marked_as_unsaved_because_of_a_run() {
    let mut tab = Browser::default().open("#roles/6");
    let reason = Some("there is no room".to_owned());
    tab.send(Event::Unwritten { keys: vec!["run/long".to_owned()], reason });
    for key in ["1", "end"] {
        tab.press(key);
        assert!(!tab.text().to_lowercase().contains("not saved"), "{}", tab.text());
        assert!(!format!("{:?}", tab.response.speech).contains("Not saved"));
    }
}

#[test]
fn phone_keeps_warning_that_nothing_is_saved() {
    let mut tab = Browser::default().open("#roles").on_phone();
    let reason = Some("storage is blocked".to_owned());
    tab.send(Event::Unwritten { keys: vec!["progress/roles".to_owned()], reason });
    tab.press("space space");
    assert!(tab.text().contains("Not saved: storage is blocked."));
    tab.send(Event::Unwritten { keys: Vec::new(), reason: None });
    assert!(!tab.text().contains("Not saved"));
}

#[test]
fn two_tabs_that_retry_one_run_at_the_same_time_keep_both_versions() {
    let browser = Browser::default();
    let mut first = browser.open("#sandbox");
    first.press("space");
    let key = first.entry().open_work.clone().unwrap();
    let mut second = first.reload();
    // Each write fails at first, and then succeeds before the tab has seen the other one.
    for (tab, keys) in [(&mut first, "c A 1"), (&mut second, "c A 2")] {
        tab.press(keys);
        tab.send(Event::Unwritten { keys: vec![key.clone()], reason: Some("full".to_owned()) });
        tab.send(Event::Unwritten { keys: Vec::new(), reason: None });
    }
    for _ in 0..2 {
        first.send(Event::StoredByOtherTab([(key.clone(), browser.stored(&key))].into()));
    }
    assert_eq!(browser.storage.borrow().len(), 2);
    for (tab, step) in [(first, "crash A1"), (second, "crash A2")] {
        let run = tab.reload().scenario().to_ron();
        assert!(run.contains(step), "{run}");
    }
}

#[test]
fn run_that_was_stored_late_is_not_copied_when_another_tab_continues_it_afterward() {
    let browser = Browser::default();
    let mut first = browser.open("#sandbox");
    first.press("space");
    let key = first.entry().open_work.clone().unwrap();
    first.send(Event::Unwritten { keys: vec![key.clone()], reason: Some("full".to_owned()) });
    first.send(Event::Unwritten { keys: Vec::new(), reason: None });
    first.send(Event::TabHidden);
    first.reload().press("space");
    first.send(Event::StoredByOtherTab([(key.clone(), browser.stored(&key))].into()));
    assert_eq!(browser.storage.borrow().len(), 1);
}
