//! Reads crossterm's events, and translates them into the app's keys and clicks.

use std::io;
use std::time::Duration;

use crossterm::event::{
    self, Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseButton, MouseEventKind,
};
use ratatui::layout::Position;

use crate::app::{App, Effect, Key};
use crate::ui::ClickAreas;

/// Waits up to `timeout` for an event, and returns it if it is a key press.
///
/// # Errors
///
/// Fails on a terminal I/O error.
pub fn poll_key(timeout: Duration) -> io::Result<Option<Key>> {
    match next_event(timeout)? {
        Some(Event::Key(key)) => Ok(translate_key(&key)),
        _ => Ok(None),
    }
}

pub(super) fn next_event(timeout: Duration) -> io::Result<Option<Event>> {
    event::poll(timeout)?.then(event::read).transpose()
}

pub(super) fn handle_event(app: &mut App, event: &Event, click_areas: &ClickAreas) -> Vec<Effect> {
    match event {
        Event::Key(key) => translate_key(key)
            .map(|key| app.handle_key(key))
            .unwrap_or_default(),
        Event::Paste(text) => {
            app.paste(text);
            Vec::new()
        }
        Event::Mouse(mouse) => match mouse.kind {
            MouseEventKind::ScrollUp => app.handle_key(Key::Up),
            MouseEventKind::ScrollDown => app.handle_key(Key::Down),
            MouseEventKind::Down(MouseButton::Left) => {
                let position = Position::new(mouse.column, mouse.row);
                let target = click_areas.iter().find(|(area, _)| area.contains(position));
                target
                    .map(|(_, target)| app.handle_click(target))
                    .unwrap_or_default()
            }
            _ => Vec::new(),
        },
        // The terminal may have reflowed its contents, even if it is back at its old size.
        Event::Resize(..) => vec![Effect::RepaintAll],
        _ => Vec::new(),
    }
}

/// Converts a crossterm key event to a [`Key`], or returns `None` for a release or an unused key.
fn translate_key(key: &KeyEvent) -> Option<Key> {
    if key.kind == KeyEventKind::Release {
        return None;
    }
    // AltGr arrives as Ctrl+Alt, together with the character that it produced.
    let is_ctrl =
        key.modifiers.contains(KeyModifiers::CONTROL) && !key.modifiers.contains(KeyModifiers::ALT);
    Some(match key.code {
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
        assert_eq!(
            translate('|', KeyModifiers::CONTROL | KeyModifiers::ALT),
            Some(Key::Char('|'))
        );
        assert_eq!(translate('c', KeyModifiers::CONTROL), Some(Key::Ctrl('c')));
    }
}
