//! The subcommands of `paxoscope`. Each has its clap arguments and the function that runs it.

pub(super) mod check;
pub(super) mod check_log;
pub(super) mod export;
pub(super) mod format_reference;
pub(super) mod handout;
pub(super) mod interactive;
pub(super) mod new_lesson;
pub(super) mod simulate;
pub(super) mod speaker_notes;
pub(super) mod tally;
