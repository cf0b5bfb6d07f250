//! A run that can play by itself: the sandbox, a scratch copy of a lesson's run, or a demonstration.

mod key_hints;
mod playback;

use std::time::Duration;

use crate::app::direction::Direction;
use crate::app::injection::Injection;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::library::{Library, SavedRun};
use crate::app::overlay::{Options, Overlay, Preferences};
use crate::app::save_data::{DEFAULT_RUN_TITLE, RunFile};
use crate::app::view_model::{Presentation, RunViewModel, Scene};
use crate::app::{AppEvent, Exit, InputError, UpdateResult};
use crate::narration::{Framing, SpoilerLevel, ViewOptions, stuck_hint};
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolConfig};
use crate::sim::{
    Action, Envelope, NotEnabled, Setup, SetupError, TimingSettings, Workload, next_request,
};
use crate::syntax::{FieldError, FileError, Scenario};
use crate::timeline::{FixedReplay, NodeId, RunTree};

use super::interactive_run::{Destination, InteractiveRun};
use super::{Heading, TextPanel};
use playback::{Playback, Speed};

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

/// A run in which Space or autoplay takes the next step, and any fault can be injected.
pub struct RunScreen {
    pub(super) run: InteractiveRun,
    mode: Mode,
    playback: Playback,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
}

enum Mode {
    /// Free play, in which clients keep submitting commands.
    Sandbox(RunFile),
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
    pub fn sandbox(cluster: Cluster) -> Result<Self, SetupError> {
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
        Self::new(run, Mode::Sandbox(RunFile::default()))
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
        let screen = Self::sandbox_from_run(title, run, scenario.view_options());
        Ok((screen, error.map(locate)))
    }

    /// Creates a demonstration of the steps that are recorded ahead in `run`.
    pub fn demo(title: &str, run: RunTree, view: ViewOptions, conclusion: String) -> Self {
        let end = run.branch_end();
        let run = InteractiveRun::new(title, run, view);
        Self::new(run, Mode::Demo { end, conclusion })
    }

    /// Creates a demonstration of the first faulty step of `faulty` in correct Paxos.
    pub(super) fn fixed_replay(faulty: &InteractiveRun) -> Result<Self, InputError> {
        let FixedReplay {
            mut run,
            actions,
            restored_rule,
        } = FixedReplay::new(&faulty.tree).ok_or(InputError::NoBugToFix)?;
        run.queue_actions(actions)?;
        let conclusion = format!("The rule that prevents this failure: {restored_rule}.");
        let view = faulty.view.clone();
        Ok(Self::demo("Replay without the bug", run, view, conclusion))
    }

    /// Creates a scratch copy of `run`.
    ///
    /// If there is only one leader, a second is added to take over after a crash or preemption.
    pub(super) fn scratch(run: &RunTree, view: ViewOptions) -> Self {
        let needs_rival =
            run.world().cluster().leaders == 1 && view.framing != Framing::TicketOffices;
        let with_rival = needs_rival.then(|| with_second_leader(run)).flatten();
        let run = with_rival.unwrap_or_else(|| run.clone());
        let run = InteractiveRun::new(DEFAULT_RUN_TITLE, run, view);
        Self::new(run, Mode::Scratch)
    }

    fn new(run: InteractiveRun, mode: Mode) -> Self {
        let mut screen = Self {
            timing: clock_settings(&run.tree).cloned().unwrap_or_default(),
            run,
            mode,
            playback: Playback::default(),
        };
        screen.run.next_action = screen.default_action();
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
    pub(super) fn with_attempt(mut self, attempt: &[String]) -> Self {
        self.run.replay(attempt);
        self.refresh();
        self
    }
}

/// What the screen shows.
impl RunScreen {
    /// Returns the run.
    pub const fn run(&self) -> &RunTree {
        &self.run.tree
    }

    /// Returns `true` unless the screen demonstrates recorded steps.
    pub const fn is_free_play(&self) -> bool {
        !matches!(self.mode, Mode::Demo { .. })
    }

    /// Returns the run with all its branches as a scenario file.
    pub fn to_scenario(&self) -> Scenario {
        self.run.to_scenario()
    }

    /// Returns the view model for this run.
    pub fn view_model(&self) -> RunViewModel<'_> {
        self.scene().into()
    }

    pub(in crate::app) const fn is_playing(&self) -> bool {
        self.playback.is_playing
    }

    /// Returns the file that the run is saved to. Only a sandbox has one.
    pub(in crate::app) const fn file(&self) -> Option<&RunFile> {
        match &self.mode {
            Mode::Sandbox(file) => Some(file),
            _ => None,
        }
    }

