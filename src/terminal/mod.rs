//! The real terminal: ratatui's terminal and crossterm's events in one loop. Whatever ends the program, the terminal is
//! given back.
//!
//! A line that is cut may leave half a paste. Then crossterm waits for the other half, and no key arrives, not even ctrl-c. It
//! can't be told to give up, and if the terminal itself took ctrl-c, a pasted text with one in it would end the program. So the
//! window must be closed. All is saved by then.

mod signals;
#[cfg(debug_assertions)]
mod test_hooks;

use std::io::{self, IsTerminal, Write};
use std::mem::ManuallyDrop;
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

use crate::app::{App, Effect};
use crate::ui::{self, ClickAreas, DisplayOptions};

use signals::Signals;

/// How long one frame stands while something moves.
const FRAME_INTERVAL: Duration = Duration::from_millis(16);
/// How long the program sleeps at most, so that it notices signals, changed files and what has to be saved.
const IDLE_POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long to look for an event that is there already. With no time at all crossterm finds none.
const PENDING_EVENT_TIMEOUT: Duration = Duration::from_millis(1);

/// How the program ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExitReason {
    /// The user left.
    Quit,
    /// A signal asked for it.
    Signal(i32),
}

/// Never dropped: ratatui would write to the terminal then, which panics if it was closed.
type CrosstermTerminal = ManuallyDrop<Terminal<CrosstermBackend<io::Stdout>>>;

/// Fails if there is no terminal.
pub fn ensure_terminal() -> io::Result<()> {
    if io::stdin().is_terminal() && io::stdout().is_terminal() {
        return Ok(());
    }
    Err(io::Error::other(
        "this needs a terminal; with `--plain` it needs none",
    ))
}

/// Shows the app until the user leaves or a signal ends it. `carry_out` does what only the caller can, like saving.
pub fn run(
    app: &mut App,
    look: DisplayOptions,
    mut carry_out: impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ExitReason> {
    ensure_terminal()?;
    // Without colours crossterm would drop bold and reverse, too: `Look` leaves out the colours alone.
    force_color_output(true);
    install_panic_hook();
    let signals = Signals::listen()?;
    let outcome = event_loop(app, look, &signals, &mut carry_out);
    restore_terminal();
    match (outcome, signals.termination_signal()) {
        // A terminal that was closed can't be written to any more.
        (Err(_), Some(signal)) => Ok(ExitReason::Signal(signal)),
        (outcome, _) => outcome,
    }
}

/// A panic in any thread ends the program. The terminal is given back first, so that the message can be read.
fn install_panic_hook() {
    let usual_hook = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        // The other threads can't draw any more.
        let _out = io::stdout().lock();
        restore_terminal();
        let what =
            "Paxoscope had to stop because of a mistake in the program. Please report these lines:";
        let _ = writeln!(io::stderr(), "{what}");
        usual_hook(info);
        std::process::exit(101);
    }));
}

/// Takes the terminal, or takes it again if others have used it.
fn init_terminal(has_mouse: bool) -> io::Result<CrosstermTerminal> {
    restore_terminal();
    enable_raw_mode()?;
    execute!(
        io::stdout(),
        EnterAlternateScreen,
        event::EnableBracketedPaste,
        cursor::Hide
    )?;
    if has_mouse {
        execute!(io::stdout(), event::EnableMouseCapture)?;
    }
    let mut screen = Terminal::new(CrosstermBackend::new(io::stdout()))?;
    clear(&mut screen)?;
    Ok(ManuallyDrop::new(screen))
}

/// Clears the screen, so that everything is drawn again. Ratatui's own `clear` asks the terminal where its cursor is, and
/// fails if no answer comes.
fn clear(screen: &mut Terminal<CrosstermBackend<io::Stdout>>) -> io::Result<()> {
    let area = screen.get_frame().area();
    screen.resize(area)
}

/// Gives the terminal back if it's ours. Fails silently: it may be closed.
fn restore_terminal() {
    if !is_raw_mode_enabled().unwrap_or(true) {
        return;
    }
    let _ = execute!(
        io::stdout(),
        event::DisableMouseCapture,
        event::DisableBracketedPaste,
        ResetColor,
        LeaveAlternateScreen,
        cursor::Show
    );
    let _ = disable_raw_mode();
}

/// The next event, if one comes in time.
fn next_event(wait: Duration) -> io::Result<Option<Event>> {
    if event::poll(wait)? {
        event::read().map(Some)
    } else {
        Ok(None)
    }
}

