//! `paxoscope slides --notes`: speaker notes in a second window.
//!
//! The main window writes the notes for its current [frame](LessonFrame) to a file. The notes
//! window rereads that file periodically and displays it.

use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::mpsc::{self, Sender};
use std::time::Duration;
use std::{fs, io, thread};

use itertools::Itertools;
use ratatui::DefaultTerminal;
use ratatui::layout::Size;
use ratatui::widgets::Paragraph;

use crate::cli::error::CliError;
use crate::cli::storage;
use crate::cli::terminal;
use crate::engine::narration::describe_upcoming_action;
use crate::engine::syntax::escape_unprintable;
use crate::lesson::format::{strip_inline_markdown, strip_markdown};
use crate::lesson::{FrameKind, LessonFrame};
use crate::tui::app::{App, Guide, Key, Session};
use crate::tui::widgets::wrap_with_hanging_indent;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
const NO_LESSON_TEXT: &str = "Open the slides or a lesson in another window.";
const STRAY_KEY_ADVICE: &str =
    ">>> Click the window with the slides to go on. Here, q quits the notes. <<<\n\n";

/// Shows the notes for the page that was opened last, until the user quits.
pub(super) fn run() -> Result<ExitCode, CliError> {
    terminal::ensure_terminal().map_err(CliError::Terminal)?;
    let outcome = ratatui::try_init().and_then(follow_main_window);
    ratatui::restore();
    outcome.map_err(CliError::Terminal)?;
    Ok(ExitCode::SUCCESS)
}

fn follow_main_window(mut terminal: DefaultTerminal) -> io::Result<()> {
    let mut input = terminal::InputReader::default();
    // If the user presses a key in this window by mistake, `STRAY_KEY_ADVICE` is shown until the
    // notes change. To detect that change, remember the notes at the time of the key press.
    let mut notes_at_stray_key = None;
    loop {
        let notes = notes_file().and_then(|path| fs::read_to_string(path).ok());
        let notes = notes.unwrap_or_else(|| NO_LESSON_TEXT.to_owned());
        notes_at_stray_key.take_if(|earlier| *earlier != notes);
        let advice = if notes_at_stray_key.is_some() { STRAY_KEY_ADVICE } else { "" };
        let text = advice.lines().chain(notes.lines()).map(escape_unprintable).join("\n");
        let paragraph = Paragraph::new(rows_that_fit(&text, terminal.size()?).join("\n"));
        terminal.draw(|screen| screen.render_widget(paragraph, screen.area()))?;
        match input.poll_key(POLL_INTERVAL)? {
            Some(Key::Char('q') | Key::Ctrl('c')) => return Ok(()),
            // No other key quits, not even Esc. A presentation clicker sends Esc to end a slide
            // show.
            Some(_) => notes_at_stray_key = Some(notes),
            None => {}
        }
    }
}

/// Wraps `text` for a window of `size`. If it is too long, the last row says so.
fn rows_that_fit(text: &str, size: Size) -> Vec<String> {
    let mut rows = wrap_with_hanging_indent(text, size.width, "");
    if rows.len() > size.height.into() {
        rows.truncate(size.height.saturating_sub(1).into());
        rows.push("… Enlarge this window to see the rest.".to_owned());
    }
    rows
}

/// Writes the notes file from the main window.
pub(super) struct NotesPublisher {
    last_published: Option<String>,
    /// Sends the notes to the thread that writes the file, so that turning a page never waits for
    /// the disk.
    writer: Sender<String>,
}

impl NotesPublisher {
    /// Starts the thread that writes the notes. The file is a disposable copy, so failures are
    /// ignored.
    pub(super) fn start() -> Self {
        let (writer, texts) = mpsc::channel::<String>();
        let _ = thread::Builder::new().spawn(move || {
            for text in texts {
                let _ = write_notes(&text);
            }
        });
        Self { last_published: None, writer }
    }

