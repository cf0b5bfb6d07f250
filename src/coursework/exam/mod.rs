//! Exam questions without an end.
//!
//! A question is a state that real steps led to, and a look at it. The same look at clusters that each make one [`Mistake`] says
//! who takes which wrong choice, and that mistake can be played until it does harm.
//!
//! What a screen needs:
//!
//! ```
//! use paxoscope::coursework::exam::{Mistake, Practice};
//!
//! // Save `practice` after each answer, with serde. The next question follows from it.
//! let mut practice = Practice::new(7);
//! let question = practice.question();
//!
//! // Print the lines, which say it all, or draw the cluster of `run` as `view` says. What lies ahead in `run` shows the answer.
//! let run = question.run.session().unwrap();
//! question.lines.iter().for_each(|line| println!("{line}"));
//! println!("{}", question.text);
//! question.choices.iter().for_each(|choice| println!("{}", choice.text));
//!
//! // After a wrong answer: first the fact, then the belief, if only one leads there, and then what it would do.
//! let wrong = question.choices.iter().position(|choice| !choice.mistakes.is_empty()).unwrap();
//! practice.answer(&question, wrong);
//! println!("No. {}", question.fact);
//! let choice = &question.choices[wrong];
//! choice.mistake().into_iter().for_each(|mistake| println!("{}", mistake.belief()));
//! let run = choice.mistakes[0].harmful_run().unwrap().session().unwrap();
//! println!("{} p shows it, in {} steps.", choice.mistakes[0].harm(), run.steps_ahead());
//!
//! // How far am I? `about` is the true rule.
//! println!("{}% ready for the paper: {} of {} rules are sure", practice.percent(), practice.sure(), Mistake::ALL.len());
//! for mistake in Mistake::ALL {
//!     let (due, broken) = practice.marks(*mistake);
//!     println!("{} {due} {broken}", mistake.about());
//! }
//! ```

mod counterexamples;
mod kinds;
mod misconception;
mod practice;
mod question;
mod run_builder;
mod sheet;
mod state_questions;
mod trace_questions;

pub use kinds::QuestionKind;
pub use misconception::Misconception;
pub use practice::PracticeHistory;
pub use question::{Difficulty, ExamChoice, ExamQuestion, ExamRun};
pub use sheet::ExamSheet;
