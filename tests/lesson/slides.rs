//! The slides follow the correct protocol, and the measurements on the last slide are accurate.

use paxoscope::lesson::{LessonFrame, built_in_lessons, lesson_frames};
use paxoscope::syntax::strip_markdown;
use serde_json::Value;

use crate::common::binary::paxoscope;

const COSTS_SLIDE: usize = 39;

fn frames() -> Vec<LessonFrame> {
    let mut lessons = built_in_lessons().iter();
    lesson_frames(lessons.find(|lesson| lesson.id == "slides").unwrap()).unwrap()
}

fn assert_costs_slide_says(frames: &[LessonFrame], phrase: &str) {
    let mut slide = frames.iter().filter(|frame| frame.page == COSTS_SLIDE);
    assert!(
        slide.any(|frame| strip_markdown(&frame.text)
            .replace('\u{a0}', " ")
            .contains(phrase)),
        "slide {COSTS_SLIDE} should say \"{phrase}\""
    );
}

/// Returns `metric` of a simulation with one client, no jitter, and `flags`.
fn measure(metric: &str, flags: &str) -> f64 {
    let directory = tempfile::tempdir().unwrap();
    let command = format!("simulate --json --clients 1 --jitter-ms 0 {flags}");
    let arguments: Vec<&str> = command.split(' ').collect();
    let output = paxoscope(directory.path(), &arguments);
    let report: Value = serde_json::from_str(&output.out).unwrap();
    report[metric].as_f64().unwrap()
}

#[test]
fn every_slide_runs_the_correct_protocol() {
    for frame in frames() {
        let context = frame.run.world().context();
        assert!(context.is_correct_paxos(), "slide {}", frame.page);
    }
}

#[test]
fn costs_slide_quotes_the_message_counts_of_its_run() {
    let frames = frames();
    let costs = frames.last().unwrap().run.costs();
    let command = costs.commands.values().next().unwrap();
    let election = costs.elections.values().next().unwrap();
    for phrase in [
        format!("A command takes {} messages", command.messages),
        format!("{} message delays", command.message_delays.unwrap()),
        format!("An election takes {} more", election.messages),
    ] {
        assert_costs_slide_says(&frames, &phrase);
    }
}

#[test]
fn costs_slide_quotes_the_results_of_simulate() {
    let frames = frames();
    let latency = measure(
        "median_latency_ms",
        "--leaders 1 --replicas 1 --service-ms 0 --disk-ms 0",
    );
    // The average includes the election and an unfinished command, which add less than 1.
    let messages = measure(
        "messages_per_command",
        "--leaders 1 --replicas 1 --acceptors 5",
    );
    for phrase in [
        format!("arrives after {latency} ms"),
        format!(
            "five acceptors, a command takes {} messages",
            messages.floor()
        ),
    ] {
        assert_costs_slide_says(&frames, &phrase);
    }
}
