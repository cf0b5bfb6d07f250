//! Checks D12, the part of linearizability that a stale read breaks, as a client would see it.

use crate::protocol::{
    ClientBranch, ClientId, CommandId, HandlerBranch, KeyValueStore, Op, OpResult, ProcessId,
    ProtocolContext, SharedMap,
};
use crate::sim::{Event, World};

use super::Violation;

/// For each `get`, the last write to its key that had completed when the `get` was submitted.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct PrecedingWrites(SharedMap<CommandId, CommandId>);

impl PrecedingWrites {
    /// Notes the write that precedes a new `get`, or checks the first response to a `get`.
    pub(super) fn record_and_check_step(
        &mut self,
        before: &World,
        events: &[Event],
        after: &World,
    ) -> Option<Violation> {
        let Event::Executed {
            process: ProcessId::Client(client),
            branch: HandlerBranch::Client(branch),
        } = *events.first()?
        else {
            return None;
        };
        match branch {
            ClientBranch::Request { command } if before.context().command(command).is_none() => {
                self.0
                    .insert(command, last_completed_write(after, command)?);
                None
            }
            ClientBranch::Response {
                command,
                first: true,
            } => check_response(after, client, command, *self.0.get(&command)?),
            ClientBranch::Request { .. } | ClientBranch::Response { .. } => None,
        }
    }
}

/// If `read` is a `get`, returns the last write to its key for which a client has a response.
fn last_completed_write(world: &World, read: CommandId) -> Option<CommandId> {
    let context = world.context();
    let Op::Get { key } = &context.command(read)?.op else {
        return None;
    };
    let is_completed = |command: &CommandId| {
        let mut clients = world.clients().iter();
        clients.any(|client| client.state.responses.contains_key(command))
    };
    let mut log = world.most_advanced_replica().log.iter().copied();
    log.rfind(|&command| written_key(context, command) == Some(key) && is_completed(&command))
}

fn written_key(context: &ProtocolContext, command: CommandId) -> Option<&String> {
    match &context.command(command)?.op {
        Op::Put { key, .. } | Op::Append { key, .. } => Some(key),
        Op::Get { .. } | Op::Noop | Op::Reconfigure(_) => None,
    }
}

/// A result is stale if `read` would have had it before `write`, but at no point since.
fn check_response(
    world: &World,
    client: ClientId,
    read: CommandId,
    write: CommandId,
) -> Option<Violation> {
    let result = world.client(client)?.state.responses.get(&read)?;
    let log = &world.most_advanced_replica().log;
    let results = results_along_log(world.context(), log, read)?;
    let write_position = log.iter().position(|&command| command == write)?;
    let (earlier, since) = results.split_at(write_position + 1);
    (earlier.contains(result) && !since.contains(result)).then(|| Violation::StaleRead {
        client,
        read,
        result: result.clone(),
        write,
    })
}

/// Returns the result that `read` would have in the initial state, and after each command of `log`.
fn results_along_log(
    context: &ProtocolContext,
    log: &[CommandId],
    read: CommandId,
) -> Option<Vec<OpResult>> {
    let get = &context.command(read)?.op;
    let mut app = KeyValueStore::new();
    let mut results = vec![get.perform(&mut app)];
    for &command in log {
        context.command(command)?.op.perform(&mut app);
        results.push(get.perform(&mut app));
    }
    Some(results)
}
