//! The wires that lead from the sender of a message to its receiver. These tests follow the lines
//! on the screen as a reader would, and know nothing of how they were routed.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, iproduct};
use paxoscope::engine::protocol::{Cluster, ProcessId};
use paxoscope::engine::sim::Envelope;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::timeline::anchor_in_flight;
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::{Page, PageKind};
use paxoscope::tui::app::Session;
use paxoscope::tui::scene::Scene;
use paxoscope::tui::widgets::{DisplayOptions, buffer_to_string, render_cluster_to_fit};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::{Color, Style};

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{
    DrawnScreen, cluster, continue_at_random, for_each_sampled_lesson_frame, page, sandbox, slide,
};
use crate::{
    full_case_count, reduced_in_debug_build, sample_in_debug_build, scaled_case_count, seeds,
};

/// A move to a neighboring cell, as `(dx, dy)`.
type Move = (i16, i16);
const UP: Move = (0, -1);
const DOWN: Move = (0, 1);
/// Each move, with the symbols that have a line going in that direction.
const EXITS: [(Move, &str); 4] = [
    (UP, "│╰╯├┤┴┼┃┗┛┣┫┻╋╏▲▼"),
    (DOWN, "│╭╮├┤┬┼┃┏┓┣┫┳╋╏▲▼"),
    ((-1, 0), "─╮╯┤┬┴┼━┓┛┫┳┻╋╍"),
    ((1, 0), "─╭╰├┬┴┼━┏┗┣┳┻╋╍"),
];

/// A set of connected lines, with everything that they touch.
#[derive(Default, Debug)]
struct Tree {
    cells: BTreeSet<Position>,
    messages: BTreeSet<Envelope>,
    /// Each box, with the move that enters it.
    boxes: BTreeSet<(ProcessId, Move)>,
    arrowheads: BTreeSet<Move>,
}

struct Tracer {
    screen: DrawnScreen,
    labels: Vec<(Envelope, Rect)>,
    boxes: Vec<(ProcessId, Rect)>,
}

impl Tracer {
    fn new(tui: &Tui) -> Self {
        let (mut screen, picture) = (DrawnScreen::of(tui), tui.scene().picture);
        // Replace the word "delivered" on a dashed wire with dashes, because a reader follows the
        // wire through that word.
        for Position { x, y } in screen.lane_cells("╍") {
            if screen.text_in(Rect::new(x, y, 13, 1)) == "╍ delivered ╍" {
                screen.buf.set_string(x, y, "╍".repeat(13), Style::new());
            }
        }
        let delivered = picture.messages.iter().find(|message| message.is_just_delivered());
        let delivered = delivered.map(|message| message.envelope).zip(screen.delivered_label());
        let labels = screen.labels().chain(delivered);
        let labels = labels.map(|(envelope, area)| (envelope.clone(), area)).collect();
        let clients = picture.clients.iter().map(|client| client.name.process);
        let clients = clients.filter_map(|client| Some((client, client_box(&screen, client)?)));
        let boxes = screen.nodes().chain(clients).collect();
        Self { screen, labels, boxes }
    }

    fn trees(&self) -> Vec<Tree> {
        let mut trees: Vec<Tree> = Vec::new();
        // Start only at symbols with a vertical part. A line that is purely horizontal belongs to a
        // heading.
        for start in self.screen.lane_cells(&[EXITS[0].1, EXITS[1].1].concat()) {
            // Above the first box, a page may draw its strip of slots.
            if self.boxes.iter().all(|(_, area)| start.y < area.y) {
                continue;
            }
            let is_traced = trees.iter().any(|tree| tree.cells.contains(&start));
            if !is_traced && self.box_at(start).is_none() && self.label_at(start).is_none() {
                let mut tree = Tree::default();
                self.visit(start, &mut tree);
                trees.push(tree);
            }
        }
        trees
    }

