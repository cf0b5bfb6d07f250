//! Merges two saved versions of a run tree, for example from two windows.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::scenario::{Branch, RunPosition, Scenario};

/// The edges of the merged tree: maps a step and the text of an action to the resulting step.
type NextPositionByAction<'a> = BTreeMap<(RunPosition, &'a str), RunPosition>;

impl Scenario {
    /// Returns this scenario extended with the steps that only `other` has.
    ///
    /// Both must have the same setup, and exactly one action per line, as saved runs do.
    #[must_use]
    pub fn merged_with_runs_of(&self, other: &Self) -> Self {
        let mut merged = Self {
            actions: Vec::new(),
            branches: Vec::new(),
            ..self.clone()
        };
        let mut index = NextPositionByAction::new();
        merged.merge_runs_from(self, &mut index);
        merged.merge_runs_from(other, &mut index);
        merged
    }

    fn merge_runs_from<'a>(&mut self, source: &'a Self, index: &mut NextPositionByAction<'a>) {
        // For each run of `source`, its steps from the root, numbered as in the merged tree.
        let mut paths = vec![self.extend_path_adding_missing_steps(
            vec![RunPosition::default()],
            &source.actions,
            index,
        )];
        for branch in &source.branches {
            let fork = branch.after as usize;
            let Some(prefix) = paths.get(branch.run).and_then(|path| path.get(..=fork)) else {
                // The branch forks from a step that does not exist, so it could never be opened.
                paths.push(Vec::new());
                continue;
            };
            let path =
                self.extend_path_adding_missing_steps(prefix.to_vec(), &branch.actions, index);
            if let Some(first_step) = path.get(fork + 1) {
                self.name_branch_if_unnamed(*first_step, &branch.title);
            }
            paths.push(path);
        }
    }

    /// Extends the non-empty `path` by `lines`, adding the steps that the tree lacks.
    fn extend_path_adding_missing_steps<'a>(
        &mut self,
        mut path: Vec<RunPosition>,
        lines: &'a [Arc<str>],
        index: &mut NextPositionByAction<'a>,
    ) -> Vec<RunPosition> {
        for line in lines {
            let parent = path[path.len() - 1];
            let step = index
                .entry((parent, line))
                .or_insert_with(|| self.add_step(parent, line));
            path.push(*step);
        }
        path
    }

    /// Appends a step to the run that ends at `parent`, or starts a new branch there.
    fn add_step(&mut self, parent: RunPosition, line: &Arc<str>) -> RunPosition {
        let (fork, actions) = match parent.run.checked_sub(1) {
            Some(branch) => {
                let branch = &mut self.branches[branch];
                (branch.after, &mut branch.actions)
            }
            None => (0, &mut self.actions),
        };
        let step = parent.step + 1;
        if parent.step == fork + actions.len() as u32 {
            actions.push(Arc::clone(line));
            return RunPosition { step, ..parent };
        }
        self.branches.push(Branch {
            run: parent.run,
            after: parent.step,
            title: String::new(),
            actions: vec![Arc::clone(line)],
        });
        RunPosition {
            run: self.branches.len(),
            step,
        }
    }

    /// Names the branch that starts with `first_step`, unless it already has a name.
    fn name_branch_if_unnamed(&mut self, first_step: RunPosition, name: &str) {
        let Some(branch) = first_step.run.checked_sub(1) else {
            return;
        };
        let branch = &mut self.branches[branch];
        if branch.title.is_empty() && branch.after + 1 == first_step.step {
            name.clone_into(&mut branch.title);
        }
    }
}
