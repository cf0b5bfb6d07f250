//! Asking the model checker whether something can happen. Its *verdict* is "Yes" with a run that
//! shows how, "No" if that is certain, or else "Inconclusive".
//!
//! A question is picked in the FAQ ("Can it happen that…?") or typed: `reach A0 1.0 X, A1 none`
//! asks whether A0's highest vote can be for X in ballot 1.0, while A1 has no vote.

use std::time::Duration;

use itertools::Itertools;
use paxoscope::engine::protocol::{Cluster, CommandId, MessageKind, Slot};
use paxoscope::engine::sim::{Action, Setup};
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{RunTree, run_from_scenario};
use paxoscope::tui::app::Key;

use crate::common::screen::{Tui, lesson};

use crate::tui::fixtures::{
    DrawnScreen, cluster, sandbox, sandbox_after, slide, without_whitespace,
};

const PLAIN_NO: &str = "No. No order of messages and elections leads from here to";
const HANDED_DIRECTLY: &str = "handed their commands directly";

/// Chooses A for slot 1 at A0 and A1, while B is still on its way to the replicas.
const A_IS_CHOSEN: &str = "put k1 v1; put k1 v2; deliver C0>R0 request(A); deliver R0>L0; \
    elect L0; phase1 L0 A0 A1; deliver L0>A0; deliver L0>A1";

/// Returns a run of `actions` with the paper's defaults, in which replicas don't cache results.
fn run_of(actions: &str) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    run.apply_line(actions).unwrap();
    run
}

/// Picks "Can it happen that `goal`" in the FAQ, and returns the verdict.
fn ask(tui: &mut Tui, goal: &str) -> String {
    tui.press("/").pick(&format!("Can it happen that {goal}"));
    notice(tui)
}

/// Returns the app's feedback to the last input: a verdict or an error.
fn notice(tui: &Tui) -> String {
    tui.verdict_or_error()
}

#[track_caller]
fn assert_verdict(run: &RunTree, goal: &str, expected: &str) {
    let verdict = ask(&mut Tui::run(run), goal);
    assert!(verdict.starts_with(expected), "{goal}: {verdict}");
}

fn chosen(run: &RunTree, slot: Slot) -> Vec<CommandId> {
    run.history().chosen_commands_in_slot(slot).map(|(command, _)| command).collect()
}

#[test]
fn found_run_plays_to_the_goal_and_leaves_the_sandbox_unchanged() {
    let mut tui = sandbox();
    let before = tui.text();
    assert_eq!(ask(&mut tui, "L1"), "Yes, in 5 steps: L1 becomes active.");
    tui.repeat("space", 5).shows("So it can happen");
    assert!(tui.is_active(1));
    assert!(tui.press("space").is_in_experiment());
    assert_eq!(tui.press("q").text(), before);
}

#[test]
fn found_run_continues_once_a_fault_is_undone() {
    let mut tui = sandbox();
    ask(&mut tui, "L1");
    tui.press("space c A 2 left");
    tui.repeat("space", 4).shows("So it can happen");
    assert!(tui.is_active(1));
}

#[test]
fn found_run_plays_one_step_a_second_and_stops_at_its_conclusion() {
    let mut tui = sandbox();
    ask(&mut tui, "L1");
    let start = tui.press("g").step_number();
    _ = tui.app.tick(Duration::from_millis(2_500));
    assert_eq!(tui.step_number(), start + 2);
    _ = tui.app.tick(Duration::from_secs(60));
    tui.shows("So it can happen");
    assert!(!tui.app.needs_frequent_ticks());
}

#[test]
fn chosen_command_is_final_across_a_restart() {
    let run = run_of(&format!("{A_IS_CHOSEN}; restart A1"));
    let verdict = ask(&mut Tui::run(&run), "B is chosen for slot 1");
    assert!(
        verdict.starts_with("No. A is already chosen") && verdict.ends_with("no disk is wiped.")
    );
}

#[test]
fn chosen_command_is_not_final_after_a_wiped_disk() {
    let mut tui = Tui::run(&run_of(A_IS_CHOSEN));
    let verdict = ask(tui.press("f w 1"), "B is chosen for slot 1");
    assert!(verdict.starts_with("Yes"), "{verdict}");
    assert_eq!(chosen(tui.press("end").run_tree(), Slot(1)).len(), 2);
}

