//! The checker: whatever is wrong in a copy of a lesson is said, with its place and with advice.

use paxoscope::lesson::parse_and_validate;
use paxoscope::syntax::{FileError, Lesson, Page, Position, SourceLine};

use super::{DARE, TEMPLATE, lesson};

/// The lesson on the page about the format, with all the pages that the page shows.
fn lesson_of_the_page() -> String {
    let page = include_str!("../../lessons/README.md");
    let mut shown = page
        .split("```ron\n")
        .skip(1)
        .map(|after| after.split("```").next().unwrap());
    let whole = shown
        .next()
        .unwrap()
        .trim_end()
        .strip_suffix("],\n)")
        .unwrap();
    format!("{whole}{}],\n)", shown.collect::<String>())
}

const FILE: &str = "mine.ron";

#[track_caller]
fn errors(text: &str) -> Vec<FileError> {
    parse_and_validate(FILE, text)
        .map(|(lesson, _)| panic!("{} passed", lesson.id))
        .unwrap_err()
}

#[track_caller]
fn said(text: &str) -> String {
    errors(text)
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

/// Every claim and pointer, with the line that it stands on.
fn claims(lesson: &Lesson) -> Vec<&SourceLine> {
    let mut all: Vec<&SourceLine> = Vec::new();
    for page in &lesson.pages {
        all.extend(&page.expect);
        all.extend(page.alternatives.iter().flat_map(|one| &one.expect));
    }
    all
}

/// Every action.
fn played(lesson: &Lesson) -> Vec<&SourceLine> {
    let mut all: Vec<&SourceLine> = lesson.setup.iter().collect();
    for page in &lesson.pages {
        all.extend(&page.setup);
        all.extend(page.alternatives.iter().flat_map(|future| &future.actions));
        all.extend(&page.actions);
    }
    all
}

/// The file with one of its lines changed.
fn with(text: &str, line: &SourceLine, new: &str) -> String {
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

/// `check` says no to this copy, and names this line.
#[track_caller]
fn is_told(text: &str, line: &SourceLine) {
    let found = errors(text);
    assert!(
        found.iter().any(|error| error.position == line.position),
        "{line}: {found:#?}"
    );
    let sentence = found[0].to_string();
    assert!(
        sentence.starts_with(FILE) && sentence.len() > FILE.len() + 30,
        "{sentence}"
    );
}

#[test]
fn a_changed_claim_pointer_or_action_is_told_with_its_place() {
    for text in [TEMPLATE, &lesson_of_the_page()] {
        let lesson = Lesson::parse(FILE, text).unwrap();
        let (claims, played) = (claims(&lesson), played(&lesson));
        assert!(claims.len() > 2 && played.len() > 3);
        // Each is played through: some of them are enough.
        for line in played.into_iter().step_by(5) {
            is_told(&with(text, line, &format!("un{line}")), line);
        }
        // All at once, from the last one back: each makes those behind it on its line stand one column further.
        let mut text = text.to_owned();
        let mut places = claims;
        places.sort_by_key(|line| line.position);
        for line in places.iter().rev() {
            text = with(&text, line, &format!("{line}7"));
        }
        let found = errors(&text);
        for (index, line) in places.iter().enumerate() {
            let before = places[..index]
                .iter()
                .filter(|other| other.position.line == line.position.line)
                .count();
            let at = Position {
                column: line.position.column + before,
                ..line.position
            };
            assert!(
                found.iter().any(|error| error.position == at),
                "{line}: {found:#?}"
            );
        }
    }
}

/// The text from this place on.
fn rest(text: &str, at: Position) -> usize {
    let before: usize = text
        .split_inclusive('\n')
        .take(at.line - 1)
        .map(str::len)
        .sum();
    let line = text[before..].lines().next().unwrap();
    before
        + line
            .char_indices()
            .nth(at.column - 1)
            .map_or(line.len(), |(byte, _)| byte)
}

/// What follows the value, `Name(…)`, that this text begins with.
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

/// The text with another value in the place of one, `Name(…)` or a number.
fn with_value(text: &str, at: Position, new: &str) -> String {
    let byte = rest(text, at);
    let after = &text[byte..];
    let digits = after.find(|char: char| !char.is_ascii_digit()).unwrap_or(0);
    let after = if digits > 0 {
        &after[digits..]
    } else {
        after_value(after)
    };
    format!("{}{new}{after}", &text[..byte])
}

/// A solution that misses its last step, a goal that holds at the start or never, a limit that is one too low, and a
/// right choice that is none.
#[test]
fn a_changed_solution_goal_limit_or_key_is_told_with_its_place() {
    let mut limits = 0;
    for text in [TEMPLATE, &lesson_of_the_page()] {
        let lesson = Lesson::parse(FILE, text).unwrap();
        for page in &lesson.pages {
            if let Some(right) = page.choices.iter().find(|choice| choice.right) {
                let flag = rest(text, right.text.position);
                let wrong = format!(
                    "{}{}",
                    &text[..flag],
                    text[flag..].replacen("right: true", "right: false", 1)
                );
                is_told(&wrong, &page.ask);
                let other = &page
                    .choices
                    .iter()
                    .rfind(|choice| !choice.right)
                    .unwrap()
                    .text;
                let at = rest(text, other.position);
                let both = format!(
                    "{}{}",
                    &text[..at],
                    text[at..].replacen("why:", "right: true, why:", 1)
                );
                assert!(said(&both).contains("2 of "));
            }
            if page.goal.is_some() {
                limits += usize::from(a_changed_task_is_told(text, page));
            }
        }
    }
    assert!(limits > 0, "no lesson has a limit");
}

/// Whether the task has a limit.
fn a_changed_task_is_told(text: &str, task: &Page) -> bool {
    let goal = &task.ends.as_ref().or(task.goal.as_ref()).unwrap().line;
    let last = task.actions.last().unwrap();
    let at = rest(text, last.position);
    let after = text[at..].strip_prefix(&format!("\"{last}\"")).unwrap();
    is_told(
        &format!(
            "{}{}",
            &text[..at],
            after.strip_prefix(',').unwrap_or(after)
        ),
        goal,
    );
    for new in ["All([])", "Any([])"] {
        is_told(&with_value(text, goal.position, new), goal);
    }
    let Some(limit) = task.max_deliveries else {
        return false;
    };
    let deliveries = task
        .actions
        .iter()
        .filter(|line| line.text.starts_with("deliver"))
        .count();
    let too_many = task
        .actions
        .iter()
        .rfind(|line| line.text.starts_with("deliver"))
        .unwrap();
    is_told(
        &with_value(text, limit.position, &(deliveries - 1).to_string()),
        too_many,
    );
    true
}

/// A dare that can be won, and one with elections, whose end can't be proved.
#[test]
fn a_dare_must_be_impossible() {
    parse_and_validate(FILE, &lesson(DARE)).unwrap();
    for (old, new, says) in [
        (
            "goal: Active(\"L1\")",
            "goal: BallotNum(\"A2\", \"0.0\")",
            "it can be reached, in 1 steps",
        ),
        (
            "\"deliver\", \"drop\"]",
            "\"deliver\", \"elect\"]",
            "a Dare allows `deliver` and `drop` only",
        ),
        (
            "ends: Not(InFlightTo(\"L1\"))",
            "ends: Active(\"L1\")",
            "is not met when the solution ends",
        ),
    ] {
        let found = said(&lesson(DARE).replacen(old, new, 1));
        assert!(found.contains(says), "{new}: {found}");
    }
}

/// What is said of the template after this change.
#[track_caller]
fn said_after(old: &str, new: &str) -> String {
    assert!(TEMPLATE.contains(old), "{old}");
    said(&TEMPLATE.replacen(old, new, 1))
}

#[test]
fn what_is_wrong_is_said_with_advice() {
    const SLIDE: &str = "notes: \"For the lecturer only: what to tell or to ask the class.\",";
    for (old, new, says) in [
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
            SLIDE,
            "shows: [\"acceptor.accepted\"],",
            "did you mean `acceptors.accepted`?",
        ),
        (SLIDE, "hides: [\"p3\"],", "`hides` has no entry \"p3\""),
        (SLIDE, "opens: votes,", "unknown name `votes`"),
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
            "\"A leader runs\"",
            "\"A \\u{1b}[2Jleader\"",
            "control character",
        ),
    ] {
        let found = said_after(old, new);
        assert!(found.contains(says), "{new}: {found}");
        assert!(!found.contains('\u{1b}'));
    }
}

/// A page can begin where an earlier one began.
#[test]
fn a_page_that_begins_at_no_earlier_one_is_told() {
    let pages = r#"pages: [
        Do(title: "Down", say: "It fails.", actions: ["crash L0"]),
        Say(title: "Up", from: "Down", say: "It runs.", expect: ["L0.up: true"]),
    ]"#;
    parse_and_validate(FILE, &lesson(pages)).unwrap();
    for name in ["Dawn", "Up"] {
        let wrong = pages.replacen("from: \"Down\"", &format!("from: \"{name}\""), 1);
        let found = said(&lesson(&wrong));
        assert!(
            found.contains("`from` names no page before this one"),
            "{found}"
        );
    }
}

#[test]
fn the_page_about_the_format_is_right() {
    let (_, summary) = parse_and_validate("README.md", &lesson_of_the_page())
        .unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert!(summary.pages > 6, "{summary:?}");
}
