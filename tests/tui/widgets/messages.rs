//! Every message in flight is on screen: as a label (`3▾ L0 p1a(0.0)`), as a dot (`●`), or in a
//! count (`+7`).
//!
//! Labels, dots and held messages are defined in `src/tui/scene/picture.rs`. A cluster that is too
//! large for boxes is drawn as tables.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{Cluster, MessageKind, ProcessId};
use paxoscope::engine::sim::{Action, Envelope};
use paxoscope::tui::app::Session;
use ratatui::layout::Position;

use crate::common::screen::{Tui, lesson};
use crate::engine::timeline::link;
use crate::scaled_case_count;

use crate::tui::fixtures::{DrawnScreen, cluster, play_at_random, sandbox, sandbox_after};

const ROOMY_SCREEN: (u16, u16) = (120, 60);

fn default_sandbox() -> Tui {
    Tui::of(Session::default_sandbox())
}

fn in_flight(tui: &Tui) -> BTreeSet<Envelope> {
    tui.world().network().all_copies().cloned().collect()
}

fn last_delivery(tui: &Tui) -> Option<&Envelope> {
    match tui.run_tree().last_action()? {
        Action::Deliver(envelope) => Some(envelope),
        _ => None,
    }
}

/// Returns the number of messages that are only counted, and have no clickable label or dot. This
/// adds up the counts such as `+7` and the `⊘` marks of lost messages.
fn counted_messages(screen: &DrawnScreen) -> usize {
    let is_label = |at: &Position| screen.labels().any(|(_, area)| area.contains(*at));
    let mut sum = 0;
    for row in screen.cluster_area().rows() {
        // Skip the boxes. A `+2` inside a box counts hidden entries of a list, and not messages.
        let cells = row.positions().filter(|at| !is_label(at) && screen.node_at(*at).is_none());
        let text: String = cells.map(|at| screen.buf[at].symbol()).collect();
        for (index, mark) in text.match_indices(['+', '⊘']) {
            let after = &text[index + mark.len()..];
            let digits = after.split(|char: char| !char.is_ascii_digit()).next();
            let count = digits.and_then(|digits| digits.parse::<usize>().ok());
            sum += match mark {
                "⊘" => count.unwrap_or(1),
                _ if after.contains(" more ballots") => 0,
                _ => count.unwrap_or(0),
            };
        }
    }
    sum
}

/// Returns the number of extra messages in shared labels. For example, `p2a(0.1) slots 1, 3–4`
/// stands for three messages, so it adds two.
fn extra_messages_in_shared_labels(screen: &DrawnScreen) -> usize {
    let rows = screen.cluster_area().rows().map(|row| screen.text_in(row));
    let text = rows.collect::<Vec<_>>().join("\n");
    let number = |digits: Option<&str>| digits.unwrap().parse::<usize>().unwrap();
    let is_end = |char: char| !char.is_ascii_digit();
    let ranges = text.match_indices('–').map(|(index, dash)| {
        number(text[index + dash.len()..].split(is_end).next())
            - number(text[..index].rsplit(is_end).next())
    });
    let lists = text.split(" slots ").skip(1).map(|list| {
        list.chars()
            .take_while(|symbol| "0123456789–, ".contains(*symbol))
            .filter(|symbol| *symbol == ',')
            .count()
    });
    // A narrow label has its slots after the ballot: `p2a(0.1,1,3–4)`.
    let arguments = ["p2a(", "p2b("].into_iter().flat_map(|kind| text.split(kind).skip(1));
    let narrow_lists = arguments.map(|rest| {
        let list = rest.chars().take_while(|symbol| "0123456789.–,".contains(*symbol));
        list.filter(|symbol| *symbol == ',').skip(1).count()
    });
    ranges.chain(lists).chain(narrow_lists).sum()
}

