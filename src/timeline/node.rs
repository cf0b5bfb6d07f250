//! What a run tree stores for each state.

use std::sync::Arc;
use std::time::Duration;

use crate::sim::{Action, Clock, RunCosts, Step, World};
use crate::syntax::{TimedLine, format_action};

use super::mark::Marks;
use super::message_queue::MessageQueue;

/// The position of a step in a group of steps that are undone together.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum UndoGroupPosition {
    Ungrouped,
    First,
    Continuation,
}

/// A step, and what follows from the path that ends with it.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// `None` for the root.
    pub(super) step: Option<Arc<Step>>,
    /// The step in the action language. Naming a message takes a search of its link, which is too
    /// slow to repeat for every step on every save.
    pub(super) line: Arc<str>,
    pub(super) undo_position: UndoGroupPosition,
    pub(super) marks: Marks,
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
            step: None,
            line: Arc::default(),
            undo_position: UndoGroupPosition::Ungrouped,
            marks: Marks::default(),
            costs_checkpoint: None,
            clock: None,
            next_clock: None,
            message_queue: MessageQueue::new(world),
        }
    }

    /// Creates the child that `step`, which is step `number` of its run, leads to at `time`.
    pub(super) fn new_child(&self, number: u32, time: Duration, step: Arc<Step>) -> Self {
        let mut line = format_action(&step.action, &step.before.world);
        let mut clock = self.next_clock.clone();
        if let Some(clock) = clock.as_mut().map(Arc::make_mut) {
            clock.observe(time, &step.action, &step.events, &step.after.world);
            line = self.timed_line_of_child(clock, line).to_string();
        }
        Self {
            line: line.into(),
            undo_position: UndoGroupPosition::Ungrouped,
            marks: self.marks.with_marks_of_step(number, &step),
            costs_checkpoint: None,
            next_clock: clock.clone(),
            clock,
            message_queue: self.message_queue.after_step(number, &step),
            step: Some(step),
        }
    }

    /// The first timed step lists every setting, so that the run doesn't depend on the defaults.
    fn timed_line_of_child(&self, clock: &Clock, actions: String) -> TimedLine {
        let settings = match &self.clock {
            Some(earlier) => clock.settings().changes_since(earlier.settings()),
            None => clock.settings().all().to_vec(),
        };
        TimedLine {
            time: clock.now(),
            settings,
            actions,
        }
    }

    pub(super) fn action(&self) -> Option<&Action> {
        self.step.as_ref().map(|step| &step.action)
    }
}
