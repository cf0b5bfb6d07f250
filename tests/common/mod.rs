//! Helpers shared by all tests.

pub(crate) mod binary;
pub(crate) mod guide;
pub(crate) mod playback;
#[cfg(unix)]
pub(crate) mod pty;
pub(crate) mod random_run;
pub(crate) mod screen;
pub(crate) mod source;
pub(crate) mod strategies;
