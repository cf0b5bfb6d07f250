//! A run that can play by itself: the sandbox, a scratch copy of a lesson's run, or a demonstration.

mod key_hints;
mod playback;

use std::time::Duration;

use crate::app::direction::CycleDirection;
use crate::app::injection::Injection;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::library::{ContentLibrary, SavedRun};
use crate::app::overlay::{DisplayPreferences, Overlay, RunOptions};
use crate::app::save_data::{AutosaveFile, DEFAULT_RUN_TITLE};
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::narration::{SpoilerLevel, StoryFraming, ViewOptions, stuck_cluster_hint};
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolConfig};
use crate::sim::{
    Action, CommandSubmissionMode, Envelope, NotEnabled, Setup, SetupError, TimingSettings,
    next_request,
};
use crate::syntax::{FieldError, FileError, Scenario};
use crate::timeline::{BugFreeReplayPlan, NodeId, RunTree};

use super::interactive_run::{InteractiveRun, JumpDestination};
use super::{ScreenHeading, TextPanel};
use playback::{AutoplaySpeed, Playback};

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

/// A run in which Space or autoplay takes the next step, and any fault can be injected.
pub struct RunScreen {
    pub(super) run: InteractiveRun,
    mode: RunScreenMode,
    playback: Playback,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
}

enum RunScreenMode {
    /// Free play, in which clients keep submitting commands.
    Sandbox(AutosaveFile),
    /// Free play in a copy of a lesson's run, which closes when nothing is left to do.
    Scratch,
    /// Recorded steps that lead to a conclusion. Any other step makes it a scratch run.
    Demo {
        /// The state after the last of the steps.
        end: NodeId,
        /// The Markdown that is shown in that state.
        conclusion: String,
    },
}

/// Constructors.
impl RunScreen {
    /// Creates a sandbox in its initial state.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `cluster` lacks a role or is too large.
    pub fn new_sandbox(cluster: Cluster) -> Result<Self, SetupError> {
        // Otherwise a client whose responses were all dropped would never get one.
        let config = ProtocolConfig {
            duplicate_request: OnDuplicateRequest::Answer,
            ..ProtocolConfig::default()
        };
        Self::sandbox_with_config(cluster, config)
    }

    fn sandbox_with_config(cluster: Cluster, config: ProtocolConfig) -> Result<Self, SetupError> {
        let run = RunTree::new(Setup {
            cluster,
            config,
            ..Setup::default()
        })?;
        Ok(Self::sandbox_from_run(
            DEFAULT_RUN_TITLE,
            run,
            ViewOptions::default(),
        ))
    }

    /// Creates a sandbox that continues `run` from its current step.
    pub fn sandbox_from_run(title: &str, run: RunTree, view: ViewOptions) -> Self {
        let mut run = InteractiveRun::new(title, run, view);
        run.first_step = 0;
        Self::new(run, RunScreenMode::Sandbox(AutosaveFile::default()))
    }

    /// Loads the scenario `text` into the sandbox, at its saved step.
    ///
    /// If one of its actions fails, the run is truncated before that action and returned along with
    /// the error.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] that names `file` if no part of the scenario can be run.
    pub fn load_scenario(file: &str, text: &str) -> Result<(Self, Option<FileError>), FileError> {
        let scenario = Scenario::parse(file, text)?;
        let locate = |error: FieldError| error.to_file_error(file, text);
        let (run, error) = RunTree::from_scenario_until_error(&scenario).map_err(locate)?;
        let title = if scenario.title.is_empty() {
            DEFAULT_RUN_TITLE
        } else {
            &scenario.title
        };
        let screen = Self::sandbox_from_run(title, run, scenario.view_options());
        Ok((screen, error.map(locate)))
    }

    /// Creates a demonstration of the steps that are recorded ahead in `run`.
    pub fn new_demo(title: &str, run: RunTree, view: ViewOptions, conclusion: String) -> Self {
        let end = run.branch_end();
        let run = InteractiveRun::new(title, run, view);
        Self::new(run, RunScreenMode::Demo { end, conclusion })
    }

