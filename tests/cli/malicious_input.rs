//! Malicious files and arguments produce one short error, and no control sequence in them reaches
//! the terminal.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use crate::common::pty::Terminal;

const LESSON_START: &str = r#"Lesson(format: 1, id: "x", title: "X", about: "x", "#;
/// Timeout for the screen to update. Only a failing test reaches it.
const TIME_LIMIT: Duration = Duration::from_secs(60);

fn lesson(pages: &str) -> String {
    format!("{LESSON_START}pages: [{pages}])")
}

/// Returns invalid lessons as (description, file contents, part of the expected error).
#[allow(clippy::too_many_lines)]
fn malicious_lessons() -> Vec<(&'static str, String, &'static str)> {
    let page = "Page(title: \"T\", say: \"Words.\"),";
    let megabytes = "word ".repeat(1 << 20);
    let lesson_saying = |text: &str| lesson(&format!("Page(title: \"T\", say: \"{text}\")"));
    let deep =
        |open: &str, close: &str| format!("{}{}", open.repeat(100_000), close.repeat(100_000));
    let task = |goal: &str| {
        lesson(&format!(
            "Page(title: \"T\", kind: Task(goal: {goal}, allow: [elect], solution: [\"elect L0\"]))"
        ))
    };
    vec![
        (
            "deep lists",
            format!("{LESSON_START}pages: {}", deep("[", "]")),
            "expected a value such as",
        ),
        ("deep unclosed", format!("{LESSON_START}pages: {}", "[(".repeat(100_000)), ""),
        (
            "deep goal",
            task(&format!("{}Up(_){}", "Not(".repeat(50_000), ")".repeat(50_000))),
            "nested too deeply",
        ),
        (
            "huge cluster",
            format!("{LESSON_START}cluster: (acceptors: 99999999999999999999), pages: [])"),
            "out of bounds",
        ),
        (
            "huge format",
            lesson(page).replace("format: 1", "format: 4294967295"),
            "format 4294967295",
        ),
        ("huge limit", task("Up(_), limits: {deliver: 18446744073709551616}"), ""),
        ("huge slot", task("Chosen(18446744073709551615, \"A\")"), ""),
        ("megabytes of text", lesson_saying(&megabytes), "at most 4096 KiB"),
        (
            "a long title",
            lesson(&format!("Page(title: \"{}\", say: \"S.\")", "t".repeat(4_000))),
            "doesn't fit",
        ),
        (
            "an overlong title",
            lesson(&format!("Page(title: \"{}\")", "t".repeat(4_001))),
            "the limit is 4000",
        ),
        ("a long word", lesson_saying(&"w".repeat(4_000)), "doesn't fit"),
        (
            "deeply nested lists",
            lesson_saying(&("- ".repeat(20_000) + &"w".repeat(20_000))),
            "has 60000 characters, but the limit is 4000",
        ),
        ("many numbers", lesson_saying(&"1,".repeat(10_000)), "the limit is 4000"),
        (
            "a long block of code",
            lesson_saying(&format!("```\n{}```", "X\n".repeat(65_532))),
            "the limit is 4000",
        ),
        ("a thousand pages", lesson(&page.repeat(1_000)), "1000 pages: expected 1 to 200"),
        (
            "many actions",
            lesson(&format!(
                "Page(title: \"T\", say: \"S.\", kind: Walkthrough(actions: [{}]))",
                "\"crash A0; restart A0\",".repeat(450)
            )),
            "too long in total",
        ),
        (
            "many assertions",
            lesson(&format!(
                "Page(title: \"T\", say: \"S.\", expect: [{}])",
                "\"A9.up: 1\",".repeat(5_000)
            )),
            "there is no A9",
        ),
        ("an escape", lesson_saying("\u{1b}]0;evil\u{7}\u{1b}[2J"), "\\u{1b}"),
        ("an escaped escape", lesson_saying("\\u{1b}[2J\\u{7}"), "control character"),
        ("an escape in a name", lesson(page).replace("id:", "i\u{1b}[2Jd:"), "\\u{1b}"),
        ("C1 controls", lesson_saying("\u{9b}2J"), "\\u{9b}"),
        ("a bidi override", lesson_saying("\u{202e}drow\u{200b}"), "\\u{202e}"),
        ("an escaped bidi override", lesson_saying("\\u{202e}drow"), "control character"),
        ("a null", lesson_saying("\0"), "\\u{0}"),
        (
            "an id that is a path",
            lesson(page).replace("\"x\", title", "\"../../x\", title"),
            "invalid id",
        ),
        ("nothing", String::new(), ""),
        ("half", "Lesson(".to_owned(), ""),
        (
            "an action",
            lesson("Page(title: \"T\", say: \"S.\", setup: [\"deliver \\u{1b}[2J\"])"),
            "control character",
        ),
    ]
}

