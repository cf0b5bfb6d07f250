//! What happened in a step, in order.

use crate::protocol::{HandlerBranch, ProcessId};

use super::Envelope;

/// One thing that happened in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Event {
    /// A process executed a rule of the protocol.
    Executed {
        /// The process that did.
        process: ProcessId,
        /// Which rule, with the values that its guard saw.
        branch: HandlerBranch,
    },
    /// The world around the protocol did something.
    Environment(EnvironmentEvent),
    /// A message was put in flight by the process that handled the step.
    Sent(Envelope),
}

/// What the world around the protocol can do.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs)]
pub enum EnvironmentEvent {
    Drop,
    Duplicate,
    Crash(ProcessId),
    Restart,
    Partition,
    Heal,
    Resend,
    OptionChanged,
}

impl EnvironmentEvent {
    /// The rule's id.
    pub const fn id(self) -> &'static str {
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
    /// The rule of the protocol that was executed, with the values that its guard saw.
    pub const fn branch(&self) -> Option<&HandlerBranch> {
        match self {
            Self::Executed { branch: reason, .. } => Some(reason),
            _ => None,
        }
    }

    /// The id of the rule that was executed; `None` for a message sent.
    pub fn id(&self) -> Option<&'static str> {
        match self {
            Self::Executed { branch: reason, .. } => Some(reason.id()),
            Self::Environment(rule) => Some(rule.id()),
            Self::Sent(_) => None,
        }
    }
}
