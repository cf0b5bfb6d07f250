//! The *twin* of a process that a replay adds: the old process whose fate it shares.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use itertools::Itertools;

use crate::engine::protocol::{Cluster, ProcessId};
use crate::engine::sim::{ActionClass, Machine, Step, World};

/// The twin of each added process.
#[derive(Clone)]
pub(super) struct Twins {
    cluster: Cluster,
    /// The twin, and then the processes that stand in for it while it is down.
    candidates: BTreeMap<ProcessId, Vec<ProcessId>>,
}

impl Twins {
    /// Deals out the processes that `new` adds among those of `old`, which takes `steps`.
    ///
    /// They are dealt evenly, so any two of three acceptors, with their twins, are still a majority
    /// of five, seven or nine. Those with the fewest faults go first, so that a fault stays
    /// the size that the user gave it. A crash is never shared.
    pub(super) fn new(old: Cluster, new: Cluster, steps: &[&Step]) -> Self {
        let is_crash = |step: &&&Step| {
            matches!(step.action.class(), ActionClass::Crash(_) | ActionClass::Restart(_))
        };
        let failures = steps.iter().filter(is_crash);
        let crashed: BTreeSet<_> = failures.flat_map(|it| it.action.involved_processes()).collect();
        let partitions =
            steps.iter().filter_map(|it| it.after.world.partition()).dedup().collect_vec();
        let cut_links = |process| {
            let links = partitions.iter().cartesian_product(old.processes().collect_vec());
            links
                .filter(|&(cut, peer)| !cut.connects(process, peer) || !cut.connects(peer, process))
                .count()
        };
        let [old_members, new_members] = [old, new].map(|it| Cluster { standby: 0, ..it });
        let mut candidates = BTreeMap::new();
        for added in new_members.processes().filter(|&it| !old_members.contains(it)) {
            let peers =
                old_members.processes().filter(|it| discriminant(it) == discriminant(&added));
            // A2, then A0: the usual quorum, A0 and A1, must not get more twins than it needs.
            let mut peers = peers
                .sorted_by_cached_key(|it| {
                    (cut_links(*it), crashed.contains(it), it.index() % 2, Reverse(*it))
                })
                .collect_vec();
            let turn = usize::from(added.index()).checked_rem(peers.len());
            peers.rotate_left(turn.unwrap_or(0));
            candidates.insert(added, peers);
        }
        Self { cluster: new, candidates }
    }

    pub(super) fn added(&self) -> impl Iterator<Item = ProcessId> {
        self.candidates.keys().copied()
    }

    pub(super) fn is_added(&self, process: impl Into<ProcessId>) -> bool {
        self.candidates.contains_key(&process.into())
    }

    /// Returns the twin of `process` when the original is at `world`. An old process is its own.
    pub(super) fn of(&self, process: ProcessId, world: &World) -> ProcessId {
        let candidates = self.candidates.get(&process).into_iter().flatten().copied();
        candidates.find_or_first(|&it| world.is_up(it)).unwrap_or(process)
    }

    /// Like [`Self::of`], for a whole machine.
    pub(super) fn of_machine(&self, machine: Machine, world: &World) -> Machine {
        let twin = machine.processes().next().map(|it| self.of(it, world));
        twin.map_or(machine, |it| Machine::hosting(it, self.cluster))
    }
}
