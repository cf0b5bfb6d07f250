//! Validation of lessons, for `paxoscope check`.

use crate::syntax::{FileError, Lesson, Page, SourceLine};
use crate::timeline::RunTree;

use super::assertions::check_assertion;
use super::built_in::built_in_lessons;
use super::compile::{CompiledPage, compile_lesson};
use super::error_context::ErrorContext;
use super::solver;

const MAX_KEYWORDS: usize = 8;
const MAX_WORDS_PER_KEYWORD: usize = 3;

/// Counts of the contents of a valid lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LessonSummary {
    /// Number of pages.
    pub pages: usize,
    /// Number of multiple-choice questions.
    pub questions: usize,
    /// Number of tasks.
    pub tasks: usize,
    /// Number of entries in `expect` lists.
    pub assertions: usize,
}

/// Parses `text` as a lesson and validates it. `file` names it in errors.
///
/// # Errors
///
/// Returns the syntax error, or else the errors of [`validate_lesson`].
pub fn parse_and_validate(
    file: &str,
    text: &str,
) -> Result<(Lesson, LessonSummary), Vec<FileError>> {
    let lesson = Lesson::parse(file, text).map_err(|error| vec![error])?;
    let summary = validate_lesson(&lesson)?;
    Ok((lesson, summary))
}

/// Runs every page, alternative and solution of `lesson`, and checks its assertions.
///
/// # Errors
///
/// Returns the first error that prevents the lesson from running. Otherwise, returns all false
/// assertions, unknown FAQ titles, excess keywords and tasks without hints, or, if there are none,
/// every supposedly unreachable goal that could not be proved so.
pub fn validate_lesson(lesson: &Lesson) -> Result<LessonSummary, Vec<FileError>> {
    let pages = compile_lesson(lesson).map_err(|error| vec![error])?;
    let mut validator = Validator::default();
    for (index, compiled) in pages.iter().enumerate() {
        let context = ErrorContext::for_page(lesson, index);
        validator.check_page(&context, &lesson.pages[index], compiled);
    }
    let Validator {
        mut errors,
        summary,
    } = validator;
    // The proofs are slow, so they wait until everything else is valid.
    if errors.is_empty() {
        for (index, compiled) in pages.iter().enumerate() {
            let context = ErrorContext::for_page(lesson, index);
            errors.extend(check_unreachable_goal(&context, &lesson.pages[index], compiled).err());
        }
    }
    if !errors.is_empty() {
        return Err(errors);
    }
    Ok(summary)
}

#[derive(Default)]
struct Validator {
    errors: Vec<FileError>,
    summary: LessonSummary,
}

impl Validator {
    fn check_page(&mut self, context: &ErrorContext<'_>, page: &Page, compiled: &CompiledPage) {
        let end = &compiled.ends[compiled.continue_from];
        self.check_assertions(context, &page.expect, end);
        for (alternative, end) in page.alternatives.iter().zip(&compiled.ends) {
            self.check_assertions(&context.alternative(alternative), &alternative.expect, end);
        }
        for (stage, end) in page.stages.iter().zip(&compiled.stages) {
            self.check_assertions(context, &stage.expect, end);
        }
        for title in &page.related_questions {
            if !is_faq_title(title) {
                let message = "`related_questions`: expected the title of an FAQ entry";
                self.errors.push(context.error(title, message));
            }
        }
        self.check_keywords(context, &page.keywords);
        if page.goal.is_some() && page.hints.is_empty() {
            let message = "a task needs at least one hint";
            self.errors.push(context.error(&page.title, message));
        }
        self.summary.pages += 1;
        self.summary.questions += usize::from(!compiled.choices.is_empty());
        self.summary.tasks += usize::from(compiled.task_rules.is_some());
    }

    fn check_keywords(&mut self, context: &ErrorContext<'_>, keywords: &[SourceLine]) {
        if let Some(excess) = keywords.get(MAX_KEYWORDS) {
            let count = keywords.len();
            let message = format!(
                "there are {count} keywords: expected at most {MAX_KEYWORDS} \
                 (the words of the title need not be repeated)"
            );
            self.errors.push(context.error(excess, message));
        }
        for keyword in keywords {
            let word_count = keyword.text.split_whitespace().count();
            if !(1..=MAX_WORDS_PER_KEYWORD).contains(&word_count) {
                let message = format!(
                    "a keyword has {word_count} words: expected 1 to {MAX_WORDS_PER_KEYWORD}, \
                     as in `keywords: [\"lease\", \"stale read\"]`"
                );
                self.errors.push(context.error(keyword, message));
            }
        }
    }

    fn check_assertions(
        &mut self,
        context: &ErrorContext<'_>,
        assertions: &[SourceLine],
        run: &RunTree,
    ) {
        self.summary.assertions += assertions.len();
        for line in assertions {
            if let Err(error) = check_assertion(&line.text, run) {
                self.errors.push(context.field("expect").error(line, error));
            }
        }
    }
}

fn is_faq_title(title: &SourceLine) -> bool {
    let mut pages = built_in_lessons().iter().flat_map(|lesson| &lesson.pages);
    pages.any(|page| page.is_faq_entry() && page.title == *title)
}

/// If `page` is a task that is meant to be impossible, proves that it is.
fn check_unreachable_goal(
    context: &ErrorContext<'_>,
    page: &Page,
    compiled: &CompiledPage,
) -> Result<(), FileError> {
    let (Some(goal), Some(_)) = (&page.goal, &page.ends) else {
        return Ok(());
    };
    let mut can_drop = false;
    for allowed in &page.allow {
        match allowed.text.as_str() {
            "deliver" => {}
            "drop" => can_drop = true,
            _ => {
                let message = "a task with `ends` may allow only `deliver` and `drop`, \
                               so that its goal can be proved unreachable";
                return Err(context.error(allowed, message));
            }
        }
    }
    let proof = solver::prove_unreachable(compiled.start.state(), &goal.predicate, can_drop);
    proof.map_err(|failure| {
        let message = format!("the goal {} must be unreachable, but {failure}", goal.line);
        context.error(&goal.line, message)
    })
}
