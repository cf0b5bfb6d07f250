//! The loop that draws the screen, passes input to the app, and performs the app's [`Effect`]s.

use std::collections::VecDeque;
use std::ops::ControlFlow;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use std::{io, thread};

use crossterm::event::{MouseButton, MouseEventKind};
use ratatui::layout::Position;

use super::input::{Input, InputReader};
use super::signals::Signals;
use super::{
    CrosstermTerminal, force_repaint, init_terminal, restore_terminal, screen_area, signals,
};
use crate::tui::app::{App, Effect, Key};
use crate::tui::widgets;
use crate::tui::widgets::{ClickAreas, DisplayOptions};

/// Time between redraws during an animation.
const REDRAW_INTERVAL: Duration = Duration::from_millis(16);
/// Longest wait for input, so that signals and timers are noticed promptly.
const IDLE_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Timeout for reading an event that is already queued. With a zero timeout, crossterm misses it.
const PENDING_EVENT_TIMEOUT: Duration = Duration::from_millis(1);

pub(super) struct EventLoop<'a, F> {
    app: &'a mut App,
    display: DisplayOptions,
    signals: &'a Signals,
    /// Performs an effect that needs the file system, and returns the effects that follow from it.
    run_effect: F,
    /// `None` until the first redraw, and again after a suspend.
    terminal: Option<CrosstermTerminal>,
    input_reader: InputReader,
    click_areas: ClickAreas,
    /// Whether the last redraw showed the "window too small" message instead of the app.
    is_window_too_small: bool,
    last_tick: Instant,
    needs_redraw: bool,
}

impl<'a, F: FnMut(&mut App, Effect) -> Vec<Effect>> EventLoop<'a, F> {
    pub(super) fn new(
        app: &'a mut App,
        display: DisplayOptions,
        signals: &'a Signals,
        run_effect: F,
    ) -> Self {
        Self {
            app,
            display,
            signals,
            run_effect,
            terminal: None,
            input_reader: InputReader::default(),
            click_areas: ClickAreas::new(),
            is_window_too_small: false,
            last_tick: Instant::now(),
            needs_redraw: true,
        }
    }

    pub(super) fn run(mut self) -> io::Result<ExitCode> {
        loop {
            if let Some(code) = self.signals.exit_code() {
                return Ok(code);
            }
            if signals::is_in_background() {
                thread::sleep(IDLE_POLL_INTERVAL);
                continue;
            }
            if self.signals.take_resumed() {
                self.terminal = None;
                self.needs_redraw = true;
                // Reset the tick time, so that autoplay doesn't try to catch up on the time that
                // the process spent suspended.
                self.last_tick = Instant::now();
            }
            if self.needs_redraw || self.app.needs_frequent_ticks() {
                self.draw()?;
            }
            let mut effects = self.tick_and_handle_input()?;
            if self.signals.take_suspend_request() {
                effects.push(Effect::Suspend);
            }
            if self.run_effects(effects)?.is_break() {
                return Ok(ExitCode::SUCCESS);
            }
        }
    }

    fn draw(&mut self) -> io::Result<()> {
        let terminal = match &mut self.terminal {
            Some(terminal) => terminal,
            None => self.terminal.insert(init_terminal(self.app.settings().mouse_enabled)?),
        };
        if terminal.get_frame().area() != screen_area()? {
            force_repaint(terminal)?;
        }
        terminal.draw(|frame| {
            let render_state =
                widgets::draw(self.app, self.display, frame.area(), frame.buffer_mut());
            self.click_areas = render_state.report_fit_and_take_clicks(self.app);
            self.is_window_too_small = widgets::is_too_small(frame.area());
        })?;
        Ok(())
    }

