//! The prompt for an operation's target: a node, a message or one side of a partition.

use std::collections::BTreeSet;

use crate::app::InputError;
use crate::app::command::{Command, Menu, Move};
use crate::app::direction::CycleDirection;
use crate::app::faults::{Injection, InjectionPlan, MessageOperation, NodeOperation, is_client};
use crate::app::key::Key;
use crate::app::keymap::KeyHint;
use crate::app::view_model::{RunViewModel, Selection};
use crate::narration::{ViewOptions, describe_action, join_with_and, preview_action_narration};
use crate::sim::{Action, Envelope, Machine, State};

/// An operation that is waiting for its target.
pub struct TargetPrompt {
    request: PendingOperation,
    /// The index of the suggested target.
    selected: usize,
    /// The partial node name typed so far.
    typed: String,
    state: State,
    view: ViewOptions,
}

enum PendingOperation {
    Node(NodeOperation, Vec<Machine>),
    /// The targets are the messages with their digits.
    Message(MessageOperation, Vec<(Envelope, Option<u8>)>),
    Side(PartitionSide),
}

/// The side of a partition that the user is picking.
struct PartitionSide {
    candidates: Vec<Machine>,
    members: BTreeSet<Machine>,
}

impl PartitionSide {
    /// Returns the members picked so far, or else the candidate at `index` alone.
    fn members_or_candidate(&self, index: usize) -> BTreeSet<Machine> {
        if self.members.is_empty() {
            return [self.candidates[index]].into();
        }
        self.members.clone()
    }
}

impl TargetPrompt {
    /// Creates a prompt for the target of `operation`, which must have one.
    pub(in crate::app) fn for_node_operation(
        operation: NodeOperation,
        model: &RunViewModel<'_>,
    ) -> Self {
        let targets =
            sort_visible_machines_first(operation.eligible_targets(model.world()), model.view);
        Self::new(PendingOperation::Node(operation, targets), model)
    }

    /// Creates a prompt for the target of `operation`. A message must be in flight.
    pub(in crate::app) fn for_message_operation(
        operation: MessageOperation,
        model: &RunViewModel<'_>,
    ) -> Self {
        let targets = model
            .messages_in_flight()
            .map(|message| (message.envelope.clone(), model.digit_of(message)));
        let selected = model
            .messages_in_flight()
            .position(|message| model.is_selected(message));
        Self {
            selected: selected.unwrap_or(0),
            ..Self::new(
                PendingOperation::Message(operation, targets.collect()),
                model,
            )
        }
    }

    pub(in crate::app) fn for_partition(model: &RunViewModel<'_>) -> Self {
        let mut candidates = NodeOperation::Crash.eligible_targets(model.world());
        candidates.extend(NodeOperation::Restart.eligible_targets(model.world()));
        let side = PartitionSide {
            candidates: sort_visible_machines_first(candidates, model.view),
            members: BTreeSet::new(),
        };
        Self::new(PendingOperation::Side(side), model)
    }

    fn new(request: PendingOperation, model: &RunViewModel<'_>) -> Self {
        Self {
            request,
            selected: 0,
            typed: String::new(),
            state: model.state().clone(),
            view: model.view.clone(),
        }
    }