    /// Adds `cell` to `tree`, with all that is connected to it.
    fn visit(&self, cell: Position, tree: &mut Tree) {
        if !tree.cells.insert(cell) {
            return;
        }
        let arrowhead = self.arrowhead_at(cell);
        tree.arrowheads.extend(arrowhead);
        for (step, symbols) in EXITS {
            let next = moved(cell, step);
            // A line may reach an arrowhead from the side. A label beside an arrowhead counts as
            // connected to it.
            let has_exit = match arrowhead {
                None => symbols.contains(self.symbol(cell)),
                Some(tip) if step == tip => true,
                Some(_) if step.1 == 0 => {
                    self.can_enter(next, step) || self.label_at(next).is_some()
                }
                Some(_) => {
                    let is_own_label = self.label_at(next).is_some_and(|(envelope, _)| {
                        self.box_at(moved(cell, (0, -step.1))) == Some(envelope.to)
                    });
                    self.can_enter(next, step) || (is_own_label && !self.has_line_beside(cell))
                }
            };
            if has_exit {
                self.follow(next, step, tree);
            }
        }
    }

    /// Follows a line that enters `cell` in the direction `step`.
    fn follow(&self, cell: Position, step: Move, tree: &mut Tree) {
        let is_vertical = step.0 == 0;
        if let Some(process) = self.box_at(cell) {
            tree.boxes.insert((process, step));
        } else if let Some((envelope, area)) = self.label_at(cell) {
            tree.messages.insert(envelope.clone());
            self.follow_through_label(*area, cell, step, tree);
        } else if self.can_enter(cell, step) || self.arrowhead_at(cell).is_some() {
            self.visit(cell, tree);
        } else {
            let is_crossing = !is_vertical && "│┃╏".contains(self.symbol(cell));
            // A highlighted label ends in a space.
            let is_padding = !is_vertical && self.screen.buf[cell].bg != Color::Reset;
            assert!(is_crossing || is_padding, "a loose end at {cell}:\n{}", self.screen);
            self.follow(moved(cell, step), step, tree);
        }
    }

    /// Follows a line that enters the `label` at `cell`, in the direction `step`.
    fn follow_through_label(&self, label: Rect, cell: Position, step: Move, tree: &mut Tree) {
        if self.screen.delivered_label() == Some(label) {
            let start = label.as_position();
            let tip = self.arrowhead_at(start).unwrap();
            self.follow(moved(start, tip), tip, tree);
            return;
        }
        let sides = [(label.x.wrapping_sub(1), (-1, 0)), (label.right(), (1, 0))];
        let side_exit = sides
            .into_iter()
            .map(|(x, side)| (Position::new(x, label.y), side))
            .find(|&(next, side)| self.can_enter(next, side));
        if step.0 == 0 {
            let ahead = moved(cell, step);
            match side_exit {
                // The line doesn't continue past the label, but leaves it sideways. The label hides
                // the corner.
                Some((next, _)) if !self.can_enter(ahead, step) => self.visit(next, tree),
                _ => self.follow(ahead, step, tree),
            }
            return;
        }
        // A line that enters the label from the side may turn up or down behind the label, or may
        // come out at the other side.
        for (at, vertical) in iproduct!(label.positions(), [UP, DOWN]) {
            let next = moved(at, vertical);
            let is_foreign_tip = self
                .arrowhead_at(next)
                .is_some_and(|tip| tip != vertical || self.has_line_beside(next));
            if self.can_enter(next, vertical) && !is_foreign_tip && self.box_at(next).is_none() {
                self.visit(next, tree);
            }
        }
        for (x, side) in sides {
            if self.can_enter(Position::new(x, label.y), side) {
                self.visit(Position::new(x, label.y), tree);
            }
        }
    }

    fn has_line_beside(&self, cell: Position) -> bool {
        EXITS[2..].iter().any(|&(side, _)| self.can_enter(moved(cell, side), side))
    }

    fn can_enter(&self, cell: Position, (dx, dy): Move) -> bool {
        self.label_at(cell).is_none()
            && EXITS
                .iter()
                .any(|(exit, symbols)| *exit == (-dx, -dy) && symbols.contains(self.symbol(cell)))
    }

    fn symbol(&self, cell: Position) -> &str {
        self.screen.buf.cell(cell).map_or(" ", |cell| cell.symbol())
    }

    fn arrowhead_at(&self, cell: Position) -> Option<Move> {
        match self.symbol(cell) {
            "▲" => Some(UP),
            "▼" => Some(DOWN),
            _ => None,
        }
    }

    fn label_at(&self, cell: Position) -> Option<&(Envelope, Rect)> {
        self.labels.iter().find(|(_, area)| area.contains(cell))
    }

