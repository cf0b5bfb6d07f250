//! Saves a run tree as a [`Scenario`] file or as lines of actions, and loads it again.
//!
//! In the file format, a "run" is one branch of the tree, numbered from 0, and an "intervention" is
//! an undo group. So the field `run` of a [`RunPosition`] is a branch number, whereas a variable
//! named `run` is the whole [`RunTree`].

use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::annotations::BranchInfo;
use super::cursor_tree::TreeNodeId;
use super::run_tree::RunTree;
use super::timetable::TimedRun;
use crate::engine::sim::{ClientRequest, FileBudget, TimingSetting, TimingSettings};
use crate::engine::syntax::{
    ActionError, Branch, Caption, FieldError, FieldPath, FormatVersion, RunPosition, Scenario,
    TimedLine, parse_action, parse_actions, quote_user_input,
};

/// Replays every branch of `scenario` and moves to its saved position. If no position was saved,
/// the tree is at the initial state, and every step can be redone.
///
/// # Errors
///
/// Returns a [`FieldError`] if the setup is invalid or an action can't be applied. It is also an
/// error if a branch, a caption or the saved position refers to a step that doesn't exist.
pub fn run_from_scenario(scenario: &Scenario) -> Result<RunTree, FieldError> {
    let (run, error) = run_from_scenario_until_error(scenario)?;
    error.map_or(Ok(run), Err)
}

/// Like [`run_from_scenario`], but stops before an action that can't be applied, and returns
/// the partial tree along with that error.
///
/// # Errors
///
/// Returns a [`FieldError`] for any other problem, or if the first action fails.
pub fn run_from_scenario_until_error(
    scenario: &Scenario,
) -> Result<(RunTree, Option<FieldError>), FieldError> {
    let root_path = FieldPath::ROOT;
    let mut run = RunTree::new(scenario.setup()?).map_err(|error| root_path.error(error))?;
    let mut budget = FileBudget::default();
    let replayed = budget.lend_to(&mut run, |run| {
        replay_saved_lines(run, &root_path, &scenario.actions)?;
        run.play_timetable(&root_path, &scenario.timetable)
    });
    match replayed {
        Ok(()) => {}
        Err(error) if run.step_number() == 0 => return Err(error),
        Err(error) => return Ok((run, Some(error))),
    }
    let mut branch_ends = vec![run.current_node_id()];
    for (index, branch) in scenario.branches.iter().enumerate() {
        let path = root_path.join_field("branches").join_index(index);
        let fork = RunPosition { run: branch.parent_run, step: branch.fork_step };
        run.jump(find_node_at_saved_position(&run, &path, &branch_ends, fork)?);
        let replay = |run: &mut RunTree| replay_saved_lines(run, &path, &branch.actions);
        if let Err(error) = budget.lend_to(&mut run, replay) {
            return Ok((run, Some(error)));
        }
        branch_ends.push(run.current_node_id());
    }
    for (index, caption) in scenario.captions.iter().enumerate() {
        let path = root_path.join_field("captions").join_index(index);
        let position = RunPosition { run: caption.run, step: caption.step };
        let node = find_node_at_saved_position(&run, &path, &branch_ends, position)?;
        run.set_caption(node, &caption.text);
    }
    // A missing step is not an error here: the user may have deleted it from the file.
    for &position in &scenario.interventions {
        if let Ok(node) = find_node_at_saved_position(&run, &root_path, &branch_ends, position) {
            run.start_undo_group_at(node);
        }
    }
    let saved_position = scenario.saved_position.unwrap_or_default();
    let current = find_node_at_saved_position(
        &run,
        &root_path.join_field("at"),
        &branch_ends,
        saved_position,
    )?;
    // The branch that was current at the time of saving must become current again, so that redo
    // follows it and stops at its end. So jump to that end before jumping to the saved position.
    run.jump(branch_ends[saved_position.run]);
    run.nodes.clear_redo();
    run.jump(current);
    let undone_change = scenario.undone_step.and_then(|step| run.node_at_step(step));
    run.undone_change = undone_change.filter(|&node| run.nodes.is_ahead_of_cursor(node));
    if let Some(settings) = &scenario.timing {
        restore_timing(&mut run, &root_path.join_field("timing"), settings)?;
    }
    Ok((run, None))
}

