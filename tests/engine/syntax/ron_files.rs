//! The RON loader: source positions and diagnostics.

use paxoscope::engine::syntax::{FieldPath, Scenario, TextPosition};
use paxoscope::lesson::format::Lesson;

#[test]
fn path_is_located_at_its_value_or_the_closest_enclosing_one() {
    let text = "\u{feff}// ü\nFile(text: \"é\n é\", option: Some((x: 1)),\n list: [/* 0, */ 1, Task(y: 2),],)";
    let root = FieldPath::ROOT;
    for (path, line, column) in [
        (root.join_field("text"), 2, 12),
        (root.join_field("option").join_field("x"), 3, 23),
        (root.join_field("list").join_index(0), 4, 18),
        (root.join_field("list").join_index(1).join_field("y"), 4, 29),
        (root.join_field("list").join_index(1).join_field("omitted"), 4, 21),
        (root.join_field("omitted").join_index(3), 2, 1),
    ] {
        assert_eq!(path.position_in(text), Some(TextPosition { line, column }), "{path:?}");
    }
}

#[test]
fn invalid_scenarios_report_a_source_excerpt() {
    let texts = [
        "",
        "Scenario",
        "Scenaro(format: 1)",
        "(format: 3)",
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
        "(format: 1, options: (p2a: at_lest))",
        "(format: 1, workload: [\"C0 pt k v\"])",
        "(format: 1, title: \"\u{202e}\")",
        "(format: 1) /* unclosed",
        "(format: 1))",
    ];
    let describe = |text| {
        let error = Scenario::parse("test.ron", text).unwrap_err();
        format!("{}\n\n", error.format_with_excerpt(text))
    };
    insta::assert_snapshot!(texts.map(describe).concat());
}

#[test]
fn invalid_lesson_pages_report_a_source_excerpt() {
    let pages = [
        r#"Pgae(title: "x")"#,
        r#"Page(say: "x")"#,
        r#"Page(title: "x", say: "a \u{1b} in the text")"#,
        r#"Page(title: "x", hints: ["y"])"#,
        r#"Page(title: "x", kind: Task(goal: Chosn(1, _)))"#,
        r#"Page(title: "x", ntoes: "y")"#,
        r#"Page(title: "x" say: "y")"#,
        r#"Page(title: "x", Demo(actions: []))"#,
        r#"Page(title: "x", kind: (actions: []))"#,
        r#"Page(title: "x", kind: Quiz(ask: "y"))"#,
        r#"Page(title: "x", kind: Demo(actions: [elect L0]))"#,
    ];
    let describe = |page| {
        let text = format!(
            "Lesson(format: 1, id: \"x\", title: \"x\", about: \"x\", pages: [\n{page}\n])"
        );
        let error = Lesson::parse("test.ron", &text).unwrap_err();
        format!("{}\n\n", error.format_with_excerpt(&text))
    };
    insta::assert_snapshot!(pages.map(describe).concat());
}

#[test]
fn truncated_files_are_rejected_without_panicking() {
    let text = r#"Scenario(format: 1, title: "é", /* é */ cluster: (acceptors: Some(3)),
        options: (bugs: [amnesia]), actions: ["elect L0"], at: (run: 0, step: 1))"#;
    assert!(Scenario::parse("test.ron", text).is_ok());
    for (length, _) in text.char_indices() {
        let truncated = &text[..length];
        let error = Scenario::parse("test.ron", truncated).unwrap_err();
        assert!(error.format_with_excerpt(truncated).starts_with("test.ron:"));
    }
}

#[test]
fn unusual_space_is_named_wherever_it_breaks_a_lesson() {
    // Spaces stand between all the tokens, and in no string.
    let lesson = r##" Lesson ( format : 1 , id : "x" , title : r#"X"# , cluster : ( acceptors : 3 ) ,
 pages : [ Page ( title : "T" , panels : [ sequence ] , kind : Task (
 goal : Accepted ( "A0" , "0.0" , 1 , _ ) , solution : [ "wait" , "wait" ] ) ) , ] ) "##;
    Lesson::parse("", lesson).unwrap();
    for (space, name) in [("\u{a0}", r"no-break space \u{a0}"), ("\u{3000}", r"space \u{3000}")] {
        for (offset, _) in lesson.match_indices(' ') {
            let text = [&lesson[..offset], space, &lesson[offset + 1..]].concat();
            let error = Lesson::parse("", &text).unwrap_err();
            assert!(error.message.contains(name), "{}", error.format_with_excerpt(&text));
            assert_eq!(error.position, Some(TextPosition::from_byte_offset(&text, offset)));
        }
    }
}
