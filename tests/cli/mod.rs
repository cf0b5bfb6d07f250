//! Tests that run the binary without a terminal.

#[cfg(unix)]
pub(crate) mod file_io;
pub(crate) mod help;
#[cfg(unix)]
pub(crate) mod malicious_input;
pub(crate) mod plain;