#[test]
fn verdict_says_if_its_run_hands_a_command_directly_to_a_leader() {
    let mut run = run_of("put k v; elect L0; deliver all");
    let before = ask(&mut Tui::run(&run), "A is chosen for slot 2");
    assert!(before.starts_with("Yes") && before.contains(HANDED_DIRECTLY));
    run.apply_line("submit C0 A").unwrap();
    let after = ask(&mut Tui::run(&run), "A is chosen for slot 2");
    assert_eq!(after, "Yes, in 4 steps: A is chosen for slot 2.");
}

#[test]
fn repeated_request_is_not_suggested_if_replicas_cache_results() {
    for faults in ["wait", "crash A0; crash A1"] {
        let tui = sandbox_after(&format!("put k v; elect L0; deliver all; {faults}"));
        let expected = "No. Every replica has performed A";
        assert_verdict(tui.run_tree(), "A is chosen for slot 2", expected);
    }
}

#[test]
fn command_is_not_chosen_while_no_replica_can_propose_it() {
    for (faults, expected) in [
        ("crash R0; crash R1; crash A2", "No, not while R0 and R1 are down."),
        ("partition C0 R0 R1 | L0 L1", "No, not while the network is partitioned."),
        ("partition R0 R1 L0 A0 | L1 A1 A2", "Inconclusive. The search found a run, but"),
        ("deliver C0>R0; crash R0; crash R1", "Yes"),
    ] {
        let tui = sandbox_after(&format!("put k v; {faults}"));
        assert_verdict(tui.run_tree(), "A is chosen for slot 1", expected);
    }
}

#[test]
fn verdict_names_the_faults_that_prevent_a_quorum() {
    for (faults, condition) in [
        ("crash A1; crash R1; crash L0; crash A2", "A1 and A2 are down"),
        ("crash A1; crash A2; partition C0 | R1", "A1 and A2 are down"),
        ("partition L0 L1 R0 R1 A0 | A1 A2", "the network is partitioned"),
    ] {
        let tui = sandbox_after(&format!("put k1 v1; put k2 v2; {faults}"));
        for goal in ["L1 becomes active", "A is chosen for slot 1"] {
            let expected = format!("No, not while {condition}. No order");
            assert_verdict(tui.run_tree(), goal, &expected);
        }
        // Two commands can't be chosen even without the faults, so this verdict doesn't name them.
        assert_verdict(tui.run_tree(), "two commands", PLAIN_NO);
    }
}

fn sandbox_with_standby(acceptors: u8, leaders: u8, actions: &str) -> Tui {
    let mut tui = Tui::sandbox(Cluster {
        acceptors,
        leaders,
        standby: 1,
        clients: 2,
        replicas: 1,
        ..Cluster::default()
    });
    tui.enter(":", actions);
    tui
}

#[test]
fn negative_verdict_says_that_it_does_not_cover_a_reconfiguration() {
    let mut tui = sandbox_with_standby(3, 2, "partition L0 | A0 A1 A2");
    let verdict = ask(&mut tui, "L0 becomes active");
    assert!(verdict.starts_with("No, not while") && verdict.ends_with("no acceptor is replaced."));
    tui.enter(":", "reconfigure A3; elect L1; deliver all");
    tui.enter(":", "noop; noop; noop; noop; noop; deliver all");
    assert!(tui.enter(":", "elect L0 5.0; deliver all").is_active(0));
}

#[test]
fn search_after_a_reconfiguration_finds_runs_but_never_says_no() {
    for (actions, question, expected) in [
        ("reconfigure A1", "A0 0.0 A", "Yes"),
        // `elect L0 5.0` reaches the goal, but the search never picks a leader's ballot.
        ("reconfigure A1", "A0 5.0 A", "Inconclusive"),
        // A request from C0 reaches the goal, but the search only tries a request from C1.
        ("reconfigure A1; drop C0>R0; partition C1", "A0 0.0 B", "Inconclusive"),
    ] {
        let mut tui = sandbox_with_standby(1, 1, actions);
        let verdict = notice(tui.enter(":", &format!("reach {question}")));
        assert!(verdict.starts_with(expected), "{question}: {verdict}");
    }
}

