//! How colors and reverse video point out what the last step did.
//!
//! Text is *filled* if it has a background color. A *tally* is a leader's count of replies, such as
//! `● ○ ○ 1 to go`. Labels and wires are defined in `src/tui/scene/picture.rs`.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{AcceptorBranch, AcceptorId, HandlerBranch, ProcessId};
use paxoscope::engine::sim::{Action, Envelope, Setup, Step};
use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::built_in_lessons;
use paxoscope::tui::app::Session;
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::layout::{Margin, Position, Rect};
use ratatui::style::{Color, Modifier};

use crate::common::screen::{Tui, lesson};
use crate::{reduced_in_debug_build, scaled_case_count};

use crate::tui::app::timed_mode::playing_timed_sandbox;
use crate::tui::fixtures::{DrawnScreen, cluster, play_at_random, sandbox_after};

const DECIDED: &str = "elect L0; deliver all; propose L0 1 put k a; deliver all";

impl DrawnScreen {
    fn area(&self, process: &str) -> Rect {
        self.node_area(process.parse().unwrap())
    }

    fn reversed_cells(&self) -> Vec<Position> {
        self.buf
            .area
            .positions()
            .filter(|at| self.buf[*at].modifier.contains(Modifier::REVERSED))
            .collect()
    }

    fn reversed_text(&self) -> String {
        self.reversed_cells().into_iter().map(|at| self.buf[at].symbol()).collect()
    }

    fn title_color(&self, process: &str) -> Color {
        let area = self.area(process);
        self.buf[(area.x + 2, area.y)].bg
    }
}

fn actors(step: &Step) -> Vec<ProcessId> {
    match &step.action {
        Action::Deliver(envelope) => vec![envelope.to],
        Action::Drop(_) | Action::Duplicate(_) | Action::Crash(_) => Vec::new(),
        action => action.involved_processes().collect(),
    }
}

/// Asserts that reverse video appears only in the box of the process that acted. If the step got a
/// command chosen, it belongs in the boxes of the acceptors that voted instead.
fn assert_emphasis_belongs_to_actor(screen: &DrawnScreen, step: &Step) {
    let owners: Vec<ProcessId> = match step.after.monitor.newly_chosen_pvalue() {
        Some(chosen) => step.after.history().voters(&chosen).iter().map(Into::into).collect(),
        None => actors(step),
    };
    let boxes = owners.into_iter().filter(|owner| !matches!(owner, ProcessId::Client(_)));
    let boxes: Vec<Rect> = boxes.map(|owner| screen.node_area(owner)).collect();
    let reversed = screen.reversed_cells();
    assert!(reversed.iter().all(|at| boxes.iter().any(|area| area.contains(*at))), "{screen}");
    let rows: BTreeSet<_> = reversed.iter().map(|at| at.y).collect();
    assert!(rows.len() <= boxes.len(), "{screen}");

    let (before, after) = (step.before.world.acceptors(), step.after.world.acceptors());
    if matches!(step.action, Action::Deliver(_)) && before != after {
        for area in boxes {
            assert!(reversed.iter().any(|at| area.contains(*at)), "{screen}");
        }
    }
}

/// Returns the reply that `step` sent, if it is an acceptor's rejection of a p1a or p2a.
fn rejection_sent(step: &Step) -> Option<&Envelope> {
    let reply = step.sent_messages().next()?;
    let has_rejected = step.handler_branches().any(|branch| match (branch, reply.from) {
        (HandlerBranch::Acceptor(AcceptorBranch::P2aReject { .. }), _) => true,
        // A repeated p1a takes the same branch, but gets the same promise again.
        (
            HandlerBranch::Acceptor(AcceptorBranch::P1aReject { ballot }),
            ProcessId::Acceptor(id),
        ) => step.before.world.acceptor(id).unwrap().state.ballot_num != Some(*ballot),
        _ => false,
    });
    has_rejected.then_some(reply)
}

#[test]
fn picture_shows_the_last_step_in_random_runs() {
    let mut marks = 0;
    for seed in crate::seeds(scaled_case_count(4)) {
        // When many messages are in flight, only the largest screen writes out the rejections.
        for size in [(80, 24), (120, 36), (170, 48)] {
            let mut rejections = BTreeSet::new();
            play_at_random(seed, size, |tui| {
                let (screen, step) = (DrawnScreen::of(tui), tui.run_tree().last_step().unwrap());
                rejections.extend(rejection_sent(step).cloned());
                for (envelope, area) in screen.labels() {
                    let is_marked = screen.text_in(area).contains('✗');
                    assert_eq!(is_marked, rejections.contains(envelope), "{envelope:?}\n{screen}");
                    marks += usize::from(is_marked);
                }
                let is_table = screen.node_area(AcceptorId(0).into()).height == 1;
                if !is_table {
                    assert_emphasis_belongs_to_actor(&screen, step);
                }
            });
        }
    }
    crate::assert_default_seeds_cover(marks > reduced_in_debug_build(10), marks);
}

