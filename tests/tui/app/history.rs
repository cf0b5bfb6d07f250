//! The rules of a run's history, checked after random keys: going back, replaying, branching,
//! starting over, reopening, and keys that are refused.
//!
//! Branches and changes are defined on `RunTree`. `docs/keys.md` lists the keys.

use std::collections::BTreeSet;
use std::time::Duration;

use itertools::Itertools;
use paxoscope::engine::narration::{describe_upcoming_action, summarize_step};
use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::{Action, Clock, Step};
use paxoscope::engine::syntax::{Scenario, format_action};
use paxoscope::engine::timeline::{RunTree, run_from_scenario};
use paxoscope::tui::app::{ClickTarget, Overlay, Session};
use paxoscope::tui::scene::StatusLineTopic;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::common::binary::with_stdin;
use crate::common::screen::Tui;
use crate::common::strategies::cases;
use crate::tui::fixtures::{Opener, sandbox, slide};

/// Replays the run with five acceptors, and then with three again.
const WHAT_IFS: &[&str] = &["o right right enter", "o left left enter"];

/// Makes the messages of timed mode slower.
const LONGER_DELAY: &str = "o down down down down down down down down down down right enter";

const CAPTION: &str = "C x enter";

const STEPS: &[&str] =
    &["space", "space space space", ">", "page-down", "right", "2", "down enter"];
const MOVES: &[&str] = &[
    "left",
    "left",
    "left left left",
    "page-up",
    "right",
    "home",
    "home space space",
    "end",
    "<",
    "z",
];
const CHANGES: &[&str] = &[
    "c A 0",
    "c L 0",
    "r A 0",
    "e L 0",
    "e L 1",
    "p L 0",
    "v",
    "D",
    "d enter",
    "n L 0 A 0 enter",
    "h",
    "! enter",
];
const LINES: &[&str] = &["deliver all", "crash A1; restart A1", "elect L0; phase1 L0 A1 A2"];

/// A fault that no [`Input`] causes.
const UNIQUE_FAULT: &str = "slow A0";

