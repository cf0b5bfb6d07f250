//! Saving a [`RunTree`] as a scenario file and loading it again.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{Cluster, ProtocolOptions};
use paxoscope::engine::sim::Setup;
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{RunTree, run_from_scenario, scenario_from_run};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;

use super::{apply_all, apply_random_action, run_after, schedule_with_faults};
use crate::common::strategies::{cases, schedule_seed};

fn save(run: &RunTree) -> Scenario {
    scenario_from_run(run, "a tree")
}

fn load(text: &str) -> RunTree {
    let scenario = Scenario::parse("a.ron", text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    run_from_scenario(&scenario).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// Returns the actions of every run from the root to a leaf.
fn all_runs(mut run: RunTree) -> BTreeSet<Vec<String>> {
    let mut runs = BTreeSet::new();
    for branch in run.branches() {
        run.jump(branch.end);
        runs.insert(run.action_lines_after_step(0));
    }
    runs
}

/// One operation in the construction of a random tree.
#[derive(Clone, Debug)]
enum TreeOperation {
    ApplyAction,
    GoBack(u32),
    JumpToBranch(Index),
}

fn tree_operation() -> impl Strategy<Value = TreeOperation> {
    prop_oneof![
        37 => Just(TreeOperation::ApplyAction),
        2 => (0..30_u32).prop_map(TreeOperation::GoBack),
        1 => any::<Index>().prop_map(TreeOperation::JumpToBranch),
    ]
}

/// Builds a tree from `operations`.
fn build_tree(seed: u64, operations: Vec<TreeOperation>) -> RunTree {
    let mut run = run_after("");
    let mut schedule = schedule_with_faults(seed);
    apply_random_action(&mut run, &mut schedule);
    for operation in operations {
        match operation {
            TreeOperation::ApplyAction => apply_random_action(&mut run, &mut schedule),
            TreeOperation::GoBack(steps) => {
                run.jump_to_step(run.step_number().saturating_sub(steps));
            }
            TreeOperation::JumpToBranch(index) => {
                let branch = *index.get(&run.branches());
                run.jump(branch.end);
                run.jump_to_step(branch.fork_step + 1);
            }
        }
    }
    run
}

proptest! {
    #![proptest_config(cases(20))]

    #[test]
    fn random_trees_survive_saving_and_loading(
        seed in schedule_seed(),
        operations in vec(tree_operation(), 0..300),
    ) {
        let mut run = build_tree(seed, operations);
        let saved = save(&run);
        let mut loaded = load(&saved.to_ron());
        prop_assert_eq!(save(&loaded), saved);
        prop_assert_eq!(loaded.state(), run.state());
        loaded.jump_to_end();
        run.jump_to_end();
        prop_assert_eq!(loaded.actions(), run.actions());
        prop_assert_eq!(all_runs(loaded), all_runs(run));
    }
}

#[test]
fn current_branch_is_saved_as_the_main_line() {
    let mut run = run_after("elect L0");
    run.jump_to_step(0);
    apply_all(&mut run, "crash A0");
    apply_all(&mut run, "crash A1");
    run.back();
    apply_all(&mut run, "elect L1");
    let saved = save(&run);
    let main_line: Vec<&str> = saved.actions.iter().map(AsRef::as_ref).collect();
    assert_eq!(main_line, ["crash A0", "elect L1"]);
    assert_eq!(saved.branches.len(), 2);
}

#[test]
fn undone_steps_are_saved_as_a_side_branch_after_redo_is_cleared() {
    let mut run = run_after("elect L0, elect L1");
    run.back();
    run.clear_redo();
    let loaded = load(&save(&run).to_ron());
    assert_eq!((loaded.step_number(), loaded.steps_ahead()), (1, 0));
    assert_eq!(all_runs(loaded), all_runs(run));
}

#[test]
fn scenario_without_a_saved_position_opens_at_its_start() {
    let run = load(
        r#"(format: 1, actions: ["elect L0", "deliver L0>A0"],
            branches: [(run: 0, after: 1, actions: ["crash L0"])])"#,
    );
    assert_eq!((run.step_number(), run.steps_ahead()), (0, 2));
    assert_eq!(run.branches().len(), 2);
}

#[test]
fn errors_in_branches_name_their_position() {
    let error = |fields: &str| {
        let text = format!("(format: 1, actions: [\"elect L0\"],\n{fields})");
        let scenario = Scenario::parse("a.ron", &text).unwrap();
        let error = run_from_scenario(&scenario).unwrap_err();
        error.to_file_error("a.ron", &text).to_string()
    };
    assert_eq!(
        error("branches: [(run: 0, after: 1, actions: [\"heal\"])]"),
        "a.ron:2:41: action 1, `heal`: the network is not partitioned, and no node is slow"
    );
    assert_eq!(
        error("branches: [(run: 0, after: 2, actions: [])]"),
        "a.ron:2:12: run 0 has no step 2"
    );
    assert_eq!(
        error("branches: [(run: 1, after: 0, actions: [])]"),
        "a.ron:2:12: run 1 has no step 0"
    );
    assert_eq!(error("at: (run: 1, step: 0)"), "a.ron:2:5: run 1 has no step 0");
}

/// Returns a run in which one slot has gone through `count` elections. Each p1b reports the votes
/// of all the earlier ballots.
fn run_with_elections(count: usize) -> RunTree {
    let mut run = run_after("propose L0 1 x");
    for _ in 0..count {
        run.apply_line("elect L0; deliver all").unwrap();
    }
    run
}

#[test]
fn saved_elections_grow_linearly_and_reopen() {
    let [short, long] = [40, 80].map(run_with_elections);
    let [short_text, long_text] = [&short, &long].map(|run| save(run).to_ron());
    assert!(long_text.len() < short_text.len() * 21 / 10, "{long_text}");
    assert_eq!(load(&long_text).state(), long.state());
}

#[test]
fn long_p1b_messages_are_saved_in_full_only_if_they_share_a_ballot() {
    let mut run = run_with_elections(5);
    // A0 promises ballot 9.1, and then rejects two ballots of L0.
    run.apply_line("elect L1 9; deliver L1>A0; deliver A0>L1").unwrap();
    run.apply_line("elect L0; deliver L0>A0; elect L0; deliver L0>A0").unwrap();
    let votes = "(0.0, 1, x), (1.0, 1, x), (2.0, 1, x), (3.0, 1, x), (4.0, 1, x)";
    let lines = [6, 5].map(|round| format!("deliver A0>L0 p1b(9.1, [{votes}], to {round}.0)"));
    for line in &lines {
        run.apply_line(line).unwrap();
    }
    let saved = run.action_lines_after_step(run.step_number() - 2);
    assert_eq!(saved, [lines[0].as_str(), "deliver A0>L0 p1b(9.1)"]);
    assert_eq!(load(&save(&run).to_ron()).state(), run.state());
}

#[test]
fn run_that_a_large_step_has_filled_reopens_with_all_its_branches() {
    let cluster = Cluster { acceptors: 99, ..Cluster::default() };
    let mut run = RunTree::new(Setup::new(cluster, ProtocolOptions::default())).unwrap();
    // Each election now sends a hundred messages, and none of them stays in flight.
    run.apply_line("partition L0 L1").unwrap();
    let mut almost_full = run.clone();
    while !run.is_full() {
        almost_full = run.clone();
        run.apply_line("elect L0").unwrap();
    }
    almost_full.apply_line("wait; wait").unwrap();
    // The step that fills the run is on the current branch, so it is the first to be replayed.
    almost_full.jump_to_step(1);
    almost_full.apply_line("elect L1").unwrap();
    assert!(almost_full.is_full());

    let reopened = load(&save(&almost_full).to_ron());
    assert_eq!(save(&reopened), save(&almost_full));
    assert!(reopened.is_full());
}

#[test]
fn run_is_full_before_its_file_is_too_large_to_open() {
    let mut run = run_after("crash R0, crash R1");
    let line = format!("Put k {}", "v".repeat(1_000_000));
    run.apply_line(&line).unwrap();
    let action = run.last_action().unwrap().clone();
    let error = std::iter::repeat_n(action, 66).find_map(|action| run.apply(action).err());
    assert!(error.unwrap().to_string().contains("62 million bytes"));
}

proptest! {
    #![proptest_config(cases(30))]

    #[test]
    fn captions_keep_their_steps_and_follow_their_ancestors(
        seed in schedule_seed(),
        operations in vec(tree_operation(), 0..200),
        places in vec(any::<(Index, Index)>(), 1..20),
    ) {
        let mut run = build_tree(seed, operations);
        for (number, (branch, step)) in places.iter().enumerate() {
            let branch = *branch.get(&run.branches());
            run.jump(branch.end);
            run.jump_to_step(step.index(branch.length as usize + 1) as u32);
            run.set_caption(run.current_node_id(), &number.to_string());
        }
        let describe = |mut run: RunTree| -> Vec<(Vec<String>, String)> {
            let nodes: Vec<_> = run.captioned_nodes().collect();
            let describe_node = |node| {
                run.jump(node);
                (run.action_lines_after_step(0), run.caption().unwrap().to_owned())
            };
            nodes.into_iter().map(describe_node).collect()
        };
        let captions = describe(run.clone());
        for (index, (later, _)) in captions.iter().enumerate() {
            prop_assert!(!captions[..index].iter().any(|(earlier, _)| earlier.starts_with(later)));
        }
        prop_assert_eq!(describe(load(&save(&run).to_ron())), captions);
    }
}
