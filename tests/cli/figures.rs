//! Tests of the figures that `paxoscope export` draws of a run, as SVG or as text.

use itertools::Itertools;
use paxoscope::engine::sim::Envelope;
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::run_from_scenario;

use crate::common::binary::{paxoscope, with_stdin};

/// L0 crashes while its p2a messages are in flight. One is duplicated and one is lost.
const CRASH: &str = r#"(format: 1, cluster: (leaders: 1), actions: [
    "propose L0 1 put k v; elect L0; phase1 L0 A0 A1; crash L0",
    "duplicate L0>A1 p2a; deliver L0>A1 p2a; drop L0>A2 p2a; deliver L0>A1 p2a",
])"#;

#[track_caller]
fn export(scenario: &str, arguments: &[&str]) -> String {
    let directory = tempfile::tempdir().unwrap();
    let arguments = [&["export", "-"], arguments].concat();
    let output = with_stdin(directory.path(), &arguments, scenario.as_bytes());
    assert_eq!(output.code, Some(0), "{}", output.err);
    output.out
}

fn sequence_text(scenario: &str, arguments: &[&str]) -> String {
    export(scenario, &[&["--view=sequence", "--format=text"], arguments].concat())
}

/// Returns the vertical position at which each arrow of an SVG diagram begins.
fn arrow_origins(svg: &str) -> Vec<&str> {
    svg.split("translate(").skip(1).map(|rest| rest.split([' ', ')']).nth(1).unwrap()).collect()
}

#[test]
fn sequence_diagram_accounts_for_every_message() {
    insta::assert_snapshot!(sequence_text(CRASH, &[]));
}

#[test]
fn arrow_leaves_its_sender_in_the_step_that_sent_it() {
    let svg = export(CRASH, &["--view=sequence"]);
    let origins = arrow_origins(&svg);
    // Two p1a from step 2, their replies from steps 3 and 4, and three p2a from step 6.
    let rows = [2, 2, 3, 4, 6, 6, 6].map(|step| (37 + 18 * step).to_string());
    assert_eq!(origins, rows);
    assert_eq!(svg.matches("stroke-dasharray").count(), 1);
}

#[test]
fn sequence_diagram_has_all_steps_unless_a_range_is_given() {
    let elections = "elect L0; deliver all; ".repeat(40);
    let scenario = format!("(format: 1, actions: [\"{elections}elect L1\"])");
    let numbers = |arguments: &[&str]| -> Vec<u32> {
        let text = sequence_text(&scenario, arguments);
        let first_words = text.lines().filter_map(|row| row.split_whitespace().next());
        first_words.filter_map(|word| word.parse().ok()).collect()
    };
    assert_eq!(numbers(&[]), (1..=281).collect::<Vec<_>>());
    assert_eq!(numbers(&["--step=3", "--end-step=5"]), [3, 4, 5]);
}

#[test]
fn figure_of_a_page_grows_until_every_step_of_its_sequence_diagram_fits() {
    for panels in ["sequence", "sequence, costs"] {
        let lesson = format!(
            r#"Lesson(format: 1, id: "takeover", title: "A takeover", about: "A long diagram.",
                shows: ["leaders.ballot_num", "acceptors.ballot_num"],
                pages: [Page(title: "What does L1 propose?", say: "L1 took over.", panels: [{panels}],
                    setup: ["propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0; crash L0",
                        "propose L1 1 B; elect L1; phase1 L1 A0 A2; phase2 L1 A0 A2"])])"#
        );
        let first_step = "L0 records A for slot 1";
        let figure = export(&lesson, &["--format=text"]);
        assert!(figure.lines().nth(1).unwrap().contains(first_step), "{figure}");
        assert!(panels != "sequence" || figure.lines().count() <= 26, "{figure}");
        assert!(!export(&lesson, &["--format=text", "--size=80x24"]).contains(first_step));
    }
}

#[test]
fn sequence_diagram_of_a_timed_run_shows_times() {
    let directory = tempfile::tempdir().unwrap();
    let simulate = ["simulate", "--seconds=1", "--save", "run.ron"];
    assert_eq!(with_stdin(directory.path(), &simulate, b"").code, Some(0));
    let run = std::fs::read_to_string(directory.path().join("run.ron")).unwrap();
    let text = sequence_text(&run, &["--step=30"]);
    let mut second_column = text.lines().filter_map(|row| row.split_whitespace().nth(1));
    assert_eq!(second_column.next(), Some("ms"));
    let times: Vec<u32> = second_column.filter_map(|word| word.parse().ok()).collect();
    assert!(times.len() == 30 && times.is_sorted() && times[29] > 0, "{text}");
}

/// Five acceptors, with pvalues and messages of four ballots.
const FOUR_BALLOTS: &str = r#"(format: 1, names: ["x", "y"], cluster: (acceptors: 5), actions: [
    "propose L0 1 put k x; elect L0 18.0; phase1 L0 A0 A3 A4; phase2 L0 A4",
    "propose L1 1 put k y; elect L1 19.1; phase1 L1 A0 A1 A2; phase2 L1 A2",
    "elect L0 20.0; phase1 L0 A0 A3 A4; phase2 L0 A0 A3",
    "elect L1 22.1; phase1 L1 A1 A2 A4; phase2 L1 A2",
])"#;

