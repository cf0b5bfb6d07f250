//! The leader's part in reconfiguration: one ballot, and a phase 1 for each configuration.
//!
//! Figure 7 is the case of a single configuration, [`Membership::Fixed`].

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crate::protocol::{Configuration, Effects, LeaderBranch, ProtocolContext, Scout, Slot};

use super::Leader;

impl Leader {
    /// Starts to keep track of configurations, when the first reconfiguration of a run is requested.
    ///
    /// All proposals so far must be for slots that this reconfiguration can't affect.
    pub fn track_configurations(&mut self) {
        let Membership::Fixed = self.membership else {
            return;
        };
        let last_proposal = self.proposals.last_key_value();
        let end = last_proposal.map(|(slot, _)| (Configuration::Initial, slot.next()));
        self.membership = Membership::Reconfigurable(Box::new(KnownConfigurations {
            ends: end.into_iter().collect(),
            adopted: self.adopted_configurations().collect(),
        }));
    }

    /// Returns the latest configuration that the leader knows of.
    pub fn latest_configuration(&self) -> Configuration {
        self.membership.latest()
    }

    /// Returns the configurations in which the leader is active: none if it is passive.
    pub fn active_configurations(&self) -> impl Iterator<Item = Configuration> {
        self.adopted_configurations().filter(|_| self.active)
    }

    /// Returns the configuration in which the leader, if active, runs phase 2 for `slot`. Returns
    /// `None` if that configuration is unknown or has not adopted `ballot_num`.
    pub fn phase2_configuration(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        self.membership.phase2_configuration(ctx, slot)
    }

    /// Returns `true` unless the leader has a command for `slot` and knows its configuration. A
    /// command that phase 1 reported doesn't say which that is.
    pub fn needs_proposal_for(&self, ctx: &ProtocolContext, slot: Slot) -> bool {
        let known = self.membership.known();
        !self.proposals.contains_key(&slot)
            || known.is_some_and(|known| known.configuration_of(ctx, slot).is_none())
    }

    /// Returns the configurations that the leader knows to have adopted `ballot_num`.
    fn adopted_configurations(&self) -> impl Iterator<Item = Configuration> {
        self.membership.adopted_configurations(self.active)
    }

    /// Returns why the adoption of `ballot_num` by `configuration` must be ignored, if it must.
    /// Figure 7 has no such case, because it spawns one scout per ballot.
    pub(super) fn reason_to_ignore_adoption_by(
        &self,
        configuration: Configuration,
    ) -> Option<LeaderBranch> {
        // Invariant C1: a second `pmax` could change a proposal that already has a commander.
        if self.adopted_configurations().any(|it| it == configuration) {
            return Some(LeaderBranch::AdoptedTwice { configuration });
        }
        // If the leader became active again, the proposals that it has since recorded for the other
        // configurations would never get commanders.
        if !self.active && self.adopted_configurations().next().is_some() {
            return Some(LeaderBranch::AdoptedAfterSteppingDown);
        }
        None
    }

    /// Returns the slots that may belong to `configuration`, and have not been garbage collected.
    pub(super) fn open_slots_of(&self, configuration: Configuration) -> Range<Slot> {
        let Range { start, end } = self.membership.possible_slots(configuration);
        start.max(self.gc_slot).min(end)..end
    }

    /// Learns from a proposal that `slot` belongs to `configuration`.
    pub(super) fn learn_configuration(
        &mut self,
        ctx: &ProtocolContext,
        configuration: Configuration,
        slot: Slot,
        effects: &mut Effects,
    ) {
        let Membership::Reconfigurable(known) = &mut self.membership else {
            return;
        };
        let previous = known.latest_unadopted();
        let new_slots = known.record_configuration_through(ctx, configuration, slot);
        let is_new_configuration = known.latest_unadopted() != previous;
        if self.active {
            // Phase 1 may have reported pvalues for slots whose configuration was still unknown.
            for (&slot, &command) in self.proposals.clone().range(new_slots) {
                if self.phase2_configuration(ctx, slot) == Some(configuration) {
                    effects.record_branch(LeaderBranch::ProposalResumed { slot });
                    self.spawn_commander(ctx, slot, command, effects);
                }
            }
        }
        if is_new_configuration && self.is_active_or_campaigning() {
            self.scout_next_configuration(ctx, effects);
        }
    }