    pub(in crate::app) const fn file_mut(&mut self) -> Option<&mut RunFile> {
        match &mut self.mode {
            Mode::Sandbox(file) => Some(file),
            _ => None,
        }
    }

    pub(in crate::app) fn options(&self, preferences: Preferences) -> Options {
        let (world, timing) = (self.run().world(), clock_settings(self.run()));
        Options {
            cluster: world.cluster(),
            config: world.context().config.clone(),
            is_timed: timing.is_some(),
            timing: timing.unwrap_or(&self.timing).clone(),
            requests_reconfiguration: false,
            preferences,
        }
    }

    pub(super) fn heading(&self) -> Heading {
        let mut title = self.run.title.clone();
        if self.is_timed() {
            title += " (timed mode)";
        }
        if self.is_playing() {
            title += &format!(" ▸ {}", self.playback.speed);
        }
        Heading {
            title,
            ..Heading::default()
        }
    }

    pub(super) fn text_panel(&self) -> Option<TextPanel> {
        match &self.mode {
            Mode::Sandbox(_) | Mode::Scratch => None,
            Mode::Demo { conclusion, .. } if self.is_demo_over() => Some(TextPanel::of(conclusion)),
            Mode::Demo { .. } => Some(TextPanel::default()),
        }
    }

    pub(super) fn scene(&self) -> Scene<'_> {
        let spoiler_level = if self.is_free_play() || self.is_demo_over() {
            SpoilerLevel::All
        } else {
            SpoilerLevel::Nothing
        };
        self.run.scene(Presentation::Interactive {
            shows_digits: self.is_free_play() && !self.is_playing(),
            spoiler_level,
            now: self.playback.now(self.run()),
        })
    }

    /// Returns the rows of the key bar. `return_label` says where `q` leads from a scratch run.
    pub(super) fn key_hints(&self, return_label: &str) -> Vec<Vec<KeyHint>> {
        let model = self.view_model();
        let quit = match self.mode {
            Mode::Sandbox(_) => KeyHint::new(Intent::Quit),
            Mode::Scratch => KeyHint::labeled(Intent::Quit, return_label),
            Mode::Demo { .. } => return vec![key_hints::demo_row(&model, &self.playback)],
        };
        vec![
            key_hints::playback_row(&model, &self.playback),
            key_hints::fault_row(&model, quit),
        ]
    }

    fn is_timed(&self) -> bool {
        self.run().clock().is_some()
    }

    fn is_demo_over(&self) -> bool {
        matches!(self.mode, Mode::Demo { end, .. } if end == self.run().current())
    }

    fn jump_list(&self, library: &Library) -> Overlay {
        let mut other_runs = Vec::new();
        if let Mode::Sandbox(file) = &self.mode {
            other_runs.extend(&library.saved_runs);
            other_runs.retain(|run: &&SavedRun| Some(&run.file_stem) != file.stem.as_ref());
        }
        Overlay::Picker(self.run.jump_list(&other_runs))
    }
}

/// Input.
impl RunScreen {
    pub(super) fn handle(&mut self, intent: Intent, library: &Library) -> UpdateResult {
        match intent {
            Intent::Autoplay => self.playback.is_playing ^= true,
            Intent::Timed => self.toggle_timed_mode()?,
            Intent::Faster => return Ok(self.set_speed(self.playback.speed.doubled())),
            Intent::Slower => return Ok(self.set_speed(self.playback.speed.halved())),
            Intent::BackOff => return self.next_back_off(),
            _ => {
                self.playback.is_playing = false;
                return self.handle_paused(intent, library);
            }
        }
        Ok(None)
    }

