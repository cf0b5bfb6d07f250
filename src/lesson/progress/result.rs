//! A student's *result*: a report of how they did on each question and [task](crate::lesson::Task).

use strum::VariantArray;

use super::exercise::{ExerciseContents, twins};
use super::{FirstAnswer, Help, LessonProgress};
use crate::engine::wording::format_count;
use crate::lesson::format::{Lesson, Page, escape_markdown, strip_inline_markdown, strip_markdown};

/// How the student did on a question or a task. It is displayed as the words of a result, which
/// scripts read, so those words must not change.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Debug,
    strum::Display,
    strum::IntoStaticStr,
    VariantArray,
)]
#[expect(missing_docs, reason = "each variant's text describes it")]
pub enum ExerciseOutcome {
    #[strum(to_string = "right on the first try")]
    Right,
    #[strum(to_string = "wrong on the first try")]
    Wrong,
    #[strum(to_string = "answered after seeing the answer")]
    AnsweredAfterReveal,
    #[strum(to_string = "with the answer shown")]
    AnswerShown,
    #[strum(to_string = "solved without help")]
    SolvedAlone,
    #[strum(to_string = "solved after a mistake")]
    SolvedAfterMistake,
    #[strum(to_string = "solved with hints")]
    SolvedWithHints,
    #[strum(to_string = "solved with steps shown")]
    SolvedWithSteps,
    #[strum(to_string = "tried but not solved")]
    Unsolved,
    #[strum(to_string = "skipped")]
    Skipped,
}

impl ExerciseOutcome {
    /// Returns `true` if this outcome keeps the lesson from being done.
    pub const fn is_unfinished(self) -> bool {
        matches!(self, Self::AnswerShown | Self::Skipped | Self::Unsolved)
    }
}

/// How the student did on the exercise of one page.
struct ExerciseResult<'a> {
    /// The 1-based number of the page.
    number: usize,
    page: &'a Page,
    outcome: ExerciseOutcome,
    /// The student's first answer, if it was wrong.
    wrong_answer: Option<String>,
    /// The version in which the student finished the exercise, if that is not the current one.
    earlier_version: Option<String>,
}

impl ExerciseResult<'_> {
    /// Returns the outcome, the page's title and any wrong answer, in Markdown.
    fn describe(&self) -> String {
        let (outcome, title) = (self.outcome, escape_markdown(&self.page.title));
        match &self.wrong_answer {
            Some(answer) => format!("{outcome}: {title} (answered: {answer})"),
            None => format!("{outcome}: {title}"),
        }
    }
}