/// Returns how many messages are in labels, dots and counts. Asserts that together they are the
/// messages in flight and those that the last step lost.
///
/// A lost message is never drawn as a dot, because it would then seem to be in flight. If other
/// labels take up all the room, a lost message may be left out. It must then appear on a larger
/// screen.
fn account_for_messages(tui: &Tui) -> [usize; 3] {
    let screen = DrawnScreen::of(tui);
    let parts = [
        screen.labels().count() + extra_messages_in_shared_labels(&screen),
        screen.dots().count(),
        counted_messages(&screen),
    ];
    let step = tui.run_tree().last_step().unwrap();
    let lost = step.lost_messages().count() + usize::from(matches!(step.action, Action::Drop(_)));
    let (drawn, expected) = (parts.iter().sum::<usize>(), in_flight(tui).len() + lost);
    if drawn < expected && tui.size != ROOMY_SCREEN {
        let drawn_as_lost = screen.lane_cells("⊘").len();
        assert!(drawn >= in_flight(tui).len() + drawn_as_lost, "{screen}");
        account_for_messages(Tui::run(tui.run_tree()).resize(ROOMY_SCREEN.0, ROOMY_SCREEN.1));
        return parts;
    }
    assert_eq!(drawn, expected, "{screen}");
    parts
}

#[test]
fn default_run_draws_and_numbers_every_message() {
    let mut tui = default_sandbox();
    tui.resize(100, 30);
    let mut first_response = None;
    for press in 1..=100 {
        let before = in_flight(&tui);
        let screen = DrawnScreen::of(tui.press("space"));
        let numbered: BTreeSet<_> = screen.digits().into_keys().collect();
        assert_eq!(numbered, in_flight(&tui), "{screen}");
        match tui.run_tree().last_action().unwrap() {
            Action::Deliver(envelope) if envelope.message.kind() == MessageKind::Response => {
                first_response.get_or_insert(press);
            }
            Action::Deliver(_) => {}
            _ => assert!(before.is_empty(), "{screen}"),
        }
    }
    assert_eq!(first_response, Some(21));
}

#[test]
fn every_message_is_written_or_a_dot_or_counted_in_random_play() {
    let mut totals = [0; 3];
    for seed in crate::seeds(scaled_case_count(3)) {
        for size in [(80, 24), (100, 30), (120, 36)] {
            play_at_random(seed, size, |tui| {
                for (total, part) in totals.iter_mut().zip(account_for_messages(tui)) {
                    *total += part;
                }
            });
        }
    }
    crate::assert_default_seeds_cover(totals.iter().all(|total| *total > 20), totals);
}

#[test]
fn table_accounts_for_the_messages_that_it_does_not_write_out() {
    let mut tui = Tui::sandbox(cluster(9, 5, 5));
    tui.apply("elect L0; elect L1; put k v");
    assert_eq!(account_for_messages(&tui).iter().sum::<usize>(), 23);
    assert_eq!(DrawnScreen::of(tui.press("d")).digits().len(), 9);
    account_for_messages(tui.press("esc").apply("crash A0; elect L2"));
}

#[test]
fn log_grid_leaves_room_for_the_messages_of_clients_without_a_replica() {
    let mut tui = Tui::sandbox(Cluster { clients: 2, ..cluster(3, 1, 1) });
    tui.apply("put k 1; put k 2; partition L0 A0 C0 C1");
    assert_eq!(account_for_messages(&tui), [0, 2, 0]);
}

#[test]
fn count_of_held_messages_does_not_look_like_a_digit() {
    sandbox_after("elect L0; elect L0; elect L0; partition L0").shows("held +9▹");
}

#[test]
fn held_message_is_a_dot_until_it_is_selected() {
    let mut tui = sandbox_after("elect L0; crash A2");
    let screen = DrawnScreen::of(tui.shows("▿● held"));
    let (held, _) = screen.dots().next().unwrap();
    let is_written = |tui: &Tui| DrawnScreen::of(tui).message_label(held).is_some();
    tui.press_until("down", 3, is_written).shows("▿ L0→A2 p1a(0.0)");
}

#[test]
fn arrow_keys_select_and_write_out_the_messages_that_are_only_dots() {
    let mut tui = sandbox_after("elect L0; elect L1; elect L0; elect L1; elect L0");
    let mut seen = BTreeSet::new();
    for _ in 0..15 {
        let screen = DrawnScreen::of(tui.press("down"));
        let selected = tui.next_message().unwrap().clone();
        assert!(screen.message_label(&selected).is_some(), "{screen}");
        seen.insert(selected);
    }
    assert_eq!(seen, in_flight(&tui));
}

