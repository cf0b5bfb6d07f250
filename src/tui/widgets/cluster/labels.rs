//! Writes the [label](crate::tui::scene::picture) of a message, in the longest wording that fits.
//!
//! ```text
//! 2▴✗ A0→L0 p2b(0.1, 1) ×2 rejects 0.0 next
//! ```
//!
//! From left to right, the parts are:
//!
//! - the digit, `2`
//! - the arrowhead, `▴`, and the cross that marks a rejection, `✗`
//! - the *ends*, which are the sender and the receiver: `A0→L0`
//! - the *contents*: `p2b(0.1, 1)`
//! - the number of copies, `×2`
//! - the *note*, such as `rejects 0.0`, `late`, `held` or `lost`
//! - the tag, `next`
//!
//! [`MessageLabel::wordings`] lists the order in which a narrow label drops these parts. Messages
//! that differ only in slot and command may share a label: `p2a(0.1) slots 1–3`.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use crate::engine::protocol::ProcessId;
use crate::engine::sim::{Detail, Envelope, Notation};
use crate::engine::wording::truncate;
use crate::tui::app::ClickTarget;
use crate::tui::scene::picture::{
    ClusterPicture, MessageState, MessageView, Prominence, Rejection,
};
use crate::tui::widgets::highlight::{highlight_notation, message_style};
use crate::tui::widgets::text::display_width;
use crate::tui::widgets::theme::{BOLD, DIM, FAULT, NEUTRAL_FILL, PLAIN, REJECTION_FILL, SELECTED};
use crate::tui::widgets::{ClickAreas, theme};

/// The maximum number of pvalues to list in a p1b's label. More would never fit.
const MAX_LISTED_PVALUES: usize = 4;

/// The direction in which a message travels on screen.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Direction {
    Up,
    Down,
    Left,
    Right,
}

impl Direction {
    /// Returns the arrowhead of a wire, or of a label that is highlighted or just delivered.
    pub(super) const fn large_arrowhead(self) -> char {
        self.pick_symbol(['▲', '▼', '◀', '▶'])
    }

    const fn small_arrowhead(self) -> char {
        self.pick_symbol(['▴', '▾', '◂', '▸'])
    }

    /// Returns the hollow arrowhead of a held message. A sideways arrowhead points at the `║` of a
    /// partition. A vertical arrowhead on a cut link has no `║` nearby, so it gets its own: `║▿`.
    pub(super) fn held_arrowhead(self, state: MessageState) -> String {
        let hollow = self.pick_symbol(['▵', '▿', '◃', '▹']);
        match (state, self) {
            (MessageState::LinkCut, Self::Up | Self::Down) => format!("║{hollow}"),
            _ => hollow.to_string(),
        }
    }

    const fn pick_symbol(self, [up, down, left, right]: [char; 4]) -> char {
        match self {
            Self::Up => up,
            Self::Down => down,
            Self::Left => left,
            Self::Right => right,
        }
    }

    pub(super) const fn opposite(self) -> Self {
        match self {
            Self::Up => Self::Down,
            Self::Down => Self::Up,
            Self::Left => Self::Right,
            Self::Right => Self::Left,
        }
    }
}

/// A message, and how its label relates to the boxes.
#[derive(Clone, Copy)]
pub(super) struct MessageLabel<'a> {
    pub(super) message: &'a MessageView<'a>,
    /// The process whose box the label is next to: the sender or the receiver.
    pub(super) anchor: ProcessId,
    pub(super) direction: Direction,
    pub(super) picture: &'a ClusterPicture<'a>,
    pub(super) wire: WireState,
}

/// Whether a wire shows where a message is going. This determines which ends the label has to name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WireState {
    /// The wire is ignored. The label names as many ends as it has room for.
    NotConsidered,
    /// A wire shows the ends and the direction of the message, so the label need not.
    ShowsEnds,
    /// The label has no wire although others do, so it has to name its receiver.
    Missing,
}

/// A label with its text and its place.
#[derive(Clone)]
pub(super) struct PlacedLabel {
    /// `None` once the message is no longer in flight.
    click_target: Option<ClickTarget>,
    pub(super) area: Rect,
    line: Line<'static>,
    /// Whether the label has a tag that didn't fit.
    pub(super) lacks_tag: bool,
}