/// Turns timed mode on with `settings`, or off if the list is empty. `path` is the location to
/// report in an error.
fn restore_timing(
    run: &mut RunTree,
    path: &FieldPath,
    settings: &[String],
) -> Result<(), FieldError> {
    let parsed: Result<Vec<TimingSetting>, _> = settings.iter().map(|text| text.parse()).collect();
    let settings = parsed.map_err(|error| path.error(error))?;
    let timing = (!settings.is_empty()).then(|| TimingSettings::default().with(&settings));
    run.set_timing(timing).map_err(|error| path.error(error))
}

/// Returns the whole tree and the current position as a scenario. The current branch becomes the
/// scenario's run 0.
pub fn scenario_from_run(run: &RunTree, title: &str) -> Scenario {
    let branches = run.branches_with_current_first();
    let side_branches = branches[1..].iter().map(|branch| Branch {
        parent_run: branch.parent,
        fork_step: branch.fork_step,
        actions: branch_action_lines(run, branch),
    });
    let settings = run.clock().into_iter().flat_map(|clock| clock.settings().all());
    let workload =
        run.setup().workload.iter().map(|ClientRequest { client, op }| format!("{client} {op}"));
    Scenario {
        format: FormatVersion,
        title: title.to_owned(),
        cluster: run.setup().cluster,
        options: run.setup().options.clone(),
        workload: workload.collect(),
        names: run.setup().names.clone(),
        actions: branch_action_lines(run, &branches[0]),
        timetable: Vec::new(),
        branches: side_branches.collect(),
        captions: saved_captions(run, &branches),
        interventions: saved_interventions(run, &branches),
        saved_position: Some(RunPosition { run: 0, step: run.step_number() }),
        undone_step: run.undone_change.map(|node| run.step_number_of(node)),
        timing: Some(settings.map(|setting| setting.to_string()).collect()),
        autosave: None,
    }
}

/// Returns the node and the position of every step. If several `branches` share a step, its
/// position refers to the first of them.
fn step_positions(
    run: &RunTree,
    branches: &[BranchInfo],
) -> impl Iterator<Item = (TreeNodeId, RunPosition)> {
    branches.iter().enumerate().flat_map(move |(index, branch)| {
        let nodes = run.nodes.path_deeper_than(branch.fork_step, branch.end);
        let position = move |node| RunPosition { run: index, step: run.step_number_of(node) };
        nodes.into_iter().map(move |node| (node, position(node)))
    })
}

/// Returns the position of every step that begins an undo group.
fn saved_interventions(run: &RunTree, branches: &[BranchInfo]) -> Vec<RunPosition> {
    step_positions(run, branches)
        .filter(|&(node, _)| run.is_in_undo_group(node) && !run.continues_undo_group(node))
        .map(|(_, position)| position)
        .collect()
}

/// Returns every caption with its position.
fn saved_captions(run: &RunTree, branches: &[BranchInfo]) -> Vec<Caption> {
    if run.captions.is_empty() {
        return Vec::new();
    }
    let positions: FxHashMap<_, _> =
        step_positions(run, branches).filter(|(node, _)| run.captions.contains_key(node)).collect();
    let place = |(node, text): (&TreeNodeId, &String)| {
        // Only the initial state is missing, because no step leads to it.
        let RunPosition { run, step } = positions.get(node).copied().unwrap_or_default();
        Caption { run, step, text: text.clone() }
    };
    run.captions.iter().map(place).collect()
}

/// Returns the node at `position`, given the last node of each branch loaded so far.
fn find_node_at_saved_position(
    run: &RunTree,
    path: &FieldPath,
    branch_ends: &[TreeNodeId],
    position: RunPosition,
) -> Result<TreeNodeId, FieldError> {
    let RunPosition { run: index, step } = position;
    match branch_ends.get(index) {
        Some(&end) if step <= run.step_number_of(end) => Ok(run.nodes.ancestor_at(end, step)),
        _ => Err(path.error(format!("run {index} has no step {step}"))),
    }
}

