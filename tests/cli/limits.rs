//! Input past a limit is refused with an error that names the limit, and `docs/limits.md` states
//! the limits that the code has.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use itertools::Itertools;
use paxoscope::lesson::format::Lesson;
use paxoscope::lesson::{LessonSize, SavedAttempt, built_in_sources, parse_and_validate};
use paxoscope::tui::app::{ContentLibrary, SaveData, Session};
use tempfile::tempdir;

use crate::common::binary::{paxoscope, with_stdin};
use crate::common::screen::Tui;

const RUN_SIZE: &str = "src/engine/sim/size.rs";
const LESSON_SIZE: &str = "src/lesson/size.rs";
const LESSON_FORMAT: &str = "src/lesson/format/lesson.rs";
const EXPORT: &str = "src/cli/commands/export.rs";

/// For each row of the table: the start of its first two cells, the source file of its limit, and
/// the pieces of code that lead up to the number in that file.
#[rustfmt::skip]
const ROWS: &[(&str, &str, &[&str])] = &[
    ("A run | Steps |", RUN_SIZE, &["const MAX_PER_RUN", "steps:"]),
    ("A run | Events", RUN_SIZE, &["const MAX_PER_RUN", "events:"]),
    ("A run | Messages", RUN_SIZE, &["const MAX_PER_RUN", "messages_in_flight:"]),
    ("A run | Bytes of saved", RUN_SIZE, &["const MAX_PER_RUN", "saved_bytes:"]),
    ("A run | Processes", "src/engine/protocol/context.rs", &["const MAX_PER_ROLE", "="]),
    ("A run | Entries", "src/engine/syntax/scenario.rs", &["const MAX_NAMES", "="]),
    ("A run | Bytes in a command", "src/engine/protocol/command_name.rs", &["const MAX_BYTES", "="]),
    ("A run | Bytes in a stored", "src/engine/protocol/command.rs", &["const MAX_STORED_BYTES", "="]),
    ("A run | The round", "src/engine/sim/world/apply.rs", &["const MAX_ROUND", "="]),
    ("A run | The option", "src/engine/sim/setup.rs", &["const MAX_FIRST_SLOT", "="]),
    ("A run | Slots", "src/engine/sim/world/apply.rs", &["const MAX_SLOT_GAP", "="]),
    ("A run | Steps of one", "src/engine/syntax/action_script.rs", &["const MAX_DELIVER_ALL_STEPS", "="]),
    ("A run | Seconds in a timetable", "src/engine/timeline/timetable.rs", &["const MAX_TIMETABLE_TIME", "from_secs"]),
    ("A run | Seconds in a timing", "src/engine/sim/timed/settings.rs", &["const MAX_DURATION", "from_secs"]),
    ("A file | Size", "src/cli/file_io/read.rs", &["const MAX_FILE_MEBIBYTES", "="]),
    ("A file | Steps", RUN_SIZE, &["const MAX_PER_FILE", "steps:"]),
    ("A file | Events", RUN_SIZE, &["const MAX_PER_FILE", "events:"]),
    ("A file | Messages", RUN_SIZE, &["const MAX_PER_FILE", "messages_in_flight:"]),
    ("A file | Bytes of saved", RUN_SIZE, &["const MAX_PER_FILE", "saved_bytes:"]),
    ("A lesson | Size", LESSON_FORMAT, &["const MAX_FILE_BYTES", "="]),
    ("A lesson | Characters", LESSON_FORMAT, &["const MAX_ID_LEN", "="]),
    ("A lesson | Pages", LESSON_FORMAT, &["const MAX_PAGES", "="]),
    ("A lesson | Screens", LESSON_SIZE, &["const MAX", "screens:"]),
    ("A lesson | Steps", LESSON_SIZE, &["const MAX", "copied_steps:"]),
    ("A page | Screens", LESSON_SIZE, &["const MAX", "screens_of_largest_page:"]),
    ("A page | Characters", "src/lesson/format/page.rs", &["const MAX_TEXT_CHARS", "="]),
    ("A page | Panels", LESSON_FORMAT, &["const MAX_PANELS", "="]),
    ("A page | Wrong answers", LESSON_FORMAT, &["const MAX_WRONG_ANSWERS", "="]),
    ("A page | Parts", "src/lesson/timed_part.rs", &["const MAX_PARTS", "="]),
    ("A task | Steps", "src/lesson/task_rules.rs", &["const MAX_TASK_STEPS", "="]),
    ("A task | Predicates", LESSON_SIZE, &["const MAX", "predicates_of_largest_goal:"]),
    ("A task | Levels", "src/engine/syntax/ron_error.rs", &["const MAX_GOAL_LEVELS", "="]),
    ("A task | States", "src/lesson/task_rules.rs", &["const MAX_SEARCH_STATES", "="]),
    ("A link | Characters, if it holds a run", "web/src/link.rs", &["const MAX_RUN_LINK_BYTES", "="]),
    ("A link | Characters, if it holds a lesson", "web/src/link.rs", &["const MAX_LESSON_LINK_BYTES", "="]),
    ("A link | Size", "web/src/link.rs", &["const MAX_FILE_BYTES", "="]),
    ("The web page", "web/script/storage.js", &["const MAX_CHARACTERS_OF_RUNS", "="]),
    ("An email", "src/cli/tally/submission.rs", &["const MAX_EMAIL_DEPTH", "="]),
    ("A log | Size", "src/cli/log_check/parse.rs", &["const MAX_LOG_LINE_BYTES", "="]),
    ("A log | Acceptors", "src/cli/log_check/cluster.rs", &["const MAX_LOG_ACCEPTORS", "="]),
    ("A figure | Columns", EXPORT, &["const MAX_SCREEN_SIZE", "="]),
    ("A figure | Rows |", EXPORT, &["const MAX_SCREEN_SIZE", "=", ","]),
    ("A figure | Rows of", "src/tui/widgets/sequence/figure.rs", &["const MAX_ROWS", "="]),
    ("A figure | Cells", EXPORT, &["const MAX_ANIMATION_CELLS", "="]),
    ("Typed input | Bytes", "src/tui/app/overlay/text_input.rs", &["const MAX_INPUT_BYTES", "="]),
    ("Typed input | Size", "src/cli/plain.rs", &["const MAX_LINE_MIB", "="]),
];

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

