//! Two trees of runs as one: what two windows have saved of the same run.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::ron_file::SourceLine;
use super::scenario::{Branch, RunStep, Scenario};

/// Where a line of the action language leads from a state.
type StepIndex<'a> = BTreeMap<(RunStep, &'a str), RunStep>;

impl Scenario {
    /// This scenario, and the steps that only another one has. Both must begin in the same way.
    #[must_use]
    pub fn merged_with(&self, other: &Self) -> Self {
        let mut all = Self {
            actions: Vec::new(),
            branches: Vec::new(),
            ..self.clone()
        };
        let mut steps = StepIndex::new();
        all.add_runs(self, &mut steps);
        all.add_runs(other, &mut steps);
        all
    }

    fn add_runs<'a>(&mut self, other: &'a Self, steps: &mut StepIndex<'a>) {
        let start = vec![RunStep::default()];
        // All states of each run, from the start.
        let mut paths = vec![self.add_run(start, &other.actions, steps)];
        for branch in &other.branches {
            let left = paths.get(branch.run).map_or(&[][..], Vec::as_slice);
            let Some(before) = left.get(..=branch.after as usize) else {
                // The run that it leaves has no such step: nobody can open it.
                paths.push(Vec::new());
                continue;
            };
            let path = self.add_run(before.to_vec(), &branch.actions, steps);
            if let Some(first) = path.get(branch.after as usize + 1) {
                self.name_branch(*first, &branch.title);
            }
            paths.push(path);
        }
    }

    /// Goes on from the end of a path, and adds the steps that aren't there. Returns the longer path.
    fn add_run<'a>(
        &mut self,
        mut path: Vec<RunStep>,
        lines: &'a [Arc<SourceLine>],
        steps: &mut StepIndex<'a>,
    ) -> Vec<RunStep> {
        for line in lines {
            let before = path[path.len() - 1];
            let step = steps
                .entry((before, &line.text))
                .or_insert_with(|| self.add_step(before, line));
            path.push(*step);
        }
        path
    }

    /// Adds a step after a state: at the end of its run, or as the first one of a branch.
    fn add_step(&mut self, before: RunStep, line: &Arc<SourceLine>) -> RunStep {
        let (first, run) = match before.run.checked_sub(1) {
            Some(branch) => {
                let branch = &mut self.branches[branch];
                (branch.after, &mut branch.actions)
            }
            None => (0, &mut self.actions),
        };
        let step = before.step + 1;
        if before.step == first + run.len() as u32 {
            run.push(Arc::clone(line));
            return RunStep { step, ..before };
        }
        self.branches.push(Branch {
            run: before.run,
            after: before.step,
            title: String::new(),
            actions: vec![Arc::clone(line)],
        });
        RunStep {
            run: self.branches.len(),
            step,
        }
    }

    /// Names the branch that begins with this step, if it has no name.
    fn name_branch(&mut self, first: RunStep, name: &str) {
        let Some(branch) = first.run.checked_sub(1) else {
            return;
        };
        let branch = &mut self.branches[branch];
        if branch.title.is_empty() && branch.after + 1 == first.step {
            name.clone_into(&mut branch.title);
        }
    }
}