    /// Runs phase 1 of `ballot_num` in the latest configuration that has yet to adopt it, if any,
    /// replacing the scout for another one.
    pub(super) fn scout_next_configuration(
        &mut self,
        ctx: &ProtocolContext,
        effects: &mut Effects,
    ) {
        let Some(configuration) = self.membership.next_to_scout() else {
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
        effects.record_branch(LeaderBranch::ScoutConfiguration {
            ballot,
            configuration,
        });
        let scout = Scout::spawn(ctx, ballot, configuration, effects);
        self.scouts.insert(ballot, scout);
    }
}

/// A leader's knowledge of which acceptors decide each slot, and which have adopted its ballot.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Membership {
    /// [`Configuration::Initial`] decides every slot, because no reconfiguration has been requested.
    ///
    /// It adopts a ballot at most once, so the leader's `active` is the only record needed. Any
    /// other would make the model checker tell equivalent states apart.
    Fixed,
    /// Reconfiguration commands can replace the acceptors.
    Reconfigurable(Box<KnownConfigurations>),
}

impl Membership {
    pub(super) fn new(ctx: &ProtocolContext) -> Self {
        if ctx.has_reconfiguration() {
            Self::Reconfigurable(Box::default())
        } else {
            Self::Fixed
        }
    }

    /// Records that `configuration` has completed phase 1 of `ballot_num`.
    pub(super) fn record_adoption(&mut self, configuration: Configuration) {
        if let Self::Reconfigurable(known) = self {
            known.adopted.insert(configuration);
        }
    }

    /// Records that no configuration has adopted `ballot_num`, because it is new.
    pub(super) fn forget_adoptions(&mut self) {
        if let Self::Reconfigurable(known) = self {
            known.adopted.clear();
        }
    }

    /// Returns the slots from the start of `configuration` to that of the next known one.
    fn possible_slots(&self, configuration: Configuration) -> Range<Slot> {
        let next = self.learned().find(|&known| known > configuration);
        configuration.first_slot()..next.map_or(Slot(u32::MAX), Configuration::first_slot)
    }

    fn latest(&self) -> Configuration {
        self.learned().next_back().unwrap_or(Configuration::Initial)
    }

    fn next_to_scout(&self) -> Option<Configuration> {
        self.known()?.latest_unadopted()
    }

    fn adopted_configurations(&self, is_active: bool) -> impl Iterator<Item = Configuration> {
        let (fixed, recorded) = match self {
            Self::Fixed => (is_active.then_some(Configuration::Initial), None),
            Self::Reconfigurable(known) => (None, Some(&known.adopted)),
        };
        recorded.into_iter().flatten().copied().chain(fixed)
    }

    fn phase2_configuration(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        match self {
            Self::Fixed => Some(Configuration::Initial),
            Self::Reconfigurable(known) => known
                .configuration_of(ctx, slot)
                .filter(|configuration| known.adopted.contains(configuration)),
        }
    }

    /// Returns the configurations that proposals have named, earliest first.
    fn learned(&self) -> impl DoubleEndedIterator<Item = Configuration> {
        let known = self.known().into_iter();
        known.flat_map(|known| known.ends.keys().copied())
    }

    fn known(&self) -> Option<&KnownConfigurations> {
        match self {
            Self::Fixed => None,
            Self::Reconfigurable(known) => Some(known),
        }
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

    /// Records that `slot` belongs to `configuration`, and with it all earlier slots from the start
    /// of that configuration. Returns those of them that were not known before.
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
