//! The options menu (`o`), which edits a draft of the options. Changing a value and then changing
//! it back must have no effect.

use std::time::Duration;

use paxoscope::engine::protocol::{Cluster, OnPreempted, ProtocolOptions};
use paxoscope::engine::sim::{BackOff, Setup, TimingSettings};
use paxoscope::engine::timeline::RunTree;
use paxoscope::tui::app::{ClickTarget, Overlay};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::common::screen::Tui;
use crate::common::strategies::cases;
use crate::tui::fixtures::{Opener, sandbox, sandbox_after, scenario_with, slide};

/// Returns a run with settings that the menu doesn't offer. Such settings can come from a file or
/// from flags.
fn unusual_run() -> Tui {
    let cluster = Cluster { acceptors: 11, leaders: 7, standby: 1, ..Cluster::default() };
    let options = ProtocolOptions {
        phase1_quorum: Some(11),
        phase2_quorum: Some(6),
        ..ProtocolOptions::default()
    };
    let mut run = RunTree::new(Setup::new(cluster, options)).unwrap();
    let timing = TimingSettings {
        delay: Duration::from_millis(75),
        jitter_percent: 95,
        loss_percent: 62,
        ..TimingSettings::default()
    };
    run.set_timing(Some(timing)).unwrap();
    run.apply_line("elect L0").unwrap();
    Tui::run(&run)
}

const OPENERS: &[Opener] = &[
    || sandbox_after("elect L0"),
    || Tui::sandbox(Cluster::new_colocated(3, 1)),
    || slide(20, 1),
    unusual_run,
];

fn values(tui: &Tui) -> Vec<String> {
    let Some(Overlay::Options(menu)) = tui.app.overlay() else { panic!("{}", tui.text()) };
    menu.rows().into_iter().map(|(_, row)| format!("{}: {}", row.label, row.value)).collect()
}

/// Presses `key` in `row` up to `count` times, and then the opposite key once for each press that
/// changed anything.
fn change_and_change_back(tui: &mut Tui, row: usize, key: &str, count: usize) {
    tui.click(&ClickTarget::Row(row));
    let changes = (0..count).filter(|_| values(tui) != values(tui.press(key))).count();
    tui.repeat(if key == "left" { "right" } else { "left" }, changes);
}

#[test]
fn enter_does_nothing_after_any_row_is_changed_and_changed_back() {
    for open in OPENERS {
        let mut tui = open();
        let (screen, saves) = (tui.text(), tui.save_count());
        let original = values(tui.press("o"));
        for row in 0..original.len() {
            for (key, count) in [("left", 1), ("left", 4), ("right", 1), ("right", 4)] {
                change_and_change_back(&mut tui, row, key, count);
                assert_eq!(values(&tui), original, "{key} in row {row}");
            }
        }
        assert_eq!(tui.press("enter").text(), screen);
        assert_eq!((tui.session_count(), tui.save_count()), (1, saves));
    }
}

#[test]
fn standby_goes_with_its_reconfiguration_although_its_own_row_was_changed_back() {
    for keys in ["right up right left down left", "right right up left down left left"] {
        let mut tui = sandbox_after("elect L0");
        let original = values(tui.press("o"));
        assert_eq!(values(tui.repeat("down", 8).press(keys)), original, "{keys}");
    }
}

#[test]
fn showing_the_outcome_of_steps_does_not_leave_a_slide() {
    let mut tui = slide(20, 1);
    let row = values(tui.press("o")).iter().position(|row| row.starts_with("Outcome"));
    tui.click(&ClickTarget::Row(row.unwrap())).press("right enter");
    assert!(!tui.is_in_experiment());
    assert!(values(tui.press("o")).contains(&"Outcome of next step: shown".to_owned()));
}

/// Generates an edit: a row of the menu, an arrow key, and how many times to press that key.
fn edit() -> impl Strategy<Value = (Index, &'static str, usize)> {
    (any::<Index>(), select(&["left", "right"][..]), 1..4_usize)
}

proptest! {
    #![proptest_config(cases(300))]

    #[test]
    fn changing_a_row_back_restores_every_row_whatever_was_changed_before(
        open in select(OPENERS),
        earlier_edits in vec(edit(), 0..8),
        (row, key, count) in edit(),
    ) {
        let mut tui = open();
        tui.press("o");
        for (row, key, count) in earlier_edits {
            let row = row.index(values(&tui).len());
            tui.click(&ClickTarget::Row(row)).repeat(key, count);
        }
        let before = values(&tui);
        change_and_change_back(&mut tui, row.index(before.len()), key, count);
        prop_assert_eq!(values(&tui), before);
    }
}

#[test]
fn back_off_that_is_changed_and_changed_back_keeps_a_duel_that_was_just_picked() {
    let select = |tui: &mut Tui, label: &str| {
        tui.press_until("down", 60, |tui| {
            tui.text().lines().any(|row| row.contains(label) && row.contains('◂'))
        });
    };
    for (keys, on_preempted) in [
        ("right left", OnPreempted::Rescout),
        ("left right", OnPreempted::Rescout),
        ("right", OnPreempted::Wait),
    ] {
        let mut tui = sandbox();
        select(tui.press("t o"), "on_preempted");
        select(tui.press("right"), "Back-off");
        tui.press(keys).press("enter");
        assert_eq!(tui.world().context().options.on_preempted, on_preempted, "{keys}");
        assert_eq!(tui.run_tree().clock().unwrap().settings().back_off, BackOff::default());
    }
}

#[test]
fn typing_a_number_names_the_keys_that_change_the_value() {
    Tui::sandbox(Cluster::default()).press("o 5").shows("The arrow keys change the value");
}

#[test]
fn options_menu_describes_the_acceptors_that_are_voting_and_the_disk_that_a_bug_erases() {
    let mut tui = scenario_with("cluster: (standby: 2), options: (window: 1)");
    tui.apply("elect L0; submit C0 reconfigure A0 A1 A2 A3 A4; deliver all");
    tui.press("o down down down right up up up").shows("A quorum is 3 of 5");
    tui.press("right").shows("A quorum is 3 of 4");
    sandbox_after("option bugs +amnesia").press("o up").shows("lost (bug)");
}

#[test]
fn help_does_not_say_that_paxos_needs_a_replica_to_have_a_disk() {
    let mut tui = sandbox();
    tui.press("o").press_until("down", 40, |tui| tui.text().contains("a replica's decisions"));
    for _ in 0..5 {
        tui.shows("Whether a replica's").does_not_show("In correct Paxos").press("down");
    }
}
