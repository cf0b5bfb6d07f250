//! Checks the counts of messages and message delays against these formulas.
//!
//! With n acceptors, r replicas and l leaders, a command takes 3r + rl + 2n messages and 6 delays.
//! An election takes 2n messages and 2 delays, plus 2n + r messages for each earlier slot.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{Ballot, ClientId, Cluster, CommandId, LeaderId, Op};
use paxoscope::engine::sim::{Action, Setup};
use paxoscope::engine::syntax::parse_action;
use paxoscope::engine::timeline::RunTree;
use paxoscope::lesson::lesson_frames;

use crate::common::screen::lesson;

fn deliver_all(run: &mut RunTree) {
    loop {
        let next = run.world().network().all_copies().next().cloned();
        let Some(envelope) = next else { return };
        run.apply(Action::Deliver(envelope)).unwrap();
    }
}

fn request(run: &mut RunTree, value: u64) {
    let op = Op::Put { key: "k1".into(), value: value.to_string() };
    run.apply(Action::Submit(ClientId(0), op)).unwrap();
    deliver_all(run);
}

#[test]
fn costs_match_the_formulas() {
    for (n, r, l) in [(3, 2, 2), (3, 3, 3), (5, 3, 3), (5, 5, 5), (7, 4, 2)] {
        let cluster = Cluster { acceptors: n, leaders: l, replicas: r, ..Cluster::default() };
        let mut run = RunTree::new(Setup { cluster, ..Setup::default() }).unwrap();
        run.apply(Action::StartElection(LeaderId(0))).unwrap();
        deliver_all(&mut run);
        let command_count = 4;
        for value in 0..command_count {
            request(&mut run, value);
        }
        let (n, r, l) = (u64::from(n), u64::from(r), u64::from(l));
        for (command, cost) in &run.costs().commands {
            assert_eq!(
                (cost.messages, cost.message_delays_to_complete),
                (3 * r + r * l + 2 * n, Some(6)),
                "{cluster:?} {command}"
            );
        }
        run.apply(Action::StartElection(LeaderId(1))).unwrap();
        deliver_all(&mut run);
        let costs = run.costs();
        assert_eq!((costs.commands.len() as u64, costs.elections.len()), (command_count, 2));
        for cost in costs.commands.values() {
            assert_eq!(
                (cost.messages, cost.message_delays_to_complete),
                (3 * r + r * l + 2 * n, Some(6)),
                "{cluster:?}"
            );
        }
        let elections: Vec<_> = costs
            .elections
            .values()
            .map(|cost| (cost.messages, cost.message_delays_to_complete))
            .collect();
        let reproposals = command_count * (2 * n + r);
        assert_eq!(elections, [(2 * n, Some(2)), (2 * n + reproposals, Some(2))], "{cluster:?}");
    }
}

#[test]
fn messages_within_a_server_are_free() {
    for (servers, expected_messages) in [(1, 2), (3, 18), (5, 42)] {
        let cluster = Cluster::new_colocated(servers, 1);
        let mut run = RunTree::new(Setup { cluster, ..Setup::default() }).unwrap();
        run.apply(Action::StartElection(LeaderId(0))).unwrap();
        deliver_all(&mut run);
        request(&mut run, 0);
        assert_eq!(
            run.costs().commands[&CommandId::with_default_name(0)].messages,
            expected_messages
        );
        assert_eq!(
            run.costs().elections.values().next().unwrap().messages,
            2 * (u64::from(servers) - 1)
        );
    }
}

/// Returns a run of the default cluster after `lines`.
fn run_after(lines: &[&str]) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    for line in lines {
        run.apply(parse_action(line, run.world()).unwrap()).unwrap();
    }
    run
}

const ELECTED: [&str; 5] = [
    "elect L0",
    "deliver L0>A0 p1a",
    "deliver L0>A1 p1a",
    "deliver A0>L0 p1b",
    "deliver A1>L0 p1b",
];
const PROPOSED: [&str; 3] = ["submit C0 put k1 v1", "deliver C0>R0", "deliver R0>L0 propose"];
const ACCEPTED: [&str; 4] =
    ["deliver L0>A0 p2a", "deliver L0>A1 p2a", "deliver A0>L0 p2b", "deliver A1>L0 p2b"];
