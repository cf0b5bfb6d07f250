//! A task as the learner attempts it: progress, hints and detection of dead ends.

use std::collections::BTreeSet;

use crate::checker::{BreadthFirstSearch, Budget, LimitKind, SearchOutcome};
use crate::protocol::MessageKind;
use crate::sim::{Action, ActionKind, State, Step};
use crate::syntax::{LessonText, TaskSpec};
use crate::timeline::{NodeId, RunTree};

use super::compile::CompiledPage;
use super::solver;
use super::task_rules::{ActionNotAllowed, TaskRules, TaskStatus};

/// Units of search work spent on a hint while the learner waits.
const MAX_HINT_SEARCH_STEPS: usize = 180_000;

/// An exercise in which the learner steers a run to a goal state.
///
/// A task holds no progress of its own. Its methods take the learner's `run`, which must be a
/// continuation of the run in the task's frame.
#[derive(Clone, Debug)]
pub struct Task {
    /// The author's solution.
    pub solution: Vec<Action>,
    /// Hints, to be revealed one at a time.
    pub hints: Vec<String>,
    rules: Box<TaskRules>,
    start: NodeId,
    /// Kinds of messages that the page hides, and that the learner therefore can't deliver.
    hidden_messages: BTreeSet<MessageKind>,
}

impl Task {
    pub(super) fn new(
        spec: &TaskSpec,
        compiled: &CompiledPage,
        hidden_messages: BTreeSet<MessageKind>,
    ) -> Self {
        let first_step = compiled.start.step_number() as usize;
        Self {
            rules: Box::new(TaskRules::new(spec)),
            solution: compiled.end.actions().split_off(first_step),
            hints: spec.hints.iter().map(LessonText::to_string).collect(),
            start: compiled.start.current_node_id(),
            hidden_messages,
        }
    }

    /// Returns the step number at which the task starts.
    pub fn start_step_number(&self, run: &RunTree) -> u32 {
        run.step_number_of(self.start)
    }