#[test]
fn cluster_figure_has_no_delivery_keys_or_selection() {
    insta::assert_snapshot!(export(FOUR_BALLOTS, &["--format=text"]));
    let svg = export(FOUR_BALLOTS, &["--light"]);
    assert!(!svg.contains("fill=\"#1e1e1e\"/>"), "a cell is reversed");
}

#[test]
fn cluster_figure_marks_a_replaced_proposal_but_no_other_change() {
    let directory = tempfile::tempdir().unwrap();
    let arguments = ["export", "slides/23", "--step=2", "--format=text"];
    let figure = paxoscope(directory.path(), &arguments).out;
    assert!(figure.contains("B → A"), "{figure}");
    assert_eq!(figure.matches(" → ").count(), 1, "{figure}");
    assert!(!figure.contains("beats"), "{figure}");
}

#[test]
fn figure_of_an_open_question_or_task_does_not_mark_a_replaced_proposal() {
    let directory = tempfile::tempdir().unwrap();
    for kind in [
        r#"Question(ask: "Which?", right: (text: "A", why: "Yes."), wrong: [(text: "B", why: "No.")])"#,
        r#"Task(goal: Accepted("A0", "0.1", 1, _), solution: ["deliver L1>A0"])"#,
    ] {
        let lesson = format!(
            r#"Lesson(format: 1, id: "quiz", title: "Q", pages: [Page(title: "T", setup: [
                "propose L0 1 put k a; elect L0; deliver all",
                "propose L1 1 put k b; elect L1; phase1 L1 A0 A1",
            ], kind: {kind})])"#
        );
        std::fs::write(directory.path().join("quiz.ron"), lesson).unwrap();
        let export_view = |view| {
            paxoscope(directory.path(), &["export", "quiz.ron", "--format=text", "--view", view])
                .out
        };
        let (screen, figure) = (export_view("screen"), export_view("cluster"));
        assert!(screen.contains("B → A"), "{screen}");
        assert!(figure.contains("Leader L1") && !figure.contains("B → A"), "{figure}");
    }
}

#[test]
fn acceptors_figure_shows_only_the_acceptors() {
    insta::assert_snapshot!(export(FOUR_BALLOTS, &["--view=acceptors", "--format=text"]));
}

#[test]
fn votes_figure_does_not_say_whether_a_command_is_chosen() {
    for (voters, votes) in [("A0", 1), ("A0 A1", 2)] {
        let actions =
            format!("propose L0 1 put k v; elect L0; phase1 L0 A0 A1; phase2 L0 {voters}");
        let scenario = format!("(format: 1, actions: [{actions:?}])");
        let figure = export(&scenario, &["--view=votes", "--format=text"]);
        assert_eq!(figure.matches('✓').count(), votes, "{figure}");
        assert!(!figure.contains("chosen"), "{figure}");
    }
}

#[test]
fn votes_figure_of_a_task_is_about_the_slot_of_the_task() {
    let directory = tempfile::tempdir().unwrap();
    let arguments = ["export", "roles/9", "--view=votes", "--format=text"];
    let output = with_stdin(directory.path(), &arguments, b"");
    assert!(output.out.contains("Slot 2"), "{}{}", output.out, output.err);
}

#[test]
fn cluster_figure_shows_every_message_and_pvalue_in_full() {
    let proposals: String = (1..=12).map(|slot| format!("propose L0 {slot} noop; ")).collect();
    for (cluster, fault) in [
        ("acceptors: 3", "crash A0"),
        ("acceptors: 9, leaders: 5, replicas: 5", "partition L1 A0 A1"),
        ("servers: 3", "crash S1"),
    ] {
        let actions = format!("elect L0; deliver all; {proposals} deliver all; elect L1; {fault}");
        let scenario = format!("(format: 1, cluster: ({cluster}), actions: [{actions:?}])");
        let text = export(&scenario, &["--format=text"]);
        let setup = Scenario::parse("", &scenario).unwrap();
        let mut run = run_from_scenario(&setup).unwrap();
        run.jump_to_end();
        // A label on a wire doesn't name its sender or receiver. Messages with the same text can't
        // be told apart, so count them.
        let messages = run.world().network().all_copies();
        for (message, count) in messages.counts_by(|Envelope { message, .. }| message.to_string()) {
            assert_eq!(text.matches(&message).count(), count, "{message}:\n{text}");
        }
        for label in text.split(['▾', '▿', '▹', '◃']).skip(1) {
            assert!(label.starts_with(" L1"), "a label without a wire lacks its sender:\n{text}");
        }
        let pvalues = text.replace(", ", ",").matches("⟨0.0,").count();
        assert_eq!(pvalues, 12 * run.world().acceptors().len(), "{text}");
        assert!(!text.contains(['…', '+']), "{text}");
    }
}

