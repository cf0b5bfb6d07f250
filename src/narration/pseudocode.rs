//! Pseudocode for each role, adapted from the paper's Figures 1, 4, 6 and 7, and the lines of it
//! that a step executed.

mod acceptor;
mod client;
mod commander;
mod executed_lines;
mod garbage_collection;
mod leader;
mod listing;
mod listings;
mod replica;
mod scout;
mod trace;

pub use executed_lines::{ExecutedLine, executed_lines};
pub use listing::{CodeLine, Listing};
pub use listings::LISTINGS;
pub use trace::ValueAnnotation;