#[test]
fn search_with_a_bug_never_says_no() {
    let run = run_of("option bugs +no_dedup; crash A1; crash A2; crash L1");
    let verdict = ask(&mut Tui::run(&run), "L0 becomes active");
    assert!(verdict.starts_with("Inconclusive") && verdict.contains("often misses runs"));
}

fn three_leaders() -> Tui {
    Tui::sandbox(Cluster { leaders: 3, ..Cluster::default() })
}

#[test]
fn typed_question_gets_a_negative_verdict_or_a_run_that_reaches_it() {
    let mut tui = three_leaders();
    tui.enter(":", "reach A0 1.0 A, A1 2.1 B, A2 3.2 C");
    assert!(notice(&tui).starts_with("No. A leader copies the command of the highest"));
    tui.enter(":", "reach A0 1.0 A, A1 2.1 B, A2 3.2 A");
    let yes = notice(&tui);
    assert!(yes.starts_with("Yes, in 20 steps.\n1.0: L0 hears"), "{yes}");
    let highest = highest_pvalues(tui.press("end"));
    assert_eq!(highest, ["1.0 A", "2.1 B", "3.2 A"]);
}

#[test]
fn negative_verdict_removes_an_earlier_positive_verdict_from_the_screen() {
    let mut tui = sandbox();
    tui.enter(":", "reach A0 0.0 A, A1 0.1 B");
    tui.shows("Yes, ").shows("Run to A0 0.0 A, A1 0.1 B");
    tui.enter(":", "reach A0 0.0 A, A1 0.0 B");
    tui.shows("No. ").does_not_show("Yes");
}

/// Types `question` after `actions`, and returns the verdict, all of which must fit on the screen.
fn verdict_on_screen(acceptors: u8, actions: &str, question: &str) -> String {
    let mut tui = Tui::sandbox(Cluster {
        acceptors,
        standby: u8::from(actions.contains("A3")),
        ..Cluster::default()
    });
    tui.resize(80, 24).enter(":", actions);
    let verdict = notice(tui.enter(":", &format!("reach {question}")));
    let screen = tui.text().split_whitespace().join(" ");
    let words = verdict.split_whitespace().join(" ");
    assert!(screen.contains(&words), "{verdict}\n{}", tui.text());
    verdict
}

