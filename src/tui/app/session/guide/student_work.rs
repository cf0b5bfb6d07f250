//! A student's work in one lesson, stored together with the lesson's [frames](LessonFrame). In a
//! task, the student's run is called an *attempt* until it solves the task, and a *solution* after
//! that.
//!
//! A run is saved as lines of actions, which are replayed when the lesson opens. If the lesson has
//! been edited so that those actions no longer fit the task, the work is *outdated*. Outdated work
//! stays in the saved progress and counts in the result, but its steps are not shown.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use itertools::{Itertools, chain};

use crate::engine::sim::FileBudget;
use crate::engine::timeline::RunTree;
use crate::engine::wording::join_with_and;
use crate::lesson::{
    EarlierVersion, ExerciseContents, ExerciseWork, ExercisesByTitle, FirstAnswer, Help,
    LessonFrame, LessonProgress, MatchedProgress, QuizChoice, ResultCode, SavedAttempt,
    frames_for_student_solution,
};

/// The student's answers, attempts and solutions. Frames are identified by index.
#[derive(Default)]
pub(super) struct StudentWork {
    frames: Vec<LessonFrame>,
    code: Option<ResultCode>,
    /// The student's run in each task, keyed by the task's frame.
    attempts: BTreeMap<usize, RunTree>,
    /// For each attempt, the number of moves that Page Up has taken back and Page Down would redo.
    /// This is not saved.
    moves_to_retrace: BTreeMap<usize, usize>,
    /// The frames that show the student's solution to each task, keyed by the task's frame.
    solutions: BTreeMap<usize, Vec<LessonFrame>>,
    /// The first answer to each question, by the title of its page.
    answers: BTreeMap<String, FirstAnswer>,
    /// The most revealing kind of help that the student has had on each page, by title.
    help: BTreeMap<String, Help>,
    outdated_attempts: BTreeSet<SavedAttempt>,
    /// The titles of the pages whose work became outdated when the lesson was opened.
    newly_outdated_pages: BTreeSet<String>,
    /// The titles of the exercises that had replaced a started one when the lesson was opened.
    replacements: Vec<String>,
    /// The titles of the questions whose right choice had changed when the lesson was opened.
    questions_with_new_key: Vec<String>,
    exercises: ExercisesByTitle,
    set_aside: BTreeSet<ExerciseWork>,
    earlier_versions: BTreeMap<String, EarlierVersion>,
}

impl StudentWork {
    pub(super) fn new(frames: Vec<LessonFrame>) -> Self {
        let exercises = ExerciseContents::all_in(&frames[0].lesson);
        Self { frames, exercises, ..Self::default() }
    }

    /// Returns the frames as the author wrote them.
    pub(super) fn frames(&self) -> &[LessonFrame] {
        &self.frames
    }

    pub(super) const fn code(&self) -> Option<ResultCode> {
        self.code
    }

    pub(super) const fn set_code(&mut self, code: ResultCode) {
        self.code = Some(code);
    }

    /// Returns a notice if [`Self::restore`] has found that an edit affects the student's work.
    pub(super) fn edit_notice(&self) -> Option<String> {
        let new_keys = quoted_list(&self.questions_with_new_key)
            .map(|titles| format!("Look again at the right answer to {titles}."));
        let outdated_steps = quoted_list(&self.newly_outdated_pages).map(|titles| {
            format!(
                "Your steps on {titles} no longer work, but they are kept in case the edit is \
                 undone."
            )
        });
        let verb = if self.replacements.len() == 1 { "needs" } else { "need" };
        let new_answers =
            quoted_list(&self.replacements).map(|titles| format!("{titles} {verb} a new answer."));
        let effects = chain!(new_keys, outdated_steps, new_answers).join(" ");
        (!effects.is_empty()).then(|| format!("The lesson has changed. {effects}"))
    }

    pub(super) fn clear(&mut self) {
        *self = Self::new(std::mem::take(&mut self.frames));
    }

