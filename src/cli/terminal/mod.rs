//! Sets up the terminal and runs the app in it full screen, with ratatui and crossterm.
//!
//! The terminal is restored however the program ends: by quitting, an error, a signal or a panic.
//!
//! Known limitation: a dropped connection can lose the end of an escape sequence, such as a
//! bracketed paste. Crossterm may then wait forever and report no keys, not even Ctrl-C. The user
//! has to close the window, but loses no work. Letting the terminal turn Ctrl-C into a signal would
//! provide a way out, but pasted text could then end the program.

mod event_loop;
mod input;
mod signals;

use std::io::{IsTerminal, Write};
use std::mem::ManuallyDrop;
use std::process::ExitCode;
use std::time::Duration;
use std::{io, panic};

use crossterm::style::{ResetColor, force_color_output};
use crossterm::terminal::{
    Clear, ClearType, EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode,
    enable_raw_mode, is_raw_mode_enabled,
};
use crossterm::{cursor, event, execute};
use event_loop::EventLoop;
pub(crate) use input::InputReader;
use ratatui::backend::CrosstermBackend;
use ratatui::layout::Rect;
use ratatui::{DefaultTerminal, Terminal, TerminalOptions, Viewport};
use signals::Signals;

use crate::tui::app::{App, Effect};
use crate::tui::widgets::{DisplayOptions, STANDARD_SCREEN_SIZE};

const PANIC_MESSAGE: &str = concat!(
    "Paxoscope ",
    env!("CARGO_PKG_VERSION"),
    " crashed because of a bug. Please send the lines below, and the keys\n\
     you last pressed, to your instructor or to the project you got Paxoscope from."
);

/// The largest area that is drawn. A terminal can report a size of 65535x65535 cells, which would
/// take too much memory.
const MAX_SCREEN: Rect = Rect::new(0, 0, 1_000, 500);

/// Ratatui's terminal. It is never dropped, because its destructor panics if the window has been
/// closed.
type CrosstermTerminal = ManuallyDrop<DefaultTerminal>;

/// Checks that the program is running in a terminal.
///
/// # Errors
///
/// Fails if standard input or standard output is redirected.
pub(crate) fn ensure_terminal() -> io::Result<()> {
    if io::stdin().is_terminal() && io::stdout().is_terminal() {
        return Ok(());
    }
    Err(io::Error::other("input or output is redirected; use `--plain` in pipes and scripts"))
}

/// Runs `app` full screen until the user quits or a signal terminates the program, and returns the
/// exit code.
///
/// `run_effect` performs the effects that need the file system, and returns any follow-up effects.
///
/// # Errors
///
/// Fails if there is no terminal, or on a terminal I/O error.
pub fn run(
    app: &mut App,
    display: DisplayOptions,
    run_effect: impl FnMut(&mut App, Effect) -> Vec<Effect>,
) -> io::Result<ExitCode> {
    ensure_terminal()?;
    // Stop crossterm from applying `NO_COLOR`, because it would also drop bold and reverse video.
    // Our widgets apply `NO_COLOR` themselves.
    force_color_output(true);
    install_panic_hook();
    let signals = Signals::listen()?;
    let outcome = EventLoop::new(app, display, &signals, run_effect).run();
    restore_terminal();
    match (outcome, signals.exit_code()) {
        // Write errors are expected once the terminal has been closed.
        (Err(_), Some(code)) => Ok(code),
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
    execute!(io::stdout(), EnterAlternateScreen, event::EnableBracketedPaste, cursor::Hide)?;
    if mouse_enabled {
        execute!(io::stdout(), event::EnableMouseCapture)?;
    }
    // Crossterm starts to watch for resizes at its first poll, so poll before reading the size.
    event::poll(Duration::ZERO)?;
    // Use a fixed viewport, because a full-screen viewport would ignore `MAX_SCREEN`.
    let viewport = Viewport::Fixed(screen_area()?);
    let backend = CrosstermBackend::new(io::stdout());
    let mut terminal = Terminal::with_options(backend, TerminalOptions { viewport })?;
    force_repaint(&mut terminal)?;
    Ok(ManuallyDrop::new(terminal))
}

/// Forces a full repaint. Ratatui's `clear` is avoided because it queries the cursor position, and
/// fails if the terminal doesn't reply.
fn force_repaint(terminal: &mut DefaultTerminal) -> io::Result<()> {
    terminal.resize(screen_area()?)
}

/// Returns the area to draw in. Falls back to the standard size if the terminal reports a size of
/// 0, as a serial line does.
fn screen_area() -> io::Result<Rect> {
    let (columns, rows) = match crossterm::terminal::size()? {
        (0, _) | (_, 0) => STANDARD_SCREEN_SIZE,
        size => size,
    };
    Ok(Rect::new(0, 0, columns, rows).intersection(MAX_SCREEN))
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
    // Clear the screen first. GNU screen has no alternate screen by default, so the shell's prompt
    // would otherwise appear in the middle of what we drew.
    let _ = execute!(out, Clear(ClearType::All), cursor::MoveTo(0, 0));
    let _ = execute!(out, LeaveAlternateScreen);
    let _ = execute!(out, cursor::Show);
    let _ = disable_raw_mode();
}
