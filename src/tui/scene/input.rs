//! What a [`Scene`](super::Scene) is built from: a run, the kind of screen, and the user's
//! selection.

use std::collections::BTreeSet;
use std::time::Duration;

use super::picture::Motion;
use crate::engine::narration::ViewOptions;
use crate::engine::sim::{Action, Clock, Envelope, Machine};
use crate::engine::timeline::RunTree;
use crate::lesson::{LessonFrame, ShownRun, Task};

/// A state of a run, and what the user is doing with it.
#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct SceneInput<'a> {
    /// The run, positioned at the state to show.
    pub run: ShownRun<'a>,
    /// The fields and concepts that are visible.
    pub view: &'a ViewOptions,
    /// The kind of screen that shows the run.
    pub screen: ScreenKind<'a>,
    /// The virtual time in timed mode. During autoplay it runs ahead of the last step's time.
    pub now: Option<Duration>,
    /// Whether autoplay is on.
    pub is_playing: bool,
    /// The action that Space applies.
    pub next_action: Option<&'a Action>,
    /// Whether the user has just started a new branch, by taking a step that differs from the
    /// recorded next step.
    pub has_started_branch: bool,
    /// Whether to leave out the notes below the cluster, because they would distract from the run's
    /// captions.
    pub hides_notes: bool,
    /// Whether to leave out the verdict "may stall", because it would distract from the violation
    /// of safety that the run demonstrates.
    pub hides_risk_of_stall: bool,
    /// Whether the user has turned on the preview of the outcome of `next_action`.
    pub shows_outcome: bool,
    /// What the user is picking, with the arrow keys or in a prompt.
    pub selection: Option<Selection<'a>>,
    /// Whether the user is choosing by hand which messages to deliver, and so needs to read their
    /// labels.
    pub is_choosing_messages: bool,
    /// The animation, or `None` if the picture is still.
    pub motion: Option<Motion<'a>>,
}

/// The kinds of screen that show a run.
#[derive(Clone, Copy)]
pub enum ScreenKind<'a> {
    /// [Free play](crate::tui::app::Session). If the user came here from a lesson, this holds the
    /// page that they left.
    FreePlay(Option<SourcePage<'a>>),
    /// A lesson's task, until it is solved.
    Task {
        /// The frame that poses the task.
        frame: &'a LessonFrame,
        /// Whether the student has had a hint, or is now being told of a mistake.
        shows_hint_or_mistake: bool,
        /// Whether the task has just been reopened, with the moves from an earlier visit restored.
        is_resumed: bool,
    },
    /// Any other frame of a lesson, on screen or in a handout.
    Page(&'a LessonFrame),
}

/// The things in the cluster that the user is picking from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selection<'a> {
    /// The message that Enter would confirm, or `None` if a prompt suggests none.
    Message(Option<&'a Envelope>),
    /// The target of a prompt, such as the node to crash.
    Machines {
        /// The valid targets.
        candidates: &'a [Machine],
        /// The targets that Enter would confirm.
        selected: BTreeSet<Machine>,
    },
}

impl<'a> SceneInput<'a> {
    /// Returns the current state of `run` in a sandbox, with no animation and no next step.
    pub fn new(run: impl Into<ShownRun<'a>>, view: &'a ViewOptions) -> Self {
        let run = run.into();
        Self {
            run,
            view,
            screen: ScreenKind::FreePlay(None),
            now: run.clock().map(Clock::now),
            is_playing: false,
            next_action: None,
            has_started_branch: false,
            hides_notes: false,
            hides_risk_of_stall: false,
            shows_outcome: false,
            selection: None,
            is_choosing_messages: false,
            motion: None,
        }
    }

    /// Returns the input that shows `frame` as a [`ScreenKind::Page`], at the current state of
    /// `run`.
    pub fn for_page(run: &'a RunTree, frame: &'a LessonFrame) -> Self {
        Self { screen: ScreenKind::Page(frame), ..Self::new(run, &frame.view) }
    }

    /// Returns the task on screen, until it is solved.
    pub const fn open_task(&self) -> Option<&'a Task> {
        match self.screen {
            ScreenKind::Task { frame, .. } => frame.task(),
            ScreenKind::FreePlay(_) | ScreenKind::Page(_) => None,
        }
    }

    /// Returns the next message to be delivered. That is the message being animated, if there is
    /// one. Otherwise it is the user's selection or, without a selection, the message that Space
    /// delivers.
    pub const fn next_message(&self) -> Option<&'a Envelope> {
        if let Some(Motion::ArrivingAtReceiver { envelope, .. }) = self.motion {
            return Some(envelope);
        }
        if let Some(Selection::Message(envelope)) = self.selection {
            return envelope;
        }
        match self.next_action {
            Some(Action::Deliver(envelope)) => Some(envelope),
            _ => None,
        }
    }

    /// Returns `true` during autoplay in timed mode, when steps come too fast to follow.
    pub(super) const fn is_timed_autoplay(&self) -> bool {
        self.is_playing && self.now.is_some() && self.selection.is_none()
    }

    /// Returns `true` while a message is animated toward its receiver. `run` is then the state
    /// before that delivery.
    pub(super) const fn is_animating_delivery(&self) -> bool {
        matches!(self.motion, Some(Motion::ArrivingAtReceiver { .. }))
    }

    pub(super) const fn is_selecting_message(&self) -> bool {
        matches!(self.selection, Some(Selection::Message(_)))
    }
}

/// The lesson's page from which the user switched to free play.
#[derive(Clone, Copy)]
pub struct SourcePage<'a> {
    /// The frame at which the user left the lesson.
    pub frame: &'a LessonFrame,
    /// Whether the screen is still laid out like that frame, and not like the sandbox.
    pub keeps_page_layout: bool,
    /// Whether the user has yet to take a step. The change that opened the experiment doesn't
    /// count.
    pub is_at_start: bool,
}

impl SourcePage<'_> {
    /// Returns `true` if the last step of `run` is part of the page's setup. The page didn't
    /// narrate that step, so free play doesn't narrate it either.
    pub(super) fn is_last_step_page_setup(self, run: &RunTree) -> bool {
        self.is_at_start
            && !self.frame.narrates_last_step
            && run.last_action() == self.frame.run.last_action()
    }
}
