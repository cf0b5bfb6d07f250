//! Tests of the default schedule, [`suggested_action`], which picks the next step when the user
//! doesn't. It must complete commands whenever a quorum and a leader are available.

use paxoscope::engine::protocol::{Cluster, LeaderId, OnDuplicateRequest, OnPreempted, ProcessId};
use paxoscope::engine::sim::{
    AcceptorStatus, Action, ActionKind, CommandSubmissionMode, ElectionReason, Machine,
    NewCommandBlocker, ProgressVerdict, Setup, WaitCause, WaitForReply, World,
};
use paxoscope::engine::syntax::format_action;
use paxoscope::engine::timeline::{RunTree, suggested_action};

use super::preemption::{random_setup, reaches_majority, reconfigurable_setup, reconfiguration};
use crate::common::random_run::Schedule;

fn new_run(leaders: u8) -> RunTree {
    let cluster = Cluster { leaders, clients: 2, ..Cluster::default() };
    let setup = Setup { cluster, ..Setup::default() };
    RunTree::new(setup).unwrap()
}

pub(super) fn response_count(world: &World) -> usize {
    world.clients().iter().map(|client| client.state.responses.len()).sum()
}

/// Follows the schedule until it stops or `is_done` holds, and returns the steps as text.
pub(super) fn follow_schedule(
    run: &mut RunTree,
    submission_mode: CommandSubmissionMode,
    is_done: impl Fn(&World) -> bool,
) -> Vec<String> {
    // Leaders that retry at once can duel forever.
    if run.world().context().options.on_preempted == OnPreempted::Rescout {
        run.apply_line("option on_preempted wait").unwrap();
    }
    let mut lines = Vec::new();
    while !is_done(run.world())
        && let Some(action) = suggested_action(run, submission_mode)
    {
        assert!(!matches!(action.kind(), ActionKind::Restart | ActionKind::Heal));
        if let Action::StartElection(leader) = action {
            assert!(ElectionReason::find(run.world(), leader).is_some(), "{lines:#?}");
        }
        lines.push(format_action(&action, run.world()));
        assert!(lines.len() < 5_000, "no end: {:#?}", &lines[4_950..]);
        run.apply(action).unwrap();
    }
    lines
}

/// Completes `count` more commands, and returns the steps other than deliveries.
fn complete_commands(run: &mut RunTree, count: usize) -> Vec<String> {
    let goal = response_count(run.world()) + count;
    let mut lines = follow_schedule(run, CommandSubmissionMode::Continuous, |world| {
        response_count(world) >= goal
    });
    assert!(response_count(run.world()) >= goal, "stopped after {lines:#?}");
    lines.extend(follow_schedule(run, CommandSubmissionMode::Manual, |_| false));
    lines.retain(|line| !line.starts_with("deliver"));
    lines
}

#[test]
fn healthy_cluster_needs_one_election_and_no_retransmission() {
    let expected =
        ["elect L0", "submit C0 put k1 v1", "submit C1 put k1 v2", "submit C0 put k1 v3"];
    assert_eq!(complete_commands(&mut new_run(2), 3), expected);
}

#[test]
fn first_command_completes_without_the_third_acceptor() {
    let mut run = new_run(2);
    follow_schedule(&mut run, CommandSubmissionMode::Continuous, |world| {
        response_count(world) == 1
    });
    assert!(run.world().acceptors()[2].state.accepted.is_empty());
}

#[test]
fn failed_leader_is_replaced_after_a_ping_and_a_timeout() {
    for (leaders, fault) in
        [(2, "crash L0"), (3, "crash L0"), (2, "partition L0 | L1 A0 A1 A2 R0 R1")]
    {
        let mut run = new_run(leaders);
        complete_commands(&mut run, 1);
        run.apply_line(fault).unwrap();
        let expected = ["ping L1", "timeout L1", "submit C1 put k1 v2"];
        assert_eq!(complete_commands(&mut run, 1), expected, "{fault}");
    }
}

#[test]
fn stale_leader_is_rejected_by_the_next_command() {
    let mut run = new_run(2);
    complete_commands(&mut run, 1);
    run.apply_line("elect L1").unwrap();
    follow_schedule(&mut run, CommandSubmissionMode::Manual, |_| false);
    assert!(run.world().leaders().iter().all(|node| node.state.active));
    complete_commands(&mut run, 1);
    assert!(!run.world().leaders()[0].state.active);
}

#[test]
fn lost_decision_is_repaired_without_an_election() {
    let mut run = new_run(2);
    let chosen =
        "put k v; deliver C0>R0; deliver R0>L0; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1";
    run.apply_line(chosen).unwrap();
    run.apply_line("drop L0>R0; drop L0>R1; drop C0>R1").unwrap();
    let steps = complete_commands(&mut run, 1);
    assert!(!steps.iter().any(|line| line.starts_with("elect")), "{steps:?}");
}

