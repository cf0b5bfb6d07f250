//! The rows in which messages are drawn, so that a label stays put while other messages come and go.
//!
//! Like a digit, a row depends on the run alone, and not on the size of the screen.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::protocol::ProcessId;
use crate::sim::Envelope;

/// The height of the lane above the acceptors on the standard screen.
const ROWS: usize = 3;

/// The deliverable messages that have a row beside each process. The others wait for one.
#[derive(Clone, Debug, Default)]
pub(super) struct Rows(BTreeMap<ProcessId, [Option<Arc<Envelope>>; ROWS]>);

impl Rows {
    pub(super) fn of(&self, envelope: &Envelope) -> Option<usize> {
        let mut column = self.0.get(&waits_at(envelope))?.iter();
        column.position(|row| row.as_deref() == Some(envelope))
    }

    /// Gives `envelope` the first free row, unless it has a row or none is free.
    pub(super) fn offer(&mut self, envelope: &Arc<Envelope>) {
        let column = self.0.entry(waits_at(envelope)).or_default();
        if let Some(free) = column.iter().position(Option::is_none)
            && !column.iter().flatten().any(|holder| holder == envelope)
        {
            column[free] = Some(Arc::clone(envelope));
        }
    }

    /// Gives `reply` the row of `request`, if both wait beside the same process.
    pub(super) fn pass_on(&mut self, request: &Envelope, reply: &Arc<Envelope>) {
        if let Some(row) = self.of(request)
            && waits_at(request) == waits_at(reply)
            && self.of(reply).is_none()
        {
            self.0.entry(waits_at(reply)).or_default()[row] = Some(Arc::clone(reply));
        }
    }

    /// Frees the rows of the messages that don't satisfy `keeps_row`.
    pub(super) fn retain(&mut self, keeps_row: impl Fn(&Envelope) -> bool) {
        for row in self.0.values_mut().flatten() {
            row.take_if(|holder| !keeps_row(holder));
        }
    }
}

/// Returns the process beside which `envelope` is drawn while it can be delivered.
///
/// That is its receiver, except that an acceptor's reply stays where its request was.
pub const fn waits_at(envelope: &Envelope) -> ProcessId {
    match envelope.from {
        ProcessId::Acceptor(_) => envelope.from,
        ProcessId::Client(_) | ProcessId::Replica(_) | ProcessId::Leader(_) => envelope.to,
    }
}
