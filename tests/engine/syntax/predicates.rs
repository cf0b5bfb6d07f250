//! Parsing and formatting of predicates, which are conditions on a state such as `Chosen(1, _)`.

use paxoscope::engine::sim::Predicate;
use paxoscope::engine::syntax::{format_predicate, parse_ron};
use serde::Deserialize;

use super::busy_world;

/// Returns the canonical form of the predicate `text`, or the error message.
fn reformat(text: &str) -> String {
    parse_ron::<Predicate>("--expect", text)
        .map_or_else(|error| error.to_string(), |found| format_predicate(&found))
}

#[test]
fn predicates_round_trip() {
    for text in [
        "Active(\"L0\")",
        "Scouting(_)",
        "BallotNum(\"A1\", \"0\")",
        "BallotNum(_, \"0.1\")",
        "Accepted(\"A1\", \"0.1\", 1, \"A\")",
        "Proposal(\"L0\", 1, _)",
        "Chosen(1, _)",
        "Decided(_, _, _)",
        "SlotOut(\"R0\", 3)",
        "Up(\"A1\")",
        "InFlight(\"p1a(0.0)\")",
        "Sent(\"p2a\", 10)",
        "App(\"R0\", \"k_1\", \"(_, \\\"_\")",
        "Answered(\"A\")",
        "Not(Not(Chosen(_, \"AB\")))",
        "Any([All([Active(_), Up(\"C0\")]), Any([])])",
    ] {
        assert_eq!(reformat(text), text);
    }
}

#[test]
fn whitespace_comments_and_quotes_are_optional() {
    assert_eq!(
        reformat("All([Up(A1), App(R0, _, v1)])"),
        "All([Up(\"A1\"), App(\"R0\", _, \"v1\")])"
    );
    assert_eq!(reformat(" Chosen /* _ */ ( // A\n _ ,\n_, ) "), "Chosen(_, _)");
    assert_eq!(reformat(r##"App(_, r#"_"x"#, r"(")"##), r#"App(_, "_\"x", "(")"#);
}

#[test]
fn parse_errors_include_the_source_position() {
    let cases = [
        ("Chosen(_, \"a b\")", "expected a command such as \"A\", or _ for any"),
        ("Chosen(_, _", "expected `)`"),
        ("Chosn(_, _)", "unknown name `Chosn`; did you mean `Chosen`?"),
        ("Active", "expected parentheses after the name"),
        ("", "Unexpected end"),
    ];
    for (text, message) in cases {
        let found = reformat(text);
        assert!(found.starts_with("--expect:1:") && found.contains(message), "{text}: {found}");
    }
}

#[test]
fn wrong_arguments_are_reported_with_the_form_of_the_predicate() {
    for (text, form) in [
        ("Chosen(\"Y\")", "`Chosen(slot, command)`"),
        ("Chosen(1)", "`Chosen(slot, command)`"),
        ("Chosen(1, Y, 2)", "`Chosen(slot, command)`"),
        ("All([Up(A0), Not(Decided(1, Y))])", "`Decided(replica, slot, command)`"),
        ("Active()", "`Active(leader)`"),
        ("Active(L0, L1)", "`Active(leader)`"),
        ("Sent(p1a, twice)", "`Sent(message, times)`"),
    ] {
        let error = reformat(text);
        assert!(error.contains(form) && error.contains("paxoscope formats"), "{error}");
        assert!(!error.contains("::"), "{error}");
    }
}

#[test]
fn nesting_depth_is_limited() {
    let deep = format!("{}Up(_){}", "Not(".repeat(100_000), ")".repeat(100_000));
    assert!(reformat(&deep).contains("nested too deeply"), "{}", reformat(&deep));
    let deepest_allowed = format!("{}Up(_){}", "Not(".repeat(39), ")".repeat(39));
    assert_eq!(reformat(&deepest_allowed), deepest_allowed);
    let lists = format!("{}{}", "All([".repeat(20), "])".repeat(20));
    assert_eq!(reformat(&lists), lists);
}

#[test]
fn positions_are_relative_to_the_enclosing_file() {
    #[derive(Deserialize, Debug)]
    struct File {
        goal: Predicate,
    }
    let parsed: File = parse_ron("f.ron", "(\n goal: // here\n  All([Chosen(1, _)]), )").unwrap();
    assert_eq!(format_predicate(&parsed.goal), "All([Chosen(1, _)])");
    let errors = [
        ("(goal: Chosen(_, noop))", "f.ron:1:"),
        ("(\n goal: Any([Up(_), Up(\"X\")]),\n)", "f.ron:2:"),
        ("(\n goal: Any([Chosn(1, _)]),\n)", "f.ron:2:13: unknown name `Chosn`"),
    ];
    for (text, message) in errors {
        let error = parse_ron::<File>("f.ron", text).unwrap_err().to_string();
        assert!(error.starts_with(message), "{text}: {error}");
    }
}

#[test]
fn predicates_may_only_name_existing_processes_and_commands() {
    let world = busy_world();
    let check = |text| {
        parse_ron::<Predicate>("goal", text)
            .unwrap()
            .check_names_exist(&world)
            .map_err(|error| error.to_string())
    };
    assert_eq!(check("All([Active(L1), Up(_), Accepted(A2, 7.1, 1, B)])"), Ok(()));
    assert_eq!(check("Chosen(1, b)"), Err("there is no command `b`: this run has A, B".to_owned()));
    assert_eq!(check("Not(Up(A3))"), Err("there is no A3: this cluster has A0 to A2".to_owned()));
    assert_eq!(
        check("Any([Active(L0), Accepted(_, 0.9, 1, A)])"),
        Err("there is no L9: this cluster has L0 to L1".to_owned())
    );
}
