//! Narration of a client's steps: submitting a command and receiving its response.

use crate::narration::phrases::PhraseFormatter;
use crate::protocol::{ClientBranch, ClientId, CommandId, HandlerBranch, Message};
use crate::sim::{Action, Step};

use super::StepDescription;

pub(super) fn describe_client_step(
    phrases: PhraseFormatter<'_>,
    step: &Step,
    id: ClientId,
) -> StepDescription {
    let Some(&HandlerBranch::Client(branch)) = step.handler_branches().next() else {
        return StepDescription::for_ignored_message(id);
    };
    match branch {
        ClientBranch::Request { command } => describe_submission(phrases, step, id, command),
        ClientBranch::Response { command, first } if first => {
            describe_response(phrases, step, id, command)
        }
        ClientBranch::Response { command, .. } => {
            let name = phrases.command_name(command);
            StepDescription {
                text: phrases.notation_or_words(
                    format!("{id} ignores a duplicate response to {name}."),
                    format!("{id} ignores the answer because it already has one for {name}."),
                ),
                summary: format!("{id} ignores a duplicate"),
            }
        }
    }
}

fn describe_submission(
    phrases: PhraseFormatter<'_>,
    step: &Step,
    id: ClientId,
    command: CommandId,
) -> StepDescription {
    let name = phrases.command_name(command);
    let replicas = phrases.process_list(step.after.world.cluster().replicas(), "the replicas");
    let sends = if phrases.is_command_story_character(command) {
        format!("{name} sends a request to {replicas}")
    } else {
        format!("{id} sends command {name} to {replicas}")
    };
    match &step.action {
        Action::Request(_, op) => StepDescription {
            text: phrases.notation_or_words(
                format!("{id} submits command {name}: {op}."),
                format!("{sends}."),
            ),
            summary: format!("{id} submits {name}"),
        },
        _ => StepDescription {
            text: phrases.notation_or_words(
                format!("{id} resubmits command {name}."),
                format!("{sends} again."),
            ),
            summary: format!("{id} resubmits {name}"),
        },
    }
}

fn describe_response(
    phrases: PhraseFormatter<'_>,
    step: &Step,
    id: ClientId,
    command: CommandId,
) -> StepDescription {
    let message = step.action.envelope().map(|envelope| &envelope.message);
    let Some(Message::Response { result, .. }) = message else {
        unreachable!("a client gets its result only from a response");
    };
    let name = phrases.command_name(command);
    StepDescription {
        text: phrases.notation_or_words(
            format!("{id} receives the response to {name}: {result}."),
            if phrases.is_command_story_character(command) {
                format!("{name} gets the answer.")
            } else {
                format!("{id} gets the answer to {name}: {result}.")
            },
        ),
        summary: format!("{id} gets its response to {name}"),
    }
}
