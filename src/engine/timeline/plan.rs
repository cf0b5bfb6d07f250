//! A *plan* is a list of steps that the program works out in advance, for example to demonstrate a
//! preemption.

use std::collections::BTreeMap;

use super::run_tree::RunTree;
use crate::engine::sim::Action;

/// The steps that are to follow the current state of a run.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The actions that are applied right away, and are undone together.
    pub immediate: Vec<Action>,
    /// The actions that follow. The user steps through them one at a time.
    pub queued: Vec<Action>,
    /// The texts to show at some of the steps, by the index of the step in `queued`.
    pub captions: BTreeMap<usize, String>,
}

impl Plan {
    /// Returns the plan in which all `actions` are applied right away.
    pub fn immediate(actions: Vec<Action>) -> Self {
        Self { immediate: actions, ..Self::default() }
    }

    /// Returns the plan in which the user steps through all `actions`.
    pub fn queued(actions: Vec<Action>) -> Self {
        Self { queued: actions, ..Self::default() }
    }

    /// Returns the plan in which the first `count` of `actions` are applied right away.
    pub fn split_at(mut actions: Vec<Action>, count: usize) -> Self {
        Self { queued: actions.split_off(count.min(actions.len())), ..Self::immediate(actions) }
    }

    /// Returns a plan that queues the steps ahead of the current state of `run`, with their
    /// captions. These are the steps that redo would replay.
    pub fn of_steps_ahead(run: &RunTree) -> Self {
        let mut plan = Self::default();
        let nodes = (run.step_number() + 1..).map_while(|step| run.node_at_step(step));
        for (index, node) in nodes.enumerate() {
            plan.queued.extend(run.action_at_node(node).cloned());
            plan.captions.extend(run.caption_at_node(node).map(|text| (index, text.to_owned())));
        }
        plan
    }

    /// Adds `text` to the caption of the last queued step.
    pub fn append_to_last_caption(&mut self, text: &str) {
        self.captions
            .entry(self.queued.len().saturating_sub(1))
            .and_modify(|caption| *caption += &format!(" {text}"))
            .or_insert_with(|| text.to_owned());
    }
}
