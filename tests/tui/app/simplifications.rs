//! What the screen says where stepping simplifies Paxos: it skips some timeouts, a pong is never
//! late, and nobody retries a command that was handed straight to a leader.

use std::collections::BTreeMap;

use itertools::iproduct;
use paxoscope::engine::narration::ViewOptions;
use paxoscope::engine::protocol::{
    Bug, Cluster, LeaderId, LocalDelivery, Message, Phase, ProcessId,
};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, ActionKind, CommandSubmissionMode, Machine, Partition, Setup, Simulation, State,
    TimingSettings,
};
use paxoscope::engine::timeline::{RunTree, suggested_action};
use paxoscope::tui::scene::{Scene, SceneInput};

use crate::common::random_run::Schedule;
use crate::common::screen::Tui;
use crate::tui::fixtures::{cluster, sandbox_after, slide};
use crate::{assert_default_seeds_cover, scaled_case_count, seeds};

const RETRY_NOTE: &str = "A replica would retry command B";
const SLOW_LEADER_NOTE: &str =
    "A late pong can make a live leader look crashed. Try timed mode (t).";
const LOST_PONG_NOTE: &str = "L1 would ping again, and time out only if no pong arrived in time.";

fn step_to_end(tui: &mut Tui) -> &mut Tui {
    tui.press_until("space", 100, |tui| tui.scene().next_action.is_none())
}

#[test]
fn following_the_advice_after_cutting_the_link_on_slide_29_leads_to_a_takeover() {
    let mut tui = slide(29, 5);
    tui.press("x enter").shows("L1 gets no reply from L0, so it would time out.");
    tui.press("> >").shows("stepping skips its timeout. Press e to elect L1.").shows("Last:");
    assert_eq!(tui.app.key_hints()[0].label, "elect");
    assert!(tui.press("e enter >").is_active(1));
}

#[test]
fn timeout_of_a_cut_off_leader_is_mentioned_but_does_not_hide_a_missed_decision() {
    for (side, ending) in [("L1", "stepping skips its timeout"), ("L1 R1 A2", "R1 missed slot 1")] {
        let mut tui = slide(29, 5);
        tui.apply(&format!("partition {side}")).shows("but it is cut off.");
        step_to_end(&mut tui).shows(ending).shows("Press h to heal the network.");
    }
}

#[test]
fn cut_off_leader_is_not_said_to_lose_an_election_that_a_bug_lets_it_win() {
    let mut tui = sandbox_after(
        "option bugs +stale_p1b; elect L1; deliver L1>A0 p1a; deliver L1>A1 p1a; drop L1>A2 p1a; \
         restart L1; elect L0 1.0; phase1 L0 A0 A1 A2",
    );
    tui.apply("partition L1 > A0 A1 A2 L0");
    tui.shows("L1 would time out and start an election, but it is cut off.");
    assert!(tui.apply("elect L1; deliver A0>L1; deliver A1>L1").is_active(1));
}

#[test]
fn sandbox_repeats_the_note_on_a_timeout_only_when_no_message_is_deliverable() {
    let mut tui = sandbox_after("elect L0; deliver all; put k v; partition L0 | L1");
    tui.shows("would time out");
    for _ in 0..40 {
        let is_idle = tui.press("space").world().deliverable_messages().next().is_none();
        assert_eq!(tui.text().contains("would time out"), is_idle, "{}", tui.text());
    }
}

#[test]
fn timeout_that_is_going_to_fire_gets_no_note() {
    sandbox_after("elect L0; deliver all; put k v; crash L0").does_not_show("would time out");
    let mut timed = sandbox_after("elect L0; deliver all");
    timed.press("t").apply("partition L0 | L1").resize(120, 50).does_not_show("would time out");
}

#[test]
fn note_names_a_leader_that_can_win_and_enter_elects_it() {
    for partition in ["L0 | L2", "L1 | L0 A0 A1 A2, L2 | L0"] {
        let mut tui = Tui::sandbox(cluster(3, 3, 2));
        tui.apply(&format!("elect L0; deliver all; partition {partition}"));
        assert!(tui.shows("Press e to elect L2.").press("e enter >").is_active(2));
    }
}

