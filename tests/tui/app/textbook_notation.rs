//! The command line accepts the notation of textbooks and exams, typed or pasted.
//!
//! `reach A0 1 x, A1 none` is a *question* for the model checker: can A0's highest vote be for x in
//! ballot 1, while A1 has none? A ballot is `round.leader`, or just an integer. A question with
//! integer ballots is checked from a *fresh start*, and not from the run on screen.

use paxoscope::engine::protocol::Cluster;

use crate::common::screen::Tui;
use crate::tui::fixtures::{reply_to, sandbox, sandbox_after};

/// Enters `line` on the command line, and returns the app's feedback: a verdict or an error.
fn notice_after(tui: &mut Tui, line: &str) -> String {
    tui.enter(":", line).verdict_or_error()
}

#[test]
fn actions_accept_integer_ballots_any_brackets_and_server_names() {
    let after = |actions| Tui::sandbox(Cluster::new_colocated(3, 1)).apply(actions).world().clone();
    assert_eq!(
        after(
            "elect S1 5; phase1 S1 S0 S1; propose S1 1 7; deliver S1>S2 p2a<5,1>; elect S0 (6, 0)"
        ),
        after("elect L1 5.1; phase1 L1 A0 A1; propose L1 1 7; deliver L1>A2 p2a; elect L0 6.0")
    );
}

#[test]
fn command_proposed_by_a_new_name_writes_that_name_as_its_value() {
    let mut tui = sandbox_after("propose L0 1 7; propose L1 1 7; elect L0; deliver all");
    assert_eq!(tui.world().context().commands.len(), 1);
    tui.press("q space").shows("log: [7]").press("i R 0 m").shows("k1 = 7");
}

#[test]
fn error_suggests_a_line_that_works() {
    let mut servers = Tui::sandbox(Cluster::new_colocated(3, 1));
    assert!(notice_after(&mut servers, "cut S0 S1").contains("`partition S0 | S1`"));
    for line in ["cut L0 A0", "elect L1 5.0", "propose L0 42"] {
        let error = notice_after(&mut sandbox(), line);
        sandbox().apply(error.rsplit('`').nth(1).unwrap());
    }
}

fn five_acceptors() -> Tui {
    Tui::sandbox(Cluster { acceptors: 5, leaders: 2, ..Cluster::default() })
}

#[test]
fn run_found_for_integer_ballots_keeps_their_numbers_and_restarts_no_node() {
    let mut tui = five_acceptors();
    let verdict = notice_after(&mut tui, "reach A0 1 red, A1 5 red, A2 7 blue, A3 8 tan");
    let leaders = "1 is L0's 1.0, 5 is L0's 5.0, 7 is L2's 7.2 and 8 is L1's 8.1.";
    assert!(verdict.contains(leaders), "{verdict}");
    assert!(verdict.starts_with("Yes") && !verdict.contains("restart"));
    tui.press("end").shows("7.2").press("q");
    assert_eq!((tui.session_count(), tui.step_number()), (1, 0));
}

#[test]
fn verdict_on_integer_ballots_depends_on_neither_the_current_run_nor_the_command_names() {
    let questions = [
        "A0 2 x, A1 3 y, A2 none",
        "A0 1 x, A1 1 x, A2 2 y",
        "A0 11 x, A1 12 x, A2 13 y",
        "A0 1 x, A1 3 x, A2 4 y",
    ];
    for question in questions {
        let expected = notice_after(&mut sandbox(), &format!("reach {question}"));
        assert!(expected.contains("for a fresh start"), "{expected}");
        assert_eq!(expected.contains("L0"), expected.starts_with("Yes"));
        for actions in [
            "partition L1 | A2",
            "elect L0 9; crash L1; crash A0",
            "propose L0 1 y; put k x",
            "option garbage_collection true",
            "reconfigure A0",
        ] {
            let verdict = notice_after(&mut sandbox_after(actions), &format!("reach {question}"));
            assert_eq!(verdict, expected, "{actions}");
        }
        let rename = |text: &str| text.replace(" x", " zz").replace(" y,", " B,");
        let mut servers = Tui::sandbox(Cluster::new_colocated(3, 1));
        let renamed = notice_after(&mut servers, &rename(&format!("reach {question},")));
        assert_eq!(renamed.replace(" zz", " x").replace(" B", " y"), expected);
    }
}

