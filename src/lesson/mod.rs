//! Compiling, playing and validating lessons.
//!
//! A lesson is a list of [pages](LessonFrame). Each page shows text and a simulated cluster, and
//! may ask a multiple-choice question or set a [`Task`].
//!
//! [`lesson_frames`] runs a parsed [`Lesson`](format::Lesson) on the simulator and
//! returns one [`LessonFrame`] per key press. Every state that a lesson shows thus comes from a
//! real run. [`validate_lesson`] also checks the lesson's assertions and tasks.
//!
//! This module performs no I/O.

mod assertions;
mod built_in;
mod compile;
pub mod format;
mod frames;
mod progress;
mod recording;
mod shown_run;
mod size;
mod task;
mod task_rules;
mod timed_part;
mod validate;

pub use built_in::{
    BuiltInLessonSource, LinkedCodeLine, built_in_lessons, built_in_sources,
    pseudocode_with_lesson_links, split_page_suffix,
};
pub use frames::{
    FrameKind, LessonFrame, QuizChoice, frames_for_page, frames_for_student_solution,
    lesson_frames, sample_for_layout,
};
pub use progress::{
    EarlierVersion, ExerciseContents, ExerciseOutcome, ExerciseWork, ExercisesByTitle, FirstAnswer,
    Help, LessonProgress, MatchedProgress, ParseCodeError, ResultCode, SavedAttempt,
};
pub use recording::Recording;
pub use shown_run::{PlottedRun, ShownRun};
pub use size::LessonSize;
pub use task::Task;
pub use task_rules::{ActionNotAllowed, check_restarts_only_crashed};
pub use timed_part::TimedPart;
pub use validate::{LessonSummary, parse_and_validate, validate_lesson, validated_frames};
