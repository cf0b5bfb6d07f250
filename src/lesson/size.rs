//! Limits the size of a lesson, so that any lesson either opens quickly or is refused quickly.

use super::format::{Page, PageKind};
use crate::engine::sim::{FileBudget, Predicate, RunSize};
use crate::engine::syntax::{FieldError, FieldPath};

/// The quantities that a lesson's limits apply to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct LessonSize {
    /// The size of all the lesson's runs and plots together.
    pub runs: RunSize,
    /// The number of *screens*. Each page counts as one screen, and so does each stage of a demo,
    /// step of a walkthrough, hint of a task and part of a plot.
    pub screens: usize,
    /// The number of screens of the page that has the most.
    pub screens_of_largest_page: usize,
    /// The number of steps that lead to each [frame](super::LessonFrame), summed over the frames.
    /// Each frame has its own copy of the run. The limit can be high because the copies share their
    /// states, which makes a copied step cheap.
    pub copied_steps: usize,
    /// The number of predicates in the largest goal. A search evaluates the goal in every state.
    pub predicates_of_largest_goal: usize,
}

impl LessonSize {
    /// The limits of a lesson.
    pub const MAX: Self = Self {
        runs: RunSize::MAX_PER_FILE,
        screens: 5_000,
        screens_of_largest_page: 1_000,
        copied_steps: 400_000,
        predicates_of_largest_goal: 300,
    };
}

/// Adds up the size of a lesson while the lesson is compiled.
#[derive(Default)]
pub(super) struct LessonBudget {
    pub(super) runs: FileBudget,
    /// The totals so far. `size.runs` is unused, because `self.runs` tracks that total.
    size: LessonSize,
}

impl LessonBudget {
    pub(super) const fn size(&self) -> LessonSize {
        LessonSize { runs: self.runs.spent(), ..self.size }
    }

    /// Counts the screens of `page`, which is at `path`. If the page is a walkthrough, it has
    /// `main_steps` steps.
    pub(super) fn add_screens(
        &mut self,
        path: &FieldPath,
        page: &Page,
        main_steps: usize,
    ) -> Result<(), FieldError> {
        let parts = page.timed_simulation.as_ref().map_or(0, |timed| timed.parts.len());
        let further_screens = match &page.kind {
            PageKind::Text | PageKind::Question(_) => 0,
            PageKind::Demo { stages, .. } => stages.len(),
            PageKind::Walkthrough { .. } => main_steps,
            PageKind::Task(task) => task.hints.len(),
        };
        let screens = 1 + parts + further_screens;
        let (size, max) = (&mut self.size, LessonSize::MAX);
        size.screens += screens;
        size.screens_of_largest_page = size.screens_of_largest_page.max(screens);
        let (whole, limit) = if screens > max.screens_of_largest_page {
            ("page", max.screens_of_largest_page)
        } else if size.screens > max.screens {
            ("lesson", max.screens)
        } else {
            return Ok(());
        };
        Err(path.error(format!(
            "a {whole} can have at most {limit} screens, counting each stage, hint and step of a \
             walkthrough; split the {whole}"
        )))
    }

    /// Counts the [copied steps](LessonSize::copied_steps) of the page at `path`.
    pub(super) fn add_copied_steps(
        &mut self,
        path: &FieldPath,
        steps: usize,
    ) -> Result<(), FieldError> {
        self.size.copied_steps += steps;
        let limit = LessonSize::MAX.copied_steps;
        if self.size.copied_steps > limit {
            return Err(path.error(format!(
                "the runs of the pages so far are too long in total: the steps that lead to each \
                 screen can add up to at most {limit}; use shorter runs or fewer pages"
            )));
        }
        Ok(())
    }

    /// Counts the predicates of `goal`, which is at `path`.
    pub(super) fn add_goal(
        &mut self,
        path: &FieldPath,
        goal: &Predicate,
    ) -> Result<(), FieldError> {
        let (count, limit) = (predicate_count(goal), LessonSize::MAX.predicates_of_largest_goal);
        self.size.predicates_of_largest_goal = self.size.predicates_of_largest_goal.max(count);
        if count > limit {
            let message = format!("the goal has {count} predicates, but the limit is {limit}");
            return Err(path.error(message));
        }
        Ok(())
    }
}

/// Returns the number of predicates in `goal`, including `All`, `Any` and `Not`.
fn predicate_count(goal: &Predicate) -> usize {
    1 + match goal {
        Predicate::All(parts) | Predicate::Any(parts) => parts.iter().map(predicate_count).sum(),
        Predicate::Not(part) => predicate_count(part),
        _ => 0,
    }
}
