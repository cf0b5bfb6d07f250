//! The behavior that clients, replicas, leaders and acceptors have in common.

use super::context::ProtocolContext;
use super::effects::Effects;
use super::message::Message;
use super::process_id::ProcessId;

/// The state machine of one process. Each method call is one atomic step.
pub trait Role: Clone {
    /// Handles `message`, sent by `from`. Messages meant for another role are ignored.
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    );

    /// Resets every variable that is not in stable storage, as a crash does (section 4.3).
    fn lose_volatile_state(&mut self, ctx: &ProtocolContext);
}

/// Whether a scout or commander has reached the paper's `exit()`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ThreadStatus {
    Running,
    Exited,
}
