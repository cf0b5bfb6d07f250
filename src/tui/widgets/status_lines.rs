//! Draws the narration below the cluster, and divides the few available rows among its lines.
//!
//! ```text
//! Last: A0 accepts ⟨0.0, 2, B⟩.
//! Next: L0 receives p2b(0.0, 2) from A0.               [Tab] panels  <- corner hint
//! ```
//!
//! *Urgent* lines may push the narration past its usual height. They are
//! [notices](StatusLineTopic::Notice), an author's captions, safety violations, and the
//! explanations of a prompt or a stall.

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect, Size};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::highlight::highlight_notation;
use super::text::{display_width, draw_lines, nth_row, wrap_with_hanging_indent};
use super::theme::{BOLD, DIM, PLAIN, VIOLATION};
use super::{OverlayPlace, theme};
use crate::engine::wording::truncate;
use crate::tui::app::App;
use crate::tui::scene::{NarrationStyle, Scene, StatusLine, StatusLineTopic};

const LABEL_WIDTH: u16 = "Last: ".len() as u16;
/// Maximum number of rows that urgent lines add to the usual height.
const MAX_EXTRA_ROWS: u16 = 3;
const SCROLL_HINT: &str = "Press the down arrow to read on.";

/// A status line, broken into rows.
struct WrappedStatusLine {
    topic: StatusLineTopic,
    /// The label of the first row, or an empty string.
    label: &'static str,
    shorter_text: Option<String>,
    rows: Vec<String>,
    text_width: u16,
    /// Whether this is a notice of several lines, which the arrow keys scroll.
    can_scroll: bool,
}

/// The lines of narration, broken into rows.
pub(super) struct Narration {
    rows: Vec<Line<'static>>,
    usual_height: u16,
    /// Whether a multi-line notice needs more rows than it was given.
    pub(super) is_notice_cut_off: bool,
}

impl Narration {
    /// Fits the lines into `usual_height` rows at the bottom of `area`. Urgent lines may take more.
    pub(super) fn new(app: &App, scene: &Scene<'_>, area: Size, usual_height: u16) -> Self {
        let wrap = |line| WrappedStatusLine::new(scene, line, area.width.saturating_sub(2));
        // While a popup is open, show only the scene's own lines, so that nothing moves behind the
        // popup. The menu's explanation and the notice appear inside the popup.
        let mut lines = if OverlayPlace::of(app) == Some(OverlayPlace::Popup) {
            app.narration_of(scene)
        } else {
            app.status_lines(Some(scene))
        };
        lines.retain(|line| scene.narration_style.shows(line));
        let lines: Vec<_> = lines.iter().map(wrap).collect();
        let heights = allocate_status_rows(&lines, usual_height, area.height);
        let is_cut_off = |(line, height): (&WrappedStatusLine, &u16)| {
            line.can_scroll && line.rows.len() > usize::from(*height)
        };
        let is_notice_cut_off = lines.iter().zip(&heights).any(is_cut_off);
        let rows = lines.into_iter().zip(heights).flat_map(|(line, height)| line.into_rows(height));
        Self { rows: rows.collect(), usual_height, is_notice_cut_off }
    }

    pub(super) fn height(&self) -> u16 {
        self.usual_height.max(self.rows.len() as u16)
    }

    /// Draws the lines, and `corner_hint` at the end of the last row if there is room.
    pub(super) fn draw(self, corner_hint: &str, area: Rect, buf: &mut Buffer) {
        let area = area.inner(Margin::new(1, 0));
        let last = area.height.saturating_sub(1);
        let used = self.rows.get(usize::from(last)).map_or(0, Line::width);
        if used + 2 + usize::from(display_width(corner_hint)) <= area.width.into() {
            Line::from(Span::styled(corner_hint, DIM))
                .right_aligned()
                .render(nth_row(area, last), buf);
        }
        draw_lines(self.rows, area, buf);
    }
}

/// Returns the rows of the notice, for a screen that is `width` wide and has no narration.
pub(super) fn notice_rows(app: &App, width: u16) -> Vec<Line<'static>> {
    let wrap = |notice| wrap_with_hanging_indent(notice, width.saturating_sub(2), "");
    let rows = app.notice().into_iter().flat_map(wrap);
    rows.map(|row| Line::styled(format!(" {row}"), BOLD)).collect()
}

