//! `paxoscope tally` counts an intact file even if others were edited by hand or cut off.

use std::fs;

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;
use tempfile::tempdir;

use super::tally_codes::tally;
use super::tally_mailboxes::{SEPARATORS, random_email, result};
use crate::common::binary::paxoscope;
use crate::{full_case_count, seeds};

/// Titles and remarks that a person may type into a file.
const INSERTIONS: [&str; 8] = [
    "Week 1 homework\n",
    "Week 1: homework\n",
    "# Résultats 🙂\n\n",
    "From Ann (late)\n",
    "\n",
    "--\n",
    " see \"b<ballot_num\" ",
    r" C:\new\[v1\] ",
];

/// Returns the name and the contents of an undamaged file with one or two results.
fn random_file(rng: &mut Rng) -> (&'static str, String) {
    let results = [1, 2].map(|student| result(student).replace("Whence", "D’où"));
    let each = |format: fn(&String) -> String| results.iter().map(format).join("");
    let mut email = |student| {
        let email = random_email(student, rng);
        let forwarded = format!(
            "Subject: Fwd\nContent-Type: multipart/mixed; boundary=f\n\n--f\n\nSee below.\n\
             --f\nContent-Type: message/rfc822\n\n{email}\n--f--\n"
        );
        let email = if rng.next_below(3) == 0 { forwarded } else { email };
        (*rng.pick(&SEPARATORS).unwrap(), email)
    };
    let emails = [email(1), email(2)];
    let mailbox =
        emails.iter().map(|(separator, email)| format!("{separator}\n{email}\n")).join("");
    let files = [
        ("results.txt", results.concat()),
        ("form.csv", "Name,Result\n".to_owned() + &each(|text| format!("Ann,\"{text}\"\n"))),
        ("form.json", format!("{:#}", serde_json::json!([{ "text": results[0] }, results[1]]))),
        ("form.html", each(|text| format!("<p dir=\"ltr\">{}</p>\n", text.replace('\n', "<br>")))),
        ("ann.eml", emails[0].1.clone()),
        ("inbox.mbox", mailbox.clone()),
        ("Homework", mailbox),
    ];
    let (name, text) = rng.pick(&files).unwrap();
    (name, text.replace('\n', rng.pick(&["\n", "\r\n"]).unwrap()))
}

/// Returns `file` after one random edit.
fn damaged(file: &[u8], rng: &mut Rng) -> Vec<u8> {
    let mut lines = file.split_inclusive(|&byte| byte == b'\n').collect_vec();
    let (line, offset) = (rng.next_below(lines.len() + 1), rng.next_below(file.len() + 1));
    let insertion = rng.pick(&INSERTIONS).unwrap().as_bytes();
    let is_blank = |line: &&[u8]| line.trim_ascii().is_empty();
    match rng.next_below(9) {
        0 => lines.insert(0, insertion),
        1 => lines.insert(line, insertion),
        2 => return [&file[..offset], insertion, &file[offset..]].concat(),
        // Remove the rest of a block of lines, such as an email's headers.
        3 => {
            let length = lines[line..].iter().take_while(|line| !is_blank(line)).count();
            lines.drain(line..line + length);
        }
        4 => lines.retain(|line| !is_blank(line)),
        5 => lines.retain(|_| rng.next_below(4) != 0),
        6 => return [file, random_file(rng).1.as_bytes()].concat(),
        7 => lines.truncate(line),
        _ => return file[..offset].to_vec(),
    }
    lines.concat()
}

#[test]
fn intact_file_counts_however_the_other_files_are_damaged() {
    // This result is for another lesson, so the other files can't change its rows.
    let intact = result(9).replace("w/", "intact/");
    let alone = tally(&[("intact.txt", intact.clone())]);
    let (rows, _) = alone.split_once("Counted 1 result").unwrap();
    for seed in seeds(full_case_count(40)) {
        let (dir, mut rng) = (tempdir().unwrap(), Rng::new(seed));
        fs::write(dir.path().join("intact.txt"), &intact).unwrap();
        for number in 0..25 {
            let (name, text) = random_file(&mut rng);
            let edits = 0..=rng.next_below(3);
            let bytes = edits.fold(text.into_bytes(), |bytes, _| damaged(&bytes, &mut rng));
            // Put some of the files before the intact one, and some after it.
            let prefix = rng.pick(&["a", "z"]).unwrap();
            fs::write(dir.path().join(format!("{prefix}{number}-{name}")), bytes).unwrap();
        }
        let output = paxoscope(dir.path(), &["tally", "."]);
        assert_eq!((output.code, output.err.as_str()), (Some(0), ""), "seed {seed}");
        assert!(output.out.contains(rows), "seed {seed}: {}", output.out);
    }
}
