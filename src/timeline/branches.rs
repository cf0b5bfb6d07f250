//! Listing and naming the branches of a run tree.

use super::run_tree::RunTree;
use super::tree::{NodeId, ROOT};

/// A branch: the part of a run after it forks from its parent branch.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BranchInfo {
    /// The first node after the fork. The first branch starts at the initial state.
    pub start: NodeId,
    /// The last node.
    pub end: NodeId,
    /// Index of the parent branch in the list; 0 for the first branch.
    pub parent: usize,
    /// Number of steps shared with the parent branch.
    pub fork_step: u32,
    /// Number of steps from the initial state to `end`.
    pub length: u32,
    /// Number of forks between the first branch and this one.
    pub depth: usize,
    /// Whether the current run ends in this branch.
    pub is_current: bool,
}

impl RunTree {
    /// Returns all branches in depth-first order, earlier forks first.
    ///
    /// At every fork, the step that was tried first continues the branch, so the list doesn't
    /// depend on the current position.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| self.first_child(node))
    }

    /// Returns the name of the branch that begins at `start`.
    pub fn branch_name(&self, start: NodeId) -> Option<&str> {
        self.branch_names.get(&start).map(String::as_str)
    }

    /// Names the branch that begins at `start`. An empty `name` removes its name.
    pub fn set_branch_name(&mut self, start: NodeId, name: &str) {
        if name.is_empty() {
            self.branch_names.remove(&start);
        } else {
            self.branch_names.insert(start, name.to_owned());
        }
    }

    /// Like [`Self::branches`], but the first branch is exactly the current one.
    pub(super) fn branches_with_current_first(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| {
            if self.nodes.is_on_branch(node) {
                self.nodes.redo_child(node)
            } else {
                self.first_child(node)
            }
        })
    }

    /// Returns the name of the branch of [`Self::branches`] that contains `node`, unless that is
    /// the first branch, whose name is the title of the whole tree.
    pub(super) fn name_of_branch_containing(&self, mut node: NodeId) -> Option<&str> {
        while node != ROOT {
            let parent = self.nodes.parent(node);
            if self.branch_name(node).is_some() || self.first_child(parent) != Some(node) {
                return self.branch_name(node);
            }
            node = parent;
        }
        None
    }

    fn first_child(&self, node: NodeId) -> Option<NodeId> {
        self.nodes.children(node).first().copied()
    }

    /// Lists the branches. `successor` picks the child that continues a node's branch.
    fn split_into_branches(&self, successor: impl Fn(NodeId) -> Option<NodeId>) -> Vec<BranchInfo> {
        let mut current_end = self.branch_end();
        while let Some(next) = successor(current_end) {
            current_end = next;
        }
        let mut branches = Vec::new();
        let mut unvisited = vec![(ROOT, 0, 0)];
        while let Some((start, parent, depth)) = unvisited.pop() {
            let mut forks = Vec::new();
            let mut end = start;
            loop {
                let next = successor(end);
                let children = self.nodes.children(end).iter().copied();
                forks.extend(children.filter(|child| Some(*child) != next));
                let Some(next) = next else { break };
                end = next;
            }
            let index = branches.len();
            unvisited.extend(forks.into_iter().rev().map(|fork| (fork, index, depth + 1)));
            branches.push(BranchInfo {
                start,
                end,
                parent,
                fork_step: self.step_number_of(self.nodes.parent(start)),
                length: self.step_number_of(end),
                depth,
                is_current: end == current_end,
            });
        }
        branches
    }
}
