//! Where each message stands: at its receiver's box, in full, in a row of its own.

use std::collections::BTreeMap;

use ratatui::layout::{Margin, Rect};

use crate::app::RunViewModel;
use crate::protocol::ProcessId;
use crate::sim::{Envelope, Step};

use super::box_layout::{BoxEdge, BoxLayout, BoxSide, place_of};
use super::message_labels::{DeliveryStatus, MessageLabel, says_same};
use super::wrap_tight;

/// The columns of a digit, an arrowhead and a blank.
pub(super) const HEAD: u16 = 3;

/// In a longer run, a message that has waited for more steps may move.
const REMEMBERED_STEPS: usize = 200;

/// Where a message stands.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MessageAnchor {
    /// It has arrived: in the frame of its box, beside the name.
    InFrame,
    /// In the network, at this side of the box.
    Network(BoxSide),
}

/// A message with its place in the picture.
pub(super) struct PlacedMessage<'a> {
    pub(super) message: &'a MessageLabel,
    pub(super) place: &'a BoxLayout,
    pub(super) spot: MessageAnchor,
    /// Its text, in as many lines as it needs.
    pub(super) lines: Vec<String>,
    pub(super) area: Rect,
}

/// All messages that have room, and where others have none.
#[derive(Default)]
pub(super) struct MessageLayout<'a> {
    pub(super) placed: Vec<PlacedMessage<'a>>,
    left_out: Vec<BoxEdge<'a>>,
}

impl<'a> MessageLayout<'a> {
    /// Gives each message its place. The one that comes next is the first to choose.
    pub(super) fn new(
        picture: &RunViewModel<'_>,
        messages: &'a [MessageLabel],
        places: &'a [BoxLayout],
    ) -> Self {
        let rows = rows(picture, messages, places);
        let mut in_order = Vec::new();
        for message in messages {
            let row = rows.get(&message.envelope).copied().unwrap_or_default();
            in_order.push((turn(picture, message), row, message));
        }
        in_order.sort_by_key(|(turn, row, _)| (*turn, *row));
        let mut placement = Self::default();
        for (_, row, message) in in_order {
            let Some(door) = door_of(&message.envelope, places) else {
                continue;
            };
            if matches!(message.fate, DeliveryStatus::Arrived) {
                // Without room, the sentence below the picture tells it.
                placement.put_in_frame(message, door, &message.arrived_text(picture));
                continue;
            }
            let texts = message.texts(picture, door.place);
            let mut has_place = false;
            if let ProcessId::Client(_) = message.envelope.endpoints().0 {
                // Clients are above all boxes, if there's a row for them.
                let above = door.place.door(BoxSide::Above);
                has_place = placement.put_in_network(message, above, 0, &texts);
            }
            if !has_place && !placement.put_in_network(message, door, row, &texts) {
                placement.left_out.push(door);
            }
        }
        placement
    }

    /// Whether each message has its place.
    pub(super) fn is_complete(&self) -> bool {
        self.left_out.is_empty()
    }

    /// ` +2 ` if so many messages have no room here.
    pub(super) fn left_out_at(&self, door: BoxEdge<'_>) -> String {
        let left_out = self.left_out.iter().filter(|other| **other == door);
        match left_out.count() {
            0 => String::new(),
            count => format!(" +{count} "),
        }
    }

    /// In the frame, at the side from which it came. Before it stands the name or a corner, and a piece of the frame, from which a
    /// line may leave.
    fn put_in_frame(&mut self, message: &'a MessageLabel, door: BoxEdge<'a>, text: &str) {
        let BoxEdge { place, side } = door;
        let before = match side {
            BoxSide::Above => place.shown.title_width() + 4,
            BoxSide::Below => 2,
        };
        let left_out = self.left_out_at(door).len() as u16;
        let room = usize::from(place.frame.width.saturating_sub(before + left_out + 1));
        let mut text = format!(" {text} ");
        if text.chars().count() > room {
            text = text.replace(", ", ",");
        }
        let width = text.chars().count();
        if width > room || !place.shown.runs(message.envelope.to) {
            return;
        }
        let area = Rect {
            x: place.frame.x + before,
            y: door.edge(),
            width: width as u16,
            height: 1,
        };
        self.placed.push(PlacedMessage {
            message,
            place,
            spot: MessageAnchor::InFrame,
            lines: vec![text],
            area,
        });
    }

    /// In its own row of the network, or else in the next one that is free. Returns whether there was one.
    fn put_in_network(
        &mut self,
        message: &'a MessageLabel,
        door: BoxEdge<'a>,
        row: u16,
        texts: &[String; 2],
    ) -> bool {
        let columns = usize::from(door.network().width - HEAD);
        let mut spellings = texts
            .each_ref()
            .map(|text| wrap_tight(text, ", ", columns, 0));
        // The longer one, unless it needs more lines.
        spellings.sort_by_key(Vec::len);
        for lines in spellings {
            let Some(area) = self.free_area(door, size_of(&lines), row) else {
                continue;
            };
            self.placed.push(PlacedMessage {
                message,
                place: door.place,
                spot: MessageAnchor::Network(door.side),
                lines,
                area,
            });
            return true;
        }
        false
    }

