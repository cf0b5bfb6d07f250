//! Checks the README and the user's guide: their examples work as printed, and no link is dead.

use std::path::{Path, PathBuf};
use std::{env, fs};

use itertools::Itertools;
use paxoscope::tui::app::{Session, key_help_rows};
use tempfile::tempdir;

use crate::common::binary::paxoscope;
use crate::common::screen::Tui;

fn read(file: impl AsRef<Path>) -> String {
    fs::read_to_string(file).unwrap()
}

fn markdown_files(root: &Path, directories: &[&str]) -> Vec<PathBuf> {
    directories
        .iter()
        .flat_map(|directory| fs::read_dir(root.join(directory)).unwrap())
        .map(|entry| entry.unwrap().path())
        .filter(|file| file.extension().is_some_and(|extension| extension == "md"))
        .sorted()
        .collect()
}

/// Returns the code spans and the lines of code in `text`.
fn code_in(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2).flat_map(str::lines)
}

fn on_one_line(text: &str) -> String {
    text.split_whitespace().join(" ")
}

fn documented_lines_starting_with(prefix: &str) -> Vec<String> {
    let guide = markdown_files(Path::new("."), &["docs"]);
    let text = read("README.md") + &guide.iter().map(read).join("\n");
    let download = read("docs/download.txt");
    let indented =
        download.lines().filter_map(|line| line.strip_prefix("    ./")?.split("  ").next());
    let commands = code_in(&text)
        .chain(indented)
        .map(|line| line.replace("cargo run -- ", "paxoscope "))
        .filter(|line| line.starts_with(prefix) && line != prefix)
        .unique()
        .collect_vec();
    assert!(commands.len() > 4, "{commands:?}");
    commands
}

#[test]
fn colon_examples_can_be_pasted_whether_or_not_the_prompt_is_open() {
    for (line, keys) in documented_lines_starting_with(":").iter().cartesian_product(["", ":"]) {
        let mut tui = Tui::of(Session::default_sandbox());
        tui.enter(keys, line);
        assert!(!tui.app.was_last_input_refused(), "{}", tui.text());
        if line.contains("reach") {
            let verdict = tui.verdict_or_error();
            assert!(verdict.starts_with("Yes") || verdict.starts_with("No."), "{verdict}");
        }
    }
}

#[test]
fn shell_examples_succeed() {
    let dir = tempdir().unwrap();
    let guide = read("docs/writing-lessons.md");
    let example = guide.split("```").find_map(|block| block.strip_prefix("ron")).unwrap();
    for run in ["example.ron", "run.ron", "failover.ron", "FILE"] {
        fs::write(dir.path().join(run), example).unwrap();
    }
    paxoscope(dir.path(), &["export", "run.ron", "--format", "log", "-o", "run.log"]);
    paxoscope(dir.path(), &["new-lesson", "week5.ron"]);
    for line in documented_lines_starting_with("paxoscope ") {
        let command = line.split(['#', '>', '|']).next().unwrap();
        let mut arguments = command.split_whitespace().skip(1).collect_vec();
        match arguments[..] {
            // The guide mentions these subcommands without arguments, and `--notes` needs a
            // terminal.
            ["check" | "check-log" | "export" | "handout"] | [.., "--notes"] => {
                arguments.push("--help");
            }
            ["new-lesson", file, ..] => _ = fs::remove_file(dir.path().join(file)),
            ["slides" | "lesson" | "sandbox" | "--ascii" | "--mouse" | "run.ron", ..] => {
                arguments.push("--plain");
            }
            _ => {}
        }
        let output = paxoscope(dir.path(), &arguments);
        assert_eq!(output.code, Some(0), "{line}: {}", output.err);
    }
}

#[cfg(unix)]
#[test]
fn documented_count_of_results_passes_on_no_control_characters() {
    let dir = tempdir().unwrap();
    let line = "roles/6, wrong on the first try: Who is active?";
    let results = ["\n", "\r\n", "<br>", "\x1b[2J\n"].map(|ending| format!("{line}{ending}"));
    fs::create_dir(dir.path().join("results")).unwrap();
    fs::write(dir.path().join("results/all.txt"), results.concat()).unwrap();
    let guide = read("docs/teaching.md");
    let command = guide.lines().find(|line| line.starts_with("grep ")).unwrap();
    let output =
        std::process::Command::new("sh").args(["-c", command]).current_dir(&dir).output().unwrap();
    assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), format!("4 {line}"));
}

#[test]
fn documented_timetable_can_be_simulated() {
    let dir = tempdir().unwrap();
    let guide = read("docs/timed-mode.md");
    let example = guide.split("```").find_map(|block| block.strip_prefix("ron")).unwrap();
    fs::write(dir.path().join("run.ron"), example).unwrap();
    let output = paxoscope(dir.path(), &["simulate", "run.ron"]);
    assert_eq!(output.code, Some(0), "{}", output.err);
}

#[test]
fn model_checker_gives_the_documented_verdicts() {
    let page = read("docs/model-checker.md");
    let examples =
        page.split("```").filter_map(|block| block.strip_prefix("text\n:")).collect_vec();
    assert!(examples.len() > 1);
    for example in examples {
        let (question, verdict) = example.split_once('\n').unwrap();
        let mut tui = Tui::of(Session::default_sandbox());
        let screen = on_one_line(&tui.enter(":", question).text());
        for line in verdict.lines() {
            assert!(screen.contains(line), "{line}\n{}", tui.text());
        }
    }
}

