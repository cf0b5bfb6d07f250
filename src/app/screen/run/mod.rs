//! A run that can play by itself: the sandbox, a scratch copy of a lesson's run, or a demonstration.

mod key_hints;
mod scheduler;

use std::collections::VecDeque;
use std::time::Duration;

use crate::app::injection::{Injection, InjectionPlan};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::library::SavedRun;
use crate::app::overlay::{DisplayPreferences, RunOptions};
use crate::app::save_data::DEFAULT_RUN_TITLE;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::narration::{SpoilerLevel, ViewOptions, stale_leader_remark, stuck_cluster_hint};
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolConfig};
use crate::sim::{
    Action, CommandSubmissionMode, NotEnabled, OptionChange, Setup, SetupError, TimingSettings,
    next_request,
};
use crate::syntax::{FieldError, FileError, Scenario};
use crate::timeline::{BugFreeReplayPlan, NodeId, RunTree};

use super::interactive_run::{InteractiveRun, JumpDestination};
use super::{ScreenHeading, TextPanel};
use scheduler::{AutoplaySpeed, Scheduler};

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

/// A run in which Space or autoplay takes the next step, and any fault can be injected.
pub struct RunScreen {
    pub(super) run: InteractiveRun,
    origin: RunOrigin,
    scheduler: Scheduler,
    is_playing: bool,
    speed: AutoplaySpeed,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
}

/// What the screen was opened as. Its behavior follows from the [`RunMode`] derived from this.
enum RunOrigin {
    Sandbox,
    Scratch,
    /// A demonstration of the recorded steps up to `end`.
    Demo {
        end: NodeId,
        conclusion: String,
    },
}

/// How the screen behaves in the current state of its run.
enum RunMode<'a> {
    /// Free play in a run that is saved. Clients keep submitting commands, and only `q` closes it.
    Sandbox,
    /// Free play in a copy of a lesson's run, or off the recorded branch of a demonstration. Each
    /// step reveals what it involves, and the screen closes at either end of the run.
    Scratch,
    /// On the recorded branch of a demonstration, with steps still to come.
    Demo,
    /// At the end of that branch, where the Markdown `conclusion` is shown.
    DemoOver { conclusion: &'a str },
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
        Self::new(run, RunOrigin::Sandbox)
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
        Self::new(run, RunOrigin::Demo { end, conclusion })
    }

    /// Opens a demonstration of the first faulty step of `faulty` in correct Paxos.
    pub(super) fn open_bug_free_replay(faulty: &InteractiveRun) -> UpdateResult {
        let BugFreeReplayPlan {
            mut run,
            actions,
            restored_rule,
        } = BugFreeReplayPlan::new(&faulty.tree).ok_or(InputError::NoBugToFix)?;
        run.queue_actions(actions)?;
        let conclusion = format!("The rule that prevents this failure: {restored_rule}.");
        let view = faulty.view.clone();
        let demo = Self::new_demo("Replay without the bug", run, view, conclusion);
        Ok(Some(AppEvent::OpenScreen(demo.into())))
    }

    /// Creates a scratch copy of `run`.
    ///
    /// If there is only one leader, a second is added to take over after a crash or preemption.
    pub(super) fn new_scratch_copy(run: &RunTree, view: ViewOptions) -> Self {
        let needs_rival = run.world().cluster().leaders == 1;
        let with_rival = needs_rival
            .then(|| replay_with_second_leader(run))
            .flatten();
        let run = with_rival.unwrap_or_else(|| run.clone());
        let run = InteractiveRun::new(DEFAULT_RUN_TITLE, run, view);
        Self::new(run, RunOrigin::Scratch)
    }

    fn new(run: InteractiveRun, origin: RunOrigin) -> Self {
        let mut screen = Self {
            timing: active_timing_settings(&run.tree)
                .cloned()
                .unwrap_or_default(),
            run,
            origin,
            scheduler: Scheduler::default(),
            is_playing: false,
            speed: AutoplaySpeed::default(),
        };
        screen.run.next_action = screen.plan_next_step(VecDeque::new());
        screen
    }

    pub(super) const fn with_autoplay(mut self) -> Self {
        self.is_playing = true;
        self
    }

    /// Turns timed mode on and starts autoplay.
    pub(super) fn with_timed_autoplay(mut self) -> Result<Self, InputError> {
        self.toggle_timed_mode()?;
        Ok(self)
    }

    /// Continues from `run`, an earlier experiment that started in the same state.
    pub(super) fn with_run(mut self, run: RunTree) -> Self {
        self.run.tree = run;
        self.on_run_changed(VecDeque::new());
        self
    }
}

