//! Sorts the messages of a picture into [lanes](super#glossary), and finds the column, the hub and
//! the tree of each message.

use itertools::Itertools;
use ratatui::layout::Rect;
use rustc_hash::FxHashMap;

use super::labels::{MessageLabel, WireState};
use super::lane_column::LaneColumn;
use super::layout::ClusterLayout;
use crate::engine::protocol::ProcessId;
use crate::tui::scene::picture::{ClusterPicture, MessageView, Prominence, Rejection, Stroke};

/// The maximum number of folded messages in a [quiet](Lane::is_quiet) lane, except in a duel. With
/// three acceptors, a takeover leaves up to four messages. In a busier race, the descriptions would
/// press against the arrowheads of a broadcast.
const MAX_FOLDED_IN_QUIET_LANE: usize = 4;
/// The same maximum in a [duel](ClusterPicture::is_duel), in which two leaders may each have a
/// folded message at each of three acceptors. With more messages, the descriptions would run
/// together.
const MAX_FOLDED_IN_QUIET_LANE_OF_DUEL: usize = 6;

/// The messages of one lane, on one side of a partition.
pub(super) struct Lane<'a> {
    pub(super) picture: &'a ClusterPicture<'a>,
    pub(super) area: Rect,
    /// The message that the last step delivered.
    pub(super) delivered: Option<LaneMessage<'a>>,
    /// The other messages, column by column. Within a column, the most prominent comes first.
    pub(super) stacks: Vec<Vec<LaneMessage<'a>>>,
    /// Whether only a few messages are folded. Two dots in one column can then each get a
    /// description without cluttering the picture.
    pub(super) is_quiet: bool,
}

/// A message that has a column, but no row yet.
#[derive(Clone, Copy)]
pub(super) struct LaneMessage<'a> {
    pub(super) label: MessageLabel<'a>,
    pub(super) column: LaneColumn,
    pub(super) hub: Option<Rect>,
    /// Whether the hub is the only box in its row.
    is_hub_alone: bool,
    /// The message's position in the order of [`ClusterPicture::messages`], which starts with the
    /// oldest message in flight. The rank is unique, so it also identifies the message.
    pub(super) age_rank: usize,
}

/// What the wires of one tree have in common.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct TreeId {
    pub(super) hub: Rect,
    pub(super) is_hub_alone: bool,
    pub(super) course: Course,
    rejection: Option<Rejection>,
}

/// Which way a message goes, as seen from its hub.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::enum_variant_names, reason = "`To` and `From` would suggest an envelope's ends")]
pub(super) enum Course {
    /// The message has been delivered to the hub. Its label is at the port, so no other message can
    /// share its wire.
    AtHub,
    /// The message is on its way to the hub, like a p1b.
    ToHub,
    /// The message comes from the hub, like a p1a. It may be waiting or just delivered.
    FromHub,
}

impl<'a> Lane<'a> {
    /// Returns the lanes that have messages.
    pub(super) fn all(layout: &ClusterLayout<'a>) -> Vec<Self> {
        let messages = LaneMessage::all(layout).sorted_by_cached_key(|message| {
            (message.column.lane.as_position(), message.column.area.x, message.sort_key())
        });
        let lanes = messages.as_slice().chunk_by(|one, other| one.column.lane == other.column.lane);
        lanes.map(Self::new).collect()
    }

    fn new(messages: &[LaneMessage<'a>]) -> Self {
        let (mut delivered, waiting): (Vec<_>, Vec<LaneMessage<'_>>) =
            messages.iter().partition(|message| message.label.message.is_just_delivered());
        let stacks = waiting.chunk_by(|one, other| one.column.area == other.column.area);
        let folded =
            waiting.iter().filter(|message| message.view().prominence == Prominence::Folded);
        let picture = messages[0].label.picture;
        let max_folded = if picture.is_duel {
            MAX_FOLDED_IN_QUIET_LANE_OF_DUEL
        } else {
            MAX_FOLDED_IN_QUIET_LANE
        };
        Self {
            is_quiet: folded.count() <= max_folded,
            picture,
            area: messages[0].column.lane,
            delivered: delivered.pop(),
            stacks: stacks.map(<[_]>::to_vec).collect(),
        }
    }

    /// Returns `true` if any message waits in `column`.
    pub(super) fn has_stack_in(&self, column: LaneColumn) -> bool {
        self.stacks.iter().any(|stack| stack[0].column.area == column.area)
    }
}

impl<'a> LaneMessage<'a> {
    /// Returns the messages of the picture with their columns. Skips a message if it is merged into
    /// the label of another, or if neither its sender nor its receiver has a box.
    pub(super) fn all(layout: &ClusterLayout<'a>) -> impl Iterator<Item = Self> {
        // Hundreds of messages may wait on one link, so its column is cached.
        let mut places = FxHashMap::default();
        let messages = layout.picture.messages.iter().filter(|message| message.has_own_label());
        messages.enumerate().filter_map(move |(age_rank, message)| {
            let place = places.entry((message.envelope.from, message.envelope.to, message.state));
            let (column, hub) = (*place.or_insert_with(|| {
                let column = LaneColumn::of(layout, message)?;
                Some((column, column.hub(layout, message.envelope)))
            }))?;
            let label = MessageLabel {
                message,
                anchor: column.process,
                direction: column.direction_of(message.envelope),
                picture: layout.picture,
                wire: WireState::NotConsidered,
            };
            let in_row_of_hub =
                layout.nodes.iter().filter(|node| hub.is_some_and(|hub| node.box_area.y == hub.y));
            Some(Self { label, column, hub, is_hub_alone: in_row_of_hub.count() <= 1, age_rank })
        })
    }

    pub(super) const fn view(&self) -> &'a MessageView<'a> {
        self.label.message
    }

    pub(super) fn course(&self) -> Course {
        match (self.label.is_at_sender(), self.view().is_just_delivered()) {
            (true, true) => Course::AtHub,
            (true, false) => Course::ToHub,
            (false, _) => Course::FromHub,
        }
    }

    pub(super) fn stroke(&self) -> Option<Stroke> {
        self.label.picture.stroke(self.view())
    }

    /// Returns the tree of the message's wire, or `None` if the message has no hub or the picture
    /// gives it no wire.
    pub(super) fn tree(&self) -> Option<TreeId> {
        self.stroke()?;
        Some(TreeId {
            hub: self.hub?,
            is_hub_alone: self.is_hub_alone,
            course: self.course(),
            rejection: self.view().rejection,
        })
    }

    /// Returns `true` if a leader has just sent the message to an acceptor, and the message can
    /// have a wire.
    pub(super) fn is_in_new_broadcast(&self) -> bool {
        let is_to_acceptor = matches!(self.view().envelope.to, ProcessId::Acceptor(_));
        self.view().is_just_sent && is_to_acceptor && self.tree().is_some()
    }

    /// Returns a key that sorts the most prominent message first. Ties go to a message whose
    /// assigned row exists in this lane, and then to a message with a digit.
    fn sort_key(&self) -> impl Ord + use<> {
        let MessageView { prominence, assigned_row, digit, .. } = *self.view();
        let has_row = assigned_row.is_some_and(|row| u16::from(row) < self.column.lane.height);
        (prominence, !has_row, digit.is_none())
    }
}

impl PartialEq for LaneMessage<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.age_rank == other.age_rank
    }
}
