//! Tests that run the binary. Only `terminal` and `malicious_input` give it a terminal.

mod check_and_export;
mod encodings;
mod figures;
mod file_io;
mod file_kinds;
mod help;
mod limits;
mod log_check;
#[cfg(unix)]
mod malicious_input;
mod new_lesson;
mod plain;
mod saving;
mod simulate;
mod tally;
mod tally_codes;
mod tally_damaged_files;
mod tally_json;
mod tally_mailboxes;
#[cfg(unix)]
mod terminal;
mod user_guide;
