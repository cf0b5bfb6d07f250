//! The state of [free play](crate::tui::app::Session), in which the user picks the steps.

use std::time::Duration;

use itertools::chain;

use super::autoplay::Autoplay;
use super::origin::{Finding, Origin};
use super::stepper::Stepper;
use super::unsafe_setting::UnsafeSetting;
use super::visibility::Visibility;
use crate::engine::narration::{ViewOptions, missed_decision_note};
use crate::engine::sim::{Action, CommandSubmissionMode, TimingSettings};
use crate::engine::timeline::{RunTree, TreeNodeId};
use crate::tui::app::input::InputError;
use crate::tui::app::plan::Plan;
use crate::tui::scene::{
    MainContent, SceneInput, ScreenKind, SourcePage, displayed_messages, explain_stall,
    main_content, reports_new_violation, simplification_note,
};

/// The time between two steps of autoplay at normal speed, outside timed mode.
const STEP_INTERVAL: Duration = Duration::from_secs(1);

/// Bounds the work of one tick, so that the app stays responsive if autoplay falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

/// A sandbox or an experiment.
///
/// After every change to the run, `FreePlay` reveals any hidden process that the steps involve, and
/// restarts autoplay's wait for the next step.
#[derive(Clone)]
pub(crate) struct FreePlay {
    title: String,
    /// The file name that the save prompt suggests. This is the path that the user last wrote the
    /// run to. Before the first write, it is the path that the run was opened from.
    path: Option<String>,
    /// If the run was opened from a file, its [`RunTree::content_revision`] at that time.
    revision_in_file: Option<u64>,
    /// The step at which a replay of the user's file ends. It is set whenever the user opens the
    /// run from a file or writes it to one.
    end_of_recording: Option<TreeNodeId>,
    stepper: Stepper,
    visibility: Visibility,
    autoplay: Autoplay,
}

impl FreePlay {
    pub(super) fn new(title: &str, run: RunTree, visibility: Visibility) -> Self {
        // The sandbox's clients submit commands forever. An experiment should come to an end.
        let submission_mode = match visibility.origin() {
            Origin::Sandbox { .. } => CommandSubmissionMode::Continuous,
            Origin::Page { .. } | Origin::Prepared { .. } => CommandSubmissionMode::Manual,
        };
        Self {
            title: title.to_owned(),
            path: None,
            revision_in_file: None,
            end_of_recording: None,
            stepper: Stepper::new(run, submission_mode),
            visibility,
            autoplay: Autoplay::default(),
        }
    }

    /// Creates a sandbox that continues `run` from its current step.
    pub(crate) fn sandbox(title: &str, run: RunTree) -> Self {
        Self::new(
            title,
            run,
            Visibility::new(
                ViewOptions::default(),
                Origin::Sandbox { has_gap_in_command_names: false },
            ),
        )
    }

    pub(crate) const fn run(&self) -> &RunTree {
        self.stepper.run()
    }

