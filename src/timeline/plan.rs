//! Steps that are chosen in advance, in order to show something.

use std::collections::BTreeMap;

use crate::sim::Action;

/// The steps that are to follow the current state of a run.
#[derive(Clone, Debug, Default)]
pub struct Plan {
    /// The actions that happen at once, and are undone together.
    pub immediate: Vec<Action>,
    /// The actions after those, which are recorded ahead for the user to step through.
    pub staged: Vec<Action>,
    /// Captions, by their index in `staged`.
    pub captions: BTreeMap<usize, String>,
}

impl Plan {
    /// Returns the plan in which all `actions` happen at once.
    pub fn immediate(actions: Vec<Action>) -> Self {
        Self {
            immediate: actions,
            ..Self::default()
        }
    }

    /// Returns the plan in which the user steps through all `actions`.
    pub fn staged(actions: Vec<Action>) -> Self {
        Self {
            staged: actions,
            ..Self::default()
        }
    }

    /// Returns the plan in which the first `count` of `actions` happen at once.
    pub fn split_at(mut actions: Vec<Action>, count: usize) -> Self {
        Self {
            staged: actions.split_off(count.min(actions.len())),
            ..Self::immediate(actions)
        }
    }

    /// Adds `text` to the caption of the last staged step.
    pub fn conclude(&mut self, text: &str) {
        let caption = self.captions.entry(self.staged.len().saturating_sub(1));
        caption
            .and_modify(|it| *it += &format!(" {text}"))
            .or_insert_with(|| text.to_owned());
    }
}
