//! A lesson's *tasks*, in which the student picks steps to reach a goal.
//!
//! A digit delivers the message with that number, `H` asks for a hint, and Page Down takes a step
//! of the solution. In a *dead end*, the goal is out of reach. In a task, a move either counts
//! toward the task or is refused. It never opens an experiment (see `Session`), as a fault does on
//! other pages.

use paxoscope::engine::sim::rng::Rng;
use paxoscope::tui::app::{AppCommand, Key, Menu, Session};

use crate::common::screen::{Tui, lesson};

use crate::scaled_case_count;
use crate::tui::fixtures::{TASK_PAGE, lessons_to_page_through, page, sample_page};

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
fn selected_message_is_not_offered_for_delivery_once_the_deliveries_are_used_up() {
    let mut tui = page("introduction", 2);
    tui.press("2 up").shows("0 deliveries left").does_not_show("] deliver").does_not_show("Next:");
    tui.shows("undo the mistake").press("space").shows("1 delivery left");
}

#[test]
fn model_checker_does_not_give_a_task_away() {
    let mut tui = race("");
    tui.enter(":", "reach A0 0.0 A").shows("give away");
    tui.press("H").enter(":", "reach A0 0.0 A").shows("give away");
    assert!(tui.is_in_task());
}

#[test]
fn space_undoes_only_the_mistake() {
    let mut tui =
        race(r#"allow: [deliver], dead_ends: [(when: BallotNum("A0", "0.1"), say: "Too late.")],"#);
    tui.apply("deliver L1>A1").apply("deliver L1>A0");
    tui.shows("✗ MISTAKE").shows("▌Too late.").shows("Instructions.");
    tui.shows("[Space/PgDn] undo the mistake").shows("[1-9] deliver");
    tui.press("space").does_not_show("Too late.");
    tui.shows("Instructions.");
    assert_eq!(tui.step_number(), 3);
    tui.apply("deliver L0>A0").shows("✓ SOLVED");
    tui.press("end").shows("1 solved after a mistake");
}

#[test]
fn dead_end_is_reported_with_what_was_checked() {
    for (rules, moves, reason) in [
        (DELIVER_ONLY, ["deliver L1>A1", "deliver L1>A0"], "No sequence of moves"),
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
    tui.shows("Your mistake has been undone.");
    tui.press("1").shows("✓ SOLVED");
    race(DELIVER_ONLY).press("5 H").does_not_show("undone");
}

#[test]
fn showing_a_step_says_so_if_it_starts_the_task_over() {
    // The search never tries `propose`. The only known solution is therefore the author's, which
    // has to be played from the start.
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", setup: ["elect L0"], kind: Task(
            goal: Proposal("L0", 1, _), allow: [deliver, propose], hints: ["H"],
            solution: ["propose L0 1 A"]))"#,
    );
    tui.press("1 page-down").shows("started over");
    assert_eq!(tui.step_number(), 1);
}

#[test]
fn task_goes_on_after_its_run_is_saved_under_a_name() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("5").enter("S", "mine").press("1").shows("✓ SOLVED");
}

#[test]
fn bug_that_an_exercise_asks_for_is_not_named_by_the_list_of_bugs() {
    let mut tui = Tui::lesson(&lesson("common-bugs"));
    tui.enter("j", "Diagnose a wrong proposal").press("!").shows("hides which bugs are on");
    tui.press("c A 2 !").shows("hides which bugs are on");
}

#[test]
fn promise_that_reports_the_chosen_command_gets_the_authors_explanation() {
    Tui::lesson(&lesson("lost-disk")).press("space 2 2").shows("Leave A1 out");
}

#[test]
fn forbidden_move_is_refused_with_the_reason() {
    for keys in
        ["c A 0", "c L 0", "d 2", "x 2", "n A 0 enter", "e 1", "p 0", "t", "g", "C H enter", "D"]
    {
        let mut tui = race(DELIVER_ONLY);
        let task = tui.press("3").text();
        tui.press(keys).shows("This task allows only \"deliver\".");
        assert_eq!(tui.press("esc").text(), task, "{keys}");
    }
}

