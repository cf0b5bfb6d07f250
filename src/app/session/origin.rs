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

    /// Translates the step numbers into those of `replay`.
    pub(super) fn carry_over_to(&mut self, replay: &Replay) {
        let translate = |step: u32| {
            let translated = replay.steps_before.get(step as usize).copied();
            translated.unwrap_or(u32::MAX).min(replay.run.step_number())
        };
        self.start_at(self.start().map_or(0, translate));
        if let Self::Page { frame, .. } = self {
            frame.first_step = translate(frame.first_step - 1) + 1;
        }
    }

    pub(super) const fn start_at(&mut self, step: u32) {
        match self {
            Self::Sandbox => {}
            Self::Page { start, .. } | Self::Answer { start } => *start = step,
        }
    }
}
