//! Where the boxes stand: replicas above, leaders in the middle, acceptors below. On a low screen replicas and leaders share a row.
//! Between the rows is the network, in which messages wait.

use ratatui::layout::{Constraint, Rect};

use crate::protocol::ProcessId;

use super::boxes::ProcessBox;
use super::is_on_phone;

/// With fewer columns from one box to the next, `ballot_num:0.0` has no room.
const NARROWEST: u16 = 15;

/// A wider box would be empty.
const WIDEST: u16 = 34;

/// With fewer columns for each box, neighbours share a wall: so `accepted: [⟨0.0, 1, Ann⟩]` stays one line in an acceptor, and
/// `proposals: [⟨1, Ann⟩]` in the others.
const ROOMY_FOR_ACCEPTOR: u16 = 29;
const ROOMY: u16 = 25;

/// The columns between replicas and leaders in the same row.
const GAP: u16 = 2;

/// The columns at the left for the name of a role.
pub(super) const ROLE: u16 = 11;

/// Fewer rows between two roles don't hold a message and its line.
const LOWEST_NETWORK: u16 = 2;

/// How many rows of the screen there are at most for a row of boxes and its messages. With more, questions and answers are too far
/// from each other.
const MOST_FOR_A_ROW: u16 = 11;

/// On a phone, the text follows soon.
const GAP_ON_PHONE: u16 = 4;

/// Where a box stands.
pub(super) struct BoxLayout {
    pub(super) shown: ProcessBox,
    pub(super) frame: Rect,
    /// The columns between its frame and its text.
    margin: u16,
    /// Which kinds of processes stand there, from the top.
    pub(super) level: usize,
    /// The parts of the network above and below it, where its messages wait.
    above: Rect,
    below: Rect,
}

/// The side of a box at which a message waits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum BoxSide {
    Above,
    Below,
}

/// One side of a box: there its messages wait, and lines begin.
#[derive(Clone, Copy)]
pub(super) struct BoxEdge<'a> {
    pub(super) place: &'a BoxLayout,
    pub(super) side: BoxSide,
}

impl PartialEq for BoxEdge<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.place.frame == other.place.frame && self.side == other.side
    }
}

impl BoxEdge<'_> {
    /// The part of the network before it.
    pub(super) const fn network(self) -> Rect {
        match self.side {
            BoxSide::Above => self.place.above,
            BoxSide::Below => self.place.below,
        }
    }

    /// Its row in the frame of the box.
    pub(super) const fn edge(self) -> u16 {
        let frame = self.place.frame;
        match self.side {
            BoxSide::Above => frame.y,
            BoxSide::Below => frame.bottom() - 1,
        }
    }
}

impl BoxLayout {
    pub(super) const fn door(&self, side: BoxSide) -> BoxEdge<'_> {
        BoxEdge { place: self, side }
    }

    /// The side of this box that another one is at.
    pub(super) fn door_towards(&self, other: Option<&Self>) -> BoxEdge<'_> {
        let side = match other {
            Some(other) if other.level < self.level => BoxSide::Above,
            Some(other) if other.level > self.level => BoxSide::Below,
            _ if self.shown.is_acceptor() || self.below.height == 0 => BoxSide::Above,
            _ => BoxSide::Below,
        };
        self.door(side)
    }

    /// Whether a list in it lacks its oldest entries.
    pub(super) fn is_shortened(&self) -> bool {
        let text = self.text();
        self.shown.rows(text.width.into()) > text.height.into()
    }

    /// Where its text stands.
    pub(super) const fn text(&self) -> Rect {
        Rect {
            x: self.frame.x + 1 + self.margin,
            y: self.frame.y + 1,
            width: self.frame.width - 2 - self.margin,
            height: self.frame.height.saturating_sub(2),
        }
    }
}

/// Where a process is, if it's in sight.
pub(super) fn place_of(process: ProcessId, places: &[BoxLayout]) -> Option<&BoxLayout> {
    places.iter().find(|place| place.shown.runs(process))
}

/// A place for each box. It depends on nothing that a step changes but what the boxes hold.
pub(super) fn places(boxes: &[ProcessBox], area: Rect) -> Vec<BoxLayout> {
    let rows = rows(boxes, area);
    let strips = strips(&rows, area);
    let mut places = Vec::new();
    let mut top = area.y;
    for (at, strip) in strips.iter().enumerate() {
        let bottom = match strips.get(at + 1) {
            Some(next) => next.y,
            None => area.bottom(),
        };
        let row = &rows[at];
        for (shown, column) in row.boxes.iter().zip(&row.columns) {
            let frame = Rect {
                x: column.x,
                width: column.width,
                ..*strip
            };
            let network = Rect {
                x: column.x + 1,
                y: top,
                width: (column.step - 1).min(area.right() - column.x - 1),
                height: bottom - top,
            };
            places.push(BoxLayout {
                shown: shown.clone(),
                frame,
                margin: column.margin,
                level: row.level,
                above: above(network, frame),
                below: below(network, frame),
            });
        }
        top = strip.bottom();
    }
    places
}

