//! Compares the engine with a worked example of 51 steps: after each delivery, the state of every
//! process and the messages sent must match `worked_trace.txt`.
//!
//! That file is not output of the engine, and must never be regenerated from it. Each line follows
//! from the lines above it by one handler of the paper's Figures 1, 4, 6 and 7, so it can be
//! checked by hand.

use std::collections::BTreeMap;
use std::fmt::Write;

use paxoscope::engine::protocol::{
    AcceptorSet, Ballot, CommandId, Message, PValue, ProcessId, SharedMap, SharedSet, Slot,
};
use paxoscope::engine::sim::{Action, Envelope, Step, World};
use paxoscope::engine::syntax::{Scenario, format_message};

use crate::common::playback::Playback;

const TRACE: &str = include_str!("worked_trace.txt");
const SCENARIO: &str = include_str!("../../scenarios/worked_trace.ron");

/// The number of actions before line 1 of the trace: the two client requests.
const SETUP_ACTIONS: usize = 2;

struct TraceLine<'a> {
    number: usize,
    delivery: String,
    states: Vec<&'a str>,
    sent: &'a str,
}

fn parse_trace() -> Vec<TraceLine<'static>> {
    TRACE
        .lines()
        .filter(|line| !line.starts_with('#'))
        .map(|line| {
            let mut parts = line.split('|').map(str::trim);
            let mut part = || parts.next().expect("three parts");
            let (step, states, sent) = (part(), part(), part());
            let (number, delivery) = step.split_once(' ').expect("a number and a delivery");
            let delivery = leader_for_sender(delivery);
            TraceLine {
                number: number.parse().expect("a number"),
                delivery,
                states: states.split("; ").collect(),
                sent,
            }
        })
        .collect()
}

/// Replaces a sending scout or commander with its leader: `S0.1->a2` becomes `L1->a2`.
fn leader_for_sender(delivery: &str) -> String {
    let (from, rest) = delivery.split_once("->").expect("a sender");
    let leader =
        from.strip_prefix(['S', 'C']).and_then(|ballot| ballot.split('/').next()?.split_once('.'));
    leader.map_or_else(|| delivery.to_owned(), |(_, leader)| format!("L{leader}->{rest}"))
}

fn process_name(process: ProcessId) -> String {
    match process {
        ProcessId::Client(_) => "client".to_owned(),
        ProcessId::Replica(id) => format!("R{}", id.0 + 1),
        ProcessId::Leader(id) => id.to_string(),
        ProcessId::Acceptor(id) => format!("a{}", id.0 + 1),
    }
}

fn pvalue_text(PValue { slot, ballot, command }: &PValue) -> String {
    format!("{ballot}/{slot}{command}")
}

fn pvalues_text(set: &SharedSet<PValue>) -> String {
    let mut sorted: Vec<&PValue> = set.iter().collect();
    sorted.sort_by_key(|pvalue| (pvalue.ballot, pvalue.slot));
    format!("{{{}}}", sorted.into_iter().map(pvalue_text).collect::<Vec<_>>().join(" "))
}

fn ballot_text(ballot: Option<Ballot>) -> String {
    ballot.map_or_else(|| "_".to_owned(), |ballot| ballot.to_string())
}

fn slots_text(map: &SharedMap<Slot, CommandId>) -> String {
    let entries: Vec<_> = map.iter().map(|(slot, command)| format!("{slot}:{command}")).collect();
    format!("{{{}}}", entries.join(","))
}

fn list_text(list: &[CommandId]) -> String {
    format!("[{}]", list.iter().map(ToString::to_string).collect::<Vec<_>>().join(","))
}

fn waitfor_text(set: AcceptorSet) -> String {
    let names: Vec<_> = set.iter().map(|id| process_name(id.into())).collect();
    format!("w{{{}}}", names.join(","))
}