#[derive(Clone, Debug)]
enum Input {
    Keys(&'static str),
    Line(&'static str),
    /// Half a second of autoplay. In timed mode, it usually ends between two steps.
    Autoplay,
    JumpToBranch(Index),
    Reopen,
}

fn inputs() -> impl Strategy<Value = Vec<Input>> {
    let input = prop_oneof![
        8 => select(STEPS).prop_map(Input::Keys),
        10 => select(MOVES).prop_map(Input::Keys),
        6 => select(CHANGES).prop_map(Input::Keys),
        2 => select(&["t", "t", LONGER_DELAY][..]).prop_map(Input::Keys),
        1 => select(WHAT_IFS).prop_map(Input::Keys),
        1 => select(LINES).prop_map(Input::Line),
        1 => Just(Input::Keys(CAPTION)),
        1 => Just(Input::Autoplay),
        2 => any::<Index>().prop_map(Input::JumpToBranch),
        1 => Just(Input::Reopen),
    ];
    vec(input, 0..24)
}

/// Opens a sandbox or, less often, an experiment on a slide.
fn opener() -> impl Strategy<Value = Opener> {
    let experiment: Opener = || {
        let mut tui = slide(31, 1);
        tui.press("c A 2");
        // Reopen the experiment on its own, without the slides. Going back from its start then
        // doesn't close it.
        tui.reopen();
        tui
    };
    select(vec![sandbox, sandbox, sandbox, experiment])
}

fn send(tui: &mut Tui, input: &Input) {
    match input {
        // Page Down would close an experiment that has no next step.
        Input::Keys("page-down") if tui.is_in_experiment() => {}
        Input::Keys(keys) => press_until_refused(tui, keys),
        Input::Line(line) => _ = tui.enter(":", line),
        Input::Autoplay => {
            tui.press("g").wait(500);
            if tui.app.needs_frequent_ticks() {
                tui.press("g");
            }
        }
        Input::JumpToBranch(index) => {
            let rows = branch_rows(tui.press("j"));
            if !rows.is_empty() {
                tui.click(&ClickTarget::Row(index.get(&rows).0));
            }
        }
        Input::Reopen => _ = tui.reopen(),
    }
    // Closes a prompt that has refused its input.
    tui.press("esc");
}

/// Presses `keys`. If `p` is refused, for example, its target `L 0` is not typed.
fn press_until_refused(tui: &mut Tui, keys: &str) {
    for key in keys.split(' ') {
        if tui.press(key).app.was_last_input_refused() {
            return;
        }
    }
}

fn after(open: Opener, inputs: &[Input]) -> Tui {
    let mut tui = open();
    for input in inputs {
        send(&mut tui, input);
    }
    tui
}

/// Returns the row, the label and the status of each branch in the open jump list.
fn branch_rows(tui: &Tui) -> Vec<(usize, String, String)> {
    let Some(Overlay::Picker(list)) = tui.app.overlay() else { panic!("{}", tui.text()) };
    let rows = list.visible_entries().into_iter().enumerate();
    rows.filter(|(_, entry)| entry.group == "Ends of branches")
        .map(|(row, entry)| (row, entry.label.clone(), entry.status.clone()))
        .collect()
}

/// The actions of a branch, each with its time in timed mode.
type TimedActions = Vec<(Action, Option<Duration>)>;

fn current_branch(run: &RunTree) -> TimedActions {
    let steps = (1..).map_while(|number| Some((run.step_at(number)?, run.time_of_step(number))));
    steps.map(|(step, time)| (step.action.clone(), time)).collect()
}

fn all_branches(run: &RunTree) -> Vec<TimedActions> {
    let mut run = run.clone();
    let ends = run.branches().into_iter().map(|branch| branch.end);
    ends.map(|end| {
        run.jump(end);
        current_branch(&run)
    })
    .collect()
}

fn is_timed(tui: &Tui) -> bool {
    tui.run_tree().clock().is_some()
}

/// Presses Home, and then Space once for each step of the current branch. Stops early at the first
/// step whose number is in `undone`. Asserts that each Space takes the recorded step.
fn assert_replays(tui: &mut Tui, undone: &BTreeSet<u32>) {
    let run = tui.press("home").run_tree().clone();
    for step in run.step_number() + 1..=run.length_including_steps_ahead() {
        if undone.contains(&step) {
            return;
        }
        let node = tui.press("space").run_tree().current_node_id();
        assert_eq!(Some(node), run.node_at_step(step), "{}", tui.text());
    }
    assert_eq!(current_branch(tui.run_tree()), current_branch(&run));
}

/// Sends `input`, and updates `undone`. That set holds the numbers of the steps ahead that `←` has
/// undone as part of a change.
fn send_and_track_undone(tui: &mut Tui, input: &Input, undone: &mut BTreeSet<u32>) {
    let old = tui.run_tree().clone();
    send(tui, input);
    let run = tui.run_tree();
    if matches!(input, Input::Keys(keys) if keys.starts_with("left")) {
        let is_in_change = |step: &u32| run.is_in_undo_group(run.node_at_step(*step).unwrap());
        undone.extend((run.step_number() + 1..=old.step_number()).filter(is_in_change));
    }
    if run.setup() != old.setup() || current_branch(run) != current_branch(&old) {
        undone.clear();
    }
    undone.retain(|&step| step > run.step_number());
}

/// Returns the label and the status of each branch in the jump list, sorted.
fn listed_branches(tui: &mut Tui) -> Vec<(String, String)> {
    let rows = branch_rows(tui.press("j"));
    tui.press("esc");
    rows.into_iter().map(|(_, label, status)| (label, status)).sorted().collect()
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_time: 20_000, ..cases(200) })]

    #[test]
    fn home_and_space_replay_the_branch_up_to_an_undone_change(
        open in opener(),
        inputs in inputs(),
    ) {
        let mut tui = open();
        let mut undone = BTreeSet::new();
        // End with `→` to move off the current step. If the timing was set at the first step, Home
        // alone would keep it.
        for input in inputs.iter().chain([&Input::Keys("right")]) {
            send_and_track_undone(&mut tui, input, &mut undone);
        }
        assert_replays(&mut tui, &undone);
    }

    #[test]
    fn redone_fault_is_replayed(open in opener(), inputs in inputs(), reopens in any::<bool>()) {
        let mut tui = after(open, &inputs);
        tui.apply(UNIQUE_FAULT).press("left right space space");
        if reopens {
            tui.reopen();
        }
        assert_replays(&mut tui, &BTreeSet::new());
    }

    #[test]
    fn undone_fault_stays_undone(
        open in opener(),
        inputs in inputs(),
        what_if_before_undo in any::<bool>(),
        starts_with_next_step in any::<bool>(),
        detour in 0..6,
    ) {
        let mut tui = after(open, &inputs);
        let next = tui.app.session().unwrap().scene_input().next_action;
        match next.filter(|_| starts_with_next_step).map(|next| format_action(next, tui.world())) {
            Some(next) => tui.enter(":", &format!("{next}; {UNIQUE_FAULT}")),
            None => tui.apply(UNIQUE_FAULT),
        };
        if what_if_before_undo {
            send(&mut tui, &Input::Keys(WHAT_IFS[0]));
        }
        let has_fault = |tui: &Tui| tui.world().is_slow("A0".parse().unwrap());
        // A what-if starts a timed run afresh, and may stop early in an untimed one.
        if !has_fault(&tui) {
            return Ok(());
        }
        let steps = tui.press("left").step_number() as usize;
        match detour {
            0 => send(&mut tui, &Input::Keys(WHAT_IFS[0])),
            1 => _ = tui.reopen(),
            2 => {
                let file = tui.app.session().unwrap().to_scenario().to_ron();
                tui = Tui::of(Session::from_scenario_text("run.ron", &file).unwrap().0);
            }
            3 => _ = tui.press("home").repeat("space", steps),
            4 => press_until_refused(&mut tui, "space left"),
            _ => _ = tui.press("z").repeat("space", steps),
        }
        prop_assert!(!has_fault(tui.repeat("space", 3)), "{}", tui.text());
    }

    #[test]
    fn back_and_forward_return_to_the_same_state(
        open in opener(),
        inputs in inputs(),
        change in select(CHANGES),
    ) {
        let mut tui = open();
        // These keys may end in the middle of a change that has several steps.
        let ending = [change, "left space", "right <"].map(Input::Keys);
        for input in inputs.iter().chain(&ending) {
            send(&mut tui, input);
            let (node, was_timed) = (tui.run_tree().current_node_id(), is_timed(&tui));
            if tui.press("left").app.was_last_input_refused() {
                continue;
            }
            prop_assert_eq!(tui.press("right").run_tree().current_node_id(), node);
            // Timed mode may differ if there are steps ahead. In that case, moving away from a step
            // discards a new timing that no step has used yet.
            prop_assert!(is_timed(&tui) == was_timed || tui.run_tree().steps_ahead() > 0);
        }
    }

    #[test]
    fn step_taken_with_space_is_undone_by_one_back(
        open in opener(),
        inputs in inputs(),
        change in select(CHANGES),
        rewind in select(&["esc", "home", "z"][..]),
        count in 1..12_usize,
    ) {
        let mut tui = after(open, &inputs);
        send(&mut tui, &Input::Keys(change));
        let node = tui.press(rewind).repeat("space", count - 1).run_tree().current_node_id();
        if !tui.press("space").app.was_last_input_refused() {
            prop_assert_eq!(tui.press("left").run_tree().current_node_id(), node);
        }
    }

    #[test]
    fn taking_the_step_that_is_ahead_keeps_the_steps_after_it(
        open in opener(),
        inputs in inputs(),
        distance in 1..6_usize,
    ) {
        let mut tui = after(open, &inputs);
        // Moving away from the current step discards any timing that was just changed. With a new
        // timing, taking the same step would start a new branch.
        let branch = current_branch(tui.press("right").repeat("left", distance).run_tree());
        let run = tui.run_tree();
        let Some(action) = run.next_action() else { return Ok(()) };
        if tui.app.session().unwrap().scene_input().next_action == Some(action) {
            tui.press("space");
        } else {
            tui.enter(":", &format_action(action, run.world()));
        }
        prop_assert_eq!(current_branch(tui.run_tree()), branch);
    }

    #[test]
    fn step_keys_take_the_announced_step(
        open in opener(),
        inputs in inputs(),
        selections in 0..3_usize,
        key in select(&["space", "enter", "page-down"][..]),
    ) {
        let mut tui = after(open, &inputs);
        let lines = tui.repeat("down", selections).scene().narration;
        let Some(next) = lines.iter().find(|line| line.topic == StatusLineTopic::Next) else {
            return Ok(());
        };
        let step_number = tui.step_number();
        if tui.press(key).step_number() == step_number {
            prop_assert!(tui.app.was_last_input_refused());
            return Ok(());
        }
        let Step { before, action, .. } = tui.run_tree().step_at(step_number + 1).unwrap();
        let view = tui.app.session().unwrap().scene_input().view.with_colored_command_names();
        prop_assert_eq!(&describe_upcoming_action(&view, &before.world, action), &next.text);
        prop_assert_eq!(tui.step_number(), step_number + 1);
    }

    #[test]
    fn every_branch_keeps_its_steps_and_their_timing(
        open in opener(),
        inputs in inputs(),
        branch in any::<Index>(),
    ) {
        let mut tui = open();
        for input in &inputs {
            let (file, old) = (tui.file(), all_branches(tui.run_tree()));
            send(&mut tui, input);
            let new = all_branches(tui.run_tree());
            let is_kept = |old: &TimedActions| new.iter().any(|new| new.starts_with(old));
            // A what-if and `z` each start a new run in a new file, which needn't keep the old
            // branches.
            prop_assert!(old.iter().all(is_kept) || tui.file() != file);
        }
        send(&mut tui, &Input::JumpToBranch(branch));
        assert_replays(&mut tui, &BTreeSet::new());
    }

    #[test]
    fn jump_list_describes_each_branch_and_is_the_same_after_reopening(
        open in opener(),
        inputs in inputs(),
    ) {
        let mut tui = after(open, &inputs);
        let (listed, current) = (listed_branches(&mut tui), current_branch(tui.run_tree()));
        tui.reopen();
        prop_assert_eq!(listed_branches(&mut tui), listed.clone());
        prop_assert_eq!(current_branch(tui.run_tree()), current);
        let current_end = tui.run_tree().node_at_step(tui.run_tree().length_including_steps_ahead());

        for index in 0..listed.len() {
            let mut copy = Tui::run(tui.run_tree());
            let (row, label, status) = branch_rows(copy.press("j")).swap_remove(index);
            let run = copy.click(&ClickTarget::Row(row)).run_tree().clone();
            let view = copy.app.session().unwrap().scene_input().view;
            let mut steps = run.past_steps_newest_first();
            let description = label.trim_end_matches(" (current)");
            prop_assert!(steps.any(|(_, step)| summarize_step(view, step) == description));
            prop_assert_eq!(description != label, Some(run.current_node_id()) == current_end);
            prop_assert!(status.split(' ').contains(&&*run.step_number().to_string()));
        }
    }
}

