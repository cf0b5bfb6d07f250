//! The rows between the boxes (the lanes), in which messages are drawn.
//!
//! ```text
//! ┗━━ slot 2 ○ ○ ○ 2 to go ┛ ║
//!              ▲             ║   a wire's arrowhead, and a wall
//!   1▲ A0→L0 p2b(0.0,2) next ║   a label on the wire
//!              ┃     held ●●▹║   two dots
//! ╭ Acceptor A0 ────── 0.0 ╮ ║
//! ```
//!
//! Labels, tags, dots, wires and held messages are defined in `src/tui/scene/picture.rs`. Lanes,
//! walls and trails are defined in `src/tui/widgets/cluster/mod.rs`. In these tests, a label is
//! *filled* if it has a background color.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paxoscope::engine::narration::Milestone;
use paxoscope::engine::protocol::{Cluster, ProcessId};
use paxoscope::engine::sim::{Action, Envelope, Step};
use paxoscope::tui::app::Session;
use paxoscope::tui::scene::picture::Prominence;
use paxoscope::tui::widgets::screens::phone;
use ratatui::layout::{Margin, Position, Rect};
use ratatui::style::{Color, Modifier};

use super::wires::assert_wires_are_true;
use crate::common::screen::Tui;
use crate::{full_case_count, reduced_in_debug_build, sample_in_debug_build};

use crate::tui::fixtures::{
    DrawnScreen, Opener, after_keys, continue_at_random, for_each_sampled_lesson_frame,
    play_at_random, sandbox, sandbox_after, slide,
};

const WIRE_SYMBOLS: &str = "─│╭╮╰╯├┤┬┴┼━┃┏┓┗┛┣┫┳┻╋╍╏";

impl DrawnScreen {
    /// Returns the label of the message that has been delivered, from its arrowhead to its tag.
    pub(super) fn delivered_label(&self) -> Option<Rect> {
        let right = self.cluster_area().right();
        let is_in_flight = |at: Position| self.labels().any(|(_, area)| area.contains(at));
        self.lane_cells("▲▼").into_iter().find_map(|Position { x, y }| {
            let text = self.text_in(Rect::new(x, y, right - x, 1));
            let text = text.split("  ").next()?.split(" ▲").next()?.split(" ▼").next()?;
            let label = text.split(|symbol| WIRE_SYMBOLS.contains(symbol)).next()?;
            let label = label.split_inclusive(" delivered").next()?;
            // Stop before a dot such as `5●`, because a dot may follow after a single space.
            let label = label.split(' ').take_while(|word| !word.contains('●')).join(" ");
            let is_free = |dx: &u16| !is_in_flight(Position::new(x + dx, y));
            let width = (0..label.chars().count() as u16).take_while(is_free).count();
            let has_text = label.chars().take(width.min(4)).any(char::is_alphabetic);
            (has_text && !label.contains("held")).then(|| Rect::new(x, y, width as u16, 1))
        })
    }

    fn acceptor_areas(&self) -> Vec<Rect> {
        let acceptors = self.nodes().filter(|(id, _)| matches!(id, ProcessId::Acceptor(_)));
        acceptors.map(|(_, area)| area).collect()
    }

    /// Returns the height of the lane between the leaders and the acceptors.
    fn rows_above_acceptors(&self) -> u16 {
        let (_, leader) = self.nodes().find(|(id, _)| matches!(id, ProcessId::Leader(_))).unwrap();
        self.acceptor_areas()[0].y - leader.bottom()
    }

    fn is_filled(&self, label: Rect) -> bool {
        self.buf[label.as_position()].bg != Color::Reset
    }

    /// Returns the box that the arrowhead at `head` touches and points at.
    fn target_of(&self, head: Position) -> Option<ProcessId> {
        let is_up = self.buf[head].symbol() == "▲";
        let y = if is_up { head.y - 1 } else { head.y + 1 };
        self.node_at(Position::new(head.x, y))
    }
}

