//! What the user adds to a run tree: branch names, captions and undo groups.
//!
//! A *caption* is a text that is attached to a step, saved with the run, and shown when the run
//! reaches that step. An *undo group* is a series of steps that are undone and redone together,
//! such as the four deliveries of `phase1 L0 A0 A1`. Groups are saved too.

use indexmap::IndexSet;

use super::cursor_tree::{NodeId, ROOT};
use super::run_tree::{RunTree, UndoGroupPosition};

/// A branch: the part of a run after it forks from its parent branch. The *first branch* is the
/// trunk of the tree, and has no parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BranchInfo {
    /// The first node after the fork. The first branch starts at the initial state.
    pub start: NodeId,
    /// The last node.
    pub end: NodeId,
    /// Index of the parent branch in [`RunTree::branches`]; 0 for the first branch.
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
    /// At a fork, the step that was tried first stays in the same branch, and each alternative
    /// starts a new one. The list therefore doesn't depend on the current position.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| self.first_child(node))
    }

    /// Returns the name of the branch that begins at `start`.
    pub fn branch_name(&self, start: NodeId) -> Option<&str> {
        self.branch_names.get(&start).map(String::as_str)
    }

    /// Names the branch that begins at `start`. An empty `name` removes its name.
    pub fn set_branch_name(&mut self, start: NodeId, name: &str) {
        self.text_revision += 1;
        if name.is_empty() {
            self.branch_names.remove(&start);
        } else {
            self.branch_names.insert(start, name.to_owned());
        }
    }

    /// Returns `true` if the current step, or its undo group, is the start of a named branch.
    pub fn is_at_start_of_named_branch(&self) -> bool {
        let start = self
            .nodes
            .ancestors(self.current_node_id())
            .find(|&node| !self.continues_undo_group(node));
        start.is_some_and(|start| start != ROOT && self.branch_name(start).is_some())
    }

    /// Like [`Self::branches`], but the first branch is the path that undo and redo now follow.
    pub(super) fn branches_with_current_first(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| {
            if self.nodes.is_on_current_branch(node) {
                self.nodes.redo_child(node)
            } else {
                self.first_child(node)
            }
        })
    }

    /// Returns the name of the [branch](Self::branches) that contains `node`. Returns `None` for
    /// the first branch, because its name is the title of the whole tree.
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

// Captions.
impl RunTree {
    /// Returns the caption of the current step.
    pub fn caption(&self) -> Option<&str> {
        self.caption_at_node(self.current_node_id())
    }

    /// Returns the caption of the step that leads to `node`. The initial state can have one too.
    pub fn caption_at_node(&self, node: NodeId) -> Option<&str> {
        self.captions.get(&node).map(String::as_str)
    }

    /// Replaces the caption of the step that leads to `node`. An empty `text` removes it.
    pub fn set_caption(&mut self, node: NodeId, text: &str) {
        if text == self.caption_at_node(node).unwrap_or_default() {
            return;
        }
        self.text_revision += 1;
        if text.is_empty() {
            self.captions.shift_remove(&node);
        } else {
            self.captions.insert(node, text.to_owned());
        }
    }

    /// Returns the nodes that have a caption, on all branches. They are in the order in which the
    /// captions were added, except that an ancestor is moved ahead of its descendants.
    pub fn captioned_nodes(&self) -> impl Iterator<Item = NodeId> {
        let mut nodes = IndexSet::new();
        for &node in self.captions.keys() {
            let mut path: Vec<_> = self.nodes.ancestors(node).collect();
            path.retain(|node| self.captions.contains_key(node));
            nodes.extend(path.into_iter().rev());
        }
        nodes.into_iter()
    }
}

// Undo groups.
impl RunTree {
    /// Groups the steps after step number `step`, up to the current state.
    pub fn group_steps_since(&mut self, step: u32) {
        let mut position = UndoGroupPosition::First;
        for node in self.path_after_step(step) {
            self.nodes[node].undo_position = position;
            position = UndoGroupPosition::Continuation;
        }
    }

    /// Moves back over the current step or group. Returns `false` in the initial state.
    pub fn undo(&mut self) -> bool {
        while self.continues_undo_group(self.current_node_id()) {
            self.back();
        }
        self.back()
    }

    /// Moves forward over the next step or group. Returns `false` at the end of the branch.
    pub fn redo(&mut self) -> bool {
        let has_moved = self.forward();
        while self.redo_node().is_some_and(|next| self.continues_undo_group(next)) {
            self.forward();
        }
        has_moved
    }

    /// Returns `true` if the step that leads to `node` is part of a group, even a group of one.
    pub fn is_in_undo_group(&self, node: NodeId) -> bool {
        self.nodes[node].undo_position != UndoGroupPosition::Ungrouped
    }

    /// Adds the current step to the group of the step before it, if there is such a step.
    pub(super) fn group_with_previous_step(&mut self) {
        if self.step_number() < 2 {
            return;
        }
        let last = self.current_node_id();
        self.start_undo_group_at(self.nodes.parent(last));
        self.nodes[last].undo_position = UndoGroupPosition::Continuation;
    }

    /// Makes the step that leads to `node` the first of a group, unless it is part of one already.
    pub(super) fn start_undo_group_at(&mut self, node: NodeId) {
        if !self.is_in_undo_group(node) {
            self.nodes[node].undo_position = UndoGroupPosition::First;
        }
    }

    /// Returns the node after `step` steps of the current branch, if the branch is that long.
    pub fn node_at_step(&self, step: u32) -> Option<NodeId> {
        self.nodes.current_branch().get(step as usize).copied()
    }

    pub(super) fn continues_undo_group(&self, node: NodeId) -> bool {
        self.nodes[node].undo_position == UndoGroupPosition::Continuation
    }
}
