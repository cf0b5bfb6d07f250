//! An interactive run: the sandbox, a scratch copy of a slide, a task or a demonstration.

mod autoplay;
mod hints;
mod menus;
mod playback;
mod stepping;
mod task;

use std::collections::VecDeque;

use crate::app::injection::{Injection, Plan};
use crate::app::keymap::Intent;
use crate::app::library::Library;
use crate::app::overlay::{Options, Overlay, Preferences};
use crate::app::save_data::DEFAULT_RUN_TITLE;
use crate::app::view_model::{Presentation, RunViewModel, Scene};
use crate::app::{AppEvent, Exit, InputError, UpdateResult};
use crate::lesson::{LessonFrame, Task};
use crate::narration::{Framing, SpoilerLevel, ViewOptions, stale_leader_remark};
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolConfig};
use crate::sim::{Action, Setup, SetupError, TimingSettings, next_request};
use crate::syntax::{FieldError, FileError, Scenario};
use crate::timeline::{FixedReplay, NodeId, RunTree};

use super::{Heading, TextPanel};
use autoplay::Autoplay;
use task::TaskAttempt;

/// A run with its selection, queue and autoplay.
pub struct RunScreen {
    title: String,
    run: RunTree,
    view: ViewOptions,
    mode: RunMode,
    /// The earliest step that the user can rewind to.
    first_step: u32,
    /// The action that Space applies.
    next_action: Option<Action>,
    /// The remaining actions of a preemption. Any other action cancels them.
    queued: VecDeque<Action>,
    autoplay: Autoplay,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
    /// The stem of the file to which the run is saved, once it has one.
    pub(in crate::app) file: Option<String>,
    pub(in crate::app) has_unsaved_changes: bool,
}

/// The purpose of a run.
pub enum RunMode {
    /// Free play, in which clients keep submitting commands.
    Sandbox,
    /// A copy of a lesson's run into which the user has injected something.
    Scratch,
    /// An attempt at a lesson's task.
    Task(Box<TaskAttempt>),
    /// Recorded steps that lead to a conclusion.
    Demo {
        /// The state after the last of the steps.
        end: NodeId,
        /// The Markdown that is shown in that state.
        conclusion: String,
    },
}

impl RunScreen {
    /// Creates a screen for `run` at its current step.
    pub fn new(title: &str, run: RunTree, view: ViewOptions, mode: RunMode) -> Self {
        let mut screen = Self {
            title: title.to_owned(),
            first_step: if matches!(mode, RunMode::Sandbox) {
                0
            } else {
                run.step_number()
            },
            timing: run
                .clock()
                .map(|clock| clock.settings().clone())
                .unwrap_or_default(),
            run,
            view,
            mode,
            next_action: None,
            queued: VecDeque::new(),
            autoplay: Autoplay::default(),
            file: None,
            has_unsaved_changes: false,
        };
        screen.next_action = screen.default_action();
        screen
    }

    /// Creates a sandbox in its initial state.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `cluster` lacks a role or is too large.
    pub fn sandbox(cluster: Cluster) -> Result<Self, SetupError> {
        // Otherwise a client whose responses were all dropped would never get one.
        let config = ProtocolConfig {
            duplicate_request: OnDuplicateRequest::Answer,
            ..ProtocolConfig::default()
        };
        Self::sandbox_with(cluster, config)
    }

    fn sandbox_with(cluster: Cluster, config: ProtocolConfig) -> Result<Self, SetupError> {
        let run = RunTree::new(Setup {
            cluster,
            config,
            ..Setup::default()
        })?;
        Ok(Self::new(
            DEFAULT_RUN_TITLE,
            run,
            ViewOptions::default(),
            RunMode::Sandbox,
        ))
    }