const RESPONDED: [&str; 2] = ["deliver L0>R0 decision", "deliver R0>C0 response"];

/// A command's delays include the time it waits for an election, a retransmission or another
/// command.
#[test]
fn waiting_counts_toward_message_delays() {
    let delays = |parts: &[&[&str]]| {
        run_after(&parts.concat()).costs().commands[&CommandId::with_default_name(0)]
            .message_delays_to_complete
    };
    assert_eq!(delays(&[&ELECTED, &PROPOSED, &ACCEPTED, &RESPONDED]), Some(6));
    assert_eq!(
        delays(&[&PROPOSED, &ELECTED, &ACCEPTED, &RESPONDED]),
        Some(8),
        "phase 1 adds two delays"
    );
    let election_delays = |parts: &[&[&str]]| {
        run_after(&parts.concat()).costs().commands[&CommandId::with_default_name(0)]
            .election_delays
    };
    assert_eq!(election_delays(&[&PROPOSED, &ELECTED, &ACCEPTED, &RESPONDED]), 2);
    assert_eq!(election_delays(&[&ELECTED, &PROPOSED, &ACCEPTED, &RESPONDED]), 0);
    let lost = ["drop L0>A0 p2a", "drop L0>A1 p2a", "resend L0"];
    assert_eq!(
        delays(&[&ELECTED, &PROPOSED, &lost, &ACCEPTED, &RESPONDED]),
        Some(6),
        "time passes only when a message arrives"
    );
    let one_vote_then_resend =
        ["deliver L0>A2 p2a", "deliver A2>L0 p2b", "drop L0>A0 p2a", "drop L0>A1 p2a", "resend L0"];
    assert_eq!(
        delays(&[&ELECTED, &PROPOSED, &one_vote_then_resend, &ACCEPTED, &RESPONDED]),
        Some(8),
        "the resend follows a completed round trip"
    );
    // B wins slot 1, so A is proposed again for slot 2.
    let both = [
        "submit C0 put k1 v1",
        "submit C0 put k1 v2",
        "deliver C0>R0 request(A)",
        "deliver C0>R1 request(B)",
    ];
    let first = ["deliver R1>L0 propose(1, B)"];
    let repropose = ["deliver L0>R0 decision(1, B)", "deliver R0>L0 propose(2, A)"];
    let second =
        ACCEPTED.map(|line| line.replace("p2a", "p2a(0.0, 2, A)").replace("p2b", "p2b(0.0, 2)"));
    let second: Vec<&str> = second.iter().map(String::as_str).collect();
    let responded = ["deliver L0>R0 decision(2, A)", "deliver R0>C0 response(A, v1)"];
    assert_eq!(
        delays(&[&ELECTED, &both, &first, &ACCEPTED, &repropose, &second, &responded]),
        Some(10),
        "A goes through phase 2 after B is decided"
    );
}

#[test]
fn unfinished_election_has_no_delay_count() {
    let lines = [
        "elect L0",
        "elect L0",
        "deliver L0>A0 p1a(0.0)",
        "deliver L0>A1 p1a(0.0)",
        "deliver A0>L0",
        "deliver A1>L0",
    ];
    let ballot = |seqnum| Ballot { seqnum, leader: LeaderId(0) };
    assert_eq!(
        [0, 1].map(|seqnum| run_after(&lines).costs().elections[&ballot(seqnum)]
            .message_delays_to_complete),
        [None, None]
    );
}

#[test]
fn costs_lesson_quotes_the_measured_numbers() {
    let mut commands = BTreeSet::new();
    for frame in lesson_frames(&lesson("costs")).unwrap() {
        let costs = frame.run.costs();
        commands.extend(
            costs.commands.values().map(|cost| (cost.messages, cost.message_delays_to_complete)),
        );
    }
    assert!(commands.contains(&(14, Some(6))), "{commands:?}");
}
