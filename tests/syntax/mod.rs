//! Tests of the action language and the file formats.

pub(crate) mod actions;
