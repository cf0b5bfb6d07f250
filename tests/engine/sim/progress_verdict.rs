//! [`ProgressVerdict`] predicts by rules whether a cluster can decide a new command or is stuck. Some
//! of these tests compare that verdict with what happens in timed mode, whose clock never consults
//! the verdict. The others pin it down in scripted corner cases.

use std::time::Duration;

use itertools::Itertools;
use paxoscope::engine::protocol::{Bug, LeaderId, LocalDelivery, OnPreempted, Op, Phase, Slot};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, ActionKind, BackOff, CommandSubmissionMode, NewCommandBlocker, ProgressVerdict, Repair,
    Simulation, State, TimingSettings,
};
use paxoscope::engine::timeline::{RunTree, TimedRun, next_timed_action, suggested_action};

use super::stall_diagnosis::{random_fault, random_setup};
use crate::engine::protocol::run::Run;

/// Returns a run of random length with random faults. One run in three has a clock. The run has
/// `bug`, if that is given.
fn random_run(seed: u64, bug: Option<Bug>) -> RunTree {
    let mut rng = Rng::new(seed);
    let mut setup = random_setup(&mut rng);
    let (options, acceptors) = (&mut setup.options, u32::from(setup.cluster.acceptors));
    match rng.next_below(12) {
        0..3 => {
            let size = 1 + rng.next_below(acceptors as usize) as u32;
            (options.phase1_quorum, options.phase2_quorum) =
                (Some(size), Some(acceptors + 1 - size));
        }
        3 => options.on_preempted = OnPreempted::Rescout,
        4 => options.local = LocalDelivery::Stepped,
        5 => options.bugs.extend(rng.pick(Bug::ALL)),
        _ => {}
    }
    options.bugs.extend(bug);
    let mut run = RunTree::new(setup).unwrap();
    let back_off = rng.pick(&[BackOff::Fixed, BackOff::Adaptive, BackOff::AtOnce]);
    let timing = TimingSettings { seed, back_off: *back_off.unwrap(), ..TimingSettings::default() };
    run.set_timing((rng.next_below(3) == 0).then_some(timing)).unwrap();
    for _ in 0..=rng.next_below(200) {
        if let Some((time, action)) = random_step(&mut rng, &run) {
            run.apply_at_time(time, action).unwrap();
        }
    }
    run
}

fn random_step(rng: &mut Rng, run: &RunTree) -> Option<(Duration, Action)> {
    let any = |rng: &mut Rng, kind| rng.pick(&run.world().enabled_actions_of_kind(kind)).cloned();
    let action = match rng.next_below(100) {
        0..5 => random_fault(rng, run.world()),
        5 => any(rng, ActionKind::Elect),
        6..9 => any(rng, ActionKind::Drop),
        9..15 => any(rng, ActionKind::Deliver),
        _ if run.clock().is_some() => return next_timed_action(run),
        _ => suggested_action(run, CommandSubmissionMode::Continuous),
    };
    Some((Duration::ZERO, action?))
}

fn decided_slots(state: &State) -> usize {
    let history = state.history();
    history
        .used_slots()
        .filter(|&slot| history.decided_commands_in_slot(slot).next().is_some())
        .count()
}

/// Returns `true` if timed mode decides another slot within `seconds`.
fn decides_another_slot(mut run: Simulation, seconds: u64) -> bool {
    let (before, start) = (decided_slots(run.state()), run.clock().now());
    (1..=seconds).any(|second| {
        run.run_until_just_before(start + Duration::from_secs(second)).unwrap();
        decided_slots(run.state()) > before
    })
}

/// Makes each running client submit a command, and then continues the timed run for `seconds`.
/// Returns `true` if any command that was submitted since the start of this call gets decided.
fn decides_new_command(mut run: Simulation, seconds: u64) -> bool {
    let (world, now) = (run.state().world.clone(), run.clock().now());
    for client in world.cluster().clients() {
        if world.is_up(client.into()) {
            run.apply_at(now, &Action::Submit(client, Op::Noop)).unwrap();
        }
    }
    (1..=seconds).any(|second| {
        run.run_until_just_before(now + Duration::from_secs(second)).unwrap();
        let history = run.state().history();
        let mut decided =
            history.used_slots().flat_map(|slot| history.decided_commands_in_slot(slot));
        decided.any(|command| world.context().command(command).is_none())
    })
}

