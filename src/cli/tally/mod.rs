//! Counts the results that students have handed in, for `paxoscope tally`.
//!
//! [`parse`] finds the lines of results in a text, and a [`Tally`] counts and prints them.

mod counts;
mod parse;

pub(crate) use counts::Tally;
