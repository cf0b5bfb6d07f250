//! The full-screen event loop, built on ratatui and crossterm.
//!
//! The terminal is restored however the program ends: by quitting, an error, a signal or a panic.
//!
//! Known limitation: if a dropped connection loses the end of a bracketed paste, crossterm waits
//! for it indefinitely and reports no keys, not even ctrl-c. Letting the terminal handle ctrl-c
//! instead would allow pasted text to end the program. The user has to close the window, which
//! loses no work.

mod signals;
#[cfg(debug_assertions)]
mod test_hooks;

use std::collections::VecDeque;
use std::io::{self, IsTerminal, Write};
use std::mem::ManuallyDrop;
use std::ops::ControlFlow;
use std::panic;
use std::thread;
use std::time::{Duration, Instant};

use crossterm::event::{
    self, Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseButton, MouseEventKind,
};
use crossterm::style::{ResetColor, force_color_output};
use crossterm::terminal::{
    EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode,
    is_raw_mode_enabled,
};
use crossterm::{cursor, execute};
use ratatui::Terminal;
use ratatui::backend::CrosstermBackend;
use ratatui::layout::Position;

use crate::app::{App, Effect, Key};
use crate::ui::{self, ClickAreas, DisplayOptions};

use signals::Signals;

/// Time between frames during an animation.
const FRAME_INTERVAL: Duration = Duration::from_millis(16);
/// Longest wait for input, so that signals and timers are noticed promptly.
const IDLE_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Timeout for reading an event that is already queued. With zero, crossterm finds none.
const PENDING_EVENT_TIMEOUT: Duration = Duration::from_millis(1);

const PANIC_MESSAGE: &str = concat!(
    "Paxoscope ",
    env!("CARGO_PKG_VERSION"),
    " crashed because of a bug. Please send the lines below, and the keys\n\
     you last pressed, to your instructor or to the project you got Paxoscope from."
);

/// The reason the event loop ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExitReason {
    /// The user quit.
    Quit,
    /// The process received the signal with this number.
    Signal(i32),
}

/// Ratatui's terminal, never dropped: its destructor panics if the terminal has been closed.
type CrosstermTerminal = ManuallyDrop<Terminal<CrosstermBackend<io::Stdout>>>;

/// Checks that the program is running in a terminal.
///
/// # Errors
///
/// Fails if standard input or standard output is redirected.
pub fn ensure_terminal() -> io::Result<()> {
    if io::stdin().is_terminal() && io::stdout().is_terminal() {
        return Ok(());
    }
    Err(io::Error::other(
        "input or output is redirected; use `--plain` in pipes and scripts",
    ))
}

/// Runs `app` full screen until the user quits or a signal terminates the program.
///
/// `run_effect` performs the effects that need the file system, and returns any follow-up effects.
///
/// # Errors
///
/// Fails if there is no terminal, or on a terminal I/O error.
pub fn run(
    app: &mut App,
    display: DisplayOptions,
    mut run_effect: impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ExitReason> {
    ensure_terminal()?;
    // Under `NO_COLOR`, crossterm would drop bold and reverse too. The UI removes only the colors.
    force_color_output(true);
    install_panic_hook();
    let signals = Signals::listen()?;
    let outcome = event_loop(app, display, &signals, &mut run_effect);
    restore_terminal();
    match (outcome, signals.termination_signal()) {
        // Write errors are expected once the terminal has been closed.
        (Err(_), Some(signal)) => Ok(ExitReason::Signal(signal)),
        (outcome, _) => outcome,
    }
}

/// Makes a panic in any thread restore the terminal, print its message and end the program.
fn install_panic_hook() {
    let default_hook = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        // Keep other threads from drawing over the message.
        let _out = io::stdout().lock();
        restore_terminal();
        let _ = writeln!(io::stderr(), "{PANIC_MESSAGE}");
        default_hook(info);
        std::process::exit(101);
    }));
}

/// Enters raw mode and the alternate screen, at startup or after being suspended.
fn init_terminal(mouse_enabled: bool) -> io::Result<CrosstermTerminal> {
    restore_terminal();
    enable_raw_mode()?;
    execute!(
        io::stdout(),
        EnterAlternateScreen,
        event::EnableBracketedPaste,
        cursor::Hide
    )?;
    if mouse_enabled {
        execute!(io::stdout(), event::EnableMouseCapture)?;
    }
    let mut terminal = Terminal::new(CrosstermBackend::new(io::stdout()))?;
    clear(&mut terminal)?;
    Ok(ManuallyDrop::new(terminal))
}

/// Forces a full repaint. Ratatui's `clear` is avoided because it queries the cursor position, and
/// fails if the terminal doesn't reply.
fn clear(terminal: &mut Terminal<CrosstermBackend<io::Stdout>>) -> io::Result<()> {
    let area = terminal.get_frame().area();
    terminal.resize(area)
}

