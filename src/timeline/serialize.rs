//! Conversion between a run tree and a scenario file.

use std::sync::Arc;

use crate::narration::ViewOptions;
use crate::sim::{Action, InvalidTiming, NotEnabled};
use crate::syntax::{
    ActionError, Branch, FieldError, FieldPath, RunPosition, Scenario, StepTiming, StepTimingError,
    parse_action, parse_actions, quote_user_input,
};

use super::branches::BranchInfo;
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
    Timestamp(#[from] StepTimingError),
    /// The timestamp has a setting that is out of range.
    #[error(transparent)]
    Timing(#[from] InvalidTiming),
    /// The action is not enabled in the current state.
    #[error(transparent)]
    NotEnabled(#[from] NotEnabled),
}

impl RunTree {
    /// Replays every branch of `scenario` and moves to its saved position. Without one, the tree is
    /// at the initial state, with the scenario's actions ahead.
    ///
    /// # Errors
    ///
    /// Returns a [`FieldError`] if the setup is invalid, an action can't be
    /// applied, or a branch or the saved position refers to a step that doesn't exist.
    pub fn from_scenario(scenario: &Scenario) -> Result<Self, FieldError> {
        let (tree, error) = Self::from_scenario_until_error(scenario)?;
        error.map_or(Ok(tree), Err)
    }

    /// Like [`Self::from_scenario`], but stops before an action that can't be applied, and returns
    /// the partial tree along with that error.
    ///
    /// # Errors
    ///
    /// Returns a [`FieldError`] for any other problem, or if the first action fails.
    pub fn from_scenario_until_error(
        scenario: &Scenario,
    ) -> Result<(Self, Option<FieldError>), FieldError> {
        let root = FieldPath::ROOT;
        let mut tree = Self::new(scenario.setup.clone()).map_err(|error| root.error(error))?;
        tree.set_branch_name(tree.current_node_id(), &scenario.title);
        match tree.replay_saved_lines(&root, &scenario.actions) {
            Ok(()) => {}
            Err(error) if tree.step_number() == 0 => return Err(error),
            Err(error) => return Ok((tree, Some(error))),
        }
        let mut ends = vec![tree.current_node_id()];
        for (index, branch) in scenario.branches.iter().enumerate() {
            let path = root.field("branches").index(index);
            let fork = RunPosition {
                run: branch.run,
                step: branch.after,
            };
            tree.jump(tree.find_node_at_saved_position(&path, &ends, fork)?);
            let start = tree.nodes.next_id();
            if let Err(error) = tree.replay_saved_lines(&path, &branch.actions) {
                return Ok((tree, Some(error)));
            }
            if tree.nodes.next_id() > start {
                tree.set_branch_name(start, &branch.title);
            }
            ends.push(tree.current_node_id());
        }
        let position = scenario.at.unwrap_or_default();
        let current = tree.find_node_at_saved_position(&root.field("at"), &ends, position)?;
        tree.jump(ends[position.run]);
        tree.clear_redo();
        tree.jump(current);
        Ok((tree, None))
    }

    /// Parses `line` as one or more actions and applies them.
    ///
    /// A line that begins with `and ` joins the undo group of the previous step. A line with a
    /// [`StepTiming`] is a timed step; one without happens now, in the current mode.
    ///
    /// # Errors
    ///
    /// Returns an [`ApplyLineError`] if the line doesn't parse or the action is not enabled. The
    /// tree is then unchanged.
    pub fn apply_line(&mut self, line: &str) -> Result<(), ApplyLineError> {
        let continuation = line.strip_prefix(CONTINUATION_PREFIX);
        let (timestamp, text) = StepTiming::split_from_line(continuation.unwrap_or(line))?;
        // A saved run has one action per line, which is faster to load without a dry run.
        match (timestamp, parse_action(text, self.world())) {
            (Some(timestamp), action) => self.apply_with_timestamp(timestamp, action?)?,
            (None, Ok(action)) => self.apply(action)?,
            (None, Err(_)) => {
                for action in parse_actions(text, self.world())? {
                    self.apply(action)?;
                }
            }
        }
        if continuation.is_some() {
            self.group_with_previous_step();
        }
        Ok(())
    }

    fn apply_with_timestamp(
        &mut self,
        timestamp: StepTiming,
        action: Action,
    ) -> Result<(), ApplyLineError> {
        let node = self.nodes.current();
        let old_clock = node.next_clock.clone();
        let inherited = || Some(node.clock.as_ref()?.settings().clone());
        self.set_timing(Some(
            timestamp.settings.or_else(inherited).unwrap_or_default(),
        ))?;
        if let Err(error) = self.apply_at_time(timestamp.time, action) {
            self.nodes.current_mut().next_clock = old_clock;
            return Err(error.into());
        }
        Ok(())
    }

    /// Applies a line of a file, in which a step is timed only if it has a timestamp.
    fn replay_saved_line(&mut self, line: &str) -> Result<(), ApplyLineError> {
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

    /// Returns the whole tree and the current position as a scenario, with the command labels of
    /// `view`. The current branch becomes the scenario's main line.
    pub fn to_scenario(&self, title: &str, view: &ViewOptions) -> Scenario {
        let branches = self.branches_with_current_first();
        let side_branches = branches[1..].iter().map(|branch| Branch {
            run: branch.parent,
            after: branch.fork_step,
            title: self
                .name_of_branch_containing(branch.start)
                .unwrap_or_default()
                .to_owned(),
            actions: self.action_lines(branch),
        });
        Scenario {
            title: title.to_owned(),
            setup: self.setup().clone(),
            labels: view.command_labels.clone(),
            actions: self.action_lines(&branches[0]),
            branches: side_branches.collect(),
            at: Some(RunPosition {
                run: 0,
                step: self.step_number(),
            }),
        }
    }

    /// Returns the steps after step number `step`, as lines for [`Self::apply_line`].
    pub fn action_lines_since(&self, step: u32) -> Vec<String> {
        let path = self.path_since(step).into_iter();
        path.map(|node| self.saved_line(node).to_string()).collect()
    }

    /// Returns the node at `position`, given the last node of each branch loaded so far.
    fn find_node_at_saved_position(
        &self,
        path: &FieldPath,
        ends: &[NodeId],
        position: RunPosition,
    ) -> Result<NodeId, FieldError> {
        let RunPosition { run, step } = position;
        match ends.get(run) {
            Some(&end) if step <= self.step_number_of(end) => Ok(self.nodes.ancestor_at(end, step)),
            _ => Err(path.error(format!("run {run} has no step {step}"))),
        }
    }

    /// Applies `lines`, the `actions` list of the struct at `owner`.
    fn replay_saved_lines(
        &mut self,
        owner: &FieldPath,
        lines: &[Arc<str>],
    ) -> Result<(), FieldError> {
        for (index, line) in lines.iter().enumerate() {
            if let Err(error) = self.replay_saved_line(line) {
                let message = format!("action {}, {}: {error}", index + 1, quote_user_input(line));
                return Err(owner.field("actions").index(index).error(message));
            }
        }
        Ok(())
    }

    fn action_lines(&self, branch: &BranchInfo) -> Vec<Arc<str>> {
        let path = self
            .nodes
            .path_below(branch.fork_step, branch.end)
            .into_iter();
        path.map(|node| self.saved_line(node)).collect()
    }

    fn saved_line(&self, node: NodeId) -> Arc<str> {
        let line = &self.nodes[node].line;
        if self.continues_undo_group(node) {
            return format!("{CONTINUATION_PREFIX}{line}").into();
        }
        Arc::clone(line)
    }
}