struct Outcome {
    code: Option<i32>,
    out: String,
    err: String,
}

fn paxoscope(data: &Path, args: &[&OsStr], input: &[u8]) -> Outcome {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxoscope"));
    command.args(args).env("XDG_DATA_HOME", data);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // The process may exit without reading its input.
    let _ = std::io::Write::write_all(&mut child.stdin.take().unwrap(), input);
    let output = child.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Outcome { code: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
}

/// Asserts that `text` has no control or invisible characters, and at most `max_bytes`.
#[track_caller]
fn assert_safe_output(name: &str, text: &str, max_bytes: usize) {
    let invisible = ['\u{200b}', '\u{202a}', '\u{202b}', '\u{202d}', '\u{202e}'];
    let is_unsafe = |char: char| (char.is_control() && char != '\n') || invisible.contains(&char);
    assert!(!text.chars().any(is_unsafe), "{name}: {text:?}");
    assert!(text.len() <= max_bytes, "{name}: {} bytes: {:.600}…", text.len(), text);
}

/// Counts the errors in `stderr`, not the lines of their source excerpts.
fn error_count(stderr: &str) -> usize {
    stderr.lines().filter(|line| line.starts_with("paxoscope: ")).count()
}

#[test]
fn malicious_lesson_produces_one_short_error() {
    let dir = tempfile::tempdir().unwrap();
    for (name, text, expected) in malicious_lessons() {
        let file = dir.path().join("hostile.ron");
        fs::write(&file, &text).unwrap();
        let path = file.as_os_str();
        let checked = paxoscope(dir.path(), &["check".as_ref(), path], b"");
        assert_eq!((checked.code, checked.out.as_str()), (Some(2), ""), "{name}: {}", checked.err);
        let first = checked.err.lines().next().unwrap();
        assert!(first.starts_with("paxoscope: ") && first.contains(expected), "{name}: {first}");
        let is_one_error = error_count(&checked.err) == 1 || name == "many assertions";
        assert!(is_one_error, "{name}: {}", checked.err);
        assert_safe_output(
            name,
            &checked.err,
            if name == "many assertions" { 16_000 } else { 1200 },
        );
        // Some of these lessons can still be opened. Their output must be safe, too.
        let opened = paxoscope(dir.path(), &["--plain".as_ref(), "lesson".as_ref(), path], b"\n\n");
        assert_safe_output(name, &opened.err, 800);
        assert_safe_output(name, &opened.out, 1 << 20);
        assert_ne!(opened.code, Some(101), "{name}: {}", opened.err);
    }
}

#[test]
fn deeply_nested_comment_is_accepted() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("deep.ron");
    let comment = format!("{}{}", "/*".repeat(100_000), "*/".repeat(100_000));
    fs::write(&file, format!("{comment}{}", include_str!("../../assets/lesson-template.ron")))
        .unwrap();
    assert_eq!(paxoscope(dir.path(), &["check".as_ref(), file.as_os_str()], b"").code, Some(0));
}

#[test]
fn malicious_user_lessons_are_reported_and_do_not_hide_the_others() {
    let dir = tempfile::tempdir().unwrap();
    let lessons = dir.path().join("paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    for (index, (_, text, _)) in malicious_lessons().into_iter().enumerate() {
        fs::write(lessons.join(format!("hostile-{index}.ron")), &text).unwrap();
    }
    let listed = paxoscope(dir.path(), &["lesson".as_ref()], b"");
    assert_eq!(listed.code, Some(0), "{}", listed.err);
    assert!(listed.out.contains("\n  slides "), "the others are there");
    assert_safe_output("the list", &listed.err, 20_000);
    assert_safe_output("the list", &listed.out, 20_000);
    assert!(
        listed.err.lines().count() > 10 && listed.err.lines().all(|line| line.len() < 800),
        "{}",
        listed.err
    );
}

