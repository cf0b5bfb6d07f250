//! Captions: texts that are attached to steps, saved with the run, and shown when it is replayed.

use super::run_tree::RunTree;
use super::tree::NodeId;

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
        if text.is_empty() {
            self.captions.remove(&node);
        } else {
            self.captions.insert(node, text.to_owned());
        }
    }

    /// Returns the nodes that have a caption, on all branches. A node follows its ancestors.
    pub fn captioned_nodes(&self) -> impl Iterator<Item = NodeId> {
        self.captions.keys().copied()
    }

    /// Returns the captions of the current branch in order, each with its step number.
    pub fn captions(&self) -> impl Iterator<Item = (u32, &str)> {
        // A node is created after its parent, so the ids of one branch are in order.
        self.captions
            .iter()
            .filter(|(node, _)| self.nodes.is_on_branch(**node))
            .map(|(node, text)| (self.step_number_of(*node), text.as_str()))
    }
}
