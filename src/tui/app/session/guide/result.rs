//! The texts of the *result*, the frame that lists how the student did on each question and task.

use crate::lesson::LessonProgress;
use crate::lesson::format::Lesson;

/// The texts of a student's result. They are built when the result opens, and not on each redraw.
pub(super) struct ResultTexts {
    /// The text above the list of pages, in Markdown.
    pub(super) summary: String,
    /// The list of pages, in Markdown.
    pub(super) rows: Vec<String>,
    /// The plain text to hand in.
    pub(super) report: String,
}

impl ResultTexts {
    pub(super) fn new(progress: &LessonProgress, lesson: &Lesson) -> Self {
        let mut summary = progress.result_summary(lesson);
        if progress.has_revealed_unanswered_question(lesson) {
            summary += "\n\nYou must answer each question, even if its answer has been shown.";
        }
        Self {
            summary,
            rows: progress.result_details(lesson),
            report: progress.result_report(lesson),
        }
    }
}