/// Formats the state of every process, scout and commander in the trace's notation.
fn states(world: &World) -> BTreeMap<String, String> {
    let mut states = BTreeMap::new();
    for node in world.replicas() {
        let replica = &node.state;
        let (requests, proposals) = (list_text(&replica.requests), slots_text(&replica.proposals));
        let (decisions, log) = (slots_text(&replica.decisions), list_text(&replica.log.to_vec()));
        let text = format!(
            "{}/{} q{requests} p{proposals} d{decisions} log{log}",
            replica.slot_in, replica.slot_out
        );
        states.insert(process_name(replica.id.into()), text);
    }
    for node in world.leaders() {
        let leader = &node.state;
        let active = if leader.active { "T" } else { "F" };
        states.insert(
            leader.id.to_string(),
            format!("{} {active} {}", leader.ballot_num, slots_text(&leader.proposals)),
        );
        for (ballot, scout) in &leader.scouts {
            let text = format!("{} v{}", waitfor_text(scout.waitfor), pvalues_text(&scout.pvalues));
            states.insert(format!("S{ballot}"), text);
        }
        for (pvalue, commander) in &leader.commanders {
            let text = format!("{} {}", pvalue_text(pvalue), waitfor_text(commander.waitfor));
            states.insert(format!("C{}/{}", pvalue.ballot, pvalue.slot), text);
        }
    }
    for (id, node) in world.cluster().acceptors().zip(world.acceptors()) {
        let text = format!(
            "{} {}",
            ballot_text(node.state.ballot_num),
            pvalues_text(&node.state.accepted)
        );
        states.insert(process_name(id.into()), text);
    }
    states
}

fn message_text(message: &Message) -> String {
    let name = message.kind().name();
    match message {
        Message::Request { command } => format!("{name}({command})"),
        Message::Propose { slot, command, .. } | Message::Decision { slot, command } => {
            format!("{name}({slot} {command})")
        }
        Message::P1a { ballot } => format!("{name}({ballot})"),
        Message::P1b { ballot_num, accepted, .. } => {
            format!("{name}({} {})", ballot_text(*ballot_num), pvalues_text(accepted))
        }
        Message::P2a { pvalue } => format!("{name}({})", pvalue_text(pvalue)),
        Message::P2b { ballot_num, .. } => format!("{name}({})", ballot_text(*ballot_num)),
        Message::Adopted { ballot, pvalues, .. } => {
            format!("{name}({ballot} {})", pvalues_text(pvalues))
        }
        Message::Preempted { ballot } => format!("{name}({})", ballot_text(*ballot)),
        _ => unreachable!("not in the trace"),
    }
}

/// Names the recipient. In the trace, scouts and commanders have addresses of their own.
fn receiver_name(envelope: &Envelope) -> String {
    match &envelope.message {
        Message::P1b { request, .. } => format!("S{request}"),
        Message::P2b { request, .. } => format!("C{}/{}", request.ballot, request.slot),
        _ => process_name(envelope.to),
    }
}

fn delivery_text(action: &Action) -> String {
    let Action::Deliver(envelope) = action else {
        panic!("the trace has only deliveries: {action:?}")
    };
    format!(
        "{}->{} {}",
        process_name(envelope.from),
        receiver_name(envelope),
        message_text(&envelope.message)
    )
}

fn is_response(envelope: &Envelope) -> bool {
    matches!(envelope.message, Message::Response { .. })
}

/// Formats the messages that `step` sent, except responses, grouping each broadcast.
fn sent_text(step: &Step) -> String {
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for envelope in step.sent_messages().filter(|envelope| !is_response(envelope)) {
        let (text, to) = (message_text(&envelope.message), receiver_name(envelope));
        match groups.last_mut() {
            Some((last, receivers)) if *last == text => receivers.push(to),
            _ => groups.push((text, vec![to])),
        }
    }
    let texts: Vec<_> =
        groups.iter().map(|(text, to)| format!("{text}->{}", to.join(","))).collect();
    if texts.is_empty() { "-".to_owned() } else { texts.join("; ") }
}

/// Applies the state changes listed in `line` to `states`.
fn apply_line(states: &mut BTreeMap<String, String>, line: &TraceLine<'_>) {
    for state in &line.states {
        let (name, text) = state.split_once(' ').expect("a process and its state");
        let (name, spawned) = name.strip_prefix('+').map_or((name, false), |name| (name, true));
        assert_eq!(!spawned, states.contains_key(name), "{}: {state}", line.number);
        match text {
            "unchanged" => {}
            "exits" => drop(states.remove(name)),
            text => drop(states.insert(name.to_owned(), text.to_owned())),
        }
    }
}

