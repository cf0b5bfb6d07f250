//! Tests of `new-lesson --from`, which turns a saved run or a built-in lesson into a new lesson
//! file.
//!
//! The tests record runs with these keys: `C` attaches a caption to the current step, `c` crashes a
//! node, `>` runs to the next notable step (such as an election result), and `v` sets up a takeover
//! between leaders with rival commands.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::sync::Arc;

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::Setup;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::timeline::{RunTree, scenario_from_run};
use paxoscope::lesson::format::{Lesson, strip_markdown};
use paxoscope::lesson::{Recording, lesson_frames, parse_and_validate};
use tempfile::tempdir;

use crate::common::binary::{ProcessOutput, paxoscope, with_stdin};
use crate::common::random_run::Schedule;
use crate::common::screen::Tui;
use crate::scaled_case_count;

fn make_lesson(dir: &Path, run: &str) -> ProcessOutput {
    fs::write(dir.join("run.ron"), run).unwrap();
    paxoscope(dir, &["new-lesson", "-", "--from", "run.ron"])
}

fn parse(output: &ProcessOutput) -> Arc<Lesson> {
    assert_eq!(output.code, Some(0), "{}", output.err);
    Arc::new(Lesson::parse("made.ron", &output.out).unwrap())
}

#[test]
fn each_caption_becomes_a_page_with_short_actions() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press(">").enter("C", "L0 is in charge.");
    tui.press("> c L 0").enter("C", "Now it \"crashes\" with a ` in its hand.");
    tui.press("left c A 0").enter("C", "Or an acceptor does.");
    let output = make_lesson(tempdir().unwrap().path(), &tui.saved());
    assert!(output.out.contains("\"phase1 L0 A0 A1\""), "{}", output.out);
    assert!(output.out.contains("\"phase2 L0 A0 A1\""), "{}", output.out);

    let mut lesson = Tui::lesson(&parse(&output));
    assert!(lesson.shows("L0 is in charge.").shows("1 of 3").is_active(0));
    lesson.press("space").shows("Now it \"crashes\" with a ` in");
    assert!(!lesson.is_up("L0") && lesson.is_up("A0"));
    lesson.press("space").shows("Or an acceptor does.");
    assert!(lesson.is_up("L0") && !lesson.is_up("A0"));
}

#[test]
fn captions_keep_their_order_when_the_run_is_reopened_and_captioned_again() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("crash A0; crash A1").enter("C", "Two");
    tui.press("left c A 2").enter("C", "Three");
    tui.press("q space home").enter("C", "One");
    tui.press("c L 0").enter("C", "Four");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let texts: Vec<_> = lesson.pages.iter().map(|page| &*page.say).collect();
    assert_eq!(texts, ["One", "Two", "Three", "Four"]);
}

#[test]
fn caption_is_shown_as_it_was_typed() {
    let typed = r"- 2**3  is 8, and `accepted` is **empty** \o/ \*";
    let mut tui = Tui::sandbox(Cluster::default());
    tui.enter("C", typed);
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    Tui::lesson(&lesson).shows(typed);
}

#[test]
fn random_caption_becomes_a_wrapped_raw_string_that_shows_it_unchanged() {
    let pieces =
        ["word", "é", "r", " ", " ", " a ", "\"", "#", "\\", "\\neq", "- ", "1. ", "*", "`", ">"];
    let mut wrapped_count = 0;
    for seed in crate::seeds(300) {
        let mut rng = Rng::new(seed);
        let caption: String = (0..120).map(|_| *rng.pick(&pieces).unwrap()).collect();
        let mut run = RunTree::new(Setup::default()).unwrap();
        run.set_caption(run.current_node_id(), &caption);
        let source = Recording { id: "x", title: "X", run: &run }.to_lesson_source();
        assert!(source.contains("say: r#"), "{source}");
        let (lesson, _) = parse_and_validate("x.ron", &source)
            .unwrap_or_else(|errors| panic!("{errors:?}\n{source}"));
        assert_eq!(strip_markdown(&lesson.pages[0].say), caption.trim(), "{source}");
        wrapped_count += usize::from(lesson.pages[0].say.contains('\n'));
    }
    assert!(wrapped_count > 200, "{wrapped_count}");
}

