//! The part of a state that a search needs.

use crate::sim::{Action, Event, History, NotEnabled, State, World};

/// A [`State`] without its invariant checks, which would dominate the cost of a search.
#[derive(Clone, Debug)]
pub(super) struct SearchState {
    pub(super) world: World,
    pub(super) history: History,
}

impl From<&State> for SearchState {
    fn from(state: &State) -> Self {
        Self {
            world: state.world.clone(),
            history: state.history().clone(),
        }
    }
}

impl SearchState {
    pub(super) fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.world.apply(action)?;
        self.history.record_events(self.world.context(), &events);
        Ok(events)
    }
}