    /// Writes the notes of the lesson that is open in `app`, if they have changed.
    pub(super) fn publish(&mut self, app: &App) {
        let guide = app.workspace().sessions().first().and_then(Session::guide);
        let notes = guide.map(|guide| notes_text(guide, app.workspace().sessions()[1..].last()));
        if notes == self.last_published {
            return;
        }
        if let Some(text) = &notes {
            let _ = self.writer.send(text.clone());
        }
        self.last_published = notes;
    }
}

fn write_notes(text: &str) -> io::Result<()> {
    let path = notes_file().ok_or(io::ErrorKind::NotFound)?;
    fs::create_dir_all(path.parent().unwrap_or(&path))?;
    fs::write(path, text)
}

fn notes_file() -> Option<PathBuf> {
    Some(storage::data_dir()?.join("notes.txt"))
}

/// Returns the text of the notes window for the current frame. It has the page's title and text,
/// the speaker notes, a question's answer or a task's hints and solution, and a preview of the next
/// click.
///
/// `covering` is the [session](Session) that is open on top of the lesson, if any. In that case,
/// the text says how to return to the lesson, and has no preview.
fn notes_text(guide: &Guide, covering: Option<&Session>) -> String {
    let frame = guide.frame();
    let (page, pages) = (frame.page_spec(), &frame.lesson.pages);
    let mut parts = vec![format!("{} ({} of {})", page.title, frame.page, pages.len())];
    if !frame.text.is_empty() {
        parts.push(strip_markdown(&frame.text));
    }
    if let Some(notes) = frame.speaker_notes() {
        parts.push(format!("Notes: {}", strip_markdown(notes)));
    }
    if let Some(question) = page.question() {
        let answer = strip_inline_markdown(&question.right.text);
        parts.push(format!("Answer: {answer}\n{}", strip_markdown(&question.right.why)));
    }
    if let Some(task) = frame.task() {
        parts.extend(task.hints.iter().map(|hint| format!("Hint: {}", strip_markdown(hint))));
        let solved = &guide.frames()[guide.frame_index() + 1];
        let steps = task.describe_steps(&solved.run, &solved.view);
        parts.push(format!("Solution, from the start: {}", steps.join(" ")));
    }
    if let Some(session) = covering {
        parts.insert(0, describe_covering_session(session));
    } else {
        let next = guide.next_frame().map(|next| describe_next_frame(frame, next));
        parts.push(format!("Next: {}", next.as_deref().unwrap_or("the end")));
    }
    parts.join("\n\n")
}

/// Tells the lecturer how to return from `session` to the lesson. The text includes the step
/// number, so each step changes the notes. That change dismisses [`STRAY_KEY_ADVICE`].
fn describe_covering_session(session: &Session) -> String {
    let name = if session.guide().is_some() { "An FAQ entry" } else { "An experiment" };
    let step = session.run().step_number();
    format!("{name} is open, at step {step}. Press q in its window to return.")
}

/// Describes what the next click will show, when the lesson advances from `frame` to `next`.
fn describe_next_frame(frame: &LessonFrame, next: &LessonFrame) -> String {
    match next.kind {
        FrameKind::StudentResult => "the result".to_owned(),
        FrameKind::Answer(_) => "the answer".to_owned(),
        FrameKind::TaskSolved => "a step of the solution, after undoing any mistake".to_owned(),
        FrameKind::Read | FrameKind::Question(_) | FrameKind::Task(_) => {
            if next.page != frame.page {
                return next.page_spec().title.to_string();
            }
            let [text, next_text] = [frame, next].map(|frame| strip_markdown(&frame.text));
            let new_text = next_text.strip_prefix(&text).unwrap_or(&next_text).trim();
            let is_one_step = next.run.step_number() == frame.run.step_number() + 1;
            match frame.first_action_toward(next).filter(|_| is_one_step) {
                Some(action) => describe_upcoming_action(&frame.view, frame.run.world(), action),
                None if new_text.is_empty() => "more of this page".to_owned(),
                None => new_text.to_owned(),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn window_that_is_too_small_says_so() {
        assert_eq!(rows_that_fit("a\nb", Size::new(60, 2)), ["a", "b"]);
        assert!(rows_that_fit("a\nb\nc", Size::new(60, 2))[1].contains("Enlarge"));
    }
}