    /// Waits for input or for the next redraw, advances the app's clock, and handles the input.
    fn tick_and_handle_input(&mut self) -> io::Result<Vec<Effect>> {
        let is_animating = self.app.needs_frequent_ticks();
        // Wait only for the rest of the redraw interval. The model checker may have used most of
        // the interval in the last tick, and waiting a full interval would slow down its search.
        let until_redraw = REDRAW_INTERVAL.saturating_sub(self.last_tick.elapsed());
        let timeout =
            if is_animating { until_redraw.max(PENDING_EVENT_TIMEOUT) } else { IDLE_POLL_INTERVAL };
        let mut next_input = self.input_reader.poll(timeout)?;
        self.needs_redraw = is_animating || next_input.is_some();

        let now = Instant::now();
        let mut effects = self.app.tick(now - self.last_tick);
        self.last_tick = now;

        // Handle the queued events before the next redraw, so that fast input doesn't cost one
        // redraw per key.
        let started = Instant::now();
        while let Some(input) = next_input {
            effects.extend(if self.is_window_too_small {
                handle_input_while_too_small(self.app, &input)
            } else {
                handle_input(self.app, &input, &self.click_areas)
            });
            if !effects.is_empty() || started.elapsed() >= REDRAW_INTERVAL {
                break;
            }
            next_input = self.input_reader.poll(PENDING_EVENT_TIMEOUT)?;
        }
        // Move `PollFiles` to the end, so that it runs after any `Save`. `PollFiles` loads the data
        // that other Paxoscope processes have saved. If it ran first, that data could overwrite our
        // unsaved changes.
        effects.sort_by_key(|effect| *effect == Effect::PollFiles);
        Ok(effects)
    }

    /// Performs `effects` and their follow-up effects. Returns `Break` if one of them quits.
    fn run_effects(&mut self, effects: Vec<Effect>) -> io::Result<ControlFlow<()>> {
        let mut queue = VecDeque::from(effects);
        while let Some(effect) = queue.pop_front() {
            // `PollFiles` needs no redraw of its own, because it returns a `Redraw` effect if
            // anything has changed.
            self.needs_redraw |= effect != Effect::PollFiles;
            match effect {
                Effect::Quit => return Ok(ControlFlow::Break(())),
                Effect::RepaintAll => {
                    if let Some(terminal) = &mut self.terminal {
                        force_repaint(terminal)?;
                    }
                }
                Effect::Suspend => self.suspend()?,
                other => queue.extend((self.run_effect)(self.app, other)),
            }
        }
        Ok(ControlFlow::Continue(()))
    }

    fn suspend(&mut self) -> io::Result<()> {
        if !signals::has_job_control() {
            self.app.notify("Can't suspend: there is no shell to return to.");
            return Ok(());
        }
        (self.run_effect)(self.app, Effect::Suspend);
        restore_terminal();
        self.signals.suspend()
    }
}

/// Handles `input` while the window is too small to show the app. Most input is ignored, because
/// the user wouldn't see its effect.
fn handle_input_while_too_small(app: &mut App, input: &Input) -> Vec<Effect> {
    match input {
        Input::Key(Key::Char('q')) => app.handle_key(Key::Ctrl('c')),
        // Quit, suspend and repaint.
        Input::Key(key @ Key::Ctrl('c' | 'z' | 'l')) => app.handle_key(*key),
        Input::Resize => vec![Effect::RepaintAll],
        Input::Key(_) | Input::Paste(_) | Input::Mouse(_) => Vec::new(),
    }
}

fn handle_input(app: &mut App, input: &Input, click_areas: &ClickAreas) -> Vec<Effect> {
    match input {
        Input::Key(key) => app.handle_key(*key),
        Input::Paste(text) => app.paste(text),
        Input::Mouse(mouse) => match mouse.kind {
            MouseEventKind::ScrollUp => app.handle_wheel(Key::Up),
            MouseEventKind::ScrollDown => app.handle_wheel(Key::Down),
            MouseEventKind::Down(MouseButton::Left) => {
                let position = Position::new(mouse.column, mouse.row);
                let target = click_areas.iter().find(|(area, _)| area.contains(position));
                target.map(|(_, target)| app.handle_click(target)).unwrap_or_default()
            }
            _ => Vec::new(),
        },
        // Repaint everything, because the terminal may have reflowed its contents even if it is
        // back at its old size.
        Input::Resize => vec![Effect::RepaintAll],
    }
}
