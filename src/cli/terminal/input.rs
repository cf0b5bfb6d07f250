//! Reads the terminal's events, and reassembles the keys and pastes that arrive in pieces.
//!
//! A *burst* is a series of characters that arrive faster than anyone types. It is either a paste
//! in a terminal without bracketed paste, or key presses that have queued up.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use crossterm::event;
use crossterm::event::{Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseEvent};
use itertools::Itertools;

use crate::tui::app::Key;

/// Characters that follow each other within this time belong to one burst.
const BURST_GAP: Duration = Duration::from_millis(3);
/// How long to wait for the next character of an escape sequence or a paste. A slow connection may
/// delay that character.
const SLOW_CONNECTION_DELAY: Duration = Duration::from_millis(100);
/// A burst is split at this length, so that endless input can't freeze the screen.
const MAX_BURST_BYTES: usize = 4_096;

/// One thing that the user has done.
pub(super) enum Input {
    Key(Key),
    Paste(String),
    Mouse(MouseEvent),
    Resize,
}

/// Turns crossterm's events into whole keys and pastes.
#[derive(Default)]
pub(crate) struct InputReader {
    /// The keys of the last burst that have yet to be returned.
    queued_keys: VecDeque<Key>,
    /// The event that was read past the end of a burst or an escape sequence.
    lookahead: Option<Input>,
}

impl InputReader {
    /// Waits up to `timeout` for an input, and returns it if it is a key press.
    ///
    /// # Errors
    ///
    /// Fails on a terminal I/O error.
    pub(crate) fn poll_key(&mut self, timeout: Duration) -> io::Result<Option<Key>> {
        Ok(match self.poll(timeout)? {
            Some(Input::Key(key)) => Some(key),
            Some(Input::Paste(_) | Input::Mouse(_) | Input::Resize) | None => None,
        })
    }

    /// Waits up to `timeout` for an input to begin, and returns all of it.
    pub(super) fn poll(&mut self, timeout: Duration) -> io::Result<Option<Input>> {
        if let Some(key) = self.queued_keys.pop_front() {
            return Ok(Some(Input::Key(key)));
        }
        match self.next_event(timeout)? {
            Some(Input::Key(Key::Esc)) => Ok(self.finish_escape_sequence()?.map(Input::Key)),
            Some(Input::Key(Key::Char(first))) => self.finish_burst(first),
            other => Ok(other),
        }
    }

    /// Reads the rest of an escape sequence after an Esc, and returns the key that it encodes. If a
    /// sequence arrives slowly, crossterm reports it as separate keys. For example, the up arrow
    /// becomes `Esc`, `[` and `A`.
    ///
    /// Returns [`Key::Esc`] if no sequence follows, and `None` if the sequence is unknown or
    /// incomplete.
    fn finish_escape_sequence(&mut self) -> io::Result<Option<Key>> {
        if self.next_char_if(SLOW_CONNECTION_DELAY, |char| "[O".contains(char))?.is_none() {
            return Ok(Some(Key::Esc));
        }
        let mut parameters = String::new();
        while let Some(char) =
            self.next_char_if(SLOW_CONNECTION_DELAY, |char| char.is_ascii_graphic())?
        {
            let is_final_byte = ('@'..='~').contains(&char);
            if is_final_byte {
                return Ok(key_of_escape_sequence(&parameters, char));
            }
            parameters.push(char);
        }
        Ok(None)
    }

    /// Reads the burst that begins with `first`. A burst that contains a word (see
    /// [`ends_with_word`]) is returned as a paste. If the paste ends with a line break, Enter
    /// follows it. Any other burst is returned as separate keys, one per call to `poll`.
    fn finish_burst(&mut self, first: char) -> io::Result<Option<Input>> {
        let (mut text, mut is_paste) = (String::from(first), false);
        while text.len() < MAX_BURST_BYTES {
            let timeout = if is_paste { SLOW_CONNECTION_DELAY } else { BURST_GAP };
            let Some(char) = self.next_char_if(timeout, |_| true)? else {
                break;
            };
            text.push(char);
            is_paste |= ends_with_word(&text);
        }
        if is_paste {
            self.queued_keys.extend(text.ends_with('\n').then_some(Key::Enter));
            return Ok(Some(Input::Paste(text)));
        }
        self.queued_keys.extend(text.chars().map(|char| match char {
            '\n' => Key::Enter,
            '\t' => Key::Tab,
            _ => Key::Char(char),
        }));
        Ok(self.queued_keys.pop_front().map(Input::Key))
    }

    fn next_char_if(
        &mut self,
        timeout: Duration,
        is_wanted: fn(char) -> bool,
    ) -> io::Result<Option<char>> {
        self.lookahead = self.next_event(timeout)?;
        let char = match self.lookahead {
            Some(Input::Key(Key::Char(char))) => char,
            Some(Input::Key(Key::Enter)) => '\n',
            Some(Input::Key(Key::Tab)) => '\t',
            _ => return Ok(None),
        };
        Ok(self.lookahead.take_if(|_| is_wanted(char)).map(|_| char))
    }

