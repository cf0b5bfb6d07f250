//! The row in which each message waits, so that its label doesn't jump as others come and go.
//!
//! A row belongs to a digit, for as long as that digit stays beside the same process. An acceptor's
//! reply inherits the digit of its request, so it appears where the request was:
//!
//! ```text
//!  2▾ L1 p1a(0.1)                         2▴ p1b(0.1, []) to L1
//!  1▾ L0 p2a(⟨0.0, 1, A⟩)     press 2     1▾ L0 p2a(⟨0.0, 1, A⟩)
//! ╭ Acceptor A0 ──────────╮              ╭ Acceptor A0 ──────────╮
//! ```
//!
//! Like the digits, the rows are stored with each state, which therefore looks the same however the
//! user got to it.

use itertools::Itertools;

use super::digits::Digits;
use crate::engine::protocol::ProcessId;
use crate::engine::sim::Envelope;

/// The height of the lane above the acceptors on a screen of 30 rows.
const ROWS_PER_PROCESS: u8 = 4;
/// More digits than this are a crowd. It allows for two broadcasts to three acceptors.
const MAX_UNCROWDED_DIGITS: usize = 6;

/// The row of each digit, and whether the messages are a crowd.
#[derive(Clone, Copy, Debug, Default)]
pub struct Rows {
    /// The anchor and the row of each digit, unless it is unused or all rows there are taken.
    places: [Option<(ProcessId, u8)>; 9],
    is_crowded: bool,
}

impl Rows {
    /// Returns the row of `digit`. Row 0 is the first to be filled.
    pub fn of(&self, digit: u8) -> Option<u8> {
        self.places[usize::from(digit) - 1].map(|(_, row)| row)
    }

    /// Returns `true` if too many messages are waiting for anyone to read them all.
    pub const fn is_crowded(&self) -> bool {
        self.is_crowded
    }

    /// Returns the rows of the next state, which has these `digits`.
    pub(super) fn followed_by(&self, digits: &Digits) -> Self {
        let anchors = digits.holders().map(|it| it.map(anchor_in_flight));
        let is_acceptor = |process: &ProcessId| matches!(process, ProcessId::Acceptor(_));
        // With a single threshold, the picture would flicker between labels and dots.
        let in_use = anchors.into_iter().flatten();
        let is_crowded = in_use.clone().count() > MAX_UNCROWDED_DIGITS
            || self.is_crowded && !in_use.filter(is_acceptor).all_unique();
        // A crowd leaves one label at each acceptor, which is drawn in the first row by then.
        let has_crowd_ended = self.is_crowded && !is_crowded;

        let mut places = self.places;
        for (place, anchor) in places.iter_mut().zip(anchors) {
            place.take_if(|(at, _)| Some(*at) != anchor || has_crowd_ended && is_acceptor(at));
        }
        for (index, anchor) in anchors.into_iter().enumerate() {
            if let (None, Some(anchor)) = (places[index], anchor) {
                let mut candidates = (0..ROWS_PER_PROCESS).map(|row| (anchor, row));
                places[index] = candidates.find(|place| !places.contains(&Some(*place)));
            }
        }
        Self { places, is_crowded }
    }
}

/// Returns the process beside which `envelope` waits while it can be delivered.
///
/// That is its receiver, except that an acceptor's reply stays where its request was.
pub const fn anchor_in_flight(envelope: &Envelope) -> ProcessId {
    match envelope.from {
        ProcessId::Acceptor(_) => envelope.from,
        ProcessId::Client(_) | ProcessId::Replica(_) | ProcessId::Leader(_) => envelope.to,
    }
}
