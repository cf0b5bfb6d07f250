//! Moving around in a [`RunTree`]: switching branches, jumping, and the notable steps that the user
//! can jump to, such as elections.

use std::collections::BTreeMap;

use paxoscope::engine::protocol::{Bug, ClientId, LeaderId, ProtocolOptions};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, NotEnabled, RunCosts, Setup, State};
use paxoscope::engine::timeline::{JumpTargetKind, RunTree, TreeNodeId};

use super::{apply_all, apply_random_action, run_after, schedule_with_faults};
use crate::common::random_run::Schedule;

#[test]
fn new_action_in_an_earlier_state_keeps_the_old_branch() {
    let mut run = run_after("elect L0, deliver L0>A0");
    let delivered = run.current_node_id();
    let world = run.world().clone();
    run.back();
    apply_all(&mut run, "elect L1");
    run.jump(delivered);
    assert_eq!(run.world(), &world);
    run.back();
    apply_all(&mut run, "deliver L0>A0");
    assert_eq!(run.current_node_id(), delivered, "the existing step is reused");
}

#[test]
fn disabled_action_leaves_the_tree_unchanged() {
    let mut run = run_after("");
    let before = run.world().clone();
    assert_eq!(run.apply(Action::Heal), Err(NotEnabled::NothingToHeal));
    assert_eq!((run.world(), run.length_including_steps_ahead()), (&before, 0));
}

#[test]
fn size_limit_counts_the_steps_of_all_branches() {
    let mut run = run_after("elect L0, elect L1");
    run.jump_to_step(0);
    let cheap_action = Action::Resend(ClientId(0).into());
    let error = loop {
        if let Err(error) = run.apply(cheap_action.clone()) {
            break error;
        }
    };
    assert_eq!(error, NotEnabled::RunIsFull(25_000));
    assert_eq!(run.step_number(), 24_998);
    run.jump_to_step(0);
    assert_eq!(run.apply(Action::StartElection(LeaderId(1))), Err(error));
    // A step that is already in the tree takes no more memory.
    run.apply(Action::StartElection(LeaderId(0))).unwrap();
}

#[test]
fn branches_are_listed_depth_first() {
    let mut run = run_after("elect L0, crash L0");
    run.back();
    apply_all(&mut run, "crash L1, crash L0");
    run.back();
    apply_all(&mut run, "restart L1");
    run.jump_to_step(0);
    apply_all(&mut run, "elect L1");
    let shapes: Vec<_> = run
        .branches()
        .iter()
        .map(|branch| (branch.parent, branch.fork_step, branch.length))
        .collect();
    assert_eq!(shapes, [(0, 0, 2), (0, 0, 1), (0, 1, 3), (2, 2, 3)]);
}

#[test]
fn jump_targets_follow_the_current_branch() {
    let targets = |run: &RunTree| -> Vec<String> {
        run.jump_targets()
            .into_iter()
            .map(|target| match target.kind {
                JumpTargetKind::Election(ballot) => format!("{} election {ballot}", target.step),
                JumpTargetKind::Chosen(pvalue) => {
                    format!("{} chosen {}", target.step, pvalue.command)
                }
                JumpTargetKind::Win(ballot) => format!("{} win {ballot}", target.step),
                JumpTargetKind::Crash(machine) => format!("{} crash {machine}", target.step),
                JumpTargetKind::Restart(machine) => format!("{} restart {machine}", target.step),
                kind => format!("{} {kind:?}", target.step),
            })
            .collect()
    };
    let mut run = run_after(
        "elect L0, deliver L0>A0, deliver L0>A1, deliver A0>L0, deliver A1>L0, submit C0 noop, \
         deliver C0>R0, deliver R0>L0, deliver L0>A0, deliver L0>A1, crash A0, restart A0",
    );
    let end = run.current_node_id();
    let first_branch =
        ["1 election 0.0", "5 win 0.0", "10 chosen A", "11 crash A0", "12 restart A0"];
    run.jump_to_step(9);
    assert_eq!(targets(&run), first_branch);
    assert_eq!(run.quorum_completing_votes().count(), 0);
    apply_all(&mut run, "partition L0 | A1");
    assert_eq!(targets(&run), ["1 election 0.0", "5 win 0.0", "10 NetworkFault"]);
    run.jump(end);
    assert_eq!(targets(&run), first_branch);
    assert_eq!(run.quorum_completing_votes().count(), 1);
}