    /// Returns the steps taken since the start of the task, in order.
    pub fn steps_taken<'a>(&self, run: &'a RunTree) -> Vec<&'a Step> {
        let steps = run.steps_since(self.start).unwrap_or_default();
        steps.into_iter().map(|(_, step)| step).collect()
    }

    /// Returns `true` if the goal has held at any point since the start of the task.
    pub fn is_solved(&self, run: &RunTree) -> bool {
        self.status(run).is_solved
    }

    /// Checks that the task permits `action` as the next step.
    ///
    /// # Errors
    ///
    /// Returns [`NotAllowed`] if this kind of action is forbidden or has been used up.
    pub fn check_allowed(&self, run: &RunTree, action: &Action) -> Result<(), ActionNotAllowed> {
        self.rules.check_allowed(action, &self.status(run))
    }

    /// Returns the number of deliveries left and the limit, or `None` if there is no limit.
    pub fn deliveries_left_and_limit(&self, run: &RunTree) -> Option<(usize, usize)> {
        let left = self.rules.deliveries_left(&self.status(run))?;
        Some((left, self.rules.max_deliveries()?))
    }

    /// Returns a search for a path from the current state to the goal.
    ///
    /// Pass its outcome to [`Self::dead_end_reason`].
    pub fn new_solution_search(&self, run: &RunTree) -> BreadthFirstSearch {
        let status = self.status(run);
        let blocked = match self.rules.deliveries_left(&status) {
            Some(0) => MessageKind::ALL.iter().copied().collect(),
            _ => self.hidden_messages.clone(),
        };
        self.new_budgeted_search(&status, run.state())
            .with_blocked_kinds(blocked)
    }

    /// Explains why the goal is no longer reachable, or returns `None` if it may still be.
    ///
    /// If the search was inconclusive, only the author's `dead_ends` count.
    pub fn dead_end_reason(&self, run: &RunTree, outcome: &SearchOutcome) -> Option<String> {
        let deliveries_left = self.rules.deliveries_left(&self.status(run));
        // The search limits steps of any kind, so its path may still have too many deliveries.
        let is_within_limit = |path: &[Action]| {
            deliveries_left
                .is_none_or(|left| count_actions_of_kind(path, ActionKind::Deliver) <= left)
        };
        let is_unreachable = match outcome {
            SearchOutcome::Found { actions } if is_within_limit(actions) => return None,
            SearchOutcome::Exhausted | SearchOutcome::LimitReached(LimitKind::Depth) => true,
            SearchOutcome::Found { .. } | SearchOutcome::LimitReached(_) => false,
        };
        if let Some(dead_end) = self.rules.matching_dead_end(run.state()) {
            return Some(dead_end.say.to_string());
        }
        let reason = match deliveries_left {
            Some(0) => "You have no deliveries left.",
            Some(_) => "You don't have enough deliveries left to reach the goal.",
            None if self.is_search_exhaustive() => {
                "No order of deliveries can reach the goal from here."
            }
            None => "A search found no way to reach the goal from here.",
        };
        is_unreachable.then(|| reason.to_owned())
    }

    /// Returns the next action toward the goal, or `None` if a brief search finds none.
    ///
    /// The suggestion follows the author's solution for as long as the learner has.
    pub fn suggest_action(&self, run: &RunTree) -> Option<Action> {
        let steps = self.steps_taken(run);
        let taken = steps.iter().map(|step| &step.action);
        if taken.eq(self.solution.iter().take(steps.len())) {
            return self.solution.get(steps.len()).cloned();
        }
        let mut status = self.status(run);
        let mut search = self.new_budgeted_search(&status, run.state());
        let Some(SearchOutcome::Found { actions }) = search.advance(MAX_HINT_SEARCH_STEPS) else {
            return None;
        };
        for action in actions {
            self.rules.check_allowed(action, &status).ok()?;
            status.count_action(action);
        }
        actions.first().cloned()
    }

    fn status(&self, run: &RunTree) -> TaskStatus {
        let steps = self.steps_taken(run);
        let start = match steps.first() {
            Some(first) => &first.before,
            None => run.state(),
        };
        let mut status = self.rules.initial_status(start);
        for step in steps {
            self.rules.update_status(&mut status, step);
        }
        status
    }

    fn new_budgeted_search(&self, status: &TaskStatus, state: &State) -> BreadthFirstSearch {
        let mut budget = Budget::default();
        let mut max_other_steps = 0;
        for kind in Budget::SEARCHED_KINDS {
            if let Some(times) = self.search_limit_for_kind(kind, status) {
                budget = budget.with_limit(kind, u8::try_from(times).ok());
                // A fault may take a second step to undo, such as the restart after a crash.
                max_other_steps += 2 * times;
            }
        }
        let deliveries_left = self.rules.deliveries_left(status);
        let mut max_depth = deliveries_left.map(|left| left + max_other_steps);
        let has_unlimited_drops = self.rules.allowed.get(&ActionKind::Drop) == Some(&None);
        if has_unlimited_drops {
            budget = budget.with_limit(ActionKind::Drop, None);
            max_depth = None;
        }
        let start = solver::with_solution_requests_as_workload(state, &self.solution);
        solver::new_goal_search(&start, &self.rules.goal, budget, max_depth)
    }

    /// Returns how many actions of `kind` a search may use, or `None` if the task forbids them.
    ///
    /// If the task sets no limit, this is one more than the solution uses, since the learner may
    /// have wasted one.
    fn search_limit_for_kind(&self, kind: ActionKind, status: &TaskStatus) -> Option<usize> {
        let in_solution = count_actions_of_kind(&self.solution, kind);
        Some(match self.rules.allowed.get(&kind)? {
            Some(limit) => limit.saturating_sub(status.times_used(kind)),
            None if in_solution == 0 || kind == ActionKind::Request => in_solution,
            None => in_solution + 1,
        })
    }

    /// Returns `true` if a search covers everything the task permits, so that failure is a proof.
    fn is_search_exhaustive(&self) -> bool {
        self.rules.allowed.iter().all(|(kind, limit)| match kind {
            ActionKind::Deliver | ActionKind::Drop => true,
            ActionKind::Request => false,
            _ => limit.is_some() && Budget::SEARCHED_KINDS.contains(kind),
        })
    }
}

fn count_actions_of_kind(actions: &[Action], kind: ActionKind) -> usize {
    let of_kind = actions.iter().filter(|action| action.kind() == kind);
    of_kind.count()
}
