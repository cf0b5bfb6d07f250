//! The order in which messages in flight are listed, and in which the default schedule
//! ([`suggested_action`]) delivers them.

use paxoscope::engine::protocol::OnPreempted;
use paxoscope::engine::sim::{CommandSubmissionMode, Setup};
use paxoscope::engine::timeline::{RunTree, suggested_action};

use crate::common::random_run::Schedule;

use super::{apply_all, apply_random_action, link, run_after};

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
    assert_eq!(listed.join(" "), "2:L1>A0 2:L1>A2 3:A1>L1 4:L0>A0 4:L0>A1 4:L0>A2");
}

#[test]
fn default_schedule_delivers_elections_first_and_other_messages_to_acceptors_last() {
    let mut run = run_after("elect L0, phase1 L0 A0 A1, put k v, elect L1");
    assert_eq!(suggested_link(&run), "L1>A0");
    apply_all(&mut run, "deliver L1>A0");
    assert_eq!(suggested_link(&run), "A0>L1");
    apply_all(&mut run, "deliver A0>L1, phase1 L1 A1");
    assert_eq!(suggested_link(&run), "C0>R0");
    apply_all(&mut run, "drop C0>R0, drop C0>R1");
    assert_eq!(suggested_link(&run), "L0>A2");
}

#[test]
fn default_schedule_skips_messages_blocked_by_a_crash_or_partition() {
    let run = run_after("elect L0, crash A0, partition L0 | A2");
    assert_eq!(suggested_link(&run), "L0>A1");
}

#[test]
fn messages_that_waited_for_a_restart_arrive_in_order() {
    let run = run_after(
        "elect L0, phase1 L0 A0 A1, propose L0 1 put k a, crash A2, phase2 L0 A0 A1, \
         deliver all, restart A2",
    );
    let action = suggested_action(&run, CommandSubmissionMode::Manual).unwrap();
    assert_eq!(action.envelope().unwrap().message.to_string(), "p1a(0.0)");
}

#[test]
fn every_duel_ends_once_preempted_leaders_wait() {
    for seed in crate::seeds(crate::scaled_case_count(20)) {
        let mut setup = Setup::default();
        setup.cluster.leaders = 2 + (seed % 2) as u8;
        setup.options.on_preempted = OnPreempted::Rescout;
        let mut run = RunTree::new(setup).unwrap();
        let mut schedule = Schedule::new(seed, []).with_max_requests(3);
        for _ in 0..40 {
            apply_random_action(&mut run, &mut schedule);
        }
        apply_all(&mut run, "option on_preempted wait");
        let deliveries = std::iter::from_fn(|| {
            let action = suggested_action(&run, CommandSubmissionMode::Manual)?;
            run.apply(action).ok()
        });
        assert!(deliveries.take(1000).count() < 1000, "seed {seed}");
    }
}
