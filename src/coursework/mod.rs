//! Tools for a course: the Build Paxos exercise, the exam generator, and checks of students' own
//! programs.

pub mod build_paxos;
pub mod exam;
pub mod student_test;
