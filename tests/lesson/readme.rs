//! The tables in `lessons/README.md` match the built-in lessons.

use paxoscope::lesson::built_in_lessons;
use paxoscope::syntax::{Lesson, LessonTrack};

/// Returns a lesson's table row: title, minutes, summary and new terms.
fn row(lesson: &Lesson) -> String {
    let words: Vec<&str> = lesson.new_terms.iter().map(|word| word.as_str()).collect();
    format!(
        "| `{}` {} | {} | {} | {} |\n",
        lesson.id,
        lesson.title,
        lesson.minutes,
        lesson.about,
        words.join(", ")
    )
}

fn group(track: LessonTrack) -> impl Iterator<Item = &'static Lesson> {
    built_in_lessons()
        .iter()
        .map(|lesson| &**lesson)
        .filter(move |lesson| lesson.track == Some(track))
}

#[test]
fn readme_lists_every_track() {
    let readme = std::fs::read_to_string("lessons/README.md").unwrap();
    for track in [
        LessonTrack::Course,
        LessonTrack::Intro,
        LessonTrack::Implement,
        LessonTrack::Further,
    ] {
        let table: String = group(track).map(row).collect();
        assert!(
            readme.contains(&table),
            "lessons/README.md should have this table:\n\n{table}"
        );
    }
    let minutes: u16 = group(LessonTrack::Course)
        .map(|lesson| lesson.minutes)
        .sum();
    assert!(minutes <= 112 && readme.contains(&format!("The main course takes {minutes} minutes")));
}
