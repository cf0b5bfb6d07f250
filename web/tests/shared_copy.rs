//! Checks the copy of a lesson that goes into a link.

use std::sync::Arc;
use std::time::Duration;

use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::{Lesson, source_for_students};
use paxoscope::tui::app::{App, ContentLibrary, Guide, LaunchSettings, Session};
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

fn parse(text: &str) -> Lesson {
    Lesson::parse("lesson.ron", text).unwrap()
}

fn open(lesson: &Lesson) -> App {
    let library = ContentLibrary::default();
    let session = Session::resume_lesson(&Arc::new(lesson.clone()), &library).unwrap();
    let mut app = App::new(library, LaunchSettings { no_animation: true, ..Default::default() });
    _ = app.open(session);
    app
}

fn screen(app: &App) -> Buffer {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 24));
    widgets::draw(app, DisplayOptions::default(), buffer.area, &mut buffer);
    buffer
}

fn guide(app: &App) -> &Guide {
    app.session().unwrap().guide().unwrap()
}

/// Plays `lesson` and its shared copy to their end, and compares every screen and the result. The
/// student picks the first choice of each question, and has the steps of each task shown.
fn assert_copy_plays_like(lesson: &Lesson) {
    let mut apps = [open(lesson), open(&parse(&source_for_students(lesson).unwrap()))];
    let press = |apps: &mut [App; 2], key: &str| {
        for app in &mut *apps {
            _ = app.handle_key(key.parse().unwrap());
            _ = app.tick(Duration::ZERO);
        }
        assert_eq!(screen(&apps[0]), screen(&apps[1]), "{}", lesson.id);
    };
    press(&mut apps, "esc");
    while guide(&apps[0]).frame_index() + 1 < guide(&apps[0]).frames().len() {
        if guide(&apps[0]).frame().is_awaiting_answer() {
            press(&mut apps, "1");
        }
        press(&mut apps, "page-down");
    }
    let [original, copy] = apps.each_ref().map(|app| guide(app).result_to_hand_in(0));
    assert_eq!(original.is_some(), lesson.exercises().next().is_some(), "{}", lesson.id);
    assert_eq!(original, copy);
}

#[test]
fn copy_has_no_comments_no_notes_and_no_prose_of_hidden_pages() {
    let source = include_str!("private-parts.ron");
    for source in [source, &source.replace('\n', "\r\n"), source.trim_end()] {
        let lesson = parse(source);
        let copy = source_for_students(&lesson).unwrap();
        assert!(!copy.contains("PRIVATE"), "{copy}");
        assert_eq!(source_for_students(&parse(&copy)).unwrap(), copy);
        assert_copy_plays_like(&lesson);
    }
}

#[test]
fn bracket_or_quotation_mark_in_a_byte_literal_does_not_hide_a_note() {
    for literal in ["b'('", "b'\"'", "b')'", r"b'\''", "b','"] {
        let lesson = parse(&format!(
            r#"Lesson(format: 1, id: "x", title: "X", cluster: (clients: {literal}),
                pages: [Page(title: "A", notes: "PRIVATE")]) // PRIVATE"#
        ));
        let copy = source_for_students(&lesson).unwrap();
        assert!(!copy.contains("PRIVATE"), "{copy}");
        assert_eq!(parse(&copy).cluster, lesson.cluster);
    }
}

#[test]
fn copy_of_every_built_in_lesson_shows_the_same_screens_and_result() {
    for lesson in built_in_lessons() {
        assert_copy_plays_like(lesson);
    }
}

/// This fails if the format gains a field for Markdown that the copy doesn't empty.
#[test]
fn hidden_pages_of_the_built_in_lessons_lose_all_their_markdown_and_still_run() {
    for lesson in built_in_lessons() {
        let source = lesson.source().replace("    Page(", "    Page(hidden: true,");
        let hidden = parse(&source.replacen("Page(hidden: true,", "Page(", 1));
        let copy = parse(&source_for_students(&hidden).unwrap());
        let pages = format!("{:?}", &copy.pages[1..]);
        let count = |text: &str| pages.matches(text).count();
        assert!(count("MarkdownText(") > 0);
        assert_eq!(count(r#"MarkdownText("")"#), count("MarkdownText("), "{}", lesson.id);
        assert_eq!(screen(&open(&copy)), screen(&open(&hidden)));
    }
}
