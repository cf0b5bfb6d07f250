//! Follows a student's attempt at a [`Task`]: detects success and dead ends, and suggests the next
//! step.
//!
//! A *dead end* is a state from which the task's goal can't be reached.

use std::collections::BTreeSet;

use super::compile::CompiledPage;
use super::format::{MarkdownText, TaskSpec};
use super::task_rules::{ActionNotAllowed, new_goal_search};
use crate::engine::checker::{BreadthFirstSearch, Budget, SearchOutcome};
use crate::engine::narration::{ViewOptions, describe_upcoming_action};
use crate::engine::protocol::MessageKind;
use crate::engine::sim::{Action, ActionKind, ClientRequest, Step};
use crate::engine::timeline::{RunTree, TreeNodeId};

/// The maximum number of steps in the search for a suggestion. The search must be short, because
/// the student waits for it.
const MAX_SUGGESTION_SEARCH_STEPS: usize = 180_000;

/// A *task*: an exercise in which the student steers a run to a goal, such as getting A chosen.
///
/// A task holds no progress of its own. Its methods take the student's `run`, which must pass
/// through the state in which the task began.
#[derive(Clone, Debug)]
pub struct Task {
    /// The author's solution.
    pub solution: Vec<Action>,
    /// Hints, to be revealed one at a time.
    pub hints: Vec<String>,
    spec: Box<TaskSpec>,
    start: TreeNodeId,
    /// The kinds of message that the page hides. The search for a solution doesn't deliver them.
    hidden_messages: BTreeSet<MessageKind>,
}

impl Task {
    pub(super) fn new(
        spec: &TaskSpec,
        compiled: &CompiledPage,
        hidden_messages: BTreeSet<MessageKind>,
    ) -> Self {
        let steps_before_task = compiled.after_setup.step_number() as usize;
        Self {
            spec: Box::new(spec.clone()),
            solution: compiled.after_actions.actions().split_off(steps_before_task),
            hints: spec.hints.iter().map(MarkdownText::to_string).collect(),
            start: compiled.after_setup.current_node_id(),
            hidden_messages,
        }
    }

