//! `paxoscope tally` counts only one of the results that have the same code.

use std::fs;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use tempfile::tempdir;

use crate::common::binary::paxoscope;
use crate::{full_case_count, seeds};

const OLD_KEY: &str = "ffffff";
const NEW_KEY: &str = "000000";

/// Returns the result of `student` on a `day` in January. Page 2 has `version`.
fn result(student: u8, day: u8, outcome: &str, version: &str) -> String {
    format!(
        "W: done\n2 questions: 2 right on the first try.\n\
         w/1, right on the first try: Safety [v111111]\n\
         w/2, {outcome} on the first try: Quorums [v{version}]\n\
         Result 7f3a9c21e{student}, made 2027-01-{day:02}T13:12:05Z.\n"
    )
}

/// Returns the output for `files`, each of which is a name and its contents.
pub(super) fn tally(files: &[(&str, String)]) -> String {
    let dir = tempdir().unwrap();
    for (name, text) in files {
        fs::write(dir.path().join(name), text).unwrap();
    }
    let arguments = ["tally"].into_iter().chain(files.iter().map(|(name, _)| *name)).collect_vec();
    let output = paxoscope(dir.path(), &arguments);
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    output.out
}

fn email_with_attachment(body: &str, attachment: &str) -> String {
    format!(
        "Content-Type: multipart/mixed; boundary=b\n\n--b\n\n{body}\n\
         --b\nContent-Disposition: attachment\n\n{attachment}\n--b--\n"
    )
}

