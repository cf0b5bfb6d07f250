//! A run that always knows its next step, which the "Next:" status line announces and Space takes.

use std::time::Duration;

use super::scheduler::Scheduler;
use crate::engine::narration::{ViewOptions, summarize_step};
use crate::engine::sim::{Action, Clock, CommandSubmissionMode, TimingSettings};
use crate::engine::timeline::{NodeId, Plan, RunTree};
use crate::tui::app::input::InputError;

/// A run and its next step. Every method that moves or extends the run picks the next step again.
pub(super) struct Stepper {
    run: RunTree,
    scheduler: Scheduler,
    /// The steps that the latest [`Plan`] has queued.
    queued: Option<QueuedSteps>,
    /// The settings of timed mode, which are remembered while it is off.
    timing: TimingSettings,
}

/// Future steps that a plan has already recorded in the run. Space takes them, like a redo.
#[derive(Clone, Copy)]
struct QueuedSteps {
    /// The number of the step that precedes the first queued step.
    after_step: u32,
    last_node: NodeId,
}

impl Stepper {
    pub(super) fn new(run: RunTree, submission_mode: CommandSubmissionMode) -> Self {
        let timing = run.clock().map(Clock::settings).cloned().unwrap_or_default();
        let mut scheduler = Scheduler::new(submission_mode);
        scheduler.pick_next_step(&run);
        Self { run, scheduler, queued: None, timing }
    }

    pub(super) const fn run(&self) -> &RunTree {
        &self.run
    }

    pub(super) const fn next_action(&self) -> Option<&Action> {
        self.scheduler.next_action()
    }

    /// Returns the virtual time from the last step to the next, or `None` outside timed mode.
    pub(super) fn time_between_steps(&self) -> Option<Duration> {
        Some(self.scheduler.due_time().saturating_sub(self.run.clock()?.now()))
    }

    /// Calls `movement` to go to another recorded state of the run.
    pub(super) fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) {
        movement(&mut self.run);
        self.scheduler.pick_next_step(&self.run);
    }

    pub(super) fn undo(&mut self) {
        self.scheduler.undo(&mut self.run);
        self.scheduler.pick_next_step(&self.run);
    }

    /// Returns the step at which the user's most recently undone change, such as a crash, begins.
    /// Returns `None` if that change is not on this branch.
    pub(super) fn start_of_undone_change(&self) -> Option<u32> {
        self.scheduler.start_of_undone_change(&self.run)
    }

    pub(super) fn restore_undone_change(&mut self, step: Option<u32>) {
        self.scheduler.restore_undone_change(&self.run, step);
        self.scheduler.pick_next_step(&self.run);
    }

    pub(super) fn set_caption(&mut self, text: &str) {
        self.run.set_caption(self.run.current_node_id(), text);
    }

    /// Applies `action`. In timed mode, the scheduled action happens when it is due, and any other
    /// happens `now`. If the action starts a new branch, `view` is used to write the branch's name.
    pub(super) fn take_step(
        &mut self,
        action: &Action,
        now: Option<Duration>,
        view: &ViewOptions,
    ) -> Result<(), InputError> {
        let is_scheduled = self.next_action() == Some(action);
        let time = if is_scheduled { Some(self.scheduler.due_time()) } else { now };
        self.record(action, time, view)?;
        self.scheduler.pick_next_step(&self.run);
        Ok(())
    }

    /// Takes the immediate steps of `plan`, grouped so that one undo reverts them all, and queues
    /// the others. Stops at the first action that fails.
    pub(super) fn apply_plan(
        &mut self,
        plan: &Plan,
        now: Option<Duration>,
        view: &ViewOptions,
    ) -> Result<(), InputError> {
        let step_before = self.run.step_number();
        let mut result = plan
            .immediate
            .iter()
            .try_for_each(|action| self.record_action_of_plan(action, now, view));
        self.run.group_steps_since(step_before);

        // Steps are queued by taking them and then rewinding. That way they are saved with the run.
        let position = self.run.current_node_id();
        if result.is_ok() {
            result = self.record_queued_steps(plan, now, view);
        }
        self.run.jump(position);
        self.scheduler.pick_next_step(&self.run);
        result
    }

    /// Returns the settings of timed mode, even while it is off.
    pub(super) fn timing(&self) -> &TimingSettings {
        self.run.clock().map_or(&self.timing, Clock::settings)
    }

    /// Sets the timing of future steps. Queued steps were recorded with the old timing, so if the
    /// user is partway through a plan, returns the rest of the plan for the caller to queue again.
    pub(super) fn set_timing(
        &mut self,
        timing: TimingSettings,
        is_timed: bool,
    ) -> Result<Plan, InputError> {
        let clock_settings = is_timed.then(|| timing.clone());
        let has_changed = clock_settings.as_ref() != self.run.clock().map(Clock::settings);
        let remaining_steps = if has_changed && self.are_all_steps_ahead_queued() {
            Plan::of_steps_ahead(&self.run)
        } else {
            Plan::default()
        };
        self.run.set_timing(clock_settings)?;
        self.timing = timing;
        self.scheduler.pick_next_step(&self.run);
        Ok(remaining_steps)
    }

    /// Applies `action`. In timed mode, it happens at the virtual `time`, or at once if `time` is
    /// past.
    fn record(
        &mut self,
        action: &Action,
        time: Option<Duration>,
        view: &ViewOptions,
    ) -> Result<(), InputError> {
        let is_redo = self.scheduler.is_recorded_step(&self.run, action);
        let starts_branch = !is_redo && self.run.next_action().is_some_and(|next| next != action);

        self.run.apply_at_time(time.unwrap_or_default(), action.clone())?;
        if !is_redo {
            // If an old branch happens to have the same step here, don't go on along that branch.
            self.run.clear_redo();
        }
        if starts_branch && let Some(step) = self.run.last_step() {
            let name = summarize_step(view, step);
            self.run.set_branch_name(self.run.current_node_id(), &name);
        }
        Ok(())
    }

    fn record_queued_steps(
        &mut self,
        plan: &Plan,
        now: Option<Duration>,
        view: &ViewOptions,
    ) -> Result<(), InputError> {
        let after_step = self.run.step_number();
        for (index, action) in plan.queued.iter().enumerate() {
            self.run.clear_redo();
            self.record_action_of_plan(action, now, view)?;
            self.queued = Some(QueuedSteps { after_step, last_node: self.run.current_node_id() });
            if let Some(caption) = plan.captions.get(&index) {
                self.set_caption(caption);
            }
        }
        Ok(())
    }

    /// Applies an `action` of a plan. In timed mode, a delivery waits until its message has
    /// arrived.
    fn record_action_of_plan(
        &mut self,
        action: &Action,
        now: Option<Duration>,
        view: &ViewOptions,
    ) -> Result<(), InputError> {
        let arrival = match (action, self.run.clock()) {
            (Action::Deliver(envelope), Some(clock)) => clock.arrival_time(envelope),
            _ => None,
        };
        self.record(action, arrival.max(now), view)
    }

    /// Returns `true` if all steps ahead of the current one were queued by the latest plan.
    fn are_all_steps_ahead_queued(&self) -> bool {
        self.queued.is_some_and(|queued| {
            queued.after_step <= self.run.step_number() && queued.last_node == self.run.branch_end()
        })
    }
}
