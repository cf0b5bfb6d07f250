//! A run that the user drives: the sandbox, a scratch copy of a slide, a task or a demonstration.

mod autoplay;
mod menus;
mod task;

use std::collections::VecDeque;
use std::time::Duration;

use crate::app::injection::{Injection, Plan};
use crate::app::keymap::{Intent, move_selection};
use crate::app::library::Library;
use crate::app::overlay::{Options, Overlay, Preferences};
use crate::app::save_data::DEFAULT_RUN_TITLE;
use crate::app::view_model::{MessageState, RunViewModel};
use crate::lesson::{LessonFrame, Task};
use crate::narration::{
    Concept, SpoilerLevel, ViewOptions, stale_leader_remark, stuck_hint, summarize,
};
use crate::protocol::{Cluster, OnDuplicateRequest, ProtocolConfig};
use crate::sim::{
    Action, Envelope, NotEnabled, Setup, SetupError, TimingSettings, Workload, next_request,
};
use crate::syntax::{FileError, Scenario};
use crate::timeline::{FixedReplay, NodeId, RunTree};

use super::{Exit, Heading, TextPanel, Transition};
use autoplay::Autoplay;
use task::TaskAttempt;

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;
/// Bounds the search after each undone step of a task to a fraction of a second.
const MAX_SLICES_PER_UNDO: usize = 50;

/// A run with its selection, queue and autoplay.
pub struct RunScreen {
    title: String,
    run: RunTree,
    view: ViewOptions,
    mode: RunMode,
    /// The step behind which the user cannot go back.
    first_step: u32,
    /// The action that Space applies.
    next_action: Option<Action>,
    /// The rest of a preemption. Any other action cancels it.
    queued: VecDeque<Action>,
    autoplay: Autoplay,
    /// The settings with which timed mode is turned on.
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

    /// Creates a sandbox in which nothing has happened yet.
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

    /// Opens the scenario `text` in the sandbox, at the step where it was left.
    ///
    /// If one of its actions fails, the run ends before that action, and the error is returned too.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`], which names `file`, if no part of the scenario can be run.
    pub fn load(file: &str, text: &str) -> Result<(Self, Option<FileError>), FileError> {
        let scenario = Scenario::parse(file, text)?;
        let (run, error) = RunTree::from_scenario_until_error(file, &scenario)?;
        let title = if scenario.title.is_empty() {
            DEFAULT_RUN_TITLE
        } else {
            &scenario.title
        };
        Ok((
            Self::new(title, run, scenario.view_options(), RunMode::Sandbox),
            error,
        ))
    }

    /// Creates a demonstration of the steps that are recorded ahead in `run`.
    pub fn demo(title: &str, run: RunTree, view: ViewOptions, conclusion: String) -> Self {
        let end = run.branch_end();
        Self::new(title, run, view, RunMode::Demo { end, conclusion })
    }

    /// Creates a copy of `run` to experiment with.
    ///
    /// A lone leader gets a rival, so that crashing or preempting it leads somewhere.
    pub(super) fn scratch(run: &RunTree, view: ViewOptions) -> Self {
        let needs_rival = run.world().cluster().leaders == 1 && !view.shows_seats();
        let with_rival = needs_rival.then(|| with_second_leader(run)).flatten();
        let run = with_rival.unwrap_or_else(|| run.clone());
        Self::new("Sandbox (lesson paused)", run, view, RunMode::Scratch)
    }

