//! `paxoscope tally` counts students' results, however they were handed in.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use tempfile::tempdir;

use crate::common::binary::{self, ProcessOutput, with_stdin};
use crate::common::screen::Tui;
use crate::{full_case_count, seeds};

const WRONG_ANSWERS: [&str; 4] = [
    r#"No, \"0.1\" is older & slower"#,
    "It sends p1a(0.0) and then p2a(⟨0.0, 1, A⟩)",
    "b), or any ballot in 1/2",
    "Those in (0, 1]",
];

/// Returns the result of a student who picks `choice`, and then presses `keys` in the task.
fn result(choice: usize, keys: &str) -> String {
    let wrong = WRONG_ANSWERS.map(|text| format!(r#"(text: "{text}", why: ".")"#)).join(", ");
    let mut tui = Tui::pages(&format!(
        r#"Page(title: "Is 0.0 < 0.1 (really)?", kind: Question(ask: "Is it?", position: 1,
            right: (text: "Yes", why: "."), wrong: [{wrong}])),
        Page(title: "Elect L0", setup: ["elect L0"],
            kind: Task(goal: Active("L0"), hints: ["Ask two."], solution: ["phase1 L0 A0 A1"]))"#
    ));
    report_of(tui.press(&format!("{choice} > {keys} end")))
}

/// Returns the result without the line for its code. `tally_codes.rs` tests that line.
fn report_of(tui: &Tui) -> String {
    tui.saved_progress().result_report(&tui.frame().lesson)
}

fn class() -> Vec<String> {
    let students = [(1, "1 1 2 2"), (1, "H 1 1 2 2"), (2, "1"), (3, ""), (3, ""), (4, ""), (5, "")];
    students.map(|(choice, keys)| result(choice, keys)).into()
}

fn write(dir: &Path, name: &str, contents: impl AsRef<[u8]>) {
    let path = dir.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, contents).unwrap();
}

/// Removes the notes about missing codes, because none of the results in this file has a code.
fn without_notes_on_codes(output: ProcessOutput) -> ProcessOutput {
    let lines = output.out.split_inclusive('\n').filter(|line| !line.contains("without a code"));
    ProcessOutput { out: lines.collect(), ..output }
}

fn paxoscope(dir: &Path, arguments: &[&str]) -> ProcessOutput {
    without_notes_on_codes(binary::paxoscope(dir, arguments))
}

fn tally(input: impl AsRef<[u8]>) -> ProcessOutput {
    without_notes_on_codes(with_stdin(tempdir().unwrap().path(), &["tally", "-"], input.as_ref()))
}

