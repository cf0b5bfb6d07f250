//! A task as its author specified it: the goal, the permitted actions and the known dead ends.

use std::collections::BTreeMap;

use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
use crate::sim::{Action, ActionKind, Predicate, State, Step, World};
use crate::syntax::{DeadEnd, FieldError, FieldPath, TaskSpec, format_predicate, parse_actions};
use crate::timeline::RunTree;

const MAX_TASK_STEPS: usize = 1000;

/// The reason a task forbids an action.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ActionNotAllowed {
    /// The attempt has reached the maximum length.
    #[error("a task can take at most {MAX_TASK_STEPS} steps")]
    TooManySteps,
    /// The search for dead ends does not try hand-picked ballots, so tasks can't allow them.
    #[error("a task picks the ballot for you; omit the ballot number")]
    PickedBallot,
    /// The task permits only these kinds of action.
    #[error("this task allows only {}", format_action_kinds(.0))]
    NotAmong(Vec<ActionKind>),
    /// This kind of action has been used as often as the task permits.
    #[error("this task allows `{kind}` only {}", format_repeat_count(*.limit))]
    LimitReached {
        /// The kind of action.
        kind: ActionKind,
        /// Number of times that the task permits it.
        limit: usize,
    },
}

fn format_action_kinds(kinds: &[ActionKind]) -> String {
    let quoted: Vec<String> = kinds.iter().map(|kind| format!("`{kind}`")).collect();
    quoted.join(", ")
}

fn format_repeat_count(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    }
}

/// The goal of a task and the constraints on reaching it.
#[derive(Clone, Debug)]
pub(super) struct TaskRules {
    /// The condition that completes the task: its `ends` if it has one, or else its `goal`.
    pub(super) goal: Predicate,
    /// The permitted kinds of action, each with its limit; `None` means unlimited.
    pub(super) allowed: BTreeMap<ActionKind, Option<usize>>,
    dead_ends: Vec<DeadEnd>,
}

/// A summary of the steps of one attempt at a task.
#[derive(Clone, Debug)]
pub(super) struct AttemptSummary {
    /// Whether the goal holds now or held earlier in the attempt.
    pub(super) is_solved: bool,
    action_counts: BTreeMap<ActionKind, usize>,
}

impl AttemptSummary {
    pub(super) fn count_action(&mut self, action: &Action) {
        *self.action_counts.entry(action.kind()).or_default() += 1;
    }

    /// Returns the number of actions of `kind` taken so far.
    pub(super) fn times_used(&self, kind: ActionKind) -> usize {
        self.action_counts.get(&kind).copied().unwrap_or_default()
    }
}

impl TaskRules {
    pub(super) fn new(task: &TaskSpec) -> Self {
        let with_limit = |kind| (kind, task.limits.get(&kind).copied().map(usize::from));
        let kinds = task.allow.iter().copied();
        Self {
            goal: task.ends.as_ref().unwrap_or(&task.goal).clone(),
            allowed: kinds.map(with_limit).collect(),
            dead_ends: task.dead_ends.clone(),
        }
    }

    /// Returns the summary of an attempt that has taken no step from `start`.
    pub(super) fn empty_summary(&self, start: &State) -> AttemptSummary {
        AttemptSummary {
            is_solved: self.goal.holds(start),
            action_counts: BTreeMap::new(),
        }
    }

    /// Updates `summary` with the attempt's next step.
    pub(super) fn record_step(&self, summary: &mut AttemptSummary, step: &Step) {
        summary.count_action(&step.action);
        summary.is_solved |= self.goal.holds(&step.after);
    }

    /// Checks that `action` may be the next step of an attempt.
    pub(super) fn check_allowed(
        &self,
        action: &Action,
        summary: &AttemptSummary,
    ) -> Result<(), ActionNotAllowed> {
        if summary.action_counts.values().sum::<usize>() >= MAX_TASK_STEPS {
            return Err(ActionNotAllowed::TooManySteps);
        }
        if matches!(action, Action::StartElectionWith(_)) {
            return Err(ActionNotAllowed::PickedBallot);
        }
        let kind = action.kind();
        match self.allowed.get(&kind) {
            None => Err(ActionNotAllowed::NotAmong(
                self.allowed.keys().copied().collect(),
            )),
            Some(&Some(limit)) if summary.times_used(kind) >= limit => {
                Err(ActionNotAllowed::LimitReached { kind, limit })
            }
            Some(_) => Ok(()),
        }
    }

    /// Returns the limit on deliveries, if there is one.
    pub(super) fn max_deliveries(&self) -> Option<usize> {
        *self.allowed.get(&ActionKind::Deliver)?
    }

