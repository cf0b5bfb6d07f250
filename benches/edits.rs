//! The time that it takes to pair a student's answers with 200 edited questions, and to draw the
//! screens that report on them: `cargo bench -p paxoscope-benches --bench edits`.

#![allow(missing_docs)]

use divan::Bencher;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{ExerciseContents, FirstAnswer, LessonProgress};
use paxoscope::tui::app::{App, ContentLibrary, LaunchSettings, SaveData};
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

const QUESTIONS: usize = 200;
const SCREEN: Rect = Rect::new(0, 0, 120, 36);
const SAY: &str = "The leader has sent its proposal to every acceptor, and some of them have \
    replied. Another leader has meanwhile started an election with a higher ballot. Look at the \
    promises and the votes in the picture before you answer.";

/// Each edit replaces one text with another in every question. The last one takes away the numbers
/// that tell the questions apart, so that every answer fits every question.
const EDITS: [(&str, &str); 5] = [
    ("Question ", "Exercise "),
    ("is chosen", "has been chosen"),
    ("acceptor", "aceptor"),
    ("Nothing", "No command"),
    ("Question ", "Twin "),
];

fn main() {
    divan::main();
}

/// Returns the progress of a student who has answered every question, and the lesson after `edit`.
fn answers_and_edited_lesson((old, new): (&str, &str)) -> (LessonProgress, Lesson) {
    let page = |number| {
        let slot = if new == "Twin " { 1 } else { number };
        format!(
            r#"Page(title: "Question {number}", say: "{SAY}", kind: Question(ask: "What is chosen for slot {slot}?",
                right: (text: "Nothing", why: "."), wrong: [(text: "A", why: "."), (text: "B", why: ".")])),"#
        )
    };
    let pages: String = (0..QUESTIONS).map(page).collect();
    let parse = |pages: &str| {
        let text = format!(r#"Lesson(format: 1, id: "quiz", title: "Quiz", pages: [{pages}])"#);
        Lesson::parse("quiz.ron", &text).expect("the lesson is valid")
    };
    let exercises = ExerciseContents::all_in(&parse(&pages));
    let answer = FirstAnswer::Picked { text: "Nothing".to_owned(), was_right: true };
    let progress = LessonProgress {
        lesson: "quiz".to_owned(),
        page_number: QUESTIONS,
        has_reached_end: true,
        answers: exercises.keys().map(|title| (title.clone(), answer.clone())).collect(),
        exercises,
        ..LessonProgress::default()
    };
    (progress, parse(&pages.replace(old, new)))
}

#[divan::bench(args = 0..EDITS.len(), sample_count = 9)]
fn pair(bencher: Bencher<'_, '_>, edit: usize) {
    let (progress, lesson) = answers_and_edited_lesson(EDITS[edit]);
    let pair = || progress.matched_to(&ExerciseContents::all_in(&lesson));
    assert_eq!(pair().answers.len(), QUESTIONS);
    bencher.bench(pair);
}

/// Presses a key and draws a frame, either on the result or, before the edited lesson has been
/// opened, on the home screen.
#[divan::bench(args = ["home", "result"], sample_count = 9)]
fn frame(bencher: Bencher<'_, '_>, screen: &str) {
    let (progress, lesson) = answers_and_edited_lesson(EDITS[0]);
    let mut library = ContentLibrary::default();
    library.update_from_saved_data(&SaveData::LessonProgress(progress));
    let lesson = library.add_or_replace_lesson_by_id(lesson);
    let mut app = App::new(library, LaunchSettings::default());
    let press = |app: &mut App, key: &str| _ = app.handle_key(key.parse().expect("the key exists"));
    if screen == "result" {
        app.open_file_contents("quiz.ron", lesson.source()).expect("the lesson is valid");
        press(&mut app, "end");
    }
    bencher.bench_local(|| {
        press(&mut app, "down");
        widgets::draw(&app, DisplayOptions::default(), SCREEN, &mut Buffer::empty(SCREEN))
    });
}
