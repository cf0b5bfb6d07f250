//! The header's *verdicts* on safety and progress, such as `✓ safe ✗ stuck`, and what else the
//! screen says after a fault.
//!
//! Experiments and what-ifs are defined on `Session`. `o` opens the options, and `D` starts a
//! *duel*, in which two leaders keep preempting each other.

use std::time::Duration;

use paxoscope::engine::narration::SafetyStatus;
use paxoscope::engine::protocol::{Cluster, Slot};
use paxoscope::engine::sim::{ActionKind, BackOff, TimingSettings};
use paxoscope::engine::timeline::next_timed_action;
use paxoscope::tui::app::Session;

use crate::common::binary;
use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{page, sandbox, sandbox_after};

fn slide(number: &str) -> Tui {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", number);
    tui
}

#[test]
fn stuck_cluster_names_its_cause_and_the_possible_repairs() {
    for (faults, cause, repair) in [
        ("crash A0; crash A1", "1 of 3 acceptors is up", "restart A0 or A1."),
        ("crash L0; crash L1", "no leader is up", "restart L0 or L1."),
        ("crash R0; crash R1", "L0 has no replica", "restart R0 or R1."),
        ("crash A0; partition A1", "no leader has a quorum", "restart A0 or heal the network."),
        ("partition A0 A1 > L0", "L0 has no quorum", "heal the network or elect L1."),
        ("crash A0; crash A1; crash A2", "no acceptors are up", "restart A0 and A1."),
    ] {
        let mut tui = sandbox_after(&format!("elect L0; deliver all; {faults}"));
        tui.shows(&format!("✓ safe  ✗ new commands stuck: {cause}"));
        let step = tui.step_number();
        let notice = tui.press("space").app.notice().unwrap().to_owned();
        assert!(notice.ends_with(repair), "{notice}");
        assert_eq!(tui.step_number(), step);
    }
}

#[test]
fn page_down_delivers_what_is_left_in_a_stuck_experiment_explains_it_and_leaves() {
    let mut tui = slide("31");
    tui.press_until("page-down", 3, |tui| tui.text().contains("p2a(⟨0.0"));
    let start = tui.press("c A 0 c A 1").step_number() as usize;
    tui.press_until("page-down", 5, |tui| tui.text().contains("To go on"));
    tui.shows("[r] restart").does_not_show("Replica");
    let actions = tui.run_tree().actions();
    assert!(actions[start..].iter().all(|action| action.kind() == ActionKind::Deliver));
    assert!(!tui.press("page-down").is_in_experiment());
}

#[test]
fn header_reports_a_duel_for_as_long_as_it_lasts() {
    let mut tui = sandbox();
    tui.press("D").shows("compete");
    tui.press_until("space", 60, |tui| {
        tui.text().contains("! duel: 3 elections, slot 1 undecided")
    });
    for _ in 0..50 {
        tui.press("space").shows("! duel");
    }
    tui.press("D").shows("✓ can decide");
}

#[test]
fn experiment_on_an_open_question_has_no_verdict_on_progress() {
    let mut tui = Tui::lesson(&lesson("dueling-leaders"));
    tui.press_until(">", 10, |tui| tui.frame().is_awaiting_answer());
    tui.does_not_show("can decide").press("c A 0 c A 1").does_not_show("stuck");
    tui.press("q q").click_on("Saved runs").press("enter").does_not_show("stuck");
    assert!(tui.is_in_experiment());
}

#[test]
fn plain_output_announces_a_verdict_when_it_changes() {
    let directory = tempfile::tempdir().unwrap();
    let input = b"crash A0\ncrash A1\nspace\nrestart A0\n";
    let output = binary::with_stdin(directory.path(), &["--plain", "sandbox"], input).out;
    let verdicts = output.lines().filter_map(|line| line.strip_prefix("Safety: safe. Progress: "));
    assert_eq!(
        verdicts.collect::<Vec<_>>(),
        ["can decide.", "new commands stuck: 1 of 3 acceptors is up.", "can decide."]
    );
}

#[test]
fn lost_vote_does_not_change_the_picture_of_its_slide() {
    let mut tui = slide("36");
    tui.press("d enter").shows("drops p2b");
    while tui.is_in_experiment() {
        tui.does_not_show("Replica").does_not_show("Leader L1");
        tui.shows("accepted by").shows("Last:").press("page-down");
    }
}

#[test]
fn missed_p1a_is_repeated_with_garbage_collection() {
    let mut tui = sandbox_after("option garbage_collection true; crash A1; elect L0; restart A1");
    tui.press_until(">", 10, |tui| tui.world().acceptors()[1].state.ballot_num.is_some());
}

