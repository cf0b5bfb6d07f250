//! A student's *result*: a report of how they did on each question and [task](crate::lesson::Task).

use strum::VariantArray;

use super::{FirstAnswer, Help, LessonProgress};
use crate::engine::wording::format_count;
use crate::lesson::format::{
    ChoiceSpec, Lesson, Page, QuestionSpec, escape_markdown, strip_inline_markdown, strip_markdown,
};

/// How the student did on a question or a task.
#[derive(Clone, Copy, PartialEq, Eq, strum::Display, VariantArray)]
enum ExerciseOutcome {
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
    const fn is_unfinished(self) -> bool {
        matches!(self, Self::AnswerShown | Self::Skipped | Self::Unsolved)
    }
}

impl FirstAnswer {
    fn outcome(&self, question: &QuestionSpec) -> ExerciseOutcome {
        let Self::Picked { text, was_right } = self else {
            return ExerciseOutcome::AnsweredAfterReveal;
        };
        let was_picked = |choice: &ChoiceSpec| choice.text.as_str() == text;
        let is_now_wrong = question.wrong.iter().any(was_picked);
        if was_picked(&question.right) || *was_right && !is_now_wrong {
            ExerciseOutcome::Right
        } else {
            ExerciseOutcome::Wrong
        }
    }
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
        let mut outcomes = lesson.exercises().map(|(_, page)| self.outcome(page));
        self.has_reached_end
            && outcomes.all(|outcome| {
                matches!(outcome, AnswerShown | Skipped | Unsolved | SolvedWithSteps)
            })
    }

    /// Returns "done", "2 unfinished" or, before the student has reached the end, "page 3 of 9".
    pub fn status(&self, lesson: &Lesson) -> String {
        match self.unfinished_count(lesson) {
            _ if !self.has_reached_end => {
                format!("page {} of {}", self.page_index_in(lesson) + 1, lesson.pages.len())
            }
            0 => "done".to_owned(),
            count => format!("{count} unfinished"),
        }
    }

    /// Returns the first lines of the result, in Markdown. They say whether `lesson` is done, and
    /// count the outcomes of its questions and tasks.
    pub fn result_summary(&self, lesson: &Lesson) -> String {
        let status = if self.is_done(lesson) { "done" } else { "not done" };
        let pages = lesson.exercises().map(|(_, page)| page);
        let (tasks, questions): (Vec<_>, Vec<_>) = pages.partition(|page| page.task().is_some());
        let mut lines = vec![format!("{}: {status}", escape_markdown(&lesson.title))];
        lines.extend(self.totals_line(&questions, "question", "questions"));
        lines.extend(self.totals_line(&tasks, "task", "tasks"));
        lines.join("\n\n")
    }

    /// Returns `true` if the student has revealed a question's answer without answering it.
    pub fn has_revealed_unanswered_question(&self, lesson: &Lesson) -> bool {
        lesson.exercises().any(|(_, page)| self.outcome(page) == ExerciseOutcome::AnswerShown)
    }

    /// Returns the rest of the result as the screen shows it: one line for each of the
    /// [exercises](Lesson::exercises). The line of an unfinished exercise begins with "TO DO".
    pub fn result_details(&self, lesson: &Lesson) -> Vec<String> {
        let line = |(number, page): (usize, &Page)| {
            let mark = if self.outcome(page).is_unfinished() { "TO DO: " } else { "" };
            format!("{mark}Page {number}, {}", self.describe_exercise(page))
        };
        lesson.exercises().map(line).collect()
    }

    /// Returns the whole result as plain text to hand in. Every line ends with a newline.
    ///
    /// Each exercise has one line, such as "roles/3, skipped: Title". Students with the same
    /// outcome and answer get identical lines, so a teacher can tally a class with
    /// `sort | uniq -c`. The lines never contain `"` or `<`, so `grep` can also extract them from a
    /// CSV or HTML export of the submissions.
    pub fn result_report(&self, lesson: &Lesson) -> String {
        let mut lines = vec![strip_markdown(&self.result_summary(lesson))];
        for (number, page) in lesson.exercises() {
            let text = strip_inline_markdown(&self.describe_exercise(page));
            let text = text.replace('"', "'").replace('<', "‹").replace('\n', " ");
            lines.push(format!("{}/{number}, {text}", lesson.id));
        }
        lines.join("\n") + "\n"
    }

    /// Returns the outcome and the title of `page`. If the student's first answer was wrong, the
    /// text also quotes that answer.
    fn describe_exercise(&self, page: &Page) -> String {
        let (outcome, title) = (self.outcome(page), escape_markdown(&page.title));
        match self.answers.get(page.title.as_str()) {
            Some(FirstAnswer::Picked { text, .. }) if outcome == ExerciseOutcome::Wrong => {
                format!("{outcome}: {title} (answered: {text})")
            }
            Some(_) | None => format!("{outcome}: {title}"),
        }
    }

    /// Returns a line such as "2 tasks: 1 solved without help, 1 skipped", or `None` if `pages` is
    /// empty.
    fn totals_line(&self, pages: &[&Page], singular: &str, plural: &str) -> Option<String> {
        let outcomes: Vec<_> = pages.iter().map(|page| self.outcome(page)).collect();
        let describe = |outcome: &ExerciseOutcome| {
            let count = outcomes.iter().filter(|other| *other == outcome).count();
            (count > 0).then(|| format!("{count} {outcome}"))
        };
        let counts: Vec<_> = ExerciseOutcome::VARIANTS.iter().filter_map(describe).collect();
        let total = format_count(pages.len(), singular, plural);
        (!pages.is_empty()).then(|| format!("{total}: {}", counts.join(", ")))
    }

    fn unfinished_count(&self, lesson: &Lesson) -> usize {
        lesson.exercises().filter(|(_, page)| self.outcome(page).is_unfinished()).count()
    }

    fn outcome(&self, page: &Page) -> ExerciseOutcome {
        let title = page.title.as_str();
        if let Some(question) = page.question() {
            return match self.answers.get(title) {
                Some(answer) => answer.outcome(question),
                None if self.help.contains_key(title) => ExerciseOutcome::AnswerShown,
                None => ExerciseOutcome::Skipped,
            };
        }
        match (self.solutions.contains_key(title), self.help.get(title)) {
            (true, None) => ExerciseOutcome::SolvedAlone,
            (true, Some(Help::Correction)) => ExerciseOutcome::SolvedAfterMistake,
            (true, Some(Help::Hint)) => ExerciseOutcome::SolvedWithHints,
            (true, Some(Help::Solution)) => ExerciseOutcome::SolvedWithSteps,
            (false, None) if !self.attempts.contains_key(title) => ExerciseOutcome::Skipped,
            (false, _) => ExerciseOutcome::Unsolved,
        }
    }
}
