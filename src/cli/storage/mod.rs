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

mod run_lock;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, TryLockError};
use std::hash::{BuildHasher, Hasher, RandomState};
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, Receiver, Sender};
use std::time::{Duration, Instant, SystemTime};
use std::{env, fs, io, mem, thread};

use etcetera::BaseStrategy;
use etcetera::base_strategy::choose_native_strategy;
use itertools::{Itertools, chain};

use super::file_io;
use super::file_io::{DISK_TIMEOUT, IfExists, disk_stalled};
use crate::engine::syntax::{FileError, Scenario};
use crate::lesson::LessonProgress;
use crate::tui::app::{App, Effect, SaveData, SaveFileKey};
use run_lock::RunLock;

const RUNS_DIR: &str = "runs";
const PROGRESS_DIR: &str = "progress";
const LESSONS_DIR: &str = "lessons";
/// The file in [`PROGRESS_DIR`] that a window locks while it updates any progress.
const PROGRESS_LOCK: &str = "lock";

const LOCK_TIMEOUT: Duration = Duration::from_millis(500);
const LOCK_RETRY_INTERVAL: Duration = Duration::from_millis(5);
/// The last chance of a slow disk, once the screen is gone.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(3);

const COPY_NOTICE: &str = "Another window has opened this run, so you are working on a copy.";

/// A file's modification time and length, which tell its versions apart.
type FileVersion = (SystemTime, u64);

/// Returns Paxoscope's data directory, or `None` if the user has no home directory.
///
/// `XDG_DATA_HOME` overrides the platform's convention, on every platform.
pub(crate) fn data_dir() -> Option<PathBuf> {
    let base = match env::var_os("XDG_DATA_HOME").map(PathBuf::from) {
        Some(dir) if dir.is_absolute() => dir,
        _ => choose_native_strategy().ok()?.data_dir(),
    };
    Some(base.join("paxoscope"))
}

/// Returns a random number, for a name that no other window or lesson has.
pub(crate) fn random_number() -> u64 {
    // A hasher's random key is the standard library's only stable source of randomness.
    RandomState::new().build_hasher().finish()
}

/// Returns the paths of the user's own lessons, sorted by name.
pub(crate) fn user_lesson_files() -> Vec<PathBuf> {
    data_dir().map_or_else(Vec::new, |dir| ron_files_in(&dir.join(LESSONS_DIR)))
}

/// Returns the contents or the error of each progress file, oldest first.
pub(crate) fn read_all_progress() -> Vec<Result<SaveData, FileError>> {
    let files = Files::new(data_dir()).changed_files(PROGRESS_DIR);
    files.iter().map(|path| read_progress(path)).collect()
}

/// Returns the paths of the RON files in `dir`, sorted by name.
pub(crate) fn ron_files_in(dir: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(dir) else {
        return Vec::new();
    };
    entries
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "ron"))
        // Reading a named pipe could block forever.
        .filter(|path| path.is_file())
        .sorted()
        .collect()
}

fn file_version(path: &Path) -> Option<FileVersion> {
    let metadata = fs::metadata(path).ok()?;
    Some((metadata.modified().ok()?, metadata.len()))
}

fn with_version(file: String) -> Option<(String, FileVersion)> {
    let version = file_version(Path::new(&file))?;
    Some((file, version))
}

/// Returns `true` if `path` doesn't exist, and `false` if it does or if that can't be determined.
fn is_missing(path: &Path) -> bool {
    path.try_exists().is_ok_and(|exists| !exists)
}

fn file_stem(path: &Path) -> String {
    let stem = path.file_stem().unwrap_or_default();
    stem.to_string_lossy().into_owned()
}

/// Parses as much of a saved run as it takes to list it. An unreadable one is listed too, so that
/// opening it can show the error.
fn read_run_head(path: &Path) -> SaveData {
    let stem = file_stem(path);
    let parsed = file_io::read_text(path).and_then(|text| Scenario::parse_head(&stem, &text));
    match parsed {
        Ok(head) => SaveData::Run(stem, head),
        Err(_) => SaveData::unreadable_run(&stem),
    }
}

