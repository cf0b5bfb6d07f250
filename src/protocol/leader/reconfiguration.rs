//! The leader's part in reconfiguration: one ballot, and a phase 1 for each configuration.
//!
//! Figure 7 has none of this, because its acceptors never change.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::protocol::ballot::{Ballot, PValue, Slot};
use crate::protocol::collections::SharedSet;
use crate::protocol::configuration::Configuration;
use crate::protocol::context::ProtocolContext;
use crate::protocol::effects::Effects;
use crate::protocol::handler_branch::LeaderBranch;
use crate::protocol::scout::Scout;

use super::Leader;

impl Leader {
    /// Returns the latest configuration that the leader knows of.
    pub fn latest_configuration(&self) -> Configuration {
        let known = self.configurations.as_ref();
        let latest = known.and_then(|known| known.iter_latest_first().next());
        latest.unwrap_or(Configuration::Initial)
    }

    /// Returns the configurations in which the leader is active: none if it is passive.
    pub fn active_configurations(&self) -> impl Iterator<Item = Configuration> {
        let fixed = self
            .configurations
            .is_none()
            .then_some(Configuration::Initial);
        let adopted = self.configurations.iter().flat_map(|known| &known.adopted);
        adopted.copied().chain(fixed).filter(|_| self.active)
    }

    /// Returns the configuration in which the leader, if active, runs phase 2 for `slot`. Returns
    /// `None` if that configuration is unknown or has not adopted `ballot_num`.
    pub fn phase2_configuration(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        let Some(known) = &self.configurations else {
            return Some(Configuration::Initial);
        };
        let configuration = known.configuration_of(ctx, slot);
        configuration.filter(|configuration| known.adopted.contains(configuration))
    }

    /// Learns from a proposal that `slot` belongs to `configuration`.
    pub(super) fn learn_configuration(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        slot: Slot,
        effects: &mut Effects,
    ) {
        let Some(known) = &mut self.configurations else {
            return;
        };
        let previous = known.latest_unadopted();
        let newly_known = known.record_slot(ctx, configuration, slot);
        let next = known.latest_unadopted();
        if self.active {
            // Phase 1 may have reported pvalues for slots whose configuration was still unknown.
            self.spawn_commanders(ctx, newly_known, configuration, effects);
        }
        if self.is_leading()
            && next != previous
            && let Some(next) = next
        {
            self.scout_configuration(ctx, next, effects);
        }
    }

    /// Handles `adopted` for the slots of `configuration`, and then scouts the next one. If the
    /// acceptors never change, Figure 7's handler does all the work.
    pub(super) fn route_adopted(
        &mut self,
        ctx: &ProtocolContext,
        ballot: Ballot,
        pvalues: &SharedSet<PValue>,
        configuration: Configuration,
        effects: &mut Effects,
    ) {
        let Some(known) = &mut self.configurations else {
            return self.on_adopted(ctx, ballot, pvalues, effects);
        };
        let ballot_num = self.ballot_num;
        let has_stepped_down = !self.active && !known.adopted.is_empty();
        if ballot != ballot_num || has_stepped_down || known.adopted.contains(&configuration) {
            effects.record_branch(LeaderBranch::AdoptedStale { ballot, ballot_num });
            return;
        }
        known.adopted.insert(configuration);
        let slots = known.possible_slots(configuration);
        let next = known.latest_unadopted();

        effects.record_branch(LeaderBranch::Adopted { ballot });
        self.merge_pmax_into_proposals(ctx, pvalues, slots.clone(), effects);
        self.spawn_commanders(ctx, slots, configuration, effects);
        self.active = true;
        if let Some(next) = next {
            self.scout_configuration(ctx, next, effects);
        }
    }

    /// Records that no configuration has adopted `ballot_num`, because it is new.
    pub(super) fn forget_adoptions(&mut self) {
        if let Some(known) = &mut self.configurations {
            known.adopted.clear();
        }
    }

    /// Spawns a commander for each proposal in `slots` that `configuration` is ready to decide.
    fn spawn_commanders(
        &mut self,
        ctx: &ProtocolContext,
        slots: Range<Slot>,
        configuration: Configuration,
        effects: &mut Effects,
    ) {
        for (&slot, &command) in self.proposals.clone().range(slots) {
            if self.phase2_configuration(ctx, slot) == Some(configuration) {
                self.spawn_commander(ctx, slot, command, configuration, effects);
            }
        }
    }

    /// Runs phase 1 of `ballot_num` in `configuration`, replacing any scout for another one.
    fn scout_configuration(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        effects: &mut Effects,
    ) {
        let ballot = self.ballot_num;
        let running = self.scouts.get(&ballot);
        if running.is_some_and(|scout| scout.configuration == configuration) {
            return;
        }
        effects.record_branch(LeaderBranch::ScoutConfiguration {
            ballot,
            configuration,
        });
        let scout = Scout::spawn(ctx, ballot, configuration, effects);
        self.scouts.insert(ballot, scout);
    }
}

/// The configurations that a leader has learned from proposals.
///
/// A leader must not assume that a configuration extends beyond the slots proposed for it, because
/// it may not have heard of the next one.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(super) struct KnownConfigurations {
    /// For each configuration, the slot after the highest one proposed for it.
    ends: BTreeMap<Configuration, Slot>,
    /// The configurations that have completed phase 1 of `ballot_num`. A preemption does not clear
    /// this: a second phase 1 in one ballot could put a second command in a slot (invariant C1).
    adopted: BTreeSet<Configuration>,
}

impl KnownConfigurations {
    /// Returns the next configuration to scout. The latest goes first because the acceptors of an
    /// earlier one may have been shut down for good.
    fn latest_unadopted(&self) -> Option<Configuration> {
        self.iter_latest_first()
            .find(|known| !self.adopted.contains(known))
    }

    /// Returns the configuration that `slot` is known to belong to.
    fn configuration_of(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        self.iter_latest_first()
            .find(|known| known.first_slot() <= slot)
            .filter(|&known| slot < self.end_of_known_slots(ctx, known))
    }

    /// Returns the slots from the start of `configuration` to that of the next known one.
    fn possible_slots(&self, configuration: Configuration) -> Range<Slot> {
        let next = self.ends.keys().find(|&&known| known > configuration);
        configuration.first_slot()..next.map_or(Slot(u32::MAX), |next| next.first_slot())
    }

    /// Records that `slot` belongs to `configuration`, and with it all earlier slots from the start
    /// of that configuration. Returns those of them that were not known before.
    fn record_slot(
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