    /// Creates a demonstration of the first faulty step of `faulty` in correct Paxos.
    pub(super) fn new_bug_free_replay(faulty: &InteractiveRun) -> Result<Self, InputError> {
        let BugFreeReplayPlan {
            mut run,
            actions,
            restored_rule,
        } = BugFreeReplayPlan::new(&faulty.tree).ok_or(InputError::NoBugToFix)?;
        run.queue_actions(actions)?;
        let conclusion = format!("The rule that prevents this failure: {restored_rule}.");
        let view = faulty.view.clone();
        Ok(Self::new_demo(
            "Replay without the bug",
            run,
            view,
            conclusion,
        ))
    }

    /// Creates a scratch copy of `run`.
    ///
    /// If there is only one leader, a second is added to take over after a crash or preemption.
    pub(super) fn new_scratch_copy(run: &RunTree, view: ViewOptions) -> Self {
        let needs_rival =
            run.world().cluster().leaders == 1 && view.framing != StoryFraming::TicketOffices;
        let with_rival = needs_rival
            .then(|| replay_with_second_leader(run))
            .flatten();
        let run = with_rival.unwrap_or_else(|| run.clone());
        let run = InteractiveRun::new(DEFAULT_RUN_TITLE, run, view);
        Self::new(run, RunScreenMode::Scratch)
    }

    fn new(run: InteractiveRun, mode: RunScreenMode) -> Self {
        let mut screen = Self {
            timing: active_timing_settings(&run.tree)
                .cloned()
                .unwrap_or_default(),
            run,
            mode,
            playback: Playback::default(),
        };
        screen.run.next_action = screen.default_next_action();
        screen
    }

    pub(super) const fn with_autoplay(mut self) -> Self {
        self.playback.is_playing = true;
        self
    }

    /// Turns timed mode on and starts autoplay.
    pub(super) fn with_timed_autoplay(mut self) -> Result<Self, InputError> {
        self.toggle_timed_mode()?;
        Ok(self)
    }

    /// Replays the action lines of an earlier `attempt`.
    pub(super) fn with_replayed_attempt(mut self, attempt: &[String]) -> Self {
        self.run.replay_action_lines(attempt);
        self.refresh_after_state_change();
        self
    }
}

/// What the screen shows.
impl RunScreen {
    /// Returns the run.
    pub const fn run_tree(&self) -> &RunTree {
        &self.run.tree
    }

    /// Returns `true` unless the screen demonstrates recorded steps.
    pub const fn is_free_play(&self) -> bool {
        !matches!(self.mode, RunScreenMode::Demo { .. })
    }

