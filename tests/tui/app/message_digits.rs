//! Tests how the keys 1 to 9 are assigned to the messages in flight. Pressing a message's digit
//! delivers the message. The assignment must depend only on the run, and not on the size of the
//! screen.
//!
//! Digits and [`Bundle`]s are defined in `src/engine/timeline/digits.rs`, and held messages in
//! `src/tui/scene/picture.rs`.

use std::collections::BTreeMap;
use std::sync::Arc;

use paxoscope::engine::sim::{Action, Envelope};
use paxoscope::engine::timeline::{Bundle, RunTree, run_from_scenario, scenario_from_run};
use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::{Lesson, PageKind};
use paxoscope::tui::app::Key;

use crate::common::screen::Tui;
use crate::engine::timeline::link;
use crate::{reduced_in_debug_build, scaled_case_count};

use crate::tui::fixtures::{
    DrawnScreen, for_each_lesson_frame, for_each_sampled_lesson_frame, play_at_random, sample_page,
    sandbox_after, slide,
};

fn digits(run: &RunTree) -> BTreeMap<Envelope, u8> {
    let messages = run.messages_in_flight().map(|message| message.envelope);
    messages.filter_map(|envelope| Some((envelope.clone(), run.digits().of(envelope)?))).collect()
}

/// Returns the sender and receiver for each of the digits 1 to 9, with `-` for an unused digit.
fn links_by_digit_after(actions: &str) -> String {
    let mut links = vec!["-".to_owned(); 9];
    for (envelope, digit) in digits(sandbox_after(actions).run_tree()) {
        links[usize::from(digit) - 1] = link(&envelope);
    }
    links.join(" ")
}

#[test]
fn new_message_gets_the_lowest_free_digit() {
    assert_eq!(
        links_by_digit_after("elect L0; elect L1"),
        "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2 - - -"
    );
}

#[test]
fn reply_takes_over_the_digit_of_its_request_although_a_lower_one_is_free() {
    assert_eq!(
        links_by_digit_after("elect L0; drop L0>A0; deliver L0>A2"),
        "- L0>A1 A2>L0 - - - - - -"
    );
}

#[test]
fn held_message_gives_up_its_digit_until_it_can_be_delivered() {
    let faults = "elect L0; partition L0 | A2; crash A0; elect L1";
    assert_eq!(links_by_digit_after(faults), "L1>A1 L0>A1 L1>A2 - - - - - -");
    assert_eq!(
        links_by_digit_after(&format!("{faults}; heal; restart A0")),
        "L1>A1 L0>A1 L1>A2 L0>A2 L0>A0 - - - -"
    );
}

#[test]
fn space_delivers_the_next_message_even_if_no_digit_is_free_for_it() {
    let all_in_use = "elect L0; elect L0; elect L0; slow L0; put k v";
    assert_eq!(
        links_by_digit_after(all_in_use),
        "L0>A0 L0>A1 L0>A2 L0>A0 L0>A1 L0>A2 L0>A0 L0>A1 L0>A2"
    );
    let mut tui = sandbox_after(all_in_use);
    let delivered = tui.press("space").run_tree().last_action();
    assert_eq!(link(delivered.unwrap().envelope().unwrap()), "C0>R0");
}

#[test]
fn message_keeps_its_digit_while_it_is_deliverable_at_every_size_and_after_a_reload() {
    let mut shortages = 0;
    for seed in crate::seeds(scaled_case_count(3)) {
        let mut before = BTreeMap::new();
        play_at_random(seed, (80, 24), |tui| {
            let run = tui.run_tree().clone();
            let after = digits(&run);
            let is_deliverable =
                |envelope: &Envelope| run.world().check_deliverable(envelope).is_ok();
            assert!(after.keys().all(is_deliverable), "seed {seed}");
            let shares_a_digit = |envelope: &Envelope| {
                let bundle = Bundle::of(envelope);
                !after.contains_key(envelope)
                    && bundle.is_some()
                    && after.keys().any(|other| Bundle::of(other) == bundle)
            };
            let needs_digit =
                |envelope: &Envelope| is_deliverable(envelope) && !shares_a_digit(envelope);
            for (envelope, digit) in before.iter().filter(|(envelope, _)| needs_digit(envelope)) {
                assert_eq!(after.get(envelope), Some(digit), "seed {seed}");
            }
            let waiting = run
                .messages_in_flight()
                .map(|message| message.envelope)
                .filter(|envelope| needs_digit(envelope))
                .count();
            assert_eq!(after.len(), waiting.min(9), "seed {seed}");
            shortages += usize::from(waiting > 9);

            for (width, height) in [(80, 24), (120, 36)] {
                for (envelope, digit) in DrawnScreen::of(tui.resize(width, height)).digits() {
                    assert_eq!(digit, char::from(b'0' + after[&envelope]), "seed {seed}");
                }
            }
            if run.step_number().is_multiple_of(10) {
                let reloaded = run_from_scenario(&scenario_from_run(&run, "")).unwrap();
                assert_eq!(digits(&reloaded), after, "seed {seed}");
            }
            before = after;
        });
    }
    crate::assert_default_seeds_cover(shortages > 0, "the digits never ran out");
}