/// Returns the number of rows allocated to each line.
///
/// Urgent lines get their rows first, and may exceed `usual_height`. Each remaining line then gets
/// one row, in order of importance. Any rows that are left go to the lines that need more than one
/// row, again in order of importance.
///
/// A notice may take up to two thirds of `available_height`. That much is acceptable because the
/// notice disappears at the next key press.
fn allocate_status_rows(
    lines: &[WrappedStatusLine],
    usual_height: u16,
    available_height: u16,
) -> Vec<u16> {
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.sort_by_key(|index| priority_rank(lines[*index].topic));
    let mut heights = vec![0; lines.len()];
    for max_ordinary_height in [1, u16::MAX] {
        for index in order.iter().copied() {
            let needed = lines[index].rows.len() as u16;
            let (wanted, limit) = if lines[index].topic == StatusLineTopic::Notice {
                (needed, available_height - available_height / 3)
            } else if is_urgent(lines[index].topic) {
                (needed, usual_height + MAX_EXTRA_ROWS)
            } else {
                (needed.min(max_ordinary_height), usual_height)
            };
            let free = limit.saturating_sub(heights.iter().sum());
            heights[index] = wanted.min(heights[index] + free);
        }
    }
    heights
}

/// Returns `true` for the lines that matter more than the last step.
const fn is_urgent(topic: StatusLineTopic) -> bool {
    priority_rank(topic) < priority_rank(StatusLineTopic::Last)
}

const fn priority_rank(topic: StatusLineTopic) -> u8 {
    match topic {
        StatusLineTopic::Notice | StatusLineTopic::Caption => 0,
        StatusLineTopic::Explanation | StatusLineTopic::Violation => 1,
        StatusLineTopic::Last | StatusLineTopic::Chosen(_) => 2,
        StatusLineTopic::Note => 3,
        StatusLineTopic::Next => 4,
    }
}

impl WrappedStatusLine {
    fn new(scene: &Scene<'_>, line: &StatusLine, width: u16) -> Self {
        let label =
            if scene.narration_style == NarrationStyle::Labeled { line.topic.label() } else { "" };
        let text_width = width.saturating_sub(label_width(label));
        let rows = wrap_with_hanging_indent(&line.text, text_width, "");
        Self {
            topic: line.topic,
            label,
            shorter_text: line.shorter_text.clone(),
            rows,
            text_width,
            can_scroll: line.topic == StatusLineTopic::Notice && line.text.lines().count() > 1,
        }
    }

    /// Returns at most `height` styled rows.
    fn into_rows(mut self, height: u16) -> Vec<Line<'static>> {
        let Some(last) = usize::from(height).checked_sub(1) else {
            return Vec::new();
        };
        if self.rows.len() > height.into()
            && let Some(text) = &self.shorter_text
        {
            self.rows = wrap_with_hanging_indent(text, self.text_width, "");
        }
        if self.rows.len() > height.into() {
            let rest = self.rows.split_off(last).join(" ");
            self.rows.push(if self.can_scroll {
                SCROLL_HINT.to_owned()
            } else {
                truncate_at_sentence_end(&rest, self.text_width)
            });
        }
        let labels = [self.label].into_iter().chain(std::iter::repeat(""));
        let width = usize::from(label_width(self.label));
        let rows = self.rows.iter().zip(labels).map(|(text, label)| {
            let mut row = Line::from(Span::styled(format!("{label:<width$}"), DIM));
            row.extend(style_status_text(self.topic, text));
            row
        });
        rows.collect()
    }
}

const fn label_width(label: &str) -> u16 {
    if label.is_empty() { 0 } else { LABEL_WIDTH }
}

pub(super) fn style_status_text(topic: StatusLineTopic, text: &str) -> Line<'static> {
    match topic {
        StatusLineTopic::Violation => Span::styled(text.to_owned(), VIOLATION).into(),
        StatusLineTopic::Chosen(command) => {
            Span::styled(text.to_owned(), theme::command_colors(command).as_fill()).into()
        }
        StatusLineTopic::Last | StatusLineTopic::Notice => highlight_notation(text, BOLD),
        StatusLineTopic::Next | StatusLineTopic::Note | StatusLineTopic::Explanation => {
            highlight_notation(text, PLAIN)
        }
        StatusLineTopic::Caption => Span::styled(text.to_owned(), theme::NEUTRAL_FILL).into(),
    }
}

/// Returns as many whole sentences of `text` as fit in `width`, followed by `…`. If not even the
/// first sentence fits, truncates that sentence.
fn truncate_at_sentence_end(text: &str, width: u16) -> String {
    let prefixes = text.match_indices(". ").map(|(end, _)| format!("{} …", &text[..=end]));
    let longest = prefixes.take_while(|prefix| display_width(prefix) <= width).last();
    longest.unwrap_or_else(|| truncate(text, width))
}
