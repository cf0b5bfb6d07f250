//! Acts of the user that take several steps: an acceptor that loses its disk stops, restarts, and goes on. One goes back and
//! forward over such an act as over one step, also after the run was saved.

use std::sync::Arc;

use crate::sim::Action;
use crate::syntax::SourceLine;

use super::{NodeId, RunTree};

/// What a step is to the user.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) enum UndoGroupPosition {
    /// It follows from what was there, or somebody chose it in the picture.
    #[default]
    Ungrouped,
    /// An act begins with it that the user typed by its name.
    First,
    /// It belongs to the same act as the step before it.
    Continuation,
}

/// In a saved run the steps of an act begin with this word, but for the first one.
const CONTINUATION_PREFIX: &str = "and ";

impl RunTree {
    /// The steps after this one up to here are one act of the user from now on.
    pub fn group_steps_since(&mut self, step: u32) {
        let mut part = UndoGroupPosition::First;
        for node in self.path_since(step) {
            self.set_undo_position(node, part);
            part = UndoGroupPosition::Continuation;
        }
    }

    /// The nodes after this step up to here.
    fn path_since(&self, step: u32) -> Vec<NodeId> {
        self.path(self.ancestor_at_step(self.current(), step), self.current())
    }

    fn set_undo_position(&mut self, node: NodeId, part: UndoGroupPosition) {
        let node = self.node_mut(node);
        if part == UndoGroupPosition::Continuation && node.undo_position != part {
            node.line = Arc::new(SourceLine::from(format!(
                "{CONTINUATION_PREFIX}{}",
                node.line.text
            )));
        }
        node.undo_position = part;
    }

    /// Takes back the last step, and with it the whole act that it belongs to; false at the start.
    pub fn undo(&mut self) -> bool {
        while self.node(self.current()).undo_position == UndoGroupPosition::Continuation {
            self.back();
        }
        if self.node(self.current()).undo_position == UndoGroupPosition::First {
            self.last_undone_group = Some(self.current());
        }
        self.back()
    }

    /// Takes the next step again, and with it the whole act that it belongs to; false at the end.
    pub fn redo(&mut self) -> bool {
        let has_gone_on = self.forward();
        while self
            .next_node()
            .is_some_and(|next| self.node(next).undo_position == UndoGroupPosition::Continuation)
        {
            self.forward();
        }
        has_gone_on
    }

    /// The next action. If an act lies ahead that the user has just taken back, the run goes on as if it had never been typed.
    pub fn next_action_skipping_undone(&self) -> Option<&Action> {
        let next = self.next_node()?;
        if Some(next) != self.last_undone_group {
            return self.node(next).action();
        }
        let mut before = self.node(self.current()).children.iter().rev();
        let usual =
            before.find(|node| self.node(**node).undo_position == UndoGroupPosition::Ungrouped)?;
        self.node(*usual).action()
    }

    /// The steps after this one up to here, as lines that [`Self::act_line`] understands.
    pub fn lines_since(&self, step: u32) -> Vec<String> {
        let path = self.path_since(step).into_iter();
        path.map(|node| self.node(node).line.text.clone()).collect()
    }

    /// Splits a line of a saved run into its action, and whether that belongs to the act before it.
    pub(super) fn strip_continuation_prefix(line: &str) -> (&str, bool) {
        match line.strip_prefix(CONTINUATION_PREFIX) {
            Some(action) => (action, true),
            None => (line, false),
        }
    }

    /// The last step belongs to the same act as the one before it.
    pub(super) fn group_with_previous_step(&mut self) {
        let last = self.current();
        let before = self.node(last).parent;
        if self.node(before).undo_position == UndoGroupPosition::Ungrouped {
            self.set_undo_position(before, UndoGroupPosition::First);
        }
        self.set_undo_position(last, UndoGroupPosition::Continuation);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::narration::ViewOptions;
    use crate::sim::Setup;

    /// L0 runs for office, and then A0 and A1 fail in one act.
    fn run() -> RunTree {
        let mut run = RunTree::new(Setup::default()).unwrap();
        run.apply_line("elect L0").unwrap();
        run.apply_line("crash A0").unwrap();
        run.apply_line("crash A1").unwrap();
        run.group_steps_since(1);
        run
    }

    #[test]
    fn an_act_is_taken_back_and_done_again_as_a_whole() {
        let mut run = run();
        run.undo();
        assert_eq!(run.step_number(), 1);
        assert_eq!(run.next_action_skipping_undone(), None);
        run.redo();
        assert_eq!(run.step_number(), 3);
    }

    #[test]
    fn a_saved_run_still_knows_its_acts() {
        let saved = run().to_scenario("", &ViewOptions::default());
        let mut opened = RunTree::from_scenario("saved", &saved).unwrap();
        assert_eq!(opened.to_scenario("", &ViewOptions::default()), saved);
        opened.undo();
        assert_eq!(opened.step_number(), 1);
    }

    #[test]
    fn after_an_act_was_taken_back_the_run_goes_on_as_before() {
        let mut run = RunTree::new(Setup::default()).unwrap();
        run.apply_line("elect L0").unwrap();
        run.back();
        let usual = run.next_action().cloned();
        run.apply_line("crash A2").unwrap();
        run.group_steps_since(0);
        run.undo();
        assert_eq!(run.next_action_skipping_undone(), usual.as_ref());
        assert!(run.redo() && run.last_action() != usual.as_ref());
    }
}
