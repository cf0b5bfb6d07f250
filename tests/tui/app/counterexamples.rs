//! Injected bugs and their counterexamples.
//!
//! `!` opens the bug menu. `B` opens the enabled bug's *counterexample*, a run that ends in the
//! harm that the bug does, such as broken agreement. `F` replays the first faulty step without the
//! bug. These tests cover the stored counterexamples. `found_counterexamples.rs` covers those that
//! continue the user's run.

use itertools::iproduct;
use paxoscope::engine::protocol::{Bug, BugGroup, Invariant, Slot};
use paxoscope::engine::sim::ProgressVerdict;
use paxoscope::engine::syntax::Scenario;

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{DrawnScreen, cluster, sandbox, sandbox_after, slide};

fn enabled_bugs(tui: &Tui) -> Vec<Bug> {
    Vec::from_iter(tui.world().context().options.bugs.clone())
}

/// Checks that the current state has the harm of `bug`, and that the screen says so.
fn assert_shows_harm(tui: &mut Tui, bug: Bug) {
    let caption = assert_is_harmed(tui, bug);
    tui.shows(caption);
}

/// Checks that the current state has the harm of `bug`. Returns the words in which the stored
/// counterexample describes that harm.
pub(super) fn assert_is_harmed(tui: &Tui, bug: Bug) -> &'static str {
    let state = tui.run_tree().state();
    let violations = state.monitor.violations();
    let is_violated = violations
        .iter()
        .any(|violation| bug.violated_invariants().contains(&violation.invariant()));
    let is_idle = violations.is_empty() && state.world.deliverable_messages().next().is_none();
    let is_chosen = state.history().chosen_commands_in_slot(Slot(1)).count() > 0;
    let is_waiting = !state.world.clients()[0].state.pending.is_empty();
    let (is_harmed, caption) = match bug {
        Bug::KeepFirstAccepted => (is_idle && !is_chosen, "Slot 1 is stuck"),
        Bug::NoRepropose => (is_idle && is_waiting, "B is lost"),
        Bug::NoDedup => (is_violated, "performs A twice"),
        Bug::LocalReads => (is_violated, "The read is stale"),
        Bug::HideGcSlot => (state.violates_agreement(), "because A0 didn't say"),
        _ => (state.violates_agreement(), "The logs differ because"),
    };
    assert!(is_harmed, "{bug}:\n{}", tui.text());
    caption
}

#[test]
fn counterexample_of_every_bug_shows_its_harm_and_the_replay_names_the_broken_rule() {
    for &bug in Bug::ALL {
        let mut tui = sandbox();
        tui.enter("!", bug.name()).shows("Press B").shows("[B]");
        tui.press("B").shows("End shows the outcome");
        assert_eq!(enabled_bugs(&tui), [bug]);
        assert_eq!((tui.session_count(), tui.step_number()), (2, 0));
        assert_shows_harm(tui.press("end"), bug);
        tui.shows("[F]").press("F end");
        let caption = tui.run_tree().caption().unwrap();
        assert!(caption.contains(bug.violated_rule()), "{bug}: {caption}");
        tui.shows("Last: ");
    }
}

/// Checks that two replicas are marked, and that their boxes show different logs of equal length.
fn assert_shows_conflicting_logs(tui: &mut Tui) {
    let screen = tui.shows("The logs differ because").text();
    let logs = screen.split("log: [").skip(1).map(|rest| rest.split_once(']').unwrap().0);
    let [first, second] = logs.collect::<Vec<_>>()[..] else { panic!("{screen}") };
    assert!(first != second && first.len() == second.len(), "{screen}");
    assert_eq!(screen.matches("CONFLICT").count(), 2, "{screen}");
}

#[test]
fn counterexample_that_breaks_agreement_ends_on_conflicting_logs() {
    let mut count = 0;
    // Skip `HideGcSlot`, which affects only collected slots. Here a slot is collected only once
    // every replica has performed it, so the logs can't differ in that slot.
    for bug in Bug::ALL.iter().filter(|&&bug| bug != Bug::HideGcSlot) {
        let mut tui = sandbox();
        tui.enter("!", bug.name()).press("B end");
        if tui.run_tree().state().violates_agreement() {
            assert_shows_conflicting_logs(&mut tui);
            tui.press("left").does_not_show("CONFLICT");
            count += 1;
        }
    }
    assert!(count >= 26, "{count}");
}

