//! Decides *what* is drawn in a lane: which messages get a label, and which get a wire.
//!
//! Messages *claim* room in order of importance. A claim is granted if the lane can still be
//! [arranged](Arrangement::new) with it, and is never taken back. A message in flight that gets no
//! label is a dot.

use itertools::Itertools;

use super::arrangement::{Arrangement, Contents};
use super::delivered::{self, Turn};
use super::lane::{Course, Lane, LaneMessage, TreeId};
use super::stack::WantedLabel;
use crate::tui::scene::picture::{Prominence, Stroke};

/// In a lower lane, a bus would take the only row that a second label could have.
const MIN_ROWS_FOR_BROADCAST_FIRST: u16 = 3;
/// Two broadcasts to three acceptors. If a lane has more labels, and they have several hubs, only
/// those that the narration is about get wires.
const MAX_WIRES_OF_SEVERAL_HUBS: usize = 6;

/// Grants as many claims as fit in `lane`. Returns `None` if it has no row even for dots.
pub(super) fn arrange_by_importance<'a>(lane: &Lane<'a>) -> Option<Arrangement<'a>> {
    use WaitingLabels::{MayMove, Stay};
    let mut granted = Granted::nothing(lane)?;
    let labels = wanted_labels(lane);
    let (highlighted, other_labels): (Vec<_>, Vec<_>) =
        labels.iter().partition(|label| label.message.view().prominence <= Prominence::Highlighted);
    let delivered_label =
        |turn| delivered::widths_to_claim(lane, turn).into_iter().map(Claim::DeliveredLabel);

    granted.claim(MayMove, highlighted.into_iter().map(Claim::Label));
    granted.claim(MayMove, delivered_label(Turn::BeforeBroadcast));
    granted.claim(MayMove, broadcast_ahead_of_other_labels(lane, &labels));
    granted.claim(MayMove, delivered_label(Turn::BeforeLabels));
    granted.claim(MayMove, other_labels.into_iter().map(Claim::Label));
    granted.claim(
        if lane.picture.folds_crowds { Stay } else { MayMove },
        delivered_label(Turn::BeforeWires),
    );
    for (rank, wires) in wire_claims(&granted.arrangement) {
        let is_main_event = matches!(rank, WireRank::NewBroadcast | WireRank::ImportantTrail);
        granted.claim(if is_main_event { MayMove } else { Stay }, wires);
    }
    granted.claim(Stay, delivered_label(Turn::Last));
    Some(granted.arrangement)
}

/// Something to add to the [`Contents`] of a lane.
enum Claim<'a> {
    Label(WantedLabel<'a>),
    /// At least this many cells for the label of the delivered message.
    DeliveredLabel(u16),
    /// A wire for each label of a tree that has this stroke, or one that stands out more.
    Wires(TreeId, Stroke),
    /// Some labels of a tree together with their wires.
    Broadcast(TreeId, Vec<WantedLabel<'a>>),
}

/// Whether a claim may push labels to other rows in free play, where they should stay put from step
/// to step. On a page, it always may.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WaitingLabels {
    MayMove,
    Stay,
}

/// The claims that have been granted so far, and their arrangement.
struct Granted<'l, 'a> {
    lane: &'l Lane<'a>,
    contents: Contents<'a>,
    arrangement: Arrangement<'a>,
}

impl<'l, 'a> Granted<'l, 'a> {
    fn nothing(lane: &'l Lane<'a>) -> Option<Self> {
        let contents = Contents::default();
        Some(Self { lane, arrangement: Arrangement::new(lane, &contents)?, contents })
    }

    /// Grants each of the `claims` that still fits.
    fn claim(&mut self, labels: WaitingLabels, claims: impl IntoIterator<Item = Claim<'a>>) {
        let may_move = labels == WaitingLabels::MayMove || !self.lane.picture.mode.is_free_play();
        for claim in claims {
            let contents = claim.added_to(self.contents.clone());
            if let Some(arrangement) = Arrangement::new(self.lane, &contents)
                && (may_move || arrangement.keeps_rows_of(&self.arrangement))
            {
                (self.contents, self.arrangement) = (contents, arrangement);
            }
        }
    }
}