    fn next_event(&mut self, timeout: Duration) -> io::Result<Option<Input>> {
        while self.lookahead.is_none() && event::poll(timeout)? {
            self.lookahead = match event::read()? {
                Event::Key(key) => translate_key(&key).map(Input::Key),
                Event::Paste(text) => Some(Input::Paste(text)),
                Event::Mouse(mouse) => Some(Input::Mouse(mouse)),
                Event::Resize(..) => Some(Input::Resize),
                Event::FocusGained | Event::FocusLost => None,
            };
        }
        Ok(self.lookahead.take())
    }
}

/// Returns `true` if `text` ends with three letters that are not all the same. That distinguishes a
/// pasted action (`crash A2`) from a key that is held down (`ddd`) and from quickly typed keys
/// (`cA2`).
fn ends_with_word(text: &str) -> bool {
    let mut letters = text.chars().rev().take(3).filter(|char| char.is_alphabetic());
    letters.clone().count() == 3 && !letters.all_equal()
}

/// Decodes an xterm key sequence. In `Esc [ 1;5C`, `parameters` is `1;5` and `last` is `C`.
fn key_of_escape_sequence(parameters: &str, last: char) -> Option<Key> {
    const ALT_OR_CTRL: [&str; 2] = ["3", "5"];
    let (number, modifier) = parameters.split_once(';').unwrap_or((parameters, ""));
    Some(match (number, last) {
        (_, 'C') if ALT_OR_CTRL.contains(&modifier) => Key::WordRight,
        (_, 'D') if ALT_OR_CTRL.contains(&modifier) => Key::WordLeft,
        (_, 'A') => Key::Up,
        (_, 'B') => Key::Down,
        (_, 'C') => Key::Right,
        (_, 'D') => Key::Left,
        (_, 'Z') => Key::BackTab,
        (_, 'H') | ("1" | "7", '~') => Key::Home,
        (_, 'F') | ("4" | "8", '~') => Key::End,
        ("3", '~') => Key::Delete,
        ("5", '~') => Key::PageUp,
        ("6", '~') => Key::PageDown,
        _ => return None,
    })
}

/// Converts a crossterm key event to a [`Key`], or returns `None` for a release or an unused key.
fn translate_key(key: &KeyEvent) -> Option<Key> {
    if key.kind == KeyEventKind::Release {
        return None;
    }
    // AltGr arrives as Ctrl+Alt, together with the character that it produced. That combination
    // counts as neither Ctrl nor Alt, so the character is typed.
    let modifiers = key.modifiers & (KeyModifiers::CONTROL | KeyModifiers::ALT);
    let is_ctrl = modifiers == KeyModifiers::CONTROL;
    let is_alt = modifiers == KeyModifiers::ALT;
    Some(match key.code {
        KeyCode::Left | KeyCode::Char('b' | 'B') if is_alt => Key::WordLeft,
        KeyCode::Right | KeyCode::Char('f' | 'F') if is_alt => Key::WordRight,
        KeyCode::Left if is_ctrl => Key::WordLeft,
        KeyCode::Right if is_ctrl => Key::WordRight,
        // Ctrl-W deletes a word.
        KeyCode::Backspace if is_alt || is_ctrl => Key::Ctrl('w'),
        KeyCode::Char(_) if is_alt => return None,
        // Some terminals send Ctrl-H for Backspace.
        KeyCode::Char('h') if is_ctrl => Key::Backspace,
        // A line feed arrives as Ctrl-J.
        KeyCode::Char('j') if is_ctrl => Key::Enter,
        KeyCode::Char(letter) if is_ctrl => Key::Ctrl(letter.to_ascii_lowercase()),
        KeyCode::Char(symbol) => Key::Char(symbol),
        KeyCode::Enter => Key::Enter,
        KeyCode::Esc => Key::Esc,
        KeyCode::Tab => Key::Tab,
        KeyCode::BackTab => Key::BackTab,
        KeyCode::Backspace => Key::Backspace,
        KeyCode::Delete => Key::Delete,
        KeyCode::Up => Key::Up,
        KeyCode::Down => Key::Down,
        KeyCode::Left => Key::Left,
        KeyCode::Right => Key::Right,
        KeyCode::Home => Key::Home,
        KeyCode::End => Key::End,
        KeyCode::PageUp => Key::PageUp,
        KeyCode::PageDown => Key::PageDown,
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn altgr_characters_are_typed_rather_than_taken_for_control_keys() {
        let translate =
            |symbol, modifiers| translate_key(&KeyEvent::new(KeyCode::Char(symbol), modifiers));
        assert_eq!(translate('|', KeyModifiers::CONTROL | KeyModifiers::ALT), Some(Key::Char('|')));
        assert_eq!(translate('c', KeyModifiers::CONTROL), Some(Key::Ctrl('c')));
    }

    #[test]
    fn control_h_is_a_backspace() {
        let key = KeyEvent::new(KeyCode::Char('h'), KeyModifiers::CONTROL);
        assert_eq!(translate_key(&key), Some(Key::Backspace));
    }
}
