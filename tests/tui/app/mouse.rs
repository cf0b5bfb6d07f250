//! Clicks, located by the text that is drawn under them.

use paxoscope::lesson::FrameKind;
use paxoscope::tui::app::{ClickTarget, Key, PanelTab};
use paxoscope::tui::widgets::lesson_frame_overflow;
use ratatui::layout::Position;

use crate::common::screen::Tui;

use crate::tui::fixtures::{
    DrawnScreen, EVERY_SCREEN, QUESTION_PAGE, TASK_PAGE, cluster, for_each_sampled_lesson_frame,
    sample_page, sandbox, sandbox_after,
};

#[test]
fn click_on_a_message_delivers_it() {
    sandbox_after("elect L0").click_on("3▾ L0→A2 p1a").shows("A2 adopts");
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
fn click_on_a_box_of_a_page_counts_only_if_a_node_is_asked_for() {
    let mut tui = sample_page(QUESTION_PAGE);
    let page = tui.text();
    assert_eq!(tui.click_on("Acceptor A1").text(), page);

    let [first, second] = ["A0", "A1"].map(|name| ClickTarget::Node(name.parse().unwrap()));
    tui.press("i").click(&first).shows("A0 ([i] select node)");
    tui.click(&second).shows("A1 ([i] select node)");
    assert_eq!(tui.press("esc").click(&first).text(), page);

    assert!(tui.press("c").click(&second).is_in_experiment());
    tui.click(&first).shows("A0 ([i] select node)");
}

#[test]
fn faults_can_be_injected_by_mouse_alone() {
    let mut tui = sandbox_after("elect L0");
    tui.resize(100, 30);
    tui.click_on("[f] faults").click_on("drop").click_on("3▾ L0→A2 p1a").shows("lost");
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

fn frame_index(tui: &Tui) -> usize {
    tui.app.session().unwrap().guide().expect("the lesson was left").frame_index()
}

/// Returns the messages and the boxes that can be clicked.
fn targets_in_picture(tui: &Tui) -> Vec<ClickTarget> {
    let (_, clicks) = tui.draw();
    let targets = clicks.into_iter().map(|(_, target)| target);
    targets
        .filter(|target| matches!(target, ClickTarget::Message(_) | ClickTarget::Node(_)))
        .collect()
}

/// Returns the screen after `input`, and then restores the lesson to its state before `input`.
fn screen_after(tui: &mut Tui, input: impl FnOnce(&mut Tui) -> &mut Tui) -> String {
    let index = frame_index(tui);
    let screen = input(tui).text();
    assert!(!tui.is_in_experiment(), "{screen}");
    tui.app.seek(index);
    if tui.is_in_task() {
        tui.press("z");
        tui.app.seek(index);
    }
    tui.press("esc");
    screen
}

#[test]
fn click_in_the_picture_of_a_page_is_space_or_stays_on_the_frame() {
    let (mut steps, mut refusals) = (0, 0);
    for_each_sampled_lesson_frame(|tui| {
        let index = frame_index(tui);
        for target in targets_in_picture(tui) {
            let is_message = matches!(target, ClickTarget::Message(_));
            if is_message && tui.is_in_task() {
                continue;
            }
            let next = tui.app.session().unwrap().scene_input().next_message().cloned();
            let is_next = next.map(ClickTarget::Message).as_ref() == Some(&target);
            if is_next && !tui.frame().is_awaiting_answer() {
                let clicked = screen_after(tui, |tui| tui.click(&target));
                assert_eq!(clicked, screen_after(tui, |tui| tui.press("space")));
                steps += 1;
                continue;
            }
            assert_eq!(frame_index(tui.click(&target)), index, "{}", tui.text());
            if is_message {
                let advice = tui.verdict_or_error();
                tui.shows(&advice);
                let overflow = lesson_frame_overflow(&tui.app, tui.size);
                assert_eq!(overflow, None, "{}", tui.text());
                refusals += 1;
            }
            tui.press("esc");
        }
    });
    assert!(steps > 0 && refusals > 0);
}

#[test]
fn click_on_a_message_in_a_task_is_its_digit() {
    let mut deliveries = 0;
    for_each_sampled_lesson_frame(|tui| {
        if !tui.is_in_task() {
            return;
        }
        for target in targets_in_picture(tui) {
            let ClickTarget::Message(envelope) = &target else { continue };
            let digit = tui.run_tree().digits().of(envelope);
            let clicked = screen_after(tui, |tui| tui.click(&target));
            if let Some(digit) = digit {
                assert_eq!(clicked, screen_after(tui, |tui| tui.press(&digit.to_string())));
                deliveries += 1;
            }
        }
    });
    assert!(deliveries > 0);
}

#[test]
fn click_on_a_message_does_not_reveal_the_answer_after_a_wrong_one() {
    let mut tui = sample_page(QUESTION_PAGE);
    tui.click_on("Wait").shows("WRONG");
    let next = tui.next_message().unwrap().clone();
    assert!(tui.click(&ClickTarget::Message(next)).frame().is_awaiting_answer());
}

fn target_at(tui: &Tui, x: u16, y: u16) -> Option<ClickTarget> {
    let (_, clicks) = tui.draw();
    let (_, target) = clicks.into_iter().find(|(area, _)| area.contains(Position::new(x, y)))?;
    Some(target)
}

#[test]
fn target_of_a_choice_ends_with_the_longest_choice() {
    let tui = sample_page(QUESTION_PAGE);
    let y = tui.text().lines().position(|line| line.ends_with("] Wait")).unwrap() as u16;
    let end = " [1] Adopt the ballot".len() as u16;
    assert!(target_at(&tui, end - 1, y).is_some());
    assert_eq!(target_at(&tui, end, y), None);
}

#[test]
fn click_on_a_tab_of_the_help_opens_it() {
    sandbox().press("f ?").click_on("Glossary").shows("pmax").press("esc").shows("┏ Faults");
}

#[test]
fn click_on_an_arrow_changes_the_option() {
    sandbox().press("o").click_on("▸  ").shows("◂ 4 ▸").click_on("◂").shows("◂ 3 ▸");
}

#[test]
fn click_beside_a_menu_closes_it_unless_that_discards_options() {
    for key in ["f", "!"] {
        let mut tui = sandbox();
        let before = tui.press("tab").text();
        let beside = target_at(tui.press(key), 0, 10).unwrap();
        assert_eq!(target_at(&tui, 1, 10), None, "the frame is part of the menu");
        assert_eq!(tui.click(&beside).text(), before);
    }
    assert_eq!(target_at(sandbox().press("o"), 0, 10), None);
}

#[test]
fn autoplay_waits_behind_unreachable_votes_until_a_click_closes_them() {
    let mut tui = sandbox();
    tui.press("space tab g").enter(":", "reach A0 1 x, A1 1 x, A2 2 y").shows("[Esc] close");
    let step = tui.step_number();
    tui.wait(3_000);
    tui.click_on("Can this happen?").does_not_show("Can this happen?").shows("Sequence");
    assert_eq!(tui.step_number(), step);
    tui.wait(3_000);
    assert!(tui.step_number() > step);
}

#[test]
fn wheel_scrolls_lists_and_panels_and_does_nothing_elsewhere() {
    let is_changed_by_wheel = |tui: &mut Tui| {
        let (before, _) = tui.draw();
        _ = tui.app.handle_wheel(Key::Down);
        tui.draw().0 != before
    };
    for page in [1, QUESTION_PAGE, TASK_PAGE] {
        assert!(!is_changed_by_wheel(&mut sample_page(page)));
    }
    let mut home = Tui::home(Vec::new());
    assert!(is_changed_by_wheel(&mut home));
    home.shows("▸ [2]");
    for keys in ["f", "o", "!", "i L 0"] {
        assert!(is_changed_by_wheel(sandbox().press(keys)), "{keys}");
    }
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