#[test]
fn engine_matches_the_worked_trace() {
    let scenario = Scenario::parse("worked_trace.ron", SCENARIO).expect("a scenario");
    let trace = parse_trace();
    assert_eq!((trace.len(), scenario.actions.len()), (51, 51 + SETUP_ACTIONS));
    let mut run = Playback::new(&scenario).expect("a world");
    for _ in 0..SETUP_ACTIONS {
        run.next().expect("a request").expect("enabled");
    }
    let initial =
        [("R1", "1/1 q[] p{} d{} log[]"), ("R2", "1/1 q[] p{} d{} log[]"), ("L0", "0.0 F {}")];
    let initial = initial.into_iter().chain([
        ("L1", "0.1 F {}"),
        ("a1", "_ {}"),
        ("a2", "_ {}"),
        ("a3", "_ {}"),
    ]);
    let initial = initial.chain([("S0.0", "w{a1,a2,a3} v{}"), ("S0.1", "w{a1,a2,a3} v{}")]);
    let mut expected: BTreeMap<_, _> =
        initial.map(|(name, text)| (name.to_owned(), text.to_owned())).collect();
    assert_eq!(states(&run.state().world), expected);
    assert_eq!(run.state().world.network().all_copies().count(), 4 + 6);

    let mut responses = String::new();
    let mut lines_that_choose = Vec::new();
    for line in &trace {
        let step = run.next().expect("a step").expect("enabled");
        assert_eq!(delivery_text(&step.action), line.delivery, "line {}", line.number);
        apply_line(&mut expected, line);
        assert_eq!(states(&step.after.world), expected, "line {}", line.number);
        assert_eq!(sent_text(&step), line.sent, "line {}", line.number);
        assert_eq!(step.after.monitor.violations(), [], "line {}", line.number);
        for envelope in step.sent_messages().filter(|envelope| is_response(envelope)) {
            let text = format_message(envelope, &step.after.world);
            write!(responses, "{} {}>{text};", line.number, envelope.from).unwrap();
        }
        let slots = (1..=3)
            .filter(|slot| {
                step.after.history().chosen_commands_in_slot(Slot(*slot)).next().is_some()
            })
            .count();
        if slots > lines_that_choose.len() {
            lines_that_choose.push(line.number);
        }
    }
    assert!(run.next().is_none());
    assert_eq!(lines_that_choose, [10, 35, 47]);
    assert_eq!(
        responses,
        "13 R0>response(A, v1);14 R1>response(A, v1);38 R0>response(B, v2);39 R1>response(B, v2);"
    );
    assert_eq!(messages_in_flight(&run.state().world), FINALLY_IN_FLIGHT);
}

fn messages_in_flight(world: &World) -> Vec<String> {
    let text = |envelope: &Envelope| {
        format!("{}>{} {}", envelope.from, envelope.to, format_message(envelope, world))
    };
    world.network().all_copies().map(text).collect()
}

/// The 18 messages that the trace sends but never delivers, plus the 4 responses that it omits.
const FINALLY_IN_FLIGHT: [&str; 22] = [
    "C0>R0 request(B)",
    "R0>C0 response(A, v1)",
    "R0>C0 response(B, v2)",
    "R0>L1 propose(1, A)",
    "R1>C0 response(A, v1)",
    "R1>C0 response(B, v2)",
    "R1>L1 propose(2, B)",
    "R1>L1 propose(3, A)",
    "L0>A0 p2a(1.0, 1, A)",
    "L0>A1 p2a(1.0, 1, A)",
    "L0>A2 p1a(0.0)",
    "L0>A2 p1a(1.0)",
    "L0>A2 p2a(0.0, 1, A)",
    "L0>A2 p2a(1.0, 1, A)",
    "L0>A2 p2a(0.0, 2, B)",
    "L0>A2 p2a(1.0, 2, B)",
    "L0>A2 p2a(1.0, 3, A)",
    "L1>A0 p1a(0.1)",
    "L1>A0 p1a(2.1)",
    "L1>A1 p1a(2.1)",
    "L1>A2 p1a(2.1)",
    "L1>A2 p2a(0.1, 1, A)",
];