    /// Loads the scenario `text` into the sandbox, at its saved step.
    ///
    /// If one of its actions fails, the run is truncated before that action and returned along with
    /// the error.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] that names `file` if no part of the scenario can be run.
    pub fn load(file: &str, text: &str) -> Result<(Self, Option<FileError>), FileError> {
        let scenario = Scenario::parse(file, text)?;
        let locate = |error: FieldError| error.locate(file, text);
        let (run, error) = RunTree::from_scenario_until_error(&scenario).map_err(locate)?;
        let title = if scenario.title.is_empty() {
            DEFAULT_RUN_TITLE
        } else {
            &scenario.title
        };
        Ok((
            Self::new(title, run, scenario.view_options(), RunMode::Sandbox),
            error.map(locate),
        ))
    }

    /// Creates a demonstration of the steps that are recorded ahead in `run`.
    pub fn demo(title: &str, run: RunTree, view: ViewOptions, conclusion: String) -> Self {
        let end = run.branch_end();
        Self::new(title, run, view, RunMode::Demo { end, conclusion })
    }

    /// Creates a scratch copy of `run`.
    ///
    /// If there is only one leader, a second is added to take over after a crash or preemption.
    pub(super) fn scratch(run: &RunTree, view: ViewOptions) -> Self {
        let needs_rival =
            run.world().cluster().leaders == 1 && view.framing != Framing::TicketOffices;
        let with_rival = needs_rival.then(|| with_second_leader(run)).flatten();
        let run = with_rival.unwrap_or_else(|| run.clone());
        Self::new("Sandbox (lesson paused)", run, view, RunMode::Scratch)
    }

    /// Returns a new run of `cluster` that has this run's protocol options.
    pub(in crate::app) fn with_cluster(&self, cluster: Cluster) -> Result<Self, SetupError> {
        let config = self.run.world().context().config.clone();
        Self::sandbox_with(cluster, config)
    }

    pub(super) fn task(task: Task, frame: &LessonFrame) -> Self {
        let first_step = task.first_step(&frame.run);
        let attempt = Box::new(TaskAttempt::new(task, frame.text.clone()));
        let title = &frame.page().title;
        Self {
            first_step,
            ..Self::new(
                title,
                frame.run.clone(),
                frame.view.clone(),
                RunMode::Task(attempt),
            )
        }
    }

    /// Returns the run.
    pub const fn run(&self) -> &RunTree {
        &self.run
    }

    /// Returns the purpose of the run.
    pub const fn mode(&self) -> &RunMode {
        &self.mode
    }