#[test]
fn caption_that_is_too_long_for_its_page_is_kept_with_a_warning() {
    let typed = "Many words. ".repeat(100);
    let mut tui = Tui::sandbox(Cluster::default());
    tui.enter("C", &typed);
    let output = make_lesson(tempdir().unwrap().path(), &tui.saved());
    assert_eq!(strip_markdown(&parse(&output).pages[0].say), typed.trim());
    assert!(output.err.contains("doesn't fit"), "{}", output.err);
}

#[test]
fn question_in_a_caption_is_answered_only_by_the_next_key() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("propose L0 1 put k v; elect L0; phase1 L0 A0 A1; deliver L0>A0 p2a");
    tui.apply("deliver L0>A1 p2a").enter("C", "Is it safe?");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let mut lesson = Tui::lesson(&lesson);
    lesson.shows("Is it safe?").does_not_show("chosen");
    lesson.press("space").shows("completing a majority").shows("slot 1: A is chosen");
    lesson.does_not_show("Is it safe?");
}

#[test]
fn question_about_a_takeover_is_not_answered_by_the_narration() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("v end").enter("C", "Why did L1 give up?");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let mut lesson = Tui::lesson(&lesson);
    lesson.shows("Why did L1 give up?").shows("1 of 2");
    lesson.does_not_show("must propose").does_not_show("B → A");
    lesson.press("space").shows("It must propose A, not B");
}

#[test]
fn prediction_is_followed_by_the_lecturers_own_answer() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("v end left").enter("C", "A or B?");
    tui.press("space").enter("C", "It is A.");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let texts: Vec<_> = lesson.pages.iter().map(|page| &*page.say).collect();
    assert_eq!(texts, ["A or B?", "It is A."]);
}

#[test]
fn pages_are_titled_with_their_questions_and_can_all_become_walkthroughs() {
    let dir = tempdir().unwrap();
    let run = r#"Scenario(format: 1, actions: ["elect L0", "crash A0", "crash A1"], captions: [
        (step: 0, text: "Who leads?"),
        (step: 2, text: "A0 is down. Can L0 win? Think."),
        (step: 3, text: "Now it can't."),
    ])"#;
    let output = make_lesson(dir.path(), run);
    let lesson = parse(&output);
    let titles: Vec<_> = lesson.pages.iter().map(|page| page.title.as_str()).collect();
    assert_eq!(titles, ["Who leads?", "Can L0 win?", "A1 crashes"]);

    let changed = output.out.replace("Demo(", "Walkthrough(");
    assert_ne!(changed, output.out);
    let checked = with_stdin(dir.path(), &["check", "-"], changed.as_bytes());
    assert_eq!(checked.code, Some(0), "{}", checked.err);
}

#[test]
fn lesson_about_garbage_collection_shows_the_gc_slot() {
    let run = r#"Scenario(format: 1, options: (garbage_collection: true),
        actions: ["elect L0; Put a 1; deliver all"])"#;
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), run));
    Tui::lesson(&lesson).press("end").shows("gc_slot");
}

#[test]
fn page_after_a_failover_shows_all_accepted_pvalues_on_the_standard_screen() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("> > > c L 0")
        .press_until("space", 60, |tui| tui.world().acceptors()[0].state.accepted.len() == 4)
        .enter("C", "L1 has kept A.");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let screen = Tui::lesson(&lesson).text();
    for (pvalue, votes) in [("⟨0.0,1,A⟩", 2), ("⟨0.1,1,A⟩", 3), ("⟨0.1,2,B⟩", 3), ("⟨0.1,3,C⟩", 1)]
    {
        assert_eq!(screen.matches(pvalue).count(), votes, "{pvalue}:\n{screen}");
    }
}