    /// Returns the targets to mark in the cluster.
    pub(in crate::app) fn selection(&self) -> Selection<'_> {
        match &self.request {
            PendingOperation::Node(_, targets) => Selection::Machines {
                candidates: targets,
                selected: vec![targets[self.selected]],
            },
            PendingOperation::Message(_, targets) => Selection::Message(&targets[self.selected].0),
            PendingOperation::Side(side) => Selection::Machines {
                candidates: &side.candidates,
                selected: Vec::from_iter(side.members_or_candidate(self.selected)),
            },
        }
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Result<Option<Command>, InputError> {
        match key {
            Key::Up => {
                self.selected =
                    CycleDirection::Previous.neighbor_index(self.selected, self.target_count());
            }
            Key::Down => {
                self.selected =
                    CycleDirection::Next.neighbor_index(self.selected, self.target_count());
            }
            Key::Enter | Key::SPACE if self.typed.len() > 1 => return self.pick_typed_node(),
            Key::Enter => return Ok(self.command_for_injection(self.selected_injection())),
            Key::SPACE => {}
            Key::Char(',') if matches!(self.request, PendingOperation::Side(_)) => {}
            Key::Backspace => _ = self.typed.pop(),
            Key::Char(symbol) if symbol != 'q' => return self.handle_typed_char(symbol),
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn command_for_message(&self, envelope: &Envelope) -> Option<Command> {
        let PendingOperation::Message(operation, _) = self.request else {
            return None;
        };
        self.command_for_injection(Injection::OnMessage(operation, envelope.clone()))
    }

    fn target_count(&self) -> usize {
        match &self.request {
            PendingOperation::Node(_, machines) => machines.len(),
            PendingOperation::Side(side) => side.candidates.len(),
            PendingOperation::Message(_, messages) => messages.len(),
        }
    }

    fn handle_typed_char(&mut self, symbol: char) -> Result<Option<Command>, InputError> {
        if let PendingOperation::Message(_, targets) = &self.request {
            let digit = symbol.to_digit(10).map(|digit| digit as u8);
            return match targets
                .iter()
                .find(|(_, target)| digit.is_some() && *target == digit)
            {
                Some((envelope, _)) => Ok(self.command_for_message(envelope)),
                None => Err(InputError::NoSuchDigit(symbol)),
            };
        }
        if "ACLRS".contains(symbol.to_ascii_uppercase()) {
            self.typed = symbol.to_ascii_uppercase().to_string();
            return Ok(None);
        }
        if self.typed.is_empty() {
            self.typed.extend(self.implied_role_letter());
        }
        if self.typed.is_empty() || !symbol.is_ascii_digit() {
            self.typed.clear();
            return Err(InputError::IncompleteNodeName);
        }
        self.typed.push(symbol);
        // In a large cluster, A1 may be the beginning of A10.
        let longer = format!("{}0", self.typed).parse::<Machine>();
        if symbol != '0' && longer.is_ok_and(|longer| longer.exists_in(self.state.world.cluster()))
        {
            return Ok(None);
        }
        self.pick_typed_node()
    }

    /// Returns the letter of the only role to which the operation applies.
    const fn implied_role_letter(&self) -> Option<char> {
        match self.request {
            PendingOperation::Node(NodeOperation::Preempt | NodeOperation::Elect, _) => Some('L'),
            PendingOperation::Node(NodeOperation::WipeDisk, _) => Some('A'),
            _ => None,
        }
    }

    fn pick_typed_node(&mut self) -> Result<Option<Command>, InputError> {
        let name = std::mem::take(&mut self.typed);
        match name.parse::<Machine>() {
            Ok(machine) if machine.exists_in(self.state.world.cluster()) => {
                Ok(self.pick_node(machine))
            }
            _ => Err(InputError::NoSuchNode(name)),
        }
    }

    /// Picks `named`, or the server that hosts it, as the target.
    pub(super) fn pick_node(&mut self, named: Machine) -> Option<Command> {
        let host = match named {
            Machine::Process(process) => Machine::hosting(process, self.state.world.cluster()),
            Machine::Server(_) => named,
        };
        match self.request {
            PendingOperation::Node(operation, _) => {
                let target = if operation.affects_whole_machine() {
                    host
                } else {
                    named
                };
                self.command_for_injection(Injection::OnNode(operation, target))
            }
            PendingOperation::Side(ref mut side) => {
                if !side.members.remove(&host) {
                    side.members.insert(host);
                }
                None
            }
            PendingOperation::Message(..) => None,
        }
    }

    fn selected_injection(&self) -> Injection {
        match &self.request {
            PendingOperation::Node(operation, targets) => {
                Injection::OnNode(*operation, targets[self.selected])
            }
            PendingOperation::Message(operation, targets) => {
                Injection::OnMessage(*operation, targets[self.selected].0.clone())
            }
            PendingOperation::Side(side) => {
                Injection::Isolate(side.members_or_candidate(self.selected))
            }
        }
    }

    fn command_for_injection(&self, injection: Injection) -> Option<Command> {
        let Injection::OnNode(NodeOperation::Inspect, machine) = injection else {
            return Some(Command::Inject(injection));
        };
        let mut processes = machine.processes();
        let process = processes.find(|process| self.state.world.cluster().contains(*process));
        process.map(Command::Inspect)
    }

    const fn menu(&self) -> Menu {
        match self.request {
            PendingOperation::Node(operation, _) => Menu::OnNode(operation),
            PendingOperation::Message(operation, _) => Menu::OnMessage(operation),
            PendingOperation::Side(_) => Menu::Partition,
        }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let verb = KeyHint::new(self.menu()).label;
        let label = match self.selected_injection() {
            Injection::OnNode(_, machine) => format!("{verb} {machine}"),
            Injection::Isolate(side) => format!("isolate {}", join_with_and(side)),
            _ => format!("{verb} the selected message"),
        };
        vec![
            KeyHint::labeled(Move::Confirm, label),
            KeyHint::new(Move::Up),
        ]
    }

    pub(super) fn question_and_preview(&self) -> Vec<String> {
        let question = match self.request {
            PendingOperation::Node(NodeOperation::Crash, _) => {
                "Crash which node? Type its name, such as A2."
            }
            PendingOperation::Node(NodeOperation::Restart, _) => {
                "Restart which node? Type its name."
            }
            PendingOperation::Node(NodeOperation::WipeDisk, _) => {
                "Wipe which acceptor's disk? Type its name."
            }
            PendingOperation::Node(NodeOperation::Slow, _) => {
                "Slow down which node? Type its name, such as A2."
            }
            PendingOperation::Node(NodeOperation::Resend, _) => {
                "Which node resends? Type its name."
            }
            PendingOperation::Node(NodeOperation::Preempt, _) => {
                "Preempt which leader? Type its name."
            }
            PendingOperation::Node(NodeOperation::Elect, _) => {
                "Which leader starts an election? Type its name."
            }
            PendingOperation::Node(NodeOperation::Inspect, _) => {
                "Inspect which node? Type its name, such as A2."
            }
            PendingOperation::Message(MessageOperation::Drop, _) => {
                "Drop which message? Type its digit."
            }
            PendingOperation::Message(MessageOperation::Duplicate, _) => {
                "Duplicate which message? Type its digit."
            }
            PendingOperation::Message(
                MessageOperation::CutLink | MessageOperation::CutOneWay,
                _,
            ) => "Cut or restore which message's link? Type its digit.",
            PendingOperation::Side(_) => {
                "Type the nodes on one side, such as L0 A0, then press Enter."
            }
        };
        vec![
            format!("{question} {}", self.typed),
            self.describe_enter_effect(),
        ]
    }

    /// Describes what Enter would do.
    fn describe_enter_effect(&self) -> String {
        let suggestion = self.selected_injection();
        let description = match &suggestion {
            Injection::OnNode(NodeOperation::Preempt, leader) => {
                format!("another leader starts an election with a ballot above {leader}'s.")
            }
            Injection::OnNode(NodeOperation::WipeDisk, acceptor) => {
                format!("{acceptor} restarts with an empty disk.")
            }
            Injection::OnNode(NodeOperation::Inspect, node) => {
                format!("the State panel shows {node}.")
            }
            Injection::Isolate(side) => {
                let has_client = side.iter().any(|machine| is_client(*machine));
                let clients = if has_client {
                    ""
                } else {
                    " Clients reach both sides."
                };
                format!("cut {} off from the rest.{clients}", join_with_and(side))
            }
            _ => match suggestion.plan_actions(&self.state.world) {
                Ok(InjectionPlan::Group(actions) | InjectionPlan::Preemption(actions)) => actions
                    .iter()
                    .map(|action| self.describe_planned_action(action))
                    .collect(),
                Err(error) => error.to_string(),
            },
        };
        format!("Enter: {description}")
    }

    fn describe_planned_action(&self, action: &Action) -> String {
        match action {
            Action::Crash(_) => preview_action_narration(&self.view, &self.state, action),
            _ => describe_action(&self.view, &self.state.world, action),
        }
    }
}

fn sort_visible_machines_first(mut machines: Vec<Machine>, view: &ViewOptions) -> Vec<Machine> {
    machines.sort_by_key(|machine| !view.shows_machine(*machine));
    machines
}
