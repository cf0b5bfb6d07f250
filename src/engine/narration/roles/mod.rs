//! Each role's steps, as sentences and as lines of pseudocode. The files match those of `protocol/roles`.

pub(super) mod acceptor;
pub(super) mod client;
pub(super) mod commander;
pub(super) mod leader;
pub(super) mod replica;
pub(super) mod scout;