/// Returns the first number in `text`, which may have `separator` between its digits.
fn first_number(text: &str, separator: char) -> u64 {
    let from_number = text.chars().skip_while(|char| !char.is_ascii_digit());
    let number = from_number.take_while(|&char| char.is_ascii_digit() || char == separator);
    number.filter(char::is_ascii_digit).collect::<String>().parse().unwrap()
}

#[test]
fn guide_states_the_limits_of_the_code() {
    let guide = read("docs/limits.md");
    let rows = guide.lines().filter_map(|line| line.strip_prefix("| ")).skip(1);
    for (row, (start, file, landmarks)) in rows.zip_eq(ROWS) {
        assert!(row.starts_with(start), "expected `{start}`, but found `{row}`");
        let (_, cell) = row.rsplit_once(" | ").unwrap();
        let stated = first_number(cell, ',') * if cell.contains("million") { 1_000_000 } else { 1 };
        let source = read(file);
        let code = landmarks.iter().fold(source.as_str(), |code, landmark| {
            code.split_once(landmark).unwrap_or_else(|| panic!("{file} lacks `{landmark}`")).1
        });
        assert_eq!(stated, first_number(code, '_'), "{row}");
    }
}

#[test]
fn built_in_lessons_stay_below_half_of_the_limits() {
    let max = LessonSize::MAX;
    for source in built_in_sources() {
        let (lesson, summary) = parse_and_validate(source.file, source.text).unwrap();
        let size = summary.size;
        assert_eq!(size.runs.first_reached(max.runs.percent(50)), None, "{}", source.file);
        for (used, limit) in [
            (size.screens, max.screens),
            (size.screens_of_largest_page, max.screens_of_largest_page),
            (size.predicates_of_largest_goal, max.predicates_of_largest_goal),
            (lesson.names.len(), 25_000),
        ] {
            assert!(used < limit / 2, "{}: {size:?}", source.file);
        }
    }
}

fn scenario(fields: &str) -> String {
    format!("Scenario(format: 1, {fields})")
}

