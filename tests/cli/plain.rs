//! `--plain`: every key ends, and nothing that happened is left out.

use crate::common::binary::with_stdin;

/// What the program says to these lines.
fn says(arguments: &[&str], lines: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let lesson = r#"Lesson(format: 1, id: "x", title: "X", about: "x", pages: [
        Do(title: "First", say: "Words.", actions: []),
        Do(title: "Three", say: "Words.", actions: ["elect L0", "deliver L0>A0", "deliver L0>A1"]),
    ])"#;
    std::fs::write(folder.path().join("x.ron"), lesson).unwrap();
    let said = with_stdin(
        folder.path(),
        &[&["--plain"], arguments].concat(),
        lines.as_bytes(),
    );
    assert_eq!((said.code, said.err.as_str()), (Some(0), ""));
    said.out
}

#[track_caller]
fn says_all(said: &str, sentences: &[&str]) {
    let mut rest = said;
    for sentence in sentences {
        rest = rest
            .split_once(sentence)
            .unwrap_or_else(|| panic!("{sentence:?} isn't in its place in:\n{said}"))
            .1;
    }
}

#[test]
fn a_page_with_several_steps_tells_each() {
    let said = says(&["lesson", "x.ron"], "page down\n");
    says_all(
        &said,
        &[
            "First",
            "Three",
            "L0 started an election",
            "A0 promised 0.0",
            "A1 promised 0.0",
        ],
    );
}

#[test]
fn a_question_is_answered_at_once() {
    says_all(
        &says(&["sandbox"], "space\nf\ndown\nenter\nspace\n"),
        &["Yes, after ", "L0 started an election"],
    );
}

#[test]
fn an_action_may_begin_as_on_the_whole_screen() {
    says_all(
        &says(&["sandbox"], ":elect L0\n"),
        &["L0 started an election"],
    );
}

/// On the screen it's a red line.
#[test]
fn a_broken_promise_is_told() {
    let lines = "rule bugs +accept_lower\nelect L1\ndeliver L1>A0\ndeliver L0>A0 p1a\nrule bugs +amnesia\ncrash A0\n";
    says_all(
        &says(&["sandbox"], lines),
        &["A0's ballot_num went from 0.1 to 0."],
    );
}

#[test]
fn what_plays_by_itself_is_played() {
    says_all(
        &says(&["build-paxos"], "g\n"),
        &["started an election", "L1 had heard only from A2"],
    );
}

#[test]
fn a_lesson_opens_at_any_of_its_pages() {
    says_all(&says(&["lesson", "past/5"], ""), &["Get the seat for Bob"]);
}
