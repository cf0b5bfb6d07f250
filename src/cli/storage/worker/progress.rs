//! How the storage thread reads and writes a student's progress in each lesson.
//!
//! Two [windows](crate::cli::storage) may have the same lesson open. Each save is therefore a
//! three-way merge of this window's progress, the progress in the file, and the
//! [baseline](crate::cli::storage).

use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use super::Worker;
use crate::cli::file_io::{self, IfExists};
use crate::cli::storage::directory::{
    PROGRESS_DIR, backups_in, data_dir, file_stem, is_missing, progress_file_name,
};
use crate::engine::syntax::FileError;
use crate::lesson::LessonProgress;
use crate::tui::app::{SaveData, SaveFileKey};

/// The file in [`PROGRESS_DIR`] that a window locks while it updates any progress.
const PROGRESS_LOCK: &str = "lock";
const LOCK_TIMEOUT: Duration = Duration::from_millis(500);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(5);

/// Reads every progress file, oldest first.
pub(crate) fn read_all_progress() -> Vec<Result<SaveData, FileError>> {
    let files = Worker::new(data_dir()).take_changed_progress_files();
    files.iter().map(|path| read_progress(path).map(SaveData::LessonProgress)).collect()
}

impl Worker {
    /// Reads the progress files that are new or have changed since this window last saw them,
    /// oldest first.
    pub(super) fn read_changed_progress(&mut self) -> Vec<SaveData> {
        let mut changes = Vec::new();
        for path in self.take_changed_progress_files() {
            match read_progress(&path) {
                Ok(progress) => changes.push(SaveData::LessonProgress(progress)),
                // Mark the file as unseen, so that the next call tries again. A `chmod` can make
                // the file readable without changing its modification time.
                Err(_) => _ = self.seen_stamps.remove(&path),
            }
        }
        changes
    }

    /// Returns the progress files that are new or changed, after merging any backups into them.
    fn take_changed_progress_files(&mut self) -> Vec<PathBuf> {
        let backups = self.data_dir.iter().flat_map(|dir| backups_in(&dir.join(PROGRESS_DIR)));
        // Merge the oldest backup last, so that its answers count as the first tries.
        for backup in backups.rev() {
            // A backup that can't be merged stays where it is, and the next call tries again.
            let _ = merge_backup(&backup);
        }
        self.take_changed_files(PROGRESS_DIR)
    }

    pub(super) fn merge_and_write_progress(
        &mut self,
        key: &SaveFileKey,
        path: &Path,
        our_progress: &LessonProgress,
    ) -> io::Result<()> {
        let _lock = lock_progress(path)?;
        let Some(on_disk) = self.read_progress_or_back_up(path)? else {
            return self.replace_file(path, &our_progress.to_ron());
        };
        // The other window may have another version of the lesson.
        let exercises = &our_progress.exercises;
        let baseline = match self.baselines.get(key) {
            Some(SaveData::LessonProgress(baseline)) => baseline.matched_to(exercises),
            Some(SaveData::Run(..)) | None => LessonProgress::default(),
        };
        let merged = our_progress.merged_with(on_disk.matched_to(exercises), &baseline);
        self.replace_file(path, &merged.to_ron())?;
        if merged != *our_progress {
            // The merge added another window's work, which the app doesn't have yet. Mark the file
            // as unseen, so that `read_changed_progress` returns the merged progress.
            self.seen_stamps.remove(path);
        }
        Ok(())
    }

    /// Returns the progress in `path`, or `None` if the file is missing or doesn't parse. A file
    /// that doesn't parse is moved to a backup.
    fn read_progress_or_back_up(&mut self, path: &Path) -> io::Result<Option<LessonProgress>> {
        if is_missing(path) {
            return Ok(None);
        }
        let text = file_io::read_text_or_io_error(path)?;
        let error = match text.and_then(|text| LessonProgress::parse(&file_stem(path), &text)) {
            Ok(progress) => return Ok(Some(progress)),
            Err(error) => error.message,
        };
        let reason = format!(
            "Your earlier progress in this lesson can't be loaded, because another version of \
             Paxoscope saved it or it is damaged ({error})"
        );
        self.move_to_backup(path, &reason)?;
        Ok(None)
    }
}

/// Merges `backup` into the progress file that it was made from, and deletes it. An older version
/// of Paxoscope makes such a backup when it can't read what this version has saved.
fn merge_backup(backup: &Path) -> io::Result<()> {
    let read = |path| read_progress(path).map_err(io::Error::other);
    let (path, earlier) = (backup.with_extension("ron"), read(backup)?);
    let _lock = lock_progress(&path)?;
    // Another window may have merged the backup while this one was waiting for the lock.
    if is_missing(backup) {
        return Ok(());
    }
    let merged = if is_missing(&path) { earlier } else { read(&path)?.with_backup(&earlier) };
    file_io::write_atomically(&path, merged.to_ron(), IfExists::Replace)?;
    fs::remove_file(backup)
}

/// Reads a lesson's progress from `path`. Fails if the file is not named after its lesson, as
/// happens when a sync tool leaves a copy such as `lesson-roles (conflict).ron`.
fn read_progress(path: &Path) -> Result<LessonProgress, FileError> {
    let file = file_io::display_path(path);
    let progress = LessonProgress::parse(&file, &file_io::read_text(path)?)?;
    let name = progress_file_name(&progress.lesson);
    if !path.with_extension("ron").ends_with(&name) {
        let message = format!(
            "this copy is ignored, because the lesson's progress is read only from {name}; \
             move the copy elsewhere"
        );
        return Err(FileError::new(&file, None, message));
    }
    Ok(progress)
}

/// Locks the folder of the progress file `path` until the returned handle is dropped.
///
/// Fails only if another window holds the lock. On a file system without locks we go on without
/// one, although two windows that write at the same time can then lose a change.
fn lock_progress(path: &Path) -> io::Result<Option<File>> {
    match wait_for_lock(&path.with_file_name(PROGRESS_LOCK)) {
        Ok(file) => Ok(Some(file)),
        Err(TryLockError::Error(_)) => Ok(None),
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::other("another window is still saving its progress"))
        }
    }
}

/// Locks the file `path` until the returned handle is dropped. Waits at most [`LOCK_TIMEOUT`],
/// because a suspended window could hold the lock forever.
fn wait_for_lock(path: &Path) -> Result<File, TryLockError> {
    let mut options = File::options();
    // Don't truncate the file, because Microsoft Windows may refuse to do so while it is locked.
    options.write(true).create(true).truncate(false);
    let file = options.open(path).map_err(TryLockError::Error)?;
    let started = Instant::now();
    loop {
        match file.try_lock() {
            Err(TryLockError::WouldBlock) if started.elapsed() < LOCK_TIMEOUT => {
                thread::sleep(LOCK_RETRY_INTERVAL);
            }
            outcome => return outcome.map(|()| file),
        }
    }
}
