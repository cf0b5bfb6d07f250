//! The user interface, without any I/O, so that the terminal and the browser can share it.
//!
//! [`app`] turns keys into changes of state, [`scene`] decides what the screen shows of a run, and
//! [`widgets`] draws that into a ratatui buffer. [`svg`] turns such a buffer into an image.

pub mod app;
pub mod scene;
pub mod svg;
pub mod widgets;