/// Applies `lines`, which come from the `actions` field of the item at `parent_path`. If a line
/// fails, the error points to that line in the file.
fn replay_saved_lines(
    run: &mut RunTree,
    parent_path: &FieldPath,
    lines: &[Arc<str>],
) -> Result<(), FieldError> {
    for (index, line) in lines.iter().enumerate() {
        if let Err(error) = run.replay_saved_line(line) {
            let message = format!("action {}, {}: {error}", index + 1, quote_user_input(line));
            return Err(parent_path.join_field("actions").join_index(index).error(message));
        }
    }
    Ok(())
}

fn branch_action_lines(run: &RunTree, branch: &BranchInfo) -> Vec<Arc<str>> {
    run.nodes
        .path_deeper_than(branch.fork_step, branch.end)
        .into_iter()
        .map(|node| run.saved_line(node))
        .collect()
}

/// The prefix of a saved line whose step is undone together with the previous step.
const CONTINUATION_PREFIX: &str = "and ";

impl RunTree {
    /// Parses `line` as one or more actions and applies them.
    ///
    /// If the line begins with `and `, its last action joins the undo group of the step before it.
    /// A [`TimedLine`], such as `at 93ms: crash L0`, happens at its time. Any other line happens
    /// now, without turning timed mode on or off.
    ///
    /// # Errors
    ///
    /// Returns an [`ActionError`] if the line doesn't parse or the action is not enabled. The tree
    /// is then unchanged, unless the run filled up partway through the line.
    pub fn apply_line(&mut self, line: &str) -> Result<(), ActionError> {
        let continuation = line.strip_prefix(CONTINUATION_PREFIX);
        let text = continuation.unwrap_or(line);
        if text.starts_with(TimedLine::PREFIX) {
            self.apply_timed_line(&text.parse()?)?;
        } else if let Ok(action) = parse_action(text, self.world()) {
            // Try the line as a single action first, because each line of a saved run is one
            // action. `parse_actions` is slower, because it tries each action on a copy of the
            // world.
            self.apply(action).map_err(ActionError::new)?;
        } else {
            for action in parse_actions(text, self.world())? {
                self.apply(action).map_err(ActionError::new)?;
            }
        }
        if continuation.is_some() {
            self.group_with_previous_step();
        }
        Ok(())
    }

    fn apply_timed_line(&mut self, line: &TimedLine) -> Result<(), ActionError> {
        let action = parse_action(&line.actions, self.world())?;
        let clock = self.nodes.current().clock_after_step.as_ref();
        let inherited_settings = clock.map(|clock| clock.settings().clone()).unwrap_or_default();
        self.with_timing(Some(inherited_settings.with(&line.settings)), |run| {
            run.apply_at_time(line.time, action).map_err(ActionError::new)
        })
    }

    /// Like [`Self::apply_line`], but a line without a timestamp turns timed mode off.
    fn replay_saved_line(&mut self, line: &str) -> Result<(), ActionError> {
        self.with_timing(None, |run| run.apply_line(line))
    }

    /// Sets the timing and calls `take_steps`. If that call fails, restores the earlier timing.
    fn with_timing(
        &mut self,
        settings: Option<TimingSettings>,
        take_steps: impl FnOnce(&mut Self) -> Result<(), ActionError>,
    ) -> Result<(), ActionError> {
        let earlier_timing = self.pending_timing.clone();
        self.set_timing(settings).map_err(ActionError::new)?;
        take_steps(self).inspect_err(|_| self.pending_timing = earlier_timing)
    }

    /// Returns the steps after step number `step`, as lines for [`Self::apply_line`].
    pub fn action_lines_after_step(&self, step: u32) -> Vec<String> {
        self.path_after_step(step)
            .into_iter()
            .map(|node| self.saved_line(node).to_string())
            .collect()
    }

    fn saved_line(&self, node: TreeNodeId) -> Arc<str> {
        let line = &self.nodes[node].line;
        if self.continues_undo_group(node) {
            return format!("{CONTINUATION_PREFIX}{line}").into();
        }
        Arc::clone(line)
    }
}