#[test]
fn no_key_opens_an_experiment_in_an_unsolved_task() {
    const MOVES: [&str; 16] = [
        "1", "2", "3", "4", "5", "6", "t", "g", "v", "D", "F", "B", "h", "H", "s enter", "! enter",
    ];
    const KEYS_WITH_A_TARGET: [&str; 13] =
        ["c", "r", "p", "e", "d", "x", "n", "C", "f w", "f l", "f y", "f u", "f X"];
    const TARGETS: [&str; 4] = ["enter", "down enter", "up enter", "1 enter"];
    let mut rng = Rng::new(crate::first_seed());
    for lesson in lessons_to_page_through() {
        let tasks = lesson.shown_pages().filter(|(_, page)| page.task().is_some());
        let mut tui = Tui::home(Vec::new());
        for (number, _) in tasks {
            let mut session = Session::lesson(&lesson).unwrap();
            session.go_to_page(number);
            _ = tui.app.open(session);
            for _ in 0..scaled_case_count(100) {
                let keys = match rng.pick(&[true, false]).unwrap() {
                    true => (*rng.pick(&MOVES).unwrap()).to_owned(),
                    false => [rng.pick(&KEYS_WITH_A_TARGET), rng.pick(&TARGETS)]
                        .map(|keys| *keys.unwrap())
                        .join(" "),
                };
                for key in keys.split(' ') {
                    if !tui.is_in_task() {
                        break;
                    }
                    // `Tui::press` would wait for the search that checks whether the task is still
                    // solvable.
                    _ = tui.app.handle_key(key.parse().unwrap());
                    assert_eq!(tui.session_count(), 1, "{}/{number}: {keys}", lesson.id);
                }
                _ = tui.app.handle_key(Key::Esc);
            }
        }
    }
}

#[test]
fn digit_on_a_solved_task_only_says_how_to_go_on_but_a_fault_opens_an_experiment() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("1 2").shows("✓ SOLVED").shows("You have finished this task.");
    assert!(tui.press("c A 0").is_in_experiment());
}

#[test]
fn line_that_delivers_several_messages_is_refused() {
    let mut tui = race(DELIVER_ONLY);
    tui.enter(":", "deliver all").shows("one message at a time");
    assert!(tui.is_in_task() && tui.step_number() == 2);
}

#[test]
fn partition_counts_as_a_move_and_can_be_healed_by_key() {
    let mut tui = race("allow: [deliver, partition, heal],");
    tui.resize(80, 24).press("n A 0 enter").shows("[n] partition").shows("[h] heal");
    assert!(tui.is_in_task() && tui.step_number() == 3);
    tui.press("h 1").shows("✓ SOLVED");
}

#[test]
fn every_allowed_action_that_has_a_key_is_offered() {
    for (kind, key) in [
        ("crash", 'c'),
        ("wipe", 'w'),
        ("slow", 'l'),
        ("resend", 'y'),
        ("elect", 'e'),
        ("drop", 'd'),
        ("duplicate", 'u'),
        ("partition", 'n'),
        ("submit", 's'),
        ("option", '!'),
    ] {
        let offer = format!("[{key}]");
        race(DELIVER_ONLY).does_not_show(&offer);
        race(&format!("allow: [deliver, {kind}],")).resize(80, 24).shows(&offer);
    }
}

#[test]
fn key_that_is_used_up_is_no_longer_offered() {
    let mut tui = race("allow: [deliver, submit], limits: {submit: 1},");
    tui.press("s enter");
    assert!(tui.app.key_hints().iter().all(|hint| hint.command != AppCommand::Open(Menu::Submit)));
    tui.press("f").shows("\"submit\" (once)").press("esc");
    tui.press("s enter").shows("\"submit\" only once");
}

