//! Tests of line mode (`--plain`), which reads keys and actions line by line and prints plain text.
//! Every input must finish, and the output must omit nothing that happened.

use paxoscope::lesson::built_in_lessons;
use paxoscope::tui::app::{Key, key_help_rows};

use crate::common::binary::with_stdin;

/// Runs a subcommand in line mode with `lines` as its input, and returns its output.
fn run_plain(arguments: &[&str], lines: &str) -> String {
    let dir = tempfile::tempdir().unwrap();
    let lesson = r#"Lesson(format: 1, id: "x", title: "X", about: "x", pages: [
        Page(title: "First", say: "In 日本 too.", kind: Demo(actions: [])),
        Page(title: "Three", say: "Words.", kind: Demo(actions: ["elect L0", "deliver L0>A0", "deliver L0>A1"])),
    ])"#;
    std::fs::write(dir.path().join("x.ron"), lesson).unwrap();
    let result = with_stdin(dir.path(), &[&["--plain"], arguments].concat(), lines.as_bytes());
    assert_eq!((result.code, result.err.as_str()), (Some(0), ""));
    result.out
}

#[track_caller]
fn assert_in_order(output: &str, sentences: &[&str]) {
    let mut rest = output;
    for sentence in sentences {
        (_, rest) = rest
            .split_once(sentence)
            .unwrap_or_else(|| panic!("{sentence:?} is missing or out of order in:\n{output}"));
    }
}

#[test]
fn every_step_of_a_page_is_narrated() {
    let result = run_plain(&["lesson", "x.ron"], "page-down\n");
    assert_in_order(
        &result,
        &[
            "First",
            "Three",
            "L0 starts an election",
            "A0 adopts ballot 0.0",
            "A1 adopts ballot 0.0",
        ],
    );
}

#[test]
fn search_finishes_before_the_next_prompt() {
    assert_in_order(
        &run_plain(&["sandbox"], "/\nL0 becomes active\n\nspace\n"),
        &["Yes, in ", "L0 starts an election"],
    );
}

#[test]
fn faq_search_lists_the_matches_and_opens_one_only_on_enter() {
    let question = "Why is Paxos safe?";
    let output = run_plain(&["sandbox"], "/ Is a committed value final?\n\n");
    assert_in_order(
        &output,
        &[
            &format!(": {question}\n"),
            &format!("{question}\nA chosen command never changes. "),
            &format!("> {question}\n"),
        ],
    );
}

#[test]
fn faq_matches_are_listed_as_nearest_questions() {
    let output = run_plain(&["sandbox"], "/ Does my landlord allow a toaster under the lease?\n");
    assert_in_order(&output, &["Closest matches\n", "Selected, 1 of "]);
}

#[test]
fn action_may_start_with_a_colon() {
    assert_in_order(&run_plain(&["sandbox"], ":elect L0\n"), &["L0 starts an election"]);
}

#[test]
fn invariant_violation_is_reported() {
    let lines = "option bugs +accept_lower\nelect L1\ndeliver L1>A0\ndeliver L0>A0 p1a\noption bugs +amnesia\ncrash A0\n";
    assert_in_order(
        &run_plain(&["sandbox"], lines),
        &["A0 has forgotten that it promised ballot 0.1."],
    );
}

#[test]
fn forgotten_promise_is_announced_before_its_effect_on_the_leader() {
    let lines = "option bugs +forget_ballot\nelect L1; phase1 L1 A1 A2\nrestart A1\n";
    assert_in_order(
        &run_plain(&["sandbox"], lines),
        &[
            "A1 has forgotten that it promised",
            "needs 2 acceptors at ballot 0.1 or higher, but has 1.",
        ],
    );
}

#[test]
fn violation_in_the_middle_of_a_line_is_announced() {
    let lines = "option bugs +ignore_pvalues\npropose L0 1 put a 1\nelect L0\ndeliver all\n\
        propose L1 1 put b 2\nelect L1\ndeliver all\n";
    let output = run_plain(&["sandbox"], lines);
    assert_in_order(&output, &["Violation at step"]);
    let last_heading = output.rsplit("> Sandbox, step").next().unwrap().lines().next().unwrap();
    assert!(last_heading.to_lowercase().contains("slot 1"), "{last_heading}");
}

