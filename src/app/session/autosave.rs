//! What an automatic save holds besides the run, so that free play resumes as it was left.

use super::origin::Origin;
use super::{FreePlay, Revision};
use crate::app::library::ContentLibrary;
use crate::lesson::{LessonFrame, frames_for_page};
use crate::narration::summarize_step;
use crate::syntax::{Autosave, SavedExperiment, SavedFrame};

impl FreePlay {
    /// Everything else that is saved changes only together with the run.
    pub(in crate::app) fn revision(&self) -> Revision {
        Revision::Run(self.run.revision(), self.title.clone())
    }

    /// Returns the state of free play, without the time of the save.
    pub(super) fn to_autosave(&self) -> Autosave {
        let last_step = self.run.last_step();
        let last_step = last_step.map(|step| summarize_step(&self.view, step));
        Autosave {
            last_step: last_step.unwrap_or_default(),
            steps: self.run.step_count(),
            undone_step: self.undone_step(),
            experiment: self
                .origin
                .start()
                .map(|start| self.saved_experiment(start)),
            ..Autosave::default()
        }
    }

    /// Returns the first step of the intervention that was undone last, if it is on this branch.
    fn undone_step(&self) -> Option<u32> {
        let node = self.scheduler.undone_group?;
        let step = self.run.step_number_of(node);
        (self.run.node_at_step(step) == Some(node)).then_some(step)
    }

    fn saved_experiment(&self, start: u32) -> SavedExperiment {
        let hidden = self.view.hidden_messages.iter();
        SavedExperiment {
            start,
            shows: self.view.visible.iter().map(ToString::to_string).collect(),
            hides: hidden.map(|kind| kind.name().to_owned()).collect(),
            origin: self.origin.frame().map(|frame| SavedFrame {
                lesson: frame.lesson.id.clone(),
                page: frame.page_spec().title.to_string(),
                step: frame.shown_run().step_number(),
                first_step: Some(frame.first_step),
                has_left_picture: self.origin.picture().is_none(),
            }),
        }
    }

    /// Restores what [`Self::to_autosave`] returned for the same run.
    ///
    /// If an experiment's page is no longer in `library`, it shows the same parts of the cluster in
    /// the layout of the sandbox.
    pub(in crate::app) fn restore(&mut self, saved: &Autosave, library: &ContentLibrary) {
        let undone = saved.undone_step;
        self.scheduler.undone_group = undone.and_then(|step| self.run.node_at_step(step));
        if let Some(experiment) = &saved.experiment {
            let start = experiment.start.min(self.run.branch_length());
            self.view.visible = experiment.shows.iter().flat_map(|it| it.parse()).collect();
            self.view.hidden_messages = experiment.hides.iter().flat_map(|it| it.parse()).collect();
            let origin = experiment.origin.as_ref();
            let page = origin.and_then(|frame| find_page(frame, start, library));
            self.origin = page.unwrap_or(Origin::Answer { start });
        }
        self.plan_next_step();
    }
}

/// Finds the frame that `saved` identifies, or the last one of its page if that has changed.
fn find_page(saved: &SavedFrame, start: u32, library: &ContentLibrary) -> Option<Origin> {
    let lesson = library.find_lesson(&saved.lesson)?;
    let mut pages = lesson.pages.iter();
    let index = pages.position(|page| page.title.as_str() == saved.page)?;
    let frames = frames_for_page(lesson, index + 1).ok()?;
    let is_saved = |frame: &&LessonFrame| frame.shown_run().step_number() == saved.step;
    let mut frame = Box::new(frames.iter().find(is_saved).or(frames.last())?.clone());
    frame.first_step = saved
        .first_step
        .unwrap_or(frame.first_step)
        .clamp(1, start + 1);
    Some(Origin::Page {
        start,
        frame,
        keeps_picture: !saved.has_left_picture,
    })
}
