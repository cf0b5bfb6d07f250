//! The one place that decides what each kind of screen may show.
//!
//! A lesson's author picks the fields and concepts, which are in the [`ViewOptions`].

use crate::lesson::{FrameKind, LessonFrame};
use crate::narration::{HideableConcept, ViewOptions};

/// What a screen may show besides the fields and messages of its [`ViewOptions`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Shows {
    /// The digits and the Next line, which are there if the user picks the steps.
    pub controls: bool,
    /// What could answer an open question: rejections, who has a quorum, whether anything is chosen.
    pub verdicts: bool,
    /// What could solve an open task: the outcome of a step, and the model checker.
    pub outcomes: bool,
    /// Remarks on the cluster, and violations of invariants other than agreement.
    pub remarks: bool,
    /// The standing verdict on progress.
    pub progress: bool,
    /// The vote grid.
    pub votes: bool,
    /// The last step, in words and highlights.
    pub last_step: bool,
    /// Whether the user picks from a simplified picture, whose room goes to the messages.
    pub favors_messages: bool,
}

impl Shows {
    /// Returns what free play shows. An experiment that `keeps_page` is drawn like its page, but
    /// narrated like the sandbox.
    pub(in crate::app) fn free_play(view: &ViewOptions, keeps_page: bool) -> Self {
        let is_simplified = !keeps_page && !view.shows_concept(HideableConcept::Details);
        Self {
            controls: true,
            verdicts: true,
            outcomes: true,
            remarks: !is_simplified,
            progress: true,
            votes: true,
            last_step: true,
            favors_messages: is_simplified,
        }
    }

    /// Returns what an open task shows. A learner who `has_had_help` sees the outcomes.
    pub(in crate::app) fn task(view: &ViewOptions, has_had_help: bool) -> Self {
        Self {
            outcomes: has_had_help,
            progress: false,
            ..Self::free_play(view, false)
        }
    }

    /// Returns what `frame` shows when it is read, on screen or on paper.
    pub(in crate::app) fn page(frame: &LessonFrame) -> Self {
        let is_open = matches!(frame.kind, FrameKind::Question(_) | FrameKind::Task(_));
        Self {
            controls: false,
            verdicts: !is_open,
            outcomes: !is_open,
            remarks: frame.view.shows_concept(HideableConcept::Details),
            progress: false,
            votes: frame.shows_vote_table,
            last_step: frame.narrates_last_step,
            favors_messages: false,
        }
    }

    /// Returns what a figure of this screen shows. It may be handed out before a task is solved,
    /// so it withholds the verdicts whenever the screen withholds the outcomes.
    pub(super) const fn figure(self) -> Self {
        Self {
            controls: false,
            verdicts: self.outcomes,
            last_step: false,
            favors_messages: false,
            ..self
        }
    }
}
