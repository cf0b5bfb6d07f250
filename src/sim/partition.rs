//! A network in which links are cut.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use crate::protocol::ProcessId;

use super::Machine;

/// The links that are cut: between two machines, the smaller one first, nothing gets through either way.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Partition {
    cut_links: BTreeSet<(Machine, Machine)>,
}

/// Groups of machines that can't reach each other.
pub type PartitionGroups = Vec<BTreeSet<Machine>>;

impl Partition {
    /// A partition into these groups; their order does not matter. `None` if a machine is in two of them, a group is
    /// empty, or there are fewer than two.
    pub fn new(groups: impl IntoIterator<Item = BTreeSet<Machine>>) -> Option<Self> {
        let mut links = BTreeSet::new();
        let mut earlier: BTreeSet<Machine> = BTreeSet::new();
        for group in groups {
            if group.is_empty() || !group.is_disjoint(&earlier) {
                return None;
            }
            for machine in &group {
                links.extend(earlier.iter().map(|other| link(*machine, *other)));
            }
            earlier.extend(group);
        }
        if links.is_empty() {
            return None;
        }
        Some(Self { cut_links: links })
    }

    /// All links that are cut in one of the two.
    #[must_use]
    pub fn union(mut self, other: &Self) -> Self {
        self.cut_links.extend(&other.cut_links);
        self
    }

    /// The links that are still cut once the other ones are whole again, if any.
    pub fn difference(&self, other: &Self) -> Option<Self> {
        let links = &self.cut_links - &other.cut_links;
        if links.is_empty() {
            return None;
        }
        Some(Self { cut_links: links })
    }

    /// Whether all links are cut that the other one cuts.
    pub fn is_superset(&self, other: &Self) -> bool {
        other.cut_links.is_subset(&self.cut_links)
    }

    /// Whether messages between these two get through.
    pub fn connects(&self, a: ProcessId, b: ProcessId) -> bool {
        let is_between = |one: &Machine, other: &Machine| one.hosts(a) && other.hosts(b);
        !self
            .cut_links
            .iter()
            .any(|(one, other)| is_between(one, other) || is_between(other, one))
    }

    /// All machines that can't reach another one.
    pub fn machines(&self) -> BTreeSet<Machine> {
        self.cut_links
            .iter()
            .flat_map(|(one, other)| [*one, *other])
            .collect()
    }

    /// Whom a machine can't reach.
    fn unreachable_from(&self, machine: Machine) -> BTreeSet<Machine> {
        let mut all = self.machines();
        all.retain(|other| self.cut_links.contains(&link(machine, *other)));
        all
    }

    /// The groups that can't reach each other, the largest first. None if only single links are cut.
    pub fn groups_by_size(&self) -> PartitionGroups {
        let cuts = self.groupings();
        let [groups] = &cuts[..] else {
            return Vec::new();
        };
        let mut groups = groups.clone();
        groups.sort_by_key(|group| Reverse(group.len()));
        groups
    }

    /// The fewest cuts that make it up: mostly one, between groups. Links that were cut one by one can need several.
    pub fn groupings(&self) -> Vec<PartitionGroups> {
        let mut cuts = Vec::new();
        let mut rest = Some(self.clone());
        while let Some(left) = rest {
            let groups = left.largest_grouping();
            rest = Self::new(groups.clone()).and_then(|cut| left.difference(&cut));
            cuts.push(groups);
        }
        cuts
    }

    /// The groups into which it cuts the network. If it can't be said in groups, the two that separate the most links.
    fn largest_grouping(&self) -> PartitionGroups {
        let machines = self.machines();
        // Machines that can't reach the same ones belong together.
        let alike: BTreeSet<BTreeSet<Machine>> = machines
            .iter()
            .map(|machine| {
                let apart = self.unreachable_from(*machine);
                &machines - &apart
            })
            .collect();
        if Self::new(alike.clone()).as_ref() == Some(self) {
            return alike.into_iter().collect();
        }
        let pairs = machines.iter().map(|machine| {
            let others = self.unreachable_from(*machine);
            let group = machines
                .iter()
                .copied()
                .filter(|like| others.is_subset(&self.unreachable_from(*like)))
                .collect();
            vec![group, others]
        });
        pairs
            .max_by_key(|pair: &PartitionGroups| pair[0].len() * pair[1].len())
            .unwrap_or_default()
    }
}

/// The link between two machines.
fn link(one: Machine, other: Machine) -> (Machine, Machine) {
    (one.min(other), one.max(other))
}

impl fmt::Display for Partition {
    /// The groups as the action language writes them: `A0 L0 | A1 A2`, and after a comma the next cut.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let cuts: Vec<String> = self.groupings().iter().map(format_groups).collect();
        f.write_str(&cuts.join(", "))
    }
}

fn format_groups(groups: &PartitionGroups) -> String {
    let names = |group: &BTreeSet<Machine>| {
        let names: Vec<String> = group.iter().map(ToString::to_string).collect();
        names.join(" ")
    };
    let groups: Vec<String> = groups.iter().map(names).collect();
    groups.join(" | ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut(groups: &str) -> Partition {
        let machines = |group: &str| {
            group
                .split_whitespace()
                .map(|name| name.parse().unwrap())
                .collect()
        };
        Partition::new(groups.split('|').map(machines)).unwrap()
    }

    #[test]
    fn links_add_up_and_are_mended_one_by_one() {
        let both = cut("L0 | A0").union(&cut("L1 | A2"));
        assert_eq!(both.groupings().len(), 2);
        let other = both.difference(&cut("L0 | A0")).unwrap();
        assert_eq!(other, cut("L1 | A2"));
        assert_eq!(other.difference(&cut("A2 | L1")), None);
    }

    #[test]
    fn links_that_make_groups_are_told_as_groups() {
        assert_eq!(cut("L0 | A0").union(&cut("L0 | A1")).groupings().len(), 1);
        assert_eq!(cut("R0 | R1 | C0").to_string(), "C0 | R0 | R1");
        let island = cut("R0 L0 A0 | R1 L1 A1 A2").union(&cut("L1 | A2"));
        assert_eq!(island.groupings().len(), 2);
        assert!(!island.connects(process("A2"), process("L1")));
        assert!(island.connects(process("A1"), process("L1")));
    }

    fn process(name: &str) -> ProcessId {
        name.parse().unwrap()
    }
}