    /// Handles the intents that pause autoplay.
    fn handle_paused(&mut self, intent: Intent, library: &Library) -> UpdateResult {
        // A timed run never ends, so the clicker returns to the lesson instead of stepping.
        let is_endless = matches!(self.mode, Mode::Scratch) && self.is_timed();
        match intent {
            Intent::Advance if is_endless => Ok(Some(AppEvent::CloseScreen(Exit::Closed))),
            Intent::Retreat if is_endless => Ok(Some(AppEvent::CloseScreen(Exit::WentBack))),
            Intent::Step | Intent::Confirm | Intent::Advance => self.step(),
            Intent::Digit(digit) => self.take(&self.run.delivery_of_digit(digit)?),
            Intent::Up => self.run.select_message(Direction::Previous),
            Intent::Down => self.run.select_message(Direction::Next),
            Intent::Back | Intent::Retreat => self.back(),
            Intent::Forward if self.run().steps_ahead() == 0 => Err(InputError::AtLastStep),
            Intent::Forward => self.go_to(Destination::Next),
            Intent::Reset if matches!(self.mode, Mode::Sandbox(_)) => self.start_afresh(),
            Intent::First | Intent::Reset => self.go_to(Destination::Start),
            Intent::Last => self.go_to(Destination::End),
            Intent::Jump => Ok(Some(AppEvent::OpenOverlay(self.jump_list(library)))),
            Intent::ReplayWithoutBug => {
                let replay = Self::fixed_replay(&self.run)?;
                Ok(Some(AppEvent::OpenScreen(replay.into())))
            }
            Intent::Quit => Ok(Some(AppEvent::CloseScreen(Exit::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due.
    pub(in crate::app) fn tick(&mut self, elapsed: Duration) -> UpdateResult {
        if !self.is_playing() {
            return Ok(None);
        }
        self.playback.wait(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.playback.time_overdue(self.run()) else {
                return Ok(None);
            };
            let Some(action) = self.run.next_action.clone() else {
                self.playback.stop();
                return Ok(None);
            };
            let result = self.take(&action);
            if result.is_err() || self.shows_new_violation() {
                self.playback.stop();
                return result;
            }
            self.playback.restart_wait(overdue);
        }
        self.playback.restart_wait(Duration::ZERO);
        Ok(None)
    }

    /// Moves to `step` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, step: u32) {
        self.run.tree.jump_to_step(step.max(self.run.first_step));
        self.cancel_queue_and_refresh();
    }

    pub(super) fn go_to(&mut self, destination: Destination) -> UpdateResult {
        self.run.go_to(destination)?;
        self.cancel_queue_and_refresh();
        Ok(None)
    }

    pub(super) fn deliver(&mut self, envelope: Envelope) -> UpdateResult {
        self.playback.is_playing = false;
        self.take(&Action::Deliver(envelope))
    }

    pub(super) fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let Some(plan) = self.run.plan(injection)? else {
            return Ok(None);
        };
        let before = self.run().step_number();
        let mut actions = plan.immediate.iter();
        let result = actions.try_for_each(|action| self.apply(action));
        // A preemption is undone step by step, just as it is played.
        if plan.queued.is_empty() {
            self.run.tree.group_steps_since(before);
        }
        self.playback.queued = plan.queued.into();
        self.finish_step(result)
    }

    /// Applies `injection`, and opens this screen if that succeeds.
    pub(super) fn open_with(mut self, injection: &Injection) -> UpdateResult {
        self.inject(injection)?;
        Ok(Some(AppEvent::OpenScreen(self.into())))
    }

    /// Applies the protocol and timing options. A different cluster starts a new sandbox.
    pub(in crate::app) fn apply_options(&mut self, options: &Options) -> UpdateResult {
        let config = self.run().world().context().config.clone();
        let changes = options.changes_from(&config);
        if self.run().world().cluster() != options.cluster {
            *self = Self::sandbox_with_config(options.cluster, config)?;
        }
        self.timing = options.timing.clone();
        let timing = options.is_timed.then_some(&options.timing);
        if timing != clock_settings(self.run()) {
            self.set_timing(timing.cloned())?;
        }
        let mut actions: Vec<Action> = changes.into_iter().map(Action::SetOption).collect();
        if options.requests_reconfiguration {
            let world = self.run().world();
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

    fn step(&mut self) -> UpdateResult {
        match (self.run.next_action.clone(), &self.mode) {
            (Some(action), _) => self.take(&action),
            (None, Mode::Sandbox(_)) => {
                let hint = stuck_hint(self.run().world());
                Err(InputError::NoNextAction { hint })
            }
            (None, _) => Ok(Some(AppEvent::CloseScreen(Exit::Closed))),
        }
    }

    fn back(&mut self) -> UpdateResult {
        let was_at_start = !self.run.has_progressed();
        if !was_at_start {
            self.go_to(Destination::Previous)?;
        }
        let closes = match self.mode {
            Mode::Sandbox(_) if was_at_start => return Err(InputError::AtFirstStep),
            Mode::Sandbox(_) => false,
            // Its first state is the one that the lesson shows.
            Mode::Scratch => !self.run.has_progressed(),
            Mode::Demo { .. } => was_at_start,
        };
        Ok(closes.then_some(AppEvent::CloseScreen(Exit::WentBack)))
    }

    /// Returns to step 0. Space then starts a new branch instead of repeating the recorded steps.
    fn start_afresh(&mut self) -> UpdateResult {
        let timing = clock_settings(self.run()).cloned();
        self.run.tree.jump_to_start();
        self.run.tree.clear_redo();
        self.set_timing(timing)?;
        let notice = "Reset to step 0. The earlier run is in the jump list (j).";
        Ok(Some(AppEvent::Notify(notice.to_owned())))
    }

    fn set_speed(&mut self, speed: Speed) -> Option<AppEvent> {
        self.playback.speed = speed;
        let notice = format!("Autoplay speed: {speed}. Press g to play.");
        (!self.is_playing()).then_some(AppEvent::Notify(notice))
    }

    fn toggle_timed_mode(&mut self) -> Result<(), InputError> {
        let timing = (!self.is_timed()).then(|| self.timing.clone());
        self.playback.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    fn next_back_off(&mut self) -> UpdateResult {
        self.timing = clock_settings(self.run())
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
        self.cancel_queue_and_refresh();
        Ok(())
    }
}

/// Taking steps.
impl RunScreen {
    /// Returns the action that Space applies unless the user selects a message.
    fn default_action(&self) -> Option<Action> {
        if self.is_demo_over() {
            return None;
        }
        let scheduled = self.playback.scheduled_action(self.run());
        if scheduled.is_some() || self.is_timed() {
            return scheduled;
        }
        let view = &self.run.view;
        if view.framing == Framing::TicketOffices {
            // The story has no leaders yet, so only the buyers' requests are delivered.
            let mut deliverable = self.run().world().deliverable();
            let request = deliverable
                .find(|envelope| view.shows_message(envelope) && envelope.message.slot().is_none());
            return request.cloned().map(Action::Deliver);
        }
        self.run().suggested_action(match self.mode {
            Mode::Sandbox(_) => Workload::Continuous,
            _ => Workload::Manual,
        })
    }

    /// Applies `action` as the next step, and keeps the queue only if `action` is its first.
    fn take(&mut self, action: &Action) -> UpdateResult {
        let mut queued = std::mem::take(&mut self.playback.queued);
        if queued.pop_front().as_ref() == Some(action) {
            let result = self.apply(action);
            self.playback.queued = queued;
            return self.finish_step(result);
        }
        let is_due = self
            .run()
            .next_timed()
            .is_some_and(|(_, due)| due == *action);
        let result = if is_due && !self.run.is_recorded(action) {
            self.run
                .tree
                .step_timed()
                .map(|_| self.forget_steps_ahead())
        } else {
            self.apply(action)
        };
        self.finish_step(result)
    }

    fn apply(&mut self, action: &Action) -> Result<(), NotEnabled> {
        let is_new = !self.run.is_recorded(action);
        self.run.apply(action, self.playback.now(self.run()))?;
        self.playback.restart_wait(Duration::ZERO);
        if is_new {
            self.forget_steps_ahead();
        }
        if is_new && matches!(self.mode, Mode::Demo { .. }) {
            self.mode = Mode::Scratch;
        }
        self.reveal(action);
        Ok(())
    }

    /// A new step may coincide with one of an earlier run, whose continuation must not come back.
    fn forget_steps_ahead(&mut self) {
        if matches!(self.mode, Mode::Sandbox(_)) {
            self.run.tree.clear_redo();
        }
    }

    /// In a scratch run, makes the processes and the kind of message of `action` visible.
    fn reveal(&mut self, action: &Action) {
        let view = &mut self.run.view;
        if !matches!(self.mode, Mode::Scratch) || view.framing == Framing::TicketOffices {
            return;
        }
        for process in action.involved_processes() {
            view.reveal_process(process);
        }
        if let Some(envelope) = action.message() {
            view.hidden_messages.remove(&envelope.message.kind());
        }
    }

    fn finish_step(&mut self, result: Result<(), NotEnabled>) -> UpdateResult {
        if let Err(error) = result {
            self.cancel_queue_and_refresh();
            return Err(error.into());
        }
        self.refresh();
        Ok(None)
    }

    fn cancel_queue_and_refresh(&mut self) {
        self.playback.queued.clear();
        self.refresh();
    }

    /// Updates everything that depends on the current state.
    fn refresh(&mut self) {
        self.mark_unsaved();
        self.playback.restart_wait(Duration::ZERO);
        let next_action = self.default_action();
        if let Some(action) = &next_action {
            self.reveal(action);
        }
        self.run.next_action = next_action;
    }

    const fn mark_unsaved(&mut self) {
        if let Some(file) = self.file_mut() {
            file.is_outdated = true;
        }
    }

    /// A restricted view doesn't mention every invariant, and must not pause for no visible reason.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run().state().monitor.new_violations();
        !violations.is_empty() && self.view_model().new_violation().is_some()
    }
}

fn clock_settings(run: &RunTree) -> Option<&TimingSettings> {
    Some(run.clock()?.settings())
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
