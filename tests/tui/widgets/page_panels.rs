//! The panels that a lesson's page can show: pseudocode, a sequence diagram, and the *strip*, which
//! has a row of slots for each replica.

use paxoscope::engine::narration::ViewOptions;
use paxoscope::engine::narration::pseudocode::{ExecutedLine, LineStatus, executed_handlers};
use paxoscope::engine::protocol::{ProtocolOptions, Slot};
use paxoscope::engine::sim::{Setup, State};
use paxoscope::lesson::pseudocode_with_lesson_links;
use paxoscope::tui::scene::picture::Prominence;
use paxoscope::tui::widgets::{self, Overflow, STANDARD_SCREEN_SIZE};

use crate::common::random_run::Schedule;
use crate::common::screen::Tui;
use crate::scaled_case_count;
use crate::tui::fixtures::{DrawnScreen, for_each_lesson_frame, sandbox};

const LATE_P1A: &str = r#"Page(
    title: "T", shows: ["leaders.ballot_num", "A0.ballot_num"], panels: [code],
    setup: ["elect L0; elect L1; deliver L1>A0"],
    kind: Question(
        ask: "What now?", right: (text: "Reject", why: "W"), wrong: [(text: "Adopt", why: "W")],
        position: 1, actions: ["deliver L0>A0"],
    ),
)"#;

/// A, B and A again are chosen in slots 1 to 3. R0 knows only slot 2, and R1 knows all three.
const GAP: &str = r#"setup: [
    "elect L0; deliver all; propose L0 1 put k a; propose L0 2 put k b; propose L0 3 A",
    "phase2 L0 A0 A1; deliver L0>R0 decision(2)",
    "deliver L0>R1 decision(1); deliver L0>R1 decision(2); deliver L0>R1 decision(3)",
]"#;

/// Opens a page that shows the strip for [`GAP`]. `details` configures the panel, and `rest` holds
/// the page's other fields.
fn strip_page(details: &str, rest: &str) -> Tui {
    Tui::pages(&format!(
        r#"Page(title: "T", say: "S", shows: ["chosen"], panels: [log({details})], {GAP}, {rest})"#
    ))
}

#[test]
fn open_question_shows_the_handler_but_not_its_outcome() {
    let mut tui = Tui::pages(LATE_P1A);
    tui.shows("if b > ballot_num")
        .shows("b = 0.0")
        .shows("Code of A0")
        .shows("before: ballot_num = 0.1");
    tui.does_not_show("▌").does_not_show("no:");
    tui.press("2").does_not_show("no:");
    tui.press("1").shows("▌").shows("no: 0.0 < 0.1");
}

#[test]
fn code_and_picture_are_about_the_same_message() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", shows: ["acceptors.ballot_num"], panels: [code],
        setup: ["elect L0; deliver L0>A2"],
        kind: Walkthrough(actions: ["deliver L0>A0", "deliver L0>A1"]))"#,
    );
    for (key, receiver, has_run) in [("", "A0", false), ("space", "A0", true)] {
        let scene = tui.press(key).scene();
        let next = scene.picture.messages.iter().find(|message| message.is_next);
        let subject = scene.picture.messages.iter().find(|message| message.is_subject_of_picture);
        let subject = subject.or(next).unwrap();
        assert!([subject.envelope.from, subject.envelope.to].contains(&receiver.parse().unwrap()));
        assert!(
            !scene
                .picture
                .messages
                .iter()
                .any(|message| message.prominence == Prominence::Highlighted
                    && message.envelope != subject.envelope)
        );
        assert_eq!(scene.code.unwrap().lines[0].status == LineStatus::Ran, has_run);
    }
}

#[test]
fn code_is_shown_in_plain_output_on_a_phone_and_after_the_users_own_steps() {
    let mut tui = Tui::pages(LATE_P1A);
    let has_code = |text: &str| text.contains("p1b(ballot_num");
    assert!(has_code(&tui.description()));
    let (phone, _) =
        widgets::screens::phone::render_cluster_if_visible(&tui.app, (40, 12)).unwrap();
    assert!(has_code(&widgets::buffer_to_string(&phone)));
    tui.enter(":", "duplicate L0>A0; deliver L0>A0");
    assert!(tui.shows("no: 0.0 < 0.1").is_in_experiment());
}

