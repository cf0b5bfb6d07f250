//! When a cluster stalls, the user is told which process is waiting for what. These tests check
//! that this diagnosis, a [`WaitForReply`], is true. A wait is *lasting* if no timer can end it.

use std::collections::BTreeSet;
use std::time::Duration;

use paxoscope::engine::narration::{timed_stall_reason, untimed_stall_reason};
use paxoscope::engine::protocol::{
    CommandId, LeaderId, OnDuplicateRequest, OnLowerP2b, ProcessId, QuorumTally,
};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, AwaitedReply, BackOff, CommandSubmissionMode, Machine, NewCommandBlocker, Partition,
    ProgressVerdict, Setup, Simulation, State, TimingSettings, WaitCause, WaitForReply, World,
};
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{RunTree, TimedRun, suggested_action};

use super::default_schedule::{follow_schedule, response_count};
use super::minority_crashes::{random_reconfiguration, varied_setup};

/// Plays `script`, follows the default schedule until it stops, and returns the explanation.
fn stall_reason(fields: &str, script: &str) -> String {
    let scenario = Scenario::parse("run.ron", &format!("(format: 1, {fields})")).unwrap();
    let mut run = RunTree::new(scenario.setup().unwrap()).unwrap();
    run.apply_line(script).unwrap();
    follow_schedule(&mut run, CommandSubmissionMode::Manual, |_| false);
    untimed_stall_reason(run.state()).unwrap_or_default()
}

#[test]
fn reason_names_the_waiter_and_the_fault() {
    let held_back = "L0 won't take over while L1 answers its pings.";
    for (fault, expected) in [
        ("crash A0", String::new()),
        ("crash A0; crash A1", "L1 needs 2 acceptors, but A0 and A1 are down.".to_owned()),
        ("crash L0; crash L1", "Nothing can be decided without a leader.".to_owned()),
        ("crash R0", "L1 needs a replica, but R0 is down.".to_owned()),
        ("partition R0 > C0", "R0 needs a client, but its messages can't reach C0.".to_owned()),
        (
            "partition L1 > R0",
            format!("L1 needs a replica, but its messages can't reach R0. {held_back}"),
        ),
        (
            "partition R0 > L1",
            format!("L1 needs a replica, but it can't hear from R0. {held_back}"),
        ),
        (
            "partition A0 A1 > L1",
            format!("L1 needs 2 acceptors, but it can't hear from A0 and A1. {held_back}"),
        ),
        (
            "crash A0; partition A1 | L1",
            format!("L1 needs 2 acceptors, but A0 is down and it is cut off from A1. {held_back}"),
        ),
    ] {
        let script = format!("elect L1; deliver all; {fault}; put k a");
        assert_eq!(stall_reason("cluster: (replicas: 1)", &script), expected);
    }
}

#[test]
fn lost_response_is_final_if_replicas_respond_only_once() {
    let script = "elect L0; partition R0 > C0; put k a; deliver all; heal";
    assert_eq!(
        stall_reason("cluster: (replicas: 1)", script),
        "C0 needs a response, but R0 responds only once."
    );
}

#[test]
fn replica_that_needs_a_retired_configuration_is_not_said_to_be_done() {
    let script = "elect L0; deliver all; reconfigure A3 A4 A5; deliver all; \
                  crash R1; put k a; deliver all; \
                  crash R0; crash A0; crash A1; restart L0; restart R1; submit C0 B";
    assert_eq!(
        stall_reason("cluster: (standby: 3), options: (window: 2)", script),
        "R1 missed old decisions, and can't reach a replica that has them."
    );
}

#[test]
fn replica_that_missed_a_collected_slot_needs_its_peers() {
    let script = "elect L0; crash R2; put k a; deliver all; \
                  crash R0; crash R1; restart R2; put k b";
    assert_eq!(
        stall_reason("cluster: (replicas: 3), options: (garbage_collection: true)", script),
        "R2 missed old decisions, and can't reach a replica that has them."
    );
}

#[test]
fn total_message_loss_is_named_as_the_reason() {
    let settings = TimingSettings { loss_percent: 100, ..TimingSettings::default() };
    let mut run = Simulation::new(State::new(&Setup::default()).unwrap(), settings).unwrap();
    let now = Duration::from_secs(5);
    run.run_until_just_before(now).unwrap();
    assert_eq!(
        timed_stall_reason(run.state(), run.clock(), now).unwrap(),
        "The network loses 100% of all messages."
    );
}

