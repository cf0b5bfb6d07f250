//! The layout of a lesson's page: the nodes' boxes don't move, and there is room for the state and
//! the messages that the page is about.

use paxoscope::engine::protocol::{AcceptorId, LeaderId, ProcessId};
use paxoscope::lesson::FrameKind;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::scene::picture::Prominence;
use ratatui::layout::Rect;

use crate::common::screen::{Tui, lesson};
use crate::sample_in_debug_build;
use crate::tui::fixtures::{
    DrawnScreen, cluster, for_each_lesson_frame, lessons_to_page_through, sandbox, slide,
    without_whitespace,
};

fn page(id: &str, title: &str) -> Tui {
    let mut tui = Tui::lesson(&lesson(id));
    tui.enter("j", title);
    assert_eq!(tui.frame().page_spec().title.as_str(), title);
    tui
}

fn boxes(tui: &Tui) -> Vec<(ProcessId, Rect)> {
    DrawnScreen::of(tui).nodes().collect()
}

#[test]
fn no_box_moves_when_a_question_is_answered_or_a_task_is_solved() {
    for lesson in lessons_to_page_through() {
        let mut tui = Tui::lesson(&lesson);
        let frames = tui.lesson_frames();
        let exercises = frames.iter().enumerate().filter(|(_, frame)| frame.is_exercise());
        for (index, frame) in sample_in_debug_build(exercises) {
            let name = format!("{}/{}", lesson.id, frame.page);
            tui.app.seek(index);
            let before = boxes(&tui);
            match &frame.kind {
                FrameKind::Question(choices) => {
                    for digit in 1..=choices.len() {
                        tui.app.seek(index);
                        tui.press(&digit.to_string());
                        assert_eq!(boxes(&tui), before, "{name}\n{}", tui.text());
                    }
                }
                FrameKind::Task(_) => {
                    while tui.is_in_task() {
                        tui.press("page-down");
                        // A partition may move the boxes, since it adds a divider and a heading.
                        if tui.world().partition() == frame.run.world().partition() {
                            assert_eq!(boxes(&tui), before, "{name}\n{}", tui.text());
                        }
                    }
                }
                _ => {}
            }
        }
    }
}

#[test]
fn frame_of_a_very_long_page_has_room_for_its_own_messages() {
    let stage = |actions| format!(r#"(say: "Words.", actions: ["{actions}"]),"#);
    let first = ["wait", "wait", "wait", "elect L0; elect L1", "deliver all"].map(stage);
    let stages = first.concat() + &stage("wait").repeat(35);
    let mut tui = Tui::pages(&format!(
        r#"Page(title: "Long", say: "Words.", kind: Demo(stages: [{stages}]))"#
    ));
    tui.repeat("space", 4).shows("L0→A0 p1a(0.0)").shows("L1→A0 p1a(0.1)");
}

#[test]
fn mistake_in_a_task_keeps_the_boxes_and_the_goal() {
    let mut tui = page("safety", "Elect L2 without a word about A");
    tui.press("1").shows("✗ MISTAKE").shows("A1 voted first").shows("But ballots can");
    assert!(boxes(&tui).iter().all(|(_, area)| area.height > 1), "{}", tui.text());
}

#[test]
fn lesson_on_garbage_collection_shows_the_pvalues_to_be_collected() {
    let tui = Tui::lesson(&lesson("garbage-collection"));
    let contents = without_whitespace(&DrawnScreen::of(&tui).box_contents(AcceptorId(0).into()));
    assert!(contents.contains("⟨0.0,1,Ann⟩,⟨0.0,2,Bob⟩"), "{contents}");
}

#[test]
fn task_about_pmax_shows_the_delivered_p1b_and_which_pvalue_wins() {
    let mut tui = page("preemption", "Get B chosen instead of A");
    tui.press("1 1 3").shows("reported: ⟨0.0, 1, A⟩");
    tui.press("3").shows("▲ A2");
    let contents = DrawnScreen::of(&tui).box_contents(LeaderId(1).into());
    assert!(without_whitespace(&contents).contains("⟨0.1,1,B⟩beats⟨0.0,1,A⟩"), "{contents}");
}

#[test]
fn box_shows_a_pvalue_even_if_its_command_name_has_to_be_shortened() {
    for (name, shown) in [("banana", "⟨2.1,1,banana⟩"), ("watermelon", "⟨2.1,1,water…⟩")]
    {
        let mut tui = Tui::sandbox(cluster(5, 2, 2));
        tui.enter(":", &format!("reach A0 1 apple, A2 2 {name}"));
        let screen = DrawnScreen::of(tui.press("end"));
        assert!(screen.box_contents("A2".parse().unwrap()).contains(shown), "{screen}");
    }
}

#[test]
fn vote_grid_and_header_are_about_the_slot_of_the_task() {
    let mut tui = page("roles", "Serve Bob in eight deliveries");
    tui.shows("Slot 2: accepted by").shows("no votes yet").does_not_show("slot 1: Ann is chosen");
    tui.press_until("page-down", 9, |tui| !tui.is_in_task());
    tui.shows("Slot 2: accepted by").shows("slot 2: Bob is chosen");

    // This task's goal names no slot. The vote grid must not start on the solution's slot, because
    // that would give the solution away.
    let mut tui = Tui::pages(
        r#"Page(title: "T", say: "S", shows: ["L0.active", "acceptors.accepted"],
            setup: ["propose L0 1 A; propose L0 2 B; elect L0; phase1 L0 A0 A1 A2; phase2 L0 2 A0"],
            kind: Task(goal: SlotOut("R0", 2), solution: ["phase2 L0 1 A0 A1", "deliver L0>R0"]))"#,
    );
    tui.does_not_show("Slot 1: accepted by").press("1").shows("Slot 1: accepted by");
}

