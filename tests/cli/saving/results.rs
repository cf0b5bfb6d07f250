//! The result that is printed on quitting.

use std::fs;
use std::io::Write;

use paxoscope::lesson::LessonProgress;
use tempfile::tempdir;

use super::window::{LESSON, PROGRESS_FILE, Window};
use crate::common::binary::with_stdin;

#[test]
fn two_windows_print_the_code_that_is_stored() {
    let dir = tempdir().unwrap();
    let [mut first, mut second] =
        ["own.ron/1", "own.ron/2"].map(|page| Window::open(dir.path(), &["lesson", page]));
    first.send(&["deliver L0>A0"]);
    let stored =
        || LessonProgress::parse("", &fs::read_to_string(dir.path().join(PROGRESS_FILE)).unwrap());
    let code = stored().unwrap().code.unwrap();
    second.send(&["deliver L0>A1", "end"]);
    for window in [&mut first, &mut second] {
        writeln!(window.process.stdin.as_ref().unwrap(), "quit").unwrap();
        let printed = std::io::read_to_string(&mut window.output).unwrap();
        assert!(printed.contains(&format!("]\nResult {code}, made 20")), "{printed}");
    }
    assert_eq!(stored().unwrap().code, Some(code));
}

#[test]
fn result_of_a_lesson_in_a_file_is_printed_on_quitting() {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("own.ron"), LESSON).unwrap();
    let output =
        |keys: &str| with_stdin(dir.path(), &["--plain", "lesson", "own.ron"], keys.as_bytes()).out;
    assert!(!output("deliver L0>A0\nquit\n").contains("own/1"));
    for keys in ["end\nq\nq\n", "quit\n"] {
        let text = output(keys);
        assert!(text.contains("\nown/1, solved without help: First [v"), "{text}");
        assert!(text.lines().last().unwrap().starts_with("Result "), "{text}");
    }
}

#[test]
fn result_screen_says_where_its_result_is_printed() {
    let dir = tempdir().unwrap();
    let run = |arguments: &[&str]| with_stdin(dir.path(), arguments, b"end\nquit\n").out;
    let own_file = dir.path().join("own.ron");
    fs::write(&own_file, LESSON).unwrap();
    let output = run(&["--plain", "lesson", "own.ron"]);
    assert!(output.contains("type `quit` and copy what it prints"), "{output}");
    assert!(output.contains("own/1, skipped"), "{output}");

    // A lesson file in the data directory is listed, just like a built-in lesson.
    let lessons = dir.path().join(".data/paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    fs::rename(own_file, lessons.join("own.ron")).unwrap();
    for page in ["own/1", "roles/4"] {
        let output = run(&["--plain", "lesson", page]);
        assert!(output.contains("type `quit`, run `paxoscope lesson`"), "{output}");
        assert!(!output.contains(&format!("{page}, skipped")), "{output}");
        let list = run(&["lesson"]);
        assert!(list.contains(&format!("{page}, skipped")), "{list}");
        assert!(!list.contains("To hand in"), "{list}");
    }
}

#[test]
fn result_that_cannot_be_saved_is_printed_on_quitting() {
    for (page, line) in
        [("roles/6", "\nroles/6, right on the first try"), ("own.ron", "\nown/2, skipped")]
    {
        let dir = tempdir().unwrap();
        fs::write(dir.path().join("own.ron"), LESSON).unwrap();
        fs::write(dir.path().join(".data"), "not a directory").unwrap();
        let input = b"3\nend\nquit\nquit\n";
        let output = with_stdin(dir.path(), &["--plain", "lesson", page], input).out;
        let advice = "isn't saved. To hand it in, type `quit` and copy what Paxoscope prints.";
        assert!(output.contains(advice), "{output}");
        assert_eq!(output.matches(line).count(), 1, "{output}");
    }
}

#[test]
fn lessons_with_the_same_id_have_one_result() {
    for can_save in [false, true] {
        let dir = tempdir().unwrap();
        let data = dir.path().join(".data/paxoscope");
        fs::create_dir_all(data.join("lessons")).unwrap();
        for name in ["lessons/a.ron", "lessons/b.ron"] {
            fs::write(data.join(name), LESSON).unwrap();
        }
        if !can_save {
            fs::write(data.join("progress"), "not a directory").unwrap();
        }
        let file = data.join("lessons/b.ron");
        let arguments = ["--plain", "lesson", file.to_str().unwrap()];
        let on_exit = with_stdin(dir.path(), &arguments, b"end\nquit\nquit\n").out;
        let output = if can_save { with_stdin(dir.path(), &["lesson"], b"").out } else { on_exit };
        assert_eq!(output.matches("\nown/2, skipped").count(), 1, "{output}");
    }
}