    /// Returns the run with all its branches as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        self.run.to_scenario()
    }

    /// Returns the view model for this run.
    pub fn view_model(&self) -> RunViewModel<'_> {
        self.run_scene().into()
    }

    pub(in crate::app) const fn is_playing(&self) -> bool {
        self.playback.is_playing
    }

    /// Returns the file that the run is saved to. Only a sandbox has one.
    pub(in crate::app) const fn autosave_file(&self) -> Option<&AutosaveFile> {
        match &self.mode {
            RunScreenMode::Sandbox(file) => Some(file),
            _ => None,
        }
    }

    pub(in crate::app) const fn autosave_file_mut(&mut self) -> Option<&mut AutosaveFile> {
        match &mut self.mode {
            RunScreenMode::Sandbox(file) => Some(file),
            _ => None,
        }
    }

    pub(in crate::app) fn current_options(&self, preferences: DisplayPreferences) -> RunOptions {
        let (world, timing) = (
            self.run_tree().world(),
            active_timing_settings(self.run_tree()),
        );
        RunOptions {
            cluster: world.cluster(),
            config: world.context().config.clone(),
            is_timed: timing.is_some(),
            timing: timing.unwrap_or(&self.timing).clone(),
            requests_reconfiguration: false,
            preferences,
        }
    }

    pub(super) fn heading(&self) -> ScreenHeading {
        let mut title = self.run.title.clone();
        if self.is_timed() {
            title += " (timed mode)";
        }
        if self.is_playing() {
            title += &format!(" ▸ {}", self.playback.speed);
        }
        ScreenHeading {
            title,
            ..ScreenHeading::default()
        }
    }

    pub(super) fn text_panel(&self) -> Option<TextPanel> {
        match &self.mode {
            RunScreenMode::Sandbox(_) | RunScreenMode::Scratch => None,
            RunScreenMode::Demo { conclusion, .. } if self.is_demo_over() => {
                Some(TextPanel::from_markdown(conclusion))
            }
            RunScreenMode::Demo { .. } => Some(TextPanel::default()),
        }
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let spoiler_level = if self.is_free_play() || self.is_demo_over() {
            SpoilerLevel::All
        } else {
            SpoilerLevel::Nothing
        };
        self.run.run_scene(PresentationMode::Interactive {
            shows_digits: self.is_free_play() && !self.is_playing(),
            spoiler_level,
            now: self.playback.virtual_time(self.run_tree()),
        })
    }

    /// Returns the rows of the key bar. `return_label` says where `q` leads from a scratch run.
    pub(super) fn key_hints(&self, return_label: &str) -> Vec<Vec<KeyHint>> {
        let model = self.view_model();
        let quit = match self.mode {
            RunScreenMode::Sandbox(_) => KeyHint::new(Intent::Quit),
            RunScreenMode::Scratch => KeyHint::labeled(Intent::Quit, return_label),
            RunScreenMode::Demo { .. } => {
                return vec![key_hints::demo_key_hints(&model, &self.playback)];
            }
        };
        vec![
            key_hints::playback_key_hints(&model, &self.playback),
            key_hints::fault_key_hints(&model, quit),
        ]
    }

    fn is_timed(&self) -> bool {
        self.run_tree().clock().is_some()
    }

    fn is_demo_over(&self) -> bool {
        matches!(self.mode, RunScreenMode::Demo { end, .. } if end == self.run_tree().current_node_id())
    }

    fn jump_picker_overlay(&self, library: &ContentLibrary) -> Overlay {
        let mut other_runs = Vec::new();
        if let RunScreenMode::Sandbox(file) = &self.mode {
            other_runs.extend(&library.saved_runs);
            other_runs.retain(|run: &&SavedRun| Some(&run.file_stem) != file.stem.as_ref());
        }
        Overlay::Picker(self.run.jump_picker(&other_runs))
    }
}

/// Input.
impl RunScreen {
    pub(super) fn handle_intent(
        &mut self,
        intent: Intent,
        library: &ContentLibrary,
    ) -> UpdateResult {
        match intent {
            Intent::Autoplay => self.playback.is_playing ^= true,
            Intent::Timed => self.toggle_timed_mode()?,
            Intent::Faster => return Ok(self.set_speed(self.playback.speed.doubled())),
            Intent::Slower => return Ok(self.set_speed(self.playback.speed.halved())),
            Intent::BackOff => return self.cycle_back_off_policy(),
            _ => {
                self.playback.is_playing = false;
                return self.handle_pausing_intent(intent, library);
            }
        }
        Ok(None)
    }