#[test]
fn verdicts_give_their_reasons() {
    let voted = "propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0";
    let cases = [
        (3, "wait", "A0 0.0 A, A1 0.0 A, A2 0.1 B"),
        (3, "wait", "A0 0.0 A, A1 0.0 B"),
        (4, "wait", "A0 0.0 A, A1 0.0 A, A2 0.1 B"),
        (3, "wait", "A0 0.0 A, A1 0.1 A, A2 1.0 B"),
        (3, "wait", "A0 0.0 A, A1 2.1 B, A2 5.0 C"),
        (5, "wait", "A0 3.0 A, A1 3.0 A, A2 3.0 A, A3 4.1 B"),
        (5, "wait", "A0 3.0 A, A1 3.0 B"),
        (5, "wait", "A0 0.0 A, A1 0.0 A, A2 2.1 B, A3 4.0 C"),
        (7, "wait", "A0 0.0 A, A1 0.1 A, A2 3.0 B, A3 5.1 C, A4 9.0 D"),
        (5, "wait", "A0 0.0 A, A1 1.0 A, A2 2.0 B, A3 2.1 C"),
        (3, "restart A3", "A3 0.0 A"),
        (3, voted, "A0 none"),
        (3, voted, "A1 0.0 B"),
        (3, "elect L1; phase1 L1 A1", "A1 0.0 A"),
        (3, "elect L1; phase1 L1 A0 A1", "A2 0.0 A"),
        (3, "elect L0 5.0", "A0 2.0 A"),
        (3, "elect L0; restart L0", "A0 0.0 A"),
        (3, &format!("{voted}; drop L0>A1 p2a; restart L0"), "A1 0.0 A"),
        (3, "propose L0 1 A; elect L0", "A0 0.0 B"),
        (3, &format!("{voted}; elect L0; deliver L0>A2 p1a(1.0)"), "A1 0.1 B"),
        (3, "wait", "A0 0.0 A, A1 1.0 A, A2 1.1 B"),
        (3, "wait", "A0 1.0 X, A1 2.0 X, A2 3.0 Y"),
        (3, "wait", "A0 1.0 X, A1 1.1 X, A2 2.0 Y"),
        (5, "wait", "A0 0.0 A, A1 0.1 B, A2 1.0 C, A3 none, A4 none"),
        (3, voted, "A0 0.0 A, A1 0.0 A, A2 0.1 A"),
        (3, "propose L1 1 A; elect L0; phase1 L0 A0 A1", "A0 0.1 B, A1 0.1 B, A2 none"),
        (3, "option bugs +ignore_pvalues", "A0 0.0 A, A1 0.0 A, A2 0.1 B"),
        (3, "wait", "A0 0.0 A, A1 0.1 A, A2 none"),
        (3, "wait", "A0 0.0 A, A1 none, A2 none"),
        (3, "wait", "A0 0.0 A, A1 none"),
        (3, "wait", "A0 0.0 A, A1 0.0 A"),
        (5, "wait", "A1 7 red, A2 3 blue, A4 none"),
        (3, "crash L1", "A0 0.0 A, A1 1.0 B, A2 1.0 B"),
        (3, "crash L1; crash A2", "A0 0.1 A"),
        (3, "wait", "A0 1 x, A1 1 x, A2 2 y"),
        (3, "wait", "A0 1 x, A1 2 x, A2 3 y"),
        (3, voted, "A0 1 x, A1 3 x, A2 4 y"),
        (5, "wait", "A0 1 x, A1 2 y, A2 3 z, A3 none, A4 none"),
        (5, "wait", "A0 1 x, A1 3 x, A2 4 y, A3 5 z"),
        (3, "option bugs +ignore_pvalues", "A0 1 x, A1 1 x, A2 2 y"),
        (3, "option bugs +overwrite_proposal", "A0 5 x, A1 5 y"),
        (3, "wait", "A0 1.1 X, A1 2.2 Y, A2 3.3 X"),
    ];
    let mut verdicts = cases.into_iter().map(|(acceptors, actions, question)| {
        let verdict = verdict_on_screen(acceptors, actions, question);
        format!("{acceptors} acceptors: {actions}; reach {question}\n{verdict}\n")
    });
    insta::assert_snapshot!(verdicts.join("\n"));
}

/// A second row of the verdict would make the picture shorter, which can remove its arrowheads.
#[test]
fn verdict_on_two_commands_in_one_ballot_fits_in_one_row() {
    let mut tui = sandbox();
    tui.resize(80, 24).enter(":", "reach A0 0.0 A, A1 0.0 B").wait(0);
    let verdict = tui.verdict_or_error();
    assert!(verdict.starts_with("No."), "{verdict}");
    assert!(tui.text().lines().any(|row| row.contains(&verdict)), "{}", tui.text());
}

#[test]
fn verdict_line_about_each_ballot_is_also_the_caption_of_that_ballots_last_vote() {
    let mut tui = sandbox_after("put k v");
    let yes = notice(tui.enter(":", "reach A0 1.0 X, A1 2.0 X, A2 3.0 Y"));
    let mut run = tui.run_tree().clone();
    let mut lines = yes.lines().filter(|line| line.ends_with("votes."));
    while run.steps_ahead() > 0 {
        let action = run.next_action().cloned().unwrap();
        run.forward();
        let is_vote =
            action.envelope().is_some_and(|envelope| envelope.message.kind() == MessageKind::P2a);
        assert_eq!(run.caption().is_some(), is_vote);
        assert!(run.caption().is_none_or(|caption| caption.starts_with(lines.next().unwrap())));
    }
    assert_eq!(lines.next(), None);
}

#[test]
fn found_run_uses_the_command_names_of_the_question() {
    for (question, expected) in
        [("A0 0.0 B, A1 0.1 A", ["0.0 B", "0.1 A"]), ("a0 0.1 X, a1 0.0 Y", ["0.1 X", "0.0 Y"])]
    {
        let mut tui = sandbox();
        tui.enter(":", &format!("reach {question}"));
        assert_eq!(highest_pvalues(tui.press("end")), expected);
    }
}

