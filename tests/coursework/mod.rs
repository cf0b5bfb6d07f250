//! Tests of the coursework tools.

pub(crate) mod exam;
mod student_test;
