//! Checks the README and the user's guide: their examples work as printed, and no link is dead.
//!
//! An example in the guide is tested if it has one of these forms:
//!
//! - A numbered list that begins with "Run `paxoscope …`" is played key by key. Its other code
//!   spans are the keys to press or the text to type, and whatever it puts between quotation marks
//!   must be on the screen at that point. See [`follow_instructions`].
//! - A `console` block has a command after `$`, and then its output. A last line of `...` stands
//!   for the rest of the output.
//! - Any other `paxoscope` command must succeed. The commands can use the files that the numbered
//!   lists save, and the blocks of code that are introduced with "Save it as".
//! - A `text` block that begins with `:` has a question for the model checker, and then its answer.
//! - A block that begins with `Page(` must be a valid third page of the guide's example lesson.

use std::path::{Path, PathBuf};
use std::{env, fs};

use itertools::Itertools;
use paxoscope::lesson::split_page_suffix;
use paxoscope::tui::app::{ContentLibrary, Effect, Key, Session, key_help_rows};
use tempfile::{TempDir, tempdir};

use crate::common::binary::paxoscope;
use crate::common::guide::{
    CodeBlock, code_blocks, example_lesson_pages, example_lesson_with, guide_pages, markdown_files,
    numbered_lists,
};
use crate::common::screen::{Tui, lesson};

fn read(file: impl AsRef<Path>) -> String {
    fs::read_to_string(file).unwrap()
}

fn blocks_in_language(language: &str) -> Vec<CodeBlock> {
    let blocks = guide_pages().into_iter().flat_map(code_blocks);
    blocks.filter(|block| block.language == language).collect()
}

/// Returns the code spans and the lines of code in `text`.
fn code_in(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2).flat_map(str::lines)
}

fn on_one_line(text: &str) -> String {
    text.split_whitespace().join(" ")
}

fn documented_lines_starting_with(prefix: &str) -> Vec<String> {
    let text = read("README.md") + &guide_pages().iter().map(read).join("\n");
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

/// Plays the instructions in `text`, whose code spans are keys to press or text to type.
///
/// A key can be followed by "twice", or by a count such as "three times". The words "Wait five
/// seconds" advance the clock. Text between quotation marks is asserted to be on the screen.
fn follow_instructions(tui: &mut Tui, text: &str) {
    let mut parts = text.split('`');
    wait_and_check_quotations(tui, parts.next().unwrap());
    for (input, prose) in parts.tuples() {
        for _ in 0..repeat_count(prose) {
            press_or_type(tui, input);
        }
        wait_and_check_quotations(tui, prose);
    }
}

/// Returns how many times to press a key, given the `prose` that follows the key in the guide.
fn repeat_count(prose: &str) -> usize {
    let counts = [(" twice", 2), (" three times", 3), (" four times", 4), (" five times", 5)];
    let count = counts.into_iter().find(|(words, _)| prose.starts_with(words));
    count.map_or(1, |(_, count)| count)
}

fn press_or_type(tui: &mut Tui, input: &str) {
    let keys = match input.parse::<Key>() {
        Ok(key) => vec![key],
        Err(_) => input.chars().map(Key::Char).collect(),
    };
    for key in keys {
        tui.press(&key.to_string());
        assert!(!tui.app.was_last_input_refused(), "{input} was refused:\n{}", tui.text());
    }
}

fn wait_and_check_quotations(tui: &mut Tui, prose: &str) {
    if prose.contains("Wait five seconds") {
        for _ in 0..50 {
            tui.wait(100);
        }
    }
    for quotation in prose.split('"').skip(1).step_by(2) {
        let screen = tui.text();
        assert!(on_one_line(&screen).contains(quotation), "{quotation:?} is missing:\n{screen}");
    }
}

/// Returns the app as `paxoscope` starts it with these `arguments`.
fn start_app(arguments: &str) -> Tui {
    let (id, page) = match arguments.split_once(' ') {
        None if arguments == "sandbox" => return Tui::of(Session::default_sandbox()),
        Some(("slides", page)) => ("slides", page.parse().ok()),
        Some(("lesson", name)) => split_page_suffix(name),
        _ => panic!("an example can't start with `paxoscope {arguments}`"),
    };
    let mut session = Session::resume_lesson(&lesson(id), &ContentLibrary::default()).unwrap();
    assert!(session.go_to_page(page.unwrap_or(1)));
    Tui::of(session)
}

/// Plays each key-by-key example on `page`, and returns the apps in their final states.
fn play_examples(page: impl AsRef<Path>) -> Vec<Tui> {
    let mut apps = Vec::new();
    for list in numbered_lists(page) {
        let Some(rest) = list.strip_prefix("Run `paxoscope ") else {
            let has_keys = list.to_lowercase().contains("press `");
            assert!(!has_keys, "this example doesn't say how to start Paxoscope: {list}");
            continue;
        };
        let (arguments, instructions) = rest.split_once('`').unwrap();
        let mut tui = start_app(arguments);
        follow_instructions(&mut tui, instructions);
        apps.push(tui);
    }
    apps
}

/// Returns a directory with the files that the guide tells its reader to save.
fn directory_of_a_reader() -> TempDir {
    let dir = tempdir().unwrap();
    for block in guide_pages().into_iter().flat_map(code_blocks) {
        if let Some(name) = block.file_name {
            fs::write(dir.path().join(name), block.text).unwrap();
        }
    }
    let apps = guide_pages().into_iter().flat_map(play_examples);
    for effect in apps.flat_map(|tui| tui.effects) {
        if let Effect::WriteFile { path, contents, .. } = effect {
            fs::write(dir.path().join(path), contents).unwrap();
        }
    }
    dir
}

#[test]
fn key_by_key_examples_show_the_text_that_they_quote() {
    let count = guide_pages().into_iter().flat_map(play_examples).count();
    assert!(count > 15, "only {count} examples were found");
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
            assert!(row.contains('"'), "{row}");
            follow_instructions(&mut tui, row);
            assert!(tui.world().context().is_correct_paxos(), "{row}");
        }
    }
}

