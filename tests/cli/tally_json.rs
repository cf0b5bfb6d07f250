//! `paxoscope tally` decodes results that were exported as JSON strings, but not plain results.

use itertools::Itertools;
use paxoscope::engine::sim::rng::Rng;

use super::tally_codes::tally;
use crate::{full_case_count, seeds};

/// The parts of an answer. Most of those with a backslash would also be valid escapes in JSON.
const WORDS: [&str; 12] = [
    "A2",
    "⟨0.1, 0, A⟩",
    "l’élu",
    "多数派",
    "🙂",
    r"b \neq b2",
    r"p \/ q",
    r"n\/2, or more",
    r"a\\b\",
    r"[0, 1]\times",
    r"\u00e9",
    r"Q \ R",
];
/// Text that a student may write before or after their result.
const REMARKS: [&str; 6] = [
    "",
    "Hi,\n",
    "Here is my \"result\":\n",
    "Is \"b \\neq b2\" wrong? I'd say \"no\"",
    "It is in C:\\temp\\",
    "\"Merci\"\tà vous\n",
];

fn random_result(student: usize, rng: &mut Rng) -> String {
    let mut line = |page: usize| {
        let answer = (0..=rng.next_below(2)).map(|_| rng.pick(&WORDS).unwrap()).join(" ");
        format!("roles/{page}, wrong on the first try: Qui? (answered: {answer}) [v{page:06}]\n")
    };
    let lines = line(1) + &line(2);
    format!(
        "Rôles: done\n2 questions: 2 wrong on the first try.\n\
         {lines}Result 7f3a9c21e{student}, made 2027-01-03T13:12:05Z.\n"
    )
}

/// Returns `result` with remarks, as a form or an editor might store it.
fn submitted(result: &str, rng: &mut Rng) -> String {
    let [before, after] = [(); 2].map(|()| *rng.pick(&REMARKS).unwrap());
    let line_breaks = ["\n", "\r\n", " \n", "\n> ", " ", "<br />\n", "</p><p dir=\"ltr\">"];
    format!("{before}\n{result}{after}").replace('\n', rng.pick(&line_breaks).unwrap())
}

/// Returns `text` as a JSON string, with a random choice of the optional escapes.
fn json_string(text: &str, rng: &mut Rng) -> String {
    let [escapes_slashes, escapes_unicode, escapes_tags] = [(); 3].map(|()| rng.next_below(2) == 0);
    let escaped = |char: char| {
        if escapes_slashes && char == '/' {
            r"\/".to_owned()
        } else if escapes_unicode && !char.is_ascii() || escapes_tags && "<>".contains(char) {
            char.encode_utf16(&mut [0; 2]).iter().map(|unit| format!(r"\u{unit:04x}")).join("")
        } else {
            char.to_string()
        }
    };
    serde_json::to_string(text).unwrap().chars().map(escaped).collect()
}

fn csv_row(cell: &str) -> String {
    format!("Ann,\"{}\",Week 1", cell.replace('"', "\"\""))
}

#[test]
fn results_in_json_count_like_plain_results() {
    for seed in seeds(full_case_count(60)) {
        let mut rng = Rng::new(seed);
        let results = (0..6).map(|student| random_result(student, &mut rng)).collect_vec();
        let texts = results.iter().map(|result| submitted(result, &mut rng)).collect_vec();
        let [space, line_end] = [["", " "], ["\n", "\r\n"]].map(|both| *rng.pick(&both).unwrap());
        let object = |text: &String| format!("{{\"text\":{space}{}}}", json_string(text, &mut rng));
        let objects = texts.iter().map(object).collect_vec();
        // In the last file, only every second cell has JSON. The others must not be decoded.
        let mixed = objects.iter().step_by(2).interleave(texts.iter().skip(1).step_by(2));
        let expected = tally(&[("all.txt", results.concat())]);
        for (name, text) in [
            ("all.json", format!("[{}]", objects.join(&format!(",{line_end}")))),
            ("all.csv", objects.iter().map(|cell| csv_row(cell)).join(line_end)),
            ("mixed.csv", mixed.map(|cell| csv_row(cell)).join(line_end)),
        ] {
            assert_eq!(tally(&[(name, text.clone())]), expected, "seed {seed}\n{text}");
        }
    }
}

#[test]
fn string_without_a_key_is_recognized_by_its_escapes() {
    let result = WORDS.iter().enumerate().map(|(index, answer)| {
        format!("roles/{index}, wrong on the first try: Qui? (answered: {answer}) [v{index:06}]\n")
    });
    let result = format!("Rôles: done\n{}", result.collect::<String>());
    let string = |text: &str| serde_json::to_string(text).unwrap();
    let expected = tally(&[("a", result.clone())]);
    for text in [
        format!("[{}]", string(&result.replace('\n', " \n"))),
        format!("[{}]", string(&result.replace('\n', " ")).replace('/', r"\/")),
        format!("[{}]", result.split_inclusive('\n').map(string).join(",\n")),
        result.lines().map(|line| string(&format!("{line}\r\n"))).join(","),
        result.lines().map(|line| string(&format!("{line}<br>")).replace('<', r"\u003c")).join(","),
        // YAML has these escapes too, and wraps a long string.
        format!("text: {}", string(&result).replace(" first", "\n  first")),
    ] {
        assert_eq!(tally(&[("a", text.clone())]), expected, "{text}");
    }
}

#[test]
fn invalid_escape_in_a_remark_does_not_change_the_tally() {
    for seed in seeds(full_case_count(10)) {
        let mut rng = Rng::new(seed);
        let result = random_result(1, &mut rng);
        let escape = rng.pick(&[r"\ud83d", r"\xa0", r"\U0001F642"]).unwrap();
        let string = json_string(&format!("Hi@\n{result}Bye@"), &mut rng).replace('@', escape);
        assert_eq!(tally(&[("a", string.clone())]), tally(&[("a", result)]), "{string}");
    }
}

#[test]
fn answer_outside_json_keeps_its_backslashes() {
    let exports: [fn(&str) -> String; 5] = [
        |line| format!("{line}\n"),
        |line| format!("<p>{line}<br></p>"),
        |line| csv_row(line),
        // In Markdown, a backslash at the end of a line forces a line break.
        |line| format!("{line}\\\n"),
        |line| format!("For \"Roles\": \"Roles: done\n{line}\n\""),
    ];
    for export in exports {
        for answer in WORDS {
            let line = format!("a/1, wrong on the first try: Qui? (answered: {answer}) [v111111]");
            let output = tally(&[("a", export(&line))]);
            assert!(output.contains(&format!(" 1  {answer}\n")), "{}\n{output}", export(&line));
        }
    }
}
