//! The parts of a run that a lesson page can show or hide.

use std::fmt;
use std::str::FromStr;

use crate::protocol::{Cluster, ProcessId};
use crate::sim::ProcessField;

/// A concept that a lesson can hide until it has introduced it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum HideableConcept {
    /// The chosen commands.
    Chosen,
    /// The status line of each process.
    Status,
    /// The protocol rules that are turned off.
    Rules,
    /// The clients.
    Clients,
    /// Whatever else the sandbox adds to the slides: further state, the tags on stable fields,
    /// remarks on the cluster, and violations of invariants other than agreement.
    Details,
    /// Marks in the vote grid for the votes that a promise rules out. The sandbox has none.
    Promises,
}

impl HideableConcept {
    /// The concepts that the sandbox shows.
    const DEFAULT: [Self; 5] = [
        Self::Chosen,
        Self::Status,
        Self::Rules,
        Self::Clients,
        Self::Details,
    ];

    /// Returns the name used in lesson files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Chosen => "chosen",
            Self::Status => "status",
            Self::Rules => "rules",
            Self::Clients => "clients",
            Self::Details => "details",
            Self::Promises => "promises",
        }
    }
}

/// A role whose processes are drawn as boxes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ProcessGroup {
    /// All replicas.
    Replicas,
    /// All leaders.
    Leaders,
    /// All acceptors.
    Acceptors,
}

impl ProcessGroup {
    const ALL: [Self; 3] = [Self::Replicas, Self::Leaders, Self::Acceptors];

    /// Returns the group that `process` belongs to, or `None` for a client.
    pub const fn of_process(process: ProcessId) -> Option<Self> {
        match process {
            ProcessId::Client(_) => None,
            ProcessId::Replica(_) => Some(Self::Replicas),
            ProcessId::Leader(_) => Some(Self::Leaders),
            ProcessId::Acceptor(_) => Some(Self::Acceptors),
        }
    }

    /// Returns the name used in lesson files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Replicas => "replicas",
            Self::Leaders => "leaders",
            Self::Acceptors => "acceptors",
        }
    }

    /// Returns the protocol variables of this role that can be displayed.
    pub const fn fields(self) -> &'static [ProcessField] {
        use ProcessField::{
            Accepted, Active, App, BallotNum, Commanders, Decisions, GcSlot, Log, Proposals, Scouts,
        };
        match self {
            Self::Replicas => &[Proposals, Decisions, Log, App],
            Self::Leaders => &[Active, BallotNum, Proposals, Scouts, Commanders, GcSlot],
            Self::Acceptors => &[BallotNum, Accepted, GcSlot],
        }
    }

    /// Returns one item for each field of this group.
    pub(crate) fn field_view_items(self) -> impl Iterator<Item = ViewItem> {
        let fields = self.fields().iter();
        fields.map(move |field| ViewItem::GroupField(self, *field))
    }
}

/// One entry of a lesson page's `shows` list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ViewItem {
    /// A concept, such as `chosen`.
    Concept(HideableConcept),
    /// A field of every process in a group, such as `replicas.decisions`.
    GroupField(ProcessGroup, ProcessField),
    /// A field of one process, such as `L0.proposals`.
    Field(ProcessId, ProcessField),
}

impl ViewItem {
    /// The items that are displayed only if a page lists them.
    const OPTIONAL: [Self; 3] = [
        Self::Concept(HideableConcept::Promises),
        Self::GroupField(ProcessGroup::Replicas, ProcessField::SlotIn),
        Self::GroupField(ProcessGroup::Replicas, ProcessField::SlotOut),
    ];

    /// Returns every item that exists in `cluster`.
    pub(crate) fn all_in_cluster(cluster: Cluster) -> impl Iterator<Item = Self> {
        let per_process = cluster.processes().flat_map(Self::fields_of_process);
        let general = Self::default_view_items().chain(Self::OPTIONAL);
        general.chain(per_process)
    }

    /// Returns one item for each field of `process`.
    pub(crate) fn fields_of_process(process: ProcessId) -> impl Iterator<Item = Self> {
        let fields = ProcessGroup::of_process(process).map_or(&[][..], ProcessGroup::fields);
        fields.iter().map(move |field| Self::Field(process, *field))
    }

    /// Returns the items that make up the sandbox's view, in a cluster of any size.
    pub(super) fn default_view_items() -> impl Iterator<Item = Self> {
        let concepts = HideableConcept::DEFAULT.into_iter().map(Self::Concept);
        concepts.chain(
            ProcessGroup::ALL
                .into_iter()
                .flat_map(ProcessGroup::field_view_items),
        )
    }
}

impl fmt::Display for ViewItem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Concept(concept) => f.write_str(concept.name()),
            Self::GroupField(group, field) => write!(f, "{}.{}", group.name(), field.name()),
            Self::Field(process, field) => write!(f, "{process}.{}", field.name()),
        }
    }
}

/// The error returned when a string is not the name of a [`ViewItem`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("can't show \"{0}\": expected a name such as \"chosen\" or \"acceptors.accepted\"")]
pub struct UnknownViewItem(String);

impl FromStr for ViewItem {
    type Err = UnknownViewItem;

    fn from_str(text: &str) -> Result<Self, UnknownViewItem> {
        let process = text
            .split_once('.')
            .and_then(|(owner, _)| owner.parse::<ProcessId>().ok());
        Self::default_view_items()
            .chain(Self::OPTIONAL)
            .chain(process.into_iter().flat_map(Self::fields_of_process))
            .find(|item| item.to_string() == text)
            .ok_or_else(|| UnknownViewItem(text.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_item_parses_from_its_name() {
        for item in ViewItem::all_in_cluster(Cluster::default()) {
            assert_eq!(item.to_string().parse(), Ok(item));
        }
    }

    #[test]
    fn fields_of_another_role_are_rejected() {
        for text in ["", "acceptor.accepted", "A0.log", "leaders.log", "C0.log"] {
            assert!(text.parse::<ViewItem>().is_err(), "{text}");
        }
    }
}
