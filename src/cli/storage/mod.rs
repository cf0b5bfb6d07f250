//! Saves the user's runs and lesson progress in the data directory.
//!
//! A *window* is one running Paxoscope process, and several windows may share the directory. A
//! file's *baseline* is the data that this window last loaded from the file or saved to it. Every
//! save replaces its file atomically. Two rules keep windows from overwriting each other's work:
//!
//! - Only the window that holds a run's lock writes that run. Any other window works on a copy.
//! - Any window may write a lesson's progress. It does so with a three-way merge of its own
//!   progress, the file and the baseline.
//!
//! Any disk access can hang, so after startup a [`Worker`] thread does the I/O, and [`Storage`]
//! sends it jobs. The exception is an edited lesson file, which is reread on the app's thread.
//!
//! A *poll* asks the worker for a [`DiskReport`], which says whether saving works and what other
//! windows have changed. If the report is late, the user sees "not saved".

mod directory;
mod disk_timeout;
mod run_lock;
mod worker;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::TryLockError;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant};
use std::{io, thread};

use directory::{FileStamp, pair_with_file_stamp};
pub(crate) use directory::{data_dir, ron_files_in, user_lesson_files};
use disk_timeout::disk_timeout_error;
pub(crate) use disk_timeout::{DISK_TIMEOUT, failure_to, wait_for_disk};
use itertools::{Itertools, chain};
pub(crate) use worker::read_all_progress;
use worker::{DiskReport, Job, ReportRequest, Worker, is_report_overdue};

use super::file_io;
use crate::tui::app::{App, Effect, EffectOutcome, SaveData, SaveFileKey};

/// How long the program waits for its last writes when it exits.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(3);

const COPY_NOTICE: &str = "Another window has opened this run, so you are working on a copy.";

/// Returns a random number, for the ids of windows and new lessons, and the codes of students'
/// work.
pub(crate) fn random_number() -> u64 {
    // A hasher's random key is the standard library's only stable source of randomness.
    RandomState::new().build_hasher().finish()
}

/// The app's handle to the [`Worker`].
pub(crate) struct Storage {
    jobs: Sender<Job>,
    awaited_report: Option<AwaitedReport>,
    /// The stamp of each custom lesson's file when it was last read, keyed by path. A stamp is
    /// never compared with the current time, because the file system's clock may be wrong.
    lesson_stamps: BTreeMap<String, FileStamp>,
}

/// A report that has been requested from the worker, but not yet passed to the app.
struct AwaitedReport {
    reply: Receiver<DiskReport>,
    asked_at: Instant,
    /// The files that the app has saved since `asked_at`. The report is out of date for them.
    saved_since: BTreeSet<SaveFileKey>,
}

impl Storage {
    /// Starts the worker, and tells `app` which runs are saved in `data_dir`. The app must have
    /// loaded the lesson progress already. If `data_dir` is `None`, every write fails.
    pub(crate) fn open(data_dir: Option<PathBuf>, app: &mut App) -> Self {
        let mut worker = Worker::new(data_dir);
        worker.remove_stale_temp_and_lock_files();
        for run in worker.read_changed_runs() {
            app.library_mut().list_run(run);
        }
        for progress in app.workspace().library().all_progress() {
            let baseline = SaveData::LessonProgress(progress.clone());
            worker.set_baseline(baseline);
        }
        let (jobs, queue) = mpsc::channel();
        // If the thread can't start, no report ever comes, so the user sees "not saved".
        let _ = thread::Builder::new().spawn(move || worker.do_jobs(&queue));
        let lessons = app.workspace().library().custom_lessons();
        Self {
            jobs,
            awaited_report: None,
            lesson_stamps: lessons
                .iter()
                .filter_map(|lesson| pair_with_file_stamp(lesson.file.clone()))
                .collect(),
        }
    }

