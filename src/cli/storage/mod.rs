//! The user's data directory: saved runs, lesson progress and their own lessons.
//!
//! Several Paxoscope windows may share the directory. A run is written only by the window that
//! holds its lock, and any other window works on a copy. Any window may write a lesson's progress:
//! it locks the directory, and applies its own changes to what the file holds at that moment. Every
//! save replaces its file atomically.
//!
//! A disk can stall in any call, so after startup one thread owns the [`Files`], and [`Storage`]
//! sends it jobs. Each poll asks that thread for a [`Report`]. If none comes in time, the work counts
//! as not saved. The app's own thread reads only a lesson whose file a report has just found changed.

mod directory;
mod run_lock;
mod worker;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::TryLockError;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};
use std::{io, thread};

use directory::{FileVersion, with_version};
pub(crate) use directory::{data_dir, ron_files_in, user_lesson_files};
use itertools::{Itertools, chain};
pub(crate) use worker::read_all_progress;
use worker::{Files, Job, Report, ReportRequest, is_overdue};

use super::file_io;
use super::file_io::{DISK_TIMEOUT, disk_stalled};
use crate::tui::app::{App, Effect, SaveData, SaveFileKey};

/// The last chance of a slow disk, once the screen is gone.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(3);

const COPY_NOTICE: &str = "Another window has opened this run, so you are working on a copy.";

/// Returns a random number, for a name that no other window or lesson has.
pub(crate) fn random_number() -> u64 {
    // A hasher's random key is the standard library's only stable source of randomness.
    RandomState::new().build_hasher().finish()
}

/// Saves the user's work to the data directory, retries writes that fail, and watches for changes.
pub(crate) struct Storage {
    jobs: Sender<Job>,
    awaited: Option<AwaitedReport>,
    /// The version of each custom lesson's file that was read last. It is never compared with the
    /// current time, because a file system has a clock of its own.
    lesson_versions: BTreeMap<String, FileVersion>,
}

/// A report that has been asked for, and has not been passed to the app yet.
struct AwaitedReport {
    reply: Receiver<Report>,
    asked_at: Instant,
    /// The files that the app has saved since. What the report says about them is out of date.
    saved_since: BTreeSet<SaveFileKey>,
}

impl Storage {
    /// Starts to save in `data_dir`, and passes `app` the runs that are there. The progress in the
    /// app's library is the basis of its changes. Without a directory, every write fails.
    pub(crate) fn open(data_dir: Option<PathBuf>, app: &mut App) -> Self {
        let mut files = Files::new(data_dir);
        files.remove_leftovers();
        for run in files.read_changed_runs() {
            app.adopt_save(&run);
        }
        for progress in app.workspace().library().all_progress() {
            let basis = SaveData::LessonProgress(progress.clone());
            files.set_baseline(basis);
        }
        let (jobs, queue) = mpsc::channel();
        // Without the thread, no job is answered, and the user is told that nothing is saved.
        let _ = thread::Builder::new().spawn(move || files.do_jobs(&queue));
        let lessons = app.workspace().library().custom_lessons().iter();
        Self {
            jobs,
            awaited: None,
            lesson_versions: lessons
                .filter_map(|lesson| with_version(lesson.file.clone()))
                .collect(),
        }
    }

