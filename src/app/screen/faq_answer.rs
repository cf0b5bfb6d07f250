//! An answer from the FAQ: one page of a lesson, which closes at either end.

use std::sync::Arc;

use crate::lesson::frames_for_page;
use crate::syntax::{FileError, Lesson};

use super::ScreenHeading;
use super::lesson::{BoundaryBehavior, LessonScreen};

/// A single page of a lesson, shown on top of the screen where the question was asked.
pub struct FaqAnswerScreen {
    pub(super) page: LessonScreen,
}

impl FaqAnswerScreen {
    /// Opens `page` (1-based) of `lesson`, skipping the frame that poses its question.
    pub(in crate::app) fn new(lesson: &Arc<Lesson>, page: usize) -> Result<Self, FileError> {
        let frames = frames_for_page(lesson, page)?;
        let page = LessonScreen::from_frames(frames, BoundaryBehavior::Close);
        Ok(Self { page })
    }

    /// Returns the page's heading, without its position in the lesson.
    pub(super) fn heading(&self) -> ScreenHeading {
        ScreenHeading {
            position: String::new(),
            ..self.page.heading()
        }
    }
}
