//! Pseudocode for each role, adapted from the paper's Figures 1, 4, 6 and 7, and the lines of it
//! that a step executed.

mod executed_lines;
mod listing;
mod listings;
mod trace;

pub use executed_lines::{ExecutedLine, executed_lines};
pub use listing::{CodeLine, Listing};
pub use listings::LISTINGS;
pub use trace::ValueAnnotation;