    fn box_at(&self, cell: Position) -> Option<ProcessId> {
        self.boxes.iter().find(|(_, area)| area.contains(cell)).map(|(process, _)| *process)
    }
}

const fn moved(cell: Position, (dx, dy): Move) -> Position {
    Position::new(cell.x.wrapping_add_signed(dx), cell.y.wrapping_add_signed(dy))
}

/// Finds the box of `client` by its title, because a client can't be clicked.
fn client_box(screen: &DrawnScreen, client: ProcessId) -> Option<Rect> {
    let Position { x, y } = screen.lane_cells("╭").into_iter().find(|corner| {
        screen.text_in(Rect::new(corner.x, corner.y, 11, 1)) == format!("╭ Client {client}")
    })?;
    let right = (x..screen.buf.area.right()).find(|x| screen.buf[(*x, y)].symbol() == "╮")?;
    Some(Rect::new(x, y, right + 1 - x, 3))
}

/// Asserts that each set of connected lines joins exactly the senders and receivers of its labels.
/// Those messages must also go in the same direction, and share a sender or a receiver. Returns the
/// messages on wires.
pub(super) fn assert_wires_are_true(tui: &Tui) -> Vec<Envelope> {
    if !DrawnScreen::of(tui).nodes().any(|(_, area)| area.height > 1) {
        return Vec::new();
    }
    let tracer = Tracer::new(tui);
    let (screen, trees) = (&tracer.screen, tracer.trees());
    for tree in &trees {
        let joins_its_messages = |(forward, backward)| {
            let ends =
                tree.messages.iter().flat_map(|sent| [(sent.to, forward), (sent.from, backward)]);
            tree.boxes == ends.collect() && !tree.arrowheads.contains(&backward)
        };
        assert!([(UP, DOWN), (DOWN, UP)].into_iter().any(joins_its_messages), "{tree:?}\n{screen}");
        let has_hub = tree.messages.iter().map(|sent| sent.from).all_equal()
            || tree.messages.iter().map(|sent| sent.to).all_equal();
        assert!(has_hub, "{tree:?}\n{screen}");
    }
    trees.into_iter().flat_map(|tree| tree.messages).collect()
}

#[test]
fn wires_are_true_on_every_lesson_frame() {
    let mut wires = 0;
    for_each_sampled_lesson_frame(|tui| wires += assert_wires_are_true(tui).len());
    assert!(wires > reduced_in_debug_build(200), "{wires}");
}

#[test]
fn wires_are_true_in_random_runs_of_other_clusters() {
    let clusters = [Cluster::new_colocated(3, 2), cluster(5, 3, 2), cluster(3, 1, 3)];
    let sizes = [(80, 24), (100, 30), (119, 55)];
    let mut wires = 0;
    for (seed, cluster, size) in
        sample_in_debug_build(iproduct!(seeds(full_case_count(2)), clusters, sizes))
    {
        let mut tui = Tui::sandbox(cluster);
        tui.size = size;
        continue_at_random(tui, seed, |tui| wires += assert_wires_are_true(tui).len());
    }
    assert!(wires > reduced_in_debug_build(100), "{wires}");
}

#[test]
fn wires_are_true_when_a_client_sends_to_both_sides_of_a_partition() {
    let mut tui = Tui::sandbox(Cluster::new_colocated(3, 2));
    tui.size = (119, 55);
    // At step 17 of this run, C1 has a request in flight on each side of the wall.
    continue_at_random(tui, 2_408_000_001, |tui| _ = assert_wires_are_true(tui));
}

#[test]
fn every_message_has_a_wire_on_the_first_pages_that_a_student_sees() {
    for (id, number, messages) in [("introduction", 1, 2), ("introduction", 2, 3), ("roles", 5, 3)]
    {
        assert_eq!(assert_wires_are_true(&page(id, number)).len(), messages, "{id}/{number}");
    }
}

#[test]
fn faq_answer_on_a_growing_log_leaves_room_for_the_wires_of_its_election() {
    let faq = lesson("faq");
    let title = "Does the log grow forever?";
    let index = faq.pages.iter().position(|entry| entry.title.as_str() == title).unwrap();
    let mut tui = page("faq", index + 1);
    tui.repeat("page-down", 3).shows("In the next election");
    assert_eq!(assert_wires_are_true(&tui).len(), 3, "{}", DrawnScreen::of(&tui));
}

