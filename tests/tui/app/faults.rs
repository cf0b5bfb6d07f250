//! Injecting crashes, lost messages, partitions and bugs in the sandbox.
//!
//! A fault is typed as its key and then its target: `c A 1` crashes A1, `d 2` drops the message
//! numbered 2, and `enter` takes the suggested target. `f` opens the fault menu. `docs/keys.md`
//! lists all keys.

use paxoscope::engine::protocol::{AcceptorId, Cluster, LeaderId, Slot};
use paxoscope::tui::app::ClickTarget;
use paxoscope::tui::scene::picture::MessageState;

use crate::common::screen::Tui;

use crate::tui::fixtures::{DrawnScreen, cluster, sandbox, sandbox_after, scenario_with};

/// Returns the names of the acceptors that L0 can reach.
fn reachable_from_l0(tui: &Tui) -> Vec<String> {
    let world = tui.world();
    let reachable = world
        .cluster()
        .acceptors()
        .filter(|id| world.is_link_intact(LeaderId(0).into(), (*id).into()));
    reachable.map(|id| id.to_string()).collect()
}

#[test]
fn crashed_acceptor_shows_its_disk_and_recovers_from_it() {
    let mut tui = sandbox_after("elect L0; deliver all");
    tui.press("c A 1").shows("CRASHED").shows("on disk");
    let contents = DrawnScreen::of(&tui).box_contents(AcceptorId(1).into());
    assert!(contents.contains("ballot_num:0.0"), "{contents}");
    tui.press("r enter").does_not_show("CRASHED");
    assert!(tui.world().acceptors()[1].state.ballot_num.is_some());
}

#[test]
fn crashed_leader_lists_the_fields_it_lost() {
    let mut tui = sandbox_after("elect L0; deliver all");
    tui.press("c enter").shows("active: lost");
    assert!(!tui.is_up("L0"), "the active leader is the default target");
}

#[test]
fn pressing_only_space_elects_a_successor_to_a_crashed_leader() {
    let mut tui = sandbox_after("elect L0; deliver all; crash L0");
    tui.press_until("space", 40, |tui| tui.is_active(1));
}

#[test]
fn crash_takes_down_all_roles_of_a_server() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(3, 1));
    tui.press("c A 1");
    assert!(["R1", "L1", "A1"].iter().all(|name| !tui.is_up(name)));
}

#[test]
fn node_prompt_waits_for_a_second_digit_in_a_large_cluster() {
    let mut tui = Tui::sandbox(cluster(13, 1, 1));
    tui.press("c A 1 2 c A 1 enter");
    assert!(!tui.is_up("A12") && !tui.is_up("A1"));
    assert_eq!(tui.step_number(), 2);
}

#[test]
fn node_name_without_an_action_changes_nothing() {
    let mut tui = sandbox_after("elect L0");
    tui.press("A 2").shows("Type the action first");
    assert_eq!(tui.step_number(), 1);
}

#[test]
fn impossible_faults_are_rejected_with_a_reason() {
    for (keys, reason) in [
        ("r", "No node is down."),
        ("h", "No link is cut."),
        ("d", "No message is in flight."),
        ("f y", "No node is waiting for a reply."),
        ("F", "No bug has affected this run, so"),
        ("c A 7", "This cluster has no A7."),
        ("e A 0", "A0 is not a leader."),
        ("f w L 0", "L0 is not an acceptor."),
    ] {
        let mut tui = sandbox();
        tui.press(keys).shows(reason);
        assert_eq!(tui.step_number(), 0, "{keys}");
    }
}

#[test]
fn replay_without_the_bug_says_if_the_bug_affected_the_initial_state() {
    let scenario = "Scenario(format: 1, options: (start: run, bugs: [no_tiebreak]))";
    let mut tui = sandbox();
    tui.app.open_file_contents("run.ron", scenario).unwrap();
    for keys in ["F", "space F"] {
        tui.press(keys).shows("A bug affected this run before its first step");
    }
}

#[test]
fn dropped_message_is_marked_and_can_be_resent() {
    let mut tui = sandbox_after("elect L0");
    tui.press("d 2").shows("⊘").shows("lost");
    assert_eq!(tui.run_tree().messages_in_flight().count(), 2);
    tui.press("f y enter").shows("L0→A1 p1a(0.0)");
    assert_eq!(tui.run_tree().messages_in_flight().count(), 3);
}