    /// Returns a new run of `cluster` that has this run's protocol options.
    pub(in crate::app) fn with_cluster(&self, cluster: Cluster) -> Result<Self, SetupError> {
        let config = self.run.world().context().config.clone();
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

    pub(super) fn task(task: Task, frame: &LessonFrame) -> Self {
        let first_step = task.first_step(&frame.run);
        let attempt = Box::new(TaskAttempt::new(task, frame.text.clone()));
        let title = &frame.page().title.text;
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

    /// Returns `true` if the user has moved the run past the step at which it began.
    pub fn has_progressed(&self) -> bool {
        self.run.step_number() > self.first_step
    }

    /// Moves to `step` of the current branch, or to its end if it is shorter.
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

    /// Returns the run as the screen shows it.
    pub fn view_model(&self) -> RunViewModel<'_> {
        let hides_outcomes = match &self.mode {
            RunMode::Task(attempt) => !attempt.reveals_outcomes(),
            RunMode::Demo { .. } => !self.is_demo_over(),
            RunMode::Sandbox | RunMode::Scratch => false,
        };
        let mut model = RunViewModel::new(&self.run, &self.view, self.next_action.clone());
        model.is_interactive = true;
        model.shows_digits =
            !self.autoplay.is_playing && !matches!(self.mode, RunMode::Demo { .. });
        model.spoiler_level = if hides_outcomes {
            SpoilerLevel::Nothing
        } else {
            SpoilerLevel::All
        };
        model.now = self.now();
        model.add_removed_messages();
        model
    }

    pub(super) fn handle(&mut self, intent: Intent, library: &Library) -> Transition {
        let was_playing = self.autoplay.is_playing;
        self.autoplay.is_playing &= matches!(
            intent,
            Intent::Faster | Intent::Slower | Intent::BackOff | Intent::Timed
        );
        let is_task = self.attempt().is_some();
        // A timed run never ends, so the clicker returns to the lesson instead of stepping.
        let is_timed_copy = matches!(self.mode, RunMode::Scratch) && self.run.clock().is_some();
        match intent {
            Intent::Advance if is_timed_copy => Transition::Pop(Exit::Closed),
            Intent::Retreat if is_timed_copy => Transition::Pop(Exit::WentBack),
            Intent::Advance if is_task => self.show_solution_step(),
            Intent::Hint if is_task => self.hint(),
            // A timed run never ends, so a clicker needs another way back to its slide.
            Intent::Advance if self.is_timed_scratch() => Transition::Pop(Exit::Closed),
            Intent::Forward if is_task && self.run.steps_ahead() == 0 => self.step(),
            Intent::Step | Intent::Confirm | Intent::Advance => self.step(),
            Intent::Back | Intent::Retreat => self.back(),
            Intent::Digit(digit) => self.deliver_digit(digit),
            Intent::Up | Intent::Down => self.select_message(intent),
            Intent::Forward if self.run.steps_ahead() == 0 => {
                Transition::notify("This is the last recorded step. Space takes a new one.")
            }
            Intent::Forward => self.navigate(|run| _ = run.redo()),
            Intent::Last => self.navigate(RunTree::jump_to_end),
            Intent::First => self.go_to_step(0),
            Intent::Reset => self.reset(),
            Intent::Jump => Transition::Open(Overlay::Picker(self.jump_list(library))),
            Intent::Quit => Transition::Pop(Exit::Closed),
            Intent::ReplayWithoutBug => self.replay_without_bug(),
            _ if is_task => Transition::Unsupported,
            Intent::Autoplay => {
                self.autoplay.is_playing = !was_playing;
                Transition::Stay
            }
            Intent::Faster => self.change_speed(1),
            Intent::Slower => self.change_speed(-1),
            Intent::Timed => self.toggle_timed_mode(),
            Intent::BackOff => self.next_back_off(),
            _ => Transition::Unsupported,
        }
    }

    /// Applies `injection`. If it is not a move of the task, applies it to a scratch copy instead.
    pub(super) fn inject(&mut self, injection: &Injection) -> Transition {
        let plan = match injection.plan(self.run.world()) {
            Ok(plan) => plan,
            Err(error) => return Transition::error(&error),
        };
        if !self.allows(&plan) {
            return Self::scratch(&self.run, self.view.clone()).open_with(injection);
        }
        if plan.immediate.is_empty() {
            return stale_leader_remark(&self.view, self.run.world())
                .map_or(Transition::Stay, Transition::Notify);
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
    pub(super) fn open_with(mut self, injection: &Injection) -> Transition {
        match self.inject(injection) {
            Transition::Stay => Transition::Push(self.into()),
            refusal => refusal,
        }
    }

    pub(super) fn with_autoplay(mut self) -> Self {
        self.autoplay.is_playing = true;
        self
    }

    /// Turns timed mode on and starts autoplay.
    pub(super) fn with_timed_autoplay(mut self) -> Self {
        self.toggle_timed_mode();
        self.with_autoplay()
    }

    /// Replays `lines` of the action language from the first step, as far as they still apply.
    pub(super) fn replay(&mut self, lines: &[String]) {
        if !lines.is_empty() {
            self.run.jump_to_step(self.first_step);
            // The lesson may have changed since the lines were saved.
            let _ = lines.iter().try_for_each(|line| self.run.apply_line(line));
        }
        self.refresh();
    }

    /// Returns the steps taken since the first, or `None` if none were ever taken.
    pub(super) fn attempted_lines(&self) -> Option<Vec<String>> {
        (self.has_progressed() || self.run.steps_ahead() > 0)
            .then(|| self.run.lines_since(self.first_step))
    }

    pub(in crate::app) fn go_to_step(&mut self, step: u32) -> Transition {
        let (step, last) = (step.max(self.first_step), self.run.branch_length());
        if step > last {
            return Transition::Notify(format!(
                "There is no step {step}: this branch ends at step {last}."
            ));
        }
        self.navigate(|run| run.jump_to_step(step))
    }

    pub(in crate::app) fn go_to_node(&mut self, node: NodeId) -> Transition {
        self.navigate(|run| run.jump(node))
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
    pub(in crate::app) fn apply_options(&mut self, options: &Options) -> Transition {
        self.timing = options.timing.clone();
        let timing = options.is_timed.then(|| options.timing.clone());
        if timing.as_ref() != self.run.clock().map(|clock| clock.settings())
            && let refusal @ Transition::Notify(_) = self.set_timing(timing)
        {
            return refusal;
        }
        let changes = options.changes_from(&self.run.world().context().config);
        let mut actions: Vec<Action> = changes.into_iter().map(Action::SetOption).collect();
        if options.requests_reconfiguration {
            let world = self.run.world();
            let Some((request, op)) = next_request(world).zip(world.suggested_reconfiguration())
            else {
                return Transition::notify(
                    "A reconfiguration needs a standby acceptor and a client that is up.",
                );
            };
            actions.push(Action::Request(request.client, op));
        }
        if actions.is_empty() {
            return Transition::Stay;
        }
        self.inject(&Injection::Actions(actions))
    }

    /// Returns `true` if the screen changes without a key press.
    pub(in crate::app) fn is_busy(&self) -> bool {
        self.autoplay.is_playing || self.attempt().is_some_and(TaskAttempt::is_searching)
    }

    /// Lets `elapsed` pass: continues a task's search, and takes the autoplay steps that are due.
    pub(in crate::app) fn tick(&mut self, elapsed: Duration) -> Transition {
        if let RunMode::Task(attempt) = &mut self.mode {
            attempt.advance_search(&self.run);
        }
        if !self.autoplay.is_playing {
            return Transition::Stay;
        }
        self.autoplay.advance(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(left) = self.autoplay.waited.checked_sub(self.time_to_next_step()) else {
                return Transition::Stay;
            };
            let Some(action) = self.next_action.clone() else {
                self.autoplay.is_playing = false;
                break;
            };
            let transition = self.take(action);
            self.autoplay.waited = left;
            if !matches!(transition, Transition::Stay)
                || !self.run.state().monitor.new_violations().is_empty()
            {
                self.autoplay.is_playing = false;
                self.autoplay.waited = Duration::ZERO;
                return transition;
            }
        }
        self.autoplay.waited = Duration::ZERO;
        Transition::Stay
    }

    fn attempt(&self) -> Option<&TaskAttempt> {
        match &self.mode {
            RunMode::Task(attempt) => Some(attempt),
            _ => None,
        }
    }

    fn is_timed_scratch(&self) -> bool {
        matches!(self.mode, RunMode::Scratch) && self.run.clock().is_some()
    }

    fn is_demo_over(&self) -> bool {
        matches!(self.mode, RunMode::Demo { end, .. } if end == self.run.current())
    }

    fn allows(&self, plan: &Plan) -> bool {
        self.attempt().is_none_or(|attempt| {
            plan.queued.is_empty() && attempt.allows(&self.run, &plan.immediate)
        })
    }

    /// Returns the virtual time, including what has passed since the last step.
    fn now(&self) -> Option<Duration> {
        Some(self.run.clock()?.now() + self.autoplay.waited.min(self.time_to_next_step()))
    }

    fn time_to_next_step(&self) -> Duration {
        let Some(clock) = self.run.clock() else {
            return Autoplay::STEP_INTERVAL;
        };
        let due = match self.run.next_action_skipping_undone() {
            _ if !self.queued.is_empty() => None,
            Some(_) => self.run.time_at_step(self.run.step_number() + 1),
            None => self.run.next_timed().map(|(time, _)| time),
        };
        due.unwrap_or_default().saturating_sub(clock.now())
    }

    /// Returns the action that Space applies unless the user selects a message.
    fn default_action(&self) -> Option<Action> {
        if self.attempt().is_some() || self.is_demo_over() {
            return None;
        }
        if let Some(action) = self
            .queued
            .front()
            .or(self.run.next_action_skipping_undone())
        {
            return Some(action.clone());
        }
        if self.run.clock().is_some() {
            return self.run.next_timed().map(|(_, action)| action);
        }
        let workload = match self.mode {
            RunMode::Sandbox => Workload::Continuous,
            _ => Workload::Manual,
        };
        if self.view.shows_seats() {
            // The story has no leaders yet, so only the buyers' requests are delivered.
            let mut deliverable = self.run.world().deliverable();
            return deliverable
                .find(|envelope| {
                    self.view.shows_message(envelope) && envelope.message.slot().is_none()
                })
                .cloned()
                .map(Action::Deliver);
        }
        self.run.suggested_action(workload)
    }

    fn step(&mut self) -> Transition {
        if self.attempt().is_some_and(TaskAttempt::is_at_dead_end) {
            self.undo_to_solvable_state();
            return Transition::Stay;
        }
        if let Some(action) = self.next_action.clone() {
            return self.take(action);
        }
        let hint = stuck_hint(&self.view, self.run.world());
        match self.mode {
            RunMode::Task(_) => Transition::notify(
                "Pick a message first: type its digit, or select it with the arrows.",
            ),
            RunMode::Sandbox => {
                Transition::Notify(hint.unwrap_or("Nothing is left to do.".to_owned()))
            }
            RunMode::Scratch | RunMode::Demo { .. } => Transition::Pop(Exit::Closed),
        }
    }

    /// Applies one action as the next step of the run.
    fn take(&mut self, action: Action) -> Transition {
        if let Some(Err(error)) = self
            .attempt()
            .map(|attempt| attempt.task.check_allowed(&self.run, &action))
        {
            return Transition::error(&error);
        }
        let rest_of_queue = (self.queued.pop_front().as_ref() == Some(&action))
            .then(|| std::mem::take(&mut self.queued));
        let is_due = rest_of_queue.is_none()
            && self.run.next_action() != Some(&action)
            && self.run.next_timed().is_some_and(|(_, due)| due == action);
        let result = if is_due {
            self.run.step_timed().map(|_| ())
        } else {
            self.apply(&action)
        };
        self.queued = rest_of_queue.unwrap_or_default();
        self.finish(result)
    }

    fn apply(&mut self, action: &Action) -> Result<(), NotEnabled> {
        let is_recorded = self.run.next_action() == Some(action);
        let starts_branch = !is_recorded && self.run.steps_ahead() > 0;
        match self.now().filter(|_| !is_recorded) {
            Some(now) => self.run.apply_at(now, action.clone())?,
            None => self.run.apply(action.clone())?,
        }
        self.autoplay.waited = Duration::ZERO;
        if !is_recorded && matches!(self.mode, RunMode::Demo { .. }) {
            self.mode = RunMode::Scratch;
        }
        if starts_branch && let Some(step) = self.run.last_step() {
            let name = summarize(&self.view, step);
            self.run.set_branch_name(self.run.current(), &name);
        }
        if self
            .run
            .last_step()
            .is_some_and(|step| step.started_election().is_some())
        {
            // From now on, one command can be accepted in two ballots.
            self.view.reveal(Concept::Ballots);
        }
        if matches!(self.mode, RunMode::Scratch) {
            self.reveal(action);
        }
        Ok(())
    }

    /// Makes the processes and the kind of message that `action` involves visible.
    fn reveal(&mut self, action: &Action) {
        if self.view.shows_seats() {
            return;
        }
        for process in action.involved_processes() {
            self.view.reveal_process(process);
        }
        if let Some(envelope) = action.message() {
            self.view.hidden_messages.remove(&envelope.message.kind());
        }
    }

    fn finish(&mut self, result: Result<(), NotEnabled>) -> Transition {
        if result.is_err() {
            self.queued.clear();
        }
        self.refresh();
        match result {
            Err(error) => Transition::error(&error),
            Ok(())
                if self
                    .attempt()
                    .is_some_and(|attempt| attempt.task.is_solved(&self.run)) =>
            {
                Transition::Pop(Exit::Solved)
            }
            Ok(()) => Transition::Stay,
        }
    }

    /// Updates everything that depends on the current state.
    fn refresh(&mut self) {
        self.has_unsaved_changes = true;
        self.autoplay.waited = Duration::ZERO;
        if let RunMode::Task(attempt) = &mut self.mode {
            attempt.restart_search(&self.run);
        }
        self.next_action = self.default_action();
        if let (RunMode::Scratch, Some(action)) = (&self.mode, self.next_action.clone()) {
            self.reveal(&action);
        }
    }

    fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) -> Transition {
        movement(&mut self.run);
        self.queued.clear();
        self.finish(Ok(()))
    }

    fn back(&mut self) -> Transition {
        if !self.has_progressed() {
            return match self.mode {
                RunMode::Sandbox => Transition::notify("This is the start of the run."),
                _ => Transition::Pop(Exit::WentBack),
            };
        }
        let transition = self.navigate(|run| _ = run.undo());
        if matches!(self.mode, RunMode::Scratch) && !self.has_progressed() {
            return Transition::Pop(Exit::WentBack);
        }
        transition
    }

    /// Returns to the first step. Space then starts afresh instead of repeating the recorded steps.
    fn reset(&mut self) -> Transition {
        let first_step = self.first_step;
        if !matches!(self.mode, RunMode::Sandbox) {
            return self.go_to_step(first_step);
        }
        self.navigate(|run| {
            run.jump_to_start();
            run.clear_redo();
        });
        Transition::notify("Reset to step 0. The earlier run is in the jump list (j).")
    }

    fn deliver_digit(&mut self, digit: u8) -> Transition {
        let model = self.view_model();
        match model
            .messages
            .iter()
            .find(|message| message.digit == Some(digit))
        {
            Some(message) => self.take(Action::Deliver(message.envelope.clone())),
            None => Transition::Notify(format!("No message has the digit {digit}.")),
        }
    }

    pub(in crate::app) fn deliver(&mut self, envelope: Envelope) -> Transition {
        self.autoplay.is_playing = false;
        self.take(Action::Deliver(envelope))
    }

    fn select_message(&mut self, intent: Intent) -> Transition {
        let model = self.view_model();
        let mut messages: Vec<_> = model
            .messages
            .iter()
            .filter(|message| message.is_in_flight())
            .collect();
        messages.sort_by_key(|message| {
            (
                message.state != MessageState::Deliverable,
                message.digit.is_none(),
                message.digit,
            )
        });
        let selected = messages
            .iter()
            .position(|message| model.is_selected(message));
        let Some(index) = move_selection(selected, messages.len(), intent) else {
            return Transition::notify("No message is in flight.");
        };
        self.next_action = Some(Action::Deliver(messages[index].envelope.clone()));
        Transition::Stay
    }

    fn change_speed(&mut self, change: i32) -> Transition {
        self.autoplay.change_speed(change);
        if self.autoplay.is_playing {
            return Transition::Stay;
        }
        Transition::Notify(format!(
            "Autoplay speed: {}. Press g to play.",
            self.autoplay
        ))
    }

    fn toggle_timed_mode(&mut self) -> Transition {
        let timing = self.run.clock().is_none().then(|| self.timing.clone());
        self.autoplay.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    fn next_back_off(&mut self) -> Transition {
        let Some(clock) = self.run.clock() else {
            return Transition::notify(
                "Back-off applies only in timed mode. Press t to turn it on.",
            );
        };
        self.timing = clock.settings().clone();
        self.timing.back_off = self.timing.back_off.next();
        self.set_timing(Some(self.timing.clone()));
        Transition::Notify(format!(
            "Back-off policy: {}. The metrics start over.",
            self.timing.back_off
        ))
    }

    fn set_timing(&mut self, timing: Option<TimingSettings>) -> Transition {
        match self.run.set_timing(timing) {
            Ok(()) => self.navigate(|_| {}),
            Err(error) => Transition::error(&error),
        }
    }

    pub(super) fn replay_without_bug(&self) -> Transition {
        let Some(FixedReplay {
            mut run,
            actions,
            restored_rule,
        }) = FixedReplay::new(&self.run)
        else {
            return Transition::notify("No bug has affected this run so far.");
        };
        if let Err(error) = run.queue_actions(actions) {
            return Transition::error(&error);
        }
        let conclusion = format!("That is the purpose of this rule: {restored_rule}.");
        Transition::Push(
            Self::demo("Replay without the bug", run, self.view.clone(), conclusion).into(),
        )
    }

    fn hint(&mut self) -> Transition {
        let has_hint = match &mut self.mode {
            RunMode::Task(attempt) => attempt.give_hint(),
            _ => false,
        };
        if has_hint {
            Transition::Stay
        } else {
            self.show_solution_step()
        }
    }

    /// Takes the next step of a solution. If none leads on from here, starts the task over.
    fn show_solution_step(&mut self) -> Transition {
        self.undo_to_solvable_state();
        let Some(attempt) = self.attempt() else {
            return Transition::Stay;
        };
        let mut recorded = self.run.clone();
        recorded.jump_to_end();
        if attempt.task.is_solved(&recorded) {
            return self.navigate(|run| _ = run.redo());
        }
        match attempt.task.suggest_action(&self.run) {
            Some(action) => self.take(action),
            None => self.reset(),
        }
    }

    /// Goes back to the last state from which the task can be solved.
    fn undo_to_solvable_state(&mut self) {
        while self.attempt().is_some_and(TaskAttempt::is_at_dead_end) && self.run.back() {
            self.refresh();
            if let RunMode::Task(attempt) = &mut self.mode {
                for _ in 0..MAX_SLICES_PER_UNDO {
                    attempt.advance_search(&self.run);
                }
            }
            // Forward must not repeat the mistake.
            self.run.clear_redo();
        }
    }
}

/// Returns `run` replayed with a second leader that has only listened, if that is possible.
fn with_second_leader(run: &RunTree) -> Option<RunTree> {
    let mut scenario = run.to_scenario("", &ViewOptions::default());
    if scenario.setup.cluster.is_colocated {
        return None;
    }
    scenario.setup.cluster.leaders += 1;
    let replayed = RunTree::from_scenario("", &scenario).ok()?;
    (replayed.step_number() == run.step_number()).then_some(replayed)
}
