//! The panel's Costs tab: its counts of messages and delays, and its measurements in timed mode.

use crate::tui::fixtures::{sandbox, sandbox_after, scenario_with};

#[test]
fn direct_proposal_is_timed_from_its_arrival() {
    let tui = sandbox_after(
        "elect L0; deliver all; propose L0 1 A; deliver all; propose L0 2 B; deliver all",
    );
    let costs = tui.run_tree().costs().commands;
    let delays: Vec<_> = costs.values().map(|cost| cost.message_delays_to_complete).collect();
    assert_eq!(delays, [Some(4), Some(4)]);
}

#[test]
fn election_costs_the_same_if_it_starts_before_the_first_step() {
    let mut tui = scenario_with("cluster: (leaders: 1), options: (start: run)");
    let costs = tui.apply("deliver all").run_tree().costs().elections;
    let cost = costs.values().next().unwrap();
    assert_eq!((cost.messages, cost.message_delays_to_complete), (6, Some(2)));
}

#[test]
fn costs_say_what_they_leave_out() {
    let mut tui = sandbox_after("option garbage_collection true");
    tui.resize(120, 36).press_until("tab", 6, |tui| tui.text().contains("message delays"));
    tui.shows("Not counted: progress and collect");

    let mut tui = sandbox_after("crash A0; crash A1; crash L1");
    tui.resize(120, 36).press("t g").wait(15_000);
    tui.does_not_show("the last 20 s").wait(10_000);
    tui.shows("the last 20 s");
}

#[test]
fn costs_keep_messages_and_delays_apart_after_a_long_duel() {
    let mut tui = sandbox();
    tui.press("D").repeat("space", 60).press("D").repeat("space", 40).repeat("tab", 5);
    tui.shows("46 6 + 10 election");
}

#[test]
fn measurements_include_the_current_step() {
    let mut tui = sandbox();
    tui.press("t").press_until("space", 80, |tui| tui.text().contains("receives the response"));
    tui.shows("latency ").shows(" ms");
}

#[test]
fn decided_command_is_said_to_wait_for_an_election_only_if_its_decision_is_lost() {
    let mut tui = sandbox();
    let costs = tui.press("> > p enter end").repeat("space", 5).run_tree().costs().commands;
    assert_eq!(costs.values().next().unwrap().election_delays, 0);

    let tui = sandbox_after(
        "elect L0; deliver all; put k v; deliver C0>R0; deliver R0>L0; deliver R0>L1; \
         phase2 L0 A0 A1; drop L0>R0; drop L0>R1; crash L0; elect L1; deliver all",
    );
    assert!(tui.run_tree().costs().commands.values().next().unwrap().election_delays > 0);
}
