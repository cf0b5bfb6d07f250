//! `paxoscope tally` counts a mailbox like the emails in it, whichever program has written it.

use std::fs;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use tempfile::tempdir;

use super::tally_codes::tally;
use crate::common::binary::paxoscope;
use crate::{full_case_count, seeds};

/// The lines with which mail programs begin an email in a mailbox.
pub(super) const SEPARATORS: [&str; 9] = [
    "From ann@example.edu Sun Jan  3 13:12:05 2027",
    "From - Sun Jan 03 13:12:05 2027",
    "From 1820461937253@xxx Sun Jan 03 13:12:05 +0000 2027",
    "From - Sun, 03 Jan 2027 13:12:05 GMT",
    "From Ann Lee <ann@example.edu> Sun Jan  3 13:12 PST 2027",
    "From ann@example.edu 2027-01-03T13:12:05Z",
    "From MAILER-DAEMON",
    "From ",
    "From",
];
/// Text that a student may write, and that a mail program may leave unescaped.
const REMARKS: [&str; 8] = [
    "",
    "From what I saw, page 2 was hard.\n",
    "\nFrom 10:00:00 on, it was easy.\nPS: Thanks!\n\n",
    "\nFrom my sent folder:\nFrom: Ann <ann@example.edu>\nSubject: Homework\n\n",
    "From the lecture on 3 Jan 2027 at 10:30, I knew this.\n",
    "From Ann\n",
    "From Ann\nEmail: ann@example.edu\n\n",
    "From\n",
];

pub(super) fn result(student: usize) -> String {
    format!(
        "W: done\nw/1, wrong on the first try: Whence? (answered: From A{student}) [v111111]\n\
         w/2, right on the first try: Quorums [v222222]\n\
         Result 7f3a9c21e{student}, made 2027-01-03T13:12:05Z.\n"
    )
}

fn note_on_thunderbird(file: &str) -> String {
    format!(
        "Thunderbird may have left deleted or moved emails in {file}. To leave them out, compact \
         the folder before you export it.\n"
    )
}

/// Returns an email with the result of `student`, and with remarks before and after the result.
pub(super) fn random_email(student: usize, rng: &mut Rng) -> String {
    let [before, after] = [(); 2].map(|()| *rng.pick(&REMARKS).unwrap());
    // An editor may wrap a line of the result itself before the word "From".
    let result = result(student).replace(" From", rng.pick(&[" From", "\nFrom"]).unwrap());
    let text = format!("{before}{result}{after}");
    // Wrap the lines in the middle of a word, so that nothing counts unless it has been decoded.
    let encoded = |kind| {
        let text = text.replace("first", "fir=\nst");
        format!("Content-Type: text/{kind}\nContent-Transfer-Encoding: quoted-printable\n\n{text}")
    };
    let multipart = |kind, first: String, second: String| {
        format!("Content-Type: multipart/{kind}; boundary=b\n\n--b\n{first}--b\n{second}--b--\n")
    };
    let attachment = format!("Content-Disposition: attachment\n{}", encoded("plain"));
    match rng.next_below(4) {
        0 => format!("From: ann@example.edu\nSubject: My\n result\n\n{text}"),
        1 => format!("X-Mozilla-Status: 0001\n{}", encoded("plain")),
        2 => multipart("alternative", encoded("plain"), encoded("html")),
        _ => multipart("mixed", format!("\nHere it is.\n{before}"), attachment),
    }
}

#[test]
fn mailbox_has_every_result_whatever_its_name_its_separators_and_its_remarks() {
    let expected = tally(&[("all.txt", (0..5).map(result).join(""))]);
    for seed in seeds(full_case_count(60)) {
        let mut rng = Rng::new(seed);
        let mut emails = (0..5).map(|student| random_email(student, &mut rng)).collect_vec();
        if rng.next_below(3) == 0 {
            emails = emails.iter().map(|email| email.replace("\nFrom ", "\n>From ")).collect();
        }
        let separator = rng.pick(&SEPARATORS).unwrap();
        // An imported email can have its earlier separator as its first header.
        let header = rng.pick(&["", "", ">From ann Sun Jan  3 13:12:05 2027\n"]).unwrap();
        let gap = rng.pick(&["", "\n"]).unwrap();
        let text = emails.iter().map(|email| format!("{separator}\n{header}{email}{gap}")).join("");
        let text = text.replace('\n', rng.pick(&["\n", "\r\n"]).unwrap());
        let name = rng.pick(&["Homework", "Week 1.5", "inbox.mbox"]).unwrap();
        let note =
            if text.contains("X-Mozilla") { note_on_thunderbird(name) } else { String::new() };
        let output = tally(&[(name, text.clone())]);
        assert_eq!(output, format!("{expected}{note}"), "seed {seed}: {name}\n{text}");
    }
}

