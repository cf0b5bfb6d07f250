//! Which steps the app picks when no lesson prescribes them.
//!
//! Space takes one step, and so does Page Down, which a presenter's remote control (a *clicker*)
//! sends. `>` runs to the next `Milestone`, such as an election or a decision. `D` starts or ends a
//! *duel*, in which two leaders keep preempting each other. `docs/keys.md` lists the other keys.

use std::collections::{BTreeMap, VecDeque};

use itertools::iproduct;
use paxoscope::engine::narration::Milestone;
use paxoscope::engine::protocol::{Cluster, CommandId, Message, ProcessId};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, ActionKind, Envelope};
use paxoscope::tui::app::Session;

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::cluster;
use crate::{sample_in_debug_build, scaled_case_count};

fn default_sandbox() -> Tui {
    Tui::of(Session::default_sandbox())
}

fn slide(number: usize) -> Tui {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", &number.to_string());
    tui
}

fn longest_log(tui: &Tui) -> usize {
    tui.world().replicas().iter().map(|node| node.state.log.len()).max().unwrap()
}

fn milestone(tui: &Tui) -> Option<Milestone> {
    Milestone::of(tui.run_tree().last_step()?)
}

#[test]
fn space_keeps_every_link_in_order_and_no_acceptor_rejects_a_higher_ballot() {
    let mut longest_queue = 0;
    let seed_with_repeated_decision = 1_911_000_003;
    for seed in crate::seeds(scaled_case_count(8)).chain([seed_with_repeated_decision]) {
        let (mut tui, mut rng) = (default_sandbox(), Rng::new(seed));
        let mut keys = vec!["space"; 6 + 2 * (seed as usize % 8)];
        keys.extend(["s enter", "e L 0", "e L 1"]);
        let mut links: BTreeMap<(ProcessId, ProcessId), VecDeque<Envelope>> = BTreeMap::new();
        for _ in 0..150 {
            tui.press(rng.pick(&keys).unwrap());
            assert_eq!(tui.app.notice(), None, "seed {seed}");
            let step = tui.run_tree().last_step().unwrap();
            assert!(!step.rejects_p2a_of_unadopted_ballot(), "seed {seed}");
            if let Action::Deliver(envelope) = &step.action {
                let link = links.get_mut(&(envelope.from, envelope.to)).unwrap();
                longest_queue = longest_queue.max(link.len());
                assert_eq!(link.pop_front().as_ref(), Some(envelope), "seed {seed}");
            }
            for sent in step.sent_messages() {
                let link = links.entry((sent.from, sent.to)).or_default();
                link.push_back(sent.clone());
                // A reelected leader may repeat a decision that is still in flight. Identical
                // copies share one label, and all take the newest copy's position in the order.
                link.make_contiguous().sort_by_key(|waiting| waiting == sent);
            }
        }
    }
    crate::assert_default_seeds_cover(longest_queue > 2, longest_queue);
}

/// Presses Space until L1 wins. If the narration then mentions a reported vote, asserts that the
/// last p1b contains that vote, and returns `true`.
fn assert_winning_p1b_has_the_narrated_vote(tui: &mut Tui) -> bool {
    let screen = tui.press_until("space", 60, |tui| tui.is_active(1)).text();
    let sentence = screen.lines().find(|line| line.starts_with(" Last:")).unwrap();
    if !sentence.contains("report") {
        return false;
    }
    let step = tui.run_tree().last_step().unwrap();
    let promise = step.action.envelope().unwrap();
    let Message::P1b { accepted, .. } = &promise.message else { panic!("{screen}") };
    let proposed = step.sent_messages().next().unwrap().message.command();
    assert_eq!(accepted.last().map(|vote| vote.command), proposed, "{screen}");
    let mut named = ["A0", "A1", "A2"].into_iter().filter(|name| sentence.contains(name));
    assert!(named.all(|name| name == promise.from.to_string()), "{screen}");
    true
}

#[test]
fn report_that_the_winner_names_is_in_the_p1b_just_delivered() {
    for takeover in ["c L 0", "p L 0"] {
        let with_report = (1..=26).filter(|&presses| {
            let mut tui = default_sandbox();
            assert_winning_p1b_has_the_narrated_vote(tui.repeat("space", presses).press(takeover))
        });
        assert!(with_report.count() > 8, "{takeover}");
        assert!(assert_winning_p1b_has_the_narrated_vote(slide(32).press(takeover)));
    }
    assert!(assert_winning_p1b_has_the_narrated_vote(default_sandbox().press("v")));
    assert!(assert_winning_p1b_has_the_narrated_vote(slide(32).press("D")));
}

