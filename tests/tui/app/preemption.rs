//! The preempt key. `p 0` queues the steps by which a rival takes over from L0, and Space takes
//! them one at a time. `p enter` preempts the suggested leader.
//!
//! `tests/engine/sim/preemption.rs` tests how those steps are planned.

use paxoscope::engine::protocol::{Ballot, LeaderId};
use paxoscope::engine::sim::{ActionKind, CommandSubmissionMode, plan_preemption};
use paxoscope::engine::timeline::suggested_action;
use paxoscope::tui::scene::StatusLineTopic;

use crate::common::screen::Tui;
use crate::{STRIDE, reduced_in_debug_build, sample_in_debug_build};

use crate::tui::fixtures::{sandbox, sandbox_after};

const L0_IS_ACTIVE: &str = "elect L0; deliver all";

fn ballot_of(tui: &Tui, leader: u8) -> Ballot {
    tui.world().leaders()[usize::from(leader)].state.ballot_num
}

#[test]
fn preempt_works_at_each_of_the_first_200_steps() {
    let mut run = sandbox().run_tree().clone();
    let mut preemptions = 0;
    for step in sample_in_debug_build(0..200) {
        while run.step_number() < step {
            let action = suggested_action(&run, CommandSubmissionMode::Continuous).unwrap();
            run.apply(action).unwrap();
        }
        let mut tui = Tui::run(&run);
        if run.world().leaders()[0].state.is_active_or_campaigning() {
            let old_ballot = ballot_of(&tui, 0);
            assert_eq!(tui.press("p enter").app.notice(), None, "step {step}");
            tui.press_until("space", 12, |tui| tui.is_active(1));
            assert!(ballot_of(&tui, 1) > old_ballot, "step {step}");
            preemptions += 1;
        } else {
            tui.press("p").shows("No leader is active or in phase 1.");
        }
    }
    assert!(preemptions > reduced_in_debug_build(190), "{preemptions}");
}

#[test]
fn rejection_comes_within_12_presses_from_each_of_the_first_60_steps() {
    let mut run = sandbox().run_tree().clone();
    let mut preemptions = 0;
    for step in 0..=60 {
        if step % STRIDE == 0 && run.world().leaders()[0].state.active {
            let mut tui = Tui::run(&run);
            tui.press("p 0").press_until("space", 12, |tui| tui.text().contains(" rejects "));
            assert!(!tui.press("space").is_active(0));
            preemptions += 1;
        }
        let action = suggested_action(&run, CommandSubmissionMode::Continuous).unwrap();
        run.apply(action).unwrap();
    }
    assert!(preemptions > reduced_in_debug_build(45), "{preemptions}");
}

#[test]
fn each_space_takes_one_step_of_the_preemption() {
    let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 put k v");
    let plan = plan_preemption(tui.world(), LeaderId(0)).unwrap();
    tui.press("p 0");
    assert_eq!(tui.run_tree().last_action(), plan.first());
    for action in &plan[1..] {
        assert_eq!(tui.press("space").run_tree().last_action(), Some(action));
    }
    tui.shows("preempted");
    assert!(tui.is_active(1) && !tui.is_active(0));
}

#[test]
fn another_action_cancels_the_queued_steps() {
    let mut tui = sandbox_after(L0_IS_ACTIVE);
    tui.press("p 0 c A 0 space space");
    assert_eq!(tui.app.notice(), None, "the queued p1a to A0 was attempted");
}

#[test]
fn idle_leader_believes_it_is_active_until_its_next_command() {
    let mut tui = sandbox_after(L0_IS_ACTIVE);
    tui.resize(100, 30).press("p 0");
    tui.press_until("space", 10, |tui| tui.is_active(1));
    tui.shows("thinks it's active");
    assert!(tui.is_active(0));
    tui.press_until("space", 40, |tui| !tui.is_active(0));
}

