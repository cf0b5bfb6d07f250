//! Moves a label along its wire.
//!
//! A step is taken at once, and animated afterward. While its message travels to the receiver, the
//! screen shows the state before the step. Then the new messages travel to where they will wait.

use ratatui::layout::{Position, Rect};

use super::channel::{Route, middle};
use super::labels::{MessageLabel, PlacedLabel};
use super::lane::LaneMessage;
use super::stack::LabelSpot;
use crate::tui::scene::picture::{MessageView, Motion};

/// A label moves this many cells sideways in the time it takes to move one row. If a row took no
/// longer than a cell, the label would cross the lane too fast to be seen.
const COLUMN_MOVES_PER_ROW_MOVE: usize = 4;

/// A label at its current position in the animation.
pub(super) struct MovingLabel {
    pub(super) label: PlacedLabel,
    /// Whether to hide the label at its resting place. This is `false` if the message leaves or
    /// joins a shared label, such as `p2a slots 1–3`, which stays in place.
    pub(super) replaces_resting_label: bool,
}

/// Returns the animated label for `spot`, if a message is moving to or from that spot. `resting` is
/// the label that normally sits there. The moving label skips `delivered_y`, the row of the
/// delivered label.
pub(super) fn moving_label(
    spot: &LabelSpot<'_>,
    resting: &PlacedLabel,
    delivered_y: Option<u16>,
) -> Option<MovingLabel> {
    let motion = spot.message.label.picture.motion?;
    let message = &moving_message(motion, spot.message.view())?;
    let replaces_resting_label = message == spot.message.view();
    let mut label = if replaces_resting_label {
        resting.clone()
    } else {
        MessageLabel { message, ..spot.message.label }.place(spot.area)
    };

    let route = spot.route.or_else(|| direct_route(&spot.message))?;
    let mut path = route.cells();
    if spot.message.label.is_at_sender() {
        path.reverse();
    }
    let resting_point = Position::new(route.foot.x, label.area.y);
    let resting_index = path.iter().position(|position| *position == resting_point)?;
    let Position { x, mut y } = match motion {
        Motion::LeavingSender { progress } => position_along(&path[..=resting_index], progress)?,
        Motion::ArrivingAtReceiver { progress, .. } => {
            position_along(&path[resting_index..], progress)?
        }
    };
    if Some(y) == delivered_y {
        y = resting_point.y.clamp(y.saturating_sub(1), y + 1);
    }
    // Keep the same horizontal offset from the route that the resting label has.
    let x = (x + label.area.x).saturating_sub(resting_point.x);
    label.area = Rect { x, y, ..label.area }.clamp(spot.message.column.lane);
    Some(MovingLabel { label, replaces_resting_label })
}

/// Returns the message that is moving to or from the label of `owner`, if any.
fn moving_message<'a>(motion: Motion<'_>, owner: &MessageView<'a>) -> Option<MessageView<'a>> {
    let unmerged = |envelope| MessageView { envelope, merged_slots: Vec::new(), ..*owner };
    match (motion, owner.newly_merged_message) {
        (Motion::ArrivingAtReceiver { .. }, _) => owner.is_next.then(|| unmerged(owner.envelope)),
        (Motion::LeavingSender { .. }, Some(envelope)) => Some(unmerged(envelope)),
        (Motion::LeavingSender { .. }, None) => owner.is_just_sent.then(|| owner.clone()),
    }
}

/// Returns the route for the moving label of a message that has no wire.
fn direct_route(message: &LaneMessage<'_>) -> Option<Route> {
    let (rows, foot_x) = (message.column.rows(), middle(message.column.area));
    let port = Position::new(message.hub.map_or(foot_x, middle), rows.last()?.y);
    Some(Route { tree: 0, port, bus_y: port.y, foot: Position::new(foot_x, rows.first()?.y) })
}

/// Returns the cell that an animation along `positions` has reached at `progress`, from 0.0 to 1.0.
fn position_along(positions: &[Position], progress: f32) -> Option<Position> {
    let mut position_per_tick = Vec::new();
    for row in positions.chunk_by(|first, second| first.y == second.y) {
        position_per_tick.extend(std::iter::repeat_n(row[0], COLUMN_MOVES_PER_ROW_MOVE - 1));
        position_per_tick.extend(row);
    }
    let index = (position_per_tick.len() as f32 * progress) as usize;
    position_per_tick.get(index).or(position_per_tick.last()).copied()
}