#[test]
fn run_without_captions_gets_a_page_per_milestone() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press("> > space");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let titles: Vec<_> = lesson.pages.iter().map(|page| page.title.as_str()).collect();
    assert_eq!(titles[..2], ["L0 is elected with ballot 0.0", "A is decided for slot 1"]);
    assert_eq!(titles.len(), 3);
}

#[test]
fn title_does_not_credit_an_election_to_the_owner_of_a_shared_ballot() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("option bugs +no_tiebreak; elect L1; phase1 L1 A0 A1");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let title = lesson.pages.last().unwrap().title.as_str();
    assert!(title.starts_with("L1 "), "{title}");
}

#[test]
fn steps_after_the_last_caption_get_a_page_per_milestone() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.press(">").enter("C", "L0 is in charge.");
    let end = tui.press("> space").world().clone();
    tui.press("c L 0 left");
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &tui.saved()));
    let titles: Vec<_> = lesson.pages.iter().map(|page| page.title.as_str()).collect();
    assert_eq!(titles.len(), 3, "{titles:?}");
    assert_eq!(titles[1], "A is decided for slot 1");
    assert_eq!(Tui::lesson(&lesson).press("space space").world(), &end, "the crash was undone");
}

#[test]
fn page_with_a_violation_names_the_invariant() {
    let run = r#"(format: 1, options: (bugs: [scout_quorum1]),
        actions: ["elect L0", "deliver L0>A0", "deliver A0>L0"])"#;
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), run));
    Tui::lesson(&lesson).shows("needs 2 acceptors at ballot");
}

#[test]
fn own_lesson_is_copied_with_a_new_id() {
    let dir = tempdir().unwrap();
    let lessons = dir.path().join(".data/paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    let own = r#"Lesson(format: 1, title: "quiz", id:"quiz", pages: [Page(title: "One")])"#;
    fs::write(lessons.join("own.ron"), own).unwrap();
    let copy = parse(&paxoscope(dir.path(), &["new-lesson", "-", "--from", "quiz"]));
    assert!(copy.id.starts_with("my-lesson-"), "{}", copy.id);
    assert_eq!(copy.title.as_str(), "quiz");
}

#[test]
fn takeover_without_captions_is_narrated_once_and_its_setup_gets_no_page() {
    let saved = Tui::sandbox(Cluster::default()).press("v").saved();
    let lesson = parse(&make_lesson(tempdir().unwrap().path(), &saved));
    let mut lesson = Tui::lesson(&lesson);
    lesson.shows("L0 is elected").press("space").shows("2 of 2");
    assert_eq!(lesson.text().matches("It must propose A").count(), 1);
}

/// Returns a run with faults and branches. It has captions if `seed` is even.
fn random_run(seed: u64) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    let mut schedule = Schedule::new(seed, Schedule::FAULTS);
    let mut rng = Rng::new(seed);
    for number in 0..90 {
        if rng.next_below(30) == 0 {
            run.jump_to_step(run.step_number().saturating_sub(5));
        }
        let Some(action) = schedule.next(run.world()) else {
            break;
        };
        run.apply(action).unwrap();
        if seed.is_multiple_of(2) && rng.next_below(15) == 0 {
            run.set_caption(run.current_node_id(), &format!("Caption {number}"));
        }
    }
    run
}

/// Asserts that the lesson made from each run shows the run's states and passes `paxoscope check`.
fn assert_random_runs_make_valid_lessons(count: u64) {
    let dir = tempdir().unwrap();
    for seed in crate::seeds(count) {
        let mut run = random_run(seed);
        let output = make_lesson(dir.path(), &scenario_from_run(&run, "Random").to_ron());
        let frames = lesson_frames(&parse(&output)).unwrap();
        let captioned: Vec<_> = run.captioned_nodes().collect();
        run.jump_to_end();
        assert!(frames.iter().any(|frame| frame.run.world() == run.world()), "seed {seed}");
        for node in captioned {
            run.jump(node);
            let frame = frames.iter().find(|frame| Some(frame.text.as_str()) == run.caption());
            assert_eq!(frame.unwrap().run.world(), run.world(), "seed {seed}");
        }
        let checked = with_stdin(dir.path(), &["check", "-"], output.out.as_bytes());
        assert_eq!(checked.code, Some(0), "seed {seed}: {}", checked.err);
    }
}

