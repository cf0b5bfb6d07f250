//! Free play: stepping through a run that has no guide, and changing it.

use std::time::Duration;

use super::Session;
use super::autoplay::{Autoplay, STEP_INTERVAL};
use crate::app::InputError;
use crate::app::command::Move;
use crate::app::option_values::OptionsMenuValues;
use crate::narration::{Milestone, no_next_step_reason, stale_leader_remark, summarize_step};
use crate::protocol::{Cluster, LeaderId, ProcessId, ProtocolOptions};
use crate::sim::{
    Action, BackOff, Clock, OptionChange, Setup, TimingSettings, next_client_request,
    plan_preemption,
};
use crate::timeline::NodeId;

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;
/// Bounds the search for the next milestone. A cluster without a quorum can ping forever.
const MAX_STEPS_TO_MILESTONE: usize = 1000;

/// Moving through the run.
impl Session {
    pub(super) fn move_in_free_play(&mut self, movement: Move) -> Result<(), InputError> {
        let is_at_start = self.run.step_number() <= self.first_step();
        match movement {
            Move::Step | Move::Confirm | Move::Advance => return self.take_next_step(),
            Move::NextMilestone => return self.step_to_milestone(),
            Move::Reset => return self.reset(),
            Move::Back | Move::Retreat | Move::PreviousMilestone if is_at_start => {
                return Err(InputError::AtFirstStep);
            }
            Move::Forward if self.run.steps_ahead() == 0 => return Err(InputError::AtLastStep),
            Move::Back | Move::Retreat => self.scheduler.undo(&mut self.run),
            Move::Forward => _ = self.run.redo(),
            Move::PreviousMilestone => self.go_back_to_milestone(),
            Move::First => self.run.jump_to_step(self.first_step()),
            Move::Last => self.run.jump_to_end(),
            Move::Digit(_) | Move::Up | Move::Down | Move::Hint => {
                return Err(InputError::Unsupported(movement.into()));
            }
        }
        self.refresh();
        Ok(())
    }

    pub(in crate::app) fn go_to_step(&mut self, step: u32) -> Result<(), InputError> {
        let last = self.run.branch_length();
        if step > last {
            return Err(InputError::NoSuchStep { step, last });
        }
        self.autoplay.is_playing = false;
        self.seek(step.max(self.first_step()) as usize);
        Ok(())
    }

    pub(in crate::app) fn go_to_node(&mut self, node: NodeId) {
        self.autoplay.is_playing = false;
        self.run.jump(node);
        self.refresh();
    }

    /// Returns the earliest step that the user can rewind to.
    pub(super) fn first_step(&self) -> u32 {
        self.experiment_start.unwrap_or(0)
    }

    /// Names the milestone that the last step reached, if any.
    pub(in crate::app) fn describe_milestone(&self) -> Option<String> {
        Some(Milestone::of(self.run.last_step()?)?.describe(&self.view))
    }

    /// Returns `true` at a milestone, at a caption, and when nothing is left to deliver.
    fn is_worth_a_stop(&self) -> bool {
        let is_idle = self.run.world().deliverable_messages().next().is_none();
        let is_milestone = self.run.last_step().and_then(Milestone::of).is_some();
        is_idle || is_milestone || self.run.caption().is_some()
    }

    fn step_to_milestone(&mut self) -> Result<(), InputError> {
        for _ in 0..MAX_STEPS_TO_MILESTONE {
            self.take_next_step()?;
            if self.is_worth_a_stop() {
                return Ok(());
            }
        }
        Err(InputError::NoMilestone(MAX_STEPS_TO_MILESTONE))
    }

    fn go_back_to_milestone(&mut self) {
        self.run.back();
        while self.run.step_number() > self.first_step() && !self.is_worth_a_stop() {
            self.run.back();
        }
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due. Autoplay pauses at a caption
    /// and at a violation.
    pub(in crate::app) fn tick_autoplay(&mut self, elapsed: Duration) -> Result<(), InputError> {
        if !self.autoplay.is_playing {
            return Ok(());
        }
        self.autoplay.add_elapsed_time(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.autoplay.waited.checked_sub(self.time_between_steps()) else {
                return Ok(());
            };
            let result = self.take_next_step();
            if result.is_err() || self.run.caption().is_some() || self.shows_new_violation() {
                self.autoplay.is_playing = false;
                return result;
            }
            self.autoplay.waited = overdue;
        }
        self.autoplay.waited = Duration::ZERO;
        Ok(())
    }

    /// Returns `true` if the last step violated an invariant that the view mentions.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run.state().monitor.new_violations();
        !violations.is_empty() && self.view_model().describe_new_violation().is_some()
    }