#[test]
fn email_without_any_usual_header_counts_separately_after_a_date() {
    let email = |student| format!("{}\nX-Label: 1\n\n{}", SEPARATORS[0], result(student));
    let output = tally(&[("a.mbox", format!("Subject: Hi\n\nHi.\n{}{}", email(1), email(2)))]);
    assert!(output.contains("Counted 2 results") && output.contains("in 1 email"), "{output}");
}

#[test]
fn first_email_of_a_mailbox_without_an_extension_needs_no_usual_header() {
    let (separator, wrapped) = (SEPARATORS[0], result(2).replace("first", "fir=\nst"));
    let text = format!(
        "{separator}\nX-Label: 1\n\n{}{separator}\n\
         Content-Transfer-Encoding: quoted-printable\n\n{wrapped}",
        result(1)
    );
    assert!(tally(&[("Homework", text)]).ends_with("Counted 2 results in 1 file.\n"));
}

#[test]
fn email_below_a_title_counts() {
    let text = format!("Week 1 homework\n{}\nSubject: Homework\n\n{}", SEPARATORS[0], result(1));
    assert!(tally(&[("a.mbox", text)]).contains("Counted 1 result in 1 file.\n"));
}

#[test]
fn email_with_a_damaged_header_counts_separately_after_any_separator() {
    for separator in SEPARATORS {
        let damaged = format!("Subject: My\nresult\nMessage-ID: <1@example.edu>\n\n{}", result(1));
        let output = tally(&[(
            "Homework",
            format!(
                "{separator}\n{damaged}{separator}\nSubject: Hi\n\nHi.\n{separator}\n{damaged}"
            ),
        )]);
        assert!(output.contains("Found no result in 1 email"), "{separator}: {output}");
    }
}

#[test]
fn emails_that_were_pasted_into_a_text_file_all_count() {
    let email = |student| format!("From: Ann\nSubject: Homework\n{}\n", result(student));
    for first_line in ["From my inbox:", "From Tuesday"].iter().chain(&SEPARATORS) {
        let text = format!("{first_line}\n{}", (0..3).map(email).join(""));
        assert!(tally(&[("pasted", text)]).ends_with("Counted 3 results in 1 file.\n"));
    }
}

#[test]
fn results_that_were_pasted_from_a_chat_all_count() {
    for indent in ["", "\t"] {
        let message = |student| {
            format!("From Ann, 3 Jan 2027 10:30\n{}\n", textwrap::indent(&result(student), indent))
        };
        let output = tally(&[("chat.txt", (0..3).map(message).join(""))]);
        assert!(output.ends_with("Counted 3 results in 1 file.\n"), "{output}");
    }
}

#[test]
fn result_that_is_indented_below_pasted_headers_counts() {
    let text = format!("From Ann\nSubject: Homework\n{}", textwrap::indent(&result(1), "    "));
    assert!(tally(&[("pasted.txt", text)]).ends_with("Counted 1 result in 1 file.\n"));
}

#[test]
fn text_that_starts_like_a_mailbox_may_be_in_a_legacy_encoding() {
    let dir = tempdir().unwrap();
    for header in ["Subject: Homework", "Content-Type: text/plain"] {
        let text = format!("{}\n{header}\n\n{}", SEPARATORS[0], result(1));
        let text = text.replace("From A1", "Café crème à côté");
        let latin_1 = text.chars().map(|char| u8::try_from(char).unwrap()).collect_vec();
        fs::write(dir.path().join("pasted.txt"), latin_1).unwrap();
        let output = paxoscope(dir.path(), &["tally", "pasted.txt"]).out;
        assert!(output.contains("Café crème à côté") && output.contains("1252"), "{output}");
    }
}

#[test]
fn results_that_were_appended_to_a_mailbox_count_too() {
    let forwarded = format!(
        "Content-Type: multipart/mixed; boundary=b\n\n--b\nContent-Type: message/rfc822\n\n\
         Content-Type: multipart/mixed; boundary=c\n\n--c\n\n{}--c--\n--b--\n",
        result(1)
    );
    let text = format!("{}\n{forwarded}{}{}", SEPARATORS[0], result(2), result(3));
    assert!(tally(&[("all.txt", text)]).ends_with("Counted 3 results in 1 file.\n"));
}