fn highest_pvalues(tui: &Tui) -> Vec<String> {
    let highest =
        tui.world().acceptors().iter().filter_map(|acceptor| acceptor.state.accepted.last());
    highest.map(|pvalue| format!("{} {}", pvalue.ballot, pvalue.command)).collect()
}

#[test]
fn question_may_use_the_notation_of_the_slides() {
    let ask = |question: &str| notice(sandbox().enter(":", &format!("reach {question}")));
    assert_eq!(ask("A0 <0.0,1,A>, A1 ⟨0.1, 1, B⟩, A2 none"), ask("A0 0.0 A, A1 0.1 B, A2 none"));
}

#[test]
fn unknown_word_is_a_new_command_that_keeps_its_name() {
    for (actions, question, expected) in [
        ("wait", "A0 0.0 v1, A1 0.0 v1, A2 0.1 v2", "v1, not v2"),
        ("wait", "A0 0.0 v1, A1 0.0 v1, A2 0.1 A", "v1, not A"),
        (A_IS_CHOSEN, "A2 <0.1,1,42>", "A, not 42"),
    ] {
        let verdict = notice(sandbox_after(actions).enter(":", &format!("reach {question}")));
        assert!(verdict.contains(expected), "{question}: {verdict}");
    }
    let mut tui = sandbox();
    tui.enter(":", "reach A0 0.0 v1, A1 0.1 v2");
    tui.press("end").shows("1, v2⟩");
}

#[test]
fn faq_offers_an_example_of_reach_that_can_be_run() {
    let mut tui = sandbox();
    tui.press("/").shows("Model checker");
    tui.shows("reach A0 1.0 A, A1 2.1 B, A2 3.0 A");
    assert!(notice(tui.pick("reach").press("enter")).starts_with("Yes"));
}

#[test]
fn reach_question_typed_in_the_faq_goes_to_the_model_checker() {
    for verb in ["reach ", ":Reach ", ""] {
        let mut tui = sandbox();
        tui.enter("/", &format!("{verb}A0 0.0 A, A1 0.0 A, A2 0.1 B"));
        assert!(notice(&tui).starts_with("No. A is chosen"), "{verb}");
    }
    let mut tui = sandbox();
    tui.enter("/", "reach A0 0.0 A, A7 0.1 B");
    tui.shows("no A7").shows(": reach A0 0.0 A, A7 0.1 B");
    for text in ["reach consensus", "A0 crashes"] {
        let mut tui = sandbox();
        tui.press("/").paste(text);
        tui.redraw().does_not_show("asks the model checker");
    }
}

#[test]
fn invalid_question_gets_an_error_with_an_example() {
    for (question, problem) in [
        ("", "expected an acceptor"),
        ("A0 <0.0,2,A>", "expected slot 1, the only one"),
        ("A0 5 none", "`none`: that word is reserved"),
        ("A0 1 X, A1", "expected a ballot or `none`"),
        ("A0, A1 none", "expected a ballot"),
        ("A0 A", "expected a ballot and a command, but found `A`"),
        ("A0 0.0", "expected a ballot and a command"),
        ("A0 (1, a1), A1 (2, a2)", "`a1` is a node's name"),
        ("A0 <0.0, 1, s1>", "`s1` is a node's name"),
        ("A0 1 get", "that word is reserved"),
        ("A0 1 X, A1 2.1 Y", "mixes two kinds of ballot"),
        ("A0 ((1, 0), X", "the brackets don't match"),
        ("A0 (1, 5) (1, 6)", "expected a ballot and a command"),
        ("A0 ((1, 0, 2), X)", "such as `(1, 0)`, but found `(1, 0, 2)`"),
        ("A0 1.99 X", "the last leader is L98"),
        ("A0 0.0 A, A0 none", "with `propose`, `elect`, `phase1`"),
        ("A0 4000000000.0 A", "the last round is 1000000"),
    ] {
        let mut tui = sandbox();
        tui.enter(":", &format!("reach {question}"));
        let error = tui.app.notice().unwrap();
        assert!(error.contains(problem), "{error}");
        assert!(error.ends_with("Example: reach A0 1 v1, A1 5 v2, A2 none"));
    }
}

