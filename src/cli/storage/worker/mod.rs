//! The thread that reads and writes the data directory, so that a slow disk can't freeze the app.
//!
//! Other [windows](crate::cli::storage) may write to the directory too. The worker tells their
//! changes from ours by comparing a file with its [baseline](crate::cli::storage).

mod progress;
mod runs;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::mpsc::Receiver;
use std::time::Instant;
use std::{fs, io, mem};

pub(crate) use progress::read_all_progress;

use super::directory::{
    FileStamp, PROGRESS_DIR, RUNS_DIR, is_missing, pair_with_file_stamp, progress_file_name,
    read_file_stamp, ron_files_in, unused_backup_path,
};
use super::disk_timeout::{DISK_TIMEOUT, disk_timeout_error};
use super::run_lock::RunLock;
use crate::cli::file_io;
use crate::cli::file_io::IfExists;
use crate::tui::app::{App, SaveData, SaveFileKey, SavedRun};

/// A closure that the app sends to run on the worker's thread.
pub(super) type Job = Box<dyn FnOnce(&mut Worker) + Send>;

pub(super) fn is_report_overdue(asked_at: Instant) -> bool {
    asked_at.elapsed() >= DISK_TIMEOUT
}

/// What the worker needs to know about the app in order to make a [`DiskReport`].
pub(super) struct ReportRequest {
    pub(super) asked_at: Instant,
    files_open_in_app: BTreeSet<SaveFileKey>,
    /// The path of the open lesson, unless it is built in.
    lesson_file: Option<String>,
    /// Whether to look for changed runs. The scan can be slow, so it is done only on the home
    /// screen, which lists all saved runs.
    should_scan_runs: bool,
}

impl ReportRequest {
    pub(super) fn new(app: &App) -> Self {
        Self {
            asked_at: Instant::now(),
            files_open_in_app: app.workspace().files_of_open_sessions().cloned().collect(),
            lesson_file: app.workspace().file_of_open_custom_lesson().cloned(),
            should_scan_runs: app.session().is_none(),
        }
    }
}

/// The worker's reply to the app's periodic request: whether saving works, and what has changed.
pub(super) struct DiskReport {
    /// Why saving failed or is late, or `None` if everything was written in time.
    pub(super) error: Option<String>,
    /// The files that are still waiting to be written.
    pub(super) unwritten: BTreeSet<SaveFileKey>,
    /// A sentence that tells the user that a file was moved to a backup.
    pub(super) notice: Option<String>,
    /// The lesson progress that other windows have saved, oldest first.
    pub(super) progress: Vec<SaveData>,
    /// The runs that other windows have saved.
    pub(super) runs: Vec<SavedRun>,
    /// The file stems of the runs whose files have been deleted.
    pub(super) deleted_runs: Vec<String>,
    /// The path of the open custom lesson, with the file's modification time and length.
    pub(super) lesson_path_and_stamp: Option<(String, FileStamp)>,
}

/// What this window knows about the data directory, and what it has yet to write there.
#[derive(Default)]
pub(super) struct Worker {
    data_dir: Option<PathBuf>,
    /// The newest data for each file that is waiting to be written.
    pending_writes: BTreeMap<SaveFileKey, SaveData>,
    /// The baseline of each lesson's progress and of each open run.
    baselines: BTreeMap<SaveFileKey, SaveData>,
    /// The files that the app has open. If one disappears, it is written again.
    files_open_in_app: BTreeSet<SaveFileKey>,
    /// The lock of each run that this window has open, or has yet to write.
    locks: BTreeMap<SaveFileKey, RunLock>,
    /// The modification time and length of each file when this window last read or wrote it.
    seen_stamps: BTreeMap<PathBuf, Option<FileStamp>>,
    /// The [notice](DiskReport::notice) for the next report.
    notice: Option<String>,
}

impl Worker {
    pub(super) fn new(data_dir: Option<PathBuf>) -> Self {
        Self { data_dir, ..Self::default() }
    }

    /// Deletes the temporary files and lock files that killed processes have left, ignoring errors.
    pub(super) fn remove_stale_temp_and_lock_files(&self) {
        if let Some(dir) = &self.data_dir {
            file_io::remove_old_temp_files(&dir.join(RUNS_DIR));
            file_io::remove_old_temp_files(&dir.join(PROGRESS_DIR));
            RunLock::remove_stale_files_in(&dir.join(RUNS_DIR));
        }
    }

    /// Runs the jobs in order, and writes the pending files whenever the queue is empty. If several
    /// saves of one file were queued, only the newest is written.
    pub(super) fn do_jobs(mut self, queue: &Receiver<Job>) {
        while let Ok(job) = queue.recv() {
            job(&mut self);
            for job in queue.try_iter() {
                job(&mut self);
            }
            // Ignore a failure here, because `write_and_report` retries the write and reports it.
            let _ = self.write_pending();
        }
    }

    pub(super) fn queue_save(&mut self, data: SaveData) {
        self.files_open_in_app.insert(data.file_key());
        self.pending_writes.insert(data.file_key(), data);
    }

    /// Records that the app has loaded `data`.
    pub(super) fn set_baseline(&mut self, data: SaveData) {
        self.baselines.insert(data.file_key(), data);
    }

