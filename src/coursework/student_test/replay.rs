//! Replays the record of a failing run under the monitor, and describes each step.

use crate::protocol::{Command, LeaderId, Message, Op};
use crate::sim::{Action, Envelope, NotEnabled, State, Step, World};
use crate::syntax::format_action;
use crate::timeline::RunTree;

use super::compare::{compare_acceptor_with_paper, compare_choose_with_pmax, describe_vote};
use super::record::{ExecutedSchedule, RecordedStep, TestFailure};
use super::report::{ReportLine, ReportLineKind};

/// Returns `execution` as a run that can be viewed, and the report of each of its steps.
pub(super) fn replay(
    execution: &ExecutedSchedule,
    failure: TestFailure,
) -> Result<(RunTree, Vec<Vec<ReportLine>>), NotEnabled> {
    let setup = execution.schedule.setup();
    let mut state = State::new(&setup).expect("a schedule's cluster is valid");
    let commands = execution.schedule.proposals().map(|(.., id)| id.0 + 1);
    for number in 1..=commands.max().unwrap_or(0) {
        let op = Op::Put {
            key: "k1".to_owned(),
            value: format!("v{number}"),
        };
        state.world.add_command(Command { client: None, op });
    }

    let (mut steps, mut reports) = (Vec::new(), Vec::new());
    for (index, recorded) in execution.steps.iter().enumerate() {
        let step = state.step_with_override(recorded.action(), |world| recorded.apply_to(world))?;
        let mut report = vec![ReportLine {
            kind: ReportLineKind::Event,
            text: describe_step(&step),
        }];
        match recorded {
            RecordedStep::Plain(_) | RecordedStep::Election { .. } => {}
            RecordedStep::AcceptorCall(call) => {
                let (earlier, ctx) = (&execution.steps[..index], state.world.context());
                report.extend(compare_acceptor_with_paper(call, earlier, failure, ctx));
            }
            RecordedStep::ChooseCalls { results, .. } => {
                report.extend(results.iter().flat_map(compare_choose_with_pmax));
            }
        }
        reports.push(report);
        state = step.after.clone();
        steps.push(step);
    }
    let run = RunTree::from_steps(setup, steps).expect("a schedule's cluster is valid");
    Ok((run, reports))
}

fn describe_step(step: &Step) -> String {
    match &step.action {
        Action::Restart(leader) => format!("{leader} restarts and forgets its proposals."),
        Action::StartElectionWith(ballot) => {
            let id = ballot.leader;
            match describe_proposals(&step.after.world, id) {
                Some(list) => format!("{id} starts ballot {ballot}. It wants to propose {list}."),
                None => format!("{id} starts ballot {ballot}. It has nothing to propose."),
            }
        }
        Action::Duplicate(Envelope { from, to, message }) => {
            format!(
                "The network duplicates {from}'s {} to {to}.",
                message.kind()
            )
        }
        Action::Deliver(envelope) => describe_delivery(step, envelope),
        other => format_action(other, &step.before.world),
    }
}

fn describe_delivery(step: &Step, Envelope { from, to, message }: &Envelope) -> String {
    let is_granted = (step.sent_messages()).any(|reply| reply.message.ballot() == message.ballot());
    let is_chosen = |state: &State, pvalue| state.history().is_pvalue_chosen(pvalue);
    match message {
        Message::P1a { ballot } if is_granted => format!("{to} promises ballot {ballot}."),
        Message::P1a { ballot } => format!("{to} doesn't promise ballot {ballot}."),
        Message::P2a { pvalue } => {
            let (vote, command) = (describe_vote(*pvalue), pvalue.command);
            if !is_granted {
                format!("{to} doesn't accept {vote}.")
            } else if !is_chosen(&step.before, pvalue) && is_chosen(&step.after, pvalue) {
                format!("{to} accepts {vote}. That is a majority, so {command} is chosen.")
            } else {
                format!("{to} accepts {vote}.")
            }
        }
        _ => match step.receiving_leader_before_and_after() {
            Some([_, leader]) if leader.active => {
                let list = describe_proposals(&step.after.world, leader.id);
                let list = list.as_deref().unwrap_or("nothing");
                format!("{to} receives {from}'s promise and has a majority. It proposes {list}.")
            }
            _ => format!("{to} receives {from}'s promise."),
        },
    }
}

/// Lists the proposals of `leader`, or returns `None` if it has none.
fn describe_proposals(world: &World, leader: LeaderId) -> Option<String> {
    let proposals = world.leader(leader)?.state.proposals.iter();
    let describe = |(slot, command)| format!("{command} for slot {slot}");
    let proposals: Vec<_> = proposals.map(describe).collect();
    (!proposals.is_empty()).then(|| proposals.join(", "))
}

#[cfg(test)]
mod tests {
    use super::super::schedule::Schedule;
    use super::*;
    use crate::protocol::{AcceptorId, Ballot};
    use crate::sim::process_override::AcceptorRequest;

    #[test]
    fn record_that_the_simulator_cannot_follow_is_an_error() {
        let ballot = Ballot::default();
        let never_sent = AcceptorRequest::P1a(ballot).envelope_to(AcceptorId(0));
        let execution = ExecutedSchedule {
            schedule: Schedule {
                acceptors: 3,
                events: Vec::new(),
            },
            steps: vec![RecordedStep::Plain(Action::Deliver(never_sent))],
            failure: None,
        };
        let result = replay(&execution, TestFailure::NotAdopted(ballot));
        assert!(matches!(result, Err(NotEnabled::NotInFlight(_))));
    }
}