/// Returns all that is saved of the run on screen.
fn scenario(tui: &Tui) -> Scenario {
    tui.app.session().unwrap().to_scenario()
}

/// Returns keys that are often refused only after part of their work has been done.
fn keys_that_fail_late() -> Vec<String> {
    let (to_reconfigure, on_to_window) = ("down ".repeat(8), "down ".repeat(12));
    let smallest_window = "left ".repeat(9);
    vec![
        // The window is too small for a reconfiguration, given the slots that are in use.
        format!(
            "> > s enter s enter > o {to_reconfigure}left {on_to_window}{smallest_window}enter"
        ),
        // A timed run is stuck, but its timers keep firing.
        "c A 0 c A 1 t > > > > > >".to_owned(),
    ]
}

/// Presses `keys`, and returns how many were refused. Asserts that the refused keys changed
/// nothing.
fn count_harmless_refusals(tui: &mut Tui, keys: &str) -> usize {
    let mut refusals = 0;
    for key in keys.split(' ') {
        // Page Down closes an experiment that has no next step.
        let Some(before) = tui.app.session().map(Session::to_scenario) else { break };
        if tui.press(key).app.was_last_input_refused() {
            assert!(scenario(tui) == before, "{key}\n{}", tui.text());
            refusals += 1;
        }
    }
    refusals
}