#[test]
fn winner_names_the_last_of_two_acceptors_that_report_the_same_vote() {
    let mut tui = default_sandbox();
    tui.apply("propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1");
    tui.apply("propose L1 1 B; elect L1; phase1 L1 A0 A1").shows("because A1 reported");
}

#[test]
fn phase_2_follows_the_win_and_the_third_acceptor_still_gets_its_messages() {
    let mut tui = slide(32);
    tui.press("c L 0 > >").shows("L1 wins").shows("Next: A0 receives p2a");
    tui.press_until("space", 30, |tui| !tui.world().acceptors()[2].state.accepted.is_empty());
}

#[test]
fn replaced_leader_is_preempted_right_after_the_winner_has_decided() {
    let mut tui = default_sandbox();
    assert!(matches!(milestone(tui.press("v end >")), Some(Milestone::Decision(..))));
    tui.press_until("space", 4, |tui| !tui.is_active(0));
}

#[test]
fn rejection_that_the_user_provokes_preempts_at_the_next_press() {
    let mut tui = default_sandbox();
    tui.repeat("space", 65).press("e L 1 > 1").shows("A0 rejects p2a");
    assert!(longest_log(&tui) > 1);
    tui.press("space").shows("L0 is preempted");
}

#[test]
fn rejection_waits_only_for_the_replies_ahead_of_it_on_its_link() {
    let mut tui = default_sandbox();
    tui.apply("elect L0; deliver all; propose L0 1 A; deliver L0>A0; propose L0 2 B");
    tui.apply("elect L1; phase1 L1 A0 A1; deliver L0>A0").shows("A0 rejects p2a");
    tui.press("space").shows("vote for ⟨0.0, 1, A⟩").press("space").shows("L0 is preempted");
}

#[test]
fn candidate_that_cannot_win_does_not_hold_up_the_messages_of_a_working_leader() {
    let mut tui = default_sandbox();
    tui.repeat("space", 24).apply("partition L1 | A0 A1").press("e L 1");
    assert!(tui.press_until("space", 120, |tui| longest_log(tui) == 4).is_active(0));
}

#[test]
fn candidate_that_cannot_win_does_not_delay_phase_2_of_a_takeover() {
    let mut tui = Tui::sandbox(cluster(3, 3, 2));
    tui.press("v >").apply("partition L2 | A0 A1 A2; elect L2");
    assert!(matches!(milestone(tui.press(">")), Some(Milestone::Decision(..))));
}

#[test]
fn in_a_duel_all_acceptors_adopt_and_then_all_reject() {
    let mut tui = default_sandbox();
    tui.press("D").press_until("space", 30, |tui| tui.text().contains("is preempted"));
    for _ in 0..4 {
        let round = (0..12).map(|_| {
            let action = tui.press("space").run_tree().last_action().unwrap();
            action.envelope().unwrap().message.kind().name()
        });
        assert_eq!(
            round.collect::<Vec<_>>().join(" "),
            "p2b p2b p1a p1b p1a p1b p1a p1b p2a p2a p2a p2b"
        );
        tui.shows("is preempted").shows("One rejection is enough.");
    }
}

#[test]
fn milestone_key_stops_only_at_the_first_rejection_of_a_ballot() {
    let mut tui = default_sandbox();
    tui.press("D").press_until(">", 10, |tui| tui.text().contains("is preempted"));
    assert!(matches!(milestone(tui.press(">")), Some(Milestone::Elected(_))));
    assert!(matches!(milestone(tui.press(">")), Some(Milestone::Rejection(..))));
    assert!(matches!(milestone(tui.press(">")), Some(Milestone::Preempted(_))));
}

#[test]
fn duel_is_endless_in_other_clusters_and_its_messages_do_not_pile_up() {
    let separate =
        iproduct!(3..=5, 2..=3).map(|(acceptors, leaders)| cluster(acceptors, leaders, 2));
    let clusters = separate.chain((3..=5).map(|servers| Cluster::new_colocated(servers, 2)));
    for (cluster, presses) in sample_in_debug_build(iproduct!(clusters, [0, 14, 30, 70])) {
        let mut tui = Tui::sandbox(cluster);
        let log = longest_log(tui.repeat("space", presses).press("D").repeat("space", 100));
        assert_eq!(longest_log(tui.repeat("space", 300).shows("undecided")), log);
        let oldest = tui.run_tree().messages_in_flight().next().unwrap();
        assert!(
            tui.step_number() - oldest.sent_at_step < 150,
            "{cluster:?}, {presses}: {oldest:?}"
        );
    }
}

