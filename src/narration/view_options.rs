//! What a person sees of a run: what commands are called, and which values and notions are in
//! sight.

use std::collections::BTreeSet;

use serde::Deserialize;

use crate::protocol::{Cluster, CommandId, Message, MessageKind, ProcessId};

use crate::sim::format::ballot_num as ballot_num_text;
use crate::sim::{Envelope, Machine, World};

/// How a run is shown. By default everything is in sight, and commands have the letters of the
/// slides.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ViewOptions {
    /// What commands are called, in the order in which they were first requested: `Ann`, `Bob`.
    /// The others keep their letters.
    pub command_labels: Vec<String>,
    /// What is in sight: values (`replicas.decisions`, `L0.proposals`) and the notions `ballots`,
    /// `chosen`, `status` (what a process waits for) and `rules` (which of them is switched off).
    /// `None`: everything.
    pub visible: Option<BTreeSet<String>>,
    /// Kinds of messages that aren't listed.
    pub hidden_messages: BTreeSet<MessageKind>,
    /// How messages are told. `None`: in words if commands are people, and otherwise as on the
    /// slides.
    pub wording_override: Option<Wording>,
}

/// How messages are told.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Wording {
    /// "accept Ann?"
    Words,
    /// As in the paper and on the slides: `p2a(⟨0.0, 1, Ann⟩)`.
    Notation,
}

impl Wording {
    /// The other one.
    #[must_use]
    pub const fn toggled(self) -> Self {
        match self {
            Self::Words => Self::Notation,
            Self::Notation => Self::Words,
        }
    }
}

/// How much is said of what is coming.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SpoilerLevel {
    /// Nothing: it's to be found out.
    Nothing,
    /// What the page speaks of.
    Page,
    /// What each message would do, and what is chosen.
    All,
}

/// What can be in sight besides values.
const NOTIONS: [&str; 4] = ["ballots", "chosen", "status", "rules"];

/// The values of each role that can be in sight.
const VALUES: [(&str, &[&str]); 3] = [
    ("replicas", &["seat 1", "proposals", "decisions", "log"]),
    (
        "leaders",
        &["active", "ballot_num", "proposals", "scouts", "commanders"],
    ),
    ("acceptors", &["ballot_num", "accepted"]),
];

/// What the first lesson shows of a replica, instead of slots.
const SEAT: &str = "replicas.seat 1";

impl ViewOptions {
    /// All that `shows` can name in this cluster.
    pub fn everything(cluster: Cluster) -> BTreeSet<String> {
        let mut all: BTreeSet<String> = NOTIONS.iter().map(ToString::to_string).collect();
        for (role, values) in VALUES {
            all.extend(values.iter().map(|value| format!("{role}.{value}")));
        }
        for process in cluster.processes() {
            let values = values_of(process).iter();
            all.extend(values.map(|value| format!("{process}.{value}")));
        }
        all
    }

    /// Takes this notion out of sight.
    pub fn hide(&mut self, notion: &str, cluster: Cluster) {
        let shows = self.visible.get_or_insert_with(|| {
            let mut shows = Self::everything(cluster);
            shows.remove(SEAT);
            shows
        });
        shows.remove(notion);
    }

    /// Whether a replica shows the buyer of seat 1. Only a lesson asks for it.
    pub fn shows_seats(&self) -> bool {
        match &self.visible {
            Some(shows) => shows.contains(SEAT),
            None => false,
        }
    }

    /// How messages are told here.
    pub fn wording(&self) -> Wording {
        match self.wording_override {
            Some(wording) => wording,
            None if self.has_command_labels() => Wording::Words,
            None => Wording::Notation,
        }
    }

    /// Whether messages say "accept Ann?", and not `p2a(0.0, 1, A)`.
    pub fn is_plain_english(&self) -> bool {
        self.wording() == Wording::Words
    }

    /// Whether the commands are people.
    pub fn has_command_labels(&self) -> bool {
        !self.command_labels.is_empty()
    }

    /// What a command is called.
    pub fn command_name(&self, command: CommandId) -> String {
        match self.command_labels.get(usize::from(command.0)) {
            Some(label) => label.clone(),
            None => command.to_string(),
        }
    }

    /// A message as on the slides: `p2a(⟨0.1, 1, A⟩)`, `p2b(0.1)`, `p1b(0.1, [⟨0.0, 1, A⟩])`. Whom
    /// it answers is said by its arrow, and for which slot only after the first one.
    pub fn notation(&self, world: &World, message: &Message) -> String {
        let mut text = format!("{message:#}");
        match message {
            Message::P2a { .. } => text = text.replace('(', "(⟨").replace(')', "⟩)"),
            Message::P2b { ballot_num, to } if to.slot == world.context().config.first_slot => {
                return format!("p2b({})", ballot_num_text(*ballot_num));
            }
            _ => {}
        }
        if let Some(end) = text.find(", to ") {
            text.truncate(end);
            text.push(')');
        }
        self.substitute_labels(&text)
    }