/// Returns the depth of the indentation of `line`.
fn indentation(line: &ExecutedLine) -> usize {
    line.text.len() - line.text.trim_start().len()
}

#[test]
fn no_line_of_code_that_must_have_run_is_shown_as_skipped() {
    for seed in crate::seeds(scaled_case_count(40)) {
        let mut state = State::new(&Setup::default()).unwrap();
        let mut schedule = Schedule::new(seed, Schedule::FAULTS);
        for _ in 0..400 {
            let step = state.step(schedule.next(&state.world).unwrap()).unwrap();
            let code = executed_handlers(&ViewOptions::default(), &step);
            for (above, line) in code.iter().zip(code.iter().skip(1)) {
                // If a line ran, the next line must run too in two cases: it is at the same level
                // and is not an `else`, or it starts the body of a condition that held.
                let is_unconditional = indentation(line) == indentation(above)
                    && !line.is_header
                    && !line.text.trim_start().starts_with("else");
                let follows_true_condition =
                    above.annotations.iter().any(|annotation| annotation.holds == Some(true))
                        && indentation(line) > indentation(above);
                if above.status == LineStatus::Ran && (is_unconditional || follows_true_condition) {
                    assert_ne!(line.status, LineStatus::Skipped, "{code:#?}");
                }
            }
            state = step.after;
        }
    }
}

#[test]
fn strip_explains_only_the_marks_that_it_uses() {
    let mut tui = strip_page("", "");
    tui.shows("│   gap   │").shows("(B) = behind a gap");
    tui.shows("-A- = skipped").does_not_show("proposed");
    tui.does_not_show("WINDOW").does_not_show("slot_out");
    let mut detailed = strip_page("counters: true, window: true, acceptors: true", "");
    insta::assert_snapshot!(detailed.resize(80, 24).text());
}

#[test]
fn open_question_hides_the_row_of_chosen_commands() {
    let question = r#"kind: Question(ask: "Q", right: (text: "R", why: "W"),
        wrong: [(text: "X", why: "W")], position: 1)"#;
    let mut tui = strip_page("", question);
    tui.does_not_show("chosen").press("1").shows("chosen");
}

#[test]
fn panel_that_leaves_no_room_for_the_boxes_is_reported_as_an_overflow() {
    let overflow = |shows: &str| {
        let tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "S", {shows} panels: [code], setup: ["elect L0; deliver L0>A0"],
            kind: Demo(actions: ["deliver A0>L0"]))"#
        ));
        widgets::lesson_frame_overflow(&tui.app, STANDARD_SCREEN_SIZE)
    };
    assert_eq!(overflow(r#"shows: ["L0.ballot_num"],"#), None);
    assert_eq!(overflow(""), Some(Overflow::CodeOrLogPanel));
}

#[test]
fn events_panel_does_not_name_a_hidden_bug() {
    let page = |shows: &str| {
        let mut tui = Tui::pages(&format!(
            r#"Page(title: "T", say: "S", shows: [{shows}], setup: ["option bugs +amnesia"])"#
        ));
        tui.press("tab").text()
    };
    assert!(page(r#""rules", "A0.accepted""#).contains("amnesia"));
    assert!(!page(r#""A0.accepted""#).contains("amnesia"));
}

#[test]
fn large_slot_window_does_not_push_the_log_out_of_the_strip() {
    let widen = r#"kind: Demo(actions: ["option window 30"])"#;
    strip_page("window: true", widen).shows("-A-");
}

#[test]
fn page_without_actions_draws_the_diagram_of_its_setup() {
    let page =
        r#"Page(title: "T", say: "S", panels: [sequence], setup: ["elect L0; deliver all"])"#;
    Tui::pages(page).shows("p1a(0.0)");
}

#[test]
fn code_says_why_a_pending_request_is_not_queued_again() {
    let page = r#"Page(title: "T", say: "S", shows: ["R0.proposals"], panels: [code],
        setup: ["option duplicate_request answer; put k v; duplicate C0>R0; deliver C0>R0"],
        kind: Demo(actions: ["deliver C0>R0"]))"#;
    Tui::pages(page).shows("no: A is pending");
}

#[test]
fn plain_output_lists_the_messages_of_a_diagram_even_if_the_last_step_is_hidden() {
    let tui = Tui::pages(
        r#"Page(title: "T", say: "S", panels: [sequence], hides_last_step: true,
        setup: ["elect L0; deliver all"])"#,
    );
    let text = tui.description();
    assert!(text.contains("L0 to A0, A1 and A2: p1a(0.0)"), "{text}");
}

#[test]
fn code_of_a_scout_that_wins_leaves_out_its_leaders_code() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", shows: ["L0.ballot_num"], panels: [code],
        setup: ["elect L0; phase1 L0 A0; deliver L0>A1"], kind: Demo(actions: ["deliver A1>L0"]))"#,
    );
    tui.shows("Code of L0's scout").shows("before: b = 0.0, waitfor = {A1, A2}, n = 3");
    tui.shows("│ waitfor = {A2}").shows("│ yes: 1 < 3/2");
    assert_eq!(tui.scene().code.unwrap().lines.iter().filter(|line| line.is_header).count(), 1);
}

