//! The action language and the RON formats: parsing, printing, and errors that say where and what
//! to do.
//!
//! [`parse_action`] turns one line into a [`crate::sim::Action`] of a world, [`action_text`]
//! prints it again; [`Scenario`] is the scenario file, [`Lesson`] the lesson file. Every format is
//! loaded through [`parse_ron`], so that every file's errors look alike. Texts come in as `&str`:
//! where they come from is not known here.
//!
//! Architecture invariant: no file, no clock and no user interface is known here.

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
mod predicate;
mod ron_file;
mod scenario;
mod setup_fields;

pub use action::{format_action, parse_action, parse_actions, parse_proposal, parse_request};
pub use config_option::ConfigOption;
pub(crate) use did_you_mean::did_you_mean;
#[cfg(feature = "terminal")]
pub(crate) use error::escape_unprintable;
pub use error::{ActionError, FileError, Position};
pub(crate) use error::{is_unprintable, suggestion};
pub use lesson::{Lesson, Track, is_lesson_source, is_valid_lesson_id};
pub use markdown::{Emphasis, Paragraph, StyledText, parse_markdown, strip_markdown};
pub use message::format_message;
pub use page::{Alternative, DeadEnd, LinkedScreen, Page, PageChoice};
pub use predicate::{SourcePredicate, format_predicate};
pub use ron_file::{FormatVersion, SourceLine, Spanned, parse_ron};
pub use scenario::{Branch, RunStep, Scenario, StepError};
pub use setup_fields::{ClusterSpec, ClusterSpecError};
