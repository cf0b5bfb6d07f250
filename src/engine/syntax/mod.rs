//! Parses and formats the action language, scenario files and lesson files.
//!
//! The *action language* is how users and files write steps: `elect L0; deliver L0>A1 p1a`.
//!
//! - [`parse_actions`] turns text into [`Action`](crate::engine::sim::Action)s, and
//!   [`format_action`] turns an action back into text.
//! - [`parse_reach`] parses the question whether the acceptors can end up with given votes.
//! - [`Scenario`] and [`Lesson`] are the two file formats. Both are loaded by [`parse_ron`]. The
//!   public `*Spec` types are the parts of a lesson's page as they are written in the file.
//! - A [`FileError`] has a line and a column. An error that is found after parsing is a
//!   [`FieldError`], which can be converted to a `FileError`.
//!
//! This module works on strings and does no I/O. `paxoscope help formats` describes the syntax.

mod action;
mod action_script;
mod error;
mod lesson;
mod lexer;
mod markdown;
mod message_description;
mod page;
mod predicate;
mod reach;
mod ron_file;
mod scenario;

pub use action::{format_action, parse_action};
pub use action_script::{format_steps, parse_actions};
pub(crate) use error::quote_user_input;
pub use error::{ActionError, FileError, TextPosition};
pub use lesson::{CoursePart, Lesson, LessonTrack};
pub use message_description::format_message;
pub use page::{
    ChoiceSpec, CodeLineName, DeadEnd, DemoStage, FaqListing, LessonText, NewRunSpec, Page,
    PageKind, PagePanel, PageStart, QuestionSpec, SlotStripSpec, TaskSpec, TimedPartSpec,
    TimedSpec,
};
pub use predicate::format_predicate;
pub use reach::parse_reach;
pub use ron_file::{FieldError, FieldPath, FormatVersion, parse_ron};
pub use scenario::{Branch, Caption, RunPosition, Scenario, TimedLine, format_cluster_and_options};

// Public only for the application and its tests.
#[doc(hidden)]
pub use action_script::parse_actions_rejecting_typos;
#[doc(hidden)]
pub use error::{did_you_mean, escape_unprintable, is_unprintable, suggestion_suffix};
#[doc(hidden)]
pub use lesson::{is_lesson_source, is_valid_lesson_id};
#[doc(hidden)]
pub use markdown::{
    Paragraph, SpanStyle, StyledSpan, escape_markdown, parse_markdown, strip_markdown,
};
#[doc(hidden)]
pub use reach::{example_reach_query, resembles_reach_query};
#[doc(hidden)]
pub use scenario::{Autosave, SavedExperiment, SavedFrame};