    /// Queues `job`, and returns the receiver of its result.
    fn submit_job<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Worker) -> T + Send + 'static,
    ) -> Receiver<T> {
        let (sender, reply) = mpsc::channel();
        let job = move |worker: &mut Worker| _ = sender.send(job(worker));
        let _ = self.jobs.send(Box::new(job));
        reply
    }

    /// Queues `data` for saving, and returns at once. If the write fails, [`Self::poll`] retries it
    /// and shows the error.
    pub(crate) fn save(&mut self, data: SaveData) {
        if let Some(awaited) = &mut self.awaited_report {
            awaited.saved_since.insert(data.file_key());
        }
        self.submit_job(|worker| worker.queue_save(data));
    }

    /// Passes the previous poll's report to `app`, and then requests a new report and waits up to
    /// `timeout` for it. If the previous report is still outstanding, no new one is requested.
    /// Returns `true` if a redraw is needed.
    pub(crate) fn poll(&mut self, app: &mut App, timeout: Duration) -> bool {
        let needs_redraw = self.receive_report(app, Duration::ZERO);
        if self.awaited_report.is_some() {
            return needs_redraw;
        }
        let request = ReportRequest::new(app);
        self.awaited_report = Some(AwaitedReport {
            asked_at: request.asked_at,
            reply: self.submit_job(|worker| worker.write_and_report(request)),
            saved_since: BTreeSet::new(),
        });
        self.receive_report(app, timeout) || needs_redraw
    }

    /// Waits up to `timeout` for the report, and passes it to `app`. Shows an error if the report
    /// is overdue. Returns `true` if a redraw is needed.
    fn receive_report(&mut self, app: &mut App, timeout: Duration) -> bool {
        let Some(awaited) = self.awaited_report.take() else {
            return false;
        };
        let Ok(report) = awaited.reply.recv_timeout(timeout) else {
            // Don't replace a more specific error, such as a full disk, with "not responding".
            let has_timed_out = app.save_error().is_none() && is_report_overdue(awaited.asked_at);
            self.awaited_report = Some(awaited);
            return has_timed_out
                && app.announce_if_save_error_changed(Some(disk_timeout_error().to_string()));
        };
        let mut needs_redraw =
            self.pass_external_changes_to_app(app, &report, &awaited.saved_since);
        needs_redraw |= self.reload_lesson_if_changed(app, &report);
        needs_redraw |= app.set_unwritten_files(&report.unwritten | &awaited.saved_since);
        let has_error_changed = app.announce_if_save_error_changed(report.error);
        needs_redraw |= has_error_changed;
        if let Some(notice) = report.notice {
            app.notify(notice);
            needs_redraw = true;
        }
        needs_redraw
    }

    /// Tells `app` what other windows have saved or deleted, except for the files in `saved_since`.
    /// Returns `true` if the report lists any change.
    fn pass_external_changes_to_app(
        &self,
        app: &mut App,
        report: &DiskReport,
        saved_since: &BTreeSet<SaveFileKey>,
    ) -> bool {
        for data in report.progress.iter().filter(|data| !saved_since.contains(&data.file_key())) {
            app.receive_other_windows_data(data);
            let baseline = data.clone();
            self.submit_job(|worker| worker.set_baseline(baseline));
        }
        let is_current = |stem: &String| !saved_since.contains(&SaveFileKey::Run(stem.clone()));
        for run in report.runs.iter().filter(|run| is_current(&run.file_stem)) {
            app.library_mut().list_run(run.clone());
        }
        for stem in report.deleted_runs.iter().filter(|stem| is_current(stem)) {
            app.library_mut().forget_run(stem);
        }
        !report.progress.is_empty() || !report.runs.is_empty() || !report.deleted_runs.is_empty()
    }

    /// Reloads the open lesson if `report` shows that its file has changed. Returns `true` if the
    /// file has changed.
    fn reload_lesson_if_changed(&mut self, app: &mut App, report: &DiskReport) -> bool {
        let Some((file, stamp)) = &report.lesson_path_and_stamp else {
            return false;
        };
        if app.workspace().file_of_open_custom_lesson() != Some(file) {
            return false;
        }
        if self.lesson_stamps.insert(file.clone(), *stamp) == Some(*stamp) {
            return false;
        }
        app.reload_lesson(file_io::read_lesson(Path::new(file)));
        true
    }

    /// Opens the run saved as `{stem}.ron` in `app`, or a copy if another window holds its lock.
    pub(crate) fn open_run(&self, app: &mut App, stem: &str) -> Vec<Effect> {
        let key = SaveFileKey::Run(stem.to_owned());
        let reply = self.submit_job(move |worker| worker.lock_and_read_run(&key));
        let (text, lock_result) = match wait_for_disk(&reply, DISK_TIMEOUT) {
            Ok(opened) => opened,
            Err(error) => {
                return app.handle_outcome(EffectOutcome::Failed(format!(
                    "Can't open this run: {error}."
                )));
            }
        };
        let effects = match app.open_saved_run(stem, &text, lock_result.is_ok()) {
            Ok(effects) => effects,
            Err(error) => return app.handle_outcome(EffectOutcome::Failed(error.to_string())),
        };
        if let Err(TryLockError::WouldBlock) = lock_result {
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
        let reply = self.submit_job(move |worker| worker.delete_run(&key));
        wait_for_disk(&reply, DISK_TIMEOUT)
    }

    /// Waits until everything is written.
    ///
    /// # Errors
    ///
    /// Fails if a write fails or takes too long. The worker keeps the data, and tries again later.
    pub(crate) fn flush(&self) -> io::Result<()> {
        wait_for_disk(&self.submit_job(Worker::write_pending), DISK_TIMEOUT)
    }

    /// Writes everything and releases the locks.
    ///
    /// # Errors
    ///
    /// Fails if a write fails, or takes longer than [`CLOSE_TIMEOUT`].
    pub(crate) fn close(self) -> io::Result<()> {
        let reply = self.submit_job(|worker| {
            let written = worker.write_pending();
            // Drop the locks now, which deletes their files. The process may exit before the thread
            // gets to drop the worker.
            *worker = Worker::default();
            written
        });
        wait_for_disk(&reply, CLOSE_TIMEOUT)
    }
}