#[test]
fn acceptors_take_the_color_of_the_ballot_that_they_adopt() {
    let screen =
        DrawnScreen::of(&sandbox_after("elect L0; deliver L0>A0; elect L1; deliver L1>A1"));
    let colors =
        ["A0", "A1", "A2"].map(|acceptor| widgets::color_to_rgb(screen.title_color(acceptor)));
    assert_eq!(colors, [Some([0, 95, 215]), Some([255, 135, 0]), None]);
}

#[test]
fn vote_keeps_the_text_color_of_its_ballot_after_a_new_promise() {
    let tui = sandbox_after(&format!("{DECIDED}; elect L1; phase1 L1 A0"));
    let written_in_blue = |screen: &DrawnScreen| -> String {
        let inside = screen.area("A0").inner(Margin::new(1, 1));
        let cells: Vec<_> = inside.positions().map(|at| &screen.buf[at]).collect();
        assert!(cells.iter().all(|cell| cell.bg == Color::Reset), "{screen}");
        let is_blue = |color| widgets::color_to_rgb(color) == Some([0, 135, 255]);
        let blue = cells.iter().filter(|cell| is_blue(cell.fg));
        blue.map(|cell| cell.symbol()).collect()
    };
    let screen = DrawnScreen::of(&tui);
    assert!(![screen.title_color("A1"), Color::Reset].contains(&screen.title_color("A0")));
    assert_eq!(written_in_blue(&screen), "0.0", "{screen}");
}

#[test]
fn command_is_filled_only_where_it_is_decided() {
    let screen = DrawnScreen::of(&sandbox_after(DECIDED));
    let is_filled_in = |process| {
        let inside = screen.area(process).inner(Margin::new(1, 1));
        let mut cells = inside.positions().map(|at| &screen.buf[at]);
        cells.find(|cell| cell.symbol() == "A").unwrap().bg != Color::Reset
    };
    assert_eq!(["R0", "L0", "A0"].map(is_filled_in), [true, false, false]);
}

#[test]
fn message_of_a_crashed_node_has_no_fill_and_no_wire() {
    let screen = DrawnScreen::of(&sandbox_after("elect L0; crash L0"));
    assert_eq!(screen.labels().count(), 3, "{screen}");
    assert_eq!(screen.lane_cells("━┃▲▼"), [], "{screen}");
    let mut starts = screen.labels().map(|(_, area)| area.as_position());
    assert!(starts.all(|at| screen.buf[at].bg == Color::Reset), "{screen}");
}

#[test]
fn new_leader_shows_which_reported_pvalue_beats_the_other() {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", "23");
    tui.repeat("space", 2).shows("⟨0.1, 0, A⟩ beats ⟨0.0, 0, B⟩");
}

#[test]
fn header_shortens_a_verdict_instead_of_cutting_it_off() {
    let text =
        sandbox_after(&format!("{DECIDED}; crash L0; crash L1; option bugs +amnesia; wipe A1"))
            .text();
    let header = text.lines().next().unwrap();
    assert!(header.ends_with("✗ invariant violated  ✗ new commands stuck"), "{text}");
}

#[test]
fn title_is_filled_for_an_active_leader_and_not_for_an_abandoned_ballot() {
    let mut tui = sandbox_after("elect L0; deliver all");
    let filled = |tui: &Tui| {
        let screen = DrawnScreen::of(tui);
        ["L0", "L1", "A0", "A1"].map(|name| screen.title_color(name) != Color::Reset)
    };
    assert_eq!(filled(&tui), [true, false, true, true]);
    tui.apply("crash L0; restart L0; elect L0; deliver L0>A0");
    assert_eq!(filled(&tui), [false, false, true, false]);

    let screen = DrawnScreen::of(&tui);
    let title = screen.text_in(screen.area("A1").rows().next().unwrap());
    assert!(title.contains(" 0.0 "), "{screen}");
}

#[test]
fn selection_takes_the_reverse_video_from_the_changed_value() {
    let mut tui = sandbox_after("elect L0; deliver L0>A0");
    assert_eq!(DrawnScreen::of(&tui).reversed_text(), "ballot_num: 0 → 0.0");
    assert_eq!(DrawnScreen::of(tui.press("down")).reversed_text(), "2▾ L0→A1 p1a(0.0)");
}

