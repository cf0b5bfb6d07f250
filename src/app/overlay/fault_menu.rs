//! The fault menu: the bindings that change a run, with an explanation of each.

use crate::app::direction::CycleDirection;
use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::key::Key;
use crate::app::keymap::{BINDINGS, Intent, KeyBinding, KeyGroup};
use crate::app::view_model::RunViewModel;
use crate::app::{AppEvent, InputError, UpdateResult};

/// The state of the fault menu: its rows and the current selection.
pub struct FaultMenu {
    /// Each binding, with the reason it is disabled, if it is.
    pub rows: Vec<(&'static KeyBinding, Option<String>)>,
    /// The index of the selected row.
    pub selected: usize,
}

impl FaultMenu {
    pub(in crate::app) fn new(model: &RunViewModel<'_>) -> Self {
        let bindings = BINDINGS
            .iter()
            .filter(|binding| KeyGroup::FAULTS.contains(&binding.group));
        let rows = bindings.map(|binding| {
            let obstacle = check_intent_available(binding.intent, model).err();
            (binding, obstacle.map(|error| error.to_string()))
        });
        Self {
            rows: rows.collect(),
            selected: 0,
        }
    }

    pub(super) fn handle_key(&mut self, key: Key) -> UpdateResult {
        let len = self.rows.len();
        match Intent::from_key(key) {
            Some(Intent::Up) => {
                self.selected = CycleDirection::Previous.neighbor_index(self.selected, len);
            }
            Some(Intent::Down) => {
                self.selected = CycleDirection::Next.neighbor_index(self.selected, len);
            }
            Some(Intent::Confirm | Intent::Step) => {
                return Ok(Some(AppEvent::Intent(self.rows[self.selected].0.intent)));
            }
            Some(intent) if KeyGroup::FAULTS.contains(&intent.binding().group) => {
                return Ok(Some(AppEvent::Intent(intent)));
            }
            _ => return Err(InputError::OverlayIsOpen),
        }
        Ok(None)
    }

    pub(super) fn explain_selected_fault(&self) -> Vec<String> {
        let (binding, obstacle) = &self.rows[self.selected];
        let second = obstacle
            .as_deref()
            .unwrap_or("Type its key, then the target. The keys also work without this menu.");
        vec![
            fault_explanation(binding.intent).to_owned(),
            second.to_owned(),
        ]
    }
}

/// Checks that `intent` has something to act on in the current state.
pub(in crate::app) fn check_intent_available(
    intent: Intent,
    model: &RunViewModel<'_>,
) -> Result<(), InputError> {
    let world = model.world();
    match intent {
        Intent::OnNode(operation) if operation.eligible_targets(world).is_empty() => {
            Err(InputError::NoTarget(operation))
        }
        Intent::OnMessage(_) if model.messages_in_flight().next().is_none() => {
            Err(InputError::NoMessageInFlight)
        }
        Intent::Heal if !world.has_network_fault() => Err(InputError::NoLinkIsCut),
        Intent::Submit if world.cluster().clients == 0 => Err(InputError::NoClient),
        Intent::ReplayWithoutBug if model.view.conceals_bug(world.context()) => {
            Err(InputError::BugIsConcealed)
        }
        Intent::ReplayWithoutBug if !model.state().monitor.has_deviated() => {
            Err(InputError::NoFaultyStep)
        }
        _ => Ok(()),
    }
}

const fn fault_explanation(intent: Intent) -> &'static str {
    match intent {
        Intent::OnNode(NodeOperation::Crash) => {
            "A crash stops a node. It keeps what is on disk and loses the rest."
        }
        Intent::OnNode(NodeOperation::Restart) => "A restarted node recovers its state from disk.",
        Intent::OnNode(NodeOperation::WipeDisk) => {
            "The acceptor restarts with an empty disk. Paxos does not tolerate this."
        }
        Intent::OnNode(NodeOperation::Slow) => {
            "The node's messages arrive last. In timed mode they take ten times as long."
        }
        Intent::OnNode(NodeOperation::Resend) => "The node sends its unanswered requests again.",
        Intent::OnNode(NodeOperation::Preempt) => {
            "A rival gets a higher ballot adopted. Space delivers each message."
        }
        Intent::OnNode(NodeOperation::Elect) => "The leader starts phase 1 with a new ballot.",
        Intent::OnMessage(MessageOperation::Drop) => "The network loses a message.",
        Intent::OnMessage(MessageOperation::Duplicate) => {
            "The network makes a second copy of a message."
        }
        Intent::OnMessage(MessageOperation::CutLink) => {
            "Cuts the link that a message travels on, or restores it."
        }
        Intent::OnMessage(MessageOperation::CutOneWay) => {
            "Cuts a link only in the direction of a message, or restores that direction."
        }
        Intent::Partition => {
            "Separates some nodes from the rest. Messages between the two sides are held."
        }
        Intent::Heal => "Restores all links, and makes slow nodes fast again.",
        Intent::Submit => "A client sends a command to every replica.",
        Intent::BugMenu => "Turns off one rule of Paxos, so that you can see what it is for.",
        Intent::ReplayWithoutBug => "Replays the first faulty step without the bug.",
        _ => "",
    }
}
