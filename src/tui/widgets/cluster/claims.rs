//! Decides which messages of a [lane](super#glossary) get a label, and which get a wire.
//!
//! The lane starts with a dot for every message in flight. Labels and wires are then added one
//! claim at a time, in order of importance. A claim is granted if the lane can still be
//! [arranged](Arrangement::new) with it. A later claim may move what has been granted, but never
//! removes it.
//!
//! The delivered label makes several claims. See [`delivered`] for an overview.

use itertools::Itertools;

use super::arrangement::{Arrangement, Contents};
use super::channel::Plan;
use super::delivered;
use super::lane::{Course, Lane, LaneMessage, TreeId};
use super::stack::WantedLabel;
use crate::tui::scene::picture::{Prominence, Stroke};

/// The minimum lane height at which a new broadcast gets its wires before other messages get their
/// labels. With fewer rows, the broadcast's bus would take the only row left for a second label.
const MIN_ROWS_FOR_BROADCAST_FIRST: u16 = 3;
/// The width to keep free beside a label so that its hub still has room for a port. It covers the
/// hub's two corners, the port, and the space between the label and the port.
const WIDTH_FOR_A_PORT: u16 = 4;
/// If a lane has several hubs and more than this many labels, it omits the trees that rank as
/// [`WireRank::WaitingRequest`] or [`WireRank::WaitingReply`]. The limit allows for two broadcasts
/// to three acceptors.
const MAX_WIRES_OF_SEVERAL_HUBS: usize = 6;

/// Grants as many claims as fit in `lane`. Returns `None` if the lane has no row even for dots.
pub(super) fn arrange_by_importance<'a>(lane: &Lane<'a>) -> Option<Arrangement<'a>> {
    use MayMove::{LabelsAndWires, Nothing, Wires};
    let mut granted = Granted::nothing(lane)?;
    let labels = wanted_labels(lane);
    let (highlighted, other_labels): (Vec<_>, Vec<_>) =
        labels.iter().partition(|label| label.message.view().prominence <= Prominence::Highlighted);
    let important = lane.delivered.filter(delivered::is_important);
    let program_picks_messages = lane.picture.folds_crowds;

    granted.claim(LabelsAndWires, highlighted.into_iter().map(Claim::Label));
    granted.claim(LabelsAndWires, important.map(short_label));
    granted.claim(LabelsAndWires, broadcast_ahead_of_other_labels(lane, &labels));
    granted.claim(LabelsAndWires, important.and_then(complete_label));
    granted.claim(LabelsAndWires, other_labels.into_iter().map(Claim::Label));
    let for_delivered_label = if program_picks_messages { Wires } else { LabelsAndWires };
    granted.claim(for_delivered_label, lane.delivered.into_iter().flat_map(label_before_wires));
    for (rank, wires) in wire_claims(&granted.arrangement) {
        let may_move = match rank {
            WireRank::NewBroadcast | WireRank::ImportantTrail => LabelsAndWires,
            WireRank::RoutineTrail if program_picks_messages => Nothing,
            _ => Wires,
        };
        granted.claim(may_move, wires);
    }
    granted.claim(
        Wires,
        important.map(|message| Claim::DeliveredLabel(message.label.compact_width())),
    );
    Some(granted.arrangement)
}

