//! What a question, a task, a page and a sandbox each reveal and highlight.
//!
//! These tests check the [`Scene`], the data from which a screen is drawn, and not the drawing.

use paxoscope::tui::scene::picture::{MessageView, Prominence};
use paxoscope::tui::scene::{Scene, SceneInput, Spoiler, StatusLineTopic};

use super::fixtures::{TASK_PAGE, for_each_lesson_frame, sample_page, sandbox_after};
use crate::common::screen::Tui;
use crate::engine::timeline::link;

/// Names the things in `scene` that could give away the answer to a lesson's question.
fn giveaways(scene: &Scene<'_>) -> Vec<&'static str> {
    let picture = &scene.picture;
    let is_marked_as_rejection = |message: &MessageView<'_>| {
        message.rejection.or(scene.run_view.rejection(message.envelope, None)).is_some()
    };
    let mut tallies = picture.nodes.iter().flat_map(|node| &node.tally);
    let giveaways = [
        ("rejection", picture.messages.iter().any(is_marked_as_rejection)),
        ("quorum", picture.sides.iter().any(|side| side.quorums.is_some())),
        ("tally", tallies.any(|tally| tally.has_changed)),
        ("progress", scene.progress.is_some()),
        ("next", scene.narration.iter().any(|line| line.topic == StatusLineTopic::Next)),
    ];
    giveaways.into_iter().filter(|(_, is_shown)| *is_shown).map(|(name, _)| name).collect()
}

/// Returns the sender and receiver of each highlighted message, as in `L0>A0`.
fn highlighted_links(scene: &Scene<'_>) -> Vec<String> {
    scene
        .picture
        .messages
        .iter()
        .filter(|message| message.prominence == Prominence::Highlighted)
        .map(|message| link(message.envelope))
        .collect()
}

/// Actions that end when L0 receives A0's rejection of its p1a.
const REJECTED: &str = "elect L0; elect L1; deliver L1>A0; deliver L0>A0; deliver A0>L0";

#[test]
fn sandbox_hides_nothing() {
    assert_eq!(
        giveaways(&sandbox_after(REJECTED).scene()),
        ["rejection", "quorum", "tally", "progress", "next"]
    );
}

#[test]
fn open_questions_and_exported_exercises_do_not_give_their_answers_away() {
    let mut hidden_rejections = 0;
    for_each_lesson_frame(|tui| {
        let (frame, on_screen) = (tui.frame(), tui.scene());
        if !frame.is_exercise() {
            return;
        }
        let mut scenes = vec![Scene::figure(&on_screen)];
        if frame.page_spec().keeps_marks {
            let mut shown = giveaways(&on_screen);
            shown.retain(|giveaway| !["rejection", "quorum"].contains(giveaway));
            assert_eq!(shown, [""; 0], "{}/{}", frame.lesson.id, frame.page);
        } else {
            scenes.push(Scene::of(&SceneInput::for_page(&frame.run, frame)));
            scenes.extend(frame.is_awaiting_answer().then_some(on_screen));
        }
        for scene in scenes {
            assert_eq!(giveaways(&scene), [""; 0], "{}/{}", frame.lesson.id, frame.page);
            hidden_rejections += scene
                .picture
                .messages
                .iter()
                .filter(|message| message.envelope.message.is_rejection())
                .count();
        }
    });
    assert!(hidden_rejections > 0);
}

#[test]
fn task_suggests_no_message() {
    let tui = sample_page(TASK_PAGE);
    let scene = tui.scene();
    assert_eq!(scene.run_view.spoiler, Some(Spoiler::Solution));
    assert_eq!(highlighted_links(&scene), [""; 0]);
    assert_eq!(giveaways(&scene), ["quorum"]);
}

#[test]
fn sandbox_highlights_the_next_message_unless_a_rejection_has_just_arrived() {
    assert_eq!(highlighted_links(&sandbox_after("elect L0").scene()), ["L0>A0"]);
    assert_eq!(highlighted_links(&sandbox_after(REJECTED).scene()), ["A0>L0"]);
}

#[test]
fn page_and_its_exported_figure_highlight_the_new_reply_and_not_the_next_message() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", setup: ["elect L0"], kind: Walkthrough(actions: ["deliver L0>A0", "deliver L0>A1"], after: "Done."))"#,
    );
    tui.press_until("space", 3, |tui| tui.step_number() == 2);
    assert_eq!(link(tui.next_message().unwrap()), "L0>A1");
    assert_eq!(highlighted_links(&tui.scene()), ["A0>L0"]);
    assert_eq!(highlighted_links(&Scene::figure(&tui.scene())), ["A0>L0"]);
}

#[test]
fn task_can_hide_the_last_step_of_its_setup_but_narrates_the_students_steps() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", hides_last_step: true, setup: ["elect L0", "deliver L0>A0"],
            kind: Task(goal: Active("L0"), hints: ["H"], solution: ["deliver L0>A1", "deliver A0>L0", "deliver A1>L0"]))"#,
    );
    let narrates_last_step =
        |scene: Scene<'_>| scene.narration.iter().any(|line| line.topic.is_last_step());
    assert!(!narrates_last_step(tui.scene()));
    assert!(narrates_last_step(tui.press("1").scene()));
}
