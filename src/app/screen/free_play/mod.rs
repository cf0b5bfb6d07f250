//! Free play: what the sandbox and a scratch run have in common.

mod key_hints;
mod scheduler;

use std::time::Duration;

use crate::app::direction::CycleDirection;
use crate::app::injection::{Injection, InjectionPlan};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::{DisplayPreferences, OptionsMenuValues};
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, InputError, ScreenEvent, UpdateResult};
use crate::narration::{SpoilerLevel, stale_leader_remark, stuck_cluster_hint};
use crate::sim::{
    Action, CommandSubmissionMode, NotEnabled, OptionChange, TimingSettings, next_client_request,
};
use crate::timeline::RunTree;

use super::ScreenHeading;
use super::autoplay::{Autoplay, STEP_INTERVAL};
use super::interactive_run::{InteractiveRun, JumpDestination};
use scheduler::Scheduler;

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

/// A run in which Space or autoplay takes the next step, and any fault can be injected.
pub(in crate::app) struct FreePlay {
    run: InteractiveRun,
    scheduler: Scheduler,
    pub(super) autoplay: Autoplay,
    /// The settings to use when timed mode is turned on.
    timing: TimingSettings,
}

impl FreePlay {
    pub(super) fn new(run: InteractiveRun, workload: CommandSubmissionMode) -> Self {
        let timing = active_timing_settings(&run.tree).cloned();
        Self {
            scheduler: Scheduler::new(workload, &run.tree),
            run,
            autoplay: Autoplay::default(),
            timing: timing.unwrap_or_default(),
        }
    }

    pub(super) const fn interactive_run(&self) -> &InteractiveRun {
        &self.run
    }

    pub(in crate::app) const fn run_tree(&self) -> &RunTree {
        &self.run.tree
    }

    pub(in crate::app::screen) const fn is_autoplaying(&self) -> bool {
        self.autoplay.is_playing
    }

    pub(super) fn has_next_step(&self) -> bool {
        self.scheduler.next_action().is_some()
    }

    pub(in crate::app::screen) fn is_timed(&self) -> bool {
        self.run_tree().clock().is_some()
    }