    /// Where a text of this size has room, with a blank on each side.
    fn free_area(&self, door: BoxEdge<'_>, size: Rect, row: u16) -> Option<Rect> {
        for area in areas(door, size, row) {
            let with_blanks = area.outer(Margin::new(1, 0));
            let mut others = self.placed.iter();
            if !others.any(|other| other.area.intersects(with_blanks)) {
                return Some(area);
            }
        }
        None
    }
}

/// The columns and rows of a message.
fn size_of(lines: &[String]) -> Rect {
    let lengths = lines.iter().map(|line| line.chars().count());
    let longest = lengths.max().unwrap_or_default();
    Rect {
        width: longest as u16 + HEAD,
        height: lines.len() as u16,
        ..Rect::default()
    }
}

/// Who chooses a place first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PlacementPriority {
    ComesNext,
    InFlight,
    Lost,
    /// Last, because its frame may have to say how many messages have no room.
    Arrived,
}

/// When a message chooses its place.
fn turn(picture: &RunViewModel<'_>, message: &MessageLabel) -> PlacementPriority {
    match message.fate {
        DeliveryStatus::Arrived => PlacementPriority::Arrived,
        _ if picture.selected_message() == Some(&message.envelope) => PlacementPriority::ComesNext,
        DeliveryStatus::Lost => PlacementPriority::Lost,
        DeliveryStatus::InFlight(_) => PlacementPriority::InFlight,
    }
}

/// The box at which a message stands, and the side of it. An answer to a client stands at its sender.
fn door_of<'a>(envelope: &Envelope, places: &'a [BoxLayout]) -> Option<BoxEdge<'a>> {
    let sender = place_of(envelope.from, places);
    match place_of(envelope.to, places) {
        Some(receiver) => Some(receiver.door_towards(sender)),
        None => Some(sender?.door_towards(None)),
    }
}

/// Where a text of this size may stand, the best place first: in its own row, further from the box, and then nearer to it.
fn areas(door: BoxEdge<'_>, size: Rect, row: u16) -> Vec<Rect> {
    let network = door.network();
    let Some(furthest) = network.height.checked_sub(size.height) else {
        return Vec::new();
    };
    let own = row.min(furthest);
    let last = network.width.saturating_sub(size.width);
    let mut areas = Vec::new();
    for distance in (own..=furthest).chain((0..own).rev()) {
        let y = match door.side {
            BoxSide::Above => network.bottom() - size.height - distance,
            BoxSide::Below => network.y + distance,
        };
        // So a line from the other side passes those that are further from the box.
        let indent = last.min(HEAD * distance);
        let x = network.x + indent;
        areas.push(Rect { x, y, ..size });
    }
    // Where no row is free, there may be room at the end of one.
    for at in 0..areas.len() {
        let x = network.x + last;
        areas.push(Rect { x, ..areas[at] });
    }
    areas
}

/// The row of each message, counted from its box. It keeps it until it arrives. What is sent to several has the same one everywhere.
fn rows<'a>(
    picture: &RunViewModel<'a>,
    messages: &'a [MessageLabel],
    places: &[BoxLayout],
) -> BTreeMap<&'a Envelope, u16> {
    let mut rows: BTreeMap<&Envelope, u16> = BTreeMap::new();
    for step in last_steps(picture) {
        let network = step.after.world.network();
        // What was lost just now is still shown.
        rows.retain(|envelope, _| network.contains(envelope) || is_lost(envelope, messages));
        let mut sent: Vec<&Envelope> = step.sent().collect();
        sent.retain(|envelope| network.contains(envelope) && picture.view.shows_message(envelope));
        sent.retain(|envelope| !rows.contains_key(envelope));
        for same in sent.chunk_by(|one, other| says_same(one, other)) {
            let row = free_row(same, &rows, places);
            for envelope in same {
                rows.insert(envelope, row);
            }
        }
    }
    rows
}

/// The last steps, the oldest first. A message that flies hasn't arrived yet.
fn last_steps<'a>(picture: &RunViewModel<'a>) -> Vec<&'a Step> {
    let mut steps = Vec::new();
    for (_, step) in picture.run.past_steps().take(REMEMBERED_STEPS) {
        steps.push(step);
    }
    if picture.animation_progress.is_some() && !steps.is_empty() {
        steps.remove(0);
    }
    steps.reverse();
    steps
}

fn is_lost(envelope: &Envelope, messages: &[MessageLabel]) -> bool {
    for message in messages {
        if matches!(message.fate, DeliveryStatus::Lost) && message.envelope == *envelope {
            return true;
        }
    }
    false
}

/// The first row that is free at all receivers.
fn free_row(sent: &[&Envelope], rows: &BTreeMap<&Envelope, u16>, places: &[BoxLayout]) -> u16 {
    let mut doors = Vec::new();
    for envelope in sent {
        doors.push(door_of(envelope, places));
    }
    let mut taken = Vec::new();
    for (envelope, row) in rows {
        if doors.contains(&door_of(envelope, places)) {
            taken.push(*row);
        }
    }
    let mut row = 0;
    while taken.contains(&row) {
        row += 1;
    }
    row
}