/// Asserts that the label of the delivered message names its kind, points at its receiver, and
/// names its sender. A request may have a dashed wire from its sender instead of the sender's name.
/// Returns `false` if no such label is drawn.
fn assert_delivery_is_named(screen: &DrawnScreen, tui: &Tui) -> bool {
    let Some(label) = screen.delivered_label() else {
        return false;
    };
    let Some(Action::Deliver(envelope)) = tui.run_tree().last_action() else {
        panic!("nothing was delivered:\n{screen}")
    };
    let text = screen.text_in(label);
    let names_sender = text.contains(&envelope.from.to_string());
    let is_reply = matches!(envelope.from, ProcessId::Acceptor(_));
    assert!(names_sender || !is_reply && assert_wires_are_true(tui).contains(envelope), "{screen}");
    assert!(text.contains(&envelope.message.kind().to_string()), "{screen}");
    let is_late = tui.scene().picture.messages.last().unwrap().is_late_rejection();
    let is_pointed_out = envelope.message.is_rejection() && !is_late || is_at_milestone(tui);
    assert_eq!(
        screen.is_filled(label),
        is_pointed_out && tui.world().is_up(envelope.from),
        "{screen}"
    );
    if !matches!(envelope.to, ProcessId::Client(_)) {
        let target = screen.target_of(label.as_position());
        assert_eq!(target, Some(envelope.to), "{screen}");
    }
    true
}

fn is_at_milestone(tui: &Tui) -> bool {
    tui.run_tree().last_step().and_then(Milestone::of).is_some()
}

/// Asserts that the next message is the only message in flight whose label is filled.
///
/// No message in flight is filled if the next message's sender has crashed, if the next message is
/// a late rejection that is drawn as a dot, or if a rejection that has just arrived is filled
/// instead. After a delivery that is a milestone, the only filled message in flight is a rejection
/// that the delivery caused, if there is one. That rejection may share the label of an older one.
fn assert_only_next_is_filled(screen: &DrawnScreen, tui: &Tui) {
    let step = tui.run_tree().last_step().unwrap();
    let messages = tui.scene().picture.messages;
    let next = if is_at_milestone(tui) && matches!(step.action, Action::Deliver(_)) {
        let owner_of_label = |sent| {
            let older = messages.iter().find(|older| older.newly_merged_message == Some(sent));
            older.map_or(sent, |older| older.envelope)
        };
        let rejections = step.sent_messages().filter(|sent| sent.message.is_rejection());
        rejections.map(owner_of_label).find(|owner| screen.message_label(owner).is_some())
    } else {
        let next = messages.iter().find(|message| message.is_next);
        next.filter(|next| !(next.is_late_rejection() && next.prominence == Prominence::Folded))
            .map(|next| next.envelope)
            .filter(|next| tui.world().is_up(next.from))
    };
    let has_filled_rejection =
        screen.delivered_label().is_some_and(|label| screen.is_filled(label));
    let filled: Vec<_> = screen
        .labels()
        .filter(|(_, area)| screen.is_filled(*area))
        .map(|(envelope, _)| envelope)
        .collect();
    let expected = Vec::from_iter(next.filter(|_| !has_filled_rejection));
    assert_eq!(filled, expected, "{screen}");
}

/// Asserts that the arrowhead of the delivered message doesn't touch a label or a dot on its left.
fn assert_delivery_touches_no_other_message(screen: &DrawnScreen) {
    if let Some(label) = screen.delivered_label().filter(|label| label.x > 0) {
        let before = screen.buf[(label.x - 1, label.y)].symbol();
        assert!(WIRE_SYMBOLS.contains(before) || " ║".contains(before), "{screen}");
    }
}

/// Asserts that no held message has a label, and that no held message is drawn across a wall from
/// its sender. Returns the number of dots whose link is cut.
fn assert_held_messages_are_dots_on_their_senders_side(screen: &DrawnScreen, tui: &Tui) -> usize {
    let world = tui.world();
    let is_held = |envelope: &Envelope| world.is_held(envelope);
    assert!(!screen.labels().any(|(envelope, _)| is_held(envelope)), "{screen}");
    let bottom = screen.cluster_area().bottom() - 1;
    let walls_before = |x| (0..x).filter(|x| screen.buf[(*x, bottom)].symbol() == "║").count();
    let blocked: Vec<_> = screen
        .dots()
        .filter(|(envelope, _)| !world.is_link_intact(envelope.from, envelope.to))
        .collect();
    for (envelope, dot) in &blocked {
        if let Some((_, sender)) = screen.nodes().find(|(id, _)| *id == envelope.from) {
            assert_eq!(walls_before(dot.x), walls_before(sender.x), "{screen}");
        }
    }
    blocked.len()
}

