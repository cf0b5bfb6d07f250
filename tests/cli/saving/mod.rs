//! Nothing that a user typed or solved is lost, even if several processes share a data directory.
//!
//! Each process is a `Window` that runs with `--plain` and reads one key or action per line.
//! `C text` attaches a caption to the current step, `S name` saves the run, and `c A0` crashes A0.
//! `esc` prints the whole screen. Any other line prints only what has changed.

mod failures;
mod files;
mod progress;
mod results;
mod runs;
mod window;
