//! A single line of editable text.

use tui_input::{Input, InputRequest};

use crate::tui::app::input::{InputError, Key};

/// Maximum input length in bytes, so that a huge paste cannot slow the program down.
const MAX_INPUT_BYTES: usize = 4_000;

/// A single-line text field with a cursor.
#[derive(Default)]
pub struct TextInput {
    input: Input,
    /// Whether the field has had to discard characters since it was last empty.
    has_overflowed: bool,
}

impl TextInput {
    /// Returns the text.
    pub fn text(&self) -> &str {
        self.input.value()
    }

    /// Returns the column of the cursor.
    pub fn cursor_column(&self) -> usize {
        self.input.visual_cursor()
    }

    /// Fails if part of the text is missing because it was too long. The rest could mean something
    /// else, such as `crash A1` instead of `crash A12`.
    pub(super) const fn check_is_complete(&self) -> Result<(), InputError> {
        if self.has_overflowed {
            return Err(InputError::LineTooLong(MAX_INPUT_BYTES));
        }
        Ok(())
    }

    /// Applies an editing key. Returns `false` if `key` is not one.
    pub(super) fn handle_key(&mut self, key: Key) -> bool {
        let request = match key {
            Key::Char(_) if self.text().len() >= MAX_INPUT_BYTES => {
                self.has_overflowed = true;
                return true;
            }
            Key::Char(symbol) => InputRequest::InsertChar(symbol),
            Key::Backspace => InputRequest::DeletePrevChar,
            Key::Delete => InputRequest::DeleteNextChar,
            Key::Left => InputRequest::GoToPrevChar,
            Key::Right => InputRequest::GoToNextChar,
            Key::WordLeft => InputRequest::GoToPrevWord,
            Key::WordRight => InputRequest::GoToNextWord,
            Key::Home | Key::Ctrl('a') => InputRequest::GoToStart,
            Key::End | Key::Ctrl('e') => InputRequest::GoToEnd,
            Key::Ctrl('u') => InputRequest::DeleteLine,
            Key::Ctrl('w') => InputRequest::DeletePrevWord,
            _ => return false,
        };
        self.input.handle(request);
        self.has_overflowed &= !self.text().is_empty();
        true
    }

    pub(super) fn set_text(&mut self, text: &str) {
        *self = Self::default();
        self.insert(text);
    }

    /// Inserts `text` at the cursor. Line breaks become semicolons, and tabs become spaces.
    pub(super) fn insert(&mut self, text: &str) {
        let lines: Vec<&str> = text.split(['\n', '\r']).filter(|line| !line.is_empty()).collect();
        let pasted = lines.join("; ").replace('\t', " ");
        for symbol in pasted.chars().filter(|symbol| !symbol.is_control()) {
            self.handle_key(Key::Char(symbol));
        }
    }
}
