//! Events: the record of what happened in a step.

use crate::protocol::{HandlerBranch, ProcessId};

use super::Envelope;

/// One thing that a process did in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    /// A process took a branch of a handler.
    Executed {
        /// The process.
        process: ProcessId,
        /// The branch, with the values that its guard tested.
        branch: HandlerBranch,
    },
    /// A process sent a message.
    Sent(Envelope),
}

impl Event {
    /// Returns the handler branch, if this event is one.
    pub const fn handler_branch(&self) -> Option<&HandlerBranch> {
        match self {
            Self::Executed { branch, .. } => Some(branch),
            Self::Sent(_) => None,
        }
    }

    /// Returns the message, if this event is the sending of one.
    pub(crate) const fn sent_message(&self) -> Option<&Envelope> {
        match self {
            Self::Sent(envelope) => Some(envelope),
            Self::Executed { .. } => None,
        }
    }
}
