//! What is told and shown of a cluster: the sentences about steps and messages, the code that a
//! step ran, the values of a process, and what each acceptor accepted. The engine in
//! [`crate::sim`] knows none of it.

mod executed_lines;
mod guarantees;
mod news;
mod own;
mod protocol_help;
pub mod pseudocode;
mod view_options;
mod visibility;
mod visible_fields;
mod vote_table;

pub use executed_lines::{ExecutedLine, executed_lines, timer_lines};
pub use news::{
    ProcessStatus, action_label, describe_violation, forecast, forecast_action, join_with_and,
    leader_phase_label, message_sentence, message_text, narrate, process_status,
};
pub use own::{printed, refuses_silently, sides};
pub use view_options::{SpoilerLevel, ViewOptions, Wording};
pub use visibility::{Concept, ProcessField, ProcessGroup, UnknownViewItem, ViewItem, Visibility};
pub use visible_fields::{VisibleField, visible_fields};
pub use vote_table::{VoteRow, VoteTable};