#[test]
fn leader_that_replies_to_pings_is_not_replaced() {
    let mut run = new_run(2);
    complete_commands(&mut run, 1);
    run.apply_line("partition L0 | A0 A1 A2").unwrap();
    let steps = follow_schedule(&mut run, CommandSubmissionMode::Continuous, |_| false);
    assert!(!steps.iter().any(|line| line.starts_with("timeout")), "{steps:?}");
    assert_eq!(response_count(run.world()), 1);
    run.apply_line("elect L1").unwrap();
    complete_commands(&mut run, 1);
}

#[test]
fn verdict_blames_the_blocked_leader_that_answers_the_pings() {
    // In the first run, L2 ignores the pings of L1. In the second, L1 pings only L0.
    for elections in [
        "elect L0; elect L2; phase1 L2 A0 A1; deliver all; restart L2",
        "elect L1; elect L0 1; phase1 L0 A0 A1; deliver all; elect L2 2; deliver all",
    ] {
        let mut run = new_run(3);
        run.apply_line(&format!("{elections}; partition L0 L2 | A0 A1")).unwrap();
        let progress = ProgressVerdict::of(run.state(), None);
        let blames_l0 = matches!(
            progress.structural_blocker(),
            Some(NewCommandBlocker::DefersToBlockedLeader(LeaderId(1), LeaderId(0), _))
        );
        assert!(blames_l0, "{elections}: {progress:?}");
    }
}

/// Returns a run in which A2 has rejected L0's p2a because it missed the p1a, and A1 is down.
fn after_missed_p1a(lower_p2b: &str) -> RunTree {
    let mut run = new_run(2);
    for line in [
        &format!("option lower_p2b {lower_p2b}"),
        "elect L0; phase1 L0 A0 A1; drop L0>A2; crash A1",
        "put k v; deliver all",
    ] {
        run.apply_line(line).unwrap();
    }
    run
}

#[test]
fn acceptor_that_missed_the_p1a_gets_it_again() {
    let steps = complete_commands(&mut after_missed_p1a("ignore"), 1);
    assert_eq!(steps, ["resend L0 A2", "resend L0"]);
}

#[test]
fn lost_message_is_resent_before_the_p1a_of_an_acceptor_that_is_not_needed() {
    for (loss, retransmission) in [
        ("drop L0>A0", "resend L0"),
        ("deliver L0>A0; drop A0>L0", "resend L0"),
        // A0's vote still counts after its crash, so L0 needs only the vote of A1.
        ("phase2 L0 A0; crash A0; drop L0>A1", "resend L0"),
        ("phase2 L0 A0 A1; drop L0>R0", "resend R0"),
    ] {
        let mut run = before_phase2_without_a2("ignore");
        run.apply_line(loss).unwrap();
        let steps = complete_commands(&mut run, 1);
        assert_eq!(steps, [retransmission, "resend L0 A2"], "{loss}");
    }
}

#[test]
fn missed_p1a_is_resent_first_if_a_rejection_would_make_the_commander_exit() {
    let mut run = before_phase2_without_a2("exit");
    run.apply_line("drop L0>A0; drop L0>A2").unwrap();
    assert_eq!(complete_commands(&mut run, 1), ["resend L0 A2", "resend L0"]);
}

/// Returns a run in which A2 has missed L0's p1a, and L0 has just sent its p2a messages.
fn before_phase2_without_a2(lower_p2b: &str) -> RunTree {
    let mut run = new_run(2);
    for line in [
        &format!("option lower_p2b {lower_p2b}"),
        "elect L0; phase1 L0 A0 A1; drop L0>A2",
        "put k v; deliver C0>R0; deliver R0>L0",
    ] {
        run.apply_line(line).unwrap();
    }
    run
}

#[test]
fn commander_that_exits_without_a_decision_is_diagnosed() {
    let mut run = after_missed_p1a("exit");
    follow_schedule(&mut run, CommandSubmissionMode::Manual, |_| false);
    let cause = WaitForReply::find(run.world()).unwrap().cause;
    assert_eq!(cause, WaitCause::CommanderExited(LeaderId(0)));
}

#[test]
fn schedule_submits_nothing_without_a_quorum() {
    let mut run = new_run(2);
    complete_commands(&mut run, 1);
    run.apply_line("crash A0; crash A1").unwrap();
    let mut steps = follow_schedule(&mut run, CommandSubmissionMode::Continuous, |_| false);
    steps.retain(|line| !line.starts_with("deliver"));
    assert_eq!(steps, [""; 0]);
}