#[test]
fn verdict_from_a_fresh_start_says_that_it_ignores_the_votes_on_screen() {
    let mut tui = sandbox_after("propose L0 1 x; elect L0; deliver all");
    let verdict = notice_after(&mut tui, "reach A0 1 y");
    assert!(verdict.starts_with("Yes") && verdict.contains("ignores the votes cast so far"));
    assert!(notice_after(tui.press("q"), "reach A0 1.0 y").starts_with("No. x is chosen"));
}

#[test]
fn pair_is_a_ballot_only_if_a_command_follows_it() {
    for (question, meaning) in [
        ("A0 ((1,0),X), A1 ((1,1),Y)", "A0 1.0 X, A1 1.1 Y"),
        ("A0 ((2,1),X), A1 none, A2 []", "A0 2.1 X, A1 none, A2 none"),
        ("A0 (1, 1) 5, A1 <(2, L0), 1, Y>", "A0 1.1 5, A1 2.0 Y"),
        ("A0 (1, 5), A1 [(2, 1)]", "A0 1 5, A1 2 1"),
        ("{(A0, 1, 5), (A1 -> (2, 1, 6))}", "A0 1 5, A1 2 6"),
    ] {
        let mut tui = sandbox();
        tui.enter(":", &format!("reach {question}"));
        tui.resize(120, 36).shows(&format!("Run to {meaning}"));
    }
}

#[test]
fn no_ballot_lies_between_consecutive_integer_ballots() {
    for (line, expected) in
        [("reach A0 1 X, A1 2 X, A2 3 Y", "No."), ("reach A0 1 X, A1 3 X, A2 4 Y", "Yes")]
    {
        for keys in ["", "space"] {
            let verdict = notice_after(sandbox().press(keys), line);
            assert!(verdict.contains(expected), "{line}: {verdict}");
        }
    }
    let with_gaps = notice_after(&mut sandbox(), "reach A0 10 X, A1 20 X, A2 30 Y");
    assert!(with_gaps.contains("20 is L0's 20.0"), "{with_gaps}");
}

#[test]
fn punctuation_of_a_question_does_not_matter() {
    let expected = notice_after(&mut sandbox(), "reach A0 1.0 X, A1 2.1 Y, A2 none");
    for line in [
        "reach A0 (1.0, X), A1 (2.1, Y), A2 (-, -)",
        "reach A0: [1.0,1,X]; A1: {2.1, \"Y\"}; A2: ⊥?",
        ": reach S0=<1.0,X>\nS1=⟨2.1,Y⟩\nS2=(0, null)",
    ] {
        assert_eq!(notice_after(&mut sandbox(), line), expected, "{line}");
    }
}

#[test]
fn question_that_names_a_missing_node_gets_a_verdict_or_a_corrected_line() {
    let verdict = notice_after(&mut five_acceptors(), "reach A0 4.1 X, A4 4.5 Y");
    assert!(verdict.starts_with("Yes") && verdict.contains("names L5"));
    for line in ["reach A1 1 X, A2 2 Y, A3 none", "reach A1 4.1 X, A3 4.5 Y"] {
        let error = notice_after(&mut sandbox(), line);
        let (_, corrected) = error.rsplit_once(": ").unwrap();
        assert!(corrected.contains('Y'), "{error}");
        assert!(notice_after(&mut sandbox(), corrected).starts_with("Yes"), "{error}");
    }
}