#[test]
fn rival_that_is_already_scouting_keeps_its_ballot() {
    let mut tui = sandbox_after("elect L0; elect L1; deliver L1>A0 p1a");
    let ballot = ballot_of(&tui, 1);
    tui.press("p 0");
    tui.press_until("space", 10, |tui| tui.is_active(1));
    assert_eq!(ballot_of(&tui, 1), ballot);
    let actions = tui.run_tree().actions();
    let elections = actions.iter().filter(|action| action.kind() == ActionKind::Elect);
    assert_eq!(elections.count(), 2);
}

#[test]
fn leaders_can_preempt_each_other_repeatedly() {
    let mut tui = sandbox_after(L0_IS_ACTIVE);
    for (target, rival) in [(0, 1), (1, 0), (0, 1), (1, 0)] {
        let old_ballot = ballot_of(&tui, target);
        tui.press("p enter").press_until("space", 20, |tui| {
            tui.is_active(rival) && ballot_of(tui, rival) > old_ballot
        });
    }
}

#[test]
fn preempt_works_in_timed_mode() {
    let mut tui = sandbox_after(L0_IS_ACTIVE);
    tui.press("t p 0");
    tui.press_until("space", 30, |tui| tui.is_active(1));
}

#[test]
fn preempt_can_be_typed_on_the_command_line() {
    let mut tui = sandbox_after(L0_IS_ACTIVE);
    tui.apply("preempt l0").shows("L1 starts an election");
}

#[test]
fn impossible_preemption_is_rejected_with_a_reason() {
    for (fault, keys, reason) in [
        ("crash A0", "p 1", "L1 is neither active nor in phase 1"),
        ("crash L1", "p 0", "No other leader is up"),
        ("crash A0; crash A1", "p 0", "No rival of L0 can reach a quorum"),
        ("partition L1", "p 0", "No rival of L0 can reach a quorum"),
        ("crash A0", "p 7", "This cluster has no L7"),
    ] {
        let mut tui = sandbox_after(&format!("{L0_IS_ACTIVE}; {fault}"));
        let step = tui.step_number();
        assert_eq!(tui.press(keys).shows(reason).step_number(), step);
    }
}

#[test]
fn preempting_an_isolated_scout_that_was_overtaken_says_so() {
    let mut tui = sandbox_after("elect L0; partition L0; elect L1; phase1 L1 A0 A1");
    let step = tui.step_number();
    tui.press("p 0").shows("A rival has already taken over");
    assert_eq!(tui.step_number(), step);
}

#[test]
fn preemption_without_a_running_rival_is_refused_at_once_and_its_target_is_ignored() {
    for target in ["", "enter", "1", "L 1", "L 1 enter"] {
        let mut tui = sandbox_after("crash L0; elect L1");
        tui.does_not_show("[p]").press("p").press(target).shows("Restart L0 first.");
        assert!(tui.app.overlay().is_none() && tui.step_number() == 2, "{target}");
        tui.press("r L 0 p").shows("Preempt which leader?");
    }
}

#[test]
fn preemption_by_a_rival_without_a_quorum_is_refused_at_once() {
    sandbox_after("elect L0; partition L1").press("p").shows("No rival of L0 can reach a quorum");
}

#[test]
fn deposed_leader_is_not_said_to_have_a_majority_or_to_lack_a_command() {
    let mut tui = sandbox();
    tui.press(">").shows("has a majority").press("n L 0 A 0 enter > > > h");
    tui.press_until("space", 20, |tui| tui.text().contains("Next: L0 receives p1b"));
    tui.press("space").shows("L0 ignores this rejection: it has already finished phase 1.");
    tui.does_not_show("has a majority");

    // L0 already has a command to propose when the client submits another one.
    let mut tui = sandbox();
    tui.press("> n L 0 R 0 A 0 enter > > >");
    tui.press_until("space", 20, |tui| tui.text().contains("Last: C0 submits"));
    tui.shows("thinks it's active");
    let topics: Vec<_> = tui.scene().narration.iter().map(|line| line.topic).collect();
    assert_eq!(topics, [StatusLineTopic::Last, StatusLineTopic::Next], "{}", tui.text());
}