/// What the screen shows.
impl RunScreen {
    /// Returns the run.
    pub const fn run_tree(&self) -> &RunTree {
        &self.run.tree
    }

    fn mode(&self) -> RunMode<'_> {
        let run = self.run_tree();
        match &self.origin {
            RunOrigin::Sandbox => RunMode::Sandbox,
            RunOrigin::Scratch => RunMode::Scratch,
            RunOrigin::Demo { end, .. } if *end != run.branch_end() => RunMode::Scratch,
            RunOrigin::Demo { .. } if run.steps_ahead() > 0 => RunMode::Demo,
            RunOrigin::Demo { conclusion, .. } => RunMode::DemoOver { conclusion },
        }
    }

    /// Returns `true` unless the run is on the recorded branch of a demonstration.
    pub fn is_free_play(&self) -> bool {
        matches!(self.mode(), RunMode::Sandbox | RunMode::Scratch)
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
        self.is_playing
    }

    pub(in crate::app) const fn is_sandbox(&self) -> bool {
        matches!(self.origin, RunOrigin::Sandbox)
    }

    pub(in crate::app) fn open_jump_picker(&self, other_runs: &[&SavedRun]) -> AppEvent {
        self.run.open_jump_picker(other_runs)
    }

    pub(super) const fn is_scratch_copy(&self) -> bool {
        matches!(self.origin, RunOrigin::Scratch)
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
        if self.is_playing {
            title += &format!(" ▸ {}", self.speed);
        }
        ScreenHeading {
            title,
            ..ScreenHeading::default()
        }
    }

    pub(super) fn text_panel(&self) -> Option<TextPanel> {
        match self.mode() {
            RunMode::Sandbox | RunMode::Scratch => None,
            RunMode::Demo => Some(TextPanel::default()),
            RunMode::DemoOver { conclusion } => Some(TextPanel::from_markdown(conclusion)),
        }
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let (shows_digits, spoiler_level) = match self.mode() {
            RunMode::Sandbox | RunMode::Scratch => (!self.is_playing, SpoilerLevel::All),
            RunMode::Demo => (false, SpoilerLevel::Nothing),
            RunMode::DemoOver { .. } => (false, SpoilerLevel::All),
        };
        self.run.run_scene(PresentationMode::Interactive {
            shows_digits,
            spoiler_level,
            now: self.scheduler.virtual_time(self.run_tree()),
        })
    }

    /// Returns the rows of the key bar. `return_label` says where `q` leads from a scratch run.
    pub(super) fn key_hints(&self, return_label: &str) -> Vec<Vec<KeyHint>> {
        let model = self.view_model();
        let quit = match self.mode() {
            RunMode::Sandbox => KeyHint::new(Intent::Quit),
            RunMode::Scratch => KeyHint::labeled(Intent::Quit, return_label),
            RunMode::Demo | RunMode::DemoOver { .. } => {
                return vec![key_hints::demo_key_hints(&model, self.is_playing)];
            }
        };
        vec![
            key_hints::playback_key_hints(&model, self.is_playing),
            key_hints::fault_key_hints(&model, quit),
        ]
    }

    fn is_timed(&self) -> bool {
        self.run_tree().clock().is_some()
    }
}