    /// Replaces the student's work with the work in `matched`. Work that was outdated earlier is
    /// tried again, but never overwrites newer work.
    pub(super) fn restore(&mut self, matched: MatchedProgress) {
        self.clear();
        self.replacements = matched.replacements(&self.frames[0].lesson);
        self.questions_with_new_key = matched.questions_with_new_key;
        let saved = matched.progress;
        self.code = saved.code;
        self.set_aside = saved.set_aside;
        self.earlier_versions = saved.earlier_versions;
        self.answers.clone_from(&saved.answers);
        self.help.clone_from(&saved.help);
        let mut budget = FileBudget::default();
        // Solutions come first, because `set_solution` overwrites the task's attempt.
        for (actions_by_page, is_solution) in [(&saved.solutions, true), (&saved.attempts, false)] {
            for (page, actions) in actions_by_page {
                let work =
                    SavedAttempt { page: page.clone(), actions: actions.clone(), is_solution };
                if !self.try_restore(&work, &mut budget) {
                    // Steps that merely exceed the budget may well still work.
                    if budget.check_room().is_ok() {
                        self.newly_outdated_pages.insert(page.clone());
                    }
                    self.outdated_attempts.insert(work);
                }
            }
            for work in &saved.outdated_attempts {
                if work.is_solution == is_solution && !self.try_restore(work, &mut budget) {
                    self.outdated_attempts.insert(work.clone());
                }
            }
        }
    }

    /// Replays the saved `work`, and restores it as its task's solution or unfinished attempt,
    /// whichever it was saved as.
    ///
    /// Returns `false` if the task already has work of that kind, or if `work` no longer matches
    /// the task. For example, an edit to the lesson may mean that a saved solution no longer solves
    /// the task. Also returns `false` if `work` doesn't fit in the `budget` of the saved progress.
    fn try_restore(&mut self, work: &SavedAttempt, budget: &mut FileBudget) -> bool {
        let Some((index, run)) = self.replay(&work.page, &work.actions, budget) else {
            return false;
        };
        match (work.is_solution, self.is_solved(index, &run)) {
            (true, true) if self.solution(index).is_none() => self.set_solution(index, run),
            (false, false) if !self.has_steps_in_task(index) => self.set_attempt(index, run),
            _ => return false,
        }
        true
    }

    /// Applies the action `lines` to the task on the page titled `page`. Returns the task's frame
    /// and the resulting run.
    fn replay(
        &self,
        page: &str,
        lines: &[String],
        budget: &mut FileBudget,
    ) -> Option<(usize, RunTree)> {
        let index = self.task_frame(page)?;
        let mut run = self.frames[index].run.clone();
        for line in lines {
            budget.lend_to(&mut run, |run| run.apply_line(line)).ok()?;
        }
        Some((index, run))
    }

    /// Returns the frame that poses the task on the page titled `page`.
    fn task_frame(&self, page: &str) -> Option<usize> {
        self.frames
            .iter()
            .position(|frame| frame.task().is_some() && frame.page_spec().title.as_str() == page)
    }

    fn is_solved(&self, index: usize, run: &RunTree) -> bool {
        self.frames[index].task().is_some_and(|task| task.is_solved(run))
    }

    /// Converts the work to its saved form, with frame `index` as the student's position.
    pub(super) fn to_progress(&self, index: usize) -> LessonProgress {
        let frame = &self.frames[index];
        LessonProgress {
            lesson: frame.lesson.id.clone(),
            code: self.code,
            page: frame.page_spec().title.to_string(),
            page_number: frame.page,
            frame: index - self.page_frame_range(index).start,
            solutions: self
                .solutions
                .iter()
                .map(|(task, frames)| self.title_and_action_lines(*task, &frames[0].run))
                .collect(),
            // An attempt without steps is saved too, because it shows that the task was tried. A
            // solved task doesn't need that.
            attempts: self
                .attempts
                .iter()
                .filter(|(task, _)| {
                    self.has_steps_in_task(**task) || self.solution(**task).is_none()
                })
                .map(|(task, run)| self.title_and_action_lines(*task, run))
                .collect(),
            answers: self.answers.clone(),
            help: self.help.clone(),
            outdated_attempts: self.outdated_attempts.clone(),
            exercises: self.exercises.clone(),
            set_aside: self.set_aside.clone(),
            earlier_versions: self.earlier_versions.clone(),
            ..LessonProgress::default()
        }
    }

    /// Returns the title of the task on frame `index`, and the student's steps in `run` as lines of
    /// actions.
    fn title_and_action_lines(&self, index: usize, run: &RunTree) -> (String, Vec<String>) {
        let frame = &self.frames[index];
        (frame.page_spec().title.to_string(), run.action_lines_after_step(frame.run.step_number()))
    }

    /// Returns frame `index`. After a solved task, the frame shows the student's own solution.
    pub(super) fn frame(&self, index: usize) -> &LessonFrame {
        let solved_before = self.solutions.range(..index).next_back();
        solved_before
            .and_then(|(task, frames)| frames.get(index - task - 1))
            .unwrap_or(&self.frames[index])
    }

    /// Returns the [run](LessonFrame::run) of frame `index`. In a task, it includes the student's
    /// steps.
    pub(super) fn run_for_frame(&self, index: usize) -> &RunTree {
        self.attempts.get(&index).unwrap_or_else(|| &self.frame(index).run)
    }

