//! Tests of the coursework tools.

pub(crate) mod exam;
pub(crate) mod student_test;
