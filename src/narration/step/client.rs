//! Narration of a client's steps: submitting a command and receiving its response.

use crate::narration::phrases::Phrases;
use crate::protocol::{ClientId, CommandId, HandlerBranch, Message};
use crate::sim::{Action, Step};

use super::Description;

pub(super) fn describe(phrases: Phrases<'_>, step: &Step, id: ClientId) -> Description {
    match step.branches().next().copied() {
        Some(HandlerBranch::ClientRequest { command }) => submits(phrases, step, id, command),
        Some(HandlerBranch::ClientResponse { command, first }) if first => {
            receives_response(phrases, step, id, command)
        }
        Some(HandlerBranch::ClientResponse { command, .. }) => {
            let name = phrases.command(command);
            Description {
                text: phrases.worded(
                    format!("{id} ignores a duplicate response to {name}."),
                    format!("{id} ignores the answer because it already has one for {name}."),
                ),
                summary: format!("{id} ignores a duplicate"),
            }
        }
        _ => Description::ignored(id),
    }
}

fn submits(phrases: Phrases<'_>, step: &Step, id: ClientId, command: CommandId) -> Description {
    let name = phrases.command(command);
    let replicas = phrases.processes(step.after.world.cluster().replicas(), "the replicas");
    let sends = if phrases.is_person(command) {
        format!("{name} sends a request to {replicas}")
    } else {
        format!("{id} sends command {name} to {replicas}")
    };
    match &step.action {
        Action::Request(_, op) => Description {
            text: phrases.worded(
                format!("{id} submits command {name}: {op}."),
                format!("{sends}."),
            ),
            summary: format!("{id} submits {name}"),
        },
        _ => Description {
            text: phrases.worded(
                format!("{id} resubmits command {name}."),
                format!("{sends} again."),
            ),
            summary: format!("{id} resubmits {name}"),
        },
    }
}

fn receives_response(
    phrases: Phrases<'_>,
    step: &Step,
    id: ClientId,
    command: CommandId,
) -> Description {
    let message = step.action.message().map(|envelope| &envelope.message);
    let Some(Message::Response { result, .. }) = message else {
        unreachable!("a client gets its result only from a response");
    };
    let name = phrases.command(command);
    Description {
        text: phrases.worded(
            format!("{id} receives the response to {name}: {result}."),
            if phrases.is_person(command) {
                format!("{name} gets the answer.")
            } else {
                format!("{id} gets the answer to {name}: {result}.")
            },
        ),
        summary: format!("{id} gets its response to {name}"),
    }
}
