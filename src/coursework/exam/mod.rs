//! Generator of multiple-choice exam questions, for practice and for print.
//!
//! Each question is taken from a random run of the simulator. Its wrong choices are annotated by
//! answering it again under each [`Misconception`], and each misconception has a counterexample
//! that shows what it would break.
//!
//! # Examples
//!
//! ```
//! use paxoscope::coursework::exam::PracticeHistory;
//!
//! let mut history = PracticeHistory::new(7);
//! let question = history.next_question();
//! println!("{}\n{}", question.lines.join("\n"), question.text);
//!
//! history.record_answer(&question, question.correct_index());
//! assert!(history.percent_to_mock_exam() > 0);
//! ```

mod acceptor_state_questions;
mod draft;
mod kinds;
mod misconception;
mod misconception_runs;
mod practice;
mod question;
mod run_builder;
mod sheet;
mod trace_questions;

pub use kinds::QuestionKind;
pub use misconception::Misconception;
pub use practice::{Mastery, PracticeHistory};
pub use question::{Difficulty, ExamChoice, ExamQuestion, ExamRun};
pub use sheet::ExamSheet;
