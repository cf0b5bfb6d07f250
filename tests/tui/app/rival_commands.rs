//! The key `v`, which gives two leaders different proposals for the same slot.
//!
//! It records a *plan*: the steps of a takeover in which the new leader must propose the old
//! leader's command. Space takes them one at a time. `t` toggles timed mode.

use paxoscope::engine::protocol::Cluster;
use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;

fn default_sandbox() -> Tui {
    Tui::of(Session::default_sandbox())
}

/// Presses `v`, and then Space until the plan ends. Returns the last screen.
fn play_to_the_end(tui: &mut Tui) -> String {
    tui.press("v").shows("take over");
    tui.press_until("space", 150, |tui| tui.run_tree().steps_ahead() == 0);
    tui.text()
}

#[test]
fn plan_works_at_step_0_and_explains_itself() {
    let mut tui = default_sandbox();
    tui.press("f v").shows("L0 wants A in slot 1, but L1 wants B");
    tui.shows("[⟨1, A⟩]").shows("[⟨1, B⟩]");
    // Going back doesn't lose the plan.
    tui.press("space space left left");
    tui.press_until("space", 15, |tui| tui.is_active(1));
    tui.shows("It must propose A, not B");
    assert_eq!(tui.run_tree().steps_ahead(), 0);
    let log_length = |tui: &Tui| tui.world().replicas()[1].state.log.len();
    tui.press_until(">", 10, |tui| log_length(tui) == 2);
}

#[test]
fn plan_works_at_any_step_and_after_other_faults() {
    let starts = ["", "> > p enter > > >", "> > c A 0", "> > c L 0 > > r L 0"];
    for (keys, presses) in
        sample_in_debug_build(itertools::iproduct!(starts, [0, 1, 4, 9, 13, 18, 22]))
    {
        let mut tui = default_sandbox();
        tui.press(keys).repeat("space", presses);
        let screen = play_to_the_end(&mut tui);
        assert!(screen.contains(", not "), "{keys}, {presses}:\n{screen}");
    }
}

#[test]
fn plan_works_in_other_clusters_and_on_a_slide() {
    let five = Cluster { acceptors: 5, leaders: 3, replicas: 3, ..Cluster::default() };
    for cluster in [five, Cluster::new_colocated(3, 1)] {
        let screen = play_to_the_end(&mut Tui::sandbox(cluster));
        assert!(screen.contains("It must propose A, not B"), "{screen}");
    }
    let mut tui = Tui::lesson(&lesson("slides"));
    let screen = play_to_the_end(tui.enter("j", "30"));
    assert!(screen.contains("It must propose B, not C"), "{screen}");
}

#[test]
fn impossible_plan_is_rejected_with_a_reason() {
    for (keys, reason) in
        [("c L 1", "no other leader is up"), ("c A 0 c A 1", "no leader can get elected")]
    {
        let mut tui = default_sandbox();
        let step = tui.press(keys).step_number();
        tui.press("v").shows(reason);
        assert_eq!(tui.step_number(), step);
    }
    default_sandbox().press("D v").shows("End the duel first");
}

#[test]
fn plan_leaves_the_captions_of_the_default_run_alone() {
    let mut tui = default_sandbox();
    tui.repeat("space", 8).enter("C", "Mine");
    tui.repeat("space", 6).press("home v");
    assert_eq!(tui.run_tree().captioned_nodes().count(), 1);
    tui.press("j").shows("Mine");
}

#[test]
fn plan_works_on_every_slide() {
    for page in 1..=39 {
        let mut tui = Tui::lesson(&lesson("slides"));
        tui.enter("j", &page.to_string()).press("v").shows("take over");
        tui.press("end").shows(", not ");
    }
}

#[test]
fn new_leader_keeps_its_own_command_if_a_bug_makes_it_ignore_pvalues() {
    let mut tui = default_sandbox();
    tui.enter(":", "option bugs +ignore_pvalues").press("v end");
    assert!(tui.shows("[⟨1, B⟩]").is_active(1));
}

#[test]
fn toggling_timed_mode_does_not_bring_back_a_plan_that_was_undone() {
    let mut tui = default_sandbox();
    tui.apply("elect L0; deliver all").press("v left t space");
    assert_eq!(tui.run_tree().steps_ahead(), 0);
}

#[test]
fn rival_commands_and_a_new_duel_are_refused_after_a_reconfiguration() {
    let mut tui = Tui::sandbox(Cluster { standby: 2, ..Cluster::default() });
    tui.press(">").apply("reconfigure A0 A1 A3");
    for key in ["v", "D"] {
        tui.press(key).shows("after a reconfiguration");
        assert!(tui.app.was_last_input_refused());
    }
    tui.apply("option on_preempted rescout").press("D").shows("no longer retry at once");
}

#[test]
fn fault_menu_says_that_rival_commands_use_a_new_slot() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("f").press_until("down", 30, |tui| tui.text().contains("want different commands"));
    tui.shows("in a new slot");
}
