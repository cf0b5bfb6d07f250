//! The sandbox: free play in a run that is saved.

use crate::app::keymap::Intent;
use crate::app::library::SavedRun;
use crate::app::overlay::OptionsMenuValues;
use crate::app::save_data::DEFAULT_RUN_TITLE;
use crate::app::view_model::RunViewModel;
use crate::app::{AppEvent, InputError, UpdateResult};
use crate::narration::ViewOptions;
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolOptions};
use crate::sim::{CommandSubmissionMode, Setup, SetupError};
use crate::syntax::{FieldError, FileError, Scenario};
use crate::timeline::{RunTree, run_from_scenario_until_error};

use super::free_play::FreePlay;
use super::interactive_run::InteractiveRun;

/// The sandbox. Its clients keep submitting commands, and only `q` closes it.
pub struct SandboxScreen {
    pub(super) play: FreePlay,
}

impl SandboxScreen {
    /// Creates a sandbox in its initial state.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `cluster` lacks a role or is too large.
    pub fn new(cluster: Cluster) -> Result<Self, SetupError> {
        // Otherwise a client whose responses were all dropped would never get one.
        let protocol = ProtocolOptions {
            duplicate_request: OnDuplicateRequest::Answer,
            ..ProtocolOptions::default()
        };
        Self::with_protocol(cluster, protocol)
    }

    /// Creates a sandbox that starts with `protocol` and the cluster of `options`, and then applies
    /// the other options.
    pub(in crate::app) fn with_options(
        protocol: ProtocolOptions,
        options: &OptionsMenuValues,
    ) -> Result<Self, InputError> {
        let mut sandbox = Self::with_protocol(options.cluster, protocol)?;
        sandbox.play.apply_options(options)?;
        Ok(sandbox)
    }

    fn with_protocol(cluster: Cluster, protocol: ProtocolOptions) -> Result<Self, SetupError> {
        let run = RunTree::new(Setup {
            cluster,
            options: protocol,
            ..Setup::default()
        })?;
        Ok(Self::from_run(
            DEFAULT_RUN_TITLE,
            run,
            ViewOptions::default(),
        ))
    }

    /// Creates a sandbox that continues `run` from its current step.
    pub fn from_run(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let mut run = InteractiveRun::new(title, run, view);
        run.first_step = 0;
        let workload = CommandSubmissionMode::Continuous;
        Self {
            play: FreePlay::new(run, workload),
        }
    }

    /// Loads the scenario `text` into the sandbox, at its saved step.
    ///
    /// If one of its actions fails, the run is truncated before that action and returned along with
    /// the error.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] that names `file` if no part of the scenario can be run.
    pub fn from_scenario_text(
        file: &str,
        text: &str,
    ) -> Result<(Self, Option<FileError>), FileError> {
        let scenario = Scenario::parse(file, text)?;
        let locate = |error: FieldError| error.to_file_error(file, text);
        let (run, error) = run_from_scenario_until_error(&scenario).map_err(locate)?;
        let title = if scenario.title.is_empty() {
            DEFAULT_RUN_TITLE
        } else {
            &scenario.title
        };
        let screen = Self::from_run(title, run, scenario.view_options());
        Ok((screen, error.map(locate)))
    }

    /// Returns the run.
    pub const fn run_tree(&self) -> &RunTree {
        self.play.run_tree()
    }

    /// Returns the run with all its branches as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        self.play.interactive_run().to_scenario()
    }

    /// Returns the view model for this run.
    pub fn view_model(&self) -> RunViewModel<'_> {
        self.play.run_scene().into()
    }

    /// Moves to `step` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, step: u32) {
        self.play.change_run(|run| run.tree.jump_to_step(step));
    }

    pub(in crate::app) fn jump_picker_event(&self, other_runs: &[&SavedRun]) -> AppEvent {
        self.play.interactive_run().jump_picker_event(other_runs)
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Back | Intent::Retreat
                if !self.play.interactive_run().is_past_starting_step() =>
            {
                self.play.autoplay.is_playing = false;
                Err(InputError::AtFirstStep)
            }
            Intent::Reset => self.reset(),
            Intent::Jump => {
                self.play.autoplay.is_playing = false;
                Ok(Some(AppEvent::OpenSandboxJumpPicker))
            }
            _ => self.play.handle_intent(intent),
        }
    }

    /// Resets the run, and says what became of its options.
    fn reset(&mut self) -> UpdateResult {
        let old_options = self.run_tree().world().context().options.clone();
        self.play.reset()?;
        let run = self.run_tree();
        let outcome = match run.step_number() {
            _ if run.world().context().options != old_options => {
                "Reset undid mid-run options or bugs"
            }
            0 => "Reset to step 0",
            _ => "Reset, keeping the initial options",
        };
        let notice = format!("{outcome}. The earlier run is in the jump list (j).");
        Ok(Some(AppEvent::Notify(notice)))
    }
}
