//! Mouse input, independent of the layout.

use crate::protocol::ProcessId;
use crate::sim::Envelope;

use super::key::Key;
use super::panel::PanelTab;

/// The target of a mouse click or a tap.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ClickTarget {
    /// An element that acts as a key press when clicked.
    Key(Key),
    /// A row of the open menu, by 0-based index.
    Row(usize),
    /// A tab of the panel.
    Tab(PanelTab),
    /// A message in flight.
    Message(Envelope),
    /// The box of a process.
    Node(ProcessId),
}
