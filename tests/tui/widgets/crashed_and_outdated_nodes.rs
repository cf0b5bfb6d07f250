//! How the boxes show that a node has crashed, and which leader is current.
//!
//! A crashed node is *filled*: it has a background color. So is the title of an active leader,
//! until a quorum adopts a higher ballot and the leader is *outdated*.

use paxoscope::tui::scene::StatusLineTopic;
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::style::{Color, Modifier};

use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, cluster, sandbox, sandbox_after, slide};

const TAKEOVER: &str = "elect L0; deliver all; elect L1; phase1 L1 A0 A1";

fn has_filled_title(tui: &Tui, name: &str) -> bool {
    let screen = DrawnScreen::of(tui);
    let area = screen.node_area(name.parse().unwrap());
    screen.buf[(area.x + 1, area.y)].bg != Color::Reset
}

#[test]
fn crashed_node_is_filled_as_a_box_and_in_a_table_with_or_without_high_contrast() {
    // Nine acceptors don't fit as boxes, and are drawn as a table.
    for (acceptors, is_high_contrast) in [(3, false), (3, true), (9, false)] {
        let mut tui = Tui::sandbox(cluster(acceptors, 2, 2));
        tui.apply("elect L0; deliver all; crash L0");
        let display = DisplayOptions { is_high_contrast, ..DisplayOptions::default() };
        let buf = widgets::render_screen(&tui.app, display, tui.size);
        let is_filled = |name: &str| {
            let area = DrawnScreen::of(&tui).node_area(name.parse().unwrap());
            area.positions().all(|at| buf[at].bg != Color::Reset)
        };
        assert!(is_filled("L0") && !is_filled("L1"), "{}", tui.text());
    }
}

#[test]
fn crashed_node_is_dim_in_monochrome() {
    for acceptors in [3, 9] {
        let mut tui = Tui::sandbox(cluster(acceptors, 2, 2));
        tui.apply("elect L0; deliver all; crash L1");
        let display = DisplayOptions { is_monochrome: true, ..DisplayOptions::default() };
        let buf = widgets::render_screen(&tui.app, display, tui.size);
        let is_dim = |name: &str| {
            let area = DrawnScreen::of(&tui).node_area(name.parse().unwrap());
            let mut cells = area.positions().map(|at| &buf[at]);
            let name = cells.find(|cell| cell.symbol() == "L").unwrap();
            name.modifier.contains(Modifier::DIM)
        };
        assert!(is_dim("L1") && !is_dim("L0"), "{}", tui.text());
    }
}

#[test]
fn leader_loses_its_filled_title_once_a_quorum_has_adopted_a_higher_ballot() {
    let mut tui = sandbox_after("elect L0; deliver all; elect L1; deliver L1>A0");
    assert!(has_filled_title(&tui, "L0"));
    tui.apply("deliver L1>A1").shows("thinks it's active");
    assert!(!has_filled_title(&tui, "L0"));
    let contents = DrawnScreen::of(&tui).box_contents("L0".parse().unwrap());
    assert!(contents.starts_with("active:true"), "{contents}");
}

#[test]
fn only_the_new_leader_has_a_filled_title_during_and_after_a_partition() {
    let mut tui = sandbox();
    for keys in ["> > n L 0 A 0 enter > >", "h space"] {
        tui.press(keys).shows("thinks it's active");
        assert!(!has_filled_title(&tui, "L0") && has_filled_title(&tui, "L1"));
    }
}

#[test]
fn run_that_ends_with_two_active_leaders_says_how_the_old_one_finds_out() {
    let mut tui = slide(28, 1);
    tui.press("e L 1 > >").shows("L0 thinks it is active until a p2a is rejected.");
    tui.shows("Press s to submit a command.").does_not_show("Nothing is left");
    tui.press("c A 0").shows("Last: A0 crashes");
    tui.shows("Press s to submit a command.");
    tui.press("s enter");
    tui.press_until("space", 30, |tui| !tui.is_active(0));
}

#[test]
fn only_a_question_hides_an_outdated_leader_and_does_so_even_after_a_fault() {
    let question = r#"Question(ask: "Who?", right: (text: "L1", why: "So."), wrong: [(text: "L0", why: "No.")])"#;
    let task = r#"Task(goal: BallotNum("A2", "0.1"), allow: [deliver], hints: ["Go."], solution: ["deliver L1>A2 p1a"])"#;
    let page =
        |rest: &str| Tui::pages(&format!(r#"Page(title: "T", setup: ["{TAKEOVER}"], {rest})"#));
    assert!(!has_filled_title(&page(r#"say: "Look.""#), "L0"));
    assert!(!has_filled_title(&page(&format!(r#"say: "Go.", kind: {task}"#)), "L0"));
    page(&format!("keeps_marks: true, kind: {question}"))
        .shows("thinks")
        .press("c R 0")
        .shows("thinks");
    let mut tui = page(&format!("kind: {question}"));
    assert!(has_filled_title(&tui, "L0"), "{}", tui.text());
    assert!(tui.press("c R 0").is_in_experiment());
    assert!(has_filled_title(&tui, "L0"), "{}", tui.text());
    let mut remarks = Vec::new();
    for keys in ["s enter", "> > > >", "e L 0", ">", ">", ">"] {
        let mut lines = tui.press(keys).does_not_show("thinks").scene().narration;
        lines.retain(|line| !line.topic.is_last_step() && line.topic != StatusLineTopic::Next);
        remarks.extend(lines.into_iter().map(|line| line.text));
    }
    // No note or explanation gives the outdated leader away in other words.
    assert_eq!(
        remarks,
        [
            "R0 is down, so the request to R0 is lost.",
            "Slot 1 is decided already, but L0 repeats phase 2 for it."
        ]
    );
}

#[test]
fn badge_of_a_slow_leader_shows_its_preemption() {
    sandbox().press("> f l L 0 p L 0 end").shows("PREEMPTED");
}

#[test]
fn crashed_box_counts_the_fields_that_the_state_tab_has_on_disk() {
    let mut tui = sandbox_after("crash R1");
    tui.shows("4 fields on disk");
    assert_eq!(tui.resize(120, 50).press("i R 1").text().matches("(disk)").count(), 4);
}

#[test]
fn crashed_client_looks_crashed() {
    let mut tui = sandbox_after("put k v; crash C0");
    tui.resize(120, 32).shows("Client C0   crashed");
    // On a tall screen, a client has a box.
    tui.resize(120, 50).shows(" crashed ");
}