    /// Returns the virtual time, including what has passed since the last step.
    pub(super) fn virtual_time(&self) -> Option<Duration> {
        let last_step = self.run.clock()?.now();
        Some(last_step + self.autoplay.waited.min(self.time_between_steps()))
    }

    /// Returns the time from the last step to the next one, at normal speed.
    fn time_between_steps(&self) -> Duration {
        match self.run.clock() {
            Some(clock) => self.scheduler.due_time().saturating_sub(clock.now()),
            None => STEP_INTERVAL,
        }
    }
}

/// Changing the run.
impl Session {
    pub(in crate::app) fn set_caption(&mut self, text: &str) {
        self.autoplay.is_playing = false;
        self.run.set_caption(self.run.current_node_id(), text);
    }

    pub(in crate::app) fn rename(&mut self, title: &str) {
        title.clone_into(&mut self.title);
    }

    fn take_next_step(&mut self) -> Result<(), InputError> {
        let Some(action) = self.next_action().cloned() else {
            let reason = no_next_step_reason(self.run.world());
            return Err(InputError::NoNextAction(reason));
        };
        self.take_step(&action)
    }

    /// Applies `action`. The planned action happens when it is due, and any other happens now.
    pub(super) fn take_step(&mut self, action: &Action) -> Result<(), InputError> {
        let time = if self.scheduler.next_action() == Some(action) {
            Some(self.scheduler.due_time())
        } else {
            self.virtual_time()
        };
        let result = self.apply_action(action, time);
        self.refresh();
        result
    }

    /// Takes the first step by which a rival takes over from `leader`, and plans the others.
    pub(in crate::app) fn preempt(&mut self, leader: LeaderId) -> Result<(), InputError> {
        let steps = plan_preemption(self.run.world(), leader)?;
        if steps.is_empty() {
            let remark = stale_leader_remark(self.run.world());
            return Err(InputError::AlreadyPreempted { remark });
        }
        self.selected = None;
        self.scheduler
            .set_plan(&self.run, self.virtual_time(), steps);
        self.take_next_step()
    }

    /// Applies `actions` now, as one undo group, stopping at the first one that fails.
    pub(in crate::app) fn apply_group(&mut self, actions: &[Action]) -> Result<(), InputError> {
        let (before, now) = (self.run.step_number(), self.virtual_time());
        let result = actions
            .iter()
            .try_for_each(|action| self.apply_action(action, now));
        self.run.group_steps_since(before);
        self.refresh();
        result
    }

    /// Applies `action`. In timed mode, it happens at the virtual `time` unless that has passed.
    fn apply_action(&mut self, action: &Action, time: Option<Duration>) -> Result<(), InputError> {
        let is_recorded = self.scheduler.is_recorded_step(&self.run, action);
        let starts_branch = self.run.next_action().is_some_and(|next| next != action);
        self.run
            .apply_at_time(time.unwrap_or_default(), action.clone())?;
        // A new step may coincide with one of an earlier branch, which must not resume.
        if !is_recorded {
            self.run.clear_redo();
        }
        self.reveal_participants(action);
        if starts_branch
            && !is_recorded
            && let Some(step) = self.run.last_step()
        {
            let name = summarize_step(&self.view, step);
            self.run.set_branch_name(self.run.current_node_id(), &name);
        }
        Ok(())
    }

    pub(super) fn plan_next_step(&mut self) {
        self.scheduler.replan(&self.run);
        self.autoplay.waited = Duration::ZERO;
        if let Some(action) = self.scheduler.next_action().cloned() {
            self.reveal_participants(&action);
        }
    }

    /// Shows who takes part in `action`. A page's picture has no row for a role that it omits, and
    /// a plot needs no more boxes.
    fn reveal_participants(&mut self, action: &Action) {
        match &self.origin {
            None => self.view.reveal_participants(action),
            Some(frame) if frame.timed_part.is_some() => {}
            Some(_) => {
                for process in action.involved_processes() {
                    self.view.reveal_like_peers(process);
                    if !matches!(process, ProcessId::Client(_)) && !self.view.shows_process(process)
                    {
                        self.leave_page_picture();
                    }
                }
            }
        }
    }