#[test]
fn question_may_be_a_sentence() {
    let mut tui = sandbox();
    let line = "reach A0 accepted (1, x), A1 (2, v2) and A2 has accepted nothing";
    assert_eq!(
        notice_after(&mut tui, line),
        notice_after(&mut sandbox(), "reach A0 1 x, A1 2 v2, A2 none")
    );
}

#[test]
fn pasted_lines_stay_separate_and_a_paste_closes_no_menu() {
    let mut tui = sandbox();
    tui.paste(":crash A0\n");
    tui.paste(":crash A1\n");
    tui.press("enter");
    assert!(!tui.is_up("A0") && !tui.is_up("A1"));
    tui.press("o right").paste("elect L0");
    tui.shows("◂ 4 ▸").press("esc");
    assert!(notice_after(&mut tui, "restart A0\n:reach A0 1 x").contains("only by itself"));
    assert!(notice_after(tui.press("esc"), ":save a\n  :elect L0").contains("only by itself"));
}

#[test]
fn ambiguous_wording_or_names_do_not_silently_change_a_question() {
    let error = notice_after(&mut sandbox(), "reach A0 accepted value 7 with ballot 1");
    assert!(error.contains("Example"), "{error}");
    let mut tui = sandbox();
    tui.enter(":", "reach A0 1 b").press("end").apply("propose L1 1 put k 2");
    assert!(notice_after(&mut tui, "reach A0 1 b, A1 1 b, A2 2 B").contains("No."));
}

#[test]
fn names_that_differ_in_case_are_never_taken_for_each_other() {
    for (actions, line, part) in [
        ("", "reach A0 1 B, A1 1 B, A2 2 b", "No."),
        ("", "reach A0 1 é, A1 1 É", "No."),
        ("put k a", "reach A0 1.0 a, A1 1.0 A", "Did you mean `A`?"),
    ] {
        let notice = notice_after(&mut sandbox_after(actions), line);
        assert!(notice.contains(part), "{line}: {notice}");
    }
}

#[test]
fn action_appended_to_a_question_is_an_error() {
    let error = notice_after(&mut sandbox(), "reach A0 1 1; A1 1 1; heal");
    assert!(error.contains("an acceptor") && error.contains("heal"), "{error}");
}

#[test]
fn pasted_action_is_not_appended_to_the_value_before_it() {
    for second in [":crash A0", " :crash A0", "\ncrash A0"] {
        let mut tui = sandbox();
        tui.paste(":put k v");
        tui.paste(":80:");
        tui.paste(second);
        assert!(!tui.press("enter").is_up("A0"));
        assert_eq!(tui.world().context().commands[0].op.to_string(), "put k v:80:");
    }
}

#[test]
fn question_may_have_multiples_of_ten_dashes_and_capitals() {
    for question in ["A0 10 x, A1 20 x, A2 40 y", "A0 <1,x>, A1 <-,->", "A0 1 x AND A1 2 y"] {
        let mut tui = sandbox_after("option bugs +hide_accepted");
        let verdict = notice_after(&mut tui, &format!("reach {question}"));
        assert!(verdict.starts_with("Yes"), "{question}: {verdict}");
    }
}

#[test]
fn question_about_promises_is_refused_with_the_reason() {
    let error = notice_after(&mut sandbox(), "reach A0 promised 2 accepted (1, v)");
    assert!(error.contains("You can't ask about promises"), "{error}");
}

#[test]
fn none_does_not_abbreviate_a_ballot() {
    let mut tui = sandbox_after("elect L0; propose L0 1 A; phase1 L0 A0 A1; deliver L0>A0 p2a");
    let reply = reply_to(&mut tui, "drop A0>L0 p2b(none, 1)");
    assert!(reply.contains("is in flight"), "{reply}");
    let mut tui = sandbox_after("elect L0; propose L0 1 A; phase1 L0 A0 A1; deliver L0>A2 p2a");
    tui.apply("drop A2>L0 p2b(none, 1)");
}
