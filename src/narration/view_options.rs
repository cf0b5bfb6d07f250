//! Display settings for a run: command names, wording, and what is visible.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::protocol::{Bug, CommandId, MessageKind, ProcessId, ProtocolContext, StableField};
use crate::sim::{Action, Envelope, Machine, ProcessField};

use super::visibility::{HideableConcept, ProcessGroup, ViewItem};

/// Display settings for a run. The default shows everything, in the slides' notation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ViewOptions {
    /// Whether the run is presented as the protocol or as the story.
    pub framing: StoryFraming,
    /// Display names of the first commands, such as `Ann` and `Bob`, in order of first request.
    /// Later commands keep their letters.
    pub command_labels: Vec<String>,
    /// The concepts and fields that are displayed.
    pub visible: BTreeSet<ViewItem>,
    /// Kinds of message that are not displayed.
    pub hidden_messages: BTreeSet<MessageKind>,
    /// The wording to use instead of the default; see [`Self::effective_wording`].
    pub wording_override: Option<Wording>,
}

/// The terms in which a run is presented.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StoryFraming {
    /// Commands and slots, as on the slides.
    #[default]
    Protocol,
    /// The beginners' story: labeled commands are people, who compete for a theater seat.
    Story,
    /// The opening of the story: replicas are ticket offices that sell the seat without consensus.
    TicketOffices,
}

impl StoryFraming {
    /// Returns `true` for every part of the story, including its opening.
    pub const fn is_story(self) -> bool {
        matches!(self, Self::Story | Self::TicketOffices)
    }
}

/// The vocabulary of message labels and narration.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Wording {
    /// Everyday words: `accept Ann?`
    Words,
    /// The slides' notation and standard terms: `p2a(⟨0.0, 1, A⟩)`
    Notation,
}

impl Wording {
    /// Returns the other wording.
    #[must_use]
    pub const fn toggled(self) -> Self {
        match self {
            Self::Words => Self::Notation,
            Self::Notation => Self::Words,
        }
    }
}

/// The extent to which the screen reveals outcomes that the learner has not seen yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpoilerLevel {
    /// Nothing, because a question or a task is open.
    Nothing,
    /// Only what the lesson page discusses.
    Page,
    /// The effect of delivering each message, and the chosen commands.
    All,
}

impl Default for ViewOptions {
    fn default() -> Self {
        Self {
            framing: StoryFraming::Protocol,
            command_labels: Vec::new(),
            visible: ViewItem::default_view_items().collect(),
            hidden_messages: BTreeSet::new(),
            wording_override: None,
        }
    }
}

impl ViewOptions {
    /// Returns the default view for commands with these labels: the story, unless there are none.
    pub fn from_command_labels(command_labels: Vec<String>) -> Self {
        let framing = if command_labels.is_empty() {
            StoryFraming::Protocol
        } else {
            StoryFraming::Story
        };
        Self {
            framing,
            command_labels,
            ..Self::default()
        }
    }

    /// Returns the wording in effect. Without an override, only the story uses everyday words.
    pub fn effective_wording(&self) -> Wording {
        match self.wording_override {
            Some(wording) => wording,
            None if self.framing.is_story() => Wording::Words,
            None => Wording::Notation,
        }
    }

    /// Returns `true` if text is in everyday words rather than notation.
    pub fn is_plain_english(&self) -> bool {
        self.effective_wording() == Wording::Words
    }

    /// Returns the label of `command`, or its letter if it has none.
    pub fn command_name(&self, command: CommandId) -> String {
        match self.command_labels.get(usize::from(command.0)) {
            Some(label) => label.clone(),
            None => command.to_string(),
        }
    }

    /// Returns `true` if `concept` may be displayed and mentioned.
    pub fn shows_concept(&self, concept: HideableConcept) -> bool {
        self.visible.contains(&ViewItem::Concept(concept))
    }

    /// Returns `true` if `field` is displayed for `process`.
    pub fn shows_field(&self, process: ProcessId, field: ProcessField) -> bool {
        if self.framing == StoryFraming::TicketOffices && field == ProcessField::Proposals {
            return matches!(process, ProcessId::Replica(_));
        }
        let for_group = |group| self.visible.contains(&ViewItem::GroupField(group, field));
        self.visible.contains(&ViewItem::Field(process, field))
            || ProcessGroup::of_process(process).is_some_and(for_group)
    }

    /// Returns `true` if `process` is displayed. A replica, leader or acceptor is displayed only if
    /// one of its fields is.
    pub fn shows_process(&self, process: ProcessId) -> bool {
        let Some(group) = ProcessGroup::of_process(process) else {
            return self.shows_concept(HideableConcept::Clients);
        };
        let mut fields = group.fields().iter();
        fields.any(|field| self.shows_field(process, *field))
    }

    /// Returns `true` if any process on `machine` is displayed.
    pub fn shows_machine(&self, machine: Machine) -> bool {
        machine
            .processes()
            .any(|process| self.shows_process(process))
    }

    /// Returns `true` if the message's kind is not hidden and its sender or receiver is displayed.
    pub fn shows_message(&self, envelope: &Envelope) -> bool {
        !self.hidden_messages.contains(&envelope.message.kind())
            && (self.shows_process(envelope.from) || self.shows_process(envelope.to))
    }

    /// Returns `true` if a bug is enabled that the learner is meant to find. The narration must not
    /// give it away, not even by leaving out a claim that it makes under other bugs.
    pub fn conceals_bug(&self, context: &ProtocolContext) -> bool {
        !self.shows_concept(HideableConcept::Rules) && !context.is_correct_paxos()
    }

    /// Returns `true` if the narration may say that an acceptor will reject lower ballots.
    pub(super) fn may_claim_promises_hold(&self, context: &ProtocolContext) -> bool {
        if self.conceals_bug(context) {
            return false;
        }
        let options = &context.options;
        let mut acceptor_bugs = [Bug::AdoptLower, Bug::AcceptLower, Bug::NoTiebreak].iter();
        let has_bug = acceptor_bugs.any(|bug| options.has_bug(*bug));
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
    pub fn reveal_process(&mut self, process: ProcessId) {
        let fields = ProcessGroup::of_process(process).map_or(&[][..], ProcessGroup::fields);
        if !fields.iter().all(|field| self.shows_field(process, *field)) {
            self.visible.extend(ViewItem::fields_of_process(process));
        }
    }

    /// Makes the processes and the kind of message of `action` visible. The ticket offices come
    /// before Paxos, and never show any of it.
    pub fn reveal_participants(&mut self, action: &Action) {
        if self.framing == StoryFraming::TicketOffices {
            return;
        }
        for process in action.involved_processes() {
            self.reveal_process(process);
        }
        if let Some(envelope) = action.envelope() {
            self.hidden_messages.remove(&envelope.message.kind());
        }
    }

    /// Makes every concept, field and message visible.
    pub fn reveal_everything(&mut self) {
        self.visible.extend(ViewItem::default_view_items());
        self.hidden_messages.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{AcceptorId, ClientId, LeaderId};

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
        assert!(!view.shows_concept(HideableConcept::Ballots));
    }

    #[test]
    fn hiding_a_concept_keeps_the_rest_of_the_default_view() {
        let mut view = ViewOptions::default();
        view.hide_concept(HideableConcept::Chosen);
        assert!(!view.shows_concept(HideableConcept::Chosen));
        assert!(view.shows_concept(HideableConcept::Ballots));
        assert!(view.shows_process(LeaderId(4).into()));
        assert!(view.shows_process(ClientId(0).into()));
    }
}
