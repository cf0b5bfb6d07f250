//! Injecting faults in the sandbox: crashes, lost messages, partitions and bugs.

use paxoscope::engine::protocol::{AcceptorId, Cluster, LeaderId, Slot};
use paxoscope::tui::app::ClickTarget;
use paxoscope::tui::scene::picture::MessageState;

use crate::common::screen::Session;

use crate::tui::fixtures::{Frame, cluster, sandbox, sandbox_after};

/// Returns the names of the acceptors that L0 can reach.
fn reachable_from_l0(session: &Session) -> Vec<String> {
    let world = session.world();
    let acceptors = world.cluster().acceptors();
    let reachable = acceptors.filter(|id| world.are_connected(LeaderId(0).into(), (*id).into()));
    reachable.map(|id| id.to_string()).collect()
}

#[test]
fn crashed_acceptor_shows_its_disk_and_recovers_from_it() {
    let mut session = sandbox_after("elect L0; deliver all");
    session.press("c A 1").shows("CRASHED").shows("on disk");
    let contents = Frame::of(&session).box_contents(AcceptorId(1).into());
    assert!(contents.contains("ballot_num:0.0"), "{contents}");
    session.press("r enter").does_not_show("CRASHED");
    assert!(session.world().acceptors()[1].state.ballot_num.is_some());
}

#[test]
fn crashed_leader_lists_the_fields_it_lost() {
    let mut session = sandbox_after("elect L0; deliver all");
    session.press("c enter").shows("active: lost");
    assert!(!session.is_up("L0"), "the active leader is the default target");
}

#[test]
fn space_alone_replaces_a_crashed_leader() {
    let mut session = sandbox_after("elect L0; deliver all; crash L0");
    session.press_until("space", 40, |session| session.is_active(1));
}

#[test]
fn crash_takes_down_all_roles_of_a_server() {
    let mut session = Session::sandbox(Cluster::new_colocated(3, 1));
    session.press("c A 1");
    assert!(["R1", "L1", "A1"].iter().all(|name| !session.is_up(name)));
}

#[test]
fn node_prompt_waits_for_a_second_digit_in_a_large_cluster() {
    let mut session = Session::sandbox(cluster(13, 1, 1));
    session.press("c A 1 2 c A 1 enter");
    assert!(!session.is_up("A12") && !session.is_up("A1"));
    assert_eq!(session.step_number(), 2);
}

#[test]
fn node_name_without_an_action_changes_nothing() {
    let mut session = sandbox_after("elect L0");
    session.press("A 2").shows("Type the action first");
    assert_eq!(session.step_number(), 1);
}

#[test]
fn impossible_faults_are_rejected_with_a_reason() {
    for (keys, reason) in [
        ("r", "No node is down."),
        ("h", "No link is cut."),
        ("d", "No message is in flight."),
        ("f y", "No node is waiting for a reply."),
        ("F", "No bug has affected this run"),
        ("c A 7", "This cluster has no A7."),
        ("e A 0", "A0 is not a leader."),
        ("f w L 0", "L0 is not an acceptor."),
    ] {
        let mut session = sandbox();
        session.press(keys).shows(reason);
        assert_eq!(session.step_number(), 0, "{keys}");
    }
}

#[test]
fn dropped_message_is_marked_and_can_be_resent() {
    let mut session = sandbox_after("elect L0");
    session.press("d 2").shows("⊘").shows("lost");
    assert_eq!(session.run_tree().messages_in_flight().count(), 2);
    session.press("f y enter").shows("L0 p1a(0.0)");
    assert_eq!(session.run_tree().messages_in_flight().count(), 3);
}

#[test]
fn duplicated_message_shows_its_count() {
    sandbox_after("elect L0").press("f u 2").shows("p1a(0.0) ×2");
}

#[test]
fn held_message_has_no_digit_and_says_why_it_cannot_be_delivered() {
    for (fault, reason) in
        [("crash A1", "A1 is down"), ("partition A1", "a partition separates L0 from A1")]
    {
        let mut session = sandbox_after(&format!("elect L0; {fault}"));
        let scene = session.scene();
        let held = scene
            .picture
            .messages
            .iter()
            .find(|message| message.state != MessageState::Deliverable)
            .unwrap();
        assert_eq!(held.digit, None);
        let target = ClickTarget::Message(held.envelope.clone());
        session.click(&target);
        session.shows(reason);
    }
}

#[test]
fn partition_shows_which_side_has_a_quorum_until_it_heals() {
    let mut session = sandbox();
    session.press("n L 0 space A 0 enter");
    session.shows("║").shows("no quorum: 1 of 3").shows("quorum: 2 of 3");
    assert_eq!(reachable_from_l0(&session), ["A0"]);
    session.press("h").does_not_show("quorum:");
    assert_eq!(reachable_from_l0(&session), ["A0", "A1", "A2"]);
}