/// Continues `run` in timed mode. If `run` has no clock yet, it gets one whose timeout is long
/// enough for a slow leader.
fn with_clock(run: &RunTree) -> Simulation {
    if let Some(clock) = run.clock() {
        return Simulation::resume(run.state().clone(), clock.clone());
    }
    let mut settings = TimingSettings::default();
    if run.world().cluster().leaders().any(|leader| run.world().is_slow(leader.into())) {
        settings.timeout *= 3;
    }
    Simulation::new(run.state().clone(), settings).unwrap()
}

#[test]
fn verdict_predicts_whether_a_new_command_is_decided() {
    let check = |(seed, bug)| {
        let run = random_run(seed, bug);
        let progress = ProgressVerdict::of(run.state(), run.clock());
        match progress {
            ProgressVerdict::CanDecide if decides_new_command(with_clock(&run), 120) => {
                "can decide"
            }
            ProgressVerdict::Stuck(_) if !decides_new_command(with_clock(&run), 20) => "stuck",
            ProgressVerdict::AtRisk(_) | ProgressVerdict::Duel(..) => "open",
            ProgressVerdict::CanDecide | ProgressVerdict::Stuck(_) => {
                println!("seed {seed} with {bug:?}: {progress:?}");
                "wrong"
            }
        }
    };
    // These seeds once got a wrong verdict. They involve a bug that counts a reply twice, leaders
    // that only seem idle, a reconfiguration that needs only its last votes, and a reconfiguration
    // that has only been requested.
    let regression_seeds = [39_452, 47_257, 73_066, 424, 42_743, 54_442, 1_001_885];
    let seeds = crate::seeds(crate::scaled_case_count(2_000));
    let bugs = Bug::ALL.iter().copied().map(Some).cycle();
    let with_bugs = crate::seeds(crate::scaled_case_count(100 * Bug::ALL.len())).zip(bugs);
    let cases = seeds.chain(regression_seeds).map(|seed| (seed, None)).chain(with_bugs);
    // Here a lagging replica gets a new command decided by the old acceptors.
    let cases = cases.chain([(3_456_001_051, Some(Bug::ReconfigureAtOnce))]);
    let counts = cases.map(check).counts();
    println!("{counts:?}");
    assert_eq!(counts.get("wrong"), None);
    assert!(counts["open"] < counts["stuck"] + counts["can decide"]);
    assert!(counts["stuck"].min(counts["can decide"]) > 50);
}

fn is_reconfiguration_in_phase_2(state: &State) -> bool {
    let reconfigurations = state.world.context().reconfigurations();
    let leaders = state.world.leaders().iter();
    let mut pvalues = leaders.flat_map(|leader| leader.state.commanders.keys());
    pvalues.any(|pvalue| reconfigurations.contains(&pvalue.command))
}

#[test]
fn stuck_cluster_stalls_and_decides_again_after_the_suggested_repair() {
    let mut repaired = 0;
    for seed in crate::seeds(crate::scaled_case_count(500)).chain([3_111_000_071]) {
        let mut run = random_run(seed, None);
        run.set_timing(None).unwrap();
        let is_safe = run.state().monitor.ever_violated_invariants().is_empty();
        if !is_safe || !ProgressVerdict::of(run.state(), None).is_stuck() {
            continue;
        }
        // The steps are limited, because dueling leaders never run out of messages.
        while let Some(action) = suggested_action(&run, CommandSubmissionMode::Continuous)
            && run.step_number() < 500
        {
            let may_finish = ProgressVerdict::may_finish_open_slot(run.state(), None);
            // An open slot may hold a reconfiguration. Once that is in phase 2, the verdict is only
            // "may stall", so the clients keep submitting and the timers keep firing.
            let is_in_doubt = is_reconfiguration_in_phase_2(run.state())
                && matches!(ProgressVerdict::of(run.state(), None), ProgressVerdict::AtRisk(_));
            assert!(
                action.kind() == ActionKind::Deliver || may_finish || is_in_doubt,
                "seed {seed}"
            );
            run.apply(action).unwrap();
        }
        let is_duel = run.world().context().options.on_preempted == OnPreempted::Rescout;
        assert!(run.step_number() < 500 || is_duel, "seed {seed}");
        let repairs = match Repair::find(run.state(), None).unwrap_or_else(|| panic!("seed {seed}"))
        {
            Repair::AnyOf(actions) => actions.into_iter().map(|action| vec![action]).collect(),
            Repair::AllOf(actions) => vec![actions],
        };
        for actions in repairs {
            let mut run = run.clone();
            actions.into_iter().try_for_each(|action| run.apply(action)).unwrap();
            let progress = ProgressVerdict::of(run.state(), None);
            assert!(!progress.is_stuck(), "seed {seed}");
            if progress == ProgressVerdict::CanDecide {
                assert!(decides_another_slot(with_clock(&run), 120), "seed {seed}");
                repaired += 1;
            }
        }
    }
    assert!(repaired > 20, "{repaired}");
}