    /// Handles the intents that pause autoplay.
    fn handle_pausing_intent(&mut self, intent: Intent, library: &ContentLibrary) -> UpdateResult {
        // A timed run never ends, so the clicker returns to the lesson instead of stepping.
        let is_endless = matches!(self.mode, RunScreenMode::Scratch) && self.is_timed();
        match intent {
            Intent::Advance if is_endless => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            Intent::Retreat if is_endless => Ok(Some(AppEvent::CloseScreen(CloseReason::WentBack))),
            Intent::Step | Intent::Confirm | Intent::Advance => self.step_or_close(),
            Intent::Digit(digit) => self.take_step(&self.run.deliver_action_for_digit(digit)?),
            Intent::Up => self.run.cycle_selected_message(CycleDirection::Previous),
            Intent::Down => self.run.cycle_selected_message(CycleDirection::Next),
            Intent::Back | Intent::Retreat => self.step_back_or_close(),
            Intent::Forward if self.run_tree().steps_ahead() == 0 => Err(InputError::AtLastStep),
            Intent::Forward => self.jump_in_run(JumpDestination::Next),
            Intent::Reset if matches!(self.mode, RunScreenMode::Sandbox(_)) => {
                self.reset_to_step_zero()
            }
            Intent::First | Intent::Reset => self.jump_in_run(JumpDestination::Start),
            Intent::Last => self.jump_in_run(JumpDestination::End),
            Intent::Jump => Ok(Some(AppEvent::OpenOverlay(
                self.jump_picker_overlay(library),
            ))),
            Intent::ReplayWithoutBug => {
                let replay = Self::new_bug_free_replay(&self.run)?;
                Ok(Some(AppEvent::OpenScreen(replay.into())))
            }
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due.
    pub(in crate::app) fn tick_autoplay(&mut self, elapsed: Duration) -> UpdateResult {
        if !self.is_playing() {
            return Ok(None);
        }
        self.playback.advance_step_timer(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.playback.next_step_overdue_by(self.run_tree()) else {
                return Ok(None);
            };
            let Some(action) = self.run.next_action.clone() else {
                self.playback.stop();
                return Ok(None);
            };
            let result = self.take_step(&action);
            if result.is_err() || self.shows_new_violation() {
                self.playback.stop();
                return result;
            }
            self.playback.reset_step_timer(overdue);
        }
        self.playback.reset_step_timer(Duration::ZERO);
        Ok(None)
    }

    /// Moves to `step` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, step: u32) {
        self.run.tree.jump_to_step(step.max(self.run.first_step));
        self.clear_queued_actions_and_refresh();
    }

    pub(super) fn jump_in_run(&mut self, destination: JumpDestination) -> UpdateResult {
        self.run.go_to(destination)?;
        self.clear_queued_actions_and_refresh();
        Ok(None)
    }

    pub(super) fn deliver_message(&mut self, envelope: Envelope) -> UpdateResult {
        self.playback.is_playing = false;
        self.take_step(&Action::Deliver(envelope))
    }

    pub(super) fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let Some(plan) = self.run.plan_injection(injection)? else {
            return Ok(None);
        };
        let before = self.run_tree().step_number();
        let mut actions = plan.immediate.iter();
        let result = actions.try_for_each(|action| self.apply_action(action));
        // A preemption is undone step by step, just as it is played.
        if plan.queued.is_empty() {
            self.run.tree.group_steps_since(before);
        }
        self.playback.queued = plan.queued.into();
        self.handle_step_result(result)
    }

    /// Applies `injection`, and opens this screen if that succeeds.
    pub(super) fn inject_and_open(mut self, injection: &Injection) -> UpdateResult {
        self.inject(injection)?;
        Ok(Some(AppEvent::OpenScreen(self.into())))
    }

    /// Applies the protocol and timing options. A different cluster starts a new sandbox.
    pub(in crate::app) fn apply_options(&mut self, options: &RunOptions) -> UpdateResult {
        let config = self.run_tree().world().context().config.clone();
        let changes = options.config_changes_from(&config);
        if self.run_tree().world().cluster() != options.cluster {
            let mut sandbox = Self::sandbox_with_config(options.cluster, config)?;
            sandbox.apply_options(options)?;
            return Ok(Some(AppEvent::ReplaceRun(sandbox.into())));
        }
        self.timing = options.timing.clone();
        let timing = options.is_timed.then_some(&options.timing);
        if timing != active_timing_settings(self.run_tree()) {
            self.set_timing(timing.cloned())?;
        }
        let mut actions: Vec<Action> = changes.into_iter().map(Action::SetOption).collect();
        if options.requests_reconfiguration {
            let world = self.run_tree().world();
            let reconfiguration = next_request(world).zip(world.suggested_reconfiguration());
            let (request, op) = reconfiguration.ok_or(InputError::CannotReconfigure)?;
            actions.push(Action::Request(request.client, op));
        }
        if actions.is_empty() {
            return Ok(None);
        }
        self.inject(&Injection::Actions(actions))
    }

