//! Screens that have a lot to show, especially after a *takeover*, in which a new leader repeats
//! phase 2 for every slot. This file also tests large terminals and partitions.
//!
//! Labels and dots are defined in `src/tui/scene/picture.rs`. Messages for several slots can share
//! one label, such as `3▾ L1 p2a(0.1) slots 1–4`. Pressing 3 then delivers the oldest of them.

use paxoscope::engine::protocol::{AcceptorId, Slot};
use paxoscope::tui::app::Session;
use paxoscope::tui::scene::Scene;
use paxoscope::tui::scene::picture::Prominence;
use paxoscope::tui::widgets::screens::phone;
use paxoscope::tui::widgets::{
    DisplayOptions, buffer_to_string, render_cluster, render_cluster_to_fit,
};

use crate::common::screen::{Tui, lesson};
use crate::scaled_case_count;
use crate::tui::fixtures::{DrawnScreen, cluster, play_at_random, sandbox_after};

/// Returns the default sandbox just after L1 has taken over four slots.
pub(super) fn sandbox_after_takeover() -> Tui {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.repeat(">", 8).press("e enter >");
    tui
}

fn slide(number: u8) -> Tui {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", &number.to_string());
    tui
}

fn slot_of_last_message(tui: &Tui) -> Option<Slot> {
    tui.run_tree().last_action()?.envelope()?.message.slot()
}

#[test]
fn new_leader_has_one_label_per_acceptor_and_the_next_message_always_has_a_digit() {
    let mut tui = sandbox_after_takeover();
    // Opening and closing the drop prompt turns the dots back into labels.
    let text = tui.resize(100, 30).press("d esc").text();
    tui.resize(80, 24);
    assert_eq!(text.matches("p2a(0.1) slots 1–4").count(), 3, "{text}");
    for _ in 0..35 {
        let screen = DrawnScreen::of(&tui);
        assert!(screen.digits().contains_key(tui.next_message().unwrap()), "{screen}");
        tui.press("space");
    }
}

#[test]
fn digit_of_a_shared_label_delivers_its_messages_in_order() {
    let mut tui = sandbox_after_takeover();
    for slot in 1..=4 {
        assert_eq!(slot_of_last_message(tui.press("3")), Some(Slot(slot)));
    }
    tui.shows("p2b(0.1) slots 1–4");
}

#[test]
fn arrow_keys_single_out_a_message_and_dropping_it_leaves_a_gap() {
    let mut tui = sandbox_after_takeover();
    tui.resize(100, 30).press_until("down", 20, |tui| tui.text().contains("p2a(⟨0.1, 2, B⟩)"));
    tui.press("d enter").shows("p2a(0.1) slots 1,3–4");
}

#[test]
fn messages_share_a_label_only_from_three_on_and_a_duplicate_keeps_its_own() {
    let mut tui =
        sandbox_after("elect L0; deliver all; propose L0 1 put k a; propose L0 2 put k b");
    assert_eq!(DrawnScreen::of(&tui).digits().len(), 6);
    tui.apply("propose L0 3 put k c");
    assert_eq!(DrawnScreen::of(&tui).digits().len(), 3);
    tui.apply("duplicate L0>A1 p2a(0.0, 3, C)").shows("slots 1–2").shows("C⟩) ×2");
}

#[test]
fn phone_says_how_many_messages_a_digit_stands_for() {
    let list = phone::render_tap_targets(&sandbox_after_takeover().app).unwrap();
    assert_eq!(buffer_to_string(&list.rows).matches(", then 3 more").count(), 3);
}

#[test]
fn large_terminal_is_filled_and_folds_like_a_small_one() {
    for seed in crate::seeds(scaled_case_count(3).max(2)) {
        play_at_random(seed, (200, 50), |tui| {
            let screen = DrawnScreen::of(tui);
            let text = screen.to_string();
            assert!(text.starts_with(" Sandbox") && text.lines().count() == 50, "{screen}");
            let messages = tui.scene().picture.messages;
            for folded in messages.iter().filter(|message| message.prominence == Prominence::Folded)
            {
                assert_eq!(screen.message_label(folded.envelope), None, "{screen}");
            }
        });
    }
}

#[test]
fn five_acceptors_in_a_partition_stay_boxes_in_their_order() {
    for side in ["L 0 A 0 A 1", "A 3 A 4"] {
        let mut tui = slide(31);
        tui.press(&format!("o right right enter n {side} enter"));
        let screen = DrawnScreen::of(tui.shows("no quorum: 2 of 5").shows(" quorum: 3 of 5"));
        let boxes = [0, 1, 2, 3, 4].map(|id| screen.node_area(AcceptorId(id).into()));
        assert!(boxes.is_sorted_by_key(|area| area.x) && boxes[0].height > 1, "{screen}");
    }
}

#[test]
fn slides_show_their_arrowheads_vote_count_and_lost_vote_and_the_title_only_once() {
    assert_eq!(DrawnScreen::of(&slide(15)).lane_cells("▲").len(), 1);
    assert_eq!(DrawnScreen::of(&slide(28)).lane_cells("▼").len(), 1);
    slide(36).shows("L0 heard ● ○ ○ 1 to go");
    slide(38).press("space").shows("✗ lost ⟨0.0, 1, A⟩");
    assert_eq!(slide(1).text().matches("Moderately Complex").count(), 1);
}

#[test]
fn broadcast_has_its_wires_beside_the_labels_of_another_leader() {
    super::wires::assert_broadcast_fans_out(&sandbox_after("elect L0; elect L1"));
}

