//! Collects and prints the results that a student hands in.

use std::sync::Arc;
use std::time::SystemTime;

use itertools::Itertools;

use crate::cli::error::CliError;
use crate::cli::{file_io, output, storage};
use crate::lesson::format::Lesson;
use crate::tui::app::{App, ContentLibrary};

/// Returns the lesson files in `library` that are outside the data directory, such as a homework
/// assignment. `paxoscope lesson` can't show their results, because it doesn't know about them.
pub(super) fn unlisted_lesson_files(library: &ContentLibrary) -> Vec<String> {
    let listed = storage::user_lesson_files();
    let is_listed = |file: &str| listed.iter().any(|path| file_io::display_path(path) == file);
    let files = library.custom_lessons().iter().map(|lesson| lesson.file.clone());
    files.filter(|file| !is_listed(file)).collect()
}

/// Prints the student's results for the [`unlisted_lesson_files`], which `paxoscope lesson` can't
/// show. If saving has failed, prints the results for all lessons.
pub(super) fn print_results_on_exit(app: &App, has_saving_failed: bool) -> Result<(), CliError> {
    let library = app.workspace().library();
    let files = &app.settings().unlisted_lesson_files;
    let lessons =
        library.menu_lessons().filter(|lesson| has_saving_failed || files.contains(&lesson.file));
    output::print(&results_to_hand_in(library, lessons))
}

/// Returns the student's results in `lessons`. Lessons with the same id share one record of
/// progress, so only the first of them gets a result.
pub(super) fn results_to_hand_in<'a>(
    library: &ContentLibrary,
    lessons: impl Iterator<Item = &'a Arc<Lesson>>,
) -> String {
    let lessons = lessons.unique_by(|lesson| &lesson.id);
    lessons.filter_map(|lesson| result_to_hand_in(library, lesson)).join("")
}

/// Returns the student's result in `lesson`, preceded by a blank line. Returns `None` if the lesson
/// has no exercises, or if the student hasn't reached its end.
fn result_to_hand_in(library: &ContentLibrary, lesson: &Lesson) -> Option<String> {
    let progress = library.lesson_progress(lesson)?;
    let has_result = progress.has_reached_end && lesson.exercises().next().is_some();
    let code_line = progress.code.map(|code| code.result_line(unix_time())).unwrap_or_default();
    has_result.then(|| format!("\n{}{code_line}", progress.result_report(lesson)))
}

/// Returns the current time in seconds since the Unix epoch.
pub(super) fn unix_time() -> u64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}
