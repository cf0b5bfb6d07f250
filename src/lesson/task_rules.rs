//! A task as its author specified it: the goal, the permitted actions and the known dead ends.

use std::collections::BTreeMap;

use crate::sim::{Action, ActionKind, State, Step, World};
use crate::syntax::{
    DeadEnd, FileError, Page, SourceLine, SourcePredicate, parse_actions, suggestion,
};
use crate::timeline::RunTree;

use super::error_context::ErrorContext;

const MAX_TASK_STEPS: usize = 1000;

/// The reason a task forbids an action.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotAllowed {
    /// The attempt has reached the maximum length.
    #[error("a task can take at most {MAX_TASK_STEPS} steps")]
    TooManySteps,
    /// The search for dead ends does not try hand-picked ballots, so tasks can't allow them.
    #[error("you can't pick the ballot in a task; leave it out")]
    PickedBallot,
    /// The task permits most kinds of action, but not this one.
    #[error("this task doesn't allow `{0}`")]
    Forbidden(ActionKind),
    /// The task permits only these few kinds of action.
    #[error("this task allows only {}", format_kinds(.0))]
    NotAmong(Vec<ActionKind>),
    /// This kind of action has been used as often as the task permits.
    #[error("this task allows `{kind}` only {}", format_times(*.limit))]
    LimitReached {
        /// The kind of action.
        kind: ActionKind,
        /// Number of times that the task permits it.
        limit: usize,
    },
}

fn format_kinds(kinds: &[ActionKind]) -> String {
    let quoted: Vec<String> = kinds.iter().map(|kind| format!("`{kind}`")).collect();
    quoted.join(", ")
}

fn format_times(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    }
}

/// The permitted kinds of action, each with its limit; `None` means unlimited.
pub(super) type AllowedActions = BTreeMap<ActionKind, Option<usize>>;

/// The goal of a task and the constraints on reaching it.
#[derive(Clone, Debug)]
pub(super) struct TaskRules {
    /// The condition that completes the task: the page's `ends` if it has one, or else its `goal`.
    pub(super) goal: SourcePredicate,
    pub(super) allowed: AllowedActions,
    dead_ends: Vec<DeadEnd>,
    /// Whether the next page continues from the task's start instead of its solution.
    pub(super) continues_from_start: bool,
}

/// A summary of the steps of one attempt at a task.
#[derive(Clone, Debug)]
pub(super) struct TaskStatus {
    /// Whether the goal holds now or held earlier in the attempt.
    pub(super) is_solved: bool,
    action_counts: BTreeMap<ActionKind, usize>,
}

impl TaskStatus {
    /// Returns the number of actions of `kind` taken so far.
    pub(super) fn times_used(&self, kind: ActionKind) -> usize {
        self.action_counts.get(&kind).copied().unwrap_or_default()
    }

    /// Counts `action` against the task's limits.
    pub(super) fn count(&mut self, action: &Action) {
        *self.action_counts.entry(action.kind()).or_default() += 1;
    }
}

impl TaskRules {
    /// Returns the rules of the task on `page`, or `None` if it has no goal.
    pub(super) fn from_page(
        context: &ErrorContext<'_>,
        page: &Page,
        world: &World,
    ) -> Result<Option<Self>, FileError> {
        let Some(goal) = &page.goal else {
            return Ok(None);
        };
        let continues_from_start = match &page.then {
            None => false,
            Some(then) if then.text == "solution" => false,
            Some(then) if then.text == "start" => true,
            Some(then) => {
                let message = format!("`then` is \"{then}\": expected \"solution\" or \"start\"");
                return Err(context.error(then, message));
            }
        };
        let mut conditions = vec![goal];
        conditions.extend(&page.ends);
        conditions.extend(page.dead_ends.iter().map(|dead_end| &dead_end.when));
        for condition in conditions {
            if let Err(error) = condition.predicate.check_processes_exist(world) {
                return Err(context.error(&condition.line, error));
            }
        }
        Ok(Some(Self {
            goal: page.ends.as_ref().unwrap_or(goal).clone(),
            allowed: parse_allowed_actions(context, page)?,
            dead_ends: page.dead_ends.clone(),
            continues_from_start,
        }))
    }

    /// Returns the status of an attempt that has taken no step from `start`.
    pub(super) fn initial_status(&self, start: &State) -> TaskStatus {
        TaskStatus {
            is_solved: self.goal.predicate.holds(start),
            action_counts: BTreeMap::new(),
        }
    }

    /// Updates `status` with the attempt's next step.
    pub(super) fn observe(&self, status: &mut TaskStatus, step: &Step) {
        status.count(&step.action);
        status.is_solved |= self.goal.predicate.holds(&step.after);
    }

