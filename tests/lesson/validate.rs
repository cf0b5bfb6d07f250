//! Lesson validation: every error in a lesson is reported with its position and with advice.

use paxoscope::lesson::parse_and_validate;
use paxoscope::syntax::{FileError, Lesson, Page, Position, SourceLine};

use super::{IMPOSSIBLE_TASK, TEMPLATE, lesson};

/// Returns the RON examples in the authoring guide: a scenario, a lesson, and then single pages.
fn examples_in_guide() -> impl Iterator<Item = &'static str> {
    include_str!("../../docs/writing-lessons.md")
        .split("```ron\n")
        .skip(1)
        .map(|after| after.split("```").next().unwrap())
}

/// Returns the guide's lesson with all of its single pages appended.
fn lesson_from_guide() -> String {
    let mut examples = examples_in_guide().skip(1);
    let whole = examples
        .next()
        .unwrap()
        .trim_end()
        .strip_suffix("],\n)")
        .unwrap();
    format!("{whole}{}],\n)", examples.collect::<String>())
}

const FILE: &str = "mine.ron";

#[track_caller]
fn errors(text: &str) -> Vec<FileError> {
    parse_and_validate(FILE, text)
        .map(|(lesson, _)| panic!("{} passed", lesson.id))
        .unwrap_err()
}

