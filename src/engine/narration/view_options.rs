//! A *view* says which processes, fields, messages and concepts of a run are displayed and
//! narrated. A lesson's page lists only what it needs. The sandbox, where the user experiments
//! freely, uses the default view.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use crate::engine::protocol::{
    Ballot, Cluster, CommandId, Invariant, MessageKind, ParseNameError, ProcessId, ProtocolContext,
    StableField,
};
use crate::engine::sim::{Action, Detail, Envelope, Machine, Notation, ProcessField};

/// The parts of a run that are visible. The default shows everything except a few items that only
/// lessons use.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ViewOptions {
    /// The concepts and fields that are displayed.
    pub visible: BTreeSet<ViewItem>,
    /// Kinds of message that are not displayed.
    pub hidden_messages: BTreeSet<MessageKind>,
    /// Whether to color the names of commands. The text then has invisible marks around each name,
    /// so that the screen can find it.
    #[doc(hidden)]
    pub colors_command_names: bool,
    /// The ballots that the vote grid marks as m and n, if any.
    pub proof: Option<ProofBallots>,
}

/// The two ballots of the safety proof, which shows that if a command is chosen in ballot m, no
/// higher ballot n proposes a different command.
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProofBallots {
    /// The lower ballot, whose votes the proof considers.
    pub m: Ballot,
    /// The higher ballot, whose promises the proof considers. `None` if only m is named.
    pub n: Option<Ballot>,
}

impl Default for ViewOptions {
    fn default() -> Self {
        Self {
            visible: ViewItem::default_view_items().collect(),
            hidden_messages: BTreeSet::new(),
            colors_command_names: false,
            proof: None,
        }
    }
}

impl ViewOptions {
    /// Returns a view of nothing but the acceptors' variables.
    #[must_use]
    pub(crate) fn acceptors_only(&self) -> Self {
        Self {
            visible: ProcessGroup::Acceptors.field_view_items().collect(),
            hidden_messages: MessageKind::ALL.iter().copied().collect(),
            ..*self
        }
    }

    /// Returns this view with [`Self::colors_command_names`] set.
    #[must_use]
    #[doc(hidden)]
    pub fn with_colored_command_names(&self) -> Self {
        Self { colors_command_names: true, ..self.clone() }
    }

    /// Returns a formatter that colors commands' names if this view does.
    pub fn notation(&self, detail: Detail) -> Notation {
        Notation { detail, colors_command_names: self.colors_command_names }
    }

    /// Returns the name of `command`, with its invisible color marks if this view uses them.
    pub fn command_name(&self, command: CommandId) -> String {
        self.notation(Detail::Full).command(command)
    }

    /// Returns `true` if `concept` may be displayed and mentioned.
    pub fn shows_concept(&self, concept: HideableConcept) -> bool {
        self.visible.contains(&ViewItem::Concept(concept))
    }

    /// Returns `true` if `field` is displayed for `process`.
    pub fn shows_field(&self, process: ProcessId, field: ProcessField) -> bool {
        let for_group = |group| self.visible.contains(&ViewItem::GroupField(group, field));
        self.visible.contains(&ViewItem::Field(process, field))
            || ProcessGroup::of_process(process).is_some_and(for_group)
    }

    /// Returns `true` if `field` gets a line in the box that shows `process`, space permitting.
    #[doc(hidden)]
    pub fn shows_in_box(&self, process: ProcessId, field: ProcessField) -> bool {
        // Scouts and commanders get no line. The box shows a tally of their replies instead.
        if matches!(field, ProcessField::Scouts | ProcessField::Commanders) {
            return false;
        }
        // A leader's status and proposals make little sense without `active`.
        let needs_active_field = self.shows_concept(HideableConcept::Status)
            || self.shows_field(process, ProcessField::Proposals);
        self.shows_field(process, field) || (field == ProcessField::Active && needs_active_field)
    }

    /// Returns `true` if `process` is displayed. A replica, leader or acceptor is displayed only if
    /// one of its fields is.
    pub fn shows_process(&self, process: ProcessId) -> bool {
        let Some(group) = ProcessGroup::of_process(process) else {
            return self.shows_concept(HideableConcept::Clients);
        };
        group.fields().iter().any(|field| self.shows_field(process, *field))
    }

    /// Returns `true` if any process on `machine` is displayed.
    pub(crate) fn shows_machine(&self, machine: Machine) -> bool {
        machine.processes().any(|process| self.shows_process(process))
    }

