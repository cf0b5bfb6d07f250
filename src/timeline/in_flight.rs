//! A message in flight, with what the screen needs to know of it.

use crate::sim::{Envelope, Relevance};

/// Equal messages in flight.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlightMessage {
    /// The message.
    pub envelope: Envelope,
    /// How many of it are in flight.
    pub copies: u32,
    /// The step that sent the newest of them; 0 if they were there before step 1.
    pub sent_at_step: u32,
    /// When it changes something.
    pub relevance: Relevance,
}