    pub(crate) fn scene_input(&self) -> SceneInput<'_> {
        SceneInput {
            screen: ScreenKind::FreePlay(self.source_page()),
            is_playing: self.is_playing(),
            now: self.virtual_time(),
            next_action: self.next_action(),
            has_started_branch: self.stepper.has_started_branch(),
            hides_notes: self.is_showing_found_counterexample(),
            hides_risk_of_stall: self.origin().is_counterexample_to_safety(),
            ..SceneInput::new(self.run(), self.view())
        }
    }

    pub(crate) fn title(&self) -> &str {
        &self.title
    }

    pub(crate) fn path(&self) -> Option<&str> {
        self.path.as_deref()
    }

    /// Records that the run has been written to `path`, with this `title`.
    pub(crate) fn set_written(&mut self, path: &str, title: String) {
        self.path = Some(path.to_owned());
        self.title = title;
        self.mark_end_of_recording();
    }

    /// Records that the run has just been read from the user's file. `path` is the file name that
    /// the save prompt should suggest, if any.
    pub(crate) fn set_opened_from(&mut self, path: Option<&str>) {
        self.path = path.map(str::to_owned);
        self.revision_in_file = Some(self.run().content_revision());
    }

    /// Returns `true` if the run was opened from a file, and the user has only moved through it.
    pub(crate) fn is_same_as_its_file(&self) -> bool {
        self.revision_in_file == Some(self.run().content_revision())
    }

    pub(crate) fn mark_end_of_recording(&mut self) {
        self.end_of_recording = Some(self.run().with_only_replayed_steps_ahead().branch_end());
    }

    /// Returns `true` if the replay of the run's file has reached its last step. The app announces
    /// this, so that a presenter knows that any further steps are not part of their recording.
    pub(super) fn is_at_end_of_recording(&self) -> bool {
        let run = self.run();
        self.end_of_recording == Some(run.current_node_id()) && run.node_to_replay().is_none()
    }

    /// Returns the notice for the last recorded step. Its wording depends on whether the run can
    /// continue.
    pub(super) const fn last_step_notice(&self) -> InputError {
        match self.next_action() {
            Some(_) => InputError::AtLastRecordedStep,
            None => InputError::RunHasEnded,
        }
    }

    pub(crate) const fn view(&self) -> &ViewOptions {
        self.visibility.view()
    }

    pub(super) const fn origin(&self) -> &Origin {
        self.visibility.origin()
    }

    /// Returns the action that Space or autoplay takes next.
    pub(crate) const fn next_action(&self) -> Option<&Action> {
        self.stepper.next_action()
    }

    pub(crate) fn timing(&self) -> &TimingSettings {
        self.stepper.timing()
    }

    pub(crate) fn is_timed(&self) -> bool {
        self.run().clock().is_some()
    }

    /// Returns the earliest step that the user can rewind to.
    pub(crate) fn first_step(&self) -> u32 {
        self.origin().experiment_start().unwrap_or(0)
    }

    /// Returns the step that the Home key goes to. This is normally [`Self::first_step`]. If the
    /// run begins with option changes, such as enabling a bug, Home stops just after them. A new
    /// branch from there then keeps those options.
    pub(crate) fn home_step(&self) -> u32 {
        let run = self.run();
        let opens_run = |&step: &u32| {
            let follows_caption =
                run.node_at_step(step - 1).is_some_and(|node| run.caption_at_node(node).is_some());
            let action = run.step_at(step).map(|step| &step.action);
            matches!(action, Some(Action::SetOption(_))) && !follows_caption
        };
        // Don't stop inside an undo group. For example, a duel begins by setting an option, but
        // that step forms one group with the duel's elections.
        let ends_change = |&step: &u32| {
            !run.node_at_step(step + 1).is_some_and(|next| run.continues_undo_group(next))
        };
        let opening = (self.first_step() + 1..=run.step_number()).take_while(opens_run);
        opening.filter(ends_change).last().unwrap_or_else(|| self.first_step())
    }

    /// Returns `true` if the run has no captions, and no steps beyond [`Self::home_step`].
    pub(crate) fn is_blank(&self) -> bool {
        let run = self.run();
        run.step_count_in_all_branches() == self.home_step() as usize
            && run.captioned_nodes().next().is_none()
    }

    pub(crate) const fn is_experiment(&self) -> bool {
        self.origin().experiment_start().is_some()
    }

    /// Returns `true` if the commands' names have a gap, as in A and C.
    pub(super) const fn has_gap_in_command_names(&self) -> bool {
        matches!(self.origin(), Origin::Sandbox { has_gap_in_command_names: true })
    }

    /// Returns `true` if the program has prepared the run's steps, as in a counterexample.
    pub(crate) fn is_prepared(&self) -> bool {
        matches!(self.origin(), Origin::Prepared { .. }) || self.origin().finding().is_some()
    }

    pub(crate) fn is_at_experiment_start(&self) -> bool {
        self.is_experiment() && self.run().step_number() <= self.first_step()
    }

    /// If the model checker found this run, returns the notice that says what the run shows, but
    /// only while the run is at its start.
    pub(crate) fn finding_if_at_start(&self) -> Option<&str> {
        self.origin().finding().filter(|_| self.is_at_experiment_start()).map(Finding::notice)
    }

    /// Returns `true` if this is a found counterexample, and the user has not gone beyond its
    /// steps. The last of those steps always has a caption.
    fn is_showing_found_counterexample(&self) -> bool {
        let is_recorded = self.run().steps_ahead() > 0 || self.run().caption().is_some();
        is_recorded && self.origin().finding() == Some(&Finding::Counterexample)
    }

    /// Returns `true` if this run is the stored counterexample of `unsafe_setting`.
    pub(crate) fn is_counterexample_of(&self, unsafe_setting: UnsafeSetting) -> bool {
        matches!(self.origin(), Origin::Prepared { unsafe_setting: Some(own), .. } if *own == unsafe_setting)
    }

    /// Returns `true` if this is an experiment with no next step. Page Down then closes it.
    pub(crate) const fn is_finished_experiment(&self) -> bool {
        self.is_experiment() && self.next_action().is_none()
    }

    pub(super) fn why_no_next_step(&self) -> String {
        // If the experiment was opened from an exercise, `explain_stall` hides stalls. Mention a
        // cut-off replica anyway, because "Nothing is left to do" would be false.
        explain_stall(&self.scene_input())
            .map(|stall| stall.text)
            .or_else(|| missed_decision_note(self.run().world()))
            .or_else(|| simplification_note(&self.scene_input()))
            .unwrap_or_else(|| "Nothing is left to do.".to_owned())
    }

    /// Takes the step that the "Next:" status line announces.
    pub(crate) fn take_next_step(&mut self) -> Result<(), InputError> {
        match self.next_action().cloned() {
            Some(action) => self.take_step(&action),
            None => Err(InputError::NoNextAction(self.why_no_next_step())),
        }
    }

    pub(crate) fn take_step(&mut self, action: &Action) -> Result<(), InputError> {
        self.stepper.take_step(action, self.virtual_time())?;
        self.after_run_change([action]);
        Ok(())
    }

    /// Takes the immediate steps of `plan`, and records its queued steps for the user to step
    /// through. Pauses autoplay if the plan has captions, so that the user can read them.
    pub(crate) fn apply_plan(&mut self, plan: &Plan) -> Result<(), InputError> {
        self.stepper.apply_plan(plan, self.virtual_time())?;
        self.after_run_change(chain(&plan.immediate, &plan.queued));
        if !plan.captions.is_empty() {
            self.pause();
        }
        Ok(())
    }

    /// Pauses autoplay, and calls `movement` to go to another recorded state of the run.
    pub(crate) fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) {
        self.pause();
        self.stepper.navigate(movement);
        self.after_run_change([]);
    }

    /// Goes to `step` of the current branch, or to its last step if it has fewer.
    pub(crate) fn seek(&mut self, step: u32) {
        self.navigate(|run| run.jump_to_step(step));
    }

    /// Makes the current step the start of the experiment, so that stepping back closes it.
    pub(crate) fn start_experiment_here(&mut self) {
        self.visibility.set_experiment_start(self.run().step_number());
        self.after_run_change([]);
    }

    /// Makes a new experiment show its messages, each with the digit key that delivers it.
    pub(crate) fn reveal_digits(&mut self) {
        if !matches!(main_content(&self.scene_input()), MainContent::Cluster) {
            self.visibility.switch_to_sandbox_layout();
        }
        // Reassign the digits if a deliverable message on screen has none. A message lacks a digit
        // if a hidden message has taken it, or if the message's whole bundle shares one digit.
        let (run, view) = (self.stepper.run(), self.visibility.view());
        let lacks_digit =
            |envelope| !run.world().is_held(envelope) && run.digits().of(envelope).is_none();
        if displayed_messages(run, view).any(lacks_digit) {
            self.stepper
                .navigate(|run| run.reassign_digits(|envelope| view.shows_message(envelope)));
        }
    }

    /// Captions the current step, and pauses autoplay.
    pub(crate) fn set_caption(&mut self, text: &str) {
        self.pause();
        self.stepper.set_caption(text);
    }

    /// Turns timed mode on or off, with these settings.
    pub(crate) fn set_timing(
        &mut self,
        timing: TimingSettings,
        is_on: bool,
    ) -> Result<(), InputError> {
        if is_on != self.is_timed() {
            self.visibility.switch_to_sandbox_layout();
        }
        self.stepper.set_timing(timing, is_on)?;
        self.after_run_change([]);
        Ok(())
    }

    pub(crate) const fn is_playing(&self) -> bool {
        self.autoplay.is_on()
    }

    pub(crate) const fn pause(&mut self) {
        self.autoplay.pause();
    }

    pub(crate) const fn toggle_autoplay(&mut self) {
        self.autoplay.toggle();
    }

    /// Advances autoplay by `elapsed`, and takes the steps that become due. The caller has already
    /// scaled `elapsed` by the speed. Pauses at a step that has a caption or violates an invariant,
    /// and at the end of a saved run. Also pauses once when the run is nearly full, so that there
    /// is still room to repair the cluster and watch it recover.
    pub(crate) fn tick(&mut self, elapsed: Duration) -> Result<(), InputError> {
        if !self.is_playing() {
            return Ok(());
        }
        self.autoplay.add_time_waited(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.autoplay.waited().checked_sub(self.time_between_steps())
            else {
                return Ok(());
            };
            let result = self.take_next_step();
            if result.is_ok() && self.is_at_end_of_recording() {
                self.pause();
                return Err(self.last_step_notice());
            }
            if result.is_err()
                || self.run().caption().is_some()
                || reports_new_violation(&self.scene_input())
            {
                self.pause();
                return result;
            }
            let is_filling_up = self.run().is_nearly_full() && self.run().steps_ahead() == 0;
            if is_filling_up && self.autoplay.pause_once_for_size_limit() {
                return Err(InputError::RunIsNearlyFull);
            }
            // Taking the step has restarted the wait. Count the leftover time toward the next step.
            self.autoplay.add_time_waited(overdue);
        }
        // Autoplay can't keep up, so discard the remaining time instead of catching up later.
        self.autoplay.restart_wait();
        Ok(())
    }

    /// Reveals the processes and fields involved in the `taken` steps and in the next step. If
    /// there is no next step, reveals the leader that the status line is about. Also restarts
    /// autoplay's wait.
    fn after_run_change<'a>(&mut self, taken: impl IntoIterator<Item = &'a Action>) {
        let cluster = self.run().world().cluster();
        for action in taken {
            self.visibility.reveal_taken_step(action, cluster);
        }
        if let Some(action) = self.stepper.next_action() {
            self.visibility.reveal_upcoming_step(action, cluster);
        } else if let Some(stall) = explain_stall(&self.scene_input())
            && let Some(leader) = stall.subject
        {
            self.visibility.reveal_process(leader.into());
        }
        self.autoplay.restart_wait();
    }

    fn source_page(&self) -> Option<SourcePage<'_>> {
        Some(SourcePage {
            frame: self.origin().frame()?,
            keeps_page_layout: self.origin().keeps_page_layout(),
            is_at_start: self.is_at_experiment_start(),
        })
    }

    /// Returns the time in timed mode, including what has passed since the last step.
    fn virtual_time(&self) -> Option<Duration> {
        let time_of_last_step = self.run().clock()?.now();
        Some(time_of_last_step + self.autoplay.waited().min(self.time_between_steps()))
    }

    /// Returns the time from the last step to the next one, at normal speed.
    fn time_between_steps(&self) -> Duration {
        self.stepper.time_between_steps().unwrap_or(STEP_INTERVAL)
    }
}