    /// Queues `job`, and returns the receiver of its result.
    fn submit<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Files) -> T + Send + 'static,
    ) -> Receiver<T> {
        let (sender, reply) = mpsc::channel();
        let job = move |files: &mut Files| _ = sender.send(job(files));
        let _ = self.jobs.send(Box::new(job));
        reply
    }

    /// Saves `data` without waiting. A failure is shown and retried by [`Self::poll`].
    pub(crate) fn save(&mut self, data: SaveData) {
        if let Some(awaited) = &mut self.awaited {
            awaited.saved_since.insert(data.file_key());
        }
        self.submit(|files| files.accept(data));
    }

    /// Passes `app` the report that the last poll asked for, and asks for the next one, for which
    /// it waits up to `patience`. Returns `true` if the screen may have changed.
    pub(crate) fn poll(&mut self, app: &mut App, patience: Duration) -> bool {
        let has_changed = self.receive_report(app, Duration::ZERO);
        if self.awaited.is_some() {
            return has_changed;
        }
        let request = ReportRequest::new(app);
        self.awaited = Some(AwaitedReport {
            asked_at: request.asked_at,
            reply: self.submit(|files| files.report(request)),
            saved_since: BTreeSet::new(),
        });
        self.receive_report(app, patience) || has_changed
    }

    /// Passes the awaited report to `app` if it comes within `patience`, or else warns if it is
    /// overdue. Returns `true` if the screen may have changed.
    fn receive_report(&mut self, app: &mut App, patience: Duration) -> bool {
        let Some(awaited) = self.awaited.take() else {
            return false;
        };
        let Ok(report) = awaited.reply.recv_timeout(patience) else {
            // A disk that fails slowly keeps the error that it gave last.
            let has_stalled = app.save_error().is_none() && is_overdue(awaited.asked_at);
            self.awaited = Some(awaited);
            return has_stalled && app.show_save_error(Some(disk_stalled().to_string()));
        };
        let mut has_changed = self.adopt_changes(app, &report, &awaited.saved_since);
        has_changed |= self.reload_lesson_if_changed(app, &report);
        has_changed |= app.show_save_error(report.error);
        if let Some(notice) = report.notice {
            app.notify(notice);
            has_changed = true;
        }
        has_changed
    }

    /// Passes `app` what other windows have saved or deleted, except for the `outdated` files.
    /// Returns `true` if there was anything to pass.
    fn adopt_changes(
        &self,
        app: &mut App,
        report: &Report,
        outdated: &BTreeSet<SaveFileKey>,
    ) -> bool {
        for data in &report.changes {
            if outdated.contains(&data.file_key()) {
                continue;
            }
            app.adopt_save(data);
            if let SaveData::LessonProgress(_) = data {
                let basis = data.clone();
                self.submit(|files| files.set_baseline(basis));
            }
        }
        for stem in &report.deleted_runs {
            if !outdated.contains(&SaveFileKey::Run(stem.clone())) {
                app.forget_run(stem);
            }
        }
        !report.changes.is_empty() || !report.deleted_runs.is_empty()
    }

    /// Reloads the open lesson and returns `true` if `report` shows that its file has changed.
    fn reload_lesson_if_changed(&mut self, app: &mut App, report: &Report) -> bool {
        let Some((file, version)) = &report.lesson_version else {
            return false;
        };
        if app.workspace().open_lesson_file() != Some(file) {
            return false;
        }
        if self.lesson_versions.insert(file.clone(), *version) == Some(*version) {
            return false;
        }
        app.reload_lesson(file_io::read_lesson(Path::new(file)));
        true
    }

    /// Opens the saved run `stem` in `app`, or a copy of it if another window holds its lock.
    pub(crate) fn open_run(&self, app: &mut App, stem: &str) -> Vec<Effect> {
        let key = SaveFileKey::Run(stem.to_owned());
        let reply = self.submit(move |files| files.open_run(&key));
        let (text, run_lock) = match file_io::wait_for_disk(&reply, DISK_TIMEOUT) {
            Ok(opened) => opened,
            Err(error) => {
                app.notify(format!("Can't open this run: {error}."));
                return Vec::new();
            }
        };
        let effects = app.open_saved_run(stem, &text, run_lock.is_ok());
        if let Err(TryLockError::WouldBlock) = run_lock
            && !app.was_input_rejected()
        {
            let notice = chain([COPY_NOTICE], app.notice()).join("\n");
            app.notify(notice);
        }
        effects
    }

    /// Deletes the saved run `stem`, even if it has not been written yet.
    ///
    /// # Errors
    ///
    /// Fails if another window has the run open, or if its file can't be removed in time.
    pub(crate) fn delete_run(&self, stem: &str) -> io::Result<()> {
        let key = SaveFileKey::Run(stem.to_owned());
        let reply = self.submit(move |files| files.delete_run(&key));
        file_io::wait_for_disk(&reply, DISK_TIMEOUT)
    }

    /// Waits until everything is written.
    ///
    /// # Errors
    ///
    /// Fails if a write fails or takes too long. Its data remains pending.
    pub(crate) fn flush(&self) -> io::Result<()> {
        file_io::wait_for_disk(&self.submit(Files::write_pending), DISK_TIMEOUT)
    }

    /// Writes everything and releases the locks.
    ///
    /// # Errors
    ///
    /// Fails if a write fails, or takes longer than [`CLOSE_TIMEOUT`].
    pub(crate) fn close(self) -> io::Result<()> {
        let reply = self.submit(|files| {
            let written = files.write_pending();
            // The process may end before the thread does, and would then leave the lock files.
            *files = Files::default();
            written
        });
        file_io::wait_for_disk(&reply, CLOSE_TIMEOUT)
    }
}