/// Asserts that the words "lost" and "held" are not adjacent, where they would read as one phrase.
/// Returns `true` if both words are in the lanes.
fn assert_lost_and_held_do_not_touch(screen: &DrawnScreen) -> bool {
    let words = |word: &str| -> Vec<Rect> {
        let areas = screen.cluster_area().positions().map(|at| Rect::new(at.x, at.y, 4, 1));
        areas.filter(|area| screen.text_in(*area) == word).collect()
    };
    let (mut lost, held) = (words("lost"), words("held"));
    lost.retain(|word| screen.node_at(word.as_position()).is_none());
    for (lost, held) in lost.iter().cartesian_product(&held) {
        assert!(!lost.outer(Margin::new(2, 1)).intersects(*held), "{screen}");
    }
    !lost.is_empty() && !held.is_empty()
}

fn assert_walls_are_whole(screen: &DrawnScreen, walls: usize) {
    let cluster = screen.cluster_area();
    let top = screen.nodes().map(|(_, area)| area.y).min().unwrap();
    let is_wall = |x: &u16| (top..cluster.bottom()).all(|y| screen.buf[(*x, y)].symbol() == "║");
    let columns = cluster.x..cluster.right();
    assert_eq!(columns.filter(is_wall).count(), walls, "{screen}");
}

#[test]
fn labels_wires_dots_and_walls_match_the_state_in_random_runs() {
    let (mut deliveries, mut wires, mut held, mut lost_and_held) = (0, 0, 0, 0);
    let sizes = [(80, 24), (100, 30), (120, 36)];
    let random_runs = itertools::iproduct!(crate::seeds(full_case_count(4)), sizes);
    // These runs once exposed bugs during a partition. With `SEED` 1902, a wire missed its label in
    // a wide column. With `SEED` 1906, an arrowhead touched a neighboring label in a narrow column.
    let fixed_runs = [
        (1_902_000_001, sizes[1]),
        (1_902_000_003, sizes[1]),
        (1_906_000_001, sizes[2]),
        (1_906_000_003, sizes[2]),
    ];
    for (seed, size) in sample_in_debug_build(random_runs).chain(fixed_runs) {
        let mut steps = 0;
        play_at_random(seed, size, |tui| {
            steps += 1;
            if steps % 20 == 10 && tui.world().partition().is_none() {
                tui.apply(["partition L0 A0", "partition L1 A1 A2"][seed as usize % 2]);
            }
            let (screen, scene) = (DrawnScreen::of(tui), tui.scene());
            assert_only_next_is_filled(&screen, tui);
            // If the boxes don't fit, each node is one row of a table, and there are no lanes.
            if screen.nodes().any(|(_, area)| area.height == 1) {
                return;
            }
            deliveries += usize::from(assert_delivery_is_named(&screen, tui));
            wires += assert_wires_are_true(tui).len();
            held += assert_held_messages_are_dots_on_their_senders_side(&screen, tui);
            assert_delivery_touches_no_other_message(&screen);
            lost_and_held += usize::from(assert_lost_and_held_do_not_touch(&screen));
            assert_walls_are_whole(&screen, scene.picture.sides.len() - 1);
        });
    }
    let totals = format!("{deliveries} deliveries, {wires} wires, {held} held");
    assert!(deliveries.min(wires) > reduced_in_debug_build(50), "{totals}");
    crate::assert_default_seeds_cover(held > 10, totals);
    crate::assert_default_seeds_cover(
        lost_and_held > 0,
        "no screen had both a lost and a held message",
    );
}

#[test]
fn default_run_tags_the_next_message_and_names_each_delivered_reply() {
    let mut tui = sandbox();
    for _ in 0..45 {
        let screen = DrawnScreen::of(tui.press("space"));
        let scene = tui.scene();
        let text = screen.text_in(screen.cluster_area());
        // Dots may take the place of the tag "next", so only screens without dots are checked.
        if screen.dots().next().is_none() {
            let has_next = tui.next_message().is_some();
            assert_eq!(text.matches(" next").count(), usize::from(has_next), "{screen}");
        }
        if let Some(Action::Deliver(envelope)) = scene.run_view.run.get_or_replay().last_action()
            && matches!(envelope.from, ProcessId::Acceptor(_))
        {
            assert!(assert_delivery_is_named(&screen, &tui), "{screen}");
            assert_ne!(screen.lane_cells("╏"), [], "{screen}");
        }
    }
}

#[test]
fn broadcast_fans_out_to_every_receiver() {
    let tui = sandbox_after("elect L1");
    let screen = DrawnScreen::of(&tui);
    let targets: BTreeSet<_> =
        screen.lane_cells("▼").into_iter().filter_map(|head| screen.target_of(head)).collect();
    assert_eq!(targets.len(), 3, "{screen}");
    assert_eq!(assert_wires_are_true(&tui).len(), 3);
}