#[test]
fn label_that_is_alone_on_its_wire_on_a_slide_is_centered_and_names_no_ends() {
    let slides = [(25, 3), (27, 3), (32, 3), (35, 3)];
    for ((width, height), (number, wires)) in iproduct!([(80, 24), (160, 45)], slides) {
        let mut tui = slide(number, 1);
        let screen = DrawnScreen::of(tui.resize(width, height));
        assert_eq!(assert_wires_are_true(&tui).len(), wires, "{screen}");
        for (envelope, label) in screen.labels() {
            assert!(!screen.text_in(label).contains(['L', '▴', '▾', '▲', '▼']), "{screen}");
            let acceptor = screen.node_area(envelope.from.max(envelope.to));
            let offset = (label.x + label.width / 2).abs_diff(acceptor.x + acceptor.width / 2);
            assert!(offset <= 1, "{screen}");
        }
    }
}

#[test]
fn delivered_reply_says_so_and_leaves_the_requests_their_wires() {
    let mut tui = sandbox();
    tui.repeat("space", 3).shows("delivered");
    assert_eq!(assert_wires_are_true(&tui).len(), 3);
}

#[test]
fn arrow_of_a_lone_reply_stays_in_place_when_it_is_delivered() {
    let [in_flight, delivered] =
        [11, 12].map(|number| DrawnScreen::of(&slide(number, 1)).lane_cells("▲"));
    assert_eq!(in_flight, delivered);
}

/// Asserts that the last step sent three messages, and that each has a wire.
#[track_caller]
pub(super) fn assert_broadcast_fans_out(tui: &Tui) {
    let wired = assert_wires_are_true(tui);
    let sent = tui.run_tree().last_step().unwrap().sent_messages();
    assert_eq!(sent.filter(|sent| wired.contains(sent)).count(), 3, "{}", tui.text());
}

#[test]
fn leftover_messages_do_not_cost_a_new_leader_its_fan() {
    for (width, height) in [(80, 24), (100, 30), (120, 36)] {
        for keys in ["> p L 0", "> > > c L 0 >", "> > > c L 0 > >", "v end"] {
            assert_broadcast_fans_out(
                Tui::of(Session::default_sandbox()).resize(width, height).press(keys),
            );
        }
        for keys in ["c L 0 >", "c L 0 > >"] {
            assert_broadcast_fans_out(slide(32, 1).resize(width, height).press(keys));
        }
    }
}

/// Opens a sandbox on a screen of a random size, at least 100x30, and takes a random number of
/// steps. Then presses the keys of one of the `stories` and steps through the run. At each step,
/// calls `check` with the messages that have a wire.
fn play_at_random_size(seed: u64, stories: &[&str], mut check: impl FnMut(&Tui, &[Envelope])) {
    let mut rng = Rng::new(seed);
    let mut pick = |range: std::ops::RangeInclusive<u16>| *rng.pick(&range.collect_vec()).unwrap();
    let mut tui = Tui::of(Session::default_sandbox());
    tui.resize(pick(100..=240), pick(30..=60)).repeat("space", pick(5..=80).into());
    tui.press(rng.pick(stories).unwrap());
    for _ in 0..25 {
        check(&tui, &assert_wires_are_true(&tui));
        tui.press("space");
    }
}

const TAKEOVERS: [&str; 5] = ["c L 0", "p L 0", "e L 1", "v", "c A 1 p L 0"];

#[test]
fn new_p1a_or_p2a_has_a_wire_to_every_acceptor_in_random_takeovers_and_duels() {
    let mut requests = 0;
    for (seed, stories) in iproduct!(seeds(scaled_case_count(40)), [&TAKEOVERS[..], &["D"]]) {
        play_at_random_size(seed, stories, |tui, wired| {
            let sent = tui.run_tree().last_step().unwrap().messages_put_in_flight();
            for request in sent.filter(|sent| matches!(sent.to, ProcessId::Acceptor(_))) {
                // The p2a messages of several slots share a label, and its wire.
                let key = |sent: &Envelope| (sent.to, sent.message.kind(), sent.message.ballot());
                assert!(
                    wired.iter().map(key).contains(&key(request)),
                    "{request:?}\n{}",
                    tui.text()
                );
                requests += 1;
            }
        });
    }
    assert!(requests > reduced_in_debug_build(300), "{requests}");
}