/// After random input, these keys may all succeed. This test makes sure that each of them is
/// refused in at least one case.
#[test]
fn keys_that_fail_late_are_refused_in_a_new_sandbox() {
    for keys in keys_that_fail_late() {
        let mut tui = sandbox();
        let (earlier, last) = keys.rsplit_once(' ').unwrap();
        assert_eq!(count_harmless_refusals(tui.press(earlier), last), 1, "{keys}\n{}", tui.text());
    }
}

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_time: 20_000, ..cases(100) })]

    #[test]
    fn new_run_keeps_only_the_settings_and_the_starting_point(
        open in opener(),
        inputs in inputs(),
        reopens: bool,
    ) {
        let mut tui = after(open, &inputs);
        tui.apply(UNIQUE_FAULT).press(CAPTION);
        let (old_file, old_scenario, old) = (tui.file(), scenario(&tui), tui.run_tree().clone());
        let is_experiment = tui.is_in_experiment();

        tui.press("z");
        if reopens {
            tui.open_saved(tui.file());
        }
        let new = tui.run_tree().clone();
        prop_assert_eq!(&new.world().context().options, &old.world().context().options);
        prop_assert_eq!(new.clock().map(Clock::settings), old.clock().map(Clock::settings));
        prop_assert_eq!(new.step_count_in_all_branches(), new.step_number() as usize);
        prop_assert_eq!(new.captioned_nodes().count(), 0);
        let mut starting_point = new.actions();
        starting_point.retain(|action| !matches!(action, Action::SetOption(_)));
        prop_assert!(old.actions().starts_with(&starting_point));
        prop_assert!(is_experiment || starting_point.is_empty());

        prop_assert_eq!(scenario(tui.press("space").open_saved(old_file)), old_scenario);
    }

    #[test]
    fn clicker_goes_back_and_forth_through_the_recorded_steps(
        open in opener(),
        inputs in inputs(),
        reopens: bool,
        distance in 1..30_usize,
    ) {
        let mut tui = after(open, &inputs);
        tui.apply(UNIQUE_FAULT).press(CAPTION).press("space");
        if reopens {
            tui.reopen();
        }
        let mut visited = Vec::new();
        for _ in 0..distance {
            let node = tui.run_tree().current_node_id();
            if !tui.press("page-up").app.was_last_input_refused() {
                visited.push(node);
            }
        }
        prop_assert!(!visited.is_empty(), "Page Up was always refused");
        for node in visited.into_iter().rev() {
            prop_assert_eq!(tui.press("page-down").run_tree().current_node_id(), node);
        }
    }

    #[test]
    fn milestone_keys_stop_at_a_recorded_fault(open in opener(), inputs in inputs(), reopens: bool) {
        let mut tui = after(open, &inputs);
        let fault = tui.press("space").apply(UNIQUE_FAULT).step_number();
        tui.apply("wait; wait");
        if reopens {
            tui.reopen();
        }
        prop_assert_eq!(tui.press("<").step_number(), fault);
        tui.press("home").press_until(">", 200, |tui| tui.step_number() >= fault);
        prop_assert_eq!(tui.step_number(), fault);
    }

    #[test]
    fn refused_key_changes_nothing(
        open in opener(),
        inputs in inputs(),
        keys in select(keys_that_fail_late()),
        more_keys in vec(select([STEPS, MOVES, CHANGES].concat()), 4),
    ) {
        let mut tui = after(open, &inputs);
        count_harmless_refusals(&mut tui, &format!("{keys} {}", more_keys.join(" ")));
    }

    #[test]
    fn enter_after_a_mistyped_name_does_nothing(
        open in opener(),
        inputs in inputs(),
        prompt in select(&["c", "r", "e", "p", "d", "n", "n L 0"][..]),
        name_index in any::<Index>(),
    ) {
        let mut tui = after(open, &inputs);
        press_until_refused(&mut tui, prompt);
        if tui.app.overlay().is_none() {
            return Ok(());
        }
        // Nodes are numbered from 0, so a role's count is the first number that names no node.
        let Cluster { acceptors, leaders, .. } = tui.world().cluster();
        let names = [format!("A {acceptors}"), format!("L {leaders}"), "Q 1".into(), "A".into()];
        let name: &String = name_index.get(&names);
        let before = scenario(&tui);
        prop_assert!(tui.press(name).press("enter").app.was_last_input_refused());
        prop_assert!(scenario(&tui) == before, "{}", tui.text());
    }
}