#[test]
fn plot_marks_a_reconfiguration() {
    let directory = tempfile::tempdir().unwrap();
    let lesson = r#"Lesson(format: 1, id: "swap", title: "S", pages: [Page(title: "T", timed: (
        cluster: (acceptors: 5),
        parts: [(say: "S", timetable: ["at 4s: submit C0 Reconfigure A0 A1 A2", "at 6s"])],
    ))])"#;
    std::fs::write(directory.path().join("swap.ron"), lesson).unwrap();
    let arguments = ["export", "swap.ron", "--format", "text"];
    let figure = paxoscope(directory.path(), &arguments).out;
    assert!(figure.contains("4 s: reconfigure to 3 acceptors"), "{figure}");
}

#[test]
fn figure_of_a_timed_page_is_its_plot_with_every_change_labeled() {
    let directory = tempfile::tempdir().unwrap();
    let latency = r#"Lesson(format: 1, id: "latency", title: "L", pages: [Page(title: "T", timed: (
        plot: latency, parts: [(say: "S", timetable: ["at 2s: slow A2", "at 4s: crash A0", "at 6s"])],
    ))])"#;
    std::fs::write(directory.path().join("latency.ron"), latency).unwrap();
    for (page, step, texts) in [
        ("slides/29", "8", &["5 s: retry at once", "11 s: fixed back-off", "Elections: 0"][..]),
        ("latency.ron/1", "0", &["Latency", "2 s: A2 is slow", "4 s: A0 crashes"]),
        ("dueling-leaders/14", "1", &["0 s: timeout 100 ms", "7 s: adaptive back-off"]),
        ("garbage-collection/7", "1", &["18 s: set garbage_collection true"]),
    ] {
        for view in ["cluster", "screen"] {
            let arguments = ["export", page, "--step", step, "--view", view, "--format", "text"];
            let figure = paxoscope(directory.path(), &arguments).out;
            assert!(texts.iter().all(|text| figure.contains(text)), "{figure}");
            assert!(figure.lines().all(|row| row.chars().count() <= 80), "{figure}");
        }
    }
}

#[test]
fn impossible_state_can_be_drawn_by_way_of_a_bug() {
    let directory = tempfile::tempdir().unwrap();
    let keys = ":option bugs +ignore_pvalues\n:reach A0 1.0 A, A1 2.0 B, A2 3.0 C\nend\n:save q\n";
    with_stdin(directory.path(), &["--plain", "sandbox"], keys.as_bytes());
    let run = std::fs::read_to_string(directory.path().join("q.ron")).unwrap();
    insta::assert_snapshot!(export(&run, &["--view=acceptors", "--format=text"]));
}

#[test]
fn votes_figure_has_the_grid_even_if_the_slide_does_not_draw_it() {
    let directory = tempfile::tempdir().unwrap();
    let arguments = ["export", "slides/33", "--view=votes", "--format=text"];
    let output = paxoscope(directory.path(), &arguments);
    assert!(output.out.contains("accepted by") && output.out.contains('✓'), "{output:?}");
}

#[test]
fn student_handout_is_written_to_a_new_file_and_does_not_narrate_the_step_of_a_question() {
    let directory = tempfile::tempdir().unwrap();
    let lesson = r#"Lesson(format: 1, id: "quiz", title: "Q", setup: [
        "propose L0 1 put k a; elect L0; deliver all",
        "propose L1 1 put k b; elect L1; phase1 L1 A0; deliver L1>A1",
    ], pages: [
        Page(title: "Which?", kind: Question(ask: "Which?", right: (text: "A", why: "Yes."),
            wrong: [(text: "B", why: "No.")], actions: ["deliver A1>L1"])),
        Page(title: "Go on", kind: Task(goal: Accepted("A0", "0.1", 1, _), solution: ["deliver L1>A0"])),
    ])"#;
    std::fs::write(directory.path().join("quiz.ron"), lesson).unwrap();
    let arguments = ["handout", "quiz.ron", "--no-answers", "-o", "quiz.html"];
    assert_eq!(paxoscope(directory.path(), &arguments).out, "");
    let for_students = std::fs::read_to_string(directory.path().join("quiz.html")).unwrap();
    let for_lecturer = paxoscope(directory.path(), &["handout", "quiz.ron"]).out;
    for spoiler in ["must propose A", "B → A"] {
        assert!(
            for_lecturer.contains(spoiler) && !for_students.contains(spoiler),
            "{for_students}"
        );
    }
}

#[test]
fn drawing_into_which_a_figure_was_pasted_is_not_replaced() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("poster.svg");
    let export = |arguments: &[&str]| {
        paxoscope(directory.path(), &[&["export", "-o", "poster.svg"], arguments].concat())
    };
    // An earlier figure is replaced, whatever its size, title and colors.
    for arguments in [&["slides/9"][..], &["slides/32", "--light"], &["slides/9"]] {
        assert_eq!(export(arguments).code, Some(0), "{arguments:?}");
    }
    let figure = std::fs::read_to_string(&path).unwrap();
    let poster = format!("<svg xmlns=\"http://www.w3.org/2000/svg\">\n{figure}</svg>\n");
    std::fs::write(&path, &poster).unwrap();
    assert_ne!(export(&["slides/9"]).code, Some(0));
    assert_eq!(std::fs::read_to_string(&path).unwrap(), poster);
}
