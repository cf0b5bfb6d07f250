//! Enforces the limits that an author puts on the actions in a [task](super::Task), and checks the
//! author's own solution against those limits.
//!
//! Each `path` here is the task's place in the lesson's file, such as `pages[3].kind`. It is used
//! in error messages.

use std::fmt::Display;

use itertools::{Itertools, chain};

use super::assertions::format_chosen_in_slot;
use super::format::TaskSpec;
use crate::engine::checker::{BreadthFirstSearch, Budget, Goal, Query};
use crate::engine::sim::{Action, ActionKind, Machine, Predicate, State, World};
use crate::engine::syntax::{
    FieldError, FieldPath, format_action, format_predicate, parse_actions,
};
use crate::engine::timeline::RunTree;
use crate::engine::wording::{join_with_and, truncate};

const MAX_QUOTED_LINE_WIDTH: usize = 100;
const MAX_TASK_STEPS: usize = 1000;
pub(super) const MAX_SEARCH_STATES: usize = 200_000;

/// The reason a task forbids an action.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ActionNotAllowed {
    /// The student's attempt has reached the maximum length.
    #[error("a task can take at most {MAX_TASK_STEPS} steps")]
    TooManySteps,
    /// The action names a ballot, as in `elect L0 5`. Tasks forbid this because the search for dead
    /// ends never tries explicit ballots, and so could wrongly report that the goal is unreachable.
    #[error("a task picks the ballot for you; omit the ballot number")]
    ExplicitBallot,
    /// The action restarts a machine that is up. Such a restart includes a crash, so allowing it
    /// would let the student get around the task's limit on crashes.
    #[error("{0} is up, and a task restarts only nodes that have crashed")]
    RestartWithoutCrash(Machine),
    /// The action is not one of the kinds that the task permits. The list holds the permitted
    /// kinds, each with its limit if it has one.
    #[error("this task allows {}", describe_allowed_kinds(.0))]
    KindNotAmong(Vec<(ActionKind, Option<usize>)>),
    /// This kind of action has been used as often as the task permits.
    #[error("this task allows \"{kind}\" only {}", format_repeat_count(*.limit))]
    LimitReached {
        /// The kind of action.
        kind: ActionKind,
        /// Number of times that the task permits it.
        limit: usize,
    },
}

fn describe_allowed_kinds(kinds: &[(ActionKind, Option<usize>)]) -> String {
    if kinds.is_empty() {
        return "no actions".to_owned();
    }
    let list = join_with_and(kinds.iter().map(|&(kind, limit)| match limit {
        // Omit the limit on deliveries, because the screen already shows how many are left.
        Some(limit) if kind != ActionKind::Deliver => {
            format!("\"{kind}\" ({})", format_repeat_count(limit))
        }
        Some(_) | None => format!("\"{kind}\""),
    }));
    format!("only {list}")
}

fn format_repeat_count(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    }
}

impl TaskSpec {
    /// Returns the condition that completes the task. That is usually its `goal`. But an author may
    /// set an impossible goal, so that the student sees how Paxos prevents it. The task's `ends`
    /// field then gives the condition.
    pub(super) fn end_condition(&self) -> &Predicate {
        self.ends_instead_when.as_ref().unwrap_or(&self.goal)
    }

    /// Returns how often `kind` may be used, or `None` if it is unlimited or not allowed at all.
    pub(super) fn limit(&self, kind: ActionKind) -> Option<usize> {
        let limit = usize::from(*self.limits.get(&kind)?);
        self.allow.contains(&kind).then_some(limit)
    }

    /// Returns how many more times `kind` may be used, if it has a [limit](Self::limit).
    pub(super) fn uses_left(&self, kind: ActionKind, kinds_so_far: &[ActionKind]) -> Option<usize> {
        let times_used = kinds_so_far.iter().filter(|&&other| other == kind).count();
        Some(self.limit(kind)?.saturating_sub(times_used))
    }

    /// Checks that `action` is allowed next. `kinds_so_far` has the kind of each earlier action.
    pub(super) fn check_allowed(
        &self,
        action: &Action,
        kinds_so_far: &[ActionKind],
    ) -> Result<(), ActionNotAllowed> {
        if matches!(action, Action::StartElectionWith(_)) {
            return Err(ActionNotAllowed::ExplicitBallot);
        }
        self.check_kind_allowed(action.kind(), kinds_so_far)
    }

    /// Like [`Self::check_allowed`], but for a `kind` of action instead of a specific action.
    pub(super) fn check_kind_allowed(
        &self,
        kind: ActionKind,
        kinds_so_far: &[ActionKind],
    ) -> Result<(), ActionNotAllowed> {
        if kinds_so_far.len() >= MAX_TASK_STEPS {
            return Err(ActionNotAllowed::TooManySteps);
        }
        if !self.allow.contains(&kind) {
            return Err(self.refusal_of_other_moves());
        }
        match (self.limit(kind), self.uses_left(kind, kinds_so_far)) {
            (Some(limit), Some(0)) => Err(ActionNotAllowed::LimitReached { kind, limit }),
            _ => Ok(()),
        }
    }

    /// Returns the error that lists the allowed kinds of action.
    pub(super) fn refusal_of_other_moves(&self) -> ActionNotAllowed {
        ActionNotAllowed::KindNotAmong(
            self.allow.iter().map(|&kind| (kind, self.limit(kind))).collect(),
        )
    }
}