#[test]
fn digits_are_not_offered_in_a_task_without_deliveries() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", setup: ["elect L0"], kind: Task(
            goal: Not(Up("A0")), allow: [crash], hints: ["H"], solution: ["crash A0"]))"#,
    );
    tui.press("space").shows("Make a move first: this task allows only \"crash\".");
    tui.does_not_show("[1-9]").press("1").shows("This task allows only \"crash\".");
}

#[test]
fn every_action_on_one_command_line_counts_toward_the_limits() {
    let rules = "allow: [deliver, elect], limits: {elect: 2},";
    let mut tui = race(rules);
    tui.apply("elect L1; elect L1");
    assert!(tui.is_in_task());

    let mut tui = race(rules);
    tui.enter(":", "elect L1; elect L1; elect L1").shows("\"elect\" only 2 times");
    assert!(tui.is_in_task() && tui.step_number() == 2);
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
    assert_eq!(tui.press("home").enter("j", "Task").text_of_resumed_task(), attempt);
}

#[test]
fn experiment_does_not_replace_the_saved_solution() {
    let mut tui = race(DELIVER_ONLY);
    let solutions = tui.press("5 1").saved_progress().solutions;
    assert_eq!(solutions["Race"].len(), 2);
    tui.press("c A 0").shows("CRASHED").press("q");
    assert_eq!(tui.saved_progress().solutions, solutions);
}

#[test]
fn solved_task_is_undone_move_by_move() {
    let mut tui = race(DELIVER_ONLY);
    // Leave out the header, because it says "already solved" even after the moves are undone. Also
    // leave out the key bar, which offers to show the moves again.
    let below_header =
        |tui: &Tui| tui.text().lines().skip(1).take(28).collect::<Vec<_>>().join("\n");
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
fn page_down_at_a_dead_end_only_undoes_the_mistake() {
    let mut tui = race(DELIVER_ONLY);
    assert_eq!(tui.press("5 4 page-down").shows("undone").step_number(), 3);
    tui.press("1 end").shows("1 solved after a mistake");
    race(DELIVER_ONLY).press("4 page-down page-down").shows("✓ SOLVED");
}

#[test]
fn page_down_before_the_verdict_shows_the_mistake_and_keeps_the_moves() {
    let mut tui = race(DELIVER_ONLY);
    for key in [Key::Char('4'), Key::PageDown] {
        _ = tui.app.handle_key(key);
    }
    assert_eq!(tui.shows("MISTAKE").step_number(), 3);
}

#[test]
fn outcomes_are_hidden_until_the_first_hint() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("down").does_not_show("adopt");
    tui.press("H").shows("L0 goes first.");
    tui.shows("[H/PgDn] show a step").press("down").shows("adopt");
    tui.press("H").shows("✓ SOLVED");
}

#[test]
fn reset_returns_to_the_start_of_the_task() {
    let mut tui = race(DELIVER_ONLY);
    assert_eq!(tui.press("5 6 z").step_number(), 2);
    assert!(tui.is_in_task());
}

#[test]
fn prompt_for_a_forbidden_move_has_the_refusal_in_place_of_its_preview() {
    for key in ["c", "d", "n", "p", "f w", "s", "!", "f"] {
        let mut tui = race(DELIVER_ONLY);
        tui.press(key)
            .press("down")
            .shows("This task allows only")
            .does_not_show("Enter:")
            .does_not_show("[Enter]");
        assert!(tui.app.overlay().is_some(), "{key}");
    }
}

#[test]
fn fault_menu_lists_only_the_allowed_moves_but_takes_the_keys_of_all() {
    race("allow: [deliver, drop],").press("f").shows("drop a message").does_not_show("crash");
    assert_eq!(race(DELIVER_ONLY).press("f down up enter d 1").step_number(), 2);
}

