//! The main screens, as text. After a deliberate change, review them with `cargo insta review`.

use insta::assert_snapshot;

use crate::common::screen::Tui;

use crate::tui::app::timed_mode::{play_for_seconds, playing_timed_sandbox};
use crate::tui::fixtures::{QUESTION_PAGE, TASK_PAGE, cluster, sample_page, sandbox};

/// Returns the default sandbox while its second command is in phase 2.
fn second_command() -> Tui {
    let mut tui = sandbox();
    tui.press_until("space", 60, |tui| tui.world().acceptors()[0].state.accepted.len() == 2);
    tui
}

#[test]
fn home() {
    let screen = Tui::home(Vec::new()).text().replace(env!("CARGO_PKG_VERSION"), "[version]");
    assert_snapshot!(screen);
}

#[test]
fn sandbox_80x24() {
    assert_snapshot!(second_command().text());
}

#[test]
fn sandbox_120x36() {
    assert_snapshot!(second_command().resize(120, 36).text());
}

#[test]
fn sandbox_170x48() {
    assert_snapshot!(second_command().resize(170, 48).press("tab tab").text());
}

#[test]
fn preemption() {
    let mut tui = second_command();
    tui.resize(120, 36).press("p enter");
    tui.press_until("space", 12, |tui| !tui.is_active(0));
    assert_snapshot!(tui.text());
}

#[test]
fn partition_and_crash() {
    let mut tui = second_command();
    tui.resize(120, 36).press("c R 1 n L 0 A 0 enter");
    assert_snapshot!(tui.text());
}

#[test]
fn tables() {
    let mut tui = Tui::sandbox(cluster(9, 5, 5));
    tui.press_until("space", 100, |tui| tui.is_active(0));
    assert_snapshot!(tui.press("c A 7 e 3 space").text());
}

#[test]
fn fault_menu() {
    assert_snapshot!(second_command().press("f").text());
}

#[test]
fn options() {
    assert_snapshot!(second_command().press("o").text());
}

#[test]
fn help() {
    assert_snapshot!(sandbox().press("?").text());
}

#[test]
fn timed_mode() {
    assert_snapshot!(play_for_seconds(playing_timed_sandbox().press("c enter"), 1).text());
}

#[test]
fn question() {
    assert_snapshot!(sample_page(QUESTION_PAGE).text());
}

#[test]
fn task() {
    assert_snapshot!(sample_page(TASK_PAGE).text());
}
