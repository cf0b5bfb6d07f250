//! Merges two saved versions of a run tree, for example from two windows.

use std::iter;
use std::sync::Arc;

use super::scenario::{Branch, Scenario};

/// The action lines from the initial state to the end of one run.
type RunActionLines<'a> = Vec<&'a Arc<str>>;

impl Scenario {
    /// Returns this scenario with a new branch for each run that only `other` has.
    ///
    /// Both must have the same setup, and exactly one action per line, as saved runs do.
    #[must_use]
    pub fn merged_with_runs_of(&self, other: &Self) -> Self {
        let mut merged = self.clone();
        let mut known = self.runs();
        let titles = iter::once("").chain(other.branches.iter().map(|it| it.title.as_str()));
        for (run, title) in other.runs().into_iter().zip(titles) {
            let (parent, shared) = closest_run_and_prefix_len(&known, &run);
            if shared < run.len() {
                merged.branches.push(Branch {
                    run: parent,
                    after: shared as u32,
                    title: title.to_owned(),
                    actions: run[shared..].iter().copied().cloned().collect(),
                });
                known.push(run);
            }
        }
        merged
    }

    /// Returns the main run and then the run of each branch. A branch that forks from a step that
    /// doesn't exist could never be opened, so its run is empty.
    fn runs(&self) -> Vec<RunActionLines<'_>> {
        let mut runs: Vec<RunActionLines<'_>> = vec![self.actions.iter().collect()];
        for branch in &self.branches {
            let parent = runs.get(branch.run);
            let prefix = parent.and_then(|parent| parent.get(..branch.after as usize));
            let run = prefix.map(|prefix| prefix.iter().copied().chain(&branch.actions).collect());
            runs.push(run.unwrap_or_default());
        }
        runs
    }
}

/// Returns the index of the first of `runs` that shares the most steps with `run`, and their
/// number.
fn closest_run_and_prefix_len(
    runs: &[RunActionLines<'_>],
    run: &RunActionLines<'_>,
) -> (usize, usize) {
    let shared = |other| iter::zip(run, other).take_while(|(a, b)| a == b).count();
    let lengths = runs.iter().map(shared).enumerate();
    let longest = lengths.rev().max_by_key(|&(_, length)| length);
    longest.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scenario(fields: &str) -> Scenario {
        Scenario::parse("run", &format!("(format: 1, {fields})")).unwrap()
    }

    #[test]
    fn missing_run_forks_from_the_last_shared_step_and_is_added_once() {
        let ours =
            scenario(r#"actions: ["a", "b"], branches: [(run: 0, after: 1, actions: ["c"])]"#);
        let theirs = scenario(r#"actions: ["a", "c", "d"]"#);
        let merged = ours.merged_with_runs_of(&theirs);
        let added = scenario(r#"actions: [], branches: [(run: 1, after: 2, actions: ["d"])]"#);
        assert_eq!(merged.branches, [ours.branches, added.branches].concat());
        assert_eq!(merged.merged_with_runs_of(&theirs), merged);
    }
}