/// Checks that `action` doesn't restart a machine that is up in `world`.
///
/// # Errors
///
/// Returns [`ActionNotAllowed::RestartWithoutCrash`] if it does.
pub fn check_restarts_only_crashed(action: &Action, world: &World) -> Result<(), ActionNotAllowed> {
    match *action {
        Action::Restart(machine) if world.is_machine_up(machine) => {
            Err(ActionNotAllowed::RestartWithoutCrash(machine))
        }
        _ => Ok(()),
    }
}

/// Applies the author's solution of `task` to `run`.
///
/// # Errors
///
/// Fails if an action is not enabled or not permitted, if the goal holds before the last action, or
/// if it doesn't hold afterward.
pub(super) fn replay_solution(
    path: &FieldPath,
    task: &TaskSpec,
    run: &mut RunTree,
) -> Result<(), FieldError> {
    let end_condition = task.end_condition();
    let goal_error = |problem: &str| {
        let field = if task.has_impossible_goal() { "ends" } else { "goal" };
        let goal = format_predicate(end_condition);
        path.join_field(field).error(format!("the goal {goal} {problem}"))
    };
    let mut kinds_so_far = Vec::new();
    let mut previous_action = String::new();
    if end_condition.holds(run.state()) {
        return Err(goal_error("already holds at the start of the task"));
    }
    for (index, line) in task.solution.iter().enumerate() {
        let number = index + 1;
        let step_error = |error: &dyn Display| {
            let message = format!("solution step {number}, `{}`: {error}", shorten_line(line));
            path.join_field("solution").join_index(index).error(message)
        };
        for action in parse_actions(line, run.world()).map_err(|error| step_error(&error))? {
            if end_condition.holds(run.state()) {
                return Err(goal_error(&format!(
                    "is reached too early, by {previous_action}; strengthen the goal, or end the \
                     solution with that action (write out a shorthand such as `phase2` as single \
                     deliveries)"
                )));
            }
            task.check_allowed(&action, &kinds_so_far)
                .map_err(|error| step_error(&explain_to_author(&error, task, action.kind())))?;
            check_restarts_only_crashed(&action, run.world())
                .map_err(|error| step_error(&error))?;
            kinds_so_far.push(action.kind());
            let action_text = format_action(&action, run.world());
            previous_action = format!("`{action_text}` in solution step {number}");
            run.apply(action).map_err(|error| step_error(&error))?;
        }
    }
    check_names_exist(path, task, run.world())?;
    if !end_condition.holds(run.state()) {
        return Err(goal_error(&describe_missed_goal(end_condition, run.state())));
    }
    Ok(())
}

/// Truncates a `line` of actions for an error message, so that the reason after it stays visible.
pub(super) fn shorten_line(line: &str) -> String {
    truncate(line, MAX_QUOTED_LINE_WIDTH)
}

/// Returns the last part of the error message for a solution that misses its `goal`. `state` is the
/// state in which the solution ends.
fn describe_missed_goal(goal: &Predicate, state: &State) -> String {
    let describe_slot =
        |slot| format!(" (chosen in slot {slot}: {})", format_chosen_in_slot(slot, state));
    let chosen = goal.slot().map(describe_slot).unwrap_or_default();
    format!(
        "is not met when the solution ends{chosen}; to see where the solution leads, temporarily \
         replace the task with a `Demo(actions: […])` of the same actions, and open the page"
    )
}

/// Explains to the author why their solution can't use an action of `kind`. If changing a field of
/// `task` would permit the action, the message suggests that change.
fn explain_to_author(refusal: &ActionNotAllowed, task: &TaskSpec, kind: ActionKind) -> String {
    match refusal {
        ActionNotAllowed::KindNotAmong(_) => {
            let kinds = chain(&task.allow, [&kind]).join(", ");
            format!("{refusal}; to allow this step, give the task `allow: [{kinds}]`")
        }
        ActionNotAllowed::LimitReached { limit, .. } => {
            format!("{refusal}; raise the limit, as in `limits: {{{kind}: {}}}`", limit + 1)
        }
        ActionNotAllowed::TooManySteps
        | ActionNotAllowed::ExplicitBallot
        | ActionNotAllowed::RestartWithoutCrash(_) => refusal.to_string(),
    }
}

/// Checks that the predicates of `task` name only processes and commands of `world`.
fn check_names_exist(path: &FieldPath, task: &TaskSpec, world: &World) -> Result<(), FieldError> {
    let check = |path: FieldPath, predicate: &Predicate| {
        predicate.check_names_exist(world).map_err(|error| path.error(error))
    };
    check(path.join_field("goal"), &task.goal)?;
    if let Some(end_condition) = &task.ends_instead_when {
        check(path.join_field("ends"), end_condition)?;
    }
    for (index, dead_end) in task.dead_ends.iter().enumerate() {
        check(path.join_field("dead_ends").join_index(index).join_field("when"), &dead_end.when)?;
    }
    Ok(())
}

/// Returns a search for a path from `start` to `goal` within `budget`.
pub(super) fn new_goal_search(
    start: &State,
    goal: &Predicate,
    budget: Budget,
) -> BreadthFirstSearch {
    let query =
        Query { goal: Goal::Predicate(goal.clone()), budget, max_states: Some(MAX_SEARCH_STATES) };
    BreadthFirstSearch::new(start, query).restarting_only_crashed_machines()
}
