//! What the tests of the user interface share: a sample lesson, ways to open the app in a given
//! state, and [`DrawnScreen`], which finds nodes and messages on a screen.

use std::collections::BTreeMap;

use std::sync::Arc;

use paxoscope::engine::protocol::{Cluster, ProcessId};
use paxoscope::engine::sim::ActionKind;
use paxoscope::engine::sim::Envelope;
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::syntax::format_action;
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::Lesson;
use paxoscope::tui::app::ClickTarget;
use paxoscope::tui::app::Session;
use paxoscope::tui::widgets::{self, ClickAreas};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};

use crate::STRIDE;
use crate::common::random_run::Schedule;
use crate::common::screen::{Tui, lesson};

/// A lesson with one page of each kind.
const SAMPLE_LESSON: &str = r#"Lesson(
    format: 1, id: "sample", title: "Sample", about: "A test.",
    setup: ["elect L0"],
    pages: [
        Page(title: "Introduction", say: "L0 has started phase 1."),
        Page(title: "Round trip", say: "A0 answers.", kind: Demo(actions: ["deliver L0>A0", "deliver A0>L0"])),
        Page(
            title: "Prediction",
            kind: Question(
                ask: "What does A1 do?",
                right: (text: "Adopt the ballot", why: "It has seen no other."),
                wrong: [
                    (text: "Wait", why: "An acceptor never waits."),
                ],
                actions: ["deliver L0>A1"],
            ),
        ),
        Page(
            title: "The reply",
            say: "The reply is in flight.",
            kind: Walkthrough(actions: ["deliver A1>L0"], after: "L0 has a quorum."),
        ),
        Page(
            title: "Task",
            say: "Make A2 adopt 0.1.",
            setup: ["elect L1"],
            kind: Task(
                goal: BallotNum("A2", "0.1"),
                allow: [deliver],
                hints: ["Deliver the p1a."],
                solution: ["deliver L1>A2 p1a"],
            ),
        ),
        Page(title: "Summary", say: "The end."),
    ],
)"#;

pub(super) const QUESTION_PAGE: usize = 3;
pub(super) const WALKTHROUGH_PAGE: usize = 4;
pub(super) const TASK_PAGE: usize = 5;
pub(super) const LAST_PAGE: usize = 6;

pub(super) fn sample_lesson() -> Arc<Lesson> {
    Arc::new(Lesson::parse("sample.ron", SAMPLE_LESSON).unwrap())
}

/// Opens the sample lesson and jumps to `page`.
pub(super) fn sample_page(page: usize) -> Tui {
    let mut tui = Tui::lesson(&sample_lesson());
    tui.enter("j", &page.to_string());
    tui
}

/// Opens page `number`, counted from 1, of the built-in lesson `id`.
pub(super) fn page(id: &str, number: usize) -> Tui {
    let mut session = Session::lesson(&lesson(id)).unwrap();
    session.go_to_page(number);
    Tui::of(session)
}

/// Opens frame `frame` of slide `number`, both counted from 1. Each Page Down shows the next frame.
pub(super) fn slide(number: usize, frame: usize) -> Tui {
    let mut tui = page("slides", number);
    tui.repeat("page-down", frame - 1);
    tui
}

/// Opens a sandbox with three acceptors, two leaders, two replicas and one client.
pub(super) fn sandbox() -> Tui {
    Tui::sandbox(Cluster::default())
}

/// Opens a sandbox in which `actions` have been applied.
#[track_caller]
pub(super) fn sandbox_after(actions: &str) -> Tui {
    let mut tui = sandbox();
    tui.apply(actions);
    tui
}

pub(super) fn cluster(acceptors: u8, leaders: u8, replicas: u8) -> Cluster {
    Cluster { acceptors, leaders, replicas, ..Cluster::default() }
}

/// Opens the app in a particular state.
pub(super) type Opener = fn() -> Tui;

/// One example of every screen, and of every menu or prompt that opens over a screen.
#[rustfmt::skip]
pub(super) const EVERY_SCREEN: &[(&str, Opener)] = &[
    ("home",            || home_after("")),
    ("lesson list",     || home_after("4")),
    ("empty sandbox",   sandbox),
    ("busy sandbox",    || busy_sandbox("")),
    ("faulty sandbox",  || busy_sandbox("c A 2 n L 0 enter d enter")),
    ("servers",         || busy_cluster(Cluster::new_colocated(3, 2), "c S 1")),
    ("large cluster",   || busy_cluster(cluster(9, 5, 5), "e 1 e 2 e 3 e 4")),
    ("timed mode",      || busy_sandbox("t")),
    ("maximized panel", || busy_sandbox("tab m")),
    ("help",            || busy_sandbox("?")),
    ("fault menu",      || busy_sandbox("f")),
    ("node prompt",     || busy_sandbox("c")),
    ("message prompt",  || busy_sandbox("d")),
    ("partition prompt", || busy_sandbox("n")),
    ("options",         || busy_sandbox("o")),
    ("jump list",       || busy_sandbox("j")),
    ("bug list",        || busy_sandbox("!")),
    ("command line",    || after_keys(sandbox_after("crash A0"), "s")),
    ("caption prompt",  || busy_sandbox("C")),
    ("caption",         || busy_sandbox("C h i enter")),
    ("save prompt",     || busy_sandbox("S")),
    ("FAQ",             || busy_sandbox("/")),
    ("lesson page",     || sample_page(2)),
    ("question",        || sample_page(QUESTION_PAGE)),
    ("walkthrough",     || sample_page(WALKTHROUGH_PAGE)),
    ("task",            || after_keys(sample_page(TASK_PAGE), "down")),
    ("last page",       || sample_page(LAST_PAGE)),
    ("experiment",     || after_keys(sample_page(2), "c A 2")),
];