/// The part of the network above a box.
const fn above(network: Rect, frame: Rect) -> Rect {
    Rect {
        height: frame.y - network.y,
        ..network
    }
}

/// The part of the network below a box.
const fn below(network: Rect, frame: Rect) -> Rect {
    Rect {
        y: frame.bottom(),
        height: network.bottom() - frame.bottom(),
        ..network
    }
}

/// Boxes beside each other.
struct BoxRow {
    boxes: Vec<ProcessBox>,
    columns: Vec<BoxColumn>,
    level: usize,
}

/// The columns of a box.
struct BoxColumn {
    x: u16,
    width: u16,
    /// From its frame to its text.
    margin: u16,
    /// From its beginning to that of the next one.
    step: u16,
}

/// How a box may change.
type BoxTransform = fn(&ProcessBox) -> ProcessBox;

impl BoxRow {
    /// Whether it holds processes of one role, and no servers.
    fn has_one_role(&self) -> bool {
        let first = &self.boxes[0];
        let mut others = self.boxes.iter();
        !first.is_server() && others.all(|other| other.role() == first.role())
    }

    /// The height of the highest box, as this function changes them.
    fn height(&self, change: BoxTransform) -> u16 {
        let mut highest = 0;
        for (shown, column) in self.boxes.iter().zip(&self.columns) {
            let width = column.width - 2 - column.margin;
            highest = highest.max(change(shown).rows(width.into()) as u16);
        }
        highest + 2
    }
}

/// Each role has a row of its own if there's room. Otherwise those who ask stand above, and those who answer below.
fn rows(boxes: &[ProcessBox], area: Rect) -> Vec<BoxRow> {
    let by_role = boxes.chunk_by(|one, other| one.role() == other.role());
    let by_role = in_rows(by_role, area);
    let mut needed_height = 0;
    for row in &by_role {
        needed_height += row.height(ProcessBox::shortest) + LOWEST_NETWORK;
    }
    if by_role.len() <= 3 && needed_height <= area.height && !is_on_phone(area) {
        return by_role;
    }
    let by_side = boxes.chunk_by(|one, other| one.is_acceptor() == other.is_acceptor());
    in_rows(by_side, area)
}

/// Each group in as few rows as have room for it, and in each row equally many boxes.
fn in_rows<'a>(groups: impl Iterator<Item = &'a [ProcessBox]>, area: Rect) -> Vec<BoxRow> {
    let most = usize::from((area.width - 1) / NARROWEST).max(1);
    let mut rows = Vec::new();
    for (level, group) in groups.enumerate() {
        let count = group.len().div_ceil(most);
        for boxes in group.chunks(group.len().div_ceil(count)) {
            rows.push(BoxRow {
                boxes: boxes.to_vec(),
                columns: Vec::new(),
                level,
            });
        }
    }
    let lengths = rows.iter().map(|row| row.boxes.len() as u16);
    let longest = lengths.max().unwrap_or_default();
    let beside_roles = Rect {
        x: area.x + ROLE.min(area.width),
        width: area.width.saturating_sub(ROLE),
        ..area
    };
    let has_single = rows.iter().any(|row| row.boxes.len() == 1);
    // With three columns, boxes stay where they are when another role comes into sight.
    let count = longest.max(3);
    let has_roles = rows.iter().all(BoxRow::has_one_role);
    let is_grid = has_roles && beside_roles.width / count >= ROOMY_FOR_ACCEPTOR;
    for row in &mut rows {
        row.columns = if is_grid {
            columns_in_grid(row.boxes.len() as u16, count, has_single, beside_roles)
        } else {
            columns(&row.boxes, longest, area)
        };
    }
    rows
}

/// All boxes are equally wide, and a shorter row stands in the middle. Beside a single box there's a place for another one: so
/// L0 doesn't move when L1 comes.
fn columns_in_grid(count: u16, longest: u16, has_single: bool, area: Rect) -> Vec<BoxColumn> {
    let step = area.width / longest;
    let mut before = (longest - count) * step;
    if !has_single || count == 1 {
        before /= 2;
    }
    let mut columns = Vec::new();
    for nth in 0..count {
        columns.push(BoxColumn {
            x: area.x + before + nth * step,
            width: WIDEST.min(step - 1),
            margin: 1,
            step,
        });
    }
    columns
}