    /// A text in the notation of files or boxes, with the commands' names: `⟨0.1, 1, Ann⟩`.
    pub fn substitute_labels(&self, text: &str) -> String {
        let label = |word: &str| {
            if !word.chars().all(|char| char.is_ascii_uppercase()) {
                return None;
            }
            let command = word.parse().ok()?;
            Some(self.command_name(command))
        };
        with_words(text, |char| !char.is_alphanumeric(), label)
    }

    /// Whether this notion is in sight, see [`View::shows`].
    pub fn shows(&self, notion: &str) -> bool {
        match &self.visible {
            Some(shows) => shows.contains(notion),
            None => true,
        }
    }

    /// Whether this value of a process is in sight.
    pub fn shows_field(&self, process: ProcessId, field: &str) -> bool {
        let role = role_of(process);
        self.shows(&format!("{role}.{field}")) || self.shows(&format!("{process}.{field}"))
    }

    /// Whether any process of a machine is in sight.
    pub fn shows_machine(&self, machine: Machine) -> bool {
        machine
            .processes()
            .any(|process| self.shows_process(process))
    }

    /// Brings a process into sight, with its values.
    pub fn reveal_process(&mut self, process: ProcessId) {
        let Some(shows) = &mut self.visible else {
            return;
        };
        for value in values_of(process) {
            if *value != "seat 1" {
                shows.insert(format!("{process}.{value}"));
            }
        }
    }

    /// Whether a message is in sight: one of its processes has a box, and its kind isn't hidden.
    pub fn shows_message(&self, envelope: &Envelope) -> bool {
        let (left, right) = envelope.endpoints();
        !self.hidden_messages.contains(&envelope.message.kind())
            && (self.shows_process(left) || self.shows_process(right))
    }

    /// Whether any value of a process is in sight: only then it has a box, and only then sentences
    /// mention it.
    pub fn shows_process(&self, process: ProcessId) -> bool {
        if self.visible.is_none() {
            return true;
        }
        let mut values = values_of(process).iter();
        values.any(|value| self.shows_field(process, value))
    }
}

/// A text with another word in the place of each that has one.
fn with_words(
    text: &str,
    is_between: fn(char) -> bool,
    other: impl Fn(&str) -> Option<String>,
) -> String {
    let mut replaced = String::new();
    for part in text.split_inclusive(is_between) {
        let word = part.trim_end_matches(is_between);
        match other(word) {
            Some(other) => {
                replaced.push_str(&other);
                replaced.push_str(&part[word.len()..]);
            }
            None => replaced.push_str(part),
        }
    }
    replaced
}

/// The values of a process that can be in sight.
fn values_of(process: ProcessId) -> &'static [&'static str] {
    let role = role_of(process);
    match VALUES.iter().find(|(name, _)| *name == role) {
        Some((_, values)) => values,
        None => &[],
    }
}

fn role_of(process: ProcessId) -> &'static str {
    match process {
        ProcessId::Client(_) => "clients",
        ProcessId::Replica(_) => "replicas",
        ProcessId::Leader(_) => "leaders",
        ProcessId::Acceptor(_) => "acceptors",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{AcceptorId, LeaderId};

    #[test]
    fn commands_have_their_names_in_any_text() {
        let view = ViewOptions {
            command_labels: vec!["Ann".to_owned()],
            ..ViewOptions::default()
        };
        let text = "p1b(0.1, [(0.0, 1, A)]) from A0: log [A, B], Any";
        assert_eq!(
            view.substitute_labels(text),
            "p1b(0.1, [(0.0, 1, Ann)]) from A0: log [Ann, B], Any"
        );
    }

    #[test]
    fn a_lesson_names_what_is_in_sight() {
        let shows = Some(BTreeSet::from([
            "acceptors.accepted".to_owned(),
            "L0.proposals".to_owned(),
        ]));
        let view = ViewOptions {
            command_labels: vec!["Ann".to_owned()],
            visible: shows,
            ..ViewOptions::default()
        };
        assert_eq!(
            [
                view.command_name(CommandId(0)),
                view.command_name(CommandId(1))
            ],
            ["Ann", "B"]
        );
        assert!(
            view.shows_field(AcceptorId(2).into(), "accepted")
                && !view.shows_field(AcceptorId(2).into(), "ballot_num")
        );
        assert!(view.shows_process(LeaderId(0).into()) && !view.shows_process(LeaderId(1).into()));
        assert!(!view.shows("ballots") && ViewOptions::default().shows("ballots"));
    }
}