pub(super) fn after_keys(mut tui: Tui, keys: &str) -> Tui {
    tui.press(keys);
    tui
}

fn home_after(keys: &str) -> Tui {
    after_keys(Tui::home(Vec::new()), keys)
}

fn busy_sandbox(keys: &str) -> Tui {
    busy_cluster(Cluster::default(), keys)
}

/// Opens a sandbox in which L0 is active and has started phase 2, and presses `keys`.
fn busy_cluster(cluster: Cluster, keys: &str) -> Tui {
    let mut tui = Tui::sandbox(cluster);
    tui.press_until("space", 100, |tui| !tui.world().leaders()[0].state.commanders.is_empty());
    after_keys(tui, keys)
}

/// Plays the default sandbox at `size` with random faults, and calls `check` after each step.
pub(super) fn play_at_random(seed: u64, size: (u16, u16), check: impl FnMut(&mut Tui)) {
    let mut tui = Tui::of(Session::default_sandbox());
    tui.size = size;
    continue_at_random(tui, seed, check);
}

/// Like [`play_at_random`], but continues the run that is open in `tui`.
pub(super) fn continue_at_random(mut tui: Tui, seed: u64, mut check: impl FnMut(&mut Tui)) {
    let mut rng = Rng::new(seed);
    let kinds = Schedule::FAULTS.into_iter().chain([ActionKind::Partition, ActionKind::Heal]);
    let mut schedule = Schedule::new(seed, kinds);
    for _ in 0..60 {
        let has_next = tui.scene().next_action.is_some();
        if has_next && *rng.pick(&[true, false]).unwrap() {
            tui.press("space");
        } else {
            let action = schedule.next(tui.world()).unwrap();
            let line = format_action(&action, tui.world());
            tui.apply(&line);
        }
        check(&mut tui);
    }
}

/// Returns the built-in lessons for a test that visits all their frames.
///
/// Timed simulations take longer than all other frames together, so a debug build (`STRIDE > 1`)
/// removes them from their pages. The test of `paxoscope check` still plays them.
pub(crate) fn lessons_to_page_through() -> impl Iterator<Item = Arc<Lesson>> {
    built_in_lessons().iter().map(|lesson| {
        let mut lesson = Lesson::clone(lesson);
        if STRIDE > 1 {
            for page in &mut lesson.pages {
                page.timed_simulation = None;
            }
        }
        Arc::new(lesson)
    })
}

/// Calls `check` on every frame of the [`lessons_to_page_through`], at 80x24.
pub(super) fn for_each_lesson_frame(mut check: impl FnMut(&mut Tui)) {
    for lesson in lessons_to_page_through() {
        let mut tui = Tui::lesson(&lesson);
        let guide = tui.app.session().unwrap().guide().unwrap();
        for index in 0..guide.frames().len() {
            tui.app.seek(index);
            check(&mut tui);
        }
    }
}

/// Like [`for_each_lesson_frame`], but a debug build calls `check` only on every [`STRIDE`]th frame.
pub(super) fn for_each_sampled_lesson_frame(mut check: impl FnMut(&mut Tui)) {
    let mut index = 0_usize;
    for_each_lesson_frame(|tui| {
        if index.is_multiple_of(STRIDE) {
            check(tui);
        }
        index += 1;
    });
}

/// One drawing of the terminal, with the positions of its nodes and messages.
///
/// ```text
///   5▾ L0 p2a(⟨0.0, 2, B⟩)     a label with the digit 5
///   6● 8●                      two dots
/// ╭ Acceptor A1 ────── 0.0 ╮
/// │ ballot_num: 0.0        │   a node's box
/// ```
///
/// A message in flight is drawn in a *lane*, the rows between two rows of boxes. It is written out
/// as a *label*, or reduced to a *dot*. Its *digit* is the key that delivers it. If the boxes don't
/// fit, each role is drawn as a *table*, in which a node is one row high.
pub(super) struct DrawnScreen {
    pub(super) buf: Buffer,
    pub(super) clicks: ClickAreas,
}

impl DrawnScreen {
    pub(super) fn of(tui: &Tui) -> Self {
        let (buf, clicks) = tui.draw();
        Self { buf, clicks }
    }

    pub(super) fn text_in(&self, area: Rect) -> String {
        area.intersection(self.buf.area).positions().map(|at| self.buf[at].symbol()).collect()
    }

