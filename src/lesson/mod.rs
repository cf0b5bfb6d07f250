//! Lessons: what they show press by press, tasks, and the checker that plays every lesson.
//!
//! [`moments()`] is where to start: it plays a [`crate::syntax::Lesson`] on the real engine, and
//! lists all that it shows. [`check_lesson`] checks everything that a lesson claims.
//!
//! Architecture invariant: no file and no clock is known here, and every state that is shown was
//! reached by the engine.

mod assertions;
mod built_in;
mod compile;
mod error_context;
mod frames;
mod progress;
mod pseudocode_page;
mod quiz;
mod solver;
mod task;
mod validate;

pub use built_in::{BuiltInLesson, built_in_lessons, built_in_sources, split_page_suffix};
pub use frames::{FrameKind, LessonFrame, fixed_replay_frames, lesson_frames};
pub use progress::Progress;
pub use pseudocode_page::{LinkedCodeLine, linked_pseudocode};
pub use quiz::QuizChoice;
pub use task::Task;
pub use validate::{LessonSummary, parse_and_validate, validate_lesson};
