//! The format of a lesson file, which `docs/writing-lessons.md` describes for authors.
//!
//! [`Lesson::parse`] loads a file. The `*Spec` types are the parts of a [`Page`] as they are written
//! there, before the engine has played them.

mod lesson;
mod markdown;
mod page;

pub use lesson::{CoursePart, Lesson, LessonTrack, is_lesson_source, is_valid_lesson_id};
pub use markdown::{
    Paragraph, SpanStyle, StyledSpan, escape_markdown, parse_markdown, strip_markdown,
};
pub use page::{
    ChoiceSpec, CodeLineName, DeadEnd, DemoStage, FaqListing, LessonText, NewRunSpec, Page,
    PageKind, PagePanel, PageStart, QuestionSpec, SlotStripSpec, TaskSpec, TimedPartSpec,
    TimedSpec,
};