#[test]
fn label_at_an_acceptor_hardly_ever_lacks_its_wire_in_random_takeovers_and_duels() {
    let (mut labels, mut without_wire) = (0, 0);
    for (seed, stories) in iproduct!(seeds(scaled_case_count(20)), [&TAKEOVERS[..], &["D"]]) {
        play_at_random_size(seed, stories, |tui, wired| {
            for (message, _) in DrawnScreen::of(tui).labels() {
                if message.message.request_made_or_answered().is_some()
                    && tui.world().is_up(message.from)
                {
                    labels += 1;
                    without_wire += usize::from(!wired.contains(message));
                }
            }
        });
    }
    assert!(without_wire * 50 < labels, "{without_wire} of {labels}");
}

#[test]
fn broadcast_has_its_fan_beside_a_rival_under_a_rejection_and_on_a_large_screen() {
    assert_broadcast_fans_out(slide(24, 1).resize(100, 30).press("e L 1"));
    assert_broadcast_fans_out(sandbox().resize(160, 45).press("> > > c L 0 > >"));
    for frame in [3, 4, 6] {
        let tui = slide(29, frame);
        assert_eq!(assert_wires_are_true(&tui).len(), 4, "{}", tui.text());
    }
}

#[test]
fn fan_to_five_acceptors_stays_while_the_first_ones_reply() {
    let mut tui = slide(31, 1);
    tui.press("o right right enter");
    for _ in 0..4 {
        let (screen, wired) = (DrawnScreen::of(&tui), assert_wires_are_true(&tui));
        assert!(screen.labels().all(|(message, _)| wired.contains(message)), "{screen}");
        tui.press("space");
    }
}

#[test]
fn winning_reply_and_the_broadcast_that_it_causes_all_have_wires() {
    let mut rivals = sandbox();
    rivals.press("v end");
    for mut tui in [rivals, slide(23, 3), slide(38, 3)] {
        assert_eq!(assert_wires_are_true(tui.shows("delivered")).len(), 4, "{}", tui.text());
    }
}

#[test]
fn winning_reply_keeps_its_trail_above_the_labels_of_two_slots() {
    let mut tui = sandbox();
    let wired = assert_wires_are_true(tui.press("> > > v end"));
    assert!(
        wired.contains(tui.run_tree().last_action().unwrap().envelope().unwrap()),
        "{}",
        tui.text()
    );
}

#[test]
fn race_between_two_leaders_has_two_wires_that_both_reach_the_acceptor() {
    for tui in [page("acceptors", 13), page("leader-election", 6)] {
        assert_eq!(assert_wires_are_true(&tui).len(), 2, "{}", tui.text());
        assert_eq!(DrawnScreen::of(&tui).lane_cells("▼").len(), 2);
    }
}

#[test]
fn request_to_the_voter_has_a_wire_after_its_neighbor_has_promised() {
    let mut tui = sandbox();
    tui.repeat("space", 20).press("p L 0 space space").shows("Next: A0 receives p1a");
    assert!(assert_wires_are_true(&tui).contains(tui.next_message().unwrap()), "{}", tui.text());
}

/// Returns the boxes in `buf`, found by their corners, because a figure has no clickable areas.
fn boxes_in(buf: &Buffer) -> Vec<Rect> {
    let is_at =
        |x, y, symbols: &str| buf.cell((x, y)).is_some_and(|cell| symbols.contains(cell.symbol()));
    let box_from = |Position { x, y }| {
        let right = (x..buf.area.right()).find(|&x| is_at(x, y, "╮┓"))?;
        let bottom = (y..buf.area.bottom()).find(|&y| is_at(x, y, "╰┗"))?;
        Some(Rect::new(x, y, right + 1 - x, bottom + 1 - y))
    };
    let has_title = |at: &Position| is_at(at.x, at.y, "╭┏") && is_at(at.x + 1, at.y, " ");
    buf.area.positions().filter(has_title).filter_map(box_from).collect()
}