/// Undoes [`init_terminal`], if necessary. Errors are ignored, since the terminal may be closed.
fn restore_terminal() {
    if !is_raw_mode_enabled().unwrap_or(true) {
        return;
    }
    // `execute!` stops at the first failure, and on Windows disabling the mouse fails if it was
    // never enabled. Separate calls ensure that every step is attempted.
    let mut out = io::stdout();
    let _ = execute!(out, event::DisableMouseCapture);
    let _ = execute!(out, event::DisableBracketedPaste);
    let _ = execute!(out, ResetColor);
    let _ = execute!(out, LeaveAlternateScreen);
    let _ = execute!(out, cursor::Show);
    let _ = disable_raw_mode();
}

fn next_event(timeout: Duration) -> io::Result<Option<Event>> {
    if event::poll(timeout)? {
        event::read().map(Some)
    } else {
        Ok(None)
    }
}

/// Repeatedly draws `app`, waits for input or the next frame, and performs the resulting effects.
fn event_loop(
    app: &mut App,
    display: DisplayOptions,
    signals: &Signals,
    run_effect: &mut impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ExitReason> {
    let mut terminal = None;
    let mut click_areas = ClickAreas::new();
    let mut last_tick = Instant::now();
    let mut needs_redraw = true;
    loop {
        if let Some(signal) = signals.termination_signal() {
            return Ok(ExitReason::Signal(signal));
        }
        if signals::is_in_background() {
            thread::sleep(IDLE_POLL_INTERVAL);
            continue;
        }
        if signals.take_resumed() {
            terminal = None;
            needs_redraw = true;
        }
        let terminal = match &mut terminal {
            Some(terminal) => terminal,
            None => terminal.insert(init_terminal(app.settings.mouse_enabled)?),
        };
        let is_animating = app.needs_frequent_ticks();
        if needs_redraw || is_animating {
            terminal.draw(|frame| {
                click_areas = ui::draw(app, display, frame.area(), frame.buffer_mut());
            })?;
        }
        let timeout = if is_animating {
            FRAME_INTERVAL
        } else {
            IDLE_POLL_INTERVAL
        };
        let event = next_event(timeout)?;
        let now = Instant::now();
        let mut effects = app.tick(now.duration_since(last_tick));
        last_tick = now;
        needs_redraw = event.is_some() || is_animating;
        handle_queued_events(app, event, &click_areas, &mut effects)?;
        if signals.take_suspend_request() {
            effects.push(Effect::Suspend);
        }
        needs_redraw |= effects.iter().any(|effect| *effect != Effect::PollFiles);
        // Polling files rarely changes anything, and when it does, it leaves a message.
        let messages = (app.notice.clone(), app.save_error.clone());
        if run_effects(app, effects, terminal, signals, run_effect)?.is_break() {
            return Ok(ExitReason::Quit);
        }
        needs_redraw |= messages != (app.notice.clone(), app.save_error.clone());
    }
}

/// Handles `first` and the events queued behind it, so that fast input isn't redrawn key by key.
/// Stops after one frame interval, or as soon as there are effects to perform.
fn handle_queued_events(
    app: &mut App,
    first: Option<Event>,
    click_areas: &ClickAreas,
    effects: &mut Vec<Effect>,
) -> io::Result<()> {
    let started = Instant::now();
    let mut next = first;
    while let Some(event) = next {
        #[cfg(debug_assertions)]
        test_hooks::inject_failure()?;
        effects.extend(handle_event(app, &event, click_areas));
        if !effects.is_empty() || started.elapsed() >= FRAME_INTERVAL {
            break;
        }
        next = next_event(PENDING_EVENT_TIMEOUT)?;
    }
    Ok(())
}

/// Performs `effects` and their follow-up effects. Returns `Break` if one of them quits the
/// program.
fn run_effects(
    app: &mut App,
    effects: Vec<Effect>,
    terminal: &mut CrosstermTerminal,
    signals: &Signals,
    run_effect: &mut impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ControlFlow<()>> {
    let mut queue = VecDeque::from(effects);
    while let Some(effect) = queue.pop_front() {
        match effect {
            Effect::Quit => return Ok(ControlFlow::Break(())),
            Effect::RepaintAll => clear(terminal)?,
            Effect::Suspend if !signals::has_job_control() => {
                app.notice = Some("Can't suspend: there is no shell to return to.".to_owned());
            }
            Effect::Suspend => {
                run_effect(app, Effect::Suspend);
                restore_terminal();
                signals.suspend()?;
            }
            other => queue.extend(run_effect(app, other)),
        }
    }
    Ok(ControlFlow::Continue(()))
}

fn handle_event(app: &mut App, event: &Event, click_areas: &ClickAreas) -> Vec<Effect> {
    match event {
        Event::Key(key) if key.kind != KeyEventKind::Release => translate_key(key)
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

/// Converts a crossterm key event to a [`Key`], or returns `None` if it is unsupported.
fn translate_key(key: &KeyEvent) -> Option<Key> {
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
