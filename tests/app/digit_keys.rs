//! The digits that select the messages in flight.

use paxoscope::app::{DigitKeyCache, DigitKeys};
use paxoscope::narration::ViewOptions;
use paxoscope::protocol::MessageKind;
use paxoscope::sim::Envelope;
use paxoscope::timeline::RunTree;

use crate::rounds;
use crate::timeline::{
    apply_all, apply_random_action, envelopes, is_stale, link, run_after, schedule_with_faults,
};

/// Returns the link of each digit's message, with `-` for a free digit.
fn links_by_digit(run: &RunTree, keys: &DigitKeys) -> String {
    let mut links = vec!["-".to_owned(); 9];
    for envelope in envelopes(run) {
        if let Some(digit) = keys.digit_for_message(envelope) {
            links[usize::from(digit) - 1] = link(envelope);
        }
    }
    links.join(" ")
}

fn digits(run: &RunTree) -> String {
    links_by_digit(run, &DigitKeys::new(run, &ViewOptions::default()))
}

#[test]
fn new_message_gets_the_lowest_free_digit() {
    let mut run = run_after("elect L0, elect L1");
    assert_eq!(digits(&run), "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
    apply_all(&mut run, "deliver L0>A1");
    assert_eq!(digits(&run), "L0>A0 A1>L0 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
}

#[test]
fn reply_takes_over_the_digit_of_its_request_although_a_lower_one_is_free() {
    let run = run_after("elect L0, drop L0>A0, deliver L0>A2");
    assert_eq!(digits(&run), "- L0>A1 A2>L0 - - - - - -");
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
    let cache = DigitKeyCache::default();
    let digits_in = |view| links_by_digit(&run, &cache.get_or_assign(&run, view));
    assert_eq!(digits_in(&view), "A2>L0 - - - - - - - -");
    assert_eq!(
        digits_in(&ViewOptions::default()),
        "L0>A0 L0>A1 A2>L0 - - - - - -"
    );
}

#[test]
fn digits_are_stable_and_prefer_live_messages_in_random_runs() {
    let view = ViewOptions::default();
    for seed in 0..rounds(4) {
        let mut run = run_after("");
        let cache = DigitKeyCache::default();
        let mut schedule = schedule_with_faults(seed);
        for _ in 0..400 {
            let before = cache.get_or_assign(&run, &view);
            apply_random_action(&mut run, &mut schedule);
            let after = cache.get_or_assign(&run, &view);
            let context = format!("seed {seed}, step {}", run.step_number());

            let world = run.world();
            let mut deliverable = envelopes(&run);
            assert!(deliverable.iter().all(|it| world.network().contains(it)));
            deliverable.retain(|it| world.check_deliverable(it).is_ok());
            let (numbered, unnumbered): (Vec<&Envelope>, Vec<_>) = deliverable
                .iter()
                .partition(|it| after.digit_for_message(it).is_some());
            assert_eq!(numbered.len(), deliverable.len().min(9), "{context}");

            for envelope in deliverable.iter().filter(|it| !is_stale(&run, it)) {
                let old = before.digit_for_message(envelope);
                assert!(
                    old.is_none() || old == after.digit_for_message(envelope),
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