    /// Checks that `action` may be the next step of an attempt.
    pub(super) fn check_allowed(
        &self,
        action: &Action,
        status: &TaskStatus,
    ) -> Result<(), NotAllowed> {
        if status.action_counts.values().sum::<usize>() >= MAX_TASK_STEPS {
            return Err(NotAllowed::TooManySteps);
        }
        if matches!(action, Action::StartElectionWith(_)) {
            return Err(NotAllowed::PickedBallot);
        }
        let kind = action.kind();
        match self.allowed.get(&kind) {
            None if self.allowed.len() > ActionKind::ALL.len() / 2 => {
                Err(NotAllowed::Forbidden(kind))
            }
            None => Err(NotAllowed::NotAmong(self.allowed.keys().copied().collect())),
            Some(&Some(limit)) if status.times_used(kind) >= limit => {
                Err(NotAllowed::LimitReached { kind, limit })
            }
            Some(_) => Ok(()),
        }
    }

    /// Returns the limit on deliveries, if there is one.
    pub(super) fn max_deliveries(&self) -> Option<usize> {
        *self.allowed.get(&ActionKind::Deliver)?
    }

    /// Returns the number of deliveries still permitted, or `None` if there is no limit.
    pub(super) fn deliveries_left(&self, status: &TaskStatus) -> Option<usize> {
        let limit = self.max_deliveries()?;
        Some(limit.saturating_sub(status.times_used(ActionKind::Deliver)))
    }

    /// Returns the first of the author's dead ends whose condition holds in `state`.
    pub(super) fn matching_dead_end(&self, state: &State) -> Option<&DeadEnd> {
        let mut dead_ends = self.dead_ends.iter();
        dead_ends.find(|dead_end| dead_end.when.predicate.holds(state))
    }

    /// Applies the author's solution to a copy of `start`.
    ///
    /// # Errors
    ///
    /// Fails unless every action is enabled and permitted, and the goal is first reached by the
    /// last.
    pub(super) fn replay_solution(
        &self,
        context: &ErrorContext<'_>,
        solution: &[SourceLine],
        start: &RunTree,
    ) -> Result<RunTree, FileError> {
        let goal = &self.goal.line;
        let goal_error = |problem: &str| context.error(goal, format!("the goal {goal} {problem}"));
        let mut run = start.clone();
        let mut status = self.initial_status(run.state());
        if status.is_solved {
            return Err(goal_error("already holds at the start of the task"));
        }
        if solution.is_empty() {
            return Err(context.error(goal, "a task needs a `solution`"));
        }
        for (line, number) in solution.iter().zip(1..) {
            let step_error = |error: &dyn std::error::Error| {
                context.error(line, format!("solution step {number}, `{line}`: {error}"))
            };
            let actions = parse_actions(&line.text, run.world());
            for action in actions.map_err(|error| step_error(&error))? {
                if status.is_solved {
                    return Err(goal_error(&format!(
                        "is reached before solution step {number} ends; \
                         shorten the solution or strengthen the goal"
                    )));
                }
                let allowed = self.check_allowed(&action, &status);
                allowed.map_err(|error| step_error(&error))?;
                run.apply(action).map_err(|error| step_error(&error))?;
                if let Some(step) = run.last_step() {
                    self.observe(&mut status, step);
                }
            }
        }
        if !status.is_solved {
            return Err(goal_error("is not met when the solution ends"));
        }
        Ok(run)
    }
}

/// Combines a page's `allow`, `without` and `max_deliveries` fields.
fn parse_allowed_actions(
    context: &ErrorContext<'_>,
    page: &Page,
) -> Result<AllowedActions, FileError> {
    let mut allowed = AllowedActions::new();
    if page.allow.is_empty() {
        allowed.extend(ActionKind::ALL.iter().map(|kind| (*kind, None)));
        allowed.remove(&ActionKind::Rule);
        allowed.remove(&ActionKind::Propose);
        allowed.remove(&ActionKind::Wipe);
    }
    for line in &page.allow {
        let Some((name, limit)) = line.text.split_once('=') else {
            allowed.insert(parse_action_kind(context, line, &line.text)?, None);
            continue;
        };
        let Ok(limit) = limit.parse() else {
            let message = format!("`{line}`: expected a number, such as `{name}=2`");
            return Err(context.error(line, message));
        };
        allowed.insert(parse_action_kind(context, line, name)?, Some(limit));
    }
    for line in &page.without {
        allowed.remove(&parse_action_kind(context, line, &line.text)?);
    }
    if let Some(max_deliveries) = page.max_deliveries
        && let Some(limit) = allowed.get_mut(&ActionKind::Deliver)
    {
        *limit = Some(max_deliveries.value.into());
    }
    Ok(allowed)
}

fn parse_action_kind(
    context: &ErrorContext<'_>,
    line: &SourceLine,
    name: &str,
) -> Result<ActionKind, FileError> {
    ActionKind::from_name(name).ok_or_else(|| {
        let suggestion = suggestion(name, ActionKind::names());
        context.error(line, format!("unknown action `{name}`{suggestion}"))
    })
}