#[test]
fn finished_tally_stays_for_one_step() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 put k a; phase2 L0 A0");
    tui.shows("slot 1 ● ○ ○ 1 to go");
    assert_eq!(DrawnScreen::of(&tui).reversed_text(), "1 to go");
    tui.apply("phase2 L0 A2").shows("slot 1 ● ○ ● ✓ enough");
    tui.press("space").does_not_show("enough");
}

#[test]
fn tally_gives_the_size_of_a_quorum_that_is_not_a_majority() {
    let mut setup = Setup::default();
    (setup.options.phase1_quorum, setup.options.phase2_quorum) = (Some(3), Some(1));
    let mut run = RunTree::new(setup).unwrap();
    run.apply_line("elect L0; phase1 L0 A0 A1").unwrap();
    Tui::run(&run).shows("promises ● ● ○ 1 to go");
}

#[test]
fn tally_marks_a_rejection_and_a_slot_that_is_proposed_again() {
    let takeover = "elect L1; phase1 L1 A0 A1; propose L0 2 put k b; phase2 L0 A1";
    sandbox_after(&format!("{DECIDED}; {takeover}"))
        .resize(100, 30)
        .shows("slot 2: L0 heard ○ ✗ ○ ╯")
        .shows("slot 1 again")
        .shows("PREEMPTED");
}

#[test]
fn note_says_why_a_chosen_slot_is_proposed_again() {
    sandbox_after(&format!("{DECIDED}; elect L1; phase1 L1 A0 A1"))
        .shows("Note: Slot 1 is decided already, but L1 repeats phase 2 for it.");
    sandbox_after("propose L0 1 put k a; elect L0; phase1 L0 A0 A1").does_not_show("again");
}

#[test]
fn proposal_is_not_called_a_repeat_if_no_acceptor_reported_a_vote() {
    let minority = "elect L0; deliver all; propose L0 1 put k a; deliver L0>A0; propose L1 1 A";
    sandbox_after(&format!("{minority}; elect L1; phase1 L1 A1 A2; phase2 L1 A1"))
        .resize(120, 36)
        .shows("slot 1: L1 heard ○ ● ○ 1 to go")
        .does_not_show("again");
}

#[test]
fn slides_tell_a_message_in_flight_from_one_that_has_arrived() {
    let mut slides = Tui::lesson(&lesson("slides"));
    slides.enter("j", "11").shows("p1b(0.1, []) in flight");
    slides.press("space").shows("p1b(0.1, []) delivered");
}

#[test]
fn p2b_with_a_lower_ballot_than_its_p2a_is_shown_as_a_rejection() {
    sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 put k a; deliver L0>A2 p2a")
        .shows("rejects 0.0")
        .shows("p2b(none,1)");
}

#[test]
fn only_the_step_that_chooses_a_command_marks_its_votes() {
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 put k a; deliver L0>A0");
    let screen = DrawnScreen::of(tui.apply("deliver L0>A2"));
    assert_eq!(screen.reversed_text(), "⟨0.0,1,A⟩⟨0.0,1,A⟩");
    assert!(screen.reversed_cells().iter().all(|at| !screen.area("A1").contains(*at)));
    assert_eq!(DrawnScreen::of(tui.apply("deliver L0>A1")).reversed_text(), "⟨0.0,1,A⟩");
}

#[test]
fn new_leader_names_the_reported_pvalue_that_forces_its_proposal() {
    let votes = "elect L0; deliver all; propose L0 1 put k a; deliver L0>A0; deliver L0>A2";
    sandbox_after(&format!("{votes}; propose L1 1 put k b; elect L1; phase1 L1 A1 A2"))
        .shows("It must propose A, not B, because A2 reported ⟨0.0, 1, A⟩.")
        .shows("reported: ⟨0.0, 1, A⟩")
        .shows("⟨1, B → A⟩");
}

#[test]
fn autoplay_in_timed_mode_draws_no_wire_and_no_reverse_video() {
    let mut tui = playing_timed_sandbox();
    for _ in 0..20 {
        tui.wait(50);
        let screen = DrawnScreen::of(&tui);
        assert_eq!(screen.reversed_text(), "", "{screen}");
        assert_eq!(screen.lane_cells("━┃▲▼"), [], "{screen}");
    }
}

