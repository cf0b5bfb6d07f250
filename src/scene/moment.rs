//! The input from which a scene is made.

use std::collections::BTreeSet;
use std::time::Duration;

use super::picture::Motion;
use crate::narration::ViewOptions;
use crate::sim::{Action, Clock, Envelope, Machine};
use crate::timeline::RunTree;

/// No box on screen has room for more entries of a list, and on paper they would fill a page.
const MAX_LIST_ENTRIES: usize = 32;

/// A state of a run, and what the user is doing with it.
#[derive(Clone)]
pub struct Moment<'a> {
    /// The run, at that state.
    pub run: &'a RunTree,
    /// The fields and concepts that are visible.
    pub view: &'a ViewOptions,
    /// How many entries of each list the boxes get. Formatting them is most of the cost of a scene.
    pub max_list_entries: usize,
    /// The virtual time in timed mode. During autoplay it runs ahead of the last step's time.
    pub now: Option<Duration>,
    /// Whether autoplay is on.
    pub is_playing: bool,
    /// The action that Space applies.
    pub next_action: Option<&'a Action>,
    /// Whether the user has asked to be told what that action will lead to.
    pub wants_outcome: bool,
    /// What the user is picking, with the arrow keys or in a prompt.
    pub selection: Option<Selection<'a>>,
    /// Whether the user is choosing messages instead of watching them, and so needs all their labels.
    pub wants_labels: bool,
    /// The animation, or `None` if the picture is still.
    pub motion: Option<Motion<'a>>,
}

/// The things in the cluster that the user is picking from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selection<'a> {
    /// The message that Enter would confirm.
    Message(&'a Envelope),
    /// Nodes or servers.
    Machines {
        /// The valid targets.
        candidates: &'a [Machine],
        /// The targets that Enter would confirm.
        selected: BTreeSet<Machine>,
    },
}

impl<'a> Moment<'a> {
    /// Returns the current state of `run`, at rest and with no next step.
    pub fn new(run: &'a RunTree, view: &'a ViewOptions) -> Self {
        Self {
            run,
            view,
            max_list_entries: MAX_LIST_ENTRIES,
            now: run.clock().map(Clock::now),
            is_playing: false,
            next_action: None,
            wants_outcome: false,
            selection: None,
            wants_labels: false,
            motion: None,
        }
    }

    /// Returns the message that moves next: the one that is already on its way, the one that the user
    /// has selected, or else the one that Space delivers.
    pub const fn next_message(&self) -> Option<&'a Envelope> {
        match (self.motion, &self.selection, self.next_action) {
            (Some(Motion::Arriving { envelope, .. }), ..) => Some(envelope),
            (_, Some(Selection::Message(envelope)), _) => Some(envelope),
            (_, _, Some(Action::Deliver(envelope))) => Some(envelope),
            _ => None,
        }
    }

    /// Returns `true` if steps follow each other too fast for any of them to be emphasized.
    pub(super) const fn is_clock_running(&self) -> bool {
        self.is_playing && self.now.is_some() && self.selection.is_none()
    }

    pub(super) const fn is_before_arrival(&self) -> bool {
        matches!(self.motion, Some(Motion::Arriving { .. }))
    }

    pub(super) const fn is_picking_message(&self) -> bool {
        matches!(self.selection, Some(Selection::Message(_)))
    }
}
