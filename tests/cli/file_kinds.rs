//! Runs, lessons and logs are different kinds of file. A subcommand that gets the wrong kind must
//! name the subcommand to use instead.

use std::fs;

use tempfile::{TempDir, tempdir};

use crate::common::binary::{ProcessOutput, paxoscope};

const LESSON: &str = r#"Lesson(format: 1, id: "x", title: "X", pages: [
    Page(title: "First", say: "One."), Page(title: "Second", say: "Two.")])"#;

fn run(dir: &TempDir, line: &str) -> ProcessOutput {
    paxoscope(dir.path(), &line.split(' ').collect::<Vec<_>>())
}

fn file_of_each_kind() -> TempDir {
    let dir = tempdir().unwrap();
    let scenario = r#"(format: 1, title: "My run", actions: ["elect L0; deliver all"])"#;
    fs::write(dir.path().join("run.ron"), scenario).unwrap();
    fs::write(dir.path().join("deck.ron"), LESSON).unwrap();
    assert_eq!(run(&dir, "export run.ron --format log -o run.log").out, "");
    dir
}

#[track_caller]
fn assert_refused(dir: &TempDir, line: &str, reason: &str) {
    let output = run(dir, line);
    assert!(output.err.contains(reason), "{line}: {output:?}");
    assert_eq!(output.code, Some(2), "{line}");
}

#[test]
fn file_opens_without_a_subcommand() {
    let dir = file_of_each_kind();
    for (line, title) in [
        ("run.ron --plain", "My run"),
        ("--plain deck.ron", "First"),
        ("deck.ron/2 --plain", "Second"),
    ] {
        // The first line says how to use line mode, so the title is on the second.
        assert!(run(&dir, line).out.lines().nth(1).unwrap().starts_with(title), "{line}");
    }
    assert_refused(&dir, "missing.ron", "missing.ron: no such file");
    assert_refused(&dir, "sandbx", "'sandbox'");
}

#[test]
fn error_for_the_wrong_kind_of_file_names_the_right_subcommand() {
    let dir = file_of_each_kind();
    for (file, right, wrong) in [
        ("deck.ron", "lesson", "sandbox simulate check-log"),
        ("run.ron", "sandbox", "lesson slides handout check-log"),
        ("run.log", "check-log", "--plain check sandbox lesson export"),
    ] {
        let advice = format!("`paxoscope {right} {file}`");
        for subcommand in wrong.split(' ') {
            assert_refused(&dir, &format!("{subcommand} {file}"), &advice);
        }
    }
}

#[test]
fn lessons_and_runs_have_the_same_format_number() {
    let dir = tempdir().unwrap();
    for (text, reason) in [
        (LESSON.replace('1', "9"), "reads only `format: 1`"),
        ("Scenario(format: 9)".to_owned(), "reads only `format: 1`"),
        (LESSON.replace("Lesson(", "("), "unknown field `id`"),
    ] {
        fs::write(dir.path().join("x.ron"), text).unwrap();
        assert_refused(&dir, "check x.ron", reason);
    }
}

#[test]
fn export_neither_overwrites_a_file_nor_prints_an_empty_figure() {
    let dir = file_of_each_kind();
    assert_refused(&dir, "export run.ron --format text -o run.ron", "already exists");
    assert_refused(&dir, "export slides/1 --format text", "--view screen");
    assert_refused(&dir, "export slides/1", "--view screen");
}

#[test]
fn reference_sheet_can_be_named_before_or_after_the_options() {
    let dir = tempdir().unwrap();
    for sheet in ["pseudocode", "log-format"] {
        let printed = run(&dir, &format!("handout {sheet}")).out;
        assert!(printed.starts_with("# "), "{printed}");
        for arguments in [format!("-o out.md {sheet}"), format!("{sheet} -o out.md")] {
            assert_eq!(run(&dir, &format!("handout {arguments}")).err, "");
            assert_eq!(fs::read_to_string(dir.path().join("out.md")).unwrap(), printed);
            fs::remove_file(dir.path().join("out.md")).unwrap();
        }
    }
}