    /// Returns `true` if the message's kind is not hidden and its sender or receiver is displayed.
    pub fn shows_message(&self, envelope: &Envelope) -> bool {
        !self.hidden_messages.contains(&envelope.message.kind())
            && (self.shows_process(envelope.from) || self.shows_process(envelope.to))
    }

    /// Returns `true` if a bug is enabled that the student is meant to find. Unsafe storage and
    /// quorums that don't intersect count as bugs here. The narration must then avoid any claim
    /// that some bug could make false. Otherwise its wording would reveal which bug is on.
    pub(crate) fn hides_enabled_bug(&self, context: &ProtocolContext) -> bool {
        !self.shows_concept(HideableConcept::RuleChanges) && !context.is_correct_paxos()
    }

    /// Returns `true` if the narration may say that an acceptor will reject lower ballots.
    pub(super) fn may_claim_promises_hold(&self, context: &ProtocolContext) -> bool {
        if self.hides_enabled_bug(context) {
            return false;
        }
        let options = &context.options;
        let required_invariants = [
            Invariant::BallotNeverDecreases,
            Invariant::AcceptsOnlyPromised,
            Invariant::BallotsUsedOnce,
        ];
        let has_bug = options
            .bugs
            .iter()
            .flat_map(|bug| bug.violated_invariants())
            .any(|invariant| required_invariants.contains(invariant));
        let has_disk = options.survives_crash(StableField::AcceptorBallotNum)
            && options.survives_crash(StableField::AcceptorAccepted);
        has_disk && !has_bug
    }

    /// Hides `concept`.
    pub fn hide_concept(&mut self, concept: HideableConcept) {
        self.visible.remove(&ViewItem::Concept(concept));
    }

    /// Makes `concept` visible.
    pub fn reveal_concept(&mut self, concept: HideableConcept) {
        self.visible.insert(ViewItem::Concept(concept));
    }

    /// Makes all fields of `process` visible.
    pub(crate) fn reveal_process(&mut self, process: ProcessId) {
        let fields = ProcessGroup::of_process(process).map_or(&[][..], ProcessGroup::fields);
        if !fields.iter().all(|field| self.shows_field(process, *field)) {
            self.visible.extend(ViewItem::fields_of_process(process));
        }
    }

    /// If `process` is displayed but its `field` is hidden, shows that field for the process's
    /// whole group.
    pub(crate) fn reveal_field(&mut self, process: ProcessId, field: ProcessField) {
        let is_missing = self.shows_process(process) && !self.shows_field(process, field);
        if is_missing && let Some(group) = ProcessGroup::of_process(process) {
            self.extend_visible_fields_to_group(group);
            self.visible.insert(ViewItem::GroupField(group, field));
        }
    }

    /// If `process` is hidden, shows its whole group with every field that any member shows.
    pub(crate) fn reveal_group_if_hidden(&mut self, process: ProcessId) {
        if !self.shows_process(process)
            && let Some(group) = ProcessGroup::of_process(process)
        {
            self.extend_visible_fields_to_group(group);
        }
    }

    fn extend_visible_fields_to_group(&mut self, group: ProcessGroup) {
        for item in self.visible.clone() {
            if let ViewItem::Field(peer, field) = item
                && ProcessGroup::of_process(peer) == Some(group)
            {
                self.visible.insert(ViewItem::GroupField(group, field));
            }
        }
    }

    /// Makes the processes involved in `action` visible. If the action has a message, makes that
    /// kind of message visible too.
    pub(crate) fn reveal_participants(&mut self, action: &Action) {
        for process in action.involved_processes() {
            self.reveal_process(process);
        }
        if let Some(envelope) = action.envelope() {
            self.hidden_messages.remove(&envelope.message.kind());
        }
    }

    /// Makes all messages and all items of the default view visible.
    pub(crate) fn reveal_everything(&mut self) {
        self.visible.extend(ViewItem::default_view_items());
        self.hidden_messages.clear();
    }
}

/// A concept that a lesson can hide until it is introduced.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum HideableConcept {
    /// The chosen commands.
    Chosen,
    /// The status line of each process.
    Status,
    /// Which rules of the protocol are turned off, for example by an injected bug.
    #[strum(serialize = "rules")]
    RuleChanges,
    /// The clients.
    Clients,
    /// What the sandbox shows but the lecture slides don't: more of each process's state, which
    /// fields are on disk, notes on the cluster, and violations of invariants other than agreement.
    #[strum(serialize = "details")]
    SandboxDetails,
    /// In the grid of votes, which acceptors have promised a higher ballot. Hidden by default.
    #[strum(serialize = "promises")]
    PromisesInVoteGrid,
}

