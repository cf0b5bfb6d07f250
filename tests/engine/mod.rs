//! Tests of the engine, which need no screen.

pub(crate) mod checker;
pub(crate) mod narration;
mod protocol;
mod rules;
mod sim;
mod syntax;
pub(crate) mod timeline;
