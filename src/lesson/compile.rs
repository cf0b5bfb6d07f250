//! Runs a lesson's actions on the simulator, resolving each page into the states that it shows.

use crate::sim::{Action, Setup};
use crate::syntax::{FileError, Lesson, Page, SourceLine, parse_actions, suggestion};
use crate::timeline::{ApplyLineError, RunTree};

use super::error_context::ErrorContext;
use super::quiz::QuizChoice;
use super::task_rules::TaskRules;

/// Maximum length of one list of actions.
const MAX_ACTIONS_PER_PAGE: usize = 500;

/// Maximum total length of the runs of all pages. Each page keeps its own, so this bounds memory.
const MAX_STEPS_PER_LESSON: usize = 20_000;

/// A page whose actions have been run.
#[derive(Clone, Debug)]
pub(super) struct CompiledPage {
    /// The run after the page's `setup`.
    pub(super) start: RunTree,
    /// Number of steps taken before the page's `setup`.
    pub(super) inherited_steps: u32,
    /// The run after the page's actions, or after each of its alternatives. Never empty.
    pub(super) ends: Vec<RunTree>,
    /// Index of the end that the lesson continues from.
    pub(super) continue_from: usize,
    /// The run after each of the page's stages.
    pub(super) stages: Vec<RunTree>,
    /// The choices of the page's question, in display order; empty if it has none.
    pub(super) choices: Vec<QuizChoice>,
    pub(super) task_rules: Option<TaskRules>,
}

impl CompiledPage {
    /// Returns the actions that lead from the page's start to the end at index `end`.
    pub(super) fn actions_to_end(&self, end: usize) -> Vec<Action> {
        let first = self.start.step_number() as usize;
        self.ends[end].actions().split_off(first)
    }

    /// Returns the run that the next page inherits by default.
    fn next_page_start(&self) -> &RunTree {
        match &self.task_rules {
            Some(rules) if rules.continues_from_start => &self.start,
            _ => self.stages.last().unwrap_or(&self.ends[self.continue_from]),
        }
    }
}

/// Compiles every page of `lesson`, stopping at the first error.
pub(super) fn compile_lesson(lesson: &Lesson) -> Result<Vec<CompiledPage>, FileError> {
    let context = ErrorContext::for_setup(lesson);
    let mut run = start_run(&context, &lesson.title, lesson.run_setup(), &lesson.setup)?;
    let mut total_steps = 0;
    let mut pages: Vec<CompiledPage> = Vec::new();
    for (index, page) in lesson.pages.iter().enumerate() {
        let context = ErrorContext::for_page(lesson, index);
        if let Some(title) = &page.from {
            let earlier = resolve_from_page(&context, title, &lesson.pages[..index])?;
            run = pages[earlier].start.clone();
        }
        if let Some(start) = &page.start {
            let context = context.field("start");
            run = start_run(&context, &page.title, start.run_setup(), &start.setup)?;
        }
        let compiled = compile_page(&context, page, &run)?;
        for end in compiled.ends.iter().chain(&compiled.stages) {
            total_steps += end.step_number() as usize;
        }
        if total_steps > MAX_STEPS_PER_LESSON {
            return Err(too_many_steps(&context, &page.title));
        }
        run = compiled.next_page_start().clone();
        pages.push(compiled);
    }
    Ok(pages)
}

/// Creates a run and applies `actions`. An invalid `setup` is reported at `title`.
fn start_run(
    context: &ErrorContext<'_>,
    title: &SourceLine,
    setup: Setup,
    actions: &[SourceLine],
) -> Result<RunTree, FileError> {
    let run = RunTree::new(setup).map_err(|error| context.error(title, error))?;
    apply_lines(context, &run, actions)
}

/// Returns the index of the page that a `from` field names.
fn resolve_from_page(
    context: &ErrorContext<'_>,
    title: &SourceLine,
    earlier_pages: &[Page],
) -> Result<usize, FileError> {
    let index = earlier_pages.iter().position(|page| page.title == *title);
    index.ok_or_else(|| context.error(title, "`from` must be the title of an earlier page"))
}

fn compile_page(
    context: &ErrorContext<'_>,
    page: &Page,
    inherited: &RunTree,
) -> Result<CompiledPage, FileError> {
    let start = apply_lines(&context.field("setup"), inherited, &page.setup)?;
    let task_rules = TaskRules::from_page(context, page, start.world())?;
    let mut ends = Vec::new();
    if let Some(rules) = &task_rules {
        ends.push(rules.replay_solution(context, &page.actions, &start)?);
    } else if page.alternatives.is_empty() {
        ends.push(apply_lines(context, &start, &page.actions)?);
    } else {
        for alternative in &page.alternatives {
            let context = context.alternative(alternative);
            ends.push(apply_lines(&context, &start, &alternative.actions)?);
        }
    }
    let continue_from = match &page.then {
        Some(name) if task_rules.is_none() => resolve_alternative(context, page, name)?,
        _ => 0,
    };
    let mut stages = Vec::new();
    for stage in &page.stages {
        let previous = stages.last().unwrap_or(&ends[continue_from]);
        stages.push(apply_lines(
            &context.field("stages"),
            previous,
            &stage.actions,
        )?);
    }
    Ok(CompiledPage {
        start,
        inherited_steps: inherited.step_number(),
        ends,
        continue_from,
        stages,
        choices: QuizChoice::from_page(context, page)?,
        task_rules,
    })
}

/// Returns the index of the alternative that a `then` field names.
fn resolve_alternative(
    context: &ErrorContext<'_>,
    page: &Page,
    name: &SourceLine,
) -> Result<usize, FileError> {
    page.alternative_index(name).ok_or_else(|| {
        let names = page.alternatives.iter().map(|other| &*other.name.text);
        let suggestion = suggestion(&name.text, names);
        let message = format!("there is no alternative \"{name}\"{suggestion}");
        context.error(name, message)
    })
}

/// Returns a copy of `start` with the actions in `lines` applied.
fn apply_lines(
    context: &ErrorContext<'_>,
    start: &RunTree,
    lines: &[SourceLine],
) -> Result<RunTree, FileError> {
    if let Some(line) = lines.get(MAX_ACTIONS_PER_PAGE) {
        let count = lines.len();
        let message = format!("{count} actions: expected at most {MAX_ACTIONS_PER_PAGE}");
        return Err(context.error(line, message));
    }
    let mut run = start.clone();
    for (line, number) in lines.iter().zip(1..) {
        if let Err(error) = apply_line(&mut run, &line.text) {
            return Err(context.error(line, format!("action {number}, `{line}`: {error}")));
        }
        if run.step_number() as usize > MAX_STEPS_PER_LESSON {
            return Err(too_many_steps(context, line));
        }
    }
    Ok(run)
}

fn apply_line(run: &mut RunTree, line: &str) -> Result<(), ApplyLineError> {
    for action in parse_actions(line, run.world())? {
        run.apply(action)?;
    }
    Ok(())
}

fn too_many_steps(context: &ErrorContext<'_>, line: &SourceLine) -> FileError {
    let message = format!(
        "the runs of the pages so far exceed {MAX_STEPS_PER_LESSON} steps in total; \
         use shorter runs or split the lesson"
    );
    context.error(line, message)
}
