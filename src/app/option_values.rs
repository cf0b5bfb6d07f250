//! The values that the options menu edits.

use crate::protocol::{Cluster, ProtocolOptions};
use crate::sim::{MembershipChange, TimingSettings};

/// Display settings that apply to every screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct DisplayPreferences {
    /// Whether the Next line reveals the outcome of the step.
    pub shows_outcome: bool,
    /// Whether messages that can no longer have an effect are drawn.
    pub shows_stale_messages: bool,
}

/// Everything that the options menu can change.
#[derive(Clone, PartialEq, Debug)]
pub struct OptionsMenuValues {
    /// The size of the cluster.
    pub cluster: Cluster,
    /// The protocol variants.
    pub protocol: ProtocolOptions,
    /// Whether timed mode is on, so that the virtual clock schedules the steps.
    pub is_timed: bool,
    /// The settings of timed mode, which are remembered while it is off.
    pub timing: TimingSettings,
    /// The reconfiguration that a client submits, if any.
    pub reconfiguration: Option<MembershipChange>,
    /// The display settings.
    pub preferences: DisplayPreferences,
}
