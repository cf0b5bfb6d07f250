//! Events: the record of what happened in a step.

use crate::protocol::{HandlerBranch, ProcessId};

use super::Envelope;

/// One thing that happened in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    /// A process took a branch of a handler.
    Executed {
        /// The process.
        process: ProcessId,
        /// The branch, with the values that its guard tested.
        branch: HandlerBranch,
    },
    /// Something happened outside the protocol.
    Environment(EnvironmentEvent),
    /// A process sent a message.
    Sent(Envelope),
}

/// A fault, a recovery, a timer or an option change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EnvironmentEvent {
    /// A message was lost.
    Drop,
    /// A message was duplicated.
    Duplicate,
    /// This process crashed.
    Crash(ProcessId),
    /// A process restarted.
    Restart,
    /// The network was partitioned.
    Partition,
    /// The partition healed.
    Heal,
    /// A process's retransmission timer fired.
    Resend,
    /// An option of the protocol changed.
    OptionChanged,
}

impl EnvironmentEvent {
    /// Returns a stable name, such as `world.drop`, in the style of [`HandlerBranch::stable_name`].
    pub const fn stable_name(self) -> &'static str {
        match self {
            Self::Drop => "world.drop",
            Self::Duplicate => "world.duplicate",
            Self::Crash(_) => "world.crash",
            Self::Restart => "world.restart",
            Self::Partition => "world.partition",
            Self::Heal => "world.heal",
            Self::Resend => "world.resend",
            Self::OptionChanged => "world.rule",
        }
    }
}

impl Event {
    /// Returns the handler branch, if this event is one.
    pub const fn handler_branch(&self) -> Option<&HandlerBranch> {
        match self {
            Self::Executed { branch, .. } => Some(branch),
            _ => None,
        }
    }

    /// Returns the message, if this event is the sending of one.
    pub const fn sent_message(&self) -> Option<&Envelope> {
        match self {
            Self::Sent(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// Returns the id of the handler branch or environment event, or `None` for a sent message.
    pub fn stable_name(&self) -> Option<&'static str> {
        match self {
            Self::Executed { branch, .. } => Some(branch.stable_name()),
            Self::Environment(event) => Some(event.stable_name()),
            Self::Sent(_) => None,
        }
    }
}