#[test]
fn only_the_replica_that_is_furthest_behind_shows_its_window_and_counters() {
    let tui = strip_page("counters: true, window: true", "");
    for text in [tui.text(), tui.description()] {
        assert_eq!(text.matches("WINDOW").count(), 1, "{text}");
        assert!(text.contains("R0's") && !text.contains("R1's"), "{text}");
    }
    assert!(tui.description().contains("R0, slot 1: a gap"));
}

#[test]
fn overlap_of_m_and_n_appears_with_the_promises() {
    let mut tui = Tui::pages(
        r#"Page(title: "T", shows: ["chosen", "acceptors.accepted"], proof: (m: "0.0", n: "0.1"),
        setup: ["propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1; elect L1"],
        hides_last_step: true,
        kind: Question(ask: "Q", right: (text: "R", why: "W"), wrong: [(text: "X", why: "W")], position: 1,
        actions: ["phase1 L1 A1 A2"]))"#,
    );
    tui.press("2").shows("n 0.1    ·   ·   ·").does_not_show("promised").does_not_show("overlap");
    assert!(!tui.description().contains("promised n"));
    tui.press("1").shows("n 0.1    ·   ●   ●  promised").shows("m 0.0 A  ✓   ✓   ·  chosen");
    tui.shows("     ↑      overlap");
    assert!(tui.description().contains("Overlap: A1 voted in m"));
}

#[test]
fn figures_of_the_lessons_leave_the_boxes_their_room_and_are_spoken_without_frames() {
    for_each_lesson_frame(|tui| {
        let proof = tui.frame().page_spec().proof;
        if proof.is_none() && !tui.scene().has_code_or_log_panel() {
            return;
        }
        let (screen, description) = (DrawnScreen::of(tui), tui.description());
        assert!(screen.nodes().all(|(_, area)| area.height > 1), "{screen}");
        assert!(!description.contains(['│', '─', '▌', '↑']), "{description}");
        if let Some(proof) = proof {
            tui.shows(&format!("m {} ", proof.m));
        }
    });
}

#[test]
fn new_sandbox_says_what_each_role_is_for_until_its_first_step() {
    let mut tui = sandbox();
    tui.shows("Replicas perform").shows("Leaders put").shows("Acceptors vote");
    tui.press("space").does_not_show("Replicas perform");
}

#[test]
fn real_votes_are_not_called_impossible_with_a_hypothetical_one() {
    let mut tui = sandbox();
    tui.apply(
        "propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1; elect L1; deliver L1>A2",
    );
    tui.enter(":", "reach A2 0.0 A").shows("✓? is impossible");
}

#[test]
fn pseudocode_starts_at_the_first_slot_of_the_run() {
    for (first_slot, text) in [(1, "1"), (0, "the first slot")] {
        let options = ProtocolOptions { first_slot: Slot(first_slot), ..Default::default() };
        let expected = format!("replica: slot_in = slot_out = {text}");
        assert!(pseudocode_with_lesson_links(&options).iter().any(|line| line.text == expected));
    }
}