/// Returns the number of places at which a wire meets a box. A wire also counts if it ends in a
/// label that stands directly on top of a box.
fn count_wire_ends(buf: &Buffer) -> usize {
    let symbol = |at| buf.cell(at).map_or(" ", |cell| cell.symbol());
    let is_end = |at: Position, symbols: &str| {
        let starts_label = "▲▼".contains(symbol(at))
            && (1..=3).any(|dx| symbol(moved(at, (dx, 0))).contains(char::is_alphabetic));
        symbols.contains(symbol(at)) && !starts_label
    };
    let [(_, leading_up), (_, leading_down), ..] = EXITS;
    let ends_at = |area: Rect| {
        let sides = [(area.y.wrapping_sub(1), leading_down), (area.bottom(), leading_up)];
        iproduct!(area.x..area.right(), sides)
            .filter(|&(x, (y, symbols))| is_end(Position::new(x, y), symbols))
            .count()
    };
    let is_text =
        |at| symbol(at) != " " && !EXITS.iter().any(|(_, lines)| lines.contains(symbol(at)));
    let ends_in_labels_on = |area: Rect| {
        let ends_in_label = |&x: &u16| {
            let on_top = moved(Position::new(x, area.y), UP);
            // The wire may end above the space between two words of the label.
            let is_between_words =
                symbol(on_top) == " " && [-1, 1].iter().all(|&dx| is_text(moved(on_top, (dx, 0))));
            let is_label = is_text(on_top) || is_between_words;
            is_label && "│┃".contains(symbol(moved(on_top, UP)))
        };
        (area.x..area.right()).filter(ends_in_label).count()
    };
    boxes_in(buf).into_iter().map(|area| ends_at(area) + ends_in_labels_on(area)).sum()
}

#[test]
fn exports_and_handouts_keep_the_wires_of_the_screen() {
    let mut losses = Vec::new();
    let mut check = |tui: &mut Tui| {
        let (scene, on_screen) = (tui.scene(), count_wire_ends(&tui.draw().0));
        let (export, handout) = ((&Scene::figure(&scene), 500), (&scene, 80));
        for (scene, max_width) in [export, handout] {
            let figure = render_cluster_to_fit(scene, DisplayOptions::default(), max_width);
            if count_wire_ends(&figure) < on_screen {
                losses.push(format!("{}\n{}", tui.text(), buffer_to_string(&figure)));
            }
        }
    };
    check(&mut page("introduction", 2));
    for keys in ["> p L 0", "v end"] {
        check(sandbox().press(keys));
    }
    for_each_sampled_lesson_frame(check);
    assert!(losses.is_empty(), "{} losses:\n{}", losses.len(), losses.join("\n"));
}

#[test]
fn selected_message_gets_its_wire_before_a_new_broadcast_does() {
    let mut tui = sandbox();
    let wired = assert_wires_are_true(tui.press("e L 0 e L 1 down down"));
    assert!(wired.contains(tui.next_message().unwrap()), "{}", tui.text());
}

#[test]
fn wire_never_cuts_off_a_label_in_a_narrow_column() {
    let mut tui = Tui::sandbox(cluster(5, 3, 2));
    tui.press("v end space space space f u enter").shows("×2");
    let mut tui = Tui::sandbox(Cluster { clients: 2, ..cluster(5, 2, 2) });
    tui.press("> p L 0 e L 1 e L 0 e L 0 > > > > 2 space").does_not_show("1…");
}

#[test]
fn waiting_labels_make_way_for_a_message_that_the_user_has_delivered() {
    sandbox().resize(80, 23).press("v space").apply("crash L0").press("> 2").shows("delivered");
}

#[test]
fn each_rejection_of_a_duel_has_its_wire_when_it_is_sent() {
    let mut tui = sandbox();
    tui.press("D").repeat("space", 18);
    for _ in 0..3 {
        let wired = assert_wires_are_true(tui.press("space").shows(" rejects p2a"));
        let mut sent = tui.run_tree().last_step().unwrap().sent_messages();
        assert!(sent.all(|rejection| wired.contains(rejection)), "{}", tui.text());
    }
}

