//! Reads and writes the progress in lessons.

use std::fs::{File, TryLockError};
use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use super::Files;
use crate::cli::file_io;
use crate::cli::storage::directory::{
    PROGRESS_DIR, data_dir, file_stem, is_missing, progress_file_name,
};
use crate::engine::syntax::FileError;
use crate::lesson::LessonProgress;
use crate::tui::app::{SaveData, SaveFileKey};

/// The file in [`PROGRESS_DIR`] that a window locks while it updates any progress.
const PROGRESS_LOCK: &str = "lock";
const LOCK_TIMEOUT: Duration = Duration::from_millis(500);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(5);

/// Returns the contents or the error of each progress file, oldest first.
pub(crate) fn read_all_progress() -> Vec<Result<SaveData, FileError>> {
    let files = Files::new(data_dir()).changed_files(PROGRESS_DIR);
    files.iter().map(|path| read_progress(path)).collect()
}

impl Files {
    /// Returns the progress that is new to this window, oldest first.
    pub(super) fn read_changed_progress(&mut self) -> Vec<SaveData> {
        let mut changes = Vec::new();
        for path in self.changed_files(PROGRESS_DIR) {
            match read_progress(&path) {
                Ok(progress) => changes.push(progress),
                // It may become readable without a new version, for example by `chmod`.
                Err(_) => _ = self.versions.remove(&path),
            }
        }
        changes
    }

    /// Writes `own` to `path`, together with any work in that file that the app hasn't seen.
    pub(super) fn update_progress(
        &mut self,
        key: &SaveFileKey,
        path: &Path,
        own: &LessonProgress,
    ) -> io::Result<()> {
        // On a file system without locks, two windows that write at once can lose a change.
        let lock = wait_for_lock(&path.with_file_name(PROGRESS_LOCK));
        if let Err(TryLockError::WouldBlock) = lock {
            return Err(io::Error::other("another window is still saving its progress"));
        }
        let Some(on_disk) = self.read_or_set_aside(path)? else {
            return self.replace_file(path, &own.to_ron());
        };
        let merged = match self.known.get(key) {
            Some(SaveData::LessonProgress(basis)) => own.merged_with(on_disk, basis),
            Some(SaveData::Run(..)) | None => own.merged_with(on_disk, &LessonProgress::default()),
        };
        self.replace_file(path, &merged.to_ron())?;
        if merged != *own {
            // The next report then passes the other work to the app.
            self.versions.remove(path);
        }
        Ok(())
    }

    /// Returns the progress in `path`, or `None` if there is no such file. A file that doesn't
    /// parse is renamed, so that there is none.
    fn read_or_set_aside(&mut self, path: &Path) -> io::Result<Option<LessonProgress>> {
        if is_missing(path) {
            return Ok(None);
        }
        let text = String::from_utf8_lossy(&fs::read(path)?).into_owned();
        let error = match LessonProgress::parse(&file_stem(path), &text) {
            Ok(progress) => return Ok(Some(progress)),
            Err(error) => error.message,
        };
        let reason = format!("Your earlier progress in this lesson can't be loaded ({error})");
        self.set_aside(path, &reason)?;
        Ok(None)
    }
}

/// Reads a lesson's progress, and rejects a copy under another name, such as a sync tool leaves.
fn read_progress(path: &Path) -> Result<SaveData, FileError> {
    let file = file_io::display_path(path);
    let progress = LessonProgress::parse(&file, &file_io::read_text(path)?)?;
    let name = progress_file_name(&progress.lesson);
    if !path.ends_with(&name) {
        let message =
            format!("this copy is ignored, because only {name} counts; move it elsewhere");
        return Err(FileError::new(&file, None, message));
    }
    Ok(SaveData::LessonProgress(progress))
}

/// Locks the file `path` until the returned handle is dropped. Waits up to [`LOCK_TIMEOUT`] for any
/// other holder, which may have been suspended.
fn wait_for_lock(path: &Path) -> Result<File, TryLockError> {
    let mut options = File::options();
    // Windows may refuse to truncate a file that is locked.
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