#[test]
fn side_panels_never_cut_off_a_message_or_a_tuple_without_an_ellipsis() {
    let mut tui = sandbox_after_takeover();
    tui.resize(120, 36).redraw().press("3 tab").shows("p2a⟨0.1,1,A⟩").shows("propose(4, D)");
    tui.press("tab");
    for _ in 0..20 {
        for row in tui.press("space").text().lines() {
            let panel: String = row.chars().skip(82).collect();
            assert!(
                panel.ends_with('…')
                    || panel.matches(['(', '⟨']).count() == panel.matches([')', '⟩']).count(),
                "{panel}"
            );
        }
    }
}

#[test]
fn next_message_gets_its_own_label_if_the_shared_digit_would_deliver_another() {
    let mut tui = sandbox_after_takeover();
    tui.apply("deliver L1>A0 p2a(0.1, 4, D)").press("left");
    let mut tui = Tui::run(tui.run_tree());
    let screen = DrawnScreen::of(tui.press("d esc").shows("3▾ L1 p2a(0.1) slots 1–3"));
    let label = screen.message_label(tui.next_message().unwrap());
    assert!(label.unwrap().contains("D⟩"), "{screen}");
}

#[test]
fn command_that_a_takeover_forces_is_written_out_on_screen_and_in_a_figure() {
    let mut tui = sandbox_after(
        "elect L0; deliver all; propose L0 1 A; propose L0 2 B; propose L0 3 C; deliver all; \
         propose L1 3 D; elect L1; phase1 L1 A0 A1",
    );
    let figure = render_cluster(&Scene::figure(&tui.scene()), DisplayOptions::default(), (80, 24));
    for text in [tui.resize(100, 30).text(), buffer_to_string(&figure)] {
        assert_eq!(text.matches("p2a(⟨0.1, 3, C⟩)").count(), 3, "{text}");
        assert_eq!(text.matches("slots 1–2").count(), 3, "{text}");
    }
}

#[test]
fn blocked_messages_in_the_middle_of_a_three_way_partition_have_no_arrowhead() {
    sandbox_after("elect L1; partition L0 A0 R0 | L1 A1 | A2 R1")
        .shows("●● held")
        .does_not_show("◃");
}

#[test]
fn figure_has_no_rows_for_the_messages_behind_a_shared_label() {
    let tui = sandbox_after_takeover();
    let figure = Scene::figure(&tui.scene());
    let text = buffer_to_string(&render_cluster_to_fit(&figure, DisplayOptions::default(), 200));
    assert!(text.contains("slots 1–4") && !text.contains("\n\n\n\n"), "{text}");
}

#[test]
fn takeover_of_several_slots_names_their_commands_the_winning_ballot_and_the_free_slots() {
    let mut tui = Tui::sandbox(cluster(3, 3, 2));
    tui.apply("propose L0 2 v1; propose L0 4 v3; elect L0; phase1 L0 A0 A1");
    tui.apply("phase2 L0 2 A0 A1; phase2 L0 4 A1; propose L1 4 v2; propose L1 5 v2");
    tui.apply("elect L1 1; phase1 L1 A0 A2 A1; phase2 L1 4 A0; phase2 L1 5 A1");
    tui.apply("elect L2 2; phase1 L2 A1 A0");
    tui.shows("It must propose v1 for slot 2, v2 for slot 4 and v2 for slot 5.");
    tui.shows("Slots 1 and 3 look free. In slot 4, v2 (1.1) beats v3 (0.0).");
}

#[test]
fn takeover_that_replaces_a_command_names_the_other_slots_in_a_note() {
    let mut tui = sandbox_after("propose L0 1 v1; propose L0 2 v2; elect L0; deliver all");
    tui.apply("propose L1 2 v3; propose L1 3 v4; elect L1; phase1 L1 A0 A1");
    tui.shows("It must propose v2, not v3, because A1 reported ⟨0.0, 2, v2⟩.");
    tui.shows("Slot 3 looks free. L1 must also propose v1 for slot 1.");
}

#[test]
fn takeover_note_shortens_its_list_to_fit_one_row() {
    let mut tui = sandbox_after("propose L0 1 v1; propose L0 2 v2; propose L0 3 v3");
    tui.apply("propose L0 5 v4; elect L0; deliver all");
    tui.apply("propose L1 5 v5; elect L1; phase1 L1 A0 A1");
    tui.shows("Slot 4 looks free. L1 must also propose ⟨1, v1⟩, ⟨2, v2⟩ and ⟨3, v3⟩.");
}

#[test]
fn command_that_is_proposed_for_two_free_slots_is_not_listed_twice() {
    let mut tui = sandbox_after("propose L0 1 v1; elect L0; deliver all");
    tui.apply("propose L1 2 v3; propose L1 3 v3; elect L1; phase1 L1 A0 A1");
    tui.shows("Slots 2 and 3 look free.");
    let note = tui.scene().narration.pop().unwrap().text;
    assert_eq!(
        note,
        "Slots 2 and 3 look free. Slot 1 is decided already, but L1 repeats phase 2 for it."
    );
}

#[test]
fn takeover_of_many_slots_counts_them() {
    let commands = "put k v; deliver all; ".repeat(9);
    let mut tui = sandbox_after(&format!("elect L0; deliver all; {commands}elect L1"));
    tui.apply("phase1 L1 A0 A1").shows("9 commands for slots 1–9");
}

#[test]
fn acceptor_shows_five_pvalues_at_80x24() {
    let tui = sandbox_after(
        "elect L0; deliver all; put k a; deliver all; put k b; deliver all; \
         elect L1; deliver all; put k c; deliver all",
    );
    let contents = DrawnScreen::of(&tui).box_contents("A0".parse().unwrap());
    assert_eq!(contents.matches('⟨').count(), 5, "{contents}");
}