#[test]
fn random_runs_make_lessons_that_show_the_same_states() {
    assert_random_runs_make_valid_lessons(scaled_case_count(4));
}

#[test]
#[ignore = "slow"]
fn a_hundred_random_runs_make_lessons_that_show_the_same_states() {
    assert_random_runs_make_valid_lessons(100);
}

#[test]
fn default_simulation_makes_a_short_lesson() {
    let dir = tempdir().unwrap();
    paxoscope(dir.path(), &["simulate", "--save", "run.ron"]);
    let output = paxoscope(dir.path(), &["new-lesson", "-", "--from", "run.ron"]);
    assert!((3..10).contains(&parse(&output).pages.len()));
    assert_eq!(output.err, "");
}

#[test]
fn caption_late_in_a_timed_run_gets_its_page() {
    let run = r#"Scenario(format: 1, cluster: (clients: 2), timetable: ["at 13s"],
        captions: [(step: 560, text: "Much later.")])"#;
    let mut lesson = Tui::lesson(&parse(&make_lesson(tempdir().unwrap().path(), run)));
    assert_eq!(lesson.shows("Much later.").step_number(), 560);
}

#[test]
fn copy_of_the_slides_can_be_changed_and_presented_but_not_overwritten() {
    let dir = tempdir().unwrap();
    let copy = || paxoscope(dir.path(), &["new-lesson", "My Deck.ron", "--from", "slides"]);
    assert_eq!(copy().code, Some(0));
    let file = dir.path().join("My Deck.ron");
    let changed =
        fs::read_to_string(&file).unwrap().replace("Arvind Krishnamurthy", "Someone Else");
    assert!(changed.contains("id: \"my-deck-"));
    fs::write(&file, &changed).unwrap();

    assert!(copy().err.contains("already exists"));
    assert_eq!(fs::read_to_string(&file).unwrap(), changed);
    let shown = with_stdin(dir.path(), &["--plain", "slides", "My Deck.ron"], b"");
    assert!(shown.out.contains("Someone Else"), "{}{}", shown.out, shown.err);
}

#[test]
fn every_new_lesson_gets_its_own_id_whatever_its_file_is_called() {
    let dir = tempdir().unwrap();
    let long_name = format!("{}.ron", "x".repeat(100));
    let files = ["a/quiz.ron", "b/quiz.ron", "лекция.ron", "семинар.ron", &long_name];
    let mut ids = BTreeSet::new();
    for file in files {
        let path = dir.path().join(file);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        paxoscope(dir.path(), &["new-lesson", file]);
        let lesson = Lesson::parse(file, &fs::read_to_string(path).unwrap()).unwrap();
        assert!(ids.insert(lesson.id), "{file}");
    }
}

