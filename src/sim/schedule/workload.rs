//! The commands that clients submit on their own.

use crate::protocol::{ClientId, Op};
use crate::sim::{ClientRequest, World};

/// Whether a schedule makes clients submit new commands.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommandSubmissionMode {
    /// A client submits the next command whenever none is waiting.
    Continuous,
    /// Only the caller submits commands.
    Manual,
}

/// Returns the next request of the continuous workload: `put k1 v1`, `put k1 v2` and so on, from
/// the clients in turn. Crashed clients are skipped; `None` means that no client is up.
pub fn next_client_request(world: &World) -> Option<ClientRequest> {
    let client = clients_in_turn_order(world).find(|&client| world.is_up(client.into()))?;
    let op = next_op(world);
    Some(ClientRequest { client, op })
}

/// Returns all clients, starting with the one whose turn it is.
pub(crate) fn clients_in_turn_order(world: &World) -> impl Iterator<Item = ClientId> + use<> {
    let count = world.clients().len();
    let submitted = world.context().commands.len();
    (0..count).map(move |offset| ClientId(((submitted + offset) % count) as u8))
}

pub(crate) fn next_op(world: &World) -> Op {
    let number = world.context().commands.len() + 1;
    Op::Put {
        key: "k1".to_owned(),
        value: format!("v{number}"),
    }
}
