//! Keeps a run together with its next step. The "Next:" status line announces that step, and Space
//! takes it.
//!
//! If the run has a [recorded step to replay](RunTree::node_to_replay), as it does after going
//! back, that step is next. Otherwise the step comes from the clock (in timed mode) or from
//! [`suggested_action`].

use std::time::Duration;

use crate::engine::sim::{Action, Clock, CommandSubmissionMode, TimingSettings};
use crate::engine::timeline::{RunTree, TreeNodeId, next_timed_action, suggested_action};
use crate::tui::app::input::InputError;
use crate::tui::app::plan::Plan;

/// A run and its next step. Every method that moves or extends the run picks the next step again.
#[derive(Clone)]
pub(super) struct Stepper {
    run: RunTree,
    submission_mode: CommandSubmissionMode,
    next_action: Option<Action>,
    /// The virtual time at which `next_action` is due, in timed mode. If that time has passed, the
    /// action is due immediately.
    due: Option<Duration>,
    /// The settings of timed mode, which are remembered while it is off.
    timing: TimingSettings,
    /// Whether the user has just started a new branch by taking a step other than the recorded one.
    has_started_branch: bool,
}

impl Stepper {
    pub(super) fn new(mut run: RunTree, submission_mode: CommandSubmissionMode) -> Self {
        // A lesson's task gives digits only to the messages that it shows. Remove that limit,
        // because free play also shows the other messages.
        run.limit_digits_to(None);
        let timing = run.clock().map(Clock::settings).cloned().unwrap_or_default();
        let mut stepper = Self {
            run,
            submission_mode,
            next_action: None,
            due: None,
            timing,
            has_started_branch: false,
        };
        stepper.pick_next_step();
        stepper
    }

    pub(super) const fn run(&self) -> &RunTree {
        &self.run
    }

    pub(super) const fn next_action(&self) -> Option<&Action> {
        self.next_action.as_ref()
    }

    pub(super) const fn has_started_branch(&self) -> bool {
        self.has_started_branch
    }

    /// Returns the virtual time from the last step to the next, or `None` outside timed mode.
    pub(super) fn time_between_steps(&self) -> Option<Duration> {
        Some(self.due.unwrap_or_default().saturating_sub(self.run.clock()?.now()))
    }

    /// Calls `movement` to go to another recorded state of the run.
    pub(super) fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) {
        movement(&mut self.run);
        self.has_started_branch = false;
        self.pick_next_step();
    }

    pub(super) fn set_caption(&mut self, text: &str) {
        self.run.set_caption(self.run.current_node_id(), text);
    }

    /// Applies `action`. In timed mode, the scheduled action happens when it is due, and any other
    /// action happens at `now`.
    pub(super) fn take_step(
        &mut self,
        action: &Action,
        now: Option<Duration>,
    ) -> Result<(), InputError> {
        let is_scheduled = self.next_action() == Some(action);
        let time = if is_scheduled { self.due } else { now };
        let old_end = self.last_step_ahead();
        self.record(action, time)?;
        self.has_started_branch = self.has_replaced(old_end);
        self.pick_next_step();
        Ok(())
    }

    /// Takes the immediate steps of `plan` as one undo group, and records its queued steps ahead of
    /// the current step. In timed mode, all new steps happen at `now`.
    ///
    /// If an action fails, the steps before it remain applied, so the caller must discard the run.
    pub(super) fn apply_plan(
        &mut self,
        plan: &Plan,
        now: Option<Duration>,
    ) -> Result<(), InputError> {
        let (step_before, old_end) = (self.run.step_number(), self.last_step_ahead());
        for action in &plan.immediate {
            self.record(action, now)?;
        }
        self.run.group_steps_since(step_before);
        self.has_started_branch = self.has_replaced(old_end);

        // Steps are queued by taking them and then rewinding. That way they are saved with the run.
        let position = self.run.current_node_id();
        for (index, action) in plan.queued.iter().enumerate() {
            self.record(action, now)?;
            if let Some(caption) = plan.captions.get(&index) {
                self.set_caption(caption);
            }
        }
        self.run.jump(position);
        self.pick_next_step();
        Ok(())
    }

    /// Returns the settings of timed mode, even while it is off.
    pub(super) fn timing(&self) -> &TimingSettings {
        self.run.clock().map_or(&self.timing, Clock::settings)
    }

    /// Sets the timing of new steps.
    pub(super) fn set_timing(
        &mut self,
        timing: TimingSettings,
        is_timed: bool,
    ) -> Result<(), InputError> {
        self.run.set_timing(is_timed.then(|| timing.clone()))?;
        self.timing = timing;
        self.pick_next_step();
        Ok(())
    }

    fn last_step_ahead(&self) -> Option<TreeNodeId> {
        (self.run.steps_ahead() > 0).then(|| self.run.branch_end())
    }

    /// Returns `true` if a new branch has just replaced the recorded steps ahead. `last_step_ahead`
    /// is where the branch ended before.
    fn has_replaced(&self, last_step_ahead: Option<TreeNodeId>) -> bool {
        let current = self.run.current_node_id();
        self.run.steps_ahead() == 0 && last_step_ahead.is_some_and(|end| end != current)
    }

    /// Picks the next step after the run has changed. Also splits any undo group at the current
    /// state, so that undo and redo stop here.
    fn pick_next_step(&mut self) {
        self.run.split_undo_group();
        let run = &self.run;
        (self.due, self.next_action) = if let Some(node) = run.node_to_replay() {
            (run.time_at_node(node), run.action_at_node(node).cloned())
        } else if run.clock().is_some() {
            next_timed_action(run).unzip()
        } else {
            (None, suggested_action(run, self.submission_mode))
        };
    }

    /// Applies `action`. In timed mode, it happens at the virtual `time`, or immediately if that
    /// time has passed. If `action` is the recorded step ahead, it keeps its recorded time.
    fn record(&mut self, action: &Action, time: Option<Duration>) -> Result<(), InputError> {
        if !self.run.replay_if_ahead(action) {
            self.run.apply_at_time(time.unwrap_or_default(), action.clone())?;
        }
        // This step may also be on an older branch, in one undo group with the steps that follow it
        // there. Split that group, so that undoing those steps doesn't also undo this one.
        self.run.split_undo_group();
        Ok(())
    }
}