#[test]
fn held_messages_fit_on_the_narrow_side_of_a_partition() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(5, 1));
    tui.resize(100, 30);
    tui.apply("elect L0; deliver all; propose L0 1 put k v; partition S0; phase2 L0 A0");
    let screen = DrawnScreen::of(&tui);
    let held = assert_held_messages_are_dots_on_their_senders_side(&screen, &tui);
    assert_eq!(held, 4, "{screen}");
    assert_walls_are_whole(&screen, 1);
}

#[test]
fn two_short_labels_share_a_row_before_either_is_hidden() {
    let mut tui = sandbox();
    tui.resize(100, 30).press("s enter s enter");
    let screen = DrawnScreen::of(&tui);
    assert_eq!(screen.digits().len(), 4, "{screen}");
}

#[test]
fn overflow_dots_are_apart_from_the_labels_and_not_in_a_box_title() {
    let mut tui = sandbox_after("elect L0; elect L1; elect L0; elect L1; elect L0; elect L1");
    // At this size, the lane has three rows, so half of the messages overflow.
    let screen = DrawnScreen::of(tui.resize(80, 22).press("d esc"));
    assert_eq!(screen.to_string().matches("  +●●●").count(), 3, "{screen}");
    assert_eq!(screen.lane_cells("+").len(), 3, "{screen}");
}

#[test]
fn delivered_message_touches_no_other_in_a_lesson() {
    for_each_sampled_lesson_frame(|tui| {
        let screen = DrawnScreen::of(tui);
        if screen.nodes().next().is_some() {
            assert_delivery_touches_no_other_message(&screen);
        }
    });
}

/// Presses Space `presses` times, and returns the screens before and after each *jump*. A jump is a
/// step that moves a label to another row although it neither sent nor delivered that message.
fn label_jumps(tui: &mut Tui, presses: usize) -> Vec<String> {
    let places = |screen: &DrawnScreen| -> BTreeMap<Envelope, u16> {
        screen.labels().map(|(envelope, area)| (envelope.clone(), area.y)).collect()
    };
    let mut label_jumps = Vec::new();
    for _ in 0..presses {
        let before = DrawnScreen::of(tui);
        // The p1b that wins an election takes up a row. Once its label is gone, the labels of the
        // resulting p2a messages may move up.
        let is_win = |step: &&Step| matches!(Milestone::of(step), Some(Milestone::Elected(_)));
        let win = tui.run_tree().last_step().filter(is_win);
        let fan = win.into_iter().flat_map(Step::sent_messages).cloned().collect_vec();
        let after = DrawnScreen::of(tui.press("space"));
        let (mut old, new) = (places(&before), places(&after));
        // A label has a fixed row only once it has a digit.
        let digits = before.digits();
        old.retain(|envelope, _| digits.contains_key(envelope));
        // The next message may lose its label only to a delivery that has just caused a milestone,
        // such as an election result.
        let scene = tui.scene();
        let is_next_written = tui.next_message().is_none_or(|next| new.contains_key(next));
        let is_milestone = scene.picture.messages.iter().any(|message| {
            message.is_just_delivered() && message.prominence <= Prominence::ImportantDelivery
        });
        assert!(is_next_written || is_milestone, "{after}");
        for sent in tui.run_tree().last_step().unwrap().sent_messages().chain(&fan) {
            old.remove(sent);
        }
        // The labels move with the acceptors' top border when the boxes take back a row from their
        // lane.
        let takes_back_row =
            (before.rows_above_acceptors(), after.rows_above_acceptors()) == (4, 3);
        let has_jump = old.iter().any(|(envelope, row)| new.get(envelope).unwrap_or(row) != row);
        if has_jump && !takes_back_row {
            label_jumps.push(format!("{before}\n{after}"));
        }
    }
    label_jumps
}

#[test]
fn no_step_moves_the_label_of_another_message_in_the_default_run_or_after_a_preemption() {
    let mut all = Vec::new();
    for size in [(80, 24), (100, 30)] {
        let open = || {
            let mut tui = Tui::of(Session::default_sandbox());
            tui.size = size;
            tui
        };
        all.extend(label_jumps(&mut open(), 80));
        for steps in sample_in_debug_build([5, 10, 14, 17, 24, 31, 41]) {
            all.extend(label_jumps(open().repeat("space", steps).press("p enter"), 40));
        }
    }
    assert!(all.is_empty(), "{} jumps:\n{}", all.len(), all.join("\n"));
}