#[test]
fn replies_from_different_sides_have_an_arrowhead_each() {
    for (tui, replies) in [(slide(23, 2), 2), (slide(27, 1), 2), (page("review", 3), 5)] {
        let screen = DrawnScreen::of(&tui);
        assert_eq!(screen.lane_cells("▲").len(), replies, "{screen}");
    }
}

/// Maps each message that has a label and a wire to a leader to the wire's *port*, the cell in
/// which the wire touches the bottom of the leader's box.
fn ports(tui: &Tui) -> BTreeMap<Envelope, Position> {
    let tracer = Tracer::new(tui);
    let mut ports = BTreeMap::new();
    for tree in tracer.trees() {
        let is_port = |cell: &&Position| {
            let leads_up = EXITS[0].1.contains(tracer.symbol(**cell));
            leads_up && matches!(tracer.box_at(moved(**cell, UP)), Some(ProcessId::Leader(_)))
        };
        if let Some(port) = tree.cells.iter().find(is_port) {
            ports.extend(tree.messages.into_iter().map(|message| (message, *port)));
        }
    }
    ports.retain(|message, _| tracer.screen.message_label(message).is_some());
    ports
}

#[test]
fn waiting_wire_seldom_changes_its_port_in_random_takeovers_and_duels() {
    let (mut steps, mut steps_with_a_move) = (0, 0);
    let stories = [&TAKEOVERS[..], &["D"]];
    for (seed, stories, (width, height)) in
        iproduct!(seeds(scaled_case_count(20)), stories, [(80, 24), (100, 30)])
    {
        let mut rng = Rng::new(seed);
        let mut tui = Tui::of(Session::default_sandbox());
        tui.resize(width, height).repeat("space", *rng.pick(&(5..=60).collect_vec()).unwrap());
        let mut before = ports(tui.press(rng.pick(stories).unwrap()));
        for _ in 0..20 {
            let after = ports(tui.press("space"));
            let has_moved = |(message, port)| after.get(message).is_some_and(|new| new != port);
            steps_with_a_move += usize::from(before.iter().any(has_moved));
            steps += 1;
            before = after;
        }
    }
    // Some moves are unavoidable, because the wires of a broadcast have to split when one of its
    // messages is delivered.
    assert!(steps_with_a_move * 5 < steps, "{steps_with_a_move} of {steps}");
}

/// Returns `true` if the `label` of `message` is directly above or below the box at which the
/// message waits, and no horizontal wire runs between the two.
fn stands_at_its_box(screen: &DrawnScreen, message: &Envelope, label: Rect) -> bool {
    let Some((_, node)) = screen.nodes().find(|(id, _)| *id == anchor_in_flight(message)) else {
        return false;
    };
    let between = if label.y < node.y { label.bottom()..node.y } else { node.bottom()..label.y };
    let is_in_between =
        |cell: &Position| between.contains(&cell.y) && (label.x..label.right()).contains(&cell.x);
    (node.x..node.right()).contains(&label.x) && !screen.lane_cells("─━╍").iter().any(is_in_between)
}

#[test]
fn each_numbered_label_in_a_task_has_a_wire_or_names_its_receiver_or_stands_at_its_box() {
    let (mut labels, mut problems) = (0, Vec::new());
    for lesson in built_in_lessons() {
        let is_task = |page: &Page| matches!(page.kind, PageKind::Task { .. });
        for number in lesson.pages.iter().positions(is_task).map(|index| index + 1) {
            let mut tui = page(&lesson.id, number);
            // Page Down leads to the task, and then plays its solution one step at a time.
            tui.press_until("page-down", 20, Tui::is_in_task);
            while tui.is_in_task() && tui.frame().page == number {
                let (screen, wired) = (DrawnScreen::of(&tui), assert_wires_are_true(&tui));
                let digits = screen.digits();
                for (message, area) in screen.labels().filter(|(sent, _)| digits.contains_key(sent))
                {
                    let names_receiver = screen.text_in(area).contains(&format!("→{}", message.to));
                    if !(wired.contains(message)
                        || names_receiver
                        || stands_at_its_box(&screen, message, area))
                    {
                        problems.push(format!(
                            "{}/{number}, digit {}:\n{screen}",
                            lesson.id, digits[message]
                        ));
                    }
                    labels += 1;
                }
                tui.press("page-down");
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(labels > 200, "{labels}");
}