    /// Returns the area of the box of `process`, or of its name in a table.
    #[track_caller]
    pub(super) fn node_area(&self, process: ProcessId) -> Rect {
        let area = self.area_of(&ClickTarget::Node(process));
        area.unwrap_or_else(|| panic!("{process} is not on the screen:\n{self}"))
    }

    /// Returns each drawn process with its [`Self::node_area`].
    pub(super) fn nodes(&self) -> impl Iterator<Item = (ProcessId, Rect)> {
        self.clicks.iter().filter_map(|(area, target)| match target {
            ClickTarget::Node(process) => Some((*process, *area)),
            _ => None,
        })
    }

    /// Returns the cells of the cluster, outside its boxes, that show one of `symbols`.
    pub(super) fn lane_cells(&self, symbols: &str) -> Vec<Position> {
        let is_listed = |symbol| symbol != " " && symbols.contains(symbol);
        self.cluster_area()
            .positions()
            .filter(|at| is_listed(self.buf[*at].symbol()))
            .filter(|at| self.node_at(*at).is_none())
            .collect()
    }

    pub(super) fn node_at(&self, position: Position) -> Option<ProcessId> {
        self.nodes().find(|(_, area)| area.contains(position)).map(|(process, _)| process)
    }

    /// Returns the area from below the header to the last node, without a wide screen's panels.
    pub(super) fn cluster_area(&self) -> Rect {
        let bottom = self.nodes().map(|(_, area)| area.bottom()).max().unwrap();
        let width = self.buf.area.width;
        let is_divider = |x: &u16| (2..bottom).all(|y| self.buf[(*x, y)].symbol() == "│");
        Rect::new(0, 1, (1..width).find(is_divider).unwrap_or(width), bottom - 1)
    }

    /// Returns the text inside the box of `process`. Whitespace is removed, because lists wrap.
    #[track_caller]
    pub(super) fn box_contents(&self, process: ProcessId) -> String {
        let inner = self.node_area(process).inner(Margin::new(1, 1));
        without_whitespace(&self.text_in(inner))
    }

    /// Like [`Self::box_contents`], but with `active:false` in place of `active:true→false`.
    #[track_caller]
    pub(super) fn current_values(&self, process: ProcessId) -> String {
        let mut text = self.box_contents(process).replace("(none)", "");
        while let Some(arrow) = text.find('→')
            && let Some(colon) = text[..arrow].rfind(':')
        {
            text.replace_range(colon + 1..arrow + '→'.len_utf8(), "");
        }
        text
    }

    /// Returns the label of the message, or `None` if it isn't drawn.
    pub(super) fn message_label(&self, envelope: &Envelope) -> Option<String> {
        let (_, area) = self.labels().find(|(labeled, _)| *labeled == envelope)?;
        Some(self.text_in(area))
    }

    /// Returns the digit of each label that starts with one.
    pub(super) fn digits(&self) -> BTreeMap<Envelope, char> {
        let first_symbol =
            |(envelope, area): (&Envelope, Rect)| (envelope.clone(), self.text_in(area).remove(0));
        self.labels().map(first_symbol).filter(|(_, digit)| digit.is_ascii_digit()).collect()
    }

    /// Returns every message in flight that has a label, with the label's area.
    pub(super) fn labels(&self) -> impl Iterator<Item = (&Envelope, Rect)> {
        self.labels_and_dots().filter(|(_, area)| !self.is_dot(*area))
    }

    /// Returns every message that is drawn as a dot, with the area of the dot and any words after it.
    pub(super) fn dots(&self) -> impl Iterator<Item = (&Envelope, Rect)> {
        self.labels_and_dots().filter(|(_, area)| self.is_dot(*area))
    }

    fn is_dot(&self, area: Rect) -> bool {
        self.buf[area.as_position()].symbol() == "●"
    }

    fn labels_and_dots(&self) -> impl Iterator<Item = (&Envelope, Rect)> {
        // The digit before a dot can be clicked too, but it is not another drawing of the message.
        let is_digit_of_dot = |area: Rect| area.width == 1 && !self.is_dot(area);
        self.clicks.iter().filter_map(move |(area, target)| match target {
            ClickTarget::Message(envelope) if !is_digit_of_dot(*area) => Some((envelope, *area)),
            _ => None,
        })
    }

    fn area_of(&self, wanted: &ClickTarget) -> Option<Rect> {
        self.clicks.iter().find(|(_, target)| target == wanted).map(|(area, _)| *area)
    }
}

impl std::fmt::Display for DrawnScreen {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&widgets::buffer_to_string(&self.buf))
    }
}

/// Removes all whitespace from `text`.
pub(crate) fn without_whitespace(text: &str) -> String {
    text.split_whitespace().collect()
}

/// Opens the scenario with these RON `fields`.
pub(super) fn scenario_with(fields: &str) -> Tui {
    let text = format!("(format: 1, {fields})");
    Tui::of(Session::from_scenario_text("test", &text).unwrap().0)
}

/// Returns the notice after entering `line` in the command line.
pub(super) fn reply_to(tui: &mut Tui, line: &str) -> String {
    tui.enter(":", line).app.notice().unwrap_or_default().to_owned()
}
