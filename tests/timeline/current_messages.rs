//! The order of the messages in flight.

use paxoscope::sim::{Action, CommandSubmissionMode, MessageRelevance};
use paxoscope::timeline::{RunTree, suggested_action};

use super::{apply_all, envelopes, is_stale, link, run_after};

fn suggested_link(run: &RunTree) -> String {
    let action = suggested_action(run, CommandSubmissionMode::Manual).unwrap();
    link(action.envelope().unwrap())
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
fn default_schedule_skips_held_messages() {
    let run = run_after("elect L0, crash A0, partition L0 | A2");
    assert_eq!(suggested_link(&run), "L0>A1");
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
