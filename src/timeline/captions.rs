//! Captions: texts that are attached to steps, saved with the run, and shown when it is replayed.

use indexmap::IndexSet;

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
            self.captions.shift_remove(&node);
        } else {
            self.captions.insert(node, text.to_owned());
        }
    }

    /// Returns the nodes that have a caption, on all branches, in the order in which the captions
    /// were written, except that a node always follows its ancestors.
    pub fn captioned_nodes(&self) -> impl Iterator<Item = NodeId> {
        let mut nodes = IndexSet::new();
        for &node in self.captions.keys() {
            let mut path: Vec<_> = self.nodes.ancestors(node).collect();
            path.retain(|node| self.captions.contains_key(node));
            nodes.extend(path.into_iter().rev());
        }
        nodes.into_iter()
    }

    /// Returns the captions of the current branch in no particular order, with their step numbers.
    pub fn captions(&self) -> impl Iterator<Item = (u32, &str)> {
        self.captions
            .iter()
            .filter(|(node, _)| self.nodes.is_on_branch(**node))
            .map(|(node, text)| (self.step_number_of(*node), text.as_str()))
    }
}