impl HideableConcept {
    /// The concepts that the sandbox shows.
    const DEFAULT: [Self; 5] =
        [Self::Chosen, Self::Status, Self::RuleChanges, Self::Clients, Self::SandboxDetails];
}

/// All processes of one role. Clients have no group, because none of their fields is displayed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum ProcessGroup {
    /// All replicas.
    Replicas,
    /// All leaders.
    Leaders,
    /// All acceptors.
    Acceptors,
}

impl ProcessGroup {
    /// The roles from the top of the screen to the bottom.
    pub const ALL: [Self; 3] = [Self::Replicas, Self::Leaders, Self::Acceptors];

    /// Returns the group that `process` belongs to, or `None` for a client.
    pub const fn of_process(process: ProcessId) -> Option<Self> {
        match process {
            ProcessId::Client(_) => None,
            ProcessId::Replica(_) => Some(Self::Replicas),
            ProcessId::Leader(_) => Some(Self::Leaders),
            ProcessId::Acceptor(_) => Some(Self::Acceptors),
        }
    }

    /// Returns the protocol variables of this role that are in the default view.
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
        self.fields().iter().map(move |field| ViewItem::GroupField(self, *field))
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
    const HIDDEN_BY_DEFAULT: [Self; 3] = [
        Self::Concept(HideableConcept::PromisesInVoteGrid),
        Self::GroupField(ProcessGroup::Replicas, ProcessField::SlotIn),
        Self::GroupField(ProcessGroup::Replicas, ProcessField::SlotOut),
    ];

    /// Returns every item that exists in `cluster`.
    pub(crate) fn all_in_cluster(cluster: Cluster) -> impl Iterator<Item = Self> {
        let per_process = cluster.processes().flat_map(Self::fields_of_process);
        Self::default_view_items().chain(Self::HIDDEN_BY_DEFAULT).chain(per_process)
    }

    /// Returns one item for each field of `process`.
    pub(crate) fn fields_of_process(process: ProcessId) -> impl Iterator<Item = Self> {
        let fields = ProcessGroup::of_process(process).map_or(&[][..], ProcessGroup::fields);
        fields.iter().map(move |field| Self::Field(process, *field))
    }

    /// Returns the items that make up the sandbox's view, in a cluster of any size.
    fn default_view_items() -> impl Iterator<Item = Self> {
        let concepts = HideableConcept::DEFAULT.into_iter().map(Self::Concept);
        concepts.chain(ProcessGroup::ALL.into_iter().flat_map(ProcessGroup::field_view_items))
    }
}

impl fmt::Display for ViewItem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Concept(concept) => concept.fmt(f),
            Self::GroupField(group, field) => write!(f, "{group}.{field}"),
            Self::Field(process, field) => write!(f, "{process}.{field}"),
        }
    }
}

impl FromStr for ViewItem {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let process = text.split_once('.').and_then(|(owner, _)| owner.parse::<ProcessId>().ok());
        Self::default_view_items()
            .chain(Self::HIDDEN_BY_DEFAULT)
            .chain(process.into_iter().flat_map(Self::fields_of_process))
            .find(|item| item.to_string() == text)
            .ok_or(ParseNameError { example: "chosen" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::protocol::{AcceptorId, ClientId, LeaderId};

    #[test]
    fn restricted_view_shows_only_the_listed_items() {
        let items = ["acceptors.accepted", "L0.proposals"];
        let view = ViewOptions {
            visible: items.iter().map(|item| item.parse().unwrap()).collect(),
            ..ViewOptions::default()
        };
        assert!(view.shows_field(AcceptorId(2).into(), ProcessField::Accepted));
        assert!(!view.shows_field(AcceptorId(2).into(), ProcessField::BallotNum));
        assert!(view.shows_process(LeaderId(0).into()));
        assert!(!view.shows_process(LeaderId(1).into()));
        assert!(!view.shows_concept(HideableConcept::Status));
    }

    #[test]
    fn hiding_a_concept_keeps_the_rest_of_the_default_view() {
        let mut view = ViewOptions::default();
        view.hide_concept(HideableConcept::Chosen);
        assert!(!view.shows_concept(HideableConcept::Chosen));
        assert!(view.shows_concept(HideableConcept::Status));
        assert!(view.shows_process(LeaderId(4).into()));
        assert!(view.shows_process(ClientId(0).into()));
    }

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