#[test]
fn misspelled_name_of_a_handout_gets_the_closest_sheet_or_lesson_as_a_suggestion() {
    let dir = tempdir().unwrap();
    for (line, suggestion) in [
        ("handout pseudocod", "pseudocode"),
        ("handout log-formt", "log-format"),
        ("handout pseudocode-tou", "pseudocode-tour"),
        ("handout pseudocode/3", "pseudocode-tour"),
        ("export pseudocod", "pseudocode-tour"),
    ] {
        assert_refused(&dir, line, &format!("did you mean `{suggestion}`?"));
    }
}

#[test]
fn error_for_a_png_suggests_the_same_conversion_as_the_guide() {
    let conversion = "rsvg-convert --format png --zoom 3 --output";
    assert!(include_str!("../../docs/figures.md").contains(conversion));
    assert_refused(&tempdir().unwrap(), "export slides/32 -o a.png", conversion);
}

#[test]
fn handout_is_not_written_under_the_name_of_another_format() {
    let dir = file_of_each_kind();
    for (name, file, advice) in [
        ("deck.ron", "lab.pdf", "in a browser and print it"),
        ("deck.ron", "lab.md", "must end in .html"),
        ("pseudocode", "code.pdf", "must end in .md"),
        ("log-format", "format.html", "must end in .md"),
    ] {
        assert_refused(&dir, &format!("handout {name} -o {file}"), advice);
        assert!(!dir.path().join(file).exists(), "{file}");
    }
}

/// The commands that may overwrite their output file, each with a name for that file.
const REGENERATING_COMMANDS: [(&str, &str); 2] =
    [("handout deck.ron", "plan.html"), ("export deck.ron --view screen", "figure.svg")];

#[test]
fn regenerated_handout_or_figure_replaces_the_old_one() {
    let dir = tempdir().unwrap();
    for (command, file) in REGENERATING_COMMANDS {
        for title in ["Frist", "Corrected"] {
            fs::write(dir.path().join("deck.ron"), LESSON.replace("First", title)).unwrap();
            assert_eq!(run(&dir, &format!("{command} -o {file}")).err, "");
            assert!(fs::read_to_string(dir.path().join(file)).unwrap().contains(title), "{file}");
        }
    }
}

#[test]
fn edit_to_any_line_of_a_handout_or_figure_is_kept() {
    let dir = file_of_each_kind();
    for (command, file) in REGENERATING_COMMANDS {
        let output = run(&dir, command).out;
        for (offset, _) in output.match_indices('\n') {
            let edited = [&output[..offset], "edit", &output[offset..]].concat();
            fs::write(dir.path().join(file), &edited).unwrap();
            assert_refused(&dir, &format!("{command} -o {file}"), "may hold your own work");
            assert_eq!(fs::read_to_string(dir.path().join(file)).unwrap(), edited);
        }
    }
}

/// An unedited output of some other release. Every later release must recognize it, so never change
/// this text. Its checksum comes from zlib.
const OUTPUT_OF_ANOTHER_RELEASE: &str = r#"<svg xmlns="http://www.w3.org/2000/svg">
<title>Café</title>
</svg>
<!-- Written by Paxoscope. CRC-32 of the lines above: 9aca385e -->
"#;

#[test]
fn empty_file_or_unedited_output_of_another_release_is_replaced_whatever_its_line_endings() {
    let dir = file_of_each_kind();
    let with_crlf = OUTPUT_OF_ANOTHER_RELEASE.replace('\n', "\r\n");
    for (command, file) in REGENERATING_COMMANDS {
        for old in ["", OUTPUT_OF_ANOTHER_RELEASE, OUTPUT_OF_ANOTHER_RELEASE.trim(), &with_crlf] {
            fs::write(dir.path().join(file), old).unwrap();
            assert_eq!(run(&dir, &format!("{command} -o {file}")).err, "");
            assert_eq!(fs::read_to_string(dir.path().join(file)).unwrap(), run(&dir, command).out);
        }
    }
}

