//! The *notice*: a line or two of feedback that stays on screen until the next key press.

use super::input::Key;
use crate::engine::narration::VoteGrid;

/// The text of a notice, which ↑ and ↓ scroll if it doesn't fit. The default is no notice.
#[derive(Default)]
pub(crate) struct Notice {
    text: Option<String>,
    /// The votes that the text is about, if it is the model checker's "No" to them.
    unreachable_votes: Option<VoteGrid>,
    /// Whether the text says why an input was refused.
    is_rejection: bool,
    /// The number of lines that have been scrolled out of view.
    lines_scrolled: usize,
    /// Whether the last redraw had no room for the end of the text.
    is_cut_off: bool,
}

impl Notice {
    pub(super) fn new(text: String) -> Self {
        Self { text: Some(text), ..Self::default() }
    }

    pub(super) fn rejection(text: String) -> Self {
        Self { is_rejection: true, ..Self::new(text) }
    }

    pub(super) fn with_unreachable_votes(text: String, votes: Option<VoteGrid>) -> Self {
        Self { unreachable_votes: votes, ..Self::new(text) }
    }

    pub(super) const fn unreachable_votes(&self) -> Option<&VoteGrid> {
        self.unreachable_votes.as_ref()
    }

    pub(super) const fn is_rejection(&self) -> bool {
        self.is_rejection
    }

    pub(super) fn text(&self) -> Option<&str> {
        self.text.as_deref()
    }

    /// Returns the text without the lines that are scrolled out of view. The last line always
    /// stays.
    pub(super) fn scrolled_text(&self) -> Option<String> {
        let lines: Vec<_> = self.text()?.lines().collect();
        let first = self.lines_scrolled.min(lines.len().saturating_sub(1));
        Some(lines[first..].join("\n"))
    }

    pub(super) const fn set_cut_off(&mut self, is_cut_off: bool) {
        self.is_cut_off = is_cut_off;
    }

    /// Scrolls by a line if `key` is ↑ or ↓ and the text doesn't fit. Returns whether it used
    /// `key`.
    pub(super) fn scroll(&mut self, key: Key) -> bool {
        if self.text.is_none() || !self.is_cut_off && self.lines_scrolled == 0 {
            return false;
        }
        self.lines_scrolled = match key {
            Key::Up => self.lines_scrolled.saturating_sub(1),
            Key::Down => self.lines_scrolled + usize::from(self.is_cut_off),
            _ => return false,
        };
        true
    }
}
