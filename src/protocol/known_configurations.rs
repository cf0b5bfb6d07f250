//! A leader's knowledge of which acceptors decide which slots.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::ballot::Slot;
use super::configuration::Configuration;
use super::context::ProtocolContext;

/// The configurations that a leader has learned from proposals, and those that have adopted its
/// ballot.
///
/// A leader must not assume that a configuration extends beyond the slots proposed for it, because
/// it may not have heard of the next one. In a cluster without standby acceptors, every slot
/// belongs to the initial configuration and this type stays empty.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct KnownConfigurations {
    /// For each configuration, the slot after the highest one proposed for it.
    ends: BTreeMap<Configuration, Slot>,
    /// The configurations in which a quorum has adopted the leader's current ballot.
    adopted: BTreeSet<Configuration>,
}

impl KnownConfigurations {
    /// Returns the configurations in which a quorum has adopted the leader's current ballot. Always
    /// empty in a cluster without standby acceptors, where `active` says the same.
    pub fn adopted(&self) -> &BTreeSet<Configuration> {
        &self.adopted
    }

    /// Returns the latest known configuration that has not adopted the leader's ballot.
    pub(super) fn latest_unadopted(&self, ctx: &ProtocolContext) -> Option<Configuration> {
        if !ctx.cluster.is_reconfigurable() {
            return None;
        }
        self.iter_latest_first()
            .find(|known| !self.adopted.contains(known))
    }

    /// Returns the latest known configuration.
    pub fn latest(&self) -> Configuration {
        self.iter_latest_first().next().unwrap_or_default()
    }

    /// Returns the configuration in which an active leader may run phase 2 for `slot`, or `None`
    /// if that configuration is unknown or has not adopted the leader's ballot.
    pub fn adopted_configuration_for_slot(
        &self,
        ctx: &ProtocolContext,
        slot: Slot,
    ) -> Option<Configuration> {
        if !ctx.cluster.is_reconfigurable() {
            return Some(Configuration::Initial);
        }
        let configuration = self
            .iter_latest_first()
            .find(|known| known.first_slot() <= slot)?;
        let is_ready = slot < self.end_of_known_slots(ctx, configuration)
            && self.adopted.contains(&configuration);
        is_ready.then_some(configuration)
    }

    /// Returns the slots from the start of `configuration` to that of the next known one.
    pub(super) fn possible_slots(&self, configuration: Configuration) -> Range<Slot> {
        let next = self.ends.keys().find(|&&known| known > configuration);
        configuration.first_slot()..next.map_or(Slot(u32::MAX), |next| next.first_slot())
    }

    /// Records that `slot` belongs to `configuration`, and with it all earlier slots from the start
    /// of that configuration. Returns those of them that were not known before.
    pub(super) fn record_slot(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        slot: Slot,
    ) -> Range<Slot> {
        let old_end = self.end_of_known_slots(ctx, configuration);
        let new_end = old_end.max(slot.next());
        self.ends.insert(configuration, new_end);
        old_end..new_end
    }

    pub(super) fn mark_adopted(&mut self, ctx: &ProtocolContext, configuration: Configuration) {
        if ctx.cluster.is_reconfigurable() {
            self.adopted.insert(configuration);
        }
    }

    pub(super) fn clear_adopted(&mut self) {
        self.adopted.clear();
    }

    fn iter_latest_first(&self) -> impl Iterator<Item = Configuration> {
        let learned = self.ends.keys().rev().copied();
        learned.chain([Configuration::Initial])
    }

    /// Returns the slot after the last one that is known to belong to `configuration`.
    fn end_of_known_slots(&self, ctx: &ProtocolContext, configuration: Configuration) -> Slot {
        let certain = match configuration {
            // No reconfiguration can take effect within the first window.
            Configuration::Initial => ctx.config.first_slot.plus(ctx.config.window),
            Configuration::Installed { first_slot, .. } => first_slot,
        };
        let learned = self.ends.get(&configuration).copied();
        learned.map_or(certain, |learned| learned.max(certain))
    }
}
