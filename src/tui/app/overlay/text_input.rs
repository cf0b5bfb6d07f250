//! A single line of editable text.

use tui_input::{Input, InputRequest};

use crate::tui::app::input::Key;

/// Maximum input length in bytes, so that a huge paste cannot slow the program down.
const MAX_INPUT_LEN: usize = 4_000;

/// A single-line text field with a cursor.
#[derive(Default)]
pub struct TextInput(Input);

impl TextInput {
    /// Returns the text.
    pub fn text(&self) -> &str {
        self.0.value()
    }

    /// Returns the column of the cursor.
    pub fn cursor_column(&self) -> usize {
        self.0.visual_cursor()
    }

    /// Applies an editing key. Returns `false` if `key` is not one.
    pub(super) fn handle_key(&mut self, key: Key) -> bool {
        let request = match key {
            Key::Char(_) if self.text().len() >= MAX_INPUT_LEN => return true,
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
        self.0.handle(request);
        true
    }

    pub(super) fn set_text(&mut self, text: &str) {
        self.0.reset();
        self.insert(text);
    }

    /// Inserts `text` at the cursor. Line breaks become semicolons, and tabs become spaces.
    pub(super) fn insert(&mut self, text: &str) {
        let lines: Vec<&str> = text.split(['\n', '\r']).filter(|line| !line.is_empty()).collect();
        let pasted = lines.join("; ").replace('\t', " ");
        for symbol in pasted.chars().filter(|symbol| !symbol.is_control()).take(MAX_INPUT_LEN) {
            self.handle_key(Key::Char(symbol));
        }
    }
}