#[test]
fn prompt_suggests_a_target_only_if_there_is_no_other() {
    let mut tui = race("allow: [deliver, drop, crash, restart],");
    for key in ["c", "d"] {
        tui.press(key).does_not_show("such as").does_not_show("Enter");
        assert_eq!(tui.press("enter esc").step_number(), 2);
    }
    assert!(tui.press("c A 1 r").shows("Enter: A1 restarts").press("enter").is_up("A1"));
}

#[test]
fn node_restarts_only_after_a_crash_both_by_hand_and_in_the_search() {
    let mut tui = race("allow: [deliver, restart, option],");
    tui.apply("option bugs +amnesia").press("4").shows("MISTAKE");
    tui.enter(":", "restart A0").shows("A0 is up");
}

#[test]
fn count_of_deliveries_leaves_the_page_number_in_place() {
    let mut tui = race("limits: {deliver: 2},");
    tui.shows("2 deliveries left").shows("1 of 1").press("5").shows("1 delivery left");
}

/// Opens the page called `title` in the built-in lesson `id`.
fn built_in_task(id: &str, title: &str) -> Tui {
    let mut tui = Tui::lesson(&lesson(id));
    let frames = tui.lesson_frames();
    let index = frames.iter().position(|frame| frame.page_spec().title.as_str() == title);
    tui.app.seek(index.expect("no page has this title"));
    tui
}

#[test]
fn dropping_the_right_proposal_is_enough_to_leave_a_slot_empty() {
    let task = || built_in_task("log-gaps", "Leave slot 4 empty");
    task().press("2 2 3 d 1").shows("SOLVED");
    task().apply("drop R0>L0 propose(5, Dan)").shows("your only drop");
}

#[test]
fn race_against_a_real_acceptor_ends_only_once_the_report_or_the_promise_has_had_its_effect() {
    for moves in [
        &["deliver L0>A1 p2a", "deliver L1>A1 p1a", "deliver A1>L1 p1b"][..],
        &["deliver L1>A1 p1a", "deliver L0>A1 p2a"],
        &["deliver L1>A1 p1a", "deliver A1>L1 p1b", "deliver L0>A1 p2a"],
    ] {
        let mut tui = built_in_task("acceptors", "Fool a real A1");
        for action in moves {
            tui.does_not_show("A1 has stopped you").apply(action);
        }
        tui.shows("A1 has stopped you");
    }
}

/// The task must not count as solved if B is chosen, because a later page says that B is not chosen
/// yet.
#[test]
fn votes_are_not_split_if_the_second_command_is_chosen() {
    let mut tui = built_in_task("preemption", "Split the votes");
    tui.apply("deliver L1>A1 p1a").apply("deliver A1>L1 p1b").apply("deliver L1>A1 p2a");
    tui.shows("but only A2 should").apply("deliver L1>A2 p2a").does_not_show("SOLVED");
}

#[test]
fn attack_for_which_one_crash_is_enough_may_use_two() {
    let mut tui = built_in_task("stable-storage", "Get Ann chosen too");
    tui.shows("One crash is enough");
    tui.apply("crash A1").apply("restart A1").apply("crash A2").apply("restart A2");
    tui.apply("deliver L0>A2 p1a").apply("deliver L0>A2 p2a").shows("SOLVED");
}

#[test]
fn only_hint_beside_an_input_field_is_not_cut_off() {
    race(DELIVER_ONLY).press("s").does_not_show("[Enter]").shows("[Esc] cancel");
}

#[test]
fn refused_prompt_shows_only_the_refusal_and_consumes_the_next_key() {
    let mut tui = race(DELIVER_ONLY);
    let step = tui.step_number();
    tui.press("e").shows("finish it first").does_not_show("Type its name");
    assert_eq!(tui.press("1").step_number(), step);
}

#[test]
fn advice_on_a_refused_fault_leads_to_an_experiment() {
    let mut tui = race(DELIVER_ONLY);
    tui.press("c A 0").shows("To experiment, finish it first.");
    assert!(tui.press("page-down c A 0").is_in_experiment());
}