#[test]
fn five_students_count_once_with_their_latest_answers_in_any_order_of_files() {
    let before = |student| result(student, 3, "wrong", OLD_KEY);
    let after = |student| result(student, 9, "right", NEW_KEY);
    let quoted = before(2).lines().map(|line| format!("> {line}\n")).join("");
    let mut files = vec![
        ("ann-1.txt", result(1, 2, "wrong", OLD_KEY)),
        ("ann-2.txt", after(1)),
        ("bob-1.eml", format!("Subject: Homework\n\n{}", before(2))),
        ("bob-2.eml", format!("Subject: Re: Homework\n\n{}\nI wrote:\n{quoted}", after(2))),
        ("cleo.eml", email_with_attachment(&before(3), &before(3))),
        ("form.csv", format!("Dan,\"{}\"\r\nEve,\"{}\"\r\n", before(4), before(5))),
    ];
    let expected = "\
w: 5 results
[          ] w/1: Safety (0 of 5 had trouble)
                 5  right on the first try
[##########] w/2: Quorums, version ffffff, first seen 2027-01-02 (3 of 3 had trouble)
                 3  wrong on the first try
[          ] w/2: Quorums, version 000000, first seen 2027-01-09 (0 of 2 had trouble)
                 2  right on the first try

Counted 5 results in 4 files.
Left out 1 result in ann-1.txt, and counted the same code in ann-2.txt instead.
Left out 1 result in bob-1.eml, and counted the same code in bob-2.eml instead.
Left out 1 result in bob-2.eml, which has the same code more than once.
Left out 1 result in cleo.eml, which has the same code more than once.
Where rows";
    for seed in seeds(full_case_count(10)) {
        let mut rng = Rng::new(seed);
        files.sort_by_cached_key(|_| rng.next_u64());
        let output = tally(&files);
        assert!(output.starts_with(expected), "seed {seed}\n{output}");
    }
}

#[test]
fn result_that_was_converted_to_markdown_keeps_its_versions_and_its_code() {
    let plain = result(1, 3, "wrong", OLD_KEY).replace("Quorums", "Quorums (answered: A2)");
    let escaped = plain.replace('[', r"\[").replace(']', r"\]");
    // Converters end a line with a blank line, with two spaces or with a backslash.
    for line_break in ["\n", "\n\n", "  \n", "\\\n"] {
        let converted = escaped.replace('\n', line_break);
        let in_json = serde_json::json!([converted]).to_string();
        for text in [converted, in_json] {
            assert_eq!(tally(&[("a", text.clone())]), tally(&[("a", plain.clone())]));
            let output = tally(&[("a", text), ("b", plain.clone())]);
            assert_eq!(output, tally(&[("a", plain.clone()), ("b", plain.clone())]));
        }
    }
}

/// Returns one student's result on a `day` in January. It has a page for each of the `versions`,
/// and the first `finished` of those pages are finished.
fn partial_result(day: usize, versions: &[u8], finished: usize) -> String {
    let line = |(index, version): (usize, &u8)| {
        let outcome = match index.checked_sub(finished) {
            None => ["wrong on the first try", "solved with hints"][index % 2],
            Some(_) => ["skipped", "tried but not solved", "with the answer shown"][day % 3],
        };
        format!("w/{}, {outcome}: Page {version} [v{version:06}]\n", index + 1)
    };
    let lines = versions.iter().enumerate().map(line).join("");
    format!("W: not done\n{lines}Result 7f3a9c21e4, made 2027-01-{day:02}T13:12:05Z.\n")
}

#[test]
fn fullest_result_counts_among_those_with_the_versions_of_the_latest() {
    // Each lesson has a number that it shares with those in which its pages have only moved. The
    // other edits correct a page, remove one, and add one.
    let lessons: [(u8, &[u8]); 5] =
        [(0, &[1, 2, 3]), (0, &[3, 1, 2]), (1, &[1, 2, 4]), (2, &[1, 2]), (3, &[1, 2, 3, 5])];
    for seed in seeds(full_case_count(40)) {
        let mut rng = Rng::new(seed);
        let mut results = (1..=2 + rng.next_below(4))
            .map(|day| {
                let (edit, versions) = *rng.pick(&lessons).unwrap();
                (edit, rng.next_below(versions.len() + 1), day, versions)
            })
            .collect_vec();
        let (latest_edit, ..) = *results.last().unwrap();
        let (.., best_day, _) =
            *results.iter().filter(|result| result.0 == latest_edit).max().unwrap();
        results.sort_by_cached_key(|_| rng.next_u64());
        let names = ["", "day1", "day2", "day3", "day4", "day5"];
        let files = results.iter().map(|&(_, finished, day, versions)| {
            (names[day], partial_result(day, versions, finished))
        });
        let output = tally(&files.collect_vec());
        let note = format!("counted the same code in {} instead", names[best_day]);
        assert_eq!(output.matches(&note).count(), results.len() - 1, "seed {seed}\n{output}");
    }
}

#[test]
fn code_is_found_anywhere_before_the_next_result() {
    let results = result(1, 9, "right", NEW_KEY) + &result(1, 3, "wrong", OLD_KEY);
    let rows: [fn(usize, &str) -> String; 4] = [
        |number, line| format!("<tr><th>{number}</th><td>{line}</td></tr>"),
        |number, line| format!("{number},Ann,\"{line}\",Results of week 3\r\n"),
        |number, line| format!("{number:4}  {line}\n"),
        |_, line| format!("[13:12] Rémi: {line}\n"),
    ];
    for row in rows {
        let text = results.lines().enumerate().map(|(number, line)| row(number, line)).join("");
        let output = tally(&[("a.txt", text.clone())]);
        assert!(output.starts_with("w: 1 result\n") && !output.contains("wrong"), "{text}{output}");
    }
}

#[test]
fn note_names_each_file_with_results_that_have_no_code() {
    let whole = result(1, 3, "right", OLD_KEY);
    let cell = |end: &str| format!("Ann,\"{}\"\r\n", &whole[..whole.rfind(end).unwrap()]);
    let output = tally(&[
        ("whole.txt", whole.clone()),
        ("form.csv", cell("[v") + &cell("made") + &result(2, 3, "right", OLD_KEY)),
        ("late.csv", cell("w/2")),
    ]);
    let notes = output.lines().filter(|line| line.contains("may be cut off or repeated"));
    let expected =
        ["Found 2 results without a code in form.csv", "Found 1 result without a code in late.csv"];
    assert_eq!(notes.map(|note| note.split_once(". ").unwrap().0).collect_vec(), expected);
    assert!(output.contains("version unknown") && !output.contains("edited"), "{output}");
}

#[test]
fn mailbox_counts_like_its_emails() {
    let email = |text: String| {
        // Wrap each line in the middle of a word, as quoted-printable may.
        let encoded = text.replace("first", "fir=\nst").replace("w/", "w=\n/");
        let part = |kind| {
            format!(
                "--b\nContent-Type: text/{kind}\nContent-Transfer-Encoding: quoted-printable\n\n\
                 >From my notes:\n{encoded}\n"
            )
        };
        let parts = part("plain") + &part("html");
        format!("Content-Type: multipart/alternative; boundary=b\n\n{parts}--b--\n\n")
    };
    let results = [(1, "right"), (2, "wrong"), (3, "wrong")]
        .map(|(student, outcome)| result(student, 3, outcome, OLD_KEY));
    let expected = tally(&[("all.txt", results.concat())]);
    let separator = "From ann@example.edu Sun Jan  3 13:12:05 2027\n";
    let mailbox = results.map(|text| format!("{separator}{}", email(text))).concat();
    for (name, text) in [
        ("inbox.mbox", mailbox.clone()),
        ("mbox", mailbox.replace('\n', "\r\n")),
        ("INBOX.MBOX", format!("\u{feff}{mailbox}")),
        (".mbox", format!("\n{mailbox}")),
        ("MBOX", mailbox.replacen(separator, "", 1)),
    ] {
        assert_eq!(tally(&[(name, text)]), expected, "{name}");
    }
}

#[test]
fn line_with_the_code_survives_what_the_other_lines_survive() {
    let (earlier, later) = (result(1, 3, "wrong", OLD_KEY), result(1, 9, "right", NEW_KEY));
    let changes: [fn(&str) -> String; 8] = [
        |text| text.replace('\n', ""),
        |text| text.replace('\n', " ").replace(' ', "\r\n> > "),
        |text| text.replace("9c21", "9c\n21").replace("13:", "13:\n"),
        |text| text.replace(' ', "\u{a0}").replace('-', "\u{2011}"),
        |text| text.lines().map(|line| format!("\"{line}\",,\r\n")).join(""),
        |text| text.lines().map(|line| format!("<div><span>{line}</span></div>")).join(""),
        |text| text.replace(':', "&#58;").replace(' ', "&nbsp;").replace('\n', "<br>"),
        |text| text.lines().map(|line| format!("\x1b[32m{line}\x1b[0m\n")).join(""),
    ];
    for change in changes {
        let text = change(&format!("{later}{earlier}"));
        let output = tally(&[("a.txt", text.clone())]);
        assert!(
            output.starts_with("w: 1 result\n") && !output.contains("wrong"),
            "{text}\n{output}"
        );
    }
}

#[test]
fn results_are_one_students_only_if_the_same_code_follows_the_same_lesson() {
    let first = result(1, 3, "right", OLD_KEY);
    let without_code = first.split_once("Result").unwrap().0;
    for pair in [
        [first.clone(), result(2, 3, "right", OLD_KEY)],
        [first.clone(), first.replace("w/", "x/")],
        [first.clone(), first.replace("Result", "X: done\nResult")],
        [first.clone(), first.replace("-01-", "-13-")],
        [without_code.to_owned(), without_code.to_owned()],
    ] {
        let output = tally(&[("a.txt", pair.concat())]);
        assert!(output.contains("Counted 2 results in 1 file.\n"), "{pair:?}\n{output}");
    }
}

#[test]
fn tie_goes_to_the_copy_with_the_most_lines_and_then_to_the_same_text() {
    let whole = result(1, 3, "wrong", OLD_KEY).replace("Quorums", "Q (answered: high-numbered)");
    let end = whole[whole.find("w/2").unwrap()..].to_owned();
    let wrapped = whole.replace("high-", "high-\n");
    for copies in [&whole, &end, &wrapped].into_iter().permutations(3) {
        let output =
            tally(&[("a.eml", email_with_attachment(copies[0], &(copies[1].clone() + copies[2])))]);
        assert!(output.contains("w/1") && output.contains(" 1  high-numbered\n"), "{output}");
    }
}

#[test]
fn undated_row_comes_first_and_a_version_that_nobody_has_any_more_gets_no_row() {
    let undated = result(2, 3, "wrong", "888888").replace("Result", "");
    let results = [result(1, 3, "wrong", OLD_KEY), result(1, 9, "right", NEW_KEY), undated];
    let output = tally(&[("a.txt", results.concat())]);
    let versions =
        output.lines().filter_map(|line| line.split_once(", version ")?.1.split_once(" ("));
    let versions = versions.map(|(version, _)| version).collect_vec();
    assert_eq!(versions, ["888888", "000000, first seen 2027-01-09"]);
}