/// Passes `file`, in which `run` was saved, to every subcommand that reads a run.
fn assert_subcommands_read(file: &str, run: &RunTree) {
    let directory = tempfile::tempdir().unwrap();
    let pipe = |input: &str, line: &str| {
        with_stdin(directory.path(), &line.split(' ').collect_vec(), input.as_bytes())
    };
    let succeed = |input: &str, line: &str| {
        let output = pipe(input, line);
        assert_eq!((output.code, output.err.as_str()), (Some(0), ""), "{line}\n{file}");
        output.out
    };
    succeed(file, "check -");
    succeed(&succeed(file, "new-lesson - --from -"), "check -");
    for view in ["cluster", "acceptors", "screen"] {
        succeed(file, &format!("export - --view {view}"));
    }
    if run.step_number() > 0 {
        succeed(file, "export - --view sequence");
    } else {
        let sequence = pipe(file, "export - --view sequence");
        assert!(sequence.err.contains("no step has been taken"), "{sequence:?}\n{file}");
    }
    let votes = pipe(file, "export - --view votes");
    let has_votes = run.history().last_voted_slot().is_some();
    assert!(votes.code == Some(0) || !has_votes && votes.err.contains("no acceptor has voted"));

    // Load the run from the file instead of using `run`. If timed mode was turned on in the middle
    // of the run and has taken no step yet, it is not saved. Like Space, a simulation leaves out a
    // change that was undone.
    let saved = run_from_scenario(&Scenario::parse("saved", file).unwrap()).unwrap();
    let mut at_end = saved.with_only_replayed_steps_ahead();
    at_end.jump_to_end();
    let seconds = at_end.clock().map_or(0, |clock| clock.now().as_secs()) + 1;
    let simulated = pipe(file, &format!("simulate - --seconds {seconds} --loss 10"));
    let refuses_timing = simulated.err.contains("is already timed");
    assert_eq!(refuses_timing, at_end.clock().is_some(), "{simulated:?}\n{file}");
    let simulated = pipe(file, &format!("simulate - --seconds {seconds}"));
    let verdict = simulated.out.lines().find_map(|line| line.strip_prefix("Invariants"));
    let is_safe = verdict.unwrap_or_else(|| panic!("{simulated:?}\n{file}")).trim() == "hold";
    assert_eq!(is_safe, simulated.code == Some(0), "{simulated:?}\n{file}");

    // The simulation goes on from the run's end, so it inherits any violation.
    let was_safe = at_end.state().monitor.ever_violated_invariants().is_empty();
    assert!(was_safe || !is_safe, "{simulated:?}\n{file}");
}

proptest! {
    #![proptest_config(cases(40))]

    #[test]
    fn every_subcommand_reads_a_saved_run(open in opener(), inputs in inputs(), adds_clock: bool) {
        let mut tui = after(open, &inputs);
        if adds_clock && !is_timed(&tui) {
            tui.press("t space space").enter(":", "deliver all").press("esc space");
        }
        let Some(session) = tui.app.session() else {
            return Ok(());
        };
        assert_subcommands_read(&session.to_scenario().to_ron(), session.run().get_or_replay());
    }
}
