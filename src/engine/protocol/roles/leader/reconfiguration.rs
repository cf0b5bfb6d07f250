//! The leader's part in reconfiguration: one ballot, and a phase 1 for each configuration.
//!
//! A *configuration* is the set of acceptors that decides a range of slots. Figure 7 of the PMMC
//! paper is the case of a single configuration, in which the leader's `configurations` is `None`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::Leader;
use crate::engine::protocol::{
    Configuration, HandlerOutput, LeaderBranch, ProtocolContext, Scout, Slot,
};

impl Leader {
    /// Starts tracking configurations, unless the leader already does. The simulator calls this on
    /// every leader whenever a reconfiguration command is created.
    ///
    /// All proposals so far must be for slots that this reconfiguration can't affect.
    pub(crate) fn track_configurations(&mut self) {
        if self.configurations.is_some() {
            return;
        }
        let last_proposal = self.proposals.last_key_value();
        let end = last_proposal.map(|(slot, _)| (Configuration::Initial, slot.next()));
        self.configurations = Some(Box::new(KnownConfigurations {
            end_slots: end.into_iter().collect(),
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

    /// Returns `true` if the leader lacks the command or the configuration of `slot`. It can learn
    /// the command from a `p1b`, but the configuration only from a replica's proposal.
    pub(crate) fn needs_proposal_for(&self, ctx: &ProtocolContext, slot: Slot) -> bool {
        let known = self.configurations.as_ref();
        !self.proposals.contains_key(&slot)
            || known.is_some_and(|known| known.configuration_of(ctx, slot).is_none())
    }

    /// Returns the configurations that the leader knows to have adopted `ballot_num`.
    fn adopted_configurations(&self) -> impl Iterator<Item = Configuration> {
        let recorded_adoptions = self.configurations.iter().flat_map(|known| &known.adopted);
        let is_adopted_by_initial = self.configurations.is_none() && self.active;
        recorded_adoptions.copied().chain(is_adopted_by_initial.then_some(Configuration::Initial))
    }

    /// Returns the configurations that proposals have named, earliest first.
    fn learned_configurations(&self) -> impl DoubleEndedIterator<Item = Configuration> {
        self.configurations.iter().flat_map(|known| known.end_slots.keys().copied())
    }

    /// Records that no configuration has adopted the new `ballot_num` yet.
    pub(super) fn forget_adoptions(&mut self) {
        if let Some(known) = &mut self.configurations {
            known.adopted.clear();
        }
    }

    /// Returns the reason to ignore an `adopted` message from `configuration`, or `None` if the
    /// adoption counts. Figure 7 needs no such check, because it spawns one scout per ballot.
    pub(super) fn reason_to_ignore_adoption_by(
        &self,
        configuration: Configuration,
    ) -> Option<LeaderBranch> {
        // Handling `adopted` again could replace a proposal that already has a commander. Invariant
        // C1 allows only one commander per ballot and slot.
        if self.adopted_configurations().any(|adopted| adopted == configuration) {
            return Some(LeaderBranch::AdoptedTwice { configuration });
        }
        // The leader was active in this ballot, but has been preempted, and now only stores new
        // proposals. This `adopted` would reactivate it and spawn commanders only for the slots of
        // `configuration`. Proposals stored for other configurations would get none.
        if !self.active && self.adopted_configurations().next().is_some() {
            return Some(LeaderBranch::AdoptedAfterSteppingDown);
        }
        None
    }

    /// Returns the slots from the start of `configuration` to the start of the next known
    /// configuration. Garbage-collected slots are left out.
    pub(super) fn uncollected_slots_of(&self, configuration: Configuration) -> Range<Slot> {
        let next = self.learned_configurations().find(|&other| other > configuration);
        let end = next.map_or(Slot(u32::MAX), Configuration::first_slot);
        configuration.first_slot().max(self.gc_slot).min(end)..end
    }

    /// Learns from a proposal that `slot` belongs to `configuration`. Spawns any commanders that
    /// were waiting to learn that. If the configuration is new and needs phase 1, also spawns a
    /// scout.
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
        let previous_unadopted = known.latest_unadopted();
        let new_slots = known.record_configuration_through(ctx, configuration, slot);
        let is_new_configuration = known.latest_unadopted() != previous_unadopted;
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

    /// Runs phase 1 of `ballot_num` in the latest configuration that has yet to adopt it, if any.
    /// The new scout replaces a scout that is asking another configuration.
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
        if self.uncollected_slots_of(configuration).is_empty() {
            return;
        }
        let ballot = self.ballot_num;
        let running_scout = self.scouts.get(&ballot);
        if running_scout.is_some_and(|scout| scout.configuration == configuration) {
            return;
        }
        output.record_branch(LeaderBranch::ScoutConfiguration { ballot, configuration });
        let scout = Scout::spawn(ctx, ballot, configuration, output);
        self.scouts.insert(ballot, scout);
    }
}

/// The configurations that a leader has learned from proposals.
///
/// If the highest slot proposed for a configuration is 7, the leader must not assume that slot 8
/// belongs to it too. Slot 8 may begin a configuration that the leader has not heard of.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub(super) struct KnownConfigurations {
    /// For each configuration, the slot after the highest one proposed for it.
    end_slots: BTreeMap<Configuration, Slot>,
    /// The configurations that have completed phase 1 of `ballot_num`. A new ballot clears the set,
    /// but a preemption alone does not: repeating phase 1 in the same ballot could put a second
    /// command in a slot (invariant C1).
    pub(super) adopted: BTreeSet<Configuration>,
}

impl KnownConfigurations {
    /// Returns the next configuration to scout. The latest goes first because the acceptors of an
    /// earlier one may have been shut down for good.
    fn latest_unadopted(&self) -> Option<Configuration> {
        self.iter_latest_first().find(|configuration| !self.adopted.contains(configuration))
    }

    /// Returns the configuration that `slot` is known to belong to.
    fn configuration_of(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        self.iter_latest_first()
            .find(|configuration| configuration.first_slot() <= slot)
            .filter(|&configuration| slot < self.end_of_known_slots(ctx, configuration))
    }

    /// Records that `configuration` extends at least through `slot`. Returns the slots whose
    /// configuration was unknown until now.
    fn record_configuration_through(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        slot: Slot,
    ) -> Range<Slot> {
        let old_end = self.end_of_known_slots(ctx, configuration);
        let new_end = old_end.max(slot.next());
        self.end_slots.insert(configuration, new_end);
        old_end..new_end
    }

    fn iter_latest_first(&self) -> impl Iterator<Item = Configuration> {
        let learned = self.end_slots.keys().rev().copied();
        learned.chain([Configuration::Initial])
    }

    /// Returns the slot after the last one that is known to belong to `configuration`.
    fn end_of_known_slots(&self, ctx: &ProtocolContext, configuration: Configuration) -> Slot {
        let minimum_end = match configuration {
            // No reconfiguration can take effect within the first window.
            Configuration::Initial => ctx.options.first_slot.plus(ctx.options.window),
            Configuration::Installed { first_slot, .. } => first_slot,
        };
        let proposed_end = self.end_slots.get(&configuration).copied();
        proposed_end.map_or(minimum_end, |end| end.max(minimum_end))
    }
}
