//! The sentences about steps and messages: what happened, what would happen, and what a message
//! says.
//!
//! Each sentence is written once. Its verbs are marked with `~`, and stand in the past tense for
//! what happened and in the present tense for what would happen.

mod acceptor;
mod action_labels;
mod faults;
mod leader;
mod messages;
mod phrases;
mod replica;
mod status;
mod violation;

pub use action_labels::{action_label, forecast_action};
pub use messages::{message_sentence, message_text};
pub use phrases::join_with_and;
pub use status::{ProcessStatus, leader_phase_label, process_status};
pub use violation::describe_violation;

use crate::narration::Concept;
use crate::protocol::ProcessId;

use super::ViewOptions;
use crate::sim::{Action, Envelope, NotEnabled, State, Step};
use phrases::{Phrases, Tense, in_tense};

/// What happened in a step, in a few short sentences, in the past tense. Never empty.
pub fn narrate(view: &ViewOptions, step: &Step) -> String {
    in_tense(Tense::Past, &sentences(view, step))
}

/// What would happen if this message arrived now, in the present tense.
pub fn forecast(view: &ViewOptions, state: &State, envelope: &Envelope) -> String {
    match state.step(Action::Deliver(envelope.clone())) {
        Ok(arrival) => in_tense(Tense::Present, &sentences(view, &arrival)),
        Err(NotEnabled::ReceiverDown(process)) => {
            format!("It can't arrive while {process} is down.")
        }
        Err(NotEnabled::Partitioned { from, to }) => {
            format!("It can't arrive while the network is cut between {from} and {to}.")
        }
        Err(_) => "It is not on its way.".to_owned(),
    }
}

/// The sentences about a step, their verbs still marked. If a rule of Paxos is off, they say what
/// is different because of that, unless an earlier step would have gone another way already:
/// `L1 has one promise and leads. With all rules in: L1 has one promise and needs one more.`
fn sentences(view: &ViewOptions, step: &Step) -> String {
    let told = of_step(view, step);
    if !view.shows(Concept::Rules) || !step.before.monitor.followed_correct_paxos {
        return told;
    }
    let Some(right) = step.replay_without_bugs() else {
        return told;
    };
    let right = of_step(view, &right);
    if right == told {
        return told;
    }
    let right = in_tense(Tense::Present, &right);
    format!("{told} With all rules in: {right}")
}

fn of_step(view: &ViewOptions, step: &Step) -> String {
    let words = Phrases::new(view, &step.after.world);
    match &step.action {
        Action::Drop(envelope) => faults::lost(words, &step.after.world, envelope),
        Action::Duplicate(envelope) => faults::doubled(words, &step.after.world, envelope),
        Action::Crash(process) => faults::failed(words, &step.after.world, *process),
        Action::Restart(process) => faults::is_back(words, step, *process),
        Action::Partition(partition) => format!("The network is cut like this: {partition}."),
        Action::Heal => "The network is whole again.".to_owned(),
        Action::SetOption(change) => faults::rule(*change),
        Action::Resend(process) => faults::asked_again(words, step, *process),
        Action::Request(client, _) | Action::RetryRequest(client, _) => {
            replica::requested(words, step, *client)
        }
        Action::StartElection(leader) | Action::Timeout(leader) | Action::Ping(leader) => {
            leader::acted(words, step, *leader)
        }
        Action::Deliver(envelope) => match (&envelope.message, envelope.to) {
            (_, ProcessId::Client(client)) => replica::answered(words, step, client),
            (_, ProcessId::Replica(replica)) => replica::acted(words, step, replica),
            (_, ProcessId::Leader(leader)) => leader::acted(words, step, leader),
            (_, ProcessId::Acceptor(acceptor)) => acceptor::acted(words, step, acceptor),
        },
    }
}
