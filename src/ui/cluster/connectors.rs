//! Lines from a sender to its messages. A line leaves the sender's box, follows one free row, and enters the message. Where the
//! sender tells others the same, the line branches from that row.

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::symbols::merge::MergeStrategy;

use super::box_layout::BoxEdge;

/// From the sender's box to the free row, along it, and to the message.
#[derive(Clone, Copy)]
pub(super) struct Connector([Segment; 3]);

/// A straight part of a line.
#[derive(Clone, Copy)]
struct Segment {
    from: Position,
    to: Position,
}

impl Segment {
    fn area(self) -> Rect {
        Rect {
            x: self.from.x.min(self.to.x),
            y: self.from.y.min(self.to.y),
            width: self.from.x.abs_diff(self.to.x) + 1,
            height: self.from.y.abs_diff(self.to.y) + 1,
        }
    }

    /// Its cells, from the first to the last.
    fn path(self) -> Vec<Position> {
        let mut path: Vec<Position> = self.area().positions().collect();
        if self.to < self.from {
            path.reverse();
        }
        path
    }

    /// Where it meets other lines, they join.
    fn draw(self, style: Style, buffer: &mut Buffer) {
        let area = self.area();
        let last = area.area() as usize - 1;
        if last == 0 {
            return;
        }
        let [first_half, whole, last_half] = if area.width > 1 {
            ["╶", "─", "╴"]
        } else {
            ["╷", "│", "╵"]
        };
        for (at, position) in area.positions().enumerate() {
            let symbol = match at {
                0 => first_half,
                _ if at == last => last_half,
                _ => whole,
            };
            let cell = &mut buffer[position];
            cell.merge_symbol(symbol, MergeStrategy::Exact);
            cell.set_style(style);
        }
    }
}

impl Connector {
    /// It ends at the message's arrowhead.
    const fn new(start: Position, row: u16, message: Rect) -> Self {
        let head = Position::new(message.x + 1, message.y);
        let first_turn = Position::new(start.x, row);
        let last_turn = Position::new(head.x, row);
        Self([
            Segment {
                from: start,
                to: first_turn,
            },
            Segment {
                from: first_turn,
                to: last_turn,
            },
            Segment {
                from: last_turn,
                to: head,
            },
        ])
    }

    /// Where it lies.
    pub(super) fn areas(&self) -> [Rect; 3] {
        self.0.map(Segment::area)
    }

    /// Its cells from the sender's box to the message.
    pub(super) fn path(&self) -> Vec<Position> {
        let mut path = self.0.map(Segment::path).concat();
        path.dedup();
        // There stands the arrowhead.
        path.pop();
        path
    }

    pub(super) fn draw(&self, style: Style, buffer: &mut Buffer) {
        for part in self.0 {
            part.draw(style, buffer);
        }
    }

    /// Whether fewer columns than these are between it and a text.
    fn touches(&self, text: Rect, gap: u16) -> bool {
        let text = Rect {
            x: text.x.saturating_sub(gap),
            width: text.width + 2 * gap,
            ..text
        };
        self.areas().iter().any(|area| area.intersects(text))
    }
}

/// A line for each of a hundred receivers would be a wall.
const MOST_RECEIVERS: usize = 9;

/// The lines from a box to the first of these messages, and to as many of the others as one row can reach. They go round all texts
/// and boxes; where there is no such way, there are none.
pub(super) fn lines(
    door: BoxEdge<'_>,
    messages: &[Rect],
    obstacles: &[Rect],
    buffer: &Buffer,
) -> Vec<Connector> {
    let messages = &messages[..messages.len().min(MOST_RECEIVERS)];
    let starts = starts(door, messages, buffer);
    let network = door.network();
    let mut rows: Vec<u16> = (network.y..network.bottom()).collect();
    let middle = (door.edge() + messages[0].y).div_ceil(2);
    rows.sort_by_key(|row| row.abs_diff(middle));

    let mut best = Vec::new();
    // Where there's no room for a blank beside it, it goes without.
    for gap in [1, 0] {
        for start in &starts {
            for row in &rows {
                let lines = lines_along(*row, *start, messages, obstacles, gap);
                if lines.len() == messages.len() {
                    return lines;
                }
                if lines.len() > best.len() {
                    best = lines;
                }
            }
        }
    }
    best
}

/// Where lines may leave a box: straight to a message, or else from the end of the box, because what arrives stands at its
/// beginning.
fn starts(door: BoxEdge<'_>, messages: &[Rect], buffer: &Buffer) -> Vec<Position> {
    let frame = door.place.frame;
    let mut columns = Vec::new();
    for message in messages {
        let head = message.x + 1;
        if head > frame.x && head < frame.right() - 1 {
            columns.push(head);
        }
    }
    columns.extend((frame.x + 1..frame.right() - 2).rev());
    let mut starts = Vec::new();
    for x in columns {
        let start = Position::new(x, door.edge());
        if is_line(buffer[start].symbol()) {
            starts.push(start);
        }
    }
    starts
}

/// The lines from here along a row: to the first message, and to those others that nothing hides. None if the first can't be
/// reached.
fn lines_along(
    row: u16,
    start: Position,
    messages: &[Rect],
    obstacles: &[Rect],
    gap: u16,
) -> Vec<Connector> {
    let mut lines = Vec::new();
    for (at, message) in messages.iter().enumerate() {
        let line = Connector::new(start, row, *message);
        // It enters only the arrowhead, and no word.
        let enters_word = row > message.y && row < message.bottom()
            || row == message.y && start.x > message.x + 1;
        let mut others = obstacles.iter().filter(|other| *other != message);
        if !enters_word && !others.any(|other| line.touches(*other, gap)) {
            lines.push(line);
        } else if at == 0 {
            return lines;
        }
    }
    lines
}

fn is_line(symbol: &str) -> bool {
    symbol.chars().all(|char| ('─'..='╿').contains(&char))
}
