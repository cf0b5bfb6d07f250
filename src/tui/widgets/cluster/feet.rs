//! Places the [feet](super#glossary) of a lane's wires, by choosing an `x` for each tree in each
//! column.
//!
//! ```text
//!             │               │                   │    ╏         │
//!     1▾ L0 p1a(0.0)          │  5▾ L1 p1a(0.1)───┤    ╏  3▾ L0 p1a(0.0)
//!             │               ├──2▾ L0 p1a(0.0)   │    ╏         │
//!             ▼               ▼                   ▼    ╏         ▼
//! ╭──── one tree ───────╮    ╭───── two trees ─────╮  ╭─ a tree and a trail ─╮
//! ```
//!
//! If all waiting labels of a column belong to one tree, that tree's foot is in the middle of the
//! column. Otherwise the first foot is at the left edge, and a second one is at the right edge.
//! There is no room for a third.
//!
//! The delivered message adds some special cases. See [`delivered`](super::delivered) for an
//! overview.

use itertools::Itertools;
use ratatui::layout::Rect;

use super::channel::{Foot, Tree, TreeKind, faces, middle};
use super::delivered::DeliveredLabel;
use super::lane::{Course, LaneMessage, TreeId};

/// The minimum lane height at which a solid wire may pass a label that doesn't belong to its tree.
/// With fewer rows, the wire is too short to show which label it belongs to.
const MIN_ROWS_TO_PASS_A_LABEL: u16 = 3;

/// The labels of a lane, which determine where its feet go.
pub(super) struct Feet<'a> {
    /// The messages that have a label, each with the index of its tree if it has a wire.
    pub(super) messages: Vec<(LaneMessage<'a>, Option<usize>)>,
    pub(super) delivered: Option<DeliveredLabel<'a>>,
}

impl<'a> Feet<'a> {
    /// Returns a [`Tree`] with its feet for each of `ids`. If the delivered label is at its hub and
    /// has no trail, an extra tree for that label comes last.
    ///
    /// Returns `None` if a column has no room for a foot.
    pub(super) fn trees<'t>(&self, ids: impl Iterator<Item = &'t TreeId>) -> Option<Vec<Tree>> {
        let mut trees = Vec::new();
        for (index, id) in ids.enumerate() {
            let feet: Option<Vec<_>> =
                self.members(index).map(|member| self.foot(member, index)).collect();
            let feet = feet?.into_iter().sorted_by_key(|foot| foot.x).dedup().collect();
            let is_new_broadcast = self.members(index).any(LaneMessage::is_in_new_broadcast);
            let kind = match id.course {
                Course::AtHub => self.delivered?.tree_kind(true),
                Course::FromHub if is_new_broadcast => TreeKind::NewBroadcast,
                Course::FromHub => TreeKind::Requests,
                Course::ToHub => TreeKind::Replies,
            };
            trees.push(Tree { hub: id.hub, is_hub_alone: id.is_hub_alone, kind, feet });
        }
        trees.extend(self.label_without_trail());
        Some(trees)
    }

    /// If the delivered label is at its hub and has no trail, returns a tree for that label. The
    /// tree has no wires.
    ///
    /// The tree's foot is a placeholder that tells `channel` where the label should start. If the
    /// left edge of the sender's column is across from the hub, the foot is at that edge. Otherwise
    /// it is at the hub's left end.
    fn label_without_trail(&self) -> Option<Tree> {
        let label @ DeliveredLabel { message, area_in_column, .. } = self.delivered?;
        if area_in_column.is_some() || !self.messages.contains(&(message, None)) {
            return None;
        }
        let (hub, [left_edge, _]) = (message.hub?, message.column.edges());
        let x = if faces(hub, left_edge) { left_edge } else { hub.x + 1 };
        let foot = Foot { x, column: message.column.area, may_slide: false };
        Some(Tree { hub, is_hub_alone: false, kind: label.tree_kind(false), feet: vec![foot] })
    }

    fn members(&self, tree: usize) -> impl Iterator<Item = &LaneMessage<'a>> {
        self.messages.iter().filter(move |(_, own)| *own == Some(tree)).map(|(message, _)| message)
    }

    /// Returns the foot of `tree` in the column of `message`, or `None` if there is no room for it.
    fn foot(&self, message: &LaneMessage<'_>, tree: usize) -> Option<Foot> {
        let (column, edges @ [left_edge, right_edge]) =
            (message.column.area, message.column.edges());
        let fixed = |x| Foot { x, column, may_slide: false };
        // A delivered request's label starts with the arrowhead of its trail, so the trail's foot
        // must be on the label's first cell. Any other tree uses the right edge.
        if let Some(DeliveredLabel { message: request, area_in_column: Some(label), .. }) =
            self.delivered
            && request.column.area == column
        {
            let is_same_tree = self.members(tree).contains(&request);
            let x = if is_same_tree { label.x } else { right_edge };
            return faces(column, x).then_some(fixed(x));
        }

        let in_column = self.messages.iter().filter(|(other, _)| other.column.area == column);
        let mut labels = in_column.clone().filter(|(other, _)| other.course() != Course::AtHub);
        let is_trail = message.course() == Course::AtHub;
        if labels.all(|(_, other_tree)| *other_tree == Some(tree)) {
            // Put the trail at the left edge if it can be straight there and the lane has other
            // labels. That leaves the most room at the hub for other ports.
            let makes_room = is_trail && self.messages.len() > 1 && faces(message.hub?, left_edge);
            return Some(Foot {
                x: if makes_room { left_edge } else { middle(column) },
                column,
                may_slide: true,
            });
        }
        if column.height < MIN_ROWS_TO_PASS_A_LABEL && !is_trail {
            return None;
        }
        let wired = in_column.filter_map(|(other, tree)| Some((other, (*tree)?)));
        // Decide which tree gets the left edge. Normally it is the tree whose hub is further left.
        // If one of the trees is the trail of a reply, compare the trees' columns instead. The
        // trail then gets the edge away from the other tree's bus, and doesn't have to cross it.
        let has_trail = wired.clone().any(|(other, _)| other.course() == Course::AtHub);
        let from_left = wired.sorted_by_key(|(other, tree)| {
            let columns =
                self.members(*tree).map(|member| member.column.area).fold(column, Rect::union);
            (other.hub.filter(|_| !has_trail).map(|hub| hub.x), middle(columns), other.course())
        });
        let index = from_left.map(|(_, tree)| tree).unique().position(|other| other == tree)?;
        edges.get(index).copied().map(fixed)
    }
}