    /// Switches from the picture of a lesson's page, if it has one, to that of the sandbox.
    fn leave_page_picture(&mut self) {
        if self.origin.take().is_some() {
            self.view.reveal_everything();
        }
    }
}

// The settings of free play: autoplay, timed mode, the options, and starting over with them.
impl Session {
    pub(super) fn is_timed(&self) -> bool {
        self.run.clock().is_some()
    }

    pub(in crate::app) fn is_timed_free_play(&self) -> bool {
        self.guide.is_none() && self.is_timed()
    }

    pub(in crate::app) const fn autoplay_mut(&mut self) -> &mut Autoplay {
        &mut self.autoplay
    }

    /// Turns timed mode on and starts autoplay, or turns both off.
    pub(in crate::app) fn toggle_timed_mode(&mut self) -> Result<(), InputError> {
        let timing = (!self.is_timed()).then(|| self.timing.clone());
        self.autoplay.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    /// Switches to the next back-off policy, and returns it.
    pub(in crate::app) fn cycle_back_off_policy(&mut self) -> Result<BackOff, InputError> {
        self.timing = self.active_timing().ok_or(InputError::NotTimed)?;
        self.timing.back_off = self.timing.back_off.next();
        self.set_timing(Some(self.timing.clone()))?;
        Ok(self.timing.back_off)
    }

    pub(in crate::app) fn options_menu_values(&self, shows_outcome: bool) -> OptionsMenuValues {
        OptionsMenuValues {
            cluster: self.run.world().cluster(),
            protocol: self.protocol_options().clone(),
            is_timed: self.is_timed(),
            timing: self.active_timing().unwrap_or_else(|| self.timing.clone()),
            reconfiguration: None,
            shows_outcome,
        }
    }

    /// Applies the protocol and timing options, but not the cluster.
    pub(in crate::app) fn apply_options(
        &mut self,
        values: &OptionsMenuValues,
    ) -> Result<(), InputError> {
        let mut actions = self.actions_to_set(&values.protocol);
        if let Some(change) = values.reconfiguration {
            let world = self.run.world();
            let reconfiguration =
                next_client_request(world).zip(world.suggested_reconfiguration(change));
            let (request, op) = reconfiguration.ok_or(InputError::CannotReconfigure)?;
            actions.push(Action::Request(request.client, op));
        }
        self.timing = values.timing.clone();
        let timing = values.is_timed.then(|| values.timing.clone());
        if timing != self.active_timing() {
            self.set_timing(timing)?;
        }
        self.apply_group(&actions)
    }

    /// Returns to the start, and keeps the current options and timing. Space then starts a new
    /// branch instead of repeating the recorded steps.
    pub(super) fn reset(&mut self) -> Result<(), InputError> {
        let (options, timing) = (self.protocol_options().clone(), self.active_timing());
        self.run.jump_to_step(self.first_step());
        self.run.clear_redo();
        self.set_timing(timing)?;
        self.apply_group(&self.actions_to_set(&options))
    }

    /// Returns a new sandbox for `cluster`, with the current options and timing.
    pub(in crate::app) fn fresh_sandbox(&self, cluster: Cluster) -> Result<Self, InputError> {
        let options = self.protocol_options().clone();
        let mut sandbox = Self::from_setup(Setup::new(cluster, options))?;
        sandbox.timing = self.timing.clone();
        sandbox.set_timing(self.active_timing())?;
        Ok(sandbox)
    }

    fn actions_to_set(&self, options: &ProtocolOptions) -> Vec<Action> {
        let changes = OptionChange::between(self.protocol_options(), options);
        changes.into_iter().map(Action::SetOption).collect()
    }

    fn protocol_options(&self) -> &ProtocolOptions {
        &self.run.world().context().options
    }

    fn active_timing(&self) -> Option<TimingSettings> {
        self.run.clock().map(Clock::settings).cloned()
    }

    fn set_timing(&mut self, timing: Option<TimingSettings>) -> Result<(), InputError> {
        if timing.is_some() != self.is_timed() {
            self.leave_page_picture();
        }
        self.run.set_timing(timing)?;
        self.refresh();
        Ok(())
    }
}
