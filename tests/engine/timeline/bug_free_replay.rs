//! Tests of [`BugFreeReplayPlan`], which shows what correct Paxos would have done at the first step
//! where a run broke its rules.

use paxoscope::engine::protocol::Bug;
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{BugFreeReplayPlan, RunTree};

use super::run_after;

#[test]
fn replay_names_the_broken_rule_and_follows_correct_paxos() {
    for (actions, rule) in [
        ("deliver L0>A0, wipe A0", "survives a crash"),
        ("option bugs +forget_ballot, deliver L0>A0, crash A0", "ballot"),
        ("option stable -leader.ballot_num, restart L0", "stable storage"),
    ] {
        let buggy_run = run_after(&format!("elect L0, {actions}"));
        let mut replay = BugFreeReplayPlan::new(&buggy_run).expect(actions);
        assert!(replay.restored_rule.contains(rule), "{}", replay.restored_rule);
        for action in replay.actions {
            replay.run.apply(action).unwrap();
        }
        assert!(!replay.run.state().monitor.has_deviated_from_correct_paxos(), "{actions}");
    }
}

#[test]
fn replay_blames_the_bug_that_took_effect() {
    let buggy_run = run_after(
        "option bugs +amnesia, option bugs +scout_quorum1, option bugs +ignore_pvalues, \
         elect L0, deliver L0>A0, deliver A0>L0",
    );
    let replay = BugFreeReplayPlan::new(&buggy_run).unwrap();
    assert_eq!(replay.restored_rule, Bug::ScoutQuorum1.violated_rule());
}

#[test]
fn no_replay_is_offered_if_the_bug_changed_the_initial_state() {
    let text = "(format: 1, options: (start: run, bugs: [no_tiebreak]))";
    let mut run = RunTree::new(Scenario::parse("test", text).unwrap().setup().unwrap()).unwrap();
    run.apply_line("deliver L0>A0").unwrap();
    assert!(BugFreeReplayPlan::new(&run).is_none());
}
