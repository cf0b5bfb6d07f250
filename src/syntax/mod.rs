//! The action language, scenario and lesson files, and their diagnostics.
//!
//! - [`parse_actions`] turns typed input into [`Action`](crate::sim::Action)s, and
//!   [`format_action`] turns an action back into text.
//! - [`Scenario`] and [`Lesson`] are the two file formats. Both are loaded by [`parse_ron`], which
//!   keeps the source positions that a [`FileError`] reports.
//!
//! This module works on strings and does no I/O. `paxoscope help formats` prints the reference.

mod action;
mod config_option;
mod did_you_mean;
mod error;
mod lesson;
mod lexer;
mod markdown;
mod merge;
mod message;
mod option_change;
mod page;
mod position;
mod predicate;
mod ron_file;
mod ron_reader;
mod scenario;
mod script;
mod setup_fields;
mod timestamp;

pub use action::{format_action, parse_action};
pub use config_option::ConfigOption;
pub use did_you_mean::did_you_mean;
pub use error::{ActionError, FileError, escape_unprintable, is_unprintable, suggestion};
pub use lesson::{Lesson, Track, is_lesson_source, is_valid_lesson_id};
pub use markdown::{Emphasis, Paragraph, StyledText, parse_markdown, strip_markdown};
pub use message::format_message;
pub use page::{Alternative, DeadEnd, LinkedScreen, Page, PageChoice, RunStart, Stage};
pub use position::Position;
pub use predicate::{SourcePredicate, format_predicate};
pub use ron_file::{FormatVersion, SourceLine, Spanned, parse_ron};
pub use scenario::{Branch, RunStep, Scenario, StepError};
pub use script::parse_actions;
pub use setup_fields::{ClusterSpec, ClusterSpecError};
pub use timestamp::{Timestamp, TimestampError};
