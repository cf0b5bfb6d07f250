//! Network partitions, stored as the set of links that they cut.
//!
//! A *link* leads from one machine to another, in one direction. For display, the cut links are
//! turned back into *groupings* such as `L0 A0 | L1 A1 A2`, whose groups can't reach one another.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use itertools::{Itertools, iproduct};

use super::Machine;
use crate::engine::protocol::{Cluster, ProcessId, ServerId};
use crate::engine::wording::comma_separated;

/// A non-empty set of cut links. A message that is sent over a cut link is lost. A message that was
/// already in flight waits until the link is restored. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Partition {
    /// Pairs of a sender and a receiver.
    cut_links: Arc<BTreeSet<(Machine, Machine)>>,
}

/// One grouping: disjoint groups of machines that can't reach one another.
type PartitionGroups = Vec<BTreeSet<Machine>>;

impl Partition {
    /// Creates a partition that cuts every link between different `groups`.
    ///
    /// Returns `None` if there are fewer than two groups, a group is empty, or two groups overlap.
    pub fn new(groups: impl IntoIterator<Item = BTreeSet<Machine>>) -> Option<Self> {
        let mut links = BTreeSet::new();
        let mut in_earlier_groups: BTreeSet<Machine> = BTreeSet::new();
        for group in groups {
            if group.is_empty() || !group.is_disjoint(&in_earlier_groups) {
                return None;
            }
            links.extend(links_between(&in_earlier_groups, &group));
            links.extend(links_between(&group, &in_earlier_groups));
            in_earlier_groups.extend(group);
        }
        Self::from_links(links)
    }

    /// Creates a partition that cuts the links from `senders` to `receivers`, but not those in the
    /// other direction.
    ///
    /// Returns `None` if a group is empty or the groups overlap.
    pub fn one_way(senders: &BTreeSet<Machine>, receivers: &BTreeSet<Machine>) -> Option<Self> {
        if !senders.is_disjoint(receivers) {
            return None;
        }
        Self::from_links(links_between(senders, receivers).collect())
    }

    fn from_links(cut_links: BTreeSet<(Machine, Machine)>) -> Option<Self> {
        (!cut_links.is_empty()).then(|| Self { cut_links: Arc::new(cut_links) })
    }

    /// Returns the partition that also cuts the links of `other`.
    #[must_use]
    pub fn union(mut self, other: &Self) -> Self {
        Arc::make_mut(&mut self.cut_links).extend(other.cut_links.iter());
        self
    }

    /// Restores the links that `other` cuts. Returns `None` if no cut link remains.
    pub fn difference(&self, other: &Self) -> Option<Self> {
        Self::from_links(&*self.cut_links - &other.cut_links)
    }

    /// Returns `true` if this partition cuts every link that `other` cuts.
    pub(crate) fn cuts_all_links_of(&self, other: &Self) -> bool {
        other.cut_links.is_subset(&self.cut_links)
    }

    /// Returns the links that work again if `next` replaces this partition. Returns `None` if there
    /// are none, or if `next` also cuts other links.
    pub(crate) fn links_restored_by(&self, next: &Self) -> Option<Self> {
        self.difference(next).filter(|_| self.cuts_all_links_of(next))
    }

    /// Returns `true` if every cut link leads to or from `machine`.
    pub(crate) fn cuts_only_links_of(&self, machine: Machine) -> bool {
        self.cut_links.iter().all(|&(from, to)| from == machine || to == machine)
    }

    /// Returns `true` unless the link from `from` to `to` is cut.
    pub fn connects(&self, from: ProcessId, to: ProcessId) -> bool {
        // Depending on the cluster, `A0` is a machine of its own or runs on the server `S0`.
        let possible_hosts = |process: ProcessId| {
            let machines = [process.into(), Machine::Server(ServerId(process.index()))];
            machines.into_iter().filter(move |machine| machine.hosts(process))
        };
        !possible_hosts(from)
            .cartesian_product(possible_hosts(to))
            .any(|link| self.cut_links.contains(&link))
    }

    /// Translates this partition to another `cluster`. Each machine of `cluster` inherits the cut
    /// links of its `counterpart`. Returns `None` if no cut link remains.
    pub(crate) fn mapped_to_cluster(
        &self,
        cluster: Cluster,
        counterpart: impl Fn(Machine) -> Machine,
    ) -> Option<Self> {
        let machines = Machine::all(cluster).map(|machine| (machine, counterpart(machine)));
        let machines = machines.collect_vec();
        let links = iproduct!(&machines, &machines)
            .filter(|((_, from), (_, to))| self.cut_links.contains(&(*from, *to)))
            .map(|((from, _), (to, _))| (*from, *to));
        Self::from_links(links.collect())
    }

    /// Returns the machines that have at least one cut link.
    pub(crate) fn machines_with_cut_links(&self) -> BTreeSet<Machine> {
        self.cut_links.iter().flat_map(|(left, right)| [*left, *right]).collect()
    }

    fn cuts_reverse_link(&self, (from, to): (Machine, Machine)) -> bool {
        self.cut_links.contains(&(to, from))
    }

    /// Returns the groups, largest first. The result is empty if a link is cut in only one
    /// direction, or if no single grouping describes the cuts, as with `L0 | A0, L1 | A2`.
    pub(crate) fn groups_by_size(&self) -> PartitionGroups {
        let ([groups], []) = (&self.two_way_cuts()[..], &self.one_way_cuts()[..]) else {
            return Vec::new();
        };
        let mut groups = groups.clone();
        groups.sort_by_key(|group| Reverse(group.len()));
        groups
    }