#[test]
fn timed_mode_advances_by_one_second_per_line() {
    let output = run_plain(&["sandbox"], "t\ng\nc A2\n");
    assert_in_order(&output, &["step 0", ", 1.00 s", ", 2.00 s"]);
    assert!(output.lines().count() < 250, "{output}");
}

#[test]
fn mistyped_process_name_closes_the_prompt() {
    let output = run_plain(&["sandbox"], "c A9\n\n");
    assert_in_order(&output, &["no A9", "L0 starts an election by"]);
}

#[test]
fn help_and_panels_are_printed() {
    let output = run_plain(&["sandbox"], "?\ntab\ntab\nesc\nelect L0\ni L0\n");
    assert_in_order(&output, &["save under a name", "quorum: Enough acceptors", "scouts"]);
}

#[test]
fn every_key_name_in_the_help_stands_for_its_key() {
    let output = run_plain(&["sandbox"], "?\n");
    for (labels, binding) in key_help_rows().filter(|(labels, _)| labels != "1-9") {
        let ending = format!(": {}", binding.help);
        let names = output.lines().find_map(|line| line.strip_suffix(&ending)).unwrap();
        let keys: Vec<Key> = labels.split(' ').map(|label| label.parse().unwrap()).collect();
        for names in [names.to_owned(), names.replace("capital", "Capital")] {
            assert_eq!(
                names.split(", ").map(str::parse).collect::<Result<_, _>>(),
                Ok(keys.clone())
            );
        }
    }
}

#[test]
fn name_of_a_character_has_the_same_effect_as_the_character() {
    let by_name = "capital D\ncapital d\nt\ng\nplus sign\nminus sign\nquestion mark\nesc\nslash\n";
    let output = run_plain(&["sandbox"], by_name);
    assert_eq!(output, run_plain(&["sandbox"], "D\nD\nt\ng\n+\n-\n?\nesc\n/\n"));
    assert_in_order(&output, &["plus sign or minus sign speed"]);
}

#[test]
fn name_of_a_character_is_text_in_a_search() {
    assert_in_order(&run_plain(&["sandbox"], "/\nperiod\n"), &["Filter: period"]);
}

#[test]
fn autoplay_finishes_before_the_next_prompt() {
    assert_in_order(
        &run_plain(&["sandbox"], "/\nL0 becomes active\n\ng\n"),
        &["L0 starts an election", "So it can happen that L0 becomes active."],
    );
}

#[test]
fn key_and_target_can_share_a_line() {
    assert_in_order(
        &run_plain(&["sandbox"], "c A2\ne\nL1\nd 1\n"),
        &["A2 crashes", "L1 starts an election", "drop"],
    );
}

#[test]
fn selected_menu_row_is_marked() {
    assert_in_order(
        &run_plain(&["sandbox"], "f\ndown\n"),
        &["Selected, 1 of 18: [c] crash", "\n  [r] restart", "> Selected, 2 of 18: [r] restart"],
    );
}

#[test]
fn lesson_opens_at_the_requested_page() {
    let lesson = &built_in_lessons()[0];
    let output = run_plain(&["lesson", &format!("{}/3", lesson.id)], "");
    assert!(output.lines().nth(1).unwrap().starts_with(lesson.pages[2].title.as_str()), "{output}");
}

#[test]
fn sequence_diagram_lists_a_dropped_message_in_its_place() {
    // The question on this page asks for A2's first wrong reply, which is the dropped p1b.
    let output = run_plain(&["lesson", "pseudocode-tour/13"], "");
    assert_in_order(
        &output,
        &[
            "Delivered, L0 to A2: p1a(0.0)\n",
            "Dropped, A2 to L0: p1b(0.0, [⟨0.1, 1, B⟩])\n",
            "Delivered, L0 to A2: p2a(⟨0.0, 1, A⟩)\n",
        ],
    );
}

