//! A file gives the same result however an editor or a shell has saved it, or else the error names
//! the cause.

use std::fs;

use tempfile::tempdir;

use crate::common::binary::{ProcessOutput, paxoscope, with_stdin};

const LESSON: &str = r#"Lesson(format: 1, id: "x", title: "Café", pages: [
    Page(title: "First", say: "One.")])"#;
const RUN: &str = "(format: 1, title: \"Café\",\n    actions: [\"elect L0; deliver all\"])";

/// Returns `text` in UTF-8 and in both byte orders of UTF-16, each with its byte order mark.
fn with_byte_order_marks(text: &str) -> [Vec<u8>; 3] {
    let marked = format!("\u{feff}{text}");
    let utf16 = |to_bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(to_bytes).collect();
    [marked.clone().into_bytes(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)]
}

/// Encodes `text` as Windows-1252, which agrees with Unicode on the accented letters used here.
fn windows_1252(text: &str) -> Vec<u8> {
    text.chars().map(|char| u8::try_from(char).unwrap()).collect()
}

/// Runs `command` on a file named `file` that holds `contents`.
fn run_on_file(command: &str, contents: impl AsRef<[u8]>) -> ProcessOutput {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("file"), contents).unwrap();
    paxoscope(dir.path(), &command.split(' ').collect::<Vec<_>>())
}

#[test]
fn file_with_a_byte_order_mark_gives_the_same_result_as_plain_utf8() {
    let log = run_on_file("export file --format log", RUN).out;
    for (command, text, code) in [
        ("handout file", LESSON, 0),
        ("export file", RUN, 0),
        ("check-log file", &log, 0),
        ("check file", &LESSON.replace("Café", r"\neq"), 2),
        ("check file", r#"(format: 1, actions: ["elect L9"])"#, 2),
    ] {
        let expected = run_on_file(command, text);
        assert_eq!(expected.code, Some(code), "{command}: {expected:?}");
        for bytes in with_byte_order_marks(text) {
            assert_eq!(run_on_file(command, bytes), expected, "{command}");
        }
    }
}

#[test]
fn standard_input_is_decoded_like_a_file() {
    let dir = tempdir().unwrap();
    for bytes in with_byte_order_marks(RUN) {
        let output = with_stdin(dir.path(), &["export", "-"], &bytes);
        assert!(output.out.contains("<title>Café</title>"), "{output:?}");
    }
}

#[test]
fn file_in_windows_1252_is_refused_at_its_first_accent() {
    let output = run_on_file("check file", windows_1252(LESSON));
    assert!(output.err.contains("file:1:39: this is not UTF-8 text; save the file as UTF-8"));
    assert_eq!(output.code, Some(2));
}

fn line_mode_output(lines: &[u8]) -> String {
    with_stdin(tempdir().unwrap().path(), &["--plain", "sandbox"], lines).out
}

#[test]
fn line_mode_ignores_a_byte_order_mark() {
    let marked = line_mode_output("\u{feff}space\r\ncrash A1\r\n".as_bytes());
    assert_eq!(marked, line_mode_output(b"space\ncrash A1\n"));
}

#[test]
fn line_mode_refuses_a_line_in_windows_1252_and_goes_on() {
    // The line is typed on the main screen, in the command line, in the FAQ's search and in a menu.
    for opener in ["", ":\n", "/\n", "!\n"] {
        let lines = format!("{opener}put k café\nput k café\nesc\nelect L0\n");
        let output = line_mode_output(&windows_1252(&lines));
        assert_eq!(output.matches("it is not UTF-8 text").count(), 2, "{output}");
        assert!(!output.contains("caf") && output.contains("L0 starts an election"), "{output}");
    }
}
