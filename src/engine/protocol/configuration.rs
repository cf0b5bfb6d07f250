//! Reconfiguration (section 2.1 and Figure 1 of the PMMC paper): replacing acceptors while the
//! cluster runs.
//!
//! Each slot is decided by one *configuration*, a set of acceptors. A reconfiguration command that
//! is decided in slot `s` installs a new configuration from slot `s + WINDOW`. No replica proposes
//! that far beyond its `slot_out`, so all replicas that propose in a slot agree on its
//! configuration.
//!
//! In the paper, each configuration brings its own leader processes, which know only its
//! acceptors. Here the same leaders serve every configuration: a proposal names the configuration
//! of its slot, and a leader runs phase 1 once per configuration.

use std::fmt;

use super::ballot::Slot;
use super::command::CommandId;

/// Identifies the set of acceptors that decides a range of slots. Configurations are ordered by
/// their first slot.
///
/// [`super::ProtocolContext::acceptors_of`] returns the members.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum Configuration {
    /// The acceptors that the cluster starts with.
    #[default]
    Initial,
    /// The acceptors named by a decided [`super::Op::Reconfigure`].
    Installed {
        /// The first slot that they decide.
        first_slot: Slot,
        /// The reconfiguration command.
        command: CommandId,
    },
}

impl Configuration {
    /// Returns the slot at which the configuration takes effect, or slot 0 for the initial one.
    pub const fn first_slot(self) -> Slot {
        match self {
            Self::Initial => Slot(0),
            Self::Installed { first_slot, .. } => first_slot,
        }
    }
}

impl fmt::Display for Configuration {
    /// Writes `initial config`, or `config B` for the one that command B installed.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Initial => f.write_str("initial config"),
            Self::Installed { command, .. } => write!(f, "config {command}"),
        }
    }
}