    /// Returns the run with all its branches as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        self.run.to_scenario(&self.title, &self.view)
    }

    /// Returns `true` if the user has advanced the run past its first step.
    pub fn has_progressed(&self) -> bool {
        self.run.step_number() > self.first_step
    }

    /// Moves to `step` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, step: u32) {
        self.run.jump_to_step(step.max(self.first_step));
        self.queued.clear();
        self.refresh();
    }

    pub(in crate::app) fn rename(&mut self, title: String) {
        self.title = title;
        self.has_unsaved_changes = true;
    }

    pub(super) fn heading(&self) -> Heading {
        let mut title = self.title.clone();
        if self.run.clock().is_some() {
            title += ", timed";
        }
        if self.autoplay.is_playing {
            title = format!("{title} ▸ {}", self.autoplay);
        }
        let allowance = self
            .attempt()
            .and_then(|attempt| attempt.task.delivery_allowance(&self.run));
        let position = allowance.map(|(left, total)| format!("deliveries left: {left} of {total}"));
        Heading {
            title,
            position: position.unwrap_or_default(),
            ..Heading::default()
        }
    }

    pub(super) fn text_panel(&self) -> Option<TextPanel> {
        match &self.mode {
            RunMode::Sandbox | RunMode::Scratch => None,
            RunMode::Task(attempt) => Some(TextPanel::of(attempt.markdown())),
            RunMode::Demo { conclusion, .. } if self.is_demo_over() => {
                Some(TextPanel::of(conclusion))
            }
            RunMode::Demo { .. } => Some(TextPanel::default()),
        }
    }

    /// Returns the view model for this run.
    pub fn view_model(&self) -> RunViewModel<'_> {
        self.scene().into()
    }

    pub(super) fn scene(&self) -> Scene<'_> {
        let hides_outcomes = match &self.mode {
            RunMode::Task(attempt) => !attempt.reveals_outcomes(),
            RunMode::Demo { .. } => !self.is_demo_over(),
            RunMode::Sandbox | RunMode::Scratch => false,
        };
        Scene {
            run: &self.run,
            view: self.view.clone(),
            next_action: self.next_action.clone(),
            presentation: Presentation::Interactive {
                shows_digits: !self.autoplay.is_playing
                    && !matches!(self.mode, RunMode::Demo { .. }),
                spoiler_level: if hides_outcomes {
                    SpoilerLevel::Nothing
                } else {
                    SpoilerLevel::All
                },
                now: self.now(),
            },
        }
    }

    pub(super) fn handle(&mut self, intent: Intent, library: &Library) -> UpdateResult {
        let was_playing = self.autoplay.is_playing;
        self.autoplay.is_playing &= matches!(
            intent,
            Intent::Faster | Intent::Slower | Intent::BackOff | Intent::Timed
        );
        let is_timed = self.run.clock().is_some();
        match (&self.mode, intent) {
            (_, Intent::ReplayWithoutBug) => self.replay_without_bug(),
            (RunMode::Task(_), _) => self.handle_in_task(intent, library),
            // A timed run never ends, so the clicker returns to the lesson instead of stepping.
            (RunMode::Scratch, Intent::Advance) if is_timed => {
                Ok(Some(AppEvent::CloseScreen(Exit::Closed)))
            }
            (RunMode::Scratch, Intent::Retreat) if is_timed => {
                Ok(Some(AppEvent::CloseScreen(Exit::WentBack)))
            }
            (_, Intent::Autoplay) => {
                self.autoplay.is_playing = !was_playing;
                Ok(None)
            }
            (_, Intent::Faster) => self.change_speed(1),
            (_, Intent::Slower) => self.change_speed(-1),
            (_, Intent::Timed) => self.toggle_timed_mode(),
            (_, Intent::BackOff) => self.next_back_off(),
            _ => self.handle_movement(intent, library),
        }
    }

    fn handle_in_task(&mut self, intent: Intent, library: &Library) -> UpdateResult {
        match intent {
            Intent::Advance => self.show_solution_step(),
            Intent::Hint => self.hint(),
            Intent::Forward if self.run.steps_ahead() == 0 => self.step(),
            _ => self.handle_movement(intent, library),
        }
    }

    /// Handles the keys that move through the run, which work in every mode.
    fn handle_movement(&mut self, intent: Intent, library: &Library) -> UpdateResult {
        match intent {
            Intent::Step | Intent::Confirm | Intent::Advance => self.step(),
            Intent::Back | Intent::Retreat => self.back(),
            Intent::Digit(digit) => self.deliver_digit(digit),
            Intent::Up | Intent::Down => self.select_message(intent),
            Intent::Forward if self.run.steps_ahead() == 0 => Err(InputError::AtLastStep),
            Intent::Forward => self.navigate(|run| _ = run.redo()),
            Intent::Last => self.navigate(RunTree::jump_to_end),
            Intent::First => self.go_to_step(0),
            Intent::Reset => self.reset(),
            Intent::Jump => Ok(Some(AppEvent::OpenOverlay(Overlay::Picker(
                self.jump_list(library),
            )))),
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(Exit::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    /// Applies `injection`. If the task doesn't allow it, applies it to a scratch copy instead.
    pub(super) fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let plan = injection.plan(self.run.world())?;
        if !self.allows(&plan) {
            return Self::scratch(&self.run, self.view.clone()).open_with(injection);
        }
        if plan.immediate.is_empty() {
            return stale_leader_remark(&self.view, self.run.world()).map_or(Ok(None), |remark| {
                Err(InputError::AlreadyPreempted { remark })
            });
        }
        let before = self.run.step_number();
        let is_single_step = plan.immediate.len() == 1 && !plan.queued.is_empty();
        let result = plan
            .immediate
            .into_iter()
            .try_for_each(|action| self.apply(&action));
        if !is_single_step {
            self.run.group_steps_since(before);
        }
        self.queued = plan.queued.into();
        self.finish(result)
    }

    /// Applies `injection`, and opens this screen if that succeeds.
    pub(super) fn open_with(mut self, injection: &Injection) -> UpdateResult {
        self.inject(injection)?;
        Ok(Some(AppEvent::OpenScreen(self.into())))
    }

    pub(super) fn with_autoplay(mut self) -> Self {
        self.autoplay.is_playing = true;
        self
    }

    /// Turns timed mode on and starts autoplay.
    pub(super) fn with_timed_autoplay(mut self) -> Result<Self, InputError> {
        self.toggle_timed_mode()?;
        Ok(self.with_autoplay())
    }

    /// Replays the action `lines` from the first step, stopping at the first one that fails.
    pub(super) fn replay(&mut self, lines: &[String]) {
        if !lines.is_empty() {
            self.run.jump_to_step(self.first_step);
            // The lesson may have changed since the lines were saved.
            let _ = lines.iter().try_for_each(|line| self.run.apply_line(line));
        }
        self.refresh();
    }

    /// Returns the user's steps as action lines, or `None` if the user never took a step.
    pub(super) fn attempted_lines(&self) -> Option<Vec<String>> {
        (self.has_progressed() || self.run.steps_ahead() > 0)
            .then(|| self.run.lines_since(self.first_step))
    }

    pub(in crate::app) fn options(&self, preferences: Preferences) -> Options {
        let clock = self.run.clock();
        Options {
            cluster: self.run.world().cluster(),
            config: self.run.world().context().config.clone(),
            is_timed: clock.is_some(),
            timing: clock.map_or(&self.timing, |clock| clock.settings()).clone(),
            requests_reconfiguration: false,
            preferences,
        }
    }

    /// Applies the protocol and timing options. The cluster size must already match.
    pub(in crate::app) fn apply_options(&mut self, options: &Options) -> UpdateResult {
        self.timing = options.timing.clone();
        let timing = options.is_timed.then(|| options.timing.clone());
        if timing.as_ref() != self.run.clock().map(|clock| clock.settings()) {
            self.set_timing(timing)?;
        }
        let changes = options.changes_from(&self.run.world().context().config);
        let mut actions: Vec<Action> = changes.into_iter().map(Action::SetOption).collect();
        if options.requests_reconfiguration {
            let world = self.run.world();
            let Some((request, op)) = next_request(world).zip(world.suggested_reconfiguration())
            else {
                return Err(InputError::CannotReconfigure);
            };
            actions.push(Action::Request(request.client, op));
        }
        if actions.is_empty() {
            return Ok(None);
        }
        self.inject(&Injection::Actions(actions))
    }

    fn attempt(&self) -> Option<&TaskAttempt> {
        match &self.mode {
            RunMode::Task(attempt) => Some(attempt),
            _ => None,
        }
    }

    fn is_demo_over(&self) -> bool {
        matches!(self.mode, RunMode::Demo { end, .. } if end == self.run.current())
    }

    fn allows(&self, plan: &Plan) -> bool {
        self.attempt().is_none_or(|attempt| {
            plan.queued.is_empty() && attempt.allows(&self.run, &plan.immediate)
        })
    }

    pub(super) fn replay_without_bug(&self) -> UpdateResult {
        let Some(FixedReplay {
            mut run,
            actions,
            restored_rule,
        }) = FixedReplay::new(&self.run)
        else {
            return Err(InputError::NoBugToFix);
        };
        run.queue_actions(actions)?;
        let conclusion = format!("The rule that prevents this failure: {restored_rule}.");
        Ok(Some(AppEvent::OpenScreen(
            Self::demo("Replay without the bug", run, self.view.clone(), conclusion).into(),
        )))
    }
}

/// Replays `run` with an additional, passive leader. Returns `None` if that is not possible.
fn with_second_leader(run: &RunTree) -> Option<RunTree> {
    let mut scenario = run.to_scenario("", &ViewOptions::default());
    if scenario.setup.cluster.is_colocated {
        return None;
    }
    scenario.setup.cluster.leaders += 1;
    let replayed = RunTree::from_scenario(&scenario).ok()?;
    (replayed.step_number() == run.step_number()).then_some(replayed)
}