    pub(in crate::app) fn current_options(
        &self,
        preferences: DisplayPreferences,
    ) -> OptionsMenuValues {
        let (world, timing) = (
            self.run_tree().world(),
            active_timing_settings(self.run_tree()),
        );
        OptionsMenuValues {
            cluster: world.cluster(),
            protocol: world.context().options.clone(),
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
        ScreenHeading {
            title: self.autoplay.title_with_speed(&title),
            ..ScreenHeading::default()
        }
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let presentation = PresentationMode::Interactive {
            shows_digits: !self.is_autoplaying(),
            spoiler_level: SpoilerLevel::All,
            now: self.virtual_time(),
        };
        let next_action = self.scheduler.next_action().cloned();
        self.run.run_scene(next_action, presentation)
    }

    /// Returns the rows of the key bar, which end with `quit`.
    pub(super) fn key_hints(&self, quit: KeyHint) -> Vec<Vec<KeyHint>> {
        let model = RunViewModel::from(self.run_scene());
        vec![
            key_hints::playback_key_hints(&model, &self.autoplay),
            key_hints::fault_key_hints(&model, quit),
        ]
    }

    /// Returns the virtual time, including what has passed since the last step.
    fn virtual_time(&self) -> Option<Duration> {
        let last_step = self.run_tree().clock()?.now();
        Some(last_step + self.autoplay.waited.min(self.time_between_steps()))
    }

    /// Returns the time from the last step to the next one, at normal speed.
    fn time_between_steps(&self) -> Duration {
        match self.run_tree().clock() {
            Some(clock) => self.scheduler.due_time().saturating_sub(clock.now()),
            None => STEP_INTERVAL,
        }
    }
}

/// Input.
impl FreePlay {
    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Autoplay => self.autoplay.is_playing ^= true,
            Intent::Timed => self.toggle_timed_mode()?,
            Intent::Faster => return Ok(self.autoplay.speed_up()),
            Intent::Slower => return Ok(self.autoplay.slow_down()),
            Intent::BackOff => return self.cycle_back_off_policy(),
            _ => return self.pause_and_handle_intent(intent),
        }
        Ok(None)
    }

    fn pause_and_handle_intent(&mut self, intent: Intent) -> UpdateResult {
        self.autoplay.is_playing = false;
        match intent {
            Intent::Step | Intent::Confirm | Intent::Advance => self.take_next_step(),
            Intent::Up => self.select_adjacent_message(CycleDirection::Previous),
            Intent::Down => self.select_adjacent_message(CycleDirection::Next),
            _ => self.run.event_for_intent(intent),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        match event {
            ScreenEvent::GoTo(JumpDestination::Previous) => {
                self.scheduler.undo(&mut self.run.tree);
                self.replan_next_step();
            }
            ScreenEvent::GoTo(destination) => self.change_run(|run| run.go_to(destination))?,
            ScreenEvent::Inject(injection) => return self.inject(&injection),
            ScreenEvent::Deliver(envelope) => {
                self.autoplay.is_playing = false;
                return self.take_step(&Action::Deliver(envelope));
            }
            ScreenEvent::RenameRun(title) => self.run.title = title,
            ScreenEvent::GoToFrame(_) => return Err(InputError::UnsupportedEvent),
        }
        Ok(None)
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due.
    pub(in crate::app::screen) fn tick_autoplay(&mut self, elapsed: Duration) -> UpdateResult {
        if !self.is_autoplaying() {
            return Ok(None);
        }
        self.autoplay.add_elapsed_time(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.autoplay.waited.checked_sub(self.time_between_steps()) else {
                return Ok(None);
            };
            let Some(action) = self.scheduler.next_action().cloned() else {
                self.autoplay.is_playing = false;
                break;
            };
            let result = self.take_step(&action);
            if result.is_err() || self.run.shows_new_violation() {
                self.autoplay.is_playing = false;
                return result;
            }
            self.autoplay.waited = overdue;
        }
        self.autoplay.waited = Duration::ZERO;
        Ok(None)
    }

    /// Applies the protocol and timing options, but not the cluster.
    pub(in crate::app) fn apply_options(&mut self, options: &OptionsMenuValues) -> UpdateResult {
        let protocol = &self.run_tree().world().context().options;
        let changes = OptionChange::between(protocol, &options.protocol);
        self.timing = options.timing.clone();
        let timing = options.is_timed.then_some(&options.timing);
        if timing != active_timing_settings(self.run_tree()) {
            self.set_timing(timing.cloned())?;
        }
        let mut actions: Vec<Action> = changes.into_iter().map(Action::SetOption).collect();
        if options.requests_reconfiguration {
            let world = self.run_tree().world();
            let reconfiguration = next_client_request(world).zip(world.suggested_reconfiguration());
            let (request, op) = reconfiguration.ok_or(InputError::CannotReconfigure)?;
            actions.push(Action::Request(request.client, op));
        }
        if actions.is_empty() {
            return Ok(None);
        }
        self.inject(&Injection::Actions(actions))
    }

    /// Returns to the start, but keeps the options that were set before any other step. Space then
    /// starts a new branch instead of repeating the recorded steps.
    pub(super) fn reset(&mut self) -> Result<(), InputError> {
        let actions = self.run_tree().actions().into_iter();
        let initial_options = actions.take_while(|action| matches!(action, Action::SetOption(_)));
        let start = initial_options.count() as u32;
        let timing = active_timing_settings(self.run_tree()).cloned();
        self.autoplay.is_playing = false;
        self.change_run(|run| {
            run.tree.jump_to_step(start);
            run.tree.clear_redo();
            Ok(run.tree.set_timing(timing)?)
        })
    }

    fn select_adjacent_message(&mut self, direction: CycleDirection) -> UpdateResult {
        let selected = self.scheduler.next_action().and_then(Action::envelope);
        let message = self.run.adjacent_message(selected, direction)?;
        self.scheduler.select_message(message);
        Ok(None)
    }

    pub(super) fn toggle_timed_mode(&mut self) -> Result<(), InputError> {
        let timing = (!self.is_timed()).then(|| self.timing.clone());
        self.autoplay.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    fn cycle_back_off_policy(&mut self) -> UpdateResult {
        self.timing = active_timing_settings(self.run_tree())
            .ok_or(InputError::NotTimed)?
            .clone();
        let policy = self.timing.back_off.next();
        self.timing.back_off = policy;
        self.set_timing(Some(self.timing.clone()))?;
        let notice = format!("Back-off policy: {policy}.");
        Ok(Some(AppEvent::Notify(notice)))
    }

    fn set_timing(&mut self, timing: Option<TimingSettings>) -> Result<(), InputError> {
        Ok(self.change_run(|run| run.tree.set_timing(timing))?)
    }
}

/// Changing the run.
impl FreePlay {
    fn take_next_step(&mut self) -> UpdateResult {
        let Some(action) = self.scheduler.next_action().cloned() else {
            let hint = stuck_cluster_hint(self.run_tree().world());
            return Err(InputError::NoNextAction { hint });
        };
        self.take_step(&action)
    }

    /// Applies `action`. The planned action happens when it is due, and any other happens now.
    fn take_step(&mut self, action: &Action) -> UpdateResult {
        let time = if self.scheduler.is_next_in_plan(action) {
            Some(self.scheduler.due_time())
        } else {
            self.virtual_time()
        };
        self.extend_run(|run| run.apply_action(action, time))
    }

    fn inject(&mut self, injection: &Injection) -> UpdateResult {
        let world = self.run_tree().world();
        let now = self.virtual_time();
        match injection.plan_actions(world)? {
            InjectionPlan::Group(actions) => self.extend_run(|run| run.apply_group(&actions, now)),
            InjectionPlan::Preemption(steps) if steps.is_empty() => {
                let remark = stale_leader_remark(world);
                Err(InputError::AlreadyPreempted { remark })
            }
            InjectionPlan::Preemption(steps) => {
                self.scheduler.set_plan(&self.run.tree, now, steps);
                self.take_next_step()
            }
        }
    }

    /// Lets `take_steps` add to the run, and reveals what the new steps involve.
    fn extend_run(
        &mut self,
        take_steps: impl FnOnce(&mut InteractiveRun) -> Result<(), NotEnabled>,
    ) -> UpdateResult {
        self.change_run(|run| {
            let (start, recorded_end) = (run.tree.current_node_id(), run.tree.branch_end());
            let result = take_steps(run);
            // A new step may coincide with one of an earlier branch, which must not resume.
            if run.tree.branch_end() != recorded_end {
                run.tree.clear_redo();
            }
            for (_, step) in run.tree.steps_since_node(start).into_iter().flatten() {
                run.view.reveal_participants(&step.action);
            }
            result
        })?;
        Ok(None)
    }

    /// Applies `change` to the run, and plans the next step from wherever that leads.
    pub(super) fn change_run<T>(&mut self, change: impl FnOnce(&mut InteractiveRun) -> T) -> T {
        let result = change(&mut self.run);
        self.replan_next_step();
        result
    }

    fn replan_next_step(&mut self) {
        self.scheduler.replan(&self.run.tree);
        self.autoplay.waited = Duration::ZERO;
        if let Some(action) = self.scheduler.next_action() {
            self.run.view.reveal_participants(action);
        }
    }
}

fn active_timing_settings(run: &RunTree) -> Option<&TimingSettings> {
    Some(run.clock()?.settings())
}
