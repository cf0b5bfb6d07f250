//! The tree as a list of runs. The first run is what was tried first; every other branch of a state begins another run.

use super::tree::{NodeId, ROOT, RunTree};

/// A run: a way from the start to one of the ends of the tree.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BranchInfo {
    /// The first state that is its own: the one after it left another run. The first run begins at the start.
    pub start: NodeId,
    /// Its last state.
    pub end: NodeId,
    /// Which run it left, by its index in the list; 0 for the first run itself.
    pub parent: usize,
    /// After which step it left that run; 0 for the first run.
    pub fork_step: u32,
    /// How many steps it has, counted from the start.
    pub length: u32,
    /// How many forks lie between the first run and it.
    pub depth: usize,
    /// Whether we are on it. Of several runs through this state it is the one that lies ahead.
    pub is_current: bool,
}

impl RunTree {
    /// All runs. After each one come those that left it, the earliest first.
    pub fn branches(&self) -> Vec<BranchInfo> {
        let mut current = self.branch_end();
        while let Some(next) = self.node(current).children.first() {
            current = *next;
        }
        let mut runs: Vec<BranchInfo> = Vec::new();
        let mut starts = vec![(ROOT, 0, 0)];
        while let Some((start, left, depth)) = starts.pop() {
            let index = runs.len();
            let mut branches = Vec::new();
            let mut end = start;
            while let [next, others @ ..] = self.node(end).children.as_slice() {
                branches.extend(others.iter().map(|other| (*other, index, depth + 1)));
                end = *next;
            }
            starts.extend(branches.into_iter().rev());
            let fork_step = self.node(self.node(start).parent).step_number;
            runs.push(BranchInfo {
                start,
                end,
                parent: left,
                fork_step,
                length: self.node(end).step_number,
                depth,
                is_current: end == current,
            });
        }
        runs
    }

    /// The name of the run that begins at this node.
    pub fn branch_name(&self, start: NodeId) -> Option<&str> {
        self.branch_names.get(&start).map(String::as_str)
    }

    /// Gives the run that begins at this node a name. An empty name removes it.
    pub fn set_branch_name(&mut self, start: NodeId, name: &str) {
        if name.is_empty() {
            self.branch_names.remove(&start);
        } else {
            self.branch_names.insert(start, name.to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::LeaderId;
    use crate::sim::{Action, Setup};

    #[test]
    fn every_other_branch_is_a_run_of_its_own() {
        let mut tree = RunTree::new(Setup::default()).unwrap();
        let crash = |leader: u8| Action::Crash(LeaderId(leader).into());
        tree.apply(Action::StartElection(LeaderId(0))).unwrap();
        tree.apply(crash(0)).unwrap();
        tree.back();
        tree.apply(crash(1)).unwrap();
        tree.apply(crash(0)).unwrap();
        tree.back();
        tree.apply(Action::Restart(LeaderId(1).into())).unwrap();
        tree.jump_to_start();
        tree.apply(Action::StartElection(LeaderId(1))).unwrap();
        let runs = tree.branches();
        let shapes: Vec<_> = runs
            .iter()
            .map(|run| {
                (
                    run.parent,
                    run.fork_step,
                    run.length,
                    run.depth,
                    run.is_current,
                )
            })
            .collect();
        assert_eq!(
            shapes,
            [
                (0, 0, 2, 0, false),
                (0, 0, 1, 1, true),
                (0, 1, 3, 1, false),
                (2, 2, 3, 2, false)
            ]
        );
        tree.set_branch_name(runs[2].start, "without L1");
        assert_eq!(tree.branch_name(runs[2].start), Some("without L1"));
        tree.set_branch_name(runs[2].start, "");
        assert_eq!(tree.branch_name(runs[2].start), None);
    }
}