/// Checks that each bug's counterexample is found in at most the given number of steps. The search
/// starts after the scenario's opening proposals and requests.
fn assert_counterexamples_are_found(bugs: &[(&str, u32)]) {
    for &(name, max_steps) in bugs {
        let text = std::fs::read_to_string(format!("assets/counterexamples/{name}.ron")).unwrap();
        let mut run = run_from_scenario(&Scenario::parse(name, &text).unwrap()).unwrap();
        run.jump_to_step(0);
        while let Some(Action::Propose(_) | Action::Submit(..)) = run.next_action() {
            run.forward();
        }
        run.clear_redo();
        let mut tui = Tui::run(&run);
        let verdict = ask(&mut tui, "two commands");
        assert!(verdict.starts_with("Yes"), "{name}: {verdict}");
        assert!(tui.run_tree().steps_ahead() <= max_steps, "{name}");
        assert!(tui.press("end").run_tree().state().violates_agreement());
    }
}

#[test]
fn counterexamples_are_found() {
    assert_counterexamples_are_found(&[
        ("scout_quorum1", 12),
        ("overwrite_proposal", 13),
        ("accept_lower", 14),
        ("commander_quorum1", 14),
        ("hide_accepted", 14),
        ("ignore_pvalues", 14),
        ("prefer_own_proposal", 14),
        ("promise_forgets", 14),
        ("adopt_lower", 15),
        ("amnesia", 15),
        ("forget_accepted", 15),
        ("no_tiebreak", 16),
        ("reuse_ballot", 16),
        ("count_duplicates", 18),
        ("half_quorum", 18),
        ("rejection_is_vote", 18),
        ("restamp_votes", 23),
        ("pmax_first", 20),
        ("pmax_lowest", 20),
    ]);
}

#[test]
#[ignore = "seconds with --release"]
fn deep_counterexamples_are_found() {
    assert_counterexamples_are_found(&[
        ("newest_log", 16),
        ("forget_ballot", 16),
        ("stale_p1b", 16),
        ("accept_no_raise", 20),
        ("stale_p2b", 23),
    ]);
}

#[test]
fn conclusion_does_not_claim_that_merely_decided_commands_are_chosen() {
    let mut tui = sandbox();
    tui.repeat("space", 6).enter("!", "commander_q");
    ask(&mut tui, "two commands");
    tui.press("end");
    assert!(tui.run_tree().state().violates_agreement());
    assert!((1..=3).all(|slot| chosen(tui.run_tree(), Slot(slot)).len() < 2));
    tui.resize(160, 40).shows("So it can happen that two commands are chosen or decided");
}

#[test]
fn escape_cancels_a_running_search() {
    let mut tui = sandbox_after(A_IS_CHOSEN);
    tui.press("/").paste("Can it happen that two commands");
    _ = tui.app.handle_key(Key::Enter);
    tui.shows("Searching").press("esc");
    assert!(!tui.app.needs_frequent_ticks());
    assert_eq!(tui.session_count(), 1);
}

#[test]
fn running_search_shows_its_progress() {
    let mut tui = sandbox_after("option bugs +no_dedup");
    tui.press("/").paste("Can it happen that two");
    _ = tui.app.handle_key(Key::Enter);
    let before = tui.app.status_lines(None);
    _ = tui.app.tick(Duration::ZERO);
    let after = tui.app.status_lines(None);
    assert!(after != before && after[0].text.ends_with("states so far."));
}

#[test]
fn notice_that_is_taller_than_the_screen_can_be_read_to_its_end() {
    let mut tui = sandbox();
    tui.app.notify((1..=30).map(|number| format!("Line {number}.")).join("\n"));
    tui.resize(80, 24).shows("Line 14.").shows("Press the down arrow");
    for _ in 0..30 {
        tui.redraw().press("down");
    }
    tui.shows("Line 16.").shows("Line 30.");
    tui.does_not_show("Press the down arrow");
    tui.press("up").shows("Line 15.").shows("Press the down arrow");
    tui.press("space").does_not_show("Line 15.");
}

