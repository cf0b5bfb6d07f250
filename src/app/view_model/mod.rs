//! The view model: everything the widgets need to draw a run, independent of input and layout.
//!
//! A screen describes its run as a [`RunScene`], and the app adds the [`UserViewState`]. The model
//! built from the two answers questions about the messages, the processes and the progress of the
//! run.

mod messages;
mod processes;
mod progress;
mod scene;

use std::time::Duration;

use crate::app::digit_keys::DigitKeys;
use crate::lesson::{FrameKind, TimedPart};
use crate::narration::{SpoilerLevel, ViewOptions};
use crate::sim::format::format_count;
use crate::sim::{Action, Clock, State, Step, World};
use crate::timeline::RunTree;

pub use messages::{MessageState, MessageView};
pub use processes::{ClientCommandProgress, ClientCommandStatus, ElectionCountdown, NodeBadge};
pub use scene::PromptTargets;
pub(super) use scene::{PresentationMode, RunScene, UserViewState};

use messages::visible_messages;

/// The view model for a run.
pub struct RunViewModel<'a> {
    /// The run.
    pub run: &'a RunTree,
    /// The fields and concepts that are visible.
    pub view: ViewOptions,
    presentation: PresentationMode<'a>,
    next_action: Option<Action>,
    messages: Vec<MessageView>,
    user: UserViewState,
}

impl<'a> RunViewModel<'a> {
    pub(super) fn new(scene: RunScene<'a>, user: UserViewState) -> Self {
        let messages = visible_messages(&scene, &user);
        let next_action = match &user.prompt {
            Some(PromptTargets::Message(envelope)) => Some(Action::Deliver(envelope.clone())),
            _ => scene.next_action,
        };
        Self {
            run: scene.run,
            view: scene.view,
            presentation: scene.presentation,
            next_action,
            messages,
            user,
        }
    }

    /// Returns the model of the same state for a figure: it has no digits, no selection and no
    /// highlights, and includes the stale messages.
    #[must_use]
    pub fn into_figure(self) -> Self {
        let presentation = PresentationMode::Figure {
            spoiler_level: self.spoiler_level(),
            shows_votes: self.shows_votes(),
        };
        Self::from(RunScene {
            run: self.run,
            view: self.view,
            digit_keys: DigitKeys::default(),
            next_action: None,
            presentation,
        })
    }

    /// Returns the current state of the run.
    pub fn state(&self) -> &'a State {
        self.run.state()
    }

    /// Returns the cluster in the current state.
    pub fn world(&self) -> &'a World {
        self.run.world()
    }

    /// Returns the action that Space applies, or the delivery of the message that a prompt
    /// suggests.
    pub const fn next_action(&self) -> Option<&Action> {
        self.next_action.as_ref()
    }

    /// Returns the targets of the open prompt.
    pub const fn prompt_targets(&self) -> Option<&PromptTargets> {
        self.user.prompt.as_ref()
    }

    /// Returns the progress of the step animation, from 0.0 to 1.0, or `None` if it isn't running.
    pub const fn animation_progress(&self) -> Option<f32> {
        self.user.animation_progress
    }

    /// Returns the virtual time in timed mode. During autoplay it runs ahead of the last step's
    /// time.
    pub fn virtual_time(&self) -> Option<Duration> {
        match self.presentation {
            PresentationMode::Interactive { now, .. } => now,
            _ => self.run.clock().map(Clock::now),
        }
    }

    /// Returns `true` if the user controls the run, rather than paging through a lesson.
    pub const fn is_interactive(&self) -> bool {
        self.presentation.is_interactive()
    }

    /// Returns how much may be revealed about what happens next.
    pub const fn spoiler_level(&self) -> SpoilerLevel {
        self.presentation.spoiler_level()
    }

    /// Returns `true` if messages show their digits.
    pub const fn shows_message_digits(&self) -> bool {
        match (&self.user.prompt, &self.presentation) {
            (Some(PromptTargets::Message(_)), _) => true,
            (_, PresentationMode::Interactive { shows_digits, .. }) => *shows_digits,
            // A written solution refers to messages by number.
            (_, PresentationMode::Handout(frame)) => matches!(frame.kind, FrameKind::Task(_)),
            _ => false,
        }
    }

    /// Returns `true` if the vote grid may be shown.
    pub const fn shows_votes(&self) -> bool {
        match self.presentation {
            PresentationMode::Lesson(frame) | PresentationMode::Handout(frame) => {
                frame.shows_vote_table
            }
            PresentationMode::Figure { shows_votes, .. } => shows_votes,
            _ => true,
        }
    }

    /// Returns `true` if the text is the point of the frame, and the cluster only illustrates it.
    pub const fn is_statement(&self) -> bool {
        matches!(self.presentation, PresentationMode::Lesson(frame) if frame.is_statement)
    }

    /// Returns the part of a timed experiment that the lesson shows, if any.
    pub fn timed_part(&self) -> Option<&'a TimedPart> {
        match self.presentation {
            PresentationMode::Lesson(frame) | PresentationMode::Handout(frame) => {
                frame.timed_part.as_deref()
            }
            PresentationMode::Interactive { .. }
            | PresentationMode::Preview
            | PresentationMode::Figure { .. } => None,
        }
    }

    /// Returns the figures of [`Self::timed_part`] so far, the most important first.
    pub fn timed_part_figures(&self) -> Option<Vec<String>> {
        let (start, clock) = (self.timed_part()?.interval.start, self.run.clock()?);
        let measured = clock.measure(start..clock.now());
        let [from, to] = [start, clock.now()].map(|time| time.as_secs_f64());
        let mut figures = vec![format!(
            "{from:.0}-{to:.0} s: {:.1} commands/s",
            measured.throughput
        )];
        figures.extend(
            measured
                .median_latency
                .map(|time| format!("latency {} ms", time.as_millis())),
        );
        figures.push(format!(
            "longest gap {:.1} s",
            measured.longest_gap.as_secs_f64()
        ));
        if measured.elections > 0 {
            figures.push(format_count(measured.elections, "election", "elections"));
        }
        figures.push(format!(
            "leader {:.0}% busy",
            measured.leader_utilization * 100.0
        ));
        Some(figures)
    }

    /// Returns the last step, if it is narrated and highlighted.
    fn highlighted_step(&self) -> Option<&'a Step> {
        let is_shown = self.presentation.shows_last_step(self.run, &self.view);
        self.run.last_step().filter(|_| is_shown)
    }
}

/// Builds the model without any of the user's preferences.
impl<'a> From<RunScene<'a>> for RunViewModel<'a> {
    fn from(scene: RunScene<'a>) -> Self {
        Self::new(scene, UserViewState::default())
    }
}
