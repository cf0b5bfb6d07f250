//! A client's steps, as sentences and as pseudocode.

use crate::engine::narration::ViewOptions;
use crate::engine::narration::description::StepDescription;
use crate::engine::narration::listing::{PseudocodeTrace, header, line, listing};
use crate::engine::protocol::{ClientBranch, ClientId, CommandId, HandlerBranch, Message};
use crate::engine::sim::{Action, Detail, Step};

pub(crate) fn describe_client_step(
    view: &ViewOptions,
    step: &Step,
    id: ClientId,
) -> StepDescription {
    let Some(&HandlerBranch::Client(branch)) = step.handler_branches().next() else {
        return StepDescription::for_ignored_message(id);
    };
    match branch {
        ClientBranch::Request { command } => describe_submission(view, step, id, command),
        ClientBranch::Response { command, first } if first => {
            describe_response(view, step, id, command)
        }
        ClientBranch::Response { command, .. } => {
            let name = view.command_name(command);
            StepDescription::new(
                format!("{id} already has a response to {name}. One replica's answer is enough."),
                format!("{id} ignores a duplicate"),
            )
        }
    }
}

fn describe_submission(
    view: &ViewOptions,
    step: &Step,
    id: ClientId,
    command: CommandId,
) -> StepDescription {
    let name = view.command_name(command);
    match &step.action {
        Action::Submit(_, op) => StepDescription::new(
            format!("{id} submits command {name}: {}.", view.notation(Detail::Full).op(op)),
            format!("{id} submits {name}"),
        ),
        _ => {
            let client = step.before.world.client(id);
            let text = if client.is_some_and(|client| client.state.pending.contains(&command)) {
                format!(
                    "The timer at {id} fires. It has no response to {name}, so it resubmits {name}."
                )
            } else {
                format!("{id} resubmits command {name}.")
            };
            let summary = format!("{id} resubmits {name}");
            StepDescription::new(text, summary)
        }
    }
}

fn describe_response(
    view: &ViewOptions,
    step: &Step,
    id: ClientId,
    command: CommandId,
) -> StepDescription {
    let message = step.action.envelope().map(|envelope| &envelope.message);
    let Some(Message::Response { result, .. }) = message else {
        unreachable!("a client gets its result only from a response");
    };
    let name = view.command_name(command);
    let result = view.notation(Detail::Full).result(result);
    StepDescription::new(
        format!("{id} receives the response to {name}: {result}."),
        format!("{id} gets its response to {name}"),
    )
}

listing!(
    LISTING,
    None,
    SUBMIT = header("to submit c:"),
    SEND_REQUEST = line("  send request(c) to all replicas"),
    ON_RESPONSE = header("on response(c, result):"),
    FIRST_RESPONSE_CHECK = line("  if c not in responses: responses[c] := result"),
);

/// Records the lines of pseudocode that `branch` ran.
pub(crate) fn trace_branch(trace: &mut PseudocodeTrace<'_>, branch: ClientBranch) {
    match branch {
        ClientBranch::Request { .. } => trace.record_lines(&[&SUBMIT, &SEND_REQUEST]),
        ClientBranch::Response { command, first } => {
            let adjective = if first { "first" } else { "duplicate" };
            let name = trace.view.command_name(command);
            let values = format!("{adjective} response to {name}");
            trace.record_lines(&[&ON_RESPONSE]);
            trace.record_condition(&FIRST_RESPONSE_CHECK, first, values);
        }
    }
}
