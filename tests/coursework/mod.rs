//! Tests of the coursework tools.

pub(crate) mod exam;
mod log_check;
mod student_test;