fn progress_file_name(lesson_id: &str) -> String {
    format!("lesson-{lesson_id}.ron")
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

/// Something for the thread that owns the files to do.
type Job = Box<dyn FnOnce(&mut Files) + Send>;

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
            files.known.insert(basis.file_key(), basis);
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
                self.submit(|files| files.known.insert(basis.file_key(), basis));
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

fn is_overdue(asked_at: Instant) -> bool {
    asked_at.elapsed() >= DISK_TIMEOUT
}

/// What the thread needs to know about the app in order to make a [`Report`].
struct ReportRequest {
    asked_at: Instant,
    open_files: BTreeSet<SaveFileKey>,
    lesson_file: Option<String>,
    /// Runs can be large and many, and only the home screen lists them all.
    includes_runs: bool,
}

impl ReportRequest {
    fn new(app: &App) -> Self {
        Self {
            asked_at: Instant::now(),
            open_files: app.workspace().open_save_files().cloned().collect(),
            lesson_file: app.workspace().open_lesson_file().cloned(),
            includes_runs: app.session().is_none(),
        }
    }
}

/// The state of the files, after an attempt to write everything that was saved before.
struct Report {
    /// Why saving failed, or that it took too long.
    error: Option<String>,
    /// Says which file has been set aside.
    notice: Option<String>,
    /// What other windows have saved, oldest first. The runs lack their steps.
    changes: Vec<SaveData>,
    /// The file stems of the runs that are gone.
    deleted_runs: Vec<String>,
    /// The file of the open custom lesson, and its version.
    lesson_version: Option<(String, FileVersion)>,
}

/// The files in the data directory, as this window knows them.
#[derive(Default)]
struct Files {
    data_dir: Option<PathBuf>,
    /// The newest data for each file that has not been written yet.
    pending: BTreeMap<SaveFileKey, SaveData>,
    /// What the app had in each lesson and each open run before the pending changes.
    known: BTreeMap<SaveFileKey, SaveData>,
    /// The files that the app has open. If one disappears, it is written again.
    open: BTreeSet<SaveFileKey>,
    /// The lock of each run that this window has open, or has yet to write.
    locks: BTreeMap<SaveFileKey, RunLock>,
    /// The version of each file that this window has read or written last.
    versions: BTreeMap<PathBuf, Option<FileVersion>>,
    /// The [notice](Report::notice) for the next report.
    notice: Option<String>,
}

impl Files {
    fn new(data_dir: Option<PathBuf>) -> Self {
        Self { data_dir, ..Self::default() }
    }

    /// Deletes the temporary files and lock files that killed processes have left, ignoring errors.
    fn remove_leftovers(&self) {
        if let Some(dir) = &self.data_dir {
            file_io::remove_old_temp_files(&dir.join(RUNS_DIR));
            file_io::remove_old_temp_files(&dir.join(PROGRESS_DIR));
            RunLock::remove_unused_in(&dir.join(RUNS_DIR));
        }
    }

    /// Does the jobs in order, and writes whenever there are none left. A version that a newer one
    /// has overtaken by then is skipped.
    fn do_jobs(mut self, queue: &Receiver<Job>) {
        while let Ok(job) = queue.recv() {
            job(&mut self);
            for job in queue.try_iter() {
                job(&mut self);
            }
            // The next report tries again, and tells the user.
            let _ = self.write_pending();
        }
    }

    fn accept(&mut self, data: SaveData) {
        self.open.insert(data.file_key());
        self.pending.insert(data.file_key(), data);
    }

    fn report(&mut self, request: ReportRequest) -> Report {
        let write_error = self.write_pending().err();
        let error = write_error.or_else(|| is_overdue(request.asked_at).then(disk_stalled));
        self.keep_open(request.open_files);
        let mut changes = self.read_changed_progress();
        let mut deleted_runs = Vec::new();
        if request.includes_runs {
            changes.extend(self.read_changed_runs());
            deleted_runs = self.take_deleted_runs();
        }
        changes.retain(|data| {
            let key = data.file_key();
            !self.pending.contains_key(&key) && self.known.get(&key) != Some(data)
        });
        Report {
            error: error.map(|error| error.to_string()),
            notice: self.notice.take(),
            changes,
            deleted_runs,
            lesson_version: request.lesson_file.and_then(with_version),
        }
    }

    /// Releases the runs that are neither `open` nor pending.
    fn keep_open(&mut self, open: BTreeSet<SaveFileKey>) {
        let is_needed = |key: &SaveFileKey| match key {
            SaveFileKey::Run(_) => open.contains(key) || self.pending.contains_key(key),
            SaveFileKey::LessonProgress(_) => true,
        };
        self.locks.retain(|key, _| is_needed(key));
        self.known.retain(|key, _| is_needed(key));
        self.open = open;
    }

    /// Returns the file stems of the runs that have disappeared since the last call. Should a file
    /// come back, it counts as changed.
    fn take_deleted_runs(&mut self) -> Vec<String> {
        let is_run = |path: &Path| path.parent().is_some_and(|dir| dir.ends_with(RUNS_DIR));
        let paths = self.versions.keys();
        let deleted: Vec<_> =
            paths.filter(|path| is_run(path) && is_missing(path)).cloned().collect();
        self.versions.retain(|path, _| !deleted.contains(path));
        let stems = deleted.iter().map(|path| file_stem(path));
        stems.filter(|stem| !self.pending.contains_key(&SaveFileKey::Run(stem.clone()))).collect()
    }

    fn read_changed_runs(&mut self) -> Vec<SaveData> {
        let files = self.changed_files(RUNS_DIR);
        files.iter().map(|path| read_run_head(path)).collect()
    }

    /// Returns the progress that is new to this window, oldest first.
    fn read_changed_progress(&mut self) -> Vec<SaveData> {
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

    /// Returns the files in `subdir` whose current version is new to this window, oldest first.
    fn changed_files(&mut self, subdir: &str) -> Vec<PathBuf> {
        let Some(dir) = &self.data_dir else {
            return Vec::new();
        };
        let mut files = ron_files_in(&dir.join(subdir));
        files.retain(|path| {
            let version = file_version(path);
            self.versions.insert(path.clone(), version) != Some(version)
        });
        files.sort_by_key(|path| self.versions[path]);
        files
    }

    /// Returns the text of `run`, even if it has not been written yet, and whether it is locked
    /// for this window.
    fn open_run(&mut self, run: &SaveFileKey) -> io::Result<(String, Result<(), TryLockError>)> {
        // The lock comes first, so that the text includes the last steps of its previous holder.
        let run_lock = self.lock_run(run);
        let text = match self.pending.get(run) {
            Some(unwritten) => unwritten.to_ron(),
            None => {
                let path = self.path(run)?;
                self.versions.insert(path.clone(), file_version(&path));
                file_io::read_text(&path).map_err(io::Error::other)?
            }
        };
        if run_lock.is_ok()
            && let Ok(data) = run.parse(&text)
        {
            self.open.insert(run.clone());
            self.known.insert(run.clone(), data);
        }
        Ok((text, run_lock))
    }

    fn delete_run(&mut self, run: &SaveFileKey) -> io::Result<()> {
        if let Err(TryLockError::WouldBlock) = self.lock_run(run) {
            return Err(io::Error::other("another window has it open"));
        }
        if let Some(path) = self.path(run).ok().filter(|path| path.exists()) {
            fs::remove_file(path)?;
        }
        self.pending.remove(run);
        self.known.remove(run);
        self.locks.remove(run);
        Ok(())
    }

    /// Writes everything that is pending, and the open files that have disappeared. What can't be
    /// written remains pending, and the last error is returned.
    fn write_pending(&mut self) -> io::Result<()> {
        for (key, data) in &self.known {
            if self.open.contains(key) && self.path(key).is_ok_and(|path| is_missing(&path)) {
                let pending = self.pending.entry(key.clone());
                pending.or_insert_with(|| data.clone());
            }
        }
        let mut outcome = Ok(());
        for (key, data) in mem::take(&mut self.pending) {
            match self.write(&data) {
                Ok(()) => _ = self.known.insert(key, data),
                Err(error) => {
                    self.pending.insert(key, data);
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
                // A new run's name is unique, so this fails only on a file system without locks,
                // where every window opens a copy.
                let _ = self.lock_run(&key);
                self.set_aside_if_edited(&key, &path)?;
                self.replace_file(&path, &run.to_ron())
            }
            SaveData::LessonProgress(progress) => self.update_progress(&key, &path, progress),
        }
    }

    /// Renames the file of `run` if another program has changed it since this window read or wrote it.
    fn set_aside_if_edited(&mut self, run: &SaveFileKey, path: &Path) -> io::Result<()> {
        if is_missing(path) || self.versions.get(path) == Some(&file_version(path)) {
            return Ok(());
        }
        // A backup or a network file system may change no more than the time.
        let known = self.known.get(run).map(|data| data.to_ron().into_bytes());
        if known == Some(fs::read(path)?) {
            return Ok(());
        }
        self.set_aside(path, "Another program has changed the file of this run")
    }

    /// Renames `path` to a backup, and tells the user the `reason`.
    fn set_aside(&mut self, path: &Path, reason: &str) -> io::Result<()> {
        let backup = unused_backup_path(path);
        fs::rename(path, &backup)?;
        let backup = file_io::display_path(&backup);
        self.notice = Some(format!("{reason}. That version is kept in {backup}."));
        Ok(())
    }

    fn replace_file(&mut self, path: &Path, text: &str) -> io::Result<()> {
        file_io::write(path, text, IfExists::Replace)?;
        self.versions.insert(path.to_owned(), file_version(path));
        Ok(())
    }

    /// Writes `own` to `path`, together with any work in that file that the app hasn't seen.
    fn update_progress(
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

    /// Takes the lock of `run` without waiting, unless this window holds it.
    fn lock_run(&mut self, run: &SaveFileKey) -> Result<(), TryLockError> {
        let lock = match self.locks.remove(run).filter(RunLock::is_in_place) {
            Some(held) => held,
            None => RunLock::acquire(&self.path(run).map_err(TryLockError::Error)?)?,
        };
        self.locks.insert(run.clone(), lock);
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

/// Returns `NAME.old`, or `NAME.old2` and so on if that is taken.
fn unused_backup_path(path: &Path) -> PathBuf {
    let mut backup = path.with_extension("old");
    let mut number = 1;
    while backup.exists() {
        number += 1;
        backup = path.with_extension(format!("old{number}"));
    }
    backup
}