#[test]
fn text_output_can_be_written_again_only_if_nothing_would_change() {
    let dir = file_of_each_kind();
    let path = dir.path().join("out.txt");
    for command in
        ["export run.ron --format text", "export run.ron --format log", "handout pseudocode"]
    {
        let line = format!("{command} -o out.txt");
        let output = run(&dir, command).out;
        for old in [output.replace('\n', "\r\n"), output.clone()] {
            fs::write(&path, &old).unwrap();
            assert_eq!(run(&dir, &line).code, Some(0), "{line}");
            assert_eq!(fs::read_to_string(&path).unwrap(), old);
        }
        fs::write(&path, output + "My note").unwrap();
        assert_refused(&dir, &line, "may hold your own work");
    }
}

#[test]
fn handout_or_figure_never_replaces_a_lesson_a_run_or_a_log_whatever_its_name() {
    let dir = file_of_each_kind();
    for (command, file) in REGENERATING_COMMANDS {
        for work in ["deck.ron", "run.ron", "run.log"] {
            let contents = fs::read(dir.path().join(work)).unwrap();
            fs::write(dir.path().join(file), &contents).unwrap();
            assert_refused(&dir, &format!("{command} -o {file}"), "already exists");
            assert_eq!(fs::read(dir.path().join(file)).unwrap(), contents);
        }
        fs::write(dir.path().join("notes"), "<p>My notes</p>").unwrap();
        assert_refused(&dir, &format!("{command} -o notes"), "already exists");
    }
}

#[test]
fn handout_or_figure_never_replaces_markup_from_another_source() {
    let dir = file_of_each_kind();
    for (command, file) in REGENERATING_COMMANDS {
        for contents in [
            "<starting>\n{\"event\": \"send\"}",
            "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n<title>Mine</title>",
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 9 9\"/>",
        ] {
            fs::write(dir.path().join(file), contents).unwrap();
            assert_refused(&dir, &format!("{command} -o {file}"), "already exists");
        }
    }
}

#[cfg(unix)]
#[test]
fn handout_or_figure_never_replaces_another_type_of_file_through_a_link() {
    let dir = file_of_each_kind();
    fs::write(dir.path().join("grades.xml"), "").unwrap();
    for (command, file) in REGENERATING_COMMANDS {
        std::os::unix::fs::symlink("grades.xml", dir.path().join(file)).unwrap();
        assert_refused(&dir, &format!("{command} -o {file}"), "already exists");
    }
}

#[test]
fn small_file_that_would_take_very_long_is_refused_with_its_limit() {
    let dir = tempdir().unwrap();
    let choice = r#"(text: "t", why: "w"),"#;
    let wrong = choice.repeat(9);
    let question = format!(r#"kind: Question(ask: "a", right: {choice} wrong: [{wrong}])"#);
    let with_page = |fields| LESSON.replace(r#"say: "One.""#, fields);
    for (text, limit) in [
        (with_page(&question), "at most 8 wrong answers"),
        (with_page("panels: [costs, costs, costs]"), "at most 2 panels"),
    ] {
        fs::write(dir.path().join("x.ron"), text).unwrap();
        assert_refused(&dir, "check x.ron", limit);
    }
}

#[test]
#[ignore = "takes ten seconds without --release"]
fn timetable_for_a_huge_cluster_is_refused_once_its_run_is_full() {
    let dir = tempdir().unwrap();
    let huge = r#"(format: 1, timetable: ["at 0s with delay=1 service=0 disk=0", "at 3600s"],
        cluster: (acceptors: 99, leaders: 99, replicas: 99, clients: 99))"#;
    fs::write(dir.path().join("x.ron"), huge).unwrap();
    assert_refused(&dir, "check x.ron", "at 0.0 s: this run has reached its size limit");
}
