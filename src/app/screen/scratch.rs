//! A scratch run: free play in a copy of the run of a lesson, a task or a demo.

use crate::app::keymap::Intent;
use crate::app::save_data::DEFAULT_RUN_TITLE;
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::narration::ViewOptions;
use crate::protocol::LeaderStart;
use crate::sim::CommandSubmissionMode;
use crate::syntax::Scenario;
use crate::timeline::{RunTree, run_from_scenario, scenario_from_run};

use super::free_play::FreePlay;
use super::interactive_run::{InteractiveRun, JumpDestination};

/// Free play in a copy of the run on the screen below. It closes at either end of the run.
pub struct ScratchScreen {
    pub(super) play: FreePlay,
}

impl ScratchScreen {
    /// Creates a scratch run that continues `run` from its current step.
    pub(super) fn new(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let play = FreePlay::new(
            InteractiveRun::new(title, run, view),
            CommandSubmissionMode::Manual,
        );
        Self { play }
    }

    /// Creates a scratch copy of a lesson's `run`. If possible, a lone leader gets a rival to take
    /// over after a crash or preemption.
    pub(super) fn copy_with_rival_leader(run: &RunTree, view: ViewOptions) -> Self {
        let run = replay_with_second_leader(run).unwrap_or_else(|| run.clone());
        Self::new(DEFAULT_RUN_TITLE, run, view)
    }

    pub(super) const fn with_autoplay(mut self) -> Self {
        self.play.autoplay.is_playing = true;
        self
    }

    /// Turns timed mode on and starts autoplay.
    pub(super) fn with_timed_autoplay(mut self) -> Result<Self, InputError> {
        self.play.toggle_timed_mode()?;
        Ok(self)
    }

    /// Continues from `tree`, an earlier experiment that started in the same state.
    pub(super) fn with_run_replaced(mut self, tree: RunTree) -> Self {
        self.play.change_run(|run| run.replace_tree(tree));
        self
    }

    /// Handles `event`, and opens this screen if that succeeds.
    pub(super) fn open_after_event(mut self, event: ScreenEvent) -> UpdateResult {
        self.play.handle_event(event)?;
        Ok(Some(AppEvent::OpenScreen(self.into())))
    }

    pub(in crate::app) fn to_scenario(&self) -> Scenario {
        self.play.interactive_run().to_scenario()
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        let close = |reason| Ok(Some(AppEvent::CloseScreen(reason)));
        match intent {
            // A timed run never ends, so the clicker returns to the lesson instead of stepping.
            Intent::Advance if self.play.is_timed() => close(CloseReason::Closed),
            Intent::Retreat if self.play.is_timed() => close(CloseReason::WentBack),
            Intent::Step | Intent::Confirm | Intent::Advance if !self.play.has_next_step() => {
                close(CloseReason::Closed)
            }
            _ => self.play.handle_intent(intent),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        let is_undo = matches!(event, ScreenEvent::GoTo(JumpDestination::Previous));
        let result = self.play.handle_event(event);
        // The first state of a scratch run is the one that the screen below it shows.
        if is_undo && !self.play.interactive_run().is_past_starting_step() {
            return Ok(Some(AppEvent::CloseScreen(CloseReason::WentBack)));
        }
        result
    }
}

/// Replays `run` with a passive second leader. Returns `None` if it already has one, or if adding
/// one would change the scenario.
fn replay_with_second_leader(run: &RunTree) -> Option<RunTree> {
    let setup = run.setup();
    let has_lone_leader = setup.cluster.leaders == 1 && !setup.cluster.is_colocated;
    let would_be_passive = setup.options.start == LeaderStart::Idle;
    // The new leader would be in no group of a partition, and so could reach both sides.
    if !has_lone_leader || !would_be_passive || run.world().partition().is_some() {
        return None;
    }
    let mut scenario = scenario_from_run(run, "", &[]);
    scenario.setup.cluster.leaders += 1;
    let replayed = run_from_scenario(&scenario).ok()?;
    (replayed.step_number() == run.step_number()).then_some(replayed)
}