/// Returns `true` if there is a working path from some client through a replica and `leader` to a
/// majority of the acceptors.
fn can_serve_a_client(world: &World, leader: LeaderId) -> bool {
    let cluster = world.cluster();
    let linked = |a: ProcessId, b: ProcessId| world.can_exchange_messages(a, b);
    let mut replicas = cluster.replicas().filter(|&id| linked(id.into(), leader.into()));
    reaches_majority(world, leader)
        && replicas.any(|replica| cluster.clients().any(|id| linked(id.into(), replica.into())))
}

fn is_available(world: &World) -> bool {
    world.cluster().leaders().any(|leader| can_serve_a_client(world, leader))
}

/// Like [`complete_commands`], but restarts the leaders that are stuck and still reply to pings. No
/// other leader would take over from them.
fn complete_despite_unsuspected_leaders(run: &mut RunTree, count: usize) {
    let goal = response_count(run.world()) + count;
    for _ in run.world().cluster().leaders() {
        follow_schedule(run, CommandSubmissionMode::Continuous, |world| {
            response_count(world) >= goal
        });
        if response_count(run.world()) >= goal {
            return;
        }
        let progress = ProgressVerdict::of(run.state(), None);
        let blocker = progress.structural_blocker();
        assert!(
            matches!(blocker, Some(NewCommandBlocker::DefersToBlockedLeader(..))),
            "{progress:?}"
        );
        // A restarted leader ignores pings until it runs an election. Restart all stuck leaders at
        // once, because a reply from any of them keeps an idle leader from taking over.
        for leader in run.world().cluster().leaders() {
            if run.world().is_up(leader.into()) && !can_serve_a_client(run.world(), leader) {
                let machine = Machine::hosting(leader.into(), run.world().cluster());
                run.apply(Action::Restart(machine)).unwrap();
            }
        }
    }
    panic!("still stuck in {:?} after {}", run.setup(), run.action_lines_after_step(0).join("; "));
}

#[test]
fn commands_complete_after_random_faults_exactly_when_the_cluster_is_available() {
    use ActionKind::{Crash, Drop, Duplicate, Partition, Resend};
    let mut available = 0;
    let rounds = crate::scaled_case_count(60);
    // With this seed, two stuck leaders reply to the pings of a third.
    let regression_seed = 2_415_000_044;
    for seed in crate::seeds(rounds).chain([regression_seed]) {
        let mut setup = random_setup(seed);
        if seed % 2 == 0 {
            setup.options.duplicate_request = OnDuplicateRequest::Answer;
        }
        let mut run = RunTree::new(setup).unwrap();
        let mut schedule = Schedule::new(seed, [Crash, Drop, Duplicate, Partition, Resend]);
        for _ in 0..120 {
            if let Some(action) = schedule.next(run.world()) {
                run.apply(action).unwrap();
            }
        }
        println!("seed {seed}");
        follow_schedule(&mut run, CommandSubmissionMode::Manual, |_| false);
        if is_available(run.world()) {
            available += 1;
            complete_despite_unsuspected_leaders(&mut run, 2);
        } else {
            let before = response_count(run.world());
            follow_schedule(&mut run, CommandSubmissionMode::Continuous, |_| false);
            assert_eq!(response_count(run.world()), before);
        }
    }
    assert!(available > rounds / 3, "{available}");
    crate::assert_default_seeds_cover(available <= rounds, available);
}

#[test]
fn retired_acceptors_are_not_needed_after_random_faults() {
    use ActionKind::{Crash, Drop, Duplicate, Resend};
    let mut retired = 0;
    for seed in crate::seeds(crate::scaled_case_count(15)) {
        println!("seed {seed}");
        let mut run = RunTree::new(reconfigurable_setup(seed)).unwrap();
        let mut schedule = Schedule::new(seed, [Crash, Drop, Duplicate, Resend]);
        for step in 0..150 {
            let action = reconfiguration(run.world()).filter(|_| step % 60 == 0);
            if let Some(action) = action.or_else(|| schedule.next(run.world())) {
                run.apply(action).unwrap();
            }
        }
        for machine in Machine::all(run.world().cluster()) {
            if !run.world().is_machine_up(machine) {
                run.apply(Action::Restart(machine)).unwrap();
            }
        }
        complete_commands(&mut run, 3);
        for acceptor in run.world().cluster().acceptors() {
            if run.world().acceptor_status(acceptor) == AcceptorStatus::Retired {
                retired += 1;
                run.apply(Action::Crash(acceptor.into())).unwrap();
            }
        }
        // Restarted leaders have forgotten the new configuration.
        for leader in run.world().cluster().leaders() {
            run.apply(Action::Restart(leader.into())).unwrap();
        }
        complete_commands(&mut run, 1);
    }
    crate::assert_default_seeds_cover(retired > crate::reduced_in_debug_build(5), retired);
}