#[test]
fn refused_vote_stalls_the_log_and_is_not_asked_for_again() {
    let mut tui = sandbox_after("option bugs +keep_first_accepted");
    tui.press("B end").shows("stalled: A0 won't vote again");
    let step = tui.step_number();
    assert_eq!(tui.press("space").shows("restart A2").does_not_show("elect L").step_number(), step);
}

#[test]
fn experiment_on_an_open_question_does_not_explain_its_stall() {
    let mut tui = Tui::lesson(&lesson("dueling-leaders"));
    tui.enter("j", "A leader on each side").apply("put k v").repeat(">", 8);
    tui.shows("Nothing is left to do").does_not_show("cut off");
}

#[test]
fn unopposed_takeovers_are_not_reported_as_a_duel() {
    let elections = "elect L0; deliver all; elect L1; deliver all; elect L0; deliver all";
    sandbox_after(elections).apply("propose L0 1 put k v").shows("✓ can decide");
}

#[test]
fn disjoint_quorums_are_safe_only_until_the_leaders_disagree() {
    let mut tui = sandbox();
    // Five acceptors, with quorums of two in both phases.
    tui.press("o right right down left down left enter").shows("safe so far");
    tui.apply("partition L0 A0 A1 R0").repeat(">", 9).press("v");
    tui.press_until("space", 60, |tui| tui.text().contains("SAFETY VIOLATION"));
}

#[test]
fn what_if_does_not_narrate_the_setup_of_its_page() {
    let mut tui = slide("20");
    tui.press("o right right enter").shows("tolerates 2");
    let narrates_step =
        |tui: &Tui| tui.scene().narration.iter().any(|line| line.topic.is_last_step());
    assert!(!narrates_step(&tui), "{}", tui.text());
    assert!(narrates_step(tui.press("space")), "{}", tui.text());
}

#[test]
fn what_if_keeps_a_picture_that_has_only_acceptors() {
    for page in ["8", "23"] {
        slide(page).press("o right right enter").shows("A4").does_not_show("Leader");
    }
}

#[test]
fn cluster_is_stuck_even_if_a_vote_in_flight_can_finish_an_old_slot() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 put k v");
    tui.apply("deliver L0>A0; crash A0; crash A1");
    tui.shows("stuck: 1 of 3 acceptors is up");
    tui.press_until("space", 20, |tui| tui.text().contains("log: [A]"));
    tui.shows("stuck: 1 of 3 acceptors is up");
}

#[test]
fn duel_names_the_slot_that_is_still_open() {
    let mut tui = sandbox();
    tui.press("> > D");
    tui.press_until(">", 10, |tui| tui.text().contains("duel: "));
    tui.shows("elections, slot 2 undecided");
}

fn has_decided_slot_1(tui: &Tui) -> bool {
    let history = tui.run_tree().history();
    history.decided_commands_in_slot(Slot(1)).next().is_some()
}

#[test]
fn stuck_cluster_finishes_its_open_slot_and_then_stops() {
    let without_client = || {
        let mut tui = Tui::sandbox(Cluster { clients: 0, ..Cluster::default() });
        tui.apply("propose L0 1 put k a; propose L1 1 A");
        tui
    };
    let after_crash = || {
        let mut tui = slide("32");
        tui.press("c C 0 c L 0");
        tui
    };
    let with_only_a_vote = || {
        sandbox_after(
            "propose L0 1 put k a; elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0; \
             crash L0; crash R0; crash R1",
        )
    };
    let with_lost_p2a = || {
        sandbox_after(
            "propose L0 1 put k a; elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0; \
             drop L0>A2; crash A0; crash A1",
        )
    };
    for open in [without_client, after_crash, with_only_a_vote, with_lost_p2a] {
        for (mode, key) in [("", "space"), ("t", ">")] {
            let mut tui = open();
            tui.press(mode).shows("stuck");
            for _ in 0..30 {
                if has_decided_slot_1(&tui) {
                    break;
                }
                let is_rejected = tui.press(key).app.was_last_input_refused();
                assert!(!is_rejected, "{}", tui.text());
            }
            assert!(has_decided_slot_1(tui.shows("stuck")));
            tui.press_until(">", 10, |tui| tui.app.was_last_input_refused());
            tui.does_not_show("no milestone");
        }
    }
}

#[test]
fn requested_switch_to_crashed_acceptors_is_a_risk_even_if_its_client_forgets_it() {
    let mut tui = Tui::sandbox(Cluster { standby: 2, ..Cluster::default() });
    tui.apply("crash A3; crash A4").shows("can decide");
    tui.apply("reconfigure A0 A3 A4; restart C0").shows("may stall");
}

