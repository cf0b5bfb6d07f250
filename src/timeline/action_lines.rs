//! Steps as lines of the action language, including their timing and undo groups.

use std::sync::Arc;

use crate::sim::{InvalidTiming, NotEnabled};
use crate::syntax::{ActionError, TimedLine, TimedLineError, parse_action, parse_actions};

use super::run_tree::RunTree;
use super::tree::NodeId;

/// Marks every step of an undo group except the first.
const CONTINUATION_PREFIX: &str = "and ";

/// The reason why a line of the action language could not be applied.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ApplyLineError {
    /// The line is not a valid action.
    #[error(transparent)]
    Parse(#[from] ActionError),
    /// The line has a malformed timestamp.
    #[error(transparent)]
    Timestamp(#[from] TimedLineError),
    /// The timestamp has a setting that is out of range.
    #[error(transparent)]
    Timing(#[from] InvalidTiming),
    /// The action is not enabled in the current state.
    #[error(transparent)]
    NotEnabled(#[from] NotEnabled),
}

impl RunTree {
    /// Parses `line` as one or more actions and applies them.
    ///
    /// A line that begins with `and ` joins the undo group of the previous step. A
    /// [`TimedLine`] is a timed step; any other happens now, in the current mode.
    ///
    /// # Errors
    ///
    /// Returns an [`ApplyLineError`] if the line doesn't parse or the action is not enabled. The
    /// tree is then unchanged.
    pub fn apply_line(&mut self, line: &str) -> Result<(), ApplyLineError> {
        let continuation = line.strip_prefix(CONTINUATION_PREFIX);
        let text = continuation.unwrap_or(line);
        if text.starts_with(TimedLine::PREFIX) {
            self.apply_timed_line(&text.parse()?)?;
        } else if let Ok(action) = parse_action(text, self.world()) {
            // A saved run has one action per line, which is faster to load without a dry run.
            self.apply(action)?;
        } else {
            for action in parse_actions(text, self.world())? {
                self.apply(action)?;
            }
        }
        if continuation.is_some() {
            self.group_with_previous_step();
        }
        Ok(())
    }

    fn apply_timed_line(&mut self, line: &TimedLine) -> Result<(), ApplyLineError> {
        let action = parse_action(&line.actions, self.world())?;
        let node = self.nodes.current();
        let old_clock = node.next_clock.clone();
        let inherited = node.clock.as_ref().map(|clock| clock.settings().clone());
        self.set_timing(Some(inherited.unwrap_or_default().with(&line.settings)))?;
        if let Err(error) = self.apply_at_time(line.time, action) {
            self.nodes.current_mut().next_clock = old_clock;
            return Err(error.into());
        }
        Ok(())
    }

    /// Applies a line of a file, in which a step is timed only if it has a timestamp.
    pub(super) fn replay_saved_line(&mut self, line: &str) -> Result<(), ApplyLineError> {
        let parent = self.current_node_id();
        let is_fork = self.children_of_current_node().next().is_some();
        let old_clock = self.nodes[parent].next_clock.take();
        let result = self.apply_line(line);
        // A fork keeps the mode of the branch that was loaded first, which is the current one.
        if is_fork || result.is_err() {
            self.nodes[parent].next_clock = old_clock;
        }
        result
    }

    /// Returns the steps after step number `step`, as lines for [`Self::apply_line`].
    pub fn action_lines_after_step(&self, step: u32) -> Vec<String> {
        let path = self.path_after_step(step).into_iter();
        path.map(|node| self.saved_line(node).to_string()).collect()
    }

    pub(super) fn saved_line(&self, node: NodeId) -> Arc<str> {
        let line = &self.nodes[node].line;
        if self.continues_undo_group(node) {
            return format!("{CONTINUATION_PREFIX}{line}").into();
        }
        Arc::clone(line)
    }
}