    /// Returns the links that are cut in one direction only. In each `[senders, receivers]`, the
    /// link from every sender to every receiver is cut.
    pub(crate) fn one_way_cuts(&self) -> Vec<[BTreeSet<Machine>; 2]> {
        group_by_receivers(
            self.cut_links.iter().copied().filter(|&link| !self.cuts_reverse_link(link)),
        )
    }

    /// Returns groupings that together cover the links that are cut in both directions.
    ///
    /// One grouping is usually enough. Links that were cut one at a time may need several, chosen
    /// greedily.
    pub(crate) fn two_way_cuts(&self) -> Vec<PartitionGroups> {
        let links = self.cut_links.iter().copied().filter(|&link| self.cuts_reverse_link(link));
        let mut groupings = Vec::new();
        let mut rest = Self::from_links(links.collect());
        while let Some(remaining) = rest {
            let groups = remaining.groups_approximating_cut_links();
            rest = Self::new(groups.clone()).and_then(|cut| remaining.difference(&cut));
            groupings.push(groups);
        }
        groupings
    }

    /// Returns a grouping that describes this partition exactly. If there is none, returns two
    /// groups that cover many of the cut links. Each link must be cut in both directions.
    fn groups_approximating_cut_links(&self) -> PartitionGroups {
        // Machines that are cut off from the same machines form a group.
        let mut cuts = group_by_receivers(self.cut_links.iter().copied());
        let groups: BTreeSet<_> = cuts.iter().map(|[group, _]| group.clone()).collect();
        let machine_count: usize = groups.iter().map(BTreeSet::len).sum();
        if cuts.iter().all(|[group, others]| group.len() + others.len() == machine_count) {
            return groups.into_iter().collect();
        }
        // Of equally large splits, prefer the one that belongs to the last machine.
        cuts.sort_by_key(|[group, _]| group.last().copied());
        let splits = cuts.iter().map(|[_, others]| {
            let cut_off = cuts.iter().filter(|[_, unreachable]| others.is_subset(unreachable));
            vec![cut_off.flat_map(|[group, _]| group).copied().collect(), others.clone()]
        });
        splits
            .max_by_key(|split: &PartitionGroups| split[0].len() * split[1].len())
            .unwrap_or_default()
    }
}

/// Returns `links` as pairs of `[senders, receivers]`, in which each sender has links to exactly
/// those receivers. `links` must be sorted by sender.
fn group_by_receivers(
    links: impl Iterator<Item = (Machine, Machine)>,
) -> Vec<[BTreeSet<Machine>; 2]> {
    let mut senders_by_receivers: BTreeMap<_, BTreeSet<Machine>> = BTreeMap::new();
    for (sender, links) in &links.chunk_by(|&(sender, _)| sender) {
        let receivers = links.map(|(_, receiver)| receiver).collect();
        senders_by_receivers.entry(receivers).or_default().insert(sender);
    }
    senders_by_receivers.into_iter().map(|(receivers, senders)| [senders, receivers]).collect()
}

fn links_between(
    senders: &BTreeSet<Machine>,
    receivers: &BTreeSet<Machine>,
) -> impl Iterator<Item = (Machine, Machine)> {
    let links_from = |&sender| receivers.iter().map(move |&receiver| (sender, receiver));
    senders.iter().flat_map(links_from)
}

impl fmt::Display for Partition {
    /// Formats the cuts as the `partition` action writes them, separated by commas:
    /// `A0 L0 | A1 A2, A1 > L1`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (two_way, one_way) = (self.two_way_cuts(), self.one_way_cuts());
        let two_way = two_way.iter().map(|groups| format_groups(groups, " | "));
        let one_way = one_way.iter().map(|groups| format_groups(groups, " > "));
        f.write_str(&comma_separated(two_way.chain(one_way)))
    }
}

fn format_groups(groups: &[BTreeSet<Machine>], separator: &str) -> String {
    groups.iter().map(|group| group.iter().join(" ")).join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut(groups: &str) -> Partition {
        let machines =
            |group: &str| group.split_whitespace().map(|name| name.parse().unwrap()).collect();
        Partition::new(groups.split('|').map(machines)).unwrap()
    }

    #[test]
    fn links_can_be_cut_and_restored_individually() {
        let both = cut("L0 | A0").union(&cut("L1 | A2"));
        assert_eq!(both.two_way_cuts().len(), 2);
        let other = both.difference(&cut("L0 | A0")).unwrap();
        assert_eq!(other, cut("L1 | A2"));
        assert_eq!(other.difference(&cut("A2 | L1")), None);
    }

    #[test]
    fn cut_links_that_form_groups_are_shown_as_those_groups() {
        assert_eq!(cut("L0 | A0").union(&cut("L0 | A1")).two_way_cuts().len(), 1);
        assert_eq!(cut("R0 | R1 | C0").to_string(), "C0 | R0 | R1");
        let overlapping_cuts = cut("R0 L0 A0 | R1 L1 A1 A2").union(&cut("L1 | A2"));
        assert_eq!(overlapping_cuts.two_way_cuts().len(), 2);
        assert!(!overlapping_cuts.connects(process("A2"), process("L1")));
        assert!(overlapping_cuts.connects(process("A1"), process("L1")));
    }

    fn process(name: &str) -> ProcessId {
        name.parse().unwrap()
    }
}
