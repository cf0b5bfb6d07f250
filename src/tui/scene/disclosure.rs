//! How much a screen may tell the user.
//!
//! The sandbox hides nothing. A lesson shows less, because a statement such as "the cluster is
//! stuck" could answer an open exercise or mention things that haven't been taught yet.

use super::input::{SceneInput, ScreenKind};
use crate::engine::narration::{HideableConcept, ViewOptions};

/// What a screen shows besides the state of the cluster.
#[derive(Clone, Copy)]
pub(super) struct Disclosure {
    pub(super) detail: DetailLevel,
    /// What the side panels must not give away.
    pub(super) spoiler: Option<Spoiler>,
    /// Whether the "Next:" line says what the step will lead to.
    pub(super) shows_outcome: bool,
    /// Whether the screen may report that the cluster is stuck, and why.
    pub(super) shows_progress: bool,
    /// Whether to add notes, such as that a replica is lagging.
    pub(super) shows_notes: bool,
}

/// What the screen must not give away, because a student has yet to find it out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Spoiler {
    /// The solution of a task, which the model checker could give away.
    Solution,
    /// The answer to a question, which even marking a rejection or a quorum could give away.
    Answer,
}

/// Whether a screen mentions what its [`ViewOptions`] hide.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum DetailLevel {
    /// Every violated invariant is reported.
    Full,
    /// Agreement is the only invariant whose violation is reported. A step that acts on a hidden
    /// message is not reported.
    Simplified,
}

impl DetailLevel {
    pub(super) fn of(view: &ViewOptions) -> Self {
        if view.shows_concept(HideableConcept::SandboxDetails) {
            Self::Full
        } else {
            Self::Simplified
        }
    }
}

impl Disclosure {
    pub(super) fn of(input: &SceneInput<'_>) -> Self {
        let detail = match input.screen {
            // Report everything once the user has left a lesson's page for free play, because the
            // user now picks the steps.
            ScreenKind::FreePlay(Some(page)) if page.keeps_page_layout => DetailLevel::Full,
            _ => DetailLevel::of(input.view),
        };
        match input.screen {
            ScreenKind::FreePlay(page) => Self {
                detail,
                spoiler: None,
                shows_outcome: input.shows_outcome,
                // Hide the verdict on progress if the user came from an exercise, because "stuck"
                // could be the answer.
                shows_progress: !page.is_some_and(|page| page.frame.is_exercise()),
                shows_notes: detail == DetailLevel::Full,
            },
            ScreenKind::Task { shows_hint_or_mistake, .. } => Self {
                detail,
                spoiler: Some(Spoiler::Solution),
                shows_outcome: shows_hint_or_mistake,
                shows_progress: false,
                shows_notes: shows_hint_or_mistake && detail == DetailLevel::Full,
            },
            ScreenKind::Page(frame) => Self {
                detail,
                spoiler: frame.is_exercise().then_some(Spoiler::Answer),
                shows_outcome: false,
                shows_progress: false,
                shows_notes: false,
            },
        }
    }
}
