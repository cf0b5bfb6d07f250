//! Tools for a course: the exam generator, and checks of students' own programs.

pub mod exam;
pub mod log_check;
pub mod student_test;
