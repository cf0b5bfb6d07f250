//! Tests that run the binary in a pseudo-terminal.

mod lifecycle;
mod saving;
