//! The format of a lesson file, which `docs/lesson-format.md` describes for authors.
//!
//! [`Lesson::parse`] loads a file. The `*Spec` types are the parts of a [`Page`] as they are
//! written in the file, before the engine has played them.

mod lesson;
mod markdown;
mod page;
mod shared_copy;
mod strings;
mod tokens;

pub use lesson::{CoursePart, Lesson, LessonTrack, is_lesson_source, is_valid_lesson_id};
pub use markdown::{
    Paragraph, StyledSpan, escape_markdown, inline_markdown_to_html, join_markdown,
    markdown_to_html, parse_markdown, strip_inline_markdown, strip_markdown, web_link_addresses,
};
pub(crate) use markdown::{as_inline, first_markdown_problem};
pub(crate) use page::MAX_TEXT_CHARS;
pub use page::{
    ChoiceSpec, CodeLineName, DeadEnd, DemoStage, FaqListing, LessonText, MarkdownText, NewRunSpec,
    Page, PageKind, PagePanel, PageStart, QuestionSpec, SlotStripSpec, TaskSpec, TimedPartSpec,
    TimedSpec,
};
pub use shared_copy::{PrivatePartsRemain, source_for_students};
pub(crate) use strings::PlaceInText;