#[test]
fn duel_starves_no_link() {
    for presses in [0, 15, 18] {
        let mut tui = default_sandbox();
        tui.repeat("space", presses).press("D").repeat("space", 200).shows("undecided");
        let oldest = tui.run_tree().messages_in_flight().next().unwrap();
        assert!(tui.step_number() - oldest.sent_at_step < 80, "{presses}: {oldest:?}");
    }
}

#[test]
fn commands_submitted_to_an_idle_cluster_are_performed_in_order() {
    for (presses, count) in [(0, 5), (7, 5), (7, 12)] {
        let mut tui = default_sandbox();
        tui.repeat("space", presses).repeat("s enter", count);
        tui.press_until("space", 400, |tui| longest_log(tui) == count);
        let world = tui.world();
        let mut logs = world.replicas().iter().map(|node| &node.state.log);
        let log = logs.find(|log| log.len() == count).unwrap();
        let submitted: Vec<_> =
            (0..count).map(|index| CommandId::with_default_name(index as _)).collect();
        assert_eq!(log.to_vec(), submitted);
    }
}

#[test]
fn clients_take_turns_to_submit() {
    let mut tui = default_sandbox();
    tui.press("s").shows("C0 submits:").press("enter");
    tui.press("s").shows("C1 submits:").press("esc");
    tui.enter("s", "get k1");
    assert!(tui.world().clients().iter().all(|node| node.state.pending.len() == 1));
}

#[test]
fn first_press_starts_an_election() {
    let mut tui = default_sandbox();
    let action = tui.press("space").run_tree().last_action().unwrap();
    assert_eq!(action.kind(), ActionKind::Elect);
}

#[test]
fn milestone_key_stops_at_each_decision_at_the_full_logs_and_at_the_timeout_before_a_takeover() {
    let mut tui = default_sandbox();
    assert!(matches!(milestone(tui.press(">")), Some(Milestone::Elected(_))));
    for log in ["log: [A]", "log: [A, B]", "log: [A, B, C]"] {
        assert!(matches!(milestone(tui.press(">")), Some(Milestone::Decision(..))));
        let screen = tui.does_not_show(log).press(">").text();
        assert_eq!(screen.matches(log).count(), 2, "{screen}");
        assert_eq!(
            tui.press("space <").step_number() + 1,
            tui.run_tree().length_including_steps_ahead()
        );
    }
    tui.press("c L 0 >");
    assert!(matches!(milestone(&tui), Some(Milestone::Timeout(_))));
    tui.press(">");
    assert!(matches!(milestone(&tui), Some(Milestone::Elected(_))));
}

#[test]
fn milestone_key_gives_up_with_a_reason_in_a_timed_run_without_a_quorum() {
    let mut tui = default_sandbox();
    tui.press("t > > c A 0 c A 1");
    let before = tui.step_number();
    tui.press_until(">", 5, |tui| milestone(tui).is_none() && tui.step_number() > before);
    assert!(tui.step_number() < before + 200, "{}", tui.text());
    tui.shows("A0 and A1 are down");
}

#[test]
fn timed_mode_starts_paused() {
    let mut tui = default_sandbox();
    tui.press("t").wait(1000);
    assert_eq!(tui.shows("[g] autoplay").step_number(), 0);
}

#[test]
fn duel_lasts_until_the_user_ends_it() {
    let takeovers = ["", "> > p enter", "> > c L 0 > > r L 0", "e L 1 > e L 0"];
    for (keys, presses) in sample_in_debug_build(iproduct!(takeovers, [0, 3, 9, 14, 18, 25])) {
        let mut tui = default_sandbox();
        tui.press(keys).repeat("space", presses).press("f D");
        tui.shows("D to stop retrying");
        let commands = tui.world().context().commands.len();
        tui.repeat(">", 24).shows("[D] no retry").shows("[f] faults");
        assert!(longest_log(&tui) < commands, "{keys}, {presses}");
        tui.press("D");
        tui.press_until(">", 20, |tui| longest_log(tui) >= commands);
    }
}

#[test]
fn duel_needs_two_leaders_with_a_quorum() {
    let mut tui = default_sandbox();
    tui.press("c L 1 D").shows("two leaders that can reach a quorum");
}