    pub(super) fn rename(&mut self, title: String) {
        self.run.title = title;
        self.mark_unsaved();
    }

    fn step_or_close(&mut self) -> UpdateResult {
        match (self.run.next_action.clone(), &self.mode) {
            (Some(action), _) => self.take_step(&action),
            (None, RunScreenMode::Sandbox(_)) => {
                let hint = stuck_cluster_hint(self.run_tree().world());
                Err(InputError::NoNextAction { hint })
            }
            (None, _) => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
        }
    }

    fn step_back_or_close(&mut self) -> UpdateResult {
        let was_at_start = !self.run.is_past_first_step();
        if !was_at_start {
            self.playback.undo(&mut self.run.tree);
            self.clear_queued_actions_and_refresh();
        }
        let closes = match self.mode {
            RunScreenMode::Sandbox(_) if was_at_start => return Err(InputError::AtFirstStep),
            RunScreenMode::Sandbox(_) => false,
            // Its first state is the one that the lesson shows.
            RunScreenMode::Scratch => !self.run.is_past_first_step(),
            RunScreenMode::Demo { .. } => was_at_start,
        };
        Ok(closes.then_some(AppEvent::CloseScreen(CloseReason::WentBack)))
    }

    /// Returns to step 0. Space then starts a new branch instead of repeating the recorded steps.
    fn reset_to_step_zero(&mut self) -> UpdateResult {
        let timing = active_timing_settings(self.run_tree()).cloned();
        self.run.tree.jump_to_start();
        self.run.tree.clear_redo();
        self.set_timing(timing)?;
        let notice = "Reset to step 0. The earlier run is in the jump list (j).";
        Ok(Some(AppEvent::Notify(notice.to_owned())))
    }

    fn set_speed(&mut self, speed: AutoplaySpeed) -> Option<AppEvent> {
        self.playback.speed = speed;
        let notice = format!("Autoplay speed: {speed}. Press g to play.");
        (!self.is_playing()).then_some(AppEvent::Notify(notice))
    }

    fn toggle_timed_mode(&mut self) -> Result<(), InputError> {
        let timing = (!self.is_timed()).then(|| self.timing.clone());
        self.playback.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    fn cycle_back_off_policy(&mut self) -> UpdateResult {
        self.timing = active_timing_settings(self.run_tree())
            .ok_or(InputError::NotTimed)?
            .clone();
        let policy = self.timing.back_off.next();
        self.timing.back_off = policy;
        self.set_timing(Some(self.timing.clone()))?;
        let notice = format!("Back-off policy: {policy}. The metrics start over.");
        Ok(Some(AppEvent::Notify(notice)))
    }

    fn set_timing(&mut self, timing: Option<TimingSettings>) -> Result<(), InputError> {
        self.run.tree.set_timing(timing)?;
        self.clear_queued_actions_and_refresh();
        Ok(())
    }
}

/// Taking steps.
impl RunScreen {
    /// Returns the action that Space applies unless the user selects a message.
    fn default_next_action(&self) -> Option<Action> {
        if self.is_demo_over() {
            return None;
        }
        let scheduled = self.playback.scheduled_action(self.run_tree());
        if scheduled.is_some() || self.is_timed() {
            return scheduled;
        }
        let view = &self.run.view;
        if view.framing == StoryFraming::TicketOffices {
            // The story has no leaders yet, so only the buyers' requests are delivered.
            let mut deliverable = self.run_tree().world().deliverable_messages();
            let request = deliverable
                .find(|envelope| view.shows_message(envelope) && envelope.message.slot().is_none());
            return request.cloned().map(Action::Deliver);
        }
        self.run_tree().suggested_action(match self.mode {
            RunScreenMode::Sandbox(_) => CommandSubmissionMode::Continuous,
            _ => CommandSubmissionMode::Manual,
        })
    }