#[test]
fn steps_are_found_by_number_and_by_node() {
    let mut run = run_after("");
    let mut schedule = schedule_with_faults(3);
    for _ in 0..250 {
        apply_random_action(&mut run, &mut schedule);
    }
    let actions = run.actions();
    let end = run.current_node_id();
    run.jump_to_step(120);
    let middle = run.current_node_id();
    assert_eq!(run.step_at(250).map(|step| &step.action), actions.last());
    assert!(run.step_at(0).is_none() && run.step_at(251).is_none());
    assert!(run.steps_since_node(end).is_none());

    run.jump_to_step(u32::MAX);
    let since = run.steps_since_node(middle).unwrap();
    assert!(since.iter().map(|step| &step.action).eq(&actions[120..]));
}

/// A model of the tree: the actions that lead to each node.
type Paths = BTreeMap<TreeNodeId, Vec<Action>>;

/// Asserts that the current state and its costs and votes equal those of a fresh replay.
fn assert_matches_replay(run: &RunTree, paths: &Paths) {
    let path = &paths[&run.current_node_id()];
    assert_eq!(&run.actions(), path);
    assert_eq!(run.step_number() as usize, path.len());
    let mut state = State::new(run.setup()).unwrap();
    let mut costs = RunCosts::default();
    let mut deciding_votes = Vec::new();
    for (number, action) in (1..).zip(path) {
        let step = state.step(action.clone()).unwrap();
        assert_eq!(run.step_at(number).unwrap().events, step.events);
        costs.observe(&step);
        deciding_votes.extend(step.after.monitor.newly_chosen_pvalue());
        state = step.after;
    }
    assert_eq!((run.state(), run.costs()), (&state, costs));
    assert!(run.quorum_completing_votes().eq(deciding_votes.into_iter().rev()));
}

/// Usually applies an action, and sometimes moves elsewhere in the tree.
fn take_random_turn(run: &mut RunTree, paths: &mut Paths, schedule: &mut Schedule, rng: &mut Rng) {
    let distance = rng.next_below(40);
    match rng.next_below(40) {
        0 => {
            let nodes: Vec<_> = paths.keys().copied().collect();
            run.jump(*rng.pick(&nodes).unwrap());
        }
        1 => {
            for _ in 0..distance {
                run.back();
            }
        }
        2 => {
            for _ in 0..distance {
                run.forward();
            }
        }
        3 => run.jump_to_end(),
        _ => {
            let mut path = paths[&run.current_node_id()].clone();
            apply_random_action(run, schedule);
            path.extend(run.last_action().cloned());
            assert_eq!(paths.entry(run.current_node_id()).or_insert_with(|| path.clone()), &path);
        }
    }
}

#[test]
fn every_state_of_a_random_tree_matches_a_replay_of_its_actions() {
    for (seed, bug) in [(0, None), (1, Some(Bug::AcceptLower))] {
        let options =
            ProtocolOptions { bugs: bug.into_iter().collect(), ..ProtocolOptions::default() };
        let setup = Setup { options, ..Setup::default() };
        let mut run = RunTree::new(setup).unwrap();
        let mut schedule = schedule_with_faults(seed);
        let mut rng = Rng::new(seed + 100);
        let mut paths = Paths::from([(run.current_node_id(), Vec::new())]);
        for turn in 0..600 {
            take_random_turn(&mut run, &mut paths, &mut schedule, &mut rng);
            if turn % 60 == 0 {
                assert_matches_replay(&run, &paths);
            }
        }
        assert!(run.branches().len() > 10);
        for node in paths.keys().step_by(50) {
            run.jump(*node);
            assert_matches_replay(&run, &paths);
            let length = run.length_including_steps_ahead();
            run.jump_to_step(0);
            assert_eq!(run.steps_ahead(), length);
        }
    }
}

#[test]
fn run_tree_can_be_shared_between_threads() {
    let run = run_after("elect L0");
    let step = std::thread::scope(|scope| scope.spawn(|| run.step_number()).join());
    assert_eq!(step.unwrap(), 1);
}
