//! Plays a scenario step by step.

use paxoscope::sim::{SetupError, State, Step};
use paxoscope::syntax::{Scenario, SourceLine, StepError, parse_action};

/// A scenario being played: a state, and the actions still to come.
pub(crate) struct Playback<'a> {
    scenario: &'a Scenario,
    state: State,
    done: usize,
}

pub(crate) trait Play {
    fn run(&self) -> Result<Playback<'_>, SetupError>;
}

impl Play for Scenario {
    fn run(&self) -> Result<Playback<'_>, SetupError> {
        Ok(Playback {
            scenario: self,
            state: State::new(&self.setup)?,
            done: 0,
        })
    }
}

impl Playback<'_> {
    /// The state as it is now.
    pub(crate) fn state(&self) -> &State {
        &self.state
    }

    fn step(&self, line: &str) -> Result<Step, String> {
        let action = parse_action(line, &self.state.world).map_err(|error| error.to_string())?;
        let step = self.state.step(action);
        step.map_err(|refusal| refusal.to_string())
    }
}

/// The steps, as long as there are actions; it ends after one that could not be done.
impl Iterator for Playback<'_> {
    type Item = Result<Step, StepError>;

    fn next(&mut self) -> Option<Self::Item> {
        let line = self.scenario.actions.get(self.done)?;
        self.done += 1;
        match self.step(&line.text) {
            Ok(step) => {
                self.state = step.after.clone();
                Some(Ok(step))
            }
            Err(why) => {
                let number = self.done;
                self.done = self.scenario.actions.len();
                let line = SourceLine::clone(line);
                Some(Err(StepError {
                    number,
                    line,
                    reason: why,
                }))
            }
        }
    }
}