#[test]
fn quoted_result_is_that_of_the_example_above_it() {
    const PAGE: &str = "docs/taking-a-lesson.md";
    let tui = play_examples(PAGE).remove(0);
    // The code and the time are only examples.
    let result = tui.app.session().unwrap().guide().unwrap().result_to_hand_in(1_799_413_925);
    let result =
        result.unwrap().replace(&tui.saved_progress().code.unwrap().to_string(), "7f3a9c21e4");
    assert!(code_blocks(PAGE).iter().any(|block| block.text == result), "{result}");
}

#[test]
fn colon_examples_can_be_pasted_whether_or_not_the_prompt_is_open() {
    let help = paxoscope(Path::new("."), &["help"]).out;
    let question_in_help = code_in(&help).find(|code| code.starts_with(":reach")).unwrap();
    let mut lines = documented_lines_starting_with(":");
    lines.push(question_in_help.to_owned());
    for (line, keys) in lines.iter().cartesian_product(["", ":"]) {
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
    let dir = directory_of_a_reader();
    let mut lines = documented_lines_starting_with("paxoscope ");
    // Create the lessons first, because commands on other pages open them.
    lines.sort_by_key(|line| !line.starts_with("paxoscope new-lesson"));
    for line in lines {
        let command = line.split('#').next().unwrap();
        let mut arguments = command.split_whitespace().skip(1).collect_vec();
        match arguments[..] {
            // This is the line that adds the library to a Cargo.toml, and not a command.
            ["=", ..] => continue,
            // The guide mentions these subcommands without arguments, and `--notes` needs a
            // terminal.
            ["check" | "check-log" | "export" | "handout" | "new-lesson"] | [.., "--notes"] => {
                arguments.push("--help");
            }
            [.., "--plain"] => {}
            // These would open the full-screen interface, which also needs a terminal.
            ["slides" | "lesson" | "sandbox" | "run.ron", ..]
            | ["--ascii" | "--high-contrast" | "--mouse" | "--no-animation"] => {
                arguments.push("--plain");
            }
            _ => {}
        }
        let output = paxoscope(dir.path(), &arguments);
        assert_eq!(output.code, Some(0), "{line}: {}", output.err);
    }
}

#[test]
fn commands_print_the_output_that_the_guide_quotes() {
    let dir = directory_of_a_reader();
    let blocks = blocks_in_language("console");
    assert!(blocks.len() > 4);
    for block in blocks {
        let (command, quoted) = block.text.split_once('\n').unwrap();
        let arguments = command.strip_prefix("$ paxoscope ").unwrap().split(' ').collect_vec();
        let printed = paxoscope(dir.path(), &arguments).out;
        match quoted.strip_suffix("...\n") {
            Some(start) => assert!(printed.starts_with(start), "{command}\n{printed}"),
            None => assert_eq!(printed, quoted, "{command}"),
        }
    }
}

#[test]
fn examples_in_the_help_of_simulate_and_export_succeed() {
    let dir = directory_of_a_reader();
    for subcommand in ["simulate", "export"] {
        let help = paxoscope(dir.path(), &[subcommand, "--help"]).out;
        let examples = help.lines().filter_map(|line| line.trim().strip_prefix("paxoscope "));
        let examples = examples.collect_vec();
        assert!(!examples.is_empty(), "{help}");
        for example in examples {
            let output = paxoscope(dir.path(), &example.split(' ').collect_vec());
            assert_eq!(output.code, Some(0), "{example}: {}", output.err);
        }
    }
}

#[test]
fn each_example_page_can_be_added_to_the_example_lesson_on_its_own() {
    let dir = tempdir().unwrap();
    let examples = guide_pages().into_iter().flat_map(example_lesson_pages).collect_vec();
    assert!(examples.len() > 8);
    for example in examples {
        fs::write(dir.path().join("lesson.ron"), example_lesson_with(&example)).unwrap();
        let output = paxoscope(dir.path(), &["check", "lesson.ron"]);
        assert_eq!(output.code, Some(0), "{example}{}", output.err);
    }
}

/// `cargo test` compiles that example, and `.ci/run` runs it.
#[test]
fn rust_program_in_the_guide_is_the_election_example() {
    let programs = blocks_in_language("rust").into_iter().map(|block| block.text).collect_vec();
    assert_eq!(programs, [read("examples/election.rs")]);
}

#[test]
fn model_checker_gives_the_documented_verdicts() {
    let blocks = blocks_in_language("text");
    let examples = blocks.iter().filter_map(|block| block.text.strip_prefix(':')).collect_vec();
    assert!(examples.len() > 1);
    for example in examples {
        let (question, verdict) = example.split_once('\n').unwrap();
        let screen = Tui::of(Session::default_sandbox()).enter(":", question).text();
        assert!(on_one_line(&screen).contains(&on_one_line(verdict)), "{verdict}\n{screen}");
    }
}

#[test]
fn labeled_screen_in_the_guide_is_current() {
    let guide = read("docs/screen.md");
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
fn index_and_readme_list_every_page_of_the_guide() {
    for index in ["docs/README.md", "README.md"] {
        let links = local_links(Path::new(index));
        for page in guide_pages() {
            let is_listed = links.iter().any(|link| page.ends_with(link));
            assert!(is_listed || page.ends_with("README.md"), "{index}: {}", page.display());
        }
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
