//! In free play, the box of an acceptor that has fallen behind says that its messages are delayed.

use std::collections::BTreeSet;

use itertools::iproduct;
use paxoscope::engine::protocol::{AcceptorId, ProcessId};
use paxoscope::engine::sim::rng::Rng;

use super::several_commands::new_sandbox_after;
use super::takeovers::{make_random_move_or_wipe, random_sandbox};
use crate::common::screen::Tui;
use crate::tui::fixtures::{DrawnScreen, cluster, sandbox_after};
use crate::{assert_default_seeds_cover, scaled_case_count, seeds};

const STATUS: &str = "messages are delayed";
const SHORT_STATUS: &str = "lagging";
const A2: ProcessId = ProcessId::Acceptor(AcceptorId(2));

/// Returns the processes whose boxes show the status.
fn lagging(tui: &Tui) -> BTreeSet<ProcessId> {
    let screen = DrawnScreen::of(tui);
    let has_status = |text: String| text.contains(STATUS) || text.contains(SHORT_STATUS);
    let nodes = screen.nodes().filter(|(_, area)| has_status(screen.text_in(*area)));
    nodes.map(|(process, _)| process).collect()
}

/// Returns a sandbox in which A2 has no ballot after two elections and a decision.
fn sandbox_with_blank_acceptor() -> Tui {
    let mut tui = new_sandbox_after("> p L 0 > > > > >");
    tui.resize(80, 24);
    tui
}

#[test]
fn blank_acceptor_says_why_until_it_catches_up() {
    let mut tui = sandbox_with_blank_acceptor();
    assert_eq!(lagging(tui.shows(STATUS)), [A2].into());
    assert!(tui.description().contains(&format!("accepted: empty; {STATUS}")));
    assert_eq!(lagging(tui.apply("deliver all")), [].into());
}

#[test]
fn narrow_box_has_the_short_status() {
    let mut tui = Tui::sandbox(cluster(5, 2, 2));
    tui.apply("elect L0; phase1 L0 A0 A1 A3; elect L1; phase1 L1 A0 A1 A3");
    assert!(lagging(tui.shows(SHORT_STATUS)).contains(&A2));
}

#[test]
fn box_with_a_badge_has_no_status() {
    for fault in ["slow A2", "crash A2"] {
        assert_eq!(lagging(sandbox_with_blank_acceptor().apply(fault)), [].into());
    }
}

#[test]
fn lesson_has_no_status() {
    let mut tui = Tui::pages(
        r#"Page(title: "Two elections", say: "Look.",
            setup: ["elect L0; phase1 L0 A0 A1; elect L1; phase1 L1 A0 A1"])"#,
    );
    assert_eq!(lagging(&tui), [].into());
    assert_eq!(lagging(tui.apply("crash R0")), [A2].into());
}

#[test]
fn crash_of_a_leader_with_unanswered_requests_brings_up_no_status() {
    for voters in [&[][..], &["A0"], &["A0", "A1"]] {
        let mut tui = sandbox_after("elect L0; phase1 L0 A0 A1; propose L0 1 A; propose L0 2 B");
        for voter in voters {
            tui.apply(&format!("deliver L0>{voter} p2a(0.0, 1, A)"));
            tui.apply(&format!("deliver L0>{voter} p2a(0.0, 2, B)"));
        }
        for action in ["crash L0", "restart L0"] {
            assert_eq!(lagging(tui.apply(action)), [].into(), "{}", tui.text());
        }
    }
}

#[test]
fn status_hides_no_vote_and_moves_no_box() {
    for (votes, size) in iproduct!(0..8, [(80, 24), (100, 30), (120, 35)]) {
        let mut tui = sandbox_after("elect L0; deliver all");
        for slot in 1..=votes + 2 {
            let voters = if slot <= votes { "A1 A2 A0" } else { "A0 A1" };
            tui.apply(&format!("propose L0 {slot} put k v; phase2 L0 {slot} {voters}"));
        }
        // The badge of a slow acceptor replaces the status, and changes nothing else in the boxes.
        let boxes_after = |tui: &mut Tui, slow_acceptor: &str| {
            let screen = DrawnScreen::of(tui.apply(&format!("heal; slow {slow_acceptor}")));
            (lagging(tui), screen.node_area(A2), screen.box_contents(A2))
        };
        tui.resize(size.0, size.1).apply("slow A1");
        let (with_status, area, contents) = boxes_after(&mut tui, "A0");
        assert_eq!(with_status, [A2].into(), "{}", tui.text());
        assert_eq!(boxes_after(&mut tui, "A2"), ([].into(), area, contents));
    }
}

/// Like [`make_random_move_or_wipe`], but now and then makes or heals a partition.
fn make_random_move_or_partition(tui: &mut Tui, rng: &mut Rng) {
    let changes = ["partition A2", "partition L0 A0", "partition L1 > A2", "heal", "heal", "heal"];
    if rng.next_below(30) == 0 {
        tui.enter(":", rng.pick(&changes).unwrap());
        // A refused `heal` leaves the command line open.
        tui.press("esc");
    } else {
        make_random_move_or_wipe(tui, rng);
    }
}

#[test]
fn lagging_acceptor_is_up_and_has_two_messages_that_can_be_delivered() {
    let leaders_up = |tui: &Tui| ["L0", "L1"].map(|leader| tui.is_up(leader));
    let (mut statuses, mut crashes_and_restarts) = (0, 0);
    for seed in seeds(scaled_case_count(60)) {
        println!("seed {seed}");
        let mut rng = Rng::new(seed);
        let mut tui = random_sandbox(&mut rng);
        tui.size = *rng.pick(&[(80, 24), (120, 35)]).unwrap();
        let mut before = (leaders_up(&tui), BTreeSet::new());
        for _ in 0..300 {
            make_random_move_or_partition(&mut tui, &mut rng);
            let (world, lagging) = (tui.world(), lagging(&tui));
            for &process in &lagging {
                let messages = world.deliverable_messages().filter(|message| message.to == process);
                assert!(matches!(process, ProcessId::Acceptor(_)), "{}", tui.text());
                assert!(world.is_up(process) && messages.count() >= 2, "{}", tui.text());
            }
            if leaders_up(&tui) != before.0 {
                crashes_and_restarts += 1;
                assert!(lagging.is_subset(&before.1), "{}", tui.text());
            }
            statuses += lagging.len();
            before = (leaders_up(&tui), lagging);
        }
    }
    let counts = (statuses, crashes_and_restarts);
    assert_default_seeds_cover(statuses > 100 && crashes_and_restarts > 10, counts);
}