#[test]
fn no_simplification_is_mentioned_during_an_exercise() {
    let question = r#"Question(ask: "What happens?", right: (text: "This", why: "."),
        wrong: [(text: "That", why: ".")])"#;
    let task = r#"Task(goal: BallotNum("A2", "0.1"), allow: [partition, crash, elect, deliver,
        slow, ping, drop], hints: ["Elect L1."], solution: ["elect L1", "deliver L1>A2"])"#;
    let kinds = [(r#"Demo(actions: ["wait"])"#, false), (question, true), (task, true)];
    let faults = [
        ("partition L0 | L1", "gets no reply"),
        ("crash A0", RETRY_NOTE),
        ("slow L0", SLOW_LEADER_NOTE),
        ("ping L1; drop L1>L0", LOST_PONG_NOTE),
    ];
    for ((kind, is_exercise), (fault, sentence)) in iproduct!(kinds, faults) {
        let mut tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "Text.", kind: {kind},
                setup: ["elect L0; propose L0 1 A; propose L1 1 B; deliver all"])"#
        ));
        let text = tui.resize(120, 50).apply(fault).press("H").text();
        assert_eq!(text.contains(sentence), !is_exercise, "{text}");
    }
}

#[test]
fn ending_says_why_nobody_proposes_a_command_again() {
    let mut tui = slide(38, 1);
    step_to_end(tui.press("c L 0")).shows(RETRY_NOTE).shows("Last:");
    tui.press(">").shows(RETRY_NOTE).shows("Last:");
}

#[test]
fn ending_does_not_mention_a_retry_with_a_bug_or_for_a_chosen_command_or_a_noop() {
    for actions in ["option bugs +no_repropose", "propose L0 2 B; propose L1 2 noop"] {
        step_to_end(slide(38, 1).apply(actions)).press(">").does_not_show("would retry");
    }
}

#[test]
fn slow_leader_and_lost_pong_are_explained_at_once_and_at_the_ending_but_not_in_between() {
    let faults =
        [("f l L 0", SLOW_LEADER_NOTE), ("f l L 1", SLOW_LEADER_NOTE), ("d enter", LOST_PONG_NOTE)];
    for (keys, note) in faults {
        let mut tui = slide(29, 5);
        tui.press(keys).shows(note).shows("Last:");
        tui.press("space").does_not_show(note).shows("Next:");
        step_to_end(&mut tui).shows(note).shows("Last:");
        // A key that finds no next step repeats the note.
        tui.press(">").shows(note).shows("Last:").does_not_show(RETRY_NOTE);
    }
}

#[test]
fn following_the_advice_on_a_slow_leader_shows_a_timeout() {
    for (leader, is_at_ending) in iproduct!(["L0", "L1"], [false, true]) {
        let mut tui = slide(29, 5);
        tui.apply(&format!("slow {leader}"));
        if is_at_ending {
            step_to_end(&mut tui).shows("L1 receives a pong from L0 in time");
        }
        tui.shows(SLOW_LEADER_NOTE).press("t");
        tui.press_until(">", 5, |tui| tui.text().contains("L1 times out waiting for L0"));
    }
}

#[test]
fn ending_explains_the_latest_fault_that_still_matters_to_a_failure_detector() {
    for (actions, note) in [
        ("drop L0>L1; slow L0", SLOW_LEADER_NOTE),
        ("slow L0; drop L0>L1", LOST_PONG_NOTE),
        ("drop L0>L1; slow L0; heal", LOST_PONG_NOTE),
        ("slow L0; slow A0", SLOW_LEADER_NOTE),
        ("deliver L0>L1; ping L1; drop L1>L0", LOST_PONG_NOTE),
    ] {
        step_to_end(slide(29, 5).apply(actions)).shows(note);
    }
}

