//! The animation of a step: the message travels, the receiver changes, and the replies leave.
//!
//! Labels and dots are defined in `src/tui/scene/picture.rs`. Messages for several slots can share
//! one label, such as `p2a(0.1) slots 1–4`.

use std::collections::BTreeSet;

use paxoscope::tui::app::Session;
use ratatui::layout::Rect;

use crate::common::screen::{Tui, lesson};
use crate::engine::timeline::link;

use crate::tui::fixtures::{DrawnScreen, sandbox, sandbox_after};

const REDRAW_MILLISECONDS: u64 = 40;

fn animated(mut tui: Tui) -> Tui {
    tui.app.set_animation(true);
    tui
}

/// Lets the animation finish, and returns each screen of it, including the final one.
fn record_animation(tui: &mut Tui) -> Vec<DrawnScreen> {
    let mut screens = vec![DrawnScreen::of(tui)];
    while tui.app.needs_frequent_ticks() {
        assert!(screens.len() < 20, "the animation takes too long");
        tui.wait(REDRAW_MILLISECONDS);
        screens.push(DrawnScreen::of(tui));
    }
    screens
}

/// Returns the area of the label of a message on the link `wanted`, such as `A2>L0`.
fn label_on(screen: &DrawnScreen, wanted: &str) -> Option<Rect> {
    screen.labels().find_map(|(envelope, area)| (link(envelope) == wanted).then_some(area))
}

#[test]
fn reply_travels_to_its_leader_before_the_leader_or_the_narration_changes() {
    let before = "propose L0 1 put k v; elect L0; phase1 L0 A0; deliver L0>A2";
    let mut tui = animated(sandbox_after(before));
    let screens = record_animation(tui.press("space"));
    let arrival = screens.iter().position(|screen| label_on(screen, "A2>L0").is_none());
    let (before, after) = screens.split_at(arrival.unwrap());

    let places: Vec<Rect> = before.iter().filter_map(|screen| label_on(screen, "A2>L0")).collect();
    assert!(places.windows(2).all(|pair| pair[1].x <= pair[0].x && pair[1].y <= pair[0].y));
    assert!(places[places.len() - 1].x + 30 < places[0].x, "{places:?}");
    for screen in before {
        let text = screen.to_string();
        assert!(text.contains("1 to go") && text.contains("Last: A2 adopts"), "{screen}");
        assert!(!text.contains("ACTIVE") && !text.contains("delivered"), "{screen}");
    }

    assert!(after.iter().all(|screen| screen.to_string().contains("ACTIVE")));
    let places = after.iter().filter_map(|screen| label_on(screen, "L0>A2"));
    let columns: BTreeSet<u16> = places.map(|area| area.x).collect();
    assert!(columns.len() > 3, "{columns:?}");
}

#[test]
fn moving_labels_stay_off_the_boxes_and_end_in_the_still_picture() {
    let (mut moving, mut still) = (animated(sandbox()), sandbox());
    for _ in 0..22 {
        moving.wait(1_000);
        let screens = record_animation(moving.press("space"));
        for screen in &screens {
            for (_, label) in screen.labels() {
                assert!(screen.nodes().all(|(_, area)| !area.intersects(label)), "{screen}");
            }
        }
        assert_eq!(moving.text(), still.press("space").text());
    }
}

#[test]
fn key_pressed_during_an_animation_ends_it_and_still_takes_effect() {
    let mut tui = animated(sandbox_after("elect L0"));
    tui.press("space").does_not_show("A0 adopts");
    tui.press("c").shows("ballot_num: 0 → 0.0").shows("[A0]");
    assert!(!tui.app.needs_frequent_ticks());
}

#[test]
fn steps_of_a_key_that_is_held_down_are_not_animated() {
    let mut tui = animated(sandbox());
    tui.press("space");
    for step in 2..12 {
        tui.wait(33);
        tui.press("space").shows(&format!("step {step} "));
        assert!(!tui.app.needs_frequent_ticks());
    }
}

#[test]
fn autoplay_and_slides_are_animated_too() {
    let mut tui = animated(Tui::of(Session::default_sandbox()));
    tui.press("g").wait(1_000);
    assert!(tui.scene().picture.motion.is_some());

    let mut slides = Tui::lesson(&lesson("slides"));
    slides.enter("j", "11");
    let mut slides = animated(slides);
    slides.press("space").does_not_show("delivered").wait(500);
    slides.shows("delivered");
}

#[test]
fn one_message_leaves_a_shared_label_and_its_reply_joins_another() {
    let mut tui = super::dense_screens::sandbox_after_takeover();
    // Use a tall screen. With fewer rows, the replies would wait right next to A0, and would have
    // no distance to travel.
    tui.resize(100, 36).press("3 3");
    let screens = record_animation(animated(tui).press("3"));
    let has_both = |shared: &str, single: &str| {
        screens
            .iter()
            .map(DrawnScreen::to_string)
            .any(|text| text.contains(shared) && text.contains(single))
    };
    assert!(has_both("3–4", "p2a(⟨0.1, 3, C⟩)"), "{}", screens[2]);
    assert!(has_both("p2b(0.1) slots 1–3", "p2b(0.1, 3)"), "{}", screens[screens.len() - 2]);
}

#[test]
fn no_dot_turns_into_a_label_while_another_message_travels() {
    let mut tui = sandbox();
    tui.press("> v >");
    let mut tui = animated(tui);
    for _ in 0..8 {
        let before = DrawnScreen::of(&tui);
        let during = DrawnScreen::of(tui.press("space"));
        for (dot, _) in before.dots() {
            assert_eq!(during.message_label(dot), None, "{before}\n{during}");
        }
        record_animation(&mut tui);
    }
}

#[test]
fn broadcast_that_follows_a_win_never_moves_back_up() {
    let mut tui = sandbox();
    tui.press("v end page-up");
    let screens = record_animation(animated(tui).press("space"));
    let rows: Vec<_> =
        screens.iter().filter_map(|screen| Some(label_on(screen, "L1>A0")?.y)).collect();
    assert!(rows.is_sorted() && rows.first() < rows.last(), "{rows:?}");
}
