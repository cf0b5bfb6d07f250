//! What tells a sandbox from an experiment.

use crate::lesson::LessonFrame;
use crate::timeline::Replay;

/// Where a run of free play comes from. Any but a sandbox is an *experiment*, which first appeared
/// at step `start`. Stepping back from there closes it.
#[derive(Clone)]
pub(super) enum Origin {
    Sandbox,
    /// The user has left the script of a lesson at `frame`.
    Page {
        start: u32,
        frame: Box<LessonFrame>,
        /// Whether it is still drawn like that frame, and not like the sandbox.
        keeps_picture: bool,
    },
    /// The program has made the run, in answer to a question.
    Answer {
        start: u32,
    },
}

impl Origin {
    /// Returns the step at which an experiment first appeared, or `None` for a sandbox.
    pub(super) const fn start(&self) -> Option<u32> {
        match *self {
            Self::Sandbox => None,
            Self::Page { start, .. } | Self::Answer { start } => Some(start),
        }
    }

    pub(super) fn frame(&self) -> Option<&LessonFrame> {
        match self {
            Self::Page { frame, .. } => Some(frame),
            Self::Sandbox | Self::Answer { .. } => None,
        }
    }

    /// Returns the frame whose picture is kept.
    pub(super) fn picture(&self) -> Option<&LessonFrame> {
        self.frame().filter(|_| {
            matches!(
                self,
                Self::Page {
                    keeps_picture: true,
                    ..
                }
            )
        })
    }

    /// Translates the step numbers into those of `replay`, at whose current step it now starts.
    pub(super) fn carry_over_to(&mut self, replay: &Replay) {
        self.start_at(replay.run.step_number());
        if let Self::Page { start, frame, .. } = self {
            let earlier = replay.steps_before.get(frame.first_step as usize - 1);
            frame.first_step = earlier.unwrap_or(start) + 1;
        }
    }

    pub(super) const fn start_at(&mut self, step: u32) {
        match self {
            Self::Sandbox => {}
            Self::Page { start, .. } | Self::Answer { start } => *start = step,
        }
    }
}
