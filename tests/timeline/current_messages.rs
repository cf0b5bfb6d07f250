//! The order and the digits of the messages in flight.

use paxoscope::narration::ViewOptions;
use paxoscope::protocol::MessageKind;
use paxoscope::sim::{Action, CommandSubmissionMode, Envelope, MessageRelevance};
use paxoscope::timeline::{RunTree, suggested_action};

use super::{apply_all, apply_random_action, run_after, schedule_with_faults};
use crate::rounds;

fn link(envelope: &Envelope) -> String {
    format!("{}>{}", envelope.from, envelope.to)
}

fn envelopes(run: &RunTree) -> Vec<&Envelope> {
    let messages = run.messages_in_flight();
    messages.map(|message| message.envelope).collect()
}

/// Returns the link of each digit's message, with `-` for a free digit.
fn digits_in_view(run: &RunTree, view: &ViewOptions) -> String {
    let keys = run.digit_keys(view);
    let mut links = vec!["-".to_owned(); 9];
    for envelope in envelopes(run) {
        if let Some(digit) = keys.digit_of(envelope) {
            links[usize::from(digit) - 1] = link(envelope);
        }
    }
    links.join(" ")
}

fn digits(run: &RunTree) -> String {
    digits_in_view(run, &ViewOptions::default())
}

fn suggested_link(run: &RunTree) -> String {
    let action = suggested_action(&run, CommandSubmissionMode::Manual).unwrap();
    link(action.envelope().unwrap())
}

fn is_stale(run: &RunTree, envelope: &Envelope) -> bool {
    run.world().relevance_of(envelope) == MessageRelevance::Stale
}

#[test]
fn messages_are_listed_once_by_the_age_of_their_newest_copy() {
    let run = run_after("elect L0, elect L1, deliver L1>A1, resend L0");
    let listed: Vec<_> = run
        .messages_in_flight()
        .map(|message| format!("{}:{}", message.sent_at_step, link(message.envelope)))
        .collect();
    assert_eq!(
        listed.join(" "),
        "2:L1>A0 2:L1>A2 3:A1>L1 4:L0>A0 4:L0>A1 4:L0>A2"
    );
}

#[test]
fn p2a_is_early_until_its_p1a_is_delivered() {
    let mut run = run_after(
        "request C0 put k Ann, deliver C0>R0, deliver R0>L0, elect L0, deliver L0>A0, \
         deliver L0>A1, deliver A0>L0, deliver A1>L0, drop L0>A0, drop L0>A1",
    );
    let p2a = envelopes(&run).pop().unwrap().clone();
    assert_eq!(run.world().relevance_of(&p2a), MessageRelevance::Early);
    apply_all(&mut run, "deliver L0>A2 p1a");
    assert_eq!(
        suggested_action(&run, CommandSubmissionMode::Manual),
        Some(Action::Deliver(p2a))
    );
}

#[test]
fn new_message_gets_the_lowest_free_digit() {
    let mut run = run_after("elect L0, elect L1");
    assert_eq!(digits(&run), "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
    apply_all(&mut run, "deliver L0>A1");
    assert_eq!(digits(&run), "L0>A0 A1>L0 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
}

#[test]
fn messages_that_get_digits_together_are_numbered_by_receiver() {
    let run = run_after("partition L0 L1 | A0 A1 A2, elect L0, elect L1, heal");
    assert_eq!(digits(&run), "L0>A0 L1>A0 L0>A1 L1>A1 L0>A2 L1>A2 - - -");
}

#[test]
fn held_message_has_no_digit_until_it_is_released() {
    let mut run = run_after("elect L0, crash A0, partition L0 | A2");
    assert_eq!(digits(&run), "- L0>A1 - - - - - - -");
    assert_eq!(suggested_link(&run), "L0>A1");
    apply_all(&mut run, "heal");
    assert_eq!(digits(&run), "L0>A2 L0>A1 - - - - - - -");
}

#[test]
fn hidden_messages_use_no_digits() {
    let run = run_after("elect L0, deliver L0>A2");
    let view = ViewOptions {
        hidden_messages: [MessageKind::P1a].into(),
        ..ViewOptions::default()
    };
    assert_eq!(digits_in_view(&run, &view), "A2>L0 - - - - - - - -");
    assert_eq!(digits(&run), "L0>A0 L0>A1 A2>L0 - - - - - -");
}

#[test]
fn default_schedule_delivers_the_first_live_message_of_the_latest_step() {
    let mut run = run_after("elect L0, elect L1");
    assert_eq!(suggested_link(&run), "L1>A0");
    apply_all(
        &mut run,
        "deliver L1>A0, deliver L1>A1, deliver A0>L1, deliver A1>L1",
    );
    assert_eq!(suggested_link(&run), "L1>A2");
}

#[test]
fn long_run_omits_old_stale_messages_but_no_others() {
    let mut run = run_after("crash R1");
    for _ in 0..1280 {
        let action = suggested_action(&run, CommandSubmissionMode::Continuous);
        run.apply(action.unwrap()).unwrap();
    }
    let listed = envelopes(&run);
    let world = run.world();
    let in_flight = world.network().all_copies();
    let omitted: Vec<_> = in_flight.filter(|it| !listed.contains(it)).collect();
    assert!(!omitted.is_empty());
    assert!(
        omitted
            .iter()
            .all(|it| is_stale(&run, it) && !world.is_held(it))
    );
}

#[test]
fn digits_are_stable_and_prefer_live_messages_in_random_runs() {
    let view = ViewOptions::default();
    for seed in 0..rounds(4) {
        let mut run = run_after("");
        let mut schedule = schedule_with_faults(seed);
        for _ in 0..400 {
            let before = run.digit_keys(&view);
            apply_random_action(&mut run, &mut schedule);
            let after = run.digit_keys(&view);
            let context = format!("seed {seed}, step {}", run.step_number());

            let world = run.world();
            let mut deliverable = envelopes(&run);
            assert!(deliverable.iter().all(|it| world.network().contains(it)));
            deliverable.retain(|it| world.check_deliverable(it).is_ok());
            let (numbered, unnumbered): (Vec<&Envelope>, Vec<_>) = deliverable
                .iter()
                .partition(|it| after.digit_of(it).is_some());
            assert_eq!(numbered.len(), deliverable.len().min(9), "{context}");

            for envelope in deliverable.iter().filter(|it| !is_stale(&run, it)) {
                let old = before.digit_of(envelope);
                assert!(
                    old.is_none() || old == after.digit_of(envelope),
                    "{context}"
                );
            }
            assert!(
                unnumbered.iter().all(|it| is_stale(&run, it))
                    || !numbered.iter().any(|it| is_stale(&run, it)),
                "{context}"
            );
        }
    }
}