/// Each row of the README's table has the keys, and then a quotation from the screen. Any keys
/// after that restore correct Paxos.
#[test]
fn readme_examples_work_alone_and_in_sequence() {
    let readme = read("README.md");
    let rows = readme.lines().filter(|line| line.starts_with("| **")).collect_vec();
    assert_eq!(rows.len(), 5);
    for rows_to_try in rows.chunks(1).chain([&rows[..]]) {
        let mut tui = Tui::home(Vec::new());
        tui.press("2");
        for row in rows_to_try {
            let (keys, outcome) = row.split('|').skip(2).next_tuple().unwrap();
            press_documented_keys(&mut tui, keys);
            tui.shows(outcome.split('"').nth(1).unwrap());
            press_documented_keys(&mut tui, outcome);
            assert!(tui.world().context().is_correct_paxos(), "{row}");
        }
    }
}

fn press_documented_keys(tui: &mut Tui, text: &str) {
    for key in code_in(&text.replace("`Space` five times", &"`Space` ".repeat(5))) {
        tui.press(&match key {
            "Enter" | "End" | "Space" => key.to_lowercase(),
            "←" => "left".to_owned(),
            typed => typed.chars().join(" "),
        });
    }
}

#[test]
fn labeled_screen_in_the_guide_is_current() {
    let guide = read("docs/sandbox.md");
    let screen = Tui::of(Session::default_sandbox()).press("v >").text();
    // The guide leaves out the key bar.
    for row in screen.lines().dropping_back(1) {
        assert!(guide.contains(row), "{row} is not in the guide:\n{screen}");
    }
}

#[test]
fn documented_keys_match_the_key_bindings() {
    const FILE: &str = "docs/keys.md";
    let page = read(FILE);
    let mut expected = page.split_inclusive("-->\n").next().unwrap().to_owned();
    for (group, entries) in &key_help_rows().chunk_by(|(_, binding)| binding.group) {
        expected += &format!("\n## {group}\n\n| Keys | Action |\n|---|---|\n");
        for (keys, binding) in entries {
            expected += &format!("| `{keys}` | {} |\n", binding.help);
        }
    }
    if env::var("INSTA_UPDATE").is_ok_and(|value| value == "always") && page != expected {
        fs::write(FILE, &expected).unwrap();
    }
    assert_eq!(read(FILE), expected, "run again with INSTA_UPDATE=always");
}

/// Returns the targets of the links and images in `file`, except for those on the web.
fn local_links(file: &Path) -> Vec<String> {
    let prose = read(file).split('`').step_by(2).join("");
    let inline = prose.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    let defined = prose
        .lines()
        .filter_map(|line| line.strip_prefix('[')?.split_once("]: "))
        .map(|(_, target)| target);
    inline
        .chain(defined)
        .filter(|target| !target.starts_with("https://"))
        .map(str::to_owned)
        .collect()
}

/// Returns the anchor that GitHub gives to `line`, if that is a heading.
fn anchor(line: &str) -> Option<String> {
    let title = line.strip_prefix('#')?.trim_start_matches('#').trim();
    let mut anchor = title.to_lowercase().replace(' ', "-");
    anchor.retain(|character| character.is_alphanumeric() || "-_".contains(character));
    Some(anchor)
}

fn assert_links_are_alive(root: &Path, directories: &[&str]) {
    for file in markdown_files(root, directories) {
        for link in local_links(&file) {
            let (path, fragment) = link.split_once('#').unwrap_or((&link, ""));
            let target = match path {
                "" => file.clone(),
                _ => file.with_file_name(path),
            };
            let has_anchor =
                || read(&target).lines().filter_map(anchor).any(|anchor| anchor == fragment);
            let is_alive = target.exists() && (fragment.is_empty() || has_anchor());
            assert!(is_alive, "{}: {link} is dead", file.display());
        }
    }
}

#[test]
fn no_link_is_dead() {
    assert_links_are_alive(Path::new("."), &[".", "assets/handout", "docs", "lessons", "web"]);
}

#[cfg(unix)]
#[test]
fn no_link_is_dead_in_the_guide_of_a_release() {
    let dir = tempdir().unwrap();
    let mut copy = std::process::Command::new("scripts/copy-guide.sh");
    assert!(copy.arg(dir.path()).status().unwrap().success());
    assert_links_are_alive(dir.path(), &["assets/handout", "docs"]);
}

#[test]
fn index_lists_every_page_of_the_guide() {
    let links = local_links(Path::new("docs/README.md"));
    for page in markdown_files(Path::new("."), &["docs"]) {
        let is_listed = links.iter().any(|link| page.ends_with(link));
        assert!(is_listed || page.ends_with("README.md"), "{}", page.display());
    }
}

#[test]
fn colocated_has_one_spelling() {
    let mut paths = Vec::from(["README.md", "docs", "lessons", "src"].map(PathBuf::from));
    while let Some(path) = paths.pop() {
        if let Ok(entries) = fs::read_dir(&path) {
            paths.extend(entries.map(|entry| entry.unwrap().path()));
        } else if let Ok(text) = fs::read_to_string(&path) {
            let has_hyphen = text.to_lowercase().contains("co-locat");
            assert!(!has_hyphen, "{}", path.display());
        }
    }
}
