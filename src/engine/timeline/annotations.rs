//! What the user adds to a [`RunTree`]: branches, captions and undo groups.
//!
//! A *caption* is text that is attached to a step and shown when the run reaches that step.
//! Captions and undo groups are saved with the run.
//!
//! In this module, to *replay* is to step forward through recorded steps, as Space does after the
//! user has gone back. Unlike a redo, a replay bypasses the *undone change*, which is the change
//! that the user undid most recently. Suppose that the user crashes A1 and then undoes the crash.
//! They probably want to see the run without the crash, so Space continues with A1 still up. A redo
//! brings the crash back.

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::cursor_tree::{ROOT, TreeNodeId};
use super::run_tree::{RunTree, UndoGroupPosition};
use crate::engine::sim::{Action, Step};

/// One branch of a [`RunTree`], from the step at which it forks from its parent branch to its last
/// step. The *first branch* starts at the initial state and has no parent.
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
    /// At a fork, the step that was tried first continues the branch, and each later alternative
    /// starts a new branch. The list therefore doesn't depend on the current position.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.split_into_branches(|node| self.first_child(node))
    }

    /// Returns the step that best describes a branch in a list of branches. `end` is the branch's
    /// last node. Returns `None` if the tree has no steps.
    ///
    /// Only the steps after the branch's last fork are considered, because other branches share the
    /// earlier ones. The result is the first of those steps that begins a change by the user, such
    /// as `crash A1`. If there is no such change, it is the first step after the fork.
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

    /// Returns `true` if the steps ahead include an undone change. A replay will bypass that
    /// change.
    pub(crate) const fn has_undone_change(&self) -> bool {
        self.undone_change.is_some()
    }

    /// Returns the nodes that have a caption, and all their ancestors. The captions are visited in
    /// the order in which they were added, and a node always comes before its descendants.
    pub(crate) fn nodes_up_to_captions(&self) -> impl Iterator<Item = TreeNodeId> {
        let mut nodes = IndexSet::<_, FxBuildHasher>::default();
        for &node in self.captions.keys() {
            let unlisted = self.nodes.ancestors(node).take_while(|node| !nodes.contains(node));
            let path: Vec<_> = unlisted.collect();
            nodes.extend(path.into_iter().rev());
        }
        nodes.into_iter()
    }

    /// Returns the nodes that have a caption, on all branches, in the order in which the captions
    /// were added. As an exception, a node always comes before its descendants, so the captions
    /// along one branch are in the order of their steps.
    pub fn captioned_nodes(&self) -> impl Iterator<Item = TreeNodeId> {
        self.nodes_up_to_captions().filter(|node| self.captions.contains_key(node))
    }
}

// Undo groups.
impl RunTree {
    /// Combines the latest steps of the current run into one undo group, so that a single undo
    /// takes back all of them. `step` is the step number just before the group. For example, if the
    /// run is at step 7, `group_steps_since(4)` groups steps 5, 6 and 7.
    #[doc(hidden)]
    pub fn group_steps_since(&mut self, step: u32) {
        let mut position = UndoGroupPosition::First;
        for node in self.path_after_step(step) {
            self.nodes[node].undo_position = position;
            position = UndoGroupPosition::Continuation;
        }
    }

    /// If the current state is in the middle of an undo group, splits the group in two at this
    /// state. Undo and redo then both stop here.
    pub(crate) fn split_undo_group(&mut self) {
        for child in self.nodes.children(self.current_node_id()).to_vec() {
            if self.continues_undo_group(child) {
                self.nodes[child].undo_position = UndoGroupPosition::First;
            }
        }
    }

