//! Lessons from files and links: how they are added, edited and removed.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec;
use paxoscope::lesson::format::Lesson;
use paxoscope_web::{Event, Layout};

use super::browser::{Browser, LESSON, TestTab, open_edited_lesson, strip_tags};

#[test]
fn only_the_web_addresses_that_a_lesson_links_to_can_be_clicked() {
    let text = "[a](https://a.org), <https://a.org/0.1?x='&y>, [c](mailto:c@a.org), \
                [d](javascript:alert), https://plain.org";
    let mut tab = open_edited_lesson("Which one is active?", text);
    tab.send(Event::Resize(Layout::Full { sandbox_size: (80, 24), slide_size: (80, 24) }));
    let grid = tab.response.screen.grid.concat();
    let phone_text = tab.on_phone().response.screen.text.concat();
    for html in [grid, phone_text] {
        let links = html.split("<a href=\"").skip(1).map(|rest| {
            let (address, rest) = rest.split_once('"').unwrap();
            let (label, _) = rest.split_once("</a>").unwrap();
            assert_eq!(strip_tags(label), address);
            address
        });
        assert_eq!(links.collect::<Vec<_>>(), ["https://a.org", "https://a.org/0.1?x='&amp;y"]);
    }
}

#[test]
fn address_follows_an_edit_of_the_open_lesson() {
    let mut tab = Browser::with_lesson().open("#fixture");
    tab.press("1");
    let text = LESSON.replace("Test lesson", "Edited");
    tab.send(Event::OpenFile { name: "lesson.ron".to_owned(), text });
    assert_eq!(tab.entry().fragment.clone(), tab.share());
}

#[test]
fn link_to_a_lesson_with_an_overlong_text_is_refused() {
    let source = LESSON.replace("That was the last page.", &"1,".repeat(10_000));
    let encoded = URL_SAFE_NO_PAD.encode(compress_to_vec(source.as_bytes(), 6));
    let browser = Browser::default();
    let tab = browser.open(&format!("#1,{encoded}"));
    assert!(tab.inner.app().session().is_none());
    assert!(tab.text().contains("the limit is 4000"), "{}", tab.text());
    assert!(browser.storage.borrow().is_empty());
}

#[test]
fn tab_lists_the_lessons_that_other_tabs_have_added_edited_or_removed() {
    let mut tab = Browser::default().open("");
    for (text, title) in
        [(LESSON, "Test lesson"), (&LESSON.replace("Test lesson", "Edited"), "Edited"), ("", "")]
    {
        tab.send(Event::StoredByOtherTab([("lesson/fixture".to_owned(), text.to_owned())].into()));
        let lessons = tab.inner.app().workspace().library().custom_lessons();
        assert_eq!(lessons.iter().map(|lesson| lesson.title.as_str()).collect::<String>(), title);
    }
}

#[test]
fn open_lesson_that_another_tab_removes_is_not_saved_until_its_next_change() {
    let browser = Browser::with_lesson();
    let mut tab = browser.open("#fixture");
    browser.storage.borrow_mut().remove("lesson/fixture");
    for (key, text) in
        [("lesson/fixture", ""), ("progress/fixture", &browser.stored("progress/fixture"))]
    {
        tab.send(Event::StoredByOtherTab([(key.to_owned(), text.to_owned())].into()));
        assert!(tab.grid().contains("not saved"), "{}", tab.grid());
    }
    tab.press("1");
    assert!(!tab.grid().contains("not saved"), "{}", tab.grid());
    assert!(tab.reload().text().contains("Who is active?"));
    assert_eq!(tab.entry().fragment.clone(), tab.share());
}

#[test]
fn broken_file_leaves_the_open_lesson_and_its_stored_version_alone() {
    let unplayable = LESSON.replace("elect L1", "elect L7");
    for text in ["nonsense", "Lesson(format: 1", &unplayable] {
        let browser = Browser::with_lesson();
        let mut tab = browser.open("#fixture/2");
        let stored = browser.storage.borrow().clone();
        let (name, text) = ("broken.ron".to_owned(), text.to_owned());
        tab.send(Event::OpenFile { name, text });
        assert!(tab.text().contains("broken.ron"), "{}", tab.text());
        assert!(tab.text().contains("First task"), "{}", tab.text());
        assert_eq!(tab.addresses(), ["#fixture/2"]);
        assert_eq!(*browser.storage.borrow(), stored);
        tab.press("q 1");
        assert!(tab.text().contains("First task"), "{}", tab.text());
    }
}

#[test]
fn whole_error_of_a_lesson_file_can_be_read_on_every_screen() {
    let letters = |text: &str| text.replace(|char: char| !char.is_alphanumeric(), "");
    let mistakes = [("say:", "sentence:"), ("the last page", r"a \neq b"), ("(text:", "(txt:")];
    for (link, keys) in [("", "esc"), ("", "4"), ("", "?"), ("#sandbox", "esc"), ("#roles", "esc")]
    {
        for (old, new) in mistakes {
            let (name, text) = ("week5.ron".to_owned(), LESSON.replace(old, new));
            let error = Lesson::parse(&name, &text).unwrap_err().to_string();
            let mut tab = Browser::default().open(link);
            tab.press(keys);
            tab.send(Event::OpenFile { name, text });
            assert!(letters(&tab.grid()).contains(&letters(&error)), "{error}\n{}", tab.grid());
            assert!(letters(&tab.on_phone().text()).contains(&letters(&error)), "{error}");
        }
    }
}

#[test]
fn added_lesson_is_listed_by_how_it_arrived() {
    let mut tab = Browser::with_lesson().open("").on_phone();
    tab.tap("Lessons");
    assert!(tab.text().contains("From files and links"), "{}", tab.text());
}

#[test]
fn removed_lesson_leaves_the_faq_and_the_storage_but_keeps_its_answers() {
    // The library gives a lesson another id if a built-in lesson has its id.
    for id in ["fixture", "roles"] {
        let text = LESSON.replace("\"fixture\"", &format!("\"{id}\""));
        let text = text.replace("\"The end\",", "\"Zebras?\", faq: (topic: \"Animals\"),");
        let open_file = || Event::OpenFile { name: "week5.ron".to_owned(), text: text.clone() };
        let is_in_faq = |tab: &mut TestTab| {
            tab.press("esc /");
            let is_listed = tab.text().contains("Animals");
            tab.press("esc");
            is_listed
        };
        let browser = Browser::default();
        let mut tab = browser.open("").on_phone();
        tab.send(open_file());
        tab.tap("Only L1.");
        tab.press("q 4 delete n");
        assert!(is_in_faq(&mut tab));

        tab.press("4");
        tab.tap("remove");
        tab.tap("Yes");
        assert!(tab.text().contains("Removed \"Test lesson\"."), "{}", tab.text());
        assert!(!tab.text().contains("From files and links"));
        assert!(!is_in_faq(&mut tab) && !is_in_faq(&mut tab.reload()));

        let mut tab = tab.reload();
        tab.send(open_file());
        tab.press("end");
        assert!(tab.response.screen.result.unwrap().contains("(answered: Only L1.)"));
    }
}

#[test]
fn built_in_lesson_cannot_be_removed() {
    let mut tab = Browser::with_lesson().open("");
    tab.press("4 down delete");
    assert!(tab.inner.app().was_last_input_refused());
}