/// Input.
impl RunScreen {
    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Autoplay => self.is_playing ^= true,
            Intent::Timed => self.toggle_timed_mode()?,
            Intent::Faster => return Ok(self.set_speed(self.speed.doubled())),
            Intent::Slower => return Ok(self.set_speed(self.speed.halved())),
            Intent::BackOff => return self.cycle_back_off_policy(),
            _ => {
                self.is_playing = false;
                return self.handle_pausing_intent(intent);
            }
        }
        Ok(None)
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        match event {
            ScreenEvent::GoTo(JumpDestination::Previous) => Ok(self.undo()),
            ScreenEvent::GoTo(destination) => {
                self.run.go_to(destination)?;
                self.on_run_changed(VecDeque::new());
                Ok(None)
            }
            ScreenEvent::Inject(injection) => self.inject(&injection),
            ScreenEvent::Deliver(envelope) => {
                self.is_playing = false;
                self.take_step(&Action::Deliver(envelope))
            }
            ScreenEvent::RenameRun(title) => {
                self.run.title = title;
                Ok(None)
            }
            ScreenEvent::GoToFrame(_) => Err(InputError::UnsupportedEvent),
        }
    }

    /// Handles the intents that pause autoplay.
    fn handle_pausing_intent(&mut self, intent: Intent) -> UpdateResult {
        match (intent, self.mode()) {
            // A timed run never ends, so the clicker returns to the lesson instead of stepping.
            (Intent::Advance, RunMode::Scratch) if self.is_timed() => {
                Ok(Some(AppEvent::CloseScreen(CloseReason::Closed)))
            }
            (Intent::Retreat, RunMode::Scratch) if self.is_timed() => {
                Ok(Some(AppEvent::CloseScreen(CloseReason::WentBack)))
            }
            (Intent::Step | Intent::Confirm | Intent::Advance, _) => self.step_or_close(),
            (Intent::Back | Intent::Retreat, RunMode::Sandbox)
                if !self.run.is_past_first_step() =>
            {
                Err(InputError::AtFirstStep)
            }
            (Intent::Reset, RunMode::Sandbox) => self.reset_to_step_zero(),
            (Intent::Jump, RunMode::Sandbox) => Ok(Some(AppEvent::OpenSandboxJumpPicker)),
            (Intent::ReplayWithoutBug, _) => Self::open_bug_free_replay(&self.run),
            _ => self.run.handle_intent(intent),
        }
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due.
    pub(in crate::app) fn tick_autoplay(&mut self, elapsed: Duration) -> UpdateResult {
        if !self.is_playing {
            return Ok(None);
        }
        self.scheduler.waited += elapsed.mul_f64(self.speed.factor());
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.scheduler.next_step_overdue_by(self.run_tree()) else {
                return Ok(None);
            };
            let Some(action) = self.run.next_action.clone() else {
                self.is_playing = false;
                break;
            };
            let result = self.take_step(&action);
            if result.is_err() || self.shows_new_violation() {
                self.is_playing = false;
                return result;
            }
            self.scheduler.waited = overdue;
        }
        self.scheduler.waited = Duration::ZERO;
        Ok(None)
    }

    /// Moves to `step` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, step: u32) {
        self.run.tree.jump_to_step(step.max(self.run.first_step));
        self.on_run_changed(VecDeque::new());
    }

    /// Applies `injection`, and opens this screen if that succeeds.
    pub(super) fn inject_and_open(mut self, injection: &Injection) -> UpdateResult {
        self.inject(injection)?;
        Ok(Some(AppEvent::OpenScreen(self.into())))
    }

    /// Applies the protocol and timing options. A different cluster starts a new sandbox.
    pub(in crate::app) fn apply_options(&mut self, options: &RunOptions) -> UpdateResult {
        let config = self.run_tree().world().context().config.clone();
        let changes = OptionChange::between(&config, &options.config);
        if self.run_tree().world().cluster() != options.cluster {
            let mut sandbox = Self::sandbox_with_config(options.cluster, config)?;
            sandbox.apply_options(options)?;
            return Ok(Some(AppEvent::ReplaceRun(Box::new(sandbox))));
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

    fn step_or_close(&mut self) -> UpdateResult {
        match (self.run.next_action.clone(), self.mode()) {
            (Some(action), _) => self.take_step(&action),
            (None, RunMode::Sandbox) => {
                let hint = stuck_cluster_hint(self.run_tree().world());
                Err(InputError::NoNextAction { hint })
            }
            (None, RunMode::Scratch | RunMode::Demo | RunMode::DemoOver { .. }) => {
                Ok(Some(AppEvent::CloseScreen(CloseReason::Closed)))
            }
        }
    }

    fn undo(&mut self) -> Option<AppEvent> {
        self.scheduler.undo(&mut self.run.tree);
        self.on_run_changed(VecDeque::new());
        match self.mode() {
            // The first state of a scratch run is the one that the screen below it shows.
            RunMode::Scratch if !self.run.is_past_first_step() => {
                Some(AppEvent::CloseScreen(CloseReason::WentBack))
            }
            _ => None,
        }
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
        self.speed = speed;
        let notice = format!("Autoplay speed: {speed}. Press g to play.");
        (!self.is_playing).then_some(AppEvent::Notify(notice))
    }

    fn toggle_timed_mode(&mut self) -> Result<(), InputError> {
        let timing = (!self.is_timed()).then(|| self.timing.clone());
        self.is_playing = timing.is_some();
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
        self.on_run_changed(VecDeque::new());
        Ok(())
    }
}

/// Taking steps.
impl RunScreen {
    fn take_step(&mut self, action: &Action) -> UpdateResult {
        let (time, queued) = self.scheduler.time_and_queue_for(action, self.run_tree());
        self.extend_run(|run| run.apply_action(action, time), queued)
    }

    fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let world = self.run_tree().world();
        let now = self.scheduler.virtual_time(self.run_tree());
        match injection.plan_actions(world)? {
            InjectionPlan::Group(actions) => {
                self.extend_run(|run| run.apply_group(&actions, now), VecDeque::new())
            }
            InjectionPlan::Preemption(steps) => {
                let mut steps = VecDeque::from(steps);
                let Some(first) = steps.pop_front() else {
                    let remark = stale_leader_remark(&self.run.view, world);
                    return Err(InputError::AlreadyPreempted { remark });
                };
                self.extend_run(|run| run.apply_action(&first, now), steps)
            }
        }
    }

    /// Lets `take_steps` add to the run. If it succeeds, the `queued` actions come next.
    fn extend_run(
        &mut self,
        take_steps: impl FnOnce(&mut InteractiveRun) -> Result<(), NotEnabled>,
        queued: VecDeque<Action>,
    ) -> UpdateResult {
        let start = self.run_tree().current_node_id();
        let recorded_end = self.run_tree().branch_end();
        let result = take_steps(&mut self.run);
        match self.mode() {
            // A new step may coincide with one of an earlier run, which must not resume.
            RunMode::Sandbox if self.run_tree().branch_end() != recorded_end => {
                self.run.tree.clear_redo();
            }
            RunMode::Scratch => {
                let InteractiveRun { tree, view, .. } = &mut self.run;
                for (_, step) in tree.steps_since(start).into_iter().flatten() {
                    reveal_participants(view, &step.action);
                }
            }
            RunMode::Sandbox | RunMode::Demo | RunMode::DemoOver { .. } => {}
        }
        if let Err(error) = result {
            self.on_run_changed(VecDeque::new());
            return Err(error.into());
        }
        self.on_run_changed(queued);
        Ok(None)
    }

    /// Updates everything that depends on the run. `queued` are the actions that must come next.
    fn on_run_changed(&mut self, queued: VecDeque<Action>) {
        self.run.next_action = self.plan_next_step(queued);
        if let (RunMode::Scratch, Some(action)) = (self.mode(), &self.run.next_action) {
            reveal_participants(&mut self.run.view, action);
        }
    }

    fn plan_next_step(&mut self, queued: VecDeque<Action>) -> Option<Action> {
        let workload = match self.mode() {
            RunMode::Sandbox => CommandSubmissionMode::Continuous,
            RunMode::Scratch | RunMode::Demo => CommandSubmissionMode::Manual,
            RunMode::DemoOver { .. } => {
                self.scheduler = Scheduler::default();
                return None;
            }
        };
        let InteractiveRun { tree, view, .. } = &self.run;
        self.scheduler.plan(tree, queued, || {
            if view.shows_any_field() {
                return tree.suggested_action(workload);
            }
            // A page that shows no protocol state comes before Paxos, which must not start unseen.
            let mut deliverable = tree.world().deliverable_messages();
            let shown = deliverable.find(|envelope| view.shows_message(envelope));
            shown.cloned().map(Action::Deliver)
        })
    }

    /// A restricted view doesn't mention every invariant, and must not pause for no visible reason.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run_tree().state().monitor.new_violations();
        !violations.is_empty() && self.view_model().describe_new_violation().is_some()
    }
}

/// Makes the processes and the kind of message of `action` visible, unless `view` shows no protocol
/// state at all.
fn reveal_participants(view: &mut ViewOptions, action: &Action) {
    if !view.shows_any_field() {
        return;
    }
    for process in action.involved_processes() {
        view.reveal_process(process);
    }
    if let Some(envelope) = action.envelope() {
        view.hidden_messages.remove(&envelope.message.kind());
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
