//! A tree with a cursor, as in an editor's undo tree. It knows nothing about Paxos.

use std::iter;
use std::ops::{Index, IndexMut};

use imbl::Vector;

/// Identifies a state in a [`RunTree`](super::RunTree). States reached later have higher ids.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct TreeNodeId(usize);

pub(super) const ROOT: TreeNodeId = TreeNodeId(0);

#[derive(Clone, Debug)]
struct Entry<T> {
    value: T,
    /// The root is its own parent.
    parent: TreeNodeId,
    /// An ancestor that [`Tree::ancestor_at`] can skip to. The distances form a skew-binary number
    /// system, so a search for any ancestor takes logarithmic time.
    jump_pointer: TreeNodeId,
    /// In creation order.
    children: Vec<TreeNodeId>,
    /// The child that a redo moves to, which is the most recently visited one. `None` if the branch
    /// ends here.
    redo_child: Option<TreeNodeId>,
    depth: u32,
}

/// A tree that only grows, with a cursor on one of its nodes. Clones of a tree share their nodes
/// until a node is modified.
#[derive(Clone, Debug)]
pub(super) struct Tree<T: Clone> {
    entries: Vector<Entry<T>>,
    cursor: TreeNodeId,
    /// The current branch, indexed by depth. It starts at the root, follows the `redo_child` of
    /// each node, and always passes through the cursor.
    branch: Vec<TreeNodeId>,
    /// Counts the changes to the nodes, the cursor and the branch.
    revision: u64,
}

impl<T> Entry<T> {
    fn leaf(value: T, parent: TreeNodeId, jump_pointer: TreeNodeId, depth: u32) -> Self {
        Self { value, parent, jump_pointer, children: Vec::new(), redo_child: None, depth }
    }
}

impl<T: Clone> Tree<T> {
    pub(super) fn new(root: T) -> Self {
        Self {
            entries: Vector::unit(Entry::leaf(root, ROOT, ROOT, 0)),
            cursor: ROOT,
            branch: vec![ROOT],
            revision: 0,
        }
    }

    pub(super) fn node_count(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn revision(&self) -> u64 {
        self.revision
    }

    pub(super) fn cursor(&self) -> TreeNodeId {
        self.cursor
    }

    pub(super) fn current(&self) -> &T {
        &self[self.cursor]
    }

    pub(super) fn current_mut(&mut self) -> &mut T {
        self.index_mut(self.cursor)
    }

    /// Returns the current branch, from the root through the cursor to its end.
    pub(super) fn current_branch(&self) -> &[TreeNodeId] {
        &self.branch
    }

    pub(super) fn depth(&self, node: TreeNodeId) -> u32 {
        self.entries[node.0].depth
    }

    /// Returns the parent of `node`, or the root if `node` is the root.
    pub(super) fn parent(&self, node: TreeNodeId) -> TreeNodeId {
        self.entries[node.0].parent
    }

    pub(super) fn children(&self, node: TreeNodeId) -> &[TreeNodeId] {
        &self.entries[node.0].children
    }

    pub(super) fn redo_child(&self, node: TreeNodeId) -> Option<TreeNodeId> {
        self.entries[node.0].redo_child
    }

    pub(super) fn is_on_current_branch(&self, node: TreeNodeId) -> bool {
        self.branch.get(self.depth(node) as usize) == Some(&node)
    }

    pub(super) fn is_ahead_of_cursor(&self, node: TreeNodeId) -> bool {
        self.is_on_current_branch(node) && self.depth(node) > self.depth(self.cursor)
    }

    /// Returns `node` and its ancestors, ending with the root.
    pub(super) fn ancestors(&self, node: TreeNodeId) -> impl Iterator<Item = TreeNodeId> {
        iter::successors(Some(node), |&id| (id != ROOT).then(|| self.parent(id)))
    }

    /// Returns the ancestor of `node` at `depth`, or `node` itself if its depth is at most `depth`.
    pub(super) fn ancestor_at(&self, mut node: TreeNodeId, depth: u32) -> TreeNodeId {
        while self.depth(node) > depth {
            let Entry { parent, jump_pointer, .. } = self.entries[node.0];
            node = if self.depth(jump_pointer) >= depth { jump_pointer } else { parent };
        }
        node
    }

    /// Returns the jump pointer for a new child of `parent`. If the next two jumps from `parent` are
    /// equally long, the child's pointer spans both. Otherwise it points to `parent`.
    fn jump_pointer_below(&self, parent: TreeNodeId) -> TreeNodeId {
        let first = self.entries[parent.0].jump_pointer;
        let second = self.entries[first.0].jump_pointer;
        let distance = |from, to| self.depth(from) - self.depth(to);
        if distance(parent, first) == distance(first, second) { second } else { parent }
    }

    /// Returns the path from the root to `node`, keeping only the nodes deeper than `depth`.
    pub(super) fn path_deeper_than(&self, depth: u32, node: TreeNodeId) -> Vec<TreeNodeId> {
        let mut path: Vec<_> =
            self.ancestors(node).take_while(|&id| self.depth(id) > depth).collect();
        path.reverse();
        path
    }

    /// Returns the id that the next new node will get.
    fn next_id(&self) -> TreeNodeId {
        TreeNodeId(self.entries.len())
    }

    /// Adds a child at the cursor, and returns it.
    pub(super) fn push_child(&mut self, value: T) -> TreeNodeId {
        let (parent, child) = (self.cursor, self.next_id());
        let depth = self.depth(parent) + 1;
        let jump_pointer = self.jump_pointer_below(parent);
        self.entries.push_back(Entry::leaf(value, parent, jump_pointer, depth));
        self.entries[parent.0].children.push(child);
        child
    }

    /// Moves the cursor to `target`, switching branches if necessary. Ignores an unknown id.
    pub(super) fn jump(&mut self, target: TreeNodeId) {
        if target == self.cursor || target >= self.next_id() {
            return;
        }
        self.cursor = target;
        self.revision += 1;
        if self.is_on_current_branch(target) {
            return;
        }
        let mut fork = target;
        while !self.is_on_current_branch(fork) {
            let parent = self.parent(fork);
            self.entries[parent.0].redo_child = Some(fork);
            fork = parent;
        }
        self.rebuild_branch_after(fork);
    }

    /// Ends the current branch at the cursor.
    pub(super) fn clear_redo(&mut self) {
        if self.entries[self.cursor.0].redo_child.take().is_some() {
            self.revision += 1;
            self.rebuild_branch_after(self.cursor);
        }
    }

    fn rebuild_branch_after(&mut self, fork: TreeNodeId) {
        self.branch.truncate(self.depth(fork) as usize);
        let rest = iter::successors(Some(fork), |id| self.entries[id.0].redo_child);
        self.branch.extend(rest);
    }
}

impl<T: Clone> Index<TreeNodeId> for Tree<T> {
    type Output = T;

    fn index(&self, node: TreeNodeId) -> &T {
        &self.entries[node.0].value
    }
}

impl<T: Clone> IndexMut<TreeNodeId> for Tree<T> {
    fn index_mut(&mut self, node: TreeNodeId) -> &mut T {
        self.revision += 1;
        &mut self.entries[node.0].value
    }
}
