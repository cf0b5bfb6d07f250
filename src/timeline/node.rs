//! A node of the run tree.

use std::sync::Arc;
use std::time::Duration;

use crate::sim::{Action, Clock, RunCosts, Step, World};
use crate::syntax::{StepTiming, format_action};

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
    /// In creation order.
    pub(super) children: Vec<NodeId>,
    /// The most recently visited child.
    pub(super) redo_child: Option<NodeId>,
    /// Distance from the root.
    pub(super) step_number: u32,
    /// `None` for the root.
    pub(super) step: Option<Arc<Step>>,
    /// The step in the action language, cached because a run is saved after every key press.
    pub(super) line: Arc<str>,
    pub(super) undo_position: UndoGroupPosition,
    /// Number of events since the root.
    pub(super) event_count: usize,
    /// The costs since the root. Only some nodes store them, to save memory.
    pub(super) costs_checkpoint: Option<Arc<RunCosts>>,
    /// The clock after `step`, or `None` if the step is untimed.
    pub(super) clock: Option<Arc<Clock>>,
    /// The clock for new steps from this node. Equal to `clock` unless the timing was changed here.
    pub(super) next_clock: Option<Arc<Clock>>,
    pub(super) message_queue: MessageQueue,
}

impl Node {
    pub(super) fn root(world: &World) -> Self {
        Self {
            parent: ROOT,
            children: Vec::new(),
            redo_child: None,
            step_number: 0,
            step: None,
            line: Arc::default(),
            undo_position: UndoGroupPosition::Ungrouped,
            event_count: 0,
            costs_checkpoint: Some(Arc::default()),
            clock: None,
            next_clock: None,
            message_queue: MessageQueue::new(world),
        }
    }

    /// Creates the child node that `step` leads to at `time`. `id` is this node's id.
    pub(super) fn new_child(&self, id: NodeId, time: Duration, step: Arc<Step>) -> Self {
        let mut line = format_action(&step.action, &step.before.world);
        let mut clock = self.next_clock.clone();
        if let Some(clock) = clock.as_mut().map(Arc::make_mut) {
            clock.observe(time, &step.action, &step.events, &step.after.world);
            line = format!("{} {line}", self.step_timing_of_child(clock));
        }
        Self {
            parent: id,
            children: Vec::new(),
            redo_child: None,
            step_number: self.step_number + 1,
            line: line.into(),
            undo_position: UndoGroupPosition::Ungrouped,
            event_count: self.event_count + step.events.len(),
            costs_checkpoint: None,
            next_clock: clock.clone(),
            clock,
            message_queue: self.message_queue.after_step(self.step_number + 1, &step),
            step: Some(step),
        }
    }

    fn step_timing_of_child(&self, clock: &Clock) -> StepTiming {
        let is_changed = self.clock.as_deref().map(Clock::settings) != Some(clock.settings());
        StepTiming {
            time: clock.now(),
            settings: is_changed.then(|| clock.settings().clone()),
        }
    }

    pub(super) fn action(&self) -> Option<&Action> {
        self.step.as_ref().map(|step| &step.action)
    }
}