#[test]
fn copy_that_keeps_the_id_is_listed_and_reported() {
    const LESSON: &str =
        r#"Lesson(format: 1, id: "quiz", title: "Quiz", pages: [Page(title: "One", say: "Hi.")])"#;
    const CLASH: &str = "have the same id, `quiz`";
    let dir = tempdir().unwrap();
    let lessons = dir.path().join(".data/paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    let run = |arguments: &[&str]| paxoscope(dir.path(), arguments);
    let [first, second] = ["a.ron", "b.ron"].map(|name| format!(".data/paxoscope/lessons/{name}"));
    let picker = || {
        let arguments = ["--plain", "lesson", &first];
        with_stdin(dir.path(), &arguments, b"q\n4\n").out
    };
    fs::write(lessons.join("a.ron"), LESSON).unwrap();
    assert_eq!(run(&["check", &first, &first]).err, "");
    assert!(!picker().contains("same id"));

    fs::write(lessons.join("b.ron"), LESSON).unwrap();
    for (arguments, code) in [
        (&["check", &first, &second][..], 2),
        (&["check", &first], 0),
        (&["lesson"], 0),
        (&["--plain", "lesson", "quiz"], 2),
    ] {
        let output = run(arguments);
        assert_eq!(output.code, Some(code), "{arguments:?}");
        for part in ["a.ron", "b.ron", CLASH, "move it to another folder. Otherwise"] {
            assert!(output.err.contains(part), "{arguments:?}: {}", output.err);
        }
    }
    assert_eq!(run(&["lesson"]).out.matches("quiz ").count(), 2);
    assert_eq!(picker().matches("  Quiz: same id").count(), 2);
}

#[test]
fn unknown_source_is_an_error_with_a_suggestion() {
    let output = paxoscope(tempdir().unwrap().path(), &["new-lesson", "-", "--from", "slidez"]);
    assert!(output.err.contains("did you mean `slides`?"), "{}", output.err);
}

#[test]
fn walkthrough_to_a_question_hides_only_its_last_step_until_the_next_page() {
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; phase1 L0 A0 A1").enter("C", "Has L0 won?");
    let mut source = make_lesson(tempdir().unwrap().path(), &tui.saved());
    source.out = source.out.replace("kind: Demo", "kind: Walkthrough");
    let mut lesson = Tui::lesson(&parse(&source));
    lesson.press("space space").shows("A0 adopts").shows("1 of 2");
    lesson.press("space space space").shows("active: true").shows("1 of 2");
}

#[cfg(unix)]
#[test]
fn advised_command_names_the_file_in_a_way_that_a_shell_accepts() {
    let directory = tempfile::tempdir().unwrap();
    for name in ["week(1).ron", "Ann's $5.ron", "a&b.ron"] {
        paxoscope(directory.path(), &["new-lesson", name]);
        let advice = paxoscope(directory.path(), &["sandbox", name]).err;
        let script =
            format!("paxoscope() {{ printf %s \"$2\"; }}; {}", advice.split('`').nth(1).unwrap());
        let output = std::process::Command::new("sh").args(["-c", &script]).output().unwrap();
        assert_eq!(output.stdout, name.as_bytes(), "{advice}");
    }
}

#[test]
fn caption_that_is_too_long_for_a_page_is_reported_with_its_step() {
    // The stars exceed the limit only once they are escaped for Markdown.
    for caption in ["word ".repeat(900), "*".repeat(3_000)] {
        let run = format!(
            r#"(format: 1, actions: ["crash A0; crash A1"],
                captions: [(step: 1, text: "Short."), (step: 2, text: "{caption}")])"#
        );
        let error = make_lesson(tempdir().unwrap().path(), &run).err;
        assert!(error.contains("the caption of step 2 is too long"), "{error}");
    }
}

const LESSON_WITH_NOTES: &str = r#"// PRIVATE comment
Lesson(format: 1, id: "quiz", title: "Quiz", pages: [
    Page(title: "Draft", hidden: true, say: "PRIVATE draft", setup: ["elect L0"]),
    Page(title: "Who?", notes: "PRIVATE note", kind: Question(ask: "Who is a candidate?",
        position: 1, right: (text: "L0", why: "Yes."), wrong: [(text: "L1", why: "No.")])),
])"#;

fn copy_for_students(dir: &Path, file: &str, from: &str) -> ProcessOutput {
    paxoscope(dir, &["new-lesson", file, "--from", from, "--for-students"])
}

#[test]
fn copy_for_students_has_nothing_private_and_plays_like_its_source() {
    let from_windows = format!("\u{feff}{}", LESSON_WITH_NOTES.replace('\n', "\r\n"));
    for source in [LESSON_WITH_NOTES, &from_windows.replace("    ", "\t")] {
        let dir = tempdir().unwrap();
        fs::write(dir.path().join("quiz.RON"), source).unwrap();
        assert_eq!(copy_for_students(dir.path(), "copy.ron", "quiz.RON").code, Some(0));
        let printed = copy_for_students(dir.path(), "-", "quiz.RON").out;
        let play = |text: &str| {
            let student = tempdir().unwrap();
            fs::write(student.path().join("a.ron"), text).unwrap();
            let output = with_stdin(student.path(), &["--plain", "lesson", "a.ron"], b"2\nend\n");
            output.out.rsplit_once("\nResult ").expect(text).0.to_owned()
        };
        assert!(play(source).contains("\nquiz/2, wrong on the first try"));
        for copy in [fs::read_to_string(dir.path().join("copy.ron")).unwrap(), printed] {
            assert!(!copy.contains("PRIVATE"), "{copy}");
            assert_eq!(play(&copy), play(source));
        }
    }
}

