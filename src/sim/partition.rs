//! Network partitions.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt;

use crate::protocol::ProcessId;

use super::Machine;

/// A non-empty set of cut links. A cut link holds messages in both directions.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Partition {
    /// The smaller machine of each pair comes first.
    cut_links: BTreeSet<(Machine, Machine)>,
}

/// Disjoint groups of machines that can't reach one another.
pub type PartitionGroups = Vec<BTreeSet<Machine>>;

impl Partition {
    /// Creates a partition that cuts every link between different `groups`.
    ///
    /// Returns `None` if there are fewer than two groups, a group is empty, or two groups overlap.
    pub fn new(groups: impl IntoIterator<Item = BTreeSet<Machine>>) -> Option<Self> {
        let mut links = BTreeSet::new();
        let mut earlier: BTreeSet<Machine> = BTreeSet::new();
        for group in groups {
            if group.is_empty() || !group.is_disjoint(&earlier) {
                return None;
            }
            for machine in &group {
                links.extend(
                    earlier
                        .iter()
                        .map(|other| normalized_link(*machine, *other)),
                );
            }
            earlier.extend(group);
        }
        if links.is_empty() {
            return None;
        }
        Some(Self { cut_links: links })
    }

    /// Returns the partition that also cuts the links of `other`.
    #[must_use]
    pub fn union(mut self, other: &Self) -> Self {
        self.cut_links.extend(&other.cut_links);
        self
    }

    /// Restores the links that `other` cuts. Returns `None` if no cut link remains.
    pub fn difference(&self, other: &Self) -> Option<Self> {
        let links = &self.cut_links - &other.cut_links;
        if links.is_empty() {
            return None;
        }
        Some(Self { cut_links: links })
    }

    /// Returns `true` if this partition cuts every link that `other` cuts.
    pub fn cuts_all_links_of(&self, other: &Self) -> bool {
        other.cut_links.is_subset(&self.cut_links)
    }

    /// Returns `true` if the link between `a` and `b` is not cut.
    pub fn connects(&self, a: ProcessId, b: ProcessId) -> bool {
        let is_between = |left: &Machine, right: &Machine| left.hosts(a) && right.hosts(b);
        !self
            .cut_links
            .iter()
            .any(|(left, right)| is_between(left, right) || is_between(right, left))
    }

    /// Returns the machines that have at least one cut link.
    pub fn machines_with_cut_links(&self) -> BTreeSet<Machine> {
        self.cut_links
            .iter()
            .flat_map(|(left, right)| [*left, *right])
            .collect()
    }

    fn unreachable_from(&self, machine: Machine) -> BTreeSet<Machine> {
        let mut all = self.machines_with_cut_links();
        all.retain(|other| self.cut_links.contains(&normalized_link(machine, *other)));
        all
    }

    /// Returns the groups, largest first, or no groups if one grouping can't describe the cut
    /// links.
    pub fn groups_by_size(&self) -> PartitionGroups {
        let groupings = self.cut_links_as_groupings();
        let [groups] = &groupings[..] else {
            return Vec::new();
        };
        let mut groups = groups.clone();
        groups.sort_by_key(|group| Reverse(group.len()));
        groups
    }

    /// Returns groupings that together cut exactly these links.
    ///
    /// Usually there is one. Links that were cut one at a time may need several, chosen greedily.
    pub fn cut_links_as_groupings(&self) -> Vec<PartitionGroups> {
        let mut groupings = Vec::new();
        let mut rest = Some(self.clone());
        while let Some(remaining) = rest {
            let groups = remaining.groups_approximating_cut_links();
            rest = Self::new(groups.clone()).and_then(|cut| remaining.difference(&cut));
            groupings.push(groups);
        }
        groupings
    }

    /// Returns the grouping that equals this partition, or else two groups that cover many of its
    /// links.
    fn groups_approximating_cut_links(&self) -> PartitionGroups {
        let machines = self.machines_with_cut_links();
        // Machines that are cut off from the same machines form a group.
        let groups: BTreeSet<BTreeSet<Machine>> = machines
            .iter()
            .map(|machine| {
                let unreachable = self.unreachable_from(*machine);
                &machines - &unreachable
            })
            .collect();
        if Self::new(groups.clone()).as_ref() == Some(self) {
            return groups.into_iter().collect();
        }
        let pairs = machines.iter().map(|machine| {
            let others = self.unreachable_from(*machine);
            let group = machines
                .iter()
                .copied()
                .filter(|candidate| others.is_subset(&self.unreachable_from(*candidate)))
                .collect();
            vec![group, others]
        });
        pairs
            .max_by_key(|pair: &PartitionGroups| pair[0].len() * pair[1].len())
            .unwrap_or_default()
    }
}

fn normalized_link(a: Machine, b: Machine) -> (Machine, Machine) {
    (a.min(b), a.max(b))
}

impl fmt::Display for Partition {
    /// Formats the groupings as in the action language, separated by commas: `A0 L0 | A1 A2`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groupings: Vec<String> = self
            .cut_links_as_groupings()
            .iter()
            .map(format_groups)
            .collect();
        f.write_str(&groupings.join(", "))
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
    fn links_can_be_cut_and_restored_individually() {
        let both = cut("L0 | A0").union(&cut("L1 | A2"));
        assert_eq!(both.cut_links_as_groupings().len(), 2);
        let other = both.difference(&cut("L0 | A0")).unwrap();
        assert_eq!(other, cut("L1 | A2"));
        assert_eq!(other.difference(&cut("A2 | L1")), None);
    }

    #[test]
    fn cut_links_that_form_groups_are_shown_as_one_partition() {
        assert_eq!(
            cut("L0 | A0")
                .union(&cut("L0 | A1"))
                .cut_links_as_groupings()
                .len(),
            1
        );
        assert_eq!(cut("R0 | R1 | C0").to_string(), "C0 | R0 | R1");
        let island = cut("R0 L0 A0 | R1 L1 A1 A2").union(&cut("L1 | A2"));
        assert_eq!(island.cut_links_as_groupings().len(), 2);
        assert!(!island.connects(process("A2"), process("L1")));
        assert!(island.connects(process("A1"), process("L1")));
    }

    fn process(name: &str) -> ProcessId {
        name.parse().unwrap()
    }
}
