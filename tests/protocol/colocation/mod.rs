//! What section 4 of the paper, "Paxos Made Pragmatic", adds: servers.

mod servers;

use paxoscope::sim::{Action, State};
use paxoscope::syntax::{Scenario, parse_action};

/// A run, step by step.
struct Play {
    state: State,
}

impl Play {
    /// Begins with these fields of a scenario, and takes these steps: `elect L0; deliver L0>A0`.
    fn new(fields: &str, steps: &str) -> Self {
        let scenario = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap();
        let mut play = Self {
            state: State::new(&scenario.setup).unwrap(),
        };
        play.steps(steps);
        play
    }

    fn steps(&mut self, steps: &str) {
        for step in steps.split(';') {
            self.take(step)
                .unwrap_or_else(|error| panic!("{step}: {error}"));
        }
    }

    /// Takes a step, or says why it can't happen.
    fn take(&mut self, step: &str) -> Result<(), String> {
        let action =
            parse_action(step.trim(), &self.state.world).map_err(|error| error.to_string())?;
        self.act(&action)
    }

    fn act(&mut self, action: &Action) -> Result<(), String> {
        self.state
            .apply(action)
            .map(drop)
            .map_err(|refusal| refusal.to_string())
    }
}
