//! The sequence diagram, on a lesson's page and as an exported figure.
//!
//! A broadcast is drawn as one arrow that branches to each receiver.

use std::time::Duration;

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::ActionClass;
use paxoscope::tui::widgets::screens::phone;
use paxoscope::tui::widgets::{self, Arrow, DisplayOptions, SequenceFigure};

use crate::common::random_run::Schedule;
use crate::common::screen::{Tui, lesson};
use crate::scaled_case_count;
use crate::tui::fixtures::{sandbox, sandbox_after};

/// Returns a page with the diagram of `actions`, for one leader that holds a proposal.
fn page(actions: &str) -> Tui {
    Tui::pages(&format!(
        r#"Page(title: "Diagram", say: "Words.", panels: [sequence],
            start: NewRun(cluster: (leaders: 1, replicas: 2), setup: ["propose L0 1 put k v"]),
            shows: ["replicas.decisions", "L0.proposals", "acceptors.accepted"],
            kind: Demo(actions: [{actions:?}]))"#
    ))
}

#[track_caller]
fn row_of(text: &str, part: &str) -> usize {
    let row = text.lines().position(|row| row.contains(part));
    row.unwrap_or_else(|| panic!("{part} is not in:\n{text}"))
}

#[test]
fn slide_2_has_one_arrow_for_each_broadcast_and_a_bracket_for_each_phase() {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", "2").repeat("page-down", 3);
    insta::assert_snapshot!(tui.text());
}

#[test]
fn diagram_slides_always_have_room_for_labels_above_the_arrows() {
    let mut tui = Tui::lesson(&lesson("slides"));
    for (width, height) in [(80, 24), (100, 30), (120, 36)] {
        for slide in [2, 6, 7] {
            tui.resize(width, height).enter("j", &slide.to_string());
            while tui.frame().page == slide {
                // Roles precede the names only in the layout that puts labels above the arrows.
                tui.shows("Leader L0").shows("Acceptor A2");
                tui.press("page-down");
            }
        }
    }
}

#[test]
fn next_message_of_a_leader_is_above_the_reply_that_it_did_not_wait_for() {
    let election = "elect L0; deliver L0>A0; deliver L0>A1; deliver L0>A2; \
        deliver A0>L0; deliver A1>L0";
    for (rest, next_message, late_reply) in [
        ("", "A⟩) in flight", "[]) in flight"),
        ("; deliver A2>L0", "A⟩) in flight", "[]) not needed"),
        ("; deliver A2>L0; deliver L0>A0; deliver L0>A1", "p2a(", "[]) not needed"),
    ] {
        let text = page(&format!("{election}{rest}")).resize(100, 30).text();
        assert!(row_of(&text, next_message) < row_of(&text, late_reply), "{text}");
    }
}

#[test]
fn broadcast_can_point_left_but_never_hides_a_duplicate() {
    let decided = "elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1";
    page(&format!("{decided}; deliver L0>R0; deliver L0>R1")).shows("│◀━┛");
    let text = page("elect L0; duplicate L0>A0; deliver L0>A0; deliver L0>A0").text();
    assert_eq!(text.matches('▶').count(), 2, "{text}");
}

#[test]
fn long_page_keeps_its_newest_step_and_counts_the_messages_without_a_row() {
    let proposals: String = (2..=12).map(|slot| format!("propose L0 {slot} noop; ")).collect();
    let mut tui = page(&format!("elect L0; deliver all; {proposals} crash A1"));
    tui.shows("A1 crashes").does_not_show("p1a");
    // Six of the eleven broadcasts have a row.
    tui.shows("+15 more in flight");
}

#[test]
fn phone_shows_the_whole_path_of_a_command() {
    let mut tui = Tui::lesson(&lesson("slides"));
    tui.enter("j", "7").repeat("page-down", 2);
    for rows in [14, 24] {
        let (picture, _) = phone::render_cluster_if_visible(&tui.app, (52, rows)).unwrap();
        let text = widgets::buffer_to_string(&picture);
        let kinds = ["request", "propose", "p2a", "p2b", "decision", "response"];
        assert!(kinds.map(|kind| row_of(&text, kind)).is_sorted(), "{text}");
    }
}