/// Returns a line such as "2 tasks: 1 solved without help, 1 skipped", or `None` if `results` is
/// empty.
fn totals_line(results: &[ExerciseResult<'_>], singular: &str, plural: &str) -> Option<String> {
    let describe = |outcome: &ExerciseOutcome| {
        let count = results.iter().filter(|result| result.outcome == *outcome).count();
        (count > 0).then(|| format!("{count} {outcome}"))
    };
    let counts: Vec<_> = ExerciseOutcome::VARIANTS.iter().filter_map(describe).collect();
    let total = format_count(results.len(), singular, plural);
    (!results.is_empty()).then(|| format!("{total}: {}", counts.join(", ")))
}

/// Reports on how the student did.
impl LessonProgress {
    /// Returns `true` if the student has reached the end of `lesson` and finished every exercise.
    pub fn is_done(&self, lesson: &Lesson) -> bool {
        self.has_reached_end && self.unfinished_count(lesson) == 0
    }

    /// Returns `true` if someone has reached the end of `lesson` without doing its exercises, as a
    /// lecturer does in class. This means that they answered no questions, and solved tasks only by
    /// having the steps shown.
    pub fn is_only_clicked_through(&self, lesson: &Lesson) -> bool {
        use ExerciseOutcome::{AnswerShown, Skipped, SolvedWithSteps, Unsolved};
        let mut outcomes = self.results(lesson).map(|result| result.outcome);
        self.has_reached_end
            && outcomes.all(|outcome| {
                matches!(outcome, AnswerShown | Skipped | Unsolved | SolvedWithSteps)
            })
    }

    /// Returns "done", "2 unfinished" or, before the student has reached the end, "page 3 of 9".
    pub fn status(&self, lesson: &Lesson) -> String {
        if !self.has_reached_end {
            let index = self.matched_to(&ExerciseContents::all_in(lesson)).page_index_in(lesson);
            return format!("page {} of {}", index + 1, lesson.pages.len());
        }
        match self.unfinished_count(lesson) {
            0 => "done".to_owned(),
            count => format!("{count} unfinished"),
        }
    }

    /// Returns the first lines of the result, in Markdown. They say whether `lesson` is done, and
    /// count the outcomes of its questions and tasks.
    pub fn result_summary(&self, lesson: &Lesson) -> String {
        let status = if self.is_done(lesson) { "done" } else { "not done" };
        let (tasks, questions): (Vec<_>, Vec<_>) =
            self.results(lesson).partition(|result| result.page.task().is_some());
        let mut lines = vec![format!("{}: {status}", escape_markdown(&lesson.title))];
        lines.extend(totals_line(&questions, "question", "questions"));
        lines.extend(totals_line(&tasks, "task", "tasks"));
        lines.join("\n\n")
    }

    /// Returns `true` if the student has revealed a question's answer without answering it.
    pub fn has_revealed_unanswered_question(&self, lesson: &Lesson) -> bool {
        self.results(lesson).any(|result| result.outcome == ExerciseOutcome::AnswerShown)
    }

    /// Returns the rest of the result as the screen shows it: one line for each of the
    /// [exercises](Lesson::exercises). The line of an unfinished exercise begins with "TO DO".
    pub fn result_details(&self, lesson: &Lesson) -> Vec<String> {
        let line = |result: ExerciseResult<'_>| {
            let mark = if result.outcome.is_unfinished() { "TO DO: " } else { "" };
            format!("{mark}Page {}, {}", result.number, result.describe())
        };
        self.results(lesson).map(line).collect()
    }

    /// Returns the result as plain text, without the [line for its code](super::ResultCode). Every
    /// line ends with a newline.
    ///
    /// Each exercise has one line, such as `roles/3, skipped: Title [v3f9a07]`, which ends with the
    /// version that the student did, or else the current one. The lines never contain `"` or `<`,
    /// so `paxoscope tally` and lecturers' scripts can find them in a CSV or HTML file.
    pub fn result_report(&self, lesson: &Lesson) -> String {
        let summary = strip_markdown(&self.result_summary(lesson));
        let mut lines: Vec<String> = summary.lines().map(str::to_owned).collect();
        // End the totals with a period, so that their last word doesn't become part of the lesson's
        // id if a course system removes the line breaks.
        for totals in lines.iter_mut().skip(1) {
            totals.push('.');
        }
        let exercises = ExerciseContents::all_in(lesson);
        let twins = twins(&exercises);
        for result in self.results(lesson) {
            let text = strip_inline_markdown(&result.describe());
            let text = text.replace('"', "'").replace('<', "‹").replace('\n', " ");
            let title = result.page.title.to_string();
            let current = || exercises[&title].version(&title, twins.contains(&title));
            let version = result.earlier_version.unwrap_or_else(current);
            lines.push(format!("{}/{}, {text} [v{version}]", lesson.id, result.number));
        }
        lines.join("\n") + "\n"
    }

    /// Returns how many of the exercises of `lesson` keep it from being done.
    pub fn unfinished_count(&self, lesson: &Lesson) -> usize {
        self.results(lesson).filter(|result| result.outcome.is_unfinished()).count()
    }

    /// Returns the result of each of the [exercises](Lesson::exercises). `lesson` may be another
    /// version than the one in which this progress was saved.
    fn results<'a>(
        &self,
        lesson: &'a Lesson,
    ) -> impl Iterator<Item = ExerciseResult<'a>> + use<'a> {
        let progress = self.matched_to(&ExerciseContents::all_in(lesson));
        lesson.exercises().map(move |(number, page)| {
            let outcome = progress.outcome(page);
            let wrong_answer = match progress.answers.get(page.title.as_str()) {
                Some(FirstAnswer::Picked { text, .. }) if outcome == ExerciseOutcome::Wrong => {
                    Some(text.clone())
                }
                Some(_) | None => None,
            };
            let earlier_version =
                progress.earlier_versions.get(page.title.as_str()).map(|old| old.digits.clone());
            ExerciseResult { number, page, outcome, wrong_answer, earlier_version }
        })
    }

    fn outcome(&self, page: &Page) -> ExerciseOutcome {
        let title = page.title.as_str();
        if page.question().is_some() {
            return match self.answers.get(title) {
                Some(FirstAnswer::Picked { was_right: true, .. }) => ExerciseOutcome::Right,
                Some(FirstAnswer::Picked { was_right: false, .. }) => ExerciseOutcome::Wrong,
                Some(FirstAnswer::AfterReveal) => ExerciseOutcome::AnsweredAfterReveal,
                None if self.help.contains_key(title) => ExerciseOutcome::AnswerShown,
                None => ExerciseOutcome::Skipped,
            };
        }
        let is_tried = self.attempts.contains_key(title)
            || self.outdated_attempts.iter().any(|attempt| attempt.page == title);
        match (self.is_finished(title), self.help.get(title)) {
            (true, None) => ExerciseOutcome::SolvedAlone,
            (true, Some(Help::Correction)) => ExerciseOutcome::SolvedAfterMistake,
            (true, Some(Help::Hint)) => ExerciseOutcome::SolvedWithHints,
            (true, Some(Help::Solution)) => ExerciseOutcome::SolvedWithSteps,
            (false, None) if !is_tried => ExerciseOutcome::Skipped,
            (false, _) => ExerciseOutcome::Unsolved,
        }
    }
}
