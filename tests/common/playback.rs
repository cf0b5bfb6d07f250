//! Replays a scenario one step at a time.

use paxoscope::engine::sim::{SetupError, State, Step};
use paxoscope::engine::syntax::{Scenario, parse_action};

/// An iterator over the steps of a scenario. It ends after the first action that fails.
pub(crate) struct Playback<'a> {
    scenario: &'a Scenario,
    state: State,
    next_index: usize,
}

impl<'a> Playback<'a> {
    /// Creates a playback that starts in the scenario's initial state.
    pub(crate) fn new(scenario: &'a Scenario) -> Result<Self, SetupError> {
        Ok(Self { scenario, state: State::new(&scenario.setup().unwrap())?, next_index: 0 })
    }

    /// Returns the state after the steps replayed so far.
    pub(crate) fn state(&self) -> &State {
        &self.state
    }

    fn step(&self, line: &str) -> Result<Step, String> {
        let action = parse_action(line, &self.state.world).map_err(|error| error.to_string())?;
        self.state.step(action).map_err(|error| error.to_string())
    }
}

impl Iterator for Playback<'_> {
    type Item = Result<Step, String>;

    fn next(&mut self) -> Option<Self::Item> {
        let line = self.scenario.actions.get(self.next_index)?;
        self.next_index += 1;
        match self.step(line) {
            Ok(step) => {
                self.state = step.after.clone();
                Some(Ok(step))
            }
            Err(reason) => {
                let number = self.next_index;
                self.next_index = self.scenario.actions.len();
                Some(Err(format!("action {number}, {line:?}: {reason}")))
            }
        }
    }
}
