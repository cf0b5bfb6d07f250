//! Clicks, located by the text that is drawn under them.

use paxoscope::lesson::FrameKind;
use paxoscope::tui::app::PanelTab;

use crate::common::screen::Tui;

use crate::tui::fixtures::{
    DrawnScreen, EVERY_SCREEN, QUESTION_PAGE, cluster, sample_page, sandbox, sandbox_after,
};

#[test]
fn click_on_a_message_delivers_it() {
    sandbox_after("elect L0").click_on("3 L0→A2 p1a").shows("A2 adopts");
}

#[test]
fn click_on_a_message_delivers_it_in_a_cluster_too_large_for_boxes() {
    let mut tui = Tui::sandbox(cluster(9, 5, 5));
    tui.apply("elect L0").click_on("7◂").shows("A6 adopts");
}

#[test]
fn click_on_a_node_inspects_it() {
    let mut tui = sandbox();
    tui.click_on("Acceptor A1");
    assert_eq!(tui.app.panel_state().inspected(), "A1".parse().ok());
    assert_eq!(tui.app.panel_state().tab(), PanelTab::State);
}

#[test]
fn faults_can_be_injected_by_mouse_alone() {
    let mut tui = sandbox_after("elect L0");
    tui.resize(100, 30);
    tui.click_on("[f] faults").click_on("drop").click_on("3 L0→A2 p1a").shows("lost");
    tui.click_on("[f] faults").click_on("crash").click_on("[A1]");
    assert!(!tui.is_up("A1"));
    tui.click_on("[f] faults")
        .click_on("partition")
        .click_on("Leader [L1]")
        .click_on("Acceptor [A2]");
    tui.click_on("[Enter]").shows("no quorum");
}

#[test]
fn click_on_a_tab_opens_it() {
    let mut tui = sandbox();
    tui.resize(120, 36).click_on("Costs");
    assert_eq!(tui.app.panel_state().tab(), PanelTab::Costs);
}

#[test]
fn click_on_a_list_entry_picks_it() {
    let mut tui = sandbox();
    tui.resize(100, 30);
    tui.repeat("space", 14).press("home");
    tui.press("j").click_on("14 steps");
    assert_eq!(tui.step_number(), 14);
}

#[test]
fn click_on_a_home_entry_opens_it() {
    let mut tui = Tui::home(Vec::new());
    assert_eq!(tui.click_on("Slides").frame().lesson.id, "slides");
}

#[test]
fn click_on_a_choice_answers_the_question() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.click_on("Adopt the ballot");
    assert!(matches!(tui.frame().kind, FrameKind::Answer(_)));
}

#[test]
fn click_on_a_message_in_a_lesson_delivers_it_in_a_copy_of_the_run() {
    let mut tui = sample_page(1);
    let page = tui.text();
    tui.click_on("p1a(0.0)").shows("A0 adopts");
    assert_eq!(tui.press("q").text(), page);
}

#[test]
fn click_areas_are_within_the_screen_bounds() {
    for (name, open) in EVERY_SCREEN {
        let screen = DrawnScreen::of(&open());
        for (area, target) in &screen.clicks {
            assert_eq!(area.intersection(screen.buf.area), *area, "{name}: {target:?}");
        }
    }
}