    /// Returns `true` if the student has taken steps in the task on frame `index`.
    pub(super) fn has_steps_in_task(&self, index: usize) -> bool {
        self.run_for_frame(index).step_number() > self.frame(index).run.step_number()
    }

    /// Records an answer to the question on frame `index`. Only the first answer counts.
    pub(super) fn record_answer(&mut self, index: usize, choice: QuizChoice) {
        let title = self.frames[index].page_spec().title.to_string();
        let answer = if self.help.contains_key(&title) {
            FirstAnswer::AfterReveal
        } else {
            FirstAnswer::Picked { text: choice.text, was_right: choice.is_correct }
        };
        self.answers.entry(title).or_insert(answer);
    }

    /// Returns `true` if the question on frame `index` has been answered.
    pub(super) fn is_answered(&self, index: usize) -> bool {
        let title = self.frames[index].page_spec().title.as_str();
        self.answers.contains_key(title)
    }

    /// Records that the student got `help` on frame `index`, unless they have solved its task.
    pub(super) fn record_help(&mut self, index: usize, help: Help) {
        let title = self.frames[index].page_spec().title.to_string();
        let solves_task = |attempt: &SavedAttempt| attempt.is_solution && attempt.page == title;
        if !self.solutions.contains_key(&index) && !self.outdated_attempts.iter().any(solves_task) {
            let greatest_help = self.help.entry(title).or_insert(help);
            *greatest_help = help.max(*greatest_help);
        }
    }

    /// Returns `index`, unless that frame would reveal an answer or a solution that the student
    /// hasn't seen. In that case, returns the frame that poses the question or the task.
    pub(super) fn frame_without_spoiler(&self, index: usize) -> usize {
        let first = self.page_frame_range(index).start;
        let Some(exercise) = (first..index).find(|&other| self.frames[other].is_exercise()) else {
            return index;
        };
        let title = self.frames[exercise].page_spec().title.as_str();
        let has_seen_outcome = match self.frames[exercise].task() {
            Some(_) => self.solutions.contains_key(&exercise),
            None => self.help.contains_key(title),
        };
        if has_seen_outcome || self.frames[index].shows_student_result() { index } else { exercise }
    }

    /// Stores `run` as the attempt at the task on frame `index`, and resets its
    /// [moves to retrace](Self::moves_to_retrace) to zero.
    pub(super) fn set_attempt(&mut self, index: usize, run: RunTree) {
        self.attempts.insert(index, run);
        self.moves_to_retrace.remove(&index);
    }

    /// Takes the attempt on frame `index`, if there is one, back to the start of its task.
    pub(super) fn rewind_attempt(&mut self, index: usize) {
        if let Some(mut run) = self.attempts.remove(&index) {
            run.jump_to_step(self.frames[index].run.step_number());
            self.set_attempt(index, run);
        }
    }

    /// Returns how many moves Page Down would redo in the attempt on frame `index`.
    pub(super) fn moves_to_retrace(&self, index: usize) -> usize {
        self.moves_to_retrace.get(&index).copied().unwrap_or(0)
    }

    pub(super) fn set_moves_to_retrace(&mut self, index: usize, count: usize) {
        self.moves_to_retrace.insert(index, count);
    }

    /// Keeps `run` as the solution of the task on frame `index`. The attempt becomes that same run
    /// rewound to the task's start, so that the student can redo its steps.
    pub(super) fn set_solution(&mut self, index: usize, run: RunTree) {
        let following = &self.frames[index + 1..self.page_frame_range(index).end];
        self.solutions.insert(index, frames_for_student_solution(following, run.clone()));
        self.set_attempt(index, run);
        self.rewind_attempt(index);
    }

    /// Returns the student's solution of the task on frame `index`.
    pub(super) fn solution(&self, index: usize) -> Option<&RunTree> {
        Some(&self.solutions.get(&index)?[0].run)
    }

    /// Returns the frames of the page that frame `index` is on.
    pub(super) fn page_frame_range(&self, index: usize) -> Range<usize> {
        let page = self.frames[index].page;
        self.frames.partition_point(|frame| frame.page < page)
            ..self.frames.partition_point(|frame| frame.page <= page)
    }
}

/// Returns a list such as `"Quorums" and "Votes"`, or `None` if there are no `titles`.
fn quoted_list<'a>(titles: impl IntoIterator<Item = &'a String>) -> Option<String> {
    let quoted = titles.into_iter().map(|title| format!("\"{title}\"")).collect_vec();
    (!quoted.is_empty()).then(|| join_with_and(quoted))
}
