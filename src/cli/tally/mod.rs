//! Counts the results that students have handed in, for `paxoscope tally`.
//!
//! [`submission`] reads a file, [`mailbox`] splits it if it holds several emails, and [`parse`]
//! finds the results in the text. An [`Inbox`] collects them and picks one for each student.
//! [`counts`] adds those up, and prints the rows.

mod counts;
mod inbox;
mod mailbox;
mod parse;
mod submission;

pub(crate) use inbox::Inbox;