#[test]
fn cluster_drawn_as_tables_shows_the_colors_and_the_changed_value() {
    let mut tui = Tui::sandbox(cluster(9, 5, 5));
    let screen = DrawnScreen::of(tui.apply("elect L1; deliver L1>A4"));
    assert_eq!(screen.reversed_text(), "0.1");
    let name = screen.area("A4");
    assert_eq!(widgets::color_to_rgb(screen.buf[name.as_position()].bg), Some([255, 135, 0]));
}

#[test]
fn value_that_looks_like_a_ballot_is_not_colored() {
    let mut tui = sandbox_after("put price 1.1");
    let screen = DrawnScreen::of(tui.resize(120, 36).shows("put price “1.1”"));
    let after_first_digit = screen
        .buf
        .area
        .positions()
        .filter(|at| at.x > 1 && screen.buf[(at.x - 2, at.y)].symbol() == "“");
    for at in after_first_digit.filter(|at| screen.buf[*at].symbol() == ".") {
        assert_eq!(screen.buf[at].fg, Color::Reset, "{screen}");
    }
}

#[test]
fn crashed_box_names_what_is_on_disk() {
    sandbox_after("elect L0; crash L0").shows("on disk: ballot_num");
}

#[test]
fn crashed_box_does_not_suggest_that_a_hidden_field_is_lost() {
    let mut slides = Tui::lesson(&lesson("slides"));
    slides.enter("j", "24").press("c A 1");
    slides.shows("all state is on disk");
    slides.does_not_show("on disk: ballot_num");
}

#[test]
fn high_contrast_keeps_the_colors_of_the_leaders() {
    let tui = sandbox_after("elect L0; elect L1");
    let display = DisplayOptions { is_high_contrast: true, ..DisplayOptions::default() };
    let (screen, buf) =
        (DrawnScreen::of(&tui), widgets::render_screen(&tui.app, display, tui.size));
    let [blue, orange] = ["L0", "L1"]
        .map(|leader| widgets::color_to_rgb(buf[screen.area(leader).as_position()].fg).unwrap());
    assert!(blue[2] > blue[0] && orange[0] > orange[2], "{blue:?} {orange:?}");
}

#[test]
fn open_question_reveals_no_rejection_chosen_command_or_color_of_a_hidden_ballot() {
    let mut questions = 0;
    for lesson in built_in_lessons() {
        let mut tui = Tui::of(Session::lesson(lesson).unwrap());
        let frames = tui.lesson_frames();
        for (index, question) in
            frames.iter().enumerate().filter(|(_, frame)| frame.is_awaiting_answer())
        {
            tui.app.seek(index);
            let screen = DrawnScreen::of(&tui);
            let is_marked = |(_, area)| screen.text_in(area).contains('✗');
            assert!(
                question.page_spec().keeps_marks || !screen.labels().any(is_marked),
                "{screen}"
            );
            assert!(
                question.page_spec().keeps_marks || tui.scene().chosen_headline.is_none(),
                "{screen}"
            );
            for id in tui
                .world()
                .cluster()
                .acceptors()
                .filter(|&id| screen.nodes().any(|(process, _)| process == id.into()))
                .filter(|id| tui.world().is_up((*id).into()))
            {
                let is_hidden = !question
                    .view
                    .shows_field(id.into(), paxoscope::engine::sim::ProcessField::BallotNum);
                assert!(
                    !is_hidden || screen.title_color(&id.to_string()) == Color::Reset,
                    "{screen}"
                );
            }
            let is_choosing_vote = |at: &Position| screen.buf[*at].bg != Color::Reset;
            assert!(!screen.reversed_cells().iter().any(is_choosing_vote), "{screen}");
            questions += 1;
        }
    }
    assert!(questions > 20, "{questions}");
}

#[test]
fn large_window_centers_a_slide_and_opens_the_sequence_diagram() {
    let mut slides = Tui::lesson(&lesson("slides"));
    let text = slides.resize(200, 50).enter("j", "32").text();
    let rows = text.lines().skip_while(|line| line.is_empty()).count();
    assert!(rows <= 30 && text.lines().all(|line| line.chars().count() <= 150), "{text}");

    let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1");
    tui.resize(200, 50).shows("# L0        A0        A1");
    // The log grid is above the panel, so the tab bar ends without a Log tab.
    tui.shows("State  Costs\n");
}

#[test]
fn promise_that_the_leader_ignores_does_not_count_in_its_tally() {
    let mut tui = sandbox_after("elect L0; deliver L0>A0; deliver L0>A1; elect L0; deliver A0>L0");
    tui.shows("promises ○ ○ ○ 2 to go");
    tui.apply("deliver A1>L0").shows("L0 ignores");
    tui.shows("promises ○ ○ ○ 2 to go");
}
