//! The tables in `docs/lessons.md` match the built-in lessons. There is one table per track, which
//! is a group of lessons such as a part of the main course.

use itertools::Itertools;
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::{Lesson, LessonTrack};

/// Returns a lesson's table row: title, minutes, summary and new terms.
fn table_row(lesson: &Lesson) -> String {
    let terms: Vec<&str> = lesson.new_terms.iter().map(|term| term.as_str()).collect();
    format!(
        "| `{}` {} | {} | {} | {} |\n",
        lesson.id,
        lesson.title,
        lesson.minutes,
        lesson.about.lines().join(" "),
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
    let guide = std::fs::read_to_string("docs/lessons.md").unwrap();
    let tracks = built_in_lessons().iter().filter_map(|lesson| lesson.track).dedup();
    let mut course_minutes = 0;
    for track in tracks.filter(|&track| track != LessonTrack::Lecture) {
        let table: String = lessons_in_track(track).map(table_row).collect();
        assert!(guide.contains(&table), "docs/lessons.md should have this table:\n\n{table}");
        let heading = format!("## {}", track.heading());
        assert!(guide.contains(&heading), "{heading}");
        if let LessonTrack::Course(_) = track {
            let minutes: u16 = lessons_in_track(track).map(|lesson| lesson.minutes).sum();
            let heading = format!("{heading} ({minutes} minutes)");
            assert!(guide.contains(&heading) && minutes <= 90, "{heading}");
            course_minutes += minutes;
        }
    }
    assert!(guide.contains(&format!("The main course takes {course_minutes} minutes")));
}
