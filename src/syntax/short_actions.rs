//! Writes a list of actions as a person would, with `phase1`, `phase2` and `deliver all`.

use crate::protocol::{AcceptorId, LeaderId, Message, ProcessId};
use crate::sim::{Action, Step};

use super::action::format_action;
use super::action_script::parse_actions;

/// Returns lines of the action language that lead through `steps`, which must be consecutive.
///
/// A line such as `phase1 L0 A0 A1` stands for several steps if it ends in the same state, even
/// though it may deliver their messages in another order.
pub fn format_steps(mut steps: &[&Step]) -> Vec<String> {
    let mut lines = Vec::new();
    while let Some(first) = steps.first() {
        let shorthands = shorthand_candidates(steps).into_iter();
        let longest = shorthands
            .filter_map(|line| Some((steps_replaced_by(&line, steps)?, line)))
            .max_by_key(|(count, _)| *count);
        let single = || (1, format_action(&first.action, &first.before.world));
        let (count, line) = longest.unwrap_or_else(single);
        lines.push(line);
        steps = &steps[count..];
    }
    lines
}

/// Returns the lines that might stand for the first few of `steps`.
fn shorthand_candidates(steps: &[&Step]) -> Vec<String> {
    let mut candidates = vec!["deliver all".to_owned()];
    let Some((verb, leader, _)) = delivered_request(steps[0]) else {
        return candidates;
    };
    let deliveries = steps
        .iter()
        .take_while(|step| matches!(step.action, Action::Deliver(_)));
    let mut acceptors = Vec::new();
    let mut line = format!("{verb} {leader}");
    for (other_verb, other_leader, acceptor) in
        deliveries.filter_map(|step| delivered_request(step))
    {
        if (other_verb, other_leader) == (verb, leader) && !acceptors.contains(&acceptor) {
            acceptors.push(acceptor);
            line += &format!(" {acceptor}");
            candidates.push(line.clone());
        }
    }
    candidates
}

/// If `step` delivers a p1a or p2a, returns the verb for its round trip, its sender and its receiver.
fn delivered_request(step: &Step) -> Option<(&'static str, LeaderId, AcceptorId)> {
    let Action::Deliver(envelope) = &step.action else {
        return None;
    };
    match (&envelope.message, envelope.from, envelope.to) {
        (Message::P1a { .. }, ProcessId::Leader(leader), ProcessId::Acceptor(acceptor)) => {
            Some(("phase1", leader, acceptor))
        }
        (Message::P2a { .. }, ProcessId::Leader(leader), ProcessId::Acceptor(acceptor)) => {
            Some(("phase2", leader, acceptor))
        }
        _ => None,
    }
}

/// Returns how many of `steps` can be written as `line`, or `None` if that is fewer than two.
fn steps_replaced_by(line: &str, steps: &[&Step]) -> Option<usize> {
    let mut world = steps[0].before.world.clone();
    let actions = parse_actions(line, &world).ok()?;
    let last = steps.get(actions.len() - 1).filter(|_| actions.len() > 1)?;
    for action in &actions {
        world.apply(action).ok()?;
    }
    // A page narrates its last step, so that one has to be the same.
    (actions.last() == Some(&last.action) && world == last.after.world).then_some(actions.len())
}
