//! A run that always knows its next step, which the "Next:" status line announces and Space takes.

use std::time::Duration;

use super::scheduler::Scheduler;
use crate::engine::sim::{Action, Clock, CommandSubmissionMode, TimingSettings};
use crate::engine::timeline::{NodeId, Plan, RunTree};
use crate::tui::app::input::InputError;

/// A run and its next step. Every method that moves or extends the run picks the next step again.
#[derive(Clone)]
pub(super) struct Stepper {
    run: RunTree,
    scheduler: Scheduler,
    /// The steps that the latest [`Plan`] has queued.
    queued: Option<QueuedSteps>,
    /// The settings of timed mode, which are remembered while it is off.
    timing: TimingSettings,
    /// Whether the user has just taken a step in place of the steps that were ahead.
    has_started_branch: bool,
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
        let scheduler = Scheduler::new(submission_mode);
        let mut stepper = Self { run, scheduler, queued: None, timing, has_started_branch: false };
        stepper.settle();
        stepper
    }

    pub(super) const fn run(&self) -> &RunTree {
        &self.run
    }

    pub(super) const fn next_action(&self) -> Option<&Action> {
        self.scheduler.next_action()
    }

    pub(super) const fn has_started_branch(&self) -> bool {
        self.has_started_branch
    }

    /// Returns the virtual time from the last step to the next, or `None` outside timed mode.
    pub(super) fn time_between_steps(&self) -> Option<Duration> {
        Some(self.scheduler.due_time().saturating_sub(self.run.clock()?.now()))
    }

    /// Calls `movement` to go to another recorded state of the run.
    pub(super) fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) {
        movement(&mut self.run);
        self.has_started_branch = false;
        self.settle();
    }

    pub(super) fn set_caption(&mut self, text: &str) {
        self.run.set_caption(self.run.current_node_id(), text);
    }

    /// Applies `action`. In timed mode, the scheduled action happens when it is due, and any other
    /// happens `now`.
    pub(super) fn take_step(
        &mut self,
        action: &Action,
        now: Option<Duration>,
    ) -> Result<(), InputError> {
        let is_scheduled = self.next_action() == Some(action);
        let time = if is_scheduled { Some(self.scheduler.due_time()) } else { now };
        let old_end = self.last_step_ahead();
        self.record(action, time)?;
        self.has_started_branch = self.has_replaced(old_end);
        self.settle();
        Ok(())
    }

    /// Takes the immediate steps of `plan`, grouped so that one undo reverts them all, and queues
    /// the others. Stops at the first action that fails.
    pub(super) fn apply_plan(
        &mut self,
        plan: &Plan,
        now: Option<Duration>,
    ) -> Result<(), InputError> {
        let (step_before, old_end) = (self.run.step_number(), self.last_step_ahead());
        let mut result =
            plan.immediate.iter().try_for_each(|action| self.record_action_of_plan(action, now));
        self.run.group_steps_since(step_before);
        self.has_started_branch = self.has_replaced(old_end);

        // Steps are queued by taking them and then rewinding. That way they are saved with the run.
        let position = self.run.current_node_id();
        if result.is_ok() {
            result = self.record_queued_steps(plan, now);
        }
        self.run.jump(position);
        self.settle();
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
        self.settle();
        Ok(remaining_steps)
    }

    fn last_step_ahead(&self) -> Option<NodeId> {
        (self.run.steps_ahead() > 0).then(|| self.run.branch_end())
    }

    /// Returns `true` if the branch now ends here, and no longer at the former `last_step_ahead`.
    fn has_replaced(&self, last_step_ahead: Option<NodeId>) -> bool {
        let current = self.run.current_node_id();
        self.run.steps_ahead() == 0 && last_step_ahead.is_some_and(|end| end != current)
    }

    /// Makes the current state one at which undo and redo stop, and picks its next step.
    fn settle(&mut self) {
        self.run.split_undo_group();
        self.scheduler.pick_next_step(&self.run);
    }

    /// Applies `action`. In timed mode, it happens at the virtual `time`, or at once if `time` is
    /// past. If it is the step ahead, it keeps its recorded time.
    fn record(&mut self, action: &Action, time: Option<Duration>) -> Result<(), InputError> {
        if !self.run.replay_if_ahead(action) {
            self.run.apply_at_time(time.unwrap_or_default(), action.clone())?;
        }
        // The step may be shared with an older branch, whose undo group must not go on from it.
        self.run.split_undo_group();
        Ok(())
    }

    fn record_queued_steps(
        &mut self,
        plan: &Plan,
        now: Option<Duration>,
    ) -> Result<(), InputError> {
        let after_step = self.run.step_number();
        for (index, action) in plan.queued.iter().enumerate() {
            self.record_action_of_plan(action, now)?;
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
    ) -> Result<(), InputError> {
        let arrival = match (action, self.run.clock()) {
            (Action::Deliver(envelope), Some(clock)) => clock.arrival_time(envelope),
            _ => None,
        };
        self.record(action, arrival.max(now))
    }

    /// Returns `true` if all steps ahead of the current one were queued by the latest plan.
    fn are_all_steps_ahead_queued(&self) -> bool {
        self.queued.is_some_and(|queued| {
            queued.after_step <= self.run.step_number() && queued.last_node == self.run.branch_end()
        })
    }
}