#[test]
fn cut_links_accumulate_and_are_restored_individually() {
    let mut session = sandbox_after("elect L0");
    session.press("x 1 x 2").shows("Links cut");
    assert_eq!(reachable_from_l0(&session), ["A2"]);
    let frame = Frame::of(session.press("x"));
    let (held, _) = frame.dots().nth(1).unwrap();
    session.click(&ClickTarget::Message(held.clone()));
    assert_eq!(reachable_from_l0(&session), ["A1", "A2"]);
}

#[test]
fn wiping_a_disk_is_one_undoable_step() {
    let mut session = sandbox_after("elect L0; deliver all");
    let before = session.world().clone();
    session.press("f w 1");
    assert_eq!(session.world().acceptors()[1].state.ballot_num, None);
    assert!(session.world().context().options.bugs.is_empty());
    session.does_not_show("invariants hold");
    assert_eq!(*session.press("left").world(), before);
}

#[test]
fn fault_menu_accepts_a_selection_or_a_shortcut_key() {
    for keys in ["f enter A 2", "f c A 2"] {
        assert!(!sandbox().press(keys).is_up("A2"), "{keys}");
    }
}

#[test]
fn wipe_is_one_step_and_its_replay_keeps_the_disk() {
    let mut session = sandbox_after("elect L0; deliver L0>A0");
    let has_promised =
        |session: &Session| session.world().acceptors()[0].state.ballot_num.is_some();
    let before = session.step_number();
    session.press("f w A 0").shows("violated: \"ballot never decreases\"");
    assert_eq!(session.step_number(), before + 1);
    assert!(session.is_up("A0") && !has_promised(&session));

    session.press("F end").shows("an acceptor's state survives a crash");
    assert!(has_promised(&session));
}

#[test]
fn bug_violates_agreement_and_its_replay_does_not() {
    let mut session = sandbox();
    session.enter("!", "ignore_pvalues").shows("bug enabled");
    session.apply("elect L0; phase1 L0 A0 A1; propose L0 1 put k a; phase2 L0 A0 A1");
    session.apply("propose L1 1 put k b; elect L1; phase1 L1 A1 A2; phase2 L1 A1 A2");
    assert_eq!(session.run_tree().history().chosen_commands_in_slot(Slot(1)).count(), 2);
    session.does_not_show("invariants hold");

    session.press("F").shows("Replay without the bug");
    session.press("end").shows("rule that prevents this failure");
    assert!(session.run_tree().state().monitor.ever_violated_invariants().is_empty());
    assert_eq!(session.press("q").run_tree().history().chosen_commands_in_slot(Slot(1)).count(), 2);
}

#[test]
fn autoplay_stops_at_a_violation() {
    let mut session = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 put k a");
    session.apply("phase2 L0 A0 A1; propose L1 1 put k b; option bugs +ignore_pvalues; elect L1");
    session.press("g").wait(60_000);
    assert!(!session.run_tree().state().monitor.new_violations().is_empty());
    assert!(!session.app.needs_frequent_ticks());
}

#[test]
fn state_tab_tags_replica_proposals_only_if_they_survive_a_crash() {
    let mut session = sandbox();
    session.resize(170, 48).press("i R 0");
    session.shows("log (disk)").does_not_show("proposals (disk)");
    session.apply("option stable +replica.proposals").shows("proposals (disk)");
}

#[test]
fn slow_node_is_marked_and_served_last_until_the_network_heals() {
    let mut session = sandbox();
    session.press("f l A 0").shows("A0 becomes slow").shows("SLOW");
    session.press_until("space", 12, |session| session.is_active(0));
    let ballots = session.world().acceptors().iter();
    let has_promised: Vec<_> = ballots.map(|it| it.state.ballot_num.is_some()).collect();
    assert_eq!(has_promised, [false, true, true]);
    session.press("h").does_not_show("SLOW");
}

#[test]
fn one_way_cut_holds_requests_but_not_replies() {
    let mut session = sandbox();
    session.enter(":", "elect L0").press("f X 1");
    session.shows("Links cut: L0 > A0");
    let (leader, acceptor) = ("L0".parse().unwrap(), "A0".parse().unwrap());
    assert!(!session.world().are_connected(leader, acceptor));
    assert!(session.world().are_connected(acceptor, leader));
    session.enter(":", "partition A0 A1 > L1, L0 | A2");
    session.shows("Links cut: L0 | A2, A0 A1 > L1");
    session.shows("replaces the earlier one");
}

#[test]
fn bug_is_found_by_any_word_of_its_name_and_no_match_injects_nothing() {
    let mut session = sandbox();
    session.enter("!", "qqq").shows("No match");
    assert_eq!(session.step_number(), 0);
    session.press("esc").enter("!", "tie");
    let bugs = &session.world().context().options.bugs;
    assert_eq!(bugs.first().map(|bug| bug.name()), Some("no_tiebreak"));
}

#[test]
fn missing_server_is_called_by_its_own_name() {
    for line in ["elect S3 2.3", "propose S3 1 A", "phase1 S0 S3", "reach S3 1 A", "preempt S3"] {
        let mut session = Session::sandbox(Cluster::new_colocated(3, 1));
        session.apply("elect S0").enter(":", line).shows("here is no S3");
    }
}
