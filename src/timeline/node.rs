//! A node of the run tree.

use std::sync::{Arc, OnceLock};

use crate::sim::{Action, Costs, Step};
use crate::syntax::{SourceLine, format_action};

use super::message_queue::MessageQueue;

/// Identifies a state in a [`RunTree`](super::RunTree). States reached later have higher ids.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct NodeId(pub(super) usize);

/// The initial state.
pub(super) const ROOT: NodeId = NodeId(0);

/// The position of a step in a group of steps that are undone together.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum UndoGroupPosition {
    Ungrouped,
    First,
    Continuation,
}

/// A state, the step that led to it, and totals for the path from the root.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// The root is its own parent.
    pub(super) parent: NodeId,
    /// In the order in which they were first reached.
    pub(super) children: Vec<NodeId>,
    /// The child that was visited last.
    pub(super) redo_child: Option<NodeId>,
    /// Distance from the root.
    pub(super) step_number: u32,
    /// `None` for the root.
    pub(super) step: Option<Arc<Step>>,
    /// The step's line in a saved run, formatted once because a run is saved after every key.
    pub(super) line: Arc<SourceLine>,
    pub(super) undo_position: UndoGroupPosition,
    /// Total size of the states since the root.
    pub(super) size: usize,
    pub(super) costs: Arc<Costs>,
    pub(super) message_queue: OnceLock<MessageQueue>,
}

impl Node {
    pub(super) fn root() -> Self {
        Self {
            parent: ROOT,
            children: Vec::new(),
            redo_child: None,
            step_number: 0,
            step: None,
            line: Arc::default(),
            undo_position: UndoGroupPosition::Ungrouped,
            size: 0,
            costs: Arc::default(),
            message_queue: OnceLock::new(),
        }
    }

    /// Returns the node that `step` leads to from this one, whose id is `id`.
    pub(super) fn child(&self, id: NodeId, step: Arc<Step>) -> Self {
        let line = format_action(&step.action, &step.before.world);
        let mut costs = Costs::clone(&self.costs);
        costs.observe(&step);
        Self {
            parent: id,
            children: Vec::new(),
            redo_child: None,
            step_number: self.step_number + 1,
            line: Arc::new(SourceLine::from(line)),
            undo_position: UndoGroupPosition::Ungrouped,
            size: self.size + step.after.size(),
            costs: Arc::new(costs),
            message_queue: OnceLock::new(),
            step: Some(step),
        }
    }

    pub(super) fn action(&self) -> Option<&Action> {
        self.step.as_ref().map(|step| &step.action)
    }
}
