//! A [`Scene`] is what a screen shows of a run, as plain data that doesn't depend on its size.
//!
//! Start with `screens.rs`, which has one constructor for each kind of screen. They decide what it
//! shows, withholds and emphasizes. The widgets decide what fits, and how each of these looks.

mod history;
mod messages;
mod moment;
pub mod picture;
mod processes;
mod rows;
mod screens;
mod status_lines;

pub use history::{RunHistory, Secret, displayed_messages};
pub use moment::{Moment, Selection};
use picture::Picture;
pub use screens::SourcePage;
pub use status_lines::{StatusLine, StatusLineTopic};

use crate::lesson::{LessonFrame, TimedPart};
use crate::narration::pseudocode::ExecutedLine;
use crate::narration::{SafetyStatus, VoteTable};
use crate::sim::{Action, Progress};
use crate::syntax::SlotStripSpec;

/// Everything that one frame shows of a run.
pub struct Scene<'a> {
    /// The boxes, the messages and the wires.
    pub picture: Picture<'a>,
    /// What takes the middle of the screen.
    pub illustration: Illustration<'a>,
    /// The handlers that a page draws below the illustration. It is empty if no handler is running.
    pub code: Option<Vec<ExecutedLine>>,
    /// The strip of slots that a page draws above the illustration.
    pub slot_strip: Option<SlotStripSpec>,
    /// Where a lesson's text goes, or `None` if the grids may have its room.
    pub text: Option<TextPlacement>,
    /// Whether it stretches to any size, and gives its spare room to the panel, unlike a slide.
    pub fills_screen: bool,
    /// The vote grid, if there is one.
    pub votes: Option<VoteTable>,
    /// Whether the log grid goes beside the vote grid, in place of replicas that a page omits.
    pub shows_log: bool,
    /// The verdict on safety.
    pub safety: SafetyStatus,
    /// The verdict on progress, unless it is withheld.
    pub progress: Option<Progress>,
    /// The slot that was chosen last, as in `slot 1: A is chosen`, unless that is withheld.
    pub headline: Option<String>,
    /// The lines below the cluster, in order.
    pub narration: Vec<StatusLine>,
    /// How those lines are set.
    pub narration_style: NarrationStyle,
    /// The action that Space applies.
    pub next_action: Option<&'a Action>,
    /// The run, for the panels that scroll through it.
    pub history: RunHistory<'a>,
}

/// What takes the middle of the screen.
#[derive(Clone, Copy)]
pub enum Illustration<'a> {
    /// The picture.
    Cluster,
    /// The plot of a part of a timetable, above the picture.
    Plot(&'a TimedPart),
    /// The panels that this frame lists.
    Panels(&'a LessonFrame),
}

/// The place of a lesson's text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TextPlacement {
    /// Above the illustration, because the text is the point.
    Above,
    /// Below the illustration.
    Below,
    /// In the middle of a screen that has no cluster.
    Alone,
    /// The rows below the illustration have only the grids, so that no box moves when an experiment
    /// begins.
    Blank,
}

/// How the lines of narration are set.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NarrationStyle {
    /// With "Last:" and "Next:", in at least two rows.
    Labeled,
    /// As sentences, in at least one row.
    Sentences,
    /// Likewise, but only screen readers get the last step, which the page's text describes.
    WithoutLastStep,
}
