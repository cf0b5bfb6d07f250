//! Tests of [`plan_preemption`], which lists the steps by which a rival takes over from a leader.
//! The plan must work, or the reason why there is no plan must be true.

use paxoscope::engine::protocol::{
    Ballot, Cluster, Configuration, LeaderId, LocalDelivery, OnPreempted, P2aRule, ProtocolOptions,
};
use paxoscope::engine::sim::{
    Action, ActionKind, CannotPreempt, CommandSubmissionMode, MembershipChange, Setup, World,
    next_client_request, plan_preemption,
};
use paxoscope::engine::timeline::{RunTree, suggested_action};

use crate::common::random_run::Schedule;

const L0: LeaderId = LeaderId(0);

/// Returns the ballot of `leader` if it is active or in phase 1.
fn leading_ballot(world: &World, leader: LeaderId) -> Option<Ballot> {
    let state = &world.leader(leader)?.state;
    (state.active || state.scouts.contains_key(&state.ballot_num)).then_some(state.ballot_num)
}

/// Applies `plan`, checks that a rival is then active with a higher ballot, and returns the world.
fn assert_takeover(world: &World, target: LeaderId, plan: &[Action]) -> World {
    let ballot = leading_ballot(world, target).unwrap();
    let mut world = world.clone();
    for action in plan {
        world.apply(action).unwrap();
    }
    let mut leaders = world.leaders().iter().map(|node| &node.state);
    assert!(
        leaders.any(|rival| rival.id != target && rival.active && rival.ballot_num > ballot),
        "{plan:#?}"
    );
    world
}

pub(super) fn reaches_majority(world: &World, leader: LeaderId) -> bool {
    let configuration = world.leader(leader).unwrap().state.latest_configuration();
    let acceptors = world.context().acceptors_of(configuration);
    let reachable = acceptors.iter().filter(|&acceptor| {
        world.is_up(acceptor.into())
            && world.is_link_intact(leader.into(), acceptor.into())
            && world.is_link_intact(acceptor.into(), leader.into())
    });
    2 * reachable.count() > acceptors.count()
}

fn run_after(lines: &[&str]) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    for line in lines {
        run.apply_line(line).unwrap();
    }
    run
}

#[test]
fn preemption_succeeds_at_every_step_of_the_default_run() {
    let mut run = run_after(&[]);
    let mut attempts = 0;
    for _ in 0..200 {
        run.apply(suggested_action(&run, CommandSubmissionMode::Continuous).unwrap()).unwrap();
        let world = run.world();
        if leading_ballot(world, L0).is_none() {
            continue;
        }
        attempts += 1;
        let after = assert_takeover(world, L0, &plan_preemption(world, L0).unwrap());
        assert_eq!(leading_ballot(&after, L0), None);
    }
    assert!(attempts > 190, "{attempts}");
}

#[test]
fn rival_learns_a_high_ballot_from_one_rejection() {
    let mut run = run_after(&["elect L0"; 8]);
    run.apply_line("deliver L0>A2 p1a(7.0)").unwrap();
    let plan = plan_preemption(run.world(), L0).unwrap();
    let elections = plan.iter().filter(|action| action.kind() == ActionKind::Elect);
    assert_eq!(elections.count(), 2);
    assert_takeover(run.world(), L0, &plan);
}

#[test]
fn rival_skips_to_a_high_ballot_that_no_acceptor_has_seen() {
    let run = run_after(&["elect L0 5000.0"]);
    let plan = plan_preemption(run.world(), L0).unwrap();
    assert!(plan.len() < 10, "{plan:#?}");
    assert_takeover(run.world(), L0, &plan);
}

#[test]
fn higher_ballot_in_flight_is_reused() {
    let run = run_after(&["elect L0", "elect L1"]);
    let plan = plan_preemption(run.world(), L0).unwrap();
    assert!(plan.iter().all(|action| action.kind() == ActionKind::Deliver));
    assert_eq!(plan.len(), 6, "two promises and one rejection");
}

/// Returns a setup with two standby acceptors, and a short window so that they soon take over.
pub(super) fn reconfigurable_setup(seed: u64) -> Setup {
    let mut setup = random_setup(seed * 3);
    setup.cluster.standby = 2;
    setup.options.window = 1 + (seed % 3) as u32;
    setup
}

/// Returns a request to replace an acceptor, if one can be replaced and a client is up.
pub(super) fn reconfiguration(world: &World) -> Option<Action> {
    let client = next_client_request(world)?.client;
    let op = world.suggested_reconfiguration(MembershipChange::Replace)?;
    Some(Action::Submit(client, op))
}

pub(super) fn random_setup(seed: u64) -> Setup {
    let mut options = ProtocolOptions::default();
    match seed % 5 {
        0 => options.local = LocalDelivery::Stepped,
        1 => options.on_preempted = OnPreempted::Rescout,
        2 => options.p2a = P2aRule::AtLeast,
        _ => {}
    }
    let cluster = match seed % 3 {
        0 => Cluster::default(),
        1 => Cluster::new_colocated(3, 2),
        _ => Cluster { acceptors: 5, leaders: 3, ..Cluster::default() },
    };
    Setup { cluster, options, ..Setup::default() }
}

#[test]
fn preemption_succeeds_or_fails_for_a_valid_reason_in_random_states() {
    use ActionKind::{Crash, Drop, Duplicate, Partition, Resend};
    let mut outcomes = [0; 4];
    for seed in crate::seeds(crate::scaled_case_count(45)) {
        let mut world = World::new(&random_setup(seed)).unwrap();
        let mut schedule = Schedule::new(seed, [Crash, Drop, Duplicate, Partition, Resend]);
        for _ in 0..150 {
            let Some(action) = schedule.next(&world) else {
                break;
            };
            world.apply(&action).unwrap();
            for target in world.cluster().leaders() {
                outcomes[check_outcome(&world, target)] += 1;
            }
        }
    }
    crate::assert_default_seeds_cover(outcomes.iter().all(|&count| count > 0), outcomes);
}

#[test]
fn preemption_succeeds_at_every_step_of_a_reconfiguration() {
    for seed in [2, 3, 4] {
        let mut run = RunTree::new(reconfigurable_setup(seed)).unwrap();
        let mut plans = 0;
        for step in 0..200 {
            let scheduled = suggested_action(&run, CommandSubmissionMode::Continuous);
            let action = reconfiguration(run.world()).filter(|_| step % 80 == 0);
            run.apply(action.or(scheduled).unwrap()).unwrap();
            plans += usize::from(check_outcome(run.world(), L0) == 0);
        }
        assert!(plans > 180, "{plans}");
        assert_ne!(run.world().current_configuration(), Configuration::Initial);
    }
}

/// Checks the result of [`plan_preemption`]. Returns 0 for a plan, or 1 to 3 for the kind of error.
fn check_outcome(world: &World, target: LeaderId) -> usize {
    let mut rivals =
        world.cluster().leaders().filter(|&rival| rival != target && world.is_up(rival.into()));
    match plan_preemption(world, target) {
        Ok(plan) => {
            assert_takeover(world, target, &plan);
            0
        }
        Err(CannotPreempt::NotLeading(_)) => {
            assert_eq!(leading_ballot(world, target), None);
            1
        }
        Err(CannotPreempt::NoRival(_)) => {
            assert_eq!(rivals.next(), None);
            2
        }
        Err(CannotPreempt::NoQuorum(_)) => {
            assert!(!rivals.any(|rival| reaches_majority(world, rival)));
            3
        }
        Err(error) => panic!("{error}: {world:#?}"),
    }
}