fn has_round_trip(world: &World, a: impl Into<ProcessId>, b: impl Into<ProcessId>) -> bool {
    let (a, b) = (a.into(), b.into());
    world.is_up(a) && world.is_up(b) && world.is_link_intact(a, b) && world.is_link_intact(b, a)
}

/// Checks that the waiting process really lacks the awaited reply. For a leader, returns the
/// incomplete quorum.
fn check_awaited(world: &World, wait: &WaitForReply) -> Option<QuorumTally> {
    assert!(world.is_up(wait.waiter));
    let leader = |id| &world.leader(id).unwrap().state;
    let quorum = match (wait.waiter, wait.awaited) {
        (ProcessId::Client(id), AwaitedReply::Response(command)) => {
            assert!(world.client(id).unwrap().state.pending.contains(&command));
            return None;
        }
        (ProcessId::Replica(id), AwaitedReply::Decision(slot)) => {
            let replica = &world.replica(id).unwrap().state;
            assert!(replica.slot_out == slot && !replica.decisions.contains_key(&slot));
            return None;
        }
        (ProcessId::Leader(id), AwaitedReply::Promises(ballot)) => {
            leader(id).scouts[&ballot].quorum(world.context())
        }
        (ProcessId::Leader(id), AwaitedReply::Votes(pvalue)) => {
            leader(id).commanders[&pvalue].quorum(world.context())
        }
        other => panic!("{other:?}"),
    };
    assert!(!quorum.is_reached());
    Some(quorum)
}

/// Checks the stated cause of a lasting `wait`, and returns a name for its kind.
fn check_lasting(world: &World, wait: &WaitForReply) -> &'static str {
    let quorum = check_awaited(world, wait);
    let leader = |id: LeaderId| &world.leader(id).unwrap().state;
    match (&wait.cause, wait.awaited) {
        (WaitCause::Unreachable(peers), awaited) => {
            assert!(!peers.is_empty());
            assert!(!peers.iter().any(|&peer| has_round_trip(world, wait.waiter, peer)));
            if let Some(quorum) = quorum {
                let others = quorum.waitfor().filter(|id| !peers.contains(&id.into()));
                assert!(others.count() < quorum.missing_reply_count());
            }
            match awaited {
                AwaitedReply::Response(_) => "response",
                AwaitedReply::Decision(_) => "decision",
                AwaitedReply::Promises(_) => "promises",
                AwaitedReply::Votes(_) => "votes",
            }
        }
        (&WaitCause::CommanderExited(id), AwaitedReply::Decision(slot)) => {
            assert_eq!(world.context().options.lower_p2b, OnLowerP2b::Exit);
            assert!(
                !leader(id)
                    .commanders
                    .keys()
                    .any(|pvalue| pvalue.slot == slot && pvalue.ballot == leader(id).ballot_num)
            );
            "abandoned"
        }
        (&WaitCause::AlreadyResponded(ProcessId::Replica(id)), AwaitedReply::Response(command)) => {
            assert!(world.replica(id).unwrap().state.results.contains_key(&command));
            "answered"
        }
        other => panic!("not a reason to stay stuck: {other:?}"),
    }
}

pub(super) fn random_setup(rng: &mut Rng) -> Setup {
    let mut setup = varied_setup(rng);
    match rng.next_below(8) {
        0 => setup.options.duplicate_request = OnDuplicateRequest::Propose,
        1 => setup.options.lower_p2b = OnLowerP2b::Exit,
        _ => {}
    }
    setup
}

/// Returns a random fault, restart or reconfiguration. A partition may be partial or one-way.
pub(super) fn random_fault(rng: &mut Rng, world: &World) -> Option<Action> {
    let machines: Vec<Machine> = Machine::all(world.cluster()).collect();
    let machine = *rng.pick(&machines)?;
    let mut sides = [BTreeSet::new(), BTreeSet::new(), BTreeSet::new()];
    for &machine in &machines {
        sides[rng.next_below(3)].insert(machine);
    }
    let [left, right, _] = sides;
    let action = match rng.next_below(9) {
        0 | 1 => Action::Partition(Partition::one_way(&left, &right)?),
        2 => Action::Partition(Partition::new([left, right])?),
        3 => random_reconfiguration(rng, world)?,
        4 => Action::Restart(machine),
        5 if rng.next_below(3) == 0 => Action::Slow(machine),
        _ => Action::Crash(machine),
    };
    world.clone().apply(&action).is_ok().then_some(action)
}

