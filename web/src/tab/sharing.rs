//! The Share button, which makes a link to what is on screen.

use std::error::Error;

use paxoscope::lesson::built_in_lessons;
use paxoscope::lesson::format::source_for_students;
use paxoscope::tui::app::Session;
use serde::Serialize;

use super::{Download, Tab};
use crate::link::{Link, MAX_LESSON_LINK_BYTES, MAX_RUN_LINK_BYTES};

/// A link for the clipboard.
#[derive(Serialize, PartialEq, Eq, Debug)]
pub struct SharedLink {
    /// The URL's fragment, including the `#`.
    pub fragment: String,
    /// The sentence to show once the link has been copied.
    pub notice: &'static str,
}

impl Tab {
    /// Creates a link to what is on screen, and stores it in the response. If a run or a lesson is
    /// too long for a link, it is downloaded as a file instead.
    pub(super) fn share(&mut self) -> Result<(), Box<dyn Error>> {
        let session =
            self.app.session().ok_or("First open the lesson or the run that you want to share.")?;
        let lesson = session.frame().map(|frame| &frame.lesson);
        if let Some(lesson) = lesson.filter(|lesson| !built_in_lessons().contains(lesson)) {
            let text = source_for_students(lesson)?;
            let Some(fragment) =
                Link::File(text.clone()).to_fragment_if_fits(MAX_LESSON_LINK_BYTES)
            else {
                let name = format!("{}-for-students.ron", lesson.id);
                self.response.download = Some(Download { name, text });
                return Err(
                    "This lesson is too long for a link, so a copy without your notes was \
                    downloaded. Send your students that file."
                        .into(),
                );
            };
            let notice = "Copied a link that contains this lesson, but no result.";
            self.response.link = Some(SharedLink { fragment, notice });
            return Ok(());
        }
        let link = link_to(session);
        let Some(fragment) = link.to_fragment_if_fits(MAX_RUN_LINK_BYTES) else {
            let (name, text) = ("run.ron".to_owned(), session.to_scenario().to_ron());
            self.response.download = Some(Download { name, text });
            return Err("This run is too long for a link, so it was downloaded as a file.".into());
        };
        let notice = match link {
            Link::Lesson { .. } => "Copied a link to this page.",
            Link::Sandbox | Link::TimedSandbox | Link::File(_) => "Copied a link to this step.",
        };
        self.response.link = Some(SharedLink { fragment, notice });
        Ok(())
    }
}

/// Returns a link to the lesson page that `session` shows. Outside a lesson, or once the student
/// has taken steps in a task, the link embeds the run instead.
fn link_to(session: &Session) -> Link {
    match session.guide() {
        Some(guide) if !guide.has_steps_in_task() => {
            Link::Lesson { id: guide.frame().lesson.id.clone(), page: Some(guide.frame().page) }
        }
        Some(_) | None => Link::File(session.to_scenario().to_ron()),
    }
}
