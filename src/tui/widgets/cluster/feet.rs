//! Places the *feet* of a lane's wires: the ends at the boxes beside which their messages wait.
//!
//! ```text
//!             │               │                   │    ╏         │
//!     1▾ L0 p1a(0.0)          │  5▾ L1 p1a(0.1)───┤    ╏  3▾ L0 p1a(0.0)
//!             │               ├──2▾ L0 p1a(0.0)   │    ╏         │
//!             ▼               ▼                   ▼    ╏         ▼
//! ╭──── one tree ───────╮    ╭───── two trees ─────╮  ╭─ a tree and a trail ─╮
//! ```
//!
//! A tree that owns all labels of a column takes its middle. Otherwise it takes the left edge or, if
//! the column's other tree lies further left, the right edge. There is no room for a third.
//! The trail of a delivered message may take the left edge even with the column to itself.

use itertools::Itertools;
use ratatui::layout::Rect;

use super::channel::{Foot, Tree, TreeKind, faces, middle};
use super::delivered::DeliveredLabel;
use super::lane::{Course, LaneMessage, TreeId};

/// In a lower lane, a wire beside two labels is too short to show which of them it belongs to.
const MIN_ROWS_TO_PASS_A_LABEL: u16 = 3;

/// What the feet of a lane depend on.
pub(super) struct Feet<'a> {
    /// The messages that have a label, each with the index of its tree if it has a wire.
    pub(super) messages: Vec<(LaneMessage<'a>, Option<usize>)>,
    pub(super) delivered: Option<DeliveredLabel<'a>>,
}

impl<'a> Feet<'a> {
    /// Returns a [`Tree`] for each of `ids`, or `None` if a column has no room for a foot. One more
    /// tree follows if a delivered label without a wire needs a place at its hub.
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

    /// Returns a tree that puts the label where its sender's column begins, or else where its hub
    /// does.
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

    fn foot(&self, message: &LaneMessage<'_>, tree: usize) -> Option<Foot> {
        let (column, edges @ [left_edge, right_edge]) =
            (message.column.area, message.column.edges());
        let fixed = |x| Foot { x, column, may_slide: false };
        // The label of a delivered request starts with the arrowhead at its foot.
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
            // A trail that is straight at the left edge leaves the most room for other ports.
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
        // Waiting wires keep to the side of their hubs. A trail takes the side away from the other
        // tree's bus, which it would have to cross.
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
