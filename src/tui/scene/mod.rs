//! Decides *what* a screen shows of a run. The widgets then decide what fits, and draw it.
//!
//! ```text
//! SceneInput ──▶ Scene::of ──▶ Scene ──▶ widgets
//! ```
//!
//! A *scene* is everything that a screen shows of a [run](crate::engine::timeline::RunTree). It
//! borrows the run, and doesn't depend on the size of the terminal. The main fields of a [`Scene`]
//! are:
//!
//! ```text
//!  Sandbox             step 15  ✓ safe  ✓ can decide    safety, progress
//! ╭ Leader L0 ───────────╮           A0 A1 A2
//! │ proposals: [⟨1, A⟩]  │     0.0 A ✓  ·  ·            votes
//! ╰──────────────────────╯
//!  1▴ A0→L0 p2b(0.0, 1)                                 picture (the boxes and messages)
//! ╭ Acceptor A0 ─────────╮
//! ╰──────────────────────╯
//!  A majority has to accept A before it is chosen.      text_placement (only in a lesson)
//!  Next: L0 receives p2b(0.0, 1) from A0.               narration
//! ```
//!
//! Start with `screens.rs`, which builds the scene for each kind of screen, and `story.rs`, which
//! decides which messages and changes to emphasize. The [`picture`] module defines the terms for
//! the parts of the drawn cluster.

pub mod box_contents;
mod boxes;
mod disclosure;
mod input;
mod messages;
pub mod picture;
mod queries;
mod rejection;
mod run_view;
mod screens;
mod status_lines;
mod story;
mod votes;
mod wires_and_tags;

pub use disclosure::Spoiler;
pub use input::{SceneInput, ScreenKind, Selection, SourcePage};
pub(crate) use messages::has_folded_crowd;
use picture::ClusterPicture;
pub use queries::{
    just_sent_messages, main_content, messages_by_box, reports_new_violation, shown_delivery,
};
pub use run_view::{RunView, displayed_messages};
pub use screens::home_menu_picture;
pub(crate) use status_lines::{Remedy, explain_stall, simplification_note};
pub use status_lines::{StatusLine, StatusLineTopic};
use story::Story;
pub use story::suggested_message;
pub use votes::vote_grid;

use crate::engine::narration::pseudocode::OwnerCode;
use crate::engine::narration::{ReportTable, SafetyStatus, VoteGrid};
use crate::engine::sim::{Action, ProgressVerdict};
use crate::lesson::format::SlotStripSpec;
use crate::lesson::{LessonFrame, TimedPart};

/// Everything that one screen shows of a run.
pub struct Scene<'a> {
    /// The drawn cluster: the boxes of the processes, and the messages.
    pub picture: ClusterPicture<'a>,
    /// The content in the middle of the screen.
    pub main_content: MainContent<'a>,
    /// The code in the page's panel, or `None` if there is no such panel or no handler is running.
    pub code: Option<OwnerCode>,
    /// Whether the page has a code panel. The panel's rows stay reserved during a step that runs no
    /// code.
    pub has_code_panel: bool,
    /// The replicas' logs, if a lesson's page draws them above the main content.
    pub slot_strip: Option<SlotStripSpec>,
    /// Where a lesson's text goes, or `None` if no rows are reserved for text.
    pub text_placement: Option<TextPlacement>,
    /// Whether the scene grows with the terminal, as the sandbox does. A slide has a maximum size.
    pub grows_with_terminal: bool,
    /// The vote grid, if there is one.
    pub votes: Option<VoteGrid>,
    /// The table of reports, in free play. If it fits, it takes the place of the vote grid.
    pub reports: Option<ReportTable>,
    /// Whether to add the log grid when free play keeps a lesson page's layout. The grid is needed
    /// if some replica's log is not shown in a box.
    pub shows_log_grid: bool,
    /// Whether any invariant is violated.
    pub safety: SafetyStatus,
    /// Whether the cluster can still decide, or `None` if that is hidden.
    pub progress: Option<ProgressVerdict>,
    /// A headline such as `slot 1: A is chosen`. It names the task's slot if there is one, and
    /// otherwise the most recently chosen slot.
    pub chosen_headline: Option<String>,
    /// The lines below the cluster, in order.
    pub narration: Vec<StatusLine>,
    /// How those lines are formatted.
    pub narration_style: NarrationStyle,
    /// The action that Space applies.
    pub next_action: Option<&'a Action>,
    /// The whole run, for the side panels and the log grid.
    pub run_view: RunView<'a>,
    /// What the picture emphasizes. It is stored so that a figure can be exported from this scene.
    story: Story<'a>,
}

/// The content in the middle of the screen.
#[derive(Clone, Copy)]
pub enum MainContent<'a> {
    /// The drawn cluster.
    Cluster,
    /// The plot of a lesson's timed run, above the drawn cluster.
    Plot(&'a TimedPart),
    /// The sequence diagram or the table of costs that this lesson frame asks for.
    SequenceOrCosts(&'a LessonFrame),
}

/// The place of a lesson's text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TextPlacement {
    /// Above the main content, because the text is the main part of the page.
    Above,
    /// Below the main content.
    Below,
    /// In the middle of a screen that has no cluster.
    Alone,
    /// There is no text, because the user has left a lesson's page for free play. The text's rows
    /// stay reserved, so that no box moves. The log and vote grids may use them.
    ReservedRowsBelow,
}

/// How the lines of narration are formatted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NarrationStyle {
    /// Each line starts with a prefix such as "Last:" or "Next:". At least two rows are reserved.
    Labeled,
    /// The lines have no prefix. One row is normally reserved, even if there are no lines.
    Sentences,
    /// Like `Sentences`, but without the last step, which the slide's text already describes.
    /// Screen readers still get that step.
    WithoutLastStep,
}

impl NarrationStyle {
    /// Returns `true` if `line` is drawn in this style.
    pub fn shows(self, line: &StatusLine) -> bool {
        self != Self::WithoutLastStep || line.topic != StatusLineTopic::Last
    }
}