/// A verdict may advise asking again with consecutive ballots. After an election, those ballots
/// could already be in use.
#[test]
fn verdict_does_not_advise_renumbering_the_ballots_after_an_election() {
    let mut tui = sandbox();
    tui.apply("propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0; elect L1 1.1");
    tui.enter(":", "reach A0 0.0 A, A1 2.0 A, A2 3.0 B");
    let verdict = tui.app.notice().unwrap();
    assert!(verdict.contains("which you didn't name.\n"), "{verdict}");
}

#[test]
fn arrows_select_a_message_if_the_verdict_needs_no_scrolling() {
    let mut tui = sandbox();
    tui.apply("elect L0").enter(":", "reach A0 0.0 A");
    assert!(tui.app.notice().unwrap().lines().count() > 1);
    tui.redraw().press("down");
    assert_eq!(tui.app.notice(), None);
    assert!(tui.scene().picture.has_selection);
}

#[test]
fn start_of_the_found_run_shows_the_verdict_again() {
    let mut tui = sandbox();
    let verdict = notice(tui.enter(":", "reach A0 1 X, A1 2 Y, A2 none"));
    for keys in ["space left", "end home", "esc home", "space <", "q q 5 enter"] {
        assert_eq!(notice(tui.press(keys)), verdict, "{keys}");
    }
    tui.press("esc").does_not_show("Yes");
    tui.press("o right enter space home").does_not_show("Yes");
}

#[test]
fn found_run_never_uses_a_ballot_that_the_enabled_bug_rules_out() {
    for (question, expected) in [
        ("A0 0.0 X, A1 0.1 Y, A2 none", "with this bug, there is no ballot 0.1"),
        ("A0 0.0 X, A1 0.0 Y, A2 none", "Yes"),
        ("A0 1 X, A1 2 Y, A2 none", "Yes"),
        ("A0 5 X, A1 5 Y, A2 none", "Yes"),
    ] {
        let verdict = verdict_on_screen(3, "option bugs +no_tiebreak", question);
        assert!(verdict.starts_with(expected), "{question}: {verdict}");
    }
}

#[test]
fn likely_typo_in_a_name_is_an_error_that_can_be_corrected() {
    for (line, problem) in [
        ("reach A0 1.0 x, A1 1.0 X", "Did you mean `x`?"),
        ("reach a0 0.0 a", "Did you mean `A`?"),
        ("reach A0 1.2 B, A1 1.2 B", "there is no L2"),
        ("propose L0 2 a", "Did you mean `A`?"),
        ("propose L0 2 red; propose L0 3 Red", "Did you mean `red`?"),
    ] {
        let mut tui = sandbox_after("put k1 v1; elect l0; deliver all");
        let error = notice(tui.enter(":", line));
        assert!(error.contains(problem), "{error}");
        assert_eq!(error.contains("fresh start"), line.starts_with("reach"));
        assert!(tui.app.overlay().is_some(), "the line can be corrected");
    }
}

#[test]
fn question_with_integer_ballots_may_use_any_names_and_its_run_loads_again() {
    let mut tui = sandbox_after("put k1 v1; elect l0; deliver all");
    let saved = tui.enter(":", "reach A0 1 a, A1 2 A").press("end").saved();
    let run = run_from_scenario(&Scenario::parse("saved", &saved).unwrap()).unwrap();
    assert_eq!(highest_pvalues(&Tui::run(&run)), ["1.0 a", "2.1 A"]);
}

#[test]
fn no_tiebreak_bug_also_applies_to_a_ballot_typed_in_elect() {
    let mut tui = sandbox_after("option bugs +no_tiebreak; elect L1 2.1");
    tui.enter(":", "elect L1 2.1").shows("L1 needs a ballot higher than 2.0");
}

#[test]
fn last_caption_of_a_long_question_fits_on_the_screen() {
    let mut tui = Tui::sandbox(Cluster { acceptors: 5, ..Cluster::default() });
    tui.enter(":", "reach A0 1 apple, A1 2 banana, A2 3 cherry, A3 none, A4 none").press("end");
    let screen = tui.text().split_whitespace().join(" ");
    assert!(screen.contains(tui.run_tree().caption().unwrap()), "{}", tui.text());
}