/// Applies `actions` on slide 29 while the pong is in flight, and asserts that `note` doesn't
/// appear from there to the ending.
fn assert_never_shown_on_slide_29(note: &str, actions: &str) {
    let mut tui = slide(29, 5);
    tui.resize(120, 50).apply(actions).press_until("space", 100, |tui| {
        assert!(!tui.text().contains(note), "{actions}\n{}", tui.text());
        tui.scene().next_action.is_none()
    });
}

#[test]
fn slowdown_that_delays_no_pong_gets_no_note() {
    for actions in [
        "slow A0",
        "slow R0",
        "slow L0; heal",
        "slow L0; crash L0",
        "crash L1; slow L0",
        "crash L1; slow L1",
        "partition L0 | L1; slow L0",
    ] {
        assert_never_shown_on_slide_29(SLOW_LEADER_NOTE, actions);
    }
    Tui::sandbox(cluster(3, 1, 2)).apply("slow L0").does_not_show(SLOW_LEADER_NOTE);
}

#[test]
fn slow_leader_gets_no_note_until_a_duel_has_ended() {
    let mut tui = slide(29, 5);
    tui.press("D").apply("slow L0").shows("L0 becomes slow").does_not_show(SLOW_LEADER_NOTE);
    tui.press("D");
    step_to_end(&mut tui).shows(SLOW_LEADER_NOTE);
}

#[test]
fn loss_gets_no_note_unless_the_leader_still_waits_for_a_pong_that_can_arrive() {
    for actions in [
        "drop L0>R0",
        "drop L0>L1; crash L1",
        "drop L0>L1; elect L1",
        "drop L0>L1; ping L1",
        "crash L0; drop L0>L1",
        "partition L0 | L1; drop L0>L1",
        "elect L1; drop L0>L1",
    ] {
        assert_never_shown_on_slide_29("would ping again", actions);
    }
}

#[test]
fn slow_leader_and_lost_pong_get_no_note_in_timed_mode() {
    for (action, note) in [("slow L0", SLOW_LEADER_NOTE), ("drop L0>L1", LOST_PONG_NOTE)] {
        slide(29, 5).resize(120, 50).press("t").apply(action).does_not_show(note);
    }
}

#[test]
fn slow_leader_and_lost_ping_are_explained_with_three_leaders_and_with_colocated_roles() {
    for (cluster, slow) in
        [(cluster(3, 3, 2), "slow L2"), (Cluster::new_colocated(3, 1), "slow S2")]
    {
        let mut tui = Tui::sandbox(cluster);
        tui.apply("elect L0; deliver all; ping L1; drop L1>L0").shows(LOST_PONG_NOTE);
        tui.apply(slow).shows(SLOW_LEADER_NOTE).press("t");
        tui.press_until(">", 10, |tui| tui.text().contains("L2 times out"));
    }
}

/// What a sentence on screen says about a leader that would time out.
#[derive(Debug)]
struct TimeoutClaim {
    leader: LeaderId,
    is_cut_off: bool,
}

/// Returns the claim in the status lines of `run`, if Space would take `next_action`.
fn timeout_claim(run: &RunTree, next_action: Option<&Action>) -> Option<TimeoutClaim> {
    let view = ViewOptions::default();
    let lines = Scene::of(&SceneInput { next_action, ..SceneInput::new(run, &view) }).narration;
    let mut sentences = lines.iter().flat_map(|line| line.text.split(". "));
    let sentence = sentences
        .find(|text| text.contains("would time out") || text.contains("stepping skips"))?;
    let first_name = sentence.split(' ').find_map(|word| word.parse().ok());
    let Some(ProcessId::Leader(leader)) = first_name else { panic!("{sentence}") };
    Some(TimeoutClaim { leader, is_cut_off: sentence.contains("cut off") })
}

