//! The links that the Share button makes, and the files that are downloaded instead.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::inflate::decompress_to_vec;
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::Lesson;
use paxoscope_web::Event;

use super::browser::{Browser, LESSON, open_edited_lesson};

#[test]
fn share_says_whether_its_link_leads_to_a_page_or_a_step() {
    for (link, place) in [("#slides/2", "page"), ("#sandbox", "step")] {
        let mut tab = Browser::default().open(link);
        tab.press("space space");
        tab.send(Event::Share);
        assert_eq!(tab.response.link.unwrap().notice, format!("Copied a link to this {place}."));
    }
}

#[test]
fn undone_crash_stays_undone_in_a_shared_run() {
    let mut sender = Browser::default().open("#sandbox");
    sender.press("space space space c A 1 left");
    let mut receiver = Browser::default().open(&sender.share());
    receiver.press("space");
    assert!(!receiver.grid().contains("CRASHED"), "{}", receiver.grid());
}

#[test]
fn shared_link_includes_the_caption_typed_for_a_step() {
    let mut tab = Browser::default().open("#slides/16");
    tab.press("c enter C w o w enter");
    assert!(Browser::default().open(&tab.share()).text().contains("wow"));
}

#[test]
fn short_links_are_shared_as_they_were_opened() {
    for link in ["#slides/13", "#roles/2"] {
        assert_eq!(Browser::default().open(link).share(), link);
    }
}

#[test]
fn shared_run_opens_at_the_same_step() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space space d enter space");
    tab.wait(1);
    let other = Browser::default().open(&tab.share());
    assert_eq!(other.response.screen.grid, tab.response.screen.grid);
}

#[test]
fn run_too_long_for_a_link_is_downloaded() {
    let mut tab = Browser::default().open("#timed");
    tab.press("g");
    tab.wait(20);
    tab.send(Event::Share);
    assert_eq!(tab.response.link, None);
    let file = tab.response.download.take().unwrap();
    let mut other = Browser::default().open("");
    other.send(Event::OpenFile { name: file.name, text: file.text });
    assert_eq!(other.step_number(), tab.step_number());
}

#[test]
fn notice_of_a_download_does_not_name_the_file() {
    let mut tab = Browser::default().open("#sandbox");
    tab.press("space S a / b enter");
    assert!(tab.response.download.is_some());
    assert!(tab.text().contains("Downloaded this run.") && !tab.text().contains(".ron"));
}

#[test]
fn link_and_address_of_a_custom_lesson_work_in_another_browser() {
    let mut author = Browser::with_lesson().open("#fixture");
    author.press("page-down page-down");
    let link = author.share();
    assert_eq!(author.entry().fragment, link);

    let browser = Browser::default();
    let mut student = browser.open(&link);
    student.tap("Only L1.");
    student.press("end");
    let result = student.response.screen.result.clone().unwrap();
    assert!(result.contains("fixture/1, wrong"), "{result}");
    for mut tab in [student.reload(), browser.open(&link)] {
        assert_eq!(tab.response.screen.result.take().as_ref(), Some(&result));
    }
}

#[test]
fn link_and_address_of_a_custom_lesson_hold_nothing_private() {
    let mut tab = Browser::default().open("");
    let text = include_str!("../private-parts.ron").to_owned();
    tab.send(Event::OpenFile { name: "week5.ron".to_owned(), text });
    let first_address = tab.entry().fragment.clone();
    tab.press("1");
    for fragment in [first_address, tab.entry().fragment.clone(), tab.share()] {
        let deflated = URL_SAFE_NO_PAD.decode(fragment.strip_prefix("#1,").unwrap()).unwrap();
        let source = String::from_utf8(decompress_to_vec(&deflated).unwrap()).unwrap();
        assert!(source.contains("Week 5") && !source.contains("PRIVATE"), "{source}");
    }
}

#[test]
fn lesson_with_a_comment_in_its_markdown_gets_neither_a_link_nor_an_address() {
    let texts =
        ["Two leaders compete", "Both leaders have", "A higher ballot is", "Make A1 promise"];
    for text in texts.into_iter().chain(["Deliver L0's", "A1 has promised"]) {
        let comment = format!("Look.\n\n        [//]: # (the answer is 3)\n\n        {text}");
        let mut tab = open_edited_lesson(text, &comment);
        tab.press("1");
        tab.send(Event::Share);
        assert_eq!(tab.response.link, None, "{text}");
        assert!(tab.response.download.is_none());
        let line = LESSON.lines().position(|line| line.contains(text)).unwrap() + 1;
        let notice = tab.inner.app().notice().unwrap();
        assert!(
            notice.contains(&format!("line {line} ")) && !notice.contains("answer"),
            "{notice}"
        );
        assert!(tab.addresses().concat().is_empty());
    }
    // A choice is shown as it was typed, and a note is left out of the link.
    open_edited_lesson("Neither.", "[1]: Neither.").share();
    open_edited_lesson(r#""The end","#, r#""The end", notes: "[//]: # (Bye)","#).share();
}

#[test]
fn lesson_too_long_for_a_link_is_downloaded_without_its_notes() {
    let open = |id: &str| {
        let lesson = built_in_lessons().iter().find(|lesson| lesson.id == id);
        let mut tab = Browser::default().open("");
        tab.send(Event::OpenFile {
            name: "copy.ron".to_owned(),
            text: lesson.unwrap().source().to_owned(),
        });
        tab
    };
    assert!((2_001..=8_000).contains(&open("roles").share().len()));

    let mut tab = open("slides");
    tab.press("space");
    tab.send(Event::Share);
    assert_eq!(tab.response.link, None);
    let download = tab.response.download.take().unwrap();
    let copy = Lesson::parse(&download.name, &download.text).unwrap();
    let notes = copy.pages.iter().filter_map(|page| page.notes.as_deref()).collect::<Vec<_>>();
    assert!(notes.len() > 10 && notes.concat().is_empty(), "{notes:?}");
    assert_eq!(tab.entry().fragment, "");
    assert!(tab.reload().text().contains("2 of 39"));
}