#[test]
fn key_bar_offers_the_next_milestone_and_a_restart_at_80_columns() {
    let mut tui = default_sandbox();
    tui.press(">").shows("[>] milestone").does_not_show("[r]");
    tui.press("c A 2").shows("[>] milestone").shows("[r] restart");
}

#[test]
fn rejection_on_slide_36_comes_within_12_presses_of_the_preempt_key() {
    slide(36)
        .press("p enter")
        .press_until("space", 12, |tui| matches!(milestone(tui), Some(Milestone::Rejection(..))));
}

#[test]
fn clicker_returns_to_the_slide_once_a_fault_has_played_out() {
    for faults in ["c L 0", "c A 0 c A 1"] {
        let mut tui = slide(36);
        assert!(tui.press(faults).is_in_experiment());
        tui.press_until("page-down", 60, |tui| tui.text().contains("[PgDn] leave"));
        assert_eq!(tui.press("page-down").frame().page, 36);
    }
}

#[test]
fn crash_of_replaced_acceptors_is_not_reported_as_a_stall() {
    let cluster = Cluster { standby: 3, ..Default::default() };
    let mut tui = Tui::sandbox(cluster);
    tui.apply(
        "elect L0; deliver all; option window 1; reconfigure A3 A4 A5; deliver all; put k 1; \
         deliver all; crash A0; crash A1; crash A2; crash L0; put k 2",
    );
    for _ in 0..60 {
        tui.press("space").does_not_show("are down");
    }
    assert!(longest_log(&tui) > 3);
}

#[test]
fn duel_needs_a_replica() {
    let mut tui = default_sandbox();
    tui.press("c R 0 c R 1 D").shows("A duel needs");
}

#[test]
fn ending_a_duel_says_that_preempted_leaders_now_stay_passive() {
    let mut tui = default_sandbox();
    tui.press("D D").shows("From now on, a preempted leader stays passive.");
}

#[test]
fn first_response_comes_by_press_21() {
    let mut tui = default_sandbox();
    let client = &tui.repeat("space", 21).world().clients()[0];
    assert_eq!(client.state.responses.len(), 1);
}

#[test]
fn new_step_after_going_back_says_that_it_starts_a_branch() {
    let mut tui = default_sandbox();
    tui.press("space space left space").does_not_show("new branch");
    tui.press("left 3").shows("This starts a new branch.");
    tui.press("space").does_not_show("new branch");
    for number in [12, 24, 31, 36] {
        slide(number).press("c A 0").does_not_show("new branch");
    }
}

#[test]
fn milestone_key_does_not_wait_for_the_log_of_a_replica_that_is_out_of_reach() {
    for fault in ["c R 1", "n R 1 enter"] {
        default_sandbox().press("> >").press(fault).press(">").shows("R0 learns the decision");
    }
}

#[test]
fn rejection_is_a_milestone_only_while_its_scout_or_commander_is_running() {
    for (progress, request, is_milestone) in [
        ("phase1 L0 A0", "p1a", true),
        ("phase1 L0 A0 A1", "p1a", false),
        ("phase1 L0 A0 A1; phase2 L0 A0", "p2a", true),
        ("phase1 L0 A0 A1; phase2 L0 A0 A1", "p2a", false),
    ] {
        let mut tui = default_sandbox();
        tui.apply("propose L0 1 A; elect L0; elect L1; deliver L1>A2").apply(progress);
        tui.apply(&format!("deliver L0>A2 {request}")).shows("A2 rejects");
        assert_eq!(milestone(&tui).is_some(), is_milestone, "{progress}, {request}");
    }
}

#[test]
fn vote_grid_shows_the_slot_of_a_violation_during_a_duel() {
    let mut tui = default_sandbox();
    tui.apply("propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1");
    tui.apply("propose L1 1 B; propose L0 2 C; option on_preempted rescout");
    tui.apply("elect L1 1; phase1 L1 A0; elect L0 2; phase1 L0 A0 A1");
    tui.apply("elect L1 3; phase1 L1 A0; elect L0 4; phase1 L0 A0 A1");
    tui.apply("option bugs +amnesia; restart A1; elect L1 5; phase1 L1 A1 A2; phase2 L1 A1 A2");
    tui.apply("elect L0 6; elect L1 7; elect L0 8; deliver L0>R0; deliver L1>R1");
    tui.shows("VIOLATION").shows("Slot 1:");
}