/// Returns `true` if `leader` times out soon after `state` is continued in timed mode.
fn times_out_in_timed_mode(state: &State, leader: LeaderId) -> bool {
    let settings = TimingSettings::default();
    let deadline = settings.timeout * 3;
    let mut simulation = Simulation::new(state.clone(), settings).unwrap();
    while let Some((time, action)) = simulation.clock().next_action(&simulation.state().world)
        && time <= deadline
    {
        if action == Action::Timeout(leader) {
            return true;
        }
        simulation.apply_at(time, &action).unwrap();
    }
    false
}

/// Returns `true` if a quorum of promises reaches `leader` in an election with a ballot above all
/// others.
fn gets_quorum_of_promises(run: &RunTree, leader: LeaderId) -> bool {
    let (start, mut run) = (run.current_node_id(), run.clone());
    run.apply_line(&format!("elect {leader} 500")).unwrap();
    if run.world().deliverable_messages().next().is_some() {
        run.apply_line("deliver all").unwrap();
    }
    let steps = run.steps_since_node(start).unwrap();
    let promises = steps.iter().filter_map(|step| step.action.envelope()).filter(|envelope| {
        matches!(envelope.message, Message::P1b { request, .. } if request.seqnum == 500)
    });
    let is_one_enough = run.world().context().options.has_bug(Bug::ScoutQuorum1);
    let needed = if is_one_enough { 1 } else { run.world().current_quorum(Phase::One).size() };
    promises.count() >= needed
}

fn random_setup(rng: &mut Rng) -> Setup {
    let clusters =
        [cluster(3, 2, 2), cluster(3, 3, 2), cluster(5, 4, 2), Cluster::new_colocated(3, 1)];
    let mut setup = Setup { cluster: *rng.pick(&clusters).unwrap(), ..Setup::default() };
    match rng.next_below(4) {
        0 => setup.options.local = LocalDelivery::Stepped,
        1 => setup.options.bugs.extend(rng.pick(Bug::ALL)),
        _ => {}
    }
    setup
}

/// Returns an action that cuts about one link in six, each in one direction.
fn random_link_cuts(cluster: Cluster, rng: &mut Rng) -> Option<Action> {
    let machines: Vec<_> = Machine::all(cluster).collect();
    iproduct!(&machines, &machines)
        .filter(|(from, to)| from != to && rng.next_below(6) == 0)
        .filter_map(|(&from, &to)| Partition::one_way(&[from].into(), &[to].into()))
        .reduce(|cuts, cut| cuts.union(&cut))
        .map(Action::Partition)
}

#[test]
fn leader_that_is_said_to_time_out_does_so_in_timed_mode_after_random_faults() {
    use ActionKind::{Crash, Drop, Partition, Ping};
    let mut counts = BTreeMap::new();
    for seed in seeds(scaled_case_count(100)) {
        let rng = &mut Rng::new(seed);
        let setup = random_setup(rng);
        let mut run = RunTree::new(setup.clone()).unwrap();
        // A schedule also restarts machines, starts elections and heals the network.
        let mut schedule = Schedule::new(seed, [Crash, Drop, Partition, Ping]);
        for _ in 0..200 {
            let next_action = suggested_action(&run, CommandSubmissionMode::Manual);
            if let Some(claim) = timeout_claim(&run, next_action.as_ref()) {
                let actions = run.action_lines_after_step(0).join("; ");
                let case = format!("seed {seed}: {claim:?} in {setup:?} after {actions}");
                assert!(times_out_in_timed_mode(run.state(), claim.leader), "{case}");
                assert_eq!(
                    !gets_quorum_of_promises(&run, claim.leader),
                    claim.is_cut_off,
                    "{case}"
                );
                *counts.entry((claim.is_cut_off, next_action.is_some())).or_insert(0) += 1;
            }
            let action = match rng.next_below(30) {
                0 => random_link_cuts(setup.cluster, rng),
                1..15 => None,
                _ => next_action,
            };
            run.apply(action.or_else(|| schedule.next(run.world())).unwrap()).unwrap();
        }
    }
    println!("{counts:?}");
    assert_default_seeds_cover(counts.len() == 4, &counts);
}
