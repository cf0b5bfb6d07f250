//! The order and the digits of the messages in flight.

use paxoscope::narration::ViewOptions;
use paxoscope::sim::{Envelope, MessageRelevance};
use paxoscope::timeline::{InFlightMessage, MessagesByDigitKey, RunTree};

use super::{apply_all, apply_random_action, run_after, schedule_with_faults};
use crate::rounds;

fn link(envelope: &Envelope) -> String {
    format!("{}>{}", envelope.from, envelope.to)
}

/// Returns the link of each digit's message, with `-` for a free digit.
fn digit_links(digits: MessagesByDigitKey<'_>) -> String {
    digits
        .map(|holder| holder.map_or("-".to_owned(), link))
        .join(" ")
}

fn digits(run: &RunTree) -> String {
    digit_links(run.messages_by_digit_key(&ViewOptions::default(), 0))
}

fn display_order(run: &RunTree) -> String {
    let messages = run.messages_in_display_order().iter();
    let links: Vec<_> = messages.map(|message| link(&message.envelope)).collect();
    links.join(" ")
}

#[test]
fn display_order_groups_messages_by_receiver() {
    let mut run = run_after("elect L0, elect L1");
    assert_eq!(display_order(&run), "L0>A0 L1>A0 L0>A1 L1>A1 L0>A2 L1>A2");
    apply_all(&mut run, "deliver L0>A1");
    assert_eq!(display_order(&run), "A1>L0 L0>A0 L1>A0 L1>A1 L0>A2 L1>A2");
}

#[test]
fn p2a_is_marked_early_until_its_p1a_is_delivered() {
    let mut run = run_after(
        "request C0 put k Ann, deliver C0>R0, deliver R0>L0, elect L0, deliver L0>A0, \
         deliver L0>A1, deliver A0>L0, deliver A1>L0",
    );
    let [.., p1a, p2a] = run.messages_in_display_order() else {
        panic!("too few messages");
    };
    assert_eq!(
        [link(&p1a.envelope), link(&p2a.envelope)],
        ["L0>A2", "L0>A2"]
    );
    assert_eq!(
        (p1a.sent_at_step, p1a.relevance),
        (4, MessageRelevance::Live)
    );
    assert_eq!(
        (p2a.sent_at_step, p2a.relevance),
        (8, MessageRelevance::Early)
    );

    let p2a = p2a.envelope.clone();
    apply_all(
        &mut run,
        "drop C0>R1, drop R0>L1, drop L0>A0, drop L0>A1, deliver L0>A2 p1a",
    );
    assert_eq!(
        run.oldest_live_message(),
        Some(&p2a),
        "the p1a has made it live"
    );
}

#[test]
fn new_message_gets_the_lowest_free_digit() {
    let mut run = run_after("elect L0, elect L1");
    assert_eq!(digits(&run), "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
    apply_all(&mut run, "deliver L0>A1");
    assert_eq!(digits(&run), "L0>A0 A1>L0 L0>A2 L1>A0 L1>A1 L1>A2 - - -");
    assert_eq!(run.message_for_digit_key(2).map(link).unwrap(), "A1>L0");
    assert!(
        [0, 7, 10]
            .iter()
            .all(|digit| run.message_for_digit_key(*digit).is_none())
    );
}

#[test]
fn held_message_has_no_digit_until_it_is_released() {
    let mut run = run_after("elect L0, crash A0, partition L0 | A2");
    assert_eq!(digits(&run), "- L0>A1 - - - - - - -");
    assert_eq!(run.oldest_live_message().map(link).unwrap(), "L0>A1");
    apply_all(&mut run, "heal");
    assert_eq!(digits(&run), "L0>A2 L0>A1 - - - - - - -");
}

#[test]
fn oldest_and_newest_live_messages_are_found() {
    let run =
        run_after("elect L0, elect L1, deliver L1>A0, deliver L1>A1, deliver A0>L1, deliver A1>L1");
    assert_eq!(run.oldest_live_message().map(link).unwrap(), "L0>A0");
    assert_eq!(run.newest_live_message().map(link).unwrap(), "L1>A2");
    let run = run_after("elect L0, elect L1");
    assert_eq!(run.newest_live_message().map(link).unwrap(), "L1>A0");
}

#[test]
fn digits_are_reassigned_at_the_start_of_a_page() {
    let run = run_after("elect L0, drop L0>A0");
    let page_digits = digit_links(run.messages_by_digit_key(&ViewOptions::default(), 2));
    assert_eq!(page_digits, "L0>A1 L0>A2 - - - - - - -");
}

fn needs_digit(message: &InFlightMessage) -> bool {
    !message.is_held && message.relevance != MessageRelevance::Stale
}

#[test]
fn digits_are_stable_and_prefer_live_messages_in_random_runs() {
    for seed in 0..rounds(4) {
        let mut run = run_after("");
        let mut schedule = schedule_with_faults(seed);
        for _ in 0..400 {
            let before: Vec<_> = run.numbered_messages().collect();
            apply_random_action(&mut run, &mut schedule);
            let context = format!("seed {seed}, step {}", run.step_number());
            let world = run.world();
            let messages: Vec<_> = run.messages_in_flight().collect();
            assert_eq!(
                messages.len(),
                world.network().messages_with_copy_counts().len(),
                "{context}"
            );

            let deliverable = messages.iter().filter(|message| !message.is_held);
            assert_eq!(
                run.numbered_messages().count(),
                deliverable.count().min(9),
                "{context}"
            );
            for message in &messages {
                assert_eq!(
                    message.is_held,
                    world.check_deliverable(&message.envelope).is_err()
                );
                assert!(!message.is_held || message.digit.is_none(), "{context}");
                let old = before.iter().find(|old| old.envelope == message.envelope);
                if let Some(old) = old.filter(|_| needs_digit(message)) {
                    assert_eq!(message.digit, old.digit, "{context}");
                }
            }
            if messages
                .iter()
                .any(|message| needs_digit(message) && message.digit.is_none())
            {
                assert!(
                    run.numbered_messages().all(|message| needs_digit(&message)),
                    "{context}"
                );
            }
        }
    }
}
