//! The inputs of a view model: what a screen presents, and what the user changes about it.

use std::time::Duration;

use crate::app::digit_keys::DigitKeys;
use crate::lesson::LessonFrame;
use crate::narration::{SpoilerLevel, ViewOptions};
use crate::sim::{Action, Envelope, Machine};
use crate::timeline::RunTree;

/// A run as a screen presents it.
pub(in crate::app) struct RunScene<'a> {
    pub(in crate::app) run: &'a RunTree,
    pub(in crate::app) view: ViewOptions,
    /// Empty on screens where the user can't pick a message.
    pub(in crate::app) digit_keys: DigitKeys,
    /// The action that Space applies.
    pub(in crate::app) next_action: Option<Action>,
    pub(in crate::app) presentation: PresentationMode<'a>,
}

/// The purpose for which a run is shown, which decides how much of it is revealed.
pub(in crate::app) enum PresentationMode<'a> {
    /// A run that the user controls.
    Interactive {
        shows_digits: bool,
        spoiler_level: SpoilerLevel,
        /// The virtual time in timed mode.
        now: Option<Duration>,
    },
    /// A frame of a lesson on screen.
    Lesson(&'a LessonFrame),
    /// A frame of a lesson on paper.
    Handout(&'a LessonFrame),
    /// A state on its own, without any sign of the steps before and after it.
    Figure {
        spoiler_level: SpoilerLevel,
        shows_votes: bool,
    },
    /// An illustration of a menu item, with only the messages that the last step sent.
    Preview,
}

/// The user's preferences and current interaction, which apply on top of any [`RunScene`].
#[derive(Default)]
pub(in crate::app) struct UserViewState {
    pub(in crate::app) hides_stale_messages: bool,
    pub(in crate::app) prompt: Option<PromptTargets>,
    /// Progress of the step animation, from 0.0 to 1.0.
    pub(in crate::app) animation_progress: Option<f32>,
}

/// The targets that an open prompt marks in the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PromptTargets {
    /// The message that Enter would confirm.
    Message(Envelope),
    /// Nodes or servers.
    Machines {
        /// The valid targets.
        candidates: Vec<Machine>,
        /// The targets that Enter would confirm.
        selected: Vec<Machine>,
    },
}

impl PresentationMode<'_> {
    pub(super) const fn is_interactive(&self) -> bool {
        matches!(self, Self::Interactive { .. })
    }

    /// Returns `true` if the last step of `run` is narrated and highlighted.
    pub(super) fn shows_last_step(&self, run: &RunTree, view: &ViewOptions) -> bool {
        match self {
            Self::Lesson(frame) | Self::Handout(frame) => frame.narrates_last_step,
            Self::Figure { .. } => false,
            Self::Interactive { .. } | Self::Preview => {
                let message = run.last_action().and_then(Action::envelope);
                message.is_none_or(|message| view.shows_message(message))
            }
        }
    }

    pub(super) const fn spoiler_level(&self) -> SpoilerLevel {
        match self {
            Self::Interactive { spoiler_level, .. } | Self::Figure { spoiler_level, .. } => {
                *spoiler_level
            }
            Self::Lesson(frame) | Self::Handout(frame) => frame.spoiler_level,
            Self::Preview => SpoilerLevel::Page,
        }
    }
}