#[test]
fn leader_does_not_defer_to_a_rival_if_either_the_ping_or_the_pong_is_lost() {
    for link in ["L0 > L1", "L1 > L0"] {
        let mut run = Run::new("");
        run.apply("elect L0; deliver all; elect L1; deliver all");
        run.apply(&format!("partition {link}"));
        let rivals = NewCommandBlocker::CompetingLeaders(LeaderId(0), LeaderId(1));
        assert_eq!(
            ProgressVerdict::of(&run.state, None),
            ProgressVerdict::AtRisk(rivals),
            "{link}"
        );
    }
}

#[test]
fn one_election_for_each_leader_is_not_yet_a_duel() {
    let mut run = Run::new("options: (on_preempted: rescout)");
    run.apply("propose L0 1 A; elect L0; elect L1");
    assert!(matches!(ProgressVerdict::of(&run.state, None), ProgressVerdict::AtRisk(_)));
    run.apply("elect L0");
    assert_eq!(ProgressVerdict::of(&run.state, None), ProgressVerdict::Duel(3, Slot(1)));
}

#[test]
fn duel_is_over_the_first_slot_that_either_leader_has_open() {
    let mut run = Run::new("options: (on_preempted: rescout)");
    run.apply("propose L0 2 A; propose L1 1 B; elect L0; elect L1; elect L0");
    assert_eq!(ProgressVerdict::of(&run.state, None), ProgressVerdict::Duel(3, Slot(1)));
}

#[test]
fn active_leader_that_may_be_preempted_needs_a_phase_1_quorum() {
    let mut run = Run::new("options: (phase1_quorum: 3, phase2_quorum: 1)");
    run.apply("elect L0; deliver all; elect L1; deliver L1>A0; crash L1; crash A2");
    let progress = ProgressVerdict::of(&run.state, None);
    let blocker = progress.structural_blocker();
    assert!(matches!(blocker, Some(NewCommandBlocker::NoQuorum(_, Phase::One, _))), "{progress:?}");
}

#[test]
fn replica_is_behind_if_only_the_acceptors_remember_that_slots_were_collected() {
    let mut run =
        Run::new("cluster: (replicas: 3, leaders: 1), options: (garbage_collection: true)");
    run.apply("crash R2; elect L0; put k v; deliver all");
    run.apply("crash R0; crash R1; restart R2; restart L0");
    let progress = ProgressVerdict::of(&run.state, None);
    let blocker = progress.structural_blocker();
    assert!(matches!(blocker, Some(NewCommandBlocker::ReplicaBehind(_))), "{progress:?}");
}

#[test]
fn commander_that_has_exited_blocks_nothing_while_its_preempted_is_in_flight() {
    let mut run = Run::new("options: (local: stepped)");
    run.apply("elect L0; deliver all; elect L1; deliver L1>A0; crash L1");
    run.apply("propose L0 1 A; deliver L0>A0 p2a; deliver A0>L0 p2b");
    assert_eq!(ProgressVerdict::of(&run.state, None), ProgressVerdict::CanDecide);
}

#[test]
fn promise_in_flight_does_not_count_as_a_vote_for_an_open_slot() {
    let mut run = Run::new("cluster: (leaders: 1)");
    run.apply("propose L0 1 A; elect L0; deliver L0>A2 p1a; phase1 L0 A0 A1");
    run.apply("partition L0 > A1 A2");
    assert!(!ProgressVerdict::may_finish_open_slot(&run.state, None));
}