#[test]
fn one_note_counts_the_emails_without_a_result() {
    let notes = |bodies: &[&str]| {
        let email = |body| format!("{}\nFrom: bob@example.edu\n\n{body}\n", SEPARATORS[0]);
        let output = tally(&[
            ("a.mbox", format!("\n{}", bodies.iter().map(email).join(""))),
            ("b.txt", result(9)),
        ]);
        output.split_once("Counted").unwrap().1.split_once('\n').unwrap().1.to_owned()
    };
    let result = &result(1);
    assert_eq!(notes(&[result]), "");
    assert_eq!(notes(&["See the picture.", result]), "Found no result in 1 email in a.mbox\n");
    assert_eq!(notes(&["Hi.", result, ""]), "Found no result in 2 emails in a.mbox\n");
    assert_eq!(notes(&["Hi.", "Hello."]), "Found no result in a.mbox\n");
}

#[test]
fn index_in_the_folder_that_apple_mail_exports_is_skipped() {
    let dir = tempdir().unwrap();
    let folder = dir.path().join("Homework.mbox");
    fs::create_dir(&folder).unwrap();
    let mailbox = format!("{}\nSubject: Homework\n\n{}", SEPARATORS[0], result(1));
    fs::write(folder.join("mbox"), mailbox).unwrap();
    fs::write(folder.join("table_of_contents"), b"\0\x0d\xbb\xa0\0\0\0\x01").unwrap();
    let output = paxoscope(dir.path(), &["tally", "Homework.mbox"]);
    assert!(output.out.ends_with("Counted 1 result in 1 file.\n"), "{output:?}");
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    assert_eq!(paxoscope(&folder, &["tally", "mbox", "table_of_contents"]), output);
}

#[test]
fn index_beside_a_mailbox_of_thunderbird_is_skipped() {
    let dir = tempdir().unwrap();
    let mailbox = format!("{}\nSubject: Homework\n\n{}", SEPARATORS[1], result(1));
    // The index has a preview of each email, which ends before the result's code.
    let preview = result(1).replace('\n', " ");
    let index = format!("// <!-- <mdb:mork:z v=\"1.4\"/> -->\n<(AC={})>\n", &preview[..80]);
    fs::write(dir.path().join("Homework"), mailbox).unwrap();
    fs::write(dir.path().join("Homework.msf"), index).unwrap();
    let output = paxoscope(dir.path(), &["tally", "."]);
    assert!(output.out.ends_with("Counted 1 result in 1 file.\n"), "{output:?}");
    assert_eq!((output.code, output.err.as_str()), (Some(0), ""));
    // The shell names both files if the user types `*`.
    assert_eq!(paxoscope(dir.path(), &["tally", "Homework", "Homework.msf"]), output);
}

#[test]
fn index_without_any_other_file_is_refused_with_the_reason() {
    let dir = tempdir().unwrap();
    for name in ["Homework.msf", "table_of_contents"] {
        assert!(paxoscope(dir.path(), &["tally", name]).err.contains("no such"));
        fs::write(dir.path().join(name), result(1)).unwrap();
        let output = paxoscope(dir.path(), &["tally", name]);
        assert_eq!(
            (output.code, output.out.as_str()),
            (Some(2), "Counted 0 results in 0 files.\n")
        );
        let reason = format!("{name}: this is only the index of a mailbox");
        assert!(output.err.contains(&reason), "{output:?}");
    }
}

#[test]
fn mailbox_of_thunderbird_gets_one_note_and_an_email_that_is_flagged_as_deleted_counts() {
    let email = |status, body: &str| {
        format!("{}\nX-Mozilla-Status: {status}\nSubject: Homework\n\n{body}\n", SEPARATORS[1])
    };
    // 0009 means read and deleted, but Thunderbird leaves that status if the user undoes a move.
    let output = tally(&[
        ("Homework", email("0001", &result(1)) + &email("0009", &result(2))),
        ("Trash", email("0001", "Hi.")),
    ]);
    let note = note_on_thunderbird("Homework");
    let summary = format!("Counted 2 results in 1 file.\n{note}Found no result in Trash\n");
    assert!(output.ends_with(&summary), "{output}");
}

#[test]
fn image_is_searched_for_a_result_only_if_it_is_an_svg_file() {
    for (kind, disposition, count) in [
        ("png", "inline", "1 result"),
        ("png", "attachment", "1 result"),
        ("SVG+xml", "attachment", "2 results"),
    ] {
        let email = format!(
            "Content-Type: multipart/mixed; boundary=b\n\n--b\n\n{}--b\nContent-Type: IMAGE/{kind}\n\
             Content-Disposition: {disposition}\n\n{}--b--\n",
            result(1),
            result(2)
        );
        assert!(tally(&[("a.eml", email)]).ends_with(&format!("Counted {count} in 1 file.\n")));
    }
}
