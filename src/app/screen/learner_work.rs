//! A lesson's frames, and the runs that the learner has made from them.
//!
//! Runs are replayed from action lines once, when the lesson opens, and are turned back into lines
//! only to be saved.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use crate::lesson::{
    FrameKind, FramePosition, LessonFrame, LessonProgress, OutdatedAttempt, frames_after_task,
};
use crate::timeline::RunTree;

use super::scratch::ScratchScreen;

/// The learner's attempts and solutions in one lesson. Frames are identified by index.
#[derive(Clone)]
pub(super) struct LearnerWork {
    /// The frames as the author wrote them.
    frames: Arc<[LessonFrame]>,
    /// Unfinished tasks and experiments, by the frame that they start from.
    attempts: BTreeMap<usize, Attempt>,
    /// The frames that show the learner's solution to each task, keyed by the task's frame index.
    solutions: BTreeMap<usize, Vec<LessonFrame>>,
    outdated: BTreeSet<OutdatedAttempt>,
}

/// A run whose steps after `first_step` are the learner's.
#[derive(Clone)]
struct Attempt {
    run: RunTree,
    first_step: u32,
}

impl LearnerWork {
    pub(super) fn new(frames: Vec<LessonFrame>) -> Self {
        Self {
            frames: frames.into(),
            attempts: BTreeMap::new(),
            solutions: BTreeMap::new(),
            outdated: BTreeSet::new(),
        }
    }

    /// Replays the solutions and attempts in `saved`, and sets aside those that no longer fit.
    pub(super) fn restore(&mut self, saved: &LessonProgress) {
        self.outdated.clone_from(&saved.outdated);
        // Solutions come first, because an experiment can start from one.
        for (page, lines) in &saved.solutions {
            match self.replay_solution(page, lines) {
                Some((index, run)) => self.set_solution(index, run),
                None => self.set_aside(page, lines),
            }
        }
        for (position, lines) in &saved.attempts {
            match self.replay_attempt(position, lines) {
                Some((index, attempt)) => _ = self.attempts.insert(index, attempt),
                None => self.set_aside(&position.page, lines),
            }
        }
    }

    fn set_aside(&mut self, page: &str, lines: &[String]) {
        self.outdated.insert(OutdatedAttempt::new(page, lines));
    }

    fn replay_solution(&self, page: &str, lines: &[String]) -> Option<(usize, RunTree)> {
        let mut page = self.page_range_by_title(page)?;
        let (index, task) = page.find_map(|index| Some((index, self.frames[index].task()?)))?;
        let run = replay_action_lines(self.frames[index].run.clone(), lines)?;
        task.is_solved(&run).then_some((index, run))
    }

    fn replay_attempt(&self, at: &FramePosition, lines: &[String]) -> Option<(usize, Attempt)> {
        let index = self.page_range_by_title(&at.page)?.nth(at.offset)?;
        let start = match self.frame(index).kind {
            FrameKind::OpenScreen(_) => return None,
            FrameKind::Task(_) => self.run_for_frame(index).clone(),
            _ => self.scratch_screen(index).play.run_tree().clone(),
        };
        let first_step = start.step_number();
        let run = replay_action_lines(start, lines)?;
        Some((index, Attempt { run, first_step }))
    }

    /// Returns the work in the form in which it is saved, with frame `index` as the position.
    pub(super) fn to_progress(&self, index: usize) -> LessonProgress {
        let mut progress = LessonProgress {
            lesson: self.frames[index].lesson.id.clone(),
            position: self.position_of_frame(index),
            page_number: self.frames[index].page,
            outdated: self.outdated.clone(),
            ..LessonProgress::default()
        };
        for (&task, frames) in &self.solutions {
            let first_step = self.frames[task].run.step_number();
            let lines = frames[0].run.action_lines_after_step(first_step);
            progress
                .solutions
                .insert(self.position_of_frame(task).page, lines);
        }
        for (&index, Attempt { run, first_step }) in &self.attempts {
            progress.set_attempt(
                self.position_of_frame(index),
                run.action_lines_after_step(*first_step),
            );
        }
        progress
    }

    /// Returns all frames as the author wrote them.
    pub(super) fn authored_frames(&self) -> &[LessonFrame] {
        &self.frames
    }

    /// Returns frame `index`. If it follows a solved task, it shows the learner's solution.
    pub(super) fn frame(&self, index: usize) -> &LessonFrame {
        let solved_before = self.solutions.range(..index).next_back();
        solved_before
            .and_then(|(task, frames)| frames.get(index - task - 1))
            .unwrap_or(&self.frames[index])
    }

    /// Returns the run to show on frame `index`. That of a task includes the learner's steps.
    pub(super) fn run_for_frame(&self, index: usize) -> &RunTree {
        let frame = self.frame(index);
        match (&frame.kind, self.attempts.get(&index)) {
            (FrameKind::Task(_), Some(attempt)) => &attempt.run,
            _ => &frame.run,
        }
    }

    /// Returns a scratch copy of the run on frame `index`. Its view is unrestricted.
    pub(super) fn scratch_screen(&self, index: usize) -> ScratchScreen {
        let mut view = self.frame(index).view.clone();
        view.reveal_everything();
        ScratchScreen::copy_with_rival_leader(self.run_for_frame(index), view)
    }

    /// Removes and returns the experiment that was open on frame `index` when it was saved.
    pub(super) fn take_experiment(&mut self, index: usize) -> Option<RunTree> {
        Some(self.attempts.remove(&index)?.run)
    }

    /// Keeps `run` as the attempt at the task on frame `index`.
    pub(super) fn set_task_attempt(&mut self, index: usize, run: RunTree) {
        let first_step = self.frames[index].run.step_number();
        self.attempts.insert(index, Attempt { run, first_step });
    }

    /// Keeps `run` as the solution of the task on frame `index`. The task starts over, with the
    /// solution's steps ahead to be redone.
    pub(super) fn set_solution(&mut self, index: usize, mut run: RunTree) {
        let following = &self.frames[index + 1..self.page_frame_range(index).end];
        self.solutions
            .insert(index, frames_after_task(following, run.clone()));
        run.jump_to_step(self.frames[index].run.step_number());
        self.set_task_attempt(index, run);
    }

    /// Returns the learner's solution of the task on frame `index`.
    pub(super) fn solution(&self, index: usize) -> Option<&RunTree> {
        Some(&self.solutions.get(&index)?[0].run)
    }

    /// Returns the frames of the page that frame `index` is on.
    pub(super) fn page_frame_range(&self, index: usize) -> Range<usize> {
        let page = self.frames[index].page;
        self.frames.partition_point(|frame| frame.page < page)
            ..self.frames.partition_point(|frame| frame.page <= page)
    }

    /// Returns the frames of the page with this `title`.
    pub(super) fn page_range_by_title(&self, title: &str) -> Option<Range<usize>> {
        let has_title = |frame: &LessonFrame| frame.page_spec().title.as_str() == title;
        Some(self.page_frame_range(self.frames.iter().position(has_title)?))
    }

    pub(super) fn position_of_frame(&self, index: usize) -> FramePosition {
        FramePosition {
            page: self.frames[index].page_spec().title.to_string(),
            offset: index - self.page_frame_range(index).start,
        }
    }
}

/// Returns `run` after the action `lines`, or `None` if one of them doesn't apply.
fn replay_action_lines(mut run: RunTree, lines: &[String]) -> Option<RunTree> {
    for line in lines {
        run.apply_line(line).ok()?;
    }
    Some(run)
}
