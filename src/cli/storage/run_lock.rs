//! The lock that lets one window at a time write a saved run.

use std::fs;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

const EXTENSION: &str = "lock";

/// A locked file next to a run, which is deleted on drop. The run's own file can't serve as the
/// lock, because every save replaces it.
pub(super) struct RunLock {
    file: File,
    path: PathBuf,
}

impl RunLock {
    /// Takes the lock of the run in `run_file` without waiting.
    ///
    /// # Errors
    ///
    /// Returns [`TryLockError::WouldBlock`] if another window holds the lock, and any other error
    /// if the file can't be created or the file system has no locks.
    pub(super) fn acquire(run_file: &Path) -> Result<Self, TryLockError> {
        let path = run_file.with_extension(EXTENSION);
        let file = File::create(&path).map_err(TryLockError::Error)?;
        file.try_lock()?;
        let is_deleted = file.metadata().is_ok_and(|metadata| metadata.len() > 0);
        if is_deleted {
            return Err(TryLockError::WouldBlock);
        }
        Ok(Self { file, path })
    }

    /// Returns `false` if someone has removed the file, which then keeps no other window out.
    pub(super) fn is_in_place(&self) -> bool {
        self.path.exists()
    }

    /// Deletes the lock files that killed processes have left in `dir`, ignoring errors.
    pub(super) fn remove_unused_in(dir: &Path) {
        for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
            let path = entry.path();
            if path.extension().is_some_and(|it| it == EXTENSION) && path.is_file() {
                drop(Self::acquire(&path));
            }
        }
    }
}

impl Drop for RunLock {
    fn drop(&mut self) {
        // Another window may have opened the file already. Its length tells that window that the
        // file is deleted, so that it doesn't rely on a lock that a third window can't see.
        if fs::remove_file(&self.path).is_ok() {
            let _ = self.file.set_len(1);
        }
    }
}
