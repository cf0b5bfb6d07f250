//! What is counted in runs is what the formulas say: 3r + rl + 2n messages and 6 delays for a
//! command, 2n and 2 for an election, and 2n + r for each slot that a new leader takes over.

use std::collections::BTreeSet;

use paxoscope::lesson::lesson_frames;
use paxoscope::protocol::{Ballot, ClientId, Cluster, CommandId, LeaderId, Op};
use paxoscope::sim::{Action, Setup};
use paxoscope::syntax::parse_action;
use paxoscope::timeline::RunTree;

use crate::common::screen::lesson;

/// First in, first out.
fn deliver_all(run: &mut RunTree) {
    loop {
        let next = run.world().network().all_copies().next().cloned();
        let Some(envelope) = next else { return };
        run.apply(Action::Deliver(envelope)).unwrap();
    }
}

fn request(run: &mut RunTree, value: u64) {
    let op = Op::Put {
        key: "k1".into(),
        value: value.to_string(),
    };
    run.apply(Action::Request(ClientId(0), op)).unwrap();
    deliver_all(run);
}

#[test]
fn counts_are_the_formulas() {
    for (n, r, l) in [(3, 2, 2), (3, 3, 3), (5, 3, 3), (5, 5, 5), (7, 4, 2)] {
        let cluster = Cluster {
            acceptors: n,
            leaders: l,
            replicas: r,
            ..Cluster::default()
        };
        let mut run = RunTree::new(Setup {
            cluster,
            ..Setup::default()
        })
        .unwrap();
        run.apply(Action::StartElection(LeaderId(0))).unwrap();
        deliver_all(&mut run);
        let known = 4;
        for value in 0..known {
            request(&mut run, value);
        }
        let (n, r, l) = (u64::from(n), u64::from(r), u64::from(l));
        for (command, cost) in &run.costs().commands {
            assert_eq!(
                (cost.messages, cost.message_delays),
                (3 * r + r * l + 2 * n, Some(6)),
                "{cluster:?} {command}"
            );
        }
        run.apply(Action::StartElection(LeaderId(1))).unwrap();
        deliver_all(&mut run);
        let costs = run.costs();
        assert_eq!(
            (costs.commands.len() as u64, costs.elections.len()),
            (known, 2)
        );
        for cost in costs.commands.values() {
            assert_eq!(
                (cost.messages, cost.message_delays),
                (4 * r + r * l + 4 * n, Some(6)),
                "{cluster:?}"
            );
        }
        for cost in costs.elections.values() {
            assert_eq!(
                (cost.messages, cost.message_delays),
                (2 * n, Some(2)),
                "{cluster:?}"
            );
        }
    }
}

/// What stays inside a server costs nothing.
#[test]
fn servers_send_fewer_messages() {
    for (servers, of_a_command) in [(1, 2), (3, 18), (5, 42)] {
        let cluster = Cluster::colocated(servers, 1);
        let mut run = RunTree::new(Setup {
            cluster,
            ..Setup::default()
        })
        .unwrap();
        run.apply(Action::StartElection(LeaderId(0))).unwrap();
        deliver_all(&mut run);
        request(&mut run, 0);
        assert_eq!(run.costs().commands[&CommandId(0)].messages, of_a_command);
        assert_eq!(
            run.costs().elections.values().next().unwrap().messages,
            2 * (u64::from(servers) - 1)
        );
    }
}

/// Plays these lines in the usual cluster.
fn after(lines: &[&str]) -> RunTree {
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
const ASKED: [&str; 3] = [
    "request C0 put k1 v1",
    "deliver C0>R0",
    "deliver R0>L0 propose",
];
const ACCEPTED: [&str; 4] = [
    "deliver L0>A0 p2a",
    "deliver L0>A1 p2a",
    "deliver A0>L0 p2b",
    "deliver A1>L0 p2b",
];
const ANSWERED: [&str; 2] = ["deliver L0>R0 decision", "deliver R0>C0 response"];

/// A command that waits for an election, for a leader that sends again, or for another command,
/// has not come sooner.
#[test]
fn who_waits_does_not_have_the_answer_sooner() {
    let delays =
        |parts: &[&[&str]]| after(&parts.concat()).costs().commands[&CommandId(0)].message_delays;
    assert_eq!(delays(&[&ELECTED, &ASKED, &ACCEPTED, &ANSWERED]), Some(6));
    assert_eq!(
        delays(&[&ASKED, &ELECTED, &ACCEPTED, &ANSWERED]),
        Some(8),
        "p1a and p1b come between"
    );
    let lost = ["drop L0>A0 p2a", "drop L0>A1 p2a", "resend L0"];
    assert_eq!(
        delays(&[&ELECTED, &ASKED, &lost, &ACCEPTED, &ANSWERED]),
        Some(6),
        "a loss makes nothing quicker"
    );
    let half = [
        "deliver L0>A2 p2a",
        "deliver A2>L0 p2b",
        "drop L0>A0 p2a",
        "drop L0>A1 p2a",
        "resend L0",
    ];
    assert_eq!(
        delays(&[&ELECTED, &ASKED, &half, &ACCEPTED, &ANSWERED]),
        Some(8),
        "nor does half a one"
    );
    // B has slot 1 before A, which is proposed once more.
    let both = [
        "request C0 put k1 v1",
        "request C0 put k1 v2",
        "deliver C0>R0 request(A)",
        "deliver C0>R1 request(B)",
    ];
    let first = ["deliver R1>L0 propose(1, B)"];
    let again = [
        "deliver L0>R0 decision(1, B)",
        "deliver R0>L0 propose(2, A)",
    ];
    let second = ACCEPTED.map(|line| {
        line.replace("p2a", "p2a(0.0, 2, A)")
            .replace("p2b", "p2b(0.0, 2)")
    });
    let second: Vec<&str> = second.iter().map(String::as_str).collect();
    let answered = [
        "deliver L0>R0 decision(2, A)",
        "deliver R0>C0 response(A, v1)",
    ];
    assert_eq!(
        delays(&[
            &ELECTED, &both, &first, &ACCEPTED, &again, &second, &answered
        ]),
        Some(10),
        "5 more"
    );
}

#[test]
fn an_election_that_was_not_won_has_no_delays() {
    let lines = [
        "elect L0",
        "elect L0",
        "deliver L0>A0 p1a(0.0)",
        "deliver L0>A1 p1a(0.0)",
        "deliver A0>L0",
        "deliver A1>L0",
    ];
    let ballot = |seqnum| Ballot {
        seqnum,
        leader: LeaderId(0),
    };
    assert_eq!(
        [0, 1].map(|seqnum| after(&lines).costs().elections[&ballot(seqnum)].message_delays),
        [None, None]
    );
}

/// What the lesson `costs` says.
#[test]
fn the_lesson_counts_right() {
    let (mut commands, mut elections) = (BTreeSet::new(), BTreeSet::new());
    for moment in lesson_frames(&lesson("costs")).unwrap() {
        let costs = moment.run.costs();
        commands.extend(
            costs
                .commands
                .values()
                .map(|cost| (cost.messages, cost.message_delays)),
        );
        elections.extend(costs.elections.values().map(|cost| cost.messages));
    }
    assert!(commands.contains(&(20, Some(6))), "{commands:?}");
    assert!(elections.contains(&10), "{elections:?}");
}
