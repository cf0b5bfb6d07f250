//! Saves a run to a file that the user has named.

use std::path::Path;
use std::sync::mpsc;
use std::{env, io, thread};

use crate::cli::file_io::IfExists;
use crate::cli::storage::{DISK_TIMEOUT, failure_to};
use crate::cli::{file_io, storage};
use crate::engine::syntax::Scenario;
use crate::lesson::format::is_lesson_source;
use crate::tui::app::EffectOutcome;

/// Writes a run to the file `name`, which is relative to `working_dir`.
pub(super) fn save_run_as(
    working_dir: &Path,
    name: String,
    text: String,
    may_replace: bool,
) -> EffectOutcome {
    let path = match (Path::new(&name).strip_prefix("~"), env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => working_dir.join(&name),
    };
    let shown_path = file_io::display_path(&path);
    // Write on a new thread, because the storage thread may be blocked on the data directory's
    // disk. The user can then still save the run to another disk.
    let (sender, reply) = mpsc::channel();
    let write = move || sender.send(write_run_file(name, &path, &text, may_replace));
    let thread = thread::Builder::new().spawn(write);
    let outcome = thread.and_then(|_| storage::wait_for_disk(&reply, DISK_TIMEOUT));
    outcome.unwrap_or_else(|error| failure_to(&format!("save to {shown_path}"), &error))
}

/// Writes `text` to `path`, which the user has typed as `name`.
fn write_run_file(
    name: String,
    path: &Path,
    text: &str,
    may_replace: bool,
) -> io::Result<EffectOutcome> {
    if let Some(reason) = reason_not_to_replace(path) {
        return Ok(EffectOutcome::FileNotReplaceable { path: name, reason });
    }
    let full_path = file_io::display_path(path);
    let if_exists = if may_replace {
        IfExists::Replace
    } else if path.is_file() {
        return Ok(EffectOutcome::FileHoldsRun { path: name, full_path });
    } else {
        IfExists::Fail
    };
    let describe = |error| io::Error::other(file_io::describe_io_error(path, &error));
    file_io::write_atomically(path, text, if_exists).map_err(describe)?;
    Ok(EffectOutcome::FileWritten { path: name, notice: format!("Saved this run to {full_path}.") })
}

/// Returns why `path` must not be overwritten, if it is an existing file that doesn't hold a run.
fn reason_not_to_replace(path: &Path) -> Option<&'static str> {
    if !path.is_file() {
        return None;
    }
    match file_io::read_text(path) {
        Ok(text) if Scenario::parse("", &text).is_ok() => None,
        Ok(text) if is_lesson_source(&text) => Some("is a lesson, and can't be replaced by a run"),
        Ok(_) | Err(_) => Some("already exists, and is not a saved run"),
    }
}
