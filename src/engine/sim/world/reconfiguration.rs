//! Queries about reconfiguration, and the validation of reconfiguration commands.
//!
//! A *configuration* is the set of acceptors that decides a range of slots. Replicas learn of a new
//! one at different times, so the queries use the replica that has performed the most slots.

use std::collections::BTreeSet;

use strum::{Display, VariantArray};

use super::{NotEnabled, World};
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Configuration, Op, Phase, QuorumTally, Replica, Slot,
};
use crate::engine::sim::InvalidReconfiguration;

/// An acceptor's part in the current configuration. It displays in lowercase.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Display)]
#[strum(serialize_all = "lowercase")]
pub enum AcceptorStatus {
    /// It belongs to the current configuration.
    Member,
    /// It has never been a member, or belongs to a configuration that has yet to take over.
    Standby,
    /// It is a former member, and all the slots for which it was needed are decided. It can be shut
    /// down once enough replicas know those decisions.
    Retired,
}

/// A way to change the set of acceptors. It displays in lowercase.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Display, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum MembershipChange {
    /// Swaps one member, preferably a crashed one, for a running acceptor that is not a member.
    Replace,
    /// Adds every running acceptor that is not a member.
    Grow,
    /// Removes two members, preferably crashed ones, but leaves at least one.
    Shrink,
}

impl World {
    /// Returns the configurations that reconfiguration commands have installed, oldest first,
    /// including those that have yet to take effect.
    pub fn installed_configurations(&self) -> Vec<Configuration> {
        self.most_advanced_replica().installed_configurations(self.context())
    }

    /// Returns the slots at which a new configuration takes effect, in order.
    pub fn new_configuration_start_slots(&self) -> Vec<Slot> {
        self.installed_configurations().into_iter().map(Configuration::first_slot).collect()
    }

    /// Returns the configuration of the first slot that no replica has performed.
    pub fn current_configuration(&self) -> Configuration {
        self.current_and_upcoming_configurations()[0]
    }

    /// Returns the members of [`Self::current_configuration`].
    pub fn current_acceptors(&self) -> AcceptorSet {
        self.context().acceptors_of(self.current_configuration())
    }

    /// Returns the quorum that `phase` needs in [`Self::current_configuration`], as a tally with no
    /// replies yet.
    pub fn current_quorum(&self, phase: Phase) -> QuorumTally {
        self.context().quorum(phase, self.current_configuration())
    }

    /// Returns whether `acceptor` is a member, a standby or retired.
    pub fn acceptor_status(&self, acceptor: AcceptorId) -> AcceptorStatus {
        let includes = |&configuration: &Configuration| {
            self.context().acceptors_of(configuration).contains(acceptor)
        };
        let current_and_upcoming = self.current_and_upcoming_configurations();
        if includes(&current_and_upcoming[0]) {
            return AcceptorStatus::Member;
        }
        let is_in_any_configuration = includes(&Configuration::Initial)
            || self.installed_configurations().iter().any(includes);
        if is_in_any_configuration && !current_and_upcoming.iter().any(includes) {
            AcceptorStatus::Retired
        } else {
            AcceptorStatus::Standby
        }
    }

    /// Returns the command that makes `change` to the latest configuration, or `None` if there is
    /// no acceptor to add or to remove.
    pub fn suggested_reconfiguration(&self, change: MembershipChange) -> Option<Op> {
        let latest = self.installed_configurations().pop().unwrap_or_default();
        let old = self.context().acceptors_of(latest);
        let mut non_members: Vec<AcceptorId> = self.cluster().acceptors().collect();
        non_members.retain(|&id| !old.contains(id) && self.is_up(id.into()));
        non_members.sort_by_key(|&id| self.acceptor_status(id) == AcceptorStatus::Retired);
        // Crashed members sort first, so they are the first to be replaced or removed.
        let mut members: Vec<AcceptorId> = old.iter().collect();
        members.sort_by_key(|&id| self.is_up(id.into()));
        match change {
            MembershipChange::Replace => members[0] = *non_members.first()?,
            MembershipChange::Grow => members.extend(non_members),
            MembershipChange::Shrink => members = members.split_off((members.len() - 1).min(2)),
        }
        let new: BTreeSet<AcceptorId> = members.into_iter().collect();
        new.iter().copied().ne(old.iter()).then_some(Op::Reconfigure(new))
    }

    /// Returns the current configuration, followed by those that have yet to take effect.
    pub(crate) fn current_and_upcoming_configurations(&self) -> Vec<Configuration> {
        let slot_out = self.most_advanced_replica().slot_out;
        let mut current_and_upcoming = vec![Configuration::Initial];
        for configuration in self.installed_configurations() {
            if configuration.first_slot() <= slot_out {
                current_and_upcoming.clear();
            }
            current_and_upcoming.push(configuration);
        }
        current_and_upcoming
    }

    /// Checks that `op`, if it is a reconfiguration, names a possible configuration.
    pub(super) fn check_reconfiguration_op(&self, op: &Op) -> Result<(), InvalidReconfiguration> {
        let Op::Reconfigure(acceptors) = op else {
            return Ok(());
        };
        let cluster = self.cluster();
        if cluster.is_colocated {
            return Err(InvalidReconfiguration::Colocated);
        }
        if acceptors.is_empty() {
            return Err(InvalidReconfiguration::NoAcceptors);
        }
        let last = cluster.acceptors().last().unwrap_or_default();
        if let Some(&acceptor) = acceptors.iter().find(|&&id| id > last) {
            return Err(InvalidReconfiguration::UnknownAcceptor { acceptor, last });
        }
        let (expected, actual) = (cluster.acceptors.into(), acceptors.len());
        let options = &self.context.options;
        if actual != expected && options.phase1_quorum.or(options.phase2_quorum).is_some() {
            return Err(InvalidReconfiguration::WrongSize { expected, actual });
        }
        match self.last_slot_barred_to_new_configurations {
            Some(slot) if slot >= self.end_of_window() => {
                Err(InvalidReconfiguration::SlotInUse(slot))
            }
            _ => Ok(()),
        }
    }

    /// Makes a reconfiguration invalid if it could take effect at or before `slot`, which may
    /// already have a proposal.
    pub(super) fn bar_new_configurations_through(&mut self, slot: Slot) {
        self.last_slot_barred_to_new_configurations =
            self.last_slot_barred_to_new_configurations.max(Some(slot));
    }

    /// Checks that the window may change. Also records the last slot of the old window, because
    /// replicas may already have proposed up to that slot.
    pub(super) fn prepare_window_change(&mut self) -> Result<(), NotEnabled> {
        if self.context.has_reconfiguration_request() {
            return Err(NotEnabled::WindowIsFixed);
        }
        if !self.context.commands.is_empty() {
            self.bar_new_configurations_through(Slot(self.end_of_window().0 - 1));
        }
        Ok(())
    }

    /// Returns the first slot beyond every replica's `WINDOW`. A reconfiguration that is requested
    /// now takes effect there at the earliest.
    fn end_of_window(&self) -> Slot {
        let slot_out = self.most_advanced_replica().slot_out;
        slot_out.plus(self.context.options.window)
    }

    /// Returns a replica that has performed the most slots.
    pub(crate) fn most_advanced_replica(&self) -> &Replica {
        self.replicas()
            .iter()
            .map(|process| &process.state)
            .max_by_key(|replica| replica.slot_out)
            .expect("a cluster has at least one replica")
    }
}
