//! Tests of the narration, the sentences that describe each step. Scripted runs check the exact
//! wording, and random runs check that every sentence is true.

mod claims;
mod pseudocode;
pub(crate) mod random_runs;
mod state;
mod steps;

use paxoscope::engine::narration::{ViewOptions, narrate_step};
use paxoscope::engine::sim::{Action, Envelope, State, Step};
use paxoscope::engine::syntax::{Scenario, parse_action, parse_actions};

/// Scenario fields in which L0 wants A and L1 wants B in slot 1.
pub(crate) const RIVAL_PROPOSALS: &str =
    r#"cluster: (clients: 2), actions: ["propose L0 1 put k a", "propose L1 1 put k b"]"#;
/// Makes L0 active with the promises of A0 and A1.
pub(crate) const L0_IS_ELECTED: &str =
    "elect L0; deliver L0>A0; deliver L0>A1; deliver A0>L0; deliver A1>L0";
/// Leaves L1 one `p1b`, from A1, short of being active.
pub(crate) const L1_IS_NEARLY_ELECTED: &str =
    "elect L1; deliver L1>A0; deliver L1>A1; deliver A0>L1 p1b";

pub(crate) fn default_view() -> ViewOptions {
    ViewOptions::default()
}

/// Returns a view that shows only `items`, such as `L0.proposals`.
pub(crate) fn view_showing_only(items: &[&str]) -> ViewOptions {
    ViewOptions {
        visible: items.iter().map(|item| item.parse().unwrap()).collect(),
        ..default_view()
    }
}

/// A scripted run. Every step that it takes is checked by [`claims::check`].
pub(crate) struct Run {
    pub(crate) state: State,
}

impl Run {
    /// Starts the scenario with these RON `fields` and plays `script`.
    pub(crate) fn new(fields: &str, script: &str) -> Self {
        let scenario = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap();
        let state = State::new(&scenario.setup().unwrap()).unwrap();
        let mut run = Self { state };
        run.play(&scenario.actions.join("; "));
        run.play(script);
        run
    }

    /// Like [`Self::new`], but doesn't check the steps of `script`, which may use `deliver all`.
    pub(crate) fn after_unchecked(fields: &str, script: &str) -> Self {
        let mut run = Self::new(fields, "");
        for action in parse_actions(script, &run.state.world).unwrap() {
            run.state = run.state.step(action).unwrap().after;
        }
        run
    }

    fn action(&self, text: &str) -> Action {
        parse_action(text, &self.state.world).unwrap_or_else(|error| panic!("{text}: {error}"))
    }

    fn message(&self, text: &str) -> Envelope {
        let action = self.action(&format!("deliver {text}"));
        action.envelope().unwrap().clone()
    }

    fn apply(&mut self, action: Action) -> Step {
        let step = self.state.step(action).unwrap();
        claims::check(&step);
        self.state = step.after.clone();
        step
    }

    /// Plays actions that are separated by semicolons, and returns the last step.
    pub(crate) fn play(&mut self, script: &str) -> Option<Step> {
        let mut last = None;
        for action in script.split(';').map(str::trim) {
            if !action.is_empty() {
                last = Some(self.apply(self.action(action)));
            }
        }
        last
    }

    /// Plays `script` and returns the narration of its last step.
    fn narrate(&mut self, view: &ViewOptions, script: &str) -> String {
        narrate_step(view, &self.play(script).unwrap())
    }
}

/// Returns a run in which R0 has proposed A and B, and L0 has sent a p2a for each.
pub(crate) fn two_slots_in_phase_2() -> Run {
    Run::new(
        "cluster: (clients: 2)",
        &format!(
            "submit C0 put k a; submit C1 put k b; deliver C0>R0; deliver C1>R0;
            deliver R0>L0 propose(1, A); deliver R0>L0; {L0_IS_ELECTED}"
        ),
    )
}