#[track_caller]
fn assert_has_grid_rows(tui: &Tui, rows: &[&str]) {
    let screen = tui.text();
    for row in rows {
        assert!(without_whitespace(&screen).contains(&without_whitespace(row)), "{row}:\n{screen}");
    }
}

#[test]
fn negative_verdict_repeats_the_question_and_draws_its_votes_until_the_next_key() {
    let mut timed = sandbox();
    timed.press("t");
    let partitioned = sandbox_after("partition L0 A0");
    for mut tui in [sandbox(), timed, partitioned, slide(24, 1), Tui::sandbox(cluster(3, 5, 2))] {
        tui.enter(":", "reach A0 0.0 A, A1 0.0 A, A2 1.0 B");
        tui.shows("are A0 0.0 A, A1 0.0 A, A2 1.0 B?").shows("a hypothetical vote");
        assert_has_grid_rows(&tui, &["1.0 B · · ✓? impossible", "0.0 A ✓? ✓? · chosen"]);
        tui.press("esc").does_not_show("✓?");
    }
}

#[test]
fn hypothetical_votes_are_drawn_with_the_real_ones_unless_the_search_ignores_those() {
    let mut tui = sandbox();
    tui.press("> >").enter(":", "reach A0 1.0 B");
    assert_eq!(DrawnScreen::of(&tui).labels().count(), 0, "a click would reach a hidden message");
    assert_has_grid_rows(&tui, &["1.0 B ✓? · ·", "0.0 A ✓ ✓ · chosen"]);
    tui.enter(":", "reach A0 1 X, A1 1 X, A2 2 Y").does_not_show("0.0 A");
    assert_has_grid_rows(&tui, &["2 Y · · ✓? impossible", "1 X ✓? ✓? · chosen"]);
}

#[test]
fn votes_that_only_a_crash_prevents_are_not_drawn_as_impossible() {
    let mut tui = sandbox_after("crash A1; crash A2");
    tui.enter(":", "reach A0 0.0 A").shows("No, not while").does_not_show("✓?");
}

#[test]
fn question_that_takes_a_vote_back_gets_no_grid() {
    let mut tui = sandbox();
    tui.press("> >").enter(":", "reach A0 none, A1 none, A2 0.0 A");
    tui.shows("No. A0 has already voted").does_not_show("✓?");
}

/// Asks the model checker `question` in the command line, and returns its verdict.
fn verdict_on(tui: &mut Tui, question: &str) -> String {
    tui.enter(":", question).wait(0);
    tui.app.notice().unwrap_or_default().to_owned()
}

#[test]
fn model_checker_gives_true_reasons() {
    let mut tui = sandbox_after("elect L0; put k 1; deliver all; put k 2; deliver all");
    tui.press("/").paste("A is chosen for slot 2").pick("A is chosen for slot 2").wait(0);
    tui.shows("B is already chosen for slot 2");

    let verdict =
        verdict_on(&mut sandbox_after("option bugs +amnesia; crash L0"), "reach A0 0.0 x");
    assert!(!verdict.is_empty() && !verdict.contains("running replica"), "{verdict}");

    let verdict = verdict_on(&mut sandbox(), "reach A0 1 X, A1 2 Y");
    assert!(verdict.contains("In that state, a higher ballot that hears only"), "{verdict}");
}

#[test]
fn review_asks_the_model_checker_a_question_that_earlier_steps_do_not_affect() {
    let say = lesson("review").pages.last().unwrap().say.to_string();
    let question = say.split('`').nth(1).unwrap();
    sandbox().press("> >").enter(":", question).shows("Yes, in");
}

#[test]
fn review_shows_the_same_ballots_as_the_run_that_answers_its_question() {
    let review = lesson("review");
    let say = review.pages.last().unwrap().say.to_string();
    let question = say.split('`').nth(1).unwrap();
    let votes = |tui: &Tui| -> Vec<_> {
        tui.world().acceptors().iter().map(|acceptor| acceptor.state.accepted.clone()).collect()
    };
    let on_page = votes(&crate::tui::fixtures::page("review", review.pages.len()));
    assert_eq!(votes(sandbox().enter(":", question).press("end")), on_page);
}
