//! A lesson's *tasks*, in which the student picks steps to reach a goal.
//!
//! A digit delivers the message with that number, `H` asks for a hint, and Page Down takes a step
//! of the solution. In a *dead end*, the goal is out of reach. An action that the task forbids runs
//! in an *experiment*, a copy of the run.

use crate::common::screen::{Tui, lesson};

use crate::tui::fixtures::{TASK_PAGE, sample_page};

const DELIVER_ONLY: &str = "allow: [deliver],";

/// Opens a task in which L0's p1a (digit 1) must reach A0 before L1's (digit 4).
fn race(rules: &str) -> Tui {
    let mut tui = Tui::pages(&format!(
        r#"Page(title: "Race", say: "Instructions.", setup: ["elect L0", "elect L1"], kind: Task(
            goal: BallotNum("A0", "0.0"), {rules} hints: ["L0 goes first."],
            solution: ["deliver L0>A0 p1a"]))"#
    ));
    tui.resize(100, 30);
    tui
}

#[test]
fn space_requires_a_selected_message() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("space").shows("Pick a message first");
    tui.press("down space").shows("✓ SOLVED");
}

#[test]
fn model_checker_does_not_give_a_task_away() {
    let mut tui = race("");
    tui.enter(":", "reach A0 0.0 A").shows("give away");
    assert!(tui.is_in_task());
}

#[test]
fn space_undoes_only_the_mistake() {
    let mut tui =
        race(r#"allow: [deliver], dead_ends: [(when: BallotNum("A0", "0.1"), say: "Too late.")],"#);
    tui.apply("deliver L1>A1").apply("deliver L1>A0");
    tui.shows("✗ MISTAKE").shows("▌Too late.").shows("Instructions.");
    tui.shows("[Space] undo the mistake").shows("[1-9] deliver");
    tui.press("space").does_not_show("Too late.");
    tui.shows("Instructions.");
    assert_eq!(tui.step_number(), 3);
    tui.apply("deliver L0>A0").shows("✓ SOLVED");
    tui.press("end").shows("1 solved after a mistake");
}

#[test]
fn dead_end_is_reported_with_what_was_checked() {
    for (rules, moves, reason) in [
        (DELIVER_ONLY, ["deliver L1>A1", "deliver L1>A0"], "No order of deliveries"),
        ("allow: [deliver, submit],", ["deliver L1>A1", "deliver L1>A0"], "A search found no way"),
        (
            "allow: [deliver, resend], limits: {deliver: 1},",
            ["resend L0", "deliver L0>A1"],
            "You have no deliveries left.",
        ),
    ] {
        race(rules).apply(moves[0]).apply(moves[1]).shows(reason);
    }
}

#[test]
fn move_is_no_mistake_if_an_action_that_the_solution_does_not_use_can_repair_it() {
    race("allow: [deliver, drop, resend],").apply("drop L0>A0").does_not_show("MISTAKE");
}

#[test]
fn hint_undoes_a_mistake_so_that_it_can_be_followed() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("4").shows("MISTAKE").press("H").does_not_show("MISTAKE").shows("L0 goes first.");
    tui.press("1").shows("✓ SOLVED");
}

#[test]
fn task_goes_on_after_its_run_is_saved_under_a_name() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("5").enter("S", "mine").press("1").shows("✓ SOLVED");
}

#[test]
fn bug_that_an_exercise_asks_for_is_not_named_by_the_list_of_bugs() {
    let mut tui = Tui::lesson(&lesson("common-bugs"));
    tui.enter("j", "Diagnose a wrong proposal").press("!").shows("doesn't list");
    tui.press("c A 2 !").shows("doesn't list");
}

#[test]
fn promise_that_reports_the_chosen_command_gets_the_authors_explanation() {
    Tui::lesson(&lesson("lost-disk")).press("space 2 2").shows("Leave A1 out");
}

#[test]
fn forbidden_action_runs_in_an_experiment() {
    for keys in ["c A 0", "d 2", "x 2", "n A 0 enter", "e 1", "p 0"] {
        let mut tui = race(DELIVER_ONLY);
        let task = tui.press("3").text();
        tui.press(keys);
        assert!(tui.is_in_experiment(), "{keys}");
        assert_eq!(tui.press("space q").text(), task, "{keys}");
        assert_eq!(tui.press(keys).press("left").text(), task, "{keys}");
    }
}

#[test]
fn every_action_on_one_command_line_counts_toward_the_limits() {
    let rules = "allow: [deliver, elect], limits: {elect: 2},";
    let mut tui = race(rules);
    tui.apply("elect L1; elect L1");
    assert!(tui.is_in_task());

    let mut tui = race(rules);
    tui.apply("elect L1; elect L1; elect L1");
    assert!(tui.is_in_experiment());
    assert_eq!(tui.press("q").step_number(), 2);
}

#[test]
fn key_bar_offers_only_the_faults_that_the_task_allows() {
    race(DELIVER_ONLY).does_not_show("[u]");
    let mut tui = race("allow: [deliver, duplicate],");
    tui.shows("[u] duplicate").does_not_show("[d]");
    tui.press("u 1 1").shows("✓ SOLVED");
}

#[test]
fn attempt_survives_leaving_the_page() {
    let mut tui = sample_page(TASK_PAGE);
    let attempt = tui.apply("deliver L1>A0").text();
    assert_eq!(tui.press("home").enter("j", "Task").text(), attempt);
}

#[test]
fn experiment_does_not_replace_the_saved_attempt() {
    let mut tui = race(DELIVER_ONLY);
    let attempts = tui.press("5").saved_progress().attempts;
    assert_eq!(attempts["Race"].len(), 1);
    tui.press("c A 0").shows("CRASHED").press("q");
    assert_eq!(tui.saved_progress().attempts, attempts);
}

#[test]
fn solved_task_is_undone_move_by_move() {
    let mut tui = race(DELIVER_ONLY);
    // The header is left out, because it says "already solved" even after the moves are undone.
    let below_header = |tui: &Tui| tui.text().split_once('\n').unwrap().1.to_owned();
    let start = below_header(&tui);
    let after_first_move = below_header(tui.press("5"));
    tui.press("1").shows("✓ SOLVED");
    assert_eq!(below_header(tui.press("page-up")), after_first_move);
    assert_eq!(below_header(tui.press("page-up")), start);
    tui.press("page-down page-down").shows("✓ SOLVED");
}

#[test]
fn page_down_continues_from_the_students_moves() {
    let mut tui = race(DELIVER_ONLY);
    tui.apply("deliver L1>A1").press("page-down").shows("✓ SOLVED");
    assert_eq!(tui.step_number(), 4);
}

#[test]
fn page_down_recovers_from_a_dead_end() {
    race(DELIVER_ONLY).press("4 page-down").shows("✓ SOLVED");
}

#[test]
fn outcomes_are_hidden_until_the_first_hint() {
    let shows_outcomes = |tui: &Tui| tui.scene().history.spoiler.is_none();
    let mut tui = race(DELIVER_ONLY);
    tui.press("down").does_not_show("adopt");
    assert!(!shows_outcomes(&tui));
    tui.press("H").shows("L0 goes first.");
    assert!(shows_outcomes(&tui));
    tui.shows("[H/PgDn] show a step").press("H").shows("✓ SOLVED");
}

#[test]
fn reset_returns_to_the_start_of_the_task() {
    let mut tui = race(DELIVER_ONLY);
    assert_eq!(tui.press("5 6 z").step_number(), 2);
    assert!(tui.is_in_task());
}