#[test]
fn duplicated_message_shows_its_count() {
    sandbox_after("elect L0").press("f u 2").shows("p1a(0.0) ×2");
}

#[test]
fn undeliverable_message_has_no_number_and_a_click_on_it_says_why() {
    for (fault, reason) in
        [("crash A1", "A1 is down"), ("partition A1", "a partition separates L0 from A1")]
    {
        let mut tui = sandbox_after(&format!("elect L0; {fault}"));
        let scene = tui.scene();
        let held = scene
            .picture
            .messages
            .iter()
            .find(|message| message.state != MessageState::Deliverable)
            .unwrap();
        assert_eq!(held.digit, None);
        let target = ClickTarget::Message(held.envelope.clone());
        tui.click(&target);
        tui.shows(reason);
    }
}

#[test]
fn partition_shows_which_side_has_a_quorum_until_it_heals() {
    let mut tui = sandbox();
    tui.press("n L 0 space A 0 enter");
    tui.shows("║").shows("no quorum: 1 of 3").shows("quorum: 2 of 3");
    assert_eq!(reachable_from_l0(&tui), ["A0"]);
    tui.press("h").does_not_show("quorum:");
    assert_eq!(reachable_from_l0(&tui), ["A0", "A1", "A2"]);
}

#[test]
fn cut_links_accumulate_and_are_restored_individually() {
    let mut tui = sandbox_after("elect L0");
    tui.press("x 1 x 2").shows("Links cut");
    assert_eq!(reachable_from_l0(&tui), ["A2"]);
    let screen = DrawnScreen::of(tui.press("x"));
    let (held, _) = screen.dots().nth(1).unwrap();
    tui.click(&ClickTarget::Message(held.clone()));
    assert_eq!(reachable_from_l0(&tui), ["A1", "A2"]);
}

#[test]
fn wiping_a_disk_is_one_undoable_step() {
    let mut tui = sandbox_after("elect L0; deliver all");
    let before = tui.world().clone();
    tui.press("f w 1");
    assert_eq!(tui.world().acceptors()[1].state.ballot_num, None);
    assert!(tui.world().context().options.bugs.is_empty());
    tui.does_not_show("✓ safe  ");
    assert_eq!(*tui.press("left").world(), before);
}

#[test]
fn fault_menu_accepts_a_selection_or_a_shortcut_key() {
    for keys in ["f enter A 2", "f c A 2"] {
        assert!(!sandbox().press(keys).is_up("A2"), "{keys}");
    }
}

#[test]
fn wipe_is_one_step_and_its_replay_in_correct_paxos_keeps_the_disk() {
    let mut tui = sandbox_after("elect L0; deliver L0>A0");
    let has_promised = |tui: &Tui| tui.world().acceptors()[0].state.ballot_num.is_some();
    let before = tui.step_number();
    tui.press("f w A 0").shows("violated: \"ballot never decreases\"");
    assert_eq!(tui.step_number(), before + 1);
    assert!(tui.is_up("A0") && !has_promised(&tui));

    tui.press("F end").shows("an acceptor's state survives a crash");
    assert!(has_promised(&tui));
}

#[test]
fn bug_violates_agreement_and_the_replay_without_it_does_not() {
    let mut tui = sandbox();
    tui.enter("!", "ignore_pvalues").shows("bug enabled");
    tui.apply("elect L0; phase1 L0 A0 A1; propose L0 1 put k a; phase2 L0 A0 A1");
    tui.apply("propose L1 1 put k b; elect L1; phase1 L1 A1 A2; phase2 L1 A1 A2");
    assert_eq!(tui.run_tree().history().chosen_commands_in_slot(Slot(1)).count(), 2);
    tui.does_not_show("✓ safe  ");

    tui.press("F").shows("Replay without the bug");
    tui.press("end").shows("The rule: a new leader");
    assert!(tui.run_tree().state().monitor.ever_violated_invariants().is_empty());
    assert_eq!(tui.press("q").run_tree().history().chosen_commands_in_slot(Slot(1)).count(), 2);
}

#[test]
fn autoplay_stops_at_a_violation() {
    let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 put k a");
    tui.apply("phase2 L0 A0 A1; propose L1 1 put k b; option bugs +ignore_pvalues; elect L1");
    tui.press("g").wait(60_000);
    assert!(!tui.run_tree().state().monitor.new_violations().is_empty());
    assert!(!tui.app.needs_frequent_ticks());
}

