//! `paxoscope tally` counts students' results, however they were handed in.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use tempfile::tempdir;

use crate::common::binary::{ProcessOutput, paxoscope, with_stdin};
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
    tui.press(&format!("{choice} > {keys} end"));
    tui.app.session().unwrap().guide().unwrap().result_report().unwrap()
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

fn tally(input: impl AsRef<[u8]>) -> ProcessOutput {
    with_stdin(tempdir().unwrap().path(), &["tally", "-"], input.as_ref())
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
    assert_eq!(counts(&class.replace('\n', " ")), counts(&class));
}

#[test]
fn color_codes_in_a_copy_of_a_terminal_do_not_change_the_tally() {
    let class = class().concat();
    let colored = class.lines().map(|line| format!("\x1b[1;32m{line}\x1b[0m\n"));
    assert_eq!(tally(colored.collect::<String>()), tally(class));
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

    write(dir.path(), "results/cleo.png", b"\x89PNG");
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
    for (target, link) in [("../late", "late"), ("ann.txt", "copy.txt"), (".", "loop")] {
        std::os::unix::fs::symlink(target, dir.path().join("results").join(link)).unwrap();
    }
    let output = paxoscope(dir.path(), &["tally", "results"]);
    assert!(output.out.contains("Counted 2 results in 2 files."), "{output:?}");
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
