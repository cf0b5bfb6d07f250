//! Decides what happens to the added processes when a run is replayed in a larger cluster.
//!
//! The original run has no steps for an added process, such as A3 after going from three acceptors
//! to five. A3 therefore imitates an old process of the same role, its *template*. A3 joins the
//! template's side of a partition, and gets a message whenever the template does.
//!
//! Not everything is imitated. For example, an added process doesn't crash with its template, and
//! an added leader stays connected if a partition cuts only its template's links.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use itertools::Itertools;

use crate::engine::protocol::{Cluster, ProcessId};
use crate::engine::sim::{ActionClass, Machine, Partition, Step, World};

/// The template of each added process.
#[derive(Clone)]
pub(super) struct Templates {
    new_cluster: Cluster,
    /// The possible templates of each added process, best first. In any given state, the template
    /// is the first candidate that is up.
    candidates: BTreeMap<ProcessId, Vec<ProcessId>>,
}

impl Templates {
    /// Picks templates for the processes that `new` adds to `old`. `steps` is the original run.
    ///
    /// Templates are assigned round-robin, so that a majority in the original usually stays a
    /// majority in the replay. For example, any two of three acceptors, together with their
    /// imitators, are a majority of five, seven or nine. The processes with the fewest faults are
    /// used as templates first, so that few added processes inherit a fault.
    pub(super) fn new(old: Cluster, new: Cluster, steps: &[&Step]) -> Self {
        let crashed = crashed_or_restarted_processes(steps);
        let partitions =
            steps.iter().filter_map(|step| step.after.world.partition()).dedup().collect_vec();
        let rank = |process: &ProcessId| {
            let cut_links = count_cut_links(*process, old, &partitions);
            let has_crashed = crashed.contains(process);
            // The tiebreak orders three acceptors as A2, A0, A1. In a cluster of five, A3 then
            // imitates A2, and A4 imitates A0. Most runs use A0 and A1 as their quorum. In the
            // replay, that quorum becomes A0, A1 and A4, which is exactly a majority of five.
            let tiebreak = (process.index() % 2, Reverse(*process));
            (cut_links, has_crashed, tiebreak)
        };
        let without_standby = |cluster| Cluster { standby: 0, ..cluster };
        let [old_members, new_members] = [old, new].map(without_standby);
        let mut candidates = BTreeMap::new();
        for added in new_members.processes().filter(|&process| !old_members.contains(process)) {
            let has_same_role = |process: &ProcessId| discriminant(process) == discriminant(&added);
            let mut peers = old_members.processes().filter(has_same_role).collect_vec();
            peers.sort_by_cached_key(rank);
            let turn = usize::from(added.index()).checked_rem(peers.len()).unwrap_or(0);
            peers.rotate_left(turn);
            candidates.insert(added, peers);
        }
        Self { new_cluster: new, candidates }
    }

    pub(super) fn added_processes(&self) -> impl Iterator<Item = ProcessId> {
        self.candidates.keys().copied()
    }

    pub(super) fn is_added(&self, process: impl Into<ProcessId>) -> bool {
        self.candidates.contains_key(&process.into())
    }

    /// Returns the template of `process` in `world`, a state of the original run. An old process is
    /// its own template.
    pub(super) fn template_of(&self, process: ProcessId, world: &World) -> ProcessId {
        let candidates = self.candidates.get(&process).into_iter().flatten().copied();
        candidates.find_or_first(|&candidate| world.is_up(candidate)).unwrap_or(process)
    }

    /// Returns the machine that `machine` imitates when `partition` happens in `world`. Imitating a
    /// machine means having the same links cut.
    ///
    /// That is normally the template of `machine`. If the template is a leader and the partition
    /// cuts only that leader's links, the result is `machine` itself. An added leader then stays
    /// connected, so that it can take over.
    pub(super) fn template_in_partition(
        &self,
        machine: Machine,
        partition: &Partition,
        world: &World,
    ) -> Machine {
        let template = machine.processes().next().map(|process| self.template_of(process, world));
        let template =
            template.map_or(machine, |template| Machine::hosting(template, self.new_cluster));
        let is_leader = matches!(template, Machine::Process(ProcessId::Leader(_)));
        if is_leader && partition.cuts_only_links_of(template) { machine } else { template }
    }
}

fn crashed_or_restarted_processes(steps: &[&Step]) -> BTreeSet<ProcessId> {
    steps
        .iter()
        .filter(|step| {
            matches!(step.action.class(), ActionClass::Crash(_) | ActionClass::Restart(_))
        })
        .flat_map(|step| step.action.involved_processes())
        .collect()
}

/// Counts the links of `process` that are cut in either direction, summed over `partitions`.
fn count_cut_links(process: ProcessId, cluster: Cluster, partitions: &[&Partition]) -> usize {
    cluster
        .processes()
        .cartesian_product(partitions)
        .filter(|&(peer, partition)| {
            !partition.connects(process, peer) || !partition.connects(peer, process)
        })
        .count()
}
