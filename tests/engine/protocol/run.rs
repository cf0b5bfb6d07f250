//! A test driver that applies actions such as `elect L0`, and remembers invariant violations.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::Bug;
use paxoscope::engine::sim::{Action, Invariant, State};
use paxoscope::engine::syntax::{Scenario, parse_actions};

/// Loads `tests/scenarios/{name}.ron`.
pub(super) fn load_scenario(name: &str) -> Scenario {
    load(&format!("tests/scenarios/{name}.ron"))
}

pub(super) fn load_counterexample(bug: Bug) -> Scenario {
    load(&format!("assets/counterexamples/{bug}.ron"))
}

fn load(path: &str) -> Scenario {
    let text = std::fs::read_to_string(path).unwrap();
    Scenario::parse(path, &text).unwrap_or_else(|error| panic!("{error}"))
}

pub(crate) struct Run {
    pub(crate) state: State,
    violated: BTreeSet<Invariant>,
}

impl Run {
    /// Starts a run from the fields of a scenario file, such as `cluster: (servers: 3)`.
    pub(crate) fn new(fields: &str) -> Self {
        let scenario = Scenario::parse("test", &format!("(format: 1, {fields})"));
        Self::from_scenario(&scenario.unwrap_or_else(|error| panic!("{error}")))
    }

    /// Starts a run and applies all of the scenario's actions.
    pub(crate) fn from_scenario(scenario: &Scenario) -> Self {
        let mut run = Self {
            state: State::new(&scenario.setup().unwrap()).unwrap(),
            violated: BTreeSet::new(),
        };
        for line in &scenario.actions {
            run.apply(line);
        }
        run
    }

    /// Applies actions that are separated by semicolons.
    pub(crate) fn apply(&mut self, lines: &str) {
        for line in lines.split(';') {
            if let Err(error) = self.try_apply(line) {
                panic!("{line}: {error}");
            }
        }
    }

    /// Applies one action or shorthand, such as `phase1 L0 A0`. Returns an error message if the
    /// line is malformed or the action is not enabled.
    pub(crate) fn try_apply(&mut self, line: &str) -> Result<(), String> {
        let actions = parse_actions(line.trim(), &self.state.world);
        let actions = actions.map_err(|error| error.to_string())?;
        actions.iter().try_for_each(|action| self.try_action(action))
    }

    fn try_action(&mut self, action: &Action) -> Result<(), String> {
        self.state.apply(action).map_err(|error| error.to_string())?;
        let violations = self.state.monitor.violations();
        self.violated.extend(violations.iter().map(|violation| violation.invariant()));
        Ok(())
    }

    /// Delivers messages until none is deliverable.
    pub(crate) fn deliver_all(&mut self) {
        loop {
            let next = self.state.world.deliverable_messages().next().cloned();
            let Some(envelope) = next else { return };
            self.try_action(&Action::Deliver(envelope)).unwrap();
        }
    }

    /// Applies each of `actions`, and delivers all the messages that it causes.
    pub(crate) fn apply_and_deliver(&mut self, actions: &str) {
        for action in actions.split(';') {
            self.apply(action);
            self.deliver_all();
        }
    }

    /// Returns the invariants that have been violated at any point.
    pub(crate) fn violated(&self) -> Vec<Invariant> {
        self.violated.iter().copied().collect()
    }

    /// Returns the value of the key `k` at the replica with index `replica`.
    pub(crate) fn value_at(&self, replica: usize) -> Option<&str> {
        let app = &self.state.world.replicas()[replica].state.app;
        app.get("k").map(String::as_str)
    }

    /// Returns `true` if the first client has a response for `command`.
    pub(crate) fn is_answered(&self, command: &str) -> bool {
        let responses = &self.state.world.clients()[0].state.responses;
        responses.keys().any(|id| id.name().as_str() == command)
    }
}
