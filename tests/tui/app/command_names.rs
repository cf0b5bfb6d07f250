//! A Paxos command has one name, which the screen writes and every parser reads.
//!
//! `reach A0 1 X` asks the model checker for a run in which A0 accepts command X in ballot 1.
//! What-ifs are explained on `Session`.

use std::collections::BTreeSet;

use itertools::Itertools;
use paxoscope::engine::checker::ReachQuestion;
use paxoscope::engine::protocol::{Cluster, Command, CommandId, Op, ProcessId, ProtocolContext};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, ActionKind, Detail, Envelope, HighestPValues, Notation, World,
};
use paxoscope::engine::syntax::{Scenario, format_action, parse_action, parse_reach};
use paxoscope::engine::timeline::{Replay, RunTree, run_from_scenario};
use paxoscope::lesson::format::Lesson;
use proptest::prelude::*;

use crate::common::random_run::Schedule;
use crate::common::screen::Tui;
use crate::tui::fixtures::{sandbox, sandbox_after};

/// Names that a parser could mistake for a generated name, a value, a slot, a node or a keyword.
const NAMES: [&str; 12] = ["A", "B", "b", "X", "v1", "V1", "1", "42", "C0", "to", "for", "é"];

fn names(tui: &Tui) -> Vec<String> {
    let ids = tui.world().context().command_ids().sorted();
    ids.map(|id| id.to_string()).collect()
}

/// Enters `line` on the command line, and returns the app's feedback.
fn notice_after(tui: &mut Tui, line: &str) -> String {
    tui.enter(":", line).verdict_or_error()
}

fn run_of(scenario: &str) -> RunTree {
    let mut run = run_from_scenario(&Scenario::parse("test.ron", scenario).unwrap()).unwrap();
    run.jump_to_end();
    run
}

#[test]
fn reach_creates_only_the_commands_that_it_names() {
    let mut tui = sandbox();
    tui.enter(":", "reach A0 1 X, A1 2 Y, A2 none");
    assert_eq!(names(tui.press("end")), ["X", "Y"]);
    tui.enter(":", "reach A0 1.0 X, A1 2.1 Y, A2 3.0 X");
    assert_eq!(names(tui.press("end")), ["X", "Y"]);
}

#[test]
fn name_that_resembles_another_is_a_new_command() {
    let mut tui = sandbox();
    tui.enter(":", "reach A0 1 foo, A1 2 bar, A2 none");
    for line in ["reach A0 1 foo, A1 2 bar, A2 3 baz", "reach A0 1.0 foo, A1 1.0 fooo"] {
        assert!(notice_after(tui.press("end"), line).starts_with("No."));
    }
}

#[test]
fn message_is_delivered_by_the_name_on_screen() {
    let mut tui = sandbox();
    tui.enter(":", "reach A0 1 red, A1 2 blue, A2 none");
    let error = notice_after(tui.press("end"), "deliver L1>A2 p2a(2.1, 1, Blue)");
    assert!(error.contains("L1>A2 p2a(2.1, 1, blue)"), "{error}");
    tui.press("esc").apply("deliver L1>A2 p2a(2.1, 1, blue)");
}

#[test]
fn names_of_another_branch_are_free_again() {
    let mut tui = sandbox_after("propose L0 1 red; propose L1 1 blue");
    // Reset the run, and submit three commands.
    tui.press("z s enter s enter s enter");
    assert_eq!(names(&tui), ["A", "B", "C"]);
}

#[test]
fn value_of_a_put_does_not_name_its_command() {
    let mut tui = sandbox_after("put k v1; propose L1 2 v1; propose L0 3 v1");
    assert_eq!(names(&tui), ["A", "v1"]);
    let error = notice_after(&mut tui, "submit C0 v2");
    assert!(error.contains("no command `v2`: this run has A, v1."));
}

#[test]
fn new_command_gets_the_first_letter_that_is_not_in_use() {
    let tui = sandbox_after("propose L0 1 \"B\"; propose L1 1 put k zz; noop; noop");
    assert_eq!(names(&tui), ["B", "A", "C", "D"]);
}

#[test]
fn every_generated_name_can_be_parsed() {
    let mut context = ProtocolContext::new(Cluster::default(), <_>::default());
    let noop = Command { client: None, op: Op::Noop };
    // The generated names A, B, …, AA, AB, … get past GET, which is a reserved word.
    for _ in 0..5_000 {
        let name = context.add_command(noop.clone()).name();
        assert_eq!(name.as_str().parse(), Ok(name));
    }
}

