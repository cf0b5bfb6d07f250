//! The lines of pseudo-code that a step ran, with what their conditions compared.

use crate::protocol::ProcessId;
use crate::sim::{Action, Step};

use super::pseudocode::{
    Annotation, CLIENT_TIMER, CodeLine, ELECTION_TIMEOUT, LEADER_TIMER, LISTINGS, Listing,
    REPLICA_TIMER,
};

/// A line that was executed in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExecutedLine {
    /// As it reads under the rules that hold.
    pub text: &'static str,
    /// What its condition compared, or what it assigned; equal ones once.
    pub annotations: Vec<Annotation>,
}

/// The lines that a step executed, listing by listing, in the order of the step.
pub fn executed_lines(step: &Step) -> Vec<ExecutedLine> {
    let mut listings = Vec::new();
    for listing in LISTINGS {
        let mut first_event = usize::MAX;
        let mut lines = Vec::new();
        for line in listing.lines {
            if let Some((event, line)) = find_execution(step, line) {
                first_event = first_event.min(event);
                lines.push(line);
            }
        }
        listings.push((first_event, lines));
    }
    listings.sort_by_key(|(first_event, _)| *first_event);
    listings.into_iter().flat_map(|(_, lines)| lines).collect()
}

/// The line, if the step ran it, and the index of the first event that did.
fn find_execution(step: &Step, line: &CodeLine) -> Option<(usize, ExecutedLine)> {
    let mut first_event = None;
    let mut notes = Vec::new();
    for (index, event) in step.events.iter().enumerate() {
        let note = event
            .branch()
            .and_then(|reason| line.annotation(step, reason));
        if note.is_some() || event.id().is_some_and(|rule| line.is_run_by(rule)) {
            first_event.get_or_insert(index);
        }
        if let Some(note) = note
            && !notes.contains(&note)
        {
            notes.push(note);
        }
    }
    let text = line.text(&step.before.world.context().config);
    Some((
        first_event?,
        ExecutedLine {
            text,
            annotations: notes,
        },
    ))
}

/// The code of the timer that ran in a step.
pub fn timer_lines(step: &Step) -> Vec<ExecutedLine> {
    let Some(timer) = timer_listing(step) else {
        return Vec::new();
    };
    let rules = &step.after.world.context().config;
    let mut lines = Vec::new();
    for line in timer.lines {
        if let Some(text) = line.text_if_enabled(rules) {
            let notes = Vec::new();
            lines.push(ExecutedLine {
                text,
                annotations: notes,
            });
        }
    }
    lines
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

    /// A condition that a deliberate bug overrules is shown with what the process really had.
    #[test]
    fn conditions_are_shown_as_they_were() {
        let mut setup = Setup::default();
        setup.config.bugs.insert(Bug::AdoptLower);
        let mut state = State::new(&setup).unwrap();
        let mut notes = Vec::new();
        for leader in [1, 0].map(LeaderId) {
            state.apply(&Action::StartElection(leader)).unwrap();
            let is_asked =
                |one: &&Envelope| one.from == leader.into() && one.to == AcceptorId(0).into();
            let p1a = state
                .world
                .network()
                .all_copies()
                .find(is_asked)
                .unwrap()
                .clone();
            let step = state.step(Action::Deliver(p1a)).unwrap();
            notes.extend(
                executed_lines(&step)
                    .iter()
                    .flat_map(|line| &line.annotations)
                    .map(ToString::to_string),
            );
            state = step.after;
        }
        assert_eq!(notes, ["yes: 0.1 > 0", "no: 0.0 > 0.1"]);
    }

    #[test]
    fn conditions_stand_at_lines_that_have_one() {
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