    /// Returns the number of deliveries still permitted, or `None` if there is no limit.
    pub(super) fn deliveries_left(&self, summary: &AttemptSummary) -> Option<usize> {
        let limit = self.max_deliveries()?;
        Some(limit.saturating_sub(summary.times_used(ActionKind::Deliver)))
    }

    /// Returns the first of the author's dead ends whose condition holds in `state`.
    pub(super) fn matching_dead_end(&self, state: &State) -> Option<&DeadEnd> {
        let mut dead_ends = self.dead_ends.iter();
        dead_ends.find(|dead_end| dead_end.when.holds(state))
    }
}

/// Applies the author's solution of `task`, which is at `path`, to a copy of `start`.
///
/// # Errors
///
/// Fails unless every action is enabled and permitted, and the goal is first reached by the last.
pub(super) fn replay_solution(
    path: &FieldPath,
    task: &TaskSpec,
    start: &RunTree,
) -> Result<RunTree, FieldError> {
    check_processes_exist(path, task, start.world())?;
    let rules = TaskRules::new(task);
    let goal_error = |problem: &str| {
        let field = if task.ends.is_some() { "ends" } else { "goal" };
        let goal = format_predicate(&rules.goal);
        path.join_field(field)
            .error(format!("the goal {goal} {problem}"))
    };
    let mut run = start.clone();
    let mut summary = rules.empty_summary(run.state());
    if summary.is_solved {
        return Err(goal_error("already holds at the start of the task"));
    }
    for (index, line) in task.solution.iter().enumerate() {
        let number = index + 1;
        let step_error = |error: &dyn std::error::Error| {
            let message = format!("solution step {number}, `{line}`: {error}");
            path.join_field("solution").join_index(index).error(message)
        };
        for action in parse_actions(line, run.world()).map_err(|error| step_error(&error))? {
            if summary.is_solved {
                return Err(goal_error(&format!(
                    "is reached before solution step {number} ends; \
                     shorten the solution or strengthen the goal"
                )));
            }
            let allowed = rules.check_allowed(&action, &summary);
            allowed.map_err(|error| step_error(&error))?;
            run.apply(action).map_err(|error| step_error(&error))?;
            if let Some(step) = run.last_step() {
                rules.record_step(&mut summary, step);
            }
        }
    }
    if !summary.is_solved {
        return Err(goal_error("is not met when the solution ends"));
    }
    Ok(run)
}

/// Checks that the predicates of `task`, which is at `path`, name only processes of `world`.
fn check_processes_exist(
    path: &FieldPath,
    task: &TaskSpec,
    world: &World,
) -> Result<(), FieldError> {
    let check = |path: FieldPath, predicate: &Predicate| {
        predicate
            .check_processes_exist(world)
            .map_err(|error| path.error(error))
    };
    check(path.join_field("goal"), &task.goal)?;
    if let Some(ends) = &task.ends {
        check(path.join_field("ends"), ends)?;
    }
    for (index, dead_end) in task.dead_ends.iter().enumerate() {
        check(
            path.join_field("dead_ends")
                .join_index(index)
                .join_field("when"),
            &dead_end.when,
        )?;
    }
    Ok(())
}

const MAX_SEARCH_STATES: usize = 200_000;

/// The reason a goal could not be proved unreachable.
#[derive(Debug, thiserror::Error)]
pub(super) enum UnreachabilityProofError {
    #[error("a run of length {steps} reaches it")]
    Reachable { steps: usize },
    #[error("the search was inconclusive after {MAX_SEARCH_STATES} states")]
    Inconclusive,
}

/// Returns a search for a path from `start` to `goal` within `budget`.
pub(super) fn new_goal_search(
    start: &State,
    goal: &Predicate,
    budget: Budget,
) -> BreadthFirstSearch {
    let query = Query {
        goal: Goal::Predicate(goal.clone()),
        budget,
        max_states: Some(MAX_SEARCH_STATES),
    };
    BreadthFirstSearch::new(start, query)
}

/// Proves that no sequence of deliveries, and of drops if `can_drop`, leads from `start` to `goal`.
pub(super) fn prove_unreachable(
    start: &State,
    goal: &Predicate,
    can_drop: bool,
) -> Result<(), UnreachabilityProofError> {
    let max_drops = if can_drop { None } else { Some(0) };
    let budget = Budget::default().with_limit(ActionKind::Drop, max_drops);
    let start = start.clone().with_workload(Vec::new());
    match new_goal_search(&start, goal, budget).run_to_completion() {
        SearchOutcome::Exhausted => Ok(()),
        SearchOutcome::Found { actions } => Err(UnreachabilityProofError::Reachable {
            steps: actions.len(),
        }),
        SearchOutcome::LimitReached => Err(UnreachabilityProofError::Inconclusive),
    }
}
