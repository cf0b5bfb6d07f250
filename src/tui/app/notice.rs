//! A *notice* is a short piece of feedback for the user. For example, it may say why a key was
//! refused, which file was written, or what the model checker found.
//!
//! There is at most one notice at a time, and it stays on screen until the next key press or click.
//! If it doesn't fit, ↑ and ↓ scroll it instead of clearing it.
//!
//! The text of a notice is drawn with the status lines below the cluster, or in the footer of an
//! open menu. If the notice also has a vote grid, that grid is shown in a popup.

use itertools::{Itertools, chain};

use super::input::Key;
use crate::engine::narration::VoteGrid;

/// The current notice and its scroll position. The default value means that there is no notice.
#[derive(Default)]
pub(crate) struct Notice {
    text: Option<String>,
    /// The beginning of `text`, if that warns about the file that has just been opened.
    warning: Option<String>,
    /// The grid of the votes that were asked about. Only the model checker's "No" to a `reach`
    /// question can have one.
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

    /// Returns a notice that has `warning` in front of this notice's text.
    pub(super) fn after_warning(&self, warning: String) -> Self {
        let text = chain([warning.as_str()], self.text()).join(" ");
        Self { warning: Some(warning), ..Self::new(text) }
    }

    /// Returns the part of the text that was added with [`Self::after_warning`].
    pub(super) fn warning(&self) -> Option<&str> {
        self.warning.as_deref()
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

    /// Returns the text without the lines that have been scrolled out of view. The last line is
    /// always included.
    pub(super) fn scrolled_text(&self) -> Option<String> {
        let lines: Vec<_> = self.text()?.lines().collect();
        let first = self.lines_scrolled.min(lines.len().saturating_sub(1));
        Some(lines[first..].join("\n"))
    }

    pub(super) const fn set_cut_off(&mut self, is_cut_off: bool) {
        self.is_cut_off = is_cut_off;
    }

    /// Scrolls by one line if `key` is ↑ or ↓ and the text doesn't fit. Returns `true` if the key
    /// was consumed.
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