    /// Returns the steps taken since the start of the task, in order.
    pub fn steps_in_attempt<'a>(&self, run: &'a RunTree) -> Vec<&'a Step> {
        run.steps_since_node(self.start).unwrap_or_default()
    }

    /// Returns a sentence for each step of `run` since the start of the task.
    pub fn describe_steps(&self, run: &RunTree, view: &ViewOptions) -> Vec<String> {
        let describe =
            |step: &Step| describe_upcoming_action(view, &step.before.world, &step.action);
        self.steps_in_attempt(run).into_iter().map(describe).collect()
    }

    /// Returns `true` if the goal has held at any point since the start of the task.
    pub fn is_solved(&self, run: &RunTree) -> bool {
        let earlier = self.steps_in_attempt(run).into_iter().map(|step| &step.before);
        earlier.chain([run.state()]).any(|state| self.spec.end_condition().holds(state))
    }

    /// Checks that the task permits `actions` as the next steps. If the task limits how often a
    /// kind of action may be used, earlier entries of `actions` count toward that limit too.
    ///
    /// # Errors
    ///
    /// Returns [`ActionNotAllowed`] if a kind of action is forbidden or has been used up.
    pub fn check_allowed<'a>(
        &self,
        run: &RunTree,
        actions: impl IntoIterator<Item = &'a Action>,
    ) -> Result<(), ActionNotAllowed> {
        let mut kinds_so_far = self.action_kinds_so_far(run);
        for action in actions {
            self.spec.check_allowed(action, &kinds_so_far)?;
            kinds_so_far.push(action.kind());
        }
        Ok(())
    }

    /// Returns `true` if the task allows actions of `kind`, and `run` hasn't used them up.
    pub fn allows_kind(&self, run: &RunTree, kind: ActionKind) -> bool {
        self.check_kind_allowed(run, kind).is_ok()
    }

    /// Like [`Self::check_allowed`], but for a `kind` of action instead of specific actions.
    ///
    /// # Errors
    ///
    /// Returns [`ActionNotAllowed`] if `kind` is forbidden or has been used up.
    pub fn check_kind_allowed(
        &self,
        run: &RunTree,
        kind: ActionKind,
    ) -> Result<(), ActionNotAllowed> {
        self.spec.check_kind_allowed(kind, &self.action_kinds_so_far(run))
    }

    /// Returns each kind of action that the task allows, with its limit if it has one.
    pub fn allowed_kinds_and_limits(&self) -> impl Iterator<Item = (ActionKind, Option<usize>)> {
        self.spec.allow.iter().map(|&kind| (kind, self.spec.limit(kind)))
    }

    /// Returns the error for an input that no task allows, such as starting autoplay or adding a
    /// caption. The error lists the kinds of action that this task does allow.
    pub fn refusal_of_other_moves(&self) -> ActionNotAllowed {
        self.spec.refusal_of_other_moves()
    }

    /// Returns the number of deliveries left, or `None` if there is no limit.
    pub fn deliveries_left(&self, run: &RunTree) -> Option<usize> {
        self.spec.uses_left(ActionKind::Deliver, &self.action_kinds_so_far(run))
    }

    /// Returns a search for a path from the current state to the goal.
    ///
    /// Pass its outcome to [`Self::dead_end_reason`].
    pub fn new_solution_search(&self, run: &RunTree) -> BreadthFirstSearch {
        let mut budget = Budget::default();
        for kind in Budget::SEARCHED_KINDS {
            let limit = self.search_limit_for_kind(kind, run);
            budget = budget.with_limit(kind, limit.and_then(|times| times.try_into().ok()));
        }
        let start = run.state().clone().with_workload(self.unsubmitted_solution_requests(run));
        new_goal_search(&start, self.spec.end_condition(), budget)
            .with_blocked_message_kinds(self.hidden_messages.clone())
    }

    /// Explains why the goal is no longer reachable. Returns `None` if it may still be reachable.
    pub fn dead_end_reason(&self, run: &RunTree, outcome: &SearchOutcome) -> Option<String> {
        if *outcome != SearchOutcome::Exhausted || !self.solution_uses_only_searched_actions() {
            return None;
        }
        if let Some(dead_end) =
            self.spec.dead_ends.iter().find(|dead_end| dead_end.when.holds(run.state()))
        {
            return Some(dead_end.say.to_string());
        }
        let reason = match self.deliveries_left(run) {
            Some(0) => "You have no deliveries left.",
            Some(_) => "You don't have enough deliveries left to reach the goal.",
            None if self.is_search_exhaustive() => {
                "No sequence of moves can reach the goal from here."
            }
            None => "A search found no way to reach the goal from here.",
        };
        Some(reason.to_owned())
    }

    /// Returns the next action toward the goal, or `None` if a brief search finds none.
    ///
    /// As long as the student's steps match the author's solution, this is the solution's next
    /// action.
    pub fn suggest_action(&self, run: &RunTree) -> Option<Action> {
        let steps = self.steps_in_attempt(run);
        let taken = steps.iter().map(|step| &step.action);
        if taken.eq(self.solution.iter().take(steps.len())) {
            return self.solution.get(steps.len()).cloned();
        }
        match self.new_solution_search(run).advance(MAX_SUGGESTION_SEARCH_STEPS)? {
            SearchOutcome::Found { actions } => actions.first().cloned(),
            SearchOutcome::Exhausted | SearchOutcome::LimitReached => None,
        }
    }

    /// Returns the kind of each action since the start of the task.
    fn action_kinds_so_far(&self, run: &RunTree) -> Vec<ActionKind> {
        self.steps_in_attempt(run).into_iter().map(|step| step.action.kind()).collect()
    }

    /// Returns the client requests that are in the author's solution but not yet in the student's
    /// `run`.
    fn unsubmitted_solution_requests(&self, run: &RunTree) -> Vec<ClientRequest> {
        let mut left: Vec<&Action> = self.solution.iter().collect();
        for step in self.steps_in_attempt(run) {
            if let Some(index) = left.iter().position(|&action| *action == step.action) {
                left.remove(index);
            }
        }
        let as_request = |action: &Action| match action.clone() {
            Action::Submit(client, op) => Some(ClientRequest { client, op }),
            _ => None,
        };
        left.into_iter().filter_map(as_request).collect()
    }

    /// Returns how many actions of `kind` a search from `run` may use, or `None` for any number.
    fn search_limit_for_kind(&self, kind: ActionKind, run: &RunTree) -> Option<usize> {
        if !self.spec.allow.contains(&kind) {
            return Some(0);
        }
        let in_solution = self.solution.iter().filter(|action| action.kind() == kind);
        // Allow one more action of this kind than the author's solution uses, because recovering
        // from a student's mistake may take an extra action, such as another election.
        let allowance = in_solution.count() + 1;
        let default_limit = match kind {
            // These kinds need no limit, because there are only so many messages to deliver or
            // drop, requests to submit, and faults to repair. Other kinds, such as elections, could
            // be repeated forever.
            ActionKind::Deliver
            | ActionKind::Drop
            | ActionKind::Submit
            | ActionKind::Heal
            | ActionKind::Restart => None,
            _ => Some(allowance),
        };
        self.spec.uses_left(kind, &self.action_kinds_so_far(run)).or(default_limit)
    }

    /// Returns `true` if the search can try every kind of action in the author's solution. Some
    /// kinds, such as wiping a disk, are never searched.
    fn solution_uses_only_searched_actions(&self) -> bool {
        self.solution.iter().map(Action::kind).all(|kind| Budget::SEARCHED_KINDS.contains(&kind))
    }

    /// Returns `true` if the search tries every action that the task permits. A search that finds
    /// no solution then proves that the state is a dead end.
    fn is_search_exhaustive(&self) -> bool {
        self.spec.allow.iter().all(|kind| match kind {
            ActionKind::Deliver | ActionKind::Drop | ActionKind::Heal | ActionKind::Restart => true,
            ActionKind::Submit => false,
            _ => self.spec.limits.contains_key(kind) && Budget::SEARCHED_KINDS.contains(kind),
        })
    }
}
