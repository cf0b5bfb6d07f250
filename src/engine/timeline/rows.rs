//! Assigns a row on screen to each message in flight, so that its label doesn't jump as other
//! messages come and go.
//!
//! A message's label is drawn beside its [anchor](anchor_in_flight), and starts with its
//! [digit](super::digits). A digit keeps its row for as long as its anchor stays the same. An
//! acceptor's reply inherits the digit of the request, so it appears where the request was:
//!
//! ```text
//!  2▾ L1 p1a(0.1)                         2▴ A0→L1 p1b(0.1, [])
//!  1▾ L0 p2a(⟨0.0, 1, A⟩)     press 2     1▾ L0 p2a(⟨0.0, 1, A⟩)
//! ╭ Acceptor A0 ──────────╮              ╭ Acceptor A0 ──────────╮
//! ```
//!
//! This module also decides when there are too many labels to read. The screen then draws most of
//! the messages at the acceptors as dots.
//!
//! The rows are stored with each state, so a state looks the same after an undo or a jump.

use itertools::Itertools;

use super::digits::Digits;
use crate::engine::protocol::ProcessId;
use crate::engine::sim::Envelope;

/// The number of labels that fit above an acceptor on a screen of 30 rows.
const ROWS_PER_PROCESS: u8 = 4;
/// With more than this many digits in use, there are too many labels to read. Six digits cover two
/// broadcasts to three acceptors.
const MAX_UNCROWDED_DIGITS: usize = 6;

/// The row of each digit, and whether there are too many labels to read.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LabelRows {
    /// The anchor and the row of each digit. `None` if the digit is unused, or if its anchor has no
    /// free row.
    places: [Option<(ProcessId, u8)>; 9],
    is_crowded: bool,
}

impl LabelRows {
    /// Returns the row of `digit` (1 to 9), if it has one. Row 0 is the first to be filled.
    pub(crate) fn of(&self, digit: u8) -> Option<u8> {
        self.places[usize::from(digit) - 1].map(|(_, row)| row)
    }

    /// Returns `true` if there are too many messages in flight to show all their labels.
    pub(crate) const fn is_crowded(&self) -> bool {
        self.is_crowded
    }

    /// Returns the rows for the next state, given that state's `digits`.
    pub(super) fn updated_for(&self, digits: &Digits) -> Self {
        let anchors = digits.envelopes().map(|envelope| envelope.map(anchor_in_flight));
        let is_acceptor = |process: &ProcessId| matches!(process, ProcessId::Acceptor(_));
        let has_too_many_digits = anchors.iter().flatten().count() > MAX_UNCROWDED_DIGITS;
        let digits_share_an_acceptor =
            || !anchors.into_iter().flatten().filter(is_acceptor).all_unique();
        // Once `is_crowded` is set, it stays set until each acceptor is the anchor of at most one
        // digit. If the flag were cleared as soon as the number of digits fell back to the limit,
        // the screen would flicker between labels and dots.
        let crowd_persists = self.is_crowded && digits_share_an_acceptor();
        let is_crowded = has_too_many_digits || crowd_persists;
        let has_crowd_ended = self.is_crowded && !is_crowded;

        let mut places = self.places;
        for (place, anchor) in places.iter_mut().zip(anchors) {
            place.take_if(|(old_anchor, _)| {
                let has_left_anchor = Some(*old_anchor) != anchor;
                // While `is_crowded` is set, the screen ignores the stored rows at the acceptors,
                // and draws an acceptor's only label in row 0. When the flag is cleared, store row
                // 0 for that label, so that the label doesn't jump to another row.
                let needs_first_row = has_crowd_ended && is_acceptor(old_anchor);
                has_left_anchor || needs_first_row
            });
        }
        for (index, anchor) in anchors.into_iter().enumerate() {
            if let (None, Some(anchor)) = (places[index], anchor) {
                places[index] = (0..ROWS_PER_PROCESS)
                    .map(|row| (anchor, row))
                    .find(|place| !places.contains(&Some(*place)));
            }
        }
        Self { places, is_crowded }
    }
}

/// Returns the *anchor* of a message in flight: the process beside which the message is drawn.
///
/// The anchor is normally the receiver. An acceptor's reply is anchored at the acceptor instead, so
/// that the reply appears in the same place as the request that it answers.
pub const fn anchor_in_flight(envelope: &Envelope) -> ProcessId {
    match envelope.from {
        ProcessId::Acceptor(_) => envelope.from,
        ProcessId::Client(_) | ProcessId::Replica(_) | ProcessId::Leader(_) => envelope.to,
    }
}
