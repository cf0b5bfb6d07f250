//! The tables in `docs/teaching.md` match the built-in lessons. There is one table per track, which
//! is a group of lessons such as the main course.

use paxoscope::engine::syntax::{Lesson, LessonTrack};
use paxoscope::lesson::built_in_lessons;

/// Returns a lesson's table row: title, minutes, summary and new terms.
fn table_row(lesson: &Lesson) -> String {
    let terms: Vec<&str> = lesson.new_terms.iter().map(|term| term.as_str()).collect();
    format!(
        "| `{}` {} | {} | {} | {} |\n",
        lesson.id,
        lesson.title,
        lesson.minutes,
        lesson.about,
        terms.join(", ")
    )
}

fn lessons_in_track(track: LessonTrack) -> impl Iterator<Item = &'static Lesson> {
    built_in_lessons()
        .iter()
        .map(|lesson| &**lesson)
        .filter(move |lesson| lesson.track == Some(track))
}

#[test]
fn guide_lists_every_track() {
    let guide = std::fs::read_to_string("docs/teaching.md").unwrap();
    for track in
        [LessonTrack::Course, LessonTrack::Intro, LessonTrack::Implement, LessonTrack::Further]
    {
        let table: String = lessons_in_track(track).map(table_row).collect();
        assert!(guide.contains(&table), "docs/teaching.md should have this table:\n\n{table}");
    }
    let minutes: u16 = lessons_in_track(LessonTrack::Course).map(|lesson| lesson.minutes).sum();
    assert!(guide.contains(&format!("The main course takes {minutes} minutes")));
}
