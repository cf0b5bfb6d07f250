//! "Can it happen that…?": a yes comes with a run, and a no claims only what is certain.

use std::time::Duration;

use paxoscope::app::{Key, Overlay};
use paxoscope::protocol::{Bug, CommandId, Slot};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, OptionChange, SetChange, Setup};
use paxoscope::timeline::RunTree;

use crate::common::random_run::Schedule;
use crate::common::screen::Session;
use crate::rounds;

use super::fixtures::{sandbox, sandbox_after};

/// Chooses A for slot 1 at A0 and A1, while B is still on its way to the replicas.
const A_IS_CHOSEN: &str = "put k1 v1; put k1 v2; deliver C0>R0 request(A); deliver R0>L0; \
    elect L0; phase1 L0 A0 A1; deliver L0>A0; deliver L0>A1";

/// Returns a run of `actions` with the paper's defaults, in which replicas don't cache results.
fn run_of(actions: &str) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    run.apply_line(actions).unwrap();
    run
}

/// Asks the question that contains `goal`, and returns the answer or the title of the found run.
fn ask(session: &mut Session, goal: &str) -> String {
    session
        .press("/")
        .pick(&format!("Can it happen that {goal}"));
    match session.app.overlay() {
        Some(Overlay::Search(_)) => session.app.status_lines(None).swap_remove(0).text,
        _ => session.app.heading().title,
    }
}

#[track_caller]
fn assert_answer(run: &RunTree, goal: &str, expected: &str) {
    let answer = ask(&mut Session::run(run), goal);
    assert!(answer.starts_with(expected), "{goal}: {answer}");
}

fn chosen(run: &RunTree, slot: Slot) -> Vec<CommandId> {
    let chosen = run.history().chosen_commands_in_slot(slot);
    chosen.map(|(command, _)| command).collect()
}

#[test]
fn found_run_plays_to_the_goal_and_leaves_the_sandbox_unchanged() {
    let mut session = sandbox();
    let before = session.text();
    assert_eq!(
        ask(&mut session, "L1"),
        "Yes, in 5 steps: L1 becomes active"
    );
    session.repeat("space", 5).shows("So it can happen");
    assert!(session.is_active(1));
    assert!(session.press("space").is_in_experiment());
    assert_eq!(session.press("q").text(), before);
}

#[test]
fn found_run_continues_once_a_fault_is_undone() {
    let mut session = sandbox();
    ask(&mut session, "L1");
    session.press("space c A 2 left");
    session.repeat("space", 4).shows("So it can happen");
    assert!(session.is_active(1));
}

#[test]
fn found_run_plays_one_step_a_second_and_stops_at_its_conclusion() {
    let mut session = sandbox();
    ask(&mut session, "L1");
    let start = session.press("g").step_number();
    _ = session.app.tick(Duration::from_millis(2_500));
    assert_eq!(session.step_number(), start + 2);
    _ = session.app.tick(Duration::from_secs(60));
    session.shows("So it can happen");
    assert!(!session.app.needs_frequent_ticks());
}

#[test]
fn chosen_command_is_final_across_a_restart() {
    let run = run_of(&format!("{A_IS_CHOSEN}; restart A1"));
    assert_answer(
        &run,
        "B is chosen for slot 1",
        "No: A is chosen, and that is final.",
    );
}

#[test]
fn chosen_command_is_not_final_after_a_wiped_disk() {
    let mut session = Session::run(&run_of(A_IS_CHOSEN));
    let answer = ask(session.press("w 1"), "B is chosen for slot 1");
    assert!(answer.starts_with("Yes"), "{answer}");
    assert_eq!(chosen(session.press("end").run_tree(), Slot(1)).len(), 2);
}

#[test]
fn goal_becomes_reachable_once_the_stated_condition_is_met() {
    let all_decided = run_of("put k v; elect L0; deliver all");
    let missed = "put k v; crash R1; elect L0; deliver all; drop C0>R1; drop L0>R1; restart R1";
    for mut run in [all_decided, sandbox_after(missed).run_tree().clone()] {
        assert_answer(
            &run,
            "A is chosen for slot 2",
            "No, unless a client requests A again.",
        );
        run.apply_line("request C0 A").unwrap();
        assert_answer(&run, "A is chosen for slot 2", "Yes");
    }
}

#[test]
fn repeated_request_is_not_suggested_if_replicas_cache_results() {
    let session = sandbox_after("put k v; elect L0; deliver all");
    assert_answer(
        session.run_tree(),
        "A is chosen for slot 2",
        "No: every replica has performed A",
    );
}

#[test]
fn answer_names_the_faults_that_prevent_a_quorum() {
    for (faults, condition) in [
        ("crash A1; crash R1; crash A2", "A1 and A2 are down"),
        (
            "partition L0 L1 R0 R1 A0 | A1 A2",
            "the network is partitioned",
        ),
    ] {
        let session = sandbox_after(&format!("put k1 v1; put k2 v2; {faults}"));
        for (goal, reason) in [
            ("L1 becomes active", "L1 cannot reach a quorum."),
            ("A is chosen for slot 1", "no leader can reach a quorum."),
        ] {
            assert_answer(
                session.run_tree(),
                goal,
                &format!("Not while {condition}: {reason}"),
            );
        }
    }
}

#[test]
fn conclusion_does_not_claim_that_merely_decided_commands_are_chosen() {
    let mut session = sandbox();
    session.repeat("space", 6).enter("!", "commander_q");
    ask(&mut session, "two commands");
    session.press("end");
    assert!(session.run_tree().state().violates_agreement());
    assert!((1..=3).all(|slot| chosen(session.run_tree(), Slot(slot)).len() < 2));
    session
        .resize(160, 40)
        .shows("So it can happen that two commands are chosen or decided");
}

#[test]
fn escape_cancels_a_running_search() {
    let mut session = sandbox_after(A_IS_CHOSEN);
    session
        .press("/")
        .app
        .paste("two commands are chosen or decided");
    _ = session.app.handle_key(Key::Enter);
    session.shows("Searching").press("esc");
    assert!(!session.app.needs_frequent_ticks());
    assert_eq!(session.depth(), 1);
}

/// The search says "that is final" if `are_chosen_commands_final` holds. Only a new bug may
/// overturn that.
#[test]
fn command_reported_as_final_never_changes_in_random_runs() {
    const STEPS: usize = 100;
    let mut claims = 0;
    for seed in 0..rounds(40) {
        let mut run = RunTree::new(Setup::default()).unwrap();
        let mut schedule = Schedule::new(seed, Schedule::FAULTS).with_max_requests(2);
        let mut rng = Rng::new(seed);
        let bug = *rng.pick(Bug::ALL).unwrap();
        // In half of the runs, the bug is never turned on.
        let on = rng.next_below(2 * STEPS);
        let off = on + 1 + rng.next_below(STEPS / 4);
        let mut final_choices = Vec::new();
        for step in 0..STEPS {
            if step == on || step == off {
                let change = if step == on {
                    SetChange::Add(bug)
                } else {
                    SetChange::Remove(bug)
                };
                // Some bugs are refused in the default cluster.
                let _ = run.apply(Action::SetOption(OptionChange::Bugs(change)));
                final_choices.retain(|_| step == off);
            }
            let Some(action) = schedule.next(run.world()) else {
                break;
            };
            run.apply(action).unwrap();
            if run.are_chosen_commands_final() {
                final_choices.extend(run.quorum_completing_votes());
            }
            for vote in &final_choices {
                assert_eq!(chosen(&run, vote.slot), [vote.command], "seed {seed}");
            }
            claims += final_choices.len();
        }
    }
    assert!(claims > 0);
}
