//! Counts the results that students have handed in, for `paxoscope tally`.
//!
//! [`submission`] reads a file, [`parse`] finds the lines of results in its text, and a [`Tally`]
//! counts and prints them.

mod counts;
mod parse;
mod submission;

pub(crate) use counts::Tally;