/// Returns the rows of the diagram of the whole run. The first row has the processes' names.
fn figure_rows(tui: &Tui) -> Vec<Vec<char>> {
    let scene = tui.scene();
    let figure = SequenceFigure::new(&scene.run_view, 1).unwrap();
    let text = widgets::buffer_to_string(&figure.render_as_text(DisplayOptions::default()));
    text.lines().map(|row| row.chars().collect()).collect()
}

#[test]
fn message_gets_a_lane_only_if_something_happens_to_its_sender_meanwhile() {
    // A *lane* is a line beside the sender's lifeline, from where a message was sent to its arrow.
    let has_lane = |actions| figure_rows(&sandbox_after(actions)).concat().contains(&'╮');
    assert!(!has_lane("elect L0; deliver L0>A0; crash A1; deliver A0>L0"));
    assert!(has_lane("elect L0; deliver L0>A0; crash A0; deliver A0>L0"));
}

#[test]
fn every_arrow_points_at_its_receiver() {
    let mut tui = sandbox_after(
        "put k a; elect L0; deliver all; elect L1; put k b; deliver all; elect L0; deliver all",
    );
    let rows = figure_rows(tui.repeat("space", 10));
    let names: String = rows[0].iter().collect();
    let mut arrows = 0;
    for number in 1..=tui.step_number() {
        let step = tui.run_tree().step_at(number).unwrap();
        let ActionClass::Delivery(envelope) = step.action.class() else {
            continue;
        };
        let [from, to] =
            [envelope.from, envelope.to].map(|id| names.find(&id.to_string()).unwrap());
        let row = &rows[number as usize + 1];
        let (head, cells) =
            if from < to { ('▶', &row[to - 1..=to]) } else { ('◀', &row[to..=to + 1]) };
        assert!(cells.contains(&head), "step {number}: {row:?}");
        arrows += 1;
    }
    assert!(arrows > 50, "{arrows}");
}

#[test]
fn line_of_a_dropped_message_ends_before_the_lifeline_of_its_receiver() {
    for (actions, receiver) in [
        ("elect L0; drop L0>A0", "A0"),
        ("elect L0; drop L0>A2", "A2"),
        ("elect L0; deliver L0>A1; drop A1>L0", "L0"),
    ] {
        let tui = sandbox_after(actions);
        let rows = figure_rows(&tui);
        let lifeline = String::from_iter(&rows[0]).find(receiver).unwrap();
        let row = &rows[tui.step_number() as usize + 1];
        let column_of = |symbol| row.iter().position(|&other| other == symbol).unwrap();
        let (tail, end) = (column_of('●'), column_of('⊘'));
        assert!((tail.min(lifeline) + 1..tail.max(lifeline)).contains(&end), "{row:?}");
        assert_eq!(row[lifeline], '│', "{row:?}");
        assert!(!row.iter().any(|&symbol| "━▶◀".contains(symbol)), "{row:?}");

        let scene = tui.scene();
        let figure = SequenceFigure::new(&scene.run_view, 1).unwrap();
        let (cells, arrows) = figure.render_with_arrows(DisplayOptions::default());
        let head = arrows.last().unwrap().head;
        assert_eq!((usize::from(head.x), cells[head].symbol()), (end, "⊘"));
    }
}

#[test]
fn text_about_a_crash_does_not_cover_the_cross_on_the_lifeline() {
    for process in ["R0", "L0", "A0", "A2"] {
        let tui = page(&format!("elect L0; crash {process}"));
        let text = tui.text();
        let row = text.lines().nth(row_of(&text, "crashes")).unwrap();
        assert!(row.contains('✗'), "{text}");
    }
}

