//! The screen says what came of a fault, and an experiment stays on its question.

use paxoscope::engine::protocol::{Cluster, Slot};
use paxoscope::engine::sim::ActionKind;

use crate::common::binary;
use crate::common::screen::{Session, lesson};
use crate::tui::fixtures::{sandbox, sandbox_after};

fn slide(number: &str) -> Session {
    let mut session = Session::lesson(&lesson("slides"));
    session.enter("j", number);
    session
}

#[test]
fn stuck_cluster_names_its_cause_and_every_single_repair() {
    for (faults, cause, repair) in [
        ("crash A0; crash A1", "1 of 3 acceptors is up", "restart A0 or A1."),
        ("crash L0; crash L1", "no leader is up", "restart L0 or L1."),
        ("crash R0; crash R1", "L0 has no replica", "restart R0 or R1."),
        ("crash A0; partition A1", "no leader has a quorum", "restart A0 or heal the network."),
        ("partition A0 A1 > L0", "L0 has no quorum", "heal the network or elect L1."),
        ("crash A0; crash A1; crash A2", "no acceptors are up", "restart A0 and A1."),
    ] {
        let mut session = sandbox_after(&format!("elect L0; deliver all; {faults}"));
        session.shows(&format!("✓ safe  ✗ stuck: {cause}"));
        let step = session.step_number();
        let notice = session.press("space").app.notice().unwrap().to_owned();
        assert!(notice.ends_with(repair), "{notice}");
        assert_eq!(session.step_number(), step);
    }
}

#[test]
fn clicker_drains_a_stuck_experiment_and_leaves_after_the_explanation() {
    let mut session = slide("31");
    session.press_until("page-down", 3, |it| it.text().contains("p2a(⟨0.0"));
    let start = session.press("c A 0 c A 1").step_number() as usize;
    session.press_until("page-down", 5, |it| it.text().contains("To go on"));
    session.shows("[r] restart").does_not_show("Replica");
    let actions = session.run_tree().actions();
    assert!(actions[start..].iter().all(|it| it.kind() == ActionKind::Deliver));
    assert!(!session.press("page-down").is_in_experiment());
}

#[test]
fn duel_is_named_for_as_long_as_it_lasts() {
    let mut session = sandbox();
    session.press("D").shows("compete");
    session
        .press_until("space", 60, |it| it.text().contains("! duel: 3 elections, slot 1 undecided"));
    for _ in 0..50 {
        session.press("space").shows("! duel");
    }
    session.press("D").shows("✓ can decide");
}

#[test]
fn experiment_on_an_open_task_has_no_verdict_on_progress() {
    let mut session = Session::lesson(&lesson("dueling-leaders"));
    assert!(session.enter("j", "2").is_in_task());
    session.does_not_show("can decide").press("c A 0 c A 1").does_not_show("stuck");
    session.press("q q").click_on("Saved runs").press("enter").does_not_show("stuck");
    assert!(session.is_in_experiment());
}

#[test]
fn line_mode_announces_a_verdict_when_it_changes() {
    let directory = tempfile::tempdir().unwrap();
    let input = b"crash A0\ncrash A1\nspace\nrestart A0\n";
    let output = binary::with_stdin(directory.path(), &["--plain", "sandbox"], input).out;
    let verdicts = output.lines().filter_map(|it| it.strip_prefix("Safety: safe. Progress: "));
    assert_eq!(
        verdicts.collect::<Vec<_>>(),
        ["can decide.", "stuck: 1 of 3 acceptors is up.", "can decide."]
    );
}

#[test]
fn lost_vote_does_not_change_the_picture_of_its_slide() {
    let mut session = slide("36");
    session.press("d enter").shows("drops p2b");
    while session.is_in_experiment() {
        session.does_not_show("Replica").does_not_show("Leader L1");
        session.shows("accepted by").shows("Last:").press("page-down");
    }
}