#[test]
fn message_keeps_its_digit_within_a_page_and_each_task_counts_from_1() {
    let (mut previous_page, mut before) = (String::new(), BTreeMap::new());
    for_each_lesson_frame(|tui| {
        let frame = tui.frame();
        let (page, after) = (format!("{}/{}", frame.lesson.id, frame.page), digits(&frame.run));
        if frame.task().is_some() {
            let mut shown: Vec<_> = after.values().copied().collect();
            shown.sort_unstable();
            assert!(shown.into_iter().eq(1..=after.len() as u8), "{page}");
        } else if page == previous_page
            && matches!(frame.page_spec().kind, PageKind::Walkthrough { .. })
        {
            for (envelope, digit) in &after {
                assert_eq!(before.get(envelope).unwrap_or(digit), digit, "{page}");
            }
        }
        (previous_page, before) = (page, after);
    });
}

#[test]
fn digit_delivers_a_message_that_is_drawn_only_as_a_dot() {
    let mut tui = sandbox_after("put k 1; put k 2; put k 3; put k 4");
    let screen = DrawnScreen::of(&tui);
    let (envelope, _) = screen.dots().next().unwrap();
    let digit = digits(tui.run_tree())[envelope];
    tui.press(&digit.to_string());
    assert_eq!(tui.run_tree().last_action(), Some(&Action::Deliver(envelope.clone())));
}

#[test]
fn every_task_shows_the_messages_that_it_needs_with_their_digits_at_80x24() {
    let (mut deliveries, mut problems) = (0, Vec::new());
    let template = include_str!("../../../assets/lesson-template.ron");
    let template = Arc::new(Lesson::parse("template.ron", template).unwrap());
    for lesson in built_in_lessons().iter().chain([&template]) {
        let mut tui = Tui::lesson(lesson);
        let frames = tui.lesson_frames();
        for (index, task) in frames.iter().enumerate().filter(|(_, frame)| frame.task().is_some()) {
            tui.app.seek(index);
            let solution =
                frames[index + 1].run.actions().split_off(task.run.step_number() as usize);
            for action in solution {
                if !tui.is_in_task() {
                    break;
                }
                let screen = DrawnScreen::of(&tui);
                let Action::Deliver(envelope) = &action else {
                    let line = paxoscope::engine::syntax::format_action(&action, tui.world());
                    tui.apply(&line);
                    continue;
                };
                let Some(digit) = screen.digits().get(envelope).copied() else {
                    problems.push(format!("{}/{}: {envelope:?}\n{screen}", lesson.id, task.page));
                    break;
                };
                // `press` would wait while the app checks that the task can still be solved.
                _ = tui.app.handle_key(Key::Char(digit));
                deliveries += 1;
            }
            assert!(!tui.is_in_experiment(), "{}/{}", lesson.id, task.page);
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(deliveries > 100, "{deliveries}");
}

#[test]
fn drop_prompt_shows_the_digits_on_a_lesson_page() {
    let mut tui = sample_page(2);
    assert!(DrawnScreen::of(&tui).digits().is_empty());
    let digits = DrawnScreen::of(tui.press("d")).digits();
    let (envelope, digit) = digits.into_iter().next_back().unwrap();
    tui.press(&digit.to_string());
    assert_eq!(tui.run_tree().last_action(), Some(&Action::Drop(envelope)));
}

#[test]
fn first_digit_on_a_slide_shows_the_digits_and_the_second_delivers() {
    let mut tui = slide(31, 1);
    let page = tui.text();
    let digits = DrawnScreen::of(tui.press("3")).digits();
    let delivered = tui.press("3").run_tree().last_action().and_then(Action::envelope);
    assert_eq!(digits[delivered.unwrap()], '3');
    assert_eq!(tui.press("q").text(), page);
}

#[test]
fn digit_on_any_page_shows_the_digits_or_says_why_not() {
    let mut experiments = 0;
    for_each_sampled_lesson_frame(|tui| {
        if tui.frame().is_exercise() || tui.frame().shows_student_result() {
            return;
        }
        let last_action = tui.run_tree().last_action().cloned();
        if !tui.press("9").is_in_experiment() {
            let notice = tui.app.notice().unwrap();
            let reasons = ["No message", "No choice", "finished this task"];
            assert!(reasons.iter().any(|reason| notice.contains(reason)), "{notice}");
            return;
        }
        assert_eq!(tui.run_tree().last_action(), last_action.as_ref());
        let screen = DrawnScreen::of(tui);
        let has_numbered_dot = (1..=9).any(|digit| tui.text().contains(&format!("{digit}●")));
        assert!(has_numbered_dot || !screen.digits().is_empty(), "{screen}");
        assert!(!tui.press("left").is_in_experiment());
        experiments += 1;
    });
    assert!(experiments > reduced_in_debug_build(100));
}

#[test]
fn messages_that_a_page_hid_get_digits_when_an_experiment_opens() {
    for keys in ["t", "C x enter"] {
        let mut tui = Tui::pages(
            r#"Page(title: "Hidden", say: "Hi.", hides: [p1b], setup: ["elect L0; deliver L0>A0"])"#,
        );
        let on_page = digits(tui.run_tree());
        let in_experiment = digits(tui.press(keys).run_tree());
        assert_eq!((on_page.len(), in_experiment.len()), (2, 3), "{keys}");
        assert!(on_page.iter().all(|(envelope, digit)| in_experiment[envelope] == *digit));
    }
}