#[test]
fn phone_draws_and_fills_the_next_message() {
    let mut tui = sandbox();
    for _ in 0..25 {
        tui.press("space");
        let (buf, clicks) = phone::render_cluster_if_visible(&tui.app, (52, 18)).unwrap();
        assert_only_next_is_filled(&DrawnScreen { buf, clicks }, &tui);
    }
}

#[test]
fn next_message_without_a_wire_uses_all_its_room_to_name_its_sender() {
    sandbox().press("v >").repeat("space", 4).shows("L0 p2a(⟨0.0,1,A⟩) next");
}

#[test]
fn milestone_fills_its_cause_and_the_next_message_keeps_its_tag() {
    let mut tui = sandbox();
    let screen = DrawnScreen::of(tui.press("> > > c L 0 > >").shows(" next "));
    let (_, next) =
        screen.labels().find(|(envelope, _)| Some(*envelope) == tui.next_message()).unwrap();
    assert!(screen.buf[next.as_position()].modifier.contains(Modifier::BOLD), "{screen}");
    let cause = screen.delivered_label().unwrap();
    assert!(screen.is_filled(cause) && screen.text_in(cause).contains("p1b"), "{screen}");
    assert_only_next_is_filled(&screen, &tui);
}

#[test]
fn arrows_of_a_broadcast_point_at_the_middle_of_a_box_and_stay_there() {
    let mut tui = sandbox();
    for count in [3, 2] {
        let screen = DrawnScreen::of(tui.press("space"));
        let mut heads = screen.lane_cells("▼");
        heads.retain(|head| !screen.labels().any(|(_, label)| label.contains(*head)));
        assert_eq!(heads.len(), count, "{screen}");
        for head in heads {
            let target = screen.node_area(screen.target_of(head).unwrap());
            assert_eq!(head.x, target.x + target.width / 2, "{screen}");
        }
    }
}

#[test]
fn among_several_rejections_only_the_next_is_bold() {
    let tui = sandbox_after(
        "elect L1; deliver all; elect L0; deliver L0>A0; deliver L0>A1; deliver L0>A2; deliver A0>L0",
    );
    let screen = DrawnScreen::of(&tui);
    assert_eq!(screen.labels().count(), 2, "{screen}");
    for (envelope, label) in screen.labels() {
        let is_bold = screen.buf[label.as_position()].modifier.contains(Modifier::BOLD);
        assert_eq!(is_bold, Some(envelope) == tui.next_message(), "{screen}");
    }
}

#[test]
fn word_delivered_is_left_out_rather_than_written_over_another_label() {
    let mut tui = sandbox();
    // At this size, the lane has three rows. A fourth would have room for the word.
    tui.resize(80, 22).repeat("space", 22).press("p L 0 space space");
    tui.shows("▲ A1 p1b").does_not_show("delivered");
}

#[test]
fn next_label_is_the_only_bold_one_when_a_dot_leaves_no_room_for_its_tag() {
    let mut tui = sandbox();
    let screen = DrawnScreen::of(tui.press("v end"));
    let is_bold = |area: &Rect| screen.buf[area.as_position()].modifier.contains(Modifier::BOLD);
    let bold = screen.labels().filter(|(_, area)| is_bold(area)).map(|(envelope, _)| envelope);
    assert_eq!(bold.collect_vec(), [tui.next_message().unwrap()], "{screen}");
}

/// Asserts that the acceptors' boxes lend a blank row to a lane that needs it, and that no pvalue
/// is hidden as a result. Returns `true` if the lane has borrowed a row.
fn assert_lane_borrows_only_a_blank_row(screen: &DrawnScreen) -> bool {
    let boxes = screen.acceptor_areas();
    let (lane_rows, text_rows) = (screen.rows_above_acceptors(), boxes[0].height - 2);
    let texts = boxes.iter().map(|area| area.inner(Margin::new(1, 1))).collect_vec();
    let has_blank_row = |text: &Rect| {
        let last_row = text.rows().next_back().unwrap();
        screen.text_in(last_row).trim().is_empty()
    };
    let could_borrow = lane_rows == 3 && text_rows == 4 && texts.iter().all(has_blank_row);
    assert!(!could_borrow, "{screen}");

    // Without a borrowed row, the boxes get their fourth row before the lane does.
    let has_borrowed = lane_rows == 4 && text_rows == 3;
    let hides_pvalue = texts.iter().any(|text| screen.text_in(*text).contains('+'));
    assert!(!(has_borrowed && hides_pvalue), "{screen}");
    has_borrowed
}