/// One way to write a label.
#[derive(Clone, Copy)]
struct Wording {
    ends: NamedEnds,
    contents: Contents,
    /// Whether to write the note: "rejects 0.0", "late", "held" or "lost".
    has_note: bool,
    /// Whether a space follows the arrowhead.
    has_space_after_arrowhead: bool,
}

/// The ends of a message that its label names.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NamedEnds {
    /// `L0→A0 p1a(0.0)`
    Both,
    /// `L0 p1a(0.0)`
    Sender,
    /// `→A0 p1a(0.0)`
    Receiver,
    /// `p1a(0.0)`
    Neither,
}

/// How much of a message its label shows.
#[derive(Clone, Copy)]
enum Contents {
    /// The message, with the pvalues of a p1b.
    WithPvalues(Detail),
    /// The message without spaces, and with no brackets around a single pvalue. This is short
    /// enough that an election's winning p1b leaves room for a wire on an 80-column screen.
    WithBarePvalue,
    /// The message, with only the commands of the pvalues.
    WithShortPvalues(Detail),
    /// The message, with only the number of pvalues.
    WithPvalueCount(Detail),
    /// Only the kind of message.
    KindOnly,
}

impl MessageLabel<'_> {
    pub(super) fn is_highlighted(self) -> bool {
        matches!(self.message.prominence, Prominence::Highlighted | Prominence::MilestoneSubject)
    }

    /// Returns `true` if the anchor is the sender, as for an acceptor's reply.
    pub(super) fn is_at_sender(self) -> bool {
        self.anchor == self.message.envelope.from
    }

    /// Returns the digit that delivers the message, if digits are shown.
    pub(super) fn digit(self) -> Option<u8> {
        self.message.digit.filter(|_| self.picture.shows_digits)
    }

    /// Returns the width needed for the ballot, slot and command, when the label names as few ends
    /// as possible.
    pub(super) fn essential_width(self) -> u16 {
        let contents = Contents::WithPvalueCount(Detail::Minimal);
        self.width_of(self.shortest_ends(), contents) + display_width(&self.required_tag())
    }

    /// Like [`Self::essential_width`], but with the whole message, written without spaces.
    pub(super) fn compact_width(self) -> u16 {
        let contents = Contents::WithPvalues(Detail::Compact);
        self.width_of(self.shortest_ends(), contents) + display_width(&self.required_tag())
    }

    /// Like [`Self::compact_width`], but the pvalues of a p1b may be reduced to their commands or
    /// to their number. A rejection is reduced to its kind and its note.
    pub(super) fn short_width(self) -> u16 {
        let width_of = |contents| self.width_of(self.shortest_ends(), contents);
        if self.message.is_rejection() {
            return width_of(Contents::KindOnly);
        }
        let with_commands = width_of(Contents::WithShortPvalues(Detail::Compact));
        with_commands.min(width_of(Contents::WithPvalueCount(Detail::Compact)))
            + display_width(&self.required_tag())
    }

    /// Returns the width below which the label has to drop some of the message's contents.
    pub(super) fn min_complete_width(self) -> u16 {
        self.width_of(self.shortest_ends(), Contents::WithBarePvalue)
            + display_width(&self.required_tag())
    }

    /// Returns the width of the label in the lecture's notation, without its tag.
    pub(super) fn full_width(self) -> u16 {
        self.width_of(self.ends_to_try()[0], Contents::WithPvalues(Detail::Full))
    }

    /// Like [`Self::compact_width`], but with the tag even if it is optional.
    fn compact_width_with_tag(self) -> u16 {
        let contents = Contents::WithPvalues(Detail::Compact);
        self.width_of(self.shortest_ends(), contents) + display_width(&self.tag())
    }

    /// Returns the width of the longest wording that fits in `max_width` cells. The result doesn't
    /// depend on whether the label has a tag or is highlighted.
    pub(super) fn width_without_tag(self, max_width: u16) -> u16 {
        let message = &MessageView { prominence: Prominence::Waiting, ..self.message.clone() };
        display_width(&MessageLabel { message, ..self }.longest_text_within(max_width))
    }

    fn width_of(self, ends: NamedEnds, contents: Contents) -> u16 {
        let wording = Wording { ends, contents, has_note: true, has_space_after_arrowhead: true };
        display_width(&self.text(wording))
    }

    /// Returns `true` if the label can be written in `width` cells without being cut off.
    pub(super) fn fits(self, width: u16) -> bool {
        self.min_uncut_width() <= width
    }

    /// Returns the width below which the label is cut off.
    pub(super) fn min_uncut_width(self) -> u16 {
        let text = self.text(self.shortest_wording());
        display_width(&text) + display_width(&self.required_tag())
    }

    /// Returns the tag with the separator before it, or an empty string if there is no tag.
    pub(super) fn tag(self) -> String {
        let tag = self.picture.tag(self.message);
        // Add a comma after "late", because "late next" would read as one phrase.
        let comma = if self.message.is_late_rejection() { "," } else { "" };
        tag.map_or_else(String::new, |tag| format!("{comma} {tag}"))
    }

    /// Returns the tag if the label would be misleading without it, and otherwise an empty string.
    ///
    /// A delivered message is drawn at its receiver, so without "delivered" it would seem to be
    /// still waiting there. An acceptor's reply doesn't need the tag, because such replies wait at
    /// the acceptor and not at their receiver.
    fn required_tag(self) -> String {
        let is_from_acceptor = matches!(self.message.envelope.from, ProcessId::Acceptor(_));
        if self.message.is_just_delivered() && !is_from_acceptor {
            self.tag()
        } else {
            String::new()
        }
    }

    /// Picks the wording that fits `room`, and places the label at the left edge of `room`.
    pub(super) fn place(self, room: Rect) -> PlacedLabel {
        // An optional tag must not push out any of the contents.
        let has_room_for_tag = self.compact_width_with_tag() <= room.width;
        let tag = if has_room_for_tag { self.tag() } else { self.required_tag() };
        let lacks_tag = tag != self.tag();
        let text_width = room.width.saturating_sub(display_width(&tag));
        let text = self.longest_text_within(text_width);
        let spare_width = text_width.saturating_sub(display_width(&text));

        let mut line = self.styled_line(text, tag);
        let text_after_tag = self.text_after_tag();
        if display_width(&text_after_tag) <= spare_width {
            line.push_span(Span::styled(text_after_tag, self.style()));
        }

        let width = room.width.min(line.width() as u16);
        let click_target = ClickTarget::Message(self.message.envelope.clone());
        PlacedLabel {
            click_target: self.message.is_in_flight().then_some(click_target),
            area: Rect { width, ..room },
            line,
            lacks_tag,
        }
    }

    /// Returns the descriptions that may follow the message's dot, the longest first. They never
    /// include the message's contents. The room for contents depends on whether a wire runs through
    /// the middle of the column, so the contents would keep appearing and disappearing.
    ///
    /// The next message is described as in `p2a next`. Its shorter description is `next` if
    /// `may_tag_bare_dot` is `true`, and `p2a` otherwise.
    pub(super) fn words_for_dot(self, may_tag_bare_dot: bool) -> [String; 2] {
        let Envelope { from, to, message } = self.message.envelope;
        let kind = message.kind();
        if self.message.is_next && self.digit().is_some() {
            let what = if self.message.is_rejection() { "✗" } else { kind.name() };
            let shorter = if may_tag_bare_dot { "next" } else { what };
            return [format!(" {what} next"), format!(" {shorter}")];
        }
        match self.message.rejection {
            Some(Rejection::Preempting(_) | Rejection::LowerBallot(_)) => {
                [format!(" ✗ to {to}"), " ✗".to_owned()]
            }
            Some(Rejection::Late | Rejection::Ignored) => [" ✗ late".to_owned(), " ✗".to_owned()],
            None if self.is_at_sender() => [format!(" {kind}→{to}"), format!(" {kind}")],
            None => [format!(" {from} {kind}"), format!(" {kind}")],
        }
    }

    fn longest_text_within(self, width: u16) -> String {
        for wording in self.wordings() {
            let text = self.text(wording);
            if display_width(&text).saturating_add(self.gap_after(wording)) <= width {
                return text;
            }
        }
        // The kind alone is easier to read than contents that are cut off.
        let kind_only = Wording { contents: Contents::KindOnly, ..self.shortest_wording() };
        truncate(&self.text(kind_only), width)
    }

    /// Returns the number of cells that must stay empty after a label with this `wording`.
    ///
    /// Without a gap, the label runs into its neighbor, as in "next 7". The gap is required only if
    /// the label can be shortened without losing information. That means dropping spaces, or
    /// dropping a receiver that is clear from the label's position.
    fn gap_after(self, wording: Wording) -> u16 {
        let has_spaces = matches!(wording.contents, Contents::WithPvalues(Detail::Full));
        let is_at_receiver = self.anchor == self.message.envelope.to;
        let may_omit_receiver = is_at_receiver && self.wire != WireState::Missing;
        let has_shorter_form = wording.ends == NamedEnds::Both && (has_spaces || may_omit_receiver);
        if has_shorter_form && self.message.is_in_flight() {
            // A highlighted label needs one more cell, because its background ends with a space.
            1 + u16::from(self.is_highlighted())
        } else {
            0
        }
    }

    fn styled_line(self, text: String, tag: String) -> Line<'static> {
        let digit = self.digit_text();
        let (keycap, text) = match text.strip_prefix(&digit) {
            Some(rest) if self.picture.mode.is_task() && self.digit().is_some() => {
                (Some(Span::styled(digit, theme::KEYCAP)), rest.to_owned())
            }
            _ => (None, text),
        };
        let style = self.style();
        let has_one_color = self.message.is_rejection() || self.message.is_just_lost();
        let mut line = if has_one_color {
            Span::styled(text, style).into()
        } else {
            highlight_notation(&text, style)
        };
        line.spans.splice(0..0, keycap);
        // Give the tag the label's color, and change only its boldness. In another color,
        // "delivered" would look like a heading for the labels below it.
        let tag_style = if self.is_highlighted() { style.not_bold() } else { style.patch(BOLD) };
        line.push_span(Span::styled(tag, tag_style));
        line
    }

    /// Returns the text that follows the tag if there is room: a space that pads a highlight, or
    /// the time until the message arrives.
    fn text_after_tag(self) -> String {
        if self.is_highlighted() {
            " ".to_owned()
        } else if let Some(time) = self.message.time_to_arrival
            && self.message.is_deliverable()
            && !self.picture.shows_digits
        {
            format!(" {} ms", time.as_millis())
        } else {
            String::new()
        }
    }

    /// Returns the wordings in order of preference.
    ///
    /// As its room shrinks, a label drops these parts, in this order:
    ///
    /// 1. the spaces in its contents
    /// 2. the names of its ends
    /// 3. the brackets around a single pvalue
    /// 4. the ballots and slots of its pvalues
    /// 5. the commands of its pvalues
    /// 6. its note
    ///
    /// A part can come back if dropping a later part makes room for it.
    fn wordings(self) -> Vec<Wording> {
        use Contents::{WithBarePvalue, WithPvalueCount, WithPvalues, WithShortPvalues};
        use Detail::{Compact, Full, Minimal};
        /// Each group has the same information, with and without spaces.
        const CONTENTS: [&[Contents]; 5] = [
            &[WithPvalues(Full), WithPvalues(Compact)],
            &[WithBarePvalue],
            &[WithShortPvalues(Full), WithShortPvalues(Compact)],
            &[WithPvalueCount(Full), WithPvalueCount(Compact)],
            &[WithPvalueCount(Minimal)],
        ];
        let mut wordings = Vec::new();
        for has_note in [true, false] {
            for group in CONTENTS {
                for &ends in self.ends_to_try() {
                    for &contents in group {
                        wordings.push(Wording {
                            ends,
                            contents,
                            has_note,
                            has_space_after_arrowhead: true,
                        });
                    }
                }
            }
            wordings.push(Wording {
                ends: self.shortest_ends(),
                contents: WithPvalueCount(Minimal),
                has_note,
                has_space_after_arrowhead: false,
            });
            // For a delivered rejection, drop the contents before the note. The narration already
            // names the rejection's ballot.
            if has_note && self.message.is_just_delivered() && self.message.is_rejection() {
                wordings.push(Wording {
                    has_note,
                    has_space_after_arrowhead: true,
                    ..self.shortest_wording()
                });
            }
        }
        let shortest = self.shortest_wording();
        wordings.extend([Wording { has_space_after_arrowhead: true, ..shortest }, shortest]);
        wordings
    }

    /// Returns the wording of last resort. It has only the kind of message, such as `p1a`, if the
    /// label names an end or the message has been delivered. Otherwise it has the minimal contents,
    /// such as `p1a(0.0)`.
    fn shortest_wording(self) -> Wording {
        let ends = self.shortest_ends();
        let contents = if ends == NamedEnds::Neither && !self.message.is_just_delivered() {
            Contents::WithPvalueCount(Detail::Minimal)
        } else {
            Contents::KindOnly
        };
        Wording { ends, contents, has_note: false, has_space_after_arrowhead: false }
    }

    /// Returns the ways in which the label may name the sender and the receiver, the longest first.
    /// For example, `L0→A1 p2a` may be shortened to `L0 p2a`, and then to `p2a`.
    fn ends_to_try(self) -> &'static [NamedEnds] {
        use NamedEnds::{Both, Neither, Receiver, Sender};
        let is_at_receiver = self.anchor == self.message.envelope.to;
        if self.message.is_just_delivered() {
            // Always name the sender of a delivered reply. Its label is drawn at the leader, so
            // A0's reply may end up above A1. A delivered request may omit its sender if a trail
            // shows where it came from.
            let may_omit_sender = self.wire == WireState::ShowsEnds && is_at_receiver;
            return if may_omit_sender { &[Both, Sender, Neither] } else { &[Both, Sender] };
        }
        if self.message.is_held() && !is_at_receiver {
            // Always name the receiver, because that is the process that the message can't reach.
            return &[Both];
        }
        match self.wire {
            WireState::ShowsEnds => &[Neither],
            WireState::Missing => &[Both, Receiver],
            WireState::NotConsidered if is_at_receiver => &[Both, Sender, Neither],
            WireState::NotConsidered => &[Both, Neither],
        }
    }

    fn shortest_ends(self) -> NamedEnds {
        self.ends_to_try().last().copied().unwrap_or(NamedEnds::Neither)
    }

    /// Returns the whole label except for its tag.
    fn text(self, wording: Wording) -> String {
        let Envelope { from, to, .. } = self.message.envelope;
        let contents = self.contents_text(wording.contents);
        let body = match wording.ends {
            NamedEnds::Both => format!("{from}→{to} {contents}"),
            NamedEnds::Sender => format!("{from} {contents}"),
            NamedEnds::Receiver => format!("→{to} {contents}"),
            NamedEnds::Neither => contents,
        };

        let digit = self.digit_text();
        let arrowhead = self.arrowhead(wording);
        let cross = if self.message.is_rejection() { "✗" } else { "" };
        let gap = if wording.has_space_after_arrowhead { " " } else { "" };
        let mut text = format!("{digit}{arrowhead}{cross}{gap}{body}");
        if self.message.copies > 1 {
            text += &format!(" ×{}", self.message.copies);
        }
        if wording.has_note {
            text.extend(self.note());
        } else if self.message.rejection == Some(Rejection::Ignored) {
            // Keep "late" even if the note is dropped. On a screen without color, only this word
            // distinguishes an ignored rejection from one that has preempted the leader.
            text += " late";
        }
        text
    }

    fn contents_text(self, contents: Contents) -> String {
        use Contents::{KindOnly, WithBarePvalue, WithPvalueCount, WithPvalues, WithShortPvalues};
        let message = &self.message.envelope.message;
        let merged_slots = &self.message.merged_slots;
        let notation = |detail| Notation { detail, ..self.picture.notation };
        match contents {
            KindOnly => message.kind().to_string(),
            WithPvalues(detail) | WithShortPvalues(detail) | WithPvalueCount(detail)
                if !merged_slots.is_empty() =>
            {
                notation(detail).bundle(message, merged_slots)
            }
            WithPvalues(detail) => {
                notation(detail).message_with_max_pvalues(message, MAX_LISTED_PVALUES)
            }
            WithBarePvalue => {
                let text = self.contents_text(WithPvalues(Detail::Compact));
                let has_one_pvalue = message.reported_pvalues().is_some_and(|all| all.len() == 1);
                if has_one_pvalue { text.replace(['[', ']'], "") } else { text }
            }
            WithShortPvalues(detail) => notation(detail).message_with_short_pvalues(message),
            WithPvalueCount(detail) => notation(detail).message_with_max_pvalues(message, 0),
        }
    }

    /// Returns the digit as a string. If the label has no digit, this may be a space, so that the
    /// label doesn't shift when it later gets one.
    fn digit_text(self) -> String {
        let reserves_digit_column = self.picture.shows_digits || self.message.digit.is_some();
        match self.digit() {
            Some(digit) => digit.to_string(),
            None if reserves_digit_column && !self.message.is_just_delivered() => " ".to_owned(),
            None => String::new(),
        }
    }

    fn arrowhead(self, wording: Wording) -> String {
        let large = self.direction.large_arrowhead();
        let is_rejection = self.message.is_rejection();
        match self.message.state {
            MessageState::JustLost => "⊘".to_owned(),
            MessageState::JustDelivered => large.to_string(),
            MessageState::Deliverable if self.wire == WireState::ShowsEnds => String::new(),
            // In a narrow label, the cross replaces the arrowhead.
            MessageState::Deliverable if is_rejection && wording.ends == NamedEnds::Neither => {
                String::new()
            }
            MessageState::Deliverable if self.is_highlighted() => large.to_string(),
            MessageState::Deliverable => self.direction.small_arrowhead().to_string(),
            state @ (MessageState::LinkCut | MessageState::ReceiverDown) => {
                self.direction.held_arrowhead(state)
            }
        }
    }

    fn note(self) -> Option<String> {
        if self.message.is_just_lost() {
            Some(" lost".to_owned())
        } else if let Some(rejection) = self.message.rejection {
            Some(format!(" {rejection}"))
        } else if self.message.is_held() {
            Some(" held".to_owned())
        } else {
            None
        }
    }

    fn style(self) -> Style {
        let envelope = self.message.envelope;
        let is_rejection = self.message.is_rejection();
        let can_preempt = self.message.rejection.is_some_and(Rejection::can_preempt);
        let color = message_style(envelope, self.message.rejection);
        match (self.message.prominence, self.message.state) {
            (Prominence::Selected, _) => SELECTED.patch(BOLD),
            _ if self.is_highlighted() && can_preempt => REJECTION_FILL,
            _ if self.is_highlighted() && is_rejection => theme::GRAY_REJECTION_FILL,
            _ if self.is_highlighted() => match envelope.message.ballot() {
                Some(ballot) => theme::highlighted_message_fill(ballot.leader),
                None => NEUTRAL_FILL,
            },
            (_, MessageState::JustLost) => FAULT,
            // In free play, bold text without a colored background marks the next message, so a
            // rejection is bold there only if it is next.
            _ if is_rejection && self.picture.mode.is_free_play() && !self.message.is_next => color,
            _ if is_rejection => color.patch(BOLD),
            (_, MessageState::JustDelivered) => color,
            (_, MessageState::LinkCut | MessageState::ReceiverDown) => DIM,
            (Prominence::Next, _) if self.picture.mode.is_interactive() => BOLD,
            (_, MessageState::Deliverable) => PLAIN,
        }
    }
}

impl PlacedLabel {
    pub(super) fn draw(self, buf: &mut Buffer, clicks: &mut ClickAreas) {
        // A label may pass over a wire or over another label.
        Clear.render(self.area, buf);
        self.line.render(self.area, buf);
        clicks.extend(self.click_target.map(|click_target| (self.area, click_target)));
    }
}
