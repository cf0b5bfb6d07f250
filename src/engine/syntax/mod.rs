//! Parses and formats the action language and scenario files.
//!
//! The *action language* is how users and files write steps: `elect L0; deliver L0>A1 p1a`.
//! [`ActionKind`](crate::engine::sim::ActionKind) lists its verbs, and [`parse_actions`] its
//! shorthands.
//!
//! - [`parse_actions`] turns text into [`Action`](crate::engine::sim::Action)s, and
//!   [`format_action`] turns an action back into text.
//! - [`parse_reach`] parses the question whether the acceptors can end up with given votes.
//! - A [`Scenario`] is a run in a file. It is loaded by [`parse_ron`].
//! - A [`FileError`] has a line and a column. An error that is found after parsing is a
//!   [`FieldError`], which can be converted to a `FileError`.
//!
//! This module works on strings and does no I/O. `paxoscope formats` describes the syntax.

mod action;
mod action_script;
mod error;
mod field_path;
mod lexer;
mod message_description;
mod predicate;
mod reach;
mod ron_error;
mod ron_file;
mod scenario;

pub use action::{format_action, parse_action};
pub use action_script::{format_steps, parse_actions};
pub use error::{ActionError, FileError, TextPosition};
pub use field_path::{FieldError, FieldPath};
pub use message_description::format_message;
pub use predicate::format_predicate;
pub use reach::parse_reach;
pub use ron_file::{FormatVersion, parse_ron};
pub use scenario::{Branch, Caption, RunPosition, Scenario, TimedLine};

// These types are public only for the application and its tests.
#[doc(hidden)]
pub use scenario::{Autosave, SavedExperiment, SavedFrame};

pub(crate) use action_script::parse_actions_rejecting_typos;
pub(crate) use error::{
    did_you_mean, escape_unprintable, is_unprintable, quote_user_input, strip_bom,
    suggestion_suffix, unknown_name_message,
};
pub(crate) use field_path::PathSegment;
pub(crate) use reach::{example_reach_query, resembles_reach_query};
pub(crate) use ron_error::{
    BACKSLASH_ADVICE, CURLY_QUOTATION_MARKS, StructHints, UNCLOSED_STRING_ADVICE,
};
pub(crate) use ron_file::{has_ron_extension, parse_ron_with_hints, ron_options, root_struct_name};
pub(crate) use scenario::{check_cluster_setup, format_cluster_and_options};
