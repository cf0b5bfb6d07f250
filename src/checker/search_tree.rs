//! The tree of shortest paths that a breadth-first search builds, at two words per state.

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use crate::sim::Action;

/// A node of a [`SearchTree`]. Nodes are ordered by when they were added.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct NodeId(usize);

impl NodeId {
    pub(super) const ROOT: Self = Self(0);
}

#[derive(Debug)]
struct Edge {
    parent: NodeId,
    action_index: usize,
}

/// A tree whose edges are actions. It starts with just the root, and is also the search's queue.
#[derive(Debug, Default)]
pub(super) struct SearchTree {
    /// The edge into each node except the root.
    edges: Vec<Edge>,
    /// Millions of edges share a few hundred actions, so each is stored once.
    actions: IndexSet<Action, FxBuildHasher>,
    expanded_count: usize,
}

impl SearchTree {
    pub(super) fn add_child(&mut self, parent: NodeId, action: Action) {
        let (action_index, _) = self.actions.insert_full(action);
        self.edges.push(Edge {
            parent,
            action_index,
        });
    }

    /// Returns the oldest node that this method has not yet returned.
    pub(super) fn pop_unexpanded(&mut self) -> Option<NodeId> {
        if self.expanded_count > self.edges.len() {
            return None;
        }
        let node = NodeId(self.expanded_count);
        self.expanded_count += 1;
        Some(node)
    }

    /// Returns the parent of `node`, which must not be the root.
    pub(super) fn parent(&self, node: NodeId) -> NodeId {
        self.edges[node.0 - 1].parent
    }

    /// Returns the action that leads to `node`, which must not be the root.
    pub(super) fn incoming_action(&self, node: NodeId) -> &Action {
        &self.actions[self.edges[node.0 - 1].action_index]
    }
}
