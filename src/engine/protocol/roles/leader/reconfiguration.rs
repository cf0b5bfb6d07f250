//! The leader's part in reconfiguration: one ballot, and a phase 1 for each configuration.
//!
//! A *configuration* is the set of acceptors that decides a range of slots. Figure 7 is the case of
//! a single configuration, in which the leader's `configurations` is `None`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Leader;
use crate::engine::protocol::{
    Configuration, HandlerOutput, LeaderBranch, ProtocolContext, Scout, Slot,
};

impl Leader {
    /// Starts to keep track of configurations, when the first reconfiguration of a run is
    /// requested.
    ///
    /// All proposals so far must be for slots that this reconfiguration can't affect.
    pub fn track_configurations(&mut self) {
        if self.configurations.is_some() {
            return;
        }
        let last_proposal = self.proposals.last_key_value();
        let end = last_proposal.map(|(slot, _)| (Configuration::Initial, slot.next()));
        self.configurations = Some(Box::new(KnownConfigurations {
            ends: end.into_iter().collect(),
            adopted: self.adopted_configurations().collect(),
        }));
    }

    /// Returns the latest configuration that the leader knows of.
    pub fn latest_configuration(&self) -> Configuration {
        self.learned_configurations().next_back().unwrap_or_default()
    }

    /// Returns the configurations in which the leader is active: none if it is passive.
    pub fn active_configurations(&self) -> impl Iterator<Item = Configuration> {
        self.adopted_configurations().filter(|_| self.active)
    }

    /// Returns the configuration in which the leader, if active, runs phase 2 for `slot`. Returns
    /// `None` if that configuration is unknown or has not adopted `ballot_num`.
    pub fn phase2_configuration(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        let Some(known) = &self.configurations else {
            return Some(Configuration::Initial);
        };
        known
            .configuration_of(ctx, slot)
            .filter(|configuration| known.adopted.contains(configuration))
    }

    /// Returns `true` if the leader lacks the command or the configuration of `slot`. Phase 1 can
    /// report a command, but only a replica's proposal names the slot's configuration.
    pub fn needs_proposal_for(&self, ctx: &ProtocolContext, slot: Slot) -> bool {
        let known = self.configurations.as_ref();
        !self.proposals.contains_key(&slot)
            || known.is_some_and(|known| known.configuration_of(ctx, slot).is_none())
    }

    /// Returns the configurations that the leader knows to have adopted `ballot_num`.
    fn adopted_configurations(&self) -> impl Iterator<Item = Configuration> {
        let recorded = self.configurations.iter().flat_map(|known| &known.adopted);
        let is_implied = self.configurations.is_none() && self.active;
        recorded.copied().chain(is_implied.then_some(Configuration::Initial))
    }

    /// Returns the configurations that proposals have named, earliest first.
    fn learned_configurations(&self) -> impl DoubleEndedIterator<Item = Configuration> {
        self.configurations.iter().flat_map(|known| known.ends.keys().copied())
    }

    /// Records that no configuration has adopted `ballot_num`, because it is new.
    pub(super) fn forget_adoptions(&mut self) {
        if let Some(known) = &mut self.configurations {
            known.adopted.clear();
        }
    }

    /// Returns why the adoption of `ballot_num` by `configuration` must be ignored, if it must.
    /// Figure 7 has no such case, because it spawns one scout per ballot.
    pub(super) fn reason_to_ignore_adoption_by(
        &self,
        configuration: Configuration,
    ) -> Option<LeaderBranch> {
        // Invariant C1: a second `pmax` could change a proposal that already has a commander.
        if self.adopted_configurations().any(|adopted| adopted == configuration) {
            return Some(LeaderBranch::AdoptedTwice { configuration });
        }
        // The leader was active in this ballot, and has been preempted. If it became active again,
        // the proposals that it has since recorded for other configurations would get no
        // commanders.
        if !self.active && self.adopted_configurations().next().is_some() {
            return Some(LeaderBranch::AdoptedAfterSteppingDown);
        }
        None
    }

    /// Returns the slots that may belong to `configuration`, and have not been garbage collected.
    pub(super) fn open_slots_of(&self, configuration: Configuration) -> Range<Slot> {
        let next = self.learned_configurations().find(|&other| other > configuration);
        let end = next.map_or(Slot(u32::MAX), Configuration::first_slot);
        configuration.first_slot().max(self.gc_slot).min(end)..end
    }

    /// Learns from a proposal that `slot` belongs to `configuration`.
    pub(super) fn learn_configuration(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        slot: Slot,
        output: &mut HandlerOutput,
    ) {
        let Some(known) = &mut self.configurations else {
            return;
        };
        let previous = known.latest_unadopted();
        let new_slots = known.record_configuration_through(ctx, configuration, slot);
        let is_new_configuration = known.latest_unadopted() != previous;
        if self.active {
            // Phase 1 may have reported pvalues for slots whose configuration was still unknown.
            for (&slot, &command) in self.proposals.clone().range(new_slots) {
                if self.phase2_configuration(ctx, slot) == Some(configuration) {
                    output.record_branch(LeaderBranch::ProposalResumed { slot });
                    self.spawn_commander(ctx, slot, command, output);
                }
            }
        }
        if is_new_configuration && self.is_active_or_campaigning() {
            self.scout_next_configuration(ctx, output);
        }
    }

    /// Runs phase 1 of `ballot_num` in the latest configuration that has yet to adopt it, if any,
    /// in place of any scout that is asking another configuration.
    pub(super) fn scout_next_configuration(
        &mut self,
        ctx: &ProtocolContext,
        output: &mut HandlerOutput,
    ) {
        let Some(configuration) =
            self.configurations.as_deref().and_then(KnownConfigurations::latest_unadopted)
        else {
            return;
        };
        if self.open_slots_of(configuration).is_empty() {
            return;
        }
        let ballot = self.ballot_num;
        let running = self.scouts.get(&ballot);
        if running.is_some_and(|scout| scout.configuration == configuration) {
            return;
        }
        output.record_branch(LeaderBranch::ScoutConfiguration { ballot, configuration });
        let scout = Scout::spawn(ctx, ballot, configuration, output);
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
    pub(super) adopted: BTreeSet<Configuration>,
}

impl KnownConfigurations {
    /// Returns the next configuration to scout. The latest goes first because the acceptors of an
    /// earlier one may have been shut down for good.
    fn latest_unadopted(&self) -> Option<Configuration> {
        self.iter_latest_first().find(|known| !self.adopted.contains(known))
    }

    /// Returns the configuration that `slot` is known to belong to.
    fn configuration_of(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        self.iter_latest_first()
            .find(|known| known.first_slot() <= slot)
            .filter(|&known| slot < self.end_of_known_slots(ctx, known))
    }

    /// Records that `slot` belongs to `configuration`, and with it all earlier slots from the start
    /// of that configuration. Returns the slots whose configuration was unknown until now.
    fn record_configuration_through(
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
            Configuration::Initial => ctx.options.first_slot.plus(ctx.options.window),
            Configuration::Installed { first_slot, .. } => first_slot,
        };
        let learned = self.ends.get(&configuration).copied();
        learned.map_or(certain, |learned| learned.max(certain))
    }
}