/// Asserts that a dot that is followed by nothing but "next" doesn't share its row with a label in
/// the same column. Returns `true` if there is such a dot above an acceptor.
fn assert_dot_tagged_next_has_its_own_row(screen: &DrawnScreen) -> bool {
    let is_tagged = |at: &Position| screen.text_in(Rect::new(at.x, at.y, 6, 1)) == "● next";
    let Some(dot) = screen.lane_cells("●").into_iter().find(is_tagged) else {
        return false;
    };
    let mut rows =
        screen.acceptor_areas().into_iter().map(|area| Rect { y: dot.y, height: 1, ..area });
    let Some(row) = rows.find(|row| row.contains(dot)) else {
        return false;
    };
    let mut labels = screen.labels().map(|(_, area)| area).chain(screen.delivered_label());
    assert!(!labels.any(|label| label.intersects(row)), "{screen}");
    true
}

#[test]
fn race_borrows_a_blank_row_and_keeps_next_apart_from_other_labels_in_random_runs() {
    let races: [Opener; 4] = [
        || after_keys(sandbox(), "v >"),
        || after_keys(sandbox(), "> > > > > > > > > D > >"),
        || after_keys(slide(32, 1), "p L 0 >"),
        || after_keys(slide(32, 1), "D > > >"),
    ];
    let (mut borrowed, mut not_borrowed, mut tagged_dots) = (0, 0, 0);
    let cases = itertools::iproduct!(crate::seeds(full_case_count(6)), races, [22, 24, 25]);
    for (seed, open, rows) in sample_in_debug_build(cases) {
        let mut tui = open();
        tui.resize(80, rows);
        continue_at_random(tui, seed, |tui| {
            let screen = DrawnScreen::of(tui);
            // If the boxes don't fit, each node is one row of a table, and there are no lanes.
            if screen.nodes().any(|(_, area)| area.height == 1) {
                return;
            }
            if assert_lane_borrows_only_a_blank_row(&screen) {
                borrowed += 1;
            } else {
                not_borrowed += 1;
            }
            tagged_dots += usize::from(assert_dot_tagged_next_has_its_own_row(&screen));
        });
    }
    let counts = [borrowed, not_borrowed, tagged_dots];
    crate::assert_default_seeds_cover(!counts.contains(&0), counts);
}

#[test]
fn race_between_two_leaders_gets_four_rows() {
    for (tui, keys) in [(slide(32, 1), "p L 0 >"), (slide(29, 1), "D > > >"), (sandbox(), "v >")] {
        let screen = DrawnScreen::of(&after_keys(tui, keys));
        assert_eq!(screen.rows_above_acceptors(), 4, "{screen}");
    }
}

#[test]
fn crashed_acceptor_that_has_lost_a_vote_lends_no_row_that_its_pvalues_need() {
    let mut tui = sandbox_after("propose L0 1 A; elect L0; deliver all; wipe A0");
    tui.apply("elect L0; phase1 L0 A0 A1; drop L0>A0 p2a");
    for slot in 2..=5 {
        tui.apply(&format!("propose L0 {slot} put k {slot}; deliver L0>A0 p2a"));
    }
    let screen = DrawnScreen::of(tui.apply("crash A0"));
    assert_eq!(screen.box_contents("A0".parse().unwrap()).matches('⟨').count(), 4, "{screen}");
}

#[test]
fn acceptors_do_not_move_back_and_forth_in_a_timed_run() {
    for (rows, collects_garbage) in itertools::iproduct!([24, 25], [false, true]) {
        let mut tui = Tui::of(Session::default_sandbox());
        tui.resize(80, rows).apply(&format!("option garbage_collection {collects_garbage}"));
        tui.press("t g");
        let tops = (0..100).map(|_| {
            tui.wait(200);
            DrawnScreen::of(&tui).acceptor_areas()[0].y
        });
        let tops = tops.dedup().collect_vec();
        // Without garbage collection, the boxes take their row back as `accepted` grows.
        let moves = if collects_garbage { 0 } else { 1 };
        assert_eq!(tops.len() - 1, moves, "{tops:?} at 80x{rows}");
    }
}
