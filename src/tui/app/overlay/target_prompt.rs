//! The prompt that asks for the target of a command such as "crash" or "drop". The target is a
//! node, a message, or the set of nodes on one side of a partition.
//!
//! The user picks a node by typing its name, and a message by typing the
//! [digit](crate::engine::timeline::Digits) next to it. In the code, a node is a [`Machine`].

use std::collections::BTreeSet;

use crate::engine::narration::{ViewOptions, describe_upcoming_action, preview_action_narration};
use crate::engine::sim::{Action, Envelope, Machine, State};
use crate::engine::wording::join_with_and;
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::targeted_commands::exempt_clients;
use crate::tui::app::input::{
    AppCommand, InputDevice, InputError, Key, KeyHint, Move, TargetedCommand, Targets,
};
use crate::tui::scene::{SceneInput, Selection, displayed_messages, suggested_message};

/// A [`TargetedCommand`] that is waiting for its target. The candidates are fixed when it opens.
pub struct TargetPrompt {
    targeted_command: &'static TargetedCommand,
    /// The candidates, if the target is a node or one side of a partition.
    nodes: Vec<Machine>,
    /// The candidates with their digits, if the target is a message.
    messages: Vec<(Envelope, Option<u8>)>,
    /// The index of the candidate that Enter picks. It is `None` after a typo. In a task, it may
    /// also start as `None`, so that the student has to choose.
    selected: Option<usize>,
    /// Whether the question may name a node as an example. In a task, that could be the answer.
    may_suggest: bool,
    /// The nodes that have been picked for one side of a partition, in the order of picking.
    side: Vec<Machine>,
    /// The part of a node's name that has been typed so far.
    partial_name: String,
    state: State,
    view: ViewOptions,
}

impl TargetPrompt {
    /// Creates a prompt for `targeted_command`, which must have at least one possible target.
    pub(crate) fn new(
        targeted_command: &'static TargetedCommand,
        scene_input: &SceneInput<'_>,
    ) -> Self {
        let SceneInput { run, view, .. } = *scene_input;
        let mut nodes = targeted_command.eligible_nodes(run.world());
        let is_in_task = scene_input.open_task().is_some();
        if is_in_task {
            // Sort the nodes by name. `eligible_nodes` puts the most likely target first, so
            // pressing ↓ would give away the answer.
            nodes.sort();
        }
        nodes.sort_by_key(|node| !view.shows_machine(*node));
        let messages = match targeted_command.targets {
            Targets::Messages { .. } => displayed_messages(run.get_or_replay(), view).collect(),
            Targets::Nodes(_) | Targets::PartitionSide => Vec::new(),
        };
        let suggested = if messages.is_empty() { None } else { suggested_message(scene_input) };
        let selected = messages.iter().position(|&message| Some(message) == suggested);
        let may_suggest = !is_in_task || nodes.len() + messages.len() == 1;
        let with_digit =
            |message: &Envelope| (message.clone(), run.get_or_replay().digits().of(message));
        Self {
            targeted_command,
            nodes,
            messages: messages.into_iter().map(with_digit).collect(),
            selected: if may_suggest { selected.or(Some(0)) } else { selected },
            may_suggest,
            side: Vec::new(),
            partial_name: String::new(),
            state: run.state().clone(),
            view: view.clone(),
        }
    }

    /// Returns the nodes to pick from. There are none if the target is a message.
    pub fn nodes(&self) -> &[Machine] {
        &self.nodes
    }

