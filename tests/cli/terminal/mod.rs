//! Tests that run the binary in a pseudo-terminal.

mod input;
mod lifecycle;
mod saving;
mod simulate;