fn is_any_client_up(world: &World) -> bool {
    world.clients().iter().any(|client| client.up)
}

/// Returns `true` if `wait` is for a response that may still come: a replica has already proposed
/// the command, and can still send to the client.
fn has_request_gotten_through(world: &World, wait: &WaitForReply) -> bool {
    world.replicas().iter().any(|replica| {
        let mut proposed = replica.state.proposals.values();
        replica.up
            && world.is_link_intact(replica.state.id.into(), wait.waiter)
            && proposed.any(|&command| wait.awaited == AwaitedReply::Response(command))
    })
}

/// Returns the commands in the `proposals` of the active or campaigning leaders other than `waiter`.
fn proposals_of_rivals(world: &World, waiter: ProcessId) -> BTreeSet<CommandId> {
    world
        .leaders()
        .iter()
        .filter(|leader| leader.up && waiter != leader.state.id.into())
        .filter(|leader| leader.state.is_active_or_campaigning())
        .flat_map(|leader| leader.state.proposals.values().copied())
        .collect()
}

fn answered_commands(world: &World) -> BTreeSet<CommandId> {
    world.clients().iter().flat_map(|client| client.state.responses.keys().copied()).collect()
}

/// Injects faults and leaves them in place. Returns the kind of diagnosis if service stops.
fn check_timed_run(seed: u64) -> Option<&'static str> {
    let mut rng = Rng::new(seed);
    let setup = random_setup(&mut rng);
    let settings = TimingSettings {
        seed,
        back_off: [BackOff::Fixed, BackOff::Adaptive, BackOff::Fixed, BackOff::AtOnce]
            [rng.next_below(4)],
        ..TimingSettings::default()
    };
    let mut run = Simulation::new(State::new(&setup).unwrap(), settings).unwrap();
    let mut now = Duration::ZERO;
    for _ in 0..8 {
        now += Duration::from_millis(rng.next_below(800) as u64);
        run.run_until_just_before(now).unwrap();
        if let Some(fault) = random_fault(&mut rng, &run.state().world) {
            run.apply_at(now, &fault).unwrap();
        }
    }
    // A window of commands may still complete before the stall shows.
    let goal = response_count(&run.state().world) + 12;
    let silence = |run: &Simulation, now| run.clock().metrics().time_since_last_response(now);
    let faults_end = now;
    while silence(&run, now).min(now.saturating_sub(faults_end)) < Duration::from_secs(20) {
        if response_count(&run.state().world) >= goal || !is_any_client_up(&run.state().world) {
            return None;
        }
        now += Duration::from_secs(1);
        run.run_until_just_before(now).unwrap();
    }
    let world = &run.state().world;
    let wait = run.clock().diagnose_stall(world, now).unwrap();
    println!("seed {seed}: {}", timed_stall_reason(run.state(), run.clock(), now).unwrap());
    let is_duel = |run: &Simulation| {
        matches!(ProgressVerdict::of(run.state(), Some(run.clock())), ProgressVerdict::Duel(..))
    };
    if is_duel(&run) {
        check_awaited(world, &wait);
        let recent = now.saturating_sub(Duration::from_secs(20))..now;
        assert!(run.clock().measure(recent).elections > 2, "seed {seed}");
        return Some("duel");
    }
    let kind = wait.needs_intervention().then(|| check_lasting(world, &wait));
    let answered_before = answered_commands(world);
    check_awaited(world, &wait);
    let known_commands: BTreeSet<_> = world.context().command_ids().collect();
    let is_request_through = has_request_gotten_through(world, &wait);
    let rival_proposals = proposals_of_rivals(world, wait.waiter);
    // After a lasting wait, service must not resume, though some older commands may be answered.
    // After any other wait, service must resume, unless a later diagnosis or the progress verdict
    // explains the continued stall.
    run.run_until_just_before(now + Duration::from_secs(40)).unwrap();
    let newly_answered = &answered_commands(&run.state().world) - &answered_before;
    let has_resumed = match (kind, wait.waiter, wait.awaited) {
        // A client that can't send may still get the response to an older command, or to one that
        // got through before its link was cut. But it can't get a response to a later command.
        (Some(_), ProcessId::Client(id), AwaitedReply::Response(command)) => {
            let mut answered = run.state().world.client(id).unwrap().state.responses.keys();
            answered.any(|&other| {
                !known_commands.contains(&other) || other == command && !is_request_through
            })
        }
        // While one leader waits in vain, a rival may still finish the slots that it already has.
        (Some(_), ProcessId::Leader(_), _) if !newly_answered.is_empty() => {
            check_lasting(&run.state().world, &wait);
            !newly_answered.is_subset(&rival_proposals)
        }
        _ => !newly_answered.is_empty(),
    };
    let later = run.clock().diagnose_stall(&run.state().world, now + Duration::from_secs(40));
    let is_explained = later.is_some_and(|wait| wait.needs_intervention())
        || ProgressVerdict::of(run.state(), Some(run.clock())) != ProgressVerdict::CanDecide;
    assert!(
        if kind.is_some() { !has_resumed } else { has_resumed || is_explained },
        "seed {seed}: {wait:?}"
    );
    kind
}

