//! The digits that pick messages. They depend on the run alone.

use std::collections::BTreeMap;
use std::sync::Arc;

use paxoscope::lesson::built_in_lessons;
use paxoscope::sim::{Action, Envelope};
use paxoscope::syntax::Lesson;
use paxoscope::timeline::{RunTree, run_from_scenario, scenario_from_run};

use crate::common::screen::Session;
use crate::rounds;
use crate::timeline::link;

use super::fixtures::{Frame, play_at_random, sample_page, sandbox_after};

fn digits(run: &RunTree) -> BTreeMap<Envelope, u8> {
    let messages = run.messages_in_flight().map(|message| message.envelope);
    messages
        .filter_map(|envelope| Some((envelope.clone(), run.digits(None).of(envelope)?)))
        .collect()
}

/// Returns the link of each digit after `actions`.
fn digits_after(actions: &str) -> String {
    let mut links = vec!["-".to_owned(); 9];
    for (envelope, digit) in digits(sandbox_after(actions).run_tree()) {
        links[usize::from(digit) - 1] = link(&envelope);
    }
    links.join(" ")
}

#[test]
fn new_message_gets_the_lowest_free_digit() {
    assert_eq!(
        digits_after("elect L0; elect L1"),
        "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2 - - -"
    );
}

#[test]
fn reply_takes_over_the_digit_of_its_request_although_a_lower_one_is_free() {
    assert_eq!(
        digits_after("elect L0; drop L0>A0; deliver L0>A2"),
        "- L0>A1 A2>L0 - - - - - -"
    );
}

#[test]
fn held_message_keeps_its_digit_but_gets_no_new_one() {
    let faults = "elect L0; partition L0 | A2; crash A0; elect L1";
    assert_eq!(
        digits_after(faults),
        "L0>A0 L0>A1 L0>A2 L1>A1 L1>A2 - - - -"
    );
    assert_eq!(
        digits_after(&format!("{faults}; heal; restart A0")),
        "L0>A0 L0>A1 L0>A2 L1>A1 L1>A2 - - - -"
    );
}

#[test]
fn next_message_takes_the_digit_of_a_held_message_or_else_of_the_newest() {
    let all_in_use = "elect L0; elect L0; elect L0; slow L0";
    assert_eq!(
        digits_after(&format!("{all_in_use}; put k v")),
        "L0>A0 L0>A1 L0>A2 L0>A0 L0>A1 L0>A2 L0>A0 L0>A1 C0>R0"
    );
    assert_eq!(
        digits_after(&format!("{all_in_use}; crash A1; put k v")),
        "L0>A0 C0>R0 L0>A2 L0>A0 L0>A1 L0>A2 L0>A0 L0>A1 L0>A2"
    );
}

#[test]
fn digits_stay_put_at_every_size_and_after_a_reload_in_random_play() {
    let mut takings = 0;
    for seed in 0..rounds(3) {
        let mut before = BTreeMap::new();
        play_at_random(seed, (80, 24), |session| {
            let run = session.run_tree().clone();
            let after = digits(&run);
            let next = session
                .app
                .view_model()
                .unwrap()
                .selected_message()
                .cloned();
            let digit_of_next = next.map(|next| after[&next]);
            // A message without a digit can be delivered only by making it the next one.
            let target = run.last_action().and_then(Action::envelope);
            if target.is_some_and(|target| !before.contains_key(target)) {
                before.clear();
            }
            for (envelope, &digit) in &before {
                if run.world().network().contains(envelope) && after.get(envelope) != Some(&digit) {
                    assert_eq!(
                        (after.len(), digit_of_next),
                        (9, Some(digit)),
                        "seed {seed}"
                    );
                    takings += 1;
                }
            }
            for (width, height) in [(80, 24), (120, 36)] {
                for (envelope, digit) in Frame::of(session.resize(width, height)).digits() {
                    assert_eq!(digit, char::from(b'0' + after[&envelope]), "seed {seed}");
                }
            }
            if run.step_number().is_multiple_of(10) {
                let reloaded = run_from_scenario(&scenario_from_run(&run, "", &[])).unwrap();
                assert_eq!(digits(&reloaded), after, "seed {seed}");
            }
            before = after;
        });
    }
    assert!(takings > 0, "the digits never ran out");
}

#[test]
fn digit_of_a_message_without_room_first_shows_it_and_then_delivers_it() {
    let mut session = sandbox_after("put k 1; put k 2; put k 3; put k 4");
    let (frame, step) = (Frame::of(&session), session.step_number());
    let mut numbered = digits(session.run_tree()).into_iter();
    let (envelope, digit) = numbered
        .find(|(it, _)| frame.message_label(it).is_none())
        .unwrap();

    session
        .redraw()
        .press(&digit.to_string())
        .shows("again to deliver");
    assert_eq!(session.step_number(), step);
    assert!(Frame::of(&session).message_label(&envelope).is_some());
    session.redraw().press(&digit.to_string());
    assert_eq!(
        session.run_tree().last_action(),
        Some(&Action::Deliver(envelope))
    );
}

#[test]
fn every_task_shows_the_messages_that_it_needs_with_their_digits_at_80x24() {
    let (mut deliveries, mut problems) = (0, Vec::new());
    let template = include_str!("../../assets/lesson-template.ron");
    let template = Arc::new(Lesson::parse("template.ron", template).unwrap());
    for lesson in built_in_lessons().iter().chain([&template]) {
        let mut session = Session::lesson(lesson);
        let frames = session
            .app
            .session()
            .unwrap()
            .guide()
            .unwrap()
            .frames()
            .to_vec();
        for (index, task) in frames
            .iter()
            .enumerate()
            .filter(|(_, frame)| frame.task().is_some())
        {
            session.app.seek(index);
            let solution = frames[index + 1]
                .run
                .actions()
                .split_off(task.run.step_number() as usize);
            for action in solution {
                if !session.is_in_task() {
                    break;
                }
                let frame = Frame::of(&session);
                let Action::Deliver(envelope) = &action else {
                    let line = paxoscope::syntax::format_action(&action, session.world());
                    session.apply(&line);
                    continue;
                };
                let Some(digit) = frame.digits().get(envelope).copied() else {
                    problems.push(format!(
                        "{}/{}: {envelope:?}\n{frame}",
                        lesson.id, task.page
                    ));
                    break;
                };
                session.press(&digit.to_string());
                deliveries += 1;
            }
            assert!(!session.is_in_experiment(), "{}/{}", lesson.id, task.page);
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(deliveries > 100, "{deliveries}");
}

#[test]
fn prompt_for_a_message_shows_the_digits_on_a_page_too() {
    let mut session = sample_page(2);
    assert!(Frame::of(&session).digits().is_empty());
    let digits = Frame::of(session.press("d")).digits();
    let (envelope, digit) = digits.into_iter().next_back().unwrap();
    session.press(&digit.to_string());
    assert_eq!(
        session.run_tree().last_action(),
        Some(&Action::Drop(envelope))
    );
}
