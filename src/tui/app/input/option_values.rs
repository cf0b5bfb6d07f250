//! The values that the options menu edits.

use crate::engine::protocol::{Cluster, ProtocolOptions};
use crate::engine::sim::{MembershipChange, TimingSettings};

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
    /// Whether the "Next:" status line also says what the next step will lead to.
    pub shows_outcome: bool,
}

impl OptionsMenuValues {
    /// Returns a copy of these values with all implied changes applied. For example, choosing a
    /// reconfiguration may imply adding standby acceptors.
    ///
    /// The menu doesn't store these implied changes in its draft. They therefore disappear as soon
    /// as the user reverts the option that caused them.
    pub(crate) fn with_implied_changes(&self) -> Self {
        let mut values = self.clone();
        let Cluster { acceptors, clients, .. } = self.cluster;
        if self.cluster.is_colocated {
            values.cluster = Cluster::new_colocated(acceptors, clients);
            values.reconfiguration = None;
        }
        let needed_standby = match values.reconfiguration {
            Some(MembershipChange::Replace) => 1,
            Some(MembershipChange::Grow) => 2,
            Some(MembershipChange::Shrink) | None => 0,
        };
        values.cluster.standby = values.cluster.standby.max(needed_standby);
        let (count, majority) = (u32::from(acceptors), u32::from(acceptors / 2 + 1));
        // Reset a quorum size to `None`, which means a majority, if the size is exactly a majority
        // or exceeds the number of acceptors.
        for size in [&mut values.protocol.phase1_quorum, &mut values.protocol.phase2_quorum] {
            size.take_if(|size| *size > count || *size == majority);
        }
        values
    }

    /// Returns `true` if the cluster or a quorum size differs from `other`. Neither can change once
    /// a run has started.
    pub(crate) fn differs_in_cluster_or_quorums(&self, other: &Self) -> bool {
        let (ours, theirs) = (&self.protocol, &other.protocol);
        self.cluster != other.cluster
            || ours.phase1_quorum != theirs.phase1_quorum
            || ours.phase2_quorum != theirs.phase2_quorum
    }
}
