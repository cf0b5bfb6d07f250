//! A lesson page of kind `Demo` can have `stages`, which continue it with more text and actions.
//! Each stage takes one key press.

use std::sync::Arc;

use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::{lesson_frames, parse_and_validate};

use super::lesson_source;

const PAGES: &str = r#"pages: [
    Page(title: "One", say: "a", kind: Demo(actions: ["elect L0"], stages: [
        (say: "b", actions: ["phase1 L0 A0"], expect: ["L0.active: false"]),
        (say: "c"),
        (say: "d", actions: ["phase1 L0 A1"], expect: ["L0.active: true"]),
    ])),
    Page(title: "Two", say: "e"),
]"#;

fn first_error(pages: &str) -> String {
    let errors = parse_and_validate("x.ron", &lesson_source(pages)).unwrap_err();
    errors[0].to_string()
}

#[test]
fn each_stage_is_one_frame_that_continues_the_run() {
    let (parsed, _) = parse_and_validate("x.ron", &lesson_source(PAGES)).unwrap();
    let frames = lesson_frames(&Arc::new(parsed)).unwrap();
    let frames: Vec<_> = frames
        .iter()
        .map(|frame| (frame.page, frame.text.as_str(), frame.run.step_number()))
        .collect();
    assert_eq!(frames, [(1, "a", 1), (1, "b", 3), (1, "c", 3), (1, "d", 5), (2, "e", 5)]);
}

#[test]
fn false_assertion_in_a_stage_is_reported() {
    let error = first_error(&PAGES.replace("active: false", "active: true"));
    assert!(error.contains("L0.active"), "{error}");
}

#[test]
fn demo_with_a_goal_is_rejected() {
    let error = first_error(&PAGES.replace("stages:", r#"goal: Active("L0"), stages:"#));
    assert!(error.contains("unknown field `goal`"), "{error}");
}

#[test]
fn long_page_is_laid_out_from_a_sample_that_includes_its_first_and_last_frames() {
    let stages = r#"(say: "a", actions: ["wait"]),"#.repeat(100);
    let pages = format!(r#"pages: [Page(title: "One", kind: Demo(stages: [{stages}]))]"#);
    let (parsed, _) = parse_and_validate("x.ron", &lesson_source(&pages)).unwrap();
    let frames = lesson_frames(&Arc::new(parsed)).unwrap();
    let steps: Vec<_> = frames[0].runs_for_layout.iter().map(RunTree::step_number).collect();
    assert_eq!((steps.len(), steps[0], steps[31]), (32, 0, 100));
}