/// Draws the app, waits for a key or for the next frame, lets the app act on it, and carries out what it asks for.
fn event_loop(
    app: &mut App,
    look: DisplayOptions,
    signals: &Signals,
    carry_out: &mut impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ExitReason> {
    let mut targets = ClickAreas::new();
    let mut last = Instant::now();
    let (mut screen, mut is_stale) = (None, true);
    loop {
        if let Some(signal) = signals.termination_signal() {
            return Ok(ExitReason::Signal(signal));
        }
        if Signals::is_in_background() {
            thread::sleep(IDLE_POLL_INTERVAL);
            continue;
        }
        if signals.take_resumed() || screen.is_none() {
            screen = Some(init_terminal(app.settings.mouse_enabled)?);
            is_stale = true;
        }
        let Some(screen) = &mut screen else { continue };
        if is_stale || app.needs_frequent_ticks() {
            screen.draw(|frame| targets = ui::draw(app, look, frame.area(), frame.buffer_mut()))?;
        }
        let was_moving = app.needs_frequent_ticks();
        let mut event = next_event(if was_moving {
            FRAME_INTERVAL
        } else {
            IDLE_POLL_INTERVAL
        })?;
        let now = Instant::now();
        let mut effects = app.tick(now.duration_since(last));
        last = now;
        is_stale = event.is_some() || was_moving;
        while let Some(received) = event {
            #[cfg(debug_assertions)]
            test_hooks::inject_failure()?;
            effects.extend(handle_event(app, &received, &targets));
            // Not every letter of a long paste needs a picture of its own.
            event = if effects.is_empty() && now.elapsed() < FRAME_INTERVAL {
                next_event(PENDING_EVENT_TIMEOUT)?
            } else {
                None
            };
        }
        if signals.take_suspend_request() {
            effects.push(Effect::Suspend);
        }
        is_stale |= !effects.is_empty();
        while !effects.is_empty() {
            match effects.remove(0) {
                Effect::Quit => return Ok(ExitReason::Quit),
                Effect::RepaintAll => clear(screen)?,
                Effect::Suspend if !signals::has_job_control() => {
                    app.notice = Some("There is no shell to go back to.".to_owned());
                }
                Effect::Suspend => {
                    carry_out(app, Effect::Suspend);
                    restore_terminal();
                    signals.suspend()?;
                }
                other => effects.extend(carry_out(app, other)),
            }
        }
    }
}

fn handle_event(app: &mut App, event: &Event, targets: &ClickAreas) -> Vec<Effect> {
    match event {
        Event::Key(key) if key.kind != KeyEventKind::Release => key_name(key)
            .map(|key| app.handle_key(&key))
            .unwrap_or_default(),
        Event::Paste(text) => {
            app.paste(text);
            Vec::new()
        }
        Event::Mouse(mouse) => match mouse.kind {
            MouseEventKind::ScrollUp => app.handle_key("up"),
            MouseEventKind::ScrollDown => app.handle_key("down"),
            MouseEventKind::Down(MouseButton::Left) => {
                let at = Position::new(mouse.column, mouse.row);
                let target = targets.iter().find(|(area, _)| area.contains(at));
                target
                    .map(|(_, target)| app.handle_click(target))
                    .unwrap_or_default()
            }
            _ => Vec::new(),
        },
        // The terminal may have moved what it shows, even if it has the old size again by now.
        Event::Resize(..) => vec![Effect::RepaintAll],
        _ => Vec::new(),
    }
}

/// The name of a key as the app knows it.
fn key_name(key: &KeyEvent) -> Option<String> {
    let name = match key.code {
        KeyCode::Char(letter) if key.modifiers.contains(KeyModifiers::CONTROL) => {
            return Some(format!("ctrl-{letter}"));
        }
        KeyCode::Char(' ') => "space",
        KeyCode::Char(letter) => return Some(letter.to_string()),
        KeyCode::Enter => "enter",
        KeyCode::Esc => "esc",
        KeyCode::Tab => "tab",
        KeyCode::Backspace => "backspace",
        KeyCode::Delete => "delete",
        KeyCode::Up => "up",
        KeyCode::Down => "down",
        KeyCode::Left => "left",
        KeyCode::Right => "right",
        KeyCode::Home => "home",
        KeyCode::End => "end",
        KeyCode::PageUp => "page up",
        KeyCode::PageDown => "page down",
        // A clicker's second button sends it, and escape the next time.
        KeyCode::F(5) => "f5",
        _ => return None,
    };
    Some(name.to_owned())
}