#[test]
fn state_tab_tags_replica_proposals_only_if_they_survive_a_crash() {
    let mut tui = sandbox();
    tui.resize(170, 48).press("i R 0");
    tui.shows("log (disk)").does_not_show("proposals (disk)");
    tui.apply("option stable +replica.proposals").shows("proposals (disk)");
}

#[test]
fn slow_node_is_marked_and_served_last_until_the_network_heals() {
    let mut tui = sandbox();
    tui.press("f l A 0").shows("A0 becomes slow").shows("SLOW");
    tui.press_until("space", 12, |tui| tui.is_active(0));
    let has_promised: Vec<_> = tui
        .world()
        .acceptors()
        .iter()
        .map(|acceptor| acceptor.state.ballot_num.is_some())
        .collect();
    assert_eq!(has_promised, [false, true, true]);
    tui.press("h").does_not_show("SLOW");
}

#[test]
fn one_way_cut_holds_requests_but_not_replies() {
    let mut tui = sandbox();
    tui.enter(":", "elect L0").press("f X 1");
    tui.shows("Links cut: L0 > A0");
    let (leader, acceptor) = ("L0".parse().unwrap(), "A0".parse().unwrap());
    assert!(!tui.world().is_link_intact(leader, acceptor));
    assert!(tui.world().is_link_intact(acceptor, leader));
    tui.enter(":", "partition A0 A1 > L1, L0 | A2");
    tui.shows("Links cut: L0 | A2, A0 A1 > L1");
    tui.shows("replaces the earlier one");
}

#[test]
fn bug_is_found_by_any_word_of_its_name_and_no_match_injects_nothing() {
    let mut tui = sandbox();
    tui.enter("!", "qqq").shows("No match");
    assert_eq!(tui.step_number(), 0);
    tui.press("esc").enter("!", "tie");
    let bugs = &tui.world().context().options.bugs;
    assert_eq!(bugs.first().map(|bug| bug.name()), Some("no_tiebreak"));
}

#[test]
fn error_about_a_missing_server_names_the_server_and_not_one_of_its_roles() {
    for line in ["elect S3 2.3", "propose S3 1 A", "phase1 S0 S3", "reach S3 1 A", "preempt S3"] {
        let mut tui = Tui::sandbox(Cluster::new_colocated(3, 1));
        tui.apply("elect S0").enter(":", line).shows("here is no S3");
    }
}

#[test]
fn backspace_erases_the_last_name_of_a_side() {
    let expected = sandbox().press("n L 0 A 0 enter").world().clone();
    for correction in ["backspace backspace A 0", "backspace A 0", "backspace 0"] {
        let mut tui = sandbox();
        tui.press("n L 0 A 1").press(correction).press("enter");
        assert_eq!(tui.world().partition(), expected.partition(), "{correction}");
    }
}

#[test]
fn restoring_the_last_link_says_that_slow_nodes_recover() {
    sandbox().press("> f l A 0 x enter x enter").shows("and the slow nodes recover");
}

#[test]
fn rest_of_a_mistyped_target_does_not_run_as_keys() {
    for keys in ["d L 0 > A 1 enter", "c l e a d e r enter"] {
        let mut tui = sandbox();
        let steps = tui.press("> space").step_number();
        assert_eq!(tui.press(keys).step_number(), steps, "{keys}");
    }
}

#[test]
fn restored_link_is_named() {
    let mut tui = sandbox();
    tui.press("space x 2 x 3 x up").shows("A2 is reconnected to L0");
    tui.press("enter").shows("A2 is reconnected to L0").does_not_show("partitioned");
}

#[test]
fn only_the_acceptor_of_a_server_is_said_to_lose_its_disk() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(3, 1));
    tui.apply("elect L0; wipe S0").shows("A0 loses its disk").does_not_show("S0 loses");
}

#[test]
fn side_of_a_partition_says_which_quorum_it_lacks() {
    let mut tui = scenario_with("options: (phase1_quorum: 3, phase2_quorum: 1)");
    tui.apply("partition L0 A0 R0 | L1 A1 A2 R1");
    assert_eq!(tui.text().matches("no phase 1 quorum").count(), 2, "{}", tui.text());
}
