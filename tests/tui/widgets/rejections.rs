//! A rejection is red if it can preempt its leader. It is gray if it comes too *late* for that, or
//! if it carries a lower ballot.

use paxoscope::engine::protocol::ProcessId;
use paxoscope::tui::scene::picture::{NodeBadge, Rejection};
use ratatui::style::Color;

use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, page, play_at_random, sandbox, sandbox_after};

const RED_TEXT: Color = Color::Indexed(197);
const RED_FILL: Color = Color::Indexed(124);
const GRAY_TEXT: Color = Color::Indexed(244);

fn has_red(tui: &Tui) -> bool {
    tui.draw().0.content.iter().any(|cell| cell.fg == RED_TEXT || cell.bg == RED_FILL)
}

/// Opens a sandbox in which A2 has just rejected the p1a of L0, after L0 got promises from the
/// acceptors in `promises`.
fn rejection_after(promises: &str) -> Tui {
    sandbox_after(&format!(
        "elect L0; phase1 L0 {promises}; elect L1; phase1 L1 A1 A2; deliver L0>A2"
    ))
}

#[test]
fn only_a_rejection_that_is_awaited_is_red_in_the_picture_and_the_panels() {
    for panel_keys in ["", "tab m", "tab tab m"] {
        for (promises, is_awaited) in [("A0", true), ("A0 A1", false)] {
            let mut tui = rejection_after(promises);
            assert_eq!(has_red(tui.press(panel_keys).shows("✗")), is_awaited, "{}", tui.text());
            assert_eq!(has_red(tui.press("space").shows("✗")), is_awaited, "{}", tui.text());
            assert_eq!(tui.is_active(0), !is_awaited);
        }
    }
}

#[test]
fn late_rejection_says_so_on_screen_and_by_ear() {
    let mut tui = rejection_after("A0 A1");
    // At 80 columns, the wire of L1's p1a leaves room only for the word "late".
    tui.resize(100, 30);
    assert!(tui.shows(") late").description().contains("a late rejection"));
    tui.press("space").shows("late, ignored").shows("it has already finished phase 1");
    tui.press("tab tab m").shows("late, ignored").does_not_show("not needed");
}

#[test]
fn rejection_that_a_bug_counts_is_not_called_ignored() {
    let mut tui = sandbox();
    tui.apply("option bugs +stale_p1b; elect L0; phase1 L0 A0 A1; elect L0");
    tui.apply("deliver L0>A2 p1a(1.0); drop A2>L0; deliver L0>A2; deliver A2>L0");
    tui.shows("▲✗").does_not_show("ignored");
}

#[test]
fn page_that_hides_p2b_still_shows_the_rejection_that_it_narrates() {
    page("acceptors", 11).press("1").shows("A0 rejects").shows("rejects 1.0");
    let mut tui = page("stable-storage", 4);
    let screen = DrawnScreen::of(tui.press("c A 1 r enter 2").shows("rejects 0.0"));
    // This rejection carries no ballot, and its wire must not take the color of its command.
    assert_eq!(screen.buf[screen.lane_cells("▲")[0]].fg, GRAY_TEXT, "{screen}");
}

#[test]
fn rejection_that_will_preempt_does_not_share_the_label_of_a_late_one() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 A; phase2 L0 A0 A1");
    tui.apply("elect L1; phase1 L1 A1 A2; deliver L0>A2; propose L0 2 B; deliver L0>A2");
    assert!(has_red(tui.does_not_show("1–2")), "{}", tui.text());
}

#[test]
fn in_a_duel_over_several_slots_only_the_rejection_that_preempts_arrives_in_red() {
    let mut tui = sandbox();
    tui.press("> > > D");
    for _ in 0..70 {
        let messages = tui.press("space").scene().picture.messages;
        let delivered = messages.iter().find(|message| message.is_just_delivered());
        let is_red =
            delivered.is_some_and(|reply| reply.is_rejection() && !reply.is_late_rejection());
        assert_eq!(is_red, tui.text().contains("is preempted"), "{}", tui.text());
    }
}

#[test]
fn rejection_is_not_late_for_a_preempted_leader_that_has_become_active_again() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 A; elect L0");
    tui.apply("deliver L0>A0 p1a; deliver L0>A1 p1a; elect L1; elect L1; phase1 L1 A2");
    tui.apply("deliver L0>A2 p2a; deliver A2>L0; deliver A0>L0; deliver A1>L0");
    tui.apply("deliver L0>A2 p2a; deliver A2>L0").shows("L0 is preempted").shows("rejects 1.0");
}

#[test]
fn rejection_with_a_lower_ballot_is_neither_red_nor_late() {
    for panel_keys in ["", "tab m", "tab tab m"] {
        let mut tui = sandbox_after("elect L0; phase1 L0 A1 A2; propose L0 1 A");
        tui.apply("deliver L0>A0 p2a").press(panel_keys);
        assert!(!has_red(tui.shows("✗").does_not_show("late")), "{}", tui.text());
        tui.apply("deliver A0>L0 p2b");
        assert!(!has_red(tui.shows("✗")), "{}", tui.text());
    }
}

#[test]
fn red_rejection_always_carries_a_higher_ballot_than_that_of_its_leader() {
    let mut red_count = 0;
    for seed in crate::seeds(crate::full_case_count(20)) {
        play_at_random(seed, (80, 24), |tui| {
            for message in tui.scene().picture.messages {
                let (ProcessId::Leader(id), Some(Rejection::Preempting(_))) =
                    (message.envelope.to, message.rejection)
                else {
                    continue;
                };
                let ballot_num = tui.world().leader(id).unwrap().state.ballot_num;
                assert!(message.envelope.message.ballot() > Some(ballot_num), "{}", tui.text());
                red_count += 1;
            }
        });
    }
    crate::assert_default_seeds_cover(red_count > 0, red_count);
}

#[test]
fn leader_that_is_preempted_during_its_election_says_so_at_once() {
    // The rejection goes to the commander of ballot 0.0, so the scout of 1.0 keeps running.
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 A; elect L0");
    tui.apply("elect L1; elect L1; deliver L1>A0 p1a(1.1); deliver L0>A0 p2a; deliver A0>L0");
    let scene = tui.shows("L0 is preempted").shows("preempted by 1.1").scene();
    let badge = scene.picture.node("L0".parse().unwrap()).unwrap().badge;
    assert_eq!(badge, Some(NodeBadge::Preempted));
}

#[test]
fn delivered_rejection_with_a_lower_ballot_still_says_what_it_rejects() {
    let mut tui = sandbox_after("option lower_p2b exit; elect L0; phase1 L0 A0 A1; drop L0>A2");
    tui.apply("propose L0 1 A; deliver L0>A2; deliver A2>L0").shows(" rejects 0.0");
}