#[track_caller]
fn error_text(text: &str) -> String {
    errors(text)
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

fn assertion_lines(lesson: &Lesson) -> Vec<&SourceLine> {
    let mut lines: Vec<&SourceLine> = Vec::new();
    for page in &lesson.pages {
        lines.extend(&page.expect);
        lines.extend(
            page.alternatives
                .iter()
                .flat_map(|alternative| &alternative.expect),
        );
    }
    lines
}

fn action_lines(lesson: &Lesson) -> Vec<&SourceLine> {
    let mut lines: Vec<&SourceLine> = lesson.setup.iter().collect();
    for page in &lesson.pages {
        lines.extend(&page.setup);
        lines.extend(
            page.alternatives
                .iter()
                .flat_map(|alternative| &alternative.actions),
        );
        lines.extend(&page.actions);
    }
    lines
}

/// Returns `text` with the string at `line` replaced by `new`.
fn with_line(text: &str, line: &SourceLine, new: &str) -> String {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let changed = &mut lines[line.position.line - 1];
    let column = changed
        .char_indices()
        .nth(line.position.column - 1)
        .unwrap()
        .0;
    let (before, after) = changed.split_at(column);
    let old = format!("\"{}\"", line.text);
    assert!(after.starts_with(&old), "{after}");
    *changed = format!("{before}\"{new}\"{}", &after[old.len()..]);
    lines.join("\n")
}

/// Asserts that `text` is invalid, with an error that points at `line`.
#[track_caller]
fn assert_error_at(text: &str, line: &SourceLine) {
    let found = errors(text);
    assert!(
        found.iter().any(|error| error.position == line.position),
        "{line}: {found:#?}"
    );
    let message = found[0].to_string();
    assert!(
        message.starts_with(FILE) && message.len() > FILE.len() + 30,
        "{message}"
    );
}

#[test]
fn corrupted_assertion_or_action_is_reported_at_its_position() {
    for text in [TEMPLATE, &lesson_from_guide()] {
        let lesson = Lesson::parse(FILE, text).unwrap();
        let (assertions, actions) = (assertion_lines(&lesson), action_lines(&lesson));
        assert!(assertions.len() > 2 && actions.len() > 3);
        // Each case runs the whole lesson, so check only a sample.
        for line in actions.into_iter().step_by(5) {
            assert_error_at(&with_line(text, line, &format!("un{line}")), line);
        }
        // Corrupt all assertions at once, last first. Each shifts later ones on its line by a
        // column.
        let mut text = text.to_owned();
        let mut sorted = assertions;
        sorted.sort_by_key(|line| line.position);
        for line in sorted.iter().rev() {
            text = with_line(&text, line, &format!("{line}7"));
        }
        let found = errors(&text);
        for (index, line) in sorted.iter().enumerate() {
            let shift = sorted[..index]
                .iter()
                .filter(|other| other.position.line == line.position.line)
                .count();
            let position = Position {
                column: line.position.column + shift,
                ..line.position
            };
            assert!(
                found.iter().any(|error| error.position == position),
                "{line}: {found:#?}"
            );
        }
    }
}

fn byte_offset(text: &str, position: Position) -> usize {
    let before: usize = text
        .split_inclusive('\n')
        .take(position.line - 1)
        .map(str::len)
        .sum();
    let line = text[before..].lines().next().unwrap();
    before
        + line
            .char_indices()
            .nth(position.column - 1)
            .map_or(line.len(), |(byte, _)| byte)
}

/// Returns what follows the value `Name(…)` at the start of `text`.
fn after_value(text: &str) -> &str {
    let mut depth = 0_i32;
    for (byte, char) in text.char_indices() {
        depth += i32::from(char == '(') - i32::from(char == ')');
        if depth == 0 && char == ')' {
            return &text[byte + 1..];
        }
    }
    ""
}

/// Returns `text` with the number or `Name(…)` value at `position` replaced by `new`.
fn with_value(text: &str, position: Position, new: &str) -> String {
    let byte = byte_offset(text, position);
    let after = &text[byte..];
    let digits = after.find(|char: char| !char.is_ascii_digit()).unwrap_or(0);
    let after = if digits > 0 {
        &after[digits..]
    } else {
        after_value(after)
    };
    format!("{}{new}{after}", &text[..byte])
}

#[test]
fn corrupted_task_or_question_is_reported_at_its_position() {
    let mut limits = 0;
    for text in [TEMPLATE, &lesson_from_guide()] {
        let lesson = Lesson::parse(FILE, text).unwrap();
        for page in &lesson.pages {
            if let Some(right) = page.choices.iter().find(|choice| choice.right) {
                let flag = byte_offset(text, right.text.position);
                let wrong = format!(
                    "{}{}",
                    &text[..flag],
                    text[flag..].replacen("right: true", "right: false", 1)
                );
                assert_error_at(&wrong, &page.ask);
                let other = &page
                    .choices
                    .iter()
                    .rfind(|choice| !choice.right)
                    .unwrap()
                    .text;
                let offset = byte_offset(text, other.position);
                let both = format!(
                    "{}{}",
                    &text[..offset],
                    text[offset..].replacen("why:", "right: true, why:", 1)
                );
                assert!(error_text(&both).contains("2 of "));
            }
            if page.goal.is_some() {
                limits += usize::from(check_corrupted_task(text, page));
            }
        }
    }
    assert!(limits > 0, "no lesson has a limit");
}

/// Checks the errors for a truncated solution, a trivial or impossible goal, and a limit that is
/// too low. Returns `true` if `task` has a limit.
fn check_corrupted_task(text: &str, task: &Page) -> bool {
    let goal = &task.ends.as_ref().or(task.goal.as_ref()).unwrap().line;
    let last = task.actions.last().unwrap();
    let offset = byte_offset(text, last.position);
    let after = text[offset..].strip_prefix(&format!("\"{last}\"")).unwrap();
    assert_error_at(
        &format!(
            "{}{}",
            &text[..offset],
            after.strip_prefix(',').unwrap_or(after)
        ),
        goal,
    );
    for new in ["All([])", "Any([])"] {
        assert_error_at(&with_value(text, goal.position, new), goal);
    }
    let Some(limit) = task.max_deliveries else {
        return false;
    };
    let deliveries = task
        .actions
        .iter()
        .filter(|line| line.text.starts_with("deliver"))
        .count();
    let last_delivery = task
        .actions
        .iter()
        .rfind(|line| line.text.starts_with("deliver"))
        .unwrap();
    assert_error_at(
        &with_value(text, limit.position, &(deliveries - 1).to_string()),
        last_delivery,
    );
    true
}

#[test]
fn impossible_task_must_be_provably_unreachable() {
    parse_and_validate(FILE, &lesson(IMPOSSIBLE_TASK)).unwrap();
    for (old, new, expected) in [
        (
            "goal: Active(\"L1\")",
            "goal: BallotNum(\"A2\", \"0.0\")",
            "a run of length 1 reaches it",
        ),
        (
            "\"deliver\", \"drop\"]",
            "\"deliver\", \"elect\"]",
            "may allow only `deliver` and `drop`",
        ),
        (
            "ends: Not(InFlightTo(\"L1\"))",
            "ends: Active(\"L1\")",
            "is not met when the solution ends",
        ),
    ] {
        let found = error_text(&lesson(IMPOSSIBLE_TASK).replacen(old, new, 1));
        assert!(found.contains(expected), "{new}: {found}");
    }
}

#[track_caller]
fn error_text_after_edit(old: &str, new: &str) -> String {
    assert!(TEMPLATE.contains(old), "{old}");
    error_text(&TEMPLATE.replacen(old, new, 1))
}

#[test]
fn errors_state_the_expected_input() {
    const NOTES: &str = "notes: \"For the lecturer only: what to tell or ask the class.\",";
    for (old, new, expected) in [
        (
            "A0.ballot_num: 0\"",
            "A0.ballot_num: 3.1\"",
            "expected A0.ballot_num to be 3.1, but it is 0",
        ),
        (
            "\"L0.active: true\"",
            "\"A0.log: []\"",
            "A0 has no field `log`: expected `up`",
        ),
        (
            "\"L0.active: true\"",
            "\"L0.actve: true\"",
            "L0 has no field `actve`; did you mean `active`?",
        ),
        (
            "\"L0.active: true\"",
            "\"A3.up: true\"",
            "there is no A3: this cluster has A0 to A2",
        ),
        ("A0>L0 p1b(0.0, [])", "A0>L0 p1b(0.2, [])", "in flight"),
        ("\"deliver L0>A0 p1a(0.0)\"", "\"heal\"", "not partitioned"),
        ("Say(", "Sya(", "did you mean `Say`?"),
        ("goal: Chosen(1, \"A\"),", "", "a task needs a `goal`"),
        (
            "then: \"it is lost\"",
            "then: \"nowhere\"",
            "expected `it arrives` or `it is lost`",
        ),
        (
            NOTES,
            "shows: [\"acceptor.accepted\"],",
            "did you mean `acceptors.accepted`?",
        ),
        (NOTES, "hides: [\"p3\"],", "`hides` has no entry \"p3\""),
        (NOTES, "opens: votes,", "unknown name `votes`"),
        ("id: \"my-lesson\"", "id: \"My lesson\"", "invalid id"),
        ("expect:", "expct:", "did you mean `expect`?"),
        ("format: 1", "format: 2", "expected format 1"),
        (
            "acceptors: 3",
            "acceptors: 0",
            "a cluster needs at least one acceptor",
        ),
        (
            "first_slot: 1",
            "first_slot: 4000000000",
            "first_slot must be 1000000000 at most",
        ),
        (
            "\"A leader runs for office\"",
            "\"A \\u{1b}[2Jleader\"",
            "control character",
        ),
    ] {
        let found = error_text_after_edit(old, new);
        assert!(found.contains(expected), "{new}: {found}");
        assert!(!found.contains('\u{1b}'));
    }
}

#[test]
fn from_must_name_an_earlier_page() {
    let pages = r#"pages: [
        Do(title: "Down", say: "It fails.", actions: ["crash L0"]),
        Say(title: "Up", from: "Down", say: "It runs.", expect: ["L0.up: true"]),
    ]"#;
    parse_and_validate(FILE, &lesson(pages)).unwrap();
    for name in ["Dawn", "Up"] {
        let wrong = pages.replacen("from: \"Down\"", &format!("from: \"{name}\""), 1);
        let found = error_text(&lesson(&wrong));
        assert!(
            found.contains("`from` must be the title of an earlier page"),
            "{found}"
        );
    }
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
    assert_eq!(examples_in_guide().next(), Some(tested));
}