#[test]
fn sequence_diagram_merges_deliveries_of_equal_messages_but_not_drops() {
    let lines = "elect L0\ndrop L0>A0\ndrop L0>A1\ndeliver L0>A2\ndeliver L0>A3\ndrop L0>A4\n\
                 deliver A2>L0\ntab\ntab\n";
    let output = run_plain(&["sandbox", "--acceptors", "5"], lines);
    // The output also reports each drop when it happens, so check only the lines of the diagram.
    let diagram = output.lines().skip_while(|line| !line.starts_with("A sequence diagram of"));
    assert_eq!(
        diagram.skip(1).take(5).collect::<Vec<_>>(),
        [
            "Dropped, L0 to A0: p1a(0.0)",
            "Dropped, L0 to A1: p1a(0.0)",
            "Delivered, L0 to A2 and A3: p1a(0.0)",
            "Dropped, L0 to A4: p1a(0.0)",
            "Delivered, A2 to L0: p1b(0.0, [])",
        ]
    );
}

/// Line mode announces only what is new. So the diagram's sentence about a drop must differ from
/// the picture's sentence about a message that has just been lost.
#[test]
fn sequence_diagram_and_picture_both_report_a_lost_message() {
    let output = run_plain(&["sandbox"], "elect L0\ndrop L0>A0\ntab\ntab\ncrash A0\nresend L0\n");
    let message = "L0 to A0: p1a(0.0)";
    assert_in_order(&output, &["A sequence diagram of", message, "A0 crashes", message]);
}

#[test]
fn wide_characters_are_not_padded() {
    assert_in_order(&run_plain(&["lesson", "x.ron"], ""), &["In 日本 too."]);
}

#[test]
fn model_checker_takes_one_question_after_another() {
    let lines = "reach A0 0.0 A, A1 0.0 B\nreach A3 0.0 A\nesc\nreach A0 0.0 A\n";
    assert_in_order(
        &run_plain(&["sandbox"], lines),
        &["No. Ballot 0.0 can have only one command", "there is no A3", "Yes, in 7 steps"],
    );
}

#[test]
fn words_like_help_and_undo_work_on_any_screen_but_are_text_in_a_search() {
    for arguments in [&[][..], &["sandbox"]] {
        for line in ["help\n", ":help\n"] {
            assert_in_order(&run_plain(arguments, line), &["leave the screen"]);
        }
    }
    assert_eq!(run_plain(&[], ":q\nhelp\n"), run_plain(&[], ""));
    let output = run_plain(&["sandbox"], "space\nundo\n/\nundo\n");
    assert_in_order(&output, &["step 1", "step 0", "How do I undo a step?"]);
}

#[test]
fn line_after_a_refused_action_is_a_key_again() {
    assert_in_order(&run_plain(&["sandbox"], "crash A9\ne 1\n"), &["A9", "L1 starts an election"]);
}

#[test]
fn buyers_are_printed_with_their_responses() {
    let output = run_plain(&["lesson", "introduction/6"], "");
    assert_in_order(&output, &["C0: command Ann, response ticket", "C1: command Bob, waiting"]);
}

#[test]
fn output_says_how_to_type_keys_and_then_only_what_is_new_until_esc() {
    let output = run_plain(&["lesson", "preemption/3"], "1\n3\nesc\n");
    let answers: Vec<_> = output.split("\n> ").collect();
    assert!(answers[0].starts_with("Type a key or its name"), "{output}");
    assert!(answers[1].starts_with("Wrong.") && answers[2].starts_with("Wrong."), "{output}");
    for part in ["two reports", "Acceptor A0", "try again"] {
        assert!(!answers[2].contains(part) && answers[3].contains(part), "{part}: {output}");
    }
}

#[test]
fn next_milestone_is_not_refused_in_a_timed_run_that_can_decide() {
    let lines = "t\ng\ng\ncrash R1\ng\ng\nrestart R1\npartition R0 | L1\n>\n>\n";
    let output = run_plain(&["sandbox"], lines);
    let last_answer = output.rsplit("\n> ").nth(1).unwrap();
    assert!(last_answer.contains("Next: "), "no step was taken: {last_answer}");
}
