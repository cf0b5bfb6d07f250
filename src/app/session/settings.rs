//! The settings of free play: autoplay, timed mode, the options, and starting over with them.

use crate::app::InputError;
use crate::app::option_values::OptionsMenuValues;
use crate::protocol::{Cluster, ProtocolOptions};
use crate::sim::{
    Action, BackOff, Clock, OptionChange, Setup, TimingSettings, next_client_request,
};

use super::Session;
use super::autoplay::Autoplay;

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
