//! The time and memory that it takes to page through `costs`, the lesson with the largest plots:
//! `cargo bench -p paxoscope-benches --bench lesson`.
//!
//! Peak memory can be measured only for the whole process, so this program goes through the lesson
//! once instead of using Divan.

#![allow(missing_docs)]

mod memory;

use std::time::{Duration, Instant};

use paxoscope::lesson::built_in_lessons;
use paxoscope::tui::app::{App, Session};
use paxoscope::tui::widgets::{self, DisplayOptions};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

const SCREEN: Rect = Rect::new(0, 0, 120, 36);

fn main() {
    let costs = built_in_lessons().iter().find(|lesson| lesson.id == "costs");
    let session = Session::lesson(costs.expect("it is built in")).expect("the lesson is valid");
    let mut app = App::showing(session);
    let mut slowest = Duration::ZERO;
    let mut largest_plot = steps_and_frame(&app);
    while !app.was_last_input_refused() {
        slowest = slowest.max(time_keys(&mut app, "page-down"));
        largest_plot = largest_plot.max(steps_and_frame(&app));
    }
    report("Slowest Page Down", slowest);

    let (steps, frame) = largest_plot;
    for (name, keys) in [("panels", "tab tab tab tab tab tab esc"), ("experiment", "c L 0")] {
        app.seek(frame);
        report(&format!("First {name} on a plot of {steps} steps"), time_keys(&mut app, keys));
    }
}

fn steps_and_frame(app: &App) -> (u32, usize) {
    let session = app.session().expect("the lesson is open");
    (session.run().step_number(), session.guide().expect("it is a lesson").frame_index())
}

/// Returns the time that it takes to press `keys`, and to redraw after each.
fn time_keys(app: &mut App, keys: &str) -> Duration {
    let start = Instant::now();
    for key in keys.split(' ') {
        _ = app.handle_key(key.parse().expect("the key exists"));
        widgets::draw(app, DisplayOptions::default(), SCREEN, &mut Buffer::empty(SCREEN));
    }
    start.elapsed()
}

fn report(name: &str, time: Duration) {
    let peak =
        memory::peak_mebibytes().map_or("unknown".to_owned(), |size| format!("{size:.0} MiB"));
    println!("{name}: {time:.0?}; peak memory so far: {peak}");
}
