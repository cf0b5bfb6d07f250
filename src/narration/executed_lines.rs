//! The lines of pseudocode that a step executed, with the values they used.

use std::collections::BTreeMap;

use crate::protocol::{HandlerBranch, ProcessId};
use crate::sim::{Action, Step};

use super::pseudocode::{
    Annotation, CLIENT_TIMER, CodeLine, ELECTION_TIMEOUT, LEADER_TIMER, LISTINGS, Listing,
    REPLICA_TIMER,
};

/// A loop over slots is annotated for this many iterations. An election may have thousands.
const MAX_ITERATIONS: usize = 8;

/// A line of pseudocode that was executed in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExecutedLine {
    /// The line as it reads in the protocol variant in use.
    pub text: &'static str,
    /// Distinct values that the line compared or assigned. In a loop, only the first few are kept.
    pub annotations: Vec<Annotation>,
}

/// Returns the lines that `step` executed, grouped by listing, in the order the listings ran.
pub fn executed_lines(step: &Step) -> Vec<ExecutedLine> {
    let branches = first_iterations(step);
    let mut listings = Vec::new();
    for listing in LISTINGS {
        let lines = listing.lines.iter();
        let (positions, lines): (Vec<usize>, Vec<ExecutedLine>) = lines
            .filter_map(|line| find_execution(step, &branches, line))
            .unzip();
        listings.push((positions.into_iter().min(), lines));
    }
    listings.sort_by_key(|(position, _)| *position);
    listings.into_iter().flat_map(|(_, lines)| lines).collect()
}

/// Returns the branches that ran in `step`, at most [`MAX_ITERATIONS`] of each kind.
fn first_iterations(step: &Step) -> Vec<HandlerBranch> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut branches = Vec::new();
    for branch in step.branches() {
        let count = counts.entry(branch.id()).or_default();
        *count += 1;
        if *count <= MAX_ITERATIONS {
            branches.push(*branch);
        }
    }
    branches
}

/// Returns `line` if one of `branches` executed it, with the position of the first that did.
fn find_execution(
    step: &Step,
    branches: &[HandlerBranch],
    line: &CodeLine,
) -> Option<(usize, ExecutedLine)> {
    let position = branches.iter().position(|branch| {
        line.is_run_by(branch.id()) || line.annotation(step, *branch).is_some()
    })?;
    let mut annotations = Vec::new();
    for annotation in branches
        .iter()
        .filter_map(|branch| line.annotation(step, *branch))
    {
        if !annotations.contains(&annotation) {
            annotations.push(annotation);
        }
    }
    let text = line.text(&step.before.world.context().config);
    Some((position, ExecutedLine { text, annotations }))
}

/// Returns the pseudocode of the timer that fired in `step`, or nothing if none did.
pub fn timer_lines(step: &Step) -> Vec<ExecutedLine> {
    let config = &step.after.world.context().config;
    let lines = timer_listing(step)
        .into_iter()
        .flat_map(|timer| timer.lines);
    lines
        .map(|line| ExecutedLine {
            text: line.text(config),
            annotations: Vec::new(),
        })
        .collect()
}

fn timer_listing(step: &Step) -> Option<&'static Listing> {
    let process = match &step.action {
        Action::Timeout(_) => return Some(&ELECTION_TIMEOUT),
        Action::Resend(process) => *process,
        _ => return None,
    };
    match process {
        ProcessId::Client(_) => Some(&CLIENT_TIMER),
        ProcessId::Replica(_) => Some(&REPLICA_TIMER),
        ProcessId::Leader(_) => Some(&LEADER_TIMER),
        ProcessId::Acceptor(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{AcceptorId, Bug, LeaderId};
    use crate::sim::{Envelope, Setup, State};

    #[test]
    fn annotation_shows_actual_values_when_a_bug_bypasses_the_check() {
        let mut setup = Setup::default();
        setup.config.bugs.insert(Bug::AdoptLower);
        let mut state = State::new(&setup).unwrap();
        let mut annotations = Vec::new();
        for leader in [1, 0].map(LeaderId) {
            state.apply(&Action::StartElection(leader)).unwrap();
            let is_p1a_to_a0 =
                |sent: &&Envelope| sent.from == leader.into() && sent.to == AcceptorId(0).into();
            let p1a = state
                .world
                .network()
                .all_copies()
                .find(is_p1a_to_a0)
                .unwrap()
                .clone();
            let step = state.step(Action::Deliver(p1a)).unwrap();
            annotations.extend(
                executed_lines(&step)
                    .iter()
                    .flat_map(|line| &line.annotations)
                    .map(ToString::to_string),
            );
            state = step.after;
        }
        assert_eq!(annotations, ["yes: 0.1 > 0", "no: 0.0 > 0.1"]);
    }

    #[test]
    fn only_conditional_lines_are_annotated_with_yes_or_no() {
        let mut state = State::new(&Setup::default()).unwrap();
        for number in 0..2_000 {
            let enabled = state.world.enabled();
            let Some(action) = enabled.get(number * 7_919 % enabled.len().max(1)) else {
                break;
            };
            let step = state.step(action.clone()).unwrap();
            for line in executed_lines(&step) {
                let is_condition = ["if ", "while "]
                    .iter()
                    .any(|word| line.text.contains(word));
                assert!(
                    is_condition || line.annotations.iter().all(|note| note.holds.is_none()),
                    "{line:?}"
                );
            }
            state = step.after;
        }
    }
}
