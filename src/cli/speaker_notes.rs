//! `paxoscope slides --notes`: speaker notes in a second window.
//!
//! The notes follow the lecture by polling the progress that the main window saves.

use std::io;
use std::process::ExitCode;
use std::time::Duration;

use ratatui::DefaultTerminal;
use ratatui::widgets::{Paragraph, Wrap};

use crate::app::Key;
use crate::lesson::{LessonProgress, built_in_lessons};
use crate::syntax::{LessonTrack, strip_markdown};
use crate::terminal;

use super::output::CliError;
use super::storage;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
const NO_LECTURE: &str = "Open `paxoscope slides` in another window.";

/// Shows the notes for the most recently saved lecture page until the user quits.
pub(super) fn run() -> Result<ExitCode, CliError> {
    terminal::ensure_terminal().map_err(CliError::Terminal)?;
    let outcome = ratatui::try_init().and_then(follow_lecture);
    ratatui::restore();
    outcome.map_err(CliError::Terminal)?;
    Ok(ExitCode::SUCCESS)
}

fn follow_lecture(mut terminal: DefaultTerminal) -> io::Result<()> {
    loop {
        let notes = storage::load_progress()
            .iter()
            .find_map(presenter_view_text);
        let text = notes.as_deref().unwrap_or(NO_LECTURE);
        let paragraph = Paragraph::new(text).wrap(Wrap::default());
        terminal.draw(|frame| frame.render_widget(paragraph, frame.area()))?;
        // Any other key was probably meant for the main window.
        if let Some(Key::Char('q') | Key::Ctrl('c') | Key::Esc) = terminal::poll_key(POLL_INTERVAL)?
        {
            return Ok(());
        }
    }
}

/// Returns the current page's title, notes and correct answer, and the next page's title. Returns
/// `None` unless `progress` belongs to a lecture.
fn presenter_view_text(progress: &LessonProgress) -> Option<String> {
    let lesson = built_in_lessons()
        .iter()
        .find(|lesson| lesson.id == progress.lesson)?;
    if lesson.track != Some(LessonTrack::Lecture) {
        return None;
    }
    let mut pages = lesson.pages.iter();
    let page = pages.find(|page| page.title.as_str() == progress.position.page)?;
    let mut parts = vec![page.title.to_string()];
    if let Some(notes) = &page.notes {
        parts.push(notes.to_string());
    }
    if let Some(question) = page.question() {
        parts.push(format!(
            "Answer: {} {}",
            question.right.text,
            strip_markdown(&question.right.why)
        ));
    }
    let next = pages.next().map_or("the end", |next| &next.title);
    parts.push(format!("Next: {next}"));
    Some(parts.join("\n\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lesson::FramePosition;

    fn progress(lesson: &str, page: &str) -> LessonProgress {
        LessonProgress {
            lesson: lesson.to_owned(),
            position: FramePosition {
                page: page.to_owned(),
                offset: 0,
            },
            ..LessonProgress::default()
        }
    }

    #[test]
    fn notes_include_the_next_title() {
        let slides = &built_in_lessons()[0];
        let shown = presenter_view_text(&progress("slides", &slides.pages[0].title)).unwrap();
        assert!(shown.contains("match the original deck"), "{shown}");
        assert!(shown.contains(&format!("Next: {}", slides.pages[1].title)));
    }

    #[test]
    fn self_study_lessons_have_no_notes() {
        assert_eq!(
            presenter_view_text(&progress("chosen-is-final", "Chosen before anyone knows")),
            None
        );
    }
}
