//! Tests that run the binary in a pseudo-terminal.

pub(crate) mod lifecycle;
pub(crate) mod saving;
