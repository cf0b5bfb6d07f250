//! Lesson validation: every error in a lesson is reported with its position and with advice.

use std::collections::BTreeSet;

use paxoscope::engine::syntax::{FileError, TextPosition};
use paxoscope::lesson::format::{Lesson, LessonText};
use paxoscope::lesson::parse_and_validate;

use super::{IMPOSSIBLE_TASK, LESSON_TEMPLATE, lesson_source, main_actions_of};
use crate::common::guide::{code_blocks, example_lesson_pages, example_lesson_with};
use crate::common::screen::Tui;

/// Returns the guide's example lesson, with the guide's example pages appended.
fn lesson_from_guide() -> String {
    // The questions and tasks come first, because they continue from the lesson's last page.
    let names = ["questions-and-tasks", "page-display", "writing-lessons", "lesson-format"];
    let pages = names.map(|name| example_lesson_pages(format!("docs/{name}.md")).concat());
    example_lesson_with(&pages.concat())
}

const FILE: &str = "mine.ron";

#[track_caller]
fn validation_errors(text: &str) -> Vec<FileError> {
    parse_and_validate(FILE, text).map(|(lesson, _)| panic!("{} passed", lesson.id)).unwrap_err()
}

#[track_caller]
fn error_text(text: &str) -> String {
    validation_errors(text).iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

fn actions_and_assertions(lesson: &Lesson) -> BTreeSet<&str> {
    let mut lines: Vec<&LessonText> = lesson.setup.iter().collect();
    for page in &lesson.pages {
        lines.extend(page.setup.iter().chain(main_actions_of(page)).chain(&page.expect));
    }
    lines.into_iter().map(LessonText::as_str).collect()
}

/// Returns the first error in `text`, after asserting that it is at byte `offset`.
#[track_caller]
fn assert_error_at(text: &str, offset: usize) -> String {
    let error = validation_errors(text).remove(0);
    let expected = TextPosition::from_byte_offset(text, offset);
    assert_eq!(error.position, Some(expected), "{error}");
    error.to_string()
}

/// The start of a page on which ballot 7.0 has votes.
const VOTE_IN_7: &str = r#"start: NewRun(setup: ["propose L0 1 A; elect L0 7.0; deliver all"])"#;

#[test]
fn corrupted_assertion_or_action_is_reported_at_its_position() {
    for text in [LESSON_TEMPLATE, &lesson_from_guide()] {
        let lesson = Lesson::parse(FILE, text).unwrap();
        let lines = actions_and_assertions(&lesson);
        assert!(lines.len() > 10);
        for line in lines {
            for (offset, _) in text.match_indices(&format!("\"{line}\"")) {
                let mut corrupted = text.to_owned();
                corrupted.insert_str(offset + 1, "un");
                assert_error_at(&corrupted, offset);
            }
        }
    }
}

#[test]
fn invalid_field_is_reported_at_its_position() {
    // Each case is a lesson in which `^` marks the position of the error.
    let page =
        |fields: &str| lesson_source(&format!("pages: [(title: \"A\"), (title: \"B\", {fields})]"));
    let task = |fields: &str| {
        page(&format!(r#"kind: Task(allow: [elect], solution: ["elect L0"], {fields})"#))
    };
    for (source_with_caret, expected) in [
        (lesson_source("pages: ^[]"), "has 0 pages"),
        (lesson_source("cluster: ^(acceptors: 0), options: (), pages: []"), "one acceptor"),
        (lesson_source("cluster: (), options: ^(first_slot: 4000000000), pages: []"), "first_slot"),
        (page(r#"shows: [^"L5.active"]"#), "no such process"),
        (page(r#"start: ^SameAs("C")"#), "page 2 (B): `SameAs`"),
        (page("start: ^NewRun(cluster: (acceptors: 0))"), "one acceptor"),
        (page(r#"start: NewRun(setup: [^"heal"])"#), "not partitioned"),
        (page(r#"related_questions: [^"Why?"]"#), "FAQ entry"),
        (page(r#"proof: ^(m: "7.0")"#), "7.0 has none"),
        (page(&format!(r#"{VOTE_IN_7}, proof: ^(m: "7.0", n: "0.1")"#)), "n to be above m"),
        (page(&format!(r#"{VOTE_IN_7}, proof: ^(m: "7.0", n: "7.1")"#)), "`elect L1 7.1`"),
        (page(r#"explains: [^("Scout", "on p1a(b):")]"#), "a line of the pseudocode"),
        (page(r#"kind: Demo(stages: [(say: "", actions: [^"heal"])])"#), "not partitioned"),
        (page(r#"kind: Demo(stages: [(say: "", expect: [^"x"])])"#), "not an assertion"),
        (
            page(r#"kind: Question(ask: "?", right: (text: "", why: ""), wrong: ^[])"#),
            "a wrong answer",
        ),
        (
            page(
                r#"kind: Task(goal: Scouting(_), allow: [elect], limits: {elect: 0}, solution: [^"elect L0"])"#,
            ),
            "only 0 times",
        ),
        (task("goal: ^All([])"), "already holds"),
        (task("goal: ^Chosen(1, _)"), "is not met"),
        (task("goal: Up(_), ends: ^Up(L5)"), "no L5"),
        (task(r#"goal: Chosen(1, _), dead_ends: [(say: "", when: ^Up(L5))]"#), "no L5"),
        (
            task("goal: Active(_), ends: Scouting(_)").replace("[elect]", "^[elect]"),
            "may allow only",
        ),
    ] {
        let message = assert_error_at(
            &source_with_caret.replace('^', ""),
            source_with_caret.find('^').unwrap(),
        );
        assert!(message.contains(expected), "{source_with_caret}: {message}");
    }
}

/// A task normally ends when its `goal` holds. An author declares the goal impossible by adding the
/// field `ends`, with another condition that ends the task.
#[test]
fn goal_declared_impossible_must_be_provably_unreachable() {
    parse_and_validate(FILE, &lesson_source(IMPOSSIBLE_TASK)).unwrap();
    for (old, new, expected) in [
        (
            "goal: Active(\"L1\")",
            "goal: BallotNum(\"A2\", \"0.0\")",
            "a run of length 1 reaches it",
        ),
        ("deliver, drop]", "deliver, elect]", "may allow only `deliver` and `drop`"),
        (
            "ends: Not(InFlightTo(\"L1\"))",
            "ends: Active(\"L1\")",
            "is not met when the solution ends",
        ),
    ] {
        let message = error_text(&lesson_source(IMPOSSIBLE_TASK).replacen(old, new, 1));
        assert!(message.contains(expected), "{new}: {message}");
    }
}

#[track_caller]
fn error_text_after_editing_template(old: &str, new: &str) -> String {
    assert!(LESSON_TEMPLATE.contains(old), "{old}");
    error_text(&LESSON_TEMPLATE.replacen(old, new, 1))
}

#[test]
fn errors_state_the_expected_input() {
    const NOTES: &str = r##"notes: r#"For the lecturer only: what to tell or ask the class."#,"##;
    for (old, new, expected) in [
        (
            "A0.ballot_num: 0\"",
            "A0.ballot_num: 3.1\"",
            "expected A0.ballot_num to be 3.1, but it is 0",
        ),
        ("\"L0.active: true\"", "\"A0.log: []\"", "A0 has no field `log`: expected `up`"),
        (
            "\"L0.active: true\"",
            "\"L0.actve: true\"",
            "L0 has no field `actve`; did you mean `active`?",
        ),
        ("\"L0.active: true\"", "\"A3.up: true\"", "there is no A3: this cluster has A0 to A2"),
        ("A0>L0 p1b(0.0, [])", "A0>L0 p1b(0.2, [])", "in flight"),
        ("\"deliver L0>A0 p1a(0.0)\"", "\"heal\"", "not partitioned"),
        ("Demo(", "Dmeo(", "did you mean `Demo`?"),
        ("goal: Chosen(1, \"A\"),", "", "the field `goal` is missing"),
        (NOTES, "shows: [\"acceptor.accepted\"],", "did you mean `acceptors.accepted`?"),
        (NOTES, "hides: [p3],", "unknown name `p3`"),
        (NOTES, "hides: [votes],", "unknown name `votes`"),
        ("id: \"my-lesson\"", "id: \"My lesson\"", "invalid id"),
        ("expect:", "expct:", "did you mean `expect`?"),
        ("format: 1", "format: 3", "reads only `format: 1`"),
        ("acceptors: 3", "acceptors: 0", "a cluster needs at least one acceptor"),
        ("first_slot: 1", "first_slot: 4000000000", "first_slot must be at most 1000000000"),
        ("\"A leader runs for office\"", "\"A \\u{1b}[2Jleader\"", "control character"),
    ] {
        let message = error_text_after_editing_template(old, new);
        assert!(message.contains(expected), "{new}: {message}");
        assert!(!message.contains('\u{1b}'));
    }
}

#[test]
fn lesson_whose_questions_would_share_one_answer_does_not_open() {
    let page = r#"(title: "Q", kind: Question(ask: "?", right: (text: "", why: ""), wrong: []))"#;
    let error = Lesson::parse("x.ron", &lesson_source(&format!("pages: [{page}, {page}]")));
    assert!(error.unwrap_err().message.contains("page 2 (Q): an earlier question"));
}

#[test]
fn page_can_start_only_from_an_earlier_page() {
    let pages = r#"pages: [
        Page(title: "Down", say: "It fails.", kind: Demo(actions: ["crash L0"])),
        Page(title: "Up", start: SameAs("Down"), say: "It runs.", expect: ["L0.up: true"]),
    ]"#;
    parse_and_validate(FILE, &lesson_source(pages)).unwrap();
    for name in ["Dawn", "Up"] {
        let wrong = pages.replacen("SameAs(\"Down\")", &format!("SameAs(\"{name}\")"), 1);
        let message = error_text(&lesson_source(&wrong));
        assert!(message.contains("`SameAs` needs the title of an earlier page"), "{message}");
    }
}

#[test]
fn misspelled_title_of_an_earlier_page_gets_a_suggestion() {
    let pages = r#"pages: [(title: "L1 finishes"), (title: "Again", start: SameAs("@"))]"#;
    let error = |title| error_text(&lesson_source(&pages.replace('@', title)));
    assert!(error("L1 finished").contains("did you mean `L1 finishes`?"));
    assert!(!error("Agian").contains("did you mean"), "a page can't start from itself");
}

#[test]
fn examples_in_the_authoring_guide_are_valid() {
    let (_, summary) = parse_and_validate(FILE, &lesson_from_guide())
        .unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert!(summary.pages > 6, "{summary:?}");
}

#[test]
fn scenario_in_the_authoring_guide_is_the_tested_five_acceptor_example() {
    let tested = include_str!("../scenarios/five_acceptors.ron");
    assert_eq!(code_blocks("docs/scenarios.md")[0].text, tested);
}

#[test]
fn mistake_in_a_timed_simulation_is_reported_at_its_position() {
    for (part, expected) in [
        (r#"timetable: ["at 2s"], expect: [^"commands: 50 to 60"]"#, "but it is 2.0"),
        (r#"timetable: ["at 2s"], expect: [^"election: 2"]"#, "did you mean `elections`?"),
        (r#"timetable: ["at 2s"], expect: [^"elections: few"]"#, "such as `0` or `2.5 to 3`"),
        (r#"timetable: ["at 2s"], expect: [^"L1.active: false"]"#, "but it is true"),
        (r#"timetable: ["at 1s", ^"at 2s: crash L5"]"#, "a valid line is"),
    ] {
        let source_with_caret = lesson_source(&format!(
            r#"pages: [(title: "A", timed: (parts: [(say: "x", {part})]))]"#
        ));
        let error = assert_error_at(
            &source_with_caret.replace('^', ""),
            source_with_caret.find('^').unwrap(),
        );
        assert!(error.contains(expected), "{error}");
    }
}

/// Students pick messages with the keys 1 to 9. Four elections send twelve p1a messages, so the
/// last three get no key.
#[test]
fn task_that_needs_a_message_without_a_number_key_is_rejected() {
    let text = r#"Lesson(format: 1, id: "test", title: "Test", about: "A test.", pages: [
        Page(title: "Task", say: "Go.", setup: ["elect L0; elect L0; elect L0; elect L1"],
            kind: Task(goal: BallotNum("A2", "0.1"), allow: [deliver], hints: ["Deliver."],
                solution: ["deliver L1>A2"]))])"#;
    let error = error_text(text);
    assert!(error.contains("` has no digit, because"), "{error}");
}

/// Asserts that a page with `fields` has an error whose message contains `advice`. A `^` in
/// `fields` marks where the first error must be.
#[track_caller]
pub(super) fn assert_advice_at_caret(fields: &str, advice: &str) {
    let source = lesson_source(&format!("pages: [\nPage(title: \"T\", {fields}),\n]"));
    for source in [source.replace('\n', "\r\n"), source] {
        let message = assert_error_at(&source.replace('^', ""), source.find('^').unwrap());
        assert!(message.contains(advice), "{fields}: {message}");
    }
}

const QUOTATION_MARK_EXAMPLE: &str = r##"r#"the "chosen" command"#"##;
const BACKSLASH_EXAMPLE: &str = r##"r#"the set `A \ B`"#"##;

#[test]
fn mistake_in_a_string_is_reported_at_its_position_with_a_form_that_works() {
    for (fields, advice) in [
        (r#"say: "Is it ^"chosen" yet?""#, QUOTATION_MARK_EXAMPLE),
        ("say: \"é\n    and ^\"note: this\"\"", QUOTATION_MARK_EXAMPLE),
        (r#"say: "A 5^" disk""#, QUOTATION_MARK_EXAMPLE),
        (r#"start: SameAs("The ^"first" page")"#, QUOTATION_MARK_EXAMPLE),
        ("say: \"One.,\n notes: ^\"Two.\"", "check that the previous text ends"),
        (r##"say: "One.^"#"##, "the same number of # signs"),
        (r#"say: r#^"One.""#, "never closed"),
        (r#"say: "\"f\" is ^\lfloor n/2 \rfloor""#, BACKSLASH_EXAMPLE),
        (r#"say: "^\underline{b}""#, BACKSLASH_EXAMPLE),
        (r#"say: "$^\lfloor n/2 \rfloor$""#, "math is not typeset"),
        (r#"say: "One.\n^\nslot_in is two.""#, "leave a blank line instead of typing `\\n`"),
        (r#"say: "One." ^notes: "Two.""#, "expected a comma"),
        (r#"say: "One."^;"#, "expected a comma"),
        (r#"setup: ["elect L0"^)"#, "doesn't match"),
    ] {
        assert_advice_at_caret(fields, advice);
    }
    for example in [QUOTATION_MARK_EXAMPLE, BACKSLASH_EXAMPLE] {
        let source = lesson_source(&format!("pages: [Page(title: \"T\", say: {example})]"));
        let (lesson, _) = parse_and_validate(FILE, &source).unwrap();
        assert_eq!(format!("r#\"{}\"#", lesson.pages[0].say), example);
    }
}

#[test]
fn curly_quotation_marks_around_a_text_are_named_as_the_cause() {
    for fields in [
        "say: ^“One.”",
        "say: ^‘One.’",
        "say: r#^“One.”#",
        "setup: [^“elect L0”]",
        "kind: Task(goal: Chosen(1, ^“Y”))",
        "say: ^\"One.”",
        "say: \"One.”, notes: ^\"Two.\"",
    ] {
        assert_advice_at_caret(fields, "curly");
    }
}

#[test]
fn missing_comma_is_distinguished_from_a_quotation_mark_within_a_text() {
    for (fields, advice) in [
        (r##"say: r#"The page says ^"#1" here"#"##, "one more # at both ends"),
        (r##"say: r#"One."# ^notes: "Two.""##, "expected a comma"),
        (r#"say: "One." ^notes:"Two.""#, "expected a comma"),
        (r#"setup: ["elect L0"^"put k a"]"#, "expected a comma"),
        (r#"say: "Is it ^""chosen"" yet?""#, QUOTATION_MARK_EXAMPLE),
        (r#"say: "It is 5^"", notes: "Two.""#, QUOTATION_MARK_EXAMPLE),
    ] {
        assert_advice_at_caret(fields, advice);
    }
}

#[test]
fn value_of_the_wrong_kind_is_reported_with_an_example_that_works() {
    // Each `@` is replaced by a wrong value, and then by the example in the error.
    for fields in [
        "pages: [@]",
        r#"pages: [(title: "T", kind: Question(ask: "?", right: @, wrong: [@]))]"#,
        r#"pages: [(title: "T", kind: Task(goal: Up(_), solution: [], dead_ends: [@]))]"#,
        r#"pages: [(title: "T", kind: Demo(stages: [@]))]"#,
        r#"pages: [(title: "T", timed: @)]"#,
        r#"pages: [(title: "T", timed: (parts: [@]))]"#,
        r#"pages: [(title: "T", faq: @)]"#,
        r#"pages: [(title: "T", proof: @)]"#,
        r#"cluster: @, pages: [(title: "T")]"#,
    ] {
        for wrong_value in ["\"No\"", "No"] {
            let error = error_text(&lesson_source(&fields.replace('@', wrong_value)));
            let (_, rest) = error.split_once("such as `").unwrap_or_else(|| panic!("{error}"));
            let (example, _) = rest.split_once('`').unwrap();
            Lesson::parse(FILE, &lesson_source(&fields.replace('@', example))).unwrap();
        }
    }
    assert_advice_at_caret(r#"kind: Question(right: (text: "No"^))"#, r#"`(text: "No", why: "#);
    assert_advice_at_caret(r#"kind: Demo(actions: []), ^Page(title: "U")"#, "still open");
}

#[test]
fn string_that_ron_would_silently_misread_is_refused() {
    for (fields, advice) in [
        (r#"say: "n/2 ^\rfloor""#, BACKSLASH_EXAMPLE),
        (r#"say: "b ^\neq c""#, BACKSLASH_EXAMPLE),
        (r#"say: "\\2 ^\times f""#, BACKSLASH_EXAMPLE),
        (r#"kind: Question(right: (text: "a ^\rightarrow b"))"#, BACKSLASH_EXAMPLE),
        (r#"/* " /* */ " " */ say: "^\tau""#, BACKSLASH_EXAMPLE),
        ("say: r#^\"One.\",\n notes: r#\"Two.\"#", "never closed"),
        ("say: r#^\"One.\"),\n Page(title: \"U\", notes: r#\"Two.\"#", "never closed"),
        (r#"^sya: "b \neq c""#, "did you mean `say`?"),
    ] {
        assert_advice_at_caret(fields, advice);
    }
    for fields in [
        r#"say: "b \\neq c.\n\nNext paragraph.""#,
        r##"say: r#"b \neq c, "or" https://a.b/*"#, notes: r"\tau""##,
        "// \"\\neq\n say: \"One.\"",
    ] {
        let source = lesson_source(&format!("pages: [Page(title: \"T\", {fields})]"));
        parse_and_validate(FILE, &source).unwrap();
    }
}

#[test]
fn solution_that_breaks_the_rules_of_its_task_is_reported_with_the_field_to_change() {
    let task = |fields: &str| {
        format!(
            r#"setup: ["elect L0", "partition A0"],
            kind: Task(goal: BallotNum("A0", "0.0"), {fields} solution: [^"heal", "deliver L0>A0"])"#
        )
    };
    assert_advice_at_caret(&task(""), "`allow: [deliver, heal]`");
    assert_advice_at_caret(&task("allow: [heal], limits: {heal: 0},"), "`limits: {heal: 1}`");
    assert_advice_at_caret(&task("allow: [],"), "this task allows no actions; to allow");
    let corrected = task("allow: [deliver, heal], limits: {heal: 1},").replace('^', "");
    parse_and_validate(FILE, &lesson_source(&format!("pages: [(title: \"T\", {corrected})]")))
        .unwrap();
}

#[test]
fn solution_that_does_not_end_at_its_goal_is_reported_with_what_happens_instead() {
    let task = |command: &str, solution: &str| {
        format!(
            r#"setup: ["propose L1 1 X; propose L0 1 Y; elect L1; phase1 L1 A1 A2"],
            kind: Task(goal: ^Chosen(1, {command}), solution: [{solution}])"#
        )
    };
    for (command, solution, advice) in [
        ("X", r#""phase2 L1 A1 A2""#, "`deliver L1>A2 p2a(0.1, 1, X)` in solution step 1"),
        ("X", r#""phase2 L1 A1", "deliver L1>A2", "deliver A2>L1""#, "in solution step 2"),
        ("X", r#""phase2 L1 A1""#, "chosen in slot 1: nothing"),
        ("Y", r#""phase2 L1 A1 A2""#, "chosen in slot 1: X"),
        ("Y", r#""phase2 L1 A1 A2""#, "`Demo(actions: […])`"),
    ] {
        assert_advice_at_caret(&task(command, solution), advice);
    }
}

#[test]
fn blank_choice_is_reported_at_its_position() {
    for (right, wrong) in [(" ", "One."), ("Two.", " ")] {
        let text = lesson_source(&format!(
            r#"pages: [Page(title: "Majorities", kind: Question(ask: "How many of three?",
                right: (text: "{right}", why: "That is more than half."),
                wrong: [(text: "{wrong}", why: "That is less than half.")]))]"#
        ));
        let error = assert_error_at(&text, text.find("\" \"").unwrap());
        assert!(error.contains("this choice is blank"), "{error}");
    }
}

#[test]
fn choice_that_looks_like_an_earlier_one_is_reported_but_the_lesson_opens() {
    for (first, second) in [(r#"^"Two""#, r#""One""#), (r#""One""#, r#"^" **One**""#)] {
        let question = format!(
            r#"kind: Question(ask: "How many of three?", right: (text: "Two", why: "Yes."),
                wrong: [(text: {first}, why: "No."), (text: {second}, why: "No.")])"#
        );
        assert_advice_at_caret(&question, "another choice has the same text");
        Tui::pages(&format!(r#"Page(title: "T", {})"#, question.replace('^', ""))).shows("[3]");
    }
}
