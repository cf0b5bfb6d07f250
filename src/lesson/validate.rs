//! The lesson checker: plays a lesson and every solution in it, and checks all that it claims.

use crate::syntax::{FileError, Lesson, SourceLine};
use crate::timeline::RunTree;

use super::assertions::check_assertion;
use super::built_in::built_in_lessons;
use super::compile::{CompiledPage, compile_lesson};
use super::error_context::ErrorContext;
use super::solver;

/// What is in a lesson that passed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[allow(missing_docs)]
pub struct LessonSummary {
    pub pages: usize,
    pub questions: usize,
    pub tasks: usize,
    /// Claims about states that hold.
    pub assertions: usize,
}

/// Reads and checks a lesson file.
pub fn parse_and_validate(
    file: &str,
    text: &str,
) -> Result<(Lesson, LessonSummary), Vec<FileError>> {
    let lesson = Lesson::parse(file, text).map_err(|error| vec![error])?;
    let summary = validate_lesson(&lesson)?;
    Ok((lesson, summary))
}

/// Checks a lesson: plays every page, future and solution, and checks every claim.
pub fn validate_lesson(lesson: &Lesson) -> Result<LessonSummary, Vec<FileError>> {
    let mut checker = Validator {
        lesson,
        errors: Vec::new(),
        summary: LessonSummary::default(),
    };
    match compile_lesson(lesson) {
        Err(error) => checker.errors.push(error),
        Ok(plan) => checker.check_pages(&plan),
    }
    if checker.errors.is_empty() {
        Ok(checker.summary)
    } else {
        Err(checker.errors)
    }
}

struct Validator<'a> {
    lesson: &'a Lesson,
    errors: Vec<FileError>,
    summary: LessonSummary,
}

impl Validator<'_> {
    fn error(&mut self, part: &ErrorContext<'_>, line: &SourceLine, what: &str) {
        self.errors.push(part.error(line, what));
    }

    /// Checks what happens in the lesson.
    fn check_pages(&mut self, plan: &[CompiledPage]) {
        for (index, planned) in plan.iter().enumerate() {
            self.check_page(index, planned);
        }
        // The long searches come last, and only in a lesson that is well otherwise.
        if self.errors.is_empty() {
            for (index, planned) in plan.iter().enumerate() {
                self.check_unreachable_goal(index, planned);
            }
        }
    }

    /// Checks that what a page claims is so.
    fn check_page(&mut self, index: usize, planned: &CompiledPage) {
        let part = &ErrorContext::for_page(self.lesson, index);
        let page = &self.lesson.pages[index];
        self.check_assertions(part, &page.expect, &planned.ends[planned.continue_from]);
        for (future, end) in page.alternatives.iter().zip(&planned.ends) {
            let part = part.nested(&format!("future \"{}\"", future.name));
            self.check_assertions(&part, &future.expect, end);
        }
        for question in &page.asked {
            let mut pages = built_in_lessons().iter().flat_map(|lesson| &lesson.pages);
            if !pages.any(|page| page.is_faq_entry() && page.title == *question) {
                self.error(
                    part,
                    question,
                    "`asked`: expected a question that `f` lists",
                );
            }
        }
        if page.goal.is_some() && page.hints.is_empty() {
            self.error(part, &page.title, "there are no hints: give at least one");
        }
        self.summary.pages += 1;
        self.summary.questions += usize::from(!planned.choices.is_empty());
        self.summary.tasks += usize::from(planned.task_rules.is_some());
    }

    fn check_assertions(&mut self, part: &ErrorContext<'_>, expect: &[SourceLine], end: &RunTree) {
        for line in expect {
            self.summary.assertions += 1;
            if let Err(why) = check_assertion(&line.text, end) {
                self.error(&part.nested("`expect`"), line, &why);
            }
        }
    }

    /// Proves that what a lesson calls impossible is.
    fn check_unreachable_goal(&mut self, index: usize, planned: &CompiledPage) {
        let part = &ErrorContext::for_page(self.lesson, index);
        let task = &self.lesson.pages[index];
        let (Some(goal), Some(_)) = (&task.goal, &task.ends) else {
            return;
        };
        let mut can_drop = false;
        for verb in &task.allow {
            match verb.text.as_str() {
                "deliver" => {}
                "drop" => can_drop = true,
                _ => {
                    let what = "a Dare allows `deliver` and `drop` only, so that it can be proved";
                    return self.error(part, verb, what);
                }
            }
        }
        let start = planned.start.state();
        if let Err(why) = solver::prove_unreachable(start, &goal.predicate, can_drop) {
            let what = format!("nobody should reach {}, but {why}", goal.line);
            self.error(part, &goal.line, &what);
        }
    }
}
