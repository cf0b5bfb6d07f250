//! Groups of steps that are undone and redone as a unit.
//!
//! Some user actions take several steps: `phase1 L0 A0 A1`, for example, is four deliveries. Groups
//! survive saving and loading.

use crate::sim::Action;

use super::node::{NodeId, UndoGroupPosition};
use super::tree::RunTree;

/// In a saved run, marks every step of a group except the first.
pub(super) const CONTINUATION_PREFIX: &str = "and ";

impl RunTree {
    /// Groups the steps after step number `step`, up to the current state.
    pub fn group_steps_since(&mut self, step: u32) {
        let mut position = UndoGroupPosition::First;
        for node in self.path_since(step) {
            self.set_undo_position(node, position);
            position = UndoGroupPosition::Continuation;
        }
    }

    /// Moves back over the last step or group. Returns `false` in the initial state.
    pub fn undo(&mut self) -> bool {
        while self.continues_undo_group(self.current_node_id()) {
            self.back();
        }
        if self.node(self.current_node_id()).undo_position == UndoGroupPosition::First {
            self.last_undone_group = Some(self.current_node_id());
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

    /// Like [`Self::next_action`], but ignores a group that the user has just undone, so that the
    /// run continues as it would have without it.
    pub fn next_action_skipping_undone(&self) -> Option<&Action> {
        let next = self.redo_node()?;
        if Some(next) != self.last_undone_group {
            return self.node(next).action();
        }
        let children = self
            .children_of_current_node()
            .map(|child| self.node(child));
        let ungrouped = children.filter(|node| node.undo_position == UndoGroupPosition::Ungrouped);
        ungrouped.last()?.action()
    }

    /// Returns the steps after step number `step`, as lines for [`Self::apply_line`].
    pub fn action_lines_since(&self, step: u32) -> Vec<String> {
        let path = self.path_since(step).into_iter();
        path.map(|node| self.node(node).line.to_string()).collect()
    }

    /// Adds the last step to the group of the step before it, if there is such a step.
    pub(super) fn group_with_previous_step(&mut self) {
        if self.step_number() < 2 {
            return;
        }
        let last = self.current_node_id();
        let previous = self.node(last).parent;
        if self.node(previous).undo_position == UndoGroupPosition::Ungrouped {
            self.set_undo_position(previous, UndoGroupPosition::First);
        }
        self.set_undo_position(last, UndoGroupPosition::Continuation);
    }

    fn continues_undo_group(&self, node: NodeId) -> bool {
        self.node(node).undo_position == UndoGroupPosition::Continuation
    }

    fn path_since(&self, step: u32) -> Vec<NodeId> {
        self.path_between(
            self.ancestor_at_step(self.current_node_id(), step),
            self.current_node_id(),
        )
    }

    fn set_undo_position(&mut self, node: NodeId, position: UndoGroupPosition) {
        let node = self.node_mut(node);
        let text = &node.line;
        let action = text.strip_prefix(CONTINUATION_PREFIX).unwrap_or(text);
        let prefix = match position {
            UndoGroupPosition::Continuation => CONTINUATION_PREFIX,
            UndoGroupPosition::First | UndoGroupPosition::Ungrouped => "",
        };
        node.line = format!("{prefix}{action}").into();
        node.undo_position = position;
    }
}
