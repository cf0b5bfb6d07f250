//! The slides follow the correct protocol, and the message counts on the last slide are accurate.

use paxoscope::lesson::format::strip_markdown;
use paxoscope::lesson::{LessonFrame, built_in_lessons, lesson_frames};

const COSTS_SLIDE: usize = 39;

/// Returns what the slides show after each key press.
fn slide_frames() -> Vec<LessonFrame> {
    lesson_frames(built_in_lessons().iter().find(|lesson| lesson.id == "slides").unwrap()).unwrap()
}

fn assert_costs_slide_says(frames: &[LessonFrame], phrase: &str) {
    let mut costs_frames = frames.iter().filter(|frame| frame.page == COSTS_SLIDE);
    assert!(
        costs_frames
            .any(|frame| strip_markdown(&frame.text).replace('\u{a0}', " ").contains(phrase)),
        "slide {COSTS_SLIDE} should say \"{phrase}\""
    );
}

#[test]
fn every_slide_runs_the_correct_protocol() {
    for frame in slide_frames() {
        let context = frame.run.world().context();
        assert!(context.is_correct_paxos(), "slide {}", frame.page);
    }
}

#[test]
fn costs_slide_quotes_the_message_counts_of_its_run() {
    let frames = slide_frames();
    let last_frame_without_plot = frames.iter().rfind(|frame| frame.timed_part.is_none());
    let costs = last_frame_without_plot.unwrap().run.costs();
    let command = costs.commands.values().next().unwrap();
    let election = costs.elections.values().next().unwrap();
    for phrase in [
        format!("A command takes {} messages", command.messages),
        format!("{} message delays", command.message_delays_to_complete.unwrap()),
        format!("An election takes {} more messages", election.messages),
    ] {
        assert_costs_slide_says(&frames, &phrase);
    }
}