#[test]
fn dashed_path_of_a_delivered_reply_lines_up_with_its_arrowhead() {
    for (width, height) in [(80, 24), (100, 30), (120, 36)] {
        for number in [28, 34] {
            let screen = DrawnScreen::of(slide(number, 1).resize(width, height));
            // The dashed wire starts with a corner (`┗`) if its label had to move aside for the
            // wire of a message in flight.
            let (arrowhead, trail) = (screen.lane_cells("▲")[0], screen.lane_cells("╏┗")[0]);
            assert_eq!(arrowhead.x, trail.x, "{screen}");
        }
    }
    let screen = DrawnScreen::of(sandbox().repeat("space", 5));
    assert_eq!(screen.lane_cells("▲")[0].x, screen.lane_cells("┗")[0].x, "{screen}");
}

#[test]
fn code_panel_leaves_a_false_condition_unmarked_and_aligns_the_values() {
    let mut tui = Tui::lesson(&lesson("pseudocode-tour"));
    let screen = tui.press("space").text();
    let line = |text| screen.lines().find(|line| line.contains(text)).unwrap();
    assert!(!line("if c was performed").contains('▌'), "{screen}");
    assert!(line("if c is not pending").contains('▌'), "{screen}");
    let column = |text| line(text).chars().skip(2).position(|symbol| symbol == '│').unwrap();
    for text in ["if c was performed", "if c is not pending", "c := pop"] {
        assert_eq!(column(text), column("on request(c)"), "{screen}");
    }
}

#[test]
fn drop_prompt_suggests_the_highlighted_message() {
    for_each_lesson_frame(|tui| {
        let scene = tui.scene();
        // A rejection of a hidden kind is drawn for one step, but can't be picked.
        let mut in_flight = scene.picture.messages.iter().filter(|message| {
            message.is_in_flight() && scene.run_view.view.shows_message(message.envelope)
        });
        let highlighted = in_flight.find(|message| message.prominence == Prominence::Highlighted);
        if let Some(envelope) = highlighted.map(|message| message.envelope.clone()) {
            assert_eq!(tui.press("d").next_message(), Some(&envelope));
            tui.press("esc");
        }
    });
}

#[test]
fn room_for_an_explanation_never_turns_the_boxes_into_tables() {
    let mut tui = page("safety", "Step 2: the promise");
    tui.resize(80, 22).shows("╭ Acceptor A0 ");
}

#[test]
fn response_in_an_experiment_moves_no_box() {
    let mut tui = Tui::lesson(&lesson("lost-message"));
    let before = boxes(tui.press("c A 2"));
    for _ in 0..8 {
        assert_eq!(boxes(tui.press("space")), before, "{}", tui.text());
    }
}

#[test]
fn hint_to_unfold_messages_is_also_shown_above_a_bottom_panel() {
    let mut tui = sandbox();
    tui.resize(100, 50).repeat(">", 4).repeat("space", 6);
    tui.press("p L 0 end space").shows("[↓] unfold ●");
}

#[test]
fn no_box_below_a_strip_of_slots_moves_after_a_mistake() {
    let mut tui = page("log-gaps", "Get Dan proposed in two deliveries");
    let before = boxes(&tui);
    assert_eq!(boxes(tui.press("3").shows("MISTAKE")), before, "{}", tui.text());
}

#[test]
fn marks_of_the_proof_push_no_ballot_out_of_the_side_panel() {
    let mut tui = Tui::lesson(&lesson("safety"));
    tui.resize(120, 36).enter("j", "10").shows("overlap");
    tui.press("c L 0 > >").shows("m 0.1 A").shows("0.0 B");
    tui.resize(120, 24).does_not_show("overlap").shows("0.1 A").shows("0.0 B");
}

/// A voicing mark takes one column, so the screen must look the same as with a letter in its place.
#[test]
fn voicing_marks_of_halfwidth_katakana_take_one_column_each() {
    let words = (1..=16).map(|number| format!("ﾃﾞｰﾀ{number:02} ")).collect::<String>();
    let source = format!(
        r#"Lesson(format: 1, id: "test", title: "ﾊﾞｸｿｽ", about: "ﾃﾞｰﾀ.",
            setup: ["propose L0 1 ﾊﾞｸﾞ; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1"],
            pages: [
                Page(title: "ﾘｰﾀﾞｰ L0", say: "{words} **ﾊﾞｸﾞ** L0 {sentence}"),
                Page(title: "{sentence}", kind: Question(ask: "ﾊﾞｸﾞ?",
                    right: (text: "ﾊﾞｸﾞ 1", why: "{words}"), wrong: [(text: "ﾃﾞｰﾀ", why: "ﾀﾞﾒ.")])),
            ])"#,
        sentence = "ﾀﾞｲｶﾞｸ".repeat(15),
    );
    let mut tuis = [source.clone(), source.replace('ﾞ', "ｯ")]
        .map(|source| Tui::lesson(&Lesson::parse("test.ron", &source).unwrap().into()));
    let keys = "esc, j, esc space, 1, 2, c A 2, space, tab, tab, tab, tab, tab, tab, esc v";
    for keys in keys.split(',') {
        for (width, height) in [(80, 24), (130, 40)] {
            let [marked, plain] = tuis.each_mut().map(|tui| tui.resize(width, height).text());
            assert!(marked.replace('ﾞ', "ｯ") == plain, "before {keys}:\n{marked}\n{plain}");
        }
        assert!(!tuis[0].description().contains('\u{fdd0}'));
        for tui in &mut tuis {
            tui.press(keys);
        }
    }
}