    /// Tries to write everything that is pending, and then looks for changes by other windows.
    pub(super) fn write_and_report(&mut self, request: ReportRequest) -> DiskReport {
        let write_error = self.write_pending().err();
        let error =
            write_error.or_else(|| is_report_overdue(request.asked_at).then(disk_timeout_error));
        self.set_open_files_and_release_closed_runs(request.files_open_in_app);
        let (runs, deleted_runs) = if request.should_scan_runs {
            (self.read_changed_runs(), self.take_deleted_runs())
        } else {
            (Vec::new(), Vec::new())
        };
        let mut progress = self.read_changed_progress();
        progress.retain(|data| {
            let key = data.file_key();
            !self.pending_writes.contains_key(&key) && self.baselines.get(&key) != Some(data)
        });
        DiskReport {
            error: error.map(|error| error.to_string()),
            unwritten: self.pending_writes.keys().cloned().collect(),
            notice: self.notice.take(),
            progress,
            runs,
            deleted_runs,
            lesson_path_and_stamp: request.lesson_file.and_then(pair_with_file_stamp),
        }
    }

    /// Records which files the app has open, and drops the locks and baselines of closed runs. A
    /// closed run with a pending write keeps both until that write succeeds.
    fn set_open_files_and_release_closed_runs(&mut self, open: BTreeSet<SaveFileKey>) {
        let is_needed = |key: &SaveFileKey| match key {
            SaveFileKey::Run(_) => open.contains(key) || self.pending_writes.contains_key(key),
            SaveFileKey::LessonProgress(_) => true,
        };
        self.locks.retain(|key, _| is_needed(key));
        self.baselines.retain(|key, _| is_needed(key));
        self.files_open_in_app = open;
    }

    /// Returns the files in `subdir` that are new or changed, oldest first, and marks them as seen.
    fn take_changed_files(&mut self, subdir: &str) -> Vec<PathBuf> {
        let Some(dir) = &self.data_dir else {
            return Vec::new();
        };
        let mut files = ron_files_in(&dir.join(subdir));
        // Keep only the names that `Self::path` can return, so that every listed run opens.
        files.retain(|path| *path == path.with_extension("ron"));
        files.retain(|path| {
            let stamp = read_file_stamp(path);
            self.seen_stamps.insert(path.clone(), stamp) != Some(stamp)
        });
        files.sort_by_key(|path| self.seen_stamps[path]);
        files
    }

    /// Writes all pending data, and recreates any file that has disappeared while the app has it
    /// open. Data that can't be written remains pending, and the last error is returned.
    pub(super) fn write_pending(&mut self) -> io::Result<()> {
        for (key, data) in &self.baselines {
            if self.files_open_in_app.contains(key)
                && self.path(key).is_ok_and(|path| is_missing(&path))
            {
                self.pending_writes.entry(key.clone()).or_insert_with(|| data.clone());
            }
        }
        let mut outcome = Ok(());
        for (key, data) in mem::take(&mut self.pending_writes) {
            match self.write(&data) {
                Ok(()) => _ = self.baselines.insert(key, data),
                Err(error) => {
                    self.pending_writes.insert(key, data);
                    outcome = Err(error);
                }
            }
        }
        outcome
    }

    fn write(&mut self, data: &SaveData) -> io::Result<()> {
        let key = data.file_key();
        let path = self.path(&key)?;
        // The directory may have been removed since the last write.
        fs::create_dir_all(file_io::parent_dir(&path))?;
        match data {
            SaveData::Run(_, run) => {
                // It is safe to ignore a failure to lock. Either we already hold the lock, or the
                // run is new and no other window knows about it. A failure therefore means that the
                // file system doesn't support locks. In that case, other windows can't lock the run
                // either, so they save their changes to a copy.
                let _ = self.lock_run(&key);
                self.back_up_if_edited_externally(&key, &path)?;
                self.replace_file(&path, &run.to_ron())
            }
            SaveData::LessonProgress(progress) => {
                self.merge_and_write_progress(&key, &path, progress)
            }
        }
    }

    fn move_to_backup(&mut self, path: &Path, reason: &str) -> io::Result<()> {
        let backup = unused_backup_path(path);
        fs::rename(path, &backup)?;
        let backup = file_io::display_path(&backup);
        self.notice = Some(format!("{reason}. That version is kept in {backup}."));
        Ok(())
    }

    fn replace_file(&mut self, path: &Path, text: &str) -> io::Result<()> {
        file_io::write_atomically(path, text, IfExists::Replace)?;
        self.seen_stamps.insert(path.to_owned(), read_file_stamp(path));
        Ok(())
    }

    fn path(&self, key: &SaveFileKey) -> io::Result<PathBuf> {
        let dir = self.data_dir.as_ref();
        let dir = dir.ok_or_else(|| io::Error::other("there is no home directory"))?;
        Ok(match key {
            SaveFileKey::Run(stem) => dir.join(RUNS_DIR).join(format!("{stem}.ron")),
            SaveFileKey::LessonProgress(id) => dir.join(PROGRESS_DIR).join(progress_file_name(id)),
        })
    }
}