#[test]
fn check_accepts_a_lesson_beside_its_copy_for_students_until_the_lesson_changes() {
    let without_notes = r#"Lesson(format: 1, id: "roles", title: "Quiz",
        pages: [Page(title: "Who?", say: "I.")])"#;
    let cases = [(LESSON_WITH_NOTES, "copy.ron"), (without_notes, "Q-For-Students.ron")];
    for ((source, copy), line_end) in itertools::iproduct!(cases, ["\n", "\r\n"]) {
        let dir = tempdir().unwrap();
        let check = |files: &[&str]| paxoscope(dir.path(), &[&["check"], files].concat());
        fs::write(dir.path().join("q.ron"), source).unwrap();
        copy_for_students(dir.path(), copy, "q.ron");
        fs::write(dir.path().join("q.ron"), source.replace('\n', line_end)).unwrap();
        for files in [&["q.ron", copy][..], &[copy, "q.ron"], &["q.ron"], &[copy]] {
            let output = check(files);
            assert_eq!((output.code, output.err.as_str()), (Some(0), ""), "{files:?}");
        }
        fs::write(dir.path().join("q.ron"), source.replace("Who?", "Which?")).unwrap();
        for (files, code) in [(&["q.ron", copy][..], 2), (&["q.ron"], 0), (&[copy], 0)] {
            let output = check(files);
            assert!(output.code == Some(code) && output.err.contains("same id"), "{output:?}");
            let advice = "or a copy for students, move it to another folder";
            assert!(output.err.contains(advice), "{output:?}");
        }
    }
}

#[test]
fn check_of_a_copy_for_students_still_warns_of_another_lesson_with_its_id() {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("quiz.ron"), LESSON_WITH_NOTES).unwrap();
    fs::write(dir.path().join("other.ron"), LESSON_WITH_NOTES.replace("Who?", "Which?")).unwrap();
    copy_for_students(dir.path(), "copy.ron", "quiz.ron");
    let warning = paxoscope(dir.path(), &["check", "copy.ron"]).err;
    assert!(warning.contains("other.ron") && warning.contains("same id"), "{warning}");
}

#[test]
fn copy_for_students_replaces_no_file_and_needs_a_lesson_that_can_be_shared() {
    let dir = tempdir().unwrap();
    let with_comment = LESSON_WITH_NOTES.replace("Yes.", r"Yes.\n\n[//]: # (PRIVATE)");
    let run = r#"Scenario(format: 1, actions: ["elect L0"])"#;
    for (name, text) in [("quiz.ron", LESSON_WITH_NOTES), ("c.ron", &with_comment), ("r.ron", run)]
    {
        fs::write(dir.path().join(name), text).unwrap();
    }
    for (output, reason) in [
        (copy_for_students(dir.path(), "quiz.ron", "quiz.ron"), "already exists"),
        (copy_for_students(dir.path(), "copy.ron", "c.ron"), "Markdown comment"),
        (copy_for_students(dir.path(), "copy.ron", "r.ron"), "r.ron is a run"),
        (copy_for_students(dir.path(), "copy.ron", "roles"), "`roles` is built in"),
        (paxoscope(dir.path(), &["new-lesson", "copy.ron", "--for-students"]), "--from"),
    ] {
        assert!(output.code == Some(2) && output.err.contains(reason), "{output:?}");
    }
    assert_eq!(fs::read_to_string(dir.path().join("quiz.ron")).unwrap(), LESSON_WITH_NOTES);
    assert!(!dir.path().join("copy.ron").exists());
}