#[test]
fn violation_does_not_hide_that_the_run_is_not_saved() {
    let mut tui = sandbox_after("option bugs +amnesia");
    tui.app.announce_if_save_error_changed(Some("the disk is full".to_owned()));
    tui.press("B end").shows("SAFETY VIOLATION").shows("not saved");
}

#[test]
fn leader_that_can_forget_its_ballot_is_not_promised_progress() {
    sandbox_after(
        "option bugs +reuse_ballot; elect L0; elect L0; deliver all; restart L0; elect L0; \
         deliver all; submit C0 put k v; deliver all",
    )
    .does_not_show("can decide");
}

#[test]
fn no_leader_reuses_a_ballot_after_the_power_failure_in_the_lesson_on_stable_storage() {
    for (leader, new_ballot) in [("L0", "1.0"), ("L1", "2.1")] {
        let mut tui = page("stable-storage", 10);
        tui.shows("A power failure").apply(&format!("restart {leader}; elect {leader}"));
        assert_eq!(SafetyStatus::from_state(tui.run_tree().state()), SafetyStatus::Holds);
        tui.shows(&format!("{leader} starts an election by sending p1a({new_ballot})"));
    }
}

#[test]
fn stale_read_is_found_after_the_writer_has_restarted() {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.apply(
        "option bugs +local_reads; elect L0; deliver all; partition R1 | L0 L1 R0; \
         submit C0 put k v; deliver all; restart C0; submit C1 get k; deliver C1>R1; deliver R1>C1",
    );
    assert!(!tui.run_tree().state().monitor.violations().is_empty());
}

#[test]
fn leaders_stop_competing_once_their_timeouts_have_adapted() {
    let settings = TimingSettings {
        back_off: BackOff::Adaptive,
        timeout: Duration::from_millis(200),
        ..TimingSettings::default()
    };
    let mut run = sandbox().run_tree().clone();
    run.set_timing(Some(settings)).unwrap();
    while let Some((time, action)) = next_timed_action(&run).filter(|(time, _)| time.as_secs() < 15)
    {
        run.apply_at_time(time, action).unwrap();
    }
    let mut tui = Tui::run(&run);
    for _ in 0..60 {
        tui.press("space").does_not_show("may stall");
    }
}

#[test]
fn stuck_is_said_only_of_new_commands_because_an_earlier_one_may_still_be_decided() {
    let mut tui = slide("35");
    tui.press("c A 1 c A 0").shows("✗ new commands stuck");
    let is_decided =
        |tui: &Tui| tui.run_tree().history().decided_commands_in_slot(Slot(1)).count() > 0;
    assert!(!is_decided(&tui));
    tui.press_until(">", 5, is_decided).shows("✗ new commands stuck");
}

#[test]
fn cluster_is_not_called_stuck_if_a_bug_can_count_an_old_reply_as_a_vote() {
    let mut tui = sandbox_after(
        "option bugs +stale_p2b; elect L0; phase1 L0 A0 A1 A2; propose L0 1 old; drop L0>A0; \
         drop L0>A1; restart L0; elect L0; phase1 L0 A0 A1 A2; deliver L0>A2 p2a; crash A1; \
         crash A2",
    );
    tui.shows("may stall").apply("put k v; deliver C0>R0; deliver R0>L0; deliver all");
    assert_eq!(tui.run_tree().history().decided_commands_in_slot(Slot(1)).count(), 1);
}

#[test]
fn cluster_is_called_stuck_despite_that_bug_if_no_reply_is_in_flight() {
    sandbox_after("option bugs +stale_p2b; elect L0; deliver all; crash A1; crash A2")
        .shows("new commands stuck");
}

#[test]
fn violation_does_not_blame_the_owner_of_a_ballot_for_the_proposal_of_another_leader() {
    let mut tui = sandbox_after(
        "option bugs +no_tiebreak; propose L0 1 A; propose L1 1 B; elect L0; phase1 L0 A0 A1; \
         elect L1; phase1 L1 A1 A2; phase2 L0 A0 A1; phase2 L1 A2; elect L1; phase1 L1 A1 A2",
    );
    tui.shows("A is chosen for slot 1, but B is proposed in a higher ballot.");
    let violations =
        tui.scene().run_view.describe_violations_of(tui.run_tree().last_step().unwrap());
    assert_eq!(violations.len(), 2);
    assert!(!violations.concat().contains("L0"), "{violations:?}");
}

#[test]
fn restarted_leader_is_named_even_if_its_ballot_belongs_to_another_leader() {
    let text = "Scenario(format: 1, options: (start: run, bugs: [no_tiebreak]))";
    let mut tui = Tui::home(Vec::new());
    tui.app.open_file_contents("run.ron", text).unwrap();
    tui.apply("crash L1; restart L1").shows("L1 restarts. L1 starts an election");
}