#[test]
fn message_is_drawn_next_to_its_receiver_but_never_across_a_partition() {
    let assert_in_column = |screen: &DrawnScreen, wanted: &str, process: &str| {
        let (_, label) = screen.labels().find(|(envelope, _)| link(envelope) == wanted).unwrap();
        let node = screen.node_area(process.parse().unwrap());
        assert!(node.x <= label.x && label.right() <= node.right() + 1, "{wanted}\n{screen}");
    };
    let mut tui = sandbox_after("elect L0; deliver all; propose L0 1 put k v; phase2 L0 A0 A1");
    tui.resize(100, 30);
    assert_in_column(&DrawnScreen::of(&tui), "L0>R1", "R1");
    assert_in_column(&DrawnScreen::of(&tui), "L0>A2", "A2");
    tui.apply("partition L0 R0 R1 A0 A1 | L1 A2");
    let screen = DrawnScreen::of(tui.shows("held ●▹"));
    let (_, dot) = screen.dots().next().unwrap();
    assert!(screen.lane_cells("║").iter().all(|wall| dot.x < wall.x), "{screen}");
}

#[test]
fn space_goes_on_with_the_election_that_the_user_started() {
    for presses in 5..45 {
        let mut tui = default_sandbox();
        tui.repeat("space", presses).press("e L 1");
        while !tui.is_active(1) {
            let envelope = last_delivery(tui.press("space")).unwrap();
            let leader = envelope.message.request_ballot().map(|ballot| ballot.leader.into());
            let is_phase1 = matches!(envelope.message.kind(), MessageKind::P1a | MessageKind::P1b);
            assert!(is_phase1 && leader == "L1".parse::<ProcessId>().ok(), "{}", tui.text());
        }
    }
}

#[test]
fn message_can_be_held_back_through_a_takeover() {
    let mut tui = default_sandbox();
    tui.press_until("space", 20, |tui| {
        in_flight(tui).iter().any(|envelope| envelope.message.kind() == MessageKind::P2a)
    });
    let digits = DrawnScreen::of(&tui).digits();
    let (p2a, digit) = digits.iter().find(|(envelope, _)| link(envelope) == "L0>A2").unwrap();
    tui.press(&format!("x {digit} c L 0"));
    tui.press_until("space", 100, |tui| {
        let log = &tui.world().replicas()[0].state.log;
        tui.is_active(1) && log.len() == 2
    });
    let digit = tui.press("h").run_tree().digits().of(p2a).unwrap();
    tui.shows(&format!("{digit}● L0 p2a"))
        .press(&digit.to_string())
        .shows("A2 rejects p2a(⟨0.0, 1, A⟩)");
}

#[test]
fn label_keeps_its_ballot_slot_and_command_in_narrow_boxes_and_tables() {
    for (acceptors, others) in [(5, 2), (9, 5)] {
        let mut tui = Tui::sandbox(cluster(acceptors, others, others));
        tui.apply("elect L1; deliver all; propose L1 7 put k v");
        let screen = DrawnScreen::of(&tui);
        assert_eq!(screen.labels().count(), usize::from(acceptors), "{screen}");
        for (_, area) in screen.labels() {
            assert!(screen.text_in(area).contains("⟨0.1,7,A⟩"), "{screen}");
        }
    }
}

#[test]
fn p1b_lists_its_pvalues_if_they_fit() {
    let votes = "elect L0; deliver all; propose L0 1 put k a; deliver all";
    let mut tui = sandbox_after(&format!("{votes}; elect L1; deliver L1>A0; deliver L1>A1"));
    tui.shows("p1b(0.1,[⟨0.0,1,A⟩])").does_not_show("1 pvalue");
}

#[test]
fn only_capital_h_gives_a_hint_in_a_task() {
    let mut tui = Tui::lesson(&lesson("lost-message"));
    tui.press_until("page-down", 50, Tui::is_in_task);
    tui.press("h").does_not_show("Hint:");
    tui.press("H").shows("Hint:");
}

#[test]
fn stuck_cluster_offers_the_repairs_first() {
    let mut tui = sandbox_after("crash A2; partition L0 A0 R0 | L1 A1 R1");
    tui.press_until("space", 100, |tui| tui.scene().next_action.is_none());
    tui.shows("[r] restart").shows("[h] heal");
}

#[test]
fn message_on_a_cut_link_stays_at_its_acceptor() {
    let mut tui = sandbox();
    let screen = DrawnScreen::of(tui.press("space x 3"));
    let a2 = screen.node_area("A2".parse().unwrap());
    let walls = screen.lane_cells("║");
    assert!(!walls.is_empty() && walls.iter().all(|wall| wall.x >= a2.x), "{screen}");
}