#[test]
fn conflict_marks_each_replica_that_has_the_slot_and_outlasts_later_decisions() {
    let mut tui = Tui::sandbox(cluster(3, 2, 3));
    tui.apply("option bugs +ignore_pvalues; propose L0 1 A; propose L1 1 B")
        .apply("elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1; deliver L0>R0")
        .apply("elect L1; phase1 L1 A0 A1; phase2 L1 A0 A1; deliver L1>R1");
    let marks = |tui: &Tui| {
        let screen = DrawnScreen::of(tui);
        ["R0", "R1", "R2"].map(|name| {
            screen.text_in(screen.node_area(name.parse().unwrap())).contains("CONFLICT")
        })
    };
    assert_eq!(marks(&tui), [true, true, false]);
    assert_eq!(marks(tui.apply("deliver all")), [true; 3]);
}

#[test]
fn acceptor_still_shows_its_lost_vote_when_the_logs_conflict() {
    let screen = sandbox().press("! enter B end").text();
    assert_eq!(screen.matches("✗ lost ⟨0.0, 1, A⟩").count(), 1, "{screen}");
}

#[test]
fn captions_fit_in_a_row_and_blame_the_first_faulty_step() {
    for &bug in Bug::ALL {
        let scenario = Scenario::parse(bug.name(), bug.counterexample()).unwrap();
        for caption in &scenario.captions {
            assert!(caption.text.len() <= 78, "{bug}: {}", caption.text);
        }
        let mut tui = sandbox();
        tui.enter("!", bug.name()).press("B");
        tui.press_until("right", 50, |tui| {
            tui.run_tree().state().monitor.has_deviated_from_correct_paxos()
        });
        tui.shows("The bug: ");
    }
}

#[test]
fn counterexample_is_of_the_latest_bug_that_is_still_on() {
    let mut tui = sandbox();
    tui.does_not_show("[B]").press("B").shows("Press !");
    for bug in ["amnesia", "local_reads", "pmax_first", "no_dedup"] {
        tui.enter(":", &format!("option bugs +{bug}")).shows("Press B");
    }
    tui.enter("!", "no_dedup").does_not_show("Press B");
    assert_eq!(enabled_bugs(tui.press("B")), [Bug::PmaxFirst]);
    assert_eq!(tui.press("q").step_number(), 5);
}

#[test]
fn reopening_a_counterexample_restarts_it_without_opening_a_second_session() {
    let mut tui = sandbox();
    tui.enter("!", "amnesia").press("B end");
    assert!(tui.app.key_hints().iter().all(|hint| hint.keys != "B"));
    tui.press("B");
    assert_eq!((tui.session_count(), tui.step_number()), (2, 0));
}

#[test]
fn run_saved_under_the_title_of_a_counterexample_is_not_treated_as_a_counterexample() {
    let mut tui = sandbox();
    tui.enter("!", "amnesia");
    tui.enter("S", "Counterexample: amnesia").shows("[B]");
    assert_eq!(tui.press("B").session_count(), 2);
}

#[test]
fn counterexample_is_unavailable_during_an_exercise_even_in_a_copy_of_its_run() {
    let mut tui = Tui::lesson(&lesson("common-bugs"));
    tui.press_until(">", 10, Tui::is_in_task);
    tui.press("B").shows("could give away");
    tui.press_until(">", 10, |tui| tui.frame().is_awaiting_answer());
    tui.enter(":", "option bugs +amnesia");
    assert!(tui.is_in_experiment());
    tui.does_not_show("Press B").does_not_show("[B]");
    tui.press("B").shows("could give away");
}

#[test]
fn menu_shows_the_title_name_and_harm_of_each_bug() {
    for &bug in Bug::ALL {
        let is_safe = bug.violated_invariants().is_empty();
        assert_eq!(bug.group() == BugGroup::Progress, is_safe, "{bug}");
        let mut tui = sandbox();
        tui.press("!").paste(bug.name());
        let last_word = bug.harm().rsplit(' ').next().unwrap();
        for (width, height) in [(80, 24), (120, 36)] {
            tui.resize(width, height).shows(bug.title());
            tui.shows(&format!("{bug}:")).shows(last_word);
        }
    }
}

#[test]
fn key_bar_says_whether_enter_turns_the_selected_bug_on_or_off() {
    sandbox().press("!").shows("[Enter] turn on").press("enter !").shows("[Enter] turn off");
}