/// Checks that the arrows in the text figure agree with those in the graphical figure, where each
/// arrow slants down from the step that sent its message.
fn check_where_arrows_start(tui: &Tui, first_step: u32) {
    let scene = tui.scene();
    let figure = SequenceFigure::new(&scene.run_view, first_step).unwrap();
    let cells = figure.render_as_text(DisplayOptions::default());
    let text = widgets::buffer_to_string(&cells);
    // The first step is in row 2. A message that was sent before that step starts in row 1.
    let step_in_row = |y: u16| tui.run_tree().step_at(first_step + u32::from(y) - 2).unwrap();
    for Arrow { tail, head, .. } in figure.render_with_arrows(DisplayOptions::default()).1 {
        let step = step_in_row(head.y);
        let sender = step.action.envelope().unwrap().from;
        let has_acted =
            (tail.y + 1..head.y).any(|y| step_in_row(y).action.actors().contains(&sender));
        let is_delayed = has_acted || !step.before.world.is_up(sender);
        let leaves_delay_line = "├┤╰╯".contains(cells[(tail.x + 1, head.y)].symbol());
        assert_eq!(leaves_delay_line, is_delayed, "row {}:\n{text}", head.y);
        if is_delayed {
            let starts = if tail.y == 1 { "╎" } else { "╮┬┤┼" };
            let symbol = cells[(tail.x + 1, tail.y)].symbol();
            assert!(starts.contains(symbol), "rows {} to {}:\n{text}", tail.y, head.y);
        }
        // This step put nothing in flight, so a delay line must not seem to start here. The arrow
        // may only cross such a line.
        if step.messages_put_in_flight().next().is_none() {
            let symbol = cells[(head.x + 1, head.y)].symbol();
            assert!(!"┬┼".contains(symbol), "row {}:\n{text}", head.y);
        }
    }
}

#[test]
fn every_arrow_starts_where_its_message_was_sent() {
    check_where_arrows_start(sandbox().press("> >").repeat("space", 6), 1);
    for seed in crate::seeds(scaled_case_count(100)) {
        let clusters = [Cluster::default(), Cluster::new_colocated(3, 2)];
        let mut run = Tui::sandbox(clusters[seed as usize % 2]).run_tree().clone();
        let mut schedule = Schedule::new(seed, Schedule::tolerated_kinds());
        for _ in 0..120 {
            run.apply_at_time(Duration::ZERO, schedule.next(run.world()).unwrap()).unwrap();
        }
        let tui = Tui::run(&run);
        check_where_arrows_start(&tui, 1);
        check_where_arrows_start(&tui, 40);
    }
}

#[test]
fn message_sent_in_a_hidden_step_does_not_come_from_above_the_diagram() {
    let mut tui = Tui::pages(
        r#"Page(title: "Diagram", say: "Words.", panels: [sequence], hides: [propose],
            start: NewRun(cluster: (leaders: 1, replicas: 1)),
            shows: ["replicas.decisions", "L0.proposals", "acceptors.accepted"],
            kind: Demo(actions: ["elect L0; deliver all; put k v; deliver all"]))"#,
    );
    let text = tui.resize(100, 50).text();
    assert!(!text.lines().take(row_of(&text, "p1a")).any(|row| row.contains('╎')), "{text}");
}

#[test]
fn narrow_panel_still_says_that_a_message_is_lost() {
    let mut tui = sandbox();
    tui.resize(120, 32).redraw().press("> > space space d enter space tab").shows("response lost");
}

#[test]
fn sequence_diagram_shows_who_missed_a_message() {
    let mut tui = sandbox_after("elect L0; drop L0>A1");
    tui.resize(170, 48).press("tab tab").shows("⊘");
    let mut tui = sandbox_after("partition L0 A0 | A1 A2; elect L0");
    tui.resize(170, 48).press("tab tab m").shows("(p1a to A1 and A2 lost)");
}
