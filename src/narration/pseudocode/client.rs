//! The client's pseudocode (section 1), and the lines that each of its branches executes.

use crate::protocol::ClientBranch;

use super::listing::{header, line, listing};
use super::trace::Trace;

listing!(
    LISTING,
    None,
    SUBMIT = header("to submit c:"),
    SEND_REQUEST = line("  send request(c) to all replicas"),
    ON_RESPONSE = header("on response(c, result):"),
    FIRST_RESPONSE_CHECK = line("  if c not in responses: responses[c] := result"),
);

pub(super) fn trace_branch(trace: &mut Trace<'_>, branch: ClientBranch) {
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
