//! How the storage thread lists, opens, locks and deletes saved runs.
//!
//! Only the [window](crate::cli::storage) that holds a run's lock may write the run.

use std::fs::TryLockError;
use std::path::Path;
use std::{fs, io};

use super::Worker;
use crate::cli::file_io;
use crate::cli::storage::directory::{RUNS_DIR, file_stem, is_missing, read_file_stamp};
use crate::cli::storage::run_lock::RunLock;
use crate::tui::app::{SaveFileKey, SavedRun};

impl Worker {
    /// Lists the runs whose files are new or changed, except those that are waiting to be written.
    pub(in crate::cli::storage) fn read_changed_runs(&mut self) -> Vec<SavedRun> {
        let files = self.take_changed_files(RUNS_DIR);
        let read = |path: &Path| {
            // A file that can't be read counts as empty, and is therefore listed as unreadable.
            let text = file_io::read_text(path).unwrap_or_default();
            SavedRun::parse(&file_stem(path), &text)
        };
        files.iter().map(|path| read(path)).filter(|run| !self.is_pending(&run.file_stem)).collect()
    }

    fn is_pending(&self, stem: &str) -> bool {
        self.pending_writes.contains_key(&SaveFileKey::Run(stem.to_owned()))
    }

    /// Returns the file stems of the runs whose files have disappeared since the last call. Runs
    /// that are waiting to be written are left out. If a deleted file is restored later, it counts
    /// as new.
    pub(super) fn take_deleted_runs(&mut self) -> Vec<String> {
        let is_run = |path: &Path| path.parent().is_some_and(|dir| dir.ends_with(RUNS_DIR));
        let deleted: Vec<_> = self
            .seen_stamps
            .keys()
            .filter(|path| is_run(path) && is_missing(path))
            .cloned()
            .collect();
        self.seen_stamps.retain(|path, _| !deleted.contains(path));
        deleted.iter().map(|path| file_stem(path)).filter(|stem| !self.is_pending(stem)).collect()
    }

    /// Tries to lock `run`, and returns the run's text along with the result of locking. The text
    /// includes any changes that are not written yet.
    pub(in crate::cli::storage) fn lock_and_read_run(
        &mut self,
        run: &SaveFileKey,
    ) -> io::Result<(String, Result<(), TryLockError>)> {
        // Lock first. Otherwise another window could save more steps after we have read the file.
        let lock_result = self.lock_run(run);
        let text = match self.pending_writes.get(run) {
            Some(unwritten) => unwritten.to_ron(),
            None => {
                let path = self.path(run)?;
                self.seen_stamps.insert(path.clone(), read_file_stamp(&path));
                file_io::read_text(&path).map_err(io::Error::other)?
            }
        };
        if lock_result.is_ok()
            && let Ok(data) = run.parse(&text)
        {
            self.files_open_in_app.insert(run.clone());
            self.baselines.insert(run.clone(), data);
        }
        Ok((text, lock_result))
    }

    pub(in crate::cli::storage) fn delete_run(&mut self, run: &SaveFileKey) -> io::Result<()> {
        if let Err(TryLockError::WouldBlock) = self.lock_run(run) {
            return Err(io::Error::other("another window has it open"));
        }
        if let Some(path) = self.path(run).ok().filter(|path| !is_missing(path)) {
            match fs::remove_file(path) {
                // A file is in the place of the run's folder, so the run has no file to remove.
                Err(error) if error.kind() == io::ErrorKind::NotADirectory => {}
                result => result?,
            }
        }
        self.pending_writes.remove(run);
        self.baselines.remove(run);
        self.locks.remove(run);
        Ok(())
    }

    /// Moves the file of `run` to a backup if another program, such as an editor, has changed it.
    pub(super) fn back_up_if_edited_externally(
        &mut self,
        run: &SaveFileKey,
        path: &Path,
    ) -> io::Result<()> {
        if is_missing(path) || self.seen_stamps.get(path) == Some(&read_file_stamp(path)) {
            return Ok(());
        }
        // Compare the contents too, because a backup tool or a network file system may have changed
        // only the modification time.
        let baseline = self.baselines.get(run).map(|data| data.to_ron().into_bytes());
        if baseline == Some(fs::read(path)?) {
            return Ok(());
        }
        self.move_to_backup(path, "Another program has changed this run's file")
    }

    /// Takes the lock of `run` without waiting, unless this window already holds it.
    pub(super) fn lock_run(&mut self, run: &SaveFileKey) -> Result<(), TryLockError> {
        let lock = match self.locks.remove(run).filter(RunLock::file_still_exists) {
            Some(held) => held,
            None => RunLock::acquire(&self.path(run).map_err(TryLockError::Error)?)?,
        };
        self.locks.insert(run.clone(), lock);
        Ok(())
    }
}
