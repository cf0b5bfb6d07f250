//! A demo: the playback of recorded steps, such as a counterexample.

use std::time::Duration;

use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::check_intent_available;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::narration::{SpoilerLevel, ViewOptions};
use crate::sim::{Action, Clock};
use crate::timeline::{BugFreeReplayPlan, RunTree};

use super::autoplay::{Autoplay, STEP_INTERVAL};
use super::interactive_run::{InteractiveRun, JumpDestination};
use super::scratch::ScratchScreen;
use super::{ScreenHeading, TextPanel};

/// Plays a script, and then shows a conclusion. The script never changes: an input that would leave
/// it opens a [`ScratchScreen`] on top.
pub struct DemoScreen {
    /// The script is the current branch.
    pub(super) run: InteractiveRun,
    /// The text to show after the last step, in Markdown.
    conclusion: String,
    autoplay: Autoplay,
}

impl DemoScreen {
    /// Creates a demo of the steps that are recorded ahead in `run`.
    pub fn new(title: &str, run: RunTree, view: ViewOptions, conclusion: String) -> Self {
        Self {
            run: InteractiveRun::new(title, run, view),
            conclusion,
            autoplay: Autoplay::default(),
        }
    }

    /// Creates a demo of the first faulty step of `faulty` in correct Paxos. Its
    /// view is unrestricted.
    pub(in crate::app) fn new_bug_free_replay(
        faulty: &RunTree,
        mut view: ViewOptions,
    ) -> Result<Self, InputError> {
        let BugFreeReplayPlan {
            mut run,
            actions,
            restored_rule,
        } = BugFreeReplayPlan::new(faulty).ok_or(InputError::NoFaultyStep)?;
        run.queue_actions(actions)?;
        view.reveal_everything();
        let conclusion = format!("The rule that prevents this failure: {restored_rule}.");
        Ok(Self::new("Replay without the bug", run, view, conclusion))
    }

    /// Returns the run.
    pub const fn run_tree(&self) -> &RunTree {
        &self.run.tree
    }

    /// Returns the view model for this run.
    pub fn view_model(&self) -> RunViewModel<'_> {
        self.run_scene().into()
    }

    pub(super) const fn is_autoplaying(&self) -> bool {
        self.autoplay.is_playing
    }

    fn is_over(&self) -> bool {
        self.run_tree().steps_ahead() == 0
    }

    pub(super) fn heading(&self) -> ScreenHeading {
        ScreenHeading {
            title: self.autoplay.title_with_speed(&self.run.title),
            ..ScreenHeading::default()
        }
    }

    pub(super) fn text_panel(&self) -> TextPanel {
        TextPanel::from_markdown(if self.is_over() { &self.conclusion } else { "" })
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let spoiler_level = if self.is_over() {
            SpoilerLevel::All
        } else {
            SpoilerLevel::Nothing
        };
        let presentation = PresentationMode::Interactive {
            shows_digits: false,
            spoiler_level,
            now: self.run_tree().clock().map(Clock::now),
        };
        let next_action = self.run_tree().next_action().cloned();
        self.run.run_scene(next_action, presentation)
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let has_bug = check_intent_available(Intent::ReplayWithoutBug, &self.view_model()).is_ok();
        vec![
            KeyHint::labeled(Intent::Step, if self.is_over() { "done" } else { "step" }),
            KeyHint::new(Intent::Back),
            self.autoplay.key_hint(),
            KeyHint::new(Intent::ReplayWithoutBug).relevant_if(has_bug),
            KeyHint::new(Intent::FaultMenu),
            KeyHint::new(Intent::NextPanel),
        ]
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        match intent {
            Intent::Autoplay => self.autoplay.is_playing ^= true,
            Intent::Faster => return Ok(self.autoplay.speed_up()),
            Intent::Slower => return Ok(self.autoplay.slow_down()),
            _ => return self.pause_and_handle_intent(intent),
        }
        Ok(None)
    }

    fn pause_and_handle_intent(&mut self, intent: Intent) -> UpdateResult {
        self.pause();
        match intent {
            Intent::Step | Intent::Confirm | Intent::Advance => {
                let has_stepped = self.run.replay_next_step();
                Ok((!has_stepped).then_some(AppEvent::CloseScreen(CloseReason::Closed)))
            }
            Intent::Timed => {
                let scratch = self.scratch_copy().with_timed_autoplay()?;
                Ok(Some(AppEvent::OpenScreen(scratch.into())))
            }
            _ => self.run.event_for_intent(intent),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        self.pause();
        let scripted_delivery = match self.run_tree().next_action() {
            Some(Action::Deliver(envelope)) => Some(envelope),
            _ => None,
        };
        match event {
            ScreenEvent::Deliver(envelope) if Some(&envelope) == scripted_delivery => {
                self.run.replay_next_step();
            }
            ScreenEvent::GoTo(JumpDestination::Node(end)) if end != self.run.tree.branch_end() => {
                return self.scratch_copy().open_after_event(event);
            }
            ScreenEvent::GoTo(destination) => self.run.go_to(destination)?,
            ScreenEvent::RenameRun(title) => self.run.title = title,
            _ => return self.scratch_copy().open_after_event(event),
        }
        Ok(None)
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due.
    pub(super) fn tick_autoplay(&mut self, elapsed: Duration) {
        if self.is_autoplaying() {
            self.autoplay.add_elapsed_time(elapsed);
        }
        while self.autoplay.waited >= STEP_INTERVAL {
            self.autoplay.waited -= STEP_INTERVAL;
            let has_stepped = self.run.replay_next_step();
            if !has_stepped || self.run.shows_new_violation() {
                self.pause();
            }
        }
    }

    const fn pause(&mut self) {
        self.autoplay.is_playing = false;
        self.autoplay.waited = Duration::ZERO;
    }

    fn scratch_copy(&self) -> ScratchScreen {
        ScratchScreen::new(
            &self.run.title,
            self.run.tree.clone(),
            self.run.view.clone(),
        )
    }
}
