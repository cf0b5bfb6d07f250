//! Text and tables that describe a run: narration, message labels, status lines, the log grid, the
//! vote table and the pseudocode.
//!
//! Everything here is a pure function of a [`State`](crate::sim::State) or a
//! [`Step`](crate::sim::Step) and the [`ViewOptions`]; nothing is drawn. Text comes in two
//! [`Wording`]s: the slides' notation, which is the default, and everyday words.

#[allow(unreachable_pub, reason = "about to replace `news`")]
mod actions;
mod executed_lines;
mod guarantees;
mod hints;
mod log_grid;
#[allow(dead_code, unreachable_pub, reason = "about to replace `news`")]
mod messages;
mod news;
mod notation;
#[allow(unreachable_pub, reason = "about to replace `news`")]
mod phrases;
mod protocol_help;
pub mod pseudocode;
#[allow(dead_code, unreachable_pub, reason = "about to replace `news`")]
mod step;
mod view_options;
#[allow(dead_code, unreachable_pub, reason = "about to replace `news`")]
mod violation;
mod visibility;
mod visible_fields;
mod vote_table;

pub use actions::describe_action;
pub use executed_lines::{ExecutedLine, executed_lines, timer_lines};
pub use hints::{stale_leader_remark, stuck_hint};
pub use log_grid::{LogCell, LogGrid, LogRow};
pub use news::{
    ProcessStatus, action_label, describe_violation, forecast, forecast_action, join_with_and,
    leader_phase_label, message_sentence, message_text, narrate, process_status,
};
pub use notation::{LabelLength, message_label};
pub use phrases::NARRATION_WIDTH;
pub use step::{SUMMARY_WIDTH, summarize};
pub use view_options::{SpoilerLevel, ViewOptions, Wording};
pub use violation::{SafetyStatus, safety_status};
pub use visibility::{Concept, ProcessField, ProcessGroup, UnknownViewItem, ViewItem, Visibility};
pub use visible_fields::{VisibleField, visible_fields};
pub use vote_table::{VoteRow, VoteTable};