#[test]
fn unsafe_quorums_have_a_counterexample_and_are_fixed_in_the_options() {
    let mut tui = slide(28, 1);
    // Shrink the phase 1 quorum in the options, so that quorums need not overlap.
    tui.press("o down left enter").shows("unsafe quorums");
    tui.shows("[B]").shows("or o to change them").does_not_show("[F]");
    tui.press("F").shows("Press o");
    tui.press("B").shows(" Counterexample  ");
    tui.press("space").shows("only one in phase 2 would be just as unsafe");
    assert_shows_conflicting_logs(tui.press("end"));
    assert!(tui.run_tree().state().violates_agreement());
    assert_eq!(enabled_bugs(&tui), []);
    tui.does_not_show("[F]");
    tui.press("o down right enter");
    assert!(!tui.run_tree().state().violates_agreement());
}

#[test]
fn replay_of_a_bug_asks_for_safe_quorums_without_blaming_them() {
    let mut tui = slide(28, 1);
    tui.press("o down left enter !").paste("lower");
    tui.press("down enter F");
    tui.shows("A replay in correct Paxos needs quorums that overlap. Press o");
    tui.press("B").shows("bug enabled");
}

#[test]
fn header_keeps_the_first_broken_rule() {
    let mut tui = slide(20, 1);
    tui.resize(120, 36).press("!").paste("lower");
    tui.press("down enter");
    for _ in 0..2 {
        tui.press("page-down").shows("\"accepts only promised\"");
    }
    let violations = tui.run_tree().state().monitor.violations();
    assert_eq!(violations[0].invariant(), Invariant::ChosenStaysChosen);
}

#[test]
fn header_does_not_blame_a_new_violation_on_an_earlier_violation_that_is_over() {
    let mut tui = sandbox();
    tui.resize(120, 36)
        .apply("option bugs +forget_ballot; elect L0; deliver all; restart A0")
        .apply("option bugs -forget_ballot; elect L0; deliver all; put k a; deliver all")
        .shows("ballot never decreases")
        .apply("option bugs +ignore_pvalues; restart L1; propose L1 1 z")
        .apply("elect L1 9; phase1 L1 A0 A1")
        .shows("violated")
        .does_not_show("ballot never decreases");
}

#[test]
fn header_blames_the_acceptor_that_hid_a_vote_and_not_the_leader_that_it_misled() {
    let mut tui = sandbox();
    tui.resize(120, 36).apply("option bugs +hide_accepted");
    tui.press("B end").repeat("left", 7).shows("promise reports votes");
}

#[test]
fn reset_rewinds_a_prepared_run_to_its_prepared_steps() {
    let mut counterexample = sandbox();
    counterexample.press("! enter B");
    let mut found = sandbox();
    found.enter(":", "reach A0 1 X, A1 2 Y");
    for mut tui in [counterexample, found] {
        let (start, end) = (tui.step_number(), tui.run_tree().branch_end());
        for detour in ["end", "space space c A 2 space"] {
            assert_eq!(tui.press(detour).press("z").step_number(), start);
            assert_eq!(tui.run_tree().branch_end(), end, "{detour}");
        }
    }
}

#[test]
fn derived_run_holds_only_its_own_path() {
    let mut replay = sandbox();
    replay.press("! enter B end F");
    let mut found = sandbox();
    found.press("C x enter space c A 0 left space").enter(":", "reach A0 0.0 A");
    for tui in [replay, found] {
        let run = tui.run_tree();
        assert!(tui.is_in_experiment());
        assert_eq!(run.branches().len(), 1);
        assert!(run.captioned_nodes().all(|node| run.step_number_of(node) > run.step_number()));
    }
}

#[test]
fn comparison_with_correct_paxos_is_whole_or_absent() {
    let mut tui = sandbox_after("option bugs +no_repropose");
    tui.press("B end left left left");
    tui.resize(100, 24).shows("and performs A.").does_not_show("In correct Paxos");
    tui.resize(200, 50).shows("In correct Paxos: R1 performs A. Since B lost slot 1");
}

#[test]
fn counterexample_never_says_may_stall_unless_its_bug_only_blocks_progress() {
    for (&bug, is_on_slide) in iproduct!(Bug::ALL, [false, true]) {
        let mut tui = if is_on_slide { slide(36, 1) } else { sandbox() };
        tui.enter("!", bug.name()).press("B");
        let is_at_risk =
            |tui: &Tui| matches!(tui.scene().progress, Some(ProgressVerdict::AtRisk(_)));
        let mut has_warning = is_at_risk(&tui);
        while tui.run_tree().steps_ahead() > 0 {
            has_warning |= is_at_risk(tui.press("page-down"));
        }
        assert_eq!(has_warning, bug.group() == BugGroup::Progress, "{bug}");
    }
}