/// Returns a claim for a short label of the `delivered` message, such as `▲ A0 p1b(0.1,…A)`.
fn short_label(delivered: LaneMessage<'_>) -> Claim<'_> {
    Claim::DeliveredLabel(delivered.label.short_width())
}

/// Returns a claim for a label with the complete contents of the `delivered` message, such as
/// `▲ A0 p1b(0.1,⟨0.0,1,A⟩)`.
///
/// Returns `None` if that label would leave its hub no room for a port, because the hub would then
/// lose all its other wires. This exception doesn't apply if the user is reading a page or picking
/// messages, because the contents then matter more than the wires.
fn complete_label(delivered: LaneMessage<'_>) -> Option<Claim<'_>> {
    let width = delivered.label.min_complete_width();
    let fills_hub = delivered.course() == Course::AtHub
        && delivered.hub.is_some_and(|hub| width + WIDTH_FOR_A_PORT > hub.width);
    (!(fills_hub && delivered.label.picture.folds_crowds)).then_some(Claim::DeliveredLabel(width))
}

/// Returns the delivered label's second round of claims, made after the waiting labels and before
/// the wires.
///
/// A message that is neither prominent nor chosen by the user claims only enough for `▲A0 p1b`. Its
/// contents therefore never displace a wire.
fn label_before_wires(delivered: LaneMessage<'_>) -> Vec<Claim<'_>> {
    let mut claims = vec![Claim::DeliveredLabel(delivered.label.min_uncut_width())];
    if delivered.view().prominence <= Prominence::DeliveredByUser {
        claims.push(short_label(delivered));
        claims.extend(complete_label(delivered));
    }
    claims
}

/// Something to add to the [`Contents`] of a lane.
enum Claim<'a> {
    Label(WantedLabel<'a>),
    /// At least this many cells for the label of the delivered message.
    DeliveredLabel(u16),
    /// Wires for the tree's labeled messages. The [`Stroke`] is the least important one to include,
    /// so `Heavy` covers the dashed and heavy wires, but not the thin ones.
    Wires(TreeId, Stroke),
    /// Some labels of a tree together with their wires.
    Broadcast(TreeId, Vec<WantedLabel<'a>>),
}

/// What a new claim may move, among the waiting labels and wires granted earlier.
///
/// The limit applies only in free play, where labels and wires should stay in place from step to
/// step. On a page or in a task, a claim may move anything.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MayMove {
    LabelsAndWires,
    /// Wires may take a detour, but each label keeps its row.
    Wires,
    Nothing,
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
        Some(Self {
            lane,
            arrangement: Arrangement::new(lane, &contents, Plan::default())?,
            contents,
        })
    }

    /// Grants each of the `claims` that still fits, using the first [`Plan`] that works.
    fn claim(&mut self, may_move: MayMove, claims: impl IntoIterator<Item = Claim<'a>>) {
        for claim in claims {
            let contents = claim.added_to(self.contents.clone());
            let plans = contents.plans(self.lane);
            let mut arrangements =
                plans.filter_map(|plan| Arrangement::new(self.lane, &contents, plan));
            if let Some(arrangement) = arrangements.find(|new| self.allows(new, may_move)) {
                (self.contents, self.arrangement) = (contents, arrangement);
            }
        }
    }

    /// Returns `true` if the `new` arrangement moves no more than `may_move` permits.
    fn allows(&self, new: &Arrangement<'_>, may_move: MayMove) -> bool {
        let current = &self.arrangement;
        match may_move {
            _ if !self.lane.picture.mode.is_free_play() => true,
            MayMove::LabelsAndWires => true,
            MayMove::Wires => new.keeps_rows_of(current),
            MayMove::Nothing => new.keeps_rows_of(current) && new.keeps_wires_of(current),
        }
    }
}

/// Returns the candidates for a label, the most prominent first. Folded messages are left out, and
/// each column has only as many candidates as could fit in it.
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

/// Returns a claim for the broadcast that a leader has just sent: one label and one wire for each
/// acceptor.
///
/// Returns `None` if there is no such broadcast, or if the lane has too few rows. Also returns
/// `None` if the user is reading a page or picking messages, because labels then matter more than
/// wires.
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

/// Returns the claims for the wires of each tree that has a label in `arrangement`, the most
/// important tree first.
///
/// A tree makes one claim per stroke, in the order dashed, heavy, thin. That way, its trail or its
/// heavy wires can be drawn even if the whole tree doesn't fit.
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

/// The order in which wires are claimed. A tree has the rank of its most important wire.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum WireRank {
    Selected,
    NewBroadcast,
    /// A rejection that has just been sent. Its note, such as "rejects 0.0", can leave no room in
    /// the label for the receiver's name. Only a wire then shows where the rejection is going.
    NewRejection,
    /// A message that is highlighted, or is the next to be delivered.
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