    /// Moves back one step or, if the last step is in an undo group, to just before that group.
    /// Returns `false` in the initial state.
    pub fn undo(&mut self) -> bool {
        let last = self.current_node_id();
        while self.continues_undo_group(self.current_node_id()) {
            self.back();
        }
        let first = self.current_node_id();
        // Remember an undone group as the undone change, so that a replay bypasses it. The
        // exception is a group that consists of a single delivery, whether the user typed it or
        // picked it with a key. Such a delivery only decides the order of the messages, so a replay
        // should repeat it.
        let is_one_delivery =
            first == last && matches!(self.last_action(), Some(Action::Deliver(_)));
        let has_moved = self.back();
        if self.is_in_undo_group(first) && !is_one_delivery {
            self.undone_change = Some(first);
        }
        has_moved
    }

    /// Returns `true` if a redo from the current state would restore the most recently undone
    /// change.
    pub(crate) fn is_before_undone_change(&self) -> bool {
        self.undone_change.is_some_and(|node| self.redo_node() == Some(node))
    }

    /// Moves forward one step or, if the next step is in an undo group, to the end of that group.
    /// Returns `false` at the end of the branch.
    pub fn redo(&mut self) -> bool {
        let has_moved = self.forward();
        while self.redo_node().is_some_and(|next| self.continues_undo_group(next)) {
            self.forward();
        }
        has_moved
    }

    /// Returns `true` if the step that leads to `node` is in an undo group, even if it is the only
    /// step of that group.
    #[doc(hidden)]
    pub fn is_in_undo_group(&self, node: TreeNodeId) -> bool {
        self.nodes[node].undo_position != UndoGroupPosition::Ungrouped
    }

    /// Puts the current step in the same undo group as the previous step, and starts that group if
    /// necessary. Does nothing if there is no previous step.
    pub(super) fn group_with_previous_step(&mut self) {
        if self.step_number() < 2 {
            return;
        }
        let last = self.current_node_id();
        self.start_undo_group_at(self.nodes.parent(last));
        self.nodes[last].undo_position = UndoGroupPosition::Continuation;
    }

    /// Starts an undo group at the step that leads to `node`, unless that step is already in a
    /// group.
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
    /// Returns the node of the recorded step that a replay takes next. This is normally the step
    /// that a redo would take.
    ///
    /// If the redo would restore the undone change, the result is another step from this state: the
    /// most recently added one that is not in an undo group. For example, the user delivers a
    /// message with Space, goes back, crashes A1 instead, and undoes the crash. A redo would repeat
    /// the crash, but this function returns the original delivery.
    ///
    /// Returns `None` if there is no step to replay. A step counts only if it was recorded with the
    /// current timing settings.
    pub(crate) fn node_to_replay(&self) -> Option<TreeNodeId> {
        let next = self.redo_node()?;
        if Some(next) != self.undone_change {
            return Some(next).filter(|&next| self.has_current_timing(next));
        }
        self.children_of_current_node()
            .filter(|&node| !self.is_in_undo_group(node) && self.has_current_timing(node))
            .last()
    }

    /// If the step that a replay or a redo would take next has this `action`, moves to that step
    /// and returns `true`. The step keeps its recorded time.
    pub(crate) fn replay_if_ahead(&mut self, action: &Action) -> bool {
        let mut candidates = self.node_to_replay().into_iter().chain(self.redo_node());
        let Some(node) = candidates.find(|&node| {
            self.action_at_node(node) == Some(action) && self.has_current_timing(node)
        }) else {
            return false;
        };
        let was_undone = self.undone_change == Some(node);
        self.jump(node);
        // The undone change may begin with a step that would have happened anyway, such as an
        // election. Taking that step therefore doesn't mean that the user wants the whole change
        // back. So remove the step from its undo group, and treat the group's remaining steps as
        // the undone change.
        if was_undone
            && let Some(rest) = self.redo_node().filter(|&next| self.continues_undo_group(next))
        {
            self.nodes[node].undo_position = UndoGroupPosition::Ungrouped;
            self.undone_change = Some(rest);
        }
        true
    }

    /// Returns a copy of the tree, at the same position, in which the steps ahead are exactly those
    /// that a replay would take. In particular, an undone change is no longer ahead.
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
