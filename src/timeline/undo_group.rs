//! Groups of steps that are undone and redone as a unit.
//!
//! Some user actions take several steps: `phase1 L0 A0 A1`, for example, is four deliveries. Groups
//! survive saving and loading.

use super::node::UndoGroupPosition;
use super::run_tree::RunTree;
use super::tree::NodeId;

impl RunTree {
    /// Groups the steps after step number `step`, up to the current state.
    pub fn group_steps_since(&mut self, step: u32) {
        let mut position = UndoGroupPosition::First;
        for node in self.path_after_step(step) {
            self.nodes[node].undo_position = position;
            position = UndoGroupPosition::Continuation;
        }
    }

    /// Moves back over the last step or group. Returns `false` in the initial state.
    pub fn undo(&mut self) -> bool {
        while self.continues_undo_group(self.current_node_id()) {
            self.back();
        }
        self.back()
    }

    /// Moves forward over the next step or group. Returns `false` at the end of the branch.
    pub fn redo(&mut self) -> bool {
        let has_moved = self.forward();
        while self
            .redo_node()
            .is_some_and(|next| self.continues_undo_group(next))
        {
            self.forward();
        }
        has_moved
    }

    /// Returns `true` if the step that leads to `node` is part of a group, even a group of one.
    pub fn is_in_undo_group(&self, node: NodeId) -> bool {
        self.nodes[node].undo_position != UndoGroupPosition::Ungrouped
    }

    /// Adds the last step to the group of the step before it, if there is such a step.
    pub(super) fn group_with_previous_step(&mut self) {
        if self.step_number() < 2 {
            return;
        }
        let last = self.current_node_id();
        let previous = self.nodes.parent(last);
        if !self.is_in_undo_group(previous) {
            self.nodes[previous].undo_position = UndoGroupPosition::First;
        }
        self.nodes[last].undo_position = UndoGroupPosition::Continuation;
    }

    pub(super) fn continues_undo_group(&self, node: NodeId) -> bool {
        self.nodes[node].undo_position == UndoGroupPosition::Continuation
    }
}