/// Like [`check_timed_run`], but follows the default schedule instead of a clock.
fn check_untimed_run(seed: u64) -> Option<&'static str> {
    let mut rng = Rng::new(seed);
    let mut run = RunTree::new(random_setup(&mut rng)).unwrap();
    for _ in 0..8 {
        for _ in 0..rng.next_below(20) {
            let Some(action) = suggested_action(&run, CommandSubmissionMode::Continuous) else {
                break;
            };
            let loss = action.envelope().filter(|envelope| {
                run.world().check_droppable(envelope).is_ok() && rng.next_below(10) == 0
            });
            run.apply(loss.cloned().map_or(action.clone(), Action::Drop)).unwrap();
        }
        if let Some(fault) = random_fault(&mut rng, run.world()) {
            run.apply(fault).unwrap();
        }
    }
    let goal = response_count(run.world()) + 3;
    println!("seed {seed}");
    follow_schedule(&mut run, CommandSubmissionMode::Continuous, |world| {
        response_count(world) >= goal
    });
    let world = run.world();
    if response_count(world) >= goal || !is_any_client_up(world) {
        return None;
    }
    println!("seed {seed}: {}", untimed_stall_reason(run.state()).unwrap());
    // The schedule submits no command to a stuck cluster, so there may be no waiting process. The
    // schedule also stops if a commander has exited without deciding its slot. That slot is then
    // given as the reason for the stall.
    let progress = ProgressVerdict::of(run.state(), None);
    let stalled_slot = progress.structural_blocker().and_then(NewCommandBlocker::stalled_slot);
    if let Some(slot) = stalled_slot {
        assert_eq!(run.history().decided_commands_in_slot(slot).count(), 0);
    }
    let is_stuck = progress.is_stuck() || stalled_slot.is_some();
    if is_stuck && !WaitForReply::find(world).is_some_and(|wait| wait.needs_intervention()) {
        return None;
    }
    Some(check_lasting(world, &WaitForReply::find(world).unwrap()))
}

fn check_diagnoses(runs: u64, check: fn(u64) -> Option<&'static str>) {
    let kinds: BTreeSet<_> = crate::seeds(runs).filter_map(check).collect();
    for kind in ["response", "decision", "promises", "votes"] {
        crate::assert_default_seeds_cover(kinds.contains(kind), &kinds);
    }
}

#[test]
fn timed_run_that_stays_stuck_gets_a_true_diagnosis() {
    check_diagnoses(crate::full_case_count(25), check_timed_run);
    // A request gets through before its link is cut, and a long duel then delays the response.
    assert_eq!(check_timed_run(3_121_000_199), Some("response"));
    // L0 can't reach a quorum. L1 and L2 hear from no replica, but finish a slot after a long duel.
    assert_eq!(check_timed_run(99_781_000_222), Some("promises"));
}

#[test]
fn schedule_that_ends_gives_a_true_reason() {
    check_diagnoses(crate::full_case_count(300), check_untimed_run);
}

#[test]
#[ignore = "takes minutes without --release"]
fn diagnoses_are_true_in_a_thousand_runs() {
    check_diagnoses(1_000, check_timed_run);
    check_diagnoses(1_000, check_untimed_run);
}