/// Returns the labels that have a chance of a row, the most prominent first.
fn wanted_labels<'a>(lane: &Lane<'a>) -> Vec<WantedLabel<'a>> {
    // A lane of one row may hold two labels side by side.
    let max_per_stack = lane.area.height.max(2).into();
    let messages = lane.stacks.iter().flat_map(|stack| stack.iter().take(max_per_stack));
    messages
        .filter(|message| message.view().prominence < Prominence::Folded)
        .sorted_by_key(|message| message.view().prominence)
        .map(|message| WantedLabel::new(*message))
        .collect()
}

/// Returns the claim of a broadcast that has just been sent to one label and a wire at each
/// acceptor. Whoever reads a page or picks a message needs all labels more than any wire, and gets
/// `None`.
fn broadcast_ahead_of_other_labels<'a>(
    lane: &Lane<'a>,
    labels: &[WantedLabel<'a>],
) -> Option<Claim<'a>> {
    if !lane.picture.folds_crowds || lane.area.height < MIN_ROWS_FOR_BROADCAST_FIRST {
        return None;
    }
    let broadcast = labels.iter().filter(|label| label.message.is_in_new_broadcast());
    let one_per_column =
        broadcast.unique_by(|label| label.message.column.area).copied().collect_vec();
    Some(Claim::Broadcast(one_per_column.first()?.message.tree()?, one_per_column))
}

/// Returns the claims of each tree that has a label in `arrangement`, the most important tree
/// first. If a tree doesn't fit as a whole, its trail or its heavy wires still may, so they ask
/// first.
fn wire_claims<'a>(arrangement: &Arrangement<'a>) -> Vec<(WireRank, Vec<Claim<'a>>)> {
    let labeled =
        arrangement.spots().map(|spot| spot.message).sorted_by_key(WireRank::of).collect_vec();
    let is_thicket = labeled.len() > MAX_WIRES_OF_SEVERAL_HUBS
        && !labeled.iter().map(|message| message.hub).all_equal();
    let only_waits =
        |rank: &WireRank| matches!(rank, WireRank::WaitingRequest | WireRank::WaitingReply);
    let claims_of_tree = |best: &LaneMessage<'_>| {
        let tree = best.tree()?;
        let members = labeled.iter().filter(|message| message.tree() == Some(tree));
        let strokes = members.filter_map(LaneMessage::stroke).sorted().dedup();
        Some((WireRank::of(best), strokes.map(|stroke| Claim::Wires(tree, stroke)).collect()))
    };
    let trees = labeled.iter().unique_by(|message| message.tree()).filter_map(claims_of_tree);
    trees.filter(|(rank, _)| !(is_thicket && only_waits(rank))).collect()
}

/// The order in which wires are claimed. A tree ranks as high as its best wire.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum WireRank {
    Selected,
    NewBroadcast,
    /// Its note leaves its label no room to name the receiver.
    NewRejection,
    /// It is highlighted or next.
    PointedOut,
    ImportantTrail,
    JustSent,
    WaitingRequest,
    RoutineTrail,
    WaitingReply,
}

impl WireRank {
    fn of(message: &LaneMessage<'_>) -> Self {
        let view = message.view();
        if view.is_just_delivered() {
            if delivered::is_important(message) { Self::ImportantTrail } else { Self::RoutineTrail }
        } else if view.prominence == Prominence::Selected {
            Self::Selected
        } else if message.is_in_new_broadcast() {
            Self::NewBroadcast
        } else if view.is_just_sent && view.is_rejection() {
            Self::NewRejection
        } else if view.prominence <= Prominence::MilestoneSubject {
            Self::PointedOut
        } else if view.is_just_sent {
            Self::JustSent
        } else if message.course() == Course::FromHub {
            Self::WaitingRequest
        } else {
            Self::WaitingReply
        }
    }
}

impl<'a> Claim<'a> {
    fn added_to(self, mut contents: Contents<'a>) -> Contents<'a> {
        match self {
            Self::Label(label) => contents.add_label(label),
            Self::DeliveredLabel(width) => contents.widen_delivered_label(width),
            Self::Wires(tree, stroke) => contents.add_wires(tree, stroke),
            Self::Broadcast(tree, labels) => {
                contents.add_wires(tree, Stroke::Thin);
                for label in labels {
                    contents.add_label(label);
                }
            }
        }
        contents
    }
}
