//! Checks that `check-log` agrees with the handout on its format and with the lessons.

use paxoscope::cli::log_check::{LogRule, check_log, export_log};
use paxoscope::lesson::format::LessonTrack;
use paxoscope::lesson::{FrameKind, built_in_lessons, lesson_frames};
use strum::VariantArray;

use super::violation;

#[test]
fn every_rule_refers_to_a_course_or_implementation_lesson() {
    for rule in LogRule::VARIANTS {
        let id = rule.lesson_id();
        let lesson = built_in_lessons().iter().find(|lesson| lesson.id == id);
        let track = lesson.and_then(|lesson| lesson.track);
        assert!(
            matches!(track, Some(LessonTrack::Course(_) | LessonTrack::Implement)),
            "{rule:?} refers to {id}, whose track is {track:?}"
        );
    }
}

#[test]
fn example_on_the_format_page_is_a_valid_log() {
    let page = std::fs::read_to_string("assets/handout/log-format.md").unwrap();
    let example = page.split("```").find(|block| block.starts_with("json"));
    let summary = check_log(example.unwrap().as_bytes()).unwrap();
    assert_eq!((summary.events, summary.chosen_slots), (8, 1));
}

#[test]
fn lesson_quotes_real_log_lines_and_diagnostics() {
    let lesson = built_in_lessons().iter().find(|lesson| lesson.id == "debug-from-logs").unwrap();
    let (mut events, mut errors) = (0, 0);
    for frame in lesson_frames(lesson).unwrap() {
        let log = export_log(&frame.run).unwrap();
        let mut texts = vec![&frame.text];
        if let FrameKind::Answer(choices) = &frame.kind {
            texts.extend(choices.iter().map(|choice| &choice.text));
        }
        for code in texts.iter().flat_map(|text| text.split('`').skip(1).step_by(2)) {
            if code.starts_with('{') {
                assert!(log.lines().any(|line| line == code), "no {code} in:\n{log}");
                events += 1;
            } else if code.starts_with("error:") {
                let (_, diagnostic) = violation(&log).unwrap();
                assert_eq!(diagnostic.render("run.log").lines().next(), Some(code));
                errors += 1;
            }
        }
    }
    assert!(events >= 5 && errors >= 2, "{events} events, {errors} errors");
}