    /// Returns the targets to highlight in the picture of the cluster.
    pub(crate) fn selection(&self, device: InputDevice) -> Selection<'_> {
        match self.targeted_command.targets {
            Targets::Messages { .. } => Selection::Message(self.selected_message()),
            Targets::Nodes(_) | Targets::PartitionSide => Selection::Machines {
                candidates: &self.nodes,
                selected: match device {
                    InputDevice::Keyboard => self.selected_nodes(),
                    InputDevice::Touch => self.side.iter().copied().collect(),
                },
            },
        }
    }

    /// Returns the nodes picked so far for one side of a partition. If there are none, returns the
    /// selected node.
    fn selected_nodes(&self) -> BTreeSet<Machine> {
        if self.side.is_empty() {
            return self.selected_node().into_iter().collect();
        }
        self.side.iter().copied().collect()
    }

    fn selected_node(&self) -> Option<Machine> {
        self.nodes.get(self.selected?).copied()
    }

    fn selected_message(&self) -> Option<&Envelope> {
        self.messages.get(self.selected?).map(|(envelope, _)| envelope)
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        // After a typo, Enter must not pick the suggested target in place of the intended one.
        self.command_for_key(key).inspect_err(|_| self.selected = None)
    }

    fn command_for_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let count = self.nodes.len() + self.messages.len();
        match key {
            Key::Up => {
                self.selected = CycleDirection::Previous.next_selection(self.selected, count);
            }
            Key::Down => self.selected = CycleDirection::Next.next_selection(self.selected, count),
            // The user has typed `A1`, and the prompt was waiting in case they meant `A10`.
            Key::Enter | Key::SPACE if self.partial_name.chars().count() > 1 => {
                return self.pick_typed_node();
            }
            Key::Enter if !self.partial_name.is_empty() => {
                self.partial_name.clear();
                return Err(InputError::IncompleteNodeName);
            }
            Key::Enter => return self.selected_command().map(Some),
            Key::Char(' ' | ',') => {}
            Key::Backspace => self.erase_last_character(),
            Key::Char(symbol) if self.nodes.is_empty() => {
                return self.pick_message_by_digit(symbol);
            }
            Key::Char(symbol) => return self.type_node_name(symbol),
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    /// Erases the last character that was typed, even if it completed a node's name. For example,
    /// after `L0 A1`, L0 stays picked and the partial name is `A`.
    fn erase_last_character(&mut self) {
        if self.partial_name.is_empty()
            && let Some(last) = self.side.pop()
        {
            self.partial_name = last.to_string();
        }
        self.partial_name.pop();
    }

    fn selected_command(&self) -> Result<AppCommand, InputError> {
        match &self.targeted_command.targets {
            Targets::Nodes(targets) => {
                let node = self.selected_node().ok_or(InputError::NoTargetSelected)?;
                Ok((targets.command_for)(&self.state.world, node)?)
            }
            Targets::Messages { action, .. } => {
                let envelope = self.selected_message().ok_or(InputError::NoTargetSelected)?;
                Ok(action(&self.state.world, envelope.clone())?.into())
            }
            Targets::PartitionSide if self.selected_nodes().is_empty() => {
                Err(InputError::NoTargetSelected)
            }
            Targets::PartitionSide => Ok(AppCommand::Isolate(self.selected_nodes())),
        }
    }

    fn pick_message_by_digit(&self, symbol: char) -> Result<Option<AppCommand>, InputError> {
        if symbol.is_alphabetic() {
            return Err(InputError::NameInsteadOfDigit);
        }
        let pressed = symbol.to_digit(10).map(|digit| digit as u8);
        let found = self.messages.iter().find(|(_, digit)| pressed.is_some() && *digit == pressed);
        let (envelope, _) = found.ok_or(InputError::NoMessageWithDigit(symbol))?;
        self.pick_message(envelope)
    }

    pub(super) fn pick_message(
        &self,
        envelope: &Envelope,
    ) -> Result<Option<AppCommand>, InputError> {
        let Targets::Messages { action, .. } = self.targeted_command.targets else {
            return Ok(None);
        };
        Ok(Some(action(&self.state.world, envelope.clone())?.into()))
    }

    fn type_node_name(&mut self, symbol: char) -> Result<Option<AppCommand>, InputError> {
        if "ACLRS".contains(symbol.to_ascii_uppercase()) {
            self.partial_name = symbol.to_ascii_uppercase().to_string();
            return Ok(None);
        }
        if self.partial_name.is_empty() {
            self.partial_name.extend(self.common_first_letter());
        }
        if self.partial_name.is_empty() || !symbol.is_ascii_digit() {
            self.partial_name.clear();
            return Err(InputError::IncompleteNodeName);
        }
        self.partial_name.push(symbol);
        // In a large cluster, A1 may be the beginning of A10.
        let longer = format!("{}0", self.partial_name).parse::<Machine>();
        if symbol != '0' && longer.is_ok_and(|longer| longer.exists_in(self.state.world.cluster()))
        {
            return Ok(None);
        }
        self.pick_typed_node()
    }

    /// Returns the letter that all candidates' names begin with, or `None` if they differ. This
    /// lets the user type `1` for `A1`.
    fn common_first_letter(&self) -> Option<char> {
        let mut letters = self.nodes.iter().map(|node| node.to_string().remove(0));
        let first = letters.next()?;
        letters.all(|letter| letter == first).then_some(first)
    }

    fn pick_typed_node(&mut self) -> Result<Option<AppCommand>, InputError> {
        let name = std::mem::take(&mut self.partial_name);
        match name.parse::<Machine>() {
            Ok(machine) if machine.exists_in(self.state.world.cluster()) => self.pick_node(machine),
            _ => Err(InputError::NoSuchNode(name)),
        }
    }

    /// Picks `node`, or the server that hosts it, as the target.
    pub(super) fn pick_node(&mut self, node: Machine) -> Result<Option<AppCommand>, InputError> {
        let whole_machine = match node {
            Machine::Process(process) => Machine::hosting(process, self.state.world.cluster()),
            Machine::Server(_) => node,
        };
        match &self.targeted_command.targets {
            Targets::Nodes(targets) => {
                let target = if targets.affects_whole_server { whole_machine } else { node };
                return Ok(Some((targets.command_for)(&self.state.world, target)?));
            }
            Targets::PartitionSide if self.side.contains(&whole_machine) => {
                self.side.retain(|&picked| picked != whole_machine);
            }
            Targets::PartitionSide => self.side.push(whole_machine),
            Targets::Messages { .. } => {}
        }
        Ok(None)
    }

    /// Returns `true` if the prompt offers to confirm a selection. On a phone, only a partition's
    /// side needs confirming, because a tap picks a single node or message at once.
    fn needs_confirmation(&self, device: InputDevice) -> bool {
        device == InputDevice::Keyboard && self.selected.is_some() || !self.side.is_empty()
    }

    pub(super) fn key_hints(&self, device: InputDevice) -> Vec<KeyHint> {
        if !self.needs_confirmation(device) {
            return Vec::from_iter(
                (device == InputDevice::Keyboard).then(|| KeyHint::new(Move::Up)),
            );
        }
        let verb = self.targeted_command.label;
        let label = match self.targeted_command.targets {
            Targets::Nodes(_) => {
                format!("{verb} {}", join_with_and(self.selected_nodes()))
            }
            Targets::Messages { enter_label, .. } => enter_label.to_owned(),
            Targets::PartitionSide => format!("isolate {}", join_with_and(self.selected_nodes())),
        };
        vec![KeyHint::labeled(Move::Confirm, label), KeyHint::new(Move::Up)]
    }

    /// Returns the prompt's question. If there is a selection to confirm, a second line says what
    /// Enter would do. `has_shared_label` says whether the picture draws several messages under one
    /// label.
    pub(super) fn question_and_preview(
        &self,
        device: InputDevice,
        is_in_browser: bool,
        has_shared_label: bool,
    ) -> Vec<String> {
        // Mention tapping in a browser, because a large tablet gets the same layout as a laptop.
        let verb = if is_in_browser { "Tap or type" } else { "Type" };
        let how = match (&self.targeted_command.targets, device) {
            (Targets::Nodes(_), InputDevice::Keyboard) if !self.may_suggest => {
                &format!("{verb} its name.")
            }
            (Targets::Nodes(_), InputDevice::Keyboard) => {
                &format!("{verb} its name, such as {}.", self.nodes[0])
            }
            (Targets::Nodes(_), InputDevice::Touch) => "Tap its name.",
            (Targets::Messages { .. }, InputDevice::Keyboard) => &format!("{verb} its digit."),
            (Targets::Messages { .. }, InputDevice::Touch) => "Tap it.",
            (Targets::PartitionSide, InputDevice::Keyboard) if !self.may_suggest => {
                &format!("{verb} them, then Enter.")
            }
            (Targets::PartitionSide, InputDevice::Keyboard) => {
                &format!("{verb} them, such as L0 A0, then Enter.")
            }
            (Targets::PartitionSide, InputDevice::Touch) => "Tap their names.",
        };
        let note = if has_shared_label && !self.messages.is_empty() {
            " In a group, the oldest is picked."
        } else {
            ""
        };
        let mut lines =
            vec![format!("{} {how}{note} {}", self.targeted_command.question, self.partial_name)];
        if self.needs_confirmation(device) {
            lines.push(format!("<kbd>Enter</kbd>: {}", self.describe_selected_command()));
        }
        lines
    }

    fn describe_selected_command(&self) -> String {
        let describe = |action: &Action| match action {
            Action::Crash(_) => {
                preview_action_narration(&self.view, &self.state, action).to_string()
            }
            _ => describe_upcoming_action(&self.view, &self.state.world, action),
        };
        match self.selected_command() {
            Ok(AppCommand::Apply(actions)) => actions.iter().map(describe).collect(),
            Ok(AppCommand::Preempt(leader)) => {
                format!("let another leader take over from {leader}.")
            }
            Ok(AppCommand::Isolate(side)) => {
                let exempt = exempt_clients(&self.state.world, &side);
                let clients = match exempt.len() {
                    0 => String::new(),
                    count if count == self.state.world.clients().len() => {
                        " Clients reach both sides.".to_owned()
                    }
                    _ => format!(" {} can reach both sides.", join_with_and(exempt)),
                };
                format!("cut {} off from the rest.{clients}", join_with_and(side))
            }
            Ok(_) => self.targeted_command.explanation.to_owned(),
            Err(error) => error.to_string(),
        }
    }
}