    /// Applies `action` as the next step, and keeps the queue only if `action` is its first.
    fn take_step(&mut self, action: &Action) -> UpdateResult {
        let mut queued = std::mem::take(&mut self.playback.queued);
        if queued.pop_front().as_ref() == Some(action) {
            let result = self.apply_action(action);
            self.playback.queued = queued;
            return self.handle_step_result(result);
        }
        let is_due = self
            .run_tree()
            .next_timed_action()
            .is_some_and(|(_, due)| due == *action);
        let result = if is_due && !self.run.is_recorded_next_step(action) {
            self.run
                .tree
                .step_timed()
                .map(|_| self.clear_sandbox_redo())
        } else {
            self.apply_action(action)
        };
        self.handle_step_result(result)
    }

    fn apply_action(&mut self, action: &Action) -> Result<(), NotEnabled> {
        let is_new = !self.run.is_recorded_next_step(action);
        self.run
            .apply_action(action, self.playback.virtual_time(self.run_tree()))?;
        self.playback.reset_step_timer(Duration::ZERO);
        if is_new {
            self.clear_sandbox_redo();
        }
        if is_new && matches!(self.mode, RunScreenMode::Demo { .. }) {
            self.mode = RunScreenMode::Scratch;
        }
        self.unhide_action_participants(action);
        Ok(())
    }

    /// A new step may coincide with one of an earlier run, whose continuation must not come back.
    fn clear_sandbox_redo(&mut self) {
        if matches!(self.mode, RunScreenMode::Sandbox(_)) {
            self.run.tree.clear_redo();
        }
    }

    /// In a scratch run, makes the processes and the kind of message of `action` visible.
    fn unhide_action_participants(&mut self, action: &Action) {
        let view = &mut self.run.view;
        if !matches!(self.mode, RunScreenMode::Scratch)
            || view.framing == StoryFraming::TicketOffices
        {
            return;
        }
        for process in action.involved_processes() {
            view.reveal_process(process);
        }
        if let Some(envelope) = action.envelope() {
            view.hidden_messages.remove(&envelope.message.kind());
        }
    }

    fn handle_step_result(&mut self, result: Result<(), NotEnabled>) -> UpdateResult {
        if let Err(error) = result {
            self.clear_queued_actions_and_refresh();
            return Err(error.into());
        }
        self.refresh_after_state_change();
        Ok(None)
    }

    fn clear_queued_actions_and_refresh(&mut self) {
        self.playback.queued.clear();
        self.refresh_after_state_change();
    }

    /// Updates everything that depends on the current state.
    fn refresh_after_state_change(&mut self) {
        self.mark_unsaved();
        self.playback.reset_step_timer(Duration::ZERO);
        let next_action = self.default_next_action();
        if let Some(action) = &next_action {
            self.unhide_action_participants(action);
        }
        self.run.next_action = next_action;
    }

    const fn mark_unsaved(&mut self) {
        if let Some(file) = self.autosave_file_mut() {
            file.is_outdated = true;
        }
    }

    /// A restricted view doesn't mention every invariant, and must not pause for no visible reason.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run_tree().state().monitor.new_violations();
        !violations.is_empty() && self.view_model().describe_new_violation().is_some()
    }
}

fn active_timing_settings(run: &RunTree) -> Option<&TimingSettings> {
    Some(run.clock()?.settings())
}

/// Replays `run` with an additional, passive leader. Returns `None` if that is not possible.
fn replay_with_second_leader(run: &RunTree) -> Option<RunTree> {
    let mut scenario = run.to_scenario("", &ViewOptions::default());
    if scenario.setup.cluster.is_colocated {
        return None;
    }
    scenario.setup.cluster.leaders += 1;
    let replayed = RunTree::from_scenario(&scenario).ok()?;
    (replayed.step_number() == run.step_number()).then_some(replayed)
}