/// The boxes share the width. Where there are few columns, neighbours share a wall, too.
fn columns(boxes: &[ProcessBox], longest: u16, area: Rect) -> Vec<BoxColumn> {
    let first = &boxes[0];
    let has_two_roles = first.role() != boxes[boxes.len() - 1].role();
    let mut count = boxes.len() as u16;
    if has_two_roles && count < longest {
        // Beside R0 and L0 there is room for L1: they don't move when it comes.
        count += 1;
    }
    let roomy = if first.is_acceptor() || first.is_server() {
        ROOMY_FOR_ACCEPTOR
    } else {
        ROOMY
    };
    let mut step = area.width / count;
    let mut width = WIDEST.min(step - 1);
    let mut margin = 1;
    let mut gap = 0;
    if step < roomy && count > 1 {
        // Neighbours share a wall.
        gap = if has_two_roles { GAP } else { 0 };
        step = (area.width - 1 - gap) / count;
        width = step + 1;
        margin = 0;
    }
    let used = step * (count - 1) + width + gap;
    let mut x = area.x + area.width.saturating_sub(used) / 2;
    let mut role = first.role();
    let mut columns = Vec::new();
    for shown in boxes {
        if shown.role() != role {
            role = shown.role();
            x += gap;
        }
        columns.push(BoxColumn {
            x,
            width,
            margin,
            step,
        });
        x += step;
    }
    columns
}

/// The rows of the screen that each row of boxes takes. Boxes for which there are none aren't drawn.
fn strips(rows: &[BoxRow], mut area: Rect) -> Vec<Rect> {
    let heights = heights(rows, area.height);
    let boxes: u16 = heights.iter().sum();
    if is_on_phone(area) {
        area.height = area.height.min(boxes + GAP_ON_PHONE * heights.len() as u16);
    }
    let highest = MOST_FOR_A_ROW * rows.len().max(2) as u16;
    let area = area.centered_vertically(Constraint::Max(highest));
    let free = area.height.saturating_sub(boxes);
    // Clients stand above.
    let outside = u16::from(free >= 3 * LOWEST_NETWORK);
    let between = free - outside;
    let mut y = area.y + outside;
    if let [row] = rows
        && !row.boxes[0].is_server()
    {
        y += between / 2;
    }
    let mut strips = Vec::new();
    for (at, height) in heights.into_iter().enumerate() {
        if y + height > area.bottom() {
            break;
        }
        strips.push(Rect { y, height, ..area });
        y += height + gap_after(at, rows, between);
    }
    strips
}

/// How many of the free rows follow a row of boxes.
fn gap_after(at: usize, rows: &[BoxRow], free: u16) -> u16 {
    let has_three_roles = rows.iter().any(|row| row.level == 2);
    if !has_three_roles {
        return free / (rows.len() as u16).saturating_sub(1).max(1);
    }
    // What leaders and acceptors tell each other needs more of them: three fifths.
    let below_replicas = (2 * free).div_ceil(5);
    if at == 0 {
        below_replicas
    } else {
        free - below_replicas
    }
}

/// The height of each row of boxes, with room for what they may hold soon. Where messages need that room, it goes first, and then
/// the oldest entries of the longest lists.
fn heights(rows: &[BoxRow], available: u16) -> Vec<u16> {
    let now = heights_of(rows, ProcessBox::clone);
    let least = heights_of(rows, ProcessBox::shortest);
    let mut heights = heights_of(rows, ProcessBox::as_it_may_be);
    let mut network = 2 * LOWEST_NETWORK;
    let mut roomy_network = network;
    if rows.len() == 3 {
        network += 1;
        // With a row for clients, and one more for what leaders and acceptors say.
        roomy_network += 2;
    }
    loop {
        let Some(row) = next_to_shrink(&heights, &now, &least) else {
            return heights;
        };
        let has_empty_lines = heights[row] > now[row];
        let needed = if has_empty_lines {
            roomy_network
        } else {
            network
        };
        if heights.iter().sum::<u16>() + needed <= available {
            return heights;
        }
        heights[row] -= 1;
    }
}

/// Which row of boxes becomes lower next: one with empty lines if there is one, and of several the one that can lose most.
fn next_to_shrink(heights: &[u16], now: &[u16], least: &[u16]) -> Option<usize> {
    let can_shrink = (0..heights.len()).filter(|row| heights[*row] > least[*row]);
    can_shrink.max_by_key(|row| {
        let height = heights[*row];
        (height > now[*row], height - least[*row], height)
    })
}

fn heights_of(rows: &[BoxRow], change: BoxTransform) -> Vec<u16> {
    rows.iter().map(|row| row.height(change)).collect()
}