#[test]
fn file_and_command_line_give_the_same_name() {
    let run = run_of(r#"(format: 1, actions: ["propose L0 1 42"])"#);
    sandbox_after("propose L0 1 42").shows("⟨1, 42⟩");
    Tui::run(&run).shows("⟨1, 42⟩");
}

#[test]
fn names_listed_in_a_file_go_to_its_first_unnamed_commands() {
    let actions = r#"["noop; propose L0 1 B; noop; noop; submit C0 Ann"]"#;
    let run = run_of(&format!(r#"(format: 1, names: ["Ann", "B", "Cy"], actions: {actions})"#));
    assert_eq!(names(&Tui::run(&run)), ["Ann", "B", "Cy", "A"]);
    for (names, problem) in [(r#""x", "x""#, "listed twice"), (r#""a b""#, "one word")] {
        let error = Scenario::parse("test.ron", &format!("(format: 1, names: [{names}])"));
        assert!(error.unwrap_err().message.contains(problem), "{names}");
    }
}

#[test]
fn goal_with_an_unknown_command_is_an_error_that_lists_the_names() {
    let text = r#"Lesson(format: 1, id: "t", title: "T", names: ["Ann"], pages: [Page(
        title: "T", say: "T.", setup: ["noop; elect L0"],
        kind: Task(goal: Chosen(1, "A"), solution: ["deliver all"]))])"#;
    let lesson = Lesson::parse("test.ron", text).unwrap().into();
    let error = paxoscope::lesson::lesson_frames(&lesson).unwrap_err();
    assert!(error.message.ends_with("no command `A`: this run has Ann"));
}

#[test]
fn first_command_is_found_however_its_name_sorts() {
    for name in NAMES.iter().chain(&["-1", "0"]) {
        let request = format!("submit C0 {name}; deliver C0>R0 request({name})");
        let line = format!("propose L0 1 {name}; {request}; elect L0; deliver all");
        let verdict = notice_after(&mut sandbox_after(&line), &format!("reach A0 0.0 {name}"));
        assert!(verdict.starts_with("Yes, that is already the case"), "{name}");
    }
}

#[test]
fn command_keeps_its_name_if_a_what_if_leaves_out_an_earlier_one() {
    for (first, second, name) in [("put a b", "put c d", "B"), ("x", "y", "y")] {
        let proposals = format!("propose L1 1 {first}; propose L0 1 {second}");
        let rest = format!("elect L0; deliver all; submit C0 {name}");
        let original = sandbox_after(&format!("{proposals}; {rest}"));
        let mut setup = original.run_tree().setup().clone();
        setup.cluster.leaders = 1;
        let replay = Replay::new(original.run_tree(), &setup).unwrap();
        assert_eq!(replay.run.step_number(), original.step_number() - 1);
        assert_eq!(names(&Tui::run(&replay.run)), [name]);
    }
}

/// Returns the replay of `actions` without L1, and whether it got to their end.
fn replay_with_one_leader(actions: &str) -> (Tui, bool) {
    let original = sandbox_after(actions);
    let mut setup = original.run_tree().setup().clone();
    setup.cluster.leaders = 1;
    let replay = Replay::new(original.run_tree(), &setup).unwrap();
    (Tui::run(&replay.run), replay.reaches_step(original.step_number()))
}

#[test]
fn what_if_does_not_reuse_the_letter_of_a_command_that_it_leaves_out() {
    let (replay, reaches_end) =
        replay_with_one_leader("propose L1 1 A; put k v; elect L0; deliver all");
    assert!(reaches_end);
    assert_eq!(names(&replay), ["B"]);
}

#[test]
fn what_if_stops_at_a_step_whose_command_it_has_left_out() {
    for actions in ["propose L1 1 x; put k v; submit C0 x", "propose L1 1 put k v; propose L0 1 A"]
    {
        let (_, reaches_end) = replay_with_one_leader(actions);
        assert!(!reaches_end, "{actions}");
    }
}

#[test]
fn proposal_without_a_slot_gets_an_error_that_asks_for_the_slot() {
    for line in ["propose L0 42", "propose L0 red", "propose L0"] {
        assert!(
            notice_after(&mut sandbox(), line).starts_with("expected a slot and then a command")
        );
    }
}

/// Takes a random step, goes back, names a command, or asks `reach` and goes to the end of its run.
fn play_one_move(tui: &mut Tui, rng: &mut Rng, schedule: &mut Schedule) {
    let [name, other] = [(); 2].map(|()| *rng.pick(&NAMES).unwrap());
    let line = match rng.next_below(24) {
        0 => {
            tui.repeat("left", 1 + rng.next_below(4));
            return;
        }
        1 => format!("reach A0 1 {name}, A1 2 {other}"),
        2 if tui.step_number() < 25 => format!("reach A1 9.1 {name}"),
        3 | 4 => format!("propose L{} 1 {name}", rng.next_below(2)),
        5 => format!("put k {name}<{other}"),
        _ => format_action(&schedule.next(tui.world()).unwrap(), tui.world()),
    };
    if tui.enter(":", &line).app.overlay().is_some() {
        tui.press("esc");
    }
    if line.starts_with("reach") {
        tui.press("end");
    }
}

fn commands_of(world: &World) -> Vec<(CommandId, &Command)> {
    let ids = world.context().command_ids().sorted();
    ids.zip_eq(&world.context().commands).collect()
}

fn assert_names_are_unique_and_stable(run: &RunTree) {
    let commands = commands_of(run.world());
    assert!(commands.iter().map(|(id, _)| id.to_string()).all_unique());
    if let Some(step) = run.last_step() {
        assert!(commands.starts_with(&commands_of(&step.before.world)));
    }
}

/// Asserts that typing a message's on-screen text delivers that message. This is checked for every
/// message in flight.
///
/// The screen leaves out which request a reply belongs to, so two replies can look the same. Their
/// text may then select either reply, or fail to parse.
fn assert_messages_parse_back(world: &World) {
    for detail in [Detail::Full, Detail::Compact] {
        let notation = Notation { detail, colors_command_names: false };
        let written = |envelope: &Envelope| {
            let message = notation.message_with_max_pvalues(&envelope.message, usize::MAX);
            format!("deliver {}→{} {message}", envelope.from, envelope.to)
        };
        let messages: BTreeSet<_> = world.network().all_copies().collect();
        for (line, alike) in messages.into_iter().into_group_map_by(|envelope| written(envelope)) {
            match parse_action(&line, world) {
                Ok(Action::Deliver(found)) => assert!(alike.contains(&&found), "{line}"),
                other => assert!(alike.len() > 1, "{line}: {other:?}"),
            }
        }
    }
}

fn assert_pvalues_parse_back(run: &RunTree) {
    let world = run.world();
    let notation = Notation { detail: Detail::Full, colors_command_names: false };
    for (id, acceptor) in world.cluster().acceptors().zip(world.acceptors()) {
        let first_slot = world.context().options.first_slot;
        for &pvalue in &acceptor.state.accepted {
            if pvalue.slot == first_slot {
                let line = format!("{} {}", ProcessId::from(id), notation.pvalue(pvalue));
                let by_acceptor = [(id, Some((pvalue.ballot, pvalue.command)))].into();
                let asked =
                    ReachQuestion::new(&parse_reach(&line, run.state()).unwrap(), world).wanted;
                assert_eq!(asked, HighestPValues { by_acceptor });
            }
        }
    }
}

proptest! {
    #![proptest_config(crate::common::strategies::cases(60))]

    #[test]
    fn names_are_unique_and_stable_and_parse_back_in_random_runs(seed: u64) {
        let (mut tui, mut rng) = (sandbox(), Rng::new(seed));
        let mut schedule = Schedule::new(seed, Schedule::FAULTS.into_iter().chain([ActionKind::Propose]));
        for turn in 1..=90 {
            play_one_move(&mut tui, &mut rng, &mut schedule);
            if turn % 30 == 0 {
                let saved = tui.app.session().unwrap().to_scenario().to_ron();
                let loaded = run_from_scenario(&Scenario::parse("saved.ron", &saved).unwrap());
                let loaded = loaded.unwrap();
                assert_eq!(loaded.world(), tui.world());
                tui = Tui::run(&loaded);
            }
            assert_names_are_unique_and_stable(tui.run_tree());
            assert_messages_parse_back(tui.world());
            assert_pvalues_parse_back(tui.run_tree());
        }
    }
}

#[test]
fn takeover_is_explained_however_long_the_names_are() {
    for length in [3, 5, 14] {
        let [own, other] = ["x", "y"].map(|letter| letter.repeat(length));
        let mut tui = sandbox_after(&format!(
            "propose L0 1 {own}; propose L1 1 {other}; elect L0; phase1 L0 A0 A1; phase2 L0 A0"
        ));
        tui.apply("elect L0; phase1 L0 A0 A1").shows(&format!("Phase 1 reported {own}"));
        tui.apply("elect L1 1; phase1 L1 A1 A2; phase2 L1 A1");
        for quorum in ["A0 A1", "A1 A2"] {
            let mut tui = Tui::run(tui.run_tree());
            tui.apply(&format!("elect L0 2; phase1 L0 {quorum}"));
            tui.shows(&format!("L0 wins. It must propose {other}"));
        }
    }
}