#[test]
fn malicious_scenario_produces_one_short_error() {
    let dir = tempfile::tempdir().unwrap();
    let scenario =
        |action: &str| format!("Scenario(format: 1, title: \"T\", actions: [\"{action}\"])");
    for (name, text) in [
        ("an escape", scenario("\u{1b}[2J")),
        ("an escaped escape", scenario("\\u{1b}]0;evil\\u{7}")),
        ("an escape in a request", scenario("submit C0 put \\u{1b}[2J v")),
        ("deep", format!("Scenario(format: 1, actions: {}", "[".repeat(100_000))),
        (
            "huge",
            scenario("elect L0")
                .replace("format: 1", "format: 1, options: (window: 99999999999999999999)"),
        ),
        ("a megabyte of text", scenario(&"elect ".repeat(200_000))),
        ("noise", "\u{0}\u{1}\u{2}".repeat(1000)),
    ] {
        let file = dir.path().join("hostile.ron");
        fs::write(&file, &text).unwrap();
        for command in ["check", "sandbox", "export"] {
            let result = paxoscope(dir.path(), &[command.as_ref(), file.as_os_str()], b"");
            assert_eq!(result.code, Some(2), "{name}, {command}: {} {}", result.out, result.err);
            assert_safe_output(name, &result.err, 1200);
            assert_safe_output(name, &result.out, 1 << 20);
            assert_eq!(error_count(&result.err), 1, "{name}, {command}: {}", result.err);
        }
    }
}

#[test]
fn oversized_run_is_refused_in_one_line() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("large.ron");
    let actions = "\n\"resend C0\",".repeat(25_001);
    fs::write(&file, format!("(format: 1, actions: [{actions}])")).unwrap();
    let result = paxoscope(dir.path(), &["export".as_ref(), file.as_os_str()], b"");
    assert_eq!(result.code, Some(2), "{}", result.err);
    assert!(result.out.is_empty(), "a failed export writes nothing");
    assert!(result.err.contains("this run has reached its size limit"), "{}", result.err);
    assert_eq!(result.err.lines().count(), 1, "{}", result.err);
}

/// Linux only: macOS refuses to create such a file.
#[cfg(target_os = "linux")]
#[test]
fn non_utf8_file_names_are_escaped() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(OsStr::from_bytes(b"a\x1b[2J\x07\xff.ron"));
    for (args, code) in [
        (&["new-lesson".as_ref(), file.as_os_str()][..], 0),
        (&["check".as_ref(), file.as_os_str()], 0),
        (&["lesson".as_ref(), file.as_os_str()], 2),
        (&["check".as_ref(), OsStr::from_bytes(b"none\x1b[2J.ron")], 2),
        (&["lesson".as_ref(), OsStr::from_bytes(b"none\x1b[2J")], 2),
    ] {
        let result = paxoscope(dir.path(), args, b"");
        assert_eq!(result.code, Some(code), "{args:?}: {} {}", result.out, result.err);
        assert_safe_output("a file's name", &result.err, 800);
        assert_safe_output("a file's name", &result.out, 800);
    }
}

#[test]
fn non_utf8_arguments_are_rejected_and_escaped() {
    let dir = tempfile::tempdir().unwrap();
    let noise = OsStr::from_bytes(b"\xff\x1b[2J");
    for before in
        [&[][..], &["sandbox", "--seed"], &["lesson"], &["check"], &["export"], &["handout"]]
    {
        let args: Vec<&OsStr> = before.iter().map(OsStr::new).chain([noise]).collect();
        let result = paxoscope(dir.path(), &args, b"");
        assert_eq!(result.code, Some(2), "{before:?}: {}", result.err);
        assert_safe_output("an argument", &result.err, 800);
    }
}

#[test]
fn lesson_that_becomes_malicious_while_open_is_reported_safely() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("my.ron");
    let good = include_str!("../../assets/lesson-template.ron");
    fs::write(&file, good).unwrap();
    let mut terminal = Terminal::start(dir.path(), &["lesson", file.to_str().unwrap()]);
    terminal.wait_for("A leader runs");
    for (name, text, _) in malicious_lessons() {
        if !["an escape", "C1 controls", "a bidi override", "nothing"].contains(&name) {
            continue;
        }
        fs::write(&file, &text).unwrap();
        terminal.wait_for("my.ron:");
        terminal.wait_for("A leader runs");
        fs::write(&file, good).unwrap();
        let start = Instant::now();
        while terminal.contents().contains("my.ron:") {
            assert!(start.elapsed() < TIME_LIMIT, "{name}:\n{}", terminal.contents());
            std::thread::sleep(Duration::from_millis(10));
        }
    }
    terminal.type_keys("qq");
    assert_eq!(terminal.wait_for_end(), 0);
    let bytes = terminal.bytes();
    for evil in [&b"\x1b]0;evil"[..], b"\x1b[2J\x07", b"\xc2\x9b2J", b"\xe2\x80\xae"] {
        assert!(!bytes.windows(evil.len()).any(|window| window == evil), "{evil:?} was written");
    }
}