#[test]
fn preemption_says_why_it_submits_a_command() {
    let mut session = sandbox();
    session.press("> > > > > p enter").repeat("space", 5);
    session.shows("submits").shows("needs a command");
}

#[test]
fn missed_p1a_is_repeated_with_garbage_collection() {
    let mut session =
        sandbox_after("option garbage_collection true; crash A1; elect L0; restart A1");
    session.press_until(">", 10, |it| it.world().acceptors()[1].state.ballot_num.is_some());
}

#[test]
fn refused_vote_stalls_the_log_and_is_not_asked_for_again() {
    let mut session = sandbox_after("option bugs +keep_first_accepted");
    session.press("B end").shows("stalled: A0 won't vote again");
    let step = session.step_number();
    assert_eq!(
        session.press("space").shows("restart A2").does_not_show("elect L").step_number(),
        step
    );
}

#[test]
fn experiment_on_an_open_question_does_not_explain_its_stall() {
    let mut session = Session::lesson(&lesson("dueling-leaders"));
    session.enter("j", "7").apply("put k v").repeat(">", 8);
    session.shows("Nothing is left to do").does_not_show("cut off");
}

#[test]
fn takeovers_that_nobody_opposes_are_no_duel() {
    let elections = "elect L0; deliver all; elect L1; deliver all; elect L0; deliver all";
    sandbox_after(elections).apply("propose L0 1 put k v").shows("✓ can decide");
}

#[test]
fn disjoint_quorums_are_safe_only_until_the_leaders_disagree() {
    let mut session = sandbox();
    session.press("o right right down left down left enter").shows("safe so far");
    session.apply("partition L0 A0 A1 R0").repeat(">", 9).press("v");
    session.press_until("space", 60, |it| it.text().contains("SAFETY VIOLATION"));
}

#[test]
fn what_if_does_not_narrate_the_setup_of_its_page() {
    slide("20").press("o right right enter").does_not_show("drops").shows("tolerates 2");
}

#[test]
fn what_if_keeps_a_picture_that_has_only_acceptors() {
    for page in ["8", "23"] {
        slide(page).press("o right right enter").shows("A4").does_not_show("Leader");
    }
}

#[test]
fn cluster_is_stuck_even_if_a_vote_in_flight_can_finish_an_old_slot() {
    let mut session = sandbox_after("elect L0; deliver all; propose L0 1 put k v");
    session.apply("deliver L0>A0; crash A0; crash A1");
    session.shows("stuck: 1 of 3 acceptors is up");
    session.press_until("space", 20, |it| it.text().contains("log: [A]"));
    session.shows("stuck: 1 of 3 acceptors is up");
}

#[test]
fn duel_names_the_slot_that_is_still_open() {
    let mut session = sandbox();
    session.press("> > D");
    session.press_until(">", 10, |it| it.text().contains("duel: "));
    session.shows("elections, slot 2 undecided");
}

fn has_decided_slot_1(session: &Session) -> bool {
    let history = session.run_tree().history();
    history.decided_commands_in_slot(Slot(1)).next().is_some()
}

#[test]
fn stuck_cluster_finishes_its_open_slot_and_then_stops() {
    let without_client = || {
        let mut session = Session::sandbox(Cluster { clients: 0, ..Cluster::default() });
        session.apply("propose L0 1 put k a; propose L1 1 A");
        session
    };
    let after_crash = || {
        let mut session = slide("32");
        session.press("c C 0 c L 0");
        session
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
            let mut session = open();
            session.press(mode).shows("stuck");
            for _ in 0..30 {
                if has_decided_slot_1(&session) {
                    break;
                }
                let is_rejected = session.press(key).app.was_input_rejected();
                assert!(!is_rejected, "{}", session.text());
            }
            assert!(has_decided_slot_1(session.shows("stuck")));
            session.press_until(">", 10, |it| it.app.was_input_rejected());
            session.does_not_show("No milestone");
        }
    }
}
