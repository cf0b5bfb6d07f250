//! An answer from the FAQ: one page of a lesson, which closes at either end.

use std::sync::Arc;

use crate::app::keymap::{Intent, KeyHint};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::lesson::lesson_frames;
use crate::syntax::{FileError, Lesson};

use super::ScreenHeading;
use super::lesson::LessonScreen;

/// A single page of a lesson, shown on top of the screen where the question was asked.
pub struct FaqAnswerScreen {
    pub(super) page: LessonScreen,
}

impl FaqAnswerScreen {
    /// Opens `page` (1-based) of `lesson`, skipping the frame that poses its question.
    pub(in crate::app) fn new(lesson: &Lesson, page: usize) -> Result<Self, FileError> {
        let mut frames = lesson_frames(&Arc::new(lesson.pruned_to_page(page - 1)))?;
        frames.retain(|frame| {
            frame.page == page && !(frame.page_spec().is_faq_entry() && frame.text.is_empty())
        });
        let page = LessonScreen::from_frames(frames);
        Ok(Self { page })
    }

    /// Returns the page's heading, without its position in the lesson.
    pub(super) fn heading(&self) -> ScreenHeading {
        ScreenHeading {
            position: String::new(),
            ..self.page.heading()
        }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        self.page
            .key_hints_ending_with(KeyHint::labeled(Intent::Step, "done"))
    }

    /// Lets `handler` update the page. Moving past either end of it closes the screen.
    pub(super) fn update_page_with(
        &mut self,
        handler: impl FnOnce(&mut LessonScreen) -> UpdateResult,
    ) -> UpdateResult {
        let reason = match handler(&mut self.page) {
            Err(InputError::AtFirstPage) => CloseReason::WentBack,
            Err(InputError::AtLastPage) => CloseReason::Closed,
            result => return result,
        };
        Ok(Some(AppEvent::CloseScreen(reason)))
    }
}