/// Returns a lesson with `count` pages, each of which has `fields`.
fn lesson(count: usize, fields: &str) -> String {
    let pages = (0..count).map(|index| format!(r#"Page(title: "p{index}", {fields})"#)).join(",");
    format!(r#"Lesson(format: 1, id: "x", title: "X", pages: [{pages}])"#)
}

fn stages(count: usize) -> String {
    format!("kind: Demo(stages: [{}])", r#"(say: "a"),"#.repeat(count))
}

fn task(goal: &str, fields: &str) -> String {
    format!(r#"kind: Task(goal: {goal}, allow: [crash], solution: ["crash A0"], {fields})"#)
}

/// A cluster that begins with about ten thousand messages in flight.
const BUSY_CLUSTER: &str = "cluster: (acceptors: 99, leaders: 99), options: (start: run)";

#[test]
fn file_past_a_limit_is_refused_with_that_limit() {
    let directory = tempdir().unwrap();
    let branch = format!(r#"(run: 0, after: 0, actions: ["{}"]),"#, "wait;".repeat(500));
    let timetable = r#""at 0s","#.repeat(200);
    let names = (0..=25_000).map(|index| format!("\"n{index}\"")).join(",");
    let hints = format!("hints: [{}]", r#""a","#.repeat(1000));
    let large_goal = format!("Any([{}])", "Chosen(9, _),".repeat(300));
    let deep_goal = format!("{}Up(_){}", "Not(".repeat(200), ")".repeat(200));
    let elections = "elect L0;".repeat(400);
    for (text, limit) in [
        (scenario(&format!(r#"actions: ["{}"]"#, "wait;".repeat(30_000))), "25000 steps"),
        (scenario(&format!("branches: [{}]", branch.repeat(301))), "150000 steps"),
        (scenario(&format!("{BUSY_CLUSTER}, timetable: [{timetable}]")), "1 million events"),
        (lesson(200, &format!("start: NewRun({BUSY_CLUSTER})")), "1 million events"),
        (
            scenario(&format!(r#"{BUSY_CLUSTER}, actions: ["{elections}{elections}"]"#)),
            "20 million messages in flight",
        ),
        (scenario(&format!("names: [{names}]")), "the limit is 25000"),
        (lesson(1, &stages(1000)), "a page can have at most 1000 screens"),
        (lesson(1, &task(r#"Not(Up("A0"))"#, &hints)), "a page can have at most 1000 screens"),
        (lesson(6, &stages(999)), "a lesson can have at most 5000 screens"),
        (lesson(1, &task(&large_goal, "")), "301 predicates, but the limit is 300"),
        (lesson(1, &task(&deep_goal, "")), "at most 25 levels"),
    ] {
        fs::write(directory.path().join("x.ron"), text).unwrap();
        let result = paxoscope(directory.path(), &["check", "x.ron"]);
        assert!(result.err.contains(limit), "{limit}: {result:?}");
        assert_eq!(result.code, Some(2));
    }
}

#[test]
fn lesson_can_plot_four_long_duels() {
    let timetable = r#"["at 120s with timeout=100 back-off=at-once: elect L0", "at 138s"]"#;
    let plot =
        format!(r#"timed: (cluster: (clients: 2), parts: [(say: "a", timetable: {timetable})])"#);
    parse_and_validate("x.ron", &lesson(4, &plot)).unwrap();
}

#[test]
fn goal_with_as_many_levels_as_the_guide_allows_is_accepted() {
    let goal = format!(r#"{}Not(Up("A0")){}"#, "All([".repeat(24), "])".repeat(24));
    let fields = format!(r#"dead_ends: [(when: {goal}, say: "a")]"#);
    parse_and_validate("x.ron", &lesson(1, &task(&goal, &fields))).unwrap();
}

#[test]
fn saved_attempts_past_the_limit_are_kept_and_the_lesson_opens() {
    let page = task(r#"Not(Up("A0"))"#, "");
    let lesson = Arc::new(Lesson::parse("x.ron", &lesson(1, &page)).unwrap());
    // Seven of these attempts use up the budget. Only the eighth still matches the task.
    let attempt = |is_solution, last: &str| SavedAttempt {
        page: "p0".to_owned(),
        is_solution,
        actions: vec!["wait;".repeat(21_500), last.to_owned()],
    };
    let failed = (0..7).map(|key| attempt(true, &format!("Get k{key}")));
    let mut progress = Tui::lesson(&lesson).saved_progress();
    progress.outdated_attempts.extend(failed);
    progress.outdated_attempts.insert(attempt(false, "crash A1"));

    let mut library = ContentLibrary::default();
    library.update_from_saved_data(&SaveData::LessonProgress(progress.clone()));
    let tui = Tui::of(Session::resume_lesson(&lesson, &library).unwrap());
    assert_eq!(tui.step_number(), 0);
    assert_eq!(tui.saved_progress().outdated_attempts, progress.outdated_attempts);
}

#[test]
fn saved_attempt_past_the_limit_is_not_blamed_on_an_edit() {
    let page = format!("start: NewRun(), {}", task(r#"Not(Up("A0"))"#, ""));
    let lesson = Arc::new(Lesson::parse("x.ron", &lesson(8, &page)).unwrap());
    let mut progress = Tui::lesson(&lesson).saved_progress();
    progress.attempts.extend((0..8).map(|page| (format!("p{page}"), vec!["wait;".repeat(21_500)])));
    let library = ContentLibrary::default();
    let mut tui =
        Tui::of(Session::lesson_with_progress(&lesson, &library, Some(&progress)).unwrap());
    assert!(!tui.does_not_show("has changed").saved_progress().outdated_attempts.is_empty());
}

#[test]
fn animation_with_too_many_cells_is_refused() {
    let directory = tempdir().unwrap();
    let run = scenario(&format!(r#"actions: ["{}"]"#, "wait;".repeat(100)));
    let arguments = "export - --step 0 --end-step 100 --size 500x200".split(' ').collect_vec();
    let result = with_stdin(directory.path(), &arguments, run.as_bytes());
    assert!(result.err.contains("at most 100 frames"), "{}", result.err);
}

#[test]
fn long_line_is_refused_instead_of_being_cut() {
    let directory = tempdir().unwrap();
    let arguments = ["sandbox", "--acceptors", "13", "--plain"];
    let play = |line: String| with_stdin(directory.path(), &arguments, line.as_bytes());
    let longest = format!("{} crash A12\n", "wait;".repeat(798));
    assert!(play(longest).out.contains("A12 crashes"));
    let refused = play(format!("{}  crash A12\n", "wait;".repeat(798))).out;
    assert!(refused.contains("4000 bytes") && !refused.contains("crashes"), "{refused}");
    let endless = play("x".repeat(2 << 20));
    assert!(endless.err.contains("1 MiB"), "{}", endless.err);
}
