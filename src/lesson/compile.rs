//! A lesson played through once: every text turned into what it means, and every state that the
//! lesson goes through.

use crate::sim::{Action, Setup};
use crate::syntax::{FileError, Lesson, Page, SourceLine, parse_actions, suggestion};
use crate::timeline::RunTree;

use super::error_context::ErrorContext;
use super::quiz::QuizChoice;
use super::task::TaskRules;

/// A page, played.
#[derive(Clone, Debug)]
pub(super) struct CompiledPage {
    /// Which of the lesson's runs it belongs to: 0 is the one that its header begins, and each
    /// `start` begins the next.
    pub(super) run_index: usize,
    /// The run up to its beginning.
    pub(super) start: RunTree,
    /// How many steps of the run come before its own, which begin with those of `setup`.
    pub(super) inherited_steps: u32,
    /// Where it can end: one state, or one for each future.
    pub(super) ends: Vec<RunTree>,
    /// From which of them the lesson goes on.
    pub(super) continue_from: usize,
    /// What its question can be answered; nothing if it asks none.
    pub(super) choices: Vec<QuizChoice>,
    /// The rules of its task.
    pub(super) task_rules: Option<TaskRules>,
}

impl CompiledPage {
    /// The steps that lead from its beginning to one of its ends.
    pub(super) fn actions_to_end(&self, end: usize) -> Vec<Action> {
        match self.ends.get(end) {
            Some(end) => end.actions().split_off(self.start.step_number() as usize),
            None => Vec::new(),
        }
    }

    /// Where the next page begins, unless it says otherwise.
    fn next_page_start(&self) -> &RunTree {
        match &self.task_rules {
            Some(rules) if rules.continues_from_start => &self.start,
            _ => self.ends.get(self.continue_from).unwrap_or(&self.start),
        }
    }
}

/// Plays the lesson to its end, or to the first thing in it that can't be done.
pub(super) fn compile_lesson(lesson: &Lesson) -> Result<Vec<CompiledPage>, FileError> {
    let header = ErrorContext {
        lesson,
        description: "the way".to_owned(),
    };
    let mut now = start_run(&header, &lesson.title, lesson.run_setup(), &lesson.setup)?;
    let mut run = 0;
    let mut runs = 1;
    let mut steps = 0;
    let mut pages: Vec<CompiledPage> = Vec::new();
    for (index, page) in lesson.pages.iter().enumerate() {
        let part = ErrorContext::for_page(lesson, index);
        if let Some(earlier) = resolve_from_page(&part, page, &lesson.pages[..index])? {
            run = pages[earlier].run_index;
            now = pages[earlier].start.clone();
        }
        if let Some(start) = &page.start {
            let part = part.nested("`start`");
            now = start_run(&part, &page.title, start.run_setup(), &start.setup)?;
            run = runs;
            runs += 1;
        }
        let start = apply_lines(&part.nested("`setup`"), &now, &page.setup)?;
        let planned = CompiledPage {
            run_index: run,
            inherited_steps: now.step_number(),
            ..compile_page(&part, page, start)?
        };
        // Each page keeps its runs, so the limit is for all of them together.
        for end in &planned.ends {
            steps += end.step_number() as usize;
        }
        if steps > MAX_STEPS_PER_LESSON {
            return Err(part.error(&page.title, &too_many_steps_message()));
        }
        now = planned.next_page_start().clone();
        pages.push(planned);
    }
    Ok(pages)
}

/// A new run, after its first steps.
fn start_run(
    part: &ErrorContext<'_>,
    title: &SourceLine,
    setup: Setup,
    way: &[SourceLine],
) -> Result<RunTree, FileError> {
    match RunTree::new(setup) {
        Ok(run) => apply_lines(part, &run, way),
        Err(why) => Err(part.error(title, &why.to_string())),
    }
}

/// The index of the earlier page that a page names in `from`.
fn resolve_from_page(
    part: &ErrorContext<'_>,
    page: &Page,
    before: &[Page],
) -> Result<Option<usize>, FileError> {
    let Some(from) = &page.from else {
        return Ok(None);
    };
    let earlier = before.iter().position(|earlier| earlier.title == *from);
    if earlier.is_none() {
        let what = "`from` names no page before this one: expected the title of one";
        return Err(part.error(from, what));
    }
    Ok(earlier)
}

fn compile_page(
    part: &ErrorContext<'_>,
    page: &Page,
    start: RunTree,
) -> Result<CompiledPage, FileError> {
    let rules = TaskRules::new(part, page, start.world())?;
    let mut ends = Vec::new();
    if let Some(rules) = &rules {
        ends.push(rules.replay_solution(part, page, &start)?);
    } else if page.alternatives.is_empty() {
        ends.push(apply_lines(part, &start, &page.actions)?);
    } else {
        for future in &page.alternatives {
            let part = part.nested(&format!("future \"{}\"", future.name));
            ends.push(apply_lines(&part, &start, &future.actions)?);
        }
    }
    let then = match &page.then {
        Some(then) if rules.is_none() => {
            let Some(future) = page.alternative_index(then) else {
                let names = page
                    .alternatives
                    .iter()
                    .map(|future| future.name.text.as_str());
                let what = format!(
                    "no future is called \"{then}\"{}",
                    suggestion(&then.text, names)
                );
                return Err(part.error(then, &what));
            };
            future
        }
        _ => 0,
    };
    Ok(CompiledPage {
        run_index: 0,
        inherited_steps: 0,
        choices: QuizChoice::from_page(part, page)?,
        start,
        ends,
        continue_from: then,
        task_rules: rules,
    })
}

/// The most actions of one page or future: more can't be followed.
const MAX_ACTIONS_PER_PAGE: usize = 500;

/// The most steps of all runs of a lesson together.
const MAX_STEPS_PER_LESSON: usize = 20_000;

fn too_many_steps_message() -> String {
    format!(
        "up to here the runs of this lesson have more than {MAX_STEPS_PER_LESSON} steps in all; show less"
    )
}

/// Plays these lines from a state.
fn apply_lines(
    part: &ErrorContext<'_>,
    from: &RunTree,
    lines: &[SourceLine],
) -> Result<RunTree, FileError> {
    if let Some(line) = lines.get(MAX_ACTIONS_PER_PAGE) {
        let count = lines.len();
        let what = format!("{count} actions: expected {MAX_ACTIONS_PER_PAGE} at most; show less");
        return Err(part.error(line, &what));
    }
    let mut now = from.clone();
    for (index, line) in lines.iter().enumerate() {
        if let Err(why) = apply_line(&mut now, &line.text) {
            let what = format!("action {}, `{line}`: {why}", index + 1);
            return Err(part.error(line, &what));
        }
        if now.step_number() as usize > MAX_STEPS_PER_LESSON {
            return Err(part.error(line, &too_many_steps_message()));
        }
    }
    Ok(now)
}

fn apply_line(now: &mut RunTree, line: &str) -> Result<(), String> {
    let actions = parse_actions(line, now.world()).map_err(|error| error.to_string())?;
    for action in actions {
        now.apply(action).map_err(|refusal| refusal.to_string())?;
    }
    Ok(())
}
