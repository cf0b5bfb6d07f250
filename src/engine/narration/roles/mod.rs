//! Each role's steps, as sentences and as pseudocode. The files match those of `protocol/roles`.
//!
//! A step records each [branch](crate::engine::protocol::HandlerBranch) that its handlers took,
//! such as `P1aAdopt`. Each file turns its role's branches into sentences, and into the lines of
//! pseudocode that ran. The leader has two more files, for its takeovers and its pseudocode.

pub(super) mod acceptor;
pub(super) mod client;
pub(super) mod commander;
pub(super) mod leader;
pub(super) mod leader_pseudocode;
pub(super) mod replica;
pub(super) mod scout;
pub(super) mod takeover;
