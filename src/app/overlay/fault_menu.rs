//! The fault menu: the bindings that change a run, with an explanation of each.

use crate::app::injection::{MessageOperation, NodeOperation};
use crate::app::key::Key;
use crate::app::keymap::{BINDINGS, Intent, KeyBinding, KeyGroup, move_selection};
use crate::app::view_model::RunViewModel;

use super::{Response, Selection};

/// The state of the fault menu: its rows and the current selection.
pub struct FaultMenu {
    /// Each binding, with the reason it is disabled, if it is.
    pub rows: Vec<(&'static KeyBinding, Option<&'static str>)>,
    /// The index of the selected row.
    pub selected: usize,
}

impl FaultMenu {
    pub(in crate::app) fn new(model: &RunViewModel<'_>) -> Self {
        let bindings = BINDINGS
            .iter()
            .filter(|binding| KeyGroup::FAULTS.contains(&binding.group));
        Self {
            rows: bindings
                .map(|binding| (binding, why_unavailable(binding.intent, model)))
                .collect(),
            selected: 0,
        }
    }

    pub(super) fn handle_key(&mut self, key: Key) -> Option<Response> {
        let intent = match Intent::of(key)? {
            intent @ (Intent::Up | Intent::Down) => {
                self.selected = move_selection(Some(self.selected), self.rows.len(), intent)?;
                return Some(Response::Stay);
            }
            Intent::Confirm | Intent::Step => self.rows[self.selected].0.intent,
            intent => intent,
        };
        let is_listed = self
            .rows
            .iter()
            .any(|(binding, _)| binding.intent == intent);
        is_listed.then_some(Response::Select(Selection::Intent(intent)))
    }

    pub(super) fn explanation(&self) -> Vec<String> {
        let (binding, obstacle) = self.rows[self.selected];
        let second = obstacle
            .unwrap_or("Type its key, then the target. The keys also work without this menu.");
        vec![describe(binding.intent).to_owned(), second.to_owned()]
    }
}

/// Returns the reason `intent` is currently unavailable, or `None` if it is available.
pub(in crate::app) fn why_unavailable(
    intent: Intent,
    model: &RunViewModel<'_>,
) -> Option<&'static str> {
    let world = model.world();
    let (is_available, reason) = match intent {
        Intent::OnNode(operation) => (
            !operation.targets(world).is_empty(),
            operation.why_no_target(),
        ),
        Intent::OnMessage(_) => (
            model
                .messages()
                .iter()
                .any(|message| message.is_in_flight()),
            "No message is in flight.",
        ),
        Intent::Heal => (world.partition().is_some(), "No link is cut."),
        Intent::Submit => (world.cluster().clients > 0, "This cluster has no client."),
        Intent::ReplayWithoutBug if model.view.conceals_bug(world.context()) => {
            (false, "The replay would give away what this page hides.")
        }
        Intent::ReplayWithoutBug => (
            model.state().monitor.has_deviated(),
            "No bug has affected this run so far.",
        ),
        _ => return None,
    };
    (!is_available).then_some(reason)
}

const fn describe(intent: Intent) -> &'static str {
    match intent {
        Intent::OnNode(NodeOperation::Crash) => {
            "A crash stops a node. It keeps what is on disk and loses the rest."
        }
        Intent::OnNode(NodeOperation::Restart) => "A restarted node recovers its state from disk.",
        Intent::OnNode(NodeOperation::WipeDisk) => {
            "The acceptor restarts with an empty disk. Paxos does not tolerate this."
        }
        Intent::OnNode(NodeOperation::Resend) => "The node sends its unanswered requests again.",
        Intent::OnNode(NodeOperation::Preempt) => {
            "A rival's higher ballot is adopted by a quorum, one message per Space."
        }
        Intent::OnNode(NodeOperation::Elect) => "The leader starts phase 1 with a new ballot.",
        Intent::OnMessage(MessageOperation::Drop) => "The network loses a message.",
        Intent::OnMessage(MessageOperation::Duplicate) => {
            "The network makes a second copy of a message."
        }
        Intent::OnMessage(MessageOperation::CutLink) => {
            "Cuts the link that a message travels on, or restores it."
        }
        Intent::Partition => {
            "Separates some nodes from the rest. Messages across the wall are held."
        }
        Intent::Heal => "Removes all partitions and restores all links.",
        Intent::Submit => "A client sends a command to every replica.",
        Intent::BugMenu => "Turns off one rule of Paxos, so that you can see what it is for.",
        Intent::ReplayWithoutBug => "Replays the first faulty step in correct Paxos.",
        _ => "",
    }
}
