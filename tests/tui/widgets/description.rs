//! The screen in words: its whole *description*, and the *announcement* of what a key has changed.

use paxoscope::tui::scene::MainContent;
use paxoscope::tui::widgets::screens::description::Announcer;

use crate::common::screen::{Tui, lesson};
use crate::tui::fixtures::{
    QUESTION_PAGE, for_each_sampled_lesson_frame, play_at_random, sample_page, sandbox,
    sandbox_after,
};
use crate::{scaled_case_count, seeds};

fn announcement_of(tui: &mut Tui, keys: &str) -> String {
    let mut announcer = Announcer::default();
    announcer.announce(&tui.app);
    announcer.answer_input(&tui.press(keys).app).join("\n")
}

#[test]
fn every_step_announces_each_new_line_and_no_unchanged_box() {
    for seed in seeds(scaled_case_count(10)) {
        let mut announcer = Announcer::default();
        play_at_random(seed, (80, 24), |tui| {
            let before = announcer.description();
            let announcement = announcer.answer_input(&tui.app);
            let after = announcer.description();
            for line in after.iter().filter(|line| !line.starts_with("Keys:")) {
                assert!(before.contains(line) || announcement.contains(line), "{seed}: {line}");
            }
            let mut boxes = announcement.iter().filter(|line| line.starts_with("Acceptor A"));
            assert!(boxes.all(|line| !before.contains(line)), "{seed}: {announcement:?}");
        });
    }
}

#[test]
fn description_of_an_exercise_has_the_boxes_and_the_votes_that_are_drawn() {
    for_each_sampled_lesson_frame(|tui| {
        if !tui.frame().is_exercise() {
            return;
        }
        let (screen, description) = (tui.resize(120, 36).text(), tui.description());
        let is_cluster = matches!(tui.scene().main_content, MainContent::Cluster);
        let mut pairs = vec![
            (": accepted by", " is accepted by "),
            ("not chosen\n", "Nothing is chosen in slot"),
        ];
        if is_cluster && !screen.contains("A3") {
            pairs.extend([(" Acceptor A0 ", "Acceptor A0:"), ("✗ CRASHED", ": crashed,")]);
        }
        for (drawn, described) in pairs {
            if !screen.contains("no votes yet") {
                assert_eq!(
                    screen.contains(drawn),
                    description.contains(described),
                    "{drawn}\n{screen}\n{description}"
                );
            }
        }
    });
}

#[test]
fn description_has_the_votes_and_the_faults() {
    let actions = "elect L0; phase1 L0 A0 A1 A2; propose L0 1 x; phase2 L0 A0 A1; duplicate L0>A2; \
        crash L1; partition L0 | A2";
    let description = sandbox_after(actions).description();
    for fact in [
        "Slot 1, ballot 0.0: x is accepted by A0 and A1. It is chosen.",
        "Leader L1: crashed, active lost",
        "Links cut: L0 apart from A2",
        "2 copies (held)",
    ] {
        assert!(description.contains(fact), "{fact}\n{description}");
    }
}

#[test]
fn new_page_is_announced_in_full_but_without_its_setup() {
    let mut tui = Tui::pages(
        r#"Page(title: "One", say: "S."),
        Page(title: "Two", say: "S.", setup: ["elect L0"], kind: Demo(actions: ["deliver L0>A0", "deliver L0>A1"]))"#,
    );
    let announcement = announcement_of(&mut tui, "space");
    assert!(announcement.contains("Acceptor A2:") && announcement.contains("A0 adopts"));
    assert!(!announcement.contains("starts an election"), "{announcement}");
}

#[test]
fn moving_a_selection_announces_its_row_and_not_the_others() {
    let mut result = Tui::lesson(&lesson("introduction"));
    result.press("end");
    let screens = [
        (Tui::home(Vec::new()), ""),
        (sample_page(QUESTION_PAGE), ""),
        (result, ""),
        (sandbox(), "f"),
        (sandbox(), "o"),
        (sandbox(), "!"),
    ];
    for (mut tui, keys) in screens {
        let announcement = announcement_of(tui.press(keys), "down");
        assert!(announcement.starts_with("Selected"), "{announcement}");
        assert!(announcement.lines().count() <= 5, "{announcement}");
    }
}

#[test]
fn refusal_is_announced_each_time() {
    assert!(announcement_of(sandbox().press("h"), "h").starts_with("No link is cut."));
}
