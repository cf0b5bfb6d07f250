//! A *plan* is a list of steps that the program works out in advance, for example to demonstrate a
//! preemption.

use std::collections::BTreeMap;

use crate::engine::sim::Action;

/// The steps to add after the current state of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Plan {
    /// The actions that are applied right away, and are undone together.
    pub(crate) immediate: Vec<Action>,
    /// The actions that follow. The user steps through them one at a time.
    pub(crate) queued: Vec<Action>,
    /// The captions of the queued steps, keyed by the step's index in `queued`.
    pub(crate) captions: BTreeMap<usize, String>,
}

impl Plan {
    /// Returns a plan in which all `actions` are applied right away.
    pub(crate) fn immediate(actions: Vec<Action>) -> Self {
        Self { immediate: actions, ..Self::default() }
    }

    /// Returns a plan in which the user steps through all `actions`.
    pub(crate) fn queued(actions: Vec<Action>) -> Self {
        Self { queued: actions, ..Self::default() }
    }

    /// Returns a plan in which the first `count` of `actions` are applied right away, and the rest
    /// are queued.
    pub(crate) fn split_at(mut actions: Vec<Action>, count: usize) -> Self {
        Self { queued: actions.split_off(count.min(actions.len())), ..Self::immediate(actions) }
    }

    /// Adds `text` to the caption of the last queued step.
    pub(crate) fn append_to_last_caption(&mut self, text: &str) {
        self.captions
            .entry(self.queued.len().saturating_sub(1))
            .and_modify(|caption| *caption += &format!(" {text}"))
            .or_insert_with(|| text.to_owned());
    }
}
