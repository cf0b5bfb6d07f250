//! What the user adds to a run tree: branches, captions and undo groups.
//!
//! A *caption* is a text that is attached to a step, saved with the run, and shown when the run
//! reaches that step. An *undo group* is a series of steps that are undone and redone together,
//! such as the four deliveries of `phase1 L0 A0 A1`. Groups are saved too.
//!
//! Each group is one *change*: a crash, or anything else that the user did to the run. Whoever
//! undoes a crash wants to see the run without it, so a replay bypasses the change that was undone
//! last, until it is redone.

use indexmap::IndexSet;

use super::cursor_tree::{ROOT, TreeNodeId};
use super::run_tree::{RunTree, UndoGroupPosition};
use crate::engine::sim::{Action, Step};

/// A branch: the part of a run after it forks from its parent branch. The *first branch* is the
/// trunk of the tree, and has no parent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BranchInfo {
    /// The last node.
    pub end: TreeNodeId,
    /// Index of the parent branch in [`RunTree::branches`]; 0 for the first branch.
    pub parent: usize,
    /// Number of steps shared with the parent branch.
    pub fork_step: u32,
    /// Number of steps from the initial state to `end`.
    pub length: u32,
}

impl RunTree {
    /// Returns all branches in depth-first order, earlier forks first.
    ///
    /// At a fork, the step that was tried first stays in the same branch, and each alternative
    /// starts a new one. The list therefore doesn't depend on the current position.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| self.first_child(node))
    }

    /// Returns the step by which a list can name the branch that ends at `end`, or `None` if the
    /// tree has no steps.
    ///
    /// Only the steps after the branch's last fork are its own. If the user intervened in them, as
    /// with `crash A1`, this is the first such step. Otherwise it is the first of them all.
    pub(crate) fn distinguishing_step(&self, end: TreeNodeId) -> Option<&Step> {
        let is_own = |&node: &TreeNodeId| node != ROOT && self.nodes.children(node).len() < 2;
        let own_nodes: Vec<_> = self.nodes.ancestors(end).take_while(is_own).collect();
        let starts_change =
            |node: &&TreeNodeId| self.nodes[**node].undo_position == UndoGroupPosition::First;
        let node = own_nodes.iter().rfind(starts_change).or(own_nodes.last())?;
        self.nodes[*node].step.as_deref()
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

    fn first_child(&self, node: TreeNodeId) -> Option<TreeNodeId> {
        self.nodes.children(node).first().copied()
    }

    /// Lists the branches. `successor` picks the child that continues a node's branch.
    fn split_into_branches(
        &self,
        successor: impl Fn(TreeNodeId) -> Option<TreeNodeId>,
    ) -> Vec<BranchInfo> {
        let mut branches = Vec::new();
        let mut unvisited = vec![(ROOT, 0)];
        while let Some((start, parent)) = unvisited.pop() {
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
            unvisited.extend(forks.into_iter().rev().map(|fork| (fork, index)));
            branches.push(BranchInfo {
                end,
                parent,
                fork_step: self.step_number_of(self.nodes.parent(start)),
                length: self.step_number_of(end),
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
    pub fn caption_at_node(&self, node: TreeNodeId) -> Option<&str> {
        self.captions.get(&node).map(String::as_str)
    }

    /// Replaces the caption of the step that leads to `node`. An empty `text` removes it.
    pub fn set_caption(&mut self, node: TreeNodeId, text: &str) {
        if text == self.caption_at_node(node).unwrap_or_default() {
            return;
        }
        self.edit_count += 1;
        if text.is_empty() {
            self.captions.shift_remove(&node);
        } else {
            self.captions.insert(node, text.to_owned());
        }
    }

    /// Returns `true` if a change has been undone anywhere ahead, so that a replay leaves it out.
    pub(crate) const fn has_undone_change(&self) -> bool {
        self.undone_change.is_some()
    }

    /// Returns the nodes that have a caption, and all their ancestors.
    pub(crate) fn nodes_up_to_captions(&self) -> impl Iterator<Item = TreeNodeId> {
        self.captions.keys().flat_map(|&node| self.nodes.ancestors(node))
    }

    /// Returns the nodes that have a caption, on all branches. They are in the order in which the
    /// captions were added, except that an ancestor is moved ahead of its descendants.
    pub fn captioned_nodes(&self) -> impl Iterator<Item = TreeNodeId> {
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
    #[doc(hidden)]
    pub fn group_steps_since(&mut self, step: u32) {
        let mut position = UndoGroupPosition::First;
        for node in self.path_after_step(step) {
            self.nodes[node].undo_position = position;
            position = UndoGroupPosition::Continuation;
        }
    }

    /// If the current state is inside a group, makes the rest of it a group of its own. Undo and
    /// redo then both stop here.
    pub(crate) fn split_undo_group(&mut self) {
        for child in self.nodes.children(self.current_node_id()).to_vec() {
            if self.continues_undo_group(child) {
                self.nodes[child].undo_position = UndoGroupPosition::First;
            }
        }
    }

    /// Moves back over the current step or group. Returns `false` in the initial state.
    pub fn undo(&mut self) -> bool {
        let last = self.current_node_id();
        while self.continues_undo_group(self.current_node_id()) {
            self.back();
        }
        let first = self.current_node_id();
        // One delivery only picks the order of messages, whether it was typed or taken by a key.
        let is_one_delivery =
            first == last && matches!(self.last_action(), Some(Action::Deliver(_)));
        let has_moved = self.back();
        if self.is_in_undo_group(first) && !is_one_delivery {
            self.undone_change = Some(first);
        }
        has_moved
    }

    /// Returns `true` if a redo from here would bring back the crash, or other change to the run,
    /// that the user undid last.
    pub(crate) fn is_before_undone_change(&self) -> bool {
        self.undone_change.is_some_and(|node| self.redo_node() == Some(node))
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
    #[doc(hidden)]
    pub fn is_in_undo_group(&self, node: TreeNodeId) -> bool {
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
    pub(super) fn start_undo_group_at(&mut self, node: TreeNodeId) {
        if !self.is_in_undo_group(node) {
            self.nodes[node].undo_position = UndoGroupPosition::First;
        }
    }

    /// Returns `true` if the step that leads to `node` is undone together with the step before it.
    pub(crate) fn continues_undo_group(&self, node: TreeNodeId) -> bool {
        self.nodes[node].undo_position == UndoGroupPosition::Continuation
    }
}

// Replaying recorded steps.
impl RunTree {
    /// Returns the recorded step that a replay takes next. That is the step ahead or, in place of
    /// an undone change, the newest alternative that is no change.
    ///
    /// Returns `None` if there is no such step, or if the timing has been changed here.
    pub(crate) fn node_to_replay(&self) -> Option<TreeNodeId> {
        let next = self.redo_node()?;
        if Some(next) != self.undone_change {
            return Some(next).filter(|&next| self.has_current_timing(next));
        }
        self.children_of_current_node()
            .filter(|&node| !self.is_in_undo_group(node) && self.has_current_timing(node))
            .last()
    }

    /// Takes the step that a replay or a redo would begin with, if its action is `action`. The step
    /// keeps its recorded time. Returns `false` if there is no such step.
    pub(crate) fn replay_if_ahead(&mut self, action: &Action) -> bool {
        let mut candidates = self.node_to_replay().into_iter().chain(self.redo_node());
        let Some(node) = candidates.find(|&node| {
            self.action_at_node(node) == Some(action) && self.has_current_timing(node)
        }) else {
            return false;
        };
        let was_undone = self.undone_change == Some(node);
        self.jump(node);
        // A change may begin with a step that would have come anyway, such as an election. That
        // step leaves the change, and the rest stays undone.
        if was_undone
            && let Some(rest) = self.redo_node().filter(|&next| self.continues_undo_group(next))
        {
            self.nodes[node].undo_position = UndoGroupPosition::Ungrouped;
            self.undone_change = Some(rest);
        }
        true
    }

    /// Returns a copy whose current branch has only the steps that a replay would take.
    #[must_use]
    #[doc(hidden)]
    pub fn with_only_replayed_steps_ahead(&self) -> Self {
        let mut run = self.clone();
        while let Some(next) = run.node_to_replay() {
            run.jump(next);
        }
        run.clear_redo();
        run.jump(self.current_node_id());
        run
    }
}