#[test]
fn tally_has_each_outcome_and_wrong_answer_and_shows_which_pages_were_hard() {
    let expected = "\
test: 7 results
[#######   ] test/1: Is 0.0 ‹ 0.1 (really)? (5 of 7 had trouble)
                 2  right on the first try
                 5  wrong on the first try
                       2  It sends p1a(0.0) and then p2a(⟨0.0, 1, A⟩)
                       1  No, '0.1' is older & slower
                       1  Those in (0, 1]
                       1  b), or any ballot in 1/2
[#######   ] test/2: Elect L0 (2 of 3 had trouble)
                 1  solved without help
                 1  solved with hints
                 1  tried but not solved
                 4  skipped

Counted 7 results in 1 file.
";
    let output = tally(class().concat());
    assert_eq!((output.code, output.out.as_str(), output.err.as_str()), (Some(0), expected, ""));
}

/// Returns `result` as it might arrive after a trip through an email, a form or an editor.
fn handed_in(result: &str, rng: &mut Rng) -> String {
    let space = *rng.pick(&[" ", " ", "\u{a0}", "\u{a0} "]).unwrap();
    let newline = *rng.pick(&["\n", "\r\n", "  \n", "\n\n", "\n> "]).unwrap();
    let options = textwrap::Options::new(15 + rng.next_below(90)).break_words(false);
    let wrapped =
        textwrap::fill(result, options.word_splitter(textwrap::WordSplitter::NoHyphenation));
    let text = format!("Hi, here it is:\n{wrapped}Ann (group 1/2, Tuesdays) <ann@example.edu>");
    match rng.next_below(3) {
        0 => text.replace(' ', space).replace('\n', newline) + "\n",
        1 => format!("1/5/2027,\"{}\",Ann\r\n", text.replace(' ', space)),
        _ => {
            let html =
                html_escape::encode_safe(&text).replace(' ', &space.replace('\u{a0}', "&nbsp;"));
            format!("<p dir=\"ltr\">{}</p>", html.replace('\n', "<br>"))
        }
    }
}

#[test]
fn wrapping_spacing_markup_and_encoding_never_change_the_counts() {
    // A title may be cut short by wrapping, so compare only the other lines.
    let counts = |output: ProcessOutput| {
        assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
        output.out.lines().filter(|line| !line.starts_with(['[', 'C'])).join("\n")
    };
    let class = class();
    let expected = counts(tally(class.concat()));
    for seed in seeds(full_case_count(30)) {
        let (dir, mut rng) = (tempdir().unwrap(), Rng::new(seed));
        let names =
            ["form.csv", "Ann Lee_1_assignsubmission_onlinetext/onlinetext.html", "utf16.txt"];
        let mut files: BTreeMap<&str, String> = BTreeMap::new();
        for result in &class {
            *files.entry(rng.pick(&names).unwrap()).or_default() += &handed_in(result, &mut rng);
        }
        for (name, text) in &files {
            let utf16 =
                format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect_vec();
            write(
                dir.path(),
                name,
                if *name == "utf16.txt" { &utf16[..] } else { text.as_bytes() },
            );
        }
        assert_eq!(
            counts(paxoscope(dir.path(), &["tally", "."])),
            expected,
            "seed {seed}: {files:#?}"
        );
    }
}

#[test]
fn results_count_even_if_a_form_has_removed_their_line_breaks() {
    let class = class().concat();
    let counts =
        |text: &str| tally(text).out.lines().filter(|line| !line.starts_with('[')).join("\n");
    for line_break in [" ", "", "\x0b"] {
        assert_eq!(counts(&class.replace('\n', line_break)), counts(&class));
    }
}

#[test]
fn vertical_tab_is_a_line_break() {
    for start in ["", "\x1b[0m"] {
        let text =
            format!("{start}> a/1, skipped: First\n> a/2, right on the\n> first try: Last\nAnn");
        assert_eq!(tally(text.replace('\n', "\x0b")), tally(text));
    }
}

#[test]
fn comment_between_two_lines_does_not_split_a_result() {
    let result = result(1, "");
    assert_eq!(tally(result.replace("]\n", "] I had not done the reading.\n")), tally(result));
}

#[test]
fn color_codes_in_a_copy_of_a_terminal_do_not_change_the_tally() {
    let class = class().concat();
    let colored = class.lines().map(|line| format!("\x1b[1;32m{line}\x1b[0m\n"));
    // A control string that never ends must not hide the lines after it.
    assert_eq!(tally(format!("\x1b]0;title\n{}", colored.collect::<String>())), tally(class));
}

#[test]
fn result_counts_once_if_a_spreadsheet_repeats_it_in_an_attribute() {
    let line = "a/1, skipped: Title";
    assert_eq!(tally(format!(r#"<td title="{line}">{line}</td>"#)), tally(line));
}

#[test]
fn other_cells_of_a_form_neither_hide_a_result_nor_join_an_answer() {
    let line = "a/1, wrong on the first try: Title (answered: A2)";
    let cells = ["b<ballot_num if cmd=\"x\"", "Ann (she/her)", "L0 -> A1"];
    let output = tally(cells.map(|cell| format!("{line}\t{cell}\n")).concat()).out;
    assert!(output.contains("Counted 3 results") && output.contains(" 3  A2\n"), "{output}");
}

#[test]
fn lessons_are_in_course_order_and_a_changed_title_does_not_split_a_row() {
    let ids = ["week10", "acceptors", "week9", "roles", "introduction"];
    let lines = ids.map(|id| format!("{id}/2, skipped: Ellect\n{id}/10, skipped: Last\n"));
    let fixed = "roles/2, skipped: Elect\n".repeat(2);
    let output = tally(lines.concat() + &fixed).out;
    let rows = output.lines().filter_map(|line| line.split_once("] ")?.1.split(':').next());
    let ordered = ["introduction", "roles", "acceptors", "week9", "week10"];
    let expected = ordered.map(|id| [format!("{id}/2"), format!("{id}/10")]).concat();
    assert_eq!(rows.collect_vec(), expected);
    assert!(
        output.contains("roles/2: Elect (nobody tried it)\n                 3  skipped"),
        "{output}"
    );
}

#[test]
fn file_without_a_result_or_that_is_unreadable_is_named_and_the_others_still_count() {
    let dir = tempdir().unwrap();
    write(dir.path(), "results/ann.txt", result(1, ""));
    write(dir.path(), "results/bob.txt", "I did the lesson, I promise.");
    let output = paxoscope(dir.path(), &["tally", "results", "results/ann.txt"]);
    assert_eq!(output.code, Some(0));
    let bob = Path::new("results").join("bob.txt");
    let summary = format!("Counted 1 result in 1 file.\nFound no result in {}\n", bob.display());
    assert!(output.out.ends_with(&summary), "{output:?}");
    assert_eq!(paxoscope(dir.path(), &["tally", "results/bob.txt"]).code, Some(2));

    write(dir.path(), "results/cleo.png", b"\x89PNG\r\n\x1a\n\0\0");
    let output = paxoscope(dir.path(), &["tally", "missing", "results"]);
    assert_eq!(output.code, Some(2));
    assert!(output.out.ends_with(&summary), "{output:?}");
    assert!(
        output.err.contains("cleo.png") && output.err.contains("missing: no such"),
        "{output:?}"
    );
}

#[cfg(unix)]
#[test]
fn symbolic_link_is_followed_but_counts_no_file_twice() {
    let dir = tempdir().unwrap();
    write(dir.path(), "results/ann.txt", result(1, ""));
    write(dir.path(), "late/bob.txt", result(2, ""));
    for (target, link) in
        [("../late", "late"), ("ann.txt", "copy.txt"), (".", "loop"), ("a", "b"), ("b", "a")]
    {
        std::os::unix::fs::symlink(target, dir.path().join("results").join(link)).unwrap();
    }
    let output = paxoscope(dir.path(), &["tally", "results"]);
    assert!(output.out.ends_with("Counted 2 results in 2 files.\n"), "{output:?}");
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
}

#[cfg(unix)]
#[test]
fn hidden_files_and_pipes_in_a_folder_are_skipped() {
    let dir = tempdir().unwrap();
    write(dir.path(), ".results/ann.txt", result(1, ""));
    write(dir.path(), ".results/.git/copy.txt", result(1, ""));
    for name in [".results/.DS_Store", ".results/._ann.txt"] {
        write(dir.path(), name, b"\0\0\0\x01Bud1\xff");
    }
    let check = || {
        let output = paxoscope(dir.path(), &["tally", ".results"]);
        assert!(output.out.ends_with("Counted 1 result in 1 file.\n"), "{output:?}");
        assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    };
    check();
    let pipe = dir.path().join(".results/pipe");
    assert!(std::process::Command::new("mkfifo").arg(pipe).status().unwrap().success());
    check();
}

#[cfg(unix)]
#[test]
fn unreadable_subfolder_is_reported_with_its_cause() {
    use std::os::unix::fs::PermissionsExt;
    use std::os::unix::process::CommandExt;
    use std::process::Command;

    let dir = tempdir().unwrap();
    let set_mode =
        |name, mode| fs::set_permissions(dir.path().join(name), PermissionsExt::from_mode(mode));
    write(dir.path(), "results/bob/result.txt", result(1, ""));
    set_mode("results/bob", 0o000).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxoscope"));
    // Permissions don't stop the root user, so let another user run a copy of the program.
    if fs::read_dir(dir.path().join("results/bob")).is_ok() {
        assert!(
            Command::new("cp")
                .arg(command.get_program())
                .arg(dir.path())
                .status()
                .unwrap()
                .success()
        );
        set_mode("", 0o755).unwrap();
        command = Command::new(dir.path().join("paxoscope"));
        command.uid(65534);
    }
    let output = command.args(["tally", "results"]).current_dir(dir.path()).output();
    set_mode("results/bob", 0o755).unwrap();
    let error = String::from_utf8(output.unwrap().stderr).unwrap();
    assert!(error.contains("bob: Permission denied"), "{error}");
}

#[test]
fn name_in_another_encoding_does_not_keep_the_class_from_being_counted() {
    // A no-break space, in Windows-1252 and in UTF-8.
    for space in [b"\xa0".as_slice(), b"\xc2\xa0"] {
        let line = &[b"a/1, wrong on the", space, b"first try: Title (answered: A2)"].concat();
        let rows = [b"Jos\xe9,\"".as_slice(), line, b"\"\r\nAnn,\"", line, b"\"\r\n"];
        let output = tally(rows.concat());
        assert!(output.out.contains(" 2  A2\n") && output.code == Some(0), "{output:?}");
    }
}

#[test]
fn note_names_a_file_with_results_that_is_not_in_unicode() {
    let dir = tempdir().unwrap();
    let line = "a/1, skipped: Élection [v427352]\n";
    write(dir.path(), "clean.csv", line);
    write(dir.path(), "mixed.csv", [b"Jos\xe9,", line.as_bytes()].concat());
    write(dir.path(), "names.csv", b"Jos\xe9");
    let output = paxoscope(dir.path(), &["tally", "clean.csv", "mixed.csv", "names.csv"]).out;
    let notes = output.lines().filter(|line| line.contains("Unicode")).collect_vec();
    assert!(
        matches!(notes[..], [note] if note.starts_with("Read mixed.csv as windows-")),
        "{output}"
    );
}

#[test]
fn email_that_is_nested_too_deeply_is_refused_and_the_other_files_count() {
    let header = "Content-Type: message/rfc822\n";
    let encoded = format!("{header}Content-Transfer-Encoding: quoted-printable\n\n");
    // In a digest, a part without a type is an email.
    let digest = "Content-Type: multipart/digest; boundary=b\n\n--b\n\n";
    for (start, depth, is_refused) in [
        ("", 100, false),
        ("", 101, true),
        ("", 200_000, true),
        (&encoded, 10_000, true),
        ("Content-Type: message/global\n\n", 100, true),
        (digest, 99, false),
        (digest, 100, true),
        (&format!("{digest}{encoded}"), 10_000, true),
    ] {
        let dir = tempdir().unwrap();
        let nested = format!("{header}\n").repeat(depth);
        write(dir.path(), "nested.eml", format!("{start}{nested}Subject: x\n\na/1, skipped: T\n"));
        write(dir.path(), "ann.txt", "a/1, skipped: T");
        let output = paxoscope(dir.path(), &["tally", "."]);
        assert_eq!(output.err.contains("nested.eml: emails are nested too deeply"), is_refused);
        assert!(output.out.starts_with(if is_refused { "a: 1 result\n" } else { "a: 2 results" }));
    }
}

#[test]
fn deep_nesting_is_refused_however_the_type_is_spaced_and_in_a_mailbox_too() {
    let types = ["message /rfc822", "MESSAGE\t/ rfc822", "message\n /rfc822"];
    for (name, kind) in ["nested.eml", "nested.mbox"].into_iter().cartesian_product(types) {
        let dir = tempdir().unwrap();
        let nested = format!("Content-Type: {kind}\n\n").repeat(100_000);
        write(dir.path(), name, format!("{nested}Subject: x\n\nb/1, skipped: T\n"));
        write(dir.path(), "ann.txt", "a/1, skipped: T");
        let output = paxoscope(dir.path(), &["tally", "."]);
        assert!(output.err.contains("emails are nested too deeply"), "{kind}: {output:?}");
        assert!(output.out.contains("Counted 1 result in"), "{kind}: {output:?}");
    }
}

#[test]
fn answer_has_one_row_whatever_its_encoding() {
    let line = |answer: &[u8]| {
        [b"a/1, wrong on the first try: Who? (answered: ", answer, b") [v427352]\n"].concat()
    };
    let email_headers = b"Content-Type: text/plain; charset=gb2312\n\n".as_slice();
    for (answer, name, contents) in [
        ("L’élu", "windows-1252.txt", line(b"L\x92\xe9lu")),
        ("多数派", "gb2312.eml", [email_headers, &line(b"\xb6\xe0\xca\xfd\xc5\xc9")].concat()),
    ] {
        let dir = tempdir().unwrap();
        write(dir.path(), "utf-8.txt", line(answer.as_bytes()));
        write(dir.path(), name, contents);
        let output = paxoscope(dir.path(), &["tally", "."]);
        assert!(output.out.contains(&format!(" 2  {answer}\n")), "{output:?}");
    }
}

#[test]
fn archive_or_spreadsheet_gets_advice_that_applies_to_it() {
    let output = tally(b"PK\x03\x04\x14\0\0\0\x08\0\xa7\x8b");
    assert!(output.err.contains("unpack it, or save it as CSV or text"), "{output:?}");
}

#[test]
fn saved_email_counts_its_body_once_and_each_attachment_too() {
    let [result, other_answer] = [2, 3].map(|choice| result(choice, "H"));
    let part = |headers: &str, text: &str| {
        // Encode every byte, so that nothing is counted unless it has been decoded.
        let encoded = text.bytes().map(|byte| format!("={byte:02X}=\r\n")).join("");
        format!(
            "Content-Type: {headers}\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n{encoded}"
        )
    };
    let multipart = |kind: &str, parts: &[&str]| {
        let parts = parts.iter().map(|part| format!("--{kind}\r\n{part}\r\n")).join("");
        format!("Content-Type: multipart/{kind}; boundary={kind}\r\n\r\n{parts}--{kind}--\r\n")
    };
    let plain = part("text/plain; charset=utf-8", &result);
    let html =
        part("text/html; charset=utf-8", &html_escape::encode_text(&result).replace('\n', "<br>"));
    let greeting = part("text/plain", "Here it is.");
    let attach =
        |kind| part(&format!("{kind}\r\nContent-Disposition: attachment; filename=a.txt"), &result);
    let (text_file, other_file) = (attach("text/plain"), attach("application/octet-stream"));
    let both = multipart("alternative", &[&plain, &html]);
    let forwarded = format!("Content-Type: message/rfc822\r\n\r\nSubject: Homework\r\n{both}");
    let as_file = part("application/octet-stream; name=ann.EML", &format!("Subject: Hi\r\n{both}"));
    let tally_of_email = |body: &str| {
        let dir = tempdir().unwrap();
        write(dir.path(), "ann.EML", format!("Subject: Homework\r\n{body}"));
        paxoscope(dir.path(), &["tally", "."])
    };
    for (body, count) in [
        (plain.clone(), 1),
        (html.clone(), 1),
        (both.clone(), 1),
        (multipart("alternative", &[&greeting, &html]), 1),
        (multipart("mixed", &[&greeting, &text_file]), 1),
        (multipart("mixed", &[&greeting, &other_file]), 1),
        (multipart("mixed", &[&both, &text_file]), 2),
        (multipart("mixed", &[&greeting, &forwarded, &forwarded]), 2),
        (multipart("mixed", &[&greeting, &as_file]), 1),
    ] {
        assert_eq!(tally_of_email(&body), tally(result.repeat(count)), "{body}");
    }
    let other_file = part("text/plain\r\nContent-Disposition: attachment", &other_answer);
    assert_eq!(
        tally_of_email(&multipart("mixed", &[&plain, &other_file])),
        tally(result + &other_answer)
    );
}

/// Returns the result of a student who picks "Yes" in each question. A question is given as its
/// title, its `ask`, and whether "Yes" is right.
fn quiz_result(questions: &[(&str, &str, bool)]) -> String {
    let page = |(title, ask, is_yes): &(&str, &str, bool)| {
        let (right, wrong, position) = if *is_yes { ("Yes", "No", 1) } else { ("No", "Yes", 2) };
        format!(
            r#"Page(title: "{title}", kind: Question(ask: "{ask}", position: {position},
                right: (text: "{right}", why: "."), wrong: [(text: "{wrong}", why: ".")]))"#
        )
    };
    let mut tui = Tui::pages(&questions.iter().map(page).join(", "));
    report_of(tui.repeat("1 >", questions.len()))
}

/// Returns the lines of the tally of `results` that aren't indented.
fn headings(results: &[String]) -> Vec<String> {
    let output = tally(results.concat()).out;
    output.lines().filter(|line| !line.starts_with(' ')).map(str::to_owned).collect()
}

#[test]
fn exercise_keeps_its_row_when_a_page_is_inserted_before_it() {
    let before = quiz_result(&[("Q1", "Safe?", false)]);
    let after = quiz_result(&[("Q1", "Live?", true), ("Q2", "Safe?", false)]);
    let only_moved = before.replace("test/1", "test/3");
    let rows = headings(&[before, only_moved, after.clone(), after]);
    assert_eq!(
        rows[..3],
        [
            "test: 4 results",
            "[          ] test/1: Q1 (0 of 2 had trouble)",
            "[##########] test/2: Q2 (4 of 4 had trouble)"
        ]
    );
    assert_eq!(rows.last().unwrap(), "Counted 4 results in 1 file.");
}

#[test]
fn corrected_key_gets_a_row_of_its_own_and_the_tally_says_why() {
    let results = [true, false].map(|is_yes| quiz_result(&[("Q1", "Safe?", is_yes)]));
    let rows = headings(&results);
    assert!(
        rows[1..3].iter().all(|row| row.contains("Q1, version ") && row.contains(" of 1 ")),
        "{rows:?}"
    );
    assert!(rows[rows.len() - 1].contains("different versions of an edited lesson"), "{rows:?}");
}

#[test]
fn exercises_that_differ_only_in_their_titles_have_their_own_rows() {
    let [safe, live] = [("It is safe", "True?", true), ("It is live", "True?", true)];
    let rows = headings(&[quiz_result(&[safe, live]), quiz_result(&[live, safe])]);
    assert_eq!(rows.iter().filter(|row| row.ends_with("(0 of 2 had trouble)")).count(), 2);
    for title in [safe.0, live.0] {
        assert!(rows.iter().any(|row| row.contains(title)), "{rows:?}");
    }
}

/// If a release computed other versions, a class that uses two releases would get split rows.
#[test]
fn versions_of_exercises_never_change() {
    let mut tui = Tui::pages(
        r#"Page(title: "Q", say: "Look.", setup: ["elect L0"], kind: Question(ask: "Is it?",
            right: (text: "Yes.", why: "."), wrong: [(text: "No.", why: ".")])),
        Page(title: "T", say: "Élect L1.",
            start: NewRun(cluster: (acceptors: 5), options: (p2a: at_least), setup: ["elect L1"]),
            kind: Task(goal: All([Active("L1"), Up("A0")]), solution: ["phase1 L1 A0 A1 A2"]))"#,
    );
    let report =
        tui.press("end").app.session().unwrap().guide().unwrap().result_to_hand_in(0).unwrap();
    let expected = "Test: not done\n1 question: 1 skipped.\n1 task: 1 skipped.\n\
        test/1, skipped: Q [v0f4d70]\ntest/2, skipped: T [v9a35fb]\n";
    assert_eq!(report, expected);
}

#[test]
fn students_text_never_reaches_the_terminal_as_a_control_character() {
    let nasty = "\0\x1b[2J\u{9b}\u{202e}\x07\x08&#27;&#x1b;\r\u{85}";
    let output =
        tally(format!("{nasty}a/1, wrong on the first try: T{nasty} (answered: A{nasty})"));
    assert!(output.out.contains("Counted 1 result"), "{output:?}");
    let is_unsafe = |char: char| char != '\n' && char.is_control() || char == '\u{202e}';
    assert!(!output.out.contains(is_unsafe), "{output:?}");
}
