//! The RON loader: source positions and diagnostics.

use paxoscope::syntax::{Lesson, Position, Scenario, SourceLine, Spanned, parse_ron};
use serde::Deserialize;

#[test]
fn nested_values_keep_their_positions() {
    #[derive(Deserialize)]
    struct File {
        implicit: Option<SourceLine>,
        explicit: Option<SourceLine>,
        absent: Option<SourceLine>,
        list: Spanned<Vec<Spanned<u8>>>,
    }
    let text = "File(implicit: \"é\n é\", explicit: Some( \"b\" ),\n absent: None, list: [1, 2,],)";
    let file: File = parse_ron("test.ron", text).unwrap();
    let at = |line, column| Position { line, column };
    assert_eq!(file.implicit.unwrap().position, at(1, 16));
    assert_eq!(file.explicit.unwrap().position, at(2, 22));
    assert_eq!(file.absent, None);
    assert_eq!(file.list.position, at(3, 22));
    assert_eq!(file.list.value[1].position, at(3, 26));
}

#[test]
fn invalid_scenarios_report_a_source_excerpt() {
    let texts = [
        "",
        "Scenario",
        "Scenaro(format: 1)",
        "(format: 2)",
        "(title: \"x\")",
        "(format: 1, format: 1)",
        "(format: 1\n title: \"x\")",
        "(format 1)",
        "(format: 1,\n\tactons: [])",
        "(format: 1, actions: \"elect L0\")",
        "(format: 1, actions: [\"elect L0\" \"elect L1\"])",
        "(format: 1, actions: [\"elect L0\",",
        "(format: 1, actions: [\"elect L0])",
        "(format: 1, cluster: 3)",
        "(format: 1, cluster: (acceptors: 300))",
        "(format: 1, rules: (p2a: at_lest))",
        "(format: 1, workload: [\"C0 pt k v\"])",
        "(format: 1, title: \"\u{202e}\")",
        "(format: 1) /* unclosed",
        "(format: 1))",
    ];
    let describe = |text| {
        let error = Scenario::parse("test.ron", text).unwrap_err();
        format!("{}\n\n", error.with_excerpt(text))
    };
    insta::assert_snapshot!(texts.map(describe).concat());
}

#[test]
fn invalid_lesson_pages_report_a_source_excerpt() {
    let pages = [
        r#"Sya(title: "x")"#,
        r#"(title: "x")"#,
        r#"Say(title: "x", say: "an **unclosed delimiter")"#,
        r#"Try(title: "x", hints: ["y"])"#,
        r#"Try(title: "x", goal: Chosn(1, _))"#,
    ];
    let describe = |page| {
        let text = format!(
            "Lesson(format: 1, id: \"x\", title: \"x\", about: \"x\", pages: [\n{page}\n])"
        );
        let error = Lesson::parse("test.ron", &text).unwrap_err();
        format!("{}\n\n", error.with_excerpt(&text))
    };
    insta::assert_snapshot!(pages.map(describe).concat());
}

#[test]
fn truncated_files_are_rejected_without_panicking() {
    let text = r#"Scenario(format: 1, title: "é", /* é */ cluster: (acceptors: Some(3)),
        rules: (bugs: [amnesia]), actions: ["elect L0"], at: (run: 0, step: 1))"#;
    assert!(Scenario::parse("test.ron", text).is_ok());
    for (length, _) in text.char_indices() {
        let truncated = &text[..length];
        let error = Scenario::parse("test.ron", truncated).unwrap_err();
        assert!(error.with_excerpt(truncated).starts_with("test.ron:"));
    }
}
